#!/bin/sh
# simulate_terminating.sh - pods that are already terminating in the input.
set -eu
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

# input METADATA SPEC [ARRIVAL] - a terminating pod with these fields holds the CPU that pod new needs
input() {
    arrival="annotations: {simulate.muster/arrive-at: ${3-0s}}"
    containers='containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]'
    cat >in.yaml <<END
apiVersion: v1
kind: Node
metadata: {name: n1}
status: {allocatable: {cpu: 1, pods: 10}}
---
apiVersion: v1
kind: Pod
metadata: {$1 name: old, deletionTimestamp: "2031-05-01T10:00:00Z", $arrival}
spec: {$2 nodeName: n1, $containers}
---
apiVersion: v1
kind: Pod
metadata: {name: new, $arrival}
spec: {$containers}
END
}
ends_at() {
    expect 3 '1 pending' simulate -f in.yaml --until "$(($1 - 1))s"
    expect 0 '0 pending' simulate -f in.yaml --until "$(($1 + 1))s"
}

input '' ''
ends_at 30
expect 0 '0 pending' simulate -f in.yaml --deletions instant --until 1s
expect 3 '1 pending' simulate -f in.yaml --profile upstream
expect 3 'terminating' explain pod/new -f in.yaml
input '' 'terminationGracePeriodSeconds: 600,'
ends_at 600
expect 0 '0 pending' simulate -f in.yaml
input 'deletionGracePeriodSeconds: 5,' 'terminationGracePeriodSeconds: 600,'
ends_at 5
input '' '' 100s
ends_at 130
finish
