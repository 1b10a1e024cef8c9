# As second-scheduler, with team queues (docs/teams.md). Edit queues.yaml and apply again: the
# ConfigMap keeps its name, so the scheduler takes the change without a restart.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kube-system
resources:
- ../../base
components:
- ../../components/queues
configMapGenerator:
- name: muster-config
  files:
  - scheduler.yaml
- name: muster-queues
  files:
  - queues.yaml
  options:
    disableNameSuffixHash: true
