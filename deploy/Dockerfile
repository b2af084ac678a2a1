# The image runs a whole single-process cluster by default (deploy/entrypoint). In docker-compose.yml each container runs
# one process instead, under a host agent, so that a node can be killed and started again inside its container. So does
# each pod of the Helm chart (deploy/kubernetes).
#   docker build -t azimuth -f deploy/Dockerfile .
FROM node:26-bookworm-slim AS base
WORKDIR /azimuth
ENV NODE_ENV=production

# Only the package manifests, so that a source change does not reinstall the dependencies.
FROM base AS manifests
COPY package.json package-lock.json ./
COPY packages packages
COPY services services
COPY tools tools
RUN find packages services tools -type f ! -name package.json -delete \
  && find packages services tools -depth -type d -empty -delete

# The storage engine's binaries for other systems are left out.
FROM base AS dependencies
COPY --from=manifests /azimuth ./
RUN npm ci --omit=dev --ignore-scripts --no-audit --no-fund \
  && find node_modules/rocksdb-native/prebuilds -mindepth 1 -maxdepth 1 ! -name 'linux-*' -exec rm -rf {} +

FROM base AS runtime
# Health checks for DynamoDB Local use curl.
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
COPY --from=dependencies /azimuth ./
COPY proto proto
COPY packages packages
COPY services services
COPY tools tools
COPY drills drills
COPY exercises exercises
COPY deploy/balancer.ts deploy/credentials.ts deploy/entrypoint deploy/node deploy/
COPY deploy/compose deploy/compose
COPY deploy/kubernetes deploy/kubernetes
COPY deploy/dynamodb-local deploy/dynamodb-local
COPY scripts/find-sources.cjs scripts/
COPY docker-compose.yml ./
RUN node services/console/src/page-build/real-build.ts services/console/built-page
RUN install -d -o node -g node /data /cache /archive /files /tls /credentials /tables drill-reports
# `docker exec CONTAINER azimuth status` finds the cluster in the default data directory.
RUN ln -s /data data && ln -s /azimuth/deploy/compose/azimuth /usr/local/bin/azimuth
# The exercises in JavaScript find their SDK from any folder.
RUN mkdir -p /node_modules/@aws-sdk && ln -s /azimuth/node_modules/@aws-sdk/client-dynamodb* /node_modules/@aws-sdk/
# Compose files for DynamoDB Local expect its user, its home and `java`, and their health checks use Bash's syntax.
RUN useradd --non-unique --uid 1000 --gid node --home-dir /home/dynamodblocal dynamodblocal \
  && groupadd --non-unique --gid 1000 dynamodblocal \
  && install -d -o node -g node /home/dynamodblocal /home/dynamodblocal/data \
  && ln -s /azimuth/deploy/dynamodb-local/java /usr/local/bin/java && ln -sf bash /bin/sh
USER node
# tools/local-cluster/src/installation.ts explains these settings.
ENV NODE_COMPILE_CACHE=/cache NODE_OPTIONS=--max-semi-space-size=16 MALLOC_ARENA_MAX=2
# The hints of the command line name the command that the image has.
ENV AZIMUTH_COMMAND=azimuth
# Without a filled cache, each container would load the TypeScript compiler and keep it in memory.
RUN azimuth run -- true 2>&1 && for program in services/{host-agent,storage-node,request-router,console}/src/main.ts \
  deploy/compose/{endpoint,agent,load-balancer,gateway}.ts; do deploy/entrypoint "$program" --unknown 2>/dev/null || true; done
# Node keeps a cache for each user. The container agent runs as root, and so does the command line in root's folders.
RUN for folder in /cache/*-1000; do ln -s "$folder" "${folder%-1000}-0"; done
# The check uses the shell, because starting Node for each one costs more than the idle cluster.
HEALTHCHECK --interval=2s --timeout=5s --start-period=60s --retries=15 CMD ["bash", "-c", \
  "read -r port 2>/dev/null </dev/shm/azimuth-port; exec 3<>/dev/tcp/127.0.0.1/${port:-8000}; \
  printf 'GET /health HTTP/1.0\\r\\n\\r\\n' >&3; read -r line <&3; [[ $line == *' 200 '* ]]"]
ENTRYPOINT ["/azimuth/deploy/entrypoint"]

# This variant also has the defaults of DynamoDB Local's image, so it accepts any credentials without a command.
#   docker build -t azimuth-local --target dynamodb-local -f deploy/Dockerfile .
FROM runtime AS dynamodb-local
WORKDIR /home/dynamodblocal
EXPOSE 8000
CMD ["-jar", "DynamoDBLocal.jar", "-inMemory"]

FROM runtime
EXPOSE 8000 8080
