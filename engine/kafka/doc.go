// Package kafka is the engine on Kafka and Redis, for applications on many hosts. Importing it registers the
// URL scheme "kafka":
//
//	kafka://b1:9092,b2:9092?redis=redis://r1:6379
//
//	redis       the Redis with the state; with master_name=NAME through its sentinels, with addr=HOST:PORT a
//	            cluster (escape "?" and "&" in it)
//	redis_password_file, redis_ca, redis_cert, redis_key   its password (or PAWL_REDIS_PASSWORD), and its TLS
//	redis_sentinel_password_file   that of its sentinels (or PAWL_REDIS_SENTINEL_PASSWORD); default: the same
//	topic       default: pawl.APP; the history is in TOPIC.history. Shard K, from 1, has the topic TOPIC.shardK
//	single      yes: one broker is enough; without it the topic is on three
//	tls, ca, cert, key     TLS to Kafka: tls=yes trusts whom the machine trusts, ca names a file
//	sasl, user, password_file   plain, scram-sha-256 or scram-sha-512; the password may be in PAWL_KAFKA_PASSWORD
//
// The journal is one partition of the topic; the state is in Redis, under the name of the topic. Package keeper
// describes how processes share them, and lists the other parameters.
package kafka
