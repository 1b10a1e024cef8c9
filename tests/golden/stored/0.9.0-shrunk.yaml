apiVersion: v1
kind: List
items:
- apiVersion: scheduling.k8s.io/v1
  kind: PriorityClass
  metadata:
    name: high
    annotations: {}
    uid: priorityclass--high
    resourceVersion: "1001"
    creationTimestamp: "2026-01-01T00:00:00Z"
  value: 10
  preemptionPolicy: PreemptLowerPriority
- apiVersion: scheduling.k8s.io/v1
  kind: PriorityClass
  metadata:
    name: meek
    annotations: {}
    uid: priorityclass--meek
    resourceVersion: "1002"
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
    resourceVersion: "1006"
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
    resourceVersion: "1007"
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
    resourceVersion: "1008"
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
    resourceVersion: "1009"
    creationTimestamp: "2026-01-01T00:00:05Z"
  status:
    allocatable:
      cpu: 64
      pods: 99
      nvidia.com/gpu: 8
- apiVersion: v1
  kind: Pod
  metadata:
    name: grow-0
    annotations:
      past/run-for: 10800s
    namespace: a
    labels:
      pod-group.scheduling.sigs.k8s.io/name: grow
      pod-group.scheduling.sigs.k8s.io/min-available: "2"
    uid: pod-a-grow-0
    resourceVersion: "1015"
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
    terminationGracePeriodSeconds: 0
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
    name: grow-1
    annotations:
      past/run-for: 10800s
    namespace: a
    labels:
      pod-group.scheduling.sigs.k8s.io/name: grow
      pod-group.scheduling.sigs.k8s.io/min-available: "2"
    uid: pod-a-grow-1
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
    terminationGracePeriodSeconds: 0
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
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queues
    annotations: {}
    namespace: kube-system
    uid: configmap-kube-system-muster-queues
    resourceVersion: "1010"
    creationTimestamp: "2026-01-01T00:00:10Z"
  data:
    queues.yaml: '[{"name": "a", "namespaces": ["a"], "guarantee": {"nvidia.com/gpu": 16}}, {"name": "b", "namespaces": ["b"], "guarantee": {"nvidia.com/gpu": 16}}]'
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: fit
    namespace: b
    uid: 2b48befe-7015-3e0d-7930-996ea2fe637f
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1019"
    creationTimestamp: "2026-06-01T00:30:00Z"
  spec:
    parallelism: 2
    completions: 2
    backoffLimit: 999
    template:
      metadata:
        annotations:
          past/run-for: 1800s
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: fit-96f44d9c8
    namespace: b
    uid: 1cc21301-866e-ab46-e9ae-0d3bbfe7fc8a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: fit
      uid: 2b48befe-7015-3e0d-7930-996ea2fe637f
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1020"
    creationTimestamp: "2026-06-01T00:30:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: fit
    podGroupTemplates:
    - name: fit-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: fit-96f44d9c8-fit-pgt-0-7856bf9694
    namespace: b
    uid: 936f175c-a52c-5ffb-4594-4eced66808c1
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: fit
      uid: 2b48befe-7015-3e0d-7930-996ea2fe637f
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: fit-96f44d9c8
      uid: 1cc21301-866e-ab46-e9ae-0d3bbfe7fc8a
    resourceVersion: "1021"
    creationTimestamp: "2026-06-01T00:30:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: fit-96f44d9c8
      templateName: fit-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: v1
  kind: Pod
  metadata:
    name: fit-nln5z
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: fit
      uid: 2b48befe-7015-3e0d-7930-996ea2fe637f
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 1800s
    labels:
      batch.kubernetes.io/controller-uid: 2b48befe-7015-3e0d-7930-996ea2fe637f
      batch.kubernetes.io/job-name: fit
      controller-uid: 2b48befe-7015-3e0d-7930-996ea2fe637f
      job-name: fit
    uid: pod-b-fit-nln5z
    resourceVersion: "1028"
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
    activeDeadlineSeconds: 1800
    schedulingGroup:
      podGroupName: fit-96f44d9c8-fit-pgt-0-7856bf9694
    nodeName: n2
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:30:01Z"
    startTime: "2026-06-01T00:30:01Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: fit-np9hk
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: fit
      uid: 2b48befe-7015-3e0d-7930-996ea2fe637f
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 1800s
    labels:
      batch.kubernetes.io/controller-uid: 2b48befe-7015-3e0d-7930-996ea2fe637f
      batch.kubernetes.io/job-name: fit
      controller-uid: 2b48befe-7015-3e0d-7930-996ea2fe637f
      job-name: fit
    uid: pod-b-fit-np9hk
    resourceVersion: "1029"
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
    activeDeadlineSeconds: 1800
    schedulingGroup:
      podGroupName: fit-96f44d9c8-fit-pgt-0-7856bf9694
    nodeName: n3
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:30:01Z"
    startTime: "2026-06-01T00:30:01Z"
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: big
    namespace: b
    uid: c389db9a-142f-9b59-6b49-739ca065ba6b
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1030"
    creationTimestamp: "2026-06-01T00:40:00Z"
  spec:
    parallelism: 4
    completions: 4
    backoffLimit: 999
    template:
      metadata:
        annotations:
          past/run-for: 600s
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: big-7ccc7985db
    namespace: b
    uid: 7f4dc3ac-8384-e144-efb6-7cb76c200fc1
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: big
      uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1031"
    creationTimestamp: "2026-06-01T00:40:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: big
    podGroupTemplates:
    - name: big-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: big-7ccc7985db-big-pgt-0-6546457bdb
    namespace: b
    uid: 80133c72-1a69-f663-8c9d-8daf3b5bc564
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: big
      uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: big-7ccc7985db
      uid: 7f4dc3ac-8384-e144-efb6-7cb76c200fc1
    resourceVersion: "1032"
    creationTimestamp: "2026-06-01T00:40:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: big-7ccc7985db
      templateName: big-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
- apiVersion: v1
  kind: Pod
  metadata:
    name: big-r586k
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: big
      uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 600s
    labels:
      batch.kubernetes.io/controller-uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      batch.kubernetes.io/job-name: big
      controller-uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      job-name: big
    uid: pod-b-big-r586k
    resourceVersion: "1037"
    generation: 1
    creationTimestamp: "2026-06-01T00:40:00Z"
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
      podGroupName: big-7ccc7985db-big-pgt-0-6546457bdb
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:40:00Z"
      reason: Unschedulable
      message: "0/4 nodes are available: 4 Insufficient nvidia.com/gpu."
- apiVersion: v1
  kind: Pod
  metadata:
    name: big-qqr2m
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: big
      uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 600s
    labels:
      batch.kubernetes.io/controller-uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      batch.kubernetes.io/job-name: big
      controller-uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      job-name: big
    uid: pod-b-big-qqr2m
    resourceVersion: "1038"
    generation: 1
    creationTimestamp: "2026-06-01T00:40:00Z"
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
      podGroupName: big-7ccc7985db-big-pgt-0-6546457bdb
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:40:00Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (4) cannot be satisfied: 0 scheduled, 3 remaining; 0/4 nodes are available: 4 Insufficient nvidia.com/gpu.'
- apiVersion: v1
  kind: Pod
  metadata:
    name: big-dsfkb
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: big
      uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 600s
    labels:
      batch.kubernetes.io/controller-uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      batch.kubernetes.io/job-name: big
      controller-uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      job-name: big
    uid: pod-b-big-dsfkb
    resourceVersion: "1041"
    generation: 1
    creationTimestamp: "2026-06-01T00:40:00Z"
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
      podGroupName: big-7ccc7985db-big-pgt-0-6546457bdb
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:40:00Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (4) cannot be satisfied: 0 scheduled, 3 remaining; 0/4 nodes are available: 4 Insufficient nvidia.com/gpu.'
    - type: scheduling.muster/Reserved
      status: "True"
      lastTransitionTime: "2026-06-01T00:45:00Z"
      reason: Waiting
      message: estimated start 2026-06-01T01:00:01Z (assumed run times); capacity for 0 of 4 pods is free; held until 2026-06-01T02:00:01Z at most [nodes n0 n1 n2 n3]
- apiVersion: v1
  kind: Pod
  metadata:
    name: big-xx4bl
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: big
      uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 600s
    labels:
      batch.kubernetes.io/controller-uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      batch.kubernetes.io/job-name: big
      controller-uid: c389db9a-142f-9b59-6b49-739ca065ba6b
      job-name: big
    uid: pod-b-big-xx4bl
    resourceVersion: "1040"
    generation: 1
    creationTimestamp: "2026-06-01T00:40:00Z"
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
      podGroupName: big-7ccc7985db-big-pgt-0-6546457bdb
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:40:00Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (4) cannot be satisfied: 0 scheduled, 3 remaining; 0/4 nodes are available: 4 Insufficient nvidia.com/gpu.'
