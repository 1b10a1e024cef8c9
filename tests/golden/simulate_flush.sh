#!/bin/sh
# simulate_flush.sh - a simulation does not end while another attempt would succeed.
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

# kube-scheduler has no queueing hint for the deletion of the node of a repelling pod.
cat >in.yaml <<'END'
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata: {name: old, labels: {rack: a}, annotations: {simulate.muster/delete-at: 15s}}
  status: {allocatable: {pods: "9"}}
- apiVersion: v1
  kind: Node
  metadata: {name: new, labels: {rack: a}}
  status: {allocatable: {pods: "9"}}
- apiVersion: v1
  kind: Pod
  metadata: {name: exclusive}
  spec:
    nodeName: old
    containers: [{name: c, image: i}]
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack, labelSelector: {}}]
- apiVersion: v1
  kind: Pod
  metadata: {name: waiting}
  spec: {containers: [{name: c, image: i}]}
END
expect 0 waiting simulate -f in.yaml --until 20s
expect 3 waiting simulate -f in.yaml --until 20s --profile upstream
expect 0 waiting simulate -f in.yaml --profile upstream
finish
