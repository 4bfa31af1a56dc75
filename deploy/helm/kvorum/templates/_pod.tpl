{{/* The pod template of a group's StatefulSet. */}}
{{- define "kvorum.podTemplate" -}}
{{- /* With --reuse-values, a release from an older chart lacks the newer values. */ -}}
{{- $autoHeal := .Values.autoHeal | default dict -}}
{{- $stopSeconds := hasKey .Values "safeStopSeconds" | ternary .Values.safeStopSeconds 3600 | int -}}
metadata:
  labels: {{- merge (include "kvorum.groupLabels" . | fromYaml) .Values.podLabels | toYaml | nindent 4 }}
  {{- with .Values.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "kvorum.pod" . | nindent 2 }}
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  terminationGracePeriodSeconds: {{ add $stopSeconds 30 }}
  affinity:
    podAntiAffinity:
      {{- if eq .Values.antiAffinity "required" }}
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- include "kvorum.nodeLabels" . | nindent 14 }}
      {{- end }}
      preferredDuringSchedulingIgnoredDuringExecution:
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - weight: 100
          podAffinityTerm:
            topologyKey: {{ . }}
            labelSelector:
              {{- include "kvorum.groupSelector" $ | nindent 14 }}
        {{- end }}
  containers:
    - name: kvorum
      {{- include "kvorum.container" . | nindent 6 }}
      {{- if .Values.maintenance }}
      command: [sh, -c, "trap 'exit 0' TERM; sleep infinity & wait"]
      {{- else }}
      command:
        - sh
        - -c
        - |
          {{- .Files.Get "copy-tokens.sh" | trim | nindent 10 }}
          {{- .Files.Get "start-node.sh" | trim | nindent 10 }}
        - start-node
      # A flag, because KVORUM_TOKEN_FILE is taken by the command line.
      args: [--token-file, /run/kvorum/token]
      {{- include "kvorum.liveness" . | nindent 6 }}
      lifecycle:
        # The pause serves until the Service has stopped sending connections.
        preStop:
          exec:
            {{- if and $stopSeconds (gt (int .Values.replicas) 1) }}
            command:
              - sh
              - -c
              - timeout {{ $stopSeconds }} sh -c "$0"; sleep 3
              - |
                {{- include "kvorum.beforeStop" . | nindent 16 }}
            {{- else }}
            command: [sleep, '3']
            {{- end }}
      {{- end }}
      {{- include "kvorum.ports" "/readyz" | nindent 6 }}
      env:
        - name: KVORUM_NAME
          valueFrom:
            fieldRef: { fieldPath: metadata.name }
        - name: KVORUM_ADVERTISE
          value: $(KVORUM_NAME).{{ include "kvorum.podDomain" . }}
        - name: MEMBERS
          value: {{ include "kvorum.members" . }}
        {{- with .group }}
        - { name: KVORUM_GROUP, value: {{ . }} }
        - name: KVORUM_FIRST_GROUP
          value: {{ regexReplaceAll "[^,=]+=" (include "kvorum.members" (omit $ "group")) "" }}
        {{- end }}
        - { name: KVORUM_AUTO_HEAL, value: {{ dig "enabled" true $autoHeal | quote }} }
        {{- with $autoHeal.replaceDeadAfter }}
        - { name: KVORUM_REPLACE_DEAD_AFTER, value: {{ quote . }} }
        {{- end }}
        {{- include "kvorum.nodeEnv" . | nindent 8 }}
        {{- include "kvorum.cliEnv" . | nindent 8 }}
        {{- with .Values.env }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      envFrom:
        {{- with .Values.backup.credentialsSecret }}
        - secretRef: { name: {{ quote . }} }
        {{- end }}
        - configMapRef: { name: {{ include "kvorum.setName" . }}-bootstrapped, optional: true }
      resources: {{- toYaml .Values.resources | nindent 8 }}
      # Whole directories, so that changes to a Secret reach the running node.
      volumeMounts:
        - { name: data, mountPath: /var/lib/kvorum }
        - { name: auth, mountPath: /etc/kvorum/auth, readOnly: true }
        - { name: tls, mountPath: /etc/kvorum/tls, readOnly: true }
        - { name: tmp, mountPath: /tmp }
        - { name: run, mountPath: /run/kvorum }
        {{- if .Values.backup.claimName }}
        - { name: backups, mountPath: /backups }
        {{- end }}
  volumes:
    - name: auth
      projected:
        defaultMode: 288 # 0440
        sources:
          - secret:
              name: {{ include "kvorum.authSecret" . | quote }}
              items:
                {{- range list "cluster-secret" "admin-token" "metrics-token" "token" }}
                - { key: {{ . }}, path: {{ . }} }
                {{- end }}
          - secret:
              name: {{ include "kvorum.authSecret" . | quote }}
              optional: true
              items: [{ key: old-token, path: old-token }]
    {{- include "kvorum.secretVolume" (dict "name" "tls" "secret" (include "kvorum.tlsSecret" .) "keys" (list "tls.crt" "tls.key" "ca.crt")) | nindent 4 }}
    - { name: tmp, emptyDir: {} }
    # In memory, so that the token reaches no disk.
    - { name: run, emptyDir: { medium: Memory, sizeLimit: 1Mi } }
    {{- with .Values.backup.claimName }}
    - name: backups
      persistentVolumeClaim: { claimName: {{ quote . }} }
    {{- end }}
{{- end }}
