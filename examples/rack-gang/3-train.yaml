apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata:
  name: train
spec:
  schedulingPolicy:
    gang: {minCount: 5}
  schedulingConstraints:
    topology: [{key: example.com/rack}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: train
spec:
  completionMode: Indexed
  completions: 5
  parallelism: 5
  template:
    spec:
      schedulingGroup: {podGroupName: train}
      restartPolicy: Never
      containers:
      - name: worker
        image: example.com/trainer:1
        resources:
          limits: {cpu: "64", nvidia.com/gpu: "8"}
