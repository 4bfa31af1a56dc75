{{/*
Names the group's pods that are down below a ready pod. The controller updates from the highest number, and waits only
for higher numbers, so it would stop that ready pod first.
*/}}
{{- define "kvorum.podsDownBelowReady" -}}
{{- $down := list -}}
{{- $found := list -}}
{{- range $ordinal := until (int .Values.replicas) -}}
{{- $name := printf "%s-%d" (include "kvorum.setName" $) $ordinal -}}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $name -}}
{{- $isReady := false -}}
{{- range dig "status" "conditions" list $pod -}}
{{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True")) -}}
{{- end -}}
{{- if $isReady -}}
{{- $found = $down -}}
{{- else -}}
{{- $down = append $down $name -}}
{{- end -}}
{{- end -}}
{{- join " " $found -}}
{{- end }}

{{/* Takes the hash of the new pod template, and the group's context. */}}
{{- define "kvorum.refuseUnsafeUpdate" -}}
{{- $root := last . -}}
{{- $name := include "kvorum.setName" $root -}}
{{- $set := lookup "apps/v1" "StatefulSet" $root.Release.Namespace $name -}}
{{- $isChanged := ne (first .) (dig "metadata" "annotations" "kvorum/template-hash" "" $set) -}}
{{- $isRolling := eq (dig "spec" "updateStrategy" "type" "" $set) "RollingUpdate" -}}
{{- $lacksPods := lt (dig "status" "readyReplicas" 0 $set | int) (dig "spec" "replicas" 0 $set | int) -}}
{{- if and $isChanged $isRolling $lacksPods (not $root.Values.maintenance) -}}
{{- with include "kvorum.podsDownBelowReady" $root -}}
{{- $kubectl := printf "kubectl -n %s" $root.Release.Namespace -}}
{{- fail (join "\n" (list
  (printf "this upgrade would stop a working pod while these pods are down: %s. Upgrade when they are ready. If they need the new values, replace them first:" .)
  (printf "  %s patch statefulset %s -p '%s'" $kubectl $name `{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}`)
  "  (repeat this upgrade, which then stops no pod of this StatefulSet)"
  (printf "  %s delete pod %s" $kubectl .)
  "When all pods are ready, update the others:"
  (printf "  %s" (include "kvorum.resumeUpdates" $root)))) -}}
{{- end -}}
{{- end -}}
{{- end }}

{{- define "kvorum.resumeUpdates" -}}
kubectl -n {{ .Release.Namespace }} patch statefulset {{ include "kvorum.setName" . }} -p '{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}'
{{- end }}

{{- define "kvorum.pausedUpdates" -}}
{{- $name := include "kvorum.setName" . -}}
{{- if eq (lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "updateStrategy" "type" "") "OnDelete" -}}
The StatefulSet {{ $name }} updates only the pods that you delete. When all pods are ready, update the others:

  {{ include "kvorum.resumeUpdates" . }}
{{- end -}}
{{- end }}
