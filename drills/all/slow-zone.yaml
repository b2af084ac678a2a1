name: slow-zone
description: az-2 is slow and lossy, and is shifted away
steady: 2s
steps:
  - { at: 0s, fault: delay, target: instance-2, ms: 50, for: 8s }
  - { at: 0s, fault: loss, target: instance-2, percent: 10, for: 8s }
  - { at: 4s, fault: shift, target: az-2, for: 4s, optional: true }
recovery: 10s
assertions:
  - { user errors: 2%, from: 5s }
  - { user latency: p90 1s, from: 5s }
  - crashes: 0
  - user recovery: 10s
  - findings: 0
