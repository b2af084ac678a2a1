# The shop with a worker and a cache. Run it from the root of the clone; it needs redis-server.
name: system
description: The zone of the shop's cache loses power, and the cache fails over.
setup: node examples/shop/create-table.mjs
services:
  web:
    run: node examples/shop/server.mjs
    ready: /health
    env: { SHOP_CACHE: "{services.cache.host}:{services.cache.port}", SHOP_WORKER: outside }
  shipping: { run: node examples/shop/worker.mjs, protocol: none }
  cache:
    run: redis-server --bind 127.0.0.1 --port $PORT --save ''
    protocol: tcp
    zones: [az-2]
    failover: 3s
traffic:
  rate: 20
  retries: 2
  requests:
    - GET /products
    - { send: "PUT /orders/{id}", json: { item: tea }, verify: "GET /orders/{id}" }
steps:
  - { fault: kill, target: az-2, for: 10s }
assertions:
  - user outage: 5s
  - user recovery: 5s
  - lost: 0
