name: service
description: A drill with the fields that d0f350f3 has for a service.
service:
  run: node service.mjs
  ready: /health
  startup: 30s
  balancer: { interval: 500ms, timeout: 1s, unhealthyThreshold: 2, healthyThreshold: 2, failOpen: true }
traffic:
  rate: 15
  timeout: 3s
  before:
    - send: POST /login
      json: { user: ada }
      save: { token: token }
  requests:
    - send: PUT /orders/{id}
      headers: { Authorization: "Bearer {token}" }
      status: 201
      verify: GET /orders/{id}
steady: 2s
steps:
  - { fault: stop, target: instance-2, for: 3s }
recovery: 5s
assertions:
  - user errors: 50%
  - user outage: 10s
  - lost: 0
