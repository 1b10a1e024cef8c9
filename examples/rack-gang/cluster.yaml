# Two blocks, four racks, eight GPUs per node.
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata: {name: a1, labels: {example.com/block: east, example.com/rack: rack-a}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: a2, labels: {example.com/block: east, example.com/rack: rack-a}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: a3, labels: {example.com/block: east, example.com/rack: rack-a}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: a4, labels: {example.com/block: east, example.com/rack: rack-a}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: b1, labels: {example.com/block: east, example.com/rack: rack-b}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: b2, labels: {example.com/block: east, example.com/rack: rack-b}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: c1, labels: {example.com/block: west, example.com/rack: rack-c}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: c2, labels: {example.com/block: west, example.com/rack: rack-c}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: c3, labels: {example.com/block: west, example.com/rack: rack-c}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: d1, labels: {example.com/block: west, example.com/rack: rack-d}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: d2, labels: {example.com/block: west, example.com/rack: rack-d}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
- apiVersion: v1
  kind: Node
  metadata: {name: d3, labels: {example.com/block: west, example.com/rack: rack-d}}
  status: {allocatable: {cpu: "96", memory: 1Ti, nvidia.com/gpu: "8", pods: "110"}}
