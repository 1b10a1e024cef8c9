#!/bin/sh
# situations.sh - rollouts and autoscalers among the situations of situations/README.md, and those
# that need no rule of their own.
set -eu
dumps=$(cd "$(dirname "$0")/situations" && pwd)
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

stuck='the rolling update is stuck: the new pod needs the capacity of the old one,'
expect 3 "$stuck" explain -f "$dumps/01-chat.yaml" deploy/chat -n serve
has '^  remedy +let an old pod stop first: in deployment/chat, .*maxUnavailable: 1'
expect 3 'rolling update is stuck' doctor -f "$dumps/01-chat.yaml"
sed '/kind: Deployment, metadata/s|metadata: {|&ownerReferences: [{apiVersion: x.io/v1, kind: Model, name: m, uid: m, controller: true}], |' \
    "$dumps/01-chat.yaml" >in.yaml
expect 3 'in the part of model/m that configures deployment/chat' explain -f in.yaml
# Without its status the Deployment is reconciled again, which keeps the surge.
sed '/kind: Deployment, metadata/s/, status: {.*/}/' "$dumps/01-chat.yaml" >in.yaml
expect 3 "$stuck" explain -f in.yaml
# Stopping the old pod is no remedy if the new one does not fit in its place.
sed '/name: chat-7c9d5-w9qzt/s|nvidia.com/gpu: "2"|nvidia.com/gpu: "3"|g' "$dumps/01-chat.yaml" >in.yaml
expect 3 'largest suitable node has 2' explain -f in.yaml
absent 'rolling update'
# replica REVISION NUMBER CPUS [NODE]
replica() {
    object v1 Pod "name: w-$1-$2, uid: $1$2, resourceVersion: '1', labels: {a: b, pod-template-hash: $1},
        ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: w-$1, uid: $1, controller: true}]" \
        "spec: {nodeName: '${4-}', containers: [{name: c, image: i, resources: {requests: {cpu: $3}}}]}"
}
{ replica aa 1 4 node-0; replica aa 2 4 node-0; replica bb 1 4; } >in.yaml
expect 3 'maxUnavailable: 1' explain -f in.yaml --nodes 1:cpu=8
{ replica aa 1 4 node-0; replica aa 2 4 node-0; replica bb 1 8; } >in.yaml
expect 3 'let the old pods stop first' explain -f in.yaml --nodes 1:cpu=8
absent maxUnavailable
# A written version scales down during an update too.
{
    replica aa 1 1 node-0; replica bb 1 1 node-0
    object apps/v1 Deployment 'name: w' "spec: {replicas: 1, selector: {matchLabels: {a: b}},
        template: {metadata: {labels: {a: b}}, spec: {containers: [$container]}}}"
} >in.yaml
expect 0 'pods: 1 bound' simulate -f in.yaml --nodes 1:cpu=8

expect 3 'Karpenter adds no node: Failed to schedule pod, all available instance types exceed' \
    explain -f "$dumps/12-diffusion.yaml" deploy/diffusion -n serve
has 'change the limit or requirement that Karpenter names'
absent 'rolling update'
sed 's/reason: FailedScheduling, source: {component: karpenter}/reason: NotTriggerScaleUp/' \
    "$dumps/12-diffusion.yaml" >in.yaml
expect 3 'Cluster Autoscaler adds no node' explain -f in.yaml
sed 's/component: karpenter/component: default-scheduler/' "$dumps/12-diffusion.yaml" >in.yaml
expect 3 'not enough free nvidia.com/gpu' explain -f in.yaml
absent 'adds no node'

expect 3 '8 nvidia.com/gpu remain free, but no node has 8' explain -f "$dumps/05-sft.yaml" job/sft -n ml
# Nothing has finished, so a job is expected to run as long again as it has.
has '^  start +in about 2h30m, at 2026-12-26T08:00:00Z, when job/(probe|sweep)-. ends'
expect 3 'not enough free nvidia.com/gpu' explain -f "$dumps/07-ranker.yaml" vcjob/ranker -n ml
has '^  start +in about 10h, .* when vcjob/plots ends'
expect 3 'resources.limits: Required value' explain -f "$dumps/13-lora.yaml" trainjob/lora -n ml
has 'correct that in trainjob/lora'
replica aa 1 1 gpu-1 >in.yaml
expect 3 'in its pods, spec.containers[0].resources.limits: Required' explain -A -f "$dumps/13-lora.yaml" -f in.yaml

# Of two stored pods that wait for one free node, the first is not running.
for name in a b; do
    object v1 Pod "name: $name, uid: $name, resourceVersion: '1'" "spec: {containers: [$container]}"
done >in.yaml
expect 3 'the pending pod default/a would be placed before it' explain -f in.yaml pod/b --nodes 1:cpu=1
absent 'stop pod/a'
absent 'evicts pod/a'

# A written pod is admitted although it has a UID, a creation time and a status.
{
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 10'
    object v1 Pod "name: p, uid: p, creationTimestamp: '2020-01-01T00:00:00Z'" \
        "spec: {priorityClassName: high, containers: [$container]}
status: {phase: Pending}"
} >in.yaml
sim 0 'priority: 10' 1 -o yaml

finish
