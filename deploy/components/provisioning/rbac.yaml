apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: muster-provisioning
rules:
- apiGroups: [""]
  resources: [podtemplates]
  verbs: [create, delete]
- apiGroups: [autoscaling.x-k8s.io]
  resources: [provisioningrequests]
  verbs: [create, delete, list, watch]
---
# For the static pod, the subject is the User system:kube-scheduler.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: muster-provisioning
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: muster-provisioning
subjects:
- kind: ServiceAccount
  name: muster
  namespace: kube-system
