name: short
load: { kv: 20 }
steady: 500ms
steps: [{ fault: delay, target: az-1, ms: 5, for: 500ms }]
recovery: 0s
