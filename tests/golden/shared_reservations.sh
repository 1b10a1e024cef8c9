#!/bin/sh
# shared_reservations.sh - one namespace cannot keep the others from reserving.
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@"; }
# pod METADATA CPU SPEC
pod() {
    object v1 Pod "$1" "spec: {$3, containers: [{name: c, image: i, resources: {requests: {cpu: $2}}}]}"
}
# gangs NAMESPACE COUNT ARRIVAL CPU - gangs of one pod
gangs() {
    for i in $(seq "$2"); do
        meta="name: g$i, namespace: $1, annotations: {simulate.muster/arrive-at: $3}"
        object scheduling.k8s.io/v1beta1 PodGroup "$meta" 'spec: {schedulingPolicy: {gang: {minCount: 1}}}'
        pod "$meta" "$4" "schedulingGroup: {podGroupName: g$i}"
    done
}
full_node() {
    object v1 Node 'name: n1' 'status: {allocatable: {cpu: "99", pods: "99"}}'
    pod 'name: running' 99 'nodeName: n1, activeDeadlineSeconds: 82800'
}
# holders WANT - the numbers of reservations of the namespaces a, b and c after 10 minutes
holders() {
    "$MUSTER" simulate -f in.yaml --until 10m -o effects >out
    got=$(for ns in a b c; do
        sed -n "s|.*\"$ns/\(g[0-9]*\)\".*muster/Reserved\",\"status\":\"\([TF]\).*|\1 \2|p" out |
            awk '{ last[$1] = $2 } END { for (g in last) n += last[g] == "T"; print n + 0 }'
    done | xargs)
    check "reservations are [$got], want [$1]" [ "$got" = "$1" ]
}

{ full_node; gangs a 12 0s 1; } >in.yaml
holders '8 0 0'
gangs b 1 1m 1 >>in.yaml
holders '7 1 0'
gangs c 12 2m 1 >>in.yaml
holders '4 1 3'
check 'only the surplus is displaced' [ "$(grep -c '"reason":"Reserved"' out)" -eq 12 ]

# A gang without a plan takes nobody's reservation.
{ full_node; gangs a 8 0s 1; gangs b 1 1m 100; } >in.yaml
holders '8 0 0'

# More hopeless gangs than the rounds of a minute can plan for.
{ full_node; gangs a 1100 0s 100; gangs b 1 1m 1; } >in.yaml
holders '0 1 0'

# An operator who trusts run times gets no warning, and the annotation as the remedy.
{ object v1 Node 'name: n0' 'status: {allocatable: {cpu: "1", pods: "9"}}'
  pod 'name: running' 500m 'nodeName: n0, activeDeadlineSeconds: 3600'
  gangs a 1 0s 1
  pod 'name: late, annotations: {simulate.muster/arrive-at: 6m, scheduling.muster/max-runtime: 2h}' \
      500m 'restartPolicy: Never'; } >in.yaml
expect 3 MaxRuntimeIgnored simulate -f in.yaml --until 10m -o effects
expect 3 'activeDeadlineSeconds: ' simulate -f in.yaml --until 10m --explain
echo '{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
  profiles: [{pluginConfig: [{name: GangScheduling, args: {trustRuntimes: true}}]}]}' >config.yaml
expect 3 'annotations: {scheduling.muster/max-runtime: ' simulate -f in.yaml --config config.yaml --until 10m --explain
expect 3 Reserved simulate -f in.yaml --config config.yaml --until 10m -o effects
absent MaxRuntimeIgnored
finish
