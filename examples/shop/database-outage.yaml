name: database-outage
description: DynamoDB is unavailable for ten seconds. Orders fail, but users must still see the catalog.
setup: node examples/shop/create-table.mjs
service:
  run: node examples/shop/server.mjs
  ready: /health
  # As with the readiness probes of Kubernetes, an instance that fails its health check gets no requests.
  balancer: { failOpen: false }
traffic:
  requests:
    - send: GET /products
      weight: 4
    - send: PUT /orders/{id}
      json: { item: tea }
      verify: GET /orders/{id}
steps:
  - { fault: endpoint, effect: unavailable, for: 10s }
assertions:
  - user errors: 15%
  - user recovery: 5s
  - lost: 0
