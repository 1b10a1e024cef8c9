#!/bin/sh
# stale_waits.sh - a waiting job notices changes that no event about its own node announces.
set -u
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

ON_N1='nodeSelector: {rack: r-n1}'
half() { sed 's/cpu: 1}/cpu: 500m}/'; }
port() { sed 's/image: i,/& ports: [{containerPort: 80, hostPort: 80}],/'; }
claim='accessModes: [ReadWriteOnce], storageClassName: local'

args ''
{
    nodes 2 && pod old '' 'nodeName: n1' | half
    object storage.k8s.io/v1 StorageClass 'name: local' 'provisioner: l.io, volumeBindingMode: WaitForFirstConsumer'
    object v1 PersistentVolumeClaim 'name: data' "spec: {$claim, resources: {requests: {storage: 1Gi}}}"
    pod first '' "$ON_N1" | sed 's/cpu: 1}/cpu: 0}/' | port
    pod nominee '' 'volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]' 'nominatedNodeName: n1' | port
} >in.yaml
run 'PreBind moves a nomination'
saw '"object":"default/first".*"reason":"Unschedulable"' 0
saw '"op":"bind".*default/first' 0

args 'assumedRuntime: 10m, reserveAfter: 1m'
{
    nodes 2 | sed 's/labels: {/&zone: z, /'
    pod foe '' 'nodeName: n2, restartPolicy: Never' | sed 's/metadata: {/&labels: {app: foe}, /'
    pod later "$AT: 5m" 'nodeName: n1, restartPolicy: Never' && gang g 1
    pod g-1 "$AT: 6m" "$ON_N1, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
  [{topologyKey: zone, labelSelector: {matchLabels: {app: foe}}}]}}"
} >in.yaml
run 'a plan needs the end of an overdue pod on another node'
saw '"reason":"Lapsed"' 600

finish
