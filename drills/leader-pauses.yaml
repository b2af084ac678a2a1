name: leader-pauses
description: The leader of the bank's table hangs with its connections open. The others elect a new leader.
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
