apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu.nvidia.com}
spec:
  selectors:
  - cel:
      expression: device.driver == 'gpu.nvidia.com' && device.attributes['gpu.nvidia.com'].type == 'gpu'
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: rdma.example.com}
spec:
  selectors:
  - cel:
      expression: device.driver == 'nic.example.com' && device.attributes['nic.example.com'].rdma
---
apiVersion: v1
kind: Node
metadata: {name: gpu-a}
status:
  allocatable: {cpu: "96", memory: 1Ti, pods: "110"}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpu-a-gpus}
spec:
  driver: gpu.nvidia.com
  nodeName: gpu-a
  pool: {name: gpu-a, generation: 1, resourceSliceCount: 1}
  devices:
  - name: gpu-0
    attributes:
      type: {string: gpu}
      productName: {string: NVIDIA H100 80GB HBM3}
      cudaComputeCapability: {version: 9.0.0}
      resource.kubernetes.io/pcieRoot: {string: "pci0000:00"}
    capacity:
      memory: {value: 80Gi}
  - name: gpu-1
    attributes:
      type: {string: gpu}
      productName: {string: NVIDIA H100 80GB HBM3}
      cudaComputeCapability: {version: 9.0.0}
      resource.kubernetes.io/pcieRoot: {string: "pci0000:80"}
    capacity:
      memory: {value: 80Gi}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpu-a-nics}
spec:
  driver: nic.example.com
  nodeName: gpu-a
  pool: {name: gpu-a, generation: 1, resourceSliceCount: 1}
  devices:
  - name: nic-0
    attributes:
      rdma: {bool: true}
      resource.kubernetes.io/pcieRoot: {string: "pci0000:80"}
  - name: nic-1
    attributes:
      rdma: {bool: true}
      resource.kubernetes.io/pcieRoot: {string: "pci0000:00"}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-b}
status:
  allocatable: {cpu: "96", memory: 1Ti, pods: "110"}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpu-b-gpus}
spec:
  driver: gpu.nvidia.com
  nodeName: gpu-b
  pool: {name: gpu-b, generation: 1, resourceSliceCount: 1}
  devices:
  - name: gpu-0
    attributes:
      type: {string: gpu}
      productName: {string: NVIDIA H100 80GB HBM3}
      cudaComputeCapability: {version: 9.0.0}
      resource.kubernetes.io/pcieRoot: {string: "pci0000:00"}
    capacity:
      memory: {value: 80Gi}
  - name: gpu-1
    attributes:
      type: {string: gpu}
      productName: {string: NVIDIA H100 80GB HBM3}
      cudaComputeCapability: {version: 9.0.0}
      resource.kubernetes.io/pcieRoot: {string: "pci0000:80"}
    capacity:
      memory: {value: 80Gi}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpu-b-nics}
spec:
  driver: nic.example.com
  nodeName: gpu-b
  pool: {name: gpu-b, generation: 1, resourceSliceCount: 1}
  devices:
  - name: nic-0
    attributes:
      rdma: {bool: true}
      resource.kubernetes.io/pcieRoot: {string: "pci0000:80"}
  - name: nic-1
    attributes:
      rdma: {bool: true}
      resource.kubernetes.io/pcieRoot: {string: "pci0000:80"}
