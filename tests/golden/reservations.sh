#!/bin/sh
# reservations.sh - reservations and placeholders as the commands show them.
set -eu
root=$(realpath "$(dirname "$0")/../..")
# shellcheck source=tests/support/expect.sh
. "$root/tests/support/expect.sh"

expect 3 'scheduling.muster/Reserved' simulate -f "$root/examples/backfill" --nodes 2:nvidia.com/gpu=8 --until 26m -o yaml
grep -v simulate.muster/ out >snapshot.yaml
expect 3 'nodes are reserved for it; capacity for 1 of 2 pods' status -f snapshot.yaml
absent 'estimated start'
expect 3 '"expectedStart": "2026-06-01T00:40:00Z"' status -f snapshot.yaml -o json
expect 3 'at 2026-06-01T00:40:00Z, when job/tune ends' explain -f snapshot.yaml podgroup/train
expect 3 'for default/train' explain -f snapshot.yaml job/sweep
expect 3 '"waitsFor"' explain -f snapshot.yaml podgroup/train -o json

# A terminating pod does not make the snapshot a timeline, in which the reservation would lapse.
cat >leaving.yaml <<END
apiVersion: v1
kind: Pod
metadata: {name: leaving, deletionTimestamp: "2026-06-01T00:26:00Z"}
spec: {$(grep -om1 'nodeName: .*' snapshot.yaml), containers: [{name: c, image: i}]}
END
grep -v activeDeadlineSeconds snapshot.yaml >endless.yaml
expect 3 'for default/train' simulate -f endless.yaml -f leaving.yaml --explain

# refused ARGS TEXT
refused() {
    cat >config.yaml <<END
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles: [{pluginConfig: [{name: GangScheduling, args: {$1}}]}]
END
    expect 2 "$2" simulate -f snapshot.yaml --config config.yaml
}
refused 'reserveAfter: -5m' 'must be Never or a duration'
refused 'assumedRuntime: 0s' 'must be a positive duration'
refused 'horizon: 30m' 'must not be longer than horizon'

# pod NAME ARRIVAL SPEC
pod() {
    cat <<END
---
apiVersion: v1
kind: Pod
metadata: {name: $1, annotations: {simulate.muster/arrive-at: $2}}
spec: {$3, containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]}
END
}
pod late 0s 'activeDeadlineSeconds: 60' >late.yaml
expect 0 'phase: Failed' simulate -f late.yaml --nodes 1:cpu=1 -o yaml

# A Spark driver holds capacity for two executors, which it creates at 20 s.
spark=$root/tests/golden/adapters-examples/spark-yunikorn.yaml
config=$root/tests/golden/adapters-examples/spark-yunikorn.config.yaml
expect 3 'pods: 1 bound, 1 pending' simulate --config "$config" -f "$spark" --until 15s
expect 3 'pods: 3 bound, 1 pending' simulate --config "$config" -f "$spark" -o wide --record recording
check 'the older pod waits' grep -q '^other .* Unschedulable' out
expect 0 '' simulate --replay recording
expect 3 '"op":"bind"' simulate --config "$config" -f "$spark" -o effects
check 'no write names a placeholder' [ "$(grep -c '"object":"[^"]*placeholder' out)" -eq 0 ]

awk '/^---/ { exit } { print }' "$spark" >driver.yaml
expect 3 'pods: 0 bound' simulate --config "$config" -f driver.yaml --nodes 2:cpu=1,memory=8Gi --until 119s
expect 0 'pods: 1 bound' simulate --config "$config" -f driver.yaml --nodes 2:cpu=1,memory=8Gi
pod other 10s 'schedulerName: yunikorn' >other.yaml
expect 3 'pods: 1 bound' simulate --config "$config" -f driver.yaml -f other.yaml \
    --nodes 3:cpu=1,memory=8Gi --until 119s
expect 0 'pods: 2 bound' simulate --config "$config" -f driver.yaml -f other.yaml \
    --nodes 3:cpu=1,memory=8Gi --until 125s
pod urgent 10s 'schedulerName: yunikorn, priorityClassName: system-cluster-critical' >urgent.yaml
expect 0 'pods: 1 bound, 0 pending' simulate --config "$config" -f driver.yaml -f urgent.yaml \
    --nodes 3:cpu=1,memory=8Gi --until 60s
sed 's/"minMember":2/"minMember":2000000000/' driver.yaml >huge.yaml
expect 3 'more than 20000 pods' explain --config "$config" -f huge.yaml --nodes 1:cpu=1

finish
