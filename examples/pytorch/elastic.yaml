# The Service gives the pods their DNS names, so that all ranks find rank 0.
apiVersion: v1
kind: Service
metadata:
  name: torch-elastic
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {job-name: torch-elastic}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: torch-elastic
spec:
  parallelism: 4  # pods
  completions: 4  # pods
  completionMode: Indexed
  # A pod's own evictions do not count, but each loss of rank 0 uses one retry.
  backoffLimitPerIndex: 10  # retries
  maxFailedIndexes: 0
  podFailurePolicy:
    rules:
    - action: Ignore
      onPodConditions: [{type: DisruptionTarget, status: "True"}]
  # Otherwise a pod that still waits would start alone after the end, and fail.
  successPolicy:
    rules: [{succeededIndexes: "0"}]
  template:
    metadata:
      labels:
        pod-group.scheduling.sigs.k8s.io/name: torch-elastic
        pod-group.scheduling.sigs.k8s.io/min-available: "2"  # minimum
    spec:
      schedulerName: muster
      restartPolicy: Never
      subdomain: torch-elastic
      # As process 1, torchrun would ignore SIGTERM until it has started its workers.
      shareProcessNamespace: true
      # A save must end within this time, and within torchrun's limit below.
      terminationGracePeriodSeconds: 120
      containers:
      - name: worker
        image: example.com/pytorch:2.13  # image
        command:
        - sh
        - -c
        - |
          # Rank 0 may still be pulling its image. torchrun would fail after two minutes, and use a retry.
          [ "$JOB_COMPLETION_INDEX" = 0 ] || python -c "
          import socket, time
          end = time.time() + 900
          while time.time() < end:
              try:
                  socket.create_connection(('$NAME-0.$NAME', 29400), 5).close()
                  break
              except OSError:
                  time.sleep(1)"
          # Without is_host, rank 0 asks DNS whether to host the others, and may get the address of its predecessor.
          exec torchrun --rdzv-conf=is_host=$((JOB_COMPLETION_INDEX == 0)) "$@"
        - sh
        args:
        - --nnodes=2:4  # pods, after the minimum
        - --nproc-per-node=8  # GPUs
        - --rdzv-backend=c10d
        - --rdzv-endpoint=$(NAME)-0.$(NAME)
        - --rdzv-id=$(NAME)
        # The remaining pods use one restart each time that the job shrinks.
        - --max-restarts=100
        - /code/train.py
        - --checkpoint=/checkpoints/$(NAME).pt
        - --steps=1200
        env:
        - name: NAME
          valueFrom:
            fieldRef: {fieldPath: "metadata.labels['job-name']"}
        - {name: TORCH_ELASTIC_SHUTDOWN_TIMEOUT, value: "110"}
        # With a shared store, restarted ranks can read the addresses from before the restart.
        - {name: TORCH_DISABLE_SHARE_RDZV_TCP_STORE, value: "1"}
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
