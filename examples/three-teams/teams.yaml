apiVersion: v1
kind: ConfigMap
metadata: {name: muster-queues, namespace: kube-system}
data:
  queues.yaml: |
    - {name: vision, namespaces: [vision], guarantee: {nvidia.com/gpu: 24}}
    - {name: speech, namespaces: [speech], guarantee: {nvidia.com/gpu: 16}}
    - {name: robotics, namespaces: [robotics], guarantee: {nvidia.com/gpu: 8}}
