#!/bin/sh
# advice.sh - the causes that explain gives, and the order and wording of its remedies.
set -eu
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

GROUPS_API=scheduling.k8s.io/v1beta1 DEVICES=resource.k8s.io/v1 ZONE=topology.kubernetes.io/zone
# node NAME [LABELS [SPEC [ALLOCATABLE_GPUS]]]
node() {
    object v1 Node "name: $1, labels: {${2-}}" "spec: {${3-}}
status: {capacity: {cpu: 16, memory: 1Ti, pods: 99, x.io/gpu: 4},
         allocatable: {cpu: 16, memory: 1Ti, pods: 99, x.io/gpu: ${4-4}}}"
}
nodes() { for name in "$@"; do node "$name" "rack: $(echo "$name" | cut -c1)"; done; }
taint() { echo "taints: [{key: $1, effect: NoSchedule}]"; }
# spec GPUS [FIELDS]
spec() { echo "spec: {${2-} containers: [{name: main, image: i, resources: {limits: {x.io/gpu: $1}}}]}"; }
# job NAME SIZE [MINIMUM [POD_FIELDS [SCHEDULING [GPUS]]]]
job() {
    object batch/v1 Job "name: $1" "spec: {parallelism: $2, completions: $2,
  scheduling: {${5-} schedulingPolicy: {gang: {minCount: ${3-$2}}}},
  template: {$(spec "${6-4}" "restartPolicy: Never, ${4-}")}}"
}
group() { object $GROUPS_API PodGroup "name: $1" "spec: {${3-} schedulingPolicy: {gang: {minCount: $2}}}"; }
# member NAME GROUP [FIELDS]
member() { object v1 Pod "name: $1" "$(spec 4 "schedulingGroup: {podGroupName: $2}, ${3-}")"; }
# running NAME NODE GPUS [FIELDS [METADATA]]
running() { object v1 Pod "name: $1, ${5-}" "$(spec "$3" "nodeName: $2, ${4-}")"; }
owner() { echo "ownerReferences: [{apiVersion: $1, kind: $2, name: $3, uid: $3, controller: true}]"; }
one_rack='schedulingConstraints: {topology: [{key: rack}]},'
why() { expect 3 "$1" explain -f in.yaml; }
# first TEXT - the first remedy of the last output
wide() { expect 3 "$1" explain -f in.yaml -o wide; }
first() { has "^  remedy +$1"; }
# kinds KIND... - all remedies of the only pending job, in order
kinds() {
    "$MUSTER" explain -f in.yaml -o json >out 2>/dev/null || true
    found=$(python3 -c 'import json; print(*(f["kind"] for f in json.load(open("out"))["fixes"]))')
    check "the remedies are $*, not $found" test "$found" = "$*"
}

# ---- a job of fixed size keeps all its pods ----

{ nodes a1 a2 && job train 3; } >in.yaml
why 'shrink the job from 3 to 2 pods, if it can run at that size'
first 'add 1 node like a1'
has 'edit and recreate job/train: spec.parallelism = 2, spec.completions = 2, spec.scheduling.*minCount = 2'
absent kubectl
{ nodes a1 a2 && job train 4 3; } >in.yaml
why "kubectl patch -n default job/train --type=merge -p '{\"spec\":{\"scheduling\":{\"schedulingPolicy\":{\"gang\":{\"minCount\":2}}}}}'"
absent podgroups
{ nodes a1 a2 && object kubeflow.org/v1 PyTorchJob 'name: torch' "spec: {elasticPolicy: {minReplicas: 3, maxReplicas: 3},
  pytorchReplicaSpecs: {Worker: {replicas: 3, template: {$(spec 4)}}}}"; } >in.yaml
why 'edit pytorchjob/torch: spec.elasticPolicy.minReplicas = 2'
# The minimum is the mistake only if the workload says that no more pods will come.
{ nodes a1 a2 a3 && group g 3 && member g-0 g && member g-1 g; } >in.yaml
kinds createMembers
{ nodes a1 a2 a3 && group training 3 && member g-0 trainng && member g-1 trainng; } >in.yaml
why 'name the PodGroup training in the pods, and create 1 more pod like'
{ nodes a1 a2 a3 && group g 3 && object batch/v1 Job 'name: j' "spec: {parallelism: 2,
  template: {$(spec 4 'restartPolicy: Never, schedulingGroup: {podGroupName: g},')}}"; } >in.yaml
why 'lower minCount from 3 to 2, the size of the job'

# All parts of a split pod must fit, also without a gang.
oversized() { object batch/v1 Job 'name: big' "spec: {parallelism: 1, completions: 1, template: {$(spec 8 'restartPolicy: Never,')}}"; }
{ nodes a1 && oversized; } >in.yaml
kinds addLargerNodes lowerRequest
{ nodes a1 a2 && oversized; } >in.yaml
kinds splitPods addLargerNodes lowerRequest

# ---- devices ----

# slice NODE [FIELDS_OF_THE_SECOND_DEVICE]
slice() {
    object $DEVICES ResourceSlice "name: $1" "spec: {driver: x.io, nodeName: $1,
  pool: {name: $1, generation: 1, resourceSliceCount: 1},
  devices: [{name: d0, attributes: {bus: {int: 0}}}, {name: d1, attributes: {bus: {int: 1}}, ${2-}}]}"
}
# two_nics [CONSTRAINTS]
two_nics() {
    object $DEVICES DeviceClass 'name: nic' 'spec: {}'
    object $DEVICES ResourceClaimTemplate 'name: two-nics' "spec: {spec: {devices: {constraints: [${1-}],
  requests: [{name: nic, exactly: {deviceClassName: nic, count: 2}}]}}}"
}
claims() { echo "resourceClaims: [{name: nic, resourceClaimTemplateName: $1}],"; }
mpi_job() {
    object kubeflow.org/v2beta1 MPIJob 'name: mpi' "spec: {mpiReplicaSpecs: {
  Launcher: {replicas: 1, template: $pod}, Worker: {replicas: 2, template: {$(spec 4 "$(claims "$1")")}}}}"
}
{ nodes a1 a2 && slice a1 && slice a2 && two_nics '{matchAttribute: x.io/bus}' && mpi_job two-nics; } >in.yaml
why 'edit and recreate resourceclaimtemplate/two-nics: spec.spec.devices.constraints[0]'
kinds editClaim editClaim # never a launcher without workers
{ nodes a1 a2 && slice a1 && slice a2 && two_nics && mpi_job two-nic; } >in.yaml
why 'edit and recreate mpijob/mpi: spec.mpiReplicaSpecs.Worker.template.spec.resourceClaims[0]'
first 'use the ResourceClaimTemplate two-nics instead of two-nic$'
# A template that cannot be listed may exist.
{ nodes a1 && job train 1 1 "$(claims hidden)" && object internal.muster/v1 APIAvailability \
    'name: resourceclaimtemplates.resource.k8s.io' 'status: {phase: Forbidden}'; } >in.yaml
why 'ResourceClaim not created yet'
absent 'does not exist'
{ nodes a1 a2 && slice a1 && slice a2 "$(taint x.io/link)" && two_nics && job train 2 2 "$(claims two-nics)"; } >in.yaml
why 'not enough usable devices; the device d1 on a2 has the taint x.io/link'
first 'repair the tainted devices of a2'
{ nodes a1 a2 && slice a1 && slice a2 && two_nics && job train 2 2 "$(claims two-nics)" &&
    object $DEVICES DeviceTaintRule 'name: r' 'spec: {deviceSelector: {pool: a1}, taint: {key: x.io/hot, effect: NoSchedule}}'; } >in.yaml
why 'devices on a1 have the taint x.io/hot'
first 'repair the tainted devices of a1'
{ nodes a1 a2 && job train 2 2 "$(claims channel)" && object resource.nvidia.com/v1beta1 ComputeDomain 'name: d' \
    'spec: {channel: {resourceClaimTemplate: {name: channel}}}'; } >in.yaml
expect 0 'a ComputeDomain is not simulated: each pod that claims its channel takes the only one of a node' simulate -f in.yaml
has 'pods: 2 bound'

# ---- admission is not bypassed, and faults are not tolerated ----

{ nodes a1 && object v1 Pod 'name: p, labels: {kueue.x-k8s.io/queue-name: lab}' \
    "$(spec 4 'schedulingGates: [{name: kueue.x-k8s.io/admission}],')"; } >in.yaml
why 'queue lab'
absent 'kubectl patch'
{ nodes a1 && object v1 Pod 'name: p' "$(spec 4 'schedulingGates: [{name: x.io/budget}],')"; } >in.yaml
why x.io/budget
absent 'kubectl patch'
# A fault is known by its name; being rare proves nothing.
for key in x.io/XidError x.io/ticket-4711; do
    { nodes a1 b1 b2 && node a2 'rack: a' "$(taint $key)" && group g 2 "$one_rack" &&
        member g-0 g 'nodeName: a1,' && member g-1 g; } >in.yaml
    why 'restart it in rack=b'
    first 'restart it in rack=b'
    case $key in
    *Error) kinds restartGang repairNodes ;;
    *) kinds restartGang tolerate ;;
    esac
done
{ nodes a1 a2 && node a3 '' "$(taint dedicated)" && job train 3; } >in.yaml
why 'tolerate dedicated:NoSchedule, if the job may use those nodes'
first 'add 1 node'
for key in healthcare badge DEFAULT; do
    { node a1 '' "$(taint $key)" && job train 1; } >in.yaml
    kinds tolerate
done
for key in x.io/gpu-health GPUError bad2 x.io/driver-upgrade; do
    { node a1 '' "$(taint $key)" && job train 1; } >in.yaml
    kinds repairNodes
done
{ nodes a1 && node a2 '' '' 3 && job train 2; } >in.yaml
why 'a2 offers 3 of its 4 x.io/gpu'
first 'repair the unavailable x.io/gpu of a2'
absent 'at most 3'
{ node a1 '' '' 0 && job train 1; } >in.yaml
kinds restoreResource
{ node a1 '' 'unschedulable: true' && node a2 '' '' 3 && nodes a3 && job train 3; } >in.yaml
why 'uncordon a1, and repair the unavailable x.io/gpu of a2'
{ nodes a1 a2 && node spare && job train 3 3 '' "$one_rack"; } >in.yaml
why 'spare lacks the label rack'
first 'label spare with rack=a'
has "kubectl label node/spare 'rack=a'"
{ nodes a1 && node a2 '' "$(taint ToBeDeletedByClusterAutoscaler)" && node a3 '' "$(taint karpenter.sh/disrupted)" &&
    job train 3; } >in.yaml
why 'an autoscaler is removing a2, a3'
first 'add 2 nodes like a1'
absent 'tolerate '

# ---- waiting, and victims ----

old_gang() { group old 2 && member old-0 old 'nodeName: a1,' && member old-1 old 'nodeName: a2,'; }
{ nodes a1 a2 a3 && old_gang && running s1 a3 2 && running s2 a3 2 && job train 1; } >in.yaml
has_command 'kubectl delete -n default pod/s1 pod/s2'
why 'stop pod/s1, pod/s2'
first 'wait for pod/s1, pod/s2 to end'
absent PriorityClass
check 'the hint comes once, at the end' [ "$(grep -n -e '-o wide' out)" = "$(grep -c '' out):Add -o wide for the details." ]
wide 'create and use a PriorityClass of value 1, which evicts pod/s1, pod/s2'
absent '-o wide'
has_command 'kubectl create priorityclass preempt-1 --value=1'
kinds waitForJobs addNodes freeResource raisePriority
{ object scheduling.k8s.io/v1 PriorityClass 'name: top' 'value: 90' &&
    object scheduling.k8s.io/v1 PriorityClass 'name: polite' 'value: 5
preemptionPolicy: Never' && object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 10'; } >>in.yaml
wide 'use the PriorityClass high (10), which evicts pod/s1, pod/s2'
{ nodes a1 a2 && old_gang && job train 1; } >in.yaml
why ': stop podgroup/old'
commands
absent 'kubectl delete'
{ nodes a1 a2 && old_gang && object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 10' &&
    job train 1 1 'priorityClassName: high,'; } >in.yaml
why 'submitting this would evict default/old-1 and break the gang default/old'
# The earliest end counts, not the fewest pods.
{ nodes a1 a2 && running long a1 4 'activeDeadlineSeconds: 7200,' && running s1 a2 2 'activeDeadlineSeconds: 600,' &&
    running s2 a2 2 'activeDeadlineSeconds: 1800,' && job train 1; } >in.yaml
why 'in about 30m, at 2026-06-01T00:30:00Z, when pod/s2 ends'
wide 'remedy   wait about 30m for pod/s2 to end'
# A snapshot is as old as its newest timestamp.
stored() { echo "uid: $1, resourceVersion: '1', creationTimestamp: '2027-01-01T$2:00Z'"; }
{ nodes a1 && running long a1 4 'activeDeadlineSeconds: 7200,' "$(stored u1 10:00)" &&
    echo "status: {phase: Running, startTime: '2027-01-01T10:00:00Z'}" &&
    object v1 Pod "name: p, $(stored u2 11:15)" "$(spec 4)"; } >in.yaml
why 'in about 45m, at 2027-01-01T12:00:00Z, when pod/long ends'
{ nodes a1 && running web-1 a1 4 '' "$(owner apps/v1 ReplicaSet web)" && job train 1; } >in.yaml
why 'stop 1 pod of replicaset/web'
kinds addNodes freeResource raisePriority
{ nodes a1 a2 && running e-0 a1 4 '' "$(owner batch/v1 Job e)" && running e-1 a2 4 '' "$(owner batch/v1 Job e)" &&
    job train 2; } >in.yaml
has_command "kubectl patch -n default job/e --type=merge -p '{\"spec\":{\"suspend\":true}}'"
# Kueue would resume a suspended job.
of_job() { running e-0 a1 4 '' "$(owner batch/v1 Job e), ${1-}"; }
deactivate="kubectl patch -n default workloads.kueue.x-k8s.io/job-e-1 --type=merge -p '{\"spec\":{\"active\":false}}'"
{ nodes a1 && of_job 'annotations: {kueue.x-k8s.io/workload: job-e-1}' && job train 1; } >in.yaml
has_command "$deactivate"
absent '"suspend"'
{ nodes a1 && of_job && job train 1 && object kueue.x-k8s.io/v1beta2 Workload \
    "name: job-e-1, $(owner batch/v1 Job e)" 'spec: {queueName: lab}'; } >in.yaml
has_command "$deactivate"
{ nodes a1 && of_job && job train 1 && object batch/v1 Job 'name: e, uid: e, labels: {kueue.x-k8s.io/queue-name: lab}' \
    "spec: {template: {$(spec 4 'restartPolicy: Never,')}}"; } >in.yaml
why 'stop job/e (Kueue resumes a suspended job, so deactivate its Workload)'
commands
absent 'kubectl patch'
# budget DISRUPTIONS_ALLOWED
budget() {
    nodes a1 && running s1 a1 4 '' 'labels: {a: b}' && job train 1 &&
        object policy/v1 PodDisruptionBudget 'name: b' "spec: {selector: {matchLabels: {a: b}}}
status: {disruptionsAllowed: $1}"
}
budget 0 >in.yaml
why 'stop pod/s1 (against the PodDisruptionBudget default/b)'
commands
absent 'kubectl delete'
budget 1 >in.yaml
has_command 'kubectl delete -n default pod/s1'
# pinned API_VERSION KIND - a gang whose rack has lost a node
pinned() {
    nodes a1 b1 b2 && group g 2 "$one_rack" && member g-1 g &&
        running g-0 a1 4 'schedulingGroup: {podGroupName: g},' "$(owner "$1" "$2" g)"
}
pinned batch/v1 Job >in.yaml
why 'restart it in rack=b: suspend it until its pods are gone'
absent 'kubectl delete'
pinned apps/v1 ReplicaSet >in.yaml
why 'kubectl delete -n default pod/g-0'
# The end of this run time does not fit into a timestamp.
{ nodes a1 && running long a1 4 '' 'annotations: {scheduling.muster/max-runtime: 2562047h}' && job train 1; } >in.yaml
why 'start    no estimate: '
first 'wait for pod/long to end$'
replicas() {
    object apps/v1 Deployment 'name: web' "spec: {replicas: 2, selector: {matchLabels: {a: b}},
  template: {metadata: {labels: {a: b}}, $(spec 4)}}"
}
{ nodes a1 && replicas; } >in.yaml
kinds addNodes
{ nodes a1 a2 && running s1 a2 2 && running s2 a2 2 && replicas; } >in.yaml
why ': stop pod/s1, pod/s2'
absent 'of deployment/web'

# ---- new nodes ----

{ nodes a1 a2 b1 b2 && job train 3 3 '' "$one_rack"; } >in.yaml
why 'add a new rack with 3 nodes like a1 (the largest has 2)'
absent 'like a1 in rack='
{ nodes a1 a2 b1 b2 c1 && running x a1 4 && running v a2 4 && running z b1 4 && running w b2 4 &&
    job train 2 2 '' "$one_rack"; } >in.yaml
wide 'add 1 node like c1 in rack=c'
# exclusive REPLICAS
exclusive() {
    object jobset.x-k8s.io/v1alpha2 JobSet 'name: s, annotations: {alpha.jobset.sigs.k8s.io/exclusive-topology: rack}' \
        "spec: {replicatedJobs: [{name: j, replicas: $1, template: {spec: {parallelism: 2, completions: 2, template: {$(spec 4)}}}}]}"
}
{ nodes a1 a2 a3 b1 b2 b3 && exclusive 3; } >in.yaml
why '3 replicas need 3 domains of rack, one each, and there are 2'
first 'add a new rack with 2 nodes'
absent 'remove the pod affinity'
{ nodes a1 a2 a3 b1 b2 b3 && exclusive 4; } >in.yaml
why 'add 2 new domains of rack, each with 2 nodes'
absent 'may exist'

# ---- volumes and containers ----

{ node gpu "$ZONE: b" && job train 1 1 'volumes: [{name: v, persistentVolumeClaim: {claimName: data}}],' &&
    object v1 PersistentVolume 'name: disk' "spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce],
  csi: {driver: x.io, volumeHandle: h}, claimRef: {namespace: default, name: data},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: $ZONE, operator: In, values: [a]}]}]}}}" &&
    object v1 PersistentVolumeClaim "name: data, annotations: {pv.kubernetes.io/bind-completed: 'yes'}" \
        'spec: {volumeName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}'; } >in.yaml
why "the claim data has its volume disk in $ZONE=a, but free nodes such as gpu are in $ZONE=b"
has "add 1 node like gpu, but in $ZONE=a"
kinds moveVolume addNodes
{ nodes a1 && object batch/v1 Job 'name: train' 'spec: {template: {spec: {restartPolicy: Never,
  initContainers: [{name: side, image: i, restartPolicy: Always, resources: {requests: {cpu: 2}}},
                   {name: setup, image: i, resources: {requests: {cpu: 20}}}],
  containers: [{name: log, image: i, resources: {requests: {cpu: 1}}},
               {name: main, image: i, resources: {limits: {cpu: 15}}}]}}}'; } >in.yaml
why 'request at most 13 cpu in the container main and 14 in setup (16 per pod)'
has 'job/train: spec.template.spec.initContainers\[1\].resources, spec.template.spec.containers\[1\].resources'
has 'resources: \{requests: \{"cpu": 13\}, limits: \{"cpu": 13\}\}'

finish
