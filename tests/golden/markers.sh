#!/bin/sh
# markers.sh - a scheduling label or annotation that has no effect gets a warning; one in place gets none.
set -eu
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"
M=scheduling.muster GANG=pod-group.scheduling.sigs.k8s.io KUEUE=kueue.x-k8s.io
two="labels: {$GANG/name: g, $GANG/min-available: '2'}"
gang="$M/gang: 'true'"

object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {name: w, %s}, %s}\n' "$@"; }
# template [METADATA] [SCHEDULER]
template() {
    echo "{metadata: {${1-}}, spec: {schedulerName: ${2-muster}, restartPolicy: Never, containers: [{name: c, image: i}]}}"
}
job() { object batch/v1 Job "$1" "spec: {parallelism: 2, template: $(template "$2" "${3-muster}")}" >in.yaml; }
lws() {
    object leaderworkerset.x-k8s.io/v1 LeaderWorkerSet '' \
        "spec: {replicas: 2, leaderWorkerTemplate: {size: 2, workerTemplate: $(template "$1" | sed s/Never/Always/)}}" >in.yaml
}
finds() {
    expect 0 "$1" doctor -f in.yaml -o json
    check 'as a marker' grep -qF '"check": "marker"' out
}
warns() {
    finds "$1"
    expect 0 "$1" simulate -f in.yaml --nodes 2:cpu=1
}
quiet() {
    expect 0 findings doctor -f in.yaml -o json
    absent '"marker"'
}

# ---- misspelt ----

job "annotations: {$gang}" "annotations: {$M/topology-kye: rack}"
warns "did you mean $M/topology-key?"
job "annotations: {muster.io/gang: 'true'}" ''
warns "did you mean $M/gang?"
job "annotations: {$M/colour: red}" ''
warns "the annotation $M/colour is unknown"
job '' "labels: {$GANG/min-member: '2'}"
warns 'the two labels end in name and min-available'
job "labels: {$KUEUE/queuename: q}" ''
warns "did you mean $KUEUE/queue-name?"
job '' '' muter
warns 'did you mean muster?'
object scheduling.k8s.io/v1beta1 PodGroup "annotations: {$M/topologykey: rack}" 'spec: {schedulingPolicy: {basic: {}}}' >in.yaml
warns "did you mean $M/topology-key?"

job '' '' kay-scheduler
warns 'did you mean kai-scheduler?'
job '' '' hami-scheduler
quiet

# ---- misplaced ----

job "$two" ''
warns "the label $GANG/name is ignored here"
job "$two" "$two"
quiet
job '' "annotations: {$GANG/name: g}"
warns 'move it to the labels'
job "labels: {$gang}" ''
warns 'move it to the annotations'
job '' "annotations: {$gang}"
warns 'move it to the metadata of the Job'
job '' "labels: {$KUEUE/queue-name: q}"
warns 'is ignored in a template'
job "labels: {$KUEUE/queue-name: q}, annotations: {$gang, $M/topology-preferred: rack}" ''
quiet
object apps/v1 Deployment "annotations: {$gang}" \
    "spec: {selector: {matchLabels: {a: b}}, template: $(template 'labels: {a: b}' | sed s/Never/Always/)}" >in.yaml
warns 'is ignored on a Deployment'

# ---- not honoured ----

job '' "annotations: {$M/topology-key: rack}"
warns 'since the pods are not a gang'
job "labels: {$KUEUE/queue-name: q}" "annotations: {$KUEUE/podset-required-topology: rack}"
warns "the annotation $KUEUE/podset-required-topology is not simulated"
job '' "annotations: {gpu-fraction: '0.5'}"
warns 'GPU sharing needs kai-scheduler'
job '' "labels: {$GANG/min-available: '2'}"
warns "is ignored without a gang's name"
lws "$two"
warns 'its 2 replicas share one gang name'
lws "$two, annotations: {$M/match-label-keys: leaderworkerset.sigs.k8s.io/group-index}"
quiet

# ---- a gang that names the default scheduler ----

job '' "$two" default-scheduler
finds 'add schedulerName: muster'
expect 0 'pods: 2 bound' simulate -f in.yaml --nodes 1:cpu=1
expect 0 'add schedulerName: muster' simulate -f in.yaml --nodes 1:cpu=1
torch() { object kubeflow.org/v1 PyTorchJob '' "spec: {pytorchReplicaSpecs: {Worker: {replicas: 2, template: $(template '' "$1")}}}" >in.yaml; }
torch default-scheduler
finds 'is a gang only because muster infers one'
torch muster
quiet
# A RayJob's submitter is no member of its gang.
ray_job() {
    object ray.io/v1 RayJob "annotations: {scheduling.muster/gang: 'true'}" "spec: {$2 rayClusterSpec: {headGroupSpec: {template: $(template '' "$1")},
      workerGroupSpecs: [{groupName: g, replicas: 1, template: $(template '' "$1")}]}}" >in.yaml
}
ray_job muster ''
quiet
ray_job default-scheduler "submitterPodTemplate: $(template '' muster),"
finds 'is a gang only because muster infers one'

# The pods of a cluster share one finding.
for name in a b; do
    printf -- '---\n{apiVersion: v1, kind: Pod, spec: {containers: [{name: c, image: i}]}, metadata: {name: %s, uid: %s,
        resourceVersion: "1", annotations: {%s/topology-kye: rack},
        ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: j, controller: true}]}}\n' $name $name $M
done >in.yaml
finds topology-kye
check 'once' [ "$(grep -c topology-kye out)" -eq 1 ]

# Operators copy markers to the objects that they make.
made_by() {
    echo "uid: w, resourceVersion: '1', ownerReferences: [{apiVersion: $1, kind: $2, name: o, uid: o, controller: true}]"
}
object apps/v1 StatefulSet "$(made_by leaderworkerset.x-k8s.io/v1 LeaderWorkerSet)" "spec: {selector: {matchLabels: {a: b}},
    template: $(template 'labels: {a: b}, annotations: {leaderworkerset.sigs.k8s.io/exclusive-topology: rack}' | sed s/Never/Always/)}" >in.yaml
quiet
job "$(made_by jobset.x-k8s.io/v1alpha2 JobSet)" "annotations: {$M/topology-key: rack}"
quiet
object scheduling.volcano.sh/v1beta1 PodGroup "$(made_by kubeflow.org/v1 PyTorchJob), annotations: {$gang}" \
    'spec: {minMember: 1}, status: {phase: Inqueue}' >in.yaml
quiet

finish
