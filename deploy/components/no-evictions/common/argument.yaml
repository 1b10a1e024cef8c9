# Only kustomization.yaml reads this object. It is not applied.
apiVersion: scheduling.muster/v1
kind: Arguments
metadata:
  name: no-evictions
  annotations: {config.kubernetes.io/local-config: "true"}
spec: {evictions: []}
