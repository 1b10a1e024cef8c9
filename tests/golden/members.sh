#!/bin/sh
# members.sh - which members count towards a minimum, for native and foreign gangs.
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

args ''
# bound POD - the pattern of its binding
bound() { echo "\"op\":\"bind\".*/$1\""; }
# three - the group object of a gang of three, in the format $form
three() {
    case $form in
    native) gang g 3 ;;
    volcano) object scheduling.volcano.sh/v1beta1 PodGroup 'name: g' 'spec: {minMember: 3}' ;;
    esac
}
# one NAME [ANNOTATIONS] [SPEC] - a member of it
one() { if [ "$form" = native ]; then pod "g-$1" "${2-}" "${3-}"; else member "g$1" "${2-}" "${3-}"; fi; }

# ---- members on deleted nodes ----

# lost - two members lose their nodes at 60 s, and the third comes at 70 s
lost() {
    three
    node n1 "$DELETE: 60s"; node n2 "$DELETE: 60s"; node n3
    one 1 '' 'nodeName: n1'; one 2 '' 'nodeName: n2'; one 3 "$AT: 70s"
    pod other "$AT: 200s"
}
for form in native labels volcano; do
    lost >in.yaml
    run "$form: two members on deleted nodes"
    saw "$(bound 'g-?3')" ''
    saw "$(bound other)" 200

    { lost; node n1 "$AT: 100s"; node n2 "$AT: 110s"; } >in.yaml
    run "$form: their nodes return"
    saw "$(bound 'g-?3')" "$([ $form = native ] && echo 110 || echo 100)"

    { lost; for i in 4 5; do node "n$i" "$AT: 80s"; one $i "$AT: ${i}00s"; done; node n6; } >in.yaml
    run "$form: they are replaced"
    saw "$(bound 'g-?[345]')" '500 500 500'
done

form=native
lost >in.yaml
"$MUSTER" simulate -f in.yaml --profile upstream --feature-gates GenericWorkload=true --until 5m \
    -o effects >out
scenario='profile upstream counts them'
saw "$(bound g-3)" 70

# ---- succeeded members ----

# job COMPLETIONS - a gang of two pods at a time, of 100 s each
job() {
    object batch/v1 Job "name: j, annotations: {$RUN: 100s}" "spec: {parallelism: 2, completions: $1,
  scheduling: {schedulingPolicy: {gang: {minCount: 2}}}, template: {spec: {restartPolicy: Never,
    containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]}}}"
}
BIND='"op":"bind"'
{ nodes 2; job 3; } >in.yaml
run 'the last completion of a Job'
saw "$BIND" '0 0 105'
saw 'Broken|GangIncomplete' ''
expect 3 '1 pending' simulate -f in.yaml --profile upstream \
    --feature-gates GenericWorkload=true,WorkloadWithJob=true

{ nodes 2; job 4; pod other "$AT: 50s"; } >in.yaml
run 'a whole second wave is all or nothing'
saw "$BIND.*/j-" '0 0'

# of OWNER NAME [ANNOTATIONS] - a member with an owner that is not simulated, or with none
of() {
    owners=${1:+"{apiVersion: example.com/v1, kind: Run, name: r, uid: $1}"}
    pod "$2" "${3-}" | sed "s|metadata: {|&ownerReferences: [$owners], |"
}
# after OWNER - a gang of three, of which two succeed at 60 s and one is deleted
after() { nodes 3; gang g 3; of "$1" g-1 "$RUN: 60s"; of "$1" g-2 "$RUN: 60s"; of "$1" g-3 "$DELETE: 60s"; }
for owner in one ''; do
    { after "$owner"; of "$owner" g-4 "$AT: 100s"; } >in.yaml
    run "a replacement after its siblings have succeeded, owner [$owner]"
    saw "$(bound g-4)" 105

    { after "$owner"; for i in 4 5 6; do of "$owner" g-$i "$AT: 10${i}s"; done; } >in.yaml
    run "a wave that arrives pod by pod, owner [$owner]"
    saw "$(bound 'g-[456]')" '106 106 106'
done

{ after one; for i in 4 5 6; do of two g-$i "$AT: ${i}00s"; done; } >in.yaml
run 'a recreated job starts whole'
saw "$(bound 'g-[456]')" '600 600 600'

# attempt N - labels its input as this restart of a JobSet
attempt() { sed "/kind: Pod,/s|metadata: {|&labels: {jobset.sigs.k8s.io/restart-attempt: '$1'}, |"; }
{ after one | attempt 0; for i in 4 5 6; do of one g-$i "$AT: ${i}00s"; done | attempt 1; } >in.yaml
run 'a restarted JobSet starts whole'
saw "$(bound 'g-[456]')" '600 600 600'

done_pair() { nodes 2; gang g 2; pod g-1 "$RUN: 60s"; pod g-2 "$RUN: 60s"; }
{ done_pair; pod g-3 "$AT: 30s"; } >in.yaml
run 'a pod without an owner that waited for its siblings'
saw "$(bound g-3)" 60
{ done_pair; pod g-3 "$AT: 100s"; pod g-4 "$AT: 200s"; } >in.yaml
run 'pods without an owner after a complete run'
saw "$(bound 'g-[34]')" '200 200'

{ nodes 2; gang g 2; of one g-1 "$RUN: 60s, $DELETE: 90s"; of one g-2 "$DELETE: 60s"
  of one g-3 "$AT: 100s"; } >in.yaml
run 'a succeeded pod counts only while it exists'
saw "$(bound g-3)" ''

{ nodes 3; gang g 3; of one g-1 "$RUN: 60s"; of one g-2; of one g-3 "$DELETE: 60s"
  of one g-4 "$AT: 100s, simulate.muster/fail-bind: '3'"; } >in.yaml
run 'beside a running member there is no pause, and failed bindings back off'
saw "$(bound g-4)" '100 102 105 110'

args 'releaseBrokenAfter: 1m'
{ nodes 4; tree 2; for name in g-1 g-2 h-1; do of one $name "$RUN: 60s"; done
  of one h-2 "$DELETE: 60s"; of one h-3 "$AT: 100s"; } >in.yaml
run 'a branch that has succeeded counts for its tree'
saw "$(bound h-3)" 105
saw "$EVICT|Broken" ''

{ nodes 2; node n3 "$AT: 200s" | sed s/r-n3/r-n1/
  tree 1 | sed 's/minGroupCount: 1}}/&, schedulingConstraints: {topology: [{key: rack}]}/'
  for i in 1 2; do of one g-$i "$RUN: 60s" | sed 's/spec: {/&nodeName: n1, /'; of one h-$i; done; } >in.yaml
run 'the rest of a tree whose minimum has succeeded fits no rack'
saw SchedulerError ''
saw "$(bound 'h-[12]')" '200 200'

# two_jobs ANNOTATIONS_OF_H1 - a tree of two Jobs: g succeeds at 60 s, and h loses a pod
two_jobs() {
    nodes 4; tree 2; of one g-1 "$RUN: 60s"; of one g-2 "$RUN: 60s"
    of two h-1 "$1"; of two h-2 "$DELETE: 70s"
}
{ two_jobs ''; of two h-3 "$AT: 100s"; } >in.yaml
run 'a branch with another owner has succeeded'
saw "$(bound h-3)" 100
{ two_jobs "$RUN: 60s"; of two h-3 "$AT: 100s"; } >in.yaml
run 'so has the sibling of the replacement'
saw "$(bound h-3)" 105
{ two_jobs "$RUN: 60s"; for name in h-3 h-4; do of three $name "$AT: 100s"; done
  for name in g-3 g-4; do of four $name "$AT: 200s"; done; } >in.yaml
run 'a tree of recreated Jobs starts whole'
saw "$(bound '[gh]-[34]')" '200 200 200 200'

# waves - a gang of three succeeds at 60 s; then one node is free, and from 300 s three are
waves() {
    three; node n1; node n2 "$DELETE: 70s"; node n3 "$DELETE: 70s"
    node n4 "$AT: 300s"; node n5 "$AT: 300s"
    for i in 1 2 3; do one $i "$RUN: 60s"; done
    i=4
    for at; do one $i "$AT: ${at}s"; i=$((i + 1)); done
}
owned() { sed '/kind: Pod,/s|metadata: {|&ownerReferences: [{apiVersion: example.com/v1, kind: Run, name: r, uid: r}], |'; }
args ''
for form in native labels volcano; do
    waves 100 100 | owned >in.yaml
    run "$form: a last wave below the minimum is all or nothing"
    saw "$(bound 'g-?[45]')" '300 300'

    waves 100 101 102 | owned >in.yaml
    run "$form: a wave does not start with its first pod"
    saw "$(bound 'g-?[456]')" '300 300 300'

    waves 100 | owned >in.yaml
    run "$form: a last pod starts after the pause"
    saw "$(bound 'g-?4')" 105
done

# ---- subgroups of a foreign gang ----

# replicas MINIMUM [ANNOTATIONS_OF_B3] [ANNOTATIONS_OF_THE_GROUP] - a and b, of three pods each
replicas() {
    nodes 6
    object scheduling.volcano.sh/v1beta1 PodGroup "name: g, annotations: {${3-}}" "spec: {minMember: 3,
  subGroupPolicy: [{name: r, matchLabelKeys: [r], subGroupSize: 3, minSubGroups: $1,
    labelSelector: {matchExpressions: [{key: r, operator: Exists}]}}]}"
    for name in a1 a2 a3 b1 b2 b3; do
        pod $name "scheduling.k8s.io/group-name: g, $([ $name != b3 ] || echo "${2-}")" |
            sed "s|metadata: {|&labels: {r: ${name%?}}, |"
    done
}
args 'releaseBrokenAfter: 1m'
replicas 1 "$DELETE: 60s" >in.yaml
run 'a spare subgroup is released alone'
saw '"event".*"GangBroken".*volcano:g:r.b: 2 of 3 required members are live"' 90
saw "$EVICT" '150 150'
saw "$EVICT.*/b[12]\"" '150 150'
saw Healthy ''

replicas 2 "$DELETE: 60s" >in.yaml
run 'a needed subgroup takes its gang along'
saw "$EVICT" '150 150 150 150 150'
saw '"op":"event".*"GangBroken"' 90

replicas 1 "$RUN: 60s" >in.yaml
run 'a subgroup that is completing stays'
saw "$EVICT|GangBroken" ''

replicas 1 "$DELETE: 60s" 'scheduling.muster/disruption-mode: all' >in.yaml
run 'a gang that is disrupted whole keeps its subgroup'
saw "$EVICT" ''

# ---- the commands agree ----

GONE='1 terminating, 1 on a deleted node'
for form in native labels; do
    { three; node n1; node n2
      one 1 '' 'nodeName: n1' | sed 's/status: {}/status: {phase: Running}/'
      one 2 '' 'nodeName: n2' | sed 's/metadata: {/&deletionTimestamp: "2026-06-01T01:00:00Z", deletionGracePeriodSeconds: 3600, /'
      one 3 '' 'nodeName: gone'; } |
        sed '/minCount/s/}$/, status: {conditions: [{type: PodGroupInitiallyScheduled, status: "True", reason: Scheduled, message: "", lastTransitionTime: "2026-05-31T00:00:00Z"}]}}/' >in.yaml
    name=$([ $form = native ] && echo g || echo labels:g)
    expect 0 "1 of at least 3 members are left; $GONE" status -f in.yaml
    check "$form: status counts one" grep -Eq 'gang +3 +1 +1 +1 +0 +Partial +[0-9]+s +Degraded:' out
    expect 0 '"lost": 1' status -f in.yaml -o json
    "$MUSTER" doctor -f in.yaml -o json >out
    check "$form: doctor counts one" grep -qF 'only 1 of its 3 required pods has a node' out
    check "$form: doctor lists the rest" grep -qF "0 Pending, 1 Running, 0 Succeeded, 0 Failed; $GONE" out
    expect 0 "1 of at least 3 members are left; $GONE" explain "podgroup/$name" -f in.yaml
    expect 0 "1 of at least 3 members are left; $GONE" simulate -f in.yaml --until 10s
    expect 0 '1 of 3 required members are live' simulate -f in.yaml --until 2m
    check "$form: simulate counts one" grep -Eq ' 1/1 +Partial .* broken: ' out
    expect 0 'groups: 0 of 1 scheduled' simulate -f in.yaml --until 2m
    expect 0 '"members":1,"nodes":["n1"]' simulate -f in.yaml --until 2m -o html
done

# ended PHASE [SPEC] - a gang of two with one member in this phase
ended() { nodes 2; gang g 2; pod g-1 '' 'nodeName: n1' "phase: $1"; pod g-2 '' "${2-}"; }
ended Succeeded 'nodeName: n2' >in.yaml
expect 0 Completing status -f in.yaml
expect 0 '0 blockers' doctor -f in.yaml
expect 0 'groups: 1 of 1 scheduled' simulate -f in.yaml --until 1s
form=labels
{ nodes 3; one 1 '' 'nodeName: n1' | sed 's/status: {}/status: {phase: Succeeded}/'
  one 2 '' 'nodeName: n2'; one 3 '' 'nodeName: n3'; } >in.yaml
expect 0 Completing status -f in.yaml
check 'a foreign gang shows its declared minimum' grep -Eq 'gang +3 +2 +2 ' out
expect 0 '0 blockers' doctor -f in.yaml
ended Failed 'nodeName: n2' >in.yaml
expect 0 Degraded status -f in.yaml
expect 3 broken-gang doctor -f in.yaml
expect 0 '1 of at least 2 members are left' simulate -f in.yaml --until 1s
ended Succeeded >in.yaml
expect 3 'not attempted yet' status -f in.yaml
expect 0 '0 blockers' doctor -f in.yaml
expect 0 '(2 pods at once)' explain podgroup/g -f in.yaml -o wide
check 'explain names the success' grep -q '1 succeeded' out
absent remedy

finish
