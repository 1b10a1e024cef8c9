apiVersion: jobset.x-k8s.io/v1alpha2
kind: JobSet
metadata:
  name: torch-jobset
  annotations:
    scheduling.muster/gang: "true"
spec:
  # The first pod to fail restarts all ranks. If that pod was evicted, the restart does not count.
  # In a drain, a peer can fail first.
  failurePolicy:
    maxRestarts: 10  # retries
    rules:
    - name: evicted
      action: RestartJobSetAndIgnoreMaxRestarts
      onJobFailureReasons: [PodFailurePolicy]
  replicatedJobs:
  - name: workers
    template:
      spec:
        parallelism: 4  # pods
        completions: 4  # pods
        backoffLimit: 0
        podFailurePolicy:
          rules:
          - action: FailJob
            onPodConditions: [{type: DisruptionTarget, status: "True"}]
        template:
          spec:
            schedulerName: muster
            restartPolicy: Never
            # As process 1, torchrun would ignore SIGTERM until it has started its workers.
            shareProcessNamespace: true
            # A save must end within this time, and within torchrun's limit below.
            terminationGracePeriodSeconds: 120
            containers:
            - name: worker
              image: example.com/pytorch:2.13  # image
              command:
              - torchrun
              - --nnodes=4  # pods
              - --nproc-per-node=8  # GPUs
              - --node-rank=$(JOB_COMPLETION_INDEX)
              - --master-addr=$(NAME)-workers-0-0.$(NAME)
              - /code/train.py
              - --checkpoint=/checkpoints/$(NAME).pt
              - --steps=1200
              env:
              - name: NAME
                valueFrom:
                  fieldRef: {fieldPath: "metadata.labels['jobset.sigs.k8s.io/jobset-name']"}
              - {name: TORCH_ELASTIC_SHUTDOWN_TIMEOUT, value: "110"}
              resources:
                requests: {cpu: 16, memory: 64Gi}
                limits: {nvidia.com/gpu: 8}  # GPUs
              volumeMounts:
              - {name: code, mountPath: /code}
              - {name: checkpoints, mountPath: /checkpoints}
              - {name: shm, mountPath: /dev/shm}
            volumes:
            - {name: code, configMap: {name: train-code}}
            - {name: checkpoints, persistentVolumeClaim: {claimName: checkpoints}}
            - {name: shm, emptyDir: {medium: Memory}}
