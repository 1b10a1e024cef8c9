{{- /* The API server gives the new pods of labelled namespaces to muster. src/objects/controllers/admission.c simulates this. */}}
{{- define "muster.adoption" -}}
{{- $nodes := include "muster.strings" .Values.dedicatedNodes | fromJson -}}
failurePolicy: Fail
reinvocationPolicy: Never
matchConstraints:
  {{- include "muster.adoptedObjects" . | nindent 2 }}
  resourceRules:
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
matchConditions:
- name: names-no-other-scheduler
  expression: object.spec.schedulerName in ["default-scheduler", "muster"]
- name: has-no-node
  expression: object.spec.?nodeName.orValue("") == ""
- name: is-of-no-daemon-set
  expression: object.metadata.?ownerReferences.orValue([]).all(o, o.kind != "DaemonSet")
mutations:
# A pod that selects other nodes is only marked as not adopted.
# The selector and the tolerations are atomic, so an ApplyConfiguration may not add to them.
- patchType: JSONPatch
  jsonPatch:
    expression: >-
      (has(object.metadata.labels) ? [] : [JSONPatch{op: "add", path: "/metadata/labels", value: {}}]) + (
      {{- if $nodes }}
      {{ toJson $nodes }}.exists(key, value, object.spec.?nodeSelector[?key].orValue(value) != value) ?
      [JSONPatch{op: "add", path: "/metadata/labels/scheduling.muster~1adopt", value: "false"}] :
      (has(object.spec.nodeSelector) ? [] : [JSONPatch{op: "add", path: "/spec/nodeSelector", value: {}}]) +
      (has(object.spec.tolerations) ? [] : [JSONPatch{op: "add", path: "/spec/tolerations", value: []}]) +
      {{- end }}
      {{- range $key, $value := $nodes }}
      [JSONPatch{op: "add", path: {{ replace "/" "~1" $key | print "/spec/nodeSelector/" | quote }}, value: {{ quote $value }}},
      JSONPatch{op: "add", path: "/spec/tolerations/-", value: {{ dict "key" $key "value" $value | toJson }}}] +
      {{- end }}
      [JSONPatch{op: "add", path: "/metadata/labels/scheduling.muster~1adopt", value: "true"},
      JSONPatch{op: "add", path: "/spec/schedulerName", value: "muster"}])
{{- end }}

{{- if and .Values.adoptNamespaces (include "muster.enabled" .) }}
  {{- if eq .Values.mode "replace-kube-scheduler" }}
    {{- fail "adoptNamespaces: with mode=replace-kube-scheduler, muster schedules these pods already" }}
  {{- end }}
  {{- include "muster.needMutatingPolicies" (list . "adoptNamespaces") }}
  {{- include "muster.admissionPolicy" (list . "muster-adopt" (include "muster.adoption" .)) }}
{{- end }}
