{{- include "kvorum.refuseShrinking" . -}}
{{- include "kvorum.refuseFewerGroups" . -}}
{{- define "kvorum.statefulSet" -}}
{{- $template := include "kvorum.podTemplate" . -}}
{{- $hash := fromYaml $template | toJson | sha256sum -}}
{{- include "kvorum.refuseUnsafeUpdate" (list $hash .) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "kvorum.setName" . }}
  labels: {{- include "kvorum.groupLabels" . | nindent 4 }}
  annotations:
    # Shows the next upgrade whether it replaces the pods.
    kvorum/template-hash: {{ quote $hash }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ include "kvorum.name" . }}-nodes
  # No pod is ready before a majority runs, so none may wait for another. Updates still go one pod at a time.
  podManagementPolicy: Parallel
  # Time for clients to find a restarted node before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "kvorum.groupLabels" . | nindent 6 }}
  template: {{- $template | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
{{- end -}}
{{ include "kvorum.eachGroup" (list "kvorum.statefulSet" .) }}
