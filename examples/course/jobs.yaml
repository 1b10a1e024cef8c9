apiVersion: batch/v1
kind: Job
metadata:
  name: long
  annotations: {simulate.muster/arrive-at: 120h, simulate.muster/run-for: 71h}
spec:
  template:
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 259200
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: short
  annotations: {simulate.muster/arrive-at: 121h, simulate.muster/run-for: 23h}
spec:
  template:
    spec:
      schedulerName: muster
      activeDeadlineSeconds: 86400
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: students
  annotations: {simulate.muster/arrive-at: 169h, simulate.muster/run-for: 3h}
spec:
  parallelism: 8
  completions: 8
  template:
    spec:
      schedulerName: muster
      nodeSelector: {course: ml}
      tolerations: [{key: course, value: ml}]
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 1}}}]
