{{- /* What everyone may see: the published answers, the accounts and the shared view. */}}
{{- define "muster.viewerRules" }}
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: {{ append (include "muster.answerNames" . | fromYamlArray) "muster-accounts" | toJson }}
  verbs: [get]
{{- if (.Values.view | default dict).enabled }}
# kubectl reads the pod first. It then connects with get for a WebSocket, or with create for SPDY.
- {apiGroups: [""], resources: [pods], resourceNames: [muster-view-0], verbs: [get]}
- {apiGroups: [""], resources: [pods/portforward], resourceNames: [muster-view-0], verbs: [get, create]}
{{- end }}
{{- end }}
{{- $reveals := "Shows the jobs, users and GPU hours of all namespaces, but no commands, environment variables, images or output of jobs. Bind it in kube-system and in muster's namespace." }}
{{- $metadata := dict "name" "muster-viewer" "annotations" (dict "kubernetes.io/description" $reveals) }}
{{- $rules := include "muster.viewerRules" . | fromYamlArray }}
{{- include "muster.object" (list . (dict "apiVersion" "rbac.authorization.k8s.io/v1" "kind" "ClusterRole" "metadata" $metadata "rules" $rules) "") }}
