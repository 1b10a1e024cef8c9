apiVersion: v1
data:
  adoptNamespaces: "false"
  dedicatedNodes: ""
  featureGates: AuditWaitingJobs=false
  pluginConfig: '[{"args":{"reserveAfter":"6h"},"name":"GangScheduling"}]'
  schedulerConfig: '{"podMaxBackoffSeconds":77}'
  schedulerNames: muster
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/instance: muster
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: muster
    app.kubernetes.io/version: 0.12.0
  name: muster-installation
  namespace: kube-system
