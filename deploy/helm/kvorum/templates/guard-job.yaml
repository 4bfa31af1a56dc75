{{/*
Refuses fewer replicas or groups where the templates cannot: a rollback renders nothing, and Argo CD renders each sync as
an install that reads nothing, but runs the hooks of an upgrade.
*/}}
{{- $name := include "kvorum.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $groups := int .Values.groups }}
{{- $next := printf "%s-g%d" $name (add1 $groups) }}
{{- $hook := ternary "pre-rollback" "pre-upgrade,pre-rollback" .Release.IsUpgrade }}
{{- $args := list .Release.Name }}
{{- if or .Release.IsUpgrade (ne $replicas (int .Values.membersRemovedDownTo)) }}
{{- $args = append $args (printf "%s=%d" $name $replicas) }}
{{- end }}
{{- if or .Release.IsUpgrade (ne $groups (int .Values.groupsRemovedDownTo)) }}
{{- $args = append $args (printf "%s=0" $next) }}
{{- end }}
{{- $rules := list (dict "apiGroups" (list "apps") "resources" (list "statefulsets") "resourceNames" (list $name $next) "verbs" (list "get")) }}
{{ include "kvorum.jobAccount" (dict "root" . "name" "guard" "hook" $hook "rules" $rules) }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "kvorum.jobMetadata" (dict "root" . "name" "guard" "hook" $hook "weight" 2) | nindent 2 }}
spec:
  backoffLimit: 0
  # kubectl apply knows no hooks, and cannot change a Job.
  ttlSecondsAfterFinished: 600
  template: {{- include "kvorum.scriptPod" (dict "root" . "name" "guard" "script" "refuse-fewer-pods.mjs" "args" $args) | nindent 4 }}
