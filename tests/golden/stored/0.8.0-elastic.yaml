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
    name: n1
    annotations: {}
    labels:
      kubernetes.io/hostname: n1
      model: "N"
    uid: node--n1
    resourceVersion: "1009"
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
    resourceVersion: "1010"
    creationTimestamp: "2026-01-01T00:00:04Z"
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
      past/arrive-at: 105s
      past/fail-at: 105s
      past/exit-code: "128"
      past/fail-reason: StartError
    labels:
      kubernetes.io/hostname: x0
      model: X
    uid: node--x0
    resourceVersion: "1033"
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
      past/run-for: 7200s
    namespace: a
    labels:
      pod-group.scheduling.sigs.k8s.io/name: grow
      pod-group.scheduling.sigs.k8s.io/min-available: "1"
    uid: pod-a-grow-0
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
    nodeSelector:
      model: "N"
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
      past/run-for: 7200s
    namespace: a
    labels:
      pod-group.scheduling.sigs.k8s.io/name: grow
      pod-group.scheduling.sigs.k8s.io/min-available: "1"
    uid: pod-a-grow-1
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
    terminationGracePeriodSeconds: 0
    nodeSelector:
      model: "N"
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
  kind: Pod
  metadata:
    name: t0
    annotations:
      past/arrive-at: 60s
      past/run-for: 600s
    namespace: c
    labels: {}
    uid: pod-c-t0
    resourceVersion: "1028"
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
    terminationGracePeriodSeconds: 0
    nodeSelector:
      kubernetes.io/hostname: x0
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
    - type: Ready
      status: "False"
      lastTransitionTime: "2026-06-01T00:01:15Z"
      reason: PodFailed
    startTime: "2026-06-01T00:01:00Z"
    containerStatuses:
    - name: c
      state:
        terminated:
          exitCode: 128
          reason: StartError
          finishedAt: "2026-06-01T00:01:15Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: t1
    annotations:
      past/arrive-at: 61s
      past/run-for: 600s
    namespace: d
    labels: {}
    uid: pod-d-t1
    resourceVersion: "1031"
    generation: 1
    creationTimestamp: "2026-06-01T00:01:01Z"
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
      kubernetes.io/hostname: x0
    nodeName: x0
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Failed
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:01:15Z"
    - type: Ready
      status: "False"
      lastTransitionTime: "2026-06-01T00:01:30Z"
      reason: PodFailed
    startTime: "2026-06-01T00:01:15Z"
    containerStatuses:
    - name: c
      state:
        terminated:
          exitCode: 128
          reason: StartError
          finishedAt: "2026-06-01T00:01:30Z"
- apiVersion: v1
  kind: Pod
  metadata:
    name: t2
    annotations:
      past/arrive-at: 62s
      past/run-for: 600s
    namespace: d
    labels: {}
    uid: pod-d-t2
    resourceVersion: "1036"
    generation: 1
    creationTimestamp: "2026-06-01T00:01:02Z"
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
      kubernetes.io/hostname: x0
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "False"
      observedGeneration: 1
      lastTransitionTime: "2026-06-01T00:01:02Z"
      reason: Unschedulable
      message: "0/4 nodes are available: 1 node(s) were closed for refusing pods, 3 node(s) didn't match Pod's node affinity/selector. preemption: 0/4 nodes are available: 4 Preemption is not helpful for scheduling."
- apiVersion: v1
  kind: Pod
  metadata:
    name: t3
    annotations:
      past/arrive-at: 63s
      past/run-for: 600s
    namespace: c
    labels: {}
    uid: pod-c-t3
    resourceVersion: "1035"
    generation: 1
    creationTimestamp: "2026-06-01T00:01:03Z"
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
      kubernetes.io/hostname: x0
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
    - type: Ready
      status: "False"
      lastTransitionTime: "2026-06-01T00:01:45Z"
      reason: PodFailed
    - type: scheduling.muster/NodeClosed
      status: "True"
      lastTransitionTime: "2026-06-01T00:01:45Z"
      reason: RefusesAccelerators
      message: the node keeps refusing pods, and gets none from 2026-06-01T00:01:45Z until 2026-06-01T00:31:45Z
    startTime: "2026-06-01T00:01:30Z"
    containerStatuses:
    - name: c
      state:
        terminated:
          exitCode: 128
          reason: StartError
          finishedAt: "2026-06-01T00:01:45Z"
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queues
    annotations: {}
    namespace: kube-system
    uid: configmap-kube-system-muster-queues
    resourceVersion: "1012"
    creationTimestamp: "2026-01-01T00:00:16Z"
  data:
    queues.yaml: '[{"name": "a", "namespaces": ["a"], "guarantee": {"nvidia.com/gpu": 16}}, {"name": "b", "namespaces": ["b"], "guarantee": {"nvidia.com/gpu": 8}}]'
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: owner
    namespace: b
    uid: 4c78c5a6-5db0-19a0-c19a-8ed595c2eb69
    resourceVersion: "1037"
    creationTimestamp: "2026-06-01T00:10:00Z"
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
    name: owner-746ffb76b7
    namespace: b
    uid: 4c197c10-3103-92ce-8ba1-80cb6ee5a970
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: owner
      uid: 4c78c5a6-5db0-19a0-c19a-8ed595c2eb69
      controller: true
      blockOwnerDeletion: true
    resourceVersion: "1038"
    creationTimestamp: "2026-06-01T00:10:00Z"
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
    name: owner-746ffb76b7-owner-pgt-0-54d7f98dd6
    namespace: b
    uid: 9d74df85-9f3e-8d45-473e-eeb58dac39d7
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: owner
      uid: 4c78c5a6-5db0-19a0-c19a-8ed595c2eb69
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: owner-746ffb76b7
      uid: 4c197c10-3103-92ce-8ba1-80cb6ee5a970
    resourceVersion: "1045"
    creationTimestamp: "2026-06-01T00:10:00Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: owner-746ffb76b7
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
      lastTransitionTime: "2026-06-01T00:10:01Z"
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
      uid: 4c78c5a6-5db0-19a0-c19a-8ed595c2eb69
      controller: true
      blockOwnerDeletion: true
    annotations:
      past/run-for: 3600s
    labels:
      batch.kubernetes.io/controller-uid: 4c78c5a6-5db0-19a0-c19a-8ed595c2eb69
      batch.kubernetes.io/job-name: owner
      controller-uid: 4c78c5a6-5db0-19a0-c19a-8ed595c2eb69
      job-name: owner
    uid: pod-b-owner-tlwbt
    resourceVersion: "1044"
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
    terminationGracePeriodSeconds: 30
    nodeSelector:
      kubernetes.io/hostname: n2
    schedulingGroup:
      podGroupName: owner-746ffb76b7-owner-pgt-0-54d7f98dd6
    nodeName: n2
    schedulerName: default-scheduler
    preemptionPolicy: PreemptLowerPriority
    priority: 0
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      status: "True"
      lastTransitionTime: "2026-06-01T00:10:01Z"
    startTime: "2026-06-01T00:10:01Z"
