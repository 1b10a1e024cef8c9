apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata: {name: embed, namespace: search}
spec:
  schedulingPolicy: {gang: {minCount: 12}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: embed
  namespace: search
  annotations: {simulate.muster/arrive-at: 0s, simulate.muster/run-for: 50m}
spec:
  completions: 12
  parallelism: 12
  template:
    spec:
      schedulingGroup: {podGroupName: embed}
      restartPolicy: Never
      activeDeadlineSeconds: 3600
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata: {name: distill, namespace: speech}
spec:
  schedulingPolicy: {gang: {minCount: 8}}
  schedulingConstraints: {topology: [{key: example.com/rack}]}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: distill
  namespace: speech
  annotations: {simulate.muster/arrive-at: 5m, simulate.muster/run-for: 90m}
spec:
  completions: 8
  parallelism: 8
  template:
    spec:
      schedulingGroup: {podGroupName: distill}
      restartPolicy: Never
      activeDeadlineSeconds: 6000
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata: {name: sweep, namespace: vision}
spec:
  schedulingPolicy: {gang: {minCount: 21}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
  namespace: vision
  annotations: {simulate.muster/arrive-at: 15m, simulate.muster/run-for: 70m}
spec:
  completions: 21
  parallelism: 21
  template:
    spec:
      schedulingGroup: {podGroupName: sweep}
      restartPolicy: Never
      activeDeadlineSeconds: 4800
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "4"}}}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata: {name: finetune-large, namespace: language}
spec:
  schedulingPolicy: {gang: {minCount: 24}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: finetune-large
  namespace: language
  annotations: {simulate.muster/arrive-at: 30m, simulate.muster/run-for: 4h}
spec:
  completions: 24
  parallelism: 24
  template:
    spec:
      schedulingGroup: {podGroupName: finetune-large}
      restartPolicy: Never
      activeDeadlineSeconds: 15000
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata: {name: rerank, namespace: search}
spec:
  schedulingPolicy: {gang: {minCount: 16}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: rerank
  namespace: search
  annotations: {simulate.muster/arrive-at: 40m, simulate.muster/run-for: 45m}
spec:
  completions: 16
  parallelism: 16
  template:
    spec:
      schedulingGroup: {podGroupName: rerank}
      restartPolicy: Never
      activeDeadlineSeconds: 3300
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata: {name: segment, namespace: vision}
spec:
  schedulingPolicy: {gang: {minCount: 6}}
  schedulingConstraints: {topology: [{key: example.com/rack}]}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: segment
  namespace: vision
  annotations: {simulate.muster/arrive-at: 70m, simulate.muster/run-for: 3h}
spec:
  completions: 6
  parallelism: 6
  template:
    spec:
      schedulingGroup: {podGroupName: segment}
      restartPolicy: Never
      activeDeadlineSeconds: 11400
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata: {name: evaluate, namespace: language}
spec:
  schedulingPolicy: {gang: {minCount: 7}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: evaluate
  namespace: language
  annotations: {simulate.muster/arrive-at: 2h, simulate.muster/run-for: 2h}
spec:
  completions: 7
  parallelism: 7
  template:
    spec:
      schedulingGroup: {podGroupName: evaluate}
      restartPolicy: Never
      activeDeadlineSeconds: 7800
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "2"}}}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata: {name: pretrain, namespace: language}
spec:
  schedulingPolicy: {gang: {minCount: 20}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: pretrain
  namespace: language
  annotations: {simulate.muster/arrive-at: 140m, simulate.muster/run-for: 8h}
spec:
  completions: 20
  parallelism: 20
  template:
    spec:
      schedulingGroup: {podGroupName: pretrain}
      restartPolicy: Never
      activeDeadlineSeconds: 29400
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "8"}}}
