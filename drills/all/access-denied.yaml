# No SDK retries this error, so it reaches the service's own error handling at once.
name: access-denied
description: DynamoDB denies access
steady: 2s
steps:
  - { fault: responses, effect: AccessDeniedException, percent: 50, for: 4s }
recovery: 10s
assertions:
  - user timeouts: 20%
  - no healthy instance: 0
  - crashes: 0
  - user recovery: 10s
  - findings: 0
