apiVersion: batch/v1
kind: Job
metadata:
  name: pretrain
  namespace: vision
  annotations: {simulate.muster/arrive-at: 0m, scheduling.muster/gang: "true"}
spec:
  parallelism: 2
  completions: 2
  template:
    metadata:
      labels: {scheduling.muster/user: user1}
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 28800
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: transcribe
  namespace: speech
  annotations: {simulate.muster/arrive-at: 5m}
spec:
  parallelism: 1
  completions: 1
  template:
    metadata:
      labels: {scheduling.muster/user: user3}
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 10800
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: notebook
  namespace: robotics
  annotations: {simulate.muster/arrive-at: 10m}
spec:
  parallelism: 1
  completions: 1
  template:
    metadata:
      labels: {scheduling.muster/user: user5}
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 43200
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 1}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: ablation
  namespace: vision
  annotations: {simulate.muster/arrive-at: 15m}
spec:
  parallelism: 1
  completions: 1
  template:
    metadata:
      labels: {scheduling.muster/user: user1}
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 7200
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: policy
  namespace: robotics
  annotations: {simulate.muster/arrive-at: 20m}
spec:
  parallelism: 1
  completions: 1
  template:
    metadata:
      labels: {scheduling.muster/user: user6}
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 14400
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 4}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: vocoder
  namespace: speech
  annotations: {simulate.muster/arrive-at: 25m}
spec:
  parallelism: 1
  completions: 1
  template:
    metadata:
      labels: {scheduling.muster/user: user4}
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 18000
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: distil
  namespace: vision
  annotations: {simulate.muster/arrive-at: 30m}
spec:
  parallelism: 1
  completions: 1
  template:
    metadata:
      labels: {scheduling.muster/user: user1}
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 7200
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: finetune
  namespace: vision
  annotations: {simulate.muster/arrive-at: 40m}
spec:
  parallelism: 1
  completions: 1
  template:
    metadata:
      labels: {scheduling.muster/user: user2}
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 3600
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: align
  namespace: speech
  annotations: {simulate.muster/arrive-at: 50m, scheduling.muster/gang: "true"}
spec:
  parallelism: 2
  completions: 2
  template:
    metadata:
      labels: {scheduling.muster/user: user3}
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 10800
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
