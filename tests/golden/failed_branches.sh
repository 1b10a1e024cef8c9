#!/bin/sh
# failed_branches.sh - the victims of a tree whose first child places a pod and then fails.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

# victims PROFILE NAMES [OPTION...]
victims() {
    profile=$1 want=$2
    shift 2
    "$MUSTER" simulate -f in.yaml --profile "$profile" "$@" -o effects --feature-gates \
        GenericWorkload=true,TopologyAwareWorkloadScheduling=true,CompositePodGroup=true >out 2>&1
    got=$(sed -n 's|.*"op":"delete".*"object":"default/\([a-z]*\)".*|\1|p' out | sort | xargs)
    check "profile $profile $* evicts [$got], want [$want]" [ "$got" = "$want" ]
}
low() { pod "$1" '' "nodeName: $2, priorityClassName: low" 'phase: Running'; }

# g-1 takes n1 until g-2 fails; then h-1 does. Only h-1 needs room there.
{
    object scheduling.k8s.io/v1 PriorityClass 'name: low' 'value: -1'
    nodes 3
    low first n1 && low second n2 && low elsewhere n3
    tree 1
    pod g-1 '' 'nodeSelector: {rack: r-n1}'
    pod g-2 '' 'nodeSelector: {rack: none}'
    pod h-1 '' 'nodeSelector: {rack: r-n1}'
    pod h-2 '' 'nodeSelector: {rack: r-n2}'
} >in.yaml
victims upstream 'first second'
victims muster 'first second'

# With a second CPU, the pod on n1 stays too, although g-1 and h-1 want the same device.
claim() {
    object resource.k8s.io/v1 ResourceClaim "name: $1" \
        'spec: {devices: {requests: [{name: r, exactly: {deviceClassName: any}}]}}'
}
{
    sed -e '/name: n1,/s/cpu: "1"/cpu: "2"/' \
        -e '/value: g-1/s/nodeSelector/resourceClaims: [{name: c, resourceClaimName: g}], &/' \
        -e '/value: h-1/s/nodeSelector/resourceClaims: [{name: c, resourceClaimName: h}], &/' in.yaml
    object resource.k8s.io/v1 DeviceClass 'name: any' 'spec: {}'
    object resource.k8s.io/v1 ResourceSlice 'name: s' 'spec: {driver: d.example.com, nodeName: n1,
  pool: {name: p, generation: 1, resourceSliceCount: 1}, devices: [{name: d}]}'
    claim g && claim h
} >devices.yaml
mv devices.yaml in.yaml
cat >config.yaml <<'END'
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles: [{plugins: {filter: {enabled: [{name: DynamicResources}]}}}]
END
victims upstream second
victims upstream second --config config.yaml

# Without it, that pod goes, whichever filter is asked first.
sed -i '/name: n1,/s/cpu: "2"/cpu: "1"/' in.yaml
victims upstream 'first second'
victims upstream 'first second' --config config.yaml

finish
