# docs/operate/kubernetes.md explains the chart, and examples/ has values for each shape.

image: "" # required: built from the Dockerfile of Pawl
imagePullSecrets: []
app: main # the name of the application

# server: one server with a volume. hosts: servers with a volume each, which take over from each other.
# shared: servers without volumes, on PostgreSQL or on Kafka and Redis.
shape: hosts
replicas: 3 # the number of servers; with shape: hosts it cannot change later
engine: "" # shared: the URL of the engine, without passwords
flags: [] # more flags of pawl serve, such as --history=30d

secrets: # names of your Secrets
  env: pawl # variables for all pods: PAWL_TOKEN, and PGPASSWORD, PAWL_KAFKA_PASSWORD, PAWL_REDIS_PASSWORD, PAWL_ENCRYPTION_KEY as needed
  tls: "" # tls.crt, tls.key and ca.crt for port 7070
  people: "" # people: the file for pawl serve --people
  files: "" # any files that the URL of the engine names, under /etc/pawl/files

storage:
  size: 20Gi
  class: "" # a block device; the journal rejects network file systems
resources: # with limits.memory, a server sizes its caches and its open runs from that limit
  requests: {cpu: "1", memory: 1Gi}
nodeSelector: {}
tolerations: []

# DoNotSchedule or ScheduleAnyway. With DoNotSchedule, nodes need the label of a zone.
zones: ScheduleAnyway
# No two servers share a node. Turn it off for a trial on a single node.
separateNodes: true

networkPolicy:
  enabled: true
  from: [] # peers that may reach the servers besides the pods of this release, such as Prometheus

backup:
  claim: "" # your PersistentVolumeClaim for the copies; empty: no backups
  schedule: "0 * * * *"
  keep: 72
  restore: false # true: run nothing but a Job that restores the newest copy

# A Deployment for each part of the application, by name:
#   bank:
#     replicas: 3
#     sidecar: true  # a relay on 127.0.0.1:7070
#     container: {image: ..., command: ..., env: ..., ports: ..., readinessProbe: ...}
components: {}
