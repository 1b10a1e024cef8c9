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
    resourceVersion: "1008"
    creationTimestamp: "2026-01-01T00:00:02Z"
  status:
    allocatable:
      cpu: 64
      pods: 99
      nvidia.com/gpu: 8
- apiVersion: v1
  kind: Node
  metadata:
    name: g0
    annotations: {}
    labels:
      kubernetes.io/hostname: g0
      model: G
    uid: node--g0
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
    name: x0
    annotations:
      past/refuse-pods: "3"
    labels:
      kubernetes.io/hostname: x0
      model: X
    uid: node--x0
    resourceVersion: "1009"
    creationTimestamp: "2026-01-01T00:00:04Z"
  status:
    allocatable:
      cpu: 64
      pods: 99
      nvidia.com/gpu: 8
- apiVersion: v1
  kind: Pod
  metadata:
    name: low-2
    annotations:
      past/run-for: 3600s
    namespace: a
    labels: {}
    uid: pod-a-low-2
    resourceVersion: "1055"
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
    nodeSelector:
      kubernetes.io/hostname: n0
    nodeName: n0
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:03:40Z"
    startTime: "2026-06-01T00:03:40Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: crash-300
    annotations:
      past/arrive-at: 300s
      past/run-for: 600s
    namespace: a
    labels: {}
    ownerReferences:
    - apiVersion: example.com/v1
      kind: Task
      name: crash
      uid: u300
    uid: pod-a-crash-300
    resourceVersion: "1058"
    generation: 1
    creationTimestamp: "2026-06-01T00:05:00Z"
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
    nodeSelector:
      kubernetes.io/hostname: n0
    priorityClassName: high
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 10
  status:
    phase: Pending
    conditions:
    - type: scheduling.muster/PreemptionSuspended
      status: "True"
      lastTransitionTime: "2026-06-01T00:05:00Z"
      reason: FailsAtStart
      message: nothing is evicted for this job from 2026-06-01T00:03:40Z until 2026-06-01T00:13:40Z
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:05:00Z"
      reason: Unschedulable
      message: "0/3 nodes are available: 1 Insufficient nvidia.com/gpu, 1 node(s) didn't match Pod's node affinity/selector, 1 node(s) were closed for refusing pods. preemption: not eligible because the job of pod crash-300 keeps failing right after its start."
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queues
    annotations: {}
    namespace: kube-system
    uid: configmap-kube-system-muster-queues
    resourceVersion: "1010"
    creationTimestamp: "2026-01-01T00:00:11Z"
  data:
    queues.yaml: '[{"name": "a", "namespaces": ["a"], "guarantee": {"nvidia.com/gpu": 16}}, {"name": "t", "namespaces": ["t"], "userLimit": {"nvidia.com/gpu": 4}}]'
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: first
    namespace: t
    uid: d01ebecc-6e52-3df6-1bb0-34157c00d431
    resourceVersion: "1001"
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    parallelism: 1
    completions: 1
    backoffLimit: 999
    template:
      metadata:
        annotations:
          past/run-for: 3600s
        labels:
          scheduling.muster/user: u1
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: first-56cd6bbbff
    namespace: t
    uid: 79ad8b03-77f0-ab1a-2569-5fdc2e93e9df
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: first
      uid: d01ebecc-6e52-3df6-1bb0-34157c00d431
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1014"
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: first
    podGroupTemplates:
    - name: first-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: first-56cd6bbbff-first-pgt-0-f67c6fdf
    namespace: t
    uid: 32318b4b-b1c4-048a-ed04-2dc7ffe9b9d2
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: first
      uid: d01ebecc-6e52-3df6-1bb0-34157c00d431
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: first-56cd6bbbff
      uid: 79ad8b03-77f0-ab1a-2569-5fdc2e93e9df
    resourceVersion: "1021"
    creationTimestamp: "2026-06-01T00:00:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: first-56cd6bbbff
      templateName: first-pgt-0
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
      lastTransitionTime: "2026-06-01T00:00:00Z"
      reason: Scheduled
      message: ""
- apiVersion: v1
  kind: Pod
  metadata:
    name: first-zvmgx
    namespace: t
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: first
      uid: d01ebecc-6e52-3df6-1bb0-34157c00d431
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: u1
      batch.kubernetes.io/controller-uid: d01ebecc-6e52-3df6-1bb0-34157c00d431
      batch.kubernetes.io/job-name: first
      controller-uid: d01ebecc-6e52-3df6-1bb0-34157c00d431
      job-name: first
    annotations:
      past/run-for: 3600s
    uid: pod-t-first-zvmgx
    resourceVersion: "1020"
    generation: 1
    creationTimestamp: "2026-06-01T00:00:00Z"
  spec:
    containers:
    - name: c
      image: i
      resources:
        limits:
          cpu: 1
          nvidia.com/gpu: 4
        requests:
          cpu: "1"
          nvidia.com/gpu: "4"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    nodeSelector:
      kubernetes.io/hostname: g0
    activeDeadlineSeconds: 3660
    schedulingGroup:
      podGroupName: first-56cd6bbbff-first-pgt-0-f67c6fdf
    nodeName: g0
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
    name: second
    namespace: t
    uid: 65f07dc4-d1f2-1566-320e-303daf48299b
    resourceVersion: "1022"
    creationTimestamp: "2026-06-01T00:00:10Z"
  spec:
    parallelism: 1
    completions: 1
    backoffLimit: 999
    template:
      metadata:
        annotations:
          past/run-for: 3600s
        labels:
          scheduling.muster/user: u1
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: second-584f685dc6
    namespace: t
    uid: 6c14d2b7-6119-3d8c-8b2e-272a4ac8d822
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: second
      uid: 65f07dc4-d1f2-1566-320e-303daf48299b
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1023"
    creationTimestamp: "2026-06-01T00:00:10Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: second
    podGroupTemplates:
    - name: second-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: second-584f685dc6-second-pgt-0-85469cf858
    namespace: t
    uid: b4ad2547-dc5f-5295-03cc-809f96b73247
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: second
      uid: 65f07dc4-d1f2-1566-320e-303daf48299b
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: second-584f685dc6
      uid: 6c14d2b7-6119-3d8c-8b2e-272a4ac8d822
    resourceVersion: "1027"
    creationTimestamp: "2026-06-01T00:00:10Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: second-584f685dc6
      templateName: second-pgt-0
    schedulingPolicy:
      basic: {}
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    disruptionMode:
      single: {}
  status:
    conditions:
    - type: PodGroupInitiallyScheduled
      status: "False"
      lastTransitionTime: "2026-06-01T00:00:10Z"
      reason: Unschedulable
      message: 'queue "t" caps user "u1": nvidia.com/gpu requested 4, used 4, userLimit 4'
- apiVersion: v1
  kind: Pod
  metadata:
    name: second-b677z
    namespace: t
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: second
      uid: 65f07dc4-d1f2-1566-320e-303daf48299b
      controller: true
      blockOwnerDeletion: true
    labels:
      scheduling.muster/user: u1
      batch.kubernetes.io/controller-uid: 65f07dc4-d1f2-1566-320e-303daf48299b
      batch.kubernetes.io/job-name: second
      controller-uid: 65f07dc4-d1f2-1566-320e-303daf48299b
      job-name: second
    annotations:
      past/run-for: 3600s
    uid: pod-t-second-b677z
    resourceVersion: "1026"
    generation: 1
    creationTimestamp: "2026-06-01T00:00:10Z"
  spec:
    containers:
    - name: c
      image: i
      resources:
        limits:
          cpu: 1
          nvidia.com/gpu: 4
        requests:
          cpu: "1"
          nvidia.com/gpu: "4"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    nodeSelector:
      kubernetes.io/hostname: g0
    activeDeadlineSeconds: 3660
    schedulingGroup:
      podGroupName: second-584f685dc6-second-pgt-0-85469cf858
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:00:10Z"
      reason: NotReadyForScheduling
      message: 'queue "t" caps user "u1": nvidia.com/gpu requested 4, used 4, userLimit 4'
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: refused
    namespace: a
    uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
    resourceVersion: "1028"
    creationTimestamp: "2026-06-01T00:01:00Z"
  spec:
    parallelism: 1
    completions: 1
    backoffLimit: 999
    template:
      metadata:
        annotations:
          past/run-for: 3600s
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: refused-ddc68d5f6
    namespace: a
    uid: 4574e9c6-bd20-7e1e-4962-52172cc7a26f
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: refused
      uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1029"
    creationTimestamp: "2026-06-01T00:01:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: refused
    podGroupTemplates:
    - name: refused-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: refused-ddc68d5f6-refused-pgt-0-6bcf9bb74f
    namespace: a
    uid: f5a63900-202f-6ae6-64ef-8c6c94902b58
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: refused
      uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: refused-ddc68d5f6
      uid: 4574e9c6-bd20-7e1e-4962-52172cc7a26f
    resourceVersion: "1033"
    creationTimestamp: "2026-06-01T00:01:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: refused-ddc68d5f6
      templateName: refused-pgt-0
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
      lastTransitionTime: "2026-06-01T00:01:00Z"
      reason: Scheduled
      message: ""
- apiVersion: v1
  kind: Pod
  metadata:
    name: refused-qmbhc
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: refused
      uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 3600s
    labels:
      batch.kubernetes.io/controller-uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      batch.kubernetes.io/job-name: refused
      controller-uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      job-name: refused
    uid: pod-a-refused-qmbhc
    resourceVersion: "1034"
    generation: 1
    creationTimestamp: "2026-06-01T00:01:00Z"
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
    nodeSelector:
      kubernetes.io/hostname: x0
    schedulingGroup:
      podGroupName: refused-ddc68d5f6-refused-pgt-0-6bcf9bb74f
    nodeName: x0
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Failed
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:01:00Z"
    startTime: "2026-06-01T00:01:00Z"
    reason: UnexpectedAdmissionError
- apiVersion: v1
  kind: Pod
  metadata:
    name: refused-dxstf
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: refused
      uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 3600s
    labels:
      batch.kubernetes.io/controller-uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      batch.kubernetes.io/job-name: refused
      controller-uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      job-name: refused
    uid: pod-a-refused-dxstf
    resourceVersion: "1037"
    generation: 1
    creationTimestamp: "2026-06-01T00:01:10Z"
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
    nodeSelector:
      kubernetes.io/hostname: x0
    schedulingGroup:
      podGroupName: refused-ddc68d5f6-refused-pgt-0-6bcf9bb74f
    nodeName: x0
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Failed
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:01:10Z"
    startTime: "2026-06-01T00:01:10Z"
    reason: UnexpectedAdmissionError
- apiVersion: v1
  kind: Pod
  metadata:
    name: refused-c5nl6
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: refused
      uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 3600s
    labels:
      batch.kubernetes.io/controller-uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      batch.kubernetes.io/job-name: refused
      controller-uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      job-name: refused
    uid: pod-a-refused-c5nl6
    resourceVersion: "1041"
    generation: 1
    creationTimestamp: "2026-06-01T00:01:30Z"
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
    nodeSelector:
      kubernetes.io/hostname: x0
    schedulingGroup:
      podGroupName: refused-ddc68d5f6-refused-pgt-0-6bcf9bb74f
    nodeName: x0
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Failed
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:01:30Z"
    - type: scheduling.muster/NodeClosed
      status: "True"
      lastTransitionTime: "2026-06-01T00:01:30Z"
      reason: RefusesAccelerators
      message: the node keeps refusing pods, and gets none from 2026-06-01T00:01:30Z until 2026-06-01T00:31:30Z
    startTime: "2026-06-01T00:01:30Z"
    reason: UnexpectedAdmissionError
- apiVersion: v1
  kind: Pod
  metadata:
    name: refused-d9ldp
    namespace: a
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: refused
      uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 3600s
    labels:
      batch.kubernetes.io/controller-uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      batch.kubernetes.io/job-name: refused
      controller-uid: 9dfab83a-539b-a97e-be37-aaab2e7af519
      job-name: refused
    uid: pod-a-refused-d9ldp
    resourceVersion: "1049"
    generation: 1
    creationTimestamp: "2026-06-01T00:02:10Z"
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
    nodeSelector:
      kubernetes.io/hostname: x0
    schedulingGroup:
      podGroupName: refused-ddc68d5f6-refused-pgt-0-6bcf9bb74f
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:02:10Z"
      reason: Unschedulable
      message: "0/3 nodes are available: 1 node(s) were closed for refusing pods, 2 node(s) didn't match Pod's node affinity/selector."
