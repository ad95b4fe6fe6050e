# A leader and a standby on PostgreSQL. The Secret pawl also has PGPASSWORD.
shape: shared
replicas: 2
engine: postgres://bank@db/bank?sslmode=verify-full&sslrootcert=/etc/pawl/files/ca.crt
secrets: {files: db-ca}
