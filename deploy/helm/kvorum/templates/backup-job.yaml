{{- $backup := .Values.backup }}
{{- if and (hasPrefix "/" $backup.target) (not $backup.claimName) }}
{{- fail "backup.target is a directory, so backup.claimName must name a volume that all pods can mount" }}
{{- end }}
{{- if and $backup.target (not .Values.maintenance) }}
# Switches continuous backup on. The nodes do the writing, so this needs only the admin token.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "kvorum.name" . }}-backup
  labels: {{- include "kvorum.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "kvorum.labels" . | nindent 8 }}
        app.kubernetes.io/component: backup
    spec:
      {{- include "kvorum.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: start-backup
          {{- include "kvorum.container" . | nindent 10 }}
          command:
            - sh
            - -c
            # The pods may still be starting, or restarting with the target's credentials. 2 means a wrong argument.
            - |
              for attempt in `seq 60`; do
                kvorum backup start "$@" && exit
                [ $? != 2 ] || exit 2
                sleep 5
              done
              exit 1
            - start-backup
          args:
            - {{ quote $backup.target }}
            {{- with $backup.every }}
            - {{ printf "--every=%s" . | quote }}
            {{- end }}
            {{- with $backup.keep }}
            - {{ printf "--keep=%s" . | quote }}
            {{- end }}
            {{- range $backup.encryptTo }}
            - --encrypt-to={{ . }}
            {{- end }}
          env: {{- include "kvorum.cliEnv" . | nindent 12 }}
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 256Mi }
          volumeMounts:
            - { name: auth, mountPath: /etc/kvorum/auth, readOnly: true }
            - { name: tls, mountPath: /etc/kvorum/tls, readOnly: true }
      volumes:
        {{- include "kvorum.secretVolume" (dict "name" "auth" "secret" (include "kvorum.authSecret" .) "keys" (list "admin-token")) | nindent 8 }}
        {{- include "kvorum.secretVolume" (dict "name" "tls" "secret" (include "kvorum.tlsSecret" .) "keys" (list "ca.crt")) | nindent 8 }}
{{- end }}
