# muster in kube-scheduler's place: it schedules the pods of default-scheduler.
#
# It takes part in the election for kube-scheduler's own Lease, so at any time one of them
# schedules, never both. docs/install.md says how to hand over, and back.
#
# kube-scheduler must run with --feature-gates=GenericWorkload=true. It can win the Lease whenever
# muster restarts, and without the gate it binds gangs in part.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kube-system
resources:
- ../../base
configMapGenerator:
- name: muster-config
  files:
  - scheduler.yaml
patches:
- target: {kind: Role, name: muster}
  patch: |-
    - op: replace
      path: /rules/1/resourceNames
      value: [kube-scheduler]
- target: {kind: Deployment, name: muster}
  patch: |-
    - op: add
      path: /spec/template/spec/nodeSelector
      value: {node-role.kubernetes.io/control-plane: ""}
