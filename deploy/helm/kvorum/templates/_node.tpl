{{/* What the containers of nodes and of read replicas share. */}}

{{- define "kvorum.liveness" -}}
# A restart does not help a node that starts slowly, so allow a day.
startupProbe:
  httpGet: { scheme: HTTPS, port: http, path: /livez }
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 43200
# Passes without a quorum, and while the node waits to bootstrap, join or heal.
livenessProbe:
  httpGet: { scheme: HTTPS, port: http, path: /livez }
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
  # A frozen node ignores SIGTERM, and would use up the pod's longer grace period.
  terminationGracePeriodSeconds: 30
{{- end }}

{{/* The ports, and the probe that decides whether a Service leads to them. Takes its path. */}}
{{- define "kvorum.ports" -}}
# An election is shorter than three periods.
readinessProbe:
  httpGet: { scheme: HTTPS, port: http, path: {{ . }} }
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 3
ports:
  - { name: http, containerPort: 4512 }
  - { name: grpc, containerPort: 4513 }
  - { name: peer, containerPort: 4514 }
{{- end }}

{{- define "kvorum.nodeEnv" -}}
{{- $any := ternary "[::]" "0.0.0.0" .Values.ipv6 -}}
# The volume's top directory belongs to root and may hold lost+found, so the node cannot make it private.
- { name: KVORUM_DATA, value: /var/lib/kvorum/data }
- { name: KVORUM_HTTP, value: '{{ $any }}:4512' }
- { name: KVORUM_GRPC, value: '{{ $any }}:4513' }
- { name: KVORUM_PEER, value: '{{ $any }}:4514' }
- { name: KVORUM_CLUSTER_SECRET_FILE, value: /etc/kvorum/auth/cluster-secret }
- { name: KVORUM_ADMIN_TOKEN_FILE, value: /etc/kvorum/auth/admin-token }
- { name: KVORUM_METRICS_TOKEN_FILE, value: /etc/kvorum/auth/metrics-token }
- { name: KVORUM_TLS_CERT, value: /etc/kvorum/tls/tls.crt }
- { name: KVORUM_TLS_KEY, value: /etc/kvorum/tls/tls.key }
{{- with .Values.corsOrigins }}
- { name: KVORUM_CORS_ORIGINS, value: {{ join "," . | quote }} }
{{- end }}
{{- with .Values.region }}
- { name: KVORUM_REGION, value: {{ quote . }} }
{{- end }}
{{- with .Values.zone }}
- { name: KVORUM_ZONE, value: {{ quote . }} }
{{- end }}
{{- end }}
