# The shop in three zones, with the whole cluster in one container. It needs Compose 2.24.7 or later.
#
#   docker compose up -d --build --wait         console http://127.0.0.1:8080, shop http://127.0.0.1:8081/products
#   docker compose run --rm azimuth drill all
#   docker compose down                         with -v it also deletes the data
#
# The services extend the profile `shop` of the repository's docker-compose.yml. That profile gives each node and router
# a container, which takes more CPU time than a busy laptop has to spare.
name: azimuth-shop

# The cluster accepts any credentials.
x-key: &key
  AWS_ACCESS_KEY_ID: azimuth
  AWS_SECRET_ACCESS_KEY: azimuth

services:
  cluster:
    extends: {file: &base ../../docker-compose.yml, service: console}
    build: {context: ../.., dockerfile: deploy/Dockerfile}
    depends_on: !reset []
    command: --port 8000 --console-port 8080
    environment: !override
      AZIMUTH_NO_AUTH: "1"
      AZIMUTH_ALLOW_ORIGINS: "${AZIMUTH_ALLOW_ORIGINS:-}"
      AZIMUTH_LOGIN: "${AZIMUTH_LOGIN:-}"
    ports: ["127.0.0.1:${AZIMUTH_PORT:-8000}:8000"]
    volumes: !override ["cluster:/data"]
    networks: !override {default: {aliases: [balancer, console]}}
    healthcheck: {test: [CMD, /azimuth/deploy/compose/health-check, "8000", "8080"]}

  azimuth:
    extends: {file: *base, service: azimuth}
    volumes: !override [".:/work"]
    environment: *key

  shop:
    extends: {file: *base, service: shop}
    profiles: !reset []
    volumes: !override [".:/work:ro"]
  shop-1:
    extends: {file: *base, service: shop-1}
    profiles: !reset []
    environment: *key
  shop-2:
    extends: {file: *base, service: shop-2}
    profiles: !reset []
    environment: *key
  shop-3:
    extends: {file: *base, service: shop-3}
    profiles: !reset []
    environment: *key
  shop-table:
    extends: {file: *base, service: shop-table}
    profiles: !reset []
    environment: *key
    depends_on: !override
      cluster: {condition: service_healthy}
      container-agent: {condition: service_healthy}
  container-agent:
    extends: {file: *base, service: container-agent}
    profiles: !reset []
    depends_on: !override [cluster]

volumes:
  cluster:
  credentials:
