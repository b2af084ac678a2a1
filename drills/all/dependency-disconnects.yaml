# `drill all` runs it for each TCP dependency. The fault is short, so that only the handling of the reset is tested.
name: dependency-disconnects
description: dependency resets its connections
steady: 2s
steps:
  - { fault: disconnect, target: dependency, for: 1s, optional: true }
recovery: 10s
assertions:
  - crashes: 0
  - user recovery: 10s
  - findings: 0
