#!/bin/sh
# operators.sh - the pods, requests and groups of operators' workloads. See also workloads.sh.
set -eu
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

# pods [NODES_SPEC] - simulates in.yaml on large nodes, and prints the objects
pods() { expect 0 'kind: Pod' simulate -f in.yaml --nodes "${1-8:cpu=64,memory=1Ti,example.com/gpu=8}" -o yaml; }
# fits RESOURCES LESS - one node with RESOURCES holds all pods, and one with LESS does not
fits() {
    expect 0 ' 0 pending' simulate -f in.yaml --nodes "1:$1"
    expect 3 'pending' simulate -f in.yaml --nodes "1:$2"
}

# ---- JobSet ----

# job_set NAME METADATA JOB_FIELDS [POD_SPEC_FIELDS [SPEC_FIELDS]]
job_set() {
    object jobset.x-k8s.io/v1alpha2 JobSet "name: $1, $2" \
        "spec: {${5-} replicatedJobs: [{name: a, $3 template: {spec: {template: $(template "${4-}")}}}]}"
}
exclusive='annotations: {alpha.jobset.sigs.k8s.io/exclusive-topology: rack}'
low=$(object scheduling.k8s.io/v1 PriorityClass 'name: low' 'value: -5')
{ job_set a "$exclusive" '' && job_set b "$exclusive" ''; } >in.yaml
expect 3 'pods: 1 bound, 1 pending' simulate -f in.yaml --nodes 2:cpu=1,label:rack=r
{ echo "$low" && job_set a "$exclusive" '' && job_set b "$exclusive" '' 'priorityClassName: low,'; } >in.yaml
pods 2:cpu=1,label:rack=r
labelled 1 jobset.sigs.k8s.io/priority n5
labelled 1 jobset.sigs.k8s.io/priority 0
job_set w "annotations: {alpha.jobset.sigs.k8s.io/exclusive-topology: rack, alpha.jobset.sigs.k8s.io/node-selector: 'true'}" '' >in.yaml
sim 3 'pods: 0 bound' 1
pods 1:cpu=1,label:alpha.jobset.sigs.k8s.io/namespaced-job=default_w-a-0,taint:alpha.jobset.sigs.k8s.io/no-schedule=true:NoSchedule
one="template: {spec: {template: $pod}}"
object jobset.x-k8s.io/v1alpha2 JobSet 'name: w' "spec: {replicatedJobs: [{name: a, groupName: g, replicas: 2, $one},
  {name: b, $one}, {name: c, groupName: g, $one}]}" >in.yaml
pods
# Once as a label, and once as an annotation.
labelled 2 jobset.sigs.k8s.io/group-name default
labelled 6 jobset.sigs.k8s.io/group-replicas 3
labelled 2 jobset.sigs.k8s.io/job-group-index 2
labelled 4 jobset.sigs.k8s.io/job-group-index 0
job_set w '' 'replica: 4,' >in.yaml
sim 0 'spec.replicatedJobs[0].replica"; did you mean "replicas"' 1
claim='{accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}'
disks=$(object storage.k8s.io/v1 StorageClass "name: fast, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}" \
    'provisioner: example.com/disk')
policies="volumeClaimPolicies: [{templates: [{metadata: {name: data}, spec: $claim}]}],"
job_set w '' '' '' "$policies" >in.yaml
sim 0 'pods: 1 bound' 1
job_set w '' 'replicas: 2,' 'initContainers: [{name: i, image: i, volumeMounts: [{name: data, mountPath: /d}]}],' "$policies" >in.yaml
sim 0 'claims are assumed' 2
echo "$disks" >>in.yaml
pods
labelled 2 claimName data-w

# ---- Ray ----

# ray KIND METADATA SPEC
ray() { object ray.io/v1 "$1" "name: w, $2" "spec: {$3}"; }
head="headGroupSpec: {template: $pod}"
cluster="$head, workerGroupSpecs: [{groupName: g, replicas: 3, minReplicas: 1, numOfHosts: 2, template: $pod}]"
volcano='labels: {volcano.sh/queue-name: q}'
ray RayJob '' "submissionMode: SidecarMode, rayClusterSpec: {$head}" >in.yaml
fits cpu=1500m,memory=200Mi cpu=1499m,memory=200Mi
ray RayCluster '' "$cluster" >in.yaml
fits cpu=7,memory=1536Mi cpu=7,memory=1535Mi
ray RayCluster "$volcano" "$cluster" >in.yaml
sim 3 'pods: 0 bound, 7 pending' 6
has '^raycluster/w +[0-9-]+ +gang '
groups
has '"volcano:ray-w-pg"'
sim 3 'pods: 6 bound, 1 pending' 6 --profile upstream
round_trip 7
ray RayCluster "$volcano" "enableInTreeAutoscaling: true, autoscalerOptions: {resources: {}}, $cluster" >in.yaml
sim 3 'pods: 3 bound, 4 pending' 4
ray RayJob "$volcano" "rayClusterSpec: {$cluster}" >in.yaml
sim 0 'pods: 8 bound' 8
has '^rayjob/w +[0-9-]+ +gang '
groups
has '"volcano:ray-w-pg"'
ray RayCluster 'labels: {kai.scheduler/queue: q}' "$cluster" >in.yaml
sim 3 'pods: 0 bound, 7 pending' 2
sim 0 'pods: 7 bound' 7
ray RayCluster 'labels: {kai.scheduler/queue: q}' \
    "headGroupSpec: {template: {metadata: {annotations: {gpu-fraction: '0.5'}}, spec: {containers: [$container]}}}" >in.yaml
sim 3 'gpu-fraction' 1 -o wide
ray RayService '' "rayClusterConfig: {$cluster}" >in.yaml
pods
labelled 6 ray.io/serve true
sim 3 'pods: 6 bound, 1 pending' 6
round_trip 7
expect 0 'RayService default/w: 7 pods, 7 bound' explain -f dump.yaml rayservice/w
ray RayService "labels: {ray.io/gang-scheduling-enabled: 'true'}" "rayClusterConfig: {$cluster}" >in.yaml
sim 3 'pods: 0 bound, 7 pending' 6
ray RayService '' "suspend: true, rayClusterConfig: {$cluster}" >in.yaml
sim 0 'suspended' 1
refused 'spec.rayClusterConfig: Required value' ray RayService '' ''
refused 'spec.submissionMode: Unsupported value' ray RayJob '' "submissionMode: Sidecar, rayClusterSpec: {$head}"
ray RayCluster '' "$head, workerGroupSpecs: [{groupName: g, replica: 3, template: $pod}]" >in.yaml
sim 0 'did you mean "replicas"' 1

# ---- the Training Operator and the MPI Operator ----

tf() { object kubeflow.org/v1 TFJob 'name: w' "spec: {${2-} tfReplicaSpecs: {$1}}"; }
two="{replicas: 2, template: $pod}"
tf "Chief: {template: $pod}, PS: $two, worker: $two, Evaluator: {template: $pod}" >in.yaml
sim 3 'pods: 0 bound, 6 pending' 5
has '^tfjob/w +[0-9-]+ +gang '
has 'warning: .*add schedulerName: muster'
absent 'unknown'
sim 3 'pods: 5 bound, 1 pending' 5 --profile upstream
pods
has 'name: w-ps-1$'
labelled 1 training.kubeflow.org/job-role master
labelled 6 training.kubeflow.org/operator-name tfjob-controller
round_trip 6
tf "Worker: $two, Workers: $two" 'runPolicy: {schedulingPolicy: {minAvailable: 1}},' >in.yaml
sim 3 'pods: 1 bound, 1 pending' 1
has 'did you mean "Worker"'
refused 'both Chief and Master' tf "Chief: $two, Master: $two"
refused 'spec.tfReplicaSpecs: Required value' tf ''
refused 'Worker.replicas: expands to 2000000000 pods' tf "Worker: {replicas: 2000000000, template: $pod}"
object kubeflow.org/v1 JAXJob 'name: w' "spec: {jaxReplicaSpecs: {Worker: $two}}" >in.yaml
pods
labelled 1 training.kubeflow.org/job-role master
expect 3 'JAXJob default/w: 2 pods, 2 pending' explain -f in.yaml --nodes 1:cpu=1 jaxjob/w
object kubeflow.org/v1 PyTorchJob 'name: w' "spec: {pytorchReplicaSpecs: {Master: {template: $pod}, Worker: $two}}" >in.yaml
fits cpu=3,memory=20Mi cpu=3,memory=19Mi
mpi() { object kubeflow.org/v2beta1 MPIJob 'name: w' "spec: {${2-} mpiReplicaSpecs: {Launcher: {template: $pod}, Worker: $1}}"; }
mpi "{template: $pod}" >in.yaml
sim 0 'pods: 1 bound' 2
has 'Worker: replicas is 0'
# The class of the PodGroup lowers the priority of the gang, so a later pod preempts it.
later=$(object v1 Pod "name: later, $(at arrive-at 1m)" "spec: {containers: [$container]}")
{ echo "$low" && echo "$later" && mpi "$two" 'runPolicy: {schedulingPolicy: {}},'; } >in.yaml
sim 3 'pods: 3 bound, 1 pending' 3
{ echo "$low" && echo "$later" && mpi "$two" 'runPolicy: {schedulingPolicy: {priorityClass: low}},'; } >in.yaml
sim 3 'pods: 1 bound, 3 pending' 3
has '^later .*Bound'
# A lost launcher is replaced only when it is gone: after 30 s of grace, not 10 s of backoff.
object kubeflow.org/v2beta1 MPIJob 'name: w' \
    "spec: {mpiReplicaSpecs: {Launcher: {template: {metadata: {$(at delete-at 1m)}, spec: {containers: [$container]}}}}}" >in.yaml
sim 3 '1 pod not created yet' 2 --until 85s
sim 0 'pods: 1 bound' 2 --until 2m

# ---- TrainJob ----

step='metadata: {labels: {trainer.kubeflow.org/trainjob-ancestor-step: trainer}}'
node='spec: {template: {spec: {tolerations: [{key: old, operator: Exists}],
  containers: [{name: node, image: i, resources: {requests: {cpu: 1, memory: 1Gi}}}]}}}'
trainer_job="{name: node, template: {$step, $node}}"
# runtime SPEC_FIELDS [JOBS [KIND [METADATA]]]
runtime() {
    object trainer.kubeflow.org/v1alpha1 "${3-ClusterTrainingRuntime}" "name: r, ${4-}" \
        "spec: {$1 template: {spec: {replicatedJobs: [${2-$trainer_job}]}}}"
}
# train SPEC_FIELDS [REFERENCE_FIELDS]
train() { object trainer.kubeflow.org/v1alpha1 TrainJob 'name: w' "spec: {$1 runtimeRef: {name: r, ${2-}}}"; }
# patch POD_SPEC_FIELDS [JOB]
patch() {
    echo "runtimePatches: [{manager: m, trainingRuntimeSpec: {template: {spec: {replicatedJobs:
  [{name: ${2-node}, template: {spec: {template: {spec: {$1}}}}}]}}}}],"
}
torch='mlPolicy: {numNodes: 2, torch: {}},'
{ train '' && runtime "$torch"; } >in.yaml
sim 0 'w-node-0-1-' 2
absent ignored
sim 3 'pods: 0 bound, 2 pending' 1
round_trip 2
expect 0 'TrainJob default/w: 2 pods, 2 bound' explain -f dump.yaml trainjob/w
{ train 'trainer: {numNodes: 3, resourcesPerNode: {requests: {cpu: 2}, limits: {example.com/gpu: 1}}},' && runtime "$torch"; } >in.yaml
fits cpu=6,memory=3Gi,example.com/gpu=3 cpu=6,memory=2Gi,example.com/gpu=3
sim 3 'pods: 0 bound, 3 pending' 3
{ train "$(patch 'schedulerName: muster, tolerations: [{key: new, operator: Exists}],
  containers: [{name: node, resources: {requests: {memory: 2Gi}}}]')" && runtime "$torch"; } >in.yaml
fits cpu=2,memory=4Gi,taint:new=a:NoSchedule cpu=2,memory=4Gi,taint:old=a:NoSchedule
fits cpu=2,memory=4Gi cpu=2,memory=3Gi
pods
labelled 3 schedulerName muster # the pods and their JobSet
mpi_jobs="{name: launcher, template: {$step, $node}}, {name: node, template: {$node}}"
{ train 'trainer: {numNodes: 3, resourcesPerNode: {requests: {cpu: 2}}},' && runtime 'mlPolicy: {mpi: {}},' "$mpi_jobs"; } >in.yaml
fits cpu=7,memory=4Gi cpu=6,memory=4Gi
sed -i 's/mpi: {}/mpi: {runLauncherAsNode: true}/' in.yaml
fits cpu=6,memory=3Gi cpu=5,memory=3Gi
staged="{name: load, template: {$node}}, {name: node, dependsOn: [{name: load, status: Complete}], template: {$step, $node}}"
{ train '' && runtime "$torch" "$staged"; } >in.yaml
sim 3 '2 pods not created yet' 3
has 'pods: 1 bound'
for system in coscheduling volcano; do
    { train '' && runtime "$torch podGroupPolicy: {$system: {}},"; } >in.yaml
    sim 3 'pods: 0 bound, 2 pending' 1
    has '^trainjob/w +[0-9-]+ +gang '
    groups
    has "\"$system:w\""
    absent owner:
    sim 0 'pods: 2 bound' 2
done
{ train '' && runtime "$torch podGroupPolicy: {coscheduling: {}}," "$staged"; } >in.yaml
sim 3 'also counts pods that wait' 3
has 'pods: 0 bound'
sed -i 's/name: load/name: dataset-initializer/g' in.yaml
sim 3 'pods: 1 bound' 3
absent 'cannot start'
{ train 'trainer: {numNodes: 2, resourcesPerNode: {limits: {cpu: 9}}},' && runtime '' "{name: node, template: {$node}}"; } >in.yaml
sim 0 'spec.trainer.numNodes: has no effect' 1
has 'its resources have no effect'
{ train '' 'kind: TrainingRuntime' && runtime "$torch" && runtime '' "$trainer_job" TrainingRuntime 'namespace: other'; } >in.yaml
sim 2 'TrainingRuntime default/r is not in the input' 1
has 'the input has ClusterTrainingRuntime r, TrainingRuntime other/r$'
runtime 'mlPolicy: {numNodes: 3},' "$trainer_job" TrainingRuntime >>in.yaml
sim 0 'pods: 3 bound' 3
refused 'in.yaml:5:21: error: TrainJob default/w: spec.runtimeRef: ClusterTrainingRuntime r is not in the input; add it' train ''
# with_runtime TEXT SPEC_FIELDS [JOBS] - the TrainJob is an error; its runtime is in another file
with_runtime() {
    train "$2" >in.yaml
    runtime "$torch" "${3-$trainer_job}" >runtime.yaml
    sim 2 "$1" 1 -f runtime.yaml
}
with_runtime 'spec.trainer.numNodes: expands to 2000000000 pods' 'trainer: {numNodes: 2000000000},'
with_runtime 'spec.trainer.resourcesPerNode.limits.cpu: ' 'trainer: {resourcesPerNode: {limits: {cpu: many}}},'
with_runtime "\"nodes\": must name one of the runtime's replicatedJobs" "$(patch '' nodes)"
with_runtime "\"main\": must name one of the runtime's containers" "$(patch 'containers: [{name: main}]')"
with_runtime 'replicas: Invalid value: 4: must be positive and divide' '' "{name: node, replicas: 4, template: {$step, $node}}"
with_runtime 'TrainJob default/w with runtime r (runtime.yaml:2): spec.template.spec.replicatedJobs[0].template.spec.template.spec.hostNetwork: expected' \
    '' "{name: node, template: {spec: {template: $(template 'hostNetwork: 1,')}}}"
has '^in.yaml:5:21: '
# Beside its JobSet, a dumped TrainJob needs no runtime.
stored="uid: u, resourceVersion: '1'"
{
    object trainer.kubeflow.org/v1alpha1 TrainJob "name: w, $stored" 'spec: {runtimeRef: {name: r}}'
    job_set w "$stored, ownerReferences: [{apiVersion: trainer.kubeflow.org/v1alpha1, kind: TrainJob, name: w, uid: u, controller: true}]" ''
} >in.yaml
sim 0 'pods: 1 bound' 1

# ---- Volcano's Job ----

# vcjob SPEC_FIELDS FIELDS_OF_A FIELDS_OF_B [METADATA]
vcjob() {
    object batch.volcano.sh/v1alpha1 Job "name: w, ${4-}" \
        "spec: {$1 tasks: [{name: a, replicas: 1, $2 template: $pod}, {name: b, replicas: 4, $3 template: $pod}]}"
}
vcjob '' '' '' >in.yaml
sim 3 'pods: 0 bound, 5 pending' 4
sim 3 'pods: 4 bound, 1 pending' 4 --profile upstream
pods
has 'name: w-b-3$'
labelled 5 schedulerName volcano
labelled 2 volcano.sh/task-index 3
round_trip 5
object batch/v1 Job 'name: w' "spec: {template: $(template 'restartPolicy: Never,')}" >>in.yaml
expect 0 'Volcano Job default/w: 5 pods' explain -f in.yaml --nodes 6:cpu=1 vcjob/w
expect 0 'Job default/w: 1 pod' explain -f in.yaml --nodes 6:cpu=1 job/w
expect 0 '5 pods, 5 bound' explain -f dump.yaml job.batch.volcano.sh/w
expect 2 'no Job "w"' explain -f dump.yaml job/w
vcjob '' '' 'minAvailable: 2,' "$(at arrive-at 1m), " >in.yaml
sim 3 'pods: 3 bound, 2 pending' 3
has '^w-a-0 .*Bound'
sim 3 'pods: 0 bound' 2
vcjob '' '' 'partitionPolicy: {totalPartitions: 2, partitionSize: 2, minPartitions: 1},' >in.yaml
sim 3 'pods: 3 bound, 2 pending' 4
vcjob 'minAvailable: 2,' 'dependsOn: {name: [b]},' 'minAvailable: 2,' >in.yaml
sim 3 'pods: 2 bound, 3 pending' 2
vcjob 'minAvailable: 2,' 'dependsOn: {name: [b]},' '' >in.yaml
sim 3 '1 pod not created yet' 2
for iteration in 'all 2' 'any 3'; do
    object batch.volcano.sh/v1alpha1 Job 'name: w' "spec: {minAvailable: 1, tasks: [{replicas: 1, template: $pod},
  {name: b, replicas: 2, template: $pod},
  {name: c, replicas: 1, dependsOn: {name: [default0, b], iteration: ${iteration% *}},
   template: {spec: {containers: [{name: c, image: i}]}}}]}" >in.yaml
    sim 3 "pods: ${iteration#* } bound, 1 pending" 2
done
vcjob '' 'dependsOn: {name: [b]},' '' >in.yaml
sim 3 'dependsOn lets only 4 be created before it runs; set minAvailable to 4' 5
{ vcjob 'minAvailable: 1,' '' '' && urgent; } >in.yaml
pods 5:cpu=1
labelled 1 creationTimestamp '.*:01:30Z'
{ vcjob 'minAvailable: 1, policies: [{event: PodEvicted, action: RestartJob}],' '' '' && urgent; } >in.yaml
pods 5:cpu=1
check 'all pods are new' test "$(grep -cE 'creationTimestamp: .*:0(1:30|2:00)Z' out)" = 5
{ vcjob "minAvailable: 1, policies: [{events: ['*'], action: AbortJob}]," '' '' && urgent; } >in.yaml
sim 3 'its policy for PodEvicted ends it' 5
{ vcjob "priorityClassName: low, volumes: [{mountPath: /d, volumeClaim: $claim}]," '' '' && echo "$low" && echo "$disks"; } >in.yaml
pods
labelled 5 claimName w-pvc-0
labelled 5 priority -5
vcjob '' '' '' "$(at delete-at 1m)" >in.yaml
sim 0 'kind: Node' 5 -o yaml
absent 'kind: Pod'
refused 'spec.minAvailable: Invalid value: 6: must not be greater than the replicas of all tasks (5)' vcjob 'minAvailable: 6,' '' ''
refused 'spec.tasks[0].minAvailable: Invalid value: 2' vcjob '' 'minAvailable: 2,' ''
refused 'dependsOn forms a cycle' vcjob '' 'dependsOn: {name: [b]},' 'dependsOn: {name: [a]},'
refused '"x": must name a task' vcjob '' 'dependsOn: {name: [x]},' ''
refused 'partitionSize is 6' vcjob '' '' 'partitionPolicy: {totalPartitions: 2, partitionSize: 3},'
refused 'spec.volumes: Too many: 65' vcjob "volumes: [$(seq -s, -f '{volumeClaimName: c%g}' 65)]," '' ''
refused 'set either volumeClaimName or volumeClaim' vcjob 'volumes: [{mountPath: /d}],' '' ''
refused 'spec.tasks[0].replicas: expands to' object batch.volcano.sh/v1alpha1 Job 'name: w' "spec: {tasks: [{replicas: 2000000000, template: $pod}]}"

# ---- Spark ----

# spark SPEC_FIELDS DRIVER_FIELDS EXECUTOR_FIELDS
spark() { object sparkoperator.k8s.io/v1beta2 SparkApplication 'name: w' "spec: {image: i, $1 driver: {$2}, executor: {$3}}"; }
# memory DRIVER_MIB EXECUTOR_MIB SPEC_FIELDS DRIVER_FIELDS EXECUTOR_FIELDS - each is a request and a limit
memory() {
    spark "$3" "$4" "$5" >in.yaml
    pods
    labelled 2 memory "$1Mi"
    labelled 2 memory "$2Mi"
}
memory 1408 9011 '' '' 'memory: 8g'
memory 896 11468 'type: Python,' 'memory: 512M' 'memory: 8gb'
memory 2148 2560 "memoryOverheadFactor: '0.25'," "memory: '2048', memoryOverhead: 100m" 'memory: 2g'
memory 3456 7680 "type: Python, sparkConf: {spark.driver.memory: 3g, spark.driver.memoryOverheadFactor: '0.1',
  spark.executor.memory: 9g, spark.executor.memoryOverhead: 1g, spark.executor.pyspark.memory: '512',
  spark.memory.offHeap.enabled: 'true', spark.memory.offHeap.size: 2g}," '' 'memory: 4g'
for size in 2560Mi 2560m 2.5GB; do
    spark '' "memoryLimit: $size" '' >in.yaml
    pods
    labelled 1 memory '(2560Mi|2.5Gi)'
done
refused 'spec.driver.memoryLimit: Invalid value: "lots"' spark '' 'memoryLimit: lots' ''
spark "sparkConf: {spark.driver.resource.gpu.amount: '1', spark.driver.resource.gpu.vendor: example.com}," \
    'cores: 4, coreRequest: 500m' "instances: 2, cores: 2, gpu: {name: example.com/gpu, quantity: 1}, sidecars: [$container]" >in.yaml
fits cpu=6500m,memory=8Gi,example.com/gpu=3 cpu=6499m,memory=8Gi,example.com/gpu=3
fits cpu=6500m,memory=8Gi,example.com/gpu=3 cpu=6500m,memory=8Gi,example.com/gpu=2
spark '' '' 'instances: 3' >in.yaml
sim 3 'pods: 2 bound, 2 pending' 2
has '^w-driver .*Bound'
has '^w-.*-exec-3 '
expect 3 '3 pods not created yet' simulate -f in.yaml --nodes 1:cpu=1,memory=1Gi
round_trip 4
expect 0 '4 pods, 4 bound' explain -f dump.yaml sparkapp/w
spark 'dynamicAllocation: {enabled: true, minExecutors: 2, initialExecutors: 3},' '' 'instances: 1' >in.yaml
sim 0 'pods: 4 bound' 4
spark 'mode: client,' '' '' >in.yaml
sim 0 'pods: 1 bound' 4
spark 'batchScheduler: volcano, nodeSelector: {pool: a},' '' "instances: 2, hostNetwork: true,
  template: {spec: {tolerations: [{key: k, operator: Exists}], containers: [{name: c}]}}" >in.yaml
expect 0 'pods: 3 bound' simulate -f in.yaml --nodes 1:cpu=9,memory=9Gi,label:pool=a --nodes 1:cpu=9,memory=9Gi,name=t,label:pool=a,taint:k=v:NoSchedule
expect 3 'the host port 7079/TCP is in use' simulate -f in.yaml --nodes 1:cpu=9,memory=9Gi,label:pool=a
{ spark '' 'priorityClassName: high' '' && urgent; } >in.yaml
sim 0 '-exec-2 ' 2
spark '' "$(at delete-at 1m)" '' >in.yaml
sim 3 'lost its driver more often than restartPolicy allows' 2
spark '' "$(at run-for 1m)" '' >in.yaml
sim 0 'pods: 0 bound, 0 pending' 2
for policy in 'OnFailure, onFailureRetries: 1' Always; do
    spark "restartPolicy: {type: $policy}," "$(at delete-at 1m)" '' >in.yaml
    sim 0 'pods: 2 bound, 0 pending' 2
    has '-exec-2 .*Bound'
done
for size in 4Gi 1.5g lots -1g 99999999999999999999 2000p; do
    refused "SparkApplication default/w: spec.executor.memory: Invalid value: \"$size\": must be a whole number" spark '' '' "memory: '$size'"
done
refused 'spec.sparkConf.spark.executor.instances: Invalid value: "x"' spark 'sparkConf: {spark.executor.instances: x},' '' ''
refused 'spec.memoryOverheadFactor: Invalid value: "10%"' spark 'memoryOverheadFactor: 10%,' '' ''
refused 'spec.driver.coreRequest: Invalid value: "half"' spark '' 'coreRequest: half' ''
refused 'spec.executor.instances: expands to 2000000000 pods' spark '' '' 'instances: 2000000000'
refused 'needs spark.driver.resource.gpu.vendor' spark "sparkConf: {spark.driver.resource.gpu.amount: '1'}," '' ''
refused 'spec.driver: its Pod: spec.tolerations[0]' spark '' 'tolerations: [{operator: Maybe}]' ''

# ---- unknown kinds ----

object example.com/v1 Graph 'name: w' "spec: {parts: {a: {resources: {limits: {gpu: '8'}}}}}" >in.yaml
sim 3 'Graph default/w: not simulated' 1
expect 3 'not simulated' explain -f in.yaml --nodes 1:cpu=1
expect 3 'Graph default/w: not simulated' doctor -f in.yaml
expect 0 '0 blockers' doctor -f in.yaml --no-expand
{
    object example.com/v1 Backup 'name: w' "spec: {claim: $claim}"
    object example.com/v1 NodePool 'name: w' 'spec: {limits: {cpu: 100}}'
} >in.yaml
sim 0 'ignored: 1 Backup, 1 NodePool' 1

finish
