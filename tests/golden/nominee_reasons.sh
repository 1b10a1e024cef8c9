#!/bin/sh
# nominee_reasons.sh - a node that is refused only because of a nominated pod still says why.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

# reason NAME TEXT - of the pod "late" in in.yaml, in both profiles
reason() {
    for profile in upstream muster; do
        "$MUSTER" explain --scores -o json --profile $profile -f in.yaml >out 2>&1
        check "$1, profile $profile" grep -q "\"pod\":\"default/late\",\"node\":\"n1\".*$2" out
    done
}
claim() {
    object v1 PersistentVolume "name: $1" "spec: {csi: {driver: d, volumeHandle: $1}}"
    object v1 PersistentVolumeClaim "name: $1, annotations: {pv.kubernetes.io/bind-completed: 'yes'}" \
        "spec: {volumeName: $1}, status: {phase: Bound}"
}
{
    node n1 | sed 's/cpu: "1"/cpu: "2"/'
    object storage.k8s.io/v1 CSINode 'name: n1' 'spec: {drivers: [{name: d, nodeID: n1, allocatable: {count: 9}}]}'
    claim nominee-v
    claim data
    pod nominee '' 'volumes: [{name: v, ephemeral: {volumeClaimTemplate: {spec: {}}}}]' 'nominatedNodeName: n1'
    pod late '' 'volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]'
} >in.yaml
reason 'a claim that the nominee does not own' 'PVC default/nominee-v was not created for pod default/nominee'

# More resources than a verdict has bits; the nominee takes the last of them.
many=$(for i in $(seq 10 39); do printf 'example.com/r%s: 1, ' "$i"; done)
{
    node n1 | sed "s|cpu: \"1\"|$many cpu: 2|"
    pod late | sed "s|requests: {cpu: 1}|requests: {$many}, limits: {$many}|"
    pod nominee '' '' 'nominatedNodeName: n1' |
        sed 's|requests: {cpu: 1}|requests: {example.com/r39: 1}, limits: {example.com/r39: 1}|'
} >in.yaml
reason 'the thirtieth extended resource' '"reasons":\["Insufficient example.com/r39"\]'

sed -i '1,2s|example.com/r38: 1|example.com/r38: 0|' in.yaml
"$MUSTER" explain --scores --all-plugins -o json --profile upstream -f in.yaml >out 2>&1
check 'each plugin alone speaks of the node without nominees' grep -q \
    '"filter":[^]]*r38","Insufficient example.com/r39"\].*"filters":[^]]*\["Insufficient example.com/r38"\]' out

finish
