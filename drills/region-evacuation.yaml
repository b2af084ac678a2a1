name: region-evacuation
description: The first region falls behind in replication, and then fails. The application must move to the second.
regions: 2
load: { orders: 20 }
minTimeScale: 0.8
steady: 5s
steps:
  - { at: 0s, fault: replication-lag, target: region 1, ms: 2000, for: 5s }
  - { at: 4s, fault: kill, target: region 1, for: 15s }
recovery: 10s
assertions:
  - outage: 10s
  - discarded: 0
  - findings: 0
serviceAssertions:
  - user outage: 10s
  - user recovery: 5s
  - lost: 0
  - discarded: 0
  - findings: 0
