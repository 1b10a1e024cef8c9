#!/bin/sh
# inference.sh - gangs that are inferred from the workload that owns a pod.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

GANG=scheduling.muster/gang
role() { echo "{replicas: $1, template: ${2-$pod}}"; }
args() {
    echo "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
  profiles: [{pluginConfig: [{name: GangScheduling, args: {$1}}]}]}" >config.yaml
}
# minimum N OF - with N nodes so many pods start, and with one node less none does
minimum() {
    sim $((3 * ($1 < $2))) "pods: $1 bound" "$1"
    sim 3 'pods: 0 bound' $(($1 - 1))
}
# says TEXT NODES - an effect of the run holds TEXT
says() { sim 3 "$1" "$2" -o effects; }

# ---- minimums ----

# torch [SPEC_FIELDS [METADATA [MASTER_TEMPLATE]]]
torch() {
    object kubeflow.org/v1 PyTorchJob "name: w, ${2-}" \
        "spec: {${1-} pytorchReplicaSpecs: {Master: $(role 1 "${3-$pod}"), worker: $(role 3)}}"
}
torch >in.yaml
minimum 4 4
has '^pytorchjob/w +[0-9-]+ +gang '
sim 3 'pods: 3 bound' 3 --profile upstream
args 'groups: [labels]'
sim 3 'pods: 3 bound' 3 --config config.yaml
torch 'elasticPolicy: {minReplicas: 2, maxReplicas: 3},' >in.yaml
minimum 3 4
torch 'elasticPolicy: {minReplicas: 2},' '' "$(template 'nodeSelector: {pool: none},')" >in.yaml
sim 3 'pods: 0 bound' 4
torch 'runPolicy: {schedulingPolicy: {minAvailable: 2}},' >in.yaml
minimum 2 4
torch 'runPolicy: {schedulingPolicy: {minAvailable: 9}},' >in.yaml
minimum 4 4
object kubeflow.org/v1 TFJob 'name: w' \
    "spec: {enableDynamicWorker: true, tfReplicaSpecs: {PS: $(role 2), Worker: $(role 3)}}" >in.yaml
minimum 3 5
object kubeflow.org/v1 XGBoostJob 'name: w' "spec: {xgbReplicaSpecs: {Master: {template: $pod}, Worker: $(role 2)}}" >in.yaml
minimum 3 3
has '^xgboostjob/w +[0-9-]+ +gang '
sim 3 'pods: 0 bound' 2 --record run.jsonl
expect 0 '' simulate --replay run.jsonl
object kubeflow.org/v1 PaddleJob 'name: w' "spec: {elasticPolicy: {minReplicas: 1}, paddleReplicaSpecs: {Worker: $(role 3)}}" >in.yaml
minimum 3 3
expect 3 'PaddleJob default/w: 3 pods, 3 pending' explain -f in.yaml --nodes 2:cpu=1 paddlejob/w
sim 0 '' 3 -o yaml
labelled 0 training.kubeflow.org/job-role master
mpi() { object kubeflow.org/v2beta1 MPIJob 'name: w' "spec: {$1 mpiReplicaSpecs: {Launcher: $(role 1), Worker: $(role 2)}}"; }
mpi '' >in.yaml
minimum 3 3
mpi 'launcherCreationPolicy: WaitForWorkersReady,' >in.yaml
minimum 3 3
{ torch && torch | sed 's/name: w,/name: x,/'; } >in.yaml
sim 3 'pods: 4 bound, 4 pending' 7
{ torch && torch '' "$(at arrive-at 1m)" | sed 's/replicas: 3/replicas: 2/'; } >in.yaml
sim 0 'pods: 3 bound' 3
object kubeflow.org/v1 JAXJob 'name: w' \
    "spec: {jaxReplicaSpecs: {Worker: $(role 2 "$(template 'schedulingGates: [{name: a.example/b}],')")}}" >in.yaml
expect 0 'scheduling gates hold' doctor -f in.yaml --nodes 2:cpu=1
absent empty-group

# ---- what wins ----

marked() { echo "{metadata: {$1}, spec: {containers: [$container]}}"; }
torch '' "annotations: {$GANG: 'false'}" >in.yaml
sim 3 'pods: 3 bound' 3
torch '' "annotations: {$GANG: 'yes'}" >in.yaml
says "$GANG: expected true or false" 4
torch '' '' "$(marked "annotations: {scheduling.muster/ignore-group: 'true'}")" >in.yaml
sim 3 'pods: 1 bound' 2
sim 0 'pods: 4 bound' 4
LABEL='pod-group.scheduling.sigs.k8s.io'
object kubeflow.org/v1 JAXJob 'name: w' \
    "spec: {jaxReplicaSpecs: {Worker: $(role 4 "$(marked "labels: {$LABEL/name: g, $LABEL/min-available: '2'}")")}}" >in.yaml
minimum 2 4
has '^w-worker-0 +labels:g '
torch '' '' "$(template 'schedulerName: muster,')" >in.yaml
says 'its pod templates differ in schedulerName' 3
sim 3 'pods: 3 bound' 3
torch '' 'annotations: {scheduling.muster/topology-key: rack}' >in.yaml
expect 3 'pods: 0 bound' simulate -f in.yaml --nodes 6:cpu=1,memory=1Gi,label:rack=r/2
expect 0 'pods: 4 bound' simulate -f in.yaml --nodes 8:cpu=1,memory=1Gi,label:rack=r/4

# ---- JobSet and LeaderWorkerSet ----

# job_set METADATA [FIELDS_OF_THE_SECOND_JOB]
job_set() {
    object jobset.x-k8s.io/v1alpha2 JobSet "name: w, $1" "spec: {replicatedJobs: [
  {name: a, template: {spec: {parallelism: 3, completions: 2, template: $pod}}},
  {name: b, replicas: 2, ${2-} template: {spec: {parallelism: 2, template: $pod}}}]}"
}
job_set '' >in.yaml
sim 3 'pods: 5 bound' 5
expect 0 "$GANG: \"true\"" doctor -f in.yaml --nodes 6:cpu=1
args 'gangKinds: [JobSet]'
sim 3 'pods: 0 bound' 5 --config config.yaml
job_set "annotations: {$GANG: 'false'}" >in.yaml
sim 3 'pods: 5 bound' 5 --config config.yaml
args 'gangKinds: [Jobset]'
sim 2 '"Jobset": must be one of PyTorchJob' 5 --config config.yaml
job_set "annotations: {$GANG: 'true'}" >in.yaml
minimum 6 6
expect 0 '' doctor -f in.yaml --nodes 6:cpu=1
absent "$GANG"
job_set "annotations: {$GANG: 'true'}" 'dependsOn: [{name: a, status: Ready}],' >in.yaml
minimum 6 6
job_set "annotations: {$GANG: 'true', $GANG-per-job: 'true'}" 'dependsOn: [{name: a, status: Ready}],' >in.yaml
sim 3 'pods: 2 bound, 4 pending' 5
has '^  jobset/w\+b '
sim 0 'pods: 6 bound' 6

# ---- Job and RayCluster ----

ON="annotations: {$GANG: 'true'}"
once=$(template 'restartPolicy: Never,')
# batch METADATA SPEC_FIELDS
batch() { object batch/v1 Job "name: w, $1" "spec: {$2, template: $once}"; }
batch '' 'parallelism: 4' >in.yaml
sim 3 'pods: 3 bound' 3 --until 1s
has '^job/w +[0-9-]+ +basic '
expect 0 "its metadata.annotations: $GANG: \"true\"" doctor -f in.yaml --nodes 4:cpu=1
args 'gangKinds: [Job]'
sim 3 'pods: 0 bound' 3 --config config.yaml
has '^job/w +[0-9-]+ +gang '
batch "annotations: {$GANG: 'false'}" 'parallelism: 4' >in.yaml
sim 3 'pods: 3 bound' 3 --config config.yaml
job_set "annotations: {$GANG: 'true'}" >in.yaml
sim 0 'pods: 6 bound' 6 --config config.yaml
has '^jobset/w +[0-9-]+ +gang '
absent jobset/w+
batch "$ON" 'parallelism: 4, completions: 9' >in.yaml
minimum 4 4
expect 0 'a gang only because muster infers one' doctor -f in.yaml --nodes 4:cpu=1
absent 'is not a gang'
sim 3 'pods: 0 bound' 3 --feature-gates WorkloadWithJob=false
sim 3 'pods: 0 bound' 3 --feature-gates WorkloadWithJob=true
sim 3 'pods: 3 bound' 3 --profile upstream
# Volcano and KAI group their pods themselves, so the advice names their annotations.
for system in volcano=scheduling.volcano.sh/group-min-member kai-scheduler=kai.scheduler/batch-min-member; do
    named() { batch "$1" 'parallelism: 3' | sed "s/restartPolicy/schedulerName: ${system%=*}, &/" >in.yaml; }
    named ''
    "$MUSTER" doctor -f in.yaml --nodes 3:cpu=1 >out || true
    has "${system#*=}:"
    absent "$GANG"
    named "$ON"
    sim 3 "${system#*=}: \"3\"" 2
    has ' 2/3 +Partial .* not enough free cpu'
    named "annotations: {${system#*=}: '3'}"
    minimum 3 3
    expect 0 '0 warnings' doctor -f in.yaml --nodes 3:cpu=1
done
batch "$ON" 'parallelism: 4, completions: 3' >in.yaml
minimum 3 3
batch "$ON" 'parallelism: 4, scheduling: {schedulingPolicy: {gang: {minCount: 2}}}' >in.yaml
minimum 2 4
batch "annotations: {$GANG: 'true', simulate.muster/run-for: 1m}" 'parallelism: 3, completions: 8' >in.yaml
sim 0 '8 finished' 3
{ batch '' 'parallelism: 4' && batch "annotations: {$GANG: 'true', simulate.muster/arrive-at: 1m}" 'parallelism: 4'; } >in.yaml
object v1 Node "name: late, $(at arrive-at 2m)" "status: {allocatable: {cpu: 3, memory: 9Gi, pods: 9}}" >>in.yaml
expect 3 'pods: 0 bound' simulate -f in.yaml
cron() { object batch/v1 CronJob 'name: w' "spec: {schedule: '@daily', jobTemplate: {metadata: {$1}, spec: {parallelism: 3, template: $once}}}"; }
cron "$ON" >in.yaml
minimum 3 3
cron '' >in.yaml
expect 0 "spec.jobTemplate.metadata.annotations:" doctor -f in.yaml --nodes 3:cpu=1

# ---- topology annotations on native gangs ----

KEY='annotations: {scheduling.muster/topology-key: rack}'
# in_one_rack - four pods do not start in racks of two, but in racks of four
in_one_rack() {
    expect 3 'pods: 0 bound' simulate -f in.yaml --nodes 6:cpu=1,memory=1Gi,label:rack=r/2
    expect 0 'pods: 4 bound' simulate -f in.yaml --nodes 8:cpu=1,memory=1Gi,label:rack=r/4
}
NATIVE='parallelism: 4, scheduling: {schedulingPolicy: {gang: {}}}'
batch "$KEY" "$NATIVE" >in.yaml
in_one_rack
batch '' "$NATIVE" | sed "s,labels: {app: w},$KEY," >in.yaml
in_one_rack
batch "$KEY" 'parallelism: 4, scheduling: {schedulingPolicy: {gang: {}}, schedulingConstraints: {topology: [{key: zone}]}}' >in.yaml
expect 0 'pods: 4 bound' simulate -f in.yaml --nodes 4:cpu=1,memory=1Gi,label:rack=r/2,label:zone=z/4
{ batch "$KEY" "$NATIVE" && batch "$(at arrive-at 1m)" "$NATIVE"; } >in.yaml
expect 0 'virtual time: 1m' simulate -f in.yaml --nodes 6:cpu=1,memory=1Gi,label:rack=r/2
batch 'annotations: {scheduling.muster/topology-preferred: "not a key"}' "$NATIVE" >in.yaml
says 'entry 1 is not a label key' 4
# native GROUP_METADATA POD_METADATA
native() {
    object scheduling.k8s.io/v1beta1 PodGroup "name: g, $1" 'spec: {schedulingPolicy: {gang: {minCount: 4}}}'
    for name in a b c d; do
        object v1 Pod "name: $name, $2" "spec: {schedulingGroup: {podGroupName: g}, containers: [$container]}"
    done
}
native '' "$KEY" >in.yaml
in_one_rack
native "$KEY" '' >in.yaml
in_one_rack
sim 0 'pods: 4 bound' 4 --profile upstream --feature-gates GenericWorkload=true,TopologyAwareWorkloadScheduling=true
object scheduling.k8s.io/v1beta1 Workload "name: w, $KEY" 'spec: {podGroupTemplates: [{name: t, schedulingPolicy: {basic: {}}}]}' >>in.yaml
sim 3 'the scheduler does not read Workloads' 4

# ray FIELDS - a head, 2 x 2 hosts of which 1 x 2 are the least, 1 by maxReplicas, and a suspended group
ray() {
    echo "{$1 headGroupSpec: {template: $pod}, workerGroupSpecs: [
  {groupName: a, replicas: 2, minReplicas: 1, numOfHosts: 2, template: $pod},
  {groupName: b, replicas: 5, maxReplicas: 1, template: $pod},
  {groupName: c, minReplicas: 2, suspend: true, template: $pod}]}"
}
object ray.io/v1 RayCluster 'name: w' "spec: $(ray '')" >in.yaml
sim 3 'pods: 5 bound' 5
expect 0 'only some of its 6 pods' doctor -f in.yaml --nodes 6:cpu=1,memory=8Gi
object ray.io/v1 RayCluster "name: w, $ON" "spec: $(ray '')" >in.yaml
minimum 6 6
object ray.io/v1 RayCluster "name: w, $ON" "spec: $(ray 'enableInTreeAutoscaling: true, autoscalerOptions: {resources: {}},')" >in.yaml
minimum 3 6
object ray.io/v1 RayJob "name: w, $ON" "spec: {submissionMode: HTTPMode, rayClusterSpec: $(ray '')}" >in.yaml
minimum 6 6
asks="labels: {ray.io/gang-scheduling-enabled: 'true'}"
object ray.io/v1 RayJob "name: w, $asks" "spec: {submissionMode: HTTPMode, rayClusterSpec: $(ray '')}" >in.yaml
minimum 6 6
object ray.io/v1 RayCluster "name: w, $asks, annotations: {scheduling.muster/gang: 'false'}" "spec: $(ray '')" >in.yaml
sim 3 'pods: 5 bound' 5
object ray.io/v1 RayService 'name: w' "spec: {rayClusterConfig: $(ray '')}" >in.yaml
args 'gangKinds: [RayCluster]'
sim 3 'pods: 0 bound' 5 --config config.yaml

# ---- pods and owners as a cluster has them ----

# member NAME OWNER_UID [OWNER_NAME [SPEC_FIELDS]]
member() {
    object v1 Pod "name: $1, ownerReferences: [{apiVersion: kubeflow.org/v1, kind: JAXJob, name: ${3-w}, uid: $2, controller: true}]" \
        "spec: {${4-} containers: [$container]}"
}
members() { for name in a b c; do member $name "$@"; done; }
stored() {
    object kubeflow.org/v1 JAXJob "name: w, uid: u, resourceVersion: '1', $1" 'spec: {jaxReplicaSpecs: {Worker: {replicas: 3}}}'
}
{ members u && stored "$(at arrive-at 20s)"; } >in.yaml
sim 3 'pods: 0 bound' 2
says 'waiting up to 30 s for its owner, JAXJob w' 2
sim 0 'virtual time: 20' 3
members u >in.yaml
sim 3 'pods: 0 bound' 2 --until 29s
says 'its owner, JAXJob w, was not found' 2
sim 3 'pods: 2 bound' 2
object internal.muster/v1 APIAvailability 'name: jaxjobs.kubeflow.org' 'status: {phase: Forbidden}' >>in.yaml
sim 3 'pods: 2 bound' 2 --until 1s
says 'muster may not list jaxjobs.kubeflow.org' 2
{ members u && stored '' | sed 's/uid: u,/namespace: other, &/'; } >in.yaml
says 'was not found' 2
{ members newer && stored ''; } >in.yaml
says 'some pods belong to another version of JAXJob w' 2
members u w+x >in.yaml
sim 3 'pods: 2 bound' 2 --until 1s

# job_pods UID - three pods of the Job w; stored_job METADATA [STATUS]; jobs_are STATE
job_pods() { members "$1" | sed 's,kubeflow.org/v1,batch/v1,; s/JAXJob/Job/'; }
stored_job() { object batch/v1 Job "name: w, uid: u, resourceVersion: '1', $1" "spec: {parallelism: 5, completions: 9}
status: {${2-}}"; }
jobs_are() { object internal.muster/v1 APIAvailability 'name: jobs.batch' "status: {phase: $1}"; }
job_pods u >in.yaml
sim 3 'pods: 2 bound' 2 --until 1s
{ jobs_are Available && job_pods u && stored_job "$(at arrive-at 20s)"; } >in.yaml
sim 3 'pods: 0 bound' 2 --until 19s
sim 3 'pods: 2 bound' 2 --until 21s
{ job_pods u && jobs_are Available; } >in.yaml
sim 3 'pods: 0 bound' 2 --until 29s
{ jobs_are Available && job_pods newer && stored_job ''; } >in.yaml
sim 3 'pods: 0 bound' 2 --until 29s
sim 3 'pods: 2 bound' 2
{ jobs_are Forbidden && job_pods u; } >in.yaml
sim 3 'pods: 2 bound' 2 --until 1s
says 'muster may not list jobs.batch' 2
{ jobs_are Forbidden && member a u | sed 's,kubeflow.org/v1,batch/v1,; s/JAXJob/Job/'; } >in.yaml
sim 0 '' 2 -o effects
absent GroupPartlySupported
{ job_pods u && stored_job "$ON" "succeeded: 3, failedIndexes: '0,4-5'"; } >in.yaml
minimum 3 3
{ job_pods u && stored_job "$ON" 'succeeded: 5'; } >in.yaml
sim 3 'pods: 0 bound' 9

# A recording holds what the rule reads, and no container of the owner.
torch 'elasticPolicy: {minReplicas: 2},' >in.yaml
sim 3 'pods: 3 bound' 3 --record run.jsonl
expect 0 '' simulate --replay run.jsonl
grep '"kind":"PyTorchJob","metadata"' run.jsonl >out
has '"minReplicas":2'
absent containers

expect 0 'PyTorchJob default/w' preflight -f in.yaml --to 1.37 --scheduler-name default-scheduler
has 'becomes a gang: 3 pods'
trainjob=$root/examples/operators/trainjob.yaml
expect 0 'TrainJob default/tune' preflight -f "$trainjob" --to 1.37

# A TrainJob passes annotations to its JobSet in a patch.
gpus=3:cpu=96,memory=1Ti,nvidia.com/gpu=8
expect 3 'pods: 0 bound, 4 pending' simulate -f "$trainjob" --nodes "$gpus"
{ cat "$trainjob"; echo "  runtimePatches: [{manager: example.com/me, trainingRuntimeSpec:
    {template: {metadata: {annotations: {scheduling.muster/gang: 'false'}}}}}]"; } >in.yaml
expect 3 'pods: 3 bound, 1 pending' simulate -f in.yaml --nodes "$gpus"
finish
