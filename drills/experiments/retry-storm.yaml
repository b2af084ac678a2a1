name: retry-storm
description: Can an overload outlast its cause?
# The cluster serves about 100 requests/s. The load is 50, except for a peak from second 4 to second 8.
# With load shedding, which is the default, it recovers whatever the clients do.
cluster: { serviceTime: 20ms, loadShedding: false }
load:
  kv: { 4s: 50, 5s: 160, 7s: 160, 8s: 50 }
  timeout: 500ms
steady: 25s
recovery: 0s
vary:
  load.retries: [0, 1, 2]
measures: [availabilityPercent, attemptsPerRequest]
repeat: 2
