name: system
description: A drill with the fields that 7367380e has for a system.
services:
  web:
    run: node service.mjs web
    ready: /health
    env: { CACHE: "{services.cache.host}:{services.cache.port}" }
  worker: { run: node service.mjs worker, protocol: none, zones: [az-1] }
  cache: { run: node service.mjs cache, protocol: tcp, zones: [az-2], failover: 3s }
traffic:
  rate: 10
  retries: 1
  settle: 2s
  headers: { Authorization: Bearer a-token-1 }
  requests:
    - { send: "PUT /orders/{id}", json: { item: tea }, verify: "GET /orders/{id}" }
steady: 3s
steps:
  - { fault: kill, target: az-2, for: 4s }
assertions:
  - user outage: 10s
  - lost: 0
