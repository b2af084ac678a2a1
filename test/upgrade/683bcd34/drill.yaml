name: recorded
description: Commit 683bcd34 wrote run.json and comparison.json from this file.
load: { counter: 4, timeout: 2s }
seed: 7
ignore: [{ attribute: views }]
steady: 1s
steps:
  - { at: 0s, fault: responses, effect: late, ms: 50, percent: 50, for: 1s, rampUp: 200ms, optional: true }
recovery: 1s
assertions:
  - errors: 0%
  - latency: p99 5s
  - command: node --version
repeat: 1
variants:
  - name: mild
  - name: severe
    env: { LEVEL: 2 }
    steps: [{ percent: 100 }]
