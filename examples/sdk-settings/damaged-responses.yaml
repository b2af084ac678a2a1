# docs/guides/sdk-settings.md runs this drill with each program of this folder.
name: damaged-responses
description: With tuned settings, ten responses stall, trickle or have a wrong checksum.
setup: node create-table.mjs
steady: 1s
steps:
  - { fault: endpoint, effect: stall, times: 10, for: 4s }
recovery: 2s
repeat: 1
variants:
  - name: stall
    env: { TIMEOUT_MS: 500, ATTEMPTS: 8 }
  - name: trickle
    env: { TIMEOUT_MS: 500, ATTEMPTS: 8 }
    steps: [{ effect: trickle, ms: 3000 }]
  - name: wrong-crc32
    env: { TIMEOUT_MS: 500, ATTEMPTS: 8 }
    steps: [{ effect: wrong-crc32 }]
