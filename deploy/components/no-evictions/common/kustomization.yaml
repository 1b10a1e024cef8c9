# Sets the argument, and takes away the right. Use the folder above, or ../merged.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- argument.yaml
patches:
- target: {kind: ClusterRole, name: muster}
  patch: |-
    - {op: test, path: /rules/0/resources, value: [pods]}
    - {op: replace, path: /rules/0/verbs, value: [get, list, watch]}
# Kustomize cannot copy an empty list, so the argument comes under YAML's merge key.
# What one profile forbids is forbidden in all.
replacements:
- source: {kind: Arguments, name: no-evictions, fieldPath: spec}
  targets:
  - select: {kind: ConfigMap, name: muster-config}
    fieldPaths: ['data.scheduler\.yaml.profiles.0.pluginConfig.[name=GangScheduling].args.<<']
    options: {create: true}
