# muster beside kube-scheduler: it schedules the pods that say `schedulerName: muster`.
# Two schedulers can overcommit a node that they share; see ../dedicated-nodes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kube-system
resources:
- ../../base
configMapGenerator:
- name: muster-config
  files:
  - scheduler.yaml
