name: real
description: An experiment that also runs on real processes.
cluster: { partitions: 1, electionTimeout: 1s }
load: { kv: 10, keys: 20 }
steady: 1s
steps:
  - { fault: kill, target: node-2, for: 1s }
recovery: 2s
measures: [p50Ms]
repeat: 1
