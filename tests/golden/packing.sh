#!/bin/sh
# packing.sh - where accelerator pods go with the default configuration, and what overrides that.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/expect.sh
. "$here/../support/expect.sh"

# object VERSION KIND METADATA FIELDS
object() {
    printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@"
}
dra() { object resource.k8s.io/v1 "$1" "name: $2" "$3"; }

# node NAME CAPACITY [LABELS] [SPEC]
node() {
    object v1 Node "name: $1, labels: {kubernetes.io/hostname: $1, ${3:-}}" \
        "spec: {${4:-}}, status: {capacity: {pods: 110, memory: 512Gi, $2}}"
}

# pod NAME LIMITS [SPEC] [METADATA]
pod() {
    object v1 Pod "name: $1, labels: {app: a}, ${4:-}" \
        "spec: {containers: [{name: c, image: i, resources: {limits: {$2}}}], ${3:-}}"
}
at() { echo "annotations: {simulate.muster/arrive-at: $1, ${2:+simulate.muster/run-for: $2}}"; }

# profile FIELDS - writes config.yaml
profile() {
    echo "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
        profiles: [{$1}]}" >config.yaml
}

# bindings [FLAG...] - simulates in.yaml; "POD NODE" lines go to out
bindings() {
    "$MUSTER" simulate -f in.yaml -o effects "$@" >effects.json 2>&1 || [ $? -eq 3 ]
    sed -n '/"op":"bind"/s/.*"object":"default\/\([^"]*\)".*"node":"\([^"]*\)".*/\1 \2/p' effects.json >out
}

# goes POD NODE [FLAG...] - also when ties are drawn
goes() {
    who=$1 where=$2
    shift 2
    for ties in "" --seed=1 --seed=2 --seed=3; do
        bindings ${ties:+"$ties"} "$@"
        check "$who goes to $where $ties $*" grep -qx "$who $where" out
    done
}

# uses PODS NODES [FLAG...]
uses() {
    pods=$1 nodes=$2
    shift 2
    bindings "$@"
    check "$pods pods are bound $*" [ "$(wc -l <out)" -eq "$pods" ]
    check "on $nodes nodes $*" [ "$(cut -d ' ' -f 2 out | sort -u | wc -l)" -eq "$nodes" ]
}

# sixteen RESOURCE [POD_SPEC] - 16 nodes of 8, and 16 pods of 1
sixteen() {
    for i in $(seq 16); do
        node "n$i" "cpu: 96, $1: 8"
        pod "p$i" "cpu: 4, $1: 1" "${2:-}"
    done >in.yaml
}

gpu=nvidia.com/gpu

# Any vendor is packed, but not a network device unless the argument names it.
for resource in $gpu amd.com/gpu example.com/widget; do
    sixteen "$resource"
    uses 16 2
    uses 16 2 --seed 7
done
sixteen rdma/hca
uses 16 16
profile 'pluginConfig: [{name: AcceleratorPacking, args: {resources: [rdma/hca]}}]'
uses 16 2 --config config.yaml
sixteen $gpu
uses 16 16 --config config.yaml
profile 'pluginConfig: [{name: AcceleratorPacking, args: {resources: [cpu]}}]'
expect 2 'resources[0]: Invalid value: "cpu": must be an extended resource' config check config.yaml

# What restores spreading.
uses 16 16 --profile upstream
least='{name: NodeResourcesFit, args: {scoringStrategy: {type: LeastAllocated}}}'
for fields in 'plugins: {multiPoint: {disabled: [{name: AcceleratorPacking}]}}' \
    "pluginConfig: [$least]" 'plugins: {score: {enabled: [{name: NodeResourcesFit, weight: 3}]}}' \
    'plugins: {multiPoint: {enabled: [{name: NodeResourcesFit, weight: 3}]}}'; do
    profile "$fields"
    uses 16 16 --config config.yaml
    "$MUSTER" config show --config config.yaml >shown.yaml
    uses 16 16 --config shown.yaml
done
"$MUSTER" config show >shown.yaml
uses 16 2 --config shown.yaml
profile "plugins: {multiPoint: {enabled: [{name: AcceleratorPacking}]}}, pluginConfig: [$least]"
uses 16 2 --config config.yaml
profile 'plugins: {score: {enabled: [{name: AcceleratorPacking, weight: 7}]}}'
expect 0 'the weight of AcceleratorPacking has no effect' config check config.yaml
profile 'plugins: {score: {enabled: [{name: AcceleratorPacking}, {name: ImageLocality, weight: 500}]}}'
expect 2 'the weights may add up to 500' config check config.yaml

# A pod's own preferences win, and packing decides among the nodes that they leave equal.
peers='labelSelector: {matchLabels: {app: a}}, topologyKey: kubernetes.io/hostname'
sixteen $gpu "topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, $peers}]"
uses 16 16
sixteen $gpu "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution:
    [{weight: 1, podAffinityTerm: {$peers}}]}}"
uses 16 16
{
    node a1 "cpu: 96, $gpu: 8" 'zone: a'
    for name in b1 b2 b3; do node $name "cpu: 96, $gpu: 8" 'zone: b'; done
    pod old-a "$gpu: 7" 'nodeName: a1'
    pod old-b "$gpu: 2" 'nodeName: b2'
    pod p "$gpu: 1" 'affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution:
        [{weight: 1, preference: {matchExpressions: [{key: zone, operator: In, values: [b]}]}}]}}'
} >in.yaml
goes p b2
{
    node n1 "cpu: 96, $gpu: 8" '' 'taints: [{key: k, effect: PreferNoSchedule}]'
    node n2 "cpu: 96, $gpu: 8"
    pod old "$gpu: 7" 'nodeName: n1'
    pod p "$gpu: 1"
} >in.yaml
goes p n2

# The built-in spreading of a Service's pods was not asked for.
sixteen $gpu
object v1 Service 'name: s' 'spec: {selector: {app: a}, ports: [{port: 80}]}' >>in.yaml
uses 16 2
profile 'pluginConfig: [{name: PodTopologySpread, args: {defaultingType: List, defaultConstraints:
    [{maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, topologyKey: kubernetes.io/hostname}]}}]'
uses 16 16 --config config.yaml

# Nor was the affinity of another tenant's pod, or the default score for free storage.
{
    node big "cpu: 96, $gpu: 8"
    node small 'cpu: 4'
    pod magnet '' 'nodeName: big, affinity: {podAffinity: {preferredDuringSchedulingIgnoredDuringExecution:
        [{weight: 100, podAffinityTerm: {labelSelector: {}, namespaceSelector: {},
        topologyKey: kubernetes.io/hostname}}]}}' 'namespace: other'
    pod p 'cpu: 3'
} >in.yaml
goes p small
storage() { object storage.k8s.io/v1 "$1" "name: $2" "$3"; }
{
    storage CSIDriver l.io 'spec: {storageCapacity: true}'
    storage StorageClass local 'provisioner: l.io, volumeBindingMode: WaitForFirstConsumer'
    for i in 1 2; do
        node "n$i" "cpu: 96, $gpu: 8"
        storage CSIStorageCapacity "c$i" "storageClassName: local, capacity: ${i}Ti,
            nodeTopology: {matchLabels: {kubernetes.io/hostname: n$i}}"
    done
    pod old "$gpu: 1" 'nodeName: n1'
    object v1 PersistentVolumeClaim 'name: v' \
        'spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 500Gi}}}'
    pod p "$gpu: 1" 'volumes: [{name: v, persistentVolumeClaim: {claimName: v}}]'
} >in.yaml
goes p n1
profile 'pluginConfig: [{name: VolumeBinding, args: {shape: [{utilization: 0, score: 9}, {utilization: 100, score: 0}]}}]'
goes p n2 --config config.yaml

# A pod without accelerators takes a node without them, and else the one where it strands none.
{ node big "cpu: 96, $gpu: 8"; node small 'cpu: 4'; pod p 'cpu: 3'; } >in.yaml
goes p small
{
    node n1 "cpu: 96, $gpu: 8"
    node n2 "cpu: 96, $gpu: 4"
    pod old1 "cpu: 12, $gpu: 1" 'nodeName: n1'
    pod old2 "cpu: 12, $gpu: 1" 'nodeName: n2'
    pod p 'cpu: 40'
} >in.yaml
goes p n2
for units in 8 80; do
    {
        node full "cpu: 96, $gpu: $units"
        node part "cpu: 96, $gpu: $units"
        pod old1 "cpu: 1, $gpu: $units" 'nodeName: full'
        pod old2 "cpu: 9, $gpu: 1" 'nodeName: part'
        pod p 'cpu: 8'
    } >in.yaml
    goes p full
done

# The fullest node is wrong if the pod would strand its other GPUs.
{
    node n1 "cpu: 48, $gpu: 8"
    node n2 "cpu: 192, $gpu: 8"
    for i in 1 2; do pod "a$i" "cpu: 6, $gpu: 1" 'nodeName: n1'; done
    pod b "cpu: 6, $gpu: 1" 'nodeName: n2'
    pod p "cpu: 36, $gpu: 1"
} >in.yaml
goes p n2
pod hog 'cpu: 36' 'nodeName: n1' >>in.yaml
node n3 "cpu: 96, $gpu: 8" >>in.yaml
expect 0 "$gpu: 1 of 3 nodes wholly free, 6 of 21 free devices stranded" top -f in.yaml
expect 0 '"strandedMilli": 6000' top -f in.yaml -o json

# Without accelerators nothing changes, also if a pod asks for one.
{
    for i in 1 2 3 4; do node "n$i" "cpu: $((8 * i))"; done
    for i in $(seq 20); do pod "p$i" "cpu: $((i % 3 + 1))"; done
    pod lost "$gpu: 1"
} >in.yaml
profile 'plugins: {multiPoint: {disabled: [{name: AcceleratorPacking}]}}'
bindings --config config.yaml
mv effects.json without
bindings
check 'the same effects without accelerators' cmp effects.json without

# gang NAME MIN [SPEC]
gang() { object scheduling.k8s.io/v1beta1 PodGroup "name: $1" "spec: {schedulingPolicy: {gang: {minCount: $2}}, ${3:-}}"; }
member='schedulingGroup: {podGroupName: g}'

# A gang leaves whole nodes, and takes the rack whose gaps hold it although the other fits closer.
{
    for i in 1 2 3 4; do node "n$i" "cpu: 64, $gpu: 8"; pod "g$i" "cpu: 8, $gpu: 2" "$member"; done
    gang g 4
    pod whole "$gpu: 8" '' "$(at 60s)"
} >in.yaml
uses 5 2
{
    node a1 "cpu: 64, $gpu: 8" 'rack: a'
    for i in 1 2 3; do
        node "b$i" "cpu: 64, $gpu: 8" 'rack: b'
        pod "old$i" "$gpu: 5" "nodeName: b$i"
    done
    gang g 4 'schedulingConstraints: {topology: [{key: rack}]}'
    for i in 1 2 3 4; do pod "g$i" "$gpu: 1" "$member"; done
} >in.yaml
uses 4 2
absent a1
sed -i '/name: b[23],/s/spec: {}/spec: {unschedulable: true}/' in.yaml
node b4 "cpu: 64, $gpu: 8" 'rack: b' >>in.yaml
sed -i '/name: b1,/s/spec: {}/spec: {taints: [{key: k, effect: NoSchedule}]}/' in.yaml
node b5 "cpu: 64, $gpu: 8" 'rack: b' >>in.yaml
goes g1 a1 # gaps that it may not use do not count

# A preempting gang packs the nodes that it frees, and a reservation holds as few.
{
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 100'
    for i in 1 2 3 4; do
        node "n$i" "cpu: 64, $gpu: 8"
        pod "old$i" "$gpu: 8" "nodeName: n$i, schedulingGroup: {podGroupName: old}, activeDeadlineSeconds: 3600" \
            'annotations: {simulate.muster/run-for: 1h}'
    done
    gang old 4 'disruptionMode: {all: {}}'
} >full.yaml
{
    cat full.yaml
    gang g 4 'priorityClassName: high'
    for i in 1 2 3 4; do pod "g$i" "cpu: 8, $gpu: 2" "$member, priorityClassName: high"; done
} >in.yaml
uses 4 1
{
    cat full.yaml
    gang g 4
    for i in 1 2 3 4; do pod "g$i" "cpu: 8, $gpu: 2" "$member"; done
} >in.yaml
"$MUSTER" simulate -f in.yaml --until 10m -o json >state.json || [ $? -eq 3 ]
expect 3 'reserved n1 for this job' explain -f state.json podgroup/g

# ---- DRA ----

# slice NODE FIELDS [NAME] [SLICE_COUNT]
slice() { dra ResourceSlice "${3:-$1}" "spec: {driver: d.io, nodeName: $1, pool: {name: $1, resourceSliceCount: ${4:-1}}, $2}"; }

# claimant NAME REQUEST_FIELDS [METADATA]
claimant() {
    dra ResourceClaimTemplate "$1" "spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, $2}}]}}}"
    pod "$1" 'cpu: 1' "resourceClaims: [{name: c, resourceClaimTemplateName: $1}]" "${3:-}"
}
class() { dra DeviceClass gpu 'spec: {extendedResourceName: example.com/gpu}'; }
cards() { for i in $(seq "$1"); do printf '{name: g%s, %s},' "$i" "${2:-}"; done; }
share='allowMultipleAllocations: true, capacity: {memory: {value: 80Gi}}'
wants() { echo "capacity: {requests: {memory: $1}}"; }

# Whole devices, by claim and by extended resource; shares.
for kind in claim resource share; do
    {
        class
        for i in $(seq 16); do
            node "n$i" 'cpu: 96'
            case $kind in
            claim) slice "n$i" "devices: [$(cards 8)]" && claimant "p$i" '' ;;
            resource) slice "n$i" "devices: [$(cards 8)]" && pod "p$i" 'cpu: 1, example.com/gpu: 1' ;;
            share) slice "n$i" "devices: [$(cards 2 "$share")]" && claimant "p$i" "$(wants 20Gi)" ;;
            esac
        done
    } >in.yaml
    uses 16 2
    uses 16 2 --seed 7
done

# Within a node a share takes the fullest card that has room. The first card is free again by then.
{
    class
    node n1 'cpu: 96'
    slice n1 "devices: [$(cards 2 "$share")]"
    claimant first "$(wants 80Gi)" "$(at 0s 60s)"
    claimant second "$(wants 30Gi)" "$(at 10s)"
    claimant third "$(wants 30Gi)" "$(at 100s)"
    claimant whole "$(wants 80Gi)" "$(at 200s)"
} >in.yaml
uses 4 1
uses 3 1 --profile upstream
profile 'plugins: {multiPoint: {disabled: [{name: AcceleratorPacking}]}}'
uses 3 1 --config config.yaml
sed -i 's/d\.io/dra.net/' in.yaml # no accelerator
uses 3 1
{ class; node n1 'cpu: 96'; slice n1 "devices: [$(cards 2 "$share")]"; claimant p "$(wants 60Gi)"; } >in.yaml
"$MUSTER" simulate -f in.yaml -o json >state.json
expect 0 'd.io: 0 of 1 node wholly free, 0.25 of 1.25 free devices stranded' top -f state.json
{ class; node n1 'cpu: 96'; slice n1 "devices: [$(cards 8)]"; claimant p 'count: 9'; } >in.yaml
"$MUSTER" simulate -f in.yaml -o json >state.json || [ $? -eq 3 ]
expect 0 '0 of 8 free devices stranded' top -f state.json

# A claim's first choice wins.
{
    class
    for i in 1 2; do node "n$i" 'cpu: 96'; done
    slice n1 "devices: [$(cards 1)]"
    slice n2 "devices: [$(cards 8)]"
    dra ResourceClaim c 'spec: {devices: {requests: [{name: r, firstAvailable:
        [{name: two, deviceClassName: gpu, count: 2}, {name: one, deviceClassName: gpu}]}]}}'
    pod p 'cpu: 1' 'resourceClaims: [{name: c, resourceClaimName: c}]'
} >in.yaml
goes p n2

# The same with partitions, also under a configured scoring strategy.
part() { echo "{name: $1-$2, attributes: {size: {string: $3}}, consumesCounters: [{counterSet: $1, counters: {$4}}]},"; }
card() { part "$1" a half 'a: {value: 1}'; part "$1" b half 'b: {value: 1}'; part "$1" all full 'a: {value: 1}, b: {value: 1}'; }
size() { echo "selectors: [{cel: {expression: \"device.attributes['d.io'].size == '$1'\"}}]"; }
counters='counters: {a: {value: 1}, b: {value: 1}}'
{
    class
    node n1 'cpu: 96'
    slice n1 "sharedCounters: [{name: c0, $counters}, {name: c1, $counters}]" counters 2
    slice n1 "devices: [$(card c0) $(card c1)]" parts 2
    claimant first "$(size full)" "$(at 0s 60s)"
    claimant second "$(size half)" "$(at 10s)"
    claimant third "$(size half)" "$(at 100s)"
    claimant whole "$(size full)" "$(at 200s)"
} >in.yaml
uses 4 1
uses 3 1 --profile upstream
profile "pluginConfig: [$least]"
uses 4 1 --config config.yaml

finish
