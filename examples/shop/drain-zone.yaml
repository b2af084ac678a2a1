# It needs kubectl, the variable ZONE, and --service-url; see docs/guides/kubernetes.md.
name: drain-zone
description: The machines of one Kubernetes zone are drained for twenty seconds.
service:
  url: http://127.0.0.1:30080
  ready: /health
traffic:
  requests:
    - GET /products
    - { send: "PUT /orders/{id}", json: { item: tea }, weight: 2, verify: "GET /orders/{id}" }
steps:
  # The console records the drill, so it stays.
  - command: >-
      kubectl drain -l "topology.kubernetes.io/zone=${ZONE:?}" --ignore-daemonsets --delete-emptydir-data
      --pod-selector 'app.kubernetes.io/component!=console'
    undo: kubectl uncordon -l "topology.kubernetes.io/zone=${ZONE:?}"
    for: 20s
recovery: 20s
assertions:
  - user errors: 1%
  - user recovery: 10s
  - lost: 0
