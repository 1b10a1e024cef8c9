apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata: {name: rl}
spec:
  schedulingPolicy: {gang: {minCount: 2}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: learner}
spec:
  completionMode: Indexed
  completions: 1
  template:
    metadata:
      labels: {role: learner}
    spec:
      schedulingGroup: {podGroupName: rl}
      restartPolicy: Never
      containers:
      - name: learner
        image: registry.example.com/rl:1
        resources:
          limits: {cpu: "32", memory: 256Gi, example.com/gpu: "8"}
---
apiVersion: batch/v1
kind: Job
metadata: {name: sampler}
spec:
  completionMode: Indexed
  completions: 1
  template:
    spec:
      schedulingGroup: {podGroupName: rl}
      restartPolicy: Never
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector: {matchLabels: {role: learner}}
      containers:
      - name: sampler
        image: registry.example.com/rl:1
        resources:
          limits: {cpu: "8", memory: 64Gi, example.com/gpu: "2"}
