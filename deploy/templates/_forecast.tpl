{{/* Prints the names of the ConfigMaps with the answers for `muster jobs`, as a YAML list. */}}
{{- define "muster.answerNames" -}}
[{{ range until 16 }}{{ if . }}, {{ end }}muster-answers-{{ . }}{{ end }}]
{{- end }}

{{/*
The answers are in kube-system, where the commands find them and no tenant writes. The chart creates them
empty, because a right to create cannot be limited to names.
*/}}
{{- define "muster.forecastAnswers" }}
{{- range include "muster.answerNames" . | fromYamlArray }}
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: {{ . }}}
{{- end }}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata: {name: muster-answers}
  rules: [{apiGroups: [""], resources: [configmaps], resourceNames: {{ include "muster.answerNames" . }}, verbs: [patch]}]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {name: muster-answers}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: muster-answers}
  subjects: [{kind: ServiceAccount, name: muster-forecast, namespace: {{ quote .Release.Namespace }}}]
{{- end }}

{{/*
The right to write the ConfigMaps muster-jobs. Server-side apply names what it creates, so resourceNames bounds that too.
The pod makes this role their owner, and so they are deleted with it.
*/}}
{{- define "muster.forecastJobs" }}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata: {name: muster-jobs}
  rules: [{apiGroups: [""], resources: [configmaps], resourceNames: [muster-jobs], verbs: [list, create, patch, delete]}]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: muster-jobs}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: muster-jobs}
  subjects: [{kind: ServiceAccount, name: muster-forecast, namespace: {{ quote .Release.Namespace }}}]
{{- end }}

{{/* Apart from those ConfigMaps, the account of the forecast may read, and write Events. */}}
{{- define "muster.forecastAccess" }}
- apiVersion: v1
  kind: ServiceAccount
  metadata: {name: muster-forecast}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata: {name: muster-forecast}
  rules:
  - {apiGroups: [""], resources: [events], verbs: [create, patch]}
  - {apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles], resourceNames: [muster-jobs], verbs: [get]}
{{- range $binding, $role := dict "muster-forecast" "muster-forecast" "muster-forecast-reader" "muster-reader" }}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: {{ $binding }}}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }}}
  subjects: [{kind: ServiceAccount, name: muster-forecast, namespace: {{ quote $.Release.Namespace }}}]
{{- end }}
{{- end }}

{{/* Takes the root and the scheduler's Deployment. The forecast gets its image, settings, nodes and liveness probe. */}}
{{- define "muster.forecast" }}
{{- $root := index . 0 }}
{{- $values := $root.Values.forecast }}
{{- $deployment := deepCopy (index . 1) }}
{{- $pod := include "muster.companion" (list $root $deployment "forecast" $values) | fromJson }}
{{- $container := first $pod.spec.containers }}

{{- $args := list "--all-namespaces" "--publish" "--watch" (printf "--interval=%s" ($values.interval | default "3m")) }}
{{- range $container.args }}
  {{- if regexMatch "^--(config|profile|feature-gates|bind-address|secure-port)=" . }}
    {{- $args = append $args . }}
  {{- end }}
{{- end }}
{{- $_ := set $container "command" (list "muster" "forecast") }}
{{- $_ = set $container "args" $args }}

{{- $labels := pick $pod.metadata.labels "app.kubernetes.io/name" "app.kubernetes.io/component" }}
{{- $_ = set $deployment.spec "template" $pod }}
{{- $_ = set $deployment "metadata" (dict "name" "muster-forecast" "labels" (deepCopy $labels)) }}
{{- $_ = set $deployment.spec "selector" (dict "matchLabels" $labels) }}
{{- $_ = set $deployment.spec "replicas" (min 1 $root.Values.replicas) }}
{{- range append (include "muster.forecastAccess" $root | fromYamlArray) $deployment }}
  {{- include "muster.object" (list $root . $root.Release.Namespace) }}
{{- end }}
{{- if ne (toString $values.configMaps) "false" }}
  {{- range include "muster.forecastJobs" $root | fromYamlArray }}
    {{- include "muster.object" (list $root . $root.Release.Namespace) }}
  {{- end }}
{{- end }}
{{- range include "muster.forecastAnswers" $root | fromYamlArray }}
  {{- include "muster.object" (list $root . "kube-system") }}
{{- end }}
{{- end }}
