#!/bin/sh
# adoption.sh - adopted namespaces and dedicated nodes in the offline commands.
set -eu
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

ADOPT=scheduling.muster/adopt STORED="uid: u, resourceVersion: '1'"
adopted() { object v1 Namespace "name: default, labels: {$ADOPT: 'true'}, ${1-}" ''; }
# installed LABELS [NAMESPACE]
installed() {
    object v1 ConfigMap "name: muster-installation, namespace: ${2-kube-system}" \
        "data: {schedulerNames: muster, adoptNamespaces: 'true', dedicatedNodes: $1}"
}
# torch [MASTER_TEMPLATE]
torch() {
    object kubeflow.org/v1 PyTorchJob 'name: w' \
        "spec: {pytorchReplicaSpecs: {Master: {template: ${1-$pod}}, Worker: {replicas: 3, template: $pod}}}"
}
# node NAME LABELS [TAINTS]
node() {
    object v1 Node "name: $1, labels: {$2}" "spec: {taints: [${3-}]}
status: {allocatable: {cpu: 4, memory: 8Gi, pods: 9}}"
}
taint() { echo "{key: $1, value: $2, effect: ${3-NoSchedule}}"; }
asks() { expect "$1" "$2" "$3" -f in.yaml -o json; }

# ---- adoption ----

{ torch && node n1 ''; } >in.yaml
asks 0 'names the default scheduler' doctor
adopted >>in.yaml
asks 0 '"blocker": 0' doctor
absent 'default scheduler'
{ adopted "$STORED" && torch; } >in.yaml
sim 0 'is not applied; set the Helm value adoptNamespaces' 4 -o yaml
labelled 0 schedulerName muster
{ installed pool=gpu && node n1 'pool: gpu' "$(taint pool gpu)"; } >>in.yaml
sim 0 'schedulerName: muster' 4 -o yaml --record run.jsonl
labelled 4 nodeName n1
absent warning
expect 0 '' simulate --replay run.jsonl

# Templates that differ only in naming muster become one gang.
{ adopted && torch "$(template 'schedulerName: muster,')"; } >in.yaml
sim 3 'pods: 0 bound' 3
sim 0 'pods: 4 bound' 4
node n1 '' >>in.yaml
asks 0 '"blocker": 0' doctor
absent 'not a gang'
{ adopted && torch "$(template 'schedulerName: other,')"; } >in.yaml
sim 3 'differ in schedulerName' 3 -o effects

# A role can stay with kube-scheduler on the other nodes.
{ adopted && installed pool=gpu && node n1 'pool: gpu' "$(taint pool gpu)" &&
    torch "{metadata: {labels: {$ADOPT: 'false'}, annotations: {scheduling.muster/ignore-group: 'true'}},
  spec: {containers: [$container]}}"; } >in.yaml
sim 0 'schedulerName: muster' 1 -o yaml
labelled 3 nodeName n1
{ adopted && installed pool=gpu && node n1 'pool: gpu' "$(taint pool gpu)" && node n2 'pool: cpu' &&
    torch "$(template 'nodeSelector: {pool: cpu},')"; } >in.yaml
sim 0 'pods: 4 bound' 1
asks 0 '"blocker": 0' doctor

# Followers will get the toleration, even if only their leader's template has it written.
tolerant=$(template 'tolerations: [{key: pool, value: gpu}],')
dedicated() { adopted && installed pool=gpu && node n1 'pool: gpu' "$(taint pool gpu)"; }
# mpi WORKER_TEMPLATE LAUNCHER_TEMPLATE
mpi() {
    object kubeflow.org/v2beta1 MPIJob 'name: w' "spec: {launcherCreationPolicy: WaitForWorkersReady,
  mpiReplicaSpecs: {Worker: {replicas: 2, template: $1}, Launcher: {template: $2}}}"
}
# lws LEADER_TEMPLATE WORKER_TEMPLATE
lws() {
    object leaderworkerset.x-k8s.io/v1 LeaderWorkerSet 'name: w' "spec: {startupPolicy: LeaderReady,
  leaderWorkerTemplate: {size: 3, leaderTemplate: $1, workerTemplate: $2}}"
}
{ dedicated && lws "$tolerant" "$pod"; } >in.yaml
sim 0 'pods: 3 bound' 1
{ dedicated && mpi "$tolerant" "$pod"; } >in.yaml
sim 0 'pods: 3 bound' 1

# The workers hold no dedicated node for a late launcher that runs elsewhere.
{ dedicated && node n2 'pool: cpu' && mpi "$pod" "{metadata: {labels: {$ADOPT: 'false'}},
  spec: {nodeSelector: {pool: cpu}, containers: [$container]}}"; } >in.yaml
sim 0 'pods: 3 bound' 1
{ dedicated && node n2 'pool: cpu' && mpi "$pod" "$(template 'nodeSelector: {pool: cpu},')"; } >in.yaml
sim 0 'pods: 3 bound' 1
has 'mpijob/w +0 +gang +2 +3/3'
{ dedicated && node n2 'pool: cpu' && lws "$pod" "$(template 'nodeSelector: {pool: cpu},')"; } >in.yaml
sim 0 'pods: 3 bound' 1
# They still wait for one that muster will get, and that fits nowhere.
{ dedicated && mpi "$pod" "$(template 'nodeSelector: {disk: ssd},')"; } >in.yaml
sim 3 'pods: 0 bound' 1
{ dedicated && node n2 'pool: cpu' && mpi "$(template 'schedulerName: muster,')" \
    "$(template 'schedulerName: muster, nodeSelector: {pool: cpu},')"; } >in.yaml
sim 3 'pods: 0 bound' 1

# A job ran before the label: two of its four pods are kube-scheduler's, and the others start together.
echo '{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
  profiles: [{schedulerName: muster}]}' >config.yaml
# member NAME [SPEC [METADATA]]
member() {
    object v1 Pod "name: $1, ownerReferences: [{apiVersion: kubeflow.org/v1, kind: PyTorchJob,
  name: w, uid: u, controller: true}], ${3-}" "spec: {containers: [$container], ${2-}}"
}
# half_old [OLD_METADATA [NEW_METADATA]]
half_old() {
    adopted && torch | sed "s/name: w}/name: w, $STORED}/"
    member a 'nodeName: node-0' && member b 'nodeName: node-1' "${1-}"
    member c '' "${2-}" && member d '' "${2-}"
}
half_old >in.yaml
for flag in --config=config.yaml --profile=muster; do
    sim 3 'pods: 2 bound, 2 pending' 3 --no-expand "$flag"
    sim 0 'pods: 4 bound' 4 --no-expand "$flag"
done
half_old "$(at delete-at 1s)" "$(at arrive-at 5m)" >in.yaml
sim 3 'pods: 1 bound, 2 pending' 4 --no-expand --config config.yaml --until 19m
# The pods of an earlier job of that name do not lower the minimum.
half_old | sed '/{name: [ab],/{n;s/uid: u/uid: earlier/;}' >in.yaml
sim 3 'pods: 2 bound, 2 pending' 4 --no-expand --config config.yaml --until 14m
# Nor does a worker of the previous revision let a new leader start alone.
# revised NAME WORKER_INDEX REVISION [SPEC]
revised() {
    key=leaderworkerset.sigs.k8s.io
    object v1 Pod "name: $1, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: w, uid: s,
  controller: true}], labels: {$key/name: w, $key/group-index: '0', $key/worker-index: '$2',
  $key/template-revision-hash: $3}" "spec: {containers: [$container], ${4-}}"
}
{ adopted && lws "$pod" "$pod" && revised w-0 0 new && revised w-0-1 1 old 'nodeName: node-0'; } >in.yaml
sim 3 'pods: 1 bound, 1 pending' 2 --no-expand --config config.yaml
sed -i 's/hash: old/hash: new/' in.yaml
sim 0 'pods: 2 bound' 2 --no-expand --config config.yaml

# ---- dedicated nodes ----

lone() { object v1 Pod "name: p, ${1-}" "spec: {schedulerName: muster, priority: 0, containers: [$container]}"; }
{ installed pool=gpu && lone && node n1 ''; } >in.yaml
asks 3 'muster uses only nodes labelled pool=gpu (dedicatedNodes): 0 of 1' explain
node n2 'pool: gpu' "$(taint pool gpu)" >>in.yaml
asks 3 'tolerate pool' explain
{ installed pool=gpu tenant && lone; } >in.yaml
sim 0 'pods: 1 bound' 1
for labels in pool "'=a'" "'a=b  c=d'" 'a=b=c' '{a: b}'; do
    refused 'data.dedicatedNodes: expected node labels' installed "$labels"
done
{ node n1 '' && lone "$STORED" && echo "status: {conditions: [{type: PodScheduled, status: 'False',
  reason: Unschedulable, message: \"1 node(s) didn't match scheduler-enforced node affinity\"}]}"; } >in.yaml
asks 3 'dedicatedNodes or addedAffinity' explain

daemon() { object apps/v1 DaemonSet "name: $1" "spec: {template: $(template "${2-}")}"; }
{ daemon driver 'tolerations: [{key: gpu, operator: Exists}],' && daemon cpu-only &&
    daemon everywhere 'tolerations: [{operator: Exists}],' &&
    daemon elsewhere 'nodeSelector: {os: other}, tolerations: [{key: gpu, operator: Exists}],'; } >daemons.yaml
warns() { expect 0 "$1" preflight -f daemons.yaml -f in.yaml -o json; }
node n1 'scheduler: muster' "$(taint gpu any)" >in.yaml
warns 'the taint scheduler=muster would keep'
node n2 '' "$(taint gpu any), $(taint scheduler muster)" >>in.yaml
warns 'keeps its new pods off 1 node(s)'
has 'DaemonSet default/driver'
for name in cpu-only everywhere elsewhere; do absent "default/$name"; done
node n1 'scheduler: muster' "$(taint scheduler muster PreferNoSchedule)" >in.yaml
warns '"blocker": 0'
absent dedicated-nodes
installed pool=gpu >>in.yaml
warns 'no node is labelled pool=gpu'
has 'the taint pool=gpu would keep'
finish
