#!/bin/sh
# reclaim.sh - limits, guarantees and reclaim, with each source of team queues.
# Nodes and pods have 8 GPUs. Deployments replace their evicted pods at once.
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@" >>in.yaml; }
gpus() { echo "{nvidia.com/gpu: $1}"; }

# begin NODES [RECLAIM]
begin() {
    : >in.yaml
    : >queues.yaml
    nodes=$1
    echo "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
  profiles: [{pluginConfig: [{name: GangScheduling,
    args: {queues: {source: $source, reclaim: ${2-Guarantee}}}}]}]}" >config.yaml
    for value in 0 10 90; do
        object scheduling.k8s.io/v1 PriorityClass "name: p$value" "value: $value"
    done
}

# queue NAME GUARANTEE [FIELD=VALUE...]
queue() {
    name=$1 guarantee=$2 parent='' limit='' unlent='' weight=1 minimum=''
    shift 2
    for field; do
        case $field in
        parent=*) parent=${field#*=} ;;
        limit=*) limit=${field#*=} ;;
        unlent=*) unlent=${field#*=} ;;
        weight=*) weight=${field#*=} ;;
        minRuntime=*) minimum=${field#*=} ;;
        esac
    done
    case $source in
    ConfigMap)
        echo "    - {name: $name, namespaces: ['*'], guarantee: $(gpus "$guarantee"), weight: $weight,
      ${parent:+parent: $parent,} ${limit:+limit: $(gpus "$limit"),}
      ${unlent:+unlent: $(gpus "$unlent"),} ${minimum:+minRuntime: $minimum}}" >>queues.yaml
        ;;
    Volcano)
        object scheduling.volcano.sh/v1beta1 Queue "name: $name" \
            "status: {state: Open}, spec: {deserved: $(gpus "$guarantee"), weight: $weight,
  parent: ${parent:-root}, ${limit:+capability: $(gpus "$limit"),}
  ${unlent:+guarantee: {resource: $(gpus "$unlent")\}}}"
        ;;
    KAI)
        unbounded='{quota: -1, limit: -1, overQuotaWeight: 1}'
        object scheduling.run.ai/v2 Queue "name: $name" \
            "spec: {resources: {cpu: $unbounded, memory: $unbounded,
  gpu: {quota: $guarantee, limit: ${limit:--1}, overQuotaWeight: $weight}},
  ${parent:+parentQueue: $parent,} ${minimum:+reclaimMinRuntime: $minimum}}"
        ;;
    esac
}

# job NAME QUEUE SECONDS PODS MINIMUM [PRIORITY] - with MINIMUM 1, the pods are standalone
job() {
    meta="name: $1, annotations: {simulate.muster/arrive-at: $3s}"
    class="priorityClassName: p${6-0}" label='' annotation='' member=''
    case $source in
    ConfigMap)
        if [ "$5" -gt 1 ]; then
            object scheduling.k8s.io/v1beta1 PodGroup "$meta, labels: {scheduling.muster/queue: $2}" \
                "spec: {$class, schedulingPolicy: {gang: {minCount: $5}}}"
            member="schedulingGroup: {podGroupName: $1}"
        else
            label="scheduling.muster/queue: $2"
        fi
        ;;
    Volcano)
        object scheduling.volcano.sh/v1beta1 PodGroup "$meta" "spec: {$class, queue: $2, minMember: $5}"
        annotation="scheduling.k8s.io/group-name: $1"
        ;;
    KAI)
        object scheduling.run.ai/v2alpha2 PodGroup "$meta" "spec: {$class, queue: $2, minMember: $5}"
        annotation="pod-group-name: $1"
        ;;
    esac
    object apps/v1 Deployment "$meta" "spec: {replicas: $4, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1, $label}, annotations: {$annotation}}, spec: {$class,
    containers: [{name: c, image: i, resources: {limits: $(gpus 8)}}], $member}}}"
}

# tally - "JOB=COUNT ..." of the pod names on standard input
tally() { sed 's/-.*//' | sort | uniq -c | awk '{ print $2 "=" $1 }' | xargs; }
pods_with() { grep -F "$1" out | sed -n 's|.*"Pod","object":"default/\([^"]*\)".*|\1|p'; }

# gives WHAT RUNNING EVICTED - pods by job, after ten minutes
gives() {
    if [ "$source" = ConfigMap ]; then
        printf -- '---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: muster-queues}\n' >>in.yaml
        { printf 'data:\n  queues.yaml: |\n'; cat queues.yaml; } >>in.yaml
    fi
    "$MUSTER" simulate -f in.yaml --config config.yaml --until 10m --max-attempts 99 -o effects \
        --nodes "$nodes:cpu=64,memory=64Gi,nvidia.com/gpu=8" >out 2>&1
    running=$({ pods_with '"op":"bind"'; pods_with '"reason":"Preempted"'; } | sort | uniq -u | tally)
    evicted=$(pods_with '"reason":"Preempted"' | tally)
    check "$source, $1: runs '$running', want '$2'" [ "$running" = "$2" ]
    check "$source, $1: evicts '$evicted', want '$3'" [ "$evicted" = "$3" ]
}

equals() { begin 4; queue a 16; queue b 16; }

for source in ConfigMap Volcano KAI; do
    begin 4; queue a 0 limit=24; job a1 a 0 2 2; job a2 a 1 2 2
    gives 'a gang beyond the limit binds nothing' a1=2 ''

    equals; job old a 0 2 2; job new a 5 2 2; job b b 10 2 2
    gives 'the newer gang is evicted whole' 'b=2 old=2' new=2
    check "$source: the victims learn who reclaimed" grep -qF 'Reclaimed by queue \"b\"' out

    begin 8; queue a 0; queue b 0 weight=3; job a a 0 8 1; job b b 0 8 1
    gives 'weights divide the surplus' 'a=2 b=6' ''

    equals; job a a 0 4 4; job b b 10 1 1
    gives 'a large gang is evicted once' b=1 a=4
    check "$source: and its new pods wait" [ "$(pods_with '"reason":"Unschedulable"' | sort -u | tally)" = 'a=4 b=1' ]

    if [ $source = ConfigMap ]; then
        equals; job a a 0 4 4; job b b 10 2 2
        object v1 Pod 'name: agent-0,
  ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: d, uid: u, controller: true}]' \
            'spec: {priorityClassName: p0, schedulingGroup: {podGroupName: a},
  containers: [{name: c, image: i}]}'
        gives 'a DaemonSet as owner does not protect a gang' b=2 'a=4 agent=1'
    fi

    begin 3; queue a 12; queue b 12; job a a 0 3 1; job b b 10 3 1
    gives 'shares between two pod sizes are stable' 'a=2 b=1' a=1

    equals; job a a 0 4 2; job b b 10 2 2
    gives 'only the surplus is evicted' 'a=2 b=2' a=2

    for mode in Guarantee Share; do
        begin 4 "$mode"
        queue p 16; queue a 8 parent=p; queue b 8 parent=p; queue q 16; queue c 16 parent=q
        job c c 0 4 1; job a a 10 4 1
        gives "a team claims the guarantee of an idle sibling, by $mode" 'a=2 c=2' c=2
    done

    if [ $source != Volcano ]; then
        begin 2; queue a 0 minRuntime=30s; queue b 16; job a a 0 2 2; job b b 4 2 2
        gives 'a minimum runtime delays reclaim' b=2 a=2
        first=$(grep -m 1 -F '"reason":"Preempted"' out)
        check "$source: it ends at 30 s: $first" [ "${first#*\"at\":\"30.}" != "$first" ]
    fi

    if [ $source != KAI ]; then
        begin 4; queue a 0; queue b 8 unlent=8; job a a 0 4 1
        gives 'an unlent guarantee stays free' a=3 ''
    fi

    equals; job a a 0 2 1 10; job b b 0 2 1 90; job more b 10 1 1 90
    gives 'priority gives no right over another team' 'a=2 b=2' ''
done

# The pod of h is a victim of its own, and again with the tree that loses its minimum.
source=ConfigMap ref='workloadRef: {workloadName: w, templateName: t}'
begin 3; queue a 0; queue b 24; job b b 10 3 3
object scheduling.k8s.io/v1alpha3 CompositePodGroup 'name: t, labels: {scheduling.muster/queue: a}' \
    "spec: {schedulingPolicy: {gang: {minGroupCount: 2}}, $ref}"
for group in 'g gang: {minCount: 2}' 'h basic: {}'; do
    object scheduling.k8s.io/v1beta1 PodGroup "name: ${group%% *}" \
        "spec: {schedulingPolicy: {${group#* }}, parentCompositePodGroupName: t, $ref}"
done
for pod in g-1 g-2 h-1; do
    object v1 Pod "name: a-$pod" "spec: {schedulingGroup: {podGroupName: ${pod%-*}},
  containers: [{name: c, image: i, resources: {limits: $(gpus 8)}}]}"
done
gives 'a tree with a basic group is evicted once' b=3 a=3
check 'each victim counts once' grep -q 'preempting 3 victims' out

finish
