#!/bin/sh
# diagnosis.sh - facts before forecasts, and each layer that can block a job before placement.
set -eu
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"
gpus='containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 8}}}]'
old='resourceVersion: "1", creationTimestamp: "2026-05-31T20:00:00Z"'
beat='conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2026-06-01T00:00:00Z"}]' # It sets the present.
KUEUE=kueue.x-k8s.io

# object VERSION KIND METADATA FIELDS
object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@"; }
stored() { echo "name: $1, uid: u-$1, $old"; }
owned() { echo "ownerReferences: [{apiVersion: ${3-batch/v1}, kind: ${2-Job}, name: $1, uid: u-$1, controller: true}]"; }
nodes() {
    for i in $(seq "$1"); do object v1 Node "name: n$i" "status: {allocatable: {pods: 9, cpu: 8, nvidia.com/gpu: 8}, $beat}"; done
}
# pod METADATA [SPEC] [STATUS]
pod() { object v1 Pod "$1" "spec: {$gpus, ${2-}}, status: {${3-}}"; }
refused() { echo "conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable, message: '$1'}]"; }
gang() { object scheduling.k8s.io/v1beta1 PodGroup "$1" "spec: {schedulingPolicy: {gang: {minCount: $2}}}"; }
# job METADATA PODS [SPEC] [POD SPEC] [STATUS]
job() {
    object batch/v1 Job "$1" "spec: {parallelism: $2, completions: $2, ${3:+$3,}
        template: {spec: {restartPolicy: Never, $gpus, ${4-}}}}${5:+, status: {$5\}}"
}
as_gang='scheduling: {schedulingPolicy: {gang: {}}}'
quota() { object v1 ResourceQuota 'name: q' "spec: {hard: {$1}}, status: {used: {${2-}}}"; }
event() {
    object v1 Event 'name: e' "reason: FailedCreate, lastTimestamp: '2026-05-31T21:00:00Z',
        involvedObject: {kind: $1, name: $2}, message: 'Error creating: $3'"
}
# says CODE TEXT COMMAND [ARGUMENT...]
says() {
    want=$1 text=$2
    shift 2
    expect "$want" "$text" "$@" -f in.yaml
}
finds() { says "$1" "$2" doctor -o json; }
has() { check "prints $1" grep -qF -- "$1" out; }
elsewhere() { pod "$(stored other), namespace: other" 'nodeName: n1' 'phase: Succeeded'; }

# ---- a stored pod without a node is pending ----

volcano() { # PHASE MESSAGE
    nodes 2
    object scheduling.volcano.sh/v1beta1 PodGroup "$(stored rec)" "spec: {minMember: 2, queue: lab}, status: {phase: $1}"
    for name in a b; do
        pod "$(stored $name), annotations: {scheduling.k8s.io/group-name: rec}" 'schedulerName: volcano' "$(refused "$2")"
    done
}
volcano Pending 'limit reached' >in.yaml
says 3 "waits in Volcano's queue lab" explain
has 'reported by Volcano: limit reached'
has 'both pods would fit'
says 3 '"members":2,"scheduled":0,"queued":2,"wouldFit":2' explain podgroup/rec -o json
finds 3 '"check": "queue"'
says 3 '"layer": "queue"' status -o json
object scheduling.volcano.sh/v1beta1 Queue 'name: lab' 'status: {state: Closed}' >>in.yaml
says 3 'queue lab, which is Closed' explain

volcano Inqueue 'a plugin says no' >in.yaml
says 3 'it fits, but its scheduler volcano has refused it' explain
has 'a plugin says no'
finds 3 '"check": "scheduler"'

# The run's own condition must not replace that of the cluster.
{ nodes 1; pod "$(stored a)" 'nodeSelector: {a: b}' "$(refused 'said the cluster')"; } >in.yaml
says 3 '"layer":"placement"' explain -o json
has '"reported":"said the cluster"'

{ nodes 1; pod "$(stored lost)" 'schedulerName: mustre'; } >in.yaml
says 3 'no scheduler has looked at it in 4h' explain pod/lost
has 'did you mean muster?'
finds 3 'did you mean muster?'
says 3 'pod/lost   scheduler' status
{ nodes 2; pod "$(stored a)" 'schedulerName: inhouse'; } >in.yaml
says 3 'check that a scheduler named inhouse runs' explain
pod "$(stored b)" 'schedulerName: inhouse, nodeName: n2' >>in.yaml
says 3 'its scheduler inhouse has not reported on it yet' explain
finds 0 '"check": "waiting"'
echo '{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration}' >config.yaml
says 3 'which is no profile of the configuration' explain pod/a --config config.yaml

# A tree of groups is one job.
{
    nodes 2
    object scheduling.k8s.io/v1alpha3 CompositePodGroup "$(stored root)" \
        'spec: {schedulingPolicy: {gang: {minGroupCount: 2}}, workloadRef: {workloadName: w, templateName: root}}'
    for name in a b; do
        object scheduling.k8s.io/v1beta1 PodGroup "$(stored $name)" "spec: {schedulingPolicy: {gang: {minCount: 1}},
            parentCompositePodGroupName: root, workloadRef: {workloadName: w, templateName: $name}}"
        pod "$(stored $name-0)" "schedulerName: mustre, schedulingGroup: {podGroupName: $name}"
    done
} >in.yaml
says 3 'both pods would fit' explain
check 'one entry' [ "$(grep -c 'did you mean' out)" -eq 1 ]

# ---- a what-if names its victims ----

{
    nodes 2; gang 'name: old' 2
    for i in 1 2; do pod "name: old-$i" "nodeName: n$i, schedulingGroup: {podGroupName: old}" 'phase: Running'; done
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 10'
    job 'name: new' 1 "$as_gang" 'priorityClassName: high'
} >in.yaml
says 3 'submitting this would evict default/old-2 and break the gang default/old' explain
absent terminating
says 3 '"evicts":["default/old-2"],"brokenGangs":["default/old"]' explain -o json
says 0 '2 known, 2 scheduled' explain podgroup/old -o wide
finds 0 '"check": "preemption"'

# ---- suspended, or queued in Kueue ----

{ nodes 2; job 'name: train' 4 "suspend: true, $as_gang"; } >in.yaml
says 0 'only 2 of 4 pods would fit' explain job/train
finds 0 '"level": "warning"'
queued="labels: {$KUEUE/queue-name: lab}"
{ nodes 2; job "name: train, $queued" 4 "suspend: true, $as_gang"; } >in.yaml
says 3 "waits in Kueue's queue lab" explain job/train
has 'only 2 of 4 pods would fit'
absent suspend
finds 3 'only 2 of 4 pods would fit'
says 3 "waits in Kueue's queue lab" simulate
"$MUSTER" explain -f in.yaml -o json >out 2>err || :
has '"kind":"Job","namespace":"default","name":"train"'
check 'nothing goes to standard error' [ ! -s err ]

# Each job is tried alone, and leaves nothing behind.
{ nodes 2; for name in a b c; do job "name: $name, $queued" 2 "suspend: true, $as_gang"; done; } >in.yaml
says 3 'Job default/c' explain -o wide
check 'all three would fit' [ "$(grep -c 'both pods would fit' out)" -eq 3 ]
finds 0 '"check": "queue"'

kueue() { # SPEC STATUS
    nodes 2; elsewhere
    job "$(stored train), $queued" 2 'suspend: true' '' 'ready: 0'
    object $KUEUE/v1beta2 Workload "$(stored job-train-1), $(owned train)" "spec: {queueName: lab, $1}, status: {$2}"
}
kueue '' "conditions: [{type: QuotaReserved, status: 'False', reason: Pending, message: 8 more needed}]" >in.yaml
says 3 'reported by Kueue: 8 more needed' explain
has 'both pods would fit'
finds 3 '8 more needed'
says 3 '8 more needed' status
kueue '' "conditions: [{type: QuotaReserved, status: 'True'}], admissionChecks: [{name: nodes, state: Pending}]" >in.yaml
says 3 'admission check nodes is Pending' explain job/train
kueue 'active: false' "conditions: [{type: Evicted, status: 'True', message: too many retries}]" >in.yaml
says 3 'its Kueue Workload job-train-1 is deactivated' explain
has 'evicted: too many retries'

{
    nodes 2
    for name in a b; do
        pod "name: $name, labels: {$KUEUE/queue-name: lab, $KUEUE/pod-group-name: w},
            annotations: {$KUEUE/pod-group-total-count: '2'}" "schedulingGates: [{name: $KUEUE/admission}]"
    done
} >in.yaml
says 3 "waits in Kueue's queue lab" explain
has 'both pods would fit'
absent kubectl
absent 'create 2 more'
finds 0 '"check": "queue"'
absent empty-group

# ---- ResourceQuota ----

{ nodes 4; quota 'requests.nvidia.com/gpu: 24'; job 'name: a' 4 "$as_gang"; } >in.yaml
finds 3 'the quota allows 3 of 4 pods: the ResourceQuota q has too little left: requests.nvidia.com/gpu requested 8, used 24'
has 'after that, all 4 pods would fit'
absent 'in turns'
absent min-count
says 3 'pods: 0 bound, 3 pending' simulate
has 'the quota allows 3 of 4 pods'
says 3 '"layer":"quota"' explain -o json
# Pods that end make room in the quota.
{ nodes 4; quota 'pods: 2'; job 'name: a, annotations: {simulate.muster/run-for: 1m}' 4; } >in.yaml
says 0 'pods: 0 bound, 0 pending, 4 finished' simulate
has 'virtual time: 2m'
# status.used stands for pods that the input lacks.
{ nodes 4; quota 'pods: 3' 'pods: 2'; pod 'name: a'; pod 'name: b'; } >in.yaml
says 3 'pods: 1 bound, 0 pending' simulate
says 3 'Pod default/b: a ResourceQuota allows 0 of 1 pod' explain pod/b
has 'the pod would fit'
{ nodes 1; quota 'limits.memory: 1Ti'; job 'name: a' 1; } >in.yaml
says 3 'which requires limits.memory in container c' explain
# A Job of a cluster, without pods and without Events.
{ nodes 2; elsewhere; quota 'pods: 5' 'pods: 5'; job "$(stored a)" 2 '' '' 'ready: 0'; } >in.yaml
says 3 'job/a   quota   the quota allows 0 of 2 pods' status
says 3 'both pods would fit' explain

# ---- pods not created ----

{ nodes 2; elsewhere; job "$(stored a)" 2 '' '' 'ready: 0'; } >base.yaml
expect 3 'its controller has created no pods' explain -f base.yaml
{ cat base.yaml; event Job a 'webhook quota.example denied the request'; } >in.yaml
says 3 '"layer":"creation"' explain -o json
has 'webhook quota.example denied'
finds 3 'webhook quota.example denied'
{ cat base.yaml; event Job a 'pods "a-" is forbidden: exceeded quota: q, requested: pods=1'; } >in.yaml
says 3 '"layer": "quota"' status -o json
{ nodes 1; event ReplicaSet web-5d 'serviceaccount "x" not found'; } >in.yaml
says 3 'ReplicaSet default/web-5d: its controller cannot create its pods' explain
# An Event is history once the pods exist.
{
    nodes 1; job "$(stored a)" 1 '' '' 'active: 1'; event Job a 'denied'
    pod "$(stored a-0), $(owned a)" 'nodeName: n1' 'phase: Running'
} >in.yaml
says 0 'nothing is pending' explain
{
    nodes 1; elsewhere
    object apps/v1 Deployment "$(stored web)" "spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}},
        spec: {$gpus}}}, status: {conditions: [{type: ReplicaFailure, status: 'True', message: violates PodSecurity}]}"
} >in.yaml
says 3 'reported by its controller: violates PodSecurity' explain deployment/web

stage() { # NAME PODS [PREVIOUS]
    echo "{name: $1, ${3:+dependsOn: [{name: $3, status: Complete\}],} template: {spec: {parallelism: $2,
        completions: $2, template: {spec: {restartPolicy: Never, $gpus}}}}}"
}
stages() { nodes 2; object jobset.x-k8s.io/v1alpha2 JobSet 'name: s' "spec: {replicatedJobs: [$1]}"; }
stages "$(stage a 1), $(stage b 4 a)" >in.yaml
finds 3 'only 2 of 4 pods would fit'
stages "$(stage a 1), $(stage b 3 a), $(stage c 1 b)" >in.yaml
says 3 'only 2 of 3 pods would fit' explain
stages "$(stage a 1), $(stage b 2 a)" >in.yaml
finds 0 'both pods would fit'

{ nodes 1; object example.com/v1 Graph 'name: g' 'spec: {a: {resources: {limits: {gpu: 8}}}}'; } >in.yaml
says 3 '"kind":"Graph"' explain -o json
has 'not simulated'

# ---- the cluster's evidence comes before a computed quota ----

{ cat base.yaml; quota 'limits.memory: 1Ti'; event Job a 'a webhook denied it'; } >in.yaml
says 3 'its controller cannot create its pods' explain
absent ignored
set_of_three() { # POLICY QUOTA
    nodes 1; quota "$2"
    object apps/v1 StatefulSet "$(stored s)" "spec: {replicas: 3, podManagementPolicy: $1, selector: {matchLabels: {a: b}},
        template: {metadata: {labels: {a: b}}, spec: {$gpus}}}, status: {replicas: 1}"
    pod "$(stored s-0), labels: {a: b}, $(owned s StatefulSet apps/v1)" 'nodeSelector: {a: b}'
}
set_of_three OrderedReady 'pods: 2' >in.yaml
says 3 '"layer":"placement"' explain -o json
set_of_three Parallel 'pods: 2' >in.yaml
says 3 'the quota allows 2 of 3 pods' explain
set_of_three Parallel 'limits.memory: 1Ti' >in.yaml
says 3 '"layer":"placement"' explain -o json

# ---- each held pod has one entry ----

{ nodes 1; pod "$(stored a)" 'schedulerName: inhouse, schedulingGates: [{name: g}]'; } >in.yaml
says 3 'Pod default/a: waits for the scheduling gate g' explain --config config.yaml
{ nodes 1; for name in a b c; do pod "$(stored $name)" 'schedulerName: mustre, nodeSelector: {a: b}'; done; } >in.yaml
says 3 'and 2 equal pods' explain
check 'one entry' [ "$(grep -c 'did you mean' out)" -eq 1 ]
{ nodes 1; pod "$(stored a)" 'schedulerName: mustre'; } >in.yaml
says 3 'did you mean' doctor --config config.yaml -o json
absent 'more capacity'

# ---- claim templates ----

claims() {
    nodes 1
    object resource.k8s.io/v1 DeviceClass 'name: d' 'spec: {}'
    object resource.k8s.io/v1 ResourceSlice 'name: s' \
        'spec: {driver: d.example, nodeName: n1, pool: {name: p, generation: 1, resourceSliceCount: 1}, devices: [{name: x}]}'
    object resource.k8s.io/v1 ResourceClaimTemplate 'name: one-gpu' \
        'spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: d}}]}}}'
    job 'name: a' 1 '' "resourceClaims: [{name: dev, resourceClaimTemplateName: $1}]"
}
claims one-gpus >in.yaml
says 3 'the ResourceClaimTemplate one-gpus does not exist; there is one-gpu' explain
has 'the pod would fit'
finds 3 '"check": "claim-template"'
says 3 claimTemplate status
claims other >in.yaml
finds 3 'create the ResourceClaimTemplate'
claims one-gpu >in.yaml
says 0 'job/a fits now' explain

# ---- an empty input ----

echo '# nothing' >in.yaml
for command in doctor simulate explain status; do says 2 'the input of -f is empty' $command; done
says 2 'the input of -f is empty' doctor --nodes 1:cpu=1
says 3 'no object in this file' doctor -f base.yaml
echo '{apiVersion: v1, kind: List, items: []}' >in.yaml
says 0 'no PodGroups' status

finish
