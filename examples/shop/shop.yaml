# Run it from the root of the clone. --service-from gives its setup, service and traffic to any other drill.
name: shop-loses-a-zone
description: One of the shop's three zones loses power for twenty seconds.
setup: node examples/shop/create-table.mjs
service:
  run: node examples/shop/server.mjs
  ready: /health
  balancer: { failOpen: false } # as in Kubernetes, users get a 503 while no instance is healthy
traffic:
  timeout: 2s
  retries: 2
  readAfterWrite: 10%
  requests:
    - GET /products
    - send: PUT /orders/{id}
      json: { item: tea }
      weight: 2
      verify: GET /orders/{id}
steps:
  - { fault: kill, target: az-2, for: 20s }
assertions:
  - user errors: 10%
  - user latency: p99 1s
  - user outage: 5s
  - user recovery: 5s
  - lost: 0
