#!/bin/sh
# stored_holds.sh - a restart hold is a condition, from which a new leader and the commands read it.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

NOW='terminationGracePeriodSeconds: 0' HOLDING='Restarting.*Holding' ENDED='Restarting.*Ended'
bound() { saw "\"op\":\"bind\".*/$1\",\"node\":\"${3-}" "$2"; }
small() { pod small "$AT: 5s"; }
# hand_over NAME [SED] - a new leader finds the edited state.yaml and more.yaml when it was written
hand_over() {
    sed -E "${2-}" state.yaml | cat - more.yaml >in.yaml
    : >more.yaml
    run "$1"
}
args ''
: >more.yaml

# ---- on a group ----

{ nodes 3; gang g 3; pod g-1; for k in 2 3; do pod "g-$k" "$DELETE: 10m" "$NOW"; done; small; } >in.yaml
for k in 4 5; do pod "g-$k" "$AT: 11m"; done >>in.yaml
run 'two members are lost'
state 610s
saw "$HOLDING" 601
saw "$ENDED" 660
saw 'small.*PodScheduled.*restarting gang' 601
saw 'small.*PodScheduled.*available: 3 Insufficient' '5 661'

held='on n2, n3, until 2026-06-01T00:12:00Z'
expect 3 "restart of PodGroup default/g: 2 pods, cpu 2 $held" explain -f state.yaml pod/small
expect 3 'wait 119s' explain -f state.yaml pod/small
expect 3 "restarting: capacity for 2 lost pods is held $held" explain -f state.yaml podgroup/g
absent 'resolve what'
expect 3 "  Restarting: capacity for 2 lost pods is held" status -f state.yaml
expect 0 'default/g   restart' top nodes -f state.yaml
expect 0 'wait for its controller' doctor -f state.yaml
absent broken-gang
expect 3 'capacity for 2 lost pods is held on' simulate -f state.yaml --until 0 -o html

# A snapshot has its own clock, and a timeline that starts from it keeps that.
sed 's/2026-06-01/2026-09-01/g' state.yaml >later.yaml
pod late "$AT: 20s" >late.yaml
expect 3 'until 2026-09-01T00:12:00Z' simulate -f later.yaml --until 0 --explain
expect 3 'until 2026-09-01T00:12:00Z' simulate -f later.yaml -f late.yaml --until 30s --explain

hand_over 'the hold ends when it would have'
bound small 119
saw "$ENDED" 119
for k in 4 5; do pod "g-$k"; done >more.yaml
hand_over 'the replacements exist'
bound 'g-[45]' '0 0'
{ for k in 4 5; do pod "g-$k" '' "nodeName: n$((k - 2))"; done; node n4; } >more.yaml
hand_over 'the condition is stale'
bound small 0 n4
saw "$ENDED" 0
for k in 4 5; do pod "g-$k" "$AT: 1m"; done >more.yaml
hand_over 'a held node is gone' 's/node=n3/node=gone/'
bound 'g-[45]' '60 60'
for k in 4 5; do pod "g-$k" "$AT: 20s, $DELETE: 25s" "$NOW"; done >more.yaml
hand_over 'the credit is not renewed' 's/credit=[0-9]+/credit=31/'
bound small 40
hand_over 'its workload is gone' 's/scheduler=/workload=1 wanted=1 &/'
bound small 0
hand_over 'another scheduler has written it' 's/scheduler=/&other/'
bound small 0
saw "$ENDED" ''
for edit in 's/until=2026/until=2025/' 's/since=/&x/' 's/minimum=3/minimum=-3/' 's/cpu:1/:,cpu:-1,x:1e99,,cpu/'; do
    hand_over "$edit" "$edit"
    bound small 0
done
hand_over 'absurd times' 's/(until|patience)=2026/\1=2100/g; s/credit=[0-9]+/credit=4000000000/'
bound small 899

{ nodes 2 | sed 's/cpu: "1"/cpu: "3"/'; gang g 2; pod g-1 '' 'nodeName: n1'
    pod g-2 "$DELETE: 10m" "nodeName: n2, $NOW" | sed 's/cpu: 1/cpu: 3/'; } >in.yaml
state 610s
pod small '' 'nodeSelector: {rack: r-n2}' >more.yaml
hand_over 'the lost size is held'
bound small 119

{ nodes 2; gang g 2; pod g-1; pod g-2 "$DELETE: 10m"; small; } >in.yaml
state 610s
expect 3 Restarting status -f state.yaml
hand_over 'a member still terminates'
bound small 150

# The second leader writes what it has restored when it loses a further member.
{
    nodes 3; gang g 3 '' 'priorityClassName: high'; small
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 7'
    spec="$NOW, priorityClassName: high, activeDeadlineSeconds: 7200"
    { pod g-1 '' "$spec"; pod g-2 'later: 5s' "$spec"; pod g-3 "$DELETE: 10m" "$spec"; } |
        sed 's|metadata: {|&labels: {scheduling.muster/queue: a}, |'
} >in.yaml
state 610s
hand_over 'rank and times are kept' "s|later:|$DELETE:|; s/like=/unknown=/"
saw 'priority=7 queue=a requests=cpu:1 [^ ]* first_start=2026-06-01T00:00:00Z runtime=7200 deadline=7200' '1 6'

# ---- on a member ----

form=labels
{ nodes 3; member a1 "$DELETE: 605s" "$NOW"; member a2; member a3 "$DELETE: 10m" "$NOW"; small; } >in.yaml
run 'the carrier is lost'
saw "/a1\".*$HOLDING" 601
saw "/a2\".*$HOLDING" 606
state 610s
hand_over 'the next carrier has both'
bound small 119
{
    nodes 3; small
    for k in 1 2 3; do
        member "a$k" '' "nodeName: n$k"
        member "a$k" "$AT: 10m" "nodeName: n$k" | sed 's/status: {/&phase: Failed/'
    done
} >in.yaml
run 'all members fail'
saw "$HOLDING" 601
state 602s
for k in 4 5 6; do member "a$k" "$AT: 5s"; done >more.yaml
hand_over 'a failed pod is the carrier'
bound 'a[456]' '5 5 5'
saw "$ENDED" 5

# ---- what a tenant can write ----

message='gang=volcano:g scheduler=default-scheduler since=2026-06-01T00:00:00Z patience=2026-06-01T00:09:00Z'
{
    nodes 1; pod small
    object scheduling.volcano.sh/v1beta1 PodGroup 'name: g' "spec: {minMember: 1}, status: {conditions: [{status: 'True',
      type: scheduling.muster/Restarting, message: '$message credit=900 minimum=1 requests=cpu:1 node=n1'}]}"
} >in.yaml
run "Volcano's PodGroup"
bound small 0

{ nodes 1; gang g 2; pod g-1 '' 'nodeName: n1'; } |
    sed 's|name: g-1,|& ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: j, controller: true}],|' >in.yaml
expect 3 'suspend its job' doctor -f in.yaml
finish
