#!/bin/sh
# adapters.sh - worked examples of the adapters, and foreign gangs in each command.
set -eu
examples=$(realpath "$(dirname "$0")/adapters-examples")
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

# bound EXAMPLE TIME COUNT [FLAG]
bound() {
    "$MUSTER" simulate -f "$examples/$1.yaml" -o wide --until "$2" ${4+"$4"} >out 2>&1 || true
    check "$1: $3 pods bound at $2" grep -q "^pods: $3 bound" out
}
# shows PATTERN - a line of the last output matches
shows() {
    check "a line matches $1" grep -Eq -- "$1" out
}
# without_last EXAMPLE - writes less.yaml, which lacks the example's last node
without_last() {
    head -n -5 "$examples/$1.yaml" >less.yaml
}

bound plain-labels 59s 1
shows '^podgroup/labels:render +0 +gang +3 +0/3 +Waiting'
bound plain-labels 61s 4
expect 3 'pods: 3 bound' simulate -f "$examples/plain-labels.yaml" --until 1s --profile upstream
absent labels:render
bound trainer-coscheduling 59s 0
bound trainer-coscheduling 61s 4
bound volcano-job-roles 5s 3
shows '^rec-ps-0 .* Bound'
bound kuberay-volcano 1s 3
bound kuberay-volcano 31s 4
shows '^rayjob/tune: ignored: queue research'
bound lws-volcano 1500ms 0
bound lws-volcano 1m 2
shows ' 2/2 +Running'
bound kueue-pod-group 4s 1
shows '^kv-0 .* Bound'
bound kueue-pod-group 6s 4
bound grove-podgang 1m 3
shows 'qa-0-decode +- +gang +2 +2/2'
without_last grove-podgang
expect 3 'pods: 0 bound' simulate -f less.yaml
# Under KAI's name, only pods without a PodGang that counts wait for the podgrouper.
sed 's/default-scheduler/kai-scheduler/' less.yaml >grove.yaml
expect 3 'pods: 0 bound' simulate -f grove.yaml
sed 's/default-scheduler/kai-scheduler/' "$examples/grove-podgang.yaml" >grove.yaml
expect 3 'pods: 3 bound' simulate -f grove.yaml --until 1s
cat >kai-only.yaml <<END
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles: [{schedulerName: kai-scheduler, pluginConfig: [{name: GangScheduling, args: {groups: [kai]}}]}]
END
expect 3 'pods: 0 bound' simulate -f grove.yaml --until 9s --config kai-only.yaml
bound kai-jobset 1s 5
for replica in 0 1; do
    nodes=$(awk "/^sim-rank-$replica/ { print \$3 }" out | sort | tr -d '\n')
    check "replica $replica is in one rack" expr "$nodes" : 'n0n2\|n1n3' >/dev/null
done
without_last kai-jobset
expect 3 'pods: 0 bound' simulate -f less.yaml
expect 3 'ignored: queue team-a' explain -f less.yaml
expect 3 'ignored: queue team-a' status -f less.yaml -o wide
echo '[{name: team-a}]' >teams.yaml
for command in simulate status; do
    expect 3 sim $command -f less.yaml -o wide --queues teams.yaml
    absent 'ignored: queue'
done
placeholders=--config=$examples/spark-yunikorn.config.yaml
bound spark-yunikorn 19s 1 "$placeholders"
shows '^other .* Unschedulable'
bound spark-yunikorn 21s 3 "$placeholders"
bound spark-yunikorn 10m 3 "$placeholders"
shows '^etl-exec-1 .* Bound'
shows '^etl-exec-2 .* Bound'
shows '^other .* Unschedulable'
# With one CPU less, the driver waits for the timeout and creates no executors meanwhile.
without_last spark-yunikorn
sed -i 's/arrive-at: [12]0s/arrive-at: 1h/' less.yaml
expect 3 'pods: 0 bound' simulate -f less.yaml --until 119s "$placeholders"
expect 0 'pods: 1 bound' simulate -f less.yaml --until 121s "$placeholders"

resnet=$examples/training-operator-volcano.yaml
expect 0 'phase: Inqueue' simulate -f "$resnet" --until 1s -o yaml
expect 0 'phase: Running' simulate -f "$resnet" -o yaml --record recording
check "the recording replays" "$MUSTER" simulate --replay recording >out
bound training-operator-volcano 3s 3
printf 'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n' >config.yaml
expect 0 'name: resnet' simulate -f "$resnet" -o yaml --config config.yaml
absent Inqueue
expect 0 "phase Pending: waits for Volcano's scheduler" status -f "$resnet"

trainer=$examples/trainer-coscheduling.yaml
for target in podgroup.scheduling.x-k8s.io/llm-sft pg/llm-sft pg/coscheduling:llm-sft; do
    expect 3 'trainjob/llm-sft (4 pods at once)' explain -f "$trainer" "$target"
done
expect 2 '"llm-sft" in namespace' explain -f "$trainer" podgroup.scheduling.volcano.sh/llm-sft
expect 3 'trainjob/llm-sft' explain -f "$trainer" --preemption
sed 's/minMember: 4/minMember: four/' "$trainer" >bad.yaml
for command in simulate explain status; do
    expect 3 'spec.minMember: expected number, got "four"' "$command" -f bad.yaml
done

# ---- network topology and hints ----

object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@"; }
# members COUNT METADATA [LIMITS] - and six nodes for one pod each; n4 to n6 are in block b1
members() {
    for i in $(seq "$1"); do
        object v1 Pod "name: p$i, $2" "spec: {containers: [{name: c, image: i, resources: {limits: {${3-}}}}]}"
    done
    for i in $(seq 6); do
        object v1 Node "name: n$i, labels: {block: b$((i / 4))}" 'status: {allocatable: {pods: 1}}'
    done
}
# hyper NAME SPEC MEMBERS [ANNOTATIONS]
hyper() { object topology.volcano.sh/v1alpha1 HyperNode "name: $1, annotations: {${4-}}" "spec: {$2, members: [$3]}"; }
exact() { echo "{type: $1, selector: {exactMatch: {name: $2}}}"; }
# tiered COUNT TOPOLOGY - leaves of one, two and three nodes, and a spine over the first and the last
tiered() {
    members "$1" 'annotations: {scheduling.k8s.io/group-name: g}'
    object scheduling.volcano.sh/v1beta1 PodGroup 'name: g' "spec: {minMember: $1, networkTopology: {$2}}"
    hyper one 'tier: 1' "$(exact Node n1)"
    hyper two 'tier: 1' "{type: Node, selector: {regexMatch: {pattern: '^n[23]'}}}"
    hyper three 'tier: 1' '{type: Node, selector: {labelMatch: {matchLabels: {block: b1}}}}'
    hyper spine 'tier: 2, tierName: spine' "$(exact HyperNode one), $(exact HyperNode three)"
}
# placed NODES - the pods of in.yaml get exactly these
placed() {
    "$MUSTER" simulate -f in.yaml -o wide --record recording >out 2>&1 || true
    check "on nodes [$1]" [ "$(awk '/^p[0-9].* Bound/ { print $3 }' out | sort | xargs)" = "$1" ]
    check "that replays" "$MUSTER" simulate --replay recording >/dev/null
}
tiered 2 'highestTierAllowed: 1' >in.yaml
placed 'n2 n3'
tiered 3 'highestTierAllowed: 2' >in.yaml
placed 'n4 n5 n6'
for topology in 'highestTierAllowed: 2' 'highestTierAllowed: 9' 'highestTierName: spine' 'mode: soft'; do
    tiered 4 "$topology" >in.yaml
    placed 'n1 n4 n5 n6'
done
tiered 4 'highestTierAllowed: 1' >in.yaml
placed ''
hyper bad 'tier: 1' "{type: Node, selector: {regexMatch: {pattern: '('}}}, $(exact HyperNode bad)" >>in.yaml
expect 3 'HyperNode bad: members[0].selector.regexMatch.pattern: expected a regular expression' explain -f in.yaml
hyper late 'tier: 1' "{type: Node, selector: {regexMatch: {pattern: '[2-5]'}}}" 'simulate.muster/arrive-at: 1m' >>in.yaml
placed 'n2 n3 n4 n5'
shows 'Running +1m'

KOORD=gang.scheduling.koordinator.sh
members 3 "annotations: {$KOORD/name: g, $KOORD/min-available: '3', $KOORD/network-topology-spec:
  '{\"gatherStrategy\": [{\"layer\": \"Block\", \"strategy\": \"MustGather\"}]}'}" | grep -v 'name: n2' >in.yaml
expect 3 'topology level "Block" has no node label' explain -f in.yaml
object scheduling.koordinator.sh/v1alpha1 ClusterNetworkTopology 'name: default' \
    'spec: {networkTopologySpec: [{topologyLayer: Block, labelKey: [block]}]}' >>in.yaml
placed 'n4 n5 n6'

# hint TEXT COUNT [LABELS] [ANNOTATIONS] [LIMITS] - for a gang that needs seven members
hint() {
    members "$2" "annotations: {${4-}}, labels: {pod-group.scheduling.sigs.k8s.io/name: g,
      pod-group.scheduling.sigs.k8s.io/min-available: '7', ${3-}}" "${5-}" >in.yaml
    expect 3 "$1" explain -f in.yaml
}
hint WaitForWorkersReady 6 'training.kubeflow.org/operator-name: mpi-operator, training.kubeflow.org/job-role: worker'
hint 'tasks have dependsOn' 2 'volcano.sh/job-name: j'
hint InOrder 2 'jobset.sigs.k8s.io/jobset-name: j'
hint 'only after the first has a node' 1 '' 'alpha.jobset.sigs.k8s.io/exclusive-topology: block'
hint ResourceQuota 2
hint 'set by Kueue' 7 '' 'kueue.x-k8s.io/podset-required-topology: block'
absent ResourceQuota
hint "needs koord-scheduler's device assignment" 7 '' '' 'koordinator.sh/gpu-core: 50'

# ---- Kueue's Workloads ----

# admitted COUNT [ANNOTATIONS]
admitted() {
    members "$1" 'annotations: {kueue.x-k8s.io/workload: w}, labels: {kueue.x-k8s.io/podset: main}'
    object kueue.x-k8s.io/v1beta2 Workload "name: w, annotations: {${2-}}" \
        "status: {admission: {podSetAssignments: [{name: submitter, count: 1}, {name: main, count: $1}]}}"
}
echo 'profiles: [{pluginConfig: [{name: GangScheduling, args: {kueueWorkloads: true}}]}]' >>config.yaml
admitted 7 >in.yaml
expect 3 'pods: 6 bound' simulate -f in.yaml
expect 3 'pods: 0 bound' simulate -f in.yaml --config config.yaml
expect 3 'kueue:w+main (7 pods at once)' explain -f in.yaml --config config.yaml
admitted 6 'simulate.muster/arrive-at: 1m, simulate.muster/delete-at: 2m' >in.yaml
expect 3 'waiting for workload.kueue.x-k8s.io/w' simulate -f in.yaml --config config.yaml --until 30s
expect 0 'pods: 6 bound' simulate -f in.yaml --config config.yaml

# A Job with the two labels, and the configuration of the manual.
cat >render.yaml <<'END'
apiVersion: batch/v1
kind: Job
metadata: {name: render}
spec:
  parallelism: 3
  completions: 3
  template:
    metadata:
      labels:
        pod-group.scheduling.sigs.k8s.io/name: render
        pod-group.scheduling.sigs.k8s.io/min-available: "3"
    spec:
      schedulerName: muster
      restartPolicy: Never
      containers: [{name: main, image: busybox, resources: {requests: {cpu: 2}}}]
END
cat >two-adapters.yaml <<END
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- schedulerName: volcano
  pluginConfig:
  - name: GangScheduling
    args:
      groups: [labels, volcano]
      topologyLevels: {"1": example.com/rack, "2": example.com/block}
END
expect 0 'pods: 3 bound' simulate -f render.yaml --nodes 3:cpu=2
sed 's/^  parallelism:/  scheduling: {schedulingPolicy: {basic: {}}}\n&/' render.yaml >basic.yaml
"$MUSTER" simulate -f basic.yaml --nodes 3:cpu=2 -o yaml >state.yaml
check "the Job has a basic PodGroup" grep -q 'kind: PodGroup' state.yaml
expect 0 'groups: 1 of 1' simulate -f state.yaml
expect 0 labels:render status -f state.yaml
absent Empty
expect 3 'job/render (3 pods at once)' explain -f render.yaml --nodes 2:cpu=2 job/render
expect 0 'pods: 3 bound' simulate -f "$resnet" --config two-adapters.yaml
sed 's/labels, volcano/vulcano/' two-adapters.yaml >config.yaml
expect 2 '"vulcano": must be one of labels, coscheduling' simulate -f "$resnet" --config config.yaml
finish
