apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: one-gpu}
spec:
  spec:
    devices:
      requests:
      - name: gpu
        exactly:
          deviceClassName: gpu.nvidia.com
---
apiVersion: v1
kind: Pod
metadata:
  name: notebook-0
spec:
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: one-gpu}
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
  name: notebook-1
spec:
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: one-gpu}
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
  name: notebook-2
spec:
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: one-gpu}
  containers:
  - name: main
    image: registry.example.com/model:1
    resources:
      requests: {cpu: "8"}
      claims: [{name: gpu}]
