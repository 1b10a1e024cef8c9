# The chart is rooted here so that its templates can read base/ and components/.
apiVersion: v2
name: muster
description: A Kubernetes scheduler for gangs, topology, preemption and devices
type: application
version: 0.13.0
appVersion: 0.13.0
kubeVersion: ">=1.29.0-0"
keywords: [scheduler, gang-scheduling, gpu]
