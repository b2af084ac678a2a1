name: errors
description: DynamoDB fails
steady: 2s
steps:
  - { fault: responses, effect: InternalServerError, for: 4s }
recovery: 10s
assertions:
  - user timeouts: 20%
  - no healthy instance: 0
  - crashes: 0
  - user recovery: 10s
  - findings: 0
