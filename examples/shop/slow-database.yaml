# Run it from the root of the clone. Its users do not retry, so that the service's own retries stand out.
name: slow-database
description: DynamoDB is slow for five seconds. The service must recover by itself afterwards.
setup: node examples/shop/create-table.mjs
service: { run: node examples/shop/server.mjs, ready: /health, env: { SHOP_CAPACITY: 40 } }
traffic:
  requests:
    # With fewer writes, the retries of the flaw retry-storm would barely exceed the shop's capacity.
    - { send: "PUT /orders/{id}", json: { item: tea }, weight: 2 }
    - { send: GET /products }
steps:
  - { fault: responses, effect: late, ms: 500, for: 5s }
assertions:
  - user recovery: 5s
  - lost: 0
