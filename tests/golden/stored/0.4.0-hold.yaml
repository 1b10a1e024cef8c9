apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata:
    name: node-0
    uid: 12df5f8a-4554-494f-8ae5-ac8747cab97c
    resourceVersion: "267"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-0
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:13Z"
      lastTransitionTime: "2026-12-30T07:31:13Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-1
    uid: 5a44736e-6c6c-4058-a070-634a77a7fa27
    resourceVersion: "259"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-1
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:13Z"
      lastTransitionTime: "2026-12-30T07:31:13Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-2
    uid: 9b7da0c0-6599-43db-8f5a-fe41450de78f
    resourceVersion: "276"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-2
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:13Z"
      lastTransitionTime: "2026-12-30T07:31:13Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-3
    uid: 0ff07b83-b0b0-4f3c-86a3-646e2632209e
    resourceVersion: "261"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-3
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:13Z"
      lastTransitionTime: "2026-12-30T07:31:13Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-4
    uid: 37823bdd-399f-4e56-bf14-9e8778b9804a
    resourceVersion: "260"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-4
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:13Z"
      lastTransitionTime: "2026-12-30T07:31:13Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-5
    uid: 85857c7c-58c9-4bb7-ae97-960471302a9a
    resourceVersion: "258"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-5
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:13Z"
      lastTransitionTime: "2026-12-30T07:31:13Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-6
    uid: 3f2e0a8d-6bf1-4db2-8209-f63e6e03351a
    resourceVersion: "265"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-6
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:13Z"
      lastTransitionTime: "2026-12-30T07:31:13Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-7
    uid: 3082b2b9-9eff-455d-8356-a2e3b73d1ab8
    resourceVersion: "262"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-7
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:13Z"
      lastTransitionTime: "2026-12-30T07:31:13Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-8
    uid: a83ab681-0099-4e8a-a206-72786abfc81c
    resourceVersion: "271"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-8
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:13Z"
      lastTransitionTime: "2026-12-30T07:31:13Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-9
    uid: d2cc0717-bbab-46b8-abf9-90dfa5fc182e
    resourceVersion: "266"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-9
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:13Z"
      lastTransitionTime: "2026-12-30T07:31:13Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: t2-gpu-0
    uid: f69a9eaf-b574-46bb-b988-1ee1e657e86c
    resourceVersion: "763"
    creationTimestamp: "2026-12-30T07:31:47Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: t2-gpu-0
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      nvidia.com/gpu: "8"
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      nvidia.com/gpu: "8"
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:47Z"
      lastTransitionTime: "2026-12-30T07:31:47Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: t2-gpu-1
    uid: 6f1d77ec-b877-423c-88c1-0a2b77976afb
    resourceVersion: "772"
    creationTimestamp: "2026-12-30T07:31:47Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: t2-gpu-1
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      nvidia.com/gpu: "8"
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      nvidia.com/gpu: "8"
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:47Z"
      lastTransitionTime: "2026-12-30T07:31:47Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: t2-gpu-2
    uid: 7c022119-f6c4-443b-a817-c4a1f31dc475
    resourceVersion: "784"
    creationTimestamp: "2026-12-30T07:31:47Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: t2-gpu-2
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      nvidia.com/gpu: "8"
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      nvidia.com/gpu: "8"
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:47Z"
      lastTransitionTime: "2026-12-30T07:31:47Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: t2-gpu-3
    uid: 3d2c2d7b-efb1-4b2f-911b-0a5d6b818395
    resourceVersion: "783"
    creationTimestamp: "2026-12-30T07:31:47Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: t2-gpu-3
      kubernetes.io/os: linux
  spec: {}
  status:
    capacity:
      cpu: "4"
      memory: 16Gi
      nvidia.com/gpu: "8"
      pods: "110"
    allocatable:
      cpu: "4"
      memory: 16Gi
      nvidia.com/gpu: "8"
      pods: "110"
    conditions:
    - type: Ready
      status: "True"
      lastHeartbeatTime: "2026-12-30T07:31:47Z"
      lastTransitionTime: "2026-12-30T07:31:47Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Namespace
  metadata:
    name: default
    uid: 3f6a82ae-6e64-4a9b-87e6-ac38b8df1620
    resourceVersion: "7"
    creationTimestamp: "2026-12-30T07:31:11Z"
    labels:
      kubernetes.io/metadata.name: default
- apiVersion: v1
  kind: Namespace
  metadata:
    name: kube-node-lease
    uid: 9c3ea356-c206-4605-ad38-928ccf1d0ec7
    resourceVersion: "9"
    creationTimestamp: "2026-12-30T07:31:11Z"
    labels:
      kubernetes.io/metadata.name: kube-node-lease
- apiVersion: v1
  kind: Namespace
  metadata:
    name: kube-public
    uid: e89abff2-0b13-4ddf-a109-6d7639a2d9a0
    resourceVersion: "5"
    creationTimestamp: "2026-12-30T07:31:11Z"
    labels:
      kubernetes.io/metadata.name: kube-public
- apiVersion: v1
  kind: Namespace
  metadata:
    name: kube-system
    uid: 496ce50e-61b3-4d8d-b9bb-c331b0101392
    resourceVersion: "3"
    creationTimestamp: "2026-12-30T07:31:11Z"
    labels:
      kubernetes.io/metadata.name: kube-system
- apiVersion: v1
  kind: Namespace
  metadata:
    name: t1
    uid: e4053720-feab-40a7-b340-92310f7b1e04
    resourceVersion: "320"
    creationTimestamp: "2026-12-30T07:31:15Z"
    labels:
      kubernetes.io/metadata.name: t1
- apiVersion: v1
  kind: Namespace
  metadata:
    name: t2
    uid: 8cf9a957-e549-41ef-9310-17da9bfb3930
    resourceVersion: "732"
    creationTimestamp: "2026-12-30T07:31:46Z"
    labels:
      kubernetes.io/metadata.name: t2
- apiVersion: v1
  kind: Pod
  metadata:
    name: next-0-j7mj4
    generateName: next-0-
    namespace: t2
    uid: 387a5e0b-22b3-4030-ab33-2c950d5484fe
    resourceVersion: "820"
    generation: 1
    creationTimestamp: "2026-12-30T07:31:48Z"
    labels:
      batch.kubernetes.io/controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      batch.kubernetes.io/job-completion-index: "0"
      batch.kubernetes.io/job-name: next
      controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      job-name: next
      scheduling.muster/queue: a
    annotations:
      batch.kubernetes.io/job-completion-index: "0"
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: next
      uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      controller: true
      blockOwnerDeletion: true
    finalizers:
    - batch.kubernetes.io/job-tracking
  spec:
    containers:
    - name: worker
      image: busybox
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    activeDeadlineSeconds: 3700
    securityContext: {}
    schedulerName: muster
    tolerations:
    - key: node.kubernetes.io/not-ready
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
    - key: node.kubernetes.io/unreachable
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
    priority: 0
    preemptionPolicy: PreemptLowerPriority
    schedulingGroup:
      podGroupName: next-c58d5df59-next-pgt-0-6f94f8db6d
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      observedGeneration: 1
      status: "False"
      lastProbeTime: null
      lastTransitionTime: "2026-12-30T07:31:48Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (4) cannot be satisfied: 2 would fit, 1 remaining, pod group preemption: No preemption victims found for incoming preemptor'
- apiVersion: v1
  kind: Pod
  metadata:
    name: next-1-vt8nk
    generateName: next-1-
    namespace: t2
    uid: 8c471ea5-eac6-49c8-bcd8-1d0573b4a057
    resourceVersion: "827"
    generation: 1
    creationTimestamp: "2026-12-30T07:31:48Z"
    labels:
      batch.kubernetes.io/controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      batch.kubernetes.io/job-completion-index: "1"
      batch.kubernetes.io/job-name: next
      controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      job-name: next
      scheduling.muster/queue: a
    annotations:
      batch.kubernetes.io/job-completion-index: "1"
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: next
      uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      controller: true
      blockOwnerDeletion: true
    finalizers:
    - batch.kubernetes.io/job-tracking
  spec:
    containers:
    - name: worker
      image: busybox
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    activeDeadlineSeconds: 3700
    securityContext: {}
    schedulerName: muster
    tolerations:
    - key: node.kubernetes.io/not-ready
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
    - key: node.kubernetes.io/unreachable
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
    priority: 0
    preemptionPolicy: PreemptLowerPriority
    schedulingGroup:
      podGroupName: next-c58d5df59-next-pgt-0-6f94f8db6d
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      observedGeneration: 1
      status: "False"
      lastProbeTime: null
      lastTransitionTime: "2026-12-30T07:31:48Z"
      reason: Unschedulable
      message: "0/14 nodes are available: 14 Insufficient nvidia.com/gpu."
- apiVersion: v1
  kind: Pod
  metadata:
    name: next-2-vltn2
    generateName: next-2-
    namespace: t2
    uid: 48241ccf-620e-4b2d-9a11-ffb1e3bb24d3
    resourceVersion: "825"
    generation: 1
    creationTimestamp: "2026-12-30T07:31:48Z"
    labels:
      batch.kubernetes.io/controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      batch.kubernetes.io/job-completion-index: "2"
      batch.kubernetes.io/job-name: next
      controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      job-name: next
      scheduling.muster/queue: a
    annotations:
      batch.kubernetes.io/job-completion-index: "2"
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: next
      uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      controller: true
      blockOwnerDeletion: true
    finalizers:
    - batch.kubernetes.io/job-tracking
  spec:
    containers:
    - name: worker
      image: busybox
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    activeDeadlineSeconds: 3700
    securityContext: {}
    schedulerName: muster
    tolerations:
    - key: node.kubernetes.io/not-ready
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
    - key: node.kubernetes.io/unreachable
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
    priority: 0
    preemptionPolicy: PreemptLowerPriority
    schedulingGroup:
      podGroupName: next-c58d5df59-next-pgt-0-6f94f8db6d
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      observedGeneration: 1
      status: "False"
      lastProbeTime: null
      lastTransitionTime: "2026-12-30T07:31:48Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (4) cannot be satisfied: 2 would fit, 1 remaining, pod group preemption: No preemption victims found for incoming preemptor'
- apiVersion: v1
  kind: Pod
  metadata:
    name: next-3-j7277
    generateName: next-3-
    namespace: t2
    uid: 5964a2da-7e61-476d-9247-59ca4f36b67d
    resourceVersion: "828"
    generation: 1
    creationTimestamp: "2026-12-30T07:31:48Z"
    labels:
      batch.kubernetes.io/controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      batch.kubernetes.io/job-completion-index: "3"
      batch.kubernetes.io/job-name: next
      controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      job-name: next
      scheduling.muster/queue: a
    annotations:
      batch.kubernetes.io/job-completion-index: "3"
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: next
      uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      controller: true
      blockOwnerDeletion: true
    finalizers:
    - batch.kubernetes.io/job-tracking
  spec:
    containers:
    - name: worker
      image: busybox
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    activeDeadlineSeconds: 3700
    securityContext: {}
    schedulerName: muster
    tolerations:
    - key: node.kubernetes.io/not-ready
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
    - key: node.kubernetes.io/unreachable
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
    priority: 0
    preemptionPolicy: PreemptLowerPriority
    schedulingGroup:
      podGroupName: next-c58d5df59-next-pgt-0-6f94f8db6d
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      observedGeneration: 1
      status: "False"
      lastProbeTime: null
      lastTransitionTime: "2026-12-30T07:31:48Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (4) cannot be satisfied: 2 would fit, 1 remaining'
- apiVersion: v1
  kind: Pod
  metadata:
    name: train-1-c6np5
    generateName: train-1-
    namespace: t2
    uid: dc039871-6bd6-422e-bf42-5ed20c36c250
    resourceVersion: "804"
    generation: 1
    creationTimestamp: "2026-12-30T07:31:48Z"
    labels:
      batch.kubernetes.io/controller-uid: 25b98cc0-3096-4afe-92da-96d70479fbc1
      batch.kubernetes.io/job-completion-index: "1"
      batch.kubernetes.io/job-name: train
      controller-uid: 25b98cc0-3096-4afe-92da-96d70479fbc1
      job-name: train
      scheduling.muster/queue: b
    annotations:
      batch.kubernetes.io/job-completion-index: "1"
      cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
      karpenter.sh/do-not-disrupt: "true"
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: train
      uid: 25b98cc0-3096-4afe-92da-96d70479fbc1
      controller: true
      blockOwnerDeletion: true
    finalizers:
    - batch.kubernetes.io/job-tracking
  spec:
    containers:
    - name: worker
      image: busybox
      resources:
        limits:
          nvidia.com/gpu: "8"
        requests:
          cpu: "1"
          nvidia.com/gpu: "8"
    restartPolicy: Never
    terminationGracePeriodSeconds: 30
    activeDeadlineSeconds: 3700
    nodeName: t2-gpu-1
    securityContext: {}
    schedulerName: muster
    tolerations:
    - key: node.kubernetes.io/not-ready
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
    - key: node.kubernetes.io/unreachable
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
    priority: 0
    preemptionPolicy: PreemptLowerPriority
    schedulingGroup:
      podGroupName: train-c7f85df65-train-pgt-0-59774cc67c
  status:
    phase: Running
    conditions:
    - type: Ready
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-30T07:31:48Z"
    - type: ContainersReady
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-30T07:31:48Z"
    - type: PodScheduled
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-30T07:31:48Z"
    startTime: "2026-12-30T07:31:48Z"
    containerStatuses:
    - name: worker
      state:
        running:
          startedAt: "2026-12-30T07:31:48Z"
      lastState: {}
      ready: true
      restartCount: 0
- apiVersion: v1
  kind: Service
  metadata:
    name: kubernetes
    namespace: default
    uid: b6fb22cf-0760-4e2a-985b-dd2eaff95961
    resourceVersion: "214"
    creationTimestamp: "2026-12-30T07:31:13Z"
    labels:
      component: apiserver
      provider: kubernetes
  spec: {}
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    name: muster-6dc4675646
    namespace: kube-system
    uid: f59b8942-2ff3-4135-95e4-574c444ab490
    resourceVersion: "785"
    generation: 4
    creationTimestamp: "2026-12-30T07:31:16Z"
    labels:
      app.kubernetes.io/component: scheduler
      app.kubernetes.io/name: muster
      pod-template-hash: 6dc4675646
    annotations:
      deployment.kubernetes.io/desired-replicas: "0"
      deployment.kubernetes.io/max-replicas: "1"
      deployment.kubernetes.io/revision: "4"
      deployment.kubernetes.io/revision-history: "2"
    ownerReferences:
    - apiVersion: apps/v1
      kind: Deployment
      name: muster
      uid: 60136624-5a30-4796-94d5-4bd0406b4c12
      controller: true
      blockOwnerDeletion: true
  spec:
    replicas: 0
    selector:
      matchLabels:
        app.kubernetes.io/component: scheduler
        app.kubernetes.io/name: muster
        pod-template-hash: 6dc4675646
    template:
      metadata:
        labels:
          app.kubernetes.io/component: scheduler
          app.kubernetes.io/name: muster
          pod-template-hash: 6dc4675646
      spec:
        volumes:
        - name: config
          configMap: {}
        containers:
        - name: muster
          image: muster:0.4.0
          ports:
          - name: https
            containerPort: 10259
            protocol: TCP
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: 250m
              memory: 256Mi
          volumeMounts:
          - name: config
          securityContext: {}
        restartPolicy: Always
        terminationGracePeriodSeconds: 40
        securityContext:
          seccompProfile:
            type: RuntimeDefault
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms:
              - matchExpressions:
                - key: kubernetes.io/os
                  operator: In
                  values:
                  - linux
                - key: kubernetes.io/arch
                  operator: In
                  values:
                  - amd64
                  - arm64
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: muster
                topologyKey: kubernetes.io/hostname
        schedulerName: default-scheduler
        tolerations:
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
        priorityClassName: system-cluster-critical
  status:
    replicas: 0
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    name: muster-7f9b8c87cb
    namespace: kube-system
    uid: d06ed5a1-6a08-40b7-b91c-34af5094a466
    resourceVersion: "696"
    generation: 4
    creationTimestamp: "2026-12-30T07:31:14Z"
    labels:
      app.kubernetes.io/component: scheduler
      app.kubernetes.io/name: muster
      pod-template-hash: 7f9b8c87cb
    annotations:
      deployment.kubernetes.io/desired-replicas: "0"
      deployment.kubernetes.io/max-replicas: "1"
      deployment.kubernetes.io/revision: "3"
      deployment.kubernetes.io/revision-history: "1"
    ownerReferences:
    - apiVersion: apps/v1
      kind: Deployment
      name: muster
      uid: 60136624-5a30-4796-94d5-4bd0406b4c12
      controller: true
      blockOwnerDeletion: true
  spec:
    replicas: 0
    selector:
      matchLabels:
        app.kubernetes.io/component: scheduler
        app.kubernetes.io/name: muster
        pod-template-hash: 7f9b8c87cb
    template:
      metadata:
        labels:
          app.kubernetes.io/component: scheduler
          app.kubernetes.io/name: muster
          pod-template-hash: 7f9b8c87cb
      spec:
        volumes:
        - name: config
          configMap: {}
        containers:
        - name: muster
          image: muster:0.4.0
          ports:
          - name: https
            containerPort: 10259
            protocol: TCP
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: 250m
              memory: 256Mi
          volumeMounts:
          - name: config
          securityContext: {}
        restartPolicy: Always
        terminationGracePeriodSeconds: 40
        securityContext:
          seccompProfile:
            type: RuntimeDefault
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms:
              - matchExpressions:
                - key: kubernetes.io/os
                  operator: In
                  values:
                  - linux
                - key: kubernetes.io/arch
                  operator: In
                  values:
                  - amd64
                  - arm64
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: muster
                topologyKey: kubernetes.io/hostname
        schedulerName: default-scheduler
        tolerations:
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
        priorityClassName: system-cluster-critical
  status:
    replicas: 0
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata:
    name: muster
    namespace: kube-system
    uid: e47ae0bf-ea74-4709-9251-bd20be988a52
    resourceVersion: "766"
    generation: 1
    creationTimestamp: "2026-12-30T07:31:14Z"
    labels:
      app.kubernetes.io/component: scheduler
      app.kubernetes.io/name: muster
  spec:
    selector:
      matchLabels:
        app.kubernetes.io/component: scheduler
        app.kubernetes.io/name: muster
    maxUnavailable: 1
  status:
    disruptionsAllowed: 0
    currentHealthy: 0
    desiredHealthy: 0
    expectedPods: 0
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: next-c58d5df59-next-pgt-0-6f94f8db6d
    namespace: t2
    uid: 936e6125-cb53-4b64-a4f7-5d3c00cd33eb
    resourceVersion: "823"
    creationTimestamp: "2026-12-30T07:31:48Z"
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: next
      uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: next-c58d5df59
      uid: 5a0b9b22-cf4b-459a-b56b-28596de0bfce
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: next-c58d5df59
      templateName: next-pgt-0
    schedulingPolicy:
      gang:
        minCount: 4
    disruptionMode:
      single: {}
    priority: 0
  status:
    conditions:
    - type: PodGroupInitiallyScheduled
      status: "False"
      lastTransitionTime: "2026-12-30T07:31:48Z"
      reason: Unschedulable
      message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (4) cannot be satisfied: 2 would fit, 1 remaining, pod group preemption: No preemption victims found for incoming preemptor'
- apiVersion: scheduling.k8s.io/v1beta1
  kind: PodGroup
  metadata:
    name: train-c7f85df65-train-pgt-0-59774cc67c
    namespace: t2
    uid: e8ab90ed-8122-4699-a28b-b80689585a70
    resourceVersion: "901"
    creationTimestamp: "2026-12-30T07:31:48Z"
    ownerReferences:
    - apiVersion: batch/v1
      kind: Job
      name: train
      uid: 25b98cc0-3096-4afe-92da-96d70479fbc1
      controller: true
      blockOwnerDeletion: true
    - apiVersion: scheduling.k8s.io/v1beta1
      kind: Workload
      name: train-c7f85df65
      uid: 587dca5a-e996-45c1-b780-a894786505ab
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    workloadRef:
      workloadName: train-c7f85df65
      templateName: train-pgt-0
    schedulingPolicy:
      gang:
        minCount: 2
    disruptionMode:
      single: {}
    priority: 0
  status:
    conditions:
    - type: scheduling.muster/Restarting
      status: "True"
      lastTransitionTime: "2026-12-30T07:32:02Z"
      reason: Holding
      message: 'capacity for 1 lost pod is held: gang=train-c7f85df65-train-pgt-0-59774cc67c until=2026-12-30T07:32:13Z scheduler=muster created=2026-12-30T07:31:48Z since=2026-12-30T07:32:01Z credit=12 patience=2026-12-30T07:44:01Z workload=-697831393523890243 wanted=1 part=-7127799122924864554 minimum=2 queue=b requests=cpu:1,nvidia.com/gpu:8 started=2026-12-30T07:31:48Z first_start=2026-12-30T07:31:48Z runtime=3700 deadline=3700 like=train-1-c6np5 index=-921453946581835419 node=t2-gpu-0'
    - type: PodGroupInitiallyScheduled
      status: "True"
      lastTransitionTime: "2026-12-30T07:31:48Z"
      reason: Scheduled
      message: ""
- apiVersion: scheduling.k8s.io/v1
  kind: PriorityClass
  metadata:
    name: system-cluster-critical
    uid: b69402d0-6d4a-40aa-be34-89da883b3904
    resourceVersion: "68"
    generation: 1
    creationTimestamp: "2026-12-30T07:31:12Z"
  value: 2000000000
  preemptionPolicy: PreemptLowerPriority
- apiVersion: scheduling.k8s.io/v1
  kind: PriorityClass
  metadata:
    name: system-node-critical
    uid: 2301f024-7748-450d-9f6b-4ca6c7395098
    resourceVersion: "67"
    generation: 1
    creationTimestamp: "2026-12-30T07:31:12Z"
  value: 2000001000
  preemptionPolicy: PreemptLowerPriority
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: next
    namespace: t2
    uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
    resourceVersion: "818"
    generation: 1
    creationTimestamp: "2026-12-30T07:31:48Z"
    labels:
      batch.kubernetes.io/controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      batch.kubernetes.io/job-name: next
      controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
      job-name: next
      scheduling.muster/queue: a
  spec:
    parallelism: 4
    completions: 4
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
          batch.kubernetes.io/job-name: next
          controller-uid: 1ba29537-67cd-42cd-b5ed-3e49c2487440
          job-name: next
          scheduling.muster/queue: a
      spec:
        containers:
        - name: worker
          image: busybox
          resources:
            limits:
              nvidia.com/gpu: "8"
            requests:
              cpu: "1"
        restartPolicy: Never
        terminationGracePeriodSeconds: 30
        activeDeadlineSeconds: 3700
        securityContext: {}
        schedulerName: muster
    completionMode: Indexed
    suspend: false
    scheduling:
      schedulingPolicy:
        gang:
          minCount: 4
  status:
    active: 4
    terminating: 0
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: train
    namespace: t2
    uid: 25b98cc0-3096-4afe-92da-96d70479fbc1
    resourceVersion: "900"
    generation: 1
    creationTimestamp: "2026-12-30T07:31:48Z"
    labels:
      batch.kubernetes.io/controller-uid: 25b98cc0-3096-4afe-92da-96d70479fbc1
      batch.kubernetes.io/job-name: train
      controller-uid: 25b98cc0-3096-4afe-92da-96d70479fbc1
      job-name: train
      scheduling.muster/queue: b
  spec:
    parallelism: 2
    completions: 2
    selector:
      matchLabels:
        batch.kubernetes.io/controller-uid: 25b98cc0-3096-4afe-92da-96d70479fbc1
    template:
      metadata:
        labels:
          batch.kubernetes.io/controller-uid: 25b98cc0-3096-4afe-92da-96d70479fbc1
          batch.kubernetes.io/job-name: train
          controller-uid: 25b98cc0-3096-4afe-92da-96d70479fbc1
          job-name: train
          scheduling.muster/queue: b
      spec:
        containers:
        - name: worker
          image: busybox
          resources:
            limits:
              nvidia.com/gpu: "8"
            requests:
              cpu: "1"
        restartPolicy: Never
        terminationGracePeriodSeconds: 30
        activeDeadlineSeconds: 3700
        securityContext: {}
        schedulerName: muster
    completionMode: Indexed
    suspend: false
    scheduling:
      schedulingPolicy:
        gang:
          minCount: 2
  status:
    active: 1
    failed: 1
    terminating: 0
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queues
    namespace: kube-system
    uid: feca976d-0bd8-4db0-b9d1-d3d9c163f293
    resourceVersion: "779"
    creationTimestamp: "2026-12-30T07:31:47Z"
  data:
    queues.yaml: '[{"name": "a", "namespaces": ["t2"], "maxRuntime": "2h"}, {"name": "b", "namespaces": ["t2"], "guarantee": {"nvidia.com/gpu": 16}, "maxRuntime": "2h"}]'
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queue-usage
    namespace: kube-system
    uid: a816c8fc-b334-4c90-aa10-569e9bbea864
    resourceVersion: "788"
    creationTimestamp: "2026-12-30T07:31:48Z"
  data:
    args: '{"source":"ConfigMap","reclaim":"Guarantee","usageHalfLife":"0s"}'
    last-valid.yaml: '[{"name": "a", "namespaces": ["t2"], "maxRuntime": "2h"}, {"name": "b", "namespaces": ["t2"], "guarantee": {"nvidia.com/gpu": 16}, "maxRuntime": "2h"}]'
    schedulerNames: muster
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: muster
    namespace: kube-system
    uid: 60136624-5a30-4796-94d5-4bd0406b4c12
    resourceVersion: "786"
    generation: 8
    creationTimestamp: "2026-12-30T07:31:14Z"
    labels:
      app.kubernetes.io/component: scheduler
      app.kubernetes.io/name: muster
    annotations:
      deployment.kubernetes.io/revision: "4"
  spec:
    replicas: 0
    selector:
      matchLabels:
        app.kubernetes.io/component: scheduler
        app.kubernetes.io/name: muster
    template:
      metadata:
        labels:
          app.kubernetes.io/component: scheduler
          app.kubernetes.io/name: muster
      spec:
        volumes:
        - name: config
          configMap: {}
        containers:
        - name: muster
          image: muster:0.4.0
          ports:
          - name: https
            containerPort: 10259
            protocol: TCP
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: 250m
              memory: 256Mi
          volumeMounts:
          - name: config
          securityContext: {}
        restartPolicy: Always
        terminationGracePeriodSeconds: 40
        securityContext:
          seccompProfile:
            type: RuntimeDefault
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms:
              - matchExpressions:
                - key: kubernetes.io/os
                  operator: In
                  values:
                  - linux
                - key: kubernetes.io/arch
                  operator: In
                  values:
                  - amd64
                  - arm64
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: muster
                topologyKey: kubernetes.io/hostname
        schedulerName: default-scheduler
        tolerations:
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
        priorityClassName: system-cluster-critical
    strategy:
      type: RollingUpdate
      rollingUpdate:
        maxUnavailable: 1
        maxSurge: 1
  status:
    conditions:
    - type: Progressing
      status: "True"
      lastTransitionTime: "2026-12-30T07:31:14Z"
      reason: NewReplicaSetAvailable
      message: ReplicaSet "muster-6dc4675646" has successfully progressed.
    - type: Available
      status: "True"
      lastTransitionTime: "2026-12-30T07:31:47Z"
      reason: MinimumReplicasAvailable
      message: Deployment has minimum availability.
- apiVersion: v1
  kind: Event
  metadata:
    name: big-0-xkwpk.18f5f79e2938d3cd
    namespace: t1
    uid: 80545b47-4bde-4e20-b200-a993b9808f75
    resourceVersion: "478"
    creationTimestamp: "2026-12-30T07:31:24Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: big-0-xkwpk
    uid: 69cfd24b-e834-4ca6-8fc0-3be48e6f7f29
    apiVersion: v1
  reason: Preempted
  message: Reclaimed by queue "b" for podgroup t1/own-589c69fd44-own-pgt-0-7d5b64b555
  source: {}
  lastTimestamp: null
  type: Normal
  eventTime: "2026-12-30T07:31:24.872613Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: big-1-c7ptf.18f5f79e283ddfdb
    namespace: t1
    uid: 1503537c-72ea-4cab-b8cb-ae0f97d34350
    resourceVersion: "475"
    creationTimestamp: "2026-12-30T07:31:24Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: big-1-c7ptf
    uid: 52f33c20-473f-4226-af7e-be17e4117b20
    apiVersion: v1
  reason: Preempted
  message: Reclaimed by queue "b" for podgroup t1/own-589c69fd44-own-pgt-0-7d5b64b555
  source: {}
  lastTimestamp: null
  type: Normal
  eventTime: "2026-12-30T07:31:24.856242Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: big-2-k5cps.18f5f79e27f12300
    namespace: t1
    uid: 3f7bbad6-3382-403e-be00-6d75b070a037
    resourceVersion: "473"
    creationTimestamp: "2026-12-30T07:31:24Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: big-2-k5cps
    uid: 47aefef8-1984-44bd-8429-32c2df3b5b14
    apiVersion: v1
  reason: Preempted
  message: Reclaimed by queue "b" for podgroup t1/own-589c69fd44-own-pgt-0-7d5b64b555
  source: {}
  lastTimestamp: null
  type: Normal
  eventTime: "2026-12-30T07:31:24.852086Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: big-3-ppv7s.18f5f79e2a7eebd1
    namespace: t1
    uid: 28580cd1-6e2c-484e-b837-9c6f7980f506
    resourceVersion: "482"
    creationTimestamp: "2026-12-30T07:31:24Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: big-3-ppv7s
    uid: 7af6cc1c-bbed-4bca-b528-de2ddbb34746
    apiVersion: v1
  reason: Preempted
  message: Reclaimed by queue "b" for podgroup t1/own-589c69fd44-own-pgt-0-7d5b64b555
  source: {}
  lastTimestamp: null
  type: Normal
  eventTime: "2026-12-30T07:31:24.893339Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: big.18f5f79e27f61954
    namespace: t1
    uid: 04536525-66e5-4bb9-919c-f613680ad196
    resourceVersion: "472"
    creationTimestamp: "2026-12-30T07:31:24Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Job
    namespace: t1
    name: big
    uid: 1315c664-ddf1-4452-92be-b491f910f1f1
    apiVersion: batch/v1
  reason: Evicted
  message: "4 pods evicted: Reclaimed by queue \"b\" for podgroup t1/own-589c69fd44-own-pgt-0-7d5b64b555"
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-30T07:31:24.852104Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: next-1-g7p72.18f5f79e755ab49e
    namespace: t1
    uid: cf7ba391-2f62-4ef6-b1eb-c6ae5b83c4ee
    resourceVersion: "517"
    creationTimestamp: "2026-12-30T07:31:26Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: next-1-g7p72
    uid: 31e7813e-8b44-4870-98df-d42604515c43
    apiVersion: v1
  reason: FailedScheduling
  message: "0/14 nodes are available: 14 Insufficient nvidia.com/gpu."
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-30T07:31:26.149477Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: next-2-bwtnc.18f5f7a28e4b3f2a
    namespace: t1
    uid: 9519249a-3320-4dfe-ad58-484347860e51
    resourceVersion: "635"
    creationTimestamp: "2026-12-30T07:31:43Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: next-2-bwtnc
    uid: 5602ee99-ac85-4597-a91c-4f9e70b41928
    apiVersion: v1
  reason: FailedScheduling
  message: "0/14 nodes are available: 14 Insufficient nvidia.com/gpu."
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-30T07:31:43.748096Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: own-0-fps8x.18f5f79e23cb27a4
    namespace: t1
    uid: 55563323-4a99-4167-980d-ac21211e0eb5
    resourceVersion: "465"
    creationTimestamp: "2026-12-30T07:31:24Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: own-0-fps8x
    uid: 197aeca1-22e2-47d1-91aa-5d43ae95c397
    apiVersion: v1
  reason: FailedScheduling
  message: "0/14 nodes are available: 14 Insufficient nvidia.com/gpu."
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-30T07:31:24.781093Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: own-1-m9vr9.18f5f79e23c24c12
    namespace: t1
    uid: f1e79042-967d-4df2-a45a-5d9f1e472d45
    resourceVersion: "464"
    creationTimestamp: "2026-12-30T07:31:24Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: own-1-m9vr9
    uid: e25550f6-9d2f-4aa4-90b6-a037d003a867
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (2) cannot be satisfied: 0 scheduled, 1 remaining'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-30T07:31:24.781116Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: next-0-j7mj4.18f5f7a3a9792f89
    namespace: t2
    uid: b4646dbe-2b2e-452e-8118-09685c04b006
    resourceVersion: "821"
    creationTimestamp: "2026-12-30T07:31:48Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t2
    name: next-0-j7mj4
    uid: 387a5e0b-22b3-4030-ab33-2c950d5484fe
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (4) cannot be satisfied: 2 would fit, 1 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-30T07:31:48.498885Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: next-1-vt8nk.18f5f7a3a98b27a4
    namespace: t2
    uid: fdd5515a-29f0-4ae5-ad05-fd8433e79f09
    resourceVersion: "824"
    creationTimestamp: "2026-12-30T07:31:48Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t2
    name: next-1-vt8nk
    uid: 8c471ea5-eac6-49c8-bcd8-1d0573b4a057
    apiVersion: v1
  reason: FailedScheduling
  message: "0/14 nodes are available: 14 Insufficient nvidia.com/gpu."
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-30T07:31:48.500245Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: next-2-vltn2.18f5f7a3a98642e1
    namespace: t2
    uid: 6633df36-e081-4bb7-a745-587e02130bb1
    resourceVersion: "822"
    creationTimestamp: "2026-12-30T07:31:48Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t2
    name: next-2-vltn2
    uid: 48241ccf-620e-4b2d-9a11-ffb1e3bb24d3
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (4) cannot be satisfied: 2 would fit, 1 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-30T07:31:48.500189Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: next-3-j7277.18f5f7a3a9824c12
    namespace: t2
    uid: dd49f901-f626-4915-9717-167b0e24e323
    resourceVersion: "826"
    creationTimestamp: "2026-12-30T07:31:48Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t2
    name: next-3-j7277
    uid: 5964a2da-7e61-476d-9247-59ca4f36b67d
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (4) cannot be satisfied: 2 would fit, 1 remaining'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-30T07:31:48.500275Z"
  reportingComponent: muster
muster snapshot: the messages of Events, containers and conditions are included, and can name Secrets or cloud accounts; --no-messages leaves them out
