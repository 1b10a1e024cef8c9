#!/bin/sh
# devices.sh - DRA in the offline commands, where profile muster goes beyond the oracle.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/expect.sh
. "$here/../support/expect.sh"

# object VERSION KIND NAME FIELDS
object() {
    printf -- '---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}\n' "$@"
}
dra() { object resource.k8s.io/v1 "$@"; }

# node NAME DEVICES [SLICE_COUNT]
node() {
    object v1 Node "$1" 'status: {capacity: {pods: 500}}'
    dra ResourceSlice "$1" "spec: {driver: d.io, nodeName: $1, devices: [$2],
        pool: {name: $1, resourceSliceCount: ${3:-1}}}"
}

# claim NAME REQUEST_FIELDS
claim() {
    dra ResourceClaim "$1" "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, $2}}]}}"
}

# pod NAME CLAIM [SPEC_FIELDS]
pod() {
    object v1 Pod "$1" "spec: {containers: [{name: c, image: i}],
        resourceClaims: [{name: c, resourceClaimName: $2}], ${3:-}}"
}

# on CODE TEXT ARGUMENT... - expect, with the DeviceClass and in.yaml as input
on() { expect "$@" -f class.yaml -f in.yaml; }
dra DeviceClass gpu 'spec: {extendedResourceName: example.com/gpu}' >class.yaml
fast="selectors: [{cel: {expression: \"device.attributes['d.io'].fast\"}}]"

# A placeholder's devices are never written, so the real members do not wait for them.
{
    node n1 '{name: a}'
    object v1 Pod "driver, labels: {applicationId: etl}, annotations: {
        yunikorn.apache.org/task-group-name: d, yunikorn.apache.org/task-groups: '[
        {\"name\": \"d\", \"minMember\": 1},
        {\"name\": \"e\", \"minMember\": 1, \"minResource\": {\"example.com/gpu\": 1}}]'}" \
        'spec: {containers: [{name: c, image: i}]}'
    object v1 Pod 'other, annotations: {simulate.muster/arrive-at: 5s}' \
        'spec: {containers: [{name: c, image: i, resources: {limits: {example.com/gpu: 1}}}]}'
} >in.yaml
echo '{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
    profiles: [{pluginConfig: [{name: GangScheduling, args: {placeholders: Always}}]}]}' >config.yaml
on 3 '"op":"bind","kind":"Pod","object":"default/driver"' simulate --config config.yaml --until 1m -o effects
absent '"op":"bind","kind":"Pod","object":"default/other"'

# Extended resources, by both names.
{
    node n1 '{name: a}, {name: b}'
    for resource in example.com/gpu deviceclass.resource.kubernetes.io/gpu; do
        object v1 Pod "${resource%%.*}" "spec: {containers: [{name: c, image: i, resources: {limits: {$resource: 1}}}]}"
    done
} >in.yaml
on 0 '2 bound' simulate
on 0 extendedResourceClaimStatus simulate -o json
mv out state.json
expect 0 'gpu: nothing is free' top -f state.json
absent example.com/gpu
object internal.muster/v1 APIAvailability resourceclaims.resource.k8s.io 'status: {phase: Forbidden}' >forbidden.yaml
expect 0 n1 top -f state.json -f forbidden.yaml
absent 'gpu: nothing is free'
absent '2/2'
on 3 'may not list resourceclaims.resource.k8s.io' simulate -f forbidden.yaml

# An error or an incomplete pool rejects one node.
{ node n1 '{name: a}'; claim c "$fast"; pod p c; } >in.yaml
on 3 'no such key: fast' explain pod/p
node n2 '{name: a, attributes: {fast: {bool: true}}}' >>in.yaml
on 0 '1 bound' simulate
on 3 '0 bound' simulate --profile upstream
{ node n1 '{name: a}' 2; node n2 '{name: a}'; claim c 'allocationMode: All'; pod p c; } >in.yaml
on 0 '1 bound' simulate
on 0 '1 bound' simulate --profile upstream

# explain tells the causes apart.
{
    node n1 '{name: a, attributes: {fast: {bool: false}}}'
    node n2 '{name: a, attributes: {fast: {bool: true}}, taints: [{key: hot, effect: NoSchedule}]}'
    node n3 '{name: a, attributes: {fast: {bool: true}}}' 2
    node n4 ''
    claim c "$fast"
    pod p c
} >in.yaml
on 3 "request r: selector #0 rejects devices: device.attributes['d.io'].fast" explain pod/p -o wide
for cause in taint pool class; do on 3 "\"$cause\"" explain pod/p -o json; done

# A claim takes 256 pods, or any number as a group claim.
{
    node n1 '{name: a}'
    claim c ''
    for i in $(seq 260); do pod "p$i" c 'schedulingGroup: {podGroupName: g}'; done
} >in.yaml
group() {
    object scheduling.k8s.io/v1beta1 PodGroup g "spec: {schedulingPolicy: {gang: {minCount: 2}}, $1}" >group.yaml
}
group ''
on 3 '256 bound' simulate -f group.yaml
group 'resourceClaims: [{name: c, resourceClaimName: c}]'
on 0 '260 bound' simulate -f group.yaml

# Devices return when their pod ends.
{
    node n1 '{name: a}'
    claim c ''
    claim d ''
    pod 'p, annotations: {simulate.muster/run-for: 1m}' c
    pod q d
} >in.yaml
on 0 '1 bound, 0 pending' simulate

{ node n1 '{name: a}'; pod p missing; } >in.yaml
on 3 'the ResourceClaim missing, which pod/p names, does not exist' explain pod/p
{ node n1 '{name: a}'; claim c 'selectors: [{cel: {expression: "device.driver =="}}]'; pod p c; } >in.yaml
on 3 'CEL compile error' explain pod/p

# Ten devices with distinct values, of nine values: only a long search rules that out.
{
    node n1 "$(for i in $(seq 27); do printf '{name: d%d, attributes: {k: {int: %d}}},' "$i" $((i % 9)); done)"
    dra ResourceClaim c 'spec: {devices: {constraints: [{distinctAttribute: d.io/k}],
        requests: [{name: r, exactly: {deviceClassName: gpu, count: 10}}]}}'
    pod p c
} >in.yaml
on 0 'raise filterTimeout' explain --scores -o json
on 0 'cannot allocate all claims' explain --scores -o json --profile upstream

check 'preemption agrees with brute force' env -u MUSTER_ORACLE "$here/devices/brute_force.py" 100
finish
