name: zone-cut-off
description: A network partition isolates one zone. It must not serve stale data to strongly consistent reads.
load: { counter: 20 }
steady: 5s
steps:
  - { at: 0s, fault: cut, target: az-3, for: 10s }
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
