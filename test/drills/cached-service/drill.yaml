# azimuth drill all --no-auth --tables table.json --service-from drill.yaml --env FLAW=kept-error
name: cached-service
services:
  web: { run: node server.mjs, ready: /health, env: { REDIS: "{services.cache.host}:{services.cache.port}" } }
  cache: { run: "redis-server --bind 127.0.0.1 --port $PORT --save ''", protocol: tcp, zones: [az-2], failover: 3s }
traffic:
  rate: 15
  settle: 5s
  requests:
    - GET /things/{shared}
    - { send: "PUT /things/{shared}", json: { value: "{id}" } }
