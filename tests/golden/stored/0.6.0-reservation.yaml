apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata:
    name: n0
    annotations: {}
    labels:
      kubernetes.io/hostname: n0
      model: "N"
    uid: node--n0
    resourceVersion: "1005"
    creationTimestamp: "2026-01-01T00:00:00Z"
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
    resourceVersion: "1006"
    creationTimestamp: "2026-01-01T00:00:01Z"
  status:
    allocatable:
      cpu: 64
      pods: 99
      nvidia.com/gpu: 8
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queues
    namespace: kube-system
    uid: configmap-kube-system-muster-queues
    resourceVersion: "1007"
    creationTimestamp: "2026-01-01T00:00:02Z"
  data:
    queues.yaml: '[{"name": "a", "namespaces": ["a"], "guarantee": {"nvidia.com/gpu": 8}}, {"name": "b", "namespaces": ["b"], "guarantee": {"nvidia.com/gpu": 8}}]'
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: old
    namespace: a
    uid: b5aa9da9-9f19-bccd-7305-0f3149f9a230
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1001"
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    parallelism: 2
    completions: 2
    template:
      metadata:
        annotations:
          simulate.muster/run-for: 14400s
        labels:
          scheduling.muster/user: u1
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: old-7bd4dcdd59
    namespace: a
    uid: ed377f1f-5ea5-7095-de6a-4cb17d46842f
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: old
      uid: b5aa9da9-9f19-bccd-7305-0f3149f9a230
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1008"
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: old
    podGroupTemplates:
    - name: old-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: old-7bd4dcdd59-old-pgt-0-784544fc6c
    namespace: a
    uid: 21b79c6c-5043-5dcd-1f96-0c8150cbc2f6
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: old
      uid: b5aa9da9-9f19-bccd-7305-0f3149f9a230
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: old-7bd4dcdd59
      uid: ed377f1f-5ea5-7095-de6a-4cb17d46842f
    resourceVersion: "1009"
    creationTimestamp: "2026-06-01T00:00:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: old-7bd4dcdd59
      templateName: old-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: young
    namespace: a
    uid: d414c634-ef59-8dca-2b70-aa9ebab044fd
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1014"
    creationTimestamp: "2026-06-01T00:30:00Z"
  spec:
    parallelism: 2
    completions: 2
    template:
      metadata:
        annotations:
          simulate.muster/run-for: 3600s
        labels:
          scheduling.muster/user: u1
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: young-7cd56d7f9
    namespace: a
    uid: 9e7838ec-b671-d38e-eab9-b20cf5a88538
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: young
      uid: d414c634-ef59-8dca-2b70-aa9ebab044fd
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1015"
    creationTimestamp: "2026-06-01T00:30:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: young
    podGroupTemplates:
    - name: young-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: young-7cd56d7f9-young-pgt-0-7cb646dc4b
    namespace: a
    uid: 3c4b7aab-0e6c-5990-6f4c-401094309969
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: young
      uid: d414c634-ef59-8dca-2b70-aa9ebab044fd
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: young-7cd56d7f9
      uid: 9e7838ec-b671-d38e-eab9-b20cf5a88538
    resourceVersion: "1016"
    creationTimestamp: "2026-06-01T00:30:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: young-7cd56d7f9
      templateName: young-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: v1
  kind: Pod
  metadata:
    name: young-sffpl
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: young
      uid: d414c634-ef59-8dca-2b70-aa9ebab044fd
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: u1
      batch.kubernetes.io/controller-uid: d414c634-ef59-8dca-2b70-aa9ebab044fd
      batch.kubernetes.io/job-name: young
      controller-uid: d414c634-ef59-8dca-2b70-aa9ebab044fd
      job-name: young
    annotations:
      simulate.muster/run-for: 3600s
    uid: pod-a-young-sffpl
    resourceVersion: "1019"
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
    activeDeadlineSeconds: 3601
    schedulingGroup:
      podGroupName: young-7cd56d7f9-young-pgt-0-7cb646dc4b
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:30:00Z"
      reason: Unschedulable
      message: "0/2 nodes are available: 2 Insufficient nvidia.com/gpu."
- apiVersion: v1
  kind: Pod
  metadata:
    name: young-gfkcj
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: young
      uid: d414c634-ef59-8dca-2b70-aa9ebab044fd
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: u1
      batch.kubernetes.io/controller-uid: d414c634-ef59-8dca-2b70-aa9ebab044fd
      batch.kubernetes.io/job-name: young
      controller-uid: d414c634-ef59-8dca-2b70-aa9ebab044fd
      job-name: young
    annotations:
      simulate.muster/run-for: 3600s
    uid: pod-a-young-gfkcj
    resourceVersion: "1032"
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
    activeDeadlineSeconds: 3601
    schedulingGroup:
      podGroupName: young-7cd56d7f9-young-pgt-0-7cb646dc4b
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:30:00Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (2) cannot be satisfied: 0 scheduled, 1 remaining; 0/2 nodes are available: 2 Insufficient nvidia.com/gpu.'
    - type: scheduling.muster/Reserved
      status: "False"
      lastTransitionTime: "2026-06-01T01:00:01Z"
      reason: Lapsed
      message: reservation given up; next not before 2026-06-01T01:25:01Z
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: owner
    namespace: b
    uid: efa9d0e6-bf08-7ae1-3f4d-355d9f6687a7
    resourceVersion: "1022"
    creationTimestamp: "2026-06-01T01:00:00Z"
  spec:
    parallelism: 1
    completions: 1
    template:
      metadata:
        annotations:
          simulate.muster/run-for: 7200s
        labels:
          scheduling.muster/user: u2
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: owner-58ddb84bff
    namespace: b
    uid: d033e2e1-0815-f4a2-60a2-6f0154d542f4
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: owner
      uid: efa9d0e6-bf08-7ae1-3f4d-355d9f6687a7
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1023"
    creationTimestamp: "2026-06-01T01:00:00Z"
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
    name: owner-58ddb84bff-owner-pgt-0-54d6d6d7f4
    namespace: b
    uid: d241facf-672f-dcdc-f890-fe3b338c86f0
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: owner
      uid: efa9d0e6-bf08-7ae1-3f4d-355d9f6687a7
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: owner-58ddb84bff
      uid: d033e2e1-0815-f4a2-60a2-6f0154d542f4
    resourceVersion: "1035"
    creationTimestamp: "2026-06-01T01:00:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: owner-58ddb84bff
      templateName: owner-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
  status:
    conditions:
    - type: PodGroupInitiallyScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T01:00:30Z"
      reason: Scheduled
      message: ""
- apiVersion: v1
  kind: Pod
  metadata:
    name: owner-tlwbt
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: owner
      uid: efa9d0e6-bf08-7ae1-3f4d-355d9f6687a7
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: u2
      batch.kubernetes.io/controller-uid: efa9d0e6-bf08-7ae1-3f4d-355d9f6687a7
      batch.kubernetes.io/job-name: owner
      controller-uid: efa9d0e6-bf08-7ae1-3f4d-355d9f6687a7
      job-name: owner
    annotations:
      simulate.muster/run-for: 7200s
    uid: pod-b-owner-tlwbt
    resourceVersion: "1034"
    generation: 1
    creationTimestamp: "2026-06-01T01:00:00Z"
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
    activeDeadlineSeconds: 7201
    schedulingGroup:
      podGroupName: owner-58ddb84bff-owner-pgt-0-54d6d6d7f4
    nodeName: n0
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T01:00:30Z"
    startTime: "2026-06-01T01:00:30Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: old-nwgpd
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: old
      uid: b5aa9da9-9f19-bccd-7305-0f3149f9a230
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: u1
      batch.kubernetes.io/controller-uid: b5aa9da9-9f19-bccd-7305-0f3149f9a230
      batch.kubernetes.io/job-name: old
      controller-uid: b5aa9da9-9f19-bccd-7305-0f3149f9a230
      job-name: old
    annotations:
      simulate.muster/run-for: 14400s
    uid: pod-a-old-nwgpd
    resourceVersion: "1038"
    generation: 1
    creationTimestamp: "2026-06-01T01:00:50Z"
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
    activeDeadlineSeconds: 14401
    schedulingGroup:
      podGroupName: old-7bd4dcdd59-old-pgt-0-784544fc6c
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T01:00:50Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (2) cannot be satisfied: 1 would fit, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor; 0/2 nodes are available: 2 Insufficient nvidia.com/gpu.'
- apiVersion: v1
  kind: Pod
  metadata:
    name: old-48szj
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: old
      uid: b5aa9da9-9f19-bccd-7305-0f3149f9a230
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: u1
      batch.kubernetes.io/controller-uid: b5aa9da9-9f19-bccd-7305-0f3149f9a230
      batch.kubernetes.io/job-name: old
      controller-uid: b5aa9da9-9f19-bccd-7305-0f3149f9a230
      job-name: old
    annotations:
      simulate.muster/run-for: 14400s
    uid: pod-a-old-48szj
    resourceVersion: "1047"
    generation: 1
    creationTimestamp: "2026-06-01T01:00:50Z"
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
    activeDeadlineSeconds: 14401
    schedulingGroup:
      podGroupName: old-7bd4dcdd59-old-pgt-0-784544fc6c
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T01:00:50Z"
      reason: Unschedulable
      message: "0/2 nodes are available: 2 Insufficient nvidia.com/gpu."
    - type: scheduling.muster/Reserved
      status: "True"
      lastTransitionTime: "2026-06-01T01:05:50Z"
      reason: Waiting
      message: estimated start 2026-06-01T06:15:01Z (declared run times); capacity for 0 of 2 pods is free; held until 2026-06-01T07:15:01Z at most [nodes n0 n1] [teammates may pass until 2026-06-01T03:00:31Z]
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: small
    namespace: a
    uid: dae3d200-c51c-da43-c832-5b646bf5661f
    resourceVersion: "1041"
    creationTimestamp: "2026-06-01T01:15:00Z"
  spec:
    parallelism: 1
    completions: 1
    template:
      metadata:
        annotations:
          simulate.muster/run-for: 18000s
        labels:
          scheduling.muster/user: u1
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: small-79884bcbf
    namespace: a
    uid: 465f308f-9f37-5d5b-5d1e-e3d2aa37d22c
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: small
      uid: dae3d200-c51c-da43-c832-5b646bf5661f
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1042"
    creationTimestamp: "2026-06-01T01:15:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: small
    podGroupTemplates:
    - name: small-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: small-79884bcbf-small-pgt-0-7f64887978
    namespace: a
    uid: f1e40366-8124-11de-0916-7e7abebebe75
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: small
      uid: dae3d200-c51c-da43-c832-5b646bf5661f
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: small-79884bcbf
      uid: 465f308f-9f37-5d5b-5d1e-e3d2aa37d22c
    resourceVersion: "1046"
    creationTimestamp: "2026-06-01T01:15:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: small-79884bcbf
      templateName: small-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
  status:
    conditions:
    - type: PodGroupInitiallyScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T01:15:00Z"
      reason: Scheduled
      message: ""
- apiVersion: v1
  kind: Pod
  metadata:
    name: small-ttbgg
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: small
      uid: dae3d200-c51c-da43-c832-5b646bf5661f
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: u1
      batch.kubernetes.io/controller-uid: dae3d200-c51c-da43-c832-5b646bf5661f
      batch.kubernetes.io/job-name: small
      controller-uid: dae3d200-c51c-da43-c832-5b646bf5661f
      job-name: small
    annotations:
      simulate.muster/run-for: 18000s
    uid: pod-a-small-ttbgg
    resourceVersion: "1045"
    generation: 1
    creationTimestamp: "2026-06-01T01:15:00Z"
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
    activeDeadlineSeconds: 18001
    schedulingGroup:
      podGroupName: small-79884bcbf-small-pgt-0-7f64887978
    nodeName: n1
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T01:15:00Z"
    startTime: "2026-06-01T01:15:00Z"
