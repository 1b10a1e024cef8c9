#!/bin/sh
# scale_up.sh - gangs on a cluster that grows: leaders, queue limits, and nodes that arrive.
set -u
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

bound() { echo "\"op\":\"bind\".*\"object\":\"[a-z]*/$1"; }
reason() { echo "\"object\":\"default/$1\".*\"reason\":\"$2\""; }
TEMPLATE='{spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]}}'
# lws METADATA SIZE
lws() {
    object leaderworkerset.x-k8s.io/v1 LeaderWorkerSet "name: $1" \
        "spec: {startupPolicy: LeaderReady, leaderWorkerTemplate: {size: $2, workerTemplate: $TEMPLATE}}"
}
small_node() { node "$@" | sed 's/cpu: "1"/cpu: 100m/'; }
karpenter() { sed 's|labels: {|&karpenter.sh/nodepool: p, |'; }
REQUESTS='provisioningClassName: c, provisioningTimeout: 1h'

# ---- leaders ----

args ''
{ small_node s && lws w 3 && node n1 "$AT: 1m" && node n2 "$AT: 2m" && node n3 "$AT: 3m"; } >in.yaml
run 'a leader starts on the node that came for it'
saw "$(bound w-)" '70 180 180'
saw "$(reason w-0-1 Unschedulable).*0/2 nodes" 70
saw 'GroupPartlySupported.*autoscaler' 70
for given in 'clusterGrows: Never' "$REQUESTS"; do
    args "$given"
    run "it waits with $given"
    saw "$(bound w-)" '180 180 180'
done

args ''
{ nodes 2 && lws w 3 && small_node s "$AT: 1m" | karpenter; } >in.yaml
run 'nodes of another kind are no evidence'
saw "$(bound w-)" ''
state 5m
expect 3 'clusterGrows: Always' explain -f state.yaml
for given in 'clusterGrows: Always' 'clusterGrows: Always, reserveAfter: Never'; do
    args "$given"
    run "$given"
    saw "$(bound w-)" 10
done
args 'clusterGrows: Often'
expect 2 'must be Detect, Always or Never' simulate -f in.yaml --config config.yaml

args ''
{
    node n1 | sed 's|status:|spec: {taints: [{key: DeletionCandidateOfClusterAutoscaler, effect: PreferNoSchedule}]}, &|'
    node n1 "$AT: 5s" && lws w 3
} >in.yaml
run 'a free node that Cluster Autoscaler has once tainted'
saw "$(bound w-)" 10

{ nodes 3 | karpenter && lws v 4 && lws w 4 && lws 'x, namespace: other' 4; } >in.yaml
run 'leaders do not fill a group at its maximum'
saw "$(bound v-)" 10
saw "$(bound w-)" ''
saw "$(bound x-)" 910

{
    node a1 "$AT: 1m" && node b1 "$AT: 2m" && node a2 "$AT: 3m" && node b2 "$AT: 3m"
    object jobset.x-k8s.io/v1alpha2 JobSet \
        "name: j, annotations: {alpha.jobset.sigs.k8s.io/exclusive-topology: rack, scheduling.muster/gang: 'true'}" \
        "spec: {replicatedJobs: [{name: r, replicas: 2, template: {spec: {parallelism: 2, completions: 2, template: $TEMPLATE}}}]}"
} | sed 's/\(rack: r-.\)./\1/' >in.yaml
run 'the leaders of a tree start together'
saw "$(bound j-)" '130 130 180 180'

# ---- limits ----

QUEUES='queues: {source: ConfigMap}'
limit() {
    object v1 ConfigMap "name: muster-queues, annotations: {${2-}}" \
        "data: {queues.yaml: \"[{name: a, limit: {cpu: $1}, namespaces: [default]}]\"}"
}
pair() { gang "$1" 2 && pod "$1-1" "${2-}" && pod "$1-2" "${2-}"; }
args "$QUEUES"
{ nodes 1 && limit 3 && pair g && pair h && pair k && pod small "$AT: 1m"; } >in.yaml
run 'a gang whose nodes never come counts for 15 minutes'
saw "$(reason h-1 NotReadyForScheduling).*awaited by other pods 2, limit 3" 0
saw "$(reason h-1 Unschedulable)" 900
saw "$(reason k-1 '(Unschedulable|NotReadyForScheduling)')" 0
saw "$(bound small)" 60
state 30s
args "$QUEUES, clusterGrows: Always"
expect 3 'have the limit raised' explain podgroup/h -f state.yaml --scheduler-namespace default --config config.yaml
args "$QUEUES, $REQUESTS"
run 'the limit with requests'
saw '"reason":"ProvisioningRequested"' '0 900'
args "$QUEUES, clusterGrows: Never"
run 'the limit on a fixed cluster'
saw NotReadyForScheduling ''

args "$QUEUES"
{ nodes 1 && limit 3 && limit 4 "$AT: 2m" && pair g "$DELETE: 1m" && pair h && pair k; } >in.yaml
run 'a deletion and a higher limit each admit one'
saw "$(reason h-1 Unschedulable)" 61
saw "$(reason k-1 Unschedulable)" 120

{ nodes 1 | karpenter && limit 2 && lws w 3; } >in.yaml
run 'a leader does not pass the limit alone'
saw "$(bound w-)" ''

# ---- arriving nodes ----

args ''
{
    small_node s && gang g 3 && pods g-1 g-2 g-3 && pod small "$AT: 30s" 'activeDeadlineSeconds: 3000'
    node n1 "$AT: 1m" && node n2 "$AT: 2m"
} >in.yaml
run 'a hold ends ten minutes after the last node'
saw "$(bound small)" 720
state 4m
expect 3 'no backfill until' explain pod/small -f state.yaml -o wide
node n3 "$AT: 9m" >>in.yaml
run 'the nodes go to the gang'
saw "$(bound g-)" '540 540 540'
saw "$(bound small)" ''
args 'clusterGrows: Never'
run 'no hold on a fixed cluster'
saw "$(bound small)" 60

args ''
{ small_node s && pair g && pod small "$AT: 15m" && node n1 "$AT: 16m"; } >in.yaml
run 'a late node is kept too'
saw "$(bound small)" 1560

# ---- refused requests ----

# refusal GANG - the autoscaler answers its first request after a minute
refusal() {
    object autoscaling.x-k8s.io/v1 ProvisioningRequest "name: muster-$1-1, annotations: {$AT: 1m}" \
        'status: {conditions: [{type: Provisioned, status: "False", reason: CapacityIsNotFound}]}'
}
busy() { pod "on$1" "$RUN: 20m" "nodeName: $1, activeDeadlineSeconds: 1200"; }
args "$REQUESTS"
{
    nodes 3 && busy n2 && busy n3 && gang g 3 && pods g-1 g-2 g-3 && refusal g
    node n4 "$AT: 5m" && pod short "$AT: 6m, $RUN: 1m" 'activeDeadlineSeconds: 60'
} >in.yaml
run 'a node was not bought for a refused gang'
saw "$(bound short)" 360
saw "$(bound g-)" '1200 1200 1200'

{ nodes 3 | karpenter && busy n3 && lws w 3; } >in.yaml
run 'the request of a leader'
refusal "$(sed -n '/"create".*podSets/s/.*"object":"default\/muster-\([^"]*\)-1".*/\1/p' out)" >>in.yaml
run 'a refused leader does not start alone'
saw '"reason":"NotProvisioned"' 60
saw "$(bound w-)" '1200 1200 1200'

finish
