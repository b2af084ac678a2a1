name: experiment
description: Does a seed give the same figures on every system?
cluster: { partitions: 2, zoneLatency: 1ms }
load: { kv: 50, reads: 50%, distribution: zipfian }
steady: 1s
steps:
  - { fault: pause, target: leader of Items, for: 2s }
recovery: 1s
vary:
  steps.0.fault: [pause, kill]
measures: [failoverMs, writeOutageMs]
repeat: 1
