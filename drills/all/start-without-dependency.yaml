# `drill all` runs it for each HTTP service and TCP dependency behind the service that gets the traffic.
name: start-without-dependency
description: An instance starts while dependency is down
steady: 2s
steps:
  - { fault: refuse, target: dependency, replace: true, for: 3s, optional: true }
recovery: 10s
assertions:
  - crashes: 0
  - user recovery: 10s
  - findings: 0
