{{/*
The parts that all pods share. Every container runs deploy/kubernetes/main.ts, which builds the command line of its
process from the flags below. The flags of nodes and routers omit the release's size, so that scaling restarts neither.
*/}}

{{/* The start options as JSON: the user's, and those of the archive and the encryption key. */}}
{{- define "azimuth.options" -}}
{{- $options := deepCopy .Values.options -}}
{{- if .Values.archive.volume.enabled -}}
{{- $_ := set $options "buckets" (dict "archive" "/shared/archive" "files" "/shared/files") -}}
{{- $_ := set $options "archive" "archive" -}}
{{- end -}}
{{- with .Values.archive.s3 -}}
{{- if .endpoint -}}
{{- $_ := set $options "s3Endpoint" .endpoint -}}
{{- $_ := set $options "archive" (required "archive.s3.endpoint needs archive.s3.bucket." .bucket) -}}
{{- else if .bucket -}}
{{- fail "archive.s3.bucket needs archive.s3.endpoint." -}}
{{- end -}}
{{- end -}}
{{- if .Values.encryption.existingSecret -}}
{{- $_ := set $options "keyFile" "/secrets/encryption/key" -}}
{{- end -}}
{{- toJson $options -}}
{{- end -}}

{{/* The settings of the console's volume as JSON. An upgrade with --reuse-values may lack them. */}}
{{- define "azimuth.consoleStorage" -}}
{{- $given := .Values.console.storage | default dict -}}
{{- $className := $given.className | default .Values.nodes.storage.className -}}
{{- dict "enabled" (dig "enabled" true $given) "size" ($given.size | default "1Gi") "className" $className | toJson -}}
{{- end -}}

{{/* The metadata of a pod. Takes a dict: root, component, and optionally zone and metricsPort. */}}
{{- define "azimuth.podMetadata" -}}
{{- $values := .root.Values -}}
labels:
  {{- $own := include "azimuth.component" (list .root .component) | fromYaml }}
  {{- with .zone }}{{ $_ := set $own "azimuth/zone" . }}{{ end }}
  {{- merge $own $values.podLabels | toYaml | nindent 2 }}
{{- $annotations := deepCopy $values.podAnnotations }}
{{- if and .metricsPort $values.metrics.annotations }}
{{- $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" (toString .metricsPort)) }}
{{- end }}
annotations: {{ toJson $annotations }}
{{- end -}}

{{/*
The spec of a pod, up to the end of its one container, so that the caller can add ports and probes to that container.
Takes a dict: root, role, resources, and optionally flags (a list).
*/}}
{{- define "azimuth.podSpec" -}}
{{- $root := .root -}}
{{- $values := $root.Values -}}
{{- $name := include "azimuth.name" $root -}}
{{- $endpointSecret := include "azimuth.endpointSecret" $root -}}
{{- $isPublic := has .role (list "router" "console") -}}
{{- $isClient := has .role (list "console" "test") -}}
{{- $hasData := not $isClient -}}
{{- $hasHistory := and (eq .role "console") (include "azimuth.consoleStorage" $root | fromJson).enabled -}}
{{- $hasKey := and (or $hasData $hasHistory) $values.encryption.existingSecret -}}
{{- /* The hook gets all of the user's Secrets, so that a missing Secret or key fails it before any pod changes. */ -}}
{{- $isHook := eq .role "before-upgrade" -}}
{{- $hasPublicTls := or (and $isPublic $endpointSecret) (and $isHook $values.tls.endpointSecret) -}}
{{- $hasVolume := and $values.archive.volume.enabled (has .role (list "node" "router")) -}}
automountServiceAccountToken: false
# A Service named "azimuth" would set AZIMUTH_PORT.
enableServiceLinks: false
imagePullSecrets: {{ toJson $values.image.pullSecrets }}
nodeSelector: {{ toJson $values.nodeSelector }}
tolerations: {{ toJson $values.tolerations }}
securityContext: {{ toJson $values.podSecurityContext }}
volumes:
  - {name: tmp, emptyDir: {}}
  - {name: cache, emptyDir: {}}
  {{- if eq .role "test" }}
  - name: public-tls
    secret:
      secretName: {{ $endpointSecret | default $values.tls.authoritySecret | quote }}
      optional: true
      items: [{key: ca.crt, path: ca.crt}, {key: tls.crt, path: tls.crt}]
  {{- else }}
  - {name: member-tls, secret: {secretName: {{ include "azimuth.memberSecret" $root | quote }}}}
  {{- end }}
  {{- if $hasPublicTls }}
  - name: public-tls
    secret:
      secretName: {{ quote $endpointSecret }}
      items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}]
  {{- end }}
  {{- if $hasKey }}
  - {name: encryption, secret: {secretName: {{ quote $values.encryption.existingSecret }}}}
  {{- end }}
  {{- if $hasHistory }}
  - {name: data, persistentVolumeClaim: {claimName: {{ printf "%s-console" $name | quote }}}}
  {{- end }}
  {{- if $hasVolume }}
  - name: shared
    persistentVolumeClaim:
      claimName: {{ $values.archive.volume.existingClaim | default (printf "%s-archive" $name) | quote }}
  {{- end }}
containers:
  - name: azimuth
    image: {{ printf "%s:%s" $values.image.repository (toString $values.image.tag) | quote }}
    imagePullPolicy: {{ $values.image.pullPolicy }}
    # Commands that `kubectl exec` runs write their reports here.
    workingDir: /tmp
    command: [node, --disable-warning=ExperimentalWarning, /azimuth/deploy/kubernetes/main.ts]
    args:
      - {{ .role }}
      - --release={{ $name }}
      - --namespace={{ $root.Release.Namespace }}
      - --cluster-domain={{ $values.clusterDomain }}
      {{- if ne .role "console" }}
      {{- /* Kubernetes expands $(NAME) in arguments, and reads $$ as $. */}}
      - {{ printf "--options=%s" (include "azimuth.options" $root) | replace "$" "$$" | quote }}
      {{- else if $hasKey }}
      - '--options={"keyFile":"/secrets/encryption/key"}'
      {{- end }}
      {{- if $hasHistory }}
      - --history=/data/history
      {{- end }}
      {{- if ne .role "test" }}
      - --tls=/secrets/member-tls
      {{- end }}
      {{- if or (eq .role "test") (and $isPublic $endpointSecret) }}
      - --public-tls=/secrets/public-tls
      {{- end }}
      {{- if $isPublic }}
      {{- range $values.tls.extraNames }}
      - {{ printf "--extra-name=%s" . | quote }}
      {{- end }}
      {{- end }}
      {{- if has .role (list "node" "router") }}
      - --pod=$(POD_NAME)
      {{- else }}
      - --nodes-per-zone={{ int $values.nodes.perZone }}
      - --routers={{ int $values.routers.count }}
      {{- end }}
      {{- range .flags }}
      - {{ . }}
      {{- end }}
    {{- if $isClient }}
    envFrom:
      - configMapRef: {name: {{ $name }}-client}
    {{- end }}
    env:
      - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      {{- $credentials := include "azimuth.credentialsSecret" $root }}
      {{- if or (eq .role "node") (and $isHook $values.credentials.existingSecret) }}
      {{- include "azimuth.accessKey" (list "AZIMUTH_ROOT" $credentials) | nindent 6 }}
      {{- else if $isClient }}
      {{- include "azimuth.accessKey" (list "AWS" $credentials) | nindent 6 }}
      {{- end }}
      {{- if or $isClient (and $isHook $values.console.existingSecret) }}
      - name: AZIMUTH_LOGIN
        valueFrom: {secretKeyRef: {name: {{ include "azimuth.loginSecret" $root | quote }}, key: AZIMUTH_LOGIN}}
      {{- end }}
      {{- if and $hasData $values.archive.s3.endpoint }}
      - {name: AZIMUTH_S3_REGION, value: {{ quote $values.archive.s3.region }}}
      {{- $secret := required "archive.s3.endpoint needs archive.s3.existingSecret." $values.archive.s3.existingSecret }}
      {{- include "azimuth.accessKey" (list "AZIMUTH_S3" $secret) | nindent 6 }}
      {{- end }}
      {{- range $values.extraEnv }}
      - {{ toJson . }}
      {{- end }}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      - {name: cache, mountPath: /cache}
      {{- if ne .role "test" }}
      - {name: member-tls, mountPath: /secrets/member-tls, readOnly: true}
      {{- end }}
      {{- if or (eq .role "test") $hasPublicTls }}
      - {name: public-tls, mountPath: /secrets/public-tls, readOnly: true}
      {{- end }}
      {{- if $hasKey }}
      - {name: encryption, mountPath: /secrets/encryption, readOnly: true}
      {{- end }}
      {{- if $hasVolume }}
      - {name: shared, mountPath: /shared}
      {{- end }}
      {{- if or (eq .role "node") $hasHistory }}
      - {name: data, mountPath: /data}
      {{- end }}
    resources: {{ toJson .resources }}
    securityContext: {{ toJson $values.securityContext }}
    terminationMessagePolicy: FallbackToLogsOnError
{{- end -}}

{{/* Two variables from a Secret with an AWS access key. Takes (list PREFIX SECRET). */}}
{{- define "azimuth.accessKey" -}}
- name: {{ first . }}_ACCESS_KEY_ID
  valueFrom: {secretKeyRef: {name: {{ last . | quote }}, key: AWS_ACCESS_KEY_ID}}
- name: {{ first . }}_SECRET_ACCESS_KEY
  valueFrom: {secretKeyRef: {name: {{ last . | quote }}, key: AWS_SECRET_ACCESS_KEY}}
{{- end -}}

{{/* The probes of a node or a router (deploy/kubernetes/probes.ts). Takes the seconds that its start may take. */}}
{{- define "azimuth.probes" -}}
startupProbe:
  httpGet: {path: /live, port: probes}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: {{ div . 2 }}
livenessProbe:
  httpGet: {path: /live, port: probes}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /ready, port: probes}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 2
{{- end -}}
