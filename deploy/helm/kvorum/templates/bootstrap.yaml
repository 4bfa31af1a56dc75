{{/*
While this ConfigMap exists, the group's pods begin no new cluster on empty volumes. A container reads it at each start,
so adding it restarts no pod.
*/}}
{{- define "kvorum.bootstrap" -}}
{{- $set := include "kvorum.setName" . -}}
{{- $name := printf "%s-bootstrapped" $set -}}
{{- $policy := .Values.bootstrap | default "auto" -}}
{{- $ready := lookup "apps/v1" "StatefulSet" .Release.Namespace $set | dig "status" "readyReplicas" 0 | int -}}
{{- $hasFormed := or $ready (lookup "v1" "ConfigMap" .Release.Namespace $name) -}}
{{- if or (eq $policy "never") (and (eq $policy "auto") $hasFormed) -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "kvorum.groupLabels" . | nindent 4 }}
data:
  KVORUM_BOOTSTRAP: 'false'
{{- end -}}
{{- end -}}
{{- range include "kvorum.eachGroup" (list "kvorum.bootstrap" .) | splitList "\n---\n" | compact }}
---
{{ . }}
{{- end }}
