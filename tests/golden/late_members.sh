#!/bin/sh
# late_members.sh - placeholders for an MPIJob's launcher, a JobSet's waiting jobs and Spark's executors.
set -eu
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

ON="scheduling.muster/gang: 'true'"
quota() { object v1 ResourceQuota 'name: q' "spec: {hard: {requests.cpu: $1}}"; }
other() { object v1 Pod "name: other, $(at arrive-at 10s)" "spec: {containers: [$container]}"; }
args() {
    echo "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
  profiles: [{pluginConfig: [{name: GangScheduling, args: {$1}}]}]}" >config.yaml
}
# member NAME OWNER [LABELS [ANNOTATIONS]]
member() {
    object v1 Pod "name: $1, labels: {${3-}}, annotations: {${4-}}, ownerReferences: [{$2, name: w, uid: w, controller: true}]" \
        "spec: {containers: [$container]}"
}

# ---- MPIJob ----

# mpi NAME [LAUNCHER_TEMPLATE]
mpi() {
    object kubeflow.org/v2beta1 MPIJob "name: $1, uid: $1" "spec: {launcherCreationPolicy: WaitForWorkersReady,
  mpiReplicaSpecs: {Launcher: {template: ${2-$pod}}, Worker: {replicas: 2, template: $pod}}}"
}
{ mpi w && mpi x && mpi z; } >in.yaml
sim 3 'pods: 6 bound, 2 pending' 6 --record run.jsonl
expect 0 '' simulate --replay run.jsonl
args 'placeholders: Never'
sim 3 'pods: 6 bound, 3 pending' 6 --config config.yaml
{ quota 2 && mpi w; } >in.yaml
sim 3 'pods: 0 bound, 2 pending' 3
{ quota 3 && mpi w; } >in.yaml
sim 0 'pods: 3 bound' 3
# A launcher that cannot share the workers' gang gets no placeholder.
mpi w "{metadata: {annotations: {scheduling.muster/ignore-group: 'true'}}, spec: {containers: [$container]}}" >in.yaml
sim 3 'pods: 2 bound, 1 pending' 2
{ object scheduling.k8s.io/v1 PriorityClass 'name: low' 'value: -1' && mpi w "$(template 'priorityClassName: low,')"; } >in.yaml
sim 3 'pods: 2 bound, 1 pending' 2

workers() { for index in 0 1; do member w-worker-$index 'apiVersion: kubeflow.org/v2beta1, kind: MPIJob'; done; }
{ mpi w && workers && other; } >in.yaml
sim 3 '1 placeholder; launcher on ' 3 --no-expand --until 14m -o effects
sim 0 'pods: 3 bound' 3 --no-expand --until 16m
member w-launcher 'apiVersion: batch/v1, kind: Job' 'training.kubeflow.org/job-name: w, training.kubeflow.org/job-role: launcher' \
    'simulate.muster/arrive-at: 1m, simulate.muster/run-for: 2m' >>in.yaml
sim 3 'pods: 3 bound, 1 pending' 3 --no-expand --until 2m
has '^other .* Unschedulable'
sim 0 'pods: 3 bound, 0 pending, 1 finished' 3 --no-expand --until 4m
sim 0 '' 3 --no-expand -o effects
absent Broken
# A launcher that is lost keeps its room for the next one.
sed -i 's|run-for: 2m|delete-at: 5m|' in.yaml
member w-launcher-2 'apiVersion: batch/v1, kind: Job' 'training.kubeflow.org/job-name: w, training.kubeflow.org/job-role: launcher' \
    'simulate.muster/arrive-at: 6m' >>in.yaml
sim 3 'pods: 3 bound, 1 pending' 3 --no-expand --until 7m
has '^other .* Unschedulable'

# A launcher that has succeeded does not count beside its own placeholder, in place of a worker.
of_w='training.kubeflow.org/operator-name: mpi-operator, training.kubeflow.org/job-name: w'
{
    mpi w "{spec: {containers: [{name: c, image: i}]}}"
    member w-launcher 'apiVersion: batch/v1, kind: Job' "$of_w, training.kubeflow.org/job-role: launcher" |
        sed 's/^spec: {/status: {phase: Succeeded}\n&nodeName: gone, /'
    for index in 0 1; do member w-worker-$index 'apiVersion: kubeflow.org/v2beta1, kind: MPIJob' "$of_w"; done
} >in.yaml
sim 3 'pods: 0 bound, 2 pending' 1 --no-expand --until 1m
sim 0 'pods: 2 bound, 0 pending' 2 --no-expand --until 1m

# ---- JobSet ----

# job NAME PODS [AWAITED_JOB [STATUS [TEMPLATE]]]
job() {
    echo "{name: $1, ${3:+dependsOn: [{name: $3, status: ${4-Ready}\}],} template: {spec: {parallelism: $2, completions: $2, template: ${5-$pod}}}},"
}
# job_set NAME JOBS [SPEC_FIELDS]
job_set() { object jobset.x-k8s.io/v1alpha2 JobSet "name: $1, uid: $1, annotations: {$ON}" "spec: {${3-} replicatedJobs: [$2]}"; }
needs() {
    sim 3 'pods: 0 bound' $(($1 - 1))
    sim 0 "pods: $1 bound, 0 pending" "$1"
}
brief="{metadata: {$(at run-for 1m)}, spec: {containers: [$container]}}"
secret='{spec: {containers: [{name: c, image: i, args: [hunter2], env: [{name: A, value: hunter2}], resources: {requests: {cpu: 1}}}]}}'
for name in w x; do job_set $name "$(job node 1) $(job launcher 1 node Ready "$secret")"; done >in.yaml
sim 3 'pods: 2 bound, 1 pending' 2 --record run.jsonl
has '^jobset/w +0 +gang +2 +2/2 '
expect 0 '' simulate --replay run.jsonl
check 'a recorded JobSet has no credential or image' test "$(grep replicatedJobs run.jsonl | grep -cE 'hunter2|image')" = 0
sim 3 'pods: 2 bound, 2 pending' 2 --profile upstream
job_set w "$(job a 1) $(job b 1 a Ready "$(template 'nodeSelector: {pool: none},')")" >in.yaml
sim 3 'pods: 0 bound' 2 --record run.jsonl
expect 0 '' simulate --replay run.jsonl
job_set w "$(job a 2) $(job b 2 a) $(job c 1 b) $(job d 1 a)" >in.yaml
needs 6
job_set w "$(job a 2) $(job b 1 a)" | sed 's/parallelism/completionMode: NonIndexed, &/' >in.yaml
needs 3
job_set w "$(job a 1) $(job b 3)" 'startupPolicy: {startupPolicyOrder: InOrder},' >in.yaml
needs 4
# Without placeholders, the job that waits still starts whole.
sim 3 'pods: 1 bound, 3 pending' 3 --config config.yaml
quota 3 >>in.yaml
sim 3 'pods: 0 bound, 1 pending' 4
# No room is kept for a job that waits for the end of another.
for first in load dataset-initializer; do
    job_set w "$(job $first 1 '' '' "$brief") $(job node 2 $first Complete) $(job launcher 1 node)" >in.yaml
    sim 3 'pods: 0 bound, 2 pending, 1 finished' 2
    sim 0 'pods: 3 bound, 0 pending, 1 finished' 3
    has '^jobset/w +0 +gang +3 '
done
{ object scheduling.k8s.io/v1 PriorityClass 'name: low' 'value: -1' &&
    job_set w "$(job a 2) $(job b 1 a Ready "$(template 'priorityClassName: low,')")"; } >in.yaml
sim 3 'pods: 2 bound, 1 pending' 2
# Either job may end first and free its room.
for jobs in "$(job a 1 '' '' "$brief") $(job b 2 a)" "$(job a 2) $(job b 1 a Ready "$brief")"; do
    { job_set w "$jobs" && other; } >in.yaml
    sim 0 'pods: 3 bound, 0 pending, 1 finished' 3 --until 2m
    sim 0 '' 3 -o effects
    absent Broken
done
{ job_set w "$(job a 2) $(job b 1 a)" 'failurePolicy: {maxRestarts: 3},' | sed 's/parallelism/backoffLimit: 0, &/g' && urgent; } >in.yaml
sim 3 'pods: 1 bound, 3 pending' 3 --until 110s
sim 0 'pods: 3 bound, 0 pending' 3

# of_job ROLE INDEX ARRIVAL
of_job() {
    member "w-$1-$2" 'apiVersion: batch/v1, kind: Job' "$J/jobset-name: w, $J/jobset-uid: w, $J/replicatedjob-name: $1,
  $J/job-index: '0', batch.kubernetes.io/job-completion-index: '$2'" "simulate.muster/arrive-at: $3"
}
J=jobset.sigs.k8s.io
{ job_set w "$(job a 1) $(job b 2 a)" && of_job a 0 0s && other; } >in.yaml
sim 3 'pods: 1 bound, 1 pending' 3 --no-expand --until 14m
sim 0 'pods: 2 bound' 3 --no-expand --until 16m
{ of_job b 0 1m && of_job b 1 2m; } >>in.yaml
sim 3 'pods: 3 bound, 1 pending' 3 --no-expand --until 3m
has '^other .* Unschedulable'
# Members of two sizes that arrive together each take the room that was kept for them.
small() { sed 's/cpu: 1/cpu: 600m/'; }
{ job_set w "$(job a 1) $(job b 1 a) $(job c 1 a | small)" && of_job a 0 0s && other && of_job b 0 1m && of_job c 0 1m | small; } >in.yaml
sim 3 'pods: 3 bound, 1 pending' 3 --no-expand --until 2m
has '^other .* Unschedulable'

# ---- SparkApplication ----

# spark NAME ANNOTATIONS [PROPERTIES]
spark() {
    object sparkoperator.k8s.io/v1beta2 SparkApplication "name: $1, uid: $1, annotations: {$2}" \
        "spec: {type: Scala, mode: cluster, image: i, sparkVersion: 3.5.0, driver: {}, executor: {instances: 2}, sparkConf: {${3-}}}"
}
for name in w x z; do spark $name ''; done >in.yaml
sim 3 'pods: 3 bound, 6 pending' 3
args 'gangKinds: [SparkApplication]'
sim 3 'pods: 3 bound, 2 pending' 3 --config config.yaml
for name in w x z; do spark $name "$ON" 'spark.hadoop.fs.s3a.secret.key: hunter2'; done >in.yaml
sim 3 'pods: 3 bound, 2 pending' 3 --record run.jsonl
has '^sparkapplication/x +0 +gang +3 '
expect 0 '' simulate --replay run.jsonl
check 'no credential is recorded' test "$(grep -c hunter2 run.jsonl)" = 0
object v1 ConfigMap 'name: muster-queues, namespace: kube-system' \
    'data: {queues.yaml: "[{name: red, namespaces: [default], limit: {cpu: 4}}]"}' >>in.yaml
sim 3 'pods: 3 bound, 2 pending' 9
{ quota 2 && spark w "$ON"; } >in.yaml
sim 3 'pods: 0 bound, 1 pending' 3
for property in 'spark.executor.memory: 8g' 'spark.kubernetes.executor.node.selector.pool: none'; do
    spark w "$ON" "$property" >in.yaml
    sim 3 'pods: 0 bound, 1 pending' 3
done

driver() { member w-driver 'apiVersion: sparkoperator.k8s.io/v1beta2, kind: SparkApplication'; }
executor() {
    member "w-exec-$1" 'apiVersion: v1, kind: Pod' 'sparkoperator.k8s.io/app-name: w, spark-role: executor' "simulate.muster/arrive-at: $2"
}
{ spark w "$ON" && driver && other && executor 1 1m && executor 2 '2m, simulate.muster/delete-at: 4m'; } >in.yaml
sim 3 'pods: 3 bound, 1 pending' 3 --no-expand --until 3m
has '^other .* Unschedulable'
# Once it has started, it may shrink, and a preemptor takes only one pod.
sim 0 'pods: 3 bound, 0 pending, 1 deleted' 3 --no-expand --until 5m
{ spark w "$ON" && driver && executor 1 5s && executor 2 5s && urgent; } >in.yaml
sim 0 'pods: 2 bound, 0 pending, 1 finished, 1 deleted' 3 --no-expand
{ spark w "$ON" 'spark.executor.memory: much' && driver; } >in.yaml
sim 0 'not scheduled as a gang: its spec is too large, or invalid' 1 --no-expand -o effects
# No pod waits if the ClusterRole lacks the kind, nor in an application that is no gang.
api() { object internal.muster/v1 APIAvailability 'name: sparkapplications.sparkoperator.k8s.io' "status: {phase: $1}"; }
{ api Forbidden && driver && executor 1 1s; } >in.yaml
sim 0 'pods: 2 bound' 3 --no-expand --until 2s
{ api Available && spark w '' && driver && executor 1 1s; } >in.yaml
sim 0 'pods: 2 bound' 3 --no-expand --until 2s
{ api Available && driver; } >in.yaml
sim 3 'pods: 0 bound' 3 --no-expand --until 2s
finish
