apiVersion: scheduling.k8s.io/v1beta1
kind: Workload
metadata:
  name: llm
spec:
  compositePodGroupTemplates:
  - name: replica
    schedulingPolicy:
      gang: {minGroupCount: 2}
    schedulingConstraints:
      topology: [{key: example.com/block}]
    podGroupTemplates:
    - name: prefill
      schedulingPolicy:
        gang: {minCount: 2}
      schedulingConstraints:
        topology: [{key: example.com/rack}]
    - name: decode
      schedulingPolicy:
        gang: {minCount: 4}
      schedulingConstraints:
        topology: [{key: example.com/rack}]
---
apiVersion: scheduling.k8s.io/v1beta1
kind: CompositePodGroup
metadata:
  name: llm
spec:
  workloadRef: {workloadName: llm, templateName: replica}
  schedulingPolicy:
    gang: {minGroupCount: 2}
  schedulingConstraints:
    topology: [{key: example.com/block}]
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata:
  name: prefill
spec:
  parentCompositePodGroupName: llm
  workloadRef: {workloadName: llm, templateName: prefill}
  schedulingPolicy:
    gang: {minCount: 2}
  schedulingConstraints:
    topology: [{key: example.com/rack}]
---
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata:
  name: decode
spec:
  parentCompositePodGroupName: llm
  workloadRef: {workloadName: llm, templateName: decode}
  schedulingPolicy:
    gang: {minCount: 4}
  schedulingConstraints:
    topology: [{key: example.com/rack}]
