name: rolling-restart
description: Every node and router restarts in turn, and then every instance of a service. Clients should barely notice.
load: { shop: 20 }
steady: 5s
steps: # without a time, each begins when the one before it has ended
  - { node: rolling-restart } # each waits until that is safe, and then catches up
  - { fault: restart, target: instance-1, if: service, optional: true }
  - { fault: restart, target: instance-2, if: service, optional: true }
  - { fault: restart, target: instance-3, if: service, optional: true }
recovery: 10s
assertions:
  - errors: 0%
  - outage: 5s
  - recovery: 5s
  - findings: 0
serviceAssertions:
  - user errors: 10%
  - user latency: p90 1s
  - user outage: 5s
  - user recovery: 5s
  - lost: 0
  - findings: 0
