# Optional: muster deletes no pod, and loses the right to. Needs Kustomize v5.8.
# If your overlay has the ConfigMap muster-installation, as dedicated-nodes does, use ./merged.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
- common
# This tells the commands.
configMapGenerator:
- name: muster-installation
  namespace: kube-system
  options: {disableNameSuffixHash: true}
  literals: ["evictions=[]"]
