apiVersion: v1
kind: List
items:
- apiVersion: scheduling.k8s.io/v1
  kind: PriorityClass
  metadata:
    name: high
    annotations: {}
    uid: priorityclass--high
    resourceVersion: "1002"
    creationTimestamp: "2026-01-01T00:00:00Z"
  value: 10
  preemptionPolicy: PreemptLowerPriority
- apiVersion: scheduling.k8s.io/v1
  kind: PriorityClass
  metadata:
    name: meek
    annotations: {}
    uid: priorityclass--meek
    resourceVersion: "1003"
    creationTimestamp: "2026-01-01T00:00:01Z"
  value: 10
  preemptionPolicy: Never
- apiVersion: v1
  kind: Node
  metadata:
    name: n0
    annotations: {}
    labels:
      kubernetes.io/hostname: n0
      model: "N"
    uid: node--n0
    resourceVersion: "1007"
    creationTimestamp: "2026-01-01T00:00:02Z"
  status:
    allocatable:
      cpu: 64
      pods: 99
      nvidia.com/gpu: 8
- apiVersion: v1
  kind: Node
  metadata:
    name: n1
    annotations: {}
    labels:
      kubernetes.io/hostname: n1
      model: "N"
    uid: node--n1
    resourceVersion: "1008"
    creationTimestamp: "2026-01-01T00:00:03Z"
  status:
    allocatable:
      cpu: 64
      pods: 99
      nvidia.com/gpu: 8
- apiVersion: v1
  kind: Node
  metadata:
    name: n2
    annotations: {}
    labels:
      kubernetes.io/hostname: n2
      model: "N"
    uid: node--n2
    resourceVersion: "1009"
    creationTimestamp: "2026-01-01T00:00:04Z"
  status:
    allocatable:
      cpu: 64
      pods: 99
      nvidia.com/gpu: 8
- apiVersion: v1
  kind: Node
  metadata:
    name: n3
    annotations: {}
    labels:
      kubernetes.io/hostname: n3
      model: "N"
    uid: node--n3
    resourceVersion: "1010"
    creationTimestamp: "2026-01-01T00:00:05Z"
  status:
    allocatable:
      cpu: 64
      pods: 99
      nvidia.com/gpu: 8
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queues
    annotations: {}
    namespace: kube-system
    uid: configmap-kube-system-muster-queues
    resourceVersion: "1011"
    creationTimestamp: "2026-01-01T00:00:06Z"
  data:
    queues.yaml: '[{"name": "a", "namespaces": ["a"], "guarantee": {"nvidia.com/gpu": 16}}, {"name": "b", "namespaces": ["b"], "guarantee": {"nvidia.com/gpu": 16}}]'
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: base
    namespace: a
    uid: d99712f9-d47d-4b1b-727b-7e25a7d1c73f
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1001"
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    parallelism: 2
    completions: 2
    backoffLimit: 999
    template:
      metadata:
        annotations:
          past/run-for: 10800s
        labels:
          scheduling.muster/user: ann
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: base-68fbcfddcf
    namespace: a
    uid: 2245b594-5bf3-1c4d-294b-69c667f5dcb0
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: base
      uid: d99712f9-d47d-4b1b-727b-7e25a7d1c73f
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1012"
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: base
    podGroupTemplates:
    - name: base-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: base-68fbcfddcf-base-pgt-0-6d8b7b4bc5
    namespace: a
    uid: 85f3d189-ee16-8d95-45a8-aa34f3847e01
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: base
      uid: d99712f9-d47d-4b1b-727b-7e25a7d1c73f
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: base-68fbcfddcf
      uid: 2245b594-5bf3-1c4d-294b-69c667f5dcb0
    resourceVersion: "1013"
    creationTimestamp: "2026-06-01T00:00:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: base-68fbcfddcf
      templateName: base-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: v1
  kind: Pod
  metadata:
    name: base-hr2ch
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: base
      uid: d99712f9-d47d-4b1b-727b-7e25a7d1c73f
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: ann
      batch.kubernetes.io/controller-uid: d99712f9-d47d-4b1b-727b-7e25a7d1c73f
      batch.kubernetes.io/job-name: base
      controller-uid: d99712f9-d47d-4b1b-727b-7e25a7d1c73f
      job-name: base
    annotations:
      past/run-for: 10800s
    uid: pod-a-base-hr2ch
    resourceVersion: "1016"
    generation: 1
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    containers:
    - name: c
      image: i
      resources:
        limits:
          cpu: 1
          nvidia.com/gpu: 8
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    schedulingGroup:
      podGroupName: base-68fbcfddcf-base-pgt-0-6d8b7b4bc5
    nodeName: n0
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:00:00Z"
    startTime: "2026-06-01T00:00:00Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: base-txkzh
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: base
      uid: d99712f9-d47d-4b1b-727b-7e25a7d1c73f
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: ann
      batch.kubernetes.io/controller-uid: d99712f9-d47d-4b1b-727b-7e25a7d1c73f
      batch.kubernetes.io/job-name: base
      controller-uid: d99712f9-d47d-4b1b-727b-7e25a7d1c73f
      job-name: base
    annotations:
      past/run-for: 10800s
    uid: pod-a-base-txkzh
    resourceVersion: "1017"
    generation: 1
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    containers:
    - name: c
      image: i
      resources:
        limits:
          cpu: 1
          nvidia.com/gpu: 8
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    schedulingGroup:
      podGroupName: base-68fbcfddcf-base-pgt-0-6d8b7b4bc5
    nodeName: n1
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:00:00Z"
    startTime: "2026-06-01T00:00:00Z"
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: extra
    namespace: a
    uid: e3430921-94fe-a06b-cc93-355b87647ef9
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1018"
    creationTimestamp: "2026-06-01T00:01:00Z"
  spec:
    parallelism: 2
    completions: 2
    backoffLimit: 999
    template:
      metadata:
        annotations:
          past/run-for: 7200s
        labels:
          scheduling.muster/user: bob
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: extra-7dc88d5774
    namespace: a
    uid: 7fed29e5-8660-99a4-0328-41e1eaa308e8
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: extra
      uid: e3430921-94fe-a06b-cc93-355b87647ef9
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1019"
    creationTimestamp: "2026-06-01T00:01:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: extra
    podGroupTemplates:
    - name: extra-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: extra-7dc88d5774-extra-pgt-0-7c4b84d896
    namespace: a
    uid: a24fb180-a756-631a-f3c6-f5691529043b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: extra
      uid: e3430921-94fe-a06b-cc93-355b87647ef9
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: extra-7dc88d5774
      uid: 7fed29e5-8660-99a4-0328-41e1eaa308e8
    resourceVersion: "1020"
    creationTimestamp: "2026-06-01T00:01:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: extra-7dc88d5774
      templateName: extra-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: owner
    namespace: b
    uid: 1c2bbeb3-efa1-adfb-5ff7-4fdf85bf6550
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1025"
    creationTimestamp: "2026-06-01T00:30:00Z"
  spec:
    parallelism: 2
    completions: 2
    backoffLimit: 999
    template:
      metadata:
        annotations:
          past/run-for: 3600s
        labels:
          scheduling.muster/user: cem
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: owner-7b9d8cf96d
    namespace: b
    uid: d7025b64-d2d8-2908-e576-93998f6b7832
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: owner
      uid: 1c2bbeb3-efa1-adfb-5ff7-4fdf85bf6550
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1026"
    creationTimestamp: "2026-06-01T00:30:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: owner
    podGroupTemplates:
    - name: owner-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: owner-7b9d8cf96d-owner-pgt-0-78fb88f867
    namespace: b
    uid: e13883b3-5a27-63ab-80dd-78429947ea06
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: owner
      uid: 1c2bbeb3-efa1-adfb-5ff7-4fdf85bf6550
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: owner-7b9d8cf96d
      uid: d7025b64-d2d8-2908-e576-93998f6b7832
    resourceVersion: "1027"
    creationTimestamp: "2026-06-01T00:30:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: owner-7b9d8cf96d
      templateName: owner-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: v1
  kind: Pod
  metadata:
    name: owner-tlwbt
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: owner
      uid: 1c2bbeb3-efa1-adfb-5ff7-4fdf85bf6550
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: cem
      batch.kubernetes.io/controller-uid: 1c2bbeb3-efa1-adfb-5ff7-4fdf85bf6550
      batch.kubernetes.io/job-name: owner
      controller-uid: 1c2bbeb3-efa1-adfb-5ff7-4fdf85bf6550
      job-name: owner
    annotations:
      past/run-for: 3600s
    uid: pod-b-owner-tlwbt
    resourceVersion: "1036"
    generation: 1
    creationTimestamp: "2026-06-01T00:30:00Z"
  spec:
    containers:
    - name: c
      image: i
      resources:
        limits:
          cpu: 1
          nvidia.com/gpu: 8
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    schedulingGroup:
      podGroupName: owner-7b9d8cf96d-owner-pgt-0-78fb88f867
    nodeName: n2
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:30:30Z"
    startTime: "2026-06-01T00:30:30Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: owner-v89gt
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: owner
      uid: 1c2bbeb3-efa1-adfb-5ff7-4fdf85bf6550
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: cem
      batch.kubernetes.io/controller-uid: 1c2bbeb3-efa1-adfb-5ff7-4fdf85bf6550
      batch.kubernetes.io/job-name: owner
      controller-uid: 1c2bbeb3-efa1-adfb-5ff7-4fdf85bf6550
      job-name: owner
    annotations:
      past/run-for: 3600s
    uid: pod-b-owner-v89gt
    resourceVersion: "1037"
    generation: 1
    creationTimestamp: "2026-06-01T00:30:00Z"
  spec:
    containers:
    - name: c
      image: i
      resources:
        limits:
          cpu: 1
          nvidia.com/gpu: 8
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    schedulingGroup:
      podGroupName: owner-7b9d8cf96d-owner-pgt-0-78fb88f867
    nodeName: n3
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:30:30Z"
    startTime: "2026-06-01T00:30:30Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: extra-4pr6s
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: extra
      uid: e3430921-94fe-a06b-cc93-355b87647ef9
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: bob
      batch.kubernetes.io/controller-uid: e3430921-94fe-a06b-cc93-355b87647ef9
      batch.kubernetes.io/job-name: extra
      controller-uid: e3430921-94fe-a06b-cc93-355b87647ef9
      job-name: extra
    annotations:
      past/run-for: 7200s
    uid: pod-a-extra-4pr6s
    resourceVersion: "1043"
    generation: 1
    creationTimestamp: "2026-06-01T00:30:30Z"
  spec:
    containers:
    - name: c
      image: i
      resources:
        limits:
          cpu: 1
          nvidia.com/gpu: 8
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    schedulingGroup:
      podGroupName: extra-7dc88d5774-extra-pgt-0-7c4b84d896
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:30:30Z"
      reason: Unschedulable
      message: "0/4 nodes are available: 4 Insufficient nvidia.com/gpu."
    - type: scheduling.muster/Reserved
      status: "True"
      lastTransitionTime: "2026-06-01T00:35:30Z"
      reason: Waiting
      message: estimated start 2026-06-01T01:30:30Z (assumed run times); capacity for 0 of 2 pods is free; held until 2026-06-01T02:00:00Z at most [nodes n2 n3]
- apiVersion: v1
  kind: Pod
  metadata:
    name: extra-tttc2
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: extra
      uid: e3430921-94fe-a06b-cc93-355b87647ef9
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: bob
      batch.kubernetes.io/controller-uid: e3430921-94fe-a06b-cc93-355b87647ef9
      batch.kubernetes.io/job-name: extra
      controller-uid: e3430921-94fe-a06b-cc93-355b87647ef9
      job-name: extra
    annotations:
      past/run-for: 7200s
    uid: pod-a-extra-tttc2
    resourceVersion: "1041"
    generation: 1
    creationTimestamp: "2026-06-01T00:30:30Z"
  spec:
    containers:
    - name: c
      image: i
      resources:
        limits:
          cpu: 1
          nvidia.com/gpu: 8
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    schedulingGroup:
      podGroupName: extra-7dc88d5774-extra-pgt-0-7c4b84d896
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:30:30Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (2) cannot be satisfied: 0 scheduled, 1 remaining; 0/4 nodes are available: 4 Insufficient nvidia.com/gpu.'
