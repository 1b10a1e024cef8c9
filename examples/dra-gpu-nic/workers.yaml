apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: aligned}
spec:
  spec:
    devices:
      requests:
      - name: gpu
        exactly:
          deviceClassName: gpu.nvidia.com
      - name: nic
        exactly:
          deviceClassName: rdma.example.com
      constraints:
      - matchAttribute: resource.kubernetes.io/pcieRoot
---
apiVersion: v1
kind: Pod
metadata:
  name: worker-0
spec:
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: aligned}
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
  name: worker-1
spec:
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: aligned}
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
  name: worker-2
spec:
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: aligned}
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
  name: worker-3
spec:
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: aligned}
  containers:
  - name: main
    image: registry.example.com/model:1
    resources:
      requests: {cpu: "8"}
      claims: [{name: gpu}]
