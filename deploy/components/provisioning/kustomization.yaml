# Optional: the permissions for provisioningClassName (docs/autoscalers.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- rbac.yaml
