#!/bin/sh
# volcano.sh - what the commands show before and after a switch from Volcano's scheduler.
set -eu
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

api=scheduling.volcano.sh/v1beta1
stored='uid: u, resourceVersion: "1"'
ours=$(template 'schedulerName: volcano,')

# ---- the PodGroup that Volcano's controller makes of an annotation ----

minimum() { echo "name: w, annotations: {scheduling.volcano.sh/group-min-member: '$1'}"; }
replicas="replicas: 4, selector: {matchLabels: {app: w}}, template: $ours"
job="spec: {parallelism: 4, completions: 4, template: $(template 'schedulerName: volcano, restartPolicy: Never,')}"
all_or_none() {
    object "$1" "$2" "$(minimum 4)" "$3" >in.yaml
    sim 3 'pods: 0 bound, 4 pending' 3
    sim 0 'pods: 4 bound, 0 pending' 4
}
all_or_none batch/v1 Job "$job"
all_or_none apps/v1 StatefulSet "spec: {podManagementPolicy: Parallel, $replicas}"
all_or_none apps/v1 Deployment "spec: {$replicas}"
round_trip 4
object apps/v1 Deployment 'name: w' "spec: {replicas: 2, selector: {matchLabels: {app: w}}, template: $ours}" >in.yaml
"$MUSTER" simulate -f in.yaml --nodes 4:cpu=1 -o yaml >dump.yaml 2>out
object apps/v1 Deployment "$(minimum 2)" "spec: {$replicas}" >in.yaml
expect 0 'pods: 4 bound, 0 pending' simulate -f in.yaml -f dump.yaml
object batch/v1 Job "$(minimum four)" "$job" >in.yaml
sim 3 'pods: 3 bound' 3
has 'Volcano ignores a group-min-member'
object v1 Pod 'name: p' "spec: {schedulerName: volcano, containers: [$container]}" >in.yaml
sim 0 'pods: 1 bound' 1
object v1 Pod "name: p, $stored" "spec: {schedulerName: volcano, containers: [$container]}
status: {conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable, message: \"waiting for Volcano's controller\"}]}" >in.yaml
expect 3 'to set the annotation scheduling.k8s.io/group-name' explain -A -f in.yaml --nodes 1:cpu=1
cat >config.yaml <<END
{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
 profiles: [{pluginConfig: [{name: GangScheduling, args: {volcanoGroupWait: -1s}}]}]}
END
sim 2 'omit it to wait without a limit' 1 --config config.yaml

# ---- preemption ----

class() { object scheduling.k8s.io/v1 PriorityClass "name: p$1" "value: $1"; }
vcjob() {
    object batch.volcano.sh/v1alpha1 Job "name: j$1, $2" \
        "spec: {priorityClassName: p$1, tasks: [{name: t, replicas: 2, template: $ours}]}"
}
{ class 10 && class 90 && vcjob 10 '' && vcjob 90 "$(at arrive-at 1m)"; } >in.yaml
sim 3 'pods: 2 bound, 2 pending' 2
has 'vcjob/j90 .* Running'
cat >config.yaml <<END
{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
 profiles: [{schedulerName: volcano, plugins: {multiPoint: {disabled: [{name: DefaultPreemption}]}}}]}
END
sim 3 'pods: 2 bound, 2 pending' 2 --config config.yaml
has 'vcjob/j10 .* Running'

# waiting CLASS - a Job that Volcano keeps Pending, and a running one of priority 10
waiting() {
    class 10 && class 90
    object v1 Pod "name: r, $stored, annotations: {scheduling.k8s.io/group-name: low}" \
        "spec: {schedulerName: volcano, nodeName: n1, priority: 10, containers: [$container]}"
    object $api PodGroup "name: low, $stored" 'spec: {minMember: 1}
status: {phase: Running}'
    object $api PodGroup "name: j90-u, $stored, ownerReferences: [{apiVersion: batch.volcano.sh/v1alpha1,
  kind: Job, name: j90, uid: u, controller: true}]" "spec: {minMember: 2, priorityClassName: $1}
status: {phase: Pending}"
}
waiting p10 >in.yaml
expect 0 version preflight -f in.yaml --scheduler-name volcano
absent "waits with priority"
waiting p90 >in.yaml
expect 0 'waits with priority 90 while default/low runs with 10' preflight -f in.yaml --scheduler-name volcano -o json

# ---- a Job in phase Pending ----

object v1 Node 'name: n1' 'status: {allocatable: {cpu: 1, pods: 9}}' >>in.yaml
expect 3 "waits in Volcano's queue default: phase Pending" explain -f in.yaml -A
absent 'nothing is pending'
expect 0 'phase Pending' doctor -f in.yaml
absent schedulingGroup
vcjob 90 "$stored" >>in.yaml
for kind in vcjob job.batch.volcano.sh; do
    expect 3 "waits in Volcano's queue default: phase Pending" explain -f in.yaml $kind/j90
done

# ---- queues ----

{
    object $api Queue 'name: free' 'spec: {weight: 1, guarantee: {}}'
    object $api Queue 'name: small' 'spec: {capability: {cpu: 2}, guarantee: {resource: {cpu: 1}}}'
    object $api Queue 'name: shut' 'status: {state: Closed}'
} >in.yaml
expect 0 'Queue small: not enforced by muster: capability, guarantee' status -f in.yaml
has 'Queue shut: not enforced by muster: state Closed'
absent free
expect 0 '"notEnforced": "state Closed"' status -f in.yaml -o json
expect 0 'muster does not enforce: capability, guarantee' preflight -f in.yaml
has 'state Closed'
absent 'Queue free'
sim 0 'ignored: 3 Queue' 1
object scheduling.run.ai/v2 Queue 'name: other' '' >>in.yaml
sim 0 'ignored: 1 KAI Queue, 3 Queue' 1
absent 'did you mean'
expect 0 'muster does not enforce: quota, limit' preflight -f in.yaml
has 'queues: {source: KAI}'
cat >config.yaml <<END
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles: [{schedulerName: volcano, pluginConfig: [{name: GangScheduling, args: {queues: {source: Volcano}}}]}]
END
expect 0 'Queue other' preflight -f in.yaml -f config.yaml
absent 'Queue small'

finish
