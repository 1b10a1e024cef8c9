#!/bin/sh
# refusals.sh - an owner's pods avoid the node whose kubelet has refused one, and doctor reports it.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

RACK=nvidia.com/gpu.clique
# The first letter of a node's name is its rack.
gpu_nodes() {
    for name; do
        object v1 Node "name: $name, labels: {$RACK: ${name%?}}" 'status: {allocatable: {pods: "9", nvidia.com/gpu: "8"}}'
    done
}
# gpu_pod NAME GPUS [METADATA] [SPEC] [STATUS]
gpu_pod() {
    object v1 Pod "name: $1, ${3-}" \
        "spec: {containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: $2}}}], ${4-}}, status: {${5-}}"
}
# of JOB [TIME] [UID]
of() {
    echo "annotations: {$AT: ${2-0s}},
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: $1, uid: ${3-old}, controller: true}]"
}
# refused NAME NODE METADATA [REASON]
refused() { gpu_pod "$1" 4 "$3" "nodeName: $2" "phase: Failed, reason: ${4-TopologyAffinityError}"; }
# members METADATA GPUS...
members() {
    metadata=$1 k=0
    shift
    for gpus; do gpu_pod "g-$((k += 1))" "$gpus" "$metadata" 'schedulingGroup: {podGroupName: g}'; done
}
# binds NAME NODES [FLAG...]
binds() {
    scenario=$1 want=$2
    shift 2
    "$MUSTER" simulate -f in.yaml -o effects --record run.jsonl "$@" >out 2>&1
    got=$(sed -n 's|.*"op":"bind".*"node":"\([a-z0-9]*\)".*|\1|p' out | LC_ALL=C sort | xargs)
    check "$scenario: nodes $got, want $want" [ "$got" = "$want" ]
    check "$scenario: replays" replays
}
half_full() { gpu_nodes a1 a2; gpu_pod half 4 '' 'nodeName: a1'; }

# ---- single pods ----

for row in TopologyAffinityError:a2 UnexpectedAdmissionError:a2 OutOfnvidia.com/gpu:a2 Evicted:a1; do
    { half_full; refused old a1 "$(of j)" "${row%:*}"; gpu_pod new 4 "$(of j 29m new)"; } >in.yaml
    binds "${row%:*}" "${row#*:}"
done
{ half_full; refused old a1 "$(of j)"; gpu_pod new 4 "$(of j 30m)"; } >in.yaml
binds 'the refusal expires' a1
{ half_full; refused old a1 "$(of j)"; gpu_pod other 4 "$(of k 2s)"; } >in.yaml
binds 'another owner still gets the node' a1
{ half_full; refused old a1 "namespace: other, $(of j)"; gpu_pod new 4 "$(of j 1s)"; } >in.yaml
binds 'another namespace has no say' a1
{ gpu_nodes a1 a2; refused old a1 "$(of j)"; gpu_pod new 4 "$(of j 1s)"; } >in.yaml
binds 'profile upstream' a1 --profile upstream
{
    gpu_nodes a1 a2; gpu_pod low 8 '' 'nodeName: a2'; refused old a1 "$(of j)"
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 9'
    gpu_pod new 4 "$(of j 5s)" 'priorityClassName: high'
} >in.yaml
binds 'the only node with room' a1
saw '"op":"bind"' 5
saw "$EVICT" ''
{ half_full; refused older a2 "$(of j 1s)"; refused old a1 "$(of j 2s)"; gpu_pod new 4 "$(of j 3s)"; } >in.yaml
binds 'the older refusal gives way' a2
for row in other:128:a2 default:127:a2 default:128:a1; do
    {
        half_full; refused old a1 "$(of j)"; gpu_pod new 4 "$(of j 2s)"
        for i in $(seq "$(echo $row | cut -d: -f2)"); do refused "p$i" a2 "namespace: ${row%%:*}, $(of "k$i" 1s)"; done
    } >in.yaml
    binds "many refusals, $row" "${row##*:}"
done

# ---- gangs ----

SET='labels: {jobset.sigs.k8s.io/jobset-name: s}'
two_racks() { gpu_nodes a1 a2 b1 b2 b3; refused old a1 "$SET, $(of j)"; }
{ two_racks; gang g 2; members "$(of k 1s)" 8 8; } >in.yaml
binds 'another gang takes the smallest rack' 'a1 a2'
{ two_racks; gang g 2; members "$SET, $(of k 1s new)" 8 8; } >in.yaml
binds 'a restarted JobSet stays compact' 'b1 b2'
{ two_racks; gang g 2 '' "schedulingConstraints: {topology: [{key: $RACK}]}"; members "$SET, $(of j 1s)" 8 8; } >in.yaml
binds 'a required rack' 'b1 b2'
{ two_racks; gang g 4; members "$SET, $(of j 1s)" 8 8 8 8; } >in.yaml
binds 'all other nodes' 'a2 b1 b2 b3'
for minimum in 5 2; do
    { two_racks; gang g $minimum; members "$SET, $(of j 1s)" 8 8 8 8 8; } >in.yaml
    binds "five members need the node, minimum $minimum" 'a1 a2 b1 b2 b3'
    saw '"op":"bind"' '1 1 1 1 1'
done
{ gpu_nodes a1 a2 a3; refused old a1 "$(of j)"; gang g 4; members "$(of j 1s)" 3 3 5 5; } >in.yaml
binds 'a tight fit elsewhere' 'a2 a2 a3 a3'
{ gpu_nodes a1 a2; refused old a1 "$(of j)"; gang g 4; members "$(of j 1s)" 3 3 5 5; } >in.yaml
binds 'a tight fit with the node' 'a1 a1 a2 a2'

# ---- doctor ----

{
    half_full; refused one a1 "$(of j)"; refused two a1 "$(of j)"
    refused three a2 "$(of k)" UnexpectedAdmissionError; refused four a2 "$(of k)" Evicted
} >in.yaml
expect 0 'was refused by the kubelet of node a1: TopologyAffinityError' doctor -f in.yaml
check 'each owner, node and reason has one finding' [ "$(grep -c 'was refused' out)" -eq 2 ]
expect 0 'device plugins' doctor -f in.yaml pod/three
absent TopologyAffinityError

# raced SCHEDULER NODE TIME - a pod was refused at 10:00:00, and another started at TIME
raced() {
    gpu_nodes a1 a2
    gpu_pod lost 4 '' 'nodeName: a1, schedulerName: muster' \
        'phase: Failed, reason: UnexpectedAdmissionError, startTime: "2026-01-01T10:00:00Z"'
    gpu_pod won 8 '' "nodeName: $2, schedulerName: $1" "phase: Running, startTime: '2026-01-01T$3Z'"
}
raced default-scheduler a1 09:59:59 >in.yaml
expect 0 'a second scheduler, default-scheduler, put pod default/won there' doctor -f in.yaml -o json
absent 'device plugins'
for row in 'muster a1 09:59:59' 'default-scheduler a2 09:59:59' 'default-scheduler a1 09:00:00'; do
    # shellcheck disable=SC2086
    raced $row >in.yaml
    expect 0 'device plugins' doctor -f in.yaml -o json
    absent 'second scheduler'
done
for wait in 31s -1s soon; do
    args "waitForOtherSchedulers: $wait"
    expect 2 'must be a duration up to 30s' config check config.yaml
done
finish
