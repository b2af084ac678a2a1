name: shop
service: { run: node server.mjs, ready: /health }
traffic: { rate: 10, requests: ["PUT /orders/{id}"] }
