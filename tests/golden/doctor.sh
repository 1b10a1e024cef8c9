#!/bin/sh
# doctor.sh - each check of muster doctor, on files.
set -eu
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"
gpus='containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 8}}}]'
member='schedulingGroup: {podGroupName: train}'

# object VERSION KIND NAME FIELDS
object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}\n' "$@"; }
gang() { object scheduling.k8s.io/v1beta1 PodGroup "$1" "spec: {schedulingPolicy: {gang: {minCount: $2}}}"; }
# pod NAME [SPEC] [STATUS]
pod() { object v1 Pod "$1" "spec: {$gpus, $member, ${2:-}}, status: {${3:-}}"; }
node() { object v1 Node "$1" 'status: {allocatable: {pods: 9, nvidia.com/gpu: 8}}'; }
finds() { expect "$1" "$2" doctor -f in.yaml -o json; }

{ gang train 2; pod a; pod b; } >in.yaml
finds 0 'pods by phase: 2 Pending, 0 Running'
expect 0 '0 blockers, 1 warning, 1 unchecked' doctor -f in.yaml train
expect 0 'no groups or pods in namespace other' doctor -f in.yaml -n other
expect 2 'no group, pod or workload "absent"' doctor -f in.yaml absent
expect 0 '0 blockers' doctor -f in.yaml --nodes 2:nvidia.com/gpu=8
node n1 >>in.yaml
finds 3 '1 of 2 required pods fit: not enough free nvidia.com/gpu'
finds 3 'add 1 node like n1'

{ gang trian 2; pod a; pod b; } >in.yaml
finds 3 'did you mean trian?'
finds 3 empty-group
expect 0 empty-group doctor -f in.yaml trian

{ gang train 2; pod a 'schedulerName: muster'; pod b 'priorityClassName: system-node-critical'; } >in.yaml
finds 3 mixed-priority
finds 3 mixed-scheduler

{ gang train 2; pod a; pod b 'schedulerName: mustre'; } >in.yaml
finds 3 mustre

object v1 Pod typo "spec: {$gpus, schedulerName: mustre}" >in.yaml
echo 'mode: second-scheduler' >values.yaml
expect 0 'if they are meant for muster, correct' doctor -f in.yaml --config values.yaml -o json

{
    gang train 4
    object batch/v1 Job fit "spec: {parallelism: 3, template: {spec: {restartPolicy: Never, $gpus, $member}}}"
} >in.yaml
finds 3 'minCount is 4, but Job default/fit creates only 3'
expect 3 min-count doctor -f in.yaml fit

{
    gang train 2
    object apps/v1 StatefulSet db "spec: {replicas: 2, selector: {matchLabels: {a: b}},
        template: {metadata: {labels: {a: b}}, spec: {$gpus, $member}}}"
} >in.yaml
finds 3 'podManagementPolicy: Parallel'

{ node n1; gang train 2; pod a 'nodeName: n1' 'phase: Running'; pod b 'nodeName: n1' 'phase: Failed'; } >in.yaml
finds 3 'only 1 of its 2 required pods has a node, holding 8 nvidia.com/gpu'
sed -i s/Failed/Succeeded/ in.yaml
finds 0 '1 Running, 1 Succeeded'

{
    node n1; gang train 1; pod a '' 'nominatedNodeName: gone'
    object v1 Event old 'reason: FailedScheduling, involvedObject: {kind: Pod, name: a},
        message: outdated, lastTimestamp: "2026-01-01T00:00:00Z"'
    object events.k8s.io/v1 Event new 'reason: FailedScheduling, regarding: {kind: Pod, name: a},
        note: "recent\e[2J", eventTime: "2026-01-02T00:00:00.000000Z"'
} >in.yaml
finds 0 'is nominated to node gone, which does not exist'
finds 0 '1 FailedScheduling event, the last 0s ago: recent'
expect 0 failed-scheduling doctor -f in.yaml
absent "$(printf '\033')"
finish
