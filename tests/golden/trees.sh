#!/bin/sh
# trees.sh - CompositePodGroups in simulate, explain and status.
set -eu
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

# group KIND FIELD NAME PARENT MINIMUM
group() {
    cat <<END
---
apiVersion: scheduling.k8s.io/v1beta1
kind: $1
metadata: {name: $3, annotations: {${annotations-}}}
spec:
  workloadRef: {workloadName: w, templateName: t}
  schedulingPolicy: {gang: {$2: $5}}
  ${4:+parentCompositePodGroupName: $4}
END
}

composite() {
    group CompositePodGroup minGroupCount "$@"
}

# leaf NAME PARENT MINIMUM PODS
leaf() {
    group PodGroup minCount "$@"
    for i in $(seq "$4"); do
        cat <<END
---
apiVersion: v1
kind: Pod
metadata: {name: $1-$i}
spec:
  schedulingGroup: {podGroupName: $1}
  containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]
END
    done
}

{ leaf a root 2 2 && composite mid root 1 && leaf b mid 3 3; } >below.yaml
{ composite root '' 2 && cat below.yaml; } >tree.yaml

expect 0 '  └─b' simulate -f tree.yaml --nodes 5:cpu=1
expect 0 CompositePodGroupInitiallyScheduled simulate -f tree.yaml --nodes 5:cpu=1 -o yaml
cp out bound.yaml
expect 0 '└─cpg/mid' status -f bound.yaml
absent Degraded
expect 0 '"childrenScheduled": 2' status -f bound.yaml -o json

for target in cpg/root compositepodgroup/default/mid podgroup/a; do
    expect 3 'PodGroup b fails' explain -f tree.yaml --nodes 3:cpu=1 "$target" -o wide
done
expect 3 'add 2 nodes like' explain -f tree.yaml --nodes 3:cpu=1
check 'a tree is explained once' [ "$(grep -c '^[A-Za-z]*Group ' out)" -eq 1 ]
expect 3 '"failingChild":{"kind":"PodGroup","name":"b"' explain -f tree.yaml --nodes 3:cpu=1 -o json
expect 3 'child mid/b' explain -f tree.yaml --nodes 3:cpu=1 --preemption podgroup/a
expect 3 'PodGroup b fails' simulate -f tree.yaml --nodes 3:cpu=1 --explain
expect 2 'no CompositePodGroup "a"' explain -f tree.yaml --nodes 3:cpu=1 cpg/a

expect 3 'create the CompositePodGroup default/root' explain -f below.yaml --nodes 5:cpu=1
expect 3 'Missing: the CompositePodGroup root does not exist' status -f below.yaml
expect 3 'there is no CompositePodGroup of this name' status -f below.yaml -o json

{ composite root '' 3 && cat below.yaml; } >short.yaml
expect 3 'create 1 more child group of root (it has 2 of 3)' explain -f short.yaml --nodes 9:cpu=1
leaf c root 2 1 >>short.yaml
expect 3 'create 1 more pod like default/c-1' explain -f short.yaml --nodes 9:cpu=1
expect 3 'Incomplete: c has only 1 of its 2 required pods' status -f short.yaml
expect 3 '2 of at least 3 child groups are complete' status -f short.yaml -o json

{ composite root mid 2 && cat below.yaml; } >cycle.yaml
expect 3 'cycle detected in hierarchy: mid -> root -> mid' simulate -f cycle.yaml --nodes 5:cpu=1
expect 3 'of the cycle without its parent' explain -f cycle.yaml --nodes 5:cpu=1 cpg/mid
expect 3 'it is its own ancestor' status -f cycle.yaml

# The finalizer keeps a composite until its children are gone.
(annotations='simulate.muster/delete-at: 5s' && composite root '' 2) >deleted.yaml
expect 0 'name: root' simulate -f deleted.yaml -f below.yaml --nodes 5:cpu=1 -o yaml
expect 0 'kind: Node' simulate -f deleted.yaml --nodes 5:cpu=1 -o yaml
absent 'name: root'

finish
