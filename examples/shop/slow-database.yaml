# It has no service of its own: run it with --service-from examples/shop/shop.yaml.
name: slow-database
description: DynamoDB is slow for five seconds. The service must recover by itself afterwards.
steps:
  - { fault: responses, effect: late, ms: 500, for: 5s }
assertions:
  - user recovery: 5s
  - lost: 0
