name: lost-responses
description: DynamoDB loses responses
steady: 2s
steps:
  - { fault: responses, effect: lost, percent: 50, for: 3s }
  # The SDK's retries hide most of those losses. Now they fail too, so users repeat writes that were applied.
  - { fault: responses, effect: lost, for: 1s }
recovery: 10s
assertions:
  - user timeouts: 20%
  - no healthy instance: 0
  - crashes: 0
  - user recovery: 10s
  - findings: 0
