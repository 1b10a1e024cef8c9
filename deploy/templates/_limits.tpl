{{/* The policies that keep pods from passing a limit on devices. src/commands/preflight/preflight_limits.c lists what they refuse. */}}

{{/* Prints the argument queues as the scheduler gets it, in JSON; {} if they are off. */}}
{{- define "muster.queueArgs" -}}
{{- $args := dict }}
{{- range include "muster.pluginConfig" . | fromYamlArray }}
  {{- if eq .name "GangScheduling" }}
    {{- $args = (.args | default dict).queues | default dict }}
  {{- end }}
{{- end }}
{{- toJson $args }}
{{- end }}

{{/*
Takes the list of queues. Prints a JSON object with these members for each device that has a limit:
  queues      have the limit, or are below one that has
  namespaces  are listed by the leaves among them
  open        are those of the leaves that list "*"
  teams       is there if the queue default is one of those. It has all namespaces that leaves list.
*/}}
{{- define "muster.limitedDevices" -}}
{{- $byName := dict }}
{{- $parents := dict }}
{{- range . }}
  {{- $_ := set $byName .name . }}
  {{- $_ := set $parents (.parent | default "") true }}
{{- end }}
{{- $out := dict }}
{{- $teams := dict }}
{{- range $queue := . }}
  {{- $devices := dict }}
  {{- $lister := dict }}
  {{- $above := . }}
  {{- range until 16 }}
    {{- if $above }}
      {{- range $key, $_ := $above.limit }}
        {{- if contains "/" $key }}
          {{- $_ := set $devices (splitList "@" $key | first) true }}
        {{- end }}
      {{- end }}
      {{- if and (not $lister) (kindIs "slice" $above.namespaces) }}
        {{- $lister = $above }}
      {{- end }}
      {{- $above = get $byName ($above.parent | default "") | default dict }}
    {{- end }}
  {{- end }}
  {{- $listed := hasKey $parents .name | ternary list ($lister.namespaces | default list) }}
  {{- range without $listed "*" }}
    {{- $_ := set $teams . true }}
  {{- end }}
  {{- range $device, $_ := $devices }}
    {{- $reach := get $out $device | default (dict "queues" dict "namespaces" dict "open" dict) }}
    {{- $_ := set $out $device $reach }}
    {{- $_ := set $reach.queues $queue.name true }}
    {{- range $listed }}
      {{- $_ := set (eq . "*" | ternary $reach.open $reach.namespaces) (eq . "*" | ternary $queue.name .) true }}
    {{- end }}
    {{- if hasKey $reach.open "default" }}
      {{- $_ := set $reach "teams" $teams }}
    {{- end }}
  {{- end }}
{{- end }}
{{- toJson $out }}
{{- end }}

{{/* Takes the root. Prints why no policy enforces the limits, or nothing. */}}
{{- define "muster.limitPolicyOff" -}}
{{- if eq (toString .Values.limitPolicy) "false" -}}
limitPolicy is false
{{- else if regexMatch "\"--dry-run(=true)?\"" (toJson .Values.extraArgs) -}}
this is a dry run
{{- else if or (semverCompare "<1.30.0-0" .Capabilities.KubeVersion.Version)
      (include "muster.clusterLacks" (list . "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy")) -}}
the API server has no ValidatingAdmissionPolicy, which came with Kubernetes v1.30
{{- end }}
{{- end }}

{{/* Prints a regular expression for the resources that count as a device. Arguments: device, countGPUs. */}}
{{- define "muster.countedAs" -}}
{{- $device := index . 0 }}
{{- $names := list (replace "." "[.]" $device) "deviceclass[.]resource[.]kubernetes[.]io/.*" }}
{{- if eq $device "deviceclass/gpu.nvidia.com" }}
  {{- $names = append $names "nvidia[.]com/gpu" }}
{{- else if and (eq $device "nvidia.com/gpu") (ne (toString (index . 1)) "ByName") }}
  {{- $names = append $names "nvidia[.]com/mig-.*" }}
{{- end }}
{{- printf "^(%s)$" (join "|" $names) }}
{{- end }}

{{/* Prints the spec of one device's policy. Arguments: root, device. */}}
{{- define "muster.limitPolicy" -}}
{{- $root := index . 0 }}
{{- $device := index . 1 }}
{{- $args := include "muster.queueArgs" $root | fromJson }}
{{- $schedulers := include "muster.schedulerNames" $root | splitList " " }}
{{- $limit := printf "this pod's team queue has a limit on %s, which only muster enforces" $device -}}
failurePolicy: Fail
matchConstraints:
  {{- with $args.exemptNamespaces }}
  namespaceSelector:
    matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: {{ toJson . }}}]
  {{- end }}
  resourceRules:
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
matchConditions:
# A pod does not show which devices its claims will get, so any claim counts.
- name: may-get-the-device
  expression: >-
    size(object.spec.?resourceClaims.orValue([])) > 0 ||
    (object.spec.containers + object.spec.?initContainers.orValue([])).exists(c,
    has(c.resources) && has(c.resources.requests) && c.resources.requests.exists(name,
    name.matches({{ include "muster.countedAs" (list $device $args.countGPUs) | quote }}) && string(c.resources.requests[name]) != "0"))
# The validators of NVIDIA's GPU Operator belong to its ClusterPolicy, and ask for a GPU on their own node.
- name: is-no-node-agent
  expression: >-
    object.metadata.?ownerReferences.orValue([]).all(o, !(o.kind in ["DaemonSet", "ClusterPolicy"])) &&
    !("kubernetes.io/config.mirror" in object.metadata.?annotations.orValue({}))
{{- with $args.exemptSchedulers }}
- name: names-no-exempt-scheduler
  expression: {{ printf "!(object.spec.schedulerName in %s)" (toJson .) | quote }}
{{- end }}
validations:
- expression: object.spec.?nodeName.orValue("") == ""
  reason: Forbidden
  message: {{ printf "%s: replace spec.nodeName with a nodeSelector for kubernetes.io/hostname" $limit | quote }}
- expression: {{ printf "object.spec.schedulerName in %s" (toJson $schedulers) | quote }}
  reason: Forbidden
  message: {{ printf "%s: a pod with that device or a claim needs spec.schedulerName: %s" $limit (join " or " $schedulers) | quote }}
{{- end }}

{{/* Takes a member of muster.limitedDevices. Prints the matchResources of each binding by its suffix. */}}
{{- define "muster.limitBindings" -}}
labelled:
  namespaceSelector:
    matchExpressions: [{key: scheduling.muster/queue, operator: In, values: {{ keys .queues | sortAlpha | toJson }}}]
{{- with .namespaces }}
listed:
  namespaceSelector:
    matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: {{ keys . | sortAlpha | toJson }}}]
{{- end }}
{{- /* A queue that is open to all gets only the pods that name it, unless it is default. */}}
{{- with .open }}
named:
  objectSelector:
    matchExpressions: [{key: scheduling.muster/queue, operator: In, values: {{ keys . | sortAlpha | toJson }}}]
{{- end }}
{{- if hasKey . "teams" }}
default:
  namespaceSelector:
    matchExpressions:
    - {key: scheduling.muster/queue, operator: DoesNotExist}
    {{- with .teams }}
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: {{ keys . | sortAlpha | toJson }}}
    {{- end }}
{{- end }}
{{- end }}
