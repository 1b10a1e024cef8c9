# Optional: the permissions for team queues (docs/teams.md), from any source.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- rbac.yaml
