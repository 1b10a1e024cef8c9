{{/* Prints the argument evictions as JSON, or nothing if it is not given. */}}
{{- define "muster.evictions" -}}
{{- range include "muster.pluginConfig" . | fromYamlArray }}
  {{- if and (eq .name "GangScheduling") (hasKey (.args | default dict) "evictions") }}
    {{- toJson .args.evictions }}
  {{- end }}
{{- end }}
{{- end }}
