# docs/guides/sdk-settings.md runs this drill with each program of this folder.
name: throttling
description: Half of all requests are throttled for eight seconds.
setup: node create-table.mjs
seed: 1
steady: 2s
steps:
  - { fault: responses, effect: ThrottlingException, percent: 50, for: 8s }
recovery: 8s
repeat: 3
variants:
  - name: default
  - name: tuned
    env: { TIMEOUT_MS: 500, ATTEMPTS: 8 }
