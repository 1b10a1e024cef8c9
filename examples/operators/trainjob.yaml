apiVersion: trainer.kubeflow.org/v1alpha1
kind: TrainingRuntime
metadata:
  name: torch
  labels:
    # Kubeflow's SDK refuses a runtime without this label.
    trainer.kubeflow.org/framework: torch
spec:
  mlPolicy:
    torch: {}
  template:
    spec:
      # A lost pod fails its Job, and JobSet then recreates all Jobs.
      failurePolicy:
        maxRestarts: 10
      replicatedJobs:
        - name: node
          template:
            metadata:
              labels:
                trainer.kubeflow.org/trainjob-ancestor-step: trainer
            spec:
              backoffLimit: 0
              template:
                spec:
                  schedulerName: muster
                  containers:
                    - name: node
                      image: example.com/trainer:1
---
apiVersion: trainer.kubeflow.org/v1alpha1
kind: TrainJob
metadata:
  name: tune
spec:
  runtimeRef: {kind: TrainingRuntime, name: torch}
  trainer:
    numNodes: 4
    resourcesPerNode:
      requests: {cpu: "16", memory: 128Gi}
      limits: {nvidia.com/gpu: "8"}
