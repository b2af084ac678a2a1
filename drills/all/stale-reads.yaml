name: stale-reads
description: DynamoDB serves stale reads
steady: 2s
steps:
  - { at: 0s, fault: stale-reads, for: 4s, optional: true }
  - { at: 0s, fault: index-lag, ms: 1000, for: 4s, optional: true }
recovery: 10s
assertions:
  - user timeouts: 20%
  - no healthy instance: 0
  - crashes: 0
  - user recovery: 10s
  - findings: 0
