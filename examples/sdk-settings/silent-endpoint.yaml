# docs/guides/sdk-settings.md runs this drill with each program of this folder.
name: silent-endpoint
description: A tenth of all requests get no response for eight seconds.
setup: node create-table.mjs
seed: 1
steady: 2s
steps:
  - { fault: endpoint, effect: silent, percent: 10, for: 8s }
recovery: 3s
repeat: 3
variants:
  - name: default
  - name: tuned
    env: { TIMEOUT_MS: 500, ATTEMPTS: 8 }
