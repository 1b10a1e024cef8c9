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
    name: train-0
    annotations:
      past/run-for: 39600s
    namespace: a
    labels:
      pod-group.scheduling.sigs.k8s.io/name: train
      pod-group.scheduling.sigs.k8s.io/min-available: "2"
    uid: pod-a-train-0
    resourceVersion: "1026"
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
    activeDeadlineSeconds: 39600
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
    - type: scheduling.muster/Restarting
      status: "False"
      lastTransitionTime: "2026-06-01T01:02:00Z"
      reason: Ended
    - type: scheduling.muster/Healthy
      status: "False"
      lastTransitionTime: "2026-06-01T01:00:30Z"
      reason: Broken
      message: 1 of 2 required members are live [lost cpu=4000 nvidia.com/gpu=8 seconds=39600]
    startTime: "2026-06-01T00:00:00Z"
- apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata:
    name: shared
    annotations: {}
    uid: storageclass--shared
    resourceVersion: "1010"
    creationTimestamp: "2026-01-01T00:00:08Z"
  provisioner: files.example.com
  volumeBindingMode: WaitForFirstConsumer
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: data
    annotations:
      volume.kubernetes.io/selected-node: n2
      scheduling.muster/volume-ordered: "2026-06-01T01:20:00Z n2"
      pv.kubernetes.io/bind-completed: "yes"
    namespace: b
    uid: persistentvolumeclaim-b-data
    resourceVersion: "1035"
    creationTimestamp: "2026-01-01T00:00:09Z"
  spec:
    accessModes:
    - ReadWriteMany
    storageClassName: shared
    resources:
      requests:
        storage: 1Ti
    volumeName: pvc-persistentvolumeclaim-b-data
  status:
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    name: pvc-persistentvolumeclaim-b-data
    uid: pv-persistentvolumeclaim-b-data
    resourceVersion: "1034"
  spec:
    capacity:
      storage: 1Ti
    csi:
      driver: files.example.com
      volumeHandle: persistentvolumeclaim-b-data
    accessModes:
    - ReadWriteMany
    volumeMode: Filesystem
    claimRef:
      namespace: b
      name: data
      uid: persistentvolumeclaim-b-data
    storageClassName: shared
  status:
    phase: Bound
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queues
    annotations: {}
    namespace: kube-system
    uid: configmap-kube-system-muster-queues
    resourceVersion: "1012"
    creationTimestamp: "2026-01-01T00:00:10Z"
  data:
    queues.yaml: '[{"name": "a", "namespaces": ["a"], "guarantee": {"nvidia.com/gpu": 16}}, {"name": "b", "namespaces": ["b"], "guarantee": {"nvidia.com/gpu": 16}}]'
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: short
    namespace: b
    uid: 4636a065-2571-0ebb-cc13-80d101c5e980
    resourceVersion: "1017"
    creationTimestamp: "2026-06-01T00:10:00Z"
  spec:
    parallelism: 1
    completions: 1
    backoffLimit: 999
    template:
      metadata:
        annotations:
          past/run-for: 600s
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: short-5f589f7df6
    namespace: b
    uid: ad2b2a0f-a462-a8ac-7098-954a76f55cd6
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: short
      uid: 4636a065-2571-0ebb-cc13-80d101c5e980
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1018"
    creationTimestamp: "2026-06-01T00:10:00Z"
  spec:
    controllerRef:
      apiGroup: batch
      kind: Job
      name: short
    podGroupTemplates:
    - name: short-pgt-0
      schedulingPolicy:
        basic: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: short-5f589f7df6-short-pgt-0-769b55c65f
    namespace: b
    uid: 9564a50e-3bd5-7de6-26d0-52bae36826e6
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: short
      uid: 4636a065-2571-0ebb-cc13-80d101c5e980
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: short-5f589f7df6
      uid: ad2b2a0f-a462-a8ac-7098-954a76f55cd6
    resourceVersion: "1022"
    creationTimestamp: "2026-06-01T00:10:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: short-5f589f7df6
      templateName: short-pgt-0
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
      lastTransitionTime: "2026-06-01T00:10:00Z"
      reason: Scheduled
      message: ""
- apiVersion: v1
  kind: Pod
  metadata:
    name: short-jlnl2
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: short
      uid: 4636a065-2571-0ebb-cc13-80d101c5e980
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 600s
    labels:
      batch.kubernetes.io/controller-uid: 4636a065-2571-0ebb-cc13-80d101c5e980
      batch.kubernetes.io/job-name: short
      controller-uid: 4636a065-2571-0ebb-cc13-80d101c5e980
      job-name: short
    uid: pod-b-short-jlnl2
    resourceVersion: "1023"
    generation: 1
    creationTimestamp: "2026-06-01T00:10:00Z"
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
    activeDeadlineSeconds: 600
    schedulingGroup:
      podGroupName: short-5f589f7df6-short-pgt-0-769b55c65f
    nodeName: n2
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Succeeded
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:10:00Z"
    startTime: "2026-06-01T00:10:00Z"
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: fit
    namespace: b
    uid: c63620f0-d052-134b-8d37-6a557f683bab
    annotations:
      scheduling.muster/gang: "true"
    resourceVersion: "1027"
    creationTimestamp: "2026-06-01T01:20:00Z"
  spec:
    parallelism: 2
    completions: 2
    backoffLimit: 999
    template:
      metadata:
        annotations:
          past/run-for: 3600s
      spec: {}
- apiVersion: scheduling.k8s.io/v1beta1
  kind: Workload
  metadata:
    name: fit-749c45578d
    namespace: b
    uid: 90d415c6-2f8a-8d11-2894-4d6b0f40c740
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: fit
      uid: c63620f0-d052-134b-8d37-6a557f683bab
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1028"
    creationTimestamp: "2026-06-01T01:20:00Z"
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
    name: fit-749c45578d-fit-pgt-0-6d9c65dc49
    namespace: b
    uid: 4a8be56e-4236-dcf0-1a94-0bf5824e18ec
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: fit
      uid: c63620f0-d052-134b-8d37-6a557f683bab
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: fit-749c45578d
      uid: 90d415c6-2f8a-8d11-2894-4d6b0f40c740
    resourceVersion: "1029"
    creationTimestamp: "2026-06-01T01:20:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: fit-749c45578d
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
      uid: c63620f0-d052-134b-8d37-6a557f683bab
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 3600s
    labels:
      batch.kubernetes.io/controller-uid: c63620f0-d052-134b-8d37-6a557f683bab
      batch.kubernetes.io/job-name: fit
      controller-uid: c63620f0-d052-134b-8d37-6a557f683bab
      job-name: fit
    uid: pod-b-fit-nln5z
    resourceVersion: "1038"
    generation: 1
    creationTimestamp: "2026-06-01T01:20:00Z"
  spec:
    volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data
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
    activeDeadlineSeconds: 3600
    schedulingGroup:
      podGroupName: fit-749c45578d-fit-pgt-0-6d9c65dc49
    nodeName: n1
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T01:20:00Z"
    startTime: "2026-06-01T01:20:00Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: fit-np9hk
    namespace: b
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: fit
      uid: c63620f0-d052-134b-8d37-6a557f683bab
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 3600s
    labels:
      batch.kubernetes.io/controller-uid: c63620f0-d052-134b-8d37-6a557f683bab
      batch.kubernetes.io/job-name: fit
      controller-uid: c63620f0-d052-134b-8d37-6a557f683bab
      job-name: fit
    uid: pod-b-fit-np9hk
    resourceVersion: "1039"
    generation: 1
    creationTimestamp: "2026-06-01T01:20:00Z"
  spec:
    volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data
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
    activeDeadlineSeconds: 3600
    schedulingGroup:
      podGroupName: fit-749c45578d-fit-pgt-0-6d9c65dc49
    nodeName: n2
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T01:20:00Z"
    startTime: "2026-06-01T01:20:00Z"
