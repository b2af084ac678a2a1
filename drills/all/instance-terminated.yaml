name: instance-terminated
description: An instance is terminated while in rotation
steady: 2s
steps:
  # These calls keep some requests in progress until the signal arrives.
  - { at: 0s, fault: responses, target: instance-1, effect: late, ms: 700, for: 500ms, optional: true }
  - { at: 500ms, fault: terminate, target: instance-1, for: 3s, optional: true }
recovery: 10s
assertions:
  - user timeouts: 20%
  - crashes: 0
  - user recovery: 10s
  - findings: 0
