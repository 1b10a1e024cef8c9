#!/bin/sh
# situations_sources.sh - causes name the value and its source, and remedies the object to change.
set -eu
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

why() { expect 3 "$1" explain -f in.yaml -A; }
wide() { expect 3 "$1" explain -f in.yaml -A -o wide; }
first() { has "^  remedy +$1"; }
edit() { sed -i "$1" in.yaml; }
# starts SED_SCRIPT - everything fits after that edit
starts() {
    sed "$1" in.yaml >fixed.yaml
    expect 0 ' 0 pending' simulate -f fixed.yaml
}
# node NAME [LABELS]
node() {
    object v1 Node "name: $1, labels: {kubernetes.io/hostname: $1, ${2-}}" \
        'status: {allocatable: {cpu: 8, memory: 32Gi, pods: 9}}'
}
# spec CPU [POD_FIELDS] [CONTAINER_FIELDS]
spec() { echo "spec: {${2-} containers: [{name: c, image: i, ${3-} resources: {requests: {cpu: $1}}}]}"; }
stored() { echo "name: $1, uid: $1, resourceVersion: '1'"; }
owner() { echo "ownerReferences: [{apiVersion: $1, kind: $2, name: $3, uid: $3, controller: true}]"; }
job() { object batch/v1 Job "$1" "spec: {template: {$(spec "$2" "restartPolicy: Never, ${3-}" "${4-}")}}"; }
# service KIND METADATA POD_SPEC
service() {
    object apps/v1 "$1" "$2" "spec: {replicas: 1, selector: {matchLabels: {app: w}}, template: {metadata: {labels: {app: w}}, $3}}"
}
replica() {
    object v1 Pod "$(stored "wiki-5d-$1"), namespace: web, labels: {pod-template-hash: 5d},
  $(owner apps/v1 ReplicaSet wiki-5d)" "$(spec "$2" 'nodeName: a,')"
}

# ---- the user's own job first, and services ----

{ node a && replica x 3 && job 'name: fit' 6; } >in.yaml
why 'not enough free cpu (a pod requests 6, and at most 5 is left on a node)'
wide 'stop 1 pod of deployment/web/wiki'
check 'others come last' test "$(awk '$1 == "remedy" || $1 == "or" {print $2}' out | xargs)" = 'request add free create'
absent 'kubectl scale' # The service is another team's.
commands
has 'kubectl scale -n web deployment/wiki --current-replicas=1 --replicas=0$'
absent 'kubectl delete'
absent 'deletion-cost'
replica y 1 >>in.yaml
has_command 'kubectl annotate -n web pod/wiki-5d-x --overwrite controller.kubernetes.io/pod-deletion-cost=-1000'
has 'current-replicas=2 --replicas=1$'
edit 's/kind: ReplicaSet/kind: StatefulSet/'
wide 'scale the service down'
commands
absent 'kubectl scale'
absent 'kubectl delete'

# ---- the outermost owner ----

picky='nodeSelector: {disk: nvme},'
{ node a 'disk: spinning' && service ReplicaSet "name: api-7c, $(owner apps/v1 Deployment api)" "$(spec 1 "$picky")"; } >in.yaml
why 'edit deployment/api: spec.template.spec.nodeSelector'
has 'no node has the label disk=nvme \(nodes have spinning\)'
{ node a && service Deployment "name: db-main, $(owner example.org/v1 Database db)" "$(spec 1 "$picky")"; } >in.yaml
why 'edit database/db: (what sets spec.template.spec.nodeSelector of deployment/db-main)'
{ node a && job "name: tick-1, $(owner batch/v1 CronJob tick)" 1 "$picky"; } >in.yaml
why 'cronjob/tick: spec.jobTemplate.spec.template.spec.nodeSelector'

# ---- filters ----

port='ports: [{containerPort: 7000}],'
{ node a && object v1 Pod "name: old-0, $(owner batch/v1 Job old)" "$(spec 1 'nodeName: a, hostNetwork: true,' "$port")" &&
    job 'name: new' 2 'hostNetwork: true,' "$port"; } >in.yaml
why 'the host port 7000/TCP is in use by the pod default/old-0 of job/old on a'
first 'use a free port instead of 7000'
has 'do without hostNetwork'
has 'job/new: spec.template.spec.hostNetwork$'
starts '/Never/s/7000/7001/'
starts '/Never/s/hostNetwork: true,//'
edit 's/cpu: 1}/cpu: 8}/'
why 'not enough free cpu'
absent 'free port instead'
{ node a && service Deployment 'name: d' "$(spec 1 '' 'ports: [{containerPort: 80, hostPort: 81}],')"; } >in.yaml
edit 's/replicas: 1/replicas: 2/'
why 'the host port 81/TCP is in use by another of its own pods on a'
first 'do without the host port 81'
has 'deployment/d: spec.template.spec.containers\[0\].ports$'
absent 'free port instead'

# pair FIELDS_OF_A_RUNNING_POD FIELDS_OF_A_PENDING_ONE
pair() {
    node a 'zone: east'
    object v1 Pod 'name: old, labels: {app: w}' "$(spec 1 "nodeName: a, $1")"
    object v1 Pod 'name: new, labels: {app: w}' "$(spec 1 "$2")"
}
term='topologyKey: zone, labelSelector: {matchLabels: {app: w}}'
anti="affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{$term}]}},"
pair '' "$anti" >in.yaml
why 'its pod anti-affinity (app=w) keeps it out of the zone of the pod default/old on a'
pair "$anti" '' >in.yaml
why "another pod's anti-affinity (app=w) keeps it out of the zone of the pod default/old on a"
pair '' "topologySpreadConstraints: [{$term, maxSkew: 1, minDomains: 2, whenUnsatisfiable: DoNotSchedule}]," >in.yaml
why '(zone, maxSkew 1): minDomains is 2, and the nodes have 1'
{ node b 'zone: west' && echo 'spec: {unschedulable: true}'; } >>in.yaml
why 'east has 1 of the pods and west has 0, with nodes such as b, which is cordoned'
edit 's/zone: east//'
why 'a lacks that label'
pair '' '' | sed 's/pods: 9/pods: 1/' >in.yaml
why 'at their pod limit (1 on a)'
{ node a && object v1 Pod "$(stored p)" "$(spec 1 'hostNetwork: true, hostUsers: false,')"; } >in.yaml
why 'hostUsers: false needs UserNamespacesHostNetworkSupport, which a lacks in status.declaredFeatures'
first 'do without hostNetwork with hostUsers: false'
starts 's/hostNetwork: true,//'
starts 's/status: {/&declaredFeatures: [UserNamespacesHostNetworkSupport], /'

mount='volumes: [{name: v, persistentVolumeClaim: {claimName: data}}],'
claim() {
    object v1 PersistentVolumeClaim "$(stored data), ${2-}" \
        "spec: {accessModes: [ReadWriteOncePod], resources: {requests: {storage: 1Gi}}, $1}"
}
{ pair "$mount" "$mount" && claim 'volumeName: disk' "annotations: {pv.kubernetes.io/bind-completed: 'yes'}"; } >in.yaml
why 'the PersistentVolume disk, which pvc/data names, does not exist, or the input omits that kind'
object v1 PersistentVolume 'name: disk' 'spec: {accessModes: [ReadWriteOncePod], capacity: {storage: 1Gi}, csi: {driver: d, volumeHandle: h}}' >>in.yaml
why 'the ReadWriteOncePod claim data is in use by the pod default/old on a'
has 'do without the volume data'
{ pair '' "$mount" && claim 'storageClassName: local' && object storage.k8s.io/v1 StorageClass 'name: local' \
    'provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer'; } >in.yaml
why 'the claim data has no volume of the StorageClass local (kubernetes.io/no-provisioner)'
first 'bind the PersistentVolumeClaim default/data'

# ---- missing objects ----

edit 's/storageClassName: local/storageClassName: locale/'
why 'the StorageClass locale, which pvc/data names, does not exist (there is local)'
first 'use the StorageClass local instead of locale'
{
    node a
    job 'name: j' 1 'resourceClaims: [{name: c, resourceClaimTemplateName: card}],'
    object resource.k8s.io/v1 DeviceClass 'name: nic' 'spec: {}'
    object resource.k8s.io/v1 ResourceSlice 'name: s' \
        'spec: {driver: x.example, nodeName: a, pool: {name: a, generation: 1, resourceSliceCount: 1}, devices: [{name: d0}, {name: d1}]}'
    object resource.k8s.io/v1 ResourceClaimTemplate 'name: card' 'spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: fpga}}]}}}'
} >in.yaml
why 'the DeviceClass fpga, which resourceclaimtemplate/card names, does not exist (there is nic); drivers publish 2 devices'
first 'create the DeviceClass fpga \(not verified\)'
has 'resourceclaimtemplate/card: spec.spec.devices.requests\[0\]'
expect 3 'create the DeviceClass fpga' doctor -f in.yaml
starts 's/fpga/nic/'
edit "s/fpga/nic, selectors: [{cel: {expression: 'false'}}]/"
why 'correct or remove the selectors in the request r'
edit 's/resourceClaimTemplateName/resourceClaimName/'
why 'the ResourceClaim card, which job/j names, does not exist'

# ---- values that admission adds ----

range() { object v1 LimitRange 'name: roomy' 'spec: {limits: [{type: Container, default: {memory: 64Gi, cpu: 1}}]}'; }
{ node a && range && job 'name: j' 1; } >in.yaml
why 'has 32Gi; the LimitRange roomy sets the default request memory=64Gi'
edit 's/requests: {cpu: 1/&, memory: 40Gi/'
why 'a pod requests 40Gi memory'
absent LimitRange
{ node a && range && job 'name: j' 1 && object v1 ResourceQuota 'name: q' 'spec: {hard: {requests.memory: 8Gi}}'; } >in.yaml
why 'the LimitRange roomy sets the default request memory=64Gi'
first 'state the request and limit for memory in each container of job/j'
{ node a && job 'name: j' 8 'runtimeClassName: vm,' && object node.k8s.io/v1 RuntimeClass 'name: vm' 'handler: vm
overhead: {podFixed: {cpu: 1}}
scheduling: {nodeSelector: {sandbox: vm}}'; } >in.yaml
why 'the RuntimeClass vm sets the node selector sandbox=vm'
has 'the RuntimeClass vm sets the pod overhead cpu=1'
has 'job/j: spec.template.spec.runtimeClassName'

# refusal POD_FIELDS MESSAGE
refusal() {
    node a
    replica x 1
    job "$(stored j)" 2 "$1"
    echo 'status: {ready: 0}'
    object v1 Event 'name: e' "involvedObject: {kind: Job, name: j, namespace: default}
type: Warning
reason: FailedCreate
lastTimestamp: '2026-06-01T00:00:00Z'
message: 'Error creating: $2'"
}
refusal 'serviceAccountName: bot,' 'error looking up service account default/bot: serviceaccount "bot" not found' >in.yaml
why 'create the ServiceAccount bot, or correct spec.template.spec.serviceAccountName of job/j'
refusal 'serviceAccountName: vm, runtimeClassName: vm,' 'pod rejected: RuntimeClass "vm" not found' >in.yaml
why 'the RuntimeClass vm does not exist'
{ range && refusal '' 'Invalid value: "2": must be less than or equal to cpu limit of 1'; } >in.yaml
why 'the LimitRange roomy sets the default limit cpu=1'
absent 'memory=64Gi'

# ---- no remedy ----

{ node a && echo 'spec: {taints: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]}' && job 'name: j' 1; } >in.yaml
why 'it has the taint node-role.kubernetes.io/control-plane'
first 'add a worker node'
finish
