{{- /* The objects of components/queues, and the ConfigMap. The scheduler's checksum leaves it out. */}}
{{- $queues := include "muster.queues" . | fromJson }}
{{- if $queues }}
  {{- $namespace := (include "muster.lease" . | fromYaml).resourceNamespace }}
  {{- range .Files.Get "components/queues/rbac.yaml" | splitList "\n---" }}
    {{- $object := fromYaml . }}
    {{- range $object.subjects }}
      {{- $_ := set . "namespace" $.Release.Namespace }}
    {{- end }}
    {{- if and (eq $queues.source "KAI") (eq $object.kind "ClusterRole") }}
      {{- $_ := set $object "rules" (slice $object.rules 0 1) }}
    {{- end }}
    {{- if or (ne $queues.source "ConfigMap") (not (hasPrefix "Cluster" $object.kind)) }}
      {{- include "muster.object" (list $ $object $namespace) }}
    {{- end }}
  {{- end }}
  {{- with .Values.queues.list }}
    {{- include "muster.checkQueues" . }}
    {{- $configMap := dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" (dict "name" "muster-queues")
          "data" (dict "queues.yaml" (printf "%s\n" (toYaml .))) }}
    {{- include "muster.object" (list $ $configMap $namespace) }}
  {{- end }}
{{- end }}
