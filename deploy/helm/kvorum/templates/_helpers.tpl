{{/* The name of the StatefulSet and of the client Service, and the prefix of all others. */}}
{{- define "kvorum.name" -}}
{{- $name := ternary .Release.Name (printf "%s-kvorum" .Release.Name) (contains "kvorum" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" $name) -}}
{{- fail (printf "choose another release name: %q must start with a letter, have no dots and fit in 52 characters" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{- define "kvorum.labels" -}}
app.kubernetes.io/name: kvorum
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "kvorum.nodeLabels" -}}
{{ include "kvorum.labels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "kvorum.replicaLabels" -}}
{{ include "kvorum.labels" . }}
app.kubernetes.io/component: replica
{{- end }}

{{/* A label selector for the nodes and the read replicas. */}}
{{- define "kvorum.memberSelector" -}}
matchLabels: {{- include "kvorum.labels" . | nindent 2 }}
matchExpressions:
  - { key: app.kubernetes.io/component, operator: In, values: [node, replica] }
{{- end }}

{{- define "kvorum.authSecret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-auth" (include "kvorum.name" .)) }}
{{- end }}

{{- define "kvorum.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "kvorum.name" .)) }}
{{- end }}

{{- define "kvorum.serviceHost" -}}
{{ include "kvorum.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* A pod's host name is POD.DOMAIN. */}}
{{- define "kvorum.podDomain" -}}
{{ include "kvorum.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* A read replica has no name of its own. The cluster's DNS resolves 10-1-2-3.DOMAIN to 10.1.2.3. */}}
{{- define "kvorum.replicaDomain" -}}
{{ .Release.Namespace }}.pod.{{ .Values.clusterDomain }}
{{- end }}

{{- define "kvorum.endpoints" -}}
{{- range $ordinal := until (int .Values.replicas) -}}
{{ if $ordinal }},{{ end }}https://{{ include "kvorum.setName" $ }}-{{ $ordinal }}.{{ include "kvorum.podDomain" $ }}:4513
{{- end -}}
{{- end }}

{{/* In the form of --initial-cluster. */}}
{{- define "kvorum.members" -}}
{{- range $ordinal := until (int .Values.replicas) -}}
{{- $pod := printf "%s-%d" (include "kvorum.setName" $) $ordinal -}}
{{ if $ordinal }},{{ end }}{{ $pod }}={{ $pod }}.{{ include "kvorum.podDomain" $ }}:4514
{{- end -}}
{{- end }}

{{/* What all pods share. */}}
{{- define "kvorum.pod" -}}
automountServiceAccountToken: false
# A Service named kvorum-* would add KVORUM_* variables, which is how a node takes its settings.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* What all containers share. */}}
{{- define "kvorum.container" -}}
image: {{ required "set image to the one that you built from deploy/Dockerfile: --set image=NAME:TAG" .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* Lets `kvorum` administer the cluster from inside a pod. */}}
{{- define "kvorum.cliEnv" -}}
- name: KVORUM_ENDPOINT
  value: {{ include "kvorum.endpoints" . }}
- name: KVORUM_TLS_CA
  value: /etc/kvorum/tls/ca.crt
- name: KVORUM_TOKEN_FILE
  value: /etc/kvorum/auth/admin-token
{{- end }}

{{/* A volume with the given keys of a Secret. Its files belong to root and to the fsGroup. */}}
{{- define "kvorum.secretVolume" -}}
- name: {{ .name }}
  secret:
    secretName: {{ quote .secret }}
    defaultMode: 288 # 0440
    items:
      {{- range .keys }}
      - { key: {{ . }}, path: {{ . }} }
      {{- end }}
{{- end }}

{{/* Pods that vanish stay members, and count against the quorum. */}}
{{- define "kvorum.refuseShrinking" -}}
{{- $name := include "kvorum.name" . -}}
{{- $wanted := int .Values.replicas -}}
{{- $current := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 | int -}}
{{- if and (lt $wanted $current) (ne $wanted (int .Values.membersRemovedDownTo)) -}}
{{- $steps := list (printf "lowering replicas from %d to %d would leave members without pods. Remove them first:" $current $wanted) -}}
{{- range untilStep $wanted $current 1 | reverse -}}
{{- $steps = append $steps (printf "  kubectl exec -n %s %s-0 -- kvorum cluster remove %s-%d --yes" $.Release.Namespace $name $name .) -}}
{{- end -}}
{{- if gt (int .Values.groups) 1 -}}
{{- $steps = append $steps (printf "Do the same in every other group, whose members are named like %s-g2-%d." $name $wanted) -}}
{{- end -}}
{{- $steps = append $steps (printf "Then upgrade with --set membersRemovedDownTo=%d, and delete the volume claims of those pods." $wanted) -}}
{{- fail (join "\n" $steps) -}}
{{- end -}}
{{- end }}
