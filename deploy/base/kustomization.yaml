# What both overlays share. It has no configuration and no Lease of its own: take an overlay.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kube-system
labels:
- pairs:
    app.kubernetes.io/name: muster
    app.kubernetes.io/component: scheduler
resources:
- serviceaccount.yaml
- rbac.yaml
- deployment.yaml
- pdb.yaml
images:
- name: muster
  newTag: 0.13.0
