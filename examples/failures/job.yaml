apiVersion: batch/v1
kind: Job
metadata:
  name: train
  annotations:
    scheduling.muster/gang: "true"
    simulate.muster/fail-at: 1h
    simulate.muster/exit-code: "137"
    simulate.muster/fail-reason: OOMKilled
    simulate.muster/follow-peers-after: 5s
spec:
  parallelism: 3
  completions: 3
  completionMode: Indexed
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers: [{name: worker, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
