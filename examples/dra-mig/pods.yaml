apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: small}
spec:
  spec:
    devices:
      requests:
      - name: mig
        exactly:
          deviceClassName: mig.nvidia.com
          selectors:
          - cel:
              expression: device.attributes['gpu.nvidia.com'].profile == '2g.20gb'
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: half}
spec:
  spec:
    devices:
      requests:
      - name: mig
        exactly:
          deviceClassName: mig.nvidia.com
          selectors:
          - cel:
              expression: device.attributes['gpu.nvidia.com'].profile == '3g.40gb'
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: whole}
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
  name: embed
spec:
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: small}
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
  name: serve
spec:
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: half}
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
  name: train
spec:
  resourceClaims:
  - {name: gpu, resourceClaimTemplateName: whole}
  containers:
  - name: main
    image: registry.example.com/model:1
    resources:
      requests: {cpu: "8"}
      claims: [{name: gpu}]
