#!/bin/sh
# versions.sh - configuration, gates and objects of Kubernetes v1.38.
set -eu
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

cat >config.yaml <<'YAML'
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
percentageOfPlacementsToScore: 100
profiles:
- percentageOfPlacementsToScore: 30
  plugins:
    placementFeasible: {enabled: [{name: GangScheduling}]}
    reserve: {enabled: [{name: DefaultPreemption}]}
    bind: {enabled: [{name: DeferredPodScheduling}, {name: DefaultBinder}]}
YAML
cat >cluster.yaml <<'YAML'
apiVersion: v1
kind: Node
metadata: {name: n1}
status: {allocatable: {cpu: 3, pods: 9}, nodeInfo: {kubeletVersion: v1.38.0}}
---
apiVersion: v1
kind: Pod
metadata: {name: low}
spec: {nodeName: n1, containers: [{name: c, image: i, resources: {requests: {cpu: 2}}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: grow}
spec:
  nodeName: n1
  podNetwork: Isolated
  priorityClassName: system-cluster-critical
  containers: [{name: c, image: i, resources: {requests: {cpu: 2}}}]
status:
  extraNodeAllocatableResources: []
  conditions: [{type: PodResizePending, status: "True", reason: Deferred}]
YAML
for profile in muster upstream; do
    expect 0 'profiles[0].percentageOfPlacementsToScore has no effect' \
        simulate -f cluster.yaml --config config.yaml --profile $profile
    absent 'unknown field'
    absent placementFeasible
    expect 0 'PodGroupPreemptionPolicy was removed in Kubernetes v1.38' \
        simulate -f cluster.yaml --feature-gates PodGroupPreemptionPolicy=true --profile $profile
    expect 0 'DRAPartitionableDevices is locked to true' \
        simulate -f cluster.yaml --feature-gates DRAPartitionableDevices=false --profile $profile
    expect 0 '' simulate -f cluster.yaml --feature-gates PerPodPIDLimit=true --profile $profile
    absent warning

    # The kubelet's version decides whether a resize evicts.
    expect 0 '"op":"delete"' simulate -f cluster.yaml -o effects --profile $profile --record run.jsonl
    expect 0 '' simulate --replay run.jsonl
    sed 's/v1.38.0/v1.37.2/' cluster.yaml >older.yaml
    expect 0 '' simulate -f older.yaml -o effects --profile $profile --record run.jsonl
    absent '"op":"delete"'
    expect 0 '' simulate --replay run.jsonl
    expect 0 'the resize of pod grow is deferred until node n1 has room' \
        explain -f older.yaml pod/grow --profile $profile

    # What is printed is a configuration for v1.38.
    expect 0 DeferredPodScheduling config show --profile $profile --feature-gates GenericWorkload=true
    absent permit
    mv out shown.yaml
    expect 0 '' config check shown.yaml --profile $profile --feature-gates GenericWorkload=true
    absent warning
done
sed 's/placementFeasible/permit/' config.yaml >permit.yaml
expect 0 'v1.38 refuses GangScheduling here' simulate -f cluster.yaml --config permit.yaml
expect 0 placementFeasible config show --config permit.yaml
sed 's/GangScheduling/DeferredPodScheduling/' permit.yaml >resize.yaml
expect 0 'v1.38 refuses DeferredPodScheduling here' simulate -f cluster.yaml --config resize.yaml
expect 0 plugins config show --feature-gates GenericWorkload=false,AllAlpha=false,DRAWorkloadResourceClaims=false
sed 's/bind: .*/bind: {disabled: [{name: DefaultBinder}]}/' config.yaml >unbound.yaml
expect 2 'at least one bind plugin' simulate -f cluster.yaml --config unbound.yaml
sed 's/: 30/: 101/' config.yaml >range.yaml
expect 2 'not in valid range' simulate -f cluster.yaml --config range.yaml
sed -i 's/GangScheduling/NodeName/' config.yaml
expect 2 'does not extend PlacementFeasiblePlugin' simulate -f cluster.yaml --config config.yaml

expect 0 SchedulerEvaluationCompleted simulate -f cluster.yaml -o yaml --record run.jsonl
expect 0 '' simulate --replay run.jsonl

echo '{apiVersion: v1, kind: Pod, metadata: {name: new}, spec: {containers: [{name: c, image: i}]}}' >pod.yaml
expect 0 DeferredPodScheduling explain -f cluster.yaml -f pod.yaml pod/new --scores -o json --profile upstream

echo '{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: g},
  spec: {schedulingPolicy: {basic: {}}, disruptionMode: {all: {}}}}' >group.yaml
expect 0 'requires the gang policy' simulate -f cluster.yaml -f group.yaml
finish
