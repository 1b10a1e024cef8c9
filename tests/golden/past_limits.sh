#!/bin/sh
# past_limits.sh - input beyond a limit gets a message that names the limit.
set -eu
# shellcheck source=tests/support/gangs.sh
. "$(dirname "$0")/../support/gangs.sh"

# A stored object that is invalid gets a warning, however many there are. They hide no error.
seq 10200 | sed 's/.*/{"apiVersion":"v1","kind":"Node","metadata":{"name":"N_&","uid":"&","resourceVersion":"1"}}/' >odd.json
expect 0 'too many messages' status -f odd.json
absent 'error:'
node Written_Badly >bad.yaml
expect 2 'error: Node Written_Badly' status -f odd.json -f bad.yaml

mkdir many
seq -f many/%g.yaml 100001 | xargs touch
expect 2 'error: too many files' status -f many

# offers NAME FIRST LAST - a node with those numbered resources
offers() {
    object v1 Node "name: $1" "status: {allocatable: {$(seq -f 'example.com/r%04g: 1,' "$2" "$3" | xargs) pods: 9}}"
}
wants() {
    object v1 Pod 'name: p' "spec: {containers: [{name: c, image: i, resources: {limits: {example.com/r$1: 1}}}]}"
}
{ offers a 1 600 && offers b 500 1020 && wants 1020; } >in.yaml
expect 0 'p' simulate -f in.yaml
absent 'resource names'
{ offers a 1 600 && offers b 500 2000 && offers c 1 2000 && wants 1021; } >in.yaml
expect 3 'Node b: status.allocatable: at most 1023 resource names' simulate -f in.yaml
check 'names the first resource that is lost' grep -q 'request example.com/r1021 or' out
absent 'Node c: status'

# A sanitizer cannot start within this much address space.
limited() { prlimit --as=1500000000 --core=0 "$MUSTER" "$@" >out 2>&1; }
if limited version; then
    { printf '{"a":[' && yes 1,1,1,1,1,1,1,1; } | limited status -f - || :
    check 'an endless array reaches the limit of a document' grep -q 'larger than 256 MiB' out
fi
finish
