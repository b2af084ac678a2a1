name: throttling
description: DynamoDB throttles
steady: 2s
steps:
  - { fault: responses, effect: ThrottlingException, percent: 30, for: 2s }
  # The SDK's retries hide nearly all of that. Now they fail too, so the error reaches the service's own code.
  - { fault: responses, effect: ThrottlingException, for: 4s }
recovery: 10s
assertions:
  - user timeouts: 20%
  - no healthy instance: 0
  - crashes: 0
  - user recovery: 10s
  - findings: 0
