apiVersion: batch/v1
kind: Job
metadata:
  name: prepare
  annotations: {simulate.muster/arrive-at: 0m, simulate.muster/run-for: 15m}
spec:
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/job:1, resources: {limits: {nvidia.com/gpu: "6"}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
  annotations: {simulate.muster/arrive-at: 1m, simulate.muster/run-for: 4h}
spec:
  template:
    metadata:
      annotations: {scheduling.muster/movable: "true"}
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/job:1, resources: {limits: {nvidia.com/gpu: "2"}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: serve
  annotations: {simulate.muster/arrive-at: 2m, simulate.muster/run-for: 8h}
spec:
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/job:1, resources: {limits: {nvidia.com/gpu: "4"}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: train
  annotations: {simulate.muster/arrive-at: 20m, simulate.muster/run-for: 1h}
spec:
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/job:1, resources: {limits: {nvidia.com/gpu: "8"}}}
