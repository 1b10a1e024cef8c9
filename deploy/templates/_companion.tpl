{{/*
Prints, in JSON, a pod template for another command with the scheduler's image, settings and nodes.
Arguments: root, the scheduler's Deployment, the component's name, its values. Its account is muster-COMPONENT.
*/}}
{{- define "muster.companion" -}}
{{- $root := index . 0 }}
{{- $pod := deepCopy (index . 1).spec.template }}
{{- $name := print "muster-" (index . 2) }}
{{- $container := omit (first $pod.spec.containers) "env" "startupProbe" "readinessProbe" }}
{{- with $root.Values.extraEnv }}
  {{- $_ := set $container "env" . }}
{{- end }}
{{- $_ := set $container "resources" ((index . 3).resources | default $container.resources) }}

{{- /* Selectors for the scheduler's pods must not match this one. */}}
{{- $_ = mergeOverwrite $pod.metadata.labels (dict "app.kubernetes.io/name" $name "app.kubernetes.io/component" (index . 2)) }}
{{- $_ = set $pod "spec" (omit $pod.spec "priorityClassName" "terminationGracePeriodSeconds") }}
{{- $_ = unset $pod.spec.affinity "podAntiAffinity" }}
{{- $_ = set $pod.spec "containers" (list $container) }}
{{- $_ = set $pod.spec "serviceAccountName" $name }}
{{- toJson $pod }}
{{- end }}
