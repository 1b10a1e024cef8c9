# The rules of ../base/rbac.yaml, because the built-in role system:kube-scheduler differs by version.
# Only the Lease and the API server's client CA are left to the built-in roles.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: muster-static-pod
rules:
# What it decides about, and the three things that it does to pods: bind, report, evict.
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, delete]
- apiGroups: [""]
  resources: [pods/binding]
  verbs: [create]
- apiGroups: [""]
  resources: [pods/status]
  verbs: [patch]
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
# Workloads from which gangs are inferred. Without a rule, their pods are scheduled one by one.
- apiGroups: [kubeflow.org]
  resources: [pytorchjobs, tfjobs, jaxjobs, xgboostjobs, paddlejobs, mpijobs]
  verbs: [get, list, watch]
- apiGroups: [jobset.x-k8s.io]
  resources: [jobsets]
  verbs: [get, list, watch]
- apiGroups: [leaderworkerset.x-k8s.io]
  resources: [leaderworkersets]
  verbs: [get, list, watch]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch]
- apiGroups: [ray.io]
  resources: [rayclusters]
  verbs: [get, list, watch]
- apiGroups: [sparkoperator.k8s.io]
  resources: [sparkapplications]
  verbs: [get, list, watch]
# Named by group objects.
- apiGroups: [scheduling.k8s.io]
  resources: [priorityclasses]
  verbs: [get, list, watch]
# They limit placeholders.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [get, list, watch]
# Where pods can go.
- apiGroups: [""]
  resources: [nodes, namespaces]
  verbs: [get, list, watch]
# Volumes: read, and bound to claims before the pod is.
- apiGroups: [""]
  resources: [persistentvolumes, persistentvolumeclaims]
  verbs: [get, list, watch, patch]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses, csinodes, csidrivers, csistoragecapacities, volumeattachments]
  verbs: [get, list, watch]
# Devices. Claims are created and deleted only for extended resources that a DeviceClass provides.
# They are updated only where a patch would change the bytes of driver parameters.
- apiGroups: [resource.k8s.io]
  resources: [deviceclasses, resourceslices, devicetaintrules]
  verbs: [get, list, watch]
- apiGroups: [resource.k8s.io]
  resources: [resourceclaims]
  verbs: [get, list, watch, patch, update, create, delete]
- apiGroups: [resource.k8s.io]
  resources: [resourceclaims/status, resourceclaims/binding]
  verbs: [patch, update]
# What selects pods, for spreading; budgets, for preemption.
- apiGroups: [""]
  resources: [services, replicationcontrollers]
  verbs: [get, list, watch]
- apiGroups: [apps]
  resources: [replicasets, statefulsets]
  verbs: [get, list, watch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch]
# Events that people read.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
# Who may read /metrics and /debug: asked of the API server.
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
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
