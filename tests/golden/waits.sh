#!/bin/sh
# waits.sh - explain advises only waits that can end, and does the same sums for every queue.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

GPU=nvidia.com/gpu KUEUE=kueue.x-k8s.io/v1beta2 VOLCANO=scheduling.volcano.sh/v1beta1
UNKNOWN='it is unknown whether waiting helps, since'
RUNS='phase: Running'
REFUSED="phase: Pending, conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable, message: not now}]"
FAILS='phase: Pending, containerStatuses: [{name: c, state: {waiting: {reason: ErrImagePull, message: no such tag}}}]'
# object VERSION KIND NAME METADATA REST
object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {name: %s, uid: %s, resourceVersion: "1", %s}, %s}\n' "$1" "$2" "$3" "$3" "$4" "$5"; }
of() { echo "namespace: default, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: $1, uid: $1, controller: true}]"; }
main="containers: [{name: c, image: i, resources: {requests: {$GPU: 4}, limits: {$GPU: 4}}}]"
nodes() {
    for i in $(seq "$1"); do
        object v1 Node "n$i" "labels: {pool: a, hall: h, rack: r$i}" "status: {allocatable: {$GPU: 4, pods: 9}}"
    done
}
# pod JOB-INDEX SPEC STATUS [METADATA]
pod() { object v1 Pod "$1" "$(of "${1%-*}"), ${4-}" "spec: {$main, $2}, status: {$3}"; }
# says TEXT [SED SCRIPT] - explains the job `new` in a variant of base.yaml
says() {
    sed -e "${2-}" base.yaml >in.yaml
    expect 3 "$1" explain -f in.yaml job/new
}
# also_redacted TEXT [SED SCRIPT] - the same, and then for a redacted snapshot of those objects
also_redacted() {
    says "$@"
    PYTHONPATH=$here/../remedies:$here/../support python3 -B "$here/live/redacted.py" <in.yaml >redacted.yaml
    expect 3 "$1" explain -f redacted.yaml job/new
}
has() { check "prints $1" grep -qF -- "$1" out; }

# ---- nodes ----

half() {
    labels="labels: {pod-group.scheduling.sigs.k8s.io/name: $1, pod-group.scheduling.sigs.k8s.io/min-available: '2'}"
    pod "$1-0" "nodeName: $2" "$RUNS" "$labels"
    pod "$1-1" '' "$REFUSED" "$labels"
}
{ nodes 2; half new n1; half old n2; } >base.yaml
says 'waiting will not help: it and job/old are each partly bound and block each other'
has "remedy   free 4 $GPU on n2: stop job/old (scheduling such jobs as gangs"
absent 'wait for'
says 'in about 10m, at 2026-06-01T00:10:00Z, when job/old ends' 's/nodeName: n2/&, activeDeadlineSeconds: 600/'
{ nodes 3; half new n1; half old n2; pod third-0 'nodeName: n3' "$RUNS"; } >base.yaml
says 'wait for job/third to end'
absent 'block each other'
{ nodes 2; half old n1; half older n2; pod new-0 '' "$REFUSED"; } >base.yaml
says 'holds what it needs, and is partly bound and stuck'

{ nodes 1; pod old-0 'nodeName: n1' "$FAILS"; pod new-0 '' "$REFUSED"; } >base.yaml
says 'job/old holds what it needs and cannot start: container c is in ErrImagePull: no such tag'
has "remedy   free 4 $GPU on n1: stop job/old, unless its owner repairs it"
absent 'wait for'

# ---- Kueue ----

quota() { echo "resourceGroups: [{coveredResources: [$GPU], flavors: [{name: a, resources: [{name: $GPU, nominalQuota: $1}]}]}]"; }
admitted() {
    pod "$1-0" "nodeName: $2" "$RUNS"
    object $KUEUE Workload "w-$1" "$(of "$1")" \
        "status: {admission: {clusterQueue: lab, podSetAssignments: [{flavors: {$GPU: a}, resourceUsage: {$GPU: 4}}]}}"
}
{
    nodes 4
    object $KUEUE Topology net '' 'spec: {levels: [{nodeLabel: hall}, {nodeLabel: rack}]}'
    object $KUEUE ResourceFlavor a '' 'spec: {nodeLabels: {pool: a}}'
    object $KUEUE ClusterQueue lab '' "spec: {namespaceSelector: {}, $(quota 12)}"
    object $KUEUE ClusterQueue other '' "spec: {cohortName: all, $(quota 40)}"
    object $KUEUE LocalQueue main 'namespace: default' 'spec: {clusterQueue: lab}'
    object v1 Namespace default 'labels: {team: a}' 'spec: {}'
    admitted one n1
    admitted two n2
    object batch/v1 Job new 'namespace: default, labels: {kueue.x-k8s.io/queue-name: main}' \
        "spec: {suspend: true, parallelism: 2, completions: 2, template: {spec: {restartPolicy: Never, $main}}}"
    object $KUEUE Workload w-new "$(of new)" "spec: {queueName: main, podSets: [{count: 2, template: {spec: {$main}}}]}, $(
    )status: {conditions: [{type: QuotaReserved, status: 'False', message: new words}]}"
} >base.yaml
also_redacted "$GPU requested 8, used 8, quota 12, held by job/one, job/two"
has 'wait for job/one to end, or have the quota of the ClusterQueue lab (flavor a) raised to 16'
has 'both pods would fit'
absent 'only after that wait'
expect 3 '"waitsFor":["job/default/one"]' explain -f in.yaml -o json
expect 3 'wait for job/one to end' status -f in.yaml -o json
expect 3 'wait for job/one to end' doctor -f in.yaml
says 'wait for job/one to end' '/w-new/d'
says 'wait for job/one, job/two to end' 's/Quota: 12/Quota: 8/'
says "waiting will not help: shrink the job to at most 4 $GPU" 's/Quota: 12/Quota: 4/'
says 'wait for job/two to end' "/one-0/s/$RUNS/$FAILS/"
says 'waiting will not help, since job/one cannot start (container c' "s/$RUNS/$FAILS/"
says 'statefulset/one is a service' '/-new/!s|batch/v1, kind: Job, name|apps/v1, kind: StatefulSet, name|'
says 'both pods would fit, but only after that wait' '/name: n4/d'
says 'it then needs nodes that other jobs use now' '/name: n[34]/d'
says 'waiting alone will not help' 's/restartPolicy: Never/&, nodeSelector: {disk: ssd}/'

free='s/Quota: 12/Quota: 99/'
says "$UNKNOWN its quota is free" "$free"
has 'reported by Kueue: new words'
says 'its quota is free' 's/count: 2/&, minCount: 1/'
says 'it names no queue' 's/queueName: main, //; s|, labels: {kueue.x-k8s.io/queue-name: main}||'
has 'set the label kueue.x-k8s.io/queue-name'
says "$UNKNOWN the input lacks its ClusterQueue" '/kind: ClusterQueue/d'
has 'add clusterqueues to the dump, or get the permission to list them'
says "$UNKNOWN the input lacks its ResourceFlavor" '/kind: ResourceFlavor/d'
says "$UNKNOWN job/two has no running pod" '/kind: Pod/d'
says "$UNKNOWN the input does not show all holders" "/admission/d
    /Quota: 12/s|}\$|, status: {flavorsReservation: [{name: a, resources: [{name: $GPU, total: 8}]}]}}|"
says "$UNKNOWN a nominalQuota of the flavor a is no quantity" 's/Quota: 12/Quota: [many]/'

done_one='s/status: {/&reclaimablePods: [{count: 1}], /'
says 'requested 4, used 8, quota 4' "s/Quota: 12/Quota: 4/; /w-new/$done_one"
also_redacted 'requested 8, used 6' "/w-one/{ s/resourceUsage/count: 2, &/; $done_one; }"
also_redacted 'requested 5, used 8' "/w-new/s|status: {|&resourceRequests: [{resources: {$GPU: 5}}], |"
says "$UNKNOWN the input lacks its Workload" "/w-new/d; s/Quota: 12/Quota: 4/
    s|labels: {kueue|annotations: {kueue.x-k8s.io/job-min-parallelism: '1'}, &|"
# Once job/two has ended, Kueue preempts the service.
preempts='s/Quota: 12/Quota: 8/; s/namespaceSelector/preemption: {withinClusterQueue: LowerPriority}, &/
    s|batch/v1, kind: Job, name: one|apps/v1, kind: StatefulSet, name: one|'
says 'waiting will not help' "$preempts"
also_redacted "$UNKNOWN statefulset/one is a service but may be preempted" "$preempts; s/queueName/priority: 9, &/"

cohort='s/namespaceSelector/cohortName: all, &/'
says 'its quota is free' "$cohort"
says 'quota with borrowingLimit 14' "$cohort; s/Quota: 12/&, borrowingLimit: 2/"
also_redacted 'used 8, lendable quota 13' "$cohort; s/Quota: 40/&, lendingLimit: 1/"
says 'the cohort all (flavor a) has too little left' "$cohort; s/Quota: 40/Quota: 2/"
says "$UNKNOWN the input lacks its cohort's other queues" "$cohort; /name: other/d; s/Quota: 12/Quota: 4/
    s|new words|'insufficient unused quota for $GPU in flavor a, 1 more needed'|"

says 'the ClusterQueue lab is inactive: its stopPolicy is Hold' 's/namespaceSelector/stopPolicy: Hold, &/'
says 'does not select its namespace' 's/namespaceSelector: {/&matchLabels: {team: b}/'
says 'wait for job/one' 's/namespaceSelector: {/&matchLabels: {team: a}/'
says 'the ResourceFlavor a does not exist' '/kind: ResourceFlavor/s/name: a/name: b/'
says 'wait for job/one' 's/flavors: \[/&{name: gone}, /'
says 'matches no ResourceFlavor' 's/template: {spec: {/&nodeSelector: {pool: b}, /'
says 'matches no ResourceFlavor' "s/template: {spec: {/&affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: $(
){nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: NotIn, values: [a]}]}]}}}, /"
taint='s/nodeLabels/nodeTaints: [{key: spot, effect: NoSchedule}], &/'
says 'the taint spot:NoSchedule of the ResourceFlavor a' "$taint"
says 'wait for job/one' "$taint; s/nodeLabels/tolerations: [{key: spot, operator: Exists}], &/"
says 'or do not request it' 's/requests: {/&cpu: 1, /; s/new words/resource cpu unavailable/'
says 'wait for job/one' '/name: n4/s/pool: a/pool: b/'
absent 'would fit'

net="$free; s/nodeLabels/topologyName: net, &/" rack='s/count: 2/&, topologyRequest: {required: rack}/'
says 'n2, n3, n4 lack the label hall, a level of the Topology net' "$net; /name: n[234]/s/hall: h, //"
has 'waiting will not help'
absent 'would fit'
also_redacted 'at most 1 of its 2 pods fit in one rack' "$net; $rack"
has 'set kueue.x-k8s.io/podset-required-topology to hall'
absent 'would fit'
says 'wait for job/two to end, or set kueue.x-k8s.io/podset-required-topology to hall' "$net; $rack; s/rack: r3/rack: r2/"
says 'its quota is free' "$net; $rack; s/rack: r3/rack: r4/"
says 'has no Topology with the level rack' "$rack"
also_redacted 'its quota is free' "$net; $rack; s/namespaceSelector/admissionChecks: [buy], &/"
says 'takes only pods that request no topology' 's/count: 2/&, topologyRequest: {preferred: rack}/'
object $KUEUE ResourceFlavor plain '' 'spec: {}' >>base.yaml
says '(flavor plain) is too small' "s/nodeLabels/topologyName: net, &/
    s|flavors: \[|&{name: plain, resources: [{name: $GPU, nominalQuota: 4}]}, |"

pod new-0 'schedulingGates: [{name: kueue.x-k8s.io/admission}]' 'phase: Pending' 'labels: {kueue.x-k8s.io/queue-name: main}' >>base.yaml
says 'wait for job/one to end' '/suspend/d'
expect 3 '"kind":"openGates"' explain -f in.yaml -o json
says 'waiting will not help' '/suspend/d; s/Quota: 12/Quota: 4/'
absent 'wait until'
says "$UNKNOWN the input lacks its Workload" '/w-new/d; s/suspend: true, //; s/Quota: 12/Quota: 4/'
says 'it is unknown when the gate opens' '/suspend/d; /w-new/d; s|kueue.x-k8s.io/admission|data|'

# ---- Volcano and KAI ----

# member JOB VERSION ANNOTATION SPEC STATUS
member() {
    object "$2" PodGroup "$1" "$(of "$1")" "spec: {minMember: 1, queue: lab, minResources: {$GPU: 4}}, status: {phase: Inqueue}"
    pod "$1-0" "$4" "$5" "annotations: {$3: $1}"
}
pair() {
    nodes 2
    member old "$1" "$2" "schedulerName: $3, priority: 50, nodeName: n1" "$RUNS"
    member new "$1" "$2" "schedulerName: $3, priority: 50" "$REFUSED"
}
{
    pair $VOLCANO scheduling.k8s.io/group-name volcano
    object $VOLCANO Queue org '' "spec: {capability: {$GPU: 6}}"
    object $VOLCANO Queue lab '' 'spec: {parent: org}'
} >base.yaml
for phase in Inqueue Pending; do
    also_redacted "the Queue org has too little left: $GPU requested 4, used 4, capability 6, held by job/old" "/new/s/Inqueue/$phase/"
    has 'wait for job/old to end, or have the capability of the Queue org raised to 8'
    says 'waiting will not help: shrink the job to at most 2' "/new/s/Inqueue/$phase/; s/gpu: 6/gpu: 2/"
    says 'it is unknown whether waiting helps' "/new/s/Inqueue/$phase/; s/gpu: 6/gpu: 8/"
done
also_redacted "$UNKNOWN the input does not show all holders" "/name: org/s|}\$|, status: {allocated: {$GPU: 7}}}|"
says 'the input lacks its Queue lab: add queues.scheduling.volcano.sh' '/kind: Queue/d; s/not now/queue is overused/'
says 'ask the administrator of volcano about its queue lab' 's/gpu: 6/gpu: 8/; s/not now/queue is overused/'
says "has refused it: 2 Insufficient $GPU" "s/gpu: 6/gpu: 8/
    s|not now|'0/2 nodes are available: 2 Insufficient $GPU. preemption: none'|"
has 'muster finds no such obstacle'
object $VOLCANO Queue vip '' "spec: {guarantee: {resource: {$GPU: 5}}}" >>base.yaml
also_redacted 'what the guarantees of other Queues leave to the Queue org is too small for it'
has 'at most 3'

{
    pair scheduling.run.ai/v2alpha2 pod-group-name kai-scheduler
    object scheduling.run.ai/v2 Queue lab '' 'spec: {resources: {gpu: {quota: 4, limit: -1}}}'
} >base.yaml
says 'its scheduler kai-scheduler has refused it: not now'
fraction="s/annotations: {pod-group-name: new/&, gpu-fraction: '0.5'/"
says 'its scheduler kai-scheduler has refused it: not now' "$fraction"
has "$UNKNOWN muster cannot try such a gang (gpu-fraction"
says 'resolve what holds the group: gpu-fraction' "$fraction; s/, conditions: .*not now}]//"
says 'resolve what holds the group: gpu-fraction' "$fraction; s/kai-scheduler/muster/"
says 'resolve what holds the group: scheduling.muster/disruption-mode' 's|pod-group-name: new|&, scheduling.muster/disruption-mode: x|'
says 'but may be preempted' "s/limit: -1/limit: 6/; s/$RUNS/$FAILS/; /new/s/priority: 50/priority: 60/"
says 'requested 4, used 4, limit 6, held by job/old' 's/limit: -1/limit: 6/'
also_redacted 'requested 4, used 4, quota 4, held by job/old' 's/priority: 50/priority: 100/'
has 'make the job preemptible'
says 'has refused it' '/new/s/priority: 50/priority: 100/'

# ---- team queues ----

{
    nodes 2
    pod old-0 'nodeName: n1' "$RUNS"
    pod new-0 '' "$REFUSED"
    object v1 ConfigMap muster-queues 'namespace: kube-system' \
        "data: {queues.yaml: '[{name: lab, namespaces: [default], limit: {$GPU: 4}}]'}"
} >base.yaml
also_redacted 'requested 4, used 4, limit 4, held by job/old'
has 'wait for job/old to end'
says 'waiting will not help, since job/old cannot start' "s/$RUNS/$FAILS/"
{ half big "''" | sed "s/$RUNS/$REFUSED/"; sed '/queues/s/gpu: 4/gpu: 8/' base.yaml; } >in.yaml
echo '{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
  profiles: [{schedulerName: default-scheduler, pluginConfig: [{name: GangScheduling, args: {reserveAfter: 0s}}]}]}' >config.yaml
expect 3 'wait about 1h, or have the limit raised' explain -f in.yaml --config config.yaml --queues ConfigMap job/new

# ---- ResourceQuotas ----

job() {
    object batch/v1 Job "$1" 'namespace: default' \
        "spec: {parallelism: 2, completions: 2, template: {spec: {restartPolicy: Never, $main}}}, status: {ready: 0}"
}
{
    nodes 2
    pod old-0 'nodeName: n1' "$RUNS"
    job new
    object v1 ResourceQuota q 'namespace: default' "spec: {hard: {requests.$GPU: 8}}, status: {used: {}}"
} >base.yaml
also_redacted "the ResourceQuota q has too little left: requests.$GPU requested 8, used 4, limit 8, held by job/old"
has 'wait for job/old to end, or have the limit of the ResourceQuota q raised to 12'
expect 3 '"waitsFor":["job/default/old"]' explain -f in.yaml -o json
says 'pods requested 2, used 1, limit 2' "s|requests.$GPU: 8|pods: 2|"
says 'remedy   waiting will not help: shrink the job to at most 2' 's/gpu: 8/gpu: 2/'
says 'if its pods work independently, they run in turns' 's/gpu: 8/gpu: 4/'
says 'waiting will not help, since job/old cannot start' "s/$RUNS/$FAILS/"
says "$UNKNOWN the input does not show all holders" "s|used: {|&requests.$GPU: 8|"
says 'waiting alone will not help' 's/restartPolicy: Never/&, nodeSelector: {disk: ssd}/'
{ job old; pod new-0 'nodeName: n2' "$RUNS"; } >>base.yaml
says "$UNKNOWN job/old cannot create all of its pods"

# ---- stages, and stored jobs that are invalid ----

stage="template: {spec: {template: {spec: {$main}}}}"
{
    nodes 1
    object jobset.x-k8s.io/v1alpha2 JobSet steps '' \
        "spec: {replicatedJobs: [{name: a, $stage}, {name: b, dependsOn: [{name: a, status: Complete}], $stage}]}"
} >in.yaml
expect 3 'wait for the earlier stage' explain -f in.yaml
pod steps-a-0-0 'nodeName: n1' "$FAILS" "labels: {$(for label in jobset-name:\ steps replicatedjob-name:\ a "job-index: '0'"; do
    printf 'jobset.sigs.k8s.io/%s, ' "$label"
done)batch.kubernetes.io/job-completion-index: '0'}" >>in.yaml
expect 3 "$UNKNOWN the earlier stage cannot start" explain -f in.yaml

{ nodes 1; job old | sed 's/, limits: {[^}]*}//'; job new; } >base.yaml
says 'not enough'
expect 3 'cause    cannot be expanded: spec.template.spec.containers[0].resources.limits' explain -f in.yaml
sed 's/uid: old, //' base.yaml >in.yaml
expect 2 'error: Job default/old' explain -f in.yaml

finish
