#!/bin/sh
# jobs.sh - commands name jobs instead of generated groups, and equal pods share one entry.
set -eu
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

# object APIVERSION KIND METADATA BODY
object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@"; }
owned() { echo "ownerReferences: [{apiVersion: $1, kind: $2, name: $3, uid: u-$3, controller: true}]"; }
has() { check "prints $1" grep -qE -- "$1" out; }
lines() { check "prints $2 lines with $1" [ "$(grep -cE -- "$1" out)" -eq "$2" ]; }
no_generated_name() { lines 'pgt-|owner:|volcano:|podgroup-[0-9a-f]' 0; }
# run CODE TEXT COMMAND... - on in.yaml and one node with two CPUs
run() { expect "$@" -f in.yaml --nodes 1:cpu=2; }
container='containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]'
template="template: {spec: {restartPolicy: Never, $container}}"
gang="annotations: {scheduling.muster/gang: 'true'}"
native='scheduling: {schedulingPolicy: {gang: {}}}'

# named JOB - in.yaml has one pending gang, which every command calls JOB
named() {
    for command in simulate 'simulate -o wide --explain' explain 'explain --preemption' "explain $1" \
        doctor "doctor $1" status 'status -o wide'; do
        # shellcheck disable=SC2086
        run 3 "$1" $command
        no_generated_name
    done
    run 0 "$1" top groups
    no_generated_name
    run 3 "\"job\":\"$1\"" explain -o json
    run 3 "\"job\": \"$1\"" status -o json
    run 3 "\"job\": \"$1\"" doctor -o json
    run 0 "\"job\": \"$1\"" top groups -o json
}

# ---- top ----

{
    object batch/v1 Job "name: w, uid: u-w, $gang" "spec: {parallelism: 2, $template}"
    object scheduling.k8s.io/v1beta1 PodGroup "name: w-pgt-0, $(owned batch/v1 Job w)" 'spec: {schedulingPolicy: {basic: {}}}'
    for i in 0 1; do
        object v1 Pod "name: w-$i, $(owned batch/v1 Job w)" "spec: {schedulingGroup: {podGroupName: w-pgt-0}, $container}"
    done
    object v1 Node 'name: big' 'status: {allocatable: {cpu: "4", pods: "10"}}'
    for ns in default other; do object v1 Pod "name: lone, namespace: $ns" "spec: {nodeName: big, $container}"; done
} >in.yaml
expect 0 job/w top groups -f in.yaml
lines '^default' 1
expect 0 NAMESPACE top namespaces -f in.yaml
has '^default +1 +1/3 +10% +1/3 +25%'
has '^other +1 +1/1 +10% +1/1 +25%'
expect 0 '"namespaces"' top namespaces -f in.yaml -n other -o json
lines '"name"' 1

# ---- simulated workloads ----

object batch/v1 Job 'name: w' "spec: {parallelism: 3, $native, $template}" >in.yaml
named job/w
run 3 '-w-pgt-0-' explain -o json
object batch/v1 CronJob 'name: w' \
    "spec: {schedule: '* * * * *', jobTemplate: {metadata: {$gang}, spec: {parallelism: 3, $template}}}" >in.yaml
named cronjob/w
object ray.io/v1 RayJob 'name: w, labels: {volcano.sh/queue-name: q}' "spec: {submissionMode: HTTPMode, rayClusterSpec:
    {headGroupSpec: {$template}, workerGroupSpecs: [{groupName: g, replicas: 2, minReplicas: 2, $template}]}}" >in.yaml
named rayjob/w
run 3 'rayjob/w+g ' explain -o wide
{
    object trainer.kubeflow.org/v1alpha1 TrainJob 'name: w' 'spec: {runtimeRef: {name: r}}'
    object trainer.kubeflow.org/v1alpha1 ClusterTrainingRuntime 'name: r' \
        "spec: {template: {spec: {replicatedJobs: [{name: node, template: {spec: {parallelism: 3, completions: 3, $template}}}]}}}"
} >in.yaml
run 3 'trainjob/w (' explain
object batch.volcano.sh/v1alpha1 Job 'name: w, namespace: team' \
    "spec: {schedulerName: default-scheduler, tasks: [{name: t, replicas: 3, $template}]}" >in.yaml
run 3 'vcjob/team/w (' explain vcjob/team/w
run 3 'vcjob/team/w: ' doctor vcjob/team/w
run 3 'vcjob/team/w ' simulate

# One of a job's groups has a suffix, and can be asked for.
object jobset.x-k8s.io/v1alpha2 JobSet 'name: w' \
    "spec: {replicatedJobs: [{name: a, replicas: 2, template: {spec: {parallelism: 2, completions: 2, $native, $template}}}]}" >in.yaml
run 3 'jobset/w+a-1 (' explain jobset/w+a-1
absent 'jobset/w+a-0 ('
run 0 'jobset/w+a-0 (' explain jobset/w+a-0
run 2 'no JobSet "w+a-2"' explain jobset/w+a-2
run 3 'jobset/w+a-1: ' doctor jobset/w+a-1
run 2 'no group, pod or workload' doctor jobset/other

# The kind selects among objects of one name.
{
    object batch/v1 Job 'name: w' "spec: {parallelism: 3, $native, $template}"
    object v1 Pod 'name: w' 'spec: {containers: [{name: c, image: i}]}'
    object scheduling.volcano.sh/v1beta1 PodGroup 'name: w' 'spec: {minMember: 2}'
    object v1 Pod 'name: member, annotations: {scheduling.k8s.io/group-name: w}' "spec: {$container}"
} >in.yaml
run 3 '2 blockers' doctor
run 3 'job/w: ' doctor job/w
absent volcano:w
run 3 volcano:w doctor podgroup/w
absent job/w
run 0 '0 blockers' doctor pod/w
run 2 'no group, pod or workload "deployment/w"' doctor deployment/w
run 2 'no group, pod or workload "jbo/w"' doctor jbo/w
run 2 'invalid argument' doctor job/

# A name that the user chose stays, and its job is in the JSON.
{
    object scheduling.k8s.io/v1beta1 PodGroup 'name: mine' 'spec: {schedulingPolicy: {gang: {minCount: 3}}}'
    object batch/v1 Job 'name: w' \
        "spec: {parallelism: 3, template: {spec: {restartPolicy: Never, schedulingGroup: {podGroupName: mine}, $container}}}"
} >in.yaml
run 3 'PodGroup default/mine (' explain
run 3 '"name":"mine","job":"job/w"' explain -o json
object v1 Pod 'name: other' "spec: {schedulingGroup: {podGroupName: mine}, $container}" >>in.yaml
run 3 '"name": "mine"' status -o json
check 'a shared group has no job' python3 -c 'import json; assert "job" not in json.load(open("out"))["groups"][0]'

# A gang in the way, and a victim.
{
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 9'
    object scheduling.k8s.io/v1beta1 PodGroup "name: old-5c-old-pgt-0-7d, $(owned batch/v1 Job old)" \
        'spec: {schedulingPolicy: {gang: {minCount: 2}}, disruptionMode: {all: {}}}'
    for i in 0 1; do
        object v1 Pod "name: old-$i, $(owned batch/v1 Job old)" \
            "spec: {nodeName: node-0, schedulingGroup: {podGroupName: old-5c-old-pgt-0-7d}, $container}"
    done
    object batch/v1 Job 'name: w' \
        "spec: {parallelism: 2, $native, template: {spec: {restartPolicy: Never, priorityClassName: high, $container}}}"
} >in.yaml
run 3 'with all of job/old' explain --preemption
no_generated_name

# ---- stored objects ----

# pod NAME METADATA [SPEC]
pod() { object v1 Pod "name: $1, uid: u-$1, resourceVersion: '1', $2" "spec: {${3-} containers: [{name: c, image: i, resources: {requests: {cpu: 3}}}]}"; }
job_is() {
    run 3 "\"job\":\"$1\"" explain -o json pod/p
    run 3 "$1" explain "$1"
}
pod p "labels: {pod-template-hash: 5f}, $(owned apps/v1 ReplicaSet web-5f)" >in.yaml
job_is deployment/web
has '^  job      deployment/web$'
object apps/v1 Deployment "name: web, uid: u-web, resourceVersion: '1', $(owned example.com/v1 Model llm)" \
    "status: {}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {$container}}}" >>in.yaml
job_is model/llm
run 2 'invalid argument' explain model/other
pod p "labels: {jobset.sigs.k8s.io/jobset-name: set}, $(owned batch/v1 Job set-a-0)" >in.yaml
job_is jobset/set
pod p "labels: {leaderworkerset.sigs.k8s.io/name: l}, $(owned apps/v1 StatefulSet l-0)" >in.yaml
job_is leaderworkerset/l
{ pod p "$(owned v1 Pod q)" && pod q "$(owned v1 Pod p)"; } >in.yaml
run 3 '"job":"pod/' explain -o json pod/p
pod p "$(owned v1 Node node-0)" >in.yaml
run 3 '"name":"p"' explain -o json
absent '"job"'
{
    object scheduling.volcano.sh/v1beta1 PodGroup "name: podgroup-12ab, $(owned apps/v1 ReplicaSet web-5f)" 'spec: {minMember: 2}'
    for name in p q; do
        pod $name "labels: {pod-template-hash: 5f}, annotations: {scheduling.k8s.io/group-name: podgroup-12ab},
            $(owned apps/v1 ReplicaSet web-5f)"
    done
} >in.yaml
named deployment/web

# ---- equal pods ----

deployment() {
    object apps/v1 Deployment "name: $1" \
        "spec: {replicas: $2, selector: {matchLabels: {a: $1}}, template: {metadata: {labels: {a: $1}}, spec: {$container}}}"
}
{ deployment web 22 && deployment api 2; } >in.yaml
object v1 Pod 'name: large' 'spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 3}}}]}' >>in.yaml
run 3 'deployment/web (20 equal pods): not enough free cpu' explain
has '^deployment/api \(2 equal pods\)'
has 'remedy .*add 1 node like node-0'
absent 'stop deployment/web'
absent 'delete'
lines '^[A-Za-z].*: ' 3
run 3 'Pod default/large' explain -o wide
lines '^Pod default/web-' 20
run 3 '"job":"deployment/web"' explain -o json
lines '^\{' 23
lines "\"job\":\"deployment/web\".*addNodes" 20
run 3 'deployment/web (20 equal pods): ' doctor
has '^3 blockers'
run 3 '23 blockers' doctor -o wide
run 3 'deployment/web (20 equal pods): ' simulate --explain
has '^deployment/web +0 +2/22 +Partial'
lines '^(web|api)-' 0
lines '^deployment/web' 2
run 3 'pods: 2 bound, 23 pending' simulate -o wide
lines '^web-' 22
run 0 'deployment/web (22 equal pods) (priority 0)' explain --preemption deployment/web
{ pod a '' && pod b '' && pod c '' 'nodeSelector: {a: b},' && pod d 'namespace: team'; } >in.yaml
run 3 'Pod default/a and 1 equal pod: ' explain
lines '^Pod ' 3
run 3 'Pod default/b: ' explain pod/b
# Pods outside the target stand for none of its own.
for name in a1 a2 b1 b2 b3; do
    pod $name "labels: {pod-template-hash: ${name%?}}, $(owned apps/v1 ReplicaSet "web-${name%?}")"
done >in.yaml
run 3 'deployment/web (5 equal pods): ' explain
run 3 'deployment/web (3 equal pods): ' explain replicaset/web-b
for queue in a b; do
    pod $queue "labels: {kueue.x-k8s.io/queue-name: $queue}" 'schedulingGates: [{name: kueue.x-k8s.io/admission}],'
done >in.yaml
run 3 'Pod default/b: ' explain
absent 'equal pod'
# The message about a missing claim names each pod.
for name in a1 a2 a3 b1; do
    pod $name "$(owned batch/v1 Job w)" "resourceClaims: [{name: d, resourceClaimTemplateName: t-${name%?}}],"
done >in.yaml
run 3 'job/w (3 equal pods): ' explain
lines '^(job/|Pod )' 2

# ---- smaller faults of the input ----

{
    object storage.k8s.io/v1 StorageClass 'name: ssd' 'provisioner: example.com/disk'
    object apps/v1 StatefulSet 'name: db' "spec: {selector: {matchLabels: {a: b}},
        template: {metadata: {labels: {a: b}}, spec: {$container}},
        volumeClaimTemplates: [{metadata: {name: data, annotations: {volume.beta.kubernetes.io/storage-class: ssd}},
                                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}"
} >in.yaml
run 0 'pods: 1 bound' simulate
object resource.k8s.io/v1beta1 ResourceClaimTemplate 'name: t' 'spec: {}' >in.yaml
run 2 'write "resource.k8s.io/v1", and move the fields of each request' simulate
object resource.k8s.io/v1beta1 ResourceSlice 'name: t' 'spec: {}' >in.yaml
run 2 '"basic" up into the device' simulate
object resource.k8s.io/v1beta2 ResourceClaim 'name: t' 'spec: {}' >in.yaml
run 2 'nothing else changes' simulate
object v1 Pod 'name: p' "spec: {$container,
    volumes: [{name: d, persistentVolumeClaim: {claimName: \"a\\u202Eb\\u2066c\\U000E0041d\\u00e9\"}}]}" >in.yaml
for command in explain 'explain -o json' simulate doctor; do
    # shellcheck disable=SC2086
    run 3 'a\u202eb\u2066c\udb40\udc41dé' $command
done

finish
