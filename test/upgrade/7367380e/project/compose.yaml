services:
  api:
    image: api
    ports: ["3000:3000"]
    environment: { REDIS_URL: "redis://redis:6379", PGHOST: postgres }
    depends_on: [redis, postgres]
  worker: { image: api, command: node worker.js }
  redis: { image: redis }
  postgres: { image: postgres }
