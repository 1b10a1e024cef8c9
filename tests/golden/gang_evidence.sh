#!/bin/sh
# gang_evidence.sh - jobs that are gangs because their manifests show that the pods need each other.
# shellcheck disable=SC2016 # The variables are those of the containers.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

GANG=scheduling.muster/gang
EXCLUSIVE='alpha.jobset.sigs.k8s.io/exclusive-topology: rack'
TPU=cloud.google.com/gke-tpu-topology
NODE="cpu=1,memory=8Gi,nvidia.com/gpu=4,rdma/ib=4,label:rack=r/2,label:$TPU=4x4"
args() {
    echo "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
  profiles: [{pluginConfig: [{name: GangScheduling, args: {$1}}]}]}" >config.yaml
}
# worker CONTAINER_FIELDS [POD_FIELDS]
worker() { echo "{spec: {${2-} restartPolicy: Never, containers: [{name: c, image: i, resources: {limits: {cpu: 1, nvidia.com/gpu: 3}}, $1}]}}"; }
indexed() { echo "{parallelism: $1, completions: $1, completionMode: Indexed, template: $2}"; }
# Each of these has four pods, and takes TEMPLATE [ANNOTATIONS [SPEC_FIELDS]].
job() { object batch/v1 Job "name: w, annotations: {${2-}}" "spec: $(indexed 4 "$1")" >in.yaml; }
job_set() {
    object jobset.x-k8s.io/v1alpha2 JobSet "name: w, annotations: {${2-}}" \
        "spec: {${3-} replicatedJobs: [{name: a, replicas: 2, template: {spec: $(indexed 2 "$1")}}]}" >in.yaml
}
elastic() {
    object kubeflow.org/v1 PyTorchJob "name: w, annotations: {${2-}}" \
        "spec: {${3-} elasticPolicy: {minReplicas: 1}, pytorchReplicaSpecs: {Worker: {replicas: 4, template: $1}}}" >in.yaml
}
host() { worker "env: [{name: A, value: 'hunter2@$1'}]" "${2-}"; }
launch() { worker "command: [$1], env: [{name: ALL, value: '4'}, {name: SOME, value: '1:4'}]"; }
# binds PODS NODES [FLAG...]
binds() {
    pods=$1 nodes=$2
    shift 2
    expect $((3 * (pods < 4))) "pods: $pods bound" simulate -f in.yaml --nodes "$nodes:$NODE" "$@"
}
# whole VERDICT - it is a gang, and its recording has the verdict, which the manual lists
whole() {
    binds 4 4
    binds 0 3 --record run.jsonl
    reason=$(sed -n 's/.*start together because //p' out)
    check "the manual has $1: $reason" grep -qF "| \`${1%=*}\` | $reason |" "$root/docs/gangs.md"
    expect 0 '' simulate --replay run.jsonl
    grep gang-evidence run.jsonl >out || true
    has "gang-evidence\":\"$1\""
    absent hunter2
}

# ---- the table ----

for name in w-a-0-0.w w-a-1-1.w.default.svc:80 '$(SET)-a-0-0.$(SET)'; do
    job_set "$(host "$name")" && whole peer-host
done
for name in w w-a-0-0 w-a-0-0.log w-a-0-0.www ww-a-0-0.w w-b-0-0.w w-a-0.w 'w-a-$(JOB)-0.w' -0-0.w .0.; do
    job_set "$(host "$name")" && binds 3 3
done
job_set "$(host w-a-0-0.net)" '' 'network: {subdomain: net},' && whole peer-host
job "$(worker 'args: [--leader=w-0.net]' 'subdomain: net,')" && whole peer-host
job "$(host queue-0.net 'subdomain: net,')" && binds 3 3
job "$(host w-0.net)" && binds 3 3
job_set "$(worker '')" '' 'coordinator: {replicatedJob: a},' && whole coordinator
job_set "$(worker '')" "$EXCLUSIVE" && whole exclusive-topology
job "$(worker '' "nodeSelector: {$TPU: 4x4},")" && whole tpu-slice
sed -i s/4x4/1x3/ in.yaml
expect 3 'pods: 3 bound' simulate -f in.yaml --nodes "3:${NODE%4x4}1x3"
for words in --nnodes=4 "--nnodes, '4'" "'run --nnodes 4:4 x'" "'--nnodes=\"\${ALL}\"'" '--nnodes=$(ALL)'; do
    job "$(launch "$words")" && whole node-count
    elastic "$(launch "$words")" && whole node-count=4
done
for words in --nnodes=1:4 '--nnodes=$SOME' '--nnodes=$UNSET' --nnodes --nnodes4 --nnodes=99999999999999999999 '--nnodes=4, --nnodes=1'; do
    job "$(launch "$words")" && binds 3 3
    elastic "$(launch "$words")" && binds 3 3
done
elastic "$(launch --nnodes=3)" && binds 3 3 && binds 0 2
elastic "$(launch --nnodes=9)" && binds 4 4

job "$(launch "--num_machines, '4'")" && whole machine-count
job "$(worker "env: [{name: PET_NNODES, value: '4'}]")" && whole node-variable
job "$(launch "'--nnodes=\${UNSET:-4}'")" && whole node-count
job "$(launch "'echo \"# 1\" \$#; run --nnodes=4'")" && whole node-count
job "$(launch '"run # --nnodes=4 w-0.net\nrun"' | sed 's/restartPolicy/subdomain: net, &/')" && binds 3 3

# A count is compared with the pods of its own replicated job, and a range with all.
beside() {
    object jobset.x-k8s.io/v1alpha2 JobSet 'name: w' "spec: {replicatedJobs: [{name: a, template: {spec: $(indexed 3 "$1")}},
  {name: b, template: {spec: $(indexed 1 "$2")}}]}" >in.yaml
}
beside "$(launch --nnodes=3)" "$(launch --nnodes=1)" && whole node-count
beside "$(launch --nnodes=3:4)" "$(launch --nnodes=3:4)" && binds 3 3

# ---- size ----

large() { sed -i 's/gpu: 3/gpu: 4/g' in.yaml; }
ray() {
    object ray.io/v1 RayCluster "name: w, annotations: {${2-}}" "spec: {${1-} headGroupSpec: {template: $(worker '')},
  workerGroupSpecs: [{groupName: g, replicas: 3, minReplicas: 0, template: $(worker '')}]}" >in.yaml
}
job_set "$(worker '')" && large && whole size
ray && binds 3 3 && large && whole size
expect 0 'four or more accelerators' preflight -f in.yaml --to 1.37 --scheduler-name default-scheduler -o json
ray 'enableInTreeAutoscaling: true,' && large && binds 3 3
ray '' "$GANG: 'false'" && large && binds 3 3
job "$(worker '')" && large && binds 3 3
job_set "$(worker '')" && large && sed -i 's/completions: 2/completions: 9/' in.yaml && binds 3 3
beside "$(worker '')" "$(worker '' | sed 's/gpu: 3/gpu: 4/')" && binds 3 3

# ---- jobs that work in part ----

for words in "'--nnodes=\${MIN:-2}:\${MAX:-4}'" "'N=2:4; run --nnodes=\$N'" "'ALL=\"\$A:\$B\"; run --nnodes \$ALL'" \
    --num_elastic_slices=1; do
    job_set "$(launch "$words")" '' 'coordinator: {replicatedJob: a},' && large && binds 3 3
done
job_set "$(worker "env: [{name: PET_NNODES, value: '2:4'}]")" '' 'coordinator: {replicatedJob: a},' && binds 3 3
job_set "$(launch --num_elastic_slices=1)" "$EXCLUSIVE" && binds 2 3
job_set "$(launch --num_elastic_slices=0)" "$EXCLUSIVE" && binds 0 3

peers=$(host w-a-0-0.w)
for edit in 's|nvidia.com/gpu: 3||' 's|gpu: 3|gpu: 0|' 's|nvidia.com/gpu|rdma/ib|' 's/completions: 2/completions: 9/' \
    's/env:/args: [--nnodes=2:4], &/' 's/env:/args: [--nnodes=$MIN:$MAX], &/'; do
    job_set "$peers" && sed -i "$edit" in.yaml && binds 3 3
done
job_set "$(host w-queue-0-0.w)"
sed -i "s|replicatedJobs: \[|&{name: queue, template: {spec: {template: $pod}}}, |" in.yaml
binds 3 3

# ---- what wins ----

args 'gangEvidence: false'
job_set "$peers" "$GANG: 'false'" && binds 3 3
job_set "$peers" "$GANG: 'true'" && binds 0 3 --config config.yaml
job_set "$peers" "$EXCLUSIVE, $GANG-per-job: 'true'" && binds 2 3
job_set "$peers" "$EXCLUSIVE" && binds 2 3 --config config.yaml
four=$(launch --nnodes=4)
elastic "$four" "$GANG: 'true'" && binds 0 3 && binds 3 3 --config config.yaml
elastic "$four" "$GANG: 'false'" && binds 3 3
elastic "$four" '' 'runPolicy: {schedulingPolicy: {minAvailable: 2}},' && binds 3 3
job_set "$peers" && binds 3 3 --profile upstream && binds 3 3 --config config.yaml
expect 0 'is not a gang' doctor -f in.yaml --nodes "4:$NODE" --config config.yaml

# ---- reports ----

BECAUSE='because it names one of its own pods as a host'
expect 0 "$BECAUSE" preflight -f in.yaml --to 1.37 --scheduler-name default-scheduler -o json
absent hunter2
expect 3 "$BECAUSE" explain -f in.yaml --nodes "3:$NODE"
absent hunter2
expect 3 "$BECAUSE" simulate -f in.yaml --nodes "3:$NODE" -o effects
check 'there is one Event' test "$(grep GangInferred out | grep -c Normal)" = 1
absent hunter2
expect 0 '' doctor -f in.yaml --nodes "4:$NODE"
absent 'is not a gang'

# ---- a job that already runs in part ----

# start NODES - dump.yaml gets the cluster that a scheduler without evidence leaves
start() {
    args 'gangEvidence: false'
    "$MUSTER" simulate -f in.yaml --nodes "$1:$NODE" --config config.yaml -o yaml >dump.yaml 2>out || true
    args 'releaseBrokenAfter: 1m'
}
add_nodes() {
    for name; do
        object v1 Node "name: $name, labels: {rack: new}, $(at arrive-at 10m)" \
            'status: {allocatable: {cpu: 1, memory: 8Gi, pods: 9, nvidia.com/gpu: 4}}' >>dump.yaml
    done
}
resumes() { expect_wide "$1" "$2" simulate -f in.yaml -f dump.yaml --config config.yaml --until 1h; }
for kind in job job_set elastic; do
    "$kind" "$four" && start 2 && add_nodes p
    resumes 3 'pods: 3 bound, 1 pending'
    absent 'start together'
    add_nodes q
    resumes 0 'pods: 4 bound'
    has '/w +12 +gang +4 '
done
job_set "$peers" "$EXCLUSIVE" && sed -i 's/replicas: 2/replicas: 3/' in.yaml && start 2
resumes 3 'pods: 2 bound'
add_nodes p
resumes 3 'pods: 2 bound'
add_nodes q
resumes 3 'pods: 4 bound'

ray && large && start 2 && add_nodes p
resumes 3 'pods: 3 bound, 1 pending'

# A job whose running pods are all gone is a gang again.
job "$four" && start 2
sed -i 's|^    name: node-.*|&\n    annotations: {simulate.muster/delete-at: 5m}|' dump.yaml
add_nodes p q r
resumes 3 'pods: 0 bound'
add_nodes s
resumes 0 'pods: 4 bound'

# A gang that has started whole stays one when it loses a node.
job_set "$peers"
: >dump.yaml
add_nodes p q r s
sed -i '/name: s,/s|annotations: {|&simulate.muster/delete-at: 20m, |' dump.yaml
resumes 3 'pods: 0 bound'

# ---- a launcher that waits ----

object jobset.x-k8s.io/v1alpha2 JobSet 'name: w' "spec: {replicatedJobs: [{name: a, template: {spec: $(indexed 3 "$peers")}},
  {name: launcher, dependsOn: [{name: a, status: Ready}], template: {spec: $(indexed 1 "$peers")}}]}" >in.yaml
whole peer-host
start 2 && add_nodes p
resumes 3 'pods: 3 bound, 1 pending'
add_nodes q
resumes 0 'pods: 4 bound'
has '/w +12 +gang +4 '

# ---- a new leader ----

# member NAME ROLE POD_FIELDS [CONDITION]
member() {
    object v1 Pod "name: $1, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: $2, uid: $2, controller: true}],
  labels: {$J/jobset-name: w, $J/jobset-uid: w, $J/replicatedjob-name: $2, $J/job-index: '0'}" \
        "spec: {$3 containers: [$container]}
status: {conditions: [${4:+{type: scheduling.muster/$4, status: 'True'\}}]}"
}
J=jobset.sigs.k8s.io
sed -i 's/name: w/&, uid: w/' in.yaml
for row in Restarting=1 Placeholders=1 Healthy=1 Reserved=2; do
    { member a0 a 'nodeName: node-0,' "${row%=*}" && member a1 a '' && member a2 a '' && member l launcher ''; } >dump.yaml
    binds "${row#*=}" 2 -f dump.yaml --no-expand --until 10s
done

# It keeps the restart hold of a gang that has no health condition yet.
job "$four"
: >dump.yaml
add_nodes p q r s
sed -i '/name: s,/s|annotations: {|&simulate.muster/delete-at: 20m, |' dump.yaml
"$MUSTER" simulate -f in.yaml -f dump.yaml --until 1205s -o yaml >state.yaml 2>out || true
check 'the hold is stored' grep -q muster/Restarting state.yaml
sed -i 's|muster/Healthy|muster/Other|' state.yaml
expect 3 'start together' simulate -f in.yaml -f state.yaml --until 10s
expect 3 '' simulate -f in.yaml -f state.yaml --until 10s -o effects
has 'capacity for 1 lost pod is held'

finish
