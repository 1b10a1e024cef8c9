{{- /* The API server writes the name of whoever submits a workload into the labels of its pods. */}}

{{- /* The kinds that are covered, by API group. A TrainJob is not, because only its runtime has pod templates. */}}
{{- define "muster.namedKinds" -}}
"": [pods]
apps: [deployments, statefulsets, replicasets, daemonsets]
batch: [jobs, cronjobs]
batch.volcano.sh: [jobs]
jobset.x-k8s.io: [jobsets]
kubeflow.org: [pytorchjobs, tfjobs, jaxjobs, xgboostjobs, paddlejobs, mpijobs]
leaderworkerset.x-k8s.io: [leaderworkersets]
ray.io: [rayclusters, rayjobs, rayservices]
sparkoperator.k8s.io: [sparkapplications]
{{- end }}

{{- /* Where those kinds have the labels of their pods. A star stands for each member of a list or map. */}}
{{- define "muster.podMetadataPaths" -}}
- spec.template.metadata
- spec.jobTemplate.spec.template.metadata
- spec.tasks.*.template.metadata
- spec.replicatedJobs.*.template.spec.template.metadata
{{- range list "pytorch" "tf" "jax" "xgb" "paddle" "mpi" }}
- spec.{{ . }}ReplicaSpecs.*.template.metadata
{{- end }}
- spec.leaderWorkerTemplate.leaderTemplate.metadata
- spec.leaderWorkerTemplate.workerTemplate.metadata
{{- range list "spec" "spec.rayClusterSpec" "spec.rayClusterConfig" }}
- {{ . }}.headGroupSpec.template.metadata
- {{ . }}.workerGroupSpecs.*.template.metadata
{{- end }}
- spec.submitterPodTemplate.metadata
- spec.driver
- spec.executor
{{- end }}

{{- /* Takes object or oldObject. Prints an expression that maps a JSON pointer to each part that can have labels. */}}
{{- define "muster.labelledParts" -}}
([{"/metadata": dyn({{ . }}.metadata)}]
{{- range include "muster.podMetadataPaths" . | fromYamlArray }}
  {{- $steps := splitList ".*" . }}
  {{- $value := ternary $ "member" (eq (len $steps) 1) }}
  {{- $path := printf "%s.%s" $value (last $steps | trimPrefix ".") | replace "." ".?" }}
  {{- $exists := printf "%s.hasValue()" (trimSuffix ".?metadata" $path) }}
  {{- $pointer := printf "/%s" (replace "." "/" .) | quote | replace "*" `" + string(key) + "` }}
  {{- $entry := printf "{%s: dyn(%s.orValue({}))}" $pointer $path }}
  {{- if eq (len $steps) 1 }} +
({{ $exists }} ? [{{ $entry }}] : [])
  {{- else }} +
dyn({{ printf "%s.%s" $ (first $steps) | replace "." ".?" }}.orValue([])).transformList(key, member, {{ $exists }}, {{ $entry }})
  {{- end }}
{{- end }}).transformMapEntry(i, entry, entry)
{{- end }}

{{- define "muster.userPolicy" -}}
{{- $ownLabel := (include "muster.queueArgs" . | fromJson).userLabel }}
{{- $label := $ownLabel | default "scheduling.muster/user" }}
{{- $key := quote $label }}
{{- $step := replace "/" "~1" $label }}
{{- /* k3s calls its administrator system:admin. */}}
{{- $isPerson := `(!request.userInfo.username.startsWith("system:") || request.userInfo.username == "system:admin")` }}
{{- $isControlled := "object.metadata.?ownerReferences.orValue([]).exists(o, o.?controller.orValue(false))" -}}
# A job without a user is better than no job.
failurePolicy: Ignore
reinvocationPolicy: Never
matchConstraints:
  resourceRules:
  {{- range $group, $resources := include "muster.namedKinds" . | fromYaml }}
  - {apiGroups: [{{ quote $group }}], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: {{ toJson $resources }}}
  {{- end }}
matchConditions:
# Controllers copy the label from a template, and launchers name their own users.
# A pipeline that applies a person's file again must still keep the user.
- name: comes-from-a-person-or-edits-a-workload
  expression: >-
    {{ $isPerson }} ||
    request.operation == "UPDATE" && request.kind.kind != "Pod" && !{{ $isControlled }}
# A controller can log in under any name. A tenant can name an owner too, but lacks this right.
- name: comes-from-no-controller
  expression: >-
    !{{ $isControlled }} ||
    !authorizer.group("").resource("pods").subresource("status").namespace(request.namespace).check("patch").allowed()
variables:
- name: login
  expression: request.userInfo.username
- name: spelled
  expression: variables.login.replace("@", "_at_").replace(":", "__")
# No two logins share a spelling that leads back to the login. Two dashes mark the labels with a hash.
- name: isSpelled
  expression: >-
    variables.spelled.matches("^[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$") && !variables.spelled.contains("--") &&
    variables.spelled.replace("_at_", "@").replace("__", ":") == variables.login
# In an issuer's URL or a cloud's role, the person comes last.
- name: stem
  expression: variables.login.find("[^/#]*$").findAll("[A-Za-z0-9]+").join(".").find("^.{0,49}")
# CEL has no hash and no fold. So each hex digit of the login is scrambled with its position, and the results are added.
- name: digits
  expression: '"%x".format([variables.login]).split("").transformList(i, digit, i * 16 + "0123456789abcdef".indexOf(digit))'
- name: hash
  expression: >-
    [1103515245, 1812433253].map(seed, "%x".format([variables.digits
    {{- repeat 3 ".map(x, (x * x + seed) % 2147483647)" }}.sum() % 0xf00000 + 0x100000])).join("")
- name: user
  expression: 'variables.isSpelled ? variables.spelled : (variables.stem == "" ? "user" : variables.stem) + "--" + variables.hash'
- name: parts
  expression: {{ include "muster.labelledParts" "object" | quote }}
- name: oldParts
  expression: {{ include "muster.labelledParts" "oldObject" | printf "oldObject == null ? {} : %s" | quote }}
# Unless a person has typed the label, only the new pods and templates get it.
- name: newParts
  expression: >-
    variables.parts.filter(at, !(at in variables.oldParts) && (at != "/metadata" || request.kind.kind == "Pod")
    {{- /* src/objects/api/launchers.c has the same keys, which a label of the site replaces. */}}
    {{- if not $ownLabel }} &&
    ["hub.jupyter.org/username", "skypilot-user", "k8s.dstack.ai/user"].all(key, variables.parts[at].?labels[?key].orValue("") == "") &&
    variables.parts[at].?annotations[?"metaflow/user"].orValue("") == ""
    {{- end }})
# An update keeps the user. Another would start a rollout, or be refused for a Job, whose template is fixed.
- name: kept
  expression: >-
    variables.oldParts.transformMap(at, part, part.?labels[?{{ $key }}].hasValue(), part.labels[{{ $key }}])
- name: users
  expression: >-
    variables.parts.transformMap(at, part, at in variables.kept ||
    {{ $isPerson }} && (at in variables.newParts || part.?labels[?{{ $key }}].hasValue()),
    at in variables.kept ? string(variables.kept[at]) : variables.user)
# A Job without labels inherits those of its template, job-name among them. After a patch, it would not get that one.
- name: inherits
  expression: >-
    request.operation == "CREATE" && request.kind.group == "batch" && "/spec/template/metadata" in variables.users &&
    object.metadata.?name.orValue("") != "" && !object.spec.?manualSelector.orValue(false) &&
    object.metadata.?labels.orValue({}) == object.spec.template.?metadata.?labels.orValue({})
mutations:
- patchType: JSONPatch
  jsonPatch:
    expression: >-
      variables.users.transformList(at, user,
      size(variables.parts[at]) == 0 ? JSONPatch{op: "add", path: at, value: {"labels": { {{- $key }}: user}}} :
      !variables.parts[at].?labels.hasValue() ? JSONPatch{op: "add", path: at + "/labels", value: { {{- $key }}: user}} :
      JSONPatch{op: "add", path: at + "/labels/{{ $step }}", value: user}) +
      (object.?spec.?selector.?matchLabels[?{{ $key }}].hasValue() && "/spec/template/metadata" in variables.users ?
      [JSONPatch{op: "add", path: "/spec/selector/matchLabels/{{ $step }}", value: variables.users["/spec/template/metadata"]}] : []) +
      (variables.inherits && !object.metadata.?labels.hasValue() ?
      [JSONPatch{op: "add", path: "/metadata/labels", value: { {{- $key }}: variables.users["/spec/template/metadata"]}}] : []) +
      ["job-name", "batch.kubernetes.io~1job-name"].map(key, variables.inherits,
      JSONPatch{op: "add", path: "/metadata/labels/" + key, value: object.metadata.name})
{{- end }}

{{- /* Takes the root. Prints the requirement on namespaces of each binding by its suffix. */}}
{{- define "muster.userBindings" -}}
adopted: {key: scheduling.muster/adopt, operator: In, values: ["true"]}
labelled: {key: scheduling.muster/queue, operator: Exists}
{{- $listed := list }}
{{- range (.Values.queues | default dict).list }}
  {{- $listed = concat $listed (.namespaces | default list) }}
  {{- if and (eq .name "default") (has "*" (.namespaces | default list)) }}
    {{- $exempt := (include "muster.queueArgs" $ | fromJson).exemptNamespaces | default list }}
default: {key: kubernetes.io/metadata.name, operator: NotIn, values: {{ concat $exempt (list "kube-system" $.Release.Namespace) | uniq | toJson }}}
  {{- end }}
{{- end }}
{{- with without $listed "*" }}
listed: {key: kubernetes.io/metadata.name, operator: In, values: {{ uniq . | sortAlpha | toJson }}}
{{- end }}
{{- end }}

{{- if and .Values.nameUsers (include "muster.enabled" .) }}
  {{- include "muster.needMutatingPolicies" (list . "nameUsers") }}
  {{- include "muster.admissionObject" (list . "MutatingAdmissionPolicy" "muster-users" (include "muster.userPolicy" . | fromYaml)) }}
  {{- range $suffix, $requirement := include "muster.userBindings" . | fromYaml }}
    {{- $spec := dict "policyName" "muster-users" "matchResources" (dict "namespaceSelector" (dict "matchExpressions" (list $requirement))) }}
    {{- include "muster.admissionObject" (list $ "MutatingAdmissionPolicyBinding" (print "muster-users-" $suffix) $spec) }}
  {{- end }}
{{- end }}
