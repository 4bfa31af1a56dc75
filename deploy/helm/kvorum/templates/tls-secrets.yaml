{{- if not .Values.tls.existingSecret }}
{{- $name := include "kvorum.name" . }}
{{- $namespace := .Release.Namespace }}

{{- /* The CA is generated once. No pod mounts its key. */}}
{{- $ca := dict }}
{{- with (lookup "v1" "Secret" $namespace (printf "%s-ca" $name)).data }}
{{- $ca = buildCustomCert (get . "tls.crt") (get . "tls.key") }}
{{- else }}
{{- $ca = genCAWithKey (printf "Kvorum CA %s" (randAlphaNum 12)) 3650 (genPrivateKey "ecdsa") }}
{{- end }}

{{- /* The certificate is issued again if its names or its CA change, and after a year. */}}
{{- $hosts := list }}
{{- range list $name (printf "%s-reads" $name) }}
{{- $hosts = concat $hosts (list . (printf "%s.%s" . $namespace) (printf "%s.%s.svc" . $namespace) (printf "%s.%s.svc.%s" . $namespace $.Values.clusterDomain)) }}
{{- end }}
{{- $hosts = concat $hosts (list (printf "*.%s" (include "kvorum.podDomain" .)) (printf "*.%s" (include "kvorum.replicaDomain" .)) "localhost") .Values.tls.extraNames }}
{{- $inputs := append $hosts $ca.Cert | join "," | sha256sum }}
{{- $stored := lookup "v1" "Secret" $namespace (include "kvorum.tlsSecret" .) }}
{{- $renewAfter := dig "metadata" "annotations" "kvorum/renew-after" "" $stored }}
{{- $cert := dict }}
{{- if and (eq $inputs (dig "metadata" "annotations" "kvorum/inputs" "" $stored)) (lt (now | date "2006-01-02") $renewAfter) }}
{{- $cert = buildCustomCert (get $stored.data "tls.crt") (get $stored.data "tls.key") }}
{{- else }}
{{- $cert = genSignedCertWithKey $name (list "127.0.0.1") $hosts 820 $ca (genPrivateKey "ecdsa") }}
{{- $renewAfter = now | dateModify "8760h" | date "2006-01-02" }}
{{- end }}
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}-ca
  labels: {{- include "kvorum.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ include "kvorum.tlsSecret" . }}
  labels: {{- include "kvorum.labels" . | nindent 4 }}
  annotations:
    kvorum/inputs: {{ quote $inputs }}
    kvorum/renew-after: {{ quote $renewAfter }}
data:
  tls.crt: {{ b64enc $cert.Cert }}
  tls.key: {{ b64enc $cert.Key }}
  ca.crt: {{ b64enc $ca.Cert }}
{{- end }}
