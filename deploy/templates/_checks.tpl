{{/* Checks of the arguments that values.schema.json cannot express. Each failure would stop the scheduler. */}}

{{/* Prints the seconds of a duration that the schema has accepted. */}}
{{- define "muster.seconds" -}}
{{- $units := dict "ns" 1e-9 "us" 1e-6 "µs" 1e-6 "μs" 1e-6 "ms" 1e-3 "s" 1 "m" 60 "h" 3600 "d" 86400 }}
{{- $sum := 0.0 }}
{{- range regexFindAll "[0-9.]+[^0-9.]+" . -1 }}
  {{- $sum = addf $sum (mulf (regexFind "[0-9.]+" . | float64) (get $units (regexFind "[^0-9.]+" .))) }}
{{- end }}
{{- $sum }}
{{- end }}

{{/* The shortest and the longest duration of each argument. */}}
{{- define "muster.durations" -}}
reserveAfter: [0s, 8760h]
assumedRuntime: [1ns, 8760h]
drainAfter: [0s, 8760h]
horizon: [1ns, 8760h]
smallJobsFirst: [0s, 8760h]
volcanoGroupWait: [0s, 8760h]
maxPlaceholderTimeout: [1ns, 8760h]
waitForOtherSchedulers: [0s, 30s]
holdForRestart: [0s, 15m]
holdForJobBackoff: [0s, 15m]
consolidateAfter: [0s, 168h]
moveMinRuntime: [0s, 168h]
provisioningTimeout: [1s, 168h]
{{- end }}

{{/* Takes the arguments of GangScheduling. */}}
{{- define "muster.checkGangArgs" -}}
{{- $seconds := dict }}
{{- range $key, $range := include "muster.durations" . | fromYaml }}
  {{- $text := get $ $key | default "" }}
  {{- if regexMatch "[0-9]" $text }}
    {{- $value := include "muster.seconds" $text | float64 }}
    {{- $_ := set $seconds $key $value }}
    {{- if or (lt $value (include "muster.seconds" (first $range) | float64)) (gt $value (include "muster.seconds" (last $range) | float64)) }}
      {{- fail (printf "%s: %s is not between %s and %s" $key $text (first $range) (last $range)) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if gt ($seconds.assumedRuntime | default 3600.0) ($seconds.horizon | default 86400.0) }}
  {{- fail "assumedRuntime (by default 1h) must not be longer than horizon (by default 24h)" }}
{{- end }}
{{- $search := kindIs "invalid" .searchBudget | ternary 2000000 .searchBudget }}
{{- if and (not (kindIs "invalid" .attemptBudget)) (lt (int64 .attemptBudget) (mul 2 $search)) }}
  {{- fail (printf "attemptBudget must be at least twice searchBudget (%d)" (int64 $search)) }}
{{- end }}
{{- end }}

{{/* Takes the root. */}}
{{- define "muster.checkArgs" -}}
{{- $seen := dict }}
{{- range include "muster.pluginConfig" . | fromYamlArray }}
  {{- if hasKey $seen .name }}
    {{- fail (printf "pluginConfig: %s is listed twice" .name) }}
  {{- end }}
  {{- $_ := set $seen .name (.args | default dict) }}
{{- end }}
{{- $gang := $seen.GangScheduling | default dict }}
{{- $preemption := $seen.DefaultPreemption | default dict }}
{{- if eq .Values.profile "muster" }}
  {{- include "muster.checkPluginNames" . }}
  {{- include "muster.checkGangArgs" $gang }}
{{- else }}
  {{- range concat (pick $gang "evictions" | keys) (pick $preemption "improve" "searchBudget" "victimPolicy" "gangFirst" | keys) }}
    {{- fail (printf "pluginConfig: %s needs profile=muster" .) }}
  {{- end }}
{{- end }}
{{- if and $preemption.gangFirst (or (eq (toString $preemption.victimPolicy) "Smallest") (eq (toString $preemption.improve) "false")) }}
  {{- fail "pluginConfig: gangFirst needs improve, and the victimPolicy Importance" }}
{{- end }}
{{- end }}
