# The default profile with a short bindingTimeout: the oracle is slow to wait out ten minutes.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- schedulerName: default-scheduler
  pluginConfig:
  - name: DynamicResources
    args: {bindingTimeout: 2s}
