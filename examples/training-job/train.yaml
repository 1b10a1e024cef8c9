apiVersion: scheduling.k8s.io/v1beta1
kind: Workload
metadata:
  name: train
spec:
  controllerRef: {apiGroup: batch, kind: Job, name: train}
  podGroupTemplates:
    - name: workers
      schedulingPolicy:
        gang: {minCount: 16}
      disruptionMode:
        all: {}
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata:
  name: train
spec:
  workloadRef: {workloadName: train, templateName: workers}
  schedulingPolicy:
    gang: {minCount: 16}
  disruptionMode:
    all: {}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: train
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  # Without this rule, each drained pod would count against backoffLimit.
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
  template:
    spec:
      schedulerName: muster
      schedulingGroup: {podGroupName: train}
      restartPolicy: Never
      containers:
        - name: trainer
          image: example.com/trainer:1
          resources:
            requests: {cpu: "64", memory: 768Gi}
            limits: {nvidia.com/gpu: "8"}
