#!/bin/sh
# workloads.sh - expansion of workloads, replacement of their pods, and admission.
set -eu
examples=$(realpath "$(dirname "$0")/../../examples")
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

# job SPEC_FIELDS [METADATA [POD_SPEC_FIELDS]]
job() { object batch/v1 Job "name: w, ${2-}" "spec: {$1 template: $(template "restartPolicy: Never, ${3-}")}"; }
# app KIND SPEC_FIELDS [METADATA [POD_SPEC_FIELDS]]
app() {
    object apps/v1 "$1" "name: w, ${3-}" \
        "spec: {$2 selector: {matchLabels: {app: w}}, template: $(template "${4-}")}"
}
gang='scheduling: {schedulingPolicy: {gang: {}}, disruptionMode: {all: {}}},'
indexed='completionMode: Indexed,'

# ---- Jobs ----

expect 0 'pods: 16 bound' simulate -f "$examples/training-job" --nodes 16:cpu=96,memory=1Ti,nvidia.com/gpu=8
expect 3 'pods: 0 bound, 16 pending' simulate -f "$examples/training-job" --nodes 15:cpu=96,memory=1Ti,nvidia.com/gpu=8
job "parallelism: 3, completions: 3, $indexed $gang" >in.yaml
sim 0 '3/3' 3 --record run.jsonl
expect 0 'same effects' simulate --replay run.jsonl
sim 3 'pods: 0 bound, 3 pending' 2
sim 3 'feature gate WorkloadWithJob is off' 2 --profile upstream
has 'pods: 2 bound'
expect 3 'Job default/w: 3 pods, 3 pending' explain -f in.yaml --nodes 2:cpu=1 job/w
expect 0 '3 schedulable' explain -f in.yaml --nodes 3:cpu=1 jobs.batch/default/w
expect 0 'w-2-' explain -f in.yaml --nodes 3:cpu=1 job/w --scores
expect 2 'no Job "x"' explain -f in.yaml --nodes 3:cpu=1 job/x
expect 2 'no job "job" runs or waits' explain -f in.yaml job
expect 3 'job/w' status -f in.yaml
expect 0 'job/w' top groups -f in.yaml
round_trip 3
expect 0 '3 pods, 3 bound' explain -f dump.yaml job/w
object batch/v1 Job 'name: j, uid: 00000000-0000-0000-0000-000000000001' \
    "spec: {template: $(template 'restartPolicy: Never,')}" >in.yaml
sim 0 'j-585bcc5996-j-pgt-0-5dfd7b49c9' 1 -o yaml
job 'parallelism: 5, completions: 2,' >in.yaml
sim 0 'pods: 2 bound' 5
job "parallelism: 2, completions: 5, $indexed" "$(at run-for 1m)" >in.yaml
sim 0 '0 pending, 5 finished' 4
has 'virtual time: 3m'
job 'parallelism: 2,' "$(at run-for 1m)" >in.yaml
sim 0 '0 pending, 2 finished' 1
job '' "$(at fail-bind 2)" >in.yaml
sim 0 'failed bindings: 2' 1
job "parallelism: 2, suspend: true, $gang" >in.yaml
sim 0 'Job default/w: suspended' 4
job "parallelism: 4, $gang" "$(at arrive-at 1m)" >>in.yaml
sim 0 'pods: 4 bound' 4
has 'gang +4 +4/4'
job "parallelism: 4, suspend: true, $gang" "$(at arrive-at 2m)" >>in.yaml
sim 0 '0 pending, 4 deleted' 4
job "parallelism: 2, $gang" "$(at delete-at 1m)" >in.yaml
sim 0 'kind: Node' 2 -o yaml
absent 'kind: Pod'
absent 'kind: Workload'
job "parallelism: 2, $gang" "$(at arrive-at 65s)" >>in.yaml
sim 0 'pods: 2 bound, 0 pending, 2 deleted' 2
object batch/v1 CronJob 'name: w' \
    "spec: {schedule: '@daily', jobTemplate: {spec: {parallelism: 2, $gang template: $(template 'restartPolicy: Never,')}}}" >in.yaml
sim 3 'pods: 0 bound, 2 pending' 1
sim 3 'pods: 0 bound, 2 pending' 1 --profile upstream --feature-gates GenericWorkload=true,WorkloadWithJob=true
expect 3 '2 pending' explain -f in.yaml --nodes 1:cpu=1 cj/w
job 'parallelism: 3,' 'annotations: {scheduling.k8s.io/group-template-name: t}, ownerReferences:
  [{apiVersion: example.com/v1, kind: Parent, name: p, uid: u, controller: true}]' >in.yaml
sim 2 'no Workload with controllerRef Parent/p' 3
object scheduling.k8s.io/v1beta1 Workload 'name: p' 'spec: {controllerRef: {apiGroup: example.com, kind: Parent, name: p},
  podGroupTemplates: [{name: t, schedulingPolicy: {gang: {minCount: 2}}}]}' >>in.yaml
sim 0 'pods: 3 bound' 3
has '^parent/p +0 +gang +2 '
groups
has '"p-t-'

# ---- replacement ----

{ job "parallelism: 2, $gang" && urgent; } >in.yaml
sim 0 'pods: 2 bound, 0 pending, 1 finished, 2 deleted' 2
sim 3 '3 pending' 2 --until 61s
# lost SPEC_FIELDS - a Job whose first pods their user deletes after a minute, which counts as a failure
lost() { job "$1" | sed "s|labels: {app: w}}|labels: {app: w}, $(at delete-at 1m)}|" >in.yaml; }
lost "parallelism: 2, $gang"
sim 3 '2 pods not created yet' 2 --until 79s
sim 3 '2 pending' 2 --until 81s
lost "parallelism: 7, $gang"
sim 3 'more pods than backoffLimit allows' 7
{ job "parallelism: 7, $gang" && urgent; } >in.yaml
sim 0 'pods: 7 bound' 7
lost "parallelism: 2, completions: 2, $indexed backoffLimitPerIndex: 0,"
sim 3 '2 of its indexes exceeded' 2
for kind in Deployment ReplicaSet StatefulSet; do
    app "$kind" 'replicas: 3,' >in.yaml
    round_trip 3
    urgent >>in.yaml
    sim 0 'pods: 3 bound, 0 pending, 1 finished' 3
done
{ app Deployment '' && object v1 Node "name: a, $(at delete-at 1m)" 'status: {allocatable: {cpu: 64, memory: 1Ti, pods: 9}}'; } >in.yaml
sim 0 'pods: 1 bound, 0 pending, 1 deleted' 1

# ---- Deployments, StatefulSets, DaemonSets ----

app Deployment 'replicas: 5,' >in.yaml
expect 3 '2 schedulable, 3 pending' explain -f in.yaml --nodes 2:cpu=1 deploy/w
has '^deployment/w \(3 equal pods\)'
app Deployment 'replicas: 2,' "$(at arrive-at 1m)" >>in.yaml
sim 0 'pods: 2 bound, 0 pending, 3 deleted' 2
app Deployment 'replicas: 2,' "$(at arrive-at 2m)" 'hostname: new,' >>in.yaml
sim 0 'pods: 2 bound, 0 pending, 5 deleted' 2
app StatefulSet 'replicas: 4, ordinals: {start: 5},' >in.yaml
sim 3 'pods: 1 bound, 1 pending' 1
has '^w-6 .*Unschedulable'
has '2 pods not created yet'
expect 0 '4 schedulable' explain -f in.yaml --nodes 4:cpu=1 sts/w
app StatefulSet 'replicas: 4, podManagementPolicy: Parallel,' >in.yaml
sim 3 'pods: 1 bound, 3 pending' 1
object v1 Pod 'name: w-0' "spec: {containers: [$container]}" >>in.yaml
sim 3 'pod w-0 already exists' 9
claim='spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}'
for mode in Immediate WaitForFirstConsumer; do
    app StatefulSet "replicas: 2, volumeClaimTemplates: [{metadata: {name: data}, $claim}]," '' \
        "volumes: [{name: tmp, ephemeral: {volumeClaimTemplate: {$claim}}}]," >in.yaml
    sim 0 'claims are assumed' 2
    sim 3 'unbound immediate' 2 --profile upstream
    object storage.k8s.io/v1 StorageClass "name: fast, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}" \
        "provisioner: example.com/disk
volumeBindingMode: $mode" >>in.yaml
    sim 0 'claimName: data-w-1' 2 -o yaml
    has 'name: w-1-tmp'
    has 'storageClassName: fast'
done
app DaemonSet '' >in.yaml
round_trip 32
object v1 Node "name: late, $(at arrive-at 1m)" 'spec: {unschedulable: true}
status: {allocatable: {cpu: 1, pods: 9}}' >>in.yaml
sim 0 'pods: 3 bound' 2 --nodes 2:cpu=1,name=t,taint:k=v:NoSchedule
{ job '' && app DaemonSet '' '' 'nodeSelector: {pool: a},'; } >in.yaml
sim 0 'pods: 3 bound' 1 --nodes 2:cpu=1,name=a,label:pool=a

# A dumped workload is expanded on its own, but beside dumped pods it only replaces lost ones.
{ app ReplicaSet 'replicas: 3,' "uid: u, resourceVersion: '1'" && echo 'status: {replicas: 1}'; } >in.yaml
sim 0 'pods: 3 bound' 3
object v1 Pod "name: old, uid: v, resourceVersion: '1', $(at delete-at 1m), ownerReferences:
  [{apiVersion: apps/v1, kind: ReplicaSet, name: w, uid: u, controller: true}]" "spec: {containers: [$container]}" >>in.yaml
sim 0 'pods: 1 bound, 0 pending, 1 deleted' 3

# ---- operators ----

# job_set FIELDS_OF_THE_SECOND_JOB [METADATA [SPEC_FIELDS]]
job_set() {
    object jobset.x-k8s.io/v1alpha2 JobSet "name: w, ${2-}" "spec: {${3-} replicatedJobs: [
  {name: a, template: {spec: {backoffLimit: 0, template: $pod}}},
  {name: b, replicas: 2, $1 template: {spec: {backoffLimit: 0, parallelism: 2, completions: 2, template: $pod}}}]}"
}
gang="annotations: {scheduling.muster/gang: 'true'}"
job_set '' "$gang" >in.yaml
sim 3 'pods: 0 bound, 5 pending' 4
sim 3 'pods: 4 bound, 1 pending' 4 --profile upstream
sim 0 '"jobset.sigs.k8s.io/job-global-index": "2"' 5 -o json
round_trip 5
expect 0 '2 pods, 2 bound' explain -f dump.yaml job/w-b-1
job_set 'dependsOn: [{name: a, status: Complete}],' >in.yaml
sim 3 '4 pods not created yet' 5
job_set 'dependsOn: [{name: a, status: Complete}],' "$(at run-for 1m)" >in.yaml
sim 0 'virtual time: 2m' 5
job_set '' 'annotations: {alpha.jobset.sigs.k8s.io/exclusive-topology: rack}' >in.yaml
expect 0 'pods: 5 bound' simulate -f in.yaml --nodes 6:cpu=1,label:rack=r/2
expect 3 'pods: 4 bound, 1 pending' simulate -f in.yaml --nodes 6:cpu=1,label:rack=r/3
{ job_set '' "$gang" 'failurePolicy: {maxRestarts: 1},' && urgent; } >in.yaml
sim 0 'pods: 5 bound, 0 pending, 1 finished, 5 deleted' 5
lws() {
    object leaderworkerset.x-k8s.io/v1 LeaderWorkerSet 'name: w' \
        "spec: {$1 leaderWorkerTemplate: {size: 3, workerTemplate: $pod}}"
}
lws 'replicas: 2,' >in.yaml
sim 3 'pods: 3 bound, 3 pending' 5
sim 0 '"leaderworkerset.sigs.k8s.io/worker-index": "2"' 6 -o json
sim 0 'kind: Pod' 6 -o yaml
labelled 2 controller-revision-hash 'w-[a-z0-9]+'
labelled 2 controller-revision-hash 'w-1-[a-z0-9]+'
round_trip 6
urgent >>in.yaml
sim 3 'pods: 4 bound, 3 pending' 6 --until 2m
sim 0 'pods: 6 bound' 6
lws 'startupPolicy: LeaderReady,' >in.yaml
sim 3 'pods: 0 bound, 1 pending' 2
ray="headGroupSpec: {template: $pod}, workerGroupSpecs: [{groupName: A, replicas: 2, numOfHosts: 4, template: $pod},
  {groupName: b, minReplicas: 3, template: $pod}, {groupName: c, replicas: 1, suspend: true, template: $pod}]"
object ray.io/v1 RayCluster "name: w, labels: {ray.io/gang-scheduling-enabled: 'true'}" "spec: {$ray}" >in.yaml
sim 3 '0/12' 11
groups
has '"owner:raycluster-w"'
sim 3 '0/12' 11 --profile upstream --feature-gates GenericWorkload=true
sim 3 '"name": "w-cluster"' 11 --profile upstream --feature-gates GenericWorkload=true -o json
round_trip 12
object ray.io/v1 RayCluster 'name: w' "spec: {enableInTreeAutoscaling: true, $ray}" >in.yaml
sim 3 'pods: 11 bound, 1 pending' 12
object ray.io/v1 RayJob 'name: w' "spec: {rayClusterSpec: {$ray}}" >in.yaml
sim 3 '1 pod not created yet' 11
round_trip 13
object kubeflow.org/v1 PyTorchJob 'name: w' \
    "spec: {pytorchReplicaSpecs: {Master: {template: $pod}, Worker: {replicas: 2, template: $pod}}}" >in.yaml
sim 0 'w-worker-1 ' 3
round_trip 3
object kubeflow.org/v2beta1 MPIJob 'name: w' "spec: {runPolicy: {schedulingPolicy: {minAvailable: 2}},
  mpiReplicaSpecs: {Launcher: {template: $pod}, Worker: {replicas: 2, template: $pod}}}" >in.yaml
sim 3 'pods: 2 bound, 1 pending' 2
round_trip 3

object ray.io/v1 RayCluster 'name: w' "spec: {$ray}" >in.yaml
sim 0 'name: w-a-worker-' 12 -o yaml
labelled 12 app.kubernetes.io/name kuberay
labelled 5 ray.io/worker-group-replica-index 1
labelled 2 ray.io/replica-host-index 3
labelled 4 ray.io/worker-group-replica-name "$(grep -om1 'A-.....$' out)"
fifty=$(printf 'w%049d' 0)
object ray.io/v1 RayCluster "name: ${fifty}cut" "spec: {headGroupSpec: {labels: {app: group, ray.io/group: other},
  template: {metadata: {labels: {app: w, app.kubernetes.io/name: own}}, spec: {containers: [$container]}}}}" >in.yaml
sim 0 "name: $fifty-head-" 1 -o yaml
labelled 1 app group
labelled 2 app.kubernetes.io/name own # the pod, and the template in the RayCluster
labelled 1 ray.io/group headgroup
object kubeflow.org/v1 PyTorchJob 'name: w' "spec: {pytorchReplicaSpecs: {Worker: {replicas: 2, template: $pod}}}" >in.yaml
sim 0 'name: w-worker-0' 2 -o yaml
labelled 1 training.kubeflow.org/job-role master
object kubeflow.org/v2beta1 MPIJob 'name: w' "spec: {runLauncherAsWorker: true,
  mpiReplicaSpecs: {Launcher: {template: $pod}, Worker: {replicas: 2, template: $pod}}}" >in.yaml
sim 0 'name: w-worker-0' 3 -o yaml
for index in 0 1 2; do labelled 1 training.kubeflow.org/replica-index $index; done

# ---- other kinds ----

{ object v1 ConfigMap 'name: a' '' && object v1 ConfigMap 'name: b' '' && object rbac.authorization.k8s.io/v1 Role 'name: a' ''; } >in.yaml
sim 0 'ignored: 2 ConfigMap, 1 Role' 1
has 'yields no pod'
absent 'yaml.*warning'
object example.com/v1 Sweep 'name: w' "spec: {trials: [$pod]}" >>in.yaml
sim 3 'Sweep default/w: not simulated' 1
sim 3 'not simulated' 1 -o json
expect 3 'not simulated' status -f in.yaml
expect 3 'not simulated' explain -f in.yaml
absent 'nothing is pending'

# ---- admission ----

object v1 Pod 'name: p' "spec: {schedulerName: muster, runtimeClassName: vm, containers: [$container]}" >in.yaml
sim 0 'RuntimeClass "vm" is not in the input' 1
has 'pods: 1 bound'
object node.k8s.io/v1 RuntimeClass 'name: vm' 'overhead: {podFixed: {cpu: 100m}}
scheduling: {nodeSelector: {vm: a}, tolerations: [{key: vm, operator: Exists}]}' >>in.yaml
sim 3 'Insufficient cpu' 1 --nodes 1:cpu=1,name=vm,label:vm=a -o wide
expect_wide 0 ' vm-0' simulate -f in.yaml --nodes 1:cpu=9 --nodes 1:cpu=2,name=vm,label:vm=a,taint:vm=a:NoSchedule --record run.jsonl
expect 0 'same effects' simulate --replay run.jsonl
job '' '' 'runtimeClassName: vm, nodeSelector: {vm: b},' >>in.yaml
sim 2 'spec.template.spec.nodeSelector[vm]: conflicts' 1
limits() { object v1 LimitRange "name: l, ${2-}" "spec: {limits: [{type: Container, $1}]}"; }
{ job '' && limits 'default: {memory: 9Gi}'; } >in.yaml
sim 3 'a pod requests 9Gi memory' 1 --explain
{ job '' && limits 'default: {memory: 9Gi}, defaultRequest: {memory: 1Gi, cpu: 2}'; } >in.yaml
sim 0 'pods: 1 bound' 1
{ job '' && limits 'default: {memory: 9Gi}' 'namespace: other'; } >in.yaml
sim 0 'pods: 1 bound' 1
{ object v1 Pod 'name: p' 'spec: {containers: [{name: c, image: i, resources: {limits: {cpu: 2}}}]}' &&
    limits 'defaultRequest: {cpu: 1}'; } >in.yaml
sim 3 'Insufficient cpu' 1
limits 'default: {cpu: lots}' >in.yaml
sim 2 'spec.limits[0].default.cpu' 1
job 'parallelism: 9,' '' 'priorityClassName: gold,' >in.yaml
sim 2 '1 error in' 1
sed -n '/^---$/,/^value:/p' out >>in.yaml
sim 0 'pods: 9 bound' 9

# ---- bad input ----

refused 'spec.replicas: expands to 2000000000 pods' app Deployment 'replicas: 2000000000,'
refused 'the limit is 500000' job 'parallelism: 2000000000,'
refused 'the limit is 500000' job 'completions: 2000000000,' "$(at run-for 1s)"
refused 'the limit is 500000' lws 'replicas: 2000000000,'
refused 'spec.parallelism: Invalid value: -1' job 'parallelism: -1,'
refused 'spec.parallelism: expected number, got string' job 'parallelism: many,'
refused 'spec.completions: Required value' job "parallelism: 2, $indexed"
refused 'must not be greater than parallelism (1)' job 'scheduling: {schedulingPolicy: {gang: {minCount: 2}}},'
refused 'Basic scheduling policy' job 'scheduling: {disruptionMode: {all: {}}},'
refused 'spec.template: Required value' object batch/v1 Job 'name: w' 'spec: {}'
refused 'spec.template.spec.restartPolicy: Required' object batch/v1 Job 'name: w' "spec: {template: $pod}"
refused 'spec.template.spec.hostNetwork: expected boolean' job '' '' 'hostNetwork: 1,'
has '^in.yaml:5:[0-9]+: error: Job default/w'
refused 'does not match template' object apps/v1 Deployment 'name: w' "spec: {selector: {matchLabels: {a: b}}, template: $pod}"
for kind in Deployment ReplicaSet StatefulSet; do
    refused 'metadata.name: Required' object apps/v1 "$kind" '' "spec: {template: $pod}"
done
refused 'must name an earlier' job_set 'dependsOn: [{name: b}],'
{ job '' && job ''; } >in.yaml
sim 2 'Duplicate value' 1
job 'paralelism: 2,' >in.yaml
sim 0 'did you mean "parallelism"' 1

finish
