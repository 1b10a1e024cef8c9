apiVersion: batch/v1
kind: Job
metadata:
  name: detect
  namespace: vision
  annotations: {scheduling.muster/gang: "true", simulate.muster/arrive-at: 0s, simulate.muster/run-for: 2h}
spec:
  completions: 2
  parallelism: 2
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: segment
  namespace: vision
  annotations: {scheduling.muster/gang: "true", simulate.muster/arrive-at: 1m, simulate.muster/run-for: 2h}
spec:
  completions: 2
  parallelism: 2
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: transcribe
  namespace: speech
  annotations: {scheduling.muster/gang: "true", simulate.muster/arrive-at: 10m, simulate.muster/run-for: 30m}
spec:
  completions: 2
  parallelism: 2
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "8"}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: translate
  namespace: speech
  annotations: {scheduling.muster/gang: "true", simulate.muster/arrive-at: 15m, simulate.muster/run-for: 30m}
spec:
  completions: 2
  parallelism: 2
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers:
      - {name: worker, image: example.com/trainer:1, resources: {limits: {nvidia.com/gpu: "8"}}}
