# The fault lasts until the new instances have met it, and then for 3 s.
name: start-during-outage
description: An instance starts while DynamoDB fails
steady: 2s
steps:
  - { fault: responses, effect: InternalServerError, replace: true, for: 3s, optional: true }
recovery: 10s
assertions:
  - crashes: 0
  - user recovery: 10s
  - findings: 0
