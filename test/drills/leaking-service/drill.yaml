name: leaking
service:
  run: node server.mjs --password marked-command1
  ready: /health
  env: { DATABASE_URL: "postgres://app:marked-url1@localhost/app", STRIPE_KEY: marked-file1 }
traffic:
  rate: 10
  requests: ["PUT /orders/{id}"]
