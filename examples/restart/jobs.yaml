apiVersion: batch/v1
kind: Job
metadata:
  name: train
  annotations: {scheduling.muster/gang: "true"}
spec:
  parallelism: 2
  completions: 2
  podReplacementPolicy: Failed
  template:
    metadata:
      annotations: {simulate.muster/delete-at: 1h}
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers: [{name: worker, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: notebook
  annotations: {simulate.muster/arrive-at: 10m}
spec:
  schedulerName: muster
  containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 1}}}]
