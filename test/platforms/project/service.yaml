name: service
description: A zone loses power, and with it one of the service's three instances.
service:
  run: npm run --silent main shop
  ready: /health
  startup: 5min
  balancer: { timeout: 5s }
traffic:
  rate: 2
  timeout: 20s
  requests:
    - send: PUT /orders/{id}
      verify: GET /orders/{id}
# An emulated processor needs this time to compile the code.
steady: 25s
steps:
  - { at: 0s, fault: kill, target: az-2, for: 5s }
# Enough requests must follow the fault to be able to exceed the limit on errors.
recovery: 15s
assertions:
  - user errors: 20%
  - user outage: 1min
  - user recovery: 1min
  - lost: 0
