{{- /* The objects of components/monitoring. */}}
{{- if .Values.monitoring.enabled }}
  {{- range list "service" "rbac" "servicemonitor" "prometheusrule" }}
    {{- $text := $.Files.Get (printf "components/monitoring/%s.yaml" .) }}
    {{- range replace "muster in kube-system" (print "muster in " $.Release.Namespace) $text | splitList "\n---" }}
      {{- $object := fromYaml . }}
      {{- $_ := merge $object.metadata (dict "labels" (include "muster.strings" $.Values.monitoring.labels | fromJson)) }}
      {{- range $object.subjects }}
        {{- $_ := mergeOverwrite . $.Values.monitoring.serviceAccount }}
      {{- end }}
      {{- range $endpoint := ($object.spec | default dict).endpoints }}
        {{- with $.Values.monitoring.tokenSecret }}
          {{- $_ := unset $endpoint "bearerTokenFile" }}
          {{- $_ = set $endpoint "authorization" (dict "credentials" (dict "name" .name "key" (.key | default "token"))) }}
        {{- end }}
        {{- with $.Values.monitoring.tlsConfig }}
          {{- $_ := set $endpoint "tlsConfig" . }}
        {{- end }}
      {{- end }}
      {{- include "muster.object" (list $ $object $.Release.Namespace) }}
    {{- end }}
  {{- end }}
  {{- $dashboard := dict "apiVersion" "v1" "kind" "ConfigMap"
        "metadata" (dict "name" "muster-dashboard" "labels" (dict "grafana_dashboard" "1"))
        "data" ((.Files.Glob "components/monitoring/*.json").AsConfig | fromYaml) }}
  {{- include "muster.object" (list . $dashboard .Release.Namespace) }}
{{- end }}
