#!/bin/sh
# compact.sh - gangs take one GPU model and few domains without asking, and small work spares racks.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

RACK=nvidia.com/gpu.clique ZONE=topology.kubernetes.io/zone MODEL=nvidia.com/gpu.product
# rack LETTER COUNT [LABELS] - the nodes n1a, n2a, ..., so that the order of names alternates between racks
rack() {
    for i in $(seq "$2"); do
        object v1 Node "name: n$i$1, labels: {kubernetes.io/hostname: n$i$1, ${3-$RACK: $1}}" \
            'status: {allocatable: {cpu: "8", pods: "20", nvidia.com/gpu: "4"}}'
    done
}
spec() { echo "spec: {containers: [{name: c, image: i, resources: {limits: {cpu: 1, nvidia.com/gpu: $1}}}], ${2-}}"; }
# single NAME GPUS [SPEC] [ANNOTATIONS] [LABELS]
single() { object v1 Pod "name: $1, annotations: {${4-}}, labels: {${5-}}" "$(spec "$2" "${3-}")"; }
# members GROUP FIRST LAST [SPEC] [ANNOTATIONS] [GPUS]
members() {
    for k in $(seq "$2" "$3"); do
        single "$1-$k" "${6-4}" "schedulingGroup: {podGroupName: $1}, ${4-}" "${5-}" \
            "app: $1, batch.kubernetes.io/job-completion-index: '$k'"
    done
}
# job COUNT [SPEC] [ANNOTATIONS]
job() { gang g "$1" "${3-}"; members g 1 "$1" "${2-}"; }
# racks NAME WANT [FLAG...] - the racks of the pods that are bound, in the order of their names
racks() {
    scenario=$1 want=$2
    shift 2
    "$MUSTER" simulate -f in.yaml --config config.yaml -o effects --until 3h "$@" >out 2>&1
    got=$(sed -n 's|.*"op":"bind".*/\([^"]*\)","node":"[a-z0-9]*\(.\)".*|\1 \2|p' out | LC_ALL=C sort | cut -d' ' -f2 | tr -d '\n')
    check "$scenario: racks $got, want $want" [ "$got" = "$want" ]
}
prefers() {
    echo "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution:
  [{weight: 1, preference: {matchExpressions: [{key: $1, operator: In, values: [$2]}]}}]}}"
}
args ''

# ---- levels ----

{ rack a 4; rack b 3; rack c 2; job 3; } >in.yaml
racks 'the smallest rack that holds it' bbb
args 'compactLevels: []'
racks 'turned off' abc
args ''
for key in cloud.google.com/gce-topology-subblock topology.k8s.aws/network-node-layer-3 fabric.topograph.run/tier-0 $ZONE; do
    { rack a 2 "$key: a"; rack b 2 "$key: b"; job 2; } >in.yaml
    racks "$key" aa
done
{ rack a 2 'row: a'; rack b 2 'row: b'; job 2; } >in.yaml
racks 'an unknown label' ab
args 'compactLevels: [row]'
racks "a site's own label" aa
for bad in '[a, a]:repeats a key' '["a b"]:Invalid value' '[a, b, c, d, e, f, g]:at most 6' 'rack:expected'; do
    args "compactLevels: ${bad%:*}"
    expect 2 "${bad#*:}" config check config.yaml
done
args ''
OCI=oci.oraclecloud.com/rdma.local_block_id
{ rack a 2 ''; rack b 2 "$OCI: no-imds-data"; rack c 3 "$OCI: c"; job 2; } >in.yaml
racks 'nodes without a value are no rack' cc
{ rack a 2 ''; rack b 2; job 3; } >in.yaml
racks 'a partly labelled cluster' bba
LEAF=network.topology.nvidia.com/leaf
{ rack a 1 "$RACK: r, $LEAF: l"; rack b 1 "$RACK: s, $LEAF: l"; rack c 1 "$RACK: r, $LEAF: m"; job 2; } >in.yaml
racks 'an NVLink domain below two switches' ac

# ---- gangs ----

{ rack a 2; rack b 4; rack c 3; job 6; } >in.yaml
racks 'the fewest racks, with the ranks in order' bbbbaa
{ for r in a b c; do rack $r 2 "$RACK: $r, $ZONE: p"; done; for r in d e; do rack $r 4 "$RACK: $r, $ZONE: q"; done; } >nodes.yaml
{ cat nodes.yaml; job 5; } >in.yaml
racks 'the zone with the fewest racks' dddde
{ cat nodes.yaml; job 3 '' "scheduling.muster/topology-key: $ZONE"; } >in.yaml
racks 'a rack within a required zone' ddd
{ cat nodes.yaml; gang g 3; members g 1 1 'nodeName: n1e'; members g 2 3; } >in.yaml
racks 'replacements join the others' ee
{ cat nodes.yaml; job 2 "topologySpreadConstraints: [{maxSkew: 1, topologyKey: $ZONE, whenUnsatisfiable: ScheduleAnyway,
  labelSelector: {matchLabels: {app: g}}}]"; } >in.yaml
racks 'stated spreading wins' ad
{ cat nodes.yaml; job 3 "$(prefers $ZONE p)"; } >in.yaml
racks 'a preferred affinity wins' aab
{
    rack a 2; rack b 3; gang g 3
    members g 1 3 'affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1,
  podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: g}}}}]}}' '' 1
} >in.yaml
racks 'a rack with a node for each' bbb
{ rack a 2; rack b 2; node z; gang g 3; members g 1 1 'nodeSelector: {rack: r-z}' '' 0; members g 2 3; } >in.yaml
racks 'a launcher on another kind of node' zaa
{ rack a 2; rack b 2; gang g 2; members g 1 5; } >in.yaml
racks 'an elastic gang loses no member' aabb
{ rack a 3; rack b 4; tree 2; members g 1 2; members h 1 2; } >in.yaml
racks 'a tree in one rack' bbbb
{ rack a 3; rack b 3; tree 2; members g 1 2; members h 1 2; } >in.yaml
racks 'each child in one rack' aabb
{
    rack a 2; rack b 3
    object leaderworkerset.x-k8s.io/v1 LeaderWorkerSet 'name: llm' \
        "spec: {startupPolicy: LeaderReady, leaderWorkerTemplate: {size: 3, workerTemplate: {$(spec 4)}}}"
} >in.yaml
racks 'a leader and its followers' bbb
{
    { rack a 2; rack b 3; } | sed 's|, nvidia.com/gpu: "4"||'
    object resource.k8s.io/v1 DeviceClass 'name: gpu' 'spec: {}'
    object resource.k8s.io/v1 ResourceClaimTemplate 'name: gpu' 'spec: {spec: {devices: {requests: [{name: g, exactly: {deviceClassName: gpu}}]}}}'
    for n in n1a n2a n1b n2b n3b; do
        object resource.k8s.io/v1 ResourceSlice "name: $n" \
            "spec: {driver: gpu.nvidia.com, nodeName: $n, pool: {name: $n, generation: 1, resourceSliceCount: 1}, devices: [{name: d}]}"
    done
    gang g 3; members g 1 3 'resourceClaims: [{name: g, resourceClaimTemplateName: gpu}]' '' 0
} >in.yaml
racks 'devices of DRA' bbb

# ---- preemption and reservations ----

fill() { for n; do single "low$n" 4 "nodeName: $n"; done; }
urgent() {
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 10'
    gang g "$1" '' 'priorityClassName: high'; members g 1 "$1" 'priorityClassName: high'
}
{ rack a 2; rack b 2; fill n1a n1b n2a n2b; urgent 2; } >in.yaml
racks 'a preemptor takes one rack' aa
{ rack a 2; rack b 2; rack c 2; rack d 2; fill n1a n1b n1c n1d n2a n2b n2c n2d; urgent 4; } >in.yaml
racks 'a preemptor takes few racks' aabb
{ rack a 2; rack b 2; fill n1a n1b; urgent 2; } >in.yaml
racks 'no eviction for a rack' ab
saw "$EVICT" ''
{ rack a 3; rack b 3; fill n1a n1b n2a n2b; urgent 3; } >in.yaml
racks 'no further victim for a rack' bba
saw "$EVICT" 0
{ rack a 2; rack b 2; for n in n1a n1b n2a n2b; do single "low$n" 4 "nodeName: $n" "$RUN: 30m"; done; job 2; } >in.yaml
expect 3 'reserved n1a, n2a for this job' simulate -f in.yaml --until 10m --explain

{ rack a 2; rack b 2; for n in n1a n1b n2a n2b; do single "low$n" 4 "nodeName: $n" "$RUN: 30m"; done; job 2 "$(prefers $RACK b)"; } >in.yaml
expect 3 'reserved n1b, n2b for this job' simulate -f in.yaml --until 10m --explain
HIGH='priorityClassName: high'
{ rack a 2; rack b 2; fill n1a n1b; urgent 2; single long 4 "nodeName: n2a, $HIGH"; single short 4 "nodeName: n2b, $HIGH" "$RUN: 10s"; } >in.yaml
racks 'a preemptor keeps the nodes that it has cleared' ab

# ---- stated preferences ----

away() { echo "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100,
  podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: $1}}}}]}}"; }
{ rack a 2; rack b 2; gang g 4; members g 1 4 "$(away other)" '' 1; } >in.yaml
racks "a term about other pods does not scatter the gang" aaaa
{ rack a 2; rack b 3; for n in 1 2; do single "o$n" 0 "nodeName: n${n}a" '' 'app: other'; done; job 2 "$(away other)"; } >in.yaml
racks 'it keeps away from those pods' bb
{ rack a 2; rack b 2; gang g 3; for n in 1 2; do members g $n $n "nodeName: n${n}a" '' 1; done; members g 3 3 "$(away g)" '' 1; } >in.yaml
racks 'a replacement keeps away from its siblings' b
{ rack a 3; rack b 4; job 4 "$(prefers $RACK a)"; } >in.yaml
racks 'too few preferred nodes are all used' baaa
{ rack a 3; rack b 3; job 3 '' 'scheduling.muster/topology-preferred: kubernetes.io/hostname'; } >in.yaml
racks 'compact after a stated level has failed' aaa
{ rack a 3; rack b 1; tree 2; members g 1 2; members h 1 2 '' "scheduling.muster/topology-preferred: $RACK"; } >in.yaml
racks "a child's stated level comes before its sibling" abaa
{ rack a 1; rack b 3; single half 2 'nodeName: n1a'; fill n2b n3b; tree 1; members g 1 2 '' '' 1; members h 1 2; } >in.yaml
racks 'a child that stays out does not count' aa

# ---- models ----

{ rack a 1 "$RACK: r, $MODEL: A"; rack b 1 "$RACK: r, $MODEL: H"; rack c 1 "$RACK: s, $MODEL: H"; job 2; } >in.yaml
racks 'the model comes before the rack' bc
absent MixedAcceleratorModels
{ rack a 2 "$MODEL: A100"; rack b 3 "$MODEL: H100"; } >nodes.yaml
{ cat nodes.yaml; job 4; } >in.yaml
racks 'no model holds it' bbba
saw 'MixedAcceleratorModels.*H100 and A100' 0
{ cat nodes.yaml; gang g 5; members g 1 2 '' '' 3; members g 3 5; } >in.yaml
racks 'one model for each role' aabbb
absent MixedAcceleratorModels
{ cat nodes.yaml; job 2 "$(prefers $MODEL H100)" "scheduling.muster/topology-key: $MODEL"; } >in.yaml
racks 'a preferred affinity chooses among required domains' bb
{ cat nodes.yaml; job 3 "$(prefers $MODEL A100)"; } >in.yaml
racks 'a preferred model that is too small' bbb

# ---- small work ----

{ rack a 3; rack b 3; single p 4; single q 4; single r 0; } >in.yaml
racks 'single pods share a rack' aaa
{ rack a 3; rack b 3; single p 0; single q 0; single r 0; } >in.yaml
racks 'pods without GPUs share a rack' aaa
{ rack a 3; rack b 3; fill n1a n2a; single half 2 'nodeName: n1b'; single p 2; } >in.yaml
racks 'packing a node comes first' b
{ rack a 3 "$ZONE: a"; rack b 3 "$ZONE: b"; single p 4; single q 4; } >in.yaml
racks 'single pods do not gather in a zone' ab
{
    rack a 2 "$RACK: a, $ZONE: a"; rack b 2 "$RACK: b, $ZONE: b"
    object v1 Service 'name: web' 'spec: {selector: {app: web}, ports: [{port: 80}]}'
    single p 4 '' '' 'app: web'; single q 4 '' '' 'app: web'
} >in.yaml
racks 'replicas still spread over zones' ab

finish
