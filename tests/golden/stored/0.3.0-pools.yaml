apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata:
    name: node-0
    uid: 60f5e0f9-fe0d-421e-b08d-27fbaee917b5
    resourceVersion: "445"
    creationTimestamp: "2026-12-29T09:15:41Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-0
      kubernetes.io/os: linux
      pool: fast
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
      lastHeartbeatTime: "2026-12-29T09:15:41Z"
      lastTransitionTime: "2026-12-29T09:15:41Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-1
    uid: 9898f14f-0ec9-4205-a082-8bfb78e1636b
    resourceVersion: "446"
    creationTimestamp: "2026-12-29T09:15:41Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-1
      kubernetes.io/os: linux
      pool: fast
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
      lastHeartbeatTime: "2026-12-29T09:15:41Z"
      lastTransitionTime: "2026-12-29T09:15:41Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Node
  metadata:
    name: node-2
    uid: cc950066-758b-44f4-b561-1eb0eb6912a5
    resourceVersion: "447"
    creationTimestamp: "2026-12-29T09:15:41Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: node-2
      kubernetes.io/os: linux
      pool: slow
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
      lastHeartbeatTime: "2026-12-29T09:15:41Z"
      lastTransitionTime: "2026-12-29T09:15:41Z"
      reason: Hollow
    nodeInfo:
      kubeletVersion: ""
- apiVersion: v1
  kind: Namespace
  metadata:
    name: default
    uid: 2b2a01a7-bbda-4b29-9638-d70dd99c2717
    resourceVersion: "14"
    creationTimestamp: "2026-12-29T09:15:39Z"
    labels:
      kubernetes.io/metadata.name: default
- apiVersion: v1
  kind: Namespace
  metadata:
    name: kube-node-lease
    uid: 4a267b9f-aab2-4320-a0ae-5f6050c6413a
    resourceVersion: "27"
    creationTimestamp: "2026-12-29T09:15:39Z"
    labels:
      kubernetes.io/metadata.name: kube-node-lease
- apiVersion: v1
  kind: Namespace
  metadata:
    name: kube-public
    uid: a6dac1d7-6e20-48ae-936e-1336c5dfdab7
    resourceVersion: "8"
    creationTimestamp: "2026-12-29T09:15:39Z"
    labels:
      kubernetes.io/metadata.name: kube-public
- apiVersion: v1
  kind: Namespace
  metadata:
    name: kube-system
    uid: 02a4ea26-4f4b-42e3-b945-a1c08867c2d3
    resourceVersion: "5"
    creationTimestamp: "2026-12-29T09:15:39Z"
    labels:
      kubernetes.io/metadata.name: kube-system
- apiVersion: v1
  kind: Namespace
  metadata:
    name: t1
    uid: cf1008dd-9850-409d-bb94-860ce4212f6f
    resourceVersion: "316"
    creationTimestamp: "2026-12-29T09:15:43Z"
    labels:
      kubernetes.io/metadata.name: t1
- apiVersion: v1
  kind: Namespace
  metadata:
    name: t2
    uid: 0c79942b-3505-4a54-a8ee-cd04ec9dedab
    resourceVersion: "434"
    creationTimestamp: "2026-12-29T09:15:45Z"
    labels:
      kubernetes.io/metadata.name: t2
- apiVersion: v1
  kind: Pod
  metadata:
    name: first
    namespace: t2
    uid: 4c6b500c-232d-4c79-acb7-43c993c8c930
    resourceVersion: "458"
    generation: 1
    creationTimestamp: "2026-12-29T09:15:46Z"
    labels:
      scheduling.muster/queue: speech
  spec:
    containers:
    - name: c
      image: pause
      resources:
        requests:
          cpu: "4"
          memory: 64Mi
    restartPolicy: Always
    terminationGracePeriodSeconds: 0
    nodeName: node-2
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
  status:
    phase: Running
    conditions:
    - type: Ready
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-29T09:15:46Z"
    - type: ContainersReady
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-29T09:15:46Z"
    - type: PodScheduled
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-29T09:15:46Z"
    startTime: "2026-12-29T09:15:46Z"
    containerStatuses:
    - name: c
      state:
        running:
          startedAt: "2026-12-29T09:15:46Z"
      lastState: {}
      ready: true
      restartCount: 0
- apiVersion: v1
  kind: Pod
  metadata:
    name: second
    namespace: t2
    uid: 1d8901f9-85b3-4b9c-bb80-436cc9eb21f0
    resourceVersion: "476"
    generation: 1
    creationTimestamp: "2026-12-29T09:15:46Z"
    labels:
      scheduling.muster/queue: speech
  spec:
    containers:
    - name: c
      image: pause
      resources:
        requests:
          cpu: "4"
          memory: 64Mi
    restartPolicy: Always
    terminationGracePeriodSeconds: 0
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
  status:
    phase: Pending
    conditions:
    - type: PodScheduled
      observedGeneration: 1
      status: "False"
      lastProbeTime: null
      lastTransitionTime: "2026-12-29T09:15:46Z"
      reason: Unschedulable
      message: "0/3 nodes are available: 1 Insufficient cpu, 2 node(s) were in another pool. preemption: 0/3 nodes are available: 1 No preemption victims found for incoming pod, 2 Preemption is not helpful for scheduling."
- apiVersion: v1
  kind: Pod
  metadata:
    name: train-0
    namespace: t2
    uid: dbba11e3-2a45-4857-ab8d-7041685c41bf
    resourceVersion: "462"
    generation: 1
    creationTimestamp: "2026-12-29T09:15:46Z"
    labels:
      scheduling.muster/queue: vision
    annotations:
      cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
      karpenter.sh/do-not-disrupt: "true"
  spec:
    containers:
    - name: c
      image: pause
      resources:
        requests:
          cpu: "4"
          memory: 64Mi
    restartPolicy: Always
    terminationGracePeriodSeconds: 0
    nodeName: node-0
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
      podGroupName: train
  status:
    phase: Running
    conditions:
    - type: Ready
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-29T09:15:46Z"
    - type: ContainersReady
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-29T09:15:46Z"
    - type: PodScheduled
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-29T09:15:46Z"
    startTime: "2026-12-29T09:15:46Z"
    containerStatuses:
    - name: c
      state:
        running:
          startedAt: "2026-12-29T09:15:46Z"
      lastState: {}
      ready: true
      restartCount: 0
- apiVersion: v1
  kind: Pod
  metadata:
    name: train-1
    namespace: t2
    uid: e271b937-5a99-4f29-b881-d3c1fc9293b2
    resourceVersion: "459"
    generation: 1
    creationTimestamp: "2026-12-29T09:15:46Z"
    labels:
      scheduling.muster/queue: vision
    annotations:
      cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
      karpenter.sh/do-not-disrupt: "true"
  spec:
    containers:
    - name: c
      image: pause
      resources:
        requests:
          cpu: "4"
          memory: 64Mi
    restartPolicy: Always
    terminationGracePeriodSeconds: 0
    nodeName: node-1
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
      podGroupName: train
  status:
    phase: Running
    conditions:
    - type: Ready
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-29T09:15:46Z"
    - type: ContainersReady
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-29T09:15:46Z"
    - type: PodScheduled
      status: "True"
      lastProbeTime: null
      lastTransitionTime: "2026-12-29T09:15:46Z"
    startTime: "2026-12-29T09:15:46Z"
    containerStatuses:
    - name: c
      state:
        running:
          startedAt: "2026-12-29T09:15:46Z"
      lastState: {}
      ready: true
      restartCount: 0
- apiVersion: v1
  kind: Service
  metadata:
    name: kubernetes
    namespace: default
    uid: 5d287a94-11f8-4ea0-855e-d68ebfe790b1
    resourceVersion: "213"
    creationTimestamp: "2026-12-29T09:15:41Z"
    labels:
      component: apiserver
      provider: kubernetes
  spec: {}
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    name: muster-557f9f64df
    namespace: kube-system
    uid: c64fa34b-b6e6-4889-bb16-710c7f5dd827
    resourceVersion: "323"
    generation: 2
    creationTimestamp: "2026-12-29T09:15:43Z"
    labels:
      app.kubernetes.io/component: scheduler
      app.kubernetes.io/name: muster
      pod-template-hash: 557f9f64df
    ownerReferences:
    - apiVersion: apps/v1
      kind: Deployment
      name: muster
      uid: 85c0c615-decf-434e-958e-98b132bbd5a5
      controller: true
      blockOwnerDeletion: true
  spec:
    replicas: 0
    selector:
      matchLabels:
        app.kubernetes.io/component: scheduler
        app.kubernetes.io/name: muster
        pod-template-hash: 557f9f64df
    template:
      metadata:
        labels:
          app.kubernetes.io/component: scheduler
          app.kubernetes.io/name: muster
          pod-template-hash: 557f9f64df
      spec:
        volumes:
        - name: config
          configMap: {}
        containers:
        - name: muster
          image: muster:0.3.0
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
    uid: e726b6a7-6d0b-4d6e-b262-0f50a1860002
    resourceVersion: "314"
    generation: 1
    creationTimestamp: "2026-12-29T09:15:43Z"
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
    name: train
    namespace: t2
    uid: ba3a745d-2da9-4113-9baa-40c59d8de67a
    resourceVersion: "457"
    creationTimestamp: "2026-12-29T09:15:46Z"
    finalizers:
    - scheduling.k8s.io/podgroup-protection
  spec:
    schedulingPolicy:
      gang:
        minCount: 2
    disruptionMode:
      single: {}
    priority: 0
  status:
    conditions:
    - type: PodGroupInitiallyScheduled
      status: "True"
      lastTransitionTime: "2026-12-29T09:15:46Z"
      reason: Scheduled
      message: ""
- apiVersion: scheduling.k8s.io/v1
  kind: PriorityClass
  metadata:
    name: system-cluster-critical
    uid: 0c038ff7-7eb7-4972-8a0a-ce745458c10c
    resourceVersion: "68"
    generation: 1
    creationTimestamp: "2026-12-29T09:15:40Z"
  value: 2000000000
  preemptionPolicy: PreemptLowerPriority
- apiVersion: scheduling.k8s.io/v1
  kind: PriorityClass
  metadata:
    name: system-node-critical
    uid: dd6dea94-803a-4b77-8e7c-b7496fa37003
    resourceVersion: "67"
    generation: 1
    creationTimestamp: "2026-12-29T09:15:40Z"
  value: 2000001000
  preemptionPolicy: PreemptLowerPriority
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queues
    namespace: kube-system
    uid: 84c971e3-ced6-4e0c-9439-eafdfa90ef6f
    resourceVersion: "448"
    creationTimestamp: "2026-12-29T09:15:46Z"
  data:
    queues.yaml: |
      - name: vision
        namespaces: [t2]
        pools: [fast, slow]
        guarantee: {cpu@fast: 8}
      - name: speech
        namespaces: [t2]
        pools: [slow]
        guarantee: {cpu@slow: 4}
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: muster-queue-usage
    namespace: kube-system
    uid: 4e9abafb-0799-4994-9c0e-831494b770b1
    resourceVersion: "464"
    creationTimestamp: "2026-12-29T09:15:46Z"
  data:
    args: '{"source":"ConfigMap","reclaim":"Guarantee","usageHalfLife":"1h0m0s","poolLabel":"pool"}'
    last-valid.yaml: |
      - name: vision
        namespaces: [t2]
        pools: [fast, slow]
        guarantee: {cpu@fast: 8}
      - name: speech
        namespaces: [t2]
        pools: [slow]
        guarantee: {cpu@slow: 4}
    usage.json: '{"time":1798535746,"queues":{"speech":[0,1099511627776]}}'
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: muster
    namespace: kube-system
    uid: 85c0c615-decf-434e-958e-98b132bbd5a5
    resourceVersion: "324"
    generation: 2
    creationTimestamp: "2026-12-29T09:15:43Z"
    labels:
      app.kubernetes.io/component: scheduler
      app.kubernetes.io/name: muster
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
          image: muster:0.3.0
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
    - type: Available
      status: "True"
      lastTransitionTime: "2026-12-29T09:15:43Z"
      reason: MinimumReplicasAvailable
      message: Deployment has minimum availability.
    - type: Progressing
      status: "True"
      lastTransitionTime: "2026-12-29T09:15:43Z"
      reason: NewReplicaSetAvailable
      message: ReplicaSet "muster-557f9f64df" has successfully progressed.
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-0.18f5aebb33b61954
    namespace: t1
    uid: 68807856-5318-4c29-a66e-f9889bee21ad
    resourceVersion: "370"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-0
    uid: 31b3ec36-5992-4fec-9133-ba54d50575e2
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (11) cannot be satisfied: 10 scheduled, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254176Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-1.18f5aebb33bddfdb
    namespace: t1
    uid: 59f356d8-d0ae-41c1-a095-7edafa0acd8e
    resourceVersion: "383"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-1
    uid: de6ed589-c1f9-43ed-ac27-e8c193bd3465
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (11) cannot be satisfied: 10 scheduled, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254204Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-10.18f5aebb33b7dc9c
    namespace: t1
    uid: 83596797-e8f3-4619-9395-a088d2a8e81e
    resourceVersion: "389"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-10
    uid: 57469d7f-028d-4e23-9f25-0fa9c1217422
    apiVersion: v1
  reason: FailedScheduling
  message: "0/10 nodes are available: 10 Insufficient cpu."
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254388Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-2.18f5aebb33b8d3cd
    namespace: t1
    uid: 9ae83c9e-aab2-4cd9-8ebe-60945354c2dc
    resourceVersion: "384"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-2
    uid: acbe80e9-aada-4914-a5da-65879e3726c2
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (11) cannot be satisfied: 10 scheduled, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254216Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-3.18f5aebb33beebd1
    namespace: t1
    uid: f40d47c4-c281-4a93-b712-a1a009b62c47
    resourceVersion: "382"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-3
    uid: 6d5161c2-9a13-48c6-8855-c695075cf454
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (11) cannot be satisfied: 10 scheduled, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254263Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-4.18f5aebb33bf50c3
    namespace: t1
    uid: 405df7d2-dba2-4398-b016-cef1c5b5e109
    resourceVersion: "386"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-4
    uid: 42796be7-d517-4f59-b0f0-215f87de6c09
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (11) cannot be satisfied: 10 scheduled, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254286Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-5.18f5aebb33beeca3
    namespace: t1
    uid: 7af23449-8d6e-40de-a6d9-40be6d58449d
    resourceVersion: "387"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-5
    uid: db2607c2-d5fe-4461-be19-ddebae3f3479
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (11) cannot be satisfied: 10 scheduled, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254300Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-6.18f5aebb33bab49e
    namespace: t1
    uid: 07654f9b-038c-4dec-bcf4-68cfad9ee355
    resourceVersion: "388"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-6
    uid: 2aaa1335-b166-46dd-8e63-b7cbaabbc843
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (11) cannot be satisfied: 10 scheduled, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254312Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-7.18f5aebb33b99953
    namespace: t1
    uid: 4a04ef7a-582f-4ad2-87ee-5e08551722f1
    resourceVersion: "385"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-7
    uid: ab559626-b86d-42af-89c3-800cf1569e90
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (11) cannot be satisfied: 10 scheduled, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254325Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-8.18f5aebb33be3fa9
    namespace: t1
    uid: b0defd79-366e-4e35-9a25-2914f6d34db5
    resourceVersion: "390"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-8
    uid: 36e39174-510c-44b4-9656-2b1691644a21
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (11) cannot be satisfied: 10 scheduled, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254358Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: too-large-9.18f5aebb33b1498c
    namespace: t1
    uid: b1ba7c74-239a-45c7-8058-c7eec3e04720
    resourceVersion: "391"
    creationTimestamp: "2026-12-29T09:15:45Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t1
    name: too-large-9
    uid: 7d23d6cc-ed45-4c75-bbf3-2bb9e07d6617
    apiVersion: v1
  reason: FailedScheduling
  message: 'pod group is unschedulable, 0/1 placements are available, first placement status: minCount (11) cannot be satisfied: 10 scheduled, 0 remaining, pod group preemption: No preemption victims found for incoming preemptor'
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:45.254374Z"
  reportingComponent: muster
- apiVersion: v1
  kind: Event
  metadata:
    name: second.18f5aebb7a1642e1
    namespace: t2
    uid: d2e970b2-a510-408f-87bc-1a7aa9a51e02
    resourceVersion: "477"
    creationTimestamp: "2026-12-29T09:15:46Z"
    annotations:
      scheduling.muster/listed: "true"
  involvedObject:
    kind: Pod
    namespace: t2
    name: second
    uid: 1d8901f9-85b3-4b9c-bb80-436cc9eb21f0
    apiVersion: v1
  reason: FailedScheduling
  message: "0/3 nodes are available: 1 Insufficient cpu, 2 node(s) were in another pool. preemption: 0/3 nodes are available: 1 No preemption victims found for incoming pod, 2 Preemption is not helpful for scheduling."
  source: {}
  lastTimestamp: null
  type: Warning
  eventTime: "2026-12-29T09:15:46.435309Z"
  reportingComponent: muster
muster snapshot: the messages of Events, containers and conditions are included, and can name Secrets or cloud accounts; --no-messages leaves them out
