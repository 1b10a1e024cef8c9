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
expect 3 'Insufficient nvidia.com/gpu' explain -f pod.yaml --nodes 2:nvidia.com/gpu=7
expect 3 'affinity/selector' explain -f pod.yaml --nodes "1:$gpu,label:kubernetes.io/os=windows"
expect 3 'untolerated taint' explain -f pod.yaml --nodes "1:$gpu,taint:gpu:NoSchedule"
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

finish
