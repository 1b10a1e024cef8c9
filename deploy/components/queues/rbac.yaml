# In the namespace of the Lease. A server-side apply creates by name, so `create` is limited too.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: muster-queues
  namespace: kube-system
rules:
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [muster-queues]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [muster-queue-usage]
  verbs: [get, list, watch, create, patch]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [muster-accounts]
  verbs: [get, create, patch]
---
# For the static pod, the subject of both bindings is the User system:kube-scheduler.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: muster-queues
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: muster-queues
subjects:
- kind: ServiceAccount
  name: muster
  namespace: kube-system
---
# Only for the sources Volcano and KAI; the second rule only for Volcano.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: muster-queues
rules:
- apiGroups: [scheduling.volcano.sh, scheduling.run.ai]
  resources: [queues]
  verbs: [get, list, watch]
- apiGroups: [scheduling.volcano.sh]
  resources: [queues/status]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: muster-queues
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: muster-queues
subjects:
- kind: ServiceAccount
  name: muster
  namespace: kube-system
