# As the folder above, for an overlay that has the ConfigMap muster-installation.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
- ../common
configMapGenerator:
- name: muster-installation
  namespace: kube-system
  behavior: merge
  literals: ["evictions=[]"]
