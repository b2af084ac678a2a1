name: partial-batches
description: DynamoDB processes batches in part
steady: 2s
steps:
  - { fault: responses, effect: partial, for: 3s, optional: true }
recovery: 10s
assertions:
  - user timeouts: 20%
  - no healthy instance: 0
  - crashes: 0
  - user recovery: 10s
  - findings: 0
