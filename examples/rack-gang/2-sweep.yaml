apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata:
  name: sweep
  annotations:
    scheduling.muster/topology-preferred: example.com/rack,example.com/block
spec:
  schedulingPolicy:
    gang: {minCount: 5}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
spec:
  completionMode: Indexed
  completions: 5
  parallelism: 5
  template:
    spec:
      schedulingGroup: {podGroupName: sweep}
      restartPolicy: Never
      containers:
      - name: worker
        image: example.com/trainer:1
        resources:
          limits: {cpu: "64", nvidia.com/gpu: "8"}
