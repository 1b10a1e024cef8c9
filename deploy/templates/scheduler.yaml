{{- /* base/deployment.yaml with the values applied, its configuration and its disruption budget. */}}
{{- if include "muster.enabled" . }}
{{- include "muster.checkArgs" . }}
{{- $config := include "muster.config" . }}
{{- $deployment := .Files.Get "base/deployment.yaml" | fromYaml }}
{{- $pod := $deployment.spec.template }}
{{- $container := first $pod.spec.containers }}

{{- $args := list (printf "--profile=%s" .Values.profile) (printf "-v=%v" .Values.verbosity) }}
{{- $gates := list }}
{{- range $name, $on := .Values.featureGates }}
  {{- $gates = append $gates (printf "%s=%t" $name $on) }}
{{- end }}
{{- with $gates }}
  {{- $args = append $args (printf "--feature-gates=%s" (join "," .)) }}
{{- end }}
{{- $_ := set $container "args" (concat (without $container.args "-v=2") $args .Values.extraArgs) }}
{{- $_ = set $container "image" (include "muster.image" (merge (deepCopy .Values.image) (dict "tag" .Chart.AppVersion))) }}
{{- $_ = set $container "imagePullPolicy" .Values.image.pullPolicy }}
{{- $_ = set $container "resources" .Values.resources }}
{{- range $key, $extra := dict "env" .Values.extraEnv "volumeMounts" .Values.extraVolumeMounts }}
  {{- $_ := set $container $key (concat (get $container $key) ($extra | default list)) }}
{{- end }}
{{- $_ = set $pod.spec "volumes" (concat $pod.spec.volumes (.Values.extraVolumes | default list)) }}

{{- $_ = set $deployment.spec "replicas" .Values.replicas }}
{{- $_ = set $pod.metadata "annotations" (merge (dict "checksum/config" (sha256sum $config)) (include "muster.strings" .Values.podAnnotations | fromJson)) }}
{{- range list .Values.commonLabels .Values.podLabels }}
  {{- $_ := mergeOverwrite $pod.metadata.labels (include "muster.strings" . | fromJson) }}
{{- end }}
{{- if .Values.adoptNamespaces }}
  {{- /* muster cannot schedule its own first pod. */}}
  {{- $_ := set $pod.metadata.labels "scheduling.muster/adopt" "false" }}
{{- end }}
{{- $_ = set $pod.spec "priorityClassName" .Values.priorityClassName }}
{{- $_ = set $pod.spec "tolerations" (concat $pod.spec.tolerations .Values.tolerations) }}
{{- $_ = set $pod.spec "affinity" (include "muster.affinity" (list .Values $pod.spec.affinity) | fromJson) }}
{{- if .Values.podSecurityContext }}
  {{- $_ := set $pod.spec "securityContext" .Values.podSecurityContext }}
{{- else if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
  {{- /* OpenShift assigns a user from the namespace's range, and refuses any other. */}}
  {{- $_ := set $pod.spec "securityContext" (omit $pod.spec.securityContext "runAsUser" "runAsGroup") }}
{{- end }}
{{- range $key, $value := set (pick .Values "imagePullSecrets") "nodeSelector" (include "muster.strings" .Values.nodeSelector | fromJson) }}
  {{- if $value }}
    {{- $_ := set $pod.spec $key $value }}
  {{- end }}
{{- end }}

{{- $configMap := dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" (dict "name" "muster-config")
      "data" (dict "scheduler.yaml" $config) }}
{{- range list $configMap $deployment (.Files.Get "base/pdb.yaml" | fromYaml) }}
  {{- include "muster.object" (list $ . $.Release.Namespace) }}
{{- end }}
{{- if (.Values.forecast | default dict).enabled }}
  {{- include "muster.forecast" (list . $deployment) }}
{{- end }}
{{- if (.Values.view | default dict).enabled }}
  {{- include "muster.view" (list . $deployment) }}
{{- end }}
{{- end }}
