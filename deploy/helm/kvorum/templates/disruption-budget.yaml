{{- define "kvorum.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "kvorum.setName" . }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector: {{- include "kvorum.groupSelector" . | nindent 4 }}
{{- end -}}
{{ include "kvorum.eachGroup" (list "kvorum.disruptionBudget" .) }}
