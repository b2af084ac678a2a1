# The shop with one pod in each zone, for a release `db` of the Helm chart. docs/guides/kubernetes.md drills it.
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  replicas: 3
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec:
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector: { matchLabels: { app: shop } }
      initContainers:
        - name: table
          image: &image azimuth-shop
          imagePullPolicy: IfNotPresent
          command: [node, create-table.mjs]
          envFrom: &cluster
            - configMapRef: { name: db-azimuth-client }
            - secretRef: { name: db-azimuth-credentials }
      containers:
        - name: shop
          image: *image
          imagePullPolicy: IfNotPresent
          envFrom: *cluster
          readinessProbe: { httpGet: { path: /health, port: 3000 }, periodSeconds: 1 }
---
apiVersion: v1
kind: Service
metadata: { name: shop }
spec:
  type: NodePort
  selector: { app: shop }
  ports: [{ port: 3000, nodePort: 30080 }]
