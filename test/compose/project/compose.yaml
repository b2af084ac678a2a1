# A project as people have them. The service has its endpoint and key in its code, and listens on DynamoDB's port. Every
# order needs the cache.
services:
  api:
    image: azimuth-shop
    container_name: project-api
    command: node /shop/project/api.mjs
    volumes: [".:/shop/project:ro"]
    ports: ["127.0.0.1:${API_PORT:-8000}:8000"]
    depends_on: [db, cache]
  cache:
    image: azimuth-shop
    command: [node, -e, "require('node:http').createServer((_, response) => response.end()).listen(6379)"]
  db:
    image: amazon/dynamodb-local
    command: -jar DynamoDBLocal.jar -sharedDb
