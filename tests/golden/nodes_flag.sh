#!/bin/sh
# nodes_flag.sh - the nodes that --nodes generates, and its errors. MUSTER names the program.
set -eu
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

# pod SPEC_LINE - writes a pod that needs 8 GPUs
pod() {
    cat >pod.yaml <<EOF
apiVersion: v1
kind: Pod
metadata: {name: p}
spec:
  containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 8}}}]
  $1
EOF
}
# lands NODE FLAG...
lands() {
    node=$1
    shift
    expect 0 "\"nodeName\": \"$node\"" simulate -f pod.yaml -o json "$@"
}
refused() {
    expect 2 "$2" simulate -f pod.yaml --nodes "$1"
}
gpu=cpu=96,memory=1Ti,nvidia.com/gpu=8

pod 'nodeSelector: {kubernetes.io/os: linux}'
lands node-00 --nodes "16:$gpu"
lands node-09 --nodes 9:cpu=4 --nodes "2:$gpu"
lands dgx-0 --nodes 9:cpu=4 --nodes "10: $gpu, name=dgx"
expect 0 '0/110' top -f pod.yaml --nodes "1:$gpu"
expect 3 'Insufficient nvidia.com/gpu' explain -f pod.yaml --nodes 2:nvidia.com/gpu=7 -o wide
expect 3 'affinity/selector' explain -f pod.yaml --nodes "1:$gpu,label:kubernetes.io/os=windows" -o wide
expect 3 'untolerated taint' explain -f pod.yaml --nodes "1:$gpu,taint:gpu:NoSchedule" -o wide
pod 'tolerations: [{key: gpu, value: big}]'
lands node-1 --nodes "1:$gpu,taint:gpu=small:NoSchedule" --nodes "1:$gpu,taint:gpu=big:NoSchedule"
pod 'nodeSelector: {example.com/rack: r-2, zone: z-1}'
domains=label:example.com/rack=r/4,label:zone=z%3
lands node-10 --nodes "16:$gpu,$domains"
lands node-6 --nodes "5:$gpu,$domains" --nodes "4:$gpu,$domains"

refused 16 'expected COUNT:RESOURCE=QUANTITY'
refused 0:cpu=1 '"0" is not a count from 1 to 200000'
refused 2000000000:cpu=1 'is not a count'
refused 1:gpu=8 '"gpu=8": unknown resource'
refused 1:memory=64GB '"memory=64GB": expected a quantity'
refused 1:cpu=-1 'expected a quantity'
refused 1:cpu=9e30 'too large'
refused 1:nvidia.com/gpu=0.5 'must be a whole number'
refused 1:cpu=1,cpu=2 'cpu is given twice'
refused 1:cpu 'expected RESOURCE=QUANTITY'
refused 1:name=Big 'lowercase'
refused 1:label:rack=r/0 '"0" is not a count'
refused 1:label:rack=/4 'the prefix must have'
refused 1:taint:a=b 'a taint ends in :NoSchedule'
expect 2 'more than 200000 nodes' simulate -f pod.yaml --nodes 200000:cpu=1 --nodes 1:cpu=1
expect 2 'has no meaning with --replay' simulate --replay x --nodes 1:cpu=1

# ---- a disk, and devices ----

# object APIVERSION KIND METADATA BODY
object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@"; }
limited() { echo "containers: [{name: c, image: i, resources: {limits: {$1}}}]"; }
# claiming REQUEST [CONSTRAINTS] - writes a pod with one claim
claiming() {
    object resource.k8s.io/v1 ResourceClaimTemplate 'name: t' \
        "spec: {spec: {devices: {requests: [{name: r, exactly: {$1}}], constraints: [${2-}]}}}"
    object v1 Pod 'name: p' \
        "spec: {$(limited 'cpu: 1'), resourceClaims: [{name: d, resourceClaimTemplateName: t}]}"
} >pod.yaml
selecting() { printf "deviceClassName: gpu.example.com, count: %s, selectors: [{cel: {expression: '%s'}}]" "$@"; }
pending() { expect 3 'pods: 0 bound' simulate -f pod.yaml "$@"; }

object v1 Pod 'name: p' "spec: {$(limited 'ephemeral-storage: 1Ti')}" >pod.yaml
lands node-0 --nodes 1:cpu=1
pending --nodes 1:ephemeral-storage=0
expect 0 'no PodGroups' status -f /dev/null --nodes 1:cpu=1

a='device.attributes["gpu.example.com"]' dev=cpu=1,device:gpu.example.com
claiming "$(selecting 2 "$a.model == \"H 100\" && $a.cores == 132 && $a.ecc && $a.id == \"7/8\" && \
$a.driver.isGreaterThan(semver(\"1.0.0\")) && device.attributes[\"example.com\"].x == \"1\" && \
device.capacity[\"gpu.example.com\"].memory.compareTo(quantity(\"80Gi\")) >= 0")"
typed='attribute:model=H 100,attribute:cores=132,attribute:ecc=true,attribute:id:string=7/8'
typed="$typed,attribute:driver=1.2.3,attribute:example.com/x:string=1"
lands node-1 --nodes "1:$dev=2,$typed,capacity:memory=40Gi" \
    --nodes "1:$dev=1,$typed,capacity:memory=80Gi,device:gpu.example.com=1,$typed,capacity:memory=96Gi"
check 'the class is made once' [ "$(grep -c '"kind": "DeviceClass"' out)" -eq 1 ]
claiming 'deviceClassName: gpu.example.com, count: 3' '{matchAttribute: gpu.example.com/numa}'
lands node-2 --nodes "1:$dev=8,attribute:numa=/2" --nodes "1:$dev=8,attribute:numa=n%4" \
    --nodes "1:$dev=8,attribute:numa=/3"
expect 0 '0/300' top -f pod.yaml --nodes "1:$dev=300"
object resource.k8s.io/v1 DeviceClass 'name: gpu.example.com' "spec: {selectors: [{cel: {expression: 'false'}}]}" >class.yaml
pending -f class.yaml --nodes "1:$dev=8,attribute:numa=0"

refused 1:device:GPU=1 'a driver is a domain'
refused 1:device:a.io=1025 'from 0 to 1024'
refused 1:device:a.io=1,cpu=1,attribute:a=1 'it must follow device:'
refused 1:device:a.io=1,attribute:a=1,attribute:a=2 'a is given twice'
refused 1:device:a.io=1,attribute:a-b=1 'IDENTIFIER'
refused 1:device:a.io=1,attribute:a:int=x 'the type is string, or'
refused 1:device:a.io=1,attribute:a=x/y 'attribute:NAME:string=VALUE'
refused 1:device:a.io=1,capacity:a=lots 'expected a quantity'
refused 200000:device:a.io=1024 'more than 256 MiB'

# ---- copies ----

stored="uid: u, resourceVersion: '1'"
{
    object v1 Node "name: dgx.example.com, $stored, labels: {kubernetes.io/hostname: dgx.example.com, rack: a}" \
        "spec: {unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule},
         {key: team, effect: PreferNoSchedule}]}, status: {allocatable: {cpu: 1, pods: 9}}"
    object resource.k8s.io/v1 ResourceSlice "name: s, $stored" "spec: {driver: gpu.example.com, nodeName: dgx.example.com,
        pool: {name: dgx.example.com, generation: 3, resourceSliceCount: 1},
        devices: [{name: a, attributes: {model: {string: big}}}, {name: b, attributes: {model: {string: big}},
                   taints: [{key: example.com/broken, effect: NoSchedule}]}]}"
    object storage.k8s.io/v1 CSINode "name: dgx.example.com, $stored" 'spec: {drivers: [{name: d.example.com, nodeID: x}]}'
} >dump.yaml
claiming "$(selecting 2 "$a.model == \"big\"")"
lands dgx-copy-0 -f dump.yaml --nodes 2:like=dgx.example.com
for kind in Node ResourceSlice CSINode; do
    check "three of kind $kind" [ "$(grep -c "\"kind\": \"$kind\"" out)" -eq 3 ]
done
check 'lasting taints are copied' [ "$(grep -c '"key": "team"' out)" -eq 3 ]
check 'labels are copied' [ "$(grep -c '"rack": "a"' out)" -eq 3 ]
lands new-0 -f dump.yaml --nodes 1:like=dgx.example.com,name=new,label:rack=b
check 'a label is overridden' grep -q '"rack": "b"' out
pending -f dump.yaml --nodes 1:like=dgx.example.com,cpu=500m
pending -f dump.yaml --nodes 1:like=dgx.example.com,device:gpu.example.com=0
expect 2 'the nearest name is dgx.example.com' simulate -f dump.yaml --nodes 1:like=dgx.example.org
refused 1:like=dgx 'there is no node to copy'

# ---- more of them ----

object batch/v1 Job 'name: j' "spec: {parallelism: 7, scheduling: {schedulingPolicy: {gang: {}}},
    template: {spec: {restartPolicy: Never, $(limited 'cpu: 2')}}}" >pod.yaml
expect 3 'remedy   add 3 nodes like node-0' explain -f pod.yaml --nodes 1:cpu=4
expect 0 ', 0 pending' simulate -f pod.yaml --nodes 4:cpu=4

finish
