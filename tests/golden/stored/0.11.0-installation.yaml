apiVersion: v1
data:
  adoptNamespaces: "false"
  dedicatedNodes: pool=gpu
  evictions: '["Reclaim"]'
  plugins: '{"postFilter":{"disabled":[{"name":"DefaultPreemption"}]}}'
  schedulerNames: muster
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/instance: muster
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: muster
    app.kubernetes.io/version: 0.11.0
  name: muster-installation
  namespace: kube-system
