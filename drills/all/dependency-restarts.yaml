# `drill all` runs it for each TCP dependency, and last, because the dependency loses what it kept only in memory.
name: dependency-restarts
description: dependency restarts
steady: 2s
steps:
  - { fault: reboot, target: dependency, for: 3s, optional: true }
recovery: 10s
assertions:
  - crashes: 0
  - user recovery: 10s
  - findings: 0
