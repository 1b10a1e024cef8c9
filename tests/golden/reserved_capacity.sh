#!/bin/sh
# reserved_capacity.sh - a reservation holds what its gang will need: no more, and no less.
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@"; }
# node NAME RACK
node() {
    object v1 Node "name: $1, labels: {rack: $2, kubernetes.io/hostname: $1}" \
        'status: {allocatable: {cpu: "8", pods: "99"}}'
}
# pod NAME ARRIVAL RUNS CPU [SPEC [CONTAINER]] - its label `job` is the name up to a hyphen
pod() {
    object v1 Pod "name: $1, labels: {job: ${1%-*}},
        annotations: {simulate.muster/arrive-at: $2s, simulate.muster/run-for: $3s}" \
        "spec: {containers: [{name: c, image: i, resources: {requests: {cpu: $4}}, ${6:-}}], ${5:-}}"
}
# group NAME ARRIVAL MINIMUM [SPEC]
group() {
    object scheduling.k8s.io/v1beta1 PodGroup "name: $1, annotations: {simulate.muster/arrive-at: $2s}" \
        "spec: {schedulingPolicy: {gang: {minCount: $3}}, ${4:-}}"
}
# gang NAME ARRIVAL SIZE CPU [SPEC [CONTAINER]] - runs for ten minutes
gang() {
    group "$1" "$2" "$3"
    for i in $(seq "$3"); do
        pod "$1-$i" "$2" 600 "$4" "schedulingGroup: {podGroupName: $1}, ${5:-}" "${6:-}"
    done
}
# starts CASE POD=MINUTE...
starts() {
    name=$1
    shift
    "$MUSTER" simulate -f in.yaml -o effects --max-attempts 1000 >all
    grep '"op":"bind"' all >out
    for want; do
        at=$(sed -n "s|.*\"at\":\"\([0-9]*\).*\"default/${want%=*}\".*|\1|p" out)
        got=${want%=*}=${at:+$((at / 60))}
        check "$name: $got, want $want" [ "$got" = "$want" ]
    done
}

# ---- capacity that passes from a running pod to a member counts once ----

{ node n0 a; pod long 0 3000 6; gang wide 10 2 3; pod large 400 9000 3; pod small 420 9000 2; } >in.yaml
starts requests small=7 wide-1=50 large=60

{ node n0 a; pod long 0 3000 6; gang wide 10 2 3; gang small 420 2 1; gang late 430 1 1; } >in.yaml
starts 'parked gangs' small-1=7 late-1=17 wide-1=50

# The member takes what is freed early, even if the next plan is not due yet.
{ node n0 a; pod first 0 3000 2; pod second 1 3000 2; pod third 2 598.5 2; pod fourth 3 1197 2
  pod tick 0 600 0; gang wide 10 1 4; pod small 420 9000 2; } >in.yaml
starts 'freed early' wide-1=20 small=30

port='ports: [{containerPort: 80, hostPort: 80}]'
{ node n0 a; pod long 0 3000 5 '' "$port"; gang wide 10 1 2 '' "$port"; pod small 420 9000 3; } >in.yaml
starts 'host port' small=7 wide-1=50

# small would fit after both have started, but not when the first does.
{ node n0 a; pod early 0 1200 2 'activeDeadlineSeconds: 1200'; pod late 0 2400 4 'activeDeadlineSeconds: 2400'
  gang first 10 1 4; gang second 20 1 3; pod small 420 9000 1; } >in.yaml
starts 'two reservations' first-1=20 small=30

urgent='priorityClassName: urgent'
{ object scheduling.k8s.io/v1 PriorityClass 'name: urgent' 'value: 50'
  node n0 a; pod long 0 3000 6 "$urgent"; pod batch 0 9000 2
  group wide 10 1 "$urgent"; pod wide-1 10 600 6 "$urgent, schedulingGroup: {podGroupName: wide}"
  pod quick 295 9000 2 "$urgent"; } >in.yaml
starts preemptor quick=5 wide-1=50

# ---- devices ----

# devices ACCESS - g0 to g7; only the first four are fast
devices() {
    node n0 a
    node n1 a
    object resource.k8s.io/v1 DeviceClass 'name: gpu' 'spec: {}'
    object resource.k8s.io/v1 ResourceSlice 'name: s' "spec: {driver: example.com, $1,
        pool: {name: p, generation: 1, resourceSliceCount: 1}, devices: [
        $(for i in 0 1 2 3 4 5 6 7; do echo "{name: g$i, attributes: {fast: {int: $((i < 4))}}},"; done)]}"
    for n in 2 3 6 8; do template "any$n" "count: $n"; done
    template fast4 "count: 4, selectors: [{cel: {expression: 'device.attributes[\"example.com\"].fast == 1'}}]"
}
template() {
    object resource.k8s.io/v1 ResourceClaimTemplate "name: $1" \
        "spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, $2}}]}}}"
}
claim() { echo "resourceClaims: [{name: c, resourceClaimTemplateName: $1}]"; }

for access in 'nodeName: n0' 'allNodes: true'; do
    # The free devices are the first ones.
    { devices "$access"; pod brief 0 60 1 "$(claim any2)"; pod long 1 2999 1 "$(claim any6)"
      gang wide 10 2 1 "$(claim any3)"; gang small 420 1 1 "$(claim any2)"
      pod late 430 9000 1 "$(claim any2)"; } >in.yaml
    starts "devices, $access" small-1=7 late=17 wide-1=50

    # small would take two fast devices, and the replaced pod frees only two others.
    { devices "$access"; pod brief 0 60 1 "$(claim any2)"; pod long 1 2999 1 "$(claim any6)"
      gang wide 10 1 1 "$(claim fast4)"; pod small 420 9000 1 "$(claim any2)"; } >in.yaml
    starts "fast devices, $access" wide-1=50 small=50

    { devices "$access"; pod long 0 1800 1 "$(claim any8)"
      gang first 1 1 1 "$(claim any8)"; gang second 2 1 1 "$(claim any8)"; } >in.yaml
    expect 3 '"reason":"Queued"' simulate -f in.yaml --until 10m -o effects
    check "$access: second is queued" grep -q 'default/second.*"reason":"Queued"' out
    check "$access: nothing is free" grep -q 'default/first.*capacity for 0 of 1 pods is free' out
done

# The member's node is empty; the devices are in use on the other one.
{ devices 'allNodes: true'; pod long 0 1800 1 "$(claim any8), nodeSelector: {kubernetes.io/hostname: n1}"
  gang first 1 1 1 "$(claim any8), nodeSelector: {kubernetes.io/hostname: n0}"; } >in.yaml
expect 3 'capacity for 0 of 1 pods is free' simulate -f in.yaml --until 10m -o effects

# While first's node is held for a restart, the devices that it waits for are still its own.
on() { echo "nodeSelector: {kubernetes.io/hostname: $1}"; }
{ devices 'allNodes: true'; pod long 0 1800 1 "$(claim any8), $(on n1)"
  gang lost 0 2 4 "$(on n0)" | sed 's/run-for/delete-at/'
  gang first 1 1 8 "$(claim any8), $(on n0)"; gang second 2 1 1 "$(claim any8), $(on n1)"; } >in.yaml
expect 3 '"reason":"Queued"' simulate -f in.yaml --until 20m -o effects
check 'second reserves nothing' [ "$(grep -c 'default/second.*"reason":"Waiting"' out)" = 0 ]

# ---- anti-affinity holds the whole domain ----

# avoids JOBS
avoids() {
    echo "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
        {topologyKey: rack, labelSelector: {matchExpressions: [{key: job, operator: In, values: [$1]}]}}]}}"
}
rack() { node a0 a; node a1 a; node a2 a; }
{ rack; pod small-1 0 1200 8 'activeDeadlineSeconds: 1200'; gang hero 10 1 8 "$(avoids small)"
  pod small-2 420 9000 8; pod small-3 480 60 8 'activeDeadlineSeconds: 120'; pod other 540 9000 8; } >in.yaml
starts "the member's term" hero-1=20 small-2=30 small-3=8 other=9
check 'the reason is the reservation' grep -q 'default/small-2.*2 node(s) were reserved for a waiting gang' all

{ rack; pod small-1 0 1200 8 "$(avoids hero)"; gang hero 10 1 8; pod small-2 420 9000 8 "$(avoids hero)"
  pod other 540 9000 8; } >in.yaml
starts "the other pod's term" hero-1=20 small-2=30 other=9

{ rack; pod small-1 0 1200 8; gang hero 10 1 8 "$(avoids small,rival)"
  gang rival 20 1 8 "$(avoids small)"; } >in.yaml
expect 3 '"reason":"Queued"' simulate -f in.yaml --until 10m -o effects

# ---- who reserves ----

# stream - overlapping pods, so that n0 is never empty before minute 35
stream() {
    node n0 a
    for i in 0 1 2 3 4 5; do pod "small-$i" $((i * 300)) 600 4; done
}
# child NAME ARRIVAL MINIMUM PODS CPU RUNS
child() {
    group "$1" "$2" "$3" "parentCompositePodGroupName: tree, workloadRef: {workloadName: w, templateName: $1}"
    for i in $(seq "$4"); do pod "$1-$i" "$2" "$6" "$5" "schedulingGroup: {podGroupName: $1}"; done
}
tree() {
    stream
    object scheduling.k8s.io/v1alpha3 CompositePodGroup 'name: tree' \
        'spec: {schedulingPolicy: {gang: {minGroupCount: 1}}, workloadRef: {workloadName: w, templateName: tree}}'
    child base 0 1 1 0 9000
}
{ tree; child hero 360 2 2 4 60; } >in.yaml
starts 'new child' hero-1=20 hero-2=20

# Other pods of the tree start meanwhile, more often than reserveAfter.
{ tree; child hero 360 2 2 4 60
  for n in $(seq 2 20); do pod "base-$n" $((n * 110)) 60 0 'schedulingGroup: {podGroupName: base}'; done; } >in.yaml
starts 'new child, busy sibling' hero-1=20 hero-2=20 base-8=14

# Neither a spare pod nor a child that lacks pods reserves.
{ tree; pod base-2 360 60 8 'schedulingGroup: {podGroupName: base}'; child half 360 2 1 8 60; } >in.yaml
expect 3 FailedScheduling simulate -f in.yaml --until 20m -o effects
absent muster/Reserved

# hero LABELS [ANNOTATIONS] - needs all of n0
hero() {
    object v1 Pod "name: hero, annotations: {simulate.muster/arrive-at: 360s, ${2:-}}, labels: {$1}" \
        "spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 8}}}]}"
}
{ stream; hero ''; } >in.yaml
expect 3 'reserved for a pod ahead of it' simulate -f in.yaml --until 16m --explain
check 'the holder is named as a pod' grep -q 'reserved n0 for pod default/hero$' out
expect 3 'muster/Reserved' simulate -f in.yaml --until 16m -o yaml
grep -v simulate.muster/ out >snapshot.yaml
expect 3 '"standalonePod":true' explain -f snapshot.yaml pod/small-3 -o json

one='pod-group.scheduling.sigs.k8s.io/name: hero, pod-group.scheduling.sigs.k8s.io/min-available: "1"'
{ stream; hero "$one"; } >in.yaml
starts 'gang of one, labels' hero=20

{ stream; hero 'scheduling.x-k8s.io/pod-group: hero'
  object scheduling.x-k8s.io/v1alpha1 PodGroup 'name: hero' 'spec: {minMember: 1}'; } >in.yaml
starts 'gang of one, Coscheduling' hero=20

# A Soft application that times out is no gang any more.
Y=yunikorn.apache.org
soft="$Y/task-group-name: a, $Y/task-groups: '[{\"name\": \"a\", \"minMember\": 2}]',
    $Y/schedulingPolicyParameters: placeholderTimeoutInSeconds=500"
{ stream; hero 'applicationId: app' "$soft"
  hero 'applicationId: app' "$soft" | sed 's/hero/aide/; s/cpu: 8/cpu: 0/'; } >in.yaml
expect 3 '"status":"True","reason":"Waiting"' simulate -f in.yaml --until 15m -o effects
check 'its reservation is reported as ended' grep -q 'muster/Reserved","status":"False","reason":"Ended"' out

# web NAME CPU [SPEC] - a member of a gang with a minimum of 1
web() { pod "$1" 60 600 "$2" "${3:-}" | sed "s|job: web|$one|"; }
{ node n0 a; web web-1 1 'resourceClaims: [{name: c, resourceClaimName: missing}]'; web web-2 1; } >in.yaml
starts "gang of one, a sibling's claim" web-1= web-2=1

{ object scheduling.k8s.io/v1 PriorityClass 'name: urgent' 'value: 50'
  object scheduling.k8s.io/v1 PriorityClass 'name: polite' 'value: 50, preemptionPolicy: Never'
  node n0 a; pod batch 0 9000 8; web web-1 8 "$urgent"; web web-2 8 'priorityClassName: polite'; } >in.yaml
starts "gang of one, a sibling's preemption policy" web-1=1

volcano() { object scheduling.volcano.sh/v1beta1 PodGroup 'name: v' "spec: {minMember: $1}"; }
{ stream; hero '' 'scheduling.k8s.io/group-name: v'; volcano 1; } >in.yaml
starts "Volcano's group of one" hero=20
check 'it reserves as a standalone pod' grep -q '"op":"attempt","kind":"Pod","object":"default/hero"' all

# The labels do not take the pod out of a real gang.
{ node n0 a; hero "$one" 'scheduling.k8s.io/group-name: v'; volcano 2; } >in.yaml
starts 'gang of one, and another' hero=
finish
