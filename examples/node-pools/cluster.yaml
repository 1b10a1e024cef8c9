apiVersion: v1
kind: Node
metadata:
  name: h100-0
  labels: {nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3}
status:
  allocatable: {nvidia.com/gpu: 8, pods: 110}
---
apiVersion: v1
kind: Node
metadata:
  name: h100-1
  labels: {nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3}
status:
  allocatable: {nvidia.com/gpu: 8, pods: 110}
---
apiVersion: v1
kind: Node
metadata:
  name: t4-0
  labels: {nvidia.com/gpu.product: Tesla-T4}
status:
  allocatable: {nvidia.com/gpu: 8, pods: 110}
---
apiVersion: v1
kind: Pod
metadata: {name: first, namespace: vision}
spec:
  schedulerName: muster
  containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: second, namespace: vision}
spec:
  schedulerName: muster
  containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: third, namespace: vision}
spec:
  schedulerName: muster
  containers: [{name: main, image: busybox, resources: {limits: {nvidia.com/gpu: 8}}}]
