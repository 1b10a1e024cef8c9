{{- /* The NetworkPolicies of muster's pods. Only the scheduler and the proxy of the view listen beyond loopback. */}}
{{- define "muster.defaultEgress" -}}
- ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}, {protocol: TCP, port: 443}, {protocol: TCP, port: 6443}]
{{- end }}

{{- $values := .Values.networkPolicy | default dict }}
{{- if $values.enabled }}
  {{- $peers := $values.metricsFrom }}
  {{- if and (not $peers) .Values.monitoring.enabled }}
    {{- $labels := dict "kubernetes.io/metadata.name" .Values.monitoring.serviceAccount.namespace }}
    {{- $peers = list (dict "namespaceSelector" (dict "matchLabels" $labels)) }}
  {{- end }}
  {{- $ingress := dict "muster" list }}
  {{- /* A rule without peers would admit everyone. */}}
  {{- with $peers }}
    {{- $_ := set $ingress "muster" (list (dict "from" . "ports" (list (dict "protocol" "TCP" "port" "https")))) }}
  {{- end }}
  {{- if (.Values.forecast | default dict).enabled }}
    {{- $_ := set $ingress "muster-forecast" list }}
  {{- end }}
  {{- $view := .Values.view | default dict }}
  {{- if $view.enabled }}
    {{- $rule := dict "ports" (list (dict "protocol" "TCP" "port" "proxy")) }}
    {{- with $values.viewFrom }}
      {{- $_ := set $rule "from" . }}
    {{- end }}
    {{- $_ := set $ingress "muster-view" (empty $view.proxy | ternary list (list $rule)) }}
  {{- end }}
  {{- range $name, $rules := $ingress }}
    {{- $labels := dict "app.kubernetes.io/name" $name "app.kubernetes.io/component" (eq $name "muster" | ternary "scheduler" (trimPrefix "muster-" $name)) }}
    {{- $spec := dict "podSelector" (dict "matchLabels" $labels) "policyTypes" (list "Ingress" "Egress") "ingress" $rules
          "egress" ($values.egress | default (include "muster.defaultEgress" $ | fromYamlArray)) }}
    {{- $object := dict "apiVersion" "networking.k8s.io/v1" "kind" "NetworkPolicy" "metadata" (dict "name" $name) "spec" $spec }}
    {{- include "muster.object" (list $ $object $.Release.Namespace) }}
  {{- end }}
{{- end }}
