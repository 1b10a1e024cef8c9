#!/bin/sh
# nominees.sh - a standalone pod that waits for its victims is attempted only when that can help.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

tiny() {
    object v1 Pod "name: tiny$1, annotations: {$DELETE: $1s}" \
        'spec: {nodeName: n3, priorityClassName: p9, terminationGracePeriodSeconds: 0, containers: [{name: c, image: i}]}'
}
# world [ANNOTATIONS OF THE POD ON n3]
world() {
    nodes 3
    for value in 9 10; do object scheduling.k8s.io/v1 PriorityClass "name: p$value" "value: $value"; done
    pod low1 '' 'nodeName: n1, terminationGracePeriodSeconds: 300'
    pod low2 '' 'nodeName: n2, terminationGracePeriodSeconds: 300'
    pod peer "${1-}" 'nodeName: n3, priorityClassName: p9, terminationGracePeriodSeconds: 0'
    pod first '' 'priorityClassName: p9'
    pod second '' 'priorityClassName: p9'
    for at in 20 40 60 80; do tiny $at; done
}
args ''

world >in.yaml
run 'deletions that free nothing'
saw "$EVICT" '0 0'
saw '"op":"bind"' '300 300'
check 'they cause no attempts' [ "$(grep '"op":"attempt"' out | grep -cE '"at":"(40|60|80)')" = 0 ]

world "$DELETE: 100s" >in.yaml
run 'another node becomes free'
saw '"op":"bind".*first.*"n3"' 100
saw '"op":"bind".*second' 300
check 'it wakes one pod' [ "$(grep '"op":"attempt"' out | grep -c '"at":"100')" = 1 ]

{ world; pod higher "$AT: 100s" 'priorityClassName: p10'; } >in.yaml
run 'a nomination is lost'
saw '"op":"bind".*higher' 300
check 'one of the two still starts' [ "$(grep -cE '"op":"bind".*(first|second)' out)" = 1 ]

{
    world | sed '/name: second/,+1d'
    node n2 "$AT: 100s" | sed 's/status:/spec: {unschedulable: true}, &/'
} >in.yaml
run 'the nominated node is cordoned'
saw "$EVICT" '0 100'
saw '"op":"bind".*first.*"n1"' 400

finish
