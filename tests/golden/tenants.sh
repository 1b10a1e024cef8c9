#!/bin/sh
# tenants.sh - the options that trust tenants, and held capacity in top and explain.
set -eu
examples=$(realpath "$(dirname "$0")/../../examples")
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

# args ARGUMENTS - writes config.yaml with these arguments of GangScheduling
args() {
    cat >config.yaml <<END
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles: [{pluginConfig: [{name: GangScheduling, args: {$1}}]}]
END
}
# pod NAMESPACE NAME CPU METADATA SPEC
pod() {
    echo "--- {apiVersion: v1, kind: Pod, metadata: {namespace: $1, name: $2, $4},
      spec: {containers: [{name: c, image: i, resources: {requests: {cpu: $3}}}], $5}}"
}
quota() {
    echo "--- {apiVersion: v1, kind: ResourceQuota, metadata: {namespace: team, name: q}, spec: {$1}}"
}
# snapshot TIME ARGUMENT... - writes state.yaml, the objects of a simulation at that time
snapshot() {
    until=$1
    shift
    "$MUSTER" simulate --until "$until" -o yaml "$@" 2>/dev/null | grep -v simulate.muster/ >state.yaml || true
}
# json EXPRESSION - is true of the last output, which is "o"
json() {
    check "$1" python3 -c "import json; o = json.load(open('out')); assert $1"
}

NODES='--nodes=3:cpu=8,name=n'
Y=yunikorn.apache.org
{
    pod team driver 10m "labels: {applicationId: app}, annotations: {$Y/task-group-name: driver,
      $Y/task-groups: '[{\"name\": \"driver\", \"minMember\": 1},
      {\"name\": \"worker\", \"minMember\": 6, \"minResource\": {\"cpu\": \"3900m\"}}]'}" ''
    pod other neighbour 1 'annotations: {simulate.muster/arrive-at: 5s}' ''
} >in.yaml
quota 'hard: {cpu: 1}' >small.yaml
quota 'hard: {cpu: 24}' >large.yaml

expect 0 'pods: 2 bound' simulate -f in.yaml "$NODES" --until 1m
expect 0 'ignored: task groups without pods' simulate -f in.yaml "$NODES" --until 1m -o effects
args 'placeholders: Always'
expect 3 'pods: 1 bound' simulate -f in.yaml -f small.yaml "$NODES" --until 1m --config config.yaml
args 'placeholders: WithinQuota, provisioningClassName: c'
expect_wide 3 'exceed ResourceQuota q (cpu: 1)' simulate -f in.yaml -f small.yaml "$NODES" --until 1m --config config.yaml
check 'the neighbour is bound' grep -Eq 'neighbour .* Bound' out
expect 3 PlaceholdersRefused simulate -f in.yaml -f small.yaml --nodes=1:cpu=8 --until 1m \
    --config config.yaml -o effects
absent ProvisioningRequest
expect 3 ProvisioningRequest simulate -f in.yaml -f large.yaml --nodes=1:cpu=8 --until 1m --config config.yaml \
    -o effects --record recording
check 'the recording replays' "$MUSTER" simulate --replay recording >out
sed 's|name: q|&, annotations: {simulate.muster/arrive-at: 20s}|' small.yaml >lowered.yaml
expect 3 '"op":"delete","kind":"ProvisioningRequest"' simulate -f in.yaml -f large.yaml -f lowered.yaml \
    --nodes=1:cpu=8 --until 1m --config config.yaml -o effects

# The commands learn of placeholders from the snapshot alone.
args 'placeholders: WithinQuota'
snapshot 1m -f in.yaml -f small.yaml "$NODES" --config config.yaml
expect 3 'exceed ResourceQuota q (cpu: 1)' explain -f state.yaml pod/team/driver
snapshot 1m -f in.yaml -f large.yaml "$NODES" --config config.yaml
expect 0 'PodGroup team/yunikorn:app   placeholders' top -f state.yaml
expect 0 'cpu 23400m' top groups -f state.yaml
expect 0 'no PodGroups' top groups -f state.yaml -n other
absent placeholders
expect 3 'placeholders of PodGroup team/yunikorn:app: 6 pods, cpu 23400m on' explain -f state.yaml pod/other/neighbour
expect 0 'placeholders of PodGroup' explain -f state.yaml pod/team/driver
for command in top 'explain pod/other/neighbour'; do
    # shellcheck disable=SC2086
    "$MUSTER" $command -f state.yaml -o json >out 2>/dev/null || true
    json "[(h['type'], h['namespace'], h['pods'], h['resources']) for h in o['held']] == \
        [('placeholders', 'team', 6, {'cpuMilli': 23400})]"
    json "[n['resources']['cpuMilli'] for n in o['held'][0]['nodes']] == [7800] * 3"
done

snapshot 26m -f "$examples/backfill" --nodes 2:nvidia.com/gpu=8
expect 0 '   reservation   ' top -f state.yaml

CLASS='--- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}'
{
    echo "$CLASS"
    pod team holder 8 'annotations: {scheduling.k8s.io/group-name: x, volcano.sh/preemptable: "false"}' 'nodeName: big'
    pod other urgent 8 '' 'priorityClassName: high'
    echo '--- {apiVersion: v1, kind: Node, metadata: {name: big}, status: {allocatable: {cpu: 8, pods: 9}}}'
} >in.yaml
expect 0 'ignored: volcano.sh/preemptable: false' simulate -f in.yaml -o effects
snapshot 1s -f in.yaml
expect 0 'Pod other/urgent   nomination' top -f state.yaml
expect 3 'would protect team/holder from preemption with trustNonPreemptible' explain -f in.yaml
sed 's/name: holder,/& uid: u, resourceVersion: "1",/; s/nodeName: big/&, schedulerName: volcano/' in.yaml >stored.yaml
expect 3 'false protects team/holder' explain -f stored.yaml
args 'trustNonPreemptible: true'
expect 3 'false protects team/holder' explain -f in.yaml --config config.yaml --preemption
for target in other/urgent team/holder; do
    "$MUSTER" explain -f in.yaml --config config.yaml "pod/$target" >out || true
    check "$target: the marker is named" grep -q 'volcano.sh/preemptable: false protects team/holder' out
done
expect 3 protected explain -f in.yaml --config config.yaml -o json
json "o['protected'] == [{'marker': 'volcano.sh/preemptable: false', 'honoured': True, 'pods': ['team/holder']}]"

args 'placeholders: true'
expect 2 'args.placeholders' simulate -f in.yaml --config config.yaml
args 'placeholders: Sometimes'
expect 2 'must be Never, WithinQuota or Always' simulate -f in.yaml --config config.yaml
args 'maxPlaceholders: 0'
expect 2 'must be positive' simulate -f in.yaml --config config.yaml
args 'maxPlaceholderTimeout: 0s'
expect 2 'must be a positive duration' simulate -f in.yaml --config config.yaml
quota 'scopes: [Terminal]' >bad.yaml
expect 2 'spec.scopes[0]: Invalid value: "Terminal"' simulate -f in.yaml -f bad.yaml
finish
