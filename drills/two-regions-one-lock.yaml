name: two-regions-one-lock
description: Workers in two regions share a lock while replication is paused. It fails, unless --consistency is strong.
regions: 2
load: { lock: 10 }
steady: 5s
steps:
  - { at: 0s, fault: pause-replication, target: region 2, for: 10s }
recovery: 5s
assertions:
  - findings: 0
