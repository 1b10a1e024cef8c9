apiVersion: batch/v1
kind: Job
metadata:
  name: prepare
  annotations: {simulate.muster/arrive-at: 0m, simulate.muster/run-for: 10m}
spec:
  template:
    spec:
      activeDeadlineSeconds: 660
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/job:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: tune
  annotations: {simulate.muster/arrive-at: 0m, simulate.muster/run-for: 38m}
spec:
  template:
    spec:
      activeDeadlineSeconds: 2400
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/job:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata:
  name: train
spec:
  schedulingPolicy:
    gang: {minCount: 2}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: train
  annotations: {simulate.muster/arrive-at: 1m, simulate.muster/run-for: 10m}
spec:
  completions: 2
  parallelism: 2
  template:
    spec:
      schedulingGroup: {podGroupName: train}
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/job:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
  annotations: {simulate.muster/arrive-at: 7m, simulate.muster/run-for: 30m}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/job:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: evaluate
  annotations: {simulate.muster/arrive-at: 9m, simulate.muster/run-for: 15m}
spec:
  template:
    spec:
      activeDeadlineSeconds: 1200
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/job:1, resources: {limits: {nvidia.com/gpu: "8"}}}
