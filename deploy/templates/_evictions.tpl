{{/* Prints the argument evictions as JSON, or nothing if it is not given. */}}
{{- define "muster.evictions" -}}
{{- range include "muster.pluginConfig" . | fromYamlArray }}
  {{- if and (eq .name "GangScheduling") (hasKey (.args | default dict) "evictions") }}
    {{- toJson .args.evictions }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes a set of plugins. Prints on or off if it decides about DefaultPreemption, or else nothing. */}}
{{- define "muster.preemptionIn" -}}
{{- $state := "" }}
{{- range .disabled }}
  {{- $state = has .name (list "DefaultPreemption" "*") | ternary "off" $state }}
{{- end }}
{{- range .enabled }}
  {{- $state = eq .name "DefaultPreemption" | ternary "on" $state }}
{{- end }}
{{- $state }}
{{- end }}

{{/* Takes the value plugins. Prints something if single pods or gangs do not preempt. */}}
{{- define "muster.preemptionOff" -}}
{{- $everywhere := include "muster.preemptionIn" (.multiPoint | default dict) }}
{{- range list .postFilter .podGroupPostFilter }}
  {{- if eq (include "muster.preemptionIn" (. | default dict) | default $everywhere) "off" }}true{{ end }}
{{- end }}
{{- end }}
