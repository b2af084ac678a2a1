# docs/guides/kubernetes.md explains these values. values.schema.json rejects unknown and invalid ones.

# The image is not in a public registry. Build deploy/Dockerfile, and push or load it into your cluster.
image:
  repository: azimuth
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: []

# The prefix of all objects' names. The default is RELEASE-azimuth.
fullnameOverride: ""
clusterDomain: cluster.local

# The start options of docs/reference/options.md that nodes or routers receive, by their names in `startCluster`, such
# as { region: eu-west-1, capacity: enforce, partitionMb: 64 }.
options: {}

placement:
  # False runs all pods anywhere, for a cluster with fewer than three zones. Losing one machine can then lose data.
  enabled: true
  topologyKey: topology.kubernetes.io/zone
  # The values of that label for az-1, az-2 and az-3. If the list is empty, the scheduler chooses three different ones.
  zones: []

nodes:
  # The number of storage nodes in each zone. An upgrade to fewer drains the others first.
  perZone: 1
  # How long such an upgrade waits for the drain before it fails. Give Helm a longer --timeout.
  drainTimeoutSeconds: 240
  # How long a terminating node keeps serving while its partitions cannot spare it.
  stopTimeoutSeconds: 1800
  # Kubernetes does not allow an upgrade to change these.
  storage:
    size: 10Gi
    className: ""
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 2Gi}

routers:
  count: 3
  service:
    type: ClusterIP
    annotations: {}
  resources:
    requests: {cpu: 250m, memory: 256Mi}
    limits: {memory: 1Gi}

console:
  # A Secret whose key AZIMUTH_LOGIN is NAME:PASSWORD. By default the chart generates a password for "admin".
  existingSecret: ""
  # The volume of the timeline and the reports. Without it they are in memory, and the console can move to another zone.
  storage:
    enabled: true
    size: 1Gi
    # The default is the class of the nodes' volumes.
    className: ""
  service:
    type: ClusterIP
    annotations: {}
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}

# The resources of the pods of `helm test` and of the check before an upgrade.
hooks:
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 512Mi}

credentials:
  # A Secret with the root user's AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. By default the chart generates them.
  existingSecret: ""

# By default Helm makes a certificate authority and both certificates, and no pod gets the authority's key. Each Secret
# below has the keys tls.crt, tls.key and ca.crt, as cert-manager writes them.
tls:
  # Issued certificates: one for the name member.azimuth.invalid, and one for the names of the two Services.
  memberSecret: ""
  endpointSecret: ""
  # Or a certificate authority, with whose key the pods issue their own certificates.
  authoritySecret: ""
  # Further host names of the endpoint and the console.
  extraNames: []

encryption:
  # A Secret whose key "key" is 32 bytes in hexadecimal. It encrypts a new cluster's data and archive.
  existingSecret: ""

# Backups, point-in-time recovery, exports and imports need one of these two.
archive:
  # A ReadWriteMany volume. It provides the buckets "archive" and "files".
  volume:
    enabled: false
    existingClaim: ""
    className: ""
    size: 20Gi
  s3:
    endpoint: ""
    region: us-east-1
    bucket: ""
    # A Secret with the AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for that endpoint.
    existingSecret: ""

networkPolicy:
  enabled: true
  # Who may reach the endpoint and the console. The default is every pod of the namespace.
  clients:
    - podSelector: {}
  # Who may reach the ports with metrics. The default is the namespace "monitoring".
  monitoring:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}

metrics:
  # Adds the prometheus.io annotations to the pods.
  annotations: true
  # Creates a PodMonitor, which needs the Prometheus Operator.
  podMonitor:
    enabled: false
    labels: {}
  # Creates a PrometheusRule with the alerts of docs/guides/runbook.md. The PodMonitor then scrapes every 5 s.
  prometheusRule:
    enabled: false
    labels: {}

# These apply to all pods.
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
extraEnv: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
