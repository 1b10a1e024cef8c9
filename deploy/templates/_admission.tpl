{{/* The selectors of a policy for the objects of adopted namespaces. */}}
{{- define "muster.adoptedObjects" -}}
namespaceSelector:
  matchLabels: {scheduling.muster/adopt: "true"}
objectSelector:
  matchExpressions:
  - {key: scheduling.muster/adopt, operator: NotIn, values: ["false"]}
{{- end }}

{{/* Prints a MutatingAdmissionPolicy and its binding. Arguments: root, name, the policy's spec as YAML. */}}
{{- define "muster.admissionPolicy" -}}
{{- $root := index . 0 }}
{{- $name := index . 1 }}
{{- range $kind, $spec := dict "MutatingAdmissionPolicy" (index . 2 | fromYaml) "MutatingAdmissionPolicyBinding" (dict "policyName" $name) }}
  {{- $object := dict "apiVersion" "admissionregistration.k8s.io/v1" "kind" $kind "metadata" (dict "name" $name) "spec" $spec }}
  {{- include "muster.object" (list $root $object "") }}
{{- end }}
{{- end }}
