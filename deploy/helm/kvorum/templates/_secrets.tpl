{{/* An upgrade keeps the validity, because some clients reject a longer one. */}}
{{- define "kvorum.certificateDays" -}}
{{- $stored := lookup "v1" "Secret" .Release.Namespace (include "kvorum.tlsSecret" .) -}}
{{ .Values.tls.days | default (dig "metadata" "annotations" "kvorum/days" 3650 $stored) }}
{{- end }}

{{/* The DNS names of the generated certificate, as JSON. */}}
{{- define "kvorum.certificateHosts" -}}
{{- $name := include "kvorum.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $hosts := list }}
{{- range list $name (printf "%s-reads" $name) }}
{{- $hosts = concat $hosts (list . (printf "%s.%s" . $namespace) (printf "%s.%s.svc" . $namespace) (printf "%s.%s.svc.%s" . $namespace $.Values.clusterDomain)) }}
{{- end }}
{{- $hosts = concat $hosts (list (printf "*.%s" (include "kvorum.podDomain" .)) (printf "*.%s" (include "kvorum.replicaDomain" .)) "localhost") .Values.tls.extraNames }}
{{- toJson $hosts }}
{{- end }}
