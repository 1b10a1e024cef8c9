{{- /* base/deployment.yaml with the values applied, its configuration and its disruption budget. */}}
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
{{- $repository := required "set image.repository to where you pushed the image; see deploy/README.md" .Values.image.repository }}
{{- $_ = set $container "image" (printf "%s:%s" $repository (.Values.image.tag | default .Chart.AppVersion)) }}
{{- $_ = set $container "imagePullPolicy" .Values.image.pullPolicy }}
{{- $_ = set $container "resources" .Values.resources }}

{{- $_ = set $deployment.spec "replicas" .Values.replicas }}
{{- $_ = set $pod.metadata "annotations" (merge (dict "checksum/config" (sha256sum $config)) .Values.podAnnotations) }}
{{- $_ = set $pod.spec "priorityClassName" .Values.priorityClassName }}
{{- $_ = set $pod.spec "tolerations" (concat $pod.spec.tolerations .Values.tolerations) }}
{{- range $key, $value := pick .Values "affinity" "imagePullSecrets" "nodeSelector" }}
  {{- if $value }}
    {{- $_ := set $pod.spec $key $value }}
  {{- end }}
{{- end }}

{{- $configMap := dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" (dict "name" "muster-config")
      "data" (dict "scheduler.yaml" $config) }}
{{- range list $configMap $deployment (.Files.Get "base/pdb.yaml" | fromYaml) }}
  {{- include "muster.object" (list $ . $.Release.Namespace) }}
{{- end }}
