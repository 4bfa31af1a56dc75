{{/* Raft groups. These templates read .group, which is empty for g1: its names and labels are those of a lone group. */}}

{{/* Takes a template's name and the root context, and renders one document for each group. */}}
{{- define "kvorum.eachGroup" -}}
{{- $root := last . -}}
{{- include (first .) $root -}}
{{- range untilStep 2 ($root.Values.groups | add1 | int) 1 }}
---
{{ include (first $) (dict "group" (printf "g%d" .) "Values" $root.Values "Release" $root.Release "Files" $root.Files) }}
{{- end -}}
{{- end }}

{{/* The name of the group's StatefulSet and disruption budget. */}}
{{- define "kvorum.setName" -}}
{{- $name := list (include "kvorum.name" .) .group | compact | join "-" -}}
{{- if gt (len $name) 52 -}}
{{- fail (printf "the release name is too long for groups: %q must fit in 52 characters" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{- define "kvorum.groupLabels" -}}
{{ include "kvorum.nodeLabels" . }}
{{- with .group }}
kvorum/group: {{ . }}
{{- end }}
{{- end }}

{{/*
Selects the pods of one group. The StatefulSet of g1 cannot use it, because its selector is immutable. It need not: a
StatefulSet takes only pods that bear its name and have no other owner.
*/}}
{{- define "kvorum.groupSelector" -}}
matchLabels: {{- include "kvorum.groupLabels" . | nindent 2 }}
{{- if and (not .group) (gt (int .Values.groups) 1) }}
matchExpressions:
  - { key: kvorum/group, operator: DoesNotExist }
{{- end }}
{{- end }}

{{/* The outage of another group must not end the wait. */}}
{{- define "kvorum.beforeStop" -}}
{{- $flag := gt (int .Values.groups) 1 | ternary (printf " --group %s" (.group | default "g1")) "" -}}
{{ .Files.Get "before-stop.sh" | trim | replace "kvorum status" (print "kvorum status" $flag) }}
{{- end }}

{{/* A group that vanishes takes its databases with it. */}}
{{- define "kvorum.refuseFewerGroups" -}}
{{- $name := include "kvorum.name" . -}}
{{- $wanted := .Values.groups | default 1 | int -}}
{{- $next := printf "g%d" (add1 $wanted) -}}
{{- $owner := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-%s" $name $next) | dig "metadata" "labels" "app.kubernetes.io/instance" "" -}}
{{- if and (eq $owner .Release.Name) (ne $wanted (int .Values.groupsRemovedDownTo)) -}}
{{- fail (printf "lowering groups to %d would leave databases without pods. First drain %s and every later group:\n  kubectl exec -n %s %s-0 -- kvorum group remove %s\nThen upgrade with --set groupsRemovedDownTo=%d, and delete the volume claims of those groups." $wanted $next .Release.Namespace $name $next $wanted) -}}
{{- end -}}
{{- end }}
