apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata:
    name: node-0
    labels:
      kubernetes.io/hostname: node-0
      kubernetes.io/os: linux
      kubernetes.io/arch: amd64
    uid: node--node-0
    resourceVersion: "1005"
    creationTimestamp: "2026-01-01T00:00:00Z"
  status:
    allocatable:
      nvidia.com/gpu: "8"
      pods: "110"
      ephemeral-storage: 1Ti
- apiVersion: v1
  kind: Node
  metadata:
    name: node-1
    labels:
      kubernetes.io/hostname: node-1
      kubernetes.io/os: linux
      kubernetes.io/arch: amd64
    uid: node--node-1
    resourceVersion: "1006"
    creationTimestamp: "2026-01-01T00:00:01Z"
  status:
    allocatable:
      nvidia.com/gpu: "8"
      pods: "110"
      ephemeral-storage: 1Ti
- apiVersion: v1
  kind: Node
  metadata:
    name: node-2
    labels:
      kubernetes.io/hostname: node-2
      kubernetes.io/os: linux
      kubernetes.io/arch: amd64
    uid: node--node-2
    resourceVersion: "1007"
    creationTimestamp: "2026-01-01T00:00:02Z"
  status:
    allocatable:
      nvidia.com/gpu: "8"
      pods: "110"
      ephemeral-storage: 1Ti
- apiVersion: v1
  kind: Node
  metadata:
    name: node-3
    labels:
      kubernetes.io/hostname: node-3
      kubernetes.io/os: linux
      kubernetes.io/arch: amd64
    uid: node--node-3
    resourceVersion: "1008"
    creationTimestamp: "2026-01-01T00:00:03Z"
  status:
    allocatable:
      nvidia.com/gpu: "8"
      pods: "110"
      ephemeral-storage: 1Ti
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queues
    namespace: muster-simulate
    uid: configmap-muster-simulate-muster-queues
    resourceVersion: "1009"
    creationTimestamp: "2026-01-01T00:00:04Z"
  data:
    queues.yaml: |
      - name: research
      - name: vision
        parent: research
        namespaces: [vision]
        guarantee: {nvidia.com/gpu: 16}
      - name: speech
        parent: research
        namespaces: [speech]
        guarantee: {nvidia.com/gpu: 16}
        limit: {nvidia.com/gpu: 16}
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: detect
    namespace: vision
    uid: cc423850-ab3a-17ec-6c4f-75ed52e112a2
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1001"
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    completions: 2
    parallelism: 2
    template:
      spec:
        schedulerName: muster
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: detect-67d658ccf
    namespace: vision
    uid: 8e4f5fe2-7deb-b57a-a6c8-9bc837dfb596
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: detect
      uid: cc423850-ab3a-17ec-6c4f-75ed52e112a2
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1010"
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: detect
    podGroupTemplates:
    - name: detect-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: detect-67d658ccf-detect-pgt-0-54b9554579
    namespace: vision
    uid: 3f897d75-57f4-7434-c406-daacbd7a4b7e
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: detect
      uid: cc423850-ab3a-17ec-6c4f-75ed52e112a2
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: detect-67d658ccf
      uid: 8e4f5fe2-7deb-b57a-a6c8-9bc837dfb596
    resourceVersion: "1011"
    creationTimestamp: "2026-06-01T00:00:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: detect-67d658ccf
      templateName: detect-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: v1
  kind: Pod
  metadata:
    name: detect-g265l
    namespace: vision
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: detect
      uid: cc423850-ab3a-17ec-6c4f-75ed52e112a2
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 2h
    labels:
      batch.kubernetes.io/controller-uid: cc423850-ab3a-17ec-6c4f-75ed52e112a2
      batch.kubernetes.io/job-name: detect
      controller-uid: cc423850-ab3a-17ec-6c4f-75ed52e112a2
      job-name: detect
    uid: pod-vision-detect-g265l
    resourceVersion: "1014"
    generation: 1
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    schedulerName: muster
    restartPolicy: Never
    containers:
    - name: worker
      image: example.com/trainer:1
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          nvidia.com/gpu: "8"
    schedulingGroup:
      podGroupName: detect-67d658ccf-detect-pgt-0-54b9554579
    nodeName: node-0
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    terminationGracePeriodSeconds: 30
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
    name: detect-bdb9v
    namespace: vision
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: detect
      uid: cc423850-ab3a-17ec-6c4f-75ed52e112a2
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 2h
    labels:
      batch.kubernetes.io/controller-uid: cc423850-ab3a-17ec-6c4f-75ed52e112a2
      batch.kubernetes.io/job-name: detect
      controller-uid: cc423850-ab3a-17ec-6c4f-75ed52e112a2
      job-name: detect
    uid: pod-vision-detect-bdb9v
    resourceVersion: "1015"
    generation: 1
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    schedulerName: muster
    restartPolicy: Never
    containers:
    - name: worker
      image: example.com/trainer:1
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          nvidia.com/gpu: "8"
    schedulingGroup:
      podGroupName: detect-67d658ccf-detect-pgt-0-54b9554579
    nodeName: node-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    terminationGracePeriodSeconds: 30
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
    name: segment
    namespace: vision
    uid: ad6e725b-939d-2f12-1fe3-dd6084e26a1c
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1016"
    creationTimestamp: "2026-06-01T00:01:00Z"
  spec:
    completions: 2
    parallelism: 2
    template:
      spec:
        schedulerName: muster
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: segment-768bf5b688
    namespace: vision
    uid: febad5cb-c235-4a3d-d777-5ce8dec4ddc0
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: segment
      uid: ad6e725b-939d-2f12-1fe3-dd6084e26a1c
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1017"
    creationTimestamp: "2026-06-01T00:01:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: segment
    podGroupTemplates:
    - name: segment-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: segment-768bf5b688-segment-pgt-0-76f4dfcb87
    namespace: vision
    uid: 50f7a67b-32e5-ef6e-f8a6-ff3d90bb8200
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: segment
      uid: ad6e725b-939d-2f12-1fe3-dd6084e26a1c
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: segment-768bf5b688
      uid: febad5cb-c235-4a3d-d777-5ce8dec4ddc0
    resourceVersion: "1018"
    creationTimestamp: "2026-06-01T00:01:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: segment-768bf5b688
      templateName: segment-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: transcribe
    namespace: speech
    uid: b5b4173d-8438-9eec-7335-af23fb40c896
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1023"
    creationTimestamp: "2026-06-01T00:10:00Z"
  spec:
    completions: 2
    parallelism: 2
    template:
      spec:
        schedulerName: muster
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: transcribe-7784d7c84b
    namespace: speech
    uid: 7b399f47-7634-a2c4-c601-25c22e45c66a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: transcribe
      uid: b5b4173d-8438-9eec-7335-af23fb40c896
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1024"
    creationTimestamp: "2026-06-01T00:10:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: transcribe
    podGroupTemplates:
    - name: transcribe-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: transcribe-7784d7c84b-transcribe-pgt-0-6698458787
    namespace: speech
    uid: 259b3f97-af31-b989-db22-d84bc8fbc1cf
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: transcribe
      uid: b5b4173d-8438-9eec-7335-af23fb40c896
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: transcribe-7784d7c84b
      uid: 7b399f47-7634-a2c4-c601-25c22e45c66a
    resourceVersion: "1025"
    creationTimestamp: "2026-06-01T00:10:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: transcribe-7784d7c84b
      templateName: transcribe-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: v1
  kind: Pod
  metadata:
    name: transcribe-84v6x
    namespace: speech
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: transcribe
      uid: b5b4173d-8438-9eec-7335-af23fb40c896
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 30m
    labels:
      batch.kubernetes.io/controller-uid: b5b4173d-8438-9eec-7335-af23fb40c896
      batch.kubernetes.io/job-name: transcribe
      controller-uid: b5b4173d-8438-9eec-7335-af23fb40c896
      job-name: transcribe
    uid: pod-speech-transcribe-84v6x
    resourceVersion: "1038"
    generation: 1
    creationTimestamp: "2026-06-01T00:10:00Z"
  spec:
    schedulerName: muster
    restartPolicy: Never
    containers:
    - name: worker
      image: example.com/trainer:1
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          nvidia.com/gpu: "8"
    schedulingGroup:
      podGroupName: transcribe-7784d7c84b-transcribe-pgt-0-6698458787
    nodeName: node-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    terminationGracePeriodSeconds: 30
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:10:30Z"
    startTime: "2026-06-01T00:10:30Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: transcribe-8crj9
    namespace: speech
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: transcribe
      uid: b5b4173d-8438-9eec-7335-af23fb40c896
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 30m
    labels:
      batch.kubernetes.io/controller-uid: b5b4173d-8438-9eec-7335-af23fb40c896
      batch.kubernetes.io/job-name: transcribe
      controller-uid: b5b4173d-8438-9eec-7335-af23fb40c896
      job-name: transcribe
    uid: pod-speech-transcribe-8crj9
    resourceVersion: "1039"
    generation: 1
    creationTimestamp: "2026-06-01T00:10:00Z"
  spec:
    schedulerName: muster
    restartPolicy: Never
    containers:
    - name: worker
      image: example.com/trainer:1
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          nvidia.com/gpu: "8"
    schedulingGroup:
      podGroupName: transcribe-7784d7c84b-transcribe-pgt-0-6698458787
    nodeName: node-3
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    terminationGracePeriodSeconds: 30
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:10:30Z"
    startTime: "2026-06-01T00:10:30Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: segment-w48xx
    namespace: vision
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: segment
      uid: ad6e725b-939d-2f12-1fe3-dd6084e26a1c
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 2h
    labels:
      batch.kubernetes.io/controller-uid: ad6e725b-939d-2f12-1fe3-dd6084e26a1c
      batch.kubernetes.io/job-name: segment
      controller-uid: ad6e725b-939d-2f12-1fe3-dd6084e26a1c
      job-name: segment
    uid: pod-vision-segment-w48xx
    resourceVersion: "1036"
    generation: 1
    creationTimestamp: "2026-06-01T00:10:20Z"
  spec:
    schedulerName: muster
    restartPolicy: Never
    containers:
    - name: worker
      image: example.com/trainer:1
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          nvidia.com/gpu: "8"
    schedulingGroup:
      podGroupName: segment-768bf5b688-segment-pgt-0-76f4dfcb87
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    terminationGracePeriodSeconds: 30
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:10:20Z"
      reason: Unschedulable
      message: "0/4 nodes are available: 4 Insufficient nvidia.com/gpu."
- apiVersion: v1
  kind: Pod
  metadata:
    name: segment-hdtvp
    namespace: vision
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: segment
      uid: ad6e725b-939d-2f12-1fe3-dd6084e26a1c
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 2h
    labels:
      batch.kubernetes.io/controller-uid: ad6e725b-939d-2f12-1fe3-dd6084e26a1c
      batch.kubernetes.io/job-name: segment
      controller-uid: ad6e725b-939d-2f12-1fe3-dd6084e26a1c
      job-name: segment
    uid: pod-vision-segment-hdtvp
    resourceVersion: "1047"
    generation: 1
    creationTimestamp: "2026-06-01T00:10:20Z"
  spec:
    schedulerName: muster
    restartPolicy: Never
    containers:
    - name: worker
      image: example.com/trainer:1
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          nvidia.com/gpu: "8"
    schedulingGroup:
      podGroupName: segment-768bf5b688-segment-pgt-0-76f4dfcb87
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    terminationGracePeriodSeconds: 30
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:10:20Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (2) cannot be satisfied: 0 scheduled, 1 remaining; 0/4 nodes are available: 4 Insufficient nvidia.com/gpu.'
    - type: scheduling.muster/Reserved
      status: "True"
      lastTransitionTime: "2026-06-01T00:15:20Z"
      reason: Waiting
      message: estimated start 2026-06-01T01:00:00Z (assumed run times); capacity for 0 of 2 pods is free; held until 2026-06-01T02:00:00Z at most [nodes node-0 node-1]
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: translate
    namespace: speech
    uid: 4df748dd-5ead-88d6-08ca-a67e6abe5f39
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1040"
    creationTimestamp: "2026-06-01T00:15:00Z"
  spec:
    completions: 2
    parallelism: 2
    template:
      spec:
        schedulerName: muster
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: translate-65898dd4c
    namespace: speech
    uid: 45977011-a7b9-0c61-6546-8f9b76a536a6
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: translate
      uid: 4df748dd-5ead-88d6-08ca-a67e6abe5f39
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1041"
    creationTimestamp: "2026-06-01T00:15:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: translate
    podGroupTemplates:
    - name: translate-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: translate-65898dd4c-translate-pgt-0-7c77b84bcb
    namespace: speech
    uid: d831222f-40ca-1199-af35-63ce06f31c48
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: translate
      uid: 4df748dd-5ead-88d6-08ca-a67e6abe5f39
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: translate-65898dd4c
      uid: 45977011-a7b9-0c61-6546-8f9b76a536a6
    resourceVersion: "1042"
    creationTimestamp: "2026-06-01T00:15:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: translate-65898dd4c
      templateName: translate-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: v1
  kind: Pod
  metadata:
    name: translate-85rxv
    namespace: speech
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: translate
      uid: 4df748dd-5ead-88d6-08ca-a67e6abe5f39
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 30m
    labels:
      batch.kubernetes.io/controller-uid: 4df748dd-5ead-88d6-08ca-a67e6abe5f39
      batch.kubernetes.io/job-name: translate
      controller-uid: 4df748dd-5ead-88d6-08ca-a67e6abe5f39
      job-name: translate
    uid: pod-speech-translate-85rxv
    resourceVersion: "1048"
    generation: 1
    creationTimestamp: "2026-06-01T00:15:00Z"
  spec:
    schedulerName: muster
    restartPolicy: Never
    containers:
    - name: worker
      image: example.com/trainer:1
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          nvidia.com/gpu: "8"
    schedulingGroup:
      podGroupName: translate-65898dd4c-translate-pgt-0-7c77b84bcb
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    terminationGracePeriodSeconds: 30
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:15:00Z"
      reason: NotReadyForScheduling
      message: 'queue "speech" would exceed its limit: nvidia.com/gpu requested 16, used 16, limit 16'
    - type: scheduling.muster/Reserved
      status: "False"
      lastTransitionTime: "2026-06-01T00:20:00Z"
      reason: UnderLimit
      message: '[room in speech, passable until 2026-06-01T01:10:30Z]'
- apiVersion: v1
  kind: Pod
  metadata:
    name: translate-grf5z
    namespace: speech
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: translate
      uid: 4df748dd-5ead-88d6-08ca-a67e6abe5f39
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 30m
    labels:
      batch.kubernetes.io/controller-uid: 4df748dd-5ead-88d6-08ca-a67e6abe5f39
      batch.kubernetes.io/job-name: translate
      controller-uid: 4df748dd-5ead-88d6-08ca-a67e6abe5f39
      job-name: translate
    uid: pod-speech-translate-grf5z
    resourceVersion: "1046"
    generation: 1
    creationTimestamp: "2026-06-01T00:15:00Z"
  spec:
    schedulerName: muster
    restartPolicy: Never
    containers:
    - name: worker
      image: example.com/trainer:1
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          nvidia.com/gpu: "8"
    schedulingGroup:
      podGroupName: translate-65898dd4c-translate-pgt-0-7c77b84bcb
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    terminationGracePeriodSeconds: 30
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:15:00Z"
      reason: NotReadyForScheduling
      message: 'queue "speech" would exceed its limit: nvidia.com/gpu requested 16, used 16, limit 16'
