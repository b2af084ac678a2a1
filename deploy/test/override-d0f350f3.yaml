# This file runs api of compose.yaml in three zones. `azimuth compose` wrote it, and you may edit it.
#
#   docker compose -f compose.yaml -f compose.azimuth.yaml up -d --build
#   docker compose -f compose.yaml -f compose.azimuth.yaml run --rm azimuth drill run zone-loses-power

services:
  # The load balancer of api. AZIMUTH_COMPOSE_SERVICE has the traffic.
  api: !override
    image: azimuth
    pull_policy: never
    init: true
    restart: "no"
    stop_grace_period: 15s
    command: deploy/compose/load-balancer.ts
    environment: &shared-1
      AZIMUTH_COMPOSE_SERVICE: |
        service:
          compose: api
          startup: 2min
          port: 3000
        traffic:
          rate: 30
          requests:
            - GET /products
      AZIMUTH_CONTAINER_AGENT: container-agent:7500
      AZIMUTH_COMMAND: docker compose -f compose.yaml -f compose.azimuth.yaml run --rm azimuth
      AZIMUTH_CONSOLE: http://azimuth-console:8080
      AZIMUTH_LOGIN: ${AZIMUTH_LOGIN:-}
      AWS_ENDPOINT_URL_DYNAMODB: http://db:8000
      AZIMUTH_COMPOSE_DEPENDENCIES: redis=az-2
    healthcheck: &shared-2
      test: [CMD, /azimuth/deploy/compose/health-check, ready]
      interval: 1s
      timeout: 45s
      retries: 2
      start_period: 300s
    networks:
      default: null
      azimuth: null
    ports: [3000:3000]
    depends_on: [api-1, api-2, api-3]

  # instance-1, in az-1.
  api-1:
    extends:
      file: compose.yaml
      service: api
    ports: !reset null
    pid: service:container-agent
    tmpfs: [/.azimuth/az-1/instance-1]
    restart: unless-stopped
    depends_on:
      container-agent:
        condition: service_healthy
      db:
        condition: service_healthy
    networks: !override [default, azimuth]
    links: !override [container-agent:db]
    healthcheck: !override
      disable: true
    environment:
      AZIMUTH_ZONE: az-1
      AWS_ENDPOINT_URL_DYNAMODB: http://container-agent:8000
      AWS_ACCESS_KEY_ID: ${AZIMUTH_INITIAL_ACCESS_KEY_ID:-AKIAAZIMUTHCOMPOSE00}
      AWS_SESSION_TOKEN: ""
      AWS_SECRET_ACCESS_KEY: ${AZIMUTH_INITIAL_SECRET_ACCESS_KEY:-azimuth-compose-secret}

  # instance-2, in az-2.
  api-2:
    extends:
      file: compose.yaml
      service: api
    ports: !reset null
    pid: service:container-agent
    tmpfs: [/.azimuth/az-2/instance-2]
    restart: unless-stopped
    depends_on:
      container-agent:
        condition: service_healthy
      db:
        condition: service_healthy
    networks: !override [default, azimuth]
    links: !override [container-agent:db]
    healthcheck: !override
      disable: true
    environment:
      AZIMUTH_ZONE: az-2
      AWS_ENDPOINT_URL_DYNAMODB: http://container-agent:8000
      AWS_ACCESS_KEY_ID: ${AZIMUTH_INITIAL_ACCESS_KEY_ID:-AKIAAZIMUTHCOMPOSE00}
      AWS_SESSION_TOKEN: ""
      AWS_SECRET_ACCESS_KEY: ${AZIMUTH_INITIAL_SECRET_ACCESS_KEY:-azimuth-compose-secret}

  # instance-3, in az-3.
  api-3:
    extends:
      file: compose.yaml
      service: api
    ports: !reset null
    pid: service:container-agent
    tmpfs: [/.azimuth/az-3/instance-3]
    restart: unless-stopped
    depends_on:
      container-agent:
        condition: service_healthy
      db:
        condition: service_healthy
    networks: !override [default, azimuth]
    links: !override [container-agent:db]
    healthcheck: !override
      disable: true
    environment:
      AZIMUTH_ZONE: az-3
      AWS_ENDPOINT_URL_DYNAMODB: http://container-agent:8000
      AWS_ACCESS_KEY_ID: ${AZIMUTH_INITIAL_ACCESS_KEY_ID:-AKIAAZIMUTHCOMPOSE00}
      AWS_SESSION_TOKEN: ""
      AWS_SECRET_ACCESS_KEY: ${AZIMUTH_INITIAL_SECRET_ACCESS_KEY:-azimuth-compose-secret}

  # This service fails with az-2.
  redis:
    pid: service:container-agent
    tmpfs: [/.azimuth/az-2/redis]
    restart: unless-stopped
    depends_on:
      container-agent:
        condition: service_healthy

  # The command line.
  azimuth:
    image: azimuth
    pull_policy: never
    profiles: [command-line]
    entrypoint: [azimuth]
    init: true
    user: "0"
    working_dir: /work
    environment: *shared-1
    volumes: [.:/work, azimuth-credentials:/credentials:ro]
    healthcheck:
      disable: true
    networks: [azimuth]

  # It signals the containers that join it, and passes on their DynamoDB calls.
  container-agent:
    image: azimuth
    pull_policy: never
    init: true
    restart: unless-stopped
    stop_grace_period: 15s
    command: deploy/compose/agent.ts --listen 0.0.0.0:7500 --port 8000 --to db:8000
    user: "0"
    cap_drop: [ALL]
    cap_add: [KILL, NET_BIND_SERVICE]
    healthcheck: *shared-2
    networks: [azimuth]

  # The cluster's endpoint. It accepts any credentials.
  db: !override
    image: azimuth
    pull_policy: never
    init: true
    restart: unless-stopped
    stop_grace_period: 15s
    command:
      - deploy/compose/endpoint.ts
      - --listen
      - 0.0.0.0:8000
      - --to
      - router-1:8000/7400,router-2:8000/7400,router-3:8000/7400
    environment:
      AZIMUTH_TLS: /tls/cluster
    ports: []
    volumes: [azimuth-tls:/tls, azimuth-credentials:/credentials]
    networks:
      default: null
      azimuth-backbone: null
      azimuth: null
    healthcheck:
      test: [CMD, /azimuth/deploy/compose/health-check, ready, "8000"]
      interval: 1s
      timeout: 45s
      retries: 2
      start_period: 300s
    depends_on:
      router-1:
        condition: service_healthy
      router-2:
        condition: service_healthy
      router-3:
        condition: service_healthy

