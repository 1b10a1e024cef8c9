#!/bin/sh
# job_sets.sh - JobSets of several Jobs.
set -eu
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

JOBS=jobset.sigs.k8s.io
ON="scheduling.muster/gang: 'true'"
# racks NAME... - each is one node that holds two pods.
racks() {
    for rack; do
        object v1 Node "name: $rack, labels: {rack: $rack}" 'status: {allocatable: {cpu: 2, pods: 99}}'
    done
}
# role NAME REPLICAS [FIELDS [SIZE]]
role() { echo "{name: $1, replicas: $2, ${3-} template: {spec: {parallelism: ${4-2}, completions: ${4-2}, template: $pod}}}"; }
# job_set NAME ANNOTATIONS ROLES [SPEC_FIELDS]
job_set() { object jobset.x-k8s.io/v1alpha2 JobSet "name: $1, annotations: {$2}" "spec: {${4-} replicatedJobs: [$3]}"; }
# task JOB INDEX [ANNOTATIONS [SPEC_FIELDS [ATTEMPT]]]
task() {
    object v1 Pod "name: w-j-$1-$2, annotations: {${3-}},
  labels: {$JOBS/jobset-name: w, $JOBS/replicatedjob-name: j, $JOBS/job-index: '$1', $JOBS/restart-attempt: '${5-0}',
    batch.kubernetes.io/job-completion-index: '$2'},
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: w-j-$1, uid: j, controller: true}]" \
        "spec: {${4-} containers: [$container]}"
}
succeeded() { echo "status: {replicatedJobsStatus: [{name: j, succeeded: $1}]}"; }
run() {
    run_code=$1 run_text=$2
    shift 2
    expect_wide "$run_code" "$run_text" simulate -f in.yaml "$@"
}

# ---- finished Jobs ----

resumed() { racks a && job_set w "$ON" "$(role j 2)" && succeeded "$1"; }
{ resumed 1 && task 1 0 && task 1 1; } >in.yaml
run 0 'pods: 2 bound' --no-expand --record run.jsonl
expect 0 '' simulate --replay run.jsonl
{ resumed 0 && task 1 0 && task 1 1; } >in.yaml
run 3 'pods: 0 bound, 2 pending' --no-expand
# A Job whose pods still exist does not count twice.
{ resumed 1 && task 1 0 && task 0 0 '' 'nodeName: a,' && echo 'status: {phase: Succeeded}'; } >in.yaml
run 3 'pods: 0 bound, 1 pending' --no-expand
# The status is of the attempt before.
{ resumed 1 && task 1 0 '' '' 1 && task 1 1 '' '' 1; } >in.yaml
run 3 'pods: 0 bound, 2 pending' --no-expand

# ---- exclusive topology ----

RACK="alpha.$JOBS/exclusive-topology: rack"
WHOLE="$ON, $RACK"
{ racks a b c && job_set w "$WHOLE" "$(role j 4)"; } >in.yaml
run 3 'pods: 0 bound, 4 pending'
expect 3 'add a new rack with 1 node' explain -f in.yaml
racks d >>in.yaml
run 0 'pods: 8 bound' --record run.jsonl
expect 0 '' simulate --replay run.jsonl
run 0 '' -o yaml
for rack in a b c d; do labelled 2 nodeName $rack; done
object v1 ResourceQuota 'name: q' 'spec: {hard: {requests.cpu: 7}}' >>in.yaml
run 3 'pods: 0 bound, 4 pending'
run 3 'placeholders for the followers exceed ResourceQuota q' -o effects

{ racks a b c && job_set w "$RACK" "$(role j 4)"; } >in.yaml
run 3 'pods: 6 bound, 1 pending'
expect 3 'is a gang per Job' doctor -f in.yaml
has 'scheduling.muster/gang: "true"'
sed -i 's|name: w,|& ownerReferences: [{apiVersion: trainer.kubeflow.org/v1alpha1, kind: TrainJob, name: w, uid: t}],|' in.yaml
run 3 'pods: 0 bound, 4 pending'
{ racks a b c && job_set w "$WHOLE, scheduling.muster/gang-per-job: 'true'" "$(role j 4)"; } >in.yaml
run 3 'pods: 6 bound, 1 pending'
# A topology key applies to each Job.
{ racks a b && job_set w "$WHOLE, scheduling.muster/topology-key: rack" "$(role j 2)"; } >in.yaml
run 0 'pods: 4 bound'

# Two that compete run in turn.
{ racks a b c && for name in w x; do job_set $name "$WHOLE, simulate.muster/run-for: 10m" "$(role j 2)"; done; } >in.yaml
run 3 'pods: 4 bound, 2 pending' --until 9m
run 0 'pods: 0 bound, 0 pending, 8 finished'
# One pod preempts all Jobs, and they return together.
{ racks a b && job_set w "$WHOLE" "$(role j 2)" && urgent; } >in.yaml
run 3 'pods: 1 bound, 2 pending, 4 deleted' --until 110s
run 0 'pods: 4 bound, 0 pending, 1 finished, 4 deleted'

# A coordinator starts with the Jobs, unless they wait for it.
{ racks a b && job_set w "$WHOLE" "$(role c 1 '' 1), $(role j 2)"; } >in.yaml
run 3 'pods: 0 bound, 3 pending'
racks c >>in.yaml
run 0 'pods: 5 bound'
{ racks a b && job_set w "$WHOLE" "$(role c 1 '' 1), $(role j 2 'dependsOn: [{name: c, status: Ready}],')"; } >in.yaml
run 3 'pods: 1 bound, 2 pending'
{ racks a b c && job_set w "$WHOLE" "$(role i 2), $(role j 2)" 'startupPolicy: {startupPolicyOrder: InOrder},'; } >in.yaml
run 3 'pods: 4 bound, 2 pending'
racks d >>in.yaml
run 0 'pods: 8 bound'

# The first leader waits for the second, unless that Job has finished.
pair() { job_set w "$WHOLE${1-}" "$(role j 2)"; }
running() { task "$1" 0 "$RACK${3-}" "nodeName: $2," && task "$1" 1 "$RACK${3-}" "nodeName: $2,"; }
{ racks a b && pair && task 1 0 "$RACK"; } >in.yaml
run 3 'pods: 0 bound, 1 pending' --no-expand
{ racks a b && pair && succeeded 1 && task 1 0 "$RACK"; } >in.yaml
run 0 'pods: 1 bound' --no-expand
{ racks a b && job_set w "$WHOLE" "$(role j 3)" && succeeded 1 && task 1 0 "$RACK" &&
    task 0 0 "$RACK" 'nodeName: a,' && echo 'status: {phase: Succeeded}'; } >in.yaml
run 3 'pods: 0 bound, 1 pending' --no-expand
task 2 0 "$RACK" >>in.yaml
run 0 'pods: 2 bound' --no-expand
# A Job of the previous attempt does not stand in for its successor.
{ racks a b && pair && running 0 a ', simulate.muster/delete-at: 10s' &&
    task 1 0 "$RACK, simulate.muster/arrive-at: 5s" '' 1; } >in.yaml
run 3 'pods: 0 bound, 1 pending' --no-expand
# A Job that restarts alone still needs room for its followers.
{ racks a && racks b | sed 's/cpu: 2/cpu: 1/' && pair && running 0 a && task 1 0 "$RACK"; } >in.yaml
run 3 'pods: 2 bound, 1 pending' --no-expand
# The loss of one Job releases the other.
{ racks a b && pair ', scheduling.muster/release-broken-after: 1m' && running 0 a &&
    running 1 b ', simulate.muster/delete-at: 1m'; } >in.yaml
run 0 'pods: 0 bound, 0 pending, 4 deleted' --no-expand

# A new scheduler keeps the placeholders from a pod that is ahead in the queue. It also reads the
# conditions of a gang per Job, as earlier versions write them.
for before in '' ", scheduling.muster/gang-per-job: 'true'"; do
    { racks a b && pair "$before" && task 0 0 "$RACK" && task 1 0 "$RACK"; } >in.yaml
    object v1 Namespace "name: later, $(at arrive-at 10s)" '' >>in.yaml # The run lasts until both are written.
    "$MUSTER" simulate -f in.yaml --no-expand --until 30s -o yaml 2>out | grep -v gang-per-job >dump.yaml
    {
        cat dump.yaml && urgent | sed 's/^value: 10/&\npreemptionPolicy: Never/; s/arrive-at: 1m/arrive-at: 0s/'
        for job in 0 1; do task $job 1 "$RACK, simulate.muster/arrive-at: 2m"; done
    } >in.yaml
    run 3 'pods: 4 bound, 1 pending' --no-expand
    has '^urgent .* Unschedulable'
done
# Placeholders end with their leader, and at the timeout.
{ racks a b && pair && task 0 0 "$RACK" && task 1 0 "$RACK, simulate.muster/delete-at: 1m"; } >in.yaml
for name in x v z; do object v1 Pod "name: $name, $(at arrive-at 10s)" "spec: {containers: [$container]}"; done >>in.yaml
run 3 'pods: 2 bound, 3 pending' --no-expand --until 50s
run 3 'pods: 3 bound, 1 pending' --no-expand --until 14m
run 0 'pods: 4 bound' --no-expand --until 16m
finish
