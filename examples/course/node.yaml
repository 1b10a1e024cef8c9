apiVersion: v1
kind: Node
metadata:
  name: gpu-0
  labels: {course: ml, scheduling.muster/maintenance-time: "1780876800"}  # 2026-06-08, a week after the start
status: {allocatable: {nvidia.com/gpu: 8, pods: 110}}
---
# The course begins.
apiVersion: v1
kind: Node
metadata:
  name: gpu-0
  labels: {course: ml}
  annotations: {simulate.muster/arrive-at: 168h}
spec:
  taints: [{key: course, value: ml, effect: NoSchedule}]
status: {allocatable: {nvidia.com/gpu: 8, pods: 110}}
---
# The course ends.
apiVersion: v1
kind: Node
metadata:
  name: gpu-0
  annotations: {simulate.muster/arrive-at: 176h}
status: {allocatable: {nvidia.com/gpu: 8, pods: 110}}
