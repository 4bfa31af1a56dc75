{{/*
Once a group's ConfigMap has KVORUM_BOOTSTRAP, the group's pods begin no new cluster on empty volumes. A container reads
the ConfigMap at each start, so the change restarts no pod. Helm and Argo CD keep a key that the job has added.
*/}}
{{- $policy := .Values.bootstrap | default "auto" }}
{{- $unrecorded := list }}
{{- if ne $policy "always" }}
{{- range $number := untilStep 1 (.Values.groups | add1 | int) 1 }}
{{- $root := dict "group" (gt $number 1 | ternary (printf "g%d" $number) "") "Values" $.Values "Release" $.Release }}
{{- $set := include "kvorum.setName" $root }}
{{- $name := printf "%s-bootstrapped" $set }}
{{- $ready := lookup "apps/v1" "StatefulSet" $.Release.Namespace $set | dig "status" "readyReplicas" 0 | int }}
{{- $recorded := lookup "v1" "ConfigMap" $.Release.Namespace $name | dig "data" "KVORUM_BOOTSTRAP" "" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "kvorum.groupLabels" $root | nindent 4 }}
{{- if or (eq $policy "never") $ready $recorded }}
data:
  KVORUM_BOOTSTRAP: 'false'
{{- else }}
{{- $unrecorded = append $unrecorded $set }}
{{- end }}
{{- end }}
{{- end }}

{{- if and $unrecorded (not .Values.maintenance) }}
{{- $name := printf "%s-record" (include "kvorum.name" .) }}
{{- $rules := list (dict "apiGroups" (list "apps") "resources" (list "statefulsets") "resourceNames" $unrecorded "verbs" (list "get")) }}
{{- $maps := list }}
{{- range $unrecorded }}
{{- $maps = append $maps (printf "%s-bootstrapped" .) }}
{{- end }}
{{- $rules = append $rules (dict "apiGroups" (list "") "resources" (list "configmaps") "resourceNames" $maps "verbs" (list "patch")) }}
{{- $pod := include "kvorum.scriptPod" (dict "root" . "name" "record" "script" "record-groups.mjs" "args" $unrecorded "restart" "OnFailure") }}
{{ include "kvorum.jobAccount" (dict "root" . "name" "record" "rules" $rules) }}
---
# Not a hook, which an install would wait for and might give up on.
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so another pod needs another name.
  name: {{ trunc 54 $name | trimSuffix "-" }}-{{ sha256sum $pod | trunc 8 }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
spec:
  backoffLimit: 1000
  template: {{- $pod | nindent 4 }}
{{- end }}
