#!/bin/sh
# waiting_order.sh - smallJobsFirst, drainAfter, and plans that only the passing of time changes.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

# spec GPUS [SPEC]
spec() { echo "spec: {containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: $1}}}], ${2-}}"; }
# single NAME GPUS ARRIVAL RUN_TIME [SPEC] [ANNOTATIONS]
single() { object v1 Pod "name: $1, annotations: {$AT: $3, $RUN: $4, ${6-}}" "$(spec "$2" "${5-}")"; }
# job NAME GPUS PARALLELISM COMPLETIONS ARRIVAL RUN_TIME
job() {
    object batch/v1 Job "name: $1, annotations: {$AT: $5, $RUN: $6}" \
        "spec: {parallelism: $3, completions: $4, template: {$(spec "$2" 'restartPolicy: Never')}}"
}
# pair GPUS - a gang of two that arrives after a minute
pair() {
    gang g 2
    for i in 1 2; do single g$i "$1" 1m 1h 'schedulingGroup: {podGroupName: g}'; done
}
# play NAME GPUS_OF_THE_NODE [FLAG...]
play() {
    scenario="$*" size=$2
    shift 2
    "$MUSTER" simulate -f in.yaml --nodes "1:nvidia.com/gpu=$size" --config config.yaml -o effects --until 400h "$@" >out 2>&1
}
# hour PATTERN HOURS - the whole hours in which the matching effects happen
hour() {
    got=$(grep -E -- "$1" out | sed -n 's/.*"at":"\([0-9]*\).*/\1/p' | awk '{print int($1 / 3600)}' | xargs)
    check "$scenario: $1 in hours [$got], want [$2]" [ "$got" = "$2" ]
}
starts() { hour "\"op\":\"bind\".*/$1" "$2"; }

# Each GPU delays a job by an hour. The order is the same for a node and under a queue's limit.
echo '- {name: default, limit: {nvidia.com/gpu: 8}}' >limit.yaml
for place in 8 '32 --queues limit.yaml'; do
    # shellcheck disable=SC2086
    behind_full() { single full 8 0s 10h >>in.yaml; play "$1" $place; }
    args 'smallJobsFirst: 64h'
    { pair 4; single early 5 179m 1h; single late 5 182m 1h; } >in.yaml
    behind_full 'a gang counts all its GPUs'
    starts early 10; starts g1 11; starts late 12
    { single six 6 1m 1h; job sweep 4 2 2 2m 1h; } >in.yaml
    behind_full 'a plain Job counts one pod'
    starts sweep '10 10'; starts six 11
    {
        single week 8 1m 1h 'activeDeadlineSeconds: 604800'
        single silent 8 2m 1h
        single annotated 8 3m 1h '' 'scheduling.muster/max-runtime: 1m'
        single lingering 8 4m 1h 'activeDeadlineSeconds: 7200, terminationGracePeriodSeconds: 86400'
        single brief 8 5m 1h 'activeDeadlineSeconds: 7200'
    } >in.yaml
    behind_full 'only an enforced deadline gains'
    starts brief 10; starts week 11; starts silent 12; starts annotated 13; starts lingering 14
    args ''
    { pair 4; single early 5 2m 1h; } >in.yaml
    behind_full 'the default is the order of arrival'
    starts g1 10
done

args 'smallJobsFirst: 1h'
{ single full 256 0s 10h; pair 128; single half 128 2m 1h; } >in.yaml
play 'the delay has a cap' 256
starts g1 10; starts half 11

# claimer NAME DEVICES ARRIVAL
claimer() {
    object resource.k8s.io/v1 ResourceClaimTemplate "name: $1" \
        "spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, count: $2}}]}}}"
    single "$1" 0 "$3" 1h "resourceClaims: [{name: r, resourceClaimTemplateName: $1}]"
}
args 'smallJobsFirst: 64h'
{
    node dra
    object resource.k8s.io/v1 DeviceClass 'name: gpu' 'spec: {}'
    object resource.k8s.io/v1 ResourceSlice 'name: dra' 'spec: {driver: gpu.example.com, nodeName: dra,
  pool: {name: dra, resourceSliceCount: 1}, devices: [{name: a}, {name: b}, {name: c}]}'
    claimer full 3 0s; claimer three 3 1m; claimer two 2 2m
} >in.yaml
play 'claims count' 0
starts two 1; starts three 2

printf 'submit,duration,gpus\n0,3600,8\n60,36000,8\n120,600,1\n' >jobs.csv
expect 0 '"longestSeconds": 39480' simulate --trace jobs.csv --nodes 1:nvidia.com/gpu=8 --compare config=config.yaml -o json
check 'the second run has the new order' grep -q '"longestSeconds": 4140' out

# Two pods of 5 hours never end together. The gang waits for one once it assumes that run time.
{ job a 4 1 50 0s 5h; single first 4 0s 150m; job b 4 1 50 150m 5h; pair 4; } >in.yaml
for case in ':12' 'drainAfter: 0s:12' 'drainAfter: Never:252'; do
    args "${case%:*}"
    play "the whole cluster, $case" 8
    starts g1 "${case##*:}"
done

{ single long 4 0s 30h 'activeDeadlineSeconds: 108000'; pair 4; } >in.yaml
play 'a deadline comes within the horizon' 8
hour '"reason":"Reserved"' '0 6'

for name in drainAfter smallJobsFirst; do
    args "$name: -1h"
    expect 2 'must be Never or a duration' simulate -f in.yaml --config config.yaml
done
finish
