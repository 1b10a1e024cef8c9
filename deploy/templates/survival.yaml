{{- /* The API server lets the new Jobs of adopted namespaces outlive a drain. src/objects/controllers/admission.c simulates this. */}}
{{- define "muster.survival" -}}
failurePolicy: Ignore
reinvocationPolicy: Never
matchConstraints:
  {{- include "muster.adoptedObjects" . | nindent 2 }}
  resourceRules:
  - {apiGroups: [batch], apiVersions: [v1], operations: [CREATE], resources: [jobs]}
matchConditions:
- name: has-no-rules-of-its-own
  expression: "!has(object.spec.podFailurePolicy)"
- name: may-have-rules
  expression: object.spec.template.spec.restartPolicy == "Never"
# The rule keeps a pod on a dead node from being replaced, so only the Jobs that need it get it.
- name: one-eviction-would-fail-it
  expression: object.spec.parallelism > 1 && object.spec.parallelism > object.spec.backoffLimit
# Without completions, the Job would complete without a drained pod, and without a failure, once a peer has succeeded.
# A gang needs all its pods, so it gets completions below. A work queue would then be unable to grow.
- name: is-no-work-queue
  expression: has(object.spec.completions) || object.metadata.?annotations[?"scheduling.muster/gang"].orValue("") == "true"
# An operator reacts to the failure of its Job.
- name: belongs-to-no-operator
  expression: object.metadata.?ownerReferences.orValue([]).all(o, o.kind == "CronJob")
mutations:
# The server has filled in TerminatingOrFailed by now, which it refuses beside a podFailurePolicy.
- patchType: JSONPatch
  jsonPatch:
    expression: >-
      [JSONPatch{op: "add", path: "/spec/podReplacementPolicy", value: "Failed"},
      JSONPatch{op: "add", path: "/spec/completions", value: object.spec.?completions.orValue(object.spec.parallelism)},
      JSONPatch{op: "add", path: "/spec/podFailurePolicy", value: Object.spec.podFailurePolicy{rules: [
      Object.spec.podFailurePolicy.rules{action: "Ignore", onPodConditions: [
      Object.spec.podFailurePolicy.rules.onPodConditions{type: "DisruptionTarget", status: "True"}]}]}}]
{{- end }}

{{- if and .Values.surviveEvictions (include "muster.enabled" .) }}
  {{- if not .Values.adoptNamespaces }}
    {{- fail "surviveEvictions applies to adopted namespaces: also set adoptNamespaces=true" }}
  {{- end }}
  {{- include "muster.admissionPolicy" (list . "muster-survive-eviction" (include "muster.survival" .)) }}
{{- end }}
