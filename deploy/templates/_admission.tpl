{{/* The selectors of a policy for the objects of adopted namespaces. */}}
{{- define "muster.adoptedObjects" -}}
namespaceSelector:
  matchLabels: {scheduling.muster/adopt: "true"}
objectSelector:
  matchExpressions:
  - {key: scheduling.muster/adopt, operator: NotIn, values: ["false"]}
{{- end }}

{{/* Fails unless the API server has mutating policies. Arguments: root, the value that needs them. */}}
{{- define "muster.needMutatingPolicies" -}}
{{- $root := index . 0 }}
{{- $version := $root.Capabilities.KubeVersion.Version }}
{{- if semverCompare "<1.36.0-0" $version }}
  {{- fail (printf "%s needs Kubernetes v1.36 or later, not %s; for helm template, pass --kube-version" (index . 1) $version) }}
{{- else if include "muster.clusterLacks" (list $root "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy") }}
  {{- fail (printf "%s needs MutatingAdmissionPolicy in admissionregistration.k8s.io/v1, which this API server does not serve" (index . 1)) }}
{{- end }}
{{- end }}

{{/*
Prints a policy or binding. Arguments: root, kind, name, spec.
It states the API server's defaults, which GitOps tools would otherwise report as a difference.
*/}}
{{- define "muster.admissionObject" -}}
{{- $spec := index . 3 }}
{{- with $spec.matchConstraints | default $spec.matchResources }}
  {{- $_ := merge . (dict "matchPolicy" "Equivalent" "namespaceSelector" dict "objectSelector" dict) }}
  {{- range .resourceRules }}
    {{- $_ := set . "scope" "*" }}
  {{- end }}
{{- end }}
{{- $object := dict "apiVersion" "admissionregistration.k8s.io/v1" "kind" (index . 1) "metadata" (dict "name" (index . 2)) "spec" $spec }}
{{- include "muster.object" (list (index . 0) $object "") }}
{{- end }}

{{/* Prints a MutatingAdmissionPolicy and its binding. Arguments: root, name, the policy's spec as YAML. */}}
{{- define "muster.admissionPolicy" -}}
{{- $root := index . 0 }}
{{- $name := index . 1 }}
{{- include "muster.admissionObject" (list $root "MutatingAdmissionPolicy" $name (index . 2 | fromYaml)) }}
{{- include "muster.admissionObject" (list $root "MutatingAdmissionPolicyBinding" $name (dict "policyName" $name)) }}
{{- end }}
