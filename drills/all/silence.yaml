# `drill all` extends the fault to twice the users' timeout, if that is longer.
name: silence
description: DynamoDB goes silent
steady: 2s
steps:
  - { fault: endpoint, effect: silent, for: 5s }
recovery: 10s
assertions:
  - user timeouts: 20%
  - no healthy instance: 0
  - crashes: 0
  - user recovery: 10s
  - findings: 0
