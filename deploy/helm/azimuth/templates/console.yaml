apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "azimuth.metadata" (list . "-console") | nindent 2 }}
spec:
  # The running drills are in the console's memory, and the history is on its volume, so there is only one.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "azimuth.component" (list . "console") | nindent 6 }}
  template:
    metadata:
      {{- include "azimuth.podMetadata" (dict "root" . "component" "console" "metricsPort" 8080) | nindent 6 }}
    spec:
      {{- include "azimuth.podSpec" (dict "root" . "role" "console" "resources" .Values.console.resources) | nindent 6 }}
          ports:
            - {name: console, containerPort: 8080}
          startupProbe:
            httpGet: {path: /health, port: console}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health, port: console}
            timeoutSeconds: 5
            failureThreshold: 6
{{- $storage := include "azimuth.consoleStorage" . | fromJson }}
{{- if $storage.enabled }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "azimuth.metadata" (list . "-console") | nindent 2 }}
  annotations:
    # The reports outlive the release, as the nodes' volumes do.
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with $storage.className }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources: {requests: {storage: {{ quote $storage.size }}}}
{{- end }}
