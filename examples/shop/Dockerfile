# The shop as an ordinary image, which knows nothing of Azimuth. compose.yaml builds it.
FROM node:26-bookworm-slim
WORKDIR /shop
RUN npm install --no-audit --no-fund @aws-sdk/client-dynamodb@3.1205.0
COPY *.mjs ./
USER node
CMD ["node", "server.mjs"]
