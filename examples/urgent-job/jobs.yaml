apiVersion: batch/v1
kind: Job
metadata:
  name: pretrain
  annotations: {scheduling.muster/gang: "true", simulate.muster/arrive-at: 0s, simulate.muster/run-for: 8h}
spec:
  parallelism: 2
  completions: 2
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: tune
  annotations: {simulate.muster/arrive-at: 5m, simulate.muster/run-for: 8h}
spec:
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: evaluate
  annotations: {simulate.muster/arrive-at: 10m, simulate.muster/run-for: 8h}
spec:
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: high}
value: 1000
---
apiVersion: batch/v1
kind: Job
metadata:
  name: urgent
  annotations: {simulate.muster/arrive-at: 1h, simulate.muster/run-for: 30m}
spec:
  template:
    spec:
      schedulerName: muster
      priorityClassName: high
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
