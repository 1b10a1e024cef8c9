#!/bin/sh
# followers.sh - gangs whose other pods are created only after their leader has a node.
set -eu
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

LWS=leaderworkerset.sigs.k8s.io
JOBS=jobset.sigs.k8s.io
args() {
    echo "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
  profiles: [{pluginConfig: [{name: GangScheduling, args: {$1}}]}]}" >config.yaml
}
# node NAME CPUS [METADATA [SPEC]] - in the rack that its first letter names
node() {
    object v1 Node "name: $1, labels: {rack: $(echo "$1" | cut -c1), row: r, host: $1}, ${3-}" \
        "spec: {${4-}}
status: {allocatable: {cpu: $2, pods: 99}}"
}
# Rack a holds two pods, and its node has the best score for one. Rack b holds three.
racks() { node a1 2 && node b1 1 && node b2 1 && node b3 1; }
run() {
    run_code=$1 run_text=$2
    shift 2
    expect_wide "$run_code" "$run_text" simulate -f in.yaml "$@"
}
# placed COUNT NODE_PREFIX [FLAG...]
placed() {
    placed_count=$1 placed_prefix=$2
    shift 2
    "$MUSTER" simulate -f in.yaml -o yaml "$@" >out 2>&1 || test $? = 3
    check "$placed_count pods on $placed_prefix" test "$(grep -c "nodeName: $placed_prefix" out)" = "$placed_count"
}
# lws NAME SIZE [ANNOTATIONS [SPEC_FIELDS [TEMPLATES]]]
lws() {
    object leaderworkerset.x-k8s.io/v1 LeaderWorkerSet "name: $1, annotations: {${3-$LWS/exclusive-topology: rack}}" \
        "spec: {${4-} leaderWorkerTemplate: {size: $2, ${5-workerTemplate: $pod}}}"
}
# job_set NAME SIZE [ANNOTATIONS [JOB_FIELDS [TEMPLATE]]]
job_set() {
    object jobset.x-k8s.io/v1alpha2 JobSet "name: $1, annotations: {alpha.$JOBS/exclusive-topology: rack, ${3-}}" \
        "spec: {replicatedJobs: [{name: j, ${4-} template: {spec: {parallelism: $2, completions: $2, template: ${5-$pod}}}}]}"
}
quota() { object v1 ResourceQuota 'name: q' "spec: {hard: {requests.cpu: $1}}
status: {used: {requests.cpu: ${2-0}}}"; }

# ---- placement ----

for kind in lws job_set; do
    { racks && $kind w 3; } >in.yaml
    run 0 'pods: 3 bound'
    placed 3 b
    labelled 5 rack b # three nodes, and the selectors of two followers
    check 'only the leader has the terms' test "$(grep -c podAntiAffinity out)" = 1
    run 3 'pods: 2 bound, 1 pending' --profile upstream
    { racks && $kind w 4; } >in.yaml
    run 3 'pods: 0 bound, 1 pending'
    has '3 pods not created yet'
    expect 3 '3 of 4 required pods fit in one rack' explain -f in.yaml
    has 'add 1 node like b. in rack=b'
    "$MUSTER" simulate -f in.yaml -o yaml >dump.yaml 2>out || test $? = 3
    expect 3 Unschedulable status -f dump.yaml
    { racks && $kind w 3 && $kind x 3; } >in.yaml
    run 3 'pods: 3 bound, 1 pending'
    { racks && $kind w 3 && $kind x 2; } >in.yaml
    run 0 'pods: 5 bound'
    { node b1 1 && node b2 1 && $kind w 2 && urgent; } >in.yaml
    run 0 'pods: 2 bound, 0 pending, 1 finished'
done
{ racks && job_set w 3 '' 'replicas: 2,'; } >in.yaml
run 3 'pods: 3 bound, 1 pending'
has '^  jobset/w\+j\+1 '
expect 0 'becomes a gang: 3 pods' preflight -f in.yaml --to 1.37 --scheduler-name default-scheduler
{ racks && job_set w 3 'scheduling.muster/topology-key: row'; } >in.yaml
placed 3 b
{ racks && job_set w 4 "scheduling.muster/gang: 'false'"; } >in.yaml
run 3 'pods: 3 bound, 1 pending'
{ racks && lws w 6 '' 'startupPolicy: LeaderReady,'; } >in.yaml
run 3 'pods: 0 bound'
{ racks && lws w 3 '' 'startupPolicy: LeaderReady, replicas: 2,'; } >in.yaml
run 3 'pods: 3 bound, 1 pending'

# The field placementPolicy does what the annotation does.
policy='placementPolicy: {type: ExclusiveTopology, topology: rack}, podTerminationPolicy: Parallel,'
for annotation in '' "$LWS/exclusive-topology: rack"; do
    { racks && lws w 3 "$annotation" "$policy" "restartBackoff: {baseSeconds: 5}, workerTemplate: $pod"; } >in.yaml
    placed 3 b
    check 'no field is unknown' test "$(grep -c warning out)" = 0
done
{ racks && lws w 4 '' "$policy"; } >in.yaml
run 3 'pods: 0 bound, 1 pending'
"$MUSTER" simulate -f in.yaml -o yaml >dump.yaml 2>out || test $? = 3
expect 3 '3 of 4 required pods fit in one rack' explain -f dump.yaml
{ racks && lws w 4 '' 'placementPolicy: {type: None},' "maxGroupRestarts: 1, workerTemplate: $pod"; } >in.yaml
run 0 'pods: 4 bound'
has 'maxGroupRestarts: is not simulated'
{ racks && lws w 4 "$LWS/exclusive-topology: rack" 'placementPolicy: {type: None},'; } >in.yaml
run 3 'pods: 0 bound, 1 pending'
lws w 3 "$LWS/exclusive-topology: row" "$policy" >in.yaml
run 2 "spec.placementPolicy.topology: conflicts with annotation $LWS/exclusive-topology=row"
lws w 3 '' 'placementPolicy: {topology: rack},' >in.yaml
run 2 'topology must be empty when type is None'
lws w 3 '' 'placementPolicy: {type: ExclusiveTopology},' >in.yaml
run 2 'topology is required when type is ExclusiveTopology'

# The workers have a template of their own.
small='leaderTemplate: {spec: {containers: [{name: c, image: i}]}}'
{ racks && lws w 4 "$LWS/exclusive-topology: rack" '' "$small, workerTemplate: $pod"; } >in.yaml
placed 4 b
run 0 'pods: 4 bound' --record run.jsonl
expect 0 '' simulate --replay run.jsonl
{ racks && lws w 5 "$LWS/exclusive-topology: rack" '' "$small, workerTemplate: $pod"; } >in.yaml
run 3 'pods: 0 bound'

# It preempts for the whole replica, in one rack.
{
    node a1 2 && node b1 3
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 10'
    object apps/v1 Deployment 'name: d' "spec: {replicas: 5, selector: {matchLabels: {app: w}}, template: $pod}"
    job_set w 3 'simulate.muster/arrive-at: 1m' '' "$(template 'priorityClassName: high,')"
} >in.yaml
run 3 'pods: 5 bound, 3 pending, 3 deleted'
placed 3 b

# ---- limits ----

{ racks && quota 2 && lws w 3; } >in.yaml
run 3 'placeholders for the followers exceed ResourceQuota q' -o effects
run 3 'pods: 0 bound'
args 'placeholders: Always'
run 3 'pods: 2 bound' --config config.yaml # admission refuses the third
args 'placeholders: Never'
run 3 'the leader is placed without its followers' --config config.yaml -o effects
{ racks && quota 3 && lws w 3; } >in.yaml
run 0 'pods: 3 bound'
args 'maxPlaceholders: 4'
run 3 'exceed maxPlaceholders' --config config.yaml -o effects
object internal.muster/v1 APIAvailability 'name: resourcequotas' 'status: {phase: Forbidden}' >>in.yaml
run 3 'without its followers: muster may not list resourcequotas' -o effects

# ---- a declared group ----

LABEL='pod-group.scheduling.sigs.k8s.io'
declared="{metadata: {labels: {$LABEL/name: g, $LABEL/min-available: '2'}}, spec: {containers: [$container]}}"
{ racks && lws w 2 "$LWS/exclusive-topology: rack" '' "workerTemplate: $declared"; } >in.yaml
run 3 'pods: 0 bound, 1 pending'
expect 3 'drop the PodGroup' doctor -f in.yaml
expect 3 'drop the PodGroup' explain -f in.yaml lws/w
{
    racks && object scheduling.k8s.io/v1beta1 PodGroup 'name: g' 'spec: {schedulingPolicy: {gang: {minCount: 2}}}'
    job_set w 2 '' '' "$(template 'schedulingGroup: {podGroupName: g},')"
} >in.yaml
run 3 'pods: 0 bound, 1 pending'
expect 3 'drop the PodGroup' doctor -f in.yaml

# ---- pods as a cluster has them, with time between them ----

# stored SIZE [TEMPLATES]
stored() {
    object leaderworkerset.x-k8s.io/v1 LeaderWorkerSet "name: w, uid: u, resourceVersion: '1'" \
        "spec: {startupPolicy: LeaderReady, leaderWorkerTemplate: {size: $1, ${2-workerTemplate: $pod}}}
status: {replicas: 1}"
}
# member REPLICA INDEX [ANNOTATIONS [SPEC_FIELDS [REVISION]]]
member() {
    object v1 Pod "name: w-$1-$2, annotations: {${3-}},
  labels: {$LWS/name: w, $LWS/group-index: '$1', $LWS/worker-index: '$2', $LWS/template-revision-hash: ${5-new}},
  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: w, uid: s, controller: true}]" \
        "spec: {${4-} containers: [$container]}"
}
workers() { member 0 1 "simulate.muster/arrive-at: $1" && member 0 2 "simulate.muster/arrive-at: $1"; }
other() { object v1 Pod "name: other, $(at arrive-at "$1")" "spec: {containers: [$container]}"; }
raw() {
    raw_code=$1 raw_text=$2
    shift 2
    run "$raw_code" "$raw_text" --no-expand "$@"
}

{ node b1 3 && stored 3 && member 0 0 && other 1m && workers 10m; } >in.yaml
raw 3 'pods: 1 bound, 1 pending' --until 9m
has '^groups: 1 of 1 scheduled'
raw 3 'pods: 3 bound, 1 pending'
raw 3 '2 placeholders; follower on b1 x2' -o effects
absent Broken
absent GangIncomplete
# A new scheduler finds the placeholders in the leader's condition.
"$MUSTER" simulate -f in.yaml --no-expand --until 2m -o yaml >dump.yaml 2>out || test $? = 3
expect 3 ' Running ' status -f dump.yaml # The pod other waits.
expect 0 '0 blockers' doctor -f dump.yaml
{ cat dump.yaml && workers 1m; } >in.yaml
raw 3 'pods: 3 bound, 1 pending'

# with_sidecars MEMORY - admission has given the workers a container that their template lacks.
with_sidecars() {
    node b1 3 | sed 's/pods: 99/&, memory: 64Gi/' && stored 3 "leaderTemplate: $pod, workerTemplate: $pod"
    member 0 0 && other 10s
    for index in 1 2; do
        member 0 $index "simulate.muster/arrive-at: ${index}m" \
            "initContainers: [{name: s, image: i, restartPolicy: Always, resources: {requests: {memory: $1}}}],"
    done
}
with_sidecars 128Mi >in.yaml
raw 3 'pods: 3 bound, 1 pending'
has '^other .* Unschedulable'
# A much larger pod does not overtake the queue through a placeholder. The edit ends its age.
with_sidecars 5Gi | sed 's/name: w, uid: u,/& generation: 2,/' >in.yaml
raw 3 'pods: '
has '^other .* Bound'

# A leader that does not get ready holds them for 15 minutes from its binding.
{ node b1 3 "$(at arrive-at 20m)" && stored 3 && member 0 0 && other 21m && workers 50m; } >in.yaml
raw 3 'pods: 1 bound, 1 pending' --until 34m
raw 0 'pods: 2 bound' --until 49m
raw 0 'placeholders end after maxPlaceholderTimeout' --until 49m -o effects
absent Broken
raw 3 'pods: 2 bound, 2 pending'

# Preemption takes the leader with its placeholders, and a pod that does not preempt takes neither.
{ node b1 3 && stored 3 && member 0 0 && urgent; } >in.yaml
raw 0 'pods: 0 bound, 0 pending, 1 finished, 1 deleted'
{ node b1 3 && stored 3 && member 0 0 && workers 2m && urgent | sed 's/^value: 10/&\npreemptionPolicy: Never/'; } >in.yaml
raw 3 'pods: 3 bound, 1 pending'
has '^urgent .* Unschedulable'

# Nor does a gang that has reserved their node.
{
    node b1 3 && node c1 1 "$(at arrive-at 1m)" && stored 3 && member 0 0 && workers 10m
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 10
preemptionPolicy: Never'
    for name in a b c; do
        object v1 Pod "name: $name, $(at arrive-at 1m), labels: {$LABEL/name: g, $LABEL/min-available: '3'}" \
            "spec: {priorityClassName: high, containers: [$container]}"
    done
} >in.yaml
raw 3 'scheduling.muster/Reserved' --until 9m -o effects
raw 3 'pods: 3 bound, 3 pending' --until 11m
has '^w-0-2 .* Bound'

# A placeholder that loses its node moves; without another node the gang is Broken.
{ node b1 1 && node b2 1 "$(at delete-at 1m)" && stored 2 && member 0 0 '' 'nodeName: b1,'; } >in.yaml
node c1 0 "$(at arrive-at 4m)" >>in.yaml
raw 0 Broken --until 5m -o effects
node b3 1 "$(at arrive-at 1m)" >>in.yaml
raw 0 'follower on b3' --until 5m -o effects
absent Broken

# A follower that is lost later gets none.
{ node b1 3 && stored 3 && member 0 0 && member 0 1 'simulate.muster/arrive-at: 1s' &&
    member 0 2 'simulate.muster/arrive-at: 1s, simulate.muster/delete-at: 1m' && other 2m; } >in.yaml
raw 0 'pods: 3 bound'
{ node b1 3 && stored 3 && member 0 0 'simulate.muster/delete-at: 1m' && other 2m; } >in.yaml
raw 0 'pods: 1 bound' --until 3m

# Pods that were seen before the quota count by its status.
{ node b1 9 && other 0s && stored 3 && member 0 0 && quota 3 2; } >in.yaml
raw 3 'pods: 1 bound, 1 pending'
{ node b1 9 && other 0s && stored 3 && member 0 0 && quota 4 2 && other 1m | sed 's/name: other/name: later/' &&
    quota 4 3 | sed "s/name: q/&, $(at arrive-at 1m | sed 's|/|\\/|')/"; } >in.yaml
raw 0 '1 placeholder; follower on b1' --until 2m -o effects
{ node b1 9 && stored 30000 && member 0 0; } >in.yaml
raw 3 'followed by more than 20000 pods' -o effects

# In an update, the new worker template does not hold back a replica of the old revision.
huge='workerTemplate: {spec: {containers: [{name: c, resources: {requests: {cpu: 99}}}]}}'
{ node b1 9 && stored 3 "$small, $huge" && member 0 0 '' '' old && member 1 0; } >in.yaml
raw 3 'pods: 1 bound, 1 pending'
raw 3 'the worker template of its revision is not known' -o effects
# The workers will get the tolerations that admission gave their leader.
{ node b1 3 '' 'taints: [{key: t, effect: NoSchedule}]' && stored 3 "$small, workerTemplate: $pod" &&
    member 0 0 '' 'tolerations: [{key: t, operator: Exists}],'; } >in.yaml
raw 0 'pods: 1 bound'
{ node b1 1 && stored 3 "$small, workerTemplate: {spec: {containers: 7}}" && member 0 0; } >in.yaml
raw 0 'their template is invalid' -o effects
# Kueue gives each pod the selector of its own node, so the leader is no model.
{ racks && stored 3 && member 0 0 'kueue.x-k8s.io/podset-required-topology: rack' 'nodeSelector: {host: b1},'; } >in.yaml
raw 0 'pods: 1 bound'
raw 0 'without its followers: Kueue assigns their nodes' -o effects

# The user is told if devices are not held, because only the followers name their template.
claiming=$(template 'resourceClaims: [{name: d, resourceClaimTemplateName: t}],')
NO_CLAIMS='placeholders hold no ResourceClaims'
devices() {
    object resource.k8s.io/v1 DeviceClass 'name: gpu' 'spec: {}'
    object resource.k8s.io/v1 ResourceClaimTemplate 'name: t' 'spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}}'
    object resource.k8s.io/v1 ResourceSlice 'name: s' \
        'spec: {driver: d.example, nodeName: b1, pool: {name: p, resourceSliceCount: 1}, devices: [{name: a}]}'
}
{ node b1 3 && devices && lws w 3 '' 'startupPolicy: LeaderReady,' "$small, workerTemplate: $claiming"; } >in.yaml
run 3 "$NO_CLAIMS" -o effects
{ node b1 3 && devices && lws w 3 '' 'startupPolicy: LeaderReady,' "workerTemplate: $claiming"; } >in.yaml
run 3 'pods: 0 bound'
run 3 '1 of 3 required pods fit' -o effects
absent "$NO_CLAIMS"
{ node b1 3 && devices && lws w 3 '' 'startupPolicy: LeaderReady,' "leaderTemplate: $claiming, workerTemplate: $pod"; } >in.yaml
run 0 'follower on b1' -o effects
absent "$NO_CLAIMS"

# ---- a new leader ----

{ node b1 9 && stored 3 && member 0 1 '' 'nodeName: b1,' && member 0 2 '' 'nodeName: b1,' &&
    member 0 0 'simulate.muster/arrive-at: 1m'; } >in.yaml
raw 3 'for the workers of the previous leader to be deleted' --until 80s -o effects
raw 0 'pods: 3 bound'
# An update replaces the placeholders of a pending leader.
big=$(echo "$pod" | sed 's/cpu: 1/cpu: 2/')
{ racks && lws w 3 "$LWS/exclusive-topology: rack" '' "$small, workerTemplate: $big" &&
    lws w 3 "$LWS/exclusive-topology: rack, simulate.muster/arrive-at: 1m" '' "$small, workerTemplate: $pod"; } >in.yaml
run 3 'pods: 0 bound' --until 50s
run 0 'pods: 3 bound'

# task NAME INDEX [SPEC_FIELDS]
task() {
    object v1 Pod "name: $1, annotations: {alpha.$JOBS/exclusive-topology: rack},
  labels: {$JOBS/jobset-name: w, $JOBS/replicatedjob-name: j, $JOBS/job-index: '0', batch.kubernetes.io/job-completion-index: '$2'},
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: w-j-0, uid: j, controller: true}]" \
        "spec: {${3-} containers: [$container]}"
}
{ racks && job_set w 3 | sed "s/name: w,/& resourceVersion: '1',/" && task first 0 && task stale 1 'nodeSelector: {rack: a},'; } >in.yaml
raw 3 'pods: 1 bound, 1 pending'
placed 1 b --no-expand
# The stale follower is charged once: JobSet deletes it only after the leader has a node.
{ quota 3 2 && cat in.yaml; } >full.yaml
expect 3 'pods: 1 bound, 1 pending' simulate -f full.yaml --no-expand
{ quota 2 2 && cat in.yaml; } >full.yaml
expect 3 'pods: 0 bound, 2 pending' simulate -f full.yaml --no-expand
{ node a1 1 "$(at delete-at 1m)" && node a2 1 "$(at delete-at 1m)" && node b1 2 "$(at arrive-at 1m)" && job_set w 2; } >in.yaml
run 0 'pods: 2 bound'
placed 2 b
finish
