name: sweep
description: An experiment with the fields of 8b744dc3.
cluster:
  zones: 3
  nodesPerZone: 2
  routers: 2
  replicas: 3
  placement: balanced
  ringPoints: 50
  partitions: 2
  partitionReads: 3000
  partitionWrites: 1000
  capacity: enforce
  splitSize: 1GB
  splitAfter: 30s
  electionJitter: 100ms
  heartbeatInterval: 40ms
  failureTimeout: 3s
  routerTimeout: 4s
  maskGrayFailures: false
  concurrentRepairs: 2
  snapshotRate: 64MB/s
  zoneLatency: 1ms
  localLatency: 0.1ms
  jitter: 0.05ms
  bandwidth: 1Gbit/s
  syncTime: 2ms
  serviceTime: 0.2ms
  restoreRate: 32MB/s
  tableSize: 10MB
load:
  kv: { 0s: 10, 2s: 30 }
  reads: 40%
  consistency: eventual
  itemSize: 2KB
  keys: 50
  skew: 0.5
  timeout: 5s
  retries: 2
  backoff: 100ms
steady: 1s
steps:
  - { at: 0s, fault: pause, target: leader of Items, for: 1s }
  - { at: 2s, node: add, target: az-1 }
  - { at: 2s, node: lose, target: follower of Items }
recovery: 2s
vary:
  cluster.electionTimeout: [200ms, 400ms]
variants:
  - { name: paused }
  - { name: killed, steps: [{ fault: kill }] }
measures: [failoverMs, p99Ms, movedBytes]
assertions:
  - errors: 50%
seed: 7
repeat: 1
