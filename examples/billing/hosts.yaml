context:
  baseSourcePath: DIR/host$hostId
  baseSinkPath: DIR/host$hostId
  secretFile: DIR/secret
  heartbeatIntervalMs: 100
  heartbeatTimeoutMs: 600
hosts:
  one:   { hostId: 1, connectUri: "ADDRESS" }
  two:   { hostId: 2, connectUri: "ADDRESS" }
  three: { hostId: 3, connectUri: "ADDRESS" }
replicaSets:
  shop: [ one, two, three ]
queues:
  orders:
    { sourceId: 1, replicaSets: [ shop ], master: one, acknowledge: true, strategy: majority, automaticTakeOver: true, retain: { entries: 1000 } }
  reservations:
    { sourceId: 2, replicaSets: [ shop ], master: one, acknowledge: true, strategy: majority, automaticTakeOver: true, retain: { entries: 1000 } }
  invoices:
    { sourceId: 3, replicaSets: [ shop ], master: one, acknowledge: true, strategy: majority, automaticTakeOver: true, retain: { entries: 1000 } }
services:
  stock:   { inputs: [ orders ], output: reservations }
  billing: { inputs: [ reservations ], output: invoices }
  mail:    { inputs: [ invoices ], startFromStrategy: named }
