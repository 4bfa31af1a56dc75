{{/* What the jobs that call Kubernetes share. Each template takes the root context and the job's name. */}}

{{/* With .hook, the object is a hook of those events, and .weight orders it. */}}
{{- define "kvorum.jobMetadata" -}}
name: {{ include "kvorum.name" .root }}-{{ .name }}
labels: {{- include "kvorum.labels" .root | nindent 2 }}
{{- with .hook }}
annotations:
  helm.sh/hook: {{ . }}
  helm.sh/hook-weight: {{ $.weight | default 0 | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- end }}

{{/* An account with the rights of .rules. */}}
{{- define "kvorum.jobAccount" -}}
{{- $name := printf "%s-%s" (include "kvorum.name" .root) .name -}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "kvorum.jobMetadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "kvorum.jobMetadata" . | nindent 2 }}
rules: {{- toYaml .rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "kvorum.jobMetadata" (set (omit . "weight") "weight" 1) | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .root.Release.Namespace }} }
{{- end }}

{{/* A pod template that runs .command and .args under that account, whose token is /etc/account/token. */}}
{{- define "kvorum.jobPod" -}}
metadata:
  labels:
    {{- include "kvorum.labels" .root | nindent 4 }}
    app.kubernetes.io/component: {{ .name }}
spec:
  {{- include "kvorum.pod" .root | nindent 2 }}
  serviceAccountName: {{ include "kvorum.name" .root }}-{{ .name }}
  restartPolicy: {{ .restart | default "Never" }}
  containers:
    - name: {{ .name }}
      {{- include "kvorum.container" .root | nindent 6 }}
      command: {{- toYaml .command | nindent 8 }}
      args: {{- toYaml .args | nindent 8 }}
      env:
        - { name: NODE_EXTRA_CA_CERTS, value: /etc/account/ca.crt }
      resources:
        requests: { cpu: 100m, memory: 128Mi }
        limits: { memory: 256Mi }
      volumeMounts:
        - { name: account, mountPath: /etc/account, readOnly: true }
  volumes:
    - name: account
      projected:
        sources:
          - serviceAccountToken: { path: token }
          - configMap: { name: kube-root-ca.crt }
{{- end }}

{{/* The same for a .script of the chart, which needs nothing of the image but Node.js, and so runs with any release. */}}
{{- define "kvorum.scriptPod" -}}
{{- $command := list "node" "--input-type=module" "-e" (.root.Files.Get .script) -}}
{{- $args := concat (list "https://kubernetes.default.svc" "/etc/account/token" .root.Release.Namespace) .args -}}
{{ include "kvorum.jobPod" (dict "root" .root "name" .name "restart" .restart "command" $command "args" $args) }}
{{- end }}
