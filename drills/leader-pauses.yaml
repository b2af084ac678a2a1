name: leader-pauses
description: The leader of the busiest table hangs with its connections open. The others elect a new leader.
load: { bank: 10 }
steady: 5s
steps:
  - { at: 0s, fault: pause, target: leader of drill-accounts, for: 10s }
recovery: 10s
assertions:
  - errors: 0%
  - outage: 5s
  - recovery: 5s
  - findings: 0
serviceAssertions:
  - user errors: 10%
  - user latency: p90 1s
  - user outage: 5s
  - user recovery: 5s
  - lost: 0
  - findings: 0
