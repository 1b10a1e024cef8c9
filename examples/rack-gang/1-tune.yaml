apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata:
  name: tune
spec:
  schedulingPolicy:
    gang: {minCount: 2}
  schedulingConstraints:
    topology: [{key: example.com/rack}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: tune
spec:
  completionMode: Indexed
  completions: 2
  parallelism: 2
  template:
    spec:
      schedulingGroup: {podGroupName: tune}
      restartPolicy: Never
      containers:
      - name: worker
        image: example.com/trainer:1
        resources:
          limits: {cpu: "64", nvidia.com/gpu: "8"}
