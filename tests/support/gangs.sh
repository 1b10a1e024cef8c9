# shellcheck shell=sh disable=SC2034,SC2154
# gangs.sh - small gangs in the simulator, and checks of their effects. Includes expect.sh.
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

AT=simulate.muster/arrive-at DELETE=simulate.muster/delete-at RUN=simulate.muster/run-for
object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@"; }
# node NAME [ANNOTATIONS]
node() {
    object v1 Node "name: $1, labels: {rack: r-$1}, annotations: {${2-}}" \
        'status: {allocatable: {cpu: "1", pods: "9"}}'
}
nodes() { for i in $(seq "$1"); do node "n$i"; done; }
# gang NAME MINIMUM [ANNOTATIONS] [SPEC]
gang() {
    object scheduling.k8s.io/v1beta1 PodGroup "name: $1, uid: $1, annotations: {${3-}}" \
        "spec: {schedulingPolicy: {gang: {minCount: $2}}, ${4-}}"
}
# pod NAME [ANNOTATIONS] [SPEC] [STATUS]; "g-1" is a member of g
pod() {
    case $1 in *-*) group="schedulingGroup: {podGroupName: ${1%-*}}," ;; *) group= ;; esac
    object v1 Pod "name: $1, annotations: {${2-}}" "spec: {$group containers: [{name: c, image: i,
  env: [{name: TOKEN, value: $1}], resources: {requests: {cpu: 1}}}], ${3-}}, status: {${4-}}"
}
pods() { for name; do pod "$name"; done; }
# tree MINIMUM - a root t over the gangs g and h of two members each
tree() {
    ref='workloadRef: {workloadName: w, templateName: t}'
    object scheduling.k8s.io/v1alpha3 CompositePodGroup 'name: t, uid: t' \
        "spec: {schedulingPolicy: {gang: {minGroupCount: $1}}, $ref}"
    for name in g h; do gang $name 2 '' "parentCompositePodGroupName: t, $ref"; done
}
args() {
    echo "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
  profiles: [{pluginConfig: [{name: GangScheduling, args: {$1}}]}]}" >config.yaml
}
# run NAME - simulates in.yaml for 30 minutes and replays that; the effects are in "out"
run() {
    scenario=$1
    node end "$AT: 30m" >end.yaml
    "$MUSTER" simulate -f in.yaml -f end.yaml --config config.yaml --until 29m -o effects \
        --record run.jsonl >out 2>&1
    check "$1: runs" grep -q '"attempt"' out
    check "$1: replays" replays
}
replays() { "$MUSTER" simulate --replay run.jsonl >/dev/null; }
# state TIME - the objects at that time go to state.yaml, without their future
state() {
    "$MUSTER" simulate -f in.yaml -f end.yaml --config config.yaml --until "$1" -o yaml |
        sed 's|simulate.muster/|past/|' >state.yaml
}
# saw PATTERN SECONDS - the times of all matching effects
saw() {
    got=$(grep -E -- "$1" out | sed -n 's/.*"at":"\([0-9]*\).*/\1/p' | xargs)
    check "$scenario: $1 at [$got], want [$2]" [ "$got" = "$2" ]
}
BROKEN='"reason":"Broken"' EVICT='"op":"delete".*"Pod"'
LABEL=pod-group.scheduling.sigs.k8s.io
# member NAME [ANNOTATIONS] [SPEC] - of a gang of three, in the format $form
member() {
    labels='' annotations=''
    case $form in
    labels) labels="$LABEL/name: g, $LABEL/min-available: '3'" ;;
    coscheduling) labels='scheduling.x-k8s.io/pod-group: g' ;;
    volcano) annotations="scheduling.k8s.io/group-name: g, volcano.sh/task-spec: ${1%?}," ;;
    esac
    pod "$1" "$annotations ${2-}" "${3-}" | sed "s|metadata: {|&labels: {$labels}, |"
}
