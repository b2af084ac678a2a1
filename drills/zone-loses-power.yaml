name: zone-loses-power
description: One of three zones loses power. Reads and writes resume after a failover of about 0.6 s.
load: { shop: 20 }
steady: 5s
steps:
  - { at: 0s, fault: kill, target: az-2, silent: true, for: 10s }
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
