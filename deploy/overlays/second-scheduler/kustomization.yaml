# muster beside kube-scheduler: it schedules the pods that say `schedulerName: muster`.
# On shared nodes, kube-scheduler's backlog wins every contested GPU; see ../dedicated-nodes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kube-system
resources:
- ../../base
configMapGenerator:
- name: muster-config
  files:
  - scheduler.yaml
