# As second-scheduler, but muster uses only nodes labeled scheduler=muster. Taint those nodes to keep
# kube-scheduler off them; docs/install.md has the commands. To use another label, change it both
# here and in scheduler.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kube-system
resources:
- ../../base
configMapGenerator:
- name: muster-config
  files:
  - scheduler.yaml
# This tells explain and preflight about the label in scheduler.yaml.
- name: muster-installation
  options: {disableNameSuffixHash: true}
  literals: [schedulerNames=muster, dedicatedNodes=scheduler=muster]
