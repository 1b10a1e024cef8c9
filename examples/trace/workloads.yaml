# Two invented days, as `kubectl get workloads -A -o yaml` lists them, less the fields that muster does not read.
apiVersion: kueue.x-k8s.io/v1beta2
kind: WorkloadList
items:
- metadata: {name: job-1, namespace: speech, creationTimestamp: "2026-03-02T09:40:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 4}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-02T09:40:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-02T17:30:00Z"}
- metadata: {name: job-2, namespace: llm, creationTimestamp: "2026-03-02T12:45:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 8}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-02T12:45:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-02T16:15:00Z"}
- metadata: {name: job-3, namespace: llm, creationTimestamp: "2026-03-02T13:20:00Z"}
  spec: {podSets: [{count: 2, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 8}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-02T13:20:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-02T18:10:00Z"}
- metadata: {name: job-4, namespace: llm, creationTimestamp: "2026-03-02T16:10:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 8}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-02T16:15:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-02T22:55:00Z"}
- metadata: {name: job-5, namespace: speech, creationTimestamp: "2026-03-02T17:00:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 2}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-02T17:00:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-02T18:00:00Z"}
- metadata: {name: job-6, namespace: vision, creationTimestamp: "2026-03-02T18:25:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 4}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-02T18:25:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-02T21:15:00Z"}
- metadata: {name: job-7, namespace: llm, creationTimestamp: "2026-03-02T20:45:00Z"}
  spec: {podSets: [{count: 2, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 8}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-02T20:45:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-02T23:05:00Z"}
- metadata: {name: job-8, namespace: llm, creationTimestamp: "2026-03-02T23:25:00Z"}
  spec: {podSets: [{count: 3, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 8}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-02T23:25:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T00:25:00Z"}
- metadata: {name: job-9, namespace: llm, creationTimestamp: "2026-03-02T23:45:00Z"}
  spec: {podSets: [{count: 3, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 8}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T00:25:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T03:05:00Z"}
- metadata: {name: job-10, namespace: vision, creationTimestamp: "2026-03-03T00:55:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 4}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T00:55:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T03:55:00Z"}
- metadata: {name: job-11, namespace: speech, creationTimestamp: "2026-03-03T04:05:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 2}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T04:05:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T06:55:00Z"}
- metadata: {name: job-12, namespace: vision, creationTimestamp: "2026-03-03T05:25:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 4}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T05:25:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T06:35:00Z"}
- metadata: {name: job-13, namespace: vision, creationTimestamp: "2026-03-03T07:40:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 2}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T07:40:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T10:10:00Z"}
- metadata: {name: job-14, namespace: llm, creationTimestamp: "2026-03-03T09:20:00Z"}
  spec: {podSets: [{count: 4, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 8}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T10:10:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T14:20:00Z"}
- metadata: {name: job-15, namespace: speech, creationTimestamp: "2026-03-03T09:40:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 4}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T14:20:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T16:00:00Z"}
- metadata: {name: job-16, namespace: vision, creationTimestamp: "2026-03-03T11:35:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 4}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T14:20:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T20:20:00Z"}
- metadata: {name: job-17, namespace: llm, creationTimestamp: "2026-03-03T13:35:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 8}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T14:20:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T20:20:00Z"}
- metadata: {name: job-18, namespace: llm, creationTimestamp: "2026-03-03T14:50:00Z"}
  spec: {podSets: [{count: 4, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 8}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T20:20:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-03T21:30:00Z"}
- metadata: {name: job-19, namespace: vision, creationTimestamp: "2026-03-03T17:00:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 1}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T21:30:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-04T04:20:00Z"}
- metadata: {name: job-20, namespace: vision, creationTimestamp: "2026-03-03T19:30:00Z"}
  spec: {podSets: [{count: 1, template: {spec: {containers: [{name: w, resources: {limits: {nvidia.com/gpu: 8}}}]}}}]}
  status:
    conditions:
    - {type: Admitted, status: "True", lastTransitionTime: "2026-03-03T21:30:00Z"}
    - {type: Finished, status: "True", lastTransitionTime: "2026-03-04T04:40:00Z"}
