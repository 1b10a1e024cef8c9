apiVersion: leaderworkerset.x-k8s.io/v1
kind: LeaderWorkerSet
metadata:
  name: prefill
spec:
  replicas: 1
  leaderWorkerTemplate:
    size: 2
    workerTemplate:
      spec:
        schedulingGroup: {podGroupName: prefill}
        containers:
        - name: server
          image: example.com/inference:1
          resources:
            limits: {nvidia.com/gpu: 8}
---
apiVersion: leaderworkerset.x-k8s.io/v1
kind: LeaderWorkerSet
metadata:
  name: decode
spec:
  replicas: 1
  leaderWorkerTemplate:
    size: 4
    workerTemplate:
      spec:
        schedulingGroup: {podGroupName: decode}
        containers:
        - name: server
          image: example.com/inference:1
          resources:
            limits: {nvidia.com/gpu: 8}
