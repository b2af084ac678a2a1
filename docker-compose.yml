# Three zones of two storage nodes, two routers behind one port, and the console. Works with docker-compose 1.29 and
# with `docker compose`.
#
#   docker-compose up -d --build                         endpoint http://127.0.0.1:8000, console http://127.0.0.1:8080
#   docker-compose exec -T router-1 node deploy/credentials.ts
#   npx azimuth --console http://127.0.0.1:8080 kill az-2
#   npx azimuth --console http://127.0.0.1:8080 cut az-2 (and heal)
#   deploy/partition cut az-2                            (and heal) a partition of the Docker network itself
#   docker-compose --profile monitoring up -d            Prometheus on port 9090, Grafana on port 3000
#   docker-compose --profile regions up -d               also three regions: endpoint on port 8100, console on port 8180
#   docker-compose down                                  with -v it also deletes the data
#
# AZIMUTH_PORT and AZIMUTH_CONSOLE_PORT move the two ports. The first process makes the cluster's certificate authority
# in the volume `tls`, and all use it for mutual TLS.
#
# The zones are networks. Processes of one zone share the zone's network; zones reach each other over the backbone only,
# so a zone that leaves the backbone is partitioned from the others and from the clients, which connect through the
# balancer. The console is in every zone's network, so it also sees a partitioned zone, but it forwards no traffic.
#
# All processes are one image, and only node-1 builds it: `docker compose` builds all services at once, and several that
# build one tag collide. docker-compose 1.29 takes one service after another, so the others come after node-1.

x-process: &process
  image: azimuth
  # The image is not in any registry.
  pull_policy: never
  init: true
  restart: unless-stopped
  stop_grace_period: 15s
  depends_on: [node-1]

x-node: &node
  <<: *process
  environment:
    AZIMUTH_CLUSTER: &cluster compose
    AZIMUTH_TLS: &tls /tls/cluster
    AZIMUTH_MEMBERS: &members "node-1=az-1=node-1:7101,node-2=az-2=node-2:7101,node-3=az-3=node-3:7101,\
      node-4=az-1=node-4:7101,node-5=az-2=node-5:7101,node-6=az-3=node-6:7101"
    AZIMUTH_TTL_SWEEP_MS: "${AZIMUTH_TTL_SWEEP_MS:-60000}"
    AZIMUTH_TTL_UPDATE_INTERVAL_MS: "${AZIMUTH_TTL_UPDATE_INTERVAL_MS:-0}"
    AZIMUTH_PARTITION_MB: "${AZIMUTH_PARTITION_MB:-10240}"
    AZIMUTH_CAPACITY: "${AZIMUTH_CAPACITY:-count}"
    AZIMUTH_ARCHIVE: archive
    AZIMUTH_BUCKET: archive=/archive
    OTEL_EXPORTER_OTLP_ENDPOINT: "${OTEL_EXPORTER_OTLP_ENDPOINT:-}"
  healthcheck: &node-health
    # The check uses the shell, because starting Node for each one costs more than the idle cluster.
    test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/7201; printf 'GET /health HTTP/1.0\\r\\n\\r\\n' >&3;
      read -r -t 4 line <&3; [[ $$line == *' 200 '* ]]"]
    interval: 20s
    timeout: 5s
    retries: 3
    # `up --wait` fails if a container is unhealthy once. A router is healthy only when a majority of the zones is up.
    start_period: 120s

x-router: &router
  <<: *process
  environment:
    AZIMUTH_CLUSTER: *cluster
    AZIMUTH_TLS: *tls
    AZIMUTH_MEMBERS: *members
    AZIMUTH_ENDPOINT: "http://127.0.0.1:${AZIMUTH_PORT:-8000}"
    AZIMUTH_CAPACITY: "${AZIMUTH_CAPACITY:-count}"
    AZIMUTH_ARCHIVE: archive
    AZIMUTH_BUCKET: archive=/archive,files=/files
    OTEL_EXPORTER_OTLP_ENDPOINT: "${OTEL_EXPORTER_OTLP_ENDPOINT:-}"
  volumes: ["archive:/archive", "tls:/tls", "files:/files"]
  healthcheck:
    <<: *node-health
    test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/7400; printf 'GET /health HTTP/1.0\\r\\n\\r\\n' >&3;
      read -r -t 4 line <&3; [[ $$line == *' 200 '* ]]"]
    interval: 5s

services:
  node-1:
    <<: *node
    build:
      context: .
      dockerfile: deploy/Dockerfile
    depends_on: []
    command: >-
      services/host-agent/src/main.ts --name node-1 --zone az-1 --kind storage-node --listen 0.0.0.0:7300
      --admin 127.0.0.1:7201 -- node --disable-warning=ExperimentalWarning services/storage-node/src/main.ts --name node-1
      --zone az-1 --listen 0.0.0.0:7101 --advertise node-1:7101 --data /data/node --http 0.0.0.0:7201
    volumes: ["node-1:/data", "archive:/archive", "tls:/tls"]
    networks: [az-1, backbone]
  node-2:
    <<: *node
    command: >-
      services/host-agent/src/main.ts --name node-2 --zone az-2 --kind storage-node --listen 0.0.0.0:7300
      --admin 127.0.0.1:7201 -- node --disable-warning=ExperimentalWarning services/storage-node/src/main.ts --name node-2
      --zone az-2 --listen 0.0.0.0:7101 --advertise node-2:7101 --data /data/node --http 0.0.0.0:7201
    volumes: ["node-2:/data", "archive:/archive", "tls:/tls"]
    networks: [az-2, backbone]
  node-3:
    <<: *node
    command: >-
      services/host-agent/src/main.ts --name node-3 --zone az-3 --kind storage-node --listen 0.0.0.0:7300
      --admin 127.0.0.1:7201 -- node --disable-warning=ExperimentalWarning services/storage-node/src/main.ts --name node-3
      --zone az-3 --listen 0.0.0.0:7101 --advertise node-3:7101 --data /data/node --http 0.0.0.0:7201
    volumes: ["node-3:/data", "archive:/archive", "tls:/tls"]
    networks: [az-3, backbone]
  node-4:
    <<: *node
    command: >-
      services/host-agent/src/main.ts --name node-4 --zone az-1 --kind storage-node --listen 0.0.0.0:7300
      --admin 127.0.0.1:7201 -- node --disable-warning=ExperimentalWarning services/storage-node/src/main.ts --name node-4
      --zone az-1 --listen 0.0.0.0:7101 --advertise node-4:7101 --data /data/node --http 0.0.0.0:7201
    volumes: ["node-4:/data", "archive:/archive", "tls:/tls"]
    networks: [az-1, backbone]
  node-5:
    <<: *node
    command: >-
      services/host-agent/src/main.ts --name node-5 --zone az-2 --kind storage-node --listen 0.0.0.0:7300
      --admin 127.0.0.1:7201 -- node --disable-warning=ExperimentalWarning services/storage-node/src/main.ts --name node-5
      --zone az-2 --listen 0.0.0.0:7101 --advertise node-5:7101 --data /data/node --http 0.0.0.0:7201
    volumes: ["node-5:/data", "archive:/archive", "tls:/tls"]
    networks: [az-2, backbone]
  node-6:
    <<: *node
    command: >-
      services/host-agent/src/main.ts --name node-6 --zone az-3 --kind storage-node --listen 0.0.0.0:7300
      --admin 127.0.0.1:7201 -- node --disable-warning=ExperimentalWarning services/storage-node/src/main.ts --name node-6
      --zone az-3 --listen 0.0.0.0:7101 --advertise node-6:7101 --data /data/node --http 0.0.0.0:7201
    volumes: ["node-6:/data", "archive:/archive", "tls:/tls"]
    networks: [az-3, backbone]

  router-1:
    <<: *router
    command: >-
      services/host-agent/src/main.ts --name router-1 --zone az-1 --kind request-router --listen 0.0.0.0:7300
      --admin 127.0.0.1:7400 -- node --disable-warning=ExperimentalWarning services/request-router/src/main.ts --name router-1
      --zone az-1 --listen 0.0.0.0:8000 --http 0.0.0.0:7400 --region us-east-1
    networks: [az-1, backbone]
  router-2:
    <<: *router
    command: >-
      services/host-agent/src/main.ts --name router-2 --zone az-2 --kind request-router --listen 0.0.0.0:7300
      --admin 127.0.0.1:7400 -- node --disable-warning=ExperimentalWarning services/request-router/src/main.ts --name router-2
      --zone az-2 --listen 0.0.0.0:8000 --http 0.0.0.0:7400 --region us-east-1
    networks: [az-2, backbone]

  balancer:
    <<: *process
    command: deploy/balancer.ts --listen 0.0.0.0:8000 --to router-1:8000/7400,router-2:8000/7400
    ports: ["127.0.0.1:${AZIMUTH_PORT:-8000}:8000"]
    networks: [backbone]
    # The health check of the image is that of a single-process cluster.
    healthcheck: &no-health {disable: true}

  console:
    <<: *process
    command: services/console/src/main.ts --listen 0.0.0.0:8080 --endpoint-port 8000
    environment:
      AZIMUTH_CLUSTER: *cluster
      AZIMUTH_TLS: *tls
      AZIMUTH_MEMBERS: "node-1=az-1=node-1:7201,node-2=az-2=node-2:7201,node-3=az-3=node-3:7201,\
        node-4=az-1=node-4:7201,node-5=az-2=node-5:7201,node-6=az-3=node-6:7201"
      AZIMUTH_ROUTERS: "router-1=az-1=router-1:7400,router-2=az-2=router-2:7400"
      AZIMUTH_AGENTS: "node-1:7300,node-2:7300,node-3:7300,node-4:7300,node-5:7300,node-6:7300,\
        router-1:7300,router-2:7300"
      AZIMUTH_LOGIN: "${AZIMUTH_LOGIN:-}"
      # Only because the port is published on loopback. Delete this line if you publish it elsewhere.
      AZIMUTH_NO_LOGIN: "1"
    ports: ["127.0.0.1:${AZIMUTH_CONSOLE_PORT:-8080}:8080"]
    volumes: ["tls:/tls"]
    healthcheck: *no-health
    networks: [az-1, az-2, az-3]

  # A cluster of its own, with three regions in one container. Ports 8101 to 8103 are the regions' own endpoints.
  regions:
    <<: *process
    profiles: [regions]
    command: --regions us-east-1,us-east-2,us-west-2 --port 8100 --console-port 8180
    environment:
      AZIMUTH_LOGIN: "${AZIMUTH_LOGIN:-}"
      # Only because the port is published on loopback. Delete this line if you publish it elsewhere.
      AZIMUTH_NO_LOGIN: "1"
    ports: ["127.0.0.1:8100-8103:8100-8103", "127.0.0.1:8180:8180"]
    volumes: ["regions:/data"]
    networks: [regions]
    healthcheck:
      <<: *node-health
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/8180; printf 'GET /health HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&3;
        read -r -t 4 line <&3; [[ $$line == *' 200 '* ]]"]

  prometheus:
    image: prom/prometheus:v2.55.1
    profiles: [monitoring]
    restart: unless-stopped
    volumes: ["./deploy/prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro"]
    ports: ["127.0.0.1:9090:9090"]
    networks: [az-1, az-2, az-3, regions]

  grafana:
    image: grafana/grafana:11.3.0
    profiles: [monitoring]
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/cluster.json
    volumes:
      - "./deploy/grafana/provisioning:/etc/grafana/provisioning:ro"
      - "./deploy/grafana/dashboards:/var/lib/grafana/dashboards:ro"
    ports: ["127.0.0.1:3000:3000"]
    networks: [az-1, az-2, az-3]

networks:
  az-1:
  az-2:
  az-3:
  backbone:
  regions:

volumes:
  regions:
  archive:
  files:
  tls:
  node-1:
  node-2:
  node-3:
  node-4:
  node-5:
  node-6:
