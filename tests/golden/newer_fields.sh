#!/bin/sh
# newer_fields.sh - what the fields of Kubernetes v1.38 do to a placement, in both profiles.
set -eu
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"
args ''

# host NAME MINOR [FEATURE] [ANNOTATIONS]
host() {
    object v1 Node "name: $1, annotations: {${4-}}" "status: {allocatable: {cpu: 10, pods: 9},
  nodeInfo: {kubeletVersion: v1.$2.1-vendor}, declaredFeatures: [${3-}]}"
}
# task NAME CONTAINER [SPEC] [STATUS]
task() {
    object v1 Pod "name: $1" "spec: {containers: [{name: c, image: i, $2}], ${3-}}, status: {${4-}}"
}
cpus() { echo "resources: {requests: {cpu: $1}}"; }
# both CODE TEXT [FLAG...] - simulates in.yaml; "out" has the output of profile muster
both() {
    wanted=$1 words=$2
    shift 2
    for profile in upstream muster; do
        expect "$wanted" "$words" simulate -f in.yaml --profile $profile --feature-gates $GATES "$@"
        absent 'unknown field'
    done
}
GATES=GenericWorkload=true,TopologyAwareWorkloadScheduling=true,CompositePodGroup=true,WorkloadWithJob=true
binds() { both 0 '' "$@"; }
waits() { both 3 "$1" -o effects; }
refused() { expect 2 "$1" simulate -f in.yaml; }
# leaves CPUS - exactly so many are free in used.yaml
leaves() {
    free=$1
    task probe "$(cpus "$free")" | cat used.yaml - >in.yaml
    binds
    task probe "$(cpus "$free.001")" | cat used.yaml - >in.yaml
    both 3 'not enough free cpu'
}

# The overhead counts as often as the node's kubelet counts it.
sandbox() {
    task vm "$(cpus 3)" "nodeName: a, overhead: {cpu: 2}, ${1-}" "allocatedResources: {cpu: 5}, $(cpus 5)"
}
for level in '' "$(cpus 3)"; do
    { host a 38 && sandbox "$level"; } >used.yaml
    leaves 5
    { host a 37 && sandbox "$level"; } >used.yaml
    leaves 3
done
{ host a 38 '' "$AT: 5s" && sandbox; } >used.yaml
leaves 5
{ host a 37 '' "$AT: 5s" && sandbox; } >used.yaml
leaves 3

# Extra resources count once: by their total, and not on top of the pod-level status.
extra='extraNodeAllocatableResources: [{containerName: c, requests: {cpu: 4}}, {requests: {cpu: 6}}]'
{ host a 38 && task pinned "$(cpus 1)" 'nodeName: a, resources: {limits: {pids: 500}}' "$extra"; } >used.yaml
leaves 3
{ host a 38 && task pinned "$(cpus 1)" 'nodeName: a' "$extra, allocatedResources: {cpu: 7}, $(cpus 7)"; } >used.yaml
leaves 3

# needs FEATURE CONTAINER [SPEC] [STATUS]
needs() {
    feature=$1
    shift
    { host a 38 && task p "$@"; } >in.yaml
    waits "didn't match Pod's required features"
    expect 3 "needs $feature, which a lacks" explain -f in.yaml
    host b 38 "$feature" >>in.yaml
    binds
}
oci='securityContext: {seccompProfile: {type: OCI}}'
certificate() { echo "volumes: [{name: v, projected: {sources: [{podCertificate: {keyType: $1}}]}}]"; }
needs CgroupNamespacesSupport 'hostCgroupNamespace: false'
needs CgroupOptions '' 'initContainers: [{name: i, image: i, securityContext: {cgroupOptions: {mountMode: ReadOnly}}}]'
needs NetworkIsolatedPods '' 'podNetwork: Isolated'
needs PerPodPIDLimit '' 'resources: {limits: {pids: 128}}'
needs PodCertificateMLDSA '' "$(certificate MLDSA87)"
needs SecurityProfileOCI "$oci"
needs SecurityProfileOCI '' "$oci"
needs SecurityProfileOCI '' "ephemeralContainers: [{name: e, $oci}]"
needs DRAExtraNodeAllocatableResources '' '' "$extra"
{
    host a 38
    task p 'resources: {limits: {swap: 2Gi}}, securityContext: {seccompProfile: {type: RuntimeDefault}}' \
        "resources: {limits: {swap: 4Gi}}, $(certificate ED25519)"
} >in.yaml
binds
object v1 LimitRange 'name: l' 'spec: {limits: [{type: Container, default: {cpu: 1}}]}' >>in.yaml
binds -o yaml
mv out in.yaml
binds
task p 'resources: {requests: {swap: 1Gi}}' >in.yaml
both 2 'only be specified in limits'
task p 'resources: {limits: {pids: 200}}' >in.yaml
both 2 "only be specified in the pod's"
task p '' 'resources: {limits: {pids: 127}}' >in.yaml
both 2 'between 128 and 16384'

DRA=resource.k8s.io/v1
class() { object $DRA DeviceClass 'name: nic' "spec: {${1-}}"; }
# slice NAME NODE SPEC [SLICES]
slice() {
    object $DRA ResourceSlice "name: $1" "spec: {driver: nic.test, nodeName: $2,
  pool: {name: $2, generation: 1, resourceSliceCount: ${4-1}}, $3}"
}
request() { echo "{name: $1, exactly: {deviceClassName: nic, ${2-}}}"; }
# user NAME [REQUESTS] [STATUS]
user() {
    object $DRA ResourceClaim "name: $1" "spec: {devices: {requests: [${2:-$(request r)}]}}, status: {${3-}}"
    task "$1" '' "resourceClaims: [{name: nic, resourceClaimName: $1}]"
}
barred() {
    waits "$1"
    expect 3 '"cause":"feature"' explain -f in.yaml pod/p -o json
}

# The two nodes differ only in the feature, so they must not share the result of a search.
skip='skipNodeOperations: [NodeUnprepareResources]'
{ class && host a 38 && slice a a "$skip, devices: [{name: d}]" && user p; } >in.yaml
expect 3 'need the node feature DRAOptionalNodeOperations' simulate -f in.yaml -o effects
expect 3 '"cause":"feature"' explain -f in.yaml pod/p -o json
expect 3 '1 cannot allocate all claims.' simulate -f in.yaml -o effects --profile upstream
{ host b 38 DRAOptionalNodeOperations && slice b b "$skip, devices: [{name: d}]"; } >>in.yaml
both 0 '"pool":"b","device":"d","skipNodeOperations"' -o effects
run 'skipped operations'
saw '"pool":"b","device":"d","skipNodeOperations":\["NodeUnprepareResources"\]' 0
{
    class && host a 38
    user p '' "reservedFor: [{resource: others, name: o, uid: o}],
  allocation: {devices: {results: [{request: r, driver: nic.test, pool: x, device: d, $skip}]}}"
} >in.yaml
expect 3 'need the node feature' explain -f in.yaml pod/p
host b 38 DRAOptionalNodeOperations >>in.yaml
binds

# counters SHARED CONSUMED - only the device "fixed" has a plain consumption
counters() {
    class && host a 38 && user p
    slice a a "sharedCounters: [{name: s, counters: {c: {value: 8, $1}}}]" 2
    slice b a "devices: [{name: d, consumesCounters: [{counterSet: s, counters: {c: {$2}}}]},
  {name: fixed, consumesCounters: [{counterSet: s, counters: {c: {value: 1}}}]}]" 2
}
counters '' 'valueFrom: {capacityName: lanes}' >in.yaml
barred 'valueFrom or consumptionPolicy are not supported'
counters 'consumptionPolicy: {default: 4}' 'value: 1' >in.yaml
barred 'valueFrom or consumptionPolicy are not supported'

mixed() { class && host a 38 && slice a a 'devices: [{name: d, nodeAllocatableResources: {cpu: {}}}, {name: plain}]'; }
{ mixed && user p; } >in.yaml
run 'a barred device is passed over'
saw '"device":"plain"' 0
{ mixed && user p "$(request r 'allocationMode: All')"; } >in.yaml
barred 'nodeAllocatableResources are not supported'
{
    class && host a 38 DRAExtraNodeAllocatableResources && user p
    slice a a 'devices: [{name: d, nodeAllocatableResources: {memory: {overhead: {perPod: 8Gi}}}}]'
} >in.yaml
barred 'nodeAllocatableResources are not supported'
for profile in upstream muster; do
    expect 3 'cannot allocate all claims: devices with nodeAllocatableResources are not supported' \
        simulate -f in.yaml -o effects --profile $profile --feature-gates DRANodeAllocatableResources=true
    absent '"op":"bind"'
done

# An incomplete pool rejects its node for a request for all devices, and is no error.
{
    class && host a 38 && host b 38 && user p "$(request r 'allocationMode: All')"
    slice a a 'devices: [{name: d}]' 2
} >base.yaml
slice b b 'devices: [{name: d}]' | cat base.yaml - >in.yaml
both 0 '"pool":"b"' -o effects
slice b b 'devices: [{name: d}]' 2 | cat base.yaml - >in.yaml
waits 'pool nic.test/a is currently being updated'
expect 3 'pool nic.test/b is currently being updated' simulate -f in.yaml -o effects --profile upstream
absent SchedulerError

# Lists match if they share a value.
{
    class && host a 38
    slice a a 'devices: [{name: d0, attributes: {numa: {ints: [0]}}},
  {name: d1, attributes: {numa: {ints: [1, 2]}}}, {name: d2, attributes: {numa: {ints: [2, 3]}}}]'
    user p "$(request r 'count: 2')], constraints: [{matchAttribute: nic.test/numa}"
} >in.yaml
both 0 '"device":"d2"' -o effects

# Admin access blocks no later claim of the pod.
{
    class && host a 38 && slice a a 'devices: [{name: d}]'
    object $DRA ResourceClaim 'name: monitor' "spec: {devices: {requests: [$(request r 'adminAccess: true')]}}"
    object $DRA ResourceClaim 'name: work' "spec: {devices: {requests: [$(request r)]}}"
    task p '' 'resourceClaims: [{name: m, resourceClaimName: monitor}, {name: w, resourceClaimName: work}]'
} >in.yaml
binds

shared() {
    host a 38
    slice a a 'devices: [{name: d, allowMultipleAllocations: true,
  capacity: {lanes: {value: 8, requestPolicy: {default: 4, validValues: [4]}}}}]'
}
{
    shared && task p 'resources: {limits: {nic.test/port: 1}}'
    class 'extendedResourceName: nic.test/port, extendedResourceRequest: {capacity: {requests: {lanes: 4}}}'
} >in.yaml
waits 'extendedResourceRequest of device class nic is not supported'

# Admin access takes no share, and its capacity request only filters.
admin() { request admin "adminAccess: true, capacity: {requests: {lanes: $1}}"; }
{ class && shared && user o "$(admin 4), $(request x), $(request z)" && user p "$(admin 8)"; } >in.yaml
run 'admin access'
saw '"device":"d","adminAccess":true}' '0 0'
binds
{ class && shared && user p "$(admin 9)"; } >in.yaml
waits 'cannot allocate'
# A capacity may carry its driver's domain.
{ class && shared && user p "$(request r 'capacity: {requests: {nic.test/lanes: 4}}')"; } >in.yaml
binds

# A group may have a system PriorityClass.
system='priorityClassName: system-cluster-critical'
{ host a 38 && gang g 1 '' "$system" && pod g-1 '' "$system"; } >in.yaml
binds
{
    host a 38
    object batch/v1 Job 'name: j' "spec: {parallelism: 2, completions: 2, completionMode: Indexed,
  scheduling: {schedulingPolicy: {gang: {}}},
  template: {spec: {restartPolicy: Never, $system, containers: [{name: c, image: i, $(cpus 6)}]}}}"
} >in.yaml
both 3 'pods: 0 bound, 2 pending'

for version in v1beta1 v1alpha3; do
    { nodes 4 && tree 2 && pods g-1 g-2 h-1 h-2; } | sed "s/v1alpha3/$version/" >in.yaml
    both 0 'pods: 4 bound'
done

workload() {
    templates='podGroupTemplates: [{name: leaf, schedulingPolicy: {basic: {}}}]'
    for i in $(seq 2 "$1"); do
        templates="compositePodGroupTemplates: [{name: l$i, schedulingPolicy: {basic: {}}, $templates}]"
    done
    host a 38 && task p '' && object scheduling.k8s.io/v1beta1 Workload 'name: w' "spec: {$templates}"
}
workload 5 >in.yaml
expect 0 '' simulate -f in.yaml
workload 6 >in.yaml
refused 'hierarchy depth is 5'

# deployment SCHEDULING [STRATEGY] - two of its three pods fit
deployment() {
    host a 38
    object apps/v1 Deployment 'name: web' "spec: {replicas: 3, scheduling: {$1},
  strategy: {type: ${2-Recreate}}, selector: {matchLabels: {a: b}},
  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i, $(cpus 4)}]}}}"
}
deployment 'schedulingPolicy: {gang: {}}' >in.yaml
expect 3 'pods: 0 bound, 3 pending' simulate -f in.yaml
expect 3 'spec.scheduling is ignored' simulate -f in.yaml --profile upstream
for scheduling in '' 'schedulingPolicy: {gang: {minCount: 2}}'; do
    deployment "$scheduling" >in.yaml
    expect 3 'pods: 2 bound, 1 pending' simulate -f in.yaml
done
deployment 'schedulingPolicy: {gang: {minCount: 4}}' >in.yaml
refused 'greater than replicas (3)'
deployment 'schedulingPolicy: {gang: {}}' RollingUpdate >in.yaml
refused 'must be Recreate'
finish
