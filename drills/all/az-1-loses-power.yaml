name: az-1-loses-power
description: az-1 loses power
steady: 2s
steps:
  - { fault: kill, target: az-1, for: 8s }
recovery: 10s
assertions:
  - user outage: 5s
  - { user latency: p90 1s, from: 5s }
  - crashes: 0
  - user recovery: 10s
  - findings: 0
