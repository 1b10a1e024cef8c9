apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: high}
value: 1000
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: two-gpus}
spec:
  spec:
    devices:
      requests:
      - name: gpus
        exactly:
          deviceClassName: gpu.nvidia.com
          count: 2
          selectors:
          - cel:
              expression: device.capacity['gpu.nvidia.com'].memory.compareTo(quantity('80Gi')) >= 0
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata:
  name: train
  annotations: {simulate.muster/arrive-at: 1m}
spec:
  priorityClassName: high
  schedulingPolicy:
    gang: {minCount: 2}
---
apiVersion: v1
kind: Pod
metadata:
  name: train-0
  annotations: {simulate.muster/arrive-at: 1m}
spec:
  priorityClassName: high
  schedulingGroup: {podGroupName: train}
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: two-gpus}
  containers:
  - name: main
    image: registry.example.com/model:1
    resources:
      requests: {cpu: "8"}
      claims: [{name: gpu}]
---
apiVersion: v1
kind: Pod
metadata:
  name: train-1
  annotations: {simulate.muster/arrive-at: 1m}
spec:
  priorityClassName: high
  schedulingGroup: {podGroupName: train}
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: two-gpus}
  containers:
  - name: main
    image: registry.example.com/model:1
    resources:
      requests: {cpu: "8"}
      claims: [{name: gpu}]
