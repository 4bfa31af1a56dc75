# For clients: leads to the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kvorum.name" . }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "kvorum.nodeLabels" . | nindent 4 }}
  ports:
    - { name: http, port: 4512, targetPort: http, appProtocol: tls }
    - { name: grpc, port: 4513, targetPort: grpc, appProtocol: tls }
---
# Gives each pod its name.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kvorum.name" . }}-nodes
  labels: {{- include "kvorum.nodeLabels" . | nindent 4 }}
    kvorum/job: {{ include "kvorum.name" . }}-nodes
spec:
  clusterIP: None
  # Nodes must find each other to become ready. Under maintenance, deleted pods lose their names, and so do not wait for each other.
  publishNotReadyAddresses: {{ not .Values.maintenance }}
  selector: {{- include "kvorum.nodeLabels" . | nindent 4 }}
  ports:
    - { name: http, port: 4512, targetPort: http, appProtocol: tls }
    - { name: grpc, port: 4513, targetPort: grpc, appProtocol: tls }
    - { name: peer, port: 4514, targetPort: peer, appProtocol: tls }
