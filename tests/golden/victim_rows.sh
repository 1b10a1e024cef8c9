#!/bin/sh
# victim_rows.sh - the search for victims skips nodes, but none on which an eviction helps.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

classes() { for value; do object scheduling.k8s.io/v1 PriorityClass "name: p$value" "value: $value"; done; }

args ''
{
    classes 0 40 50 100
    node n1
    gang v 1 "$AT: 20s" 'priorityClassName: p0'
    pod v-1 '' 'nodeName: n1, priorityClassName: p100'
    pod early "$DELETE: 10s" 'priorityClassName: p40'
    pod late "$AT: 30s" 'priorityClassName: p50'
} >in.yaml
run 'a late group lowers the priority of its pod'
saw "$EVICT" 30

{
    classes 50
    for n in n1 n2; do
        object v1 Node "name: $n, labels: {zone: z, own: $n}" 'status: {allocatable: {cpu: "1", pods: "9"}}'
    done
    pod shy '' 'nodeName: n2, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
      [{topologyKey: zone, labelSelector: {}}]}}'
    gang g 1 '' 'priorityClassName: p50'
    pod g-1 '' 'priorityClassName: p50, nodeSelector: {own: n1}'
} >in.yaml
run 'a pod on an unsuitable node repels the gang from its zone'
saw "$EVICT" 0

finish
