# For spark-yunikorn.yaml: muster simulate --config spark-yunikorn.config.yaml -f spark-yunikorn.yaml
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- schedulerName: yunikorn
  pluginConfig:
  - name: GangScheduling
    args: {placeholders: WithinQuota}
