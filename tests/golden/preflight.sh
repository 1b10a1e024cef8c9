#!/bin/sh
# preflight.sh - muster preflight on files.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/support/expect.sh
. "$root/tests/support/expect.sh"

# finds CODE TEXT ARGUMENT... - for in.yaml; JSON, because the table wraps its lines
finds() {
    status=$1 finding=$2
    shift 2
    expect "$status" "$finding" preflight -o json -f in.yaml "$@"
}
pod() { printf -- '---\n{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {%s}}\n' "$1" "$2"; }

pod api 'containers: [{command: [kube-apiserver, "--feature-gates=GangScheduling=true,JobManagedBy=true"]}]' >in.yaml
finds 0 'name no removed gate' --to 1.36
finds 3 'GangScheduling was removed in v1.37' --to 1.37
absent JobManagedBy
finds 3 'JobManagedBy was removed in v1.38' --to v1.38.1
finds 3 'GangScheduling needs v1.35' --to 1.34
expect 3 'Remedy: remove it' preflight -f in.yaml
pod operator 'containers: [{image: operator, args: [--feature-gates=GangScheduling=true]}]' >in.yaml
finds 0 'no control plane pod'
finds 3 'too old' --to 1.28
finds 0 'are not checked' --to 1.39
echo '{apiVersion: kind.x-k8s.io/v1alpha4, kind: Cluster, featureGates: {WorkloadAwarePreemption: false}}' >in.yaml
finds 3 'WorkloadAwarePreemption was removed'

cat >in.yaml <<'YAML'
apiVersion: v1
kind: ConfigMap
metadata: {name: mixed}
data:
  other: "{ not yaml"
  dashboard.json: '{"panels": [{"expr": "sum by (type) (scheduler_queued_entities)"}]}'
  scheduler.yaml: |
    kind: KubeSchedulerConfiguration
    profiles: [{plugins: {permit: {enabled: [{name: GangScheduling}]}}}]
YAML
finds 0 'no query uses a renamed metric' --to 1.37
finds 3 'has no label type' --to 1.38
finds 3 'refuses GangScheduling under plugins.permit' --to 1.38
sed -i 's/_entities/&{job=\\"muster-metrics\\"}/' in.yaml
finds 0 'has no label type' --to 1.37

printf '%s\n' '{apiVersion: scheduling.k8s.io/v1alpha2, kind: PodGroup, metadata: {name: "a\e[2J"}}' >in.yaml
finds 0 'muster does not read' --to 1.36
expect 3 'group-objects' preflight -f in.yaml
absent "$(printf '\033')"
echo '{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup,
  spec: {schedulingPolicy: {basic: {}}, disruptionMode: {all: {}}}}' >in.yaml
finds 0 'no object has an obsolete' --to 1.37
finds 3 'refuses to create a basic group' --to 1.38

pod volcano 'nodeName: n1, containers: [{image: "example.com/vc-scheduler:v1"}]' >in.yaml
pod ours 'nodeName: n1, schedulerName: muster' >>in.yaml
finds 0 'on 1 node(s), such as n1'
finds 3 'also schedules pods with schedulerName volcano' --scheduler-name volcano

cp "$root/deploy/base/rbac.yaml" in.yaml
finds 0 'has the required permissions'
finds 0 'lack its ClusterRoleBinding' --identity other/account
finds 3 'lacks leases in coordination.k8s.io (get, update)' --scheduler-name default-scheduler
sed '/^- apiGroups: \[resource.k8s.io\]/,+2d' in.yaml >no-devices.yaml
expect 0 'resourceclaims in resource.k8s.io (list, watch), so pods that need DRA devices are held' \
    preflight -o json -f no-devices.yaml
rules() { sed -n '/^---/q; /^rules:/,$p' "$root/deploy/$1/rbac.yaml"; }
check "the static pod has the rules of deploy/base" [ "$(rules static-pod)" = "$(rules base)" ]
cp in.yaml whole.yaml
sed -i 's/get, list, watch, delete/get, list, watch/' in.yaml
printf -- '---\n{kind: ConfigMap, metadata: {name: muster-installation, namespace: kube-system}, data: {evictions: %s}}\n' \
    "'[\"Reclaim\"]'" >>in.yaml
finds 3 '"lacks pods (delete)"'
sed -i 's/"Reclaim"//' in.yaml
finds 0 'has the required permissions'
mv whole.yaml in.yaml
sed -i 's|pods/binding|pods/log|' in.yaml
finds 3 '"lacks pods/binding (create)"'

for body in 'containers: 1' 'containers: [1, {command: [[]], args: {}}]'; do
    pod '[]' "$body" >in.yaml
    finds 0 '"blocker": 0'
done
finds 2 'is not a version' --to 1.3x
finds 2 'expected NAMESPACE/NAME' --identity a/
echo '{' >in.yaml
finds 2 in.yaml
expect 2 missing.yaml preflight -f missing.yaml
finish
