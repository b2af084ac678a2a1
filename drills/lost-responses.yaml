name: lost-responses
description: One in five requests is applied, but its response is lost. Retries must be idempotent.
load: { counter: 20 }
steady: 5s
steps:
  - { at: 0s, fault: responses, effect: lost, percent: 20, for: 10s }
recovery: 5s
assertions:
  - errors: 5%
  - recovery: 5s
  - findings: 0
serviceAssertions:
  - user errors: 5%
  - user recovery: 5s
  - lost: 0
  - findings: 0
