# `drill all` runs it for each HTTP service and TCP dependency behind the service that gets the traffic.
name: dependency-slow
description: dependency is slow
steady: 2s
steps:
  - { fault: delay, target: dependency, ms: 100, for: 4s, optional: true }
recovery: 10s
assertions:
  - user timeouts: 20%
  - no healthy instance: 0
  - crashes: 0
  - user recovery: 10s
  - findings: 0
