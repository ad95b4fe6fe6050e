// Package kafka is the engine on Kafka and Redis, for applications on many hosts. Importing it registers the
// URL scheme "kafka":
//
//	kafka://b1:9092,b2:9092?redis=redis://r1:6379
//
//	redis         the URL of the Redis that stores the state. Add master_name=NAME to connect through its
//	              sentinels, or addr=HOST:PORT for a cluster. Escape each "?" and "&" in that URL
//	redis_password_file, redis_ca, redis_cert, redis_key   the file with the password of Redis (or set
//	              PAWL_REDIS_PASSWORD), and the files for TLS to Redis: the certificate authority, this process's
//	              certificate, and its key
//	redis_sentinel_password_file   the file with the password of the Redis sentinels (or set
//	              PAWL_REDIS_SENTINEL_PASSWORD). By default Pawl uses the password of Redis
//	topic         the Kafka topic for the journal (default: pawl.APP). The history is in the topic TOPIC.history.
//	              Shard K, counting from 1, uses the topic TOPIC.shardK
//	single        set single=yes if your Kafka has only one broker. Otherwise Pawl keeps the topic on three
//	              brokers
//	tls, ca, cert, key   for TLS to Kafka. tls=yes trusts the authorities that this machine trusts, and ca names
//	              the file of another authority. cert and key are the files of this process's own certificate and
//	              key
//	sasl, user, password_file   for logging in to Kafka. sasl is plain, scram-sha-256 or scram-sha-512. Give the
//	              password in the file password_file, or in the environment variable PAWL_KAFKA_PASSWORD
//
// The journal is one partition of the topic; the state is in Redis, under the name of the topic. Package leader
// describes how processes share them, and lists the other parameters.
package kafka
