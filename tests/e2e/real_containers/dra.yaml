# Kubernetes' own DRA test driver with eight mock devices per node.
apiVersion: v1
kind: ServiceAccount
metadata: {name: dra, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: dra}
rules:
- {apiGroups: [resource.k8s.io], resources: [resourceslices], verbs: ["*"]}
- {apiGroups: ["", resource.k8s.io], resources: [nodes, resourceclaims], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: dra}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: dra}
subjects: [{kind: ServiceAccount, name: dra, namespace: kube-system}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: dra-driver, namespace: kube-system}
spec:
  selector: {matchLabels: {app: dra}}
  template:
    metadata: {labels: {app: dra}}
    spec:
      serviceAccountName: dra
      terminationGracePeriodSeconds: 1
      priorityClassName: system-node-critical
      containers:
      - name: driver
        image: local.test/drivers:1
        command: [dra-driver]
        args: [kubelet-plugin, --drivername=gpu.example.com, --node-name=$(NODE), --num-devices=8, -v=3]
        env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        volumeMounts:
        - {name: registry, mountPath: /var/lib/kubelet/plugins_registry}
        - {name: plugin, mountPath: /var/lib/kubelet/plugins/gpu.example.com}
        - {name: cdi, mountPath: /var/run/cdi}
      volumes:
      - {name: registry, hostPath: {path: /var/lib/kubelet/plugins_registry}}
      - {name: plugin, hostPath: {path: /var/lib/kubelet/plugins/gpu.example.com, type: DirectoryOrCreate}}
      - {name: cdi, hostPath: {path: /run/cdi, type: DirectoryOrCreate}}
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu.example.com}
spec: {selectors: [{cel: {expression: 'device.driver == "gpu.example.com"'}}]}
