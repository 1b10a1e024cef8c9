{{- /* What the commands read: all that the scheduler lists, and what explains a wait beyond that. */}}
{{- define "muster.readerExtras" }}
- {apiGroups: [""], resources: [events, limitranges]}
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [muster-installation, muster-queues, muster-queue-usage, muster-accounts, cluster-autoscaler-status]
- {apiGroups: [""], resources: [configmaps], resourceNames: {{ include "muster.answerNames" . }}}
- {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [muster]}
- {apiGroups: [apps], resources: [deployments, daemonsets]}
- {apiGroups: [batch], resources: [cronjobs]}
- {apiGroups: [node.k8s.io], resources: [runtimeclasses]}
- {apiGroups: [resource.k8s.io], resources: [resourceclaimtemplates]}
- {apiGroups: [scheduling.k8s.io], resources: [workloads]}
- {apiGroups: [autoscaling.x-k8s.io], resources: [provisioningrequests]}
- {apiGroups: [karpenter.sh], resources: [nodeclaims]}
- {apiGroups: [kueue.x-k8s.io], resources: [clusterqueues, localqueues, cohorts, resourceflavors, topologies]}
- {apiGroups: [scheduling.volcano.sh, scheduling.run.ai], resources: [queues]}
- {apiGroups: [batch.volcano.sh], resources: [jobs]}
- {apiGroups: [ray.io], resources: [rayjobs, rayservices]}
- {apiGroups: [trainer.kubeflow.org], resources: [trainjobs, trainingruntimes, clustertrainingruntimes]}
{{- end }}
{{- $rules := include "muster.readerExtras" . | fromYamlArray }}
{{- range (.Files.Get "base/rbac.yaml" | splitList "\n---" | first | fromYaml).rules }}
  {{- if has "list" .verbs }}
    {{- $rules = append $rules . }}
  {{- end }}
{{- end }}
{{- range $rules }}
  {{- $_ := set . "verbs" (list "get" "list" "watch") }}
{{- end }}
{{- $reveals := "Lets muster's commands read the whole cluster. Reveals the pods, workloads and Events of all namespaces, including commands and environment variables, but no Secrets or logs." }}
{{- $metadata := dict "name" "muster-reader" "annotations" (dict "kubernetes.io/description" $reveals) }}
{{- include "muster.object" (list . (dict "apiVersion" "rbac.authorization.k8s.io/v1" "kind" "ClusterRole" "metadata" $metadata "rules" $rules) "") }}
