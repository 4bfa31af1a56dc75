{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "kvorum.name" . }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
spec:
  podSelector: {{- include "kvorum.memberSelector" . | nindent 4 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 4514 }]
      from:
        - podSelector: {{- include "kvorum.memberSelector" . | nindent 12 }}
    - ports: [{ port: 4512 }, { port: 4513 }]
      from:
        - podSelector:
            matchLabels: {{- include "kvorum.labels" . | nindent 14 }}
        {{- with .Values.networkPolicy.clients }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
