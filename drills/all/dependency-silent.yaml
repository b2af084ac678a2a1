# `drill all` runs it for each HTTP service and TCP dependency behind the service that gets the traffic.
name: dependency-silent
description: dependency goes silent
steady: 2s
steps:
  - { fault: cut, target: dependency, for: 5s, optional: true }
recovery: 10s
assertions:
  - user timeouts: 20%
  - no healthy instance: 0
  - crashes: 0
  - user recovery: 10s
  - findings: 0
