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
metadata: {name: mig.nvidia.com}
spec:
  selectors:
  - cel:
      expression: device.driver == 'gpu.nvidia.com' && device.attributes['gpu.nvidia.com'].type == 'mig'
---
apiVersion: v1
kind: Node
metadata: {name: gpu-a}
status:
  allocatable: {cpu: "96", memory: 1Ti, pods: "110"}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpu-a-counters}
spec:
  driver: gpu.nvidia.com
  nodeName: gpu-a
  pool: {name: gpu-a, generation: 1, resourceSliceCount: 2}
  sharedCounters:
  - name: gpu-0
    counters:
      memory-slice-0: {value: "1"}
      memory-slice-1: {value: "1"}
      memory-slice-2: {value: "1"}
      memory-slice-3: {value: "1"}
      memory-slice-4: {value: "1"}
      memory-slice-5: {value: "1"}
      memory-slice-6: {value: "1"}
      memory-slice-7: {value: "1"}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpu-a-devices}
spec:
  driver: gpu.nvidia.com
  nodeName: gpu-a
  pool: {name: gpu-a, generation: 1, resourceSliceCount: 2}
  devices:
  - name: gpu-0
    attributes:
      type: {string: gpu}
      productName: {string: NVIDIA H100 80GB HBM3}
      cudaComputeCapability: {version: 9.0.0}
      resource.kubernetes.io/pcieRoot: {string: "pci0000:00"}
    capacity:
      memory: {value: 80Gi}
    consumesCounters:
    - counterSet: gpu-0
      counters:
        memory-slice-0: {value: "1"}
        memory-slice-1: {value: "1"}
        memory-slice-2: {value: "1"}
        memory-slice-3: {value: "1"}
        memory-slice-4: {value: "1"}
        memory-slice-5: {value: "1"}
        memory-slice-6: {value: "1"}
        memory-slice-7: {value: "1"}
  - name: gpu-0-mig-3g40gb-0
    attributes:
      type: {string: mig}
      profile: {string: 3g.40gb}
    consumesCounters:
    - counterSet: gpu-0
      counters:
        memory-slice-0: {value: "1"}
        memory-slice-1: {value: "1"}
        memory-slice-2: {value: "1"}
        memory-slice-3: {value: "1"}
  - name: gpu-0-mig-3g40gb-4
    attributes:
      type: {string: mig}
      profile: {string: 3g.40gb}
    consumesCounters:
    - counterSet: gpu-0
      counters:
        memory-slice-4: {value: "1"}
        memory-slice-5: {value: "1"}
        memory-slice-6: {value: "1"}
        memory-slice-7: {value: "1"}
  - name: gpu-0-mig-2g20gb-0
    attributes:
      type: {string: mig}
      profile: {string: 2g.20gb}
    consumesCounters:
    - counterSet: gpu-0
      counters:
        memory-slice-0: {value: "1"}
        memory-slice-1: {value: "1"}
  - name: gpu-0-mig-2g20gb-2
    attributes:
      type: {string: mig}
      profile: {string: 2g.20gb}
    consumesCounters:
    - counterSet: gpu-0
      counters:
        memory-slice-2: {value: "1"}
        memory-slice-3: {value: "1"}
  - name: gpu-0-mig-2g20gb-4
    attributes:
      type: {string: mig}
      profile: {string: 2g.20gb}
    consumesCounters:
    - counterSet: gpu-0
      counters:
        memory-slice-4: {value: "1"}
        memory-slice-5: {value: "1"}
