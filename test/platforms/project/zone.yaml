name: zone
description: A zone loses power under a server that never exits.
steady: 2s
steps:
  - { at: 0s, fault: kill, target: az-2, for: 3s }
recovery: 3s
assertions:
  - findings: 0
