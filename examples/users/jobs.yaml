apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
  annotations: {simulate.muster/arrive-at: 0s, simulate.muster/run-for: 1h}
spec:
  parallelism: 6
  completions: 6
  template:
    metadata:
      labels: {scheduling.muster/user: user1}
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: tune
  annotations: {simulate.muster/arrive-at: 10m, simulate.muster/run-for: 1h}
spec:
  template:
    metadata:
      labels: {scheduling.muster/user: user2}
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
