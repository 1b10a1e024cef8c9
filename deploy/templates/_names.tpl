{{/* Mistyped names of plugins and devices. src/objects/teams/near_misses.c has the same rules. */}}

{{/* Prints something if two names are within so many insertions, deletions, replacements and swaps. Arguments: name, name, number. */}}
{{- define "muster.isNear" -}}
{{- $a := index . 0 | lower | splitList "" }}
{{- $b := index . 1 | lower | splitList "" }}
{{- $most := index . 2 }}
{{- if le (max (sub (len $a) (len $b)) (sub (len $b) (len $a))) $most }}
  {{- $above := until (add1 (len $b) | int) }}
  {{- $above2 := $above }}
  {{- range $i, $x := $a }}
    {{- $row := list (add1 $i) }}
    {{- range $j, $y := $b }}
      {{- $edits := min (add (index $above $j) (eq $x $y | ternary 0 1)) (add1 (index $above (add1 $j))) (add1 (last $row)) }}
      {{- if and $i $j }}
        {{- if and (eq $x (index $b (sub $j 1))) (eq $y (index $a (sub $i 1))) }}
          {{- $edits = min $edits (add1 (index $above2 (sub $j 1))) }}
        {{- end }}
      {{- end }}
      {{- $row = append $row $edits }}
    {{- end }}
    {{- $above2 = $above }}
    {{- $above = $row }}
  {{- end }}
  {{- if le (last $above) $most }}true{{ end }}
{{- end }}
{{- end }}

{{/* Takes the root. As kube-scheduler does, profile upstream accepts any name. */}}
{{- define "muster.checkPluginNames" -}}
{{- $known := list "SchedulingGates" "PrioritySort" "NodeName" "NodeUnschedulable" "TaintToleration" "NodeAffinity" "NodePorts"
      "DeferredPodScheduling" "NodeResourcesFit" "VolumeRestrictions" "NodeVolumeLimits" "VolumeBinding" "VolumeZone"
      "PodTopologySpread" "InterPodAffinity" "DynamicResources" "DefaultPreemption" "NodeResourcesBalancedAllocation"
      "ImageLocality" "DefaultBinder" "NodeDeclaredFeatures" "GangScheduling" "TopologyPlacementGenerator" "TopologyPlacement"
      "PodGroupPodsCount" "TopologyBestFit" "AcceleratorPacking" }}
{{- $lists := dict "pluginConfig" .Values.pluginConfig }}
{{- range $point, $set := .Values.plugins }}
  {{- $_ := set $lists (printf "plugins.%s.disabled" $point) ($set | default dict).disabled }}
{{- end }}
{{- range $path, $entries := $lists }}
  {{- range $entries }}
    {{- $name := (. | default dict).name | default "" }}
    {{- range has $name $known | ternary list $known }}
      {{- if include "muster.isNear" (list $name . 2) }}
        {{- fail (printf "%s: no plugin %q exists; did you mean %q?" $path $name .) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes a resource. Prints the well-known device of which it is a misspelling, or nothing. */}}
{{- define "muster.resourceMeant" -}}
{{- $devices := list "nvidia.com/gpu" "amd.com/gpu" "google.com/tpu" "aws.amazon.com/neuron" "habana.ai/gaudi"
      "deviceclass/gpu.nvidia.com" "deviceclass/mig.nvidia.com" "deviceclass/gpu.amd.com" }}
{{- $meant := "" }}
{{- if and (contains "/" .) (not (has . $devices)) }}
  {{- $domain := dir . }}
  {{- $name := base . }}
  {{- $word := splitList "." $name | first | lower }}
  {{- range $devices }}
    {{- /* Real devices have names such as vgpu, pgpu, npu and gaudi2. */}}
    {{- $other := and (regexMatch "(.pu|..[0-9])$" $word) (ne $word (splitList "." (base .) | first)) }}
    {{- $typos := gt (len (dir .)) (len "amd.com") | ternary 2 1 }}
    {{- if and (not $other) (include "muster.isNear" (list $name (base .) 1))
          (or (include "muster.isNear" (list $domain (dir .) $typos)) (eq $domain (splitList "." (dir .) | first))) }}
      {{- $meant = . }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $meant }}
{{- end }}

{{/* Takes the list of queues. */}}
{{- define "muster.checkResourceNames" -}}
{{- $checked := dict }}
{{- range $queue := . }}
  {{- range $field, $amounts := pick . "guarantee" "unlent" "limit" "userLimit" }}
    {{- range $key, $_ := $amounts }}
      {{- if not (hasKey $checked $key) }}
        {{- $_ := set $checked $key true }}
        {{- with include "muster.resourceMeant" (splitList "@" $key | first) }}
          {{- fail (printf "queues.list: queue %q: %s[%q]: unknown resource; did you mean %q?" $queue.name $field $key .) }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
