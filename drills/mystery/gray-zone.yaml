name: gray-zone
description: Every message to or from one zone takes 200 ms longer, and the cluster does not avoid the zone by itself.
load: { kv: 6, keys: 100, itemSize: 256B, timeout: 6s }
steady: 10s
recovery: 3s
steps:
  - { at: 0s, fault: delay, target: random zone, ms: 200, for: 15min }
mystery:
  within: 20s
  masking: false
