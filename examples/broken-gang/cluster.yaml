apiVersion: v1
kind: Node
metadata: {name: gpu-0}
status:
  allocatable: {nvidia.com/gpu: 8, pods: 110}
---
apiVersion: v1
kind: Node
metadata:
  name: gpu-1
  annotations: {simulate.muster/delete-at: 1h}
status:
  allocatable: {nvidia.com/gpu: 8, pods: 110}
