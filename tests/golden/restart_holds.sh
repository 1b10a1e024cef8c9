#!/bin/sh
# restart_holds.sh - a gang keeps the nodes of its lost members until their replacements have come.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

NOW='terminationGracePeriodSeconds: 0'
bound() { saw "\"op\":\"bind\".*/$1\",\"node\":\"${3-}" "$2"; }
# lost TIME [SPEC] - a gang of two whose members are both gone then
lost() { gang g 2; for k in 1 2; do pod "g-$k" "$DELETE: $1" "$NOW, ${2-}"; done; }
# again TIME [SPEC] - their replacements
again() { for k in 3 4; do pod "g-$k" "$AT: $1" "${2-}"; done; }
small() { pod small "$AT: 5s" "${1-}"; }
cordon() { node "$1" "$AT: $2" | sed 's/status:/spec: {unschedulable: true}, &/'; }
args ''

# ---- replacements ----

{ nodes 2; lost 10m; again 610s; small; } >in.yaml
run 'all members return'
bound 'g-[34]' '610 610'
bound small ''
args 'holdForRestart: 0s'
run 'turned off'
bound small 600
args 'holdForRestart: 1h'
expect 2 'must be a duration up to 15m' config check config.yaml
args ''
{ nodes 2; gang g 2; pod g-1; pod g-2 "$DELETE: 10m" "$NOW"; pod g-3 "$AT: 605s"; small; } >one.yaml
cp one.yaml in.yaml
run 'one member returns'
bound g-3 605 n2
bound small ''
{ cat one.yaml; cordon n2 9m; node n3 "$AT: 602s"; } >in.yaml
run 'the stand-in moves to a new node'
bound g-3 605 n3
bound small ''
{ cat one.yaml; cordon n2 9m; node n3 "$AT: 11m"; } >in.yaml
run 'the new node comes after the replacement'
bound g-3 660 n3
{ cat one.yaml; cordon n2 9m; node n3 "$AT: 602s"; } |
    sed 's/r-n[12]/a/; s/schedulingPolicy/schedulingConstraints: {topology: [{key: rack}]}, &/' >in.yaml
run 'it stays in the required domain'
bound small 602 n3
{
    cat one.yaml; node n3 "$AT: 10m"
    pod g-2 "$AT: 10m" "nodeName: n2, $NOW" 'phase: Failed, reason: TopologyAffinityError'
} | sed "s|$DELETE: 10m||; s|$AT: 5s|$AT: 602s|" >in.yaml
run 'it leaves the kubelet that refused its pod'
bound g-3 605 n3
{ nodes 2; gang g 2 "$DELETE: 10m"; lost 10m | sed 1,2d; gang g 2 "$AT: 605s" | sed 's/uid: g/uid: new/'; again 630s; small; } >in.yaml
run 'the group returns under its name'
bound 'g-[34]' '630 630'
{ nodes 4; tree 2; pods g-1 g-2 h-1; pod h-2 "$DELETE: 10m" "$NOW"; pod h-3 "$AT: 11m"; small; } >in.yaml
run 'a tree'
bound h-3 660
{ nodes 2; lost 10m; again 610s; gang w 2 "$AT: 5s"; for k in 1 2; do pod "w-$k" "$AT: 5s"; done; } >in.yaml
run 'stand-ins outrank a reservation, which stays'
bound 'g-[34]' '610 610'
absent 'Lapsed'
pod g-5 "$AT: 610s" >>in.yaml
run 'also for a gang with a spare member'
bound 'g-[345]' '610 610'
{
    nodes 2 | sed 's/cpu: "1"/cpu: "8"/'
    object resource.k8s.io/v1 DeviceClass 'name: gpu' 'spec: {}'
    object resource.k8s.io/v1 ResourceClaimTemplate 'name: gpu' 'spec: {spec: {devices: {requests: [{name: g, exactly: {deviceClassName: gpu}}]}}}'
    for n in n1 n2; do
        object resource.k8s.io/v1 ResourceSlice "name: $n" \
            "spec: {driver: gpu.nvidia.com, nodeName: $n, pool: {name: $n, generation: 1, resourceSliceCount: 1}, devices: [{name: d}]}"
    done
    claim='resourceClaims: [{name: g, resourceClaimTemplateName: gpu}]'
    lost 10m "$claim"; again 610s "$claim"; small "$claim"; pod plain "$AT: 605s"
} >in.yaml
run 'devices are held, and nothing else'
bound 'g-[34]' '610 610'
bound plain 605
bound small ''

{ nodes 2; lost 10m; again 610s; small; cordon n2 9m; node n3 "$AT: 16m"; } >in.yaml
run 'replacements wait for a new node beyond holdForRestart'
bound 'g-[34]' '960 960'
{ nodes 2; lost 10m; again "605s, $DELETE: 610s" "$NOW"; for k in 5 6; do pod "g-$k" "$AT: 11m"; done; small; } >in.yaml
run 'a second failure follows at once'
bound 'g-[56]' '660 660'
high() { object scheduling.k8s.io/v1 PriorityClass 'name: high' "value: 10, ${1-}"; }
{ nodes 2; lost 10m; again 610s; high 'preemptionPolicy: Never'; small 'priorityClassName: high'; } >in.yaml
run 'a higher priority that never preempts'
bound 'g-[34]' '610 610'
{ nodes 3; lost 10m; again 610s; high; pod urgent "$AT: 605s" 'priorityClassName: high'; } >in.yaml
run 'a higher priority that fits elsewhere'
bound urgent 605 n3
{
    nodes 2 | sed 's/cpu: "1"/cpu: "4"/'; lost 10m
    { again 610s; gang w 2 "$AT: 5s"; for k in 1 2; do pod "w-$k" "$AT: 5s"; done; } | sed 's/cpu: 1/cpu: 4/'
} >in.yaml
run 'larger replacements do not pass a reservation'
bound 'w-[12]' '720 720'

# ---- restarts that lack nodes ----

# both SIZE - g of two and h of SIZE lose a node and all members; the nodes return at 15m and 16m
both() {
    nodes $((2 + $1)); cordon n2 9m; cordon n3 9m; node n2 "$AT: 15m"; node n3 "$AT: 16m"
    gang g 2; for k in 1 2; do pod "g-$k" "$DELETE: 10m" "nodeName: n$k, $NOW"; done; again 610s
    gang h "$1"
    for k in $(seq "$1"); do pod "h-$k" "$DELETE: 10m" "nodeName: n$((2 + k)), $NOW"; pod "h-new$k" "$AT: 615s"; done
    small
}
both 2 >in.yaml
run 'two restarts do not block each other'
bound 'g-[34]' '610 610'
bound 'h-new[12]' '960 960'
bound small ''
both 3 >in.yaml
run 'the smaller one gives way'
bound 'h-new[123]' '615 615 615'
bound 'g-[34]' '960 960'
both 2 | sed 's/metadata: {name: h[-a-z0-9]*/&, namespace: other/' >in.yaml
run 'but not to a stranger'
bound 'g-[34]' '900 900'
bound 'h-new[12]' '960 960'
echo '[{name: team, namespaces: [default, other]}]' >queues.yaml
scenario='a team spans namespaces'
"$MUSTER" simulate -f in.yaml --queues queues.yaml -o effects --until 20m >out
bound 'g-[34]' '610 610'
echo '[{name: a, namespaces: [default]}, {name: b, namespaces: [other]}]' >queues.yaml
scenario='another team keeps its nodes'
"$MUSTER" simulate -f in.yaml --queues queues.yaml -o effects --until 20m >out
bound 'g-[34]' '900 900'

# ---- the end ----

{ nodes 2; lost 10m; small; } >in.yaml
run 'no replacement comes'
bound small 720
saw RestartHoldExpired 720
for text in 'held for a restarting gang' 'restart of PodGroup default/g: 2 pods, cpu 2 on n1, n2, until 2026-06-01T00:12:00Z' 'the nodes of a restarting'; do
    expect 3 "$text" simulate -f in.yaml --until 11m --explain
done
{ nodes 2; lost 20s; small; } >in.yaml
run 'no longer than it ran'
bound small 40
{ nodes 2; gang g 2 "$DELETE: 10m"; lost 10m | sed 1,2d; small; } >in.yaml
run 'the group is gone'
bound small 610
{ nodes 2; gang g 2; pod g-1 "$DELETE: 10m" "$NOW"; pod g-2 "$DELETE: 10m" 'terminationGracePeriodSeconds: 300'; small; } >in.yaml
run 'the time counts from the last member to leave'
bound small 1020
sed -i 's/10m/20m/; s/: 300/: 9000/' in.yaml
"$MUSTER" simulate -f in.yaml -o effects >out
bound small 2100
{
    nodes 2; lost 10m; again 610s; small
    high
    pod urgent "$AT: 605s" 'priorityClassName: high'
} >in.yaml
run 'a higher priority takes a stand-in, which ends all'
bound '(urgent|small)' '605 605'
saw "$EVICT" ''
{
    nodes 2; gang g 1; pod g-1 "$DELETE: 10m" 'nodeName: n1, terminationGracePeriodSeconds: 300'
    pod g-2 "$AT: 605s" "$NOW"; pod small "$AT: 12m"
    high; pod urgent "$AT: 11m" 'priorityClassName: high, nodeSelector: {rack: r-n2}'
} >in.yaml
run 'a preempted gang gets no hold from an earlier member that ends late'
bound small 900
# job ANNOTATIONS [SPEC]
job() {
    object batch/v1 Job "name: j, annotations: {scheduling.muster/gang: 'true', $1}" "spec: {parallelism: 2, completions: 2, ${2-}
  template: {spec: {restartPolicy: Never, $NOW, containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]}}}"
}
for end in "$DELETE" "$RUN"; do
    { nodes 2; job "$end: 10m"; small; } >in.yaml
    run "the Job ends by $end"
    bound small 600
done
{ nodes 2; job ''; job "$AT: 10m" 'suspend: true,'; small; } >in.yaml
run 'the Job is suspended'
bound small 600

owned() { sed 's|kind: Pod, metadata: {|&ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: j, controller: true}], |'; }
{ nodes 3; gang g 3; { pod g-1 "$RUN: 1m"; pod g-2; pod g-3 "$DELETE: 10m" "$NOW"; pod g-4 "$AT: 610s"; } | owned; small; pod other "$AT: 6s"; } >in.yaml
run "a Job's other members keep their nodes after a success"
bound small 60
bound g-4 610
{ nodes 3; lost 601s; pod g-3 "$RUN: 10m"; small; pod other "$AT: 6s"; } >in.yaml
run 'without a workload, a success announces the end'
bound other 601

# ---- who gets none ----

{ nodes 3; gang g 2; pods g-1 g-2; pod g-3 "$DELETE: 10m" "$NOW"; small; } >in.yaml
run 'a spare member'
bound small 600
{ nodes 2; lost '10m, kueue.x-k8s.io/workload: w'; small; } >in.yaml
run "Kueue's workload"
bound small 600
{ nodes 2; lost 10m 'activeDeadlineSeconds: 600'; small; } >in.yaml
run 'a member that has used up its time'
bound small 600

# ---- quotas and queues ----

{
    object v1 ResourceQuota 'name: q' 'spec: {hard: {pods: "2"}}'
    nodes 2; lost 10m; node n3 "$AT: 605s" | sed 's/r-n3/own/'; pod next "$AT: 605s"
    pod small "$AT: 5s" 'nodeSelector: {rack: r-n1}' | sed 's/name: small/&, namespace: other/'
} >in.yaml
run "a namespace's next job displaces stand-ins beyond its quota"
bound small 605
sed -i 's/pods: "2"/pods: "3"/' in.yaml
run 'but not those within it'
bound small 720
{ nodes 3; lost 10m; again 610s; small; } >in.yaml
echo '[{name: team, namespaces: [default], limit: {cpu: 2}}]' >queues.yaml
scenario='stand-ins use the limit of their queue'
"$MUSTER" simulate -f in.yaml --queues queues.yaml -o effects --until 20m >out
bound 'g-[34]' '610 610'
bound small ''

finish
