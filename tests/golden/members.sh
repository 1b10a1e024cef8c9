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

finish
