# Two nodes for six hours.
apiVersion: batch/v1
kind: Job
metadata:
  name: pretrain
  annotations: {scheduling.muster/gang: "true"}
spec:
  parallelism: 2
  completions: 2
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      activeDeadlineSeconds: 21600
      containers:
      - {name: main, image: example.com/pretrain, resources: {limits: {nvidia.com/gpu: 8}}}
---
# Two nodes for two hours.
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
  annotations: {scheduling.muster/gang: "true"}
spec:
  parallelism: 2
  completions: 2
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      activeDeadlineSeconds: 7200
      containers:
      - {name: main, image: example.com/sweep, resources: {limits: {nvidia.com/gpu: 8}}}
---
# Two nodes for three hours.
apiVersion: batch/v1
kind: Job
metadata:
  name: finetune
  annotations: {scheduling.muster/gang: "true"}
spec:
  parallelism: 2
  completions: 2
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      activeDeadlineSeconds: 10800
      containers:
      - {name: main, image: example.com/finetune, resources: {limits: {nvidia.com/gpu: 8}}}
---
# One node for half an hour.
apiVersion: batch/v1
kind: Job
metadata:
  name: evaluate
spec:
  parallelism: 1
  completions: 1
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      activeDeadlineSeconds: 1800
      containers:
      - {name: main, image: example.com/evaluate, resources: {limits: {nvidia.com/gpu: 8}}}
---
# All four nodes for an hour.
apiVersion: batch/v1
kind: Job
metadata:
  name: scale-test
  annotations: {scheduling.muster/gang: "true"}
spec:
  parallelism: 4
  completions: 4
  template:
    spec:
      schedulerName: muster
      restartPolicy: Never
      activeDeadlineSeconds: 3600
      containers:
      - {name: main, image: example.com/scale-test, resources: {limits: {nvidia.com/gpu: 8}}}
