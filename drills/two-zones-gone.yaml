name: two-zones-gone
description: Two of three zones lose power, so there is no quorum. Nothing can be written, and nothing is lost.
load: { counter: 10 }
steady: 5s
steps:
  - { at: 0s, fault: kill, target: az-1, silent: true, for: 10s }
  - { at: 0s, fault: kill, target: az-2, silent: true, for: 10s }
recovery: 15s
assertions:
  - recovery: 10s
  - findings: 0
serviceAssertions:
  - user recovery: 10s
  - lost: 0
  - findings: 0
