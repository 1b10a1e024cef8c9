# shellcheck shell=sh
# workloads.sh - manifests and checks for the tests of workloads. It includes expect.sh.
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

# object API_VERSION KIND METADATA REST
object() { printf -- '---\napiVersion: %s\nkind: %s\nmetadata: {%s}\n%s\n' "$@"; }
# template [POD_SPEC_FIELDS] - a pod of one CPU
template() { echo "{metadata: {labels: {app: w}}, spec: {${1-} containers: [$container]}}"; }
# at ANNOTATION VALUE
at() { echo "annotations: {simulate.muster/$1: '$2'}"; }
# sim CODE TEXT NODES [FLAG...] - simulates in.yaml on nodes of one CPU
sim() {
    sim_code=$1 sim_text=$2 sim_nodes=$3
    shift 3
    expect_wide "$sim_code" "$sim_text" simulate -f in.yaml --nodes "$sim_nodes:cpu=1,memory=8Gi" "$@"
}
has() { check "prints $1" grep -qE -- "$1" out; }
# commands [ARGUMENT...] - puts the commands of explain's JSON in "out"; its text has none that stop other users' jobs
commands() {
    "$MUSTER" explain -f in.yaml -o json "$@" 2>/dev/null | python3 -c 'import json, sys
for line in sys.stdin:
    for fix in json.loads(line)["fixes"]:
        print(*fix.get("commands", []), sep="\n")' >out
}
# has_command TEXT [ARGUMENT...]
has_command() {
    command_text=$1
    shift
    commands "$@"
    check "has the command $command_text" grep -qF -- "$command_text" out
}
# A pod that preempts at 1m and runs for 1m.
urgent() {
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 10'
    object v1 Pod 'name: urgent, annotations: {simulate.muster/arrive-at: 1m, simulate.muster/run-for: 1m}' \
        "spec: {priorityClassName: high, containers: [$container]}"
}
# round_trip PODS - the pods of a run, given back with their workload, are adopted
round_trip() {
    "$MUSTER" simulate -f in.yaml --nodes 32:cpu=2,memory=8Gi -o yaml >dump.yaml 2>out
    expect 0 "pods: $1 bound, 0 pending" simulate -f in.yaml -f dump.yaml
    has '^attempts: 0$'
    has "adopted $1 existing"
    absent deleted
}
container='{name: c, image: i, resources: {requests: {cpu: 1}}}'
# shellcheck disable=SC2034 # for the tests
pod=$(template '')
# labelled COUNT KEY VALUE - in the YAML of the last run
labelled() { check "$1 with $2=$3" test "$(grep -cE " $2: \"?$3\"?\$" out)" = "$1"; }
# refused TEXT COMMAND... - the manifest that COMMAND prints is an error
refused() {
    refused_text=$1
    shift
    "$@" >in.yaml
    sim 2 "$refused_text" 1
}
