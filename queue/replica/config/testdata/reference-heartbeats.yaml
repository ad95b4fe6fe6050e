!ChronicleServicesCfg {
  context: !QueueClusterContext {
    baseSinkPath: "replica/sink$hostId",
    heartbeatIntervalMs: 2000,
    heartbeatTimeoutMs: 3000,
  },
  queues: {
    orders: { replicaSets: [ both ], master: hostB, acknowledge: true }
  },
  services: {
    ...
  },
  hosts: {
    hostA: { hostId: 1, connectUri: address1:7001 },
    hostB: { hostId: 2, connectUri: address2:7002 }
  },
  replicaSets: {
    both: [ hostA, hostB ]
  },
}
