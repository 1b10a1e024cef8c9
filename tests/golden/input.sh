#!/bin/sh
# input.sh - files as people really have them are read, or refused with the cause. MUSTER names the program.
set -eu
live=$(realpath "$(dirname "$0")/live")
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

utf16() {
    sed 's/$/\r/' | iconv -f UTF-8 -t UTF-16
}
yaml_pod() {
    printf 'apiVersion: v1\nkind: Pod\nmetadata: {name: %s}\nspec:\n  containers: [{name: c, image: i}]\n' "$1"
}
# json_pod NAME [METADATA [SPEC]]
json_pod() {
    printf '{"apiVersion":"v1","kind":"Pod","metadata":{%s"name":"%s"},' "${2-}" "$1"
    printf '"spec":{%s"containers":[{"name":"c","image":"i","args":["arg-%s"]}]}}\n' "${3-}" "$1"
}
# simulated CODE TEXT FILE [FLAG...]
simulated() {
    status=$1 message=$2
    shift 2
    expect "$status" "$message" simulate --nodes 1:cpu=4 -f "$@"
}

# Encodings and streams.
{ yaml_pod a && echo --- && yaml_pod b; } >two.yaml
{ json_pod a && json_pod b; } >stream.json
utf16 <two.yaml >wide.yaml
utf16 <stream.json >wide.json
printf '\357\273\277' | cat - stream.json >mark.json
cp two.yaml misnamed.json
for file in wide.yaml stream.json wide.json mark.json misnamed.json -; do
    simulated 0 '"name": "b"' "$file" -o json <stream.json
    check "$file: both pods are bound" [ "$(grep -c '"nodeName"' out)" -eq 2 ]
done

# Mistakes.
for order in LE BE; do
    for file in two.yaml stream.json; do
        iconv -f UTF-8 -t UTF-16$order "$file" >unmarked
        simulated 2 'UTF-16 needs a byte order mark' unmarked
    done
    printf 'submit,duration,gpus\n0,1,1\n' | iconv -f UTF-8 -t UTF-16$order >unmarked
    expect 2 'UTF-16 needs a byte order mark' history -f unmarked
done
{ yaml_pod a && yaml_pod b; } >joined.yaml
simulated 2 'joined.yaml:7:1: error: a second "kind" in one document: a line "---" is missing' joined.yaml
absent 'duplicate key'
yaml_pod 'a, name: b' >twice.yaml
simulated 0 'warning: duplicate key "name"' twice.yaml
yaml_pod a | sed 's/^  /\t/' >tab.yaml
simulated 2 'indented with a tab' tab.yaml
expect 2 'indented with a tab' config check tab.yaml
expect 2 'indented with a tab' top --kubeconfig tab.yaml
yaml_pod '{{ .Release.Name }}' >value.yaml
{ echo '{{- if .Values.on }}' && yaml_pod a; } >guard.yaml
simulated 2 'render it first' value.yaml
simulated 2 'render it first' guard.yaml
{ echo '```yaml' && yaml_pod a; } >fenced.yaml
simulated 2 'Markdown code fence' fenced.yaml
tr '\n' '\r' <two.yaml >cr.yaml
simulated 0 'default/b' cr.yaml -o effects
{ echo '// pods' && json_pod a | sed 's/:/: /'; } >comment.json
simulated 2 '// comments' comment.json
yaml_pod a | sed '1s/ /\xc2\xa0/' >pasted.yaml
simulated 2 'no-break space' pasted.yaml
mkdir overlay chart
echo 'resources: [../two.yaml]' >overlay/kustomization.yaml
simulated 2 'pipe "kubectl kustomize DIR" into "-f -"' overlay
echo 'apiVersion: v2' >chart/Chart.yaml
simulated 2 'helm template DIR' chart
gzip <two.yaml >two.gz
simulated 2 'gunzip -c' two.gz

# Nodes.
expect 3 'generate some with --nodes' simulate -f two.yaml
printf 'apiVersion: v1\nkind: Node\nmetadata: {name: bare}\n' >node.yaml
expect 3 'warning: Node bare: no status.allocatable' explain -f two.yaml -f node.yaml
echo 'status: {capacity: {cpu: 1}}' >>node.yaml
expect 3 'status.allocatable has no "pods"' explain -f two.yaml -f node.yaml
sed 's/bare/node-0, uid: u, resourceVersion: "1"/' node.yaml >stored.yaml
simulated 2 'node node-0 exists already in stored.yaml' stored.yaml

# Control characters.
{
    yaml_pod a
    printf '%s\n' '  volumes: [{name: v, persistentVolumeClaim: {claimName: "x\e[1m\x9b\x85"}}]' \
        --- 'apiVersion: v1' 'kind: "K\e[1m"' 'metadata: {name: "\x9b"}'
} >control.yaml
for command in explain 'simulate -o wide' 'simulate -o json'; do
    # shellcheck disable=SC2086 # the command has several words
    expect 3 'x\u001b[1m\u009b' $command -f control.yaml --nodes 1:cpu=1
    absent "$(printf '\033')"
    absent "$(printf '\302\233')"
done
json_pod a '"annotations":{"k":"x\n\u0085y"},' >nel.json
"$MUSTER" simulate --nodes 1:cpu=1 -f nel.json -o yaml >nel.yaml
expect 0 '"x\n\u0085y"' simulate -f nel.yaml -o json

# Pods that are kept packed still have all their fields.
for i in $(seq 1100); do
    json_pod "p$i" "\"uid\":\"u$i\",\"resourceVersion\":\"1\"," '"volumes":[{"name":"v","hostPath":{"path":"/x"}}],'
done >dump.json
expect 0 '"arg-p1100"' simulate -f dump.json --nodes 10:cpu=1 -o json

# Configuration and kubeconfig.
printf 'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n' >config.yaml
utf16 <config.yaml >wide-config.yaml
expect 0 valid config check wide-config.yaml
sed 's,/v1$,/v1beta2,' config.yaml >old.yaml
expect 2 'write apiVersion: kubescheduler.config.k8s.io/v1' config check old.yaml
{ printf 'apiVersion: v1\nkind: ConfigMap\ndata:\n  a: b\n  sched.yaml: |\n' && sed 's/^/    /' config.yaml; } >map.yaml
expect 2 'the value of data["sched.yaml"]' config check map.yaml
mkfifo port
python3 "$live/../../support/stand_in.py" "$live/cluster.json" >port &
server=$!
trap 'kill "$server"; rm -rf "$work"' EXIT
port=$(head -n 1 port)
utf16 >anonymous <<EOF
current-context: c
contexts: [{name: c, context: {cluster: c}}]
clusters: [{name: c, cluster: {server: "http://127.0.0.1:$port"}}]
EOF
expect 0 'kind: Node' snapshot --kubeconfig anonymous
expect 0 allocatable snapshot --redact --kubeconfig anonymous
mv out typed.yaml
iconv -f UTF-16 -t UTF-8 anonymous | sed "s,:$port,&/generic," >generic
expect 0 allocatable snapshot --redact --kubeconfig generic
check 'generic lists give the same snapshot' cmp -s out typed.yaml

# Sanitizers reserve more address space than any useful limit.
if ! grep -qa '__[at]san_init' "$MUSTER"; then
    python3 -c 'print("[" + "1," * 20_000_000 + "1]")' >numbers.json
    code=0
    prlimit --as=400000000 "$MUSTER" status -f numbers.json >out 2>&1 || code=$?
    check "out of memory: exit code $code" [ "$code" -eq 1 ]
    check 'out of memory: the message' grep -q 'out of memory' out
fi

finish
