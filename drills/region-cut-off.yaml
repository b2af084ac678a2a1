name: region-cut-off
description: A network partition isolates one region. The regions must agree afterwards, and no write may be discarded.
regions: 2
load: { profiles: 20 }
steady: 5s
steps:
  - { at: 0s, fault: cut, target: region 2, for: 10s }
recovery: 10s
assertions:
  - outage: 5s
  - discarded: 0
  - replicationLag: 20s
  - findings: 0
serviceAssertions:
  - user outage: 5s
  - lost: 0
  - discarded: 0
  - replicationLag: 20s
  - findings: 0
