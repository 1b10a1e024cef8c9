#!/bin/sh
# consolidation.sh - moves in simulate, --trace and explain, their configuration and their marker.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

MARK='scheduling.muster/movable: "true"'
# node NAME RACK, with 4 CPUs
node() {
    object v1 Node "name: $1, labels: {rack: $2}, annotations: {${3-}}" 'status: {allocatable: {cpu: "4", pods: "9"}}'
}
spec() { echo "spec: {containers: [{name: c, image: i, resources: {requests: {cpu: $1}}}], ${2-}}"; }
# runs NAME NODE CPUS [ANNOTATIONS] [SPEC]
runs() {
    object v1 Pod "name: $1, annotations: {${4-}}, ownerReferences: [{apiVersion: example.com/v1,
  kind: Worker, name: $1, uid: $1, controller: true}]" "$(spec "$3" "nodeName: $2, ${5-}")"
}
# waits NAME CPUS [SPEC] [ANNOTATIONS]
waits() { object v1 Pod "name: $1, annotations: {${4-}}" "$(spec "$2" "${3-}")"; }
simulate() {
    scenario=$1
    "$MUSTER" simulate -f in.yaml --config config.yaml -o effects --record run.jsonl >out 2>&1
    check "$1: replays" replays
}

# ---- simulate and explain ----

args 'consolidateAfter: 1m'
{ node n1 a; node n2 a; runs small n1 2 "$MARK"; runs fixed n2 2; waits big 4; } >in.yaml
simulate 'a pod, after its minimum run time'
saw "$EVICT" 600
saw 'MovedByScheduler.*moving to node n2' 600
saw '"op":"bind".*big' 630
expect 3 'move 1 pod: default/small of worker/small to n2' explain -f in.yaml pod/big
check 'explain says how to turn it on' grep -q 'consolidateAfter: 1m' out
absent 'kubectl delete'
expect 3 '"consolidate"' explain -f in.yaml pod/big -o json
check 'explain says what to evict' grep -q 'kubectl delete -n default pod/small' out
absent '"movePods"'
expect 3 'consolidation does this once they have run long enough' explain -f in.yaml --config config.yaml pod/big
expect 3 Waiting simulate -f in.yaml
expect 3 'move for Pod default/big: 1 pod' simulate -f in.yaml --config config.yaml --until 610s --explain
check 'a destination is held for the moved pod' grep -q 'move for Pod default/small: 1 pod' out

sed -E "s/name: ([a-z]+), annot/uid: \1, resourceVersion: '1', creationTimestamp: '2020-01-01T00:00:00Z', &/" \
    in.yaml >stored.yaml
expect 3 '"consolidate"' explain -f stored.yaml pod/big -o json
args 'consolidateAfter: 0s, moveMinRuntime: 0s'
expect 3 'move 1 pod: default/small' explain -f stored.yaml --config config.yaml pod/big
absent 'terminating'

# Rack a lacks one move, and rack b two. The pod goes to the other rack.
{
    node a1 a; node a2 a; node b1 b; node b2 b
    runs one a1 1 "$MARK"; runs two b1 1 "$MARK"; runs three b2 1 "$MARK"
    gang g 2 '' 'schedulingConstraints: {topology: [{key: rack}]}'
    waits g-1 4 'schedulingGroup: {podGroupName: g}'; waits g-2 4 'schedulingGroup: {podGroupName: g}'
} >in.yaml
args 'consolidateAfter: 1m, moveMinRuntime: 0s'
simulate 'a gang in one rack'
saw "$EVICT" 60
saw 'default/one.*MovedByScheduler.*moving to node b' 60
saw '"op":"bind".*"a[12]"' '90 90'

# ---- older pods of the moved pod's controller ----

# sibling NAME ANNOTATIONS SPEC [METADATA] [STATUS]
sibling() {
    object v1 Pod "name: $1, annotations: {$MARK, $2}, ownerReferences: [{apiVersion: example.com/v1,
  kind: Worker, name: small, uid: small, controller: true}], ${4-}" "$(spec 2 "$3"), status: {${5-}}"
}
OLD="creationTimestamp: '2026-01-01T00:00:00Z'"
# moving SPEC - a new leader finds the pod small on its way to n2, and a rival that is first in line
moving() {
    node n1 a; node n2 a; runs fixed n2 2; runs full n1 4
    sibling small '' "nodeName: n1, $1" "uid: s, resourceVersion: '1', $OLD,
  deletionTimestamp: '2026-01-01T01:00:30Z', deletionGracePeriodSeconds: 30" \
        "phase: Running, conditions: [{type: DisruptionTarget, status: 'True', reason: MovedByScheduler,
  lastTransitionTime: '2026-01-01T01:00:00Z', message: 'default-scheduler: moving to node n2 to make room'}]"
    object v1 Pod "name: rival, creationTimestamp: '2025-12-31T00:00:00Z'" "$(spec 2)"
}
{ moving ''; sibling older '' 'nodeSelector: {rack: z}' "$OLD"; sibling new "$AT: 35s" ''; } >in.yaml
simulate 'a new leader does not take an older pod for the replacement'
saw '"op":"bind".*/new"' 35
{ moving ''; sibling new '' '' "creationTimestamp: '2026-01-01T01:00:00Z'"; } >in.yaml
simulate 'a new leader knows a replacement that exists already'
saw '"op":"bind".*/new"' 0
IN_GROUP='schedulingGroup: {podGroupName: g}'
{
    gang g 1 | sed 's/gang: {minCount: 1}/basic: {}/'
    moving "$IN_GROUP"; sibling older '' "$IN_GROUP" "$OLD"; sibling new "$AT: 35s" "$IN_GROUP"
    node n3 a "$AT: 50s" | sed 's/cpu: "4"/cpu: "2"/'
} >in.yaml
simulate 'an older pod of the group takes the destination'
saw '"op":"bind".*/older"' 35
saw '"op":"bind".*/rival"' 50

# ---- team queues ----

# queues LIMIT_OF_THE_JOB LIMIT_OF_THE_MOVABLE_POD
queues() {
    object v1 ConfigMap 'name: muster-queues' "data: {queues.yaml: \"[{name: a, limit: {cpu: $1},
  namespaces: ['*']}, {name: b, limit: {cpu: $2}, namespaces: ['*']}]\"}"
    node n1 a; node n2 a; node n3 a
    runs small n1 2 "$MARK" | in_queue b
    runs fixed n2 2; runs other n3 1
    waits big 4 | in_queue a
}
in_queue() { sed "s|metadata: {|&labels: {scheduling.muster/queue: $1}, |"; }
args 'consolidateAfter: 1m, moveMinRuntime: 0s, queues: {source: ConfigMap, reclaim: Never}'
queues 4 2 >in.yaml
simulate 'within both limits'
saw "$EVICT" 60
saw '"op":"bind".*big' 90
queues 3 2 >in.yaml
simulate 'a job that its limit stops'
saw "$EVICT" ''
{ queues 4 2; waits late 1 '' "$AT: 10s" | in_queue a | sed 's/spec: {/&nodeName: n3, /'; } >in.yaml
simulate 'a job whose queue fills up while it waits for nodes'
saw "$EVICT" ''
queues 4 1 >in.yaml
simulate 'a pod whose replacement would exceed its limit'
saw "$EVICT" ''
queues 4 1 | sed 's/name: b, limit/name: b, userLimit/' >in.yaml
simulate "a pod whose replacement would exceed its user's limit"
saw "$EVICT" ''
for limit in limit userLimit; do
    { queues 4 1 | sed "s/name: b, limit: {cpu/name: b, $limit: {memory/"; runs hungry n3 '0, memory: 2' | in_queue b; } >in.yaml
    simulate "a pod above the $limit of a resource that it does not request"
    saw "$EVICT" 60
done
{ queues 4 2; waits next 1 | in_queue b; } >in.yaml
simulate 'a pod whose room another job of its queue would take'
saw "$EVICT" ''
args 'consolidateAfter: 1m, moveMinRuntime: 0s, queues: {source: ConfigMap, reclaim: Share}'
queues 4 2 >in.yaml
simulate 'a moved pod is not reclaimed as well'
saw "$EVICT" 60
saw '"reason":"Preempted"' ''
saw '"op":"bind".*big' 90

# ---- a trace: after the first job, each node runs one of four GPUs ----

args 'consolidateAfter: 1m'
printf '%s\n' submit_min,duration_min,gpus 0,10,4 1,120,4 2,120,4 30,60,8 >jobs.csv
trace() { expect "$1" "$2" simulate --trace jobs.csv --nodes 2:nvidia.com/gpu=8 ${3+"$3"} ${4+"$4"} ${5+"$5"} ${6+"$6"}; }
trace 0 Moves --movable=all --compare=config=config.yaml
check 'one move in the second run' grep -Eq 'Moves +0 +1$' out
check 'it loses ten minutes of four GPUs' grep -Eq 'Lost GPU hours +0 +0.7 ' out
check 'and is no eviction' grep -Eq 'Evictions +0 +0$' out
trace 0 '"moves": 1' --movable=4 --move-cost=15m --config=config.yaml -ojson
check 'the cost is an option' grep -Eq '"lostGPUHours": 1(\.0*)?,' out
check 'the job keeps the rest of its work' grep -Eq '"gpuHours": 25\.66' out
trace 0 Moves --config=config.yaml --compare=movable=2 --compare=movable=4,move-cost=0s
check 'larger jobs stay' grep -Eq 'Moves .* 0 +1$' out
trace 0 'no job is moved unless' --movable=all
trace 2 'expected all or a number of GPUs' --movable=some
expect 2 'need --trace FILE' simulate -f in.yaml --movable all

# ---- configuration and marker ----

expect 0 'maxMovesPerHour: 60' config show --config config.yaml
for bad in 'consolidateAfter: soon' 'consolidateAfter: 200h' 'moveMinRuntime: Never' 'maxMovesPerHour: 0'; do
    args "$bad"
    expect 2 "${bad%:*}: Invalid value" simulate -f in.yaml --config config.yaml
done
args 'consolidateAfter: 1m'
expect 3 'have no effect' simulate -f in.yaml --config config.yaml --profile upstream

marked() { { node n1 a; waits p 1 '' "$1"; } >in.yaml; expect 0 "$2" simulate -f in.yaml; }
marked 'scheduling.muster/moveable: "true"' 'did you mean scheduling.muster/movable?'
marked 'scheduling.muster/movable: "yes"' 'has an unknown value'
marked "$MARK" 'no controller would replace the pod'

finish
