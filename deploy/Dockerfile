# One image for every process; the compose file says which of them a container runs. The host agent comes first in the
# command line and owns that process, so that a node can be killed and started again inside its container.
#   docker build -t azimuth -f deploy/Dockerfile .
FROM node:24-bookworm-slim AS base
WORKDIR /azimuth
ENV NODE_ENV=production

# Only the package manifests, so that a source change does not reinstall the dependencies.
FROM base AS manifests
COPY package.json package-lock.json ./
COPY packages packages
COPY services services
RUN find packages services -type f ! -name package.json -delete \
  && find packages services -depth -type d -empty -delete

# The container's own Node runs everything, so the development dependency that pins one is left out, and so are the
# storage engine's binaries for other systems.
FROM base AS dependencies
COPY --from=manifests /azimuth ./
RUN npm ci --omit=dev --ignore-scripts --no-audit --no-fund \
  && find node_modules/rocksdb-native/prebuilds -mindepth 1 -maxdepth 1 ! -name 'linux-*' -exec rm -rf {} +

FROM base
# RocksDB's binary needs libatomic, which the slim image lacks.
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends libatomic1 && rm -rf /var/lib/apt/lists/*
COPY --from=dependencies /azimuth ./
COPY proto proto
COPY packages packages
COPY services services
COPY deploy/balancer.ts deploy/credentials.ts deploy/
RUN mkdir /data /cache /archive /files /tls && chown node:node /data /cache /archive /files /tls
USER node
# packages/local-cluster/src/installation.ts explains these settings.
ENV NODE_COMPILE_CACHE=/cache NODE_OPTIONS=--max-semi-space-size=16 MALLOC_ARENA_MAX=2
ENTRYPOINT ["node", "--disable-warning=ExperimentalWarning"]
