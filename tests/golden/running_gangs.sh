#!/bin/sh
# running_gangs.sh - health, release, partialSuccess and ProvisioningRequests in the simulator.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

# ---- health and release ----

# four ANNOTATIONS_OF_ONE_MEMBER [ANNOTATIONS_OF_THE_GANG]
four() { { nodes 4; gang g 4 "${2-}"; pods g-1 g-2 g-3; pod g-4 "$1"; } >in.yaml; }

args 'releaseBrokenAfter: 5m'
four "$DELETE: 10m"
run 'example 7'
saw "$BROKEN.*3 of 4 required members are live" 630
saw "$EVICT" '930 930 930'
saw '"patch".*GangBroken' '930 930 930 930'
expect 0 'released at 15m30s' simulate -f in.yaml --config config.yaml
four "$RUN: 10m"
run 'example 7, with a success'
saw Completing 600
# The daemon learns of a success from its second watch.
sed -i '/"phase":"Succeeded"/s/"set":/"succeeded":/' run.jsonl
check 'the success is rewritten' grep -q '"succeeded":' run.jsonl
check 'a success from the second watch replays' replays
saw "$EVICT|$BROKEN" ''

four "$DELETE: 10m"
pod g-4 "$AT: 605s" '' 'phase: Succeeded' >>in.yaml
run 'exit code 0 on SIGTERM'
saw "$EVICT" '930 930 930'

four "$RUN: 1m"
pod g-5 "$AT: 2m, $DELETE: 10m" >>in.yaml
run 'a success before the gang was whole again'
saw "$BROKEN" 630

four "$DELETE: 10m"
pod g-5 "$AT: 12m" >>in.yaml
run 'a replacement'
saw 'Healthy' '0 630 721'
saw "$EVICT" ''

for value in Never never; do
    four "$DELETE: 10m" "scheduling.muster/release-broken-after: $value"
    run "annotation $value"
    saw "$EVICT" ''
done
saw InvalidAnnotation 0

four "$DELETE: 10m"
object policy/v1 PodDisruptionBudget "name: b, annotations: {$DELETE: 1199s}" \
    'spec: {selector: {}}, status: {disruptionsAllowed: 2}' >>in.yaml
run 'a budget'
saw 'PodDisruptionBudget b allows 2 of 3' 930
saw "$EVICT" '1200 1200 1200'

four 'simulate.muster/fail-bind: "1000"'
pod other "$AT: 1m" >>in.yaml
run 'a binding that is refused for good'
saw "$EVICT" '330 330 330'
saw '"bind".*other' 330

{ node n1; node n2 "$DELETE: 10m"; gang g 2; pods g-1 g-2; } >in.yaml
run 'a lost node'
saw "$EVICT" 930

four ''
pod g-4 "$AT: 1m" '' 'conditions: [{type: Ready, status: "False"}]' >>in.yaml
run 'an unready member'
saw '"patch".*3 of 4 required members are ready' 660
saw "$EVICT" ''

{ nodes 4; tree 2; pods g-1 g-2 h-1; pod h-2 "$DELETE: 10m"; } >in.yaml
run 'a tree that needs its branch'
saw "$BROKEN.*1 of 2 required child groups" 630
saw "$EVICT" '930 930 930'
{ nodes 4; tree 1; pods g-1 g-2 h-1; pod h-2 "$DELETE: 10m"; } >in.yaml
run 'a tree that can lose its branch'
saw "$EVICT" 930

args ''
four "$DELETE: 10m"
run 'release is off'
saw "$EVICT|Healthy" 630
"$MUSTER" simulate -f in.yaml -f end.yaml -o yaml >state.yaml
expect 0 '"health": "Broken"' status -f state.yaml -o json
four "$DELETE: 10m" 'scheduling.muster/release-broken-after: 1m'
run 'release by annotation'
saw "$EVICT" '690 690 690'
four "$RUN: 10m"
run 'a healthy gang'
saw Healthy ''

{ nodes 2; gang g 2; pod g-1; pod g-2 "$DELETE: 1m"; pod a "$AT: 10s, $RUN: 2m"
  gang h 1 "$AT: 20s"; pod h-1 "$AT: 20s"; pod g-3 "$AT: 3m"; } >in.yaml
run 'a replacement that comes after the hold overtakes a younger gang'
saw '"bind".*g-3' 270

{ node n1; node n2 "$DELETE: 2m"; gang g 2; pod g-1 "$DELETE: 1m"; pod g-2 "$DELETE: 1m"
  pod g-3 "$AT: 3m"; pod g-4 "$AT: 3m"; } >in.yaml
expect 3 0/2 simulate -f in.yaml
check 'a restarted gang without nodes is not Partial' grep -q '0/2  *Waiting' out

# ---- partialSuccess ----

# growing PRIORITY_OF_THE_OTHER_POD
growing() {
    { nodes 4; object scheduling.k8s.io/v1 PriorityClass 'name: other' "value: $1"
      pod other '' 'priorityClassName: other'
      gang g 2; pods g-1 g-2; pod g-3 "$AT: 5m"; pod g-4 "$AT: 5m"; } >in.yaml
}
growing -1
run 'example 8'
saw '"bind".*g-[34]' '300 330'
args 'partialSuccess: true'
run 'example 8, partialSuccess'
saw '"bind".*g-[34]' '330 330'
saw "$EVICT" 300
growing 1
run 'partialSuccess without victims'
saw '"bind".*g-[34]' 300

# ---- ProvisioningRequests ----

# answer TRY TIME CONDITION
answer() {
    object autoscaling.x-k8s.io/v1 ProvisioningRequest "name: muster-g-$1, annotations: {$AT: $2}" \
        "status: {conditions: [{type: $3, status: \"True\", message: why}]}"
}
short() { nodes 2; gang g 4; pods g-1 g-2 g-3; pod g-4 "${1-}" "${2-}"; }
REQUEST='"create".*podSets' TEMPLATE='"create".*containers'

args 'provisioningClassName: atomic.example.com'
{ short; node n3 "$AT: 3m"; node n4 "$AT: 3m"; answer 1 3m Provisioned; } >in.yaml
run 'example 9'
saw "$TEMPLATE" 0
saw "$REQUEST.*\"count\":4" 0
saw WaitingForCapacity '0 0 0 0'
saw '"bind"' '180 180 180 180'
saw '"delete"' '180 180'
absent TOKEN

{ short; answer 1 1m Failed; answer 2 3m BookingExpired; answer 3 6m CapacityRevoked; } >in.yaml
run 'failed requests'
saw ProvisioningFailed '60 180 360 900 1680'
saw "$REQUEST" '0 120 300 600 1380'

short "$DELETE: 1m" 'nodeSelector: {a: b}' >in.yaml
run 'two templates, and a member that leaves'
saw "$TEMPLATE" '0 0'
saw '"delete"' '61 61 61'

short '' 'resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]' >in.yaml
{ object resource.k8s.io/v1 ResourceClaimTemplate 'name: gpu' \
      'spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}}'
  object resource.k8s.io/v1 DeviceClass 'name: gpu' 'spec: {}'; } >>in.yaml
run 'a claim template'
saw "$REQUEST|$TEMPLATE|WaitingForCapacity" ''
saw 'ProvisioningUnavailable.*ResourceClaimTemplates' 0

short 'autoscaling.x-k8s.io/consume-provisioning-request: theirs' >in.yaml
run "another controller's request"
saw '"create"|WaitingForCapacity' ''

{ nodes 1; gang g 33; for i in $(seq 33); do pod "g-$i" '' "nodeSelector: {a: b$i}"; done; } >in.yaml
run 'too many templates'
saw '"create"|WaitingForCapacity' ''
saw ProvisioningUnavailable 0

args 'provisioningClassName: atomic.example.com, provisioningTimeout: 1h'
{ nodes 2; gang g 2 '' 'schedulingConstraints: {topology: [{key: rack}]}'
  pod g-1 '' 'nodeName: n2'; pod g-2; } >in.yaml
run 'a pinned domain'
saw "$TEMPLATE.*\"rack\":\"r-n2\"" 0
saw "$REQUEST.*\"count\":1" 0

refusal() { answer "$1" "$2" Provisioned | sed 's/"True"/"False", reason: CapacityIsNotFound/'; }
in_rack() { gang g 3 '' 'schedulingConstraints: {topology: [{key: rack}]}'; pods g-1 g-2; pod g-3 '' "${1-}"; }
{ nodes 3 | sed s/r-n3/r-n2/; in_rack; refusal 1 1m; refusal 2 2m; refusal 3 3m; } >in.yaml
run 'one domain after another'
saw "$TEMPLATE.*podAffinity.*\"topologyKey\":\"rack\"" '0 60 120'
saw '"NotIn","values":\["r-n1"\]' 0
saw '"NotIn","values":\["r-n2"\]' 60
saw '"NotIn","values":\["r-n2","r-n1"\]' 120
state 4m
expect 3 'no node group can grow enough within one rack' doctor -f state.yaml

{ nodes 1; in_rack 'affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
  [{topologyKey: zone, labelSelector: {matchLabels: {app: cache}}}]}}'; } >in.yaml
run 'pod affinity of its own'
saw "$TEMPLATE" '0 0'
saw "$TEMPLATE.*\"topologyKey\":\"rack\"" 0

args ''
{ nodes 3; in_rack; } >in.yaml
state 1m
expect 3 unschedulable doctor -f state.yaml
absent autoscaler
node k | sed 's|labels: {|&karpenter.sh/nodepool: gpu, |' >karpenter.yaml
expect 3 'does not see that it needs one rack' doctor -f state.yaml -f karpenter.yaml

args 'provisioningClassName: atomic.example.com, provisioningTimeout: 20m'
{ short; refusal 1 1m; } >in.yaml
run 'a refusal'
saw "$REQUEST" '0 1200'
saw ProvisioningFailed ''
{ short '' 'nodeSelector: {a: b}'; refusal 1 1m; } >in.yaml
run 'a refusal of members for two node groups'
saw 'ProvisioningFailed.*marked Unschedulable' 1200

args 'provisioningClassName: atomic.example.com, provisioningTimeout: 1h'
{ nodes 1; tree 1; pods g-1 g-2 h-1 h-2; } >in.yaml
run 'the minimum of a tree'
saw "$REQUEST.*\"count\":2" 0

{ short; answer 1 1m Accepted; } >in.yaml
state 2m
expect 3 'ProvisioningRequest muster-g-1' explain -f state.yaml
check 'with its state' grep -q ': Accepted (why)' out

# The nodes of a tree are reserved as they arrive.
{ nodes 1; tree 2; pods g-1 g-2 h-1 h-2; pod small "$AT: 2m"; answer 1 1m Provisioned | sed s/-g-/-t-/
  node n2 "$AT: 3m"; node n3 "$AT: 4m"; node n4 "$AT: 5m"; } >in.yaml
run 'nodes for a tree'
saw '"bind"' '300 300 300 300'
state 270s
expect 3 'no backfill until the provisioned nodes have arrived' explain -f state.yaml pod/small -o wide
absent 'now, at'
check 'all three are reserved' grep -q 'n1, n2, n3 for default/t' out
expect 3 '"awaitsNodes":true' explain -f state.yaml pod/small -o json

# terms TERM... - a required node affinity
terms() { echo "{requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [$*]}}"; }
has() { echo "{matchExpressions: [{key: $1, operator: Exists}]}"; }
sed -i "s/pluginConfig: \[/&{name: NodeAffinity, args: {addedAffinity: $(terms "$(has x), $(has z)")}}, /" config.yaml
short '' "affinity: {nodeAffinity: $(terms "$(has a), {}")}" >in.yaml
run addedAffinity
sed -i 's/,"operator":"Exists"//g; s/"matchExpressions"://g; s/{"key":"\(.\)"}/\1/g' out
saw 'nodeSelectorTerms":\[\{\[x\]\},\{\[z\]\}\]' 0
saw 'nodeSelectorTerms":\[\{\[a,x\]\},\{\[a,z\]\},\{\},\{\}\]' 0

# ---- gangs without a native PodGroup ----

# trio NODES [ANNOTATIONS_OF_THE_LAST_MEMBER] [ANNOTATIONS_OF_THE_FIRST]
trio() {
    nodes "$1"
    case $form in
    coscheduling) object scheduling.x-k8s.io/v1alpha1 PodGroup 'name: g' 'spec: {minMember: 3}' ;;
    volcano) object scheduling.volcano.sh/v1beta1 PodGroup 'name: g' \
        'spec: {minMember: 3, minTaskMember: {a: 1, b: 2}}' ;;
    esac
    member a1 "${3-}"; member b1; member b2 "${2-}"
}
for form in labels coscheduling volcano; do
    args 'releaseBrokenAfter: 5m'
    trio 3 "$DELETE: 10m" >in.yaml
    run "$form: a lost member"
    saw Healthy 630
    saw "$EVICT" '930 930'
    state 11m
    expect 0 '"health": "Broken"' status -f state.yaml -o json
    member b3 "$AT: 12m" >>in.yaml
    run "$form: a replacement"
    saw Healthy '630 721'
    saw "$EVICT" ''

    { trio 3 "$DELETE: 10m" "$DELETE: 11m"; member b3 "$AT: 12m" 'nodeSelector: {a: b}'; } >in.yaml
    run "$form: the carrier leaves, and the only replacement does not fit"
    check "$scenario: the condition moves" grep -q "default/b1.*$BROKEN" out
    saw "$EVICT" 930

    trio 3 "$RUN: 5m, $DELETE: 6m" >in.yaml
    run "$form: a member succeeds and is deleted"
    saw Completing 300
    saw "$EVICT|$BROKEN" ''
    state 7m
    mv state.yaml in.yaml
    pod other >>in.yaml
    run "$form: a restart after that"
    saw "$EVICT|$BROKEN" ''

    args ''
    trio 3 "$RUN: 5m" >in.yaml
    run "$form: a healthy gang"
    saw Healthy ''
    trio 3 'scheduling.muster/release-broken-after: 1m' "$DELETE: 10m" >in.yaml
    run "$form: release by annotation"
    saw "$EVICT" '690 690'

    { pod other "$RUN: 20m" 'nodeName: n1, activeDeadlineSeconds: 1200'; trio 3 '' "$DELETE: 8m"
      member a2 "$AT: 8m"; } >in.yaml
    run "$form: a reservation whose carrier is replaced"
    saw 'muster/Reserved' '300 485 1200'
    state 10m
    expect 3 'nodes are reserved for it' status -f state.yaml -o json
    expect 3 'for this job' explain -f state.yaml

    args 'provisioningClassName: atomic.example.com, provisioningTimeout: 1h'
    { trio 2; node n3 "$AT: 3m"; } >in.yaml
    run "$form: a request"
    saw "$REQUEST.*\"count\":3" 0
    saw WaitingForCapacity '0 0 0'
    saw '"delete"' '180 180'
    state 1m
    expect 3 'for 3 pods: Pending' explain -f state.yaml
    expect 3 provisioningRequest explain -f state.yaml -o json
done

# Placeholders are requested, but never evicted.
TASKS="yunikorn.apache.org/app-id: g, yunikorn.apache.org/task-group-name: a,
  yunikorn.apache.org/task-groups: '[{\"name\": \"a\", \"minMember\": 1},
  {\"name\": \"b\", \"minMember\": 2, \"minResource\": {\"cpu\": 1}}]'"
args 'placeholders: WithinQuota, provisioningClassName: atomic.example.com, provisioningTimeout: 1h'
{ nodes 1; pod driver "$TASKS"; } >in.yaml
run 'a request for placeholders'
saw "$REQUEST.*\"count\":2" 0
args 'placeholders: WithinQuota, releaseBrokenAfter: 1m'
{ nodes 2; node n3 "$DELETE: 1m"; pod driver "$TASKS"; } >in.yaml
run 'a placeholder loses its node'
saw "$EVICT" 150

args 'releaseBrokenAfter: -1m'
expect 2 'must be Never or a duration' simulate -f in.yaml --config config.yaml
args 'provisioningTimeout: 0s'
expect 2 'must be a duration from 1s' simulate -f in.yaml --config config.yaml
args 'provisioningClassName: A_B'
expect 2 'must be a DNS subdomain' simulate -f in.yaml --config config.yaml
finish
