# kube-scheduler's own role (system:kube-scheduler, system:volume-scheduler) has all but this: it knows
# PodGroups only where the API server's gate was on when it was made.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: muster-static-pod
rules:
- apiGroups: [scheduling.k8s.io]
  resources: [podgroups, compositepodgroups]
  verbs: [get, list, watch]
- apiGroups: [scheduling.k8s.io]
  resources: [podgroups/status, compositepodgroups/status]
  verbs: [patch]
# Gangs of other systems. A rule for an API group that is not installed has no effect.
- apiGroups: [scheduling.x-k8s.io, scheduling.run.ai, scheduling.sigs.k8s.io]
  resources: [podgroups]
  verbs: [get, list, watch]
# Patched only by a profile named volcano. This CRD has no status subresource.
- apiGroups: [scheduling.volcano.sh]
  resources: [podgroups]
  verbs: [get, list, watch, patch]
- apiGroups: [topology.volcano.sh]
  resources: [hypernodes]
  verbs: [get, list, watch]
- apiGroups: [scheduling.koordinator.sh]
  resources: [clusternetworktopologies]
  verbs: [get, list, watch]
# Read only with kueueWorkloads.
- apiGroups: [kueue.x-k8s.io]
  resources: [workloads]
  verbs: [get, list, watch]
- apiGroups: [scheduler.grove.io]
  resources: [podgangs]
  verbs: [get, list, watch]
- apiGroups: [scheduling.k8s.io]
  resources: [priorityclasses]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: muster-static-pod
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: muster-static-pod
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: system:kube-scheduler
