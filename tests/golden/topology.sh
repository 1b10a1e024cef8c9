#!/bin/sh
# topology.sh - topology on the command line: explain, top --by, the annotation on pod templates.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/support/expect.sh
. "$root/tests/support/expect.sh"
cp "$root"/examples/rack-gang/*.yaml .
racks=20:cpu=96,nvidia.com/gpu=8,label:example.com/rack=rack/2

expect 3 '"nearest":"rack-a"' explain podgroup/train -f cluster.yaml -f 3-train.yaml -o json
check "what the rack lacks" grep -qF '"lacks":"cpu 64, nvidia.com/gpu 8"' out
expect 3 'and 2 more' explain podgroup/train --nodes "$racks" -f 3-train.yaml -o wide
expect 3 '0 candidates; 3 nodes lack the label' explain podgroup/train --nodes 3:cpu=96 -f 3-train.yaml -o wide
absent 'would succeed'

expect 0 '(no label)' top -f cluster.yaml --nodes 1:cpu=8,nvidia.com/gpu=64 --by example.com/block
check "unlabelled nodes are no domain" grep -qF '96 free in 2 domains, at most 48 in one (east)' out
expect 0 '"largestOn": "rack-a"' top -f cluster.yaml --by example.com/rack -o json
expect 2 'is not a node label key' top -f cluster.yaml --by 'a b'

for node in a1 a2 c1; do
    cat <<YAML
---
apiVersion: v1
kind: Pod
metadata: {name: on-$node}
spec: {nodeName: $node, schedulingGroup: {podGroupName: wide}, containers: [{name: c, image: i}]}
YAML
done >running.yaml
expect 0 '"domains": 2' top groups -f cluster.yaml -f running.yaml --by example.com/rack -o json

cat >job.yaml <<'YAML'
apiVersion: batch/v1
kind: Job
metadata: {name: ring}
spec:
  completionMode: Indexed
  completions: 3
  parallelism: 3
  scheduling: {schedulingPolicy: {gang: {}}}
  template:
    metadata:
      annotations: {scheduling.muster/topology-preferred: example.com/rack}
    spec:
      restartPolicy: Never
      containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 8}}}]
YAML
expect_wide 0 ' c3 ' simulate -f cluster.yaml -f job.yaml
absent ' a1 '

# A term about racks scores the nodes of one rack alike, but one about hosts does not.
near_data() {
    for node in e1 e2 e3; do
        echo "{apiVersion: v1, kind: Node, status: {allocatable: {cpu: 96, pods: 9}},
 metadata: {name: $node, labels: {kubernetes.io/hostname: $node, example.com/rack: rack-e}}}
---"
    done
    cat <<YAML
{apiVersion: v1, kind: Pod, metadata: {name: data, labels: {app: data}},
 spec: {nodeName: e3, containers: [{name: c, image: i, resources: {requests: {cpu: 40}}}]}}
---
{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: near},
 spec: {schedulingPolicy: {gang: {minCount: 1}}, schedulingConstraints: {topology: [{key: example.com/rack}]}}}
---
apiVersion: v1
kind: Pod
metadata: {name: reader}
spec:
  schedulingGroup: {podGroupName: near}
  containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - {topologyKey: example.com/rack, labelSelector: {matchLabels: {app: data}}}
      preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 100, podAffinityTerm: {topologyKey: $1, labelSelector: {matchLabels: {app: data}}}}
YAML
}
near_data example.com/rack >near.yaml
expect 0 '"node":"e1"' simulate -f cluster.yaml -f near.yaml -o effects
near_data kubernetes.io/hostname >near.yaml
expect 0 '"node":"e3"' simulate -f cluster.yaml -f near.yaml -o effects
finish
