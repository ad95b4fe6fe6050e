# A leader and a standby on Kafka and Redis. The Secret pawl also has PAWL_KAFKA_PASSWORD and PAWL_REDIS_PASSWORD.
shape: shared
replicas: 2
engine: kafka://b1:9092,b2:9092,b3:9092?tls=yes&sasl=scram-sha-512&user=bank&redis=rediss://redis:6379
