name: instances-restart
description: The instances restart in turn
steady: 2s
steps:
  - { fault: restart, target: instance-1, optional: true }
  - { fault: restart, target: instance-2, optional: true }
  - { fault: restart, target: instance-3, optional: true }
recovery: 10s
assertions:
  - user timeouts: 20%
  - crashes: 0
  - user recovery: 10s
  - findings: 0
