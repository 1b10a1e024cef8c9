# The Service gives the pods their DNS names, so that all ranks find rank 0.
apiVersion: v1
kind: Service
metadata:
  name: torch-job
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {job-name: torch-job}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: torch-job
  annotations:
    scheduling.muster/gang: "true"
spec:
  parallelism: 4  # pods
  completions: 4  # pods
  completionMode: Indexed
  # A pod's own evictions do not count, but each drain of a peer uses one retry.
  backoffLimitPerIndex: 10  # retries
  maxFailedIndexes: 0
  podFailurePolicy:
    rules:
    - action: Ignore
      onPodConditions: [{type: DisruptionTarget, status: "True"}]
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      subdomain: torch-job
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
        - --master-addr=$(NAME)-0.$(NAME)
        - /code/train.py
        - --checkpoint=/checkpoints/$(NAME).pt
        - --steps=1200
        env:
        - name: NAME
          valueFrom:
            fieldRef: {fieldPath: "metadata.labels['job-name']"}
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
