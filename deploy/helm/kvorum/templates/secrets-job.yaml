{{/*
A job creates the Secrets that do not exist yet, so they are no part of the release. If they were, `helm template` would
generate new ones each time, a rollback would bring old tokens back, and the release's history would hold them all.
*/}}
{{- if not (and .Values.auth.existingSecret .Values.tls.existingSecret) }}
{{- $name := include "kvorum.name" . }}
{{- $plan := dict "name" $name "labels" (include "kvorum.labels" . | fromYaml) "hasAuth" (not .Values.auth.existingSecret) }}
{{- if not .Values.tls.existingSecret }}
{{- $_ := set $plan "tls" (dict "hosts" (include "kvorum.certificateHosts" . | fromJsonArray) "days" (include "kvorum.certificateDays" . | int)) }}
{{- end }}
{{- $own := list (print $name "-auth") (print $name "-ca") (print $name "-tls") }}
{{- /* Kubernetes cannot limit a creation by name. */}}
{{- $rules := list (dict "apiGroups" (list "") "resources" (list "secrets") "verbs" (list "create")) }}
{{- $rules = append $rules (dict "apiGroups" (list "") "resources" (list "secrets") "resourceNames" $own "verbs" (list "get" "update")) }}
{{- $hook := "pre-install,pre-upgrade" }}
{{- $command := list "node" "/opt/kvorum/dist/cmd/init/chart-secrets-main.js" }}
{{- $args := list (printf "https://kubernetes.default.svc/api/v1/namespaces/%s/secrets" .Release.Namespace) "/etc/account/token" (toJson $plan) }}
{{ include "kvorum.jobAccount" (dict "root" . "name" "secrets" "hook" $hook "rules" $rules) }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "kvorum.jobMetadata" (dict "root" . "name" "secrets" "hook" $hook "weight" 2) | nindent 2 }}
spec:
  backoffLimit: 4
  # kubectl apply knows no hooks, and cannot change a Job.
  ttlSecondsAfterFinished: 120
  template: {{- include "kvorum.jobPod" (dict "root" . "name" "secrets" "command" $command "args" $args) | nindent 4 }}
{{- end }}
