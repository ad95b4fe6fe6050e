context:
  baseSourcePath: data/source
  baseSinkPath: data/sink$hostId
  secretFile: secret
  heartbeatIntervalMs: 200
  heartbeatTimeoutMs: 1500
hosts:
  one:   { hostId: 1, connectUri: "127.0.0.1:PORT" }
  two:   { hostId: 2, connectUri: "127.0.0.1:PORT" }
  three: { hostId: 3, connectUri: "127.0.0.1:PORT" }
replicaSets:
  all: [ one, two, three ]
queues:
  orders: { replicaSets: [ all ], master: one, acknowledge: true, strategy: majority, automaticTakeOver: true }
