name: varied
load: { kv: 20 }
steady: 500ms
steps: [{ fault: delay, target: az-1, ms: 5, for: 500ms }]
recovery: 0s
vary: { load.kv: [10, 20] }
repeat: 1
