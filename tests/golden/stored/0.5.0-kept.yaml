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
    annotations:
      past/arrive-at: 600s
    labels:
      kubernetes.io/hostname: n1
      model: "N"
    uid: node--n1
    resourceVersion: "1017"
    creationTimestamp: "2026-06-01T00:10:00Z"
  status:
    allocatable:
      cpu: 64
      pods: 99
      nvidia.com/gpu: 8
- apiVersion: v1
  kind: Pod
  metadata:
    name: first
    annotations: {}
    namespace: b
    labels: {}
    uid: pod-b-first
    resourceVersion: "1009"
    generation: 1
    creationTimestamp: "2026-01-01T00:00:04Z"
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
- apiVersion: v1
  kind: Pod
  metadata:
    name: capped
    annotations:
      past/arrive-at: 5s
    namespace: b
    labels: {}
    uid: pod-b-capped
    resourceVersion: "1011"
    generation: 1
    creationTimestamp: "2026-06-01T00:00:05Z"
  spec:
    containers:
    - name: c
      image: i
      resources:
        limits:
          cpu: 1
          nvidia.com/gpu: 1
        requests:
          cpu: "1"
          nvidia.com/gpu: "1"
    restartPolicy: Never
    terminationGracePeriodSeconds: 0
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:00:05Z"
      reason: NotReadyForScheduling
      message: 'queue "b" starts no more jobs: running 1, maxRunningJobs 1'
- apiVersion: v1
  kind: Pod
  metadata:
    name: wide-0
    annotations:
      past/arrive-at: 10s
    namespace: a
    labels:
      pod-group.scheduling.sigs.k8s.io/name: wide
      pod-group.scheduling.sigs.k8s.io/min-available: "2"
    uid: pod-a-wide-0
    resourceVersion: "1019"
    generation: 1
    creationTimestamp: "2026-06-01T00:00:10Z"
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
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (2) cannot be satisfied: 1 would fit, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor; 0/2 nodes are available: 2 Insufficient nvidia.com/gpu.'
    - type: scheduling.muster/Reserved
      status: "True"
      lastTransitionTime: "2026-06-01T00:10:00Z"
      reason: Waiting
      message: 'estimated start 2026-06-01T01:00:00Z (assumed run times); capacity for 1 of 2 pods is free; held until 2026-06-01T02:00:00Z at most; kept until 2026-06-01T00:20:00Z unless more follow: n1'
- apiVersion: v1
  kind: Pod
  metadata:
    name: wide-1
    annotations:
      past/arrive-at: 10s
    namespace: a
    labels:
      pod-group.scheduling.sigs.k8s.io/name: wide
      pod-group.scheduling.sigs.k8s.io/min-available: "2"
    uid: pod-a-wide-1
    resourceVersion: "1020"
    generation: 1
    creationTimestamp: "2026-06-01T00:00:10Z"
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
      reason: Unschedulable
      message: "0/2 nodes are available: 2 Insufficient nvidia.com/gpu."
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queues
    annotations: {}
    namespace: kube-system
    uid: configmap-kube-system-muster-queues
    resourceVersion: "1007"
    creationTimestamp: "2026-01-01T00:00:08Z"
  data:
    queues.yaml: '[{"name": "a", "namespaces": ["a"], "guarantee": {"nvidia.com/gpu": 16}}, {"name": "b", "namespaces": ["b"], "guarantee": {"nvidia.com/gpu": 4}, "maxRunningJobs": 1}]'
