#!/bin/sh
# queue_views.sh - what the commands show of team queues, where they take them from, and traces.
set -eu
root=$(realpath "$(dirname "$0")/../..")
# shellcheck source=tests/support/expect.sh
. "$(dirname "$0")/../support/expect.sh"

GPU=nvidia.com/gpu NODES=4:nvidia.com/gpu=8
# has TEXT... - the last output has each of these lines, whatever the width of its gaps
has() {
    tr -s ' ' <out >squeezed
    for line; do check "prints $line" grep -qF -- "$line" squeezed; done
}
object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@"; }
stored() { echo "uid: $1, resourceVersion: '1', creationTimestamp: '2026-01-01T00:00:0${2-0}Z'"; }
# pod NAME QUEUE [SPEC] [METADATA] [STATUS] - of 8 GPUs; "g-1" is a member of g
pod() {
    case $1 in *-*) group="schedulingGroup: {podGroupName: ${1%-*}}," ;; *) group= ;; esac
    object v1 Pod "name: $1, labels: {scheduling.muster/queue: $2}, ${4-}" \
        "spec: {$group containers: [{name: c, image: i, resources: {limits: {$GPU: 8}}}], ${3-}},
  status: {${5-}}"
}
# gang NAME QUEUE NODE... - "-" is no node
gang() {
    name=$1 queue=$2 i=0
    shift 2
    object scheduling.k8s.io/v1beta1 PodGroup "name: $name" \
        "spec: {schedulingPolicy: {gang: {minCount: $#}}}"
    for node; do
        i=$((i + 1))
        [ "$node" = - ] && on= || on="nodeName: node-$node"
        pod "$name-$i" "$queue" "$on"
    done
}
# map METADATA - the ConfigMap of queues.yaml
map() {
    printf -- '---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: muster-queues, %s}\n' "$1"
    printf 'data:\n  queues.yaml: |\n'
    sed 's/^/    /' queues.yaml
}
# run CODE TEXT ARGUMENT... - on in.yaml and queues.yaml
run() { expect "$@" -f in.yaml --nodes $NODES --queues queues.yaml; }

cat >queues.yaml <<EOF
- {name: research, limit: {$GPU: 24}, namespaces: ["*"]}
- {name: vision, parent: research, guarantee: {$GPU: 8}}
- {name: speech, parent: research, guarantee: {$GPU: 8}, limit: {$GPU: 8}}
- {name: serving, guarantee: {$GPU: 16}, namespaces: ["*"]}
- {name: old, closed: true, namespaces: ["*"]}
- {name: private, namespaces: [other]}
EOF
{ gang train vision 0 1; pod talk speech 'nodeName: node-2'; pod more speech; } >in.yaml

# ---- the table ----

run 0 QUEUE top queues
has 'QUEUE RESOURCE USED GUARANTEE SHARE LIMIT BORROWED RUNNING PENDING' \
    "research $GPU 24 16 24 24 16 2 1" "speech $GPU 8 8 8 8 0 1 1" "vision $GPU 16 8 16 - 16 1 0" \
    "old (closed) $GPU 0 - 0 - 0 0 0" "(cluster) $GPU 24 32 - 32 16 2 1" \
    'queues: source ConfigMap, reclaim Guarantee'
absent default
run 0 'DEMAND' top queues -o wide --reclaim Share
has "serving $GPU 0 16 0 - 0 0 - 0 0 1 0" 'reclaim Share'
run 0 '"source": "ConfigMap"' top queues -o json
check 'JSON has the amounts' python3 -c '
import json
q = {q["name"]: q for q in json.load(open("out"))["queues"]}["speech"]
assert (q["parent"], q["depth"], q["pendingJobs"]) == ("research", 1, 1)
assert q["resources"]["nvidia.com/gpu"] == dict(usage=8, guarantee=8, unlent=0, limit=8, demand=8, share=8, borrowed=0)'
run 0 'reclaim: Guarantee' top queues -o yaml
run 2 'without -A' top queues -A
run 0 'wholly free' top nodes -o wide
expect 2 'there are no team queues' top queues -f in.yaml
run 3 'Blocked before placement' status
has 'default pod/more teamQueue' "speech $GPU 8 8 8 8 0 1 1"
run 3 '"teamQueues"' status -o json
run 3 'pods: 3 bound, 1 pending' simulate --record run.jsonl
has "research $GPU 24 16 24 24 16 2 1"
expect 0 'same effects' simulate --replay run.jsonl

# ---- explanations ----

run 3 "$GPU requested 8, used 8, limit 8" explain -o wide
has "or free 8 $GPU on node-2: stop pod/talk; it then starts in about 30s" \
    "remedy wait for pod/talk to end, or have the limit of queue speech raised to 16" \
    'then the pod would fit' "queue speech uses 8 $GPU (guarantee 8, share 8, limit 8)"
run 3 '"layer":"teamQueue"' explain -o json
has '"feasible":false' '"fixes":[{"kind":"freeResource"' \
    '"stop":{"kind":"limit","queue":"speech","resource":"nvidia.com/gpu","requested":8,"used":8,"kept":0,"bound":8}'
run 0 'Remedy: wait for pod/talk to end' doctor
run 3 'have the limit of queue speech raised to 16' simulate --explain
run 3 'limit 8' explain --preemption

gang huge speech - - - - - >in.yaml # too large for the nodes too
run 3 'have the limit of queue speech raised to 40' explain
has 'then only 4 of 5 pods would fit'
absent 'add 1 node'
run 3 'shrink the job to at most 8' doctor
absent 'more capacity'

{ pod a nowhere; pod b research; pod c old; pod d private; } >in.yaml
run 3 'queue "nowhere" does not exist' explain
has 'remedy create it, or name another' 'has child queues' 'queue "old" is closed' 'may not use queue "private"'
absent equal

{ gang train vision 0; pod extra vision 'nodeName: node-1'; pod talk speech 'nodeName: node-2'
    pod web serving 'nodeName: node-3'; } >running.yaml
{ cat running.yaml; pod api serving; } >in.yaml
run 3 'would evict default/' explain
has 'to reclaim what the queue vision borrows'
run 3 '"reclaimedFrom":["vision"]' explain -o json
run 3 'node-' explain --preemption
run 3 'borrowers are not evicted (reclaim: Never)' explain --reclaim Never
run 3 'reclaim is off' explain --reclaim Never -o wide
has "borrowed $GPU: 8 by vision" 'add 1 node'
absent 'evicts pod/extra'
{ cat running.yaml; gang big serving - -; } >in.yaml
run 3 'team serving is guaranteed' explain
run 3 'this job would borrow, so it cannot reclaim' explain -o wide

cat >bounds.yaml <<EOF
- {name: org, limit: {$GPU: 16, cpu: 10}, namespaces: ["*"]}
- {name: a, parent: org, guarantee: {$GPU: 4}}
- {name: b, parent: org, guarantee: {$GPU: 4}}
- {name: c, guarantee: {$GPU: 16}, unlent: {$GPU: 16}}
- {name: d, namespaces: ["*"]}
EOF
{ gang train a 0 1; pod b b; pod d d; } >in.yaml
expect 3 'wait for podgroup/train to end, or have the limit of queue org raised' explain -f in.yaml --nodes $NODES --queues bounds.yaml
has "queue c keeps 16 $GPU free for itself (unlent)" 'by lowering their unlent amounts'
absent equal
expect 3 "borrowed $GPU: 16 by a" explain -f in.yaml --nodes $NODES --queues bounds.yaml -o wide
has "queue d uses 0 $GPU"
expect 0 'QUEUE' top queues -f in.yaml --nodes $NODES --queues bounds.yaml
has 'org cpu 0 - - 10 - 1 1'
check 'no trailing space' [ "$(grep -c ' $' out)" -eq 0 ]

# ---- where the queues come from ----

{ pod talk speech 'nodeName: node-2'; pod more speech; } >in.yaml
plain() { expect "$@" -f in.yaml --nodes $NODES; }
map 'namespace: anywhere' >written.yaml
map "namespace: kube-system, $(stored m)" >system.yaml
map "namespace: tenant, $(stored t)" >tenant.yaml
echo '[{name: speech, namespaces: ["*"]}]' >open.yaml
echo '{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration}' >config.yaml
plain 3 'limit 8' explain -f written.yaml
plain 3 'limit 8' explain -f system.yaml -f tenant.yaml
absent warning
plain 0 'add --scheduler-namespace tenant' explain -f tenant.yaml
plain 3 'limit 8' explain -f tenant.yaml --scheduler-namespace tenant
plain 0 '2 bound' simulate -f system.yaml --queues open.yaml
plain 0 '2 bound' simulate -f system.yaml --queues none
absent QUEUE
plain 0 '--config does not turn them on' simulate -f system.yaml --config config.yaml
plain 0 'profile upstream ignores them' simulate -f system.yaml --profile upstream
plain 3 'limit 8' explain -f system.yaml --config config.yaml --queues ConfigMap
sed 's/}$/, profiles: [null]}/' config.yaml >null.yaml
plain 3 'limit 8' explain -f system.yaml --config null.yaml --queues ConfigMap
sed 's/}$/, profiles: [{plugins: {multiPoint: {disabled: [{name: GangScheduling}]}}}]}/' config.yaml >plain.yaml
plain 2 'team queues need the plugin GangScheduling' simulate --config plain.yaml --queues open.yaml
plain 3 'all jobs are held' simulate --queues ConfigMap
plain 2 'profile upstream has no team queues' simulate --profile upstream --queues open.yaml
plain 2 'needs --queues' simulate --reclaim Share
plain 2 'give a file, ConfigMap, Volcano, KAI or none' simulate --queues volcano
printf -- '- name: a\n  limits: {}\n' >bad.yaml
plain 2 'bad.yaml:2:' simulate --queues bad.yaml

object scheduling.volcano.sh/v1beta1 Queue "name: speech, $(stored q)" \
    "spec: {capability: {$GPU: 8}}, status: {state: Open}" >volcano.yaml
object v1 ConfigMap "name: muster-queue-usage, namespace: kube-system, $(stored u)" \
    "data: {args: '{\"source\": \"Volcano\", \"reclaim\": \"Share\"}'}" >usage.yaml
plain 3 'not enforced by muster: capability' status -f volcano.yaml
has 'add --queues Volcano'
plain 3 'source Volcano, reclaim Share' status -f volcano.yaml -f usage.yaml
absent 'not enforced'
object scheduling.volcano.sh/v1beta1 PodGroup "name: podless, $(stored g)" \
    "spec: {minMember: 1, queue: speech, minResources: {$GPU: 8}}, status: {phase: Pending}" >group.yaml
plain 3 "the Queue speech has too little left: $GPU requested 8, used 8, capability 8" \
    explain -f volcano.yaml -f usage.yaml -f group.yaml
absent 'until Volcano'
object scheduling.run.ai/v2 Queue 'name: speech' 'spec: {resources: {gpu: {quota: 8, limit: 8}}}' >kai.yaml
plain 0 'ignored: 1 KAI Queue' simulate -f kai.yaml
plain 3 'source KAI, reclaim Share' simulate -f kai.yaml --queues KAI
absent ignored
pod held speech 'priority: 0' "$(stored h)" 'conditions: [{type: PodScheduled, status: "False",
  reason: NotReadyForScheduling, message: "queue \"speech\" is closed"}]' >held.yaml
plain 3 'pods wait in team queues that are not applied here' explain -f held.yaml
sed 's/Volcano/ConfigMap/' usage.yaml >stale.yaml
plain 0 '2 bound' simulate -f stale.yaml
sed 's/queue .*closed/no valid team queues are defined/' held.yaml >undefined.yaml
plain 3 'all jobs are held' status -f stale.yaml -f undefined.yaml

# ---- a cluster, and its snapshot ----

"$MUSTER" simulate -f in.yaml -f system.yaml --nodes $NODES -o json >cluster.json || :
python3 "$root/tests/support/stand_in.py" cluster.json >port &
server=$!
trap 'kill "$server"; rm -rf "$work"' EXIT
for _ in $(seq 300); do [ -s port ] || sleep 0.1; done
cat >kubeconfig <<EOF
{apiVersion: v1, kind: Config, users: [{name: me, user: {}}],
 clusters: [{name: all, cluster: {server: 'http://127.0.0.1:$(cat port)'}},
            {name: guest, cluster: {server: 'http://127.0.0.1:$(cat port)/guest'}}],
 contexts: [{name: all, context: {cluster: all, user: me}}, {name: guest, context: {cluster: guest, user: me}}]}
EOF
export KUBECONFIG=kubeconfig
expect 3 'have the limit of queue speech raised to 16' explain --context all
absent reported
expect 3 'pods wait in team queues that are not applied here' explain --context guest
"$MUSTER" snapshot --context all --redact >snapshot.yaml
expect 0 QUEUE top queues -f snapshot.yaml
has "speech $GPU 8 8 8 8 0 1 1"

# ---- traces ----

cat >jobs.csv <<EOF
submit,duration,gpus,team
0,1h,8,Speech
0,1h,8,speech
0,1h,16,speech
0,1h,8,other
0,1h,8,guests
EOF
expect 3 'Without a queue of their own in queues=queues.yaml, and so in the default queue: guests' \
    simulate --trace jobs.csv --nodes 6:$GPU=8 --compare queues=queues.yaml
has 'Jobs that never fit 0 1' 'End 1h 2h' 'limit 8'
printf 'submit,duration,gpus,team\n0,2h,8,private\n1,2h,24,private\n1h,1h,16,serving\n' >jobs.csv
expect 0 'Evictions' simulate --trace jobs.csv --nodes $NODES --queues queues.yaml \
    --compare reclaim=Never --compare queues=none
has 'Evictions 1 0 0' 'Lost GPU hours 24.0'

# ---- positions ----

# refused MINUTE - the status of a pod that has waited since then
refused() {
    echo "conditions: [{type: PodScheduled, status: 'False', reason: NotReadyForScheduling,
  lastTransitionTime: '2026-08-01T00:0$1:00Z'}]"
}
echo "[{name: a, limit: {$GPU: 8}, namespaces: ['*']}, {name: b, namespaces: ['*']}]" >queues.yaml
{
    object scheduling.k8s.io/v1 PriorityClass 'name: high' 'value: 9, preemptionPolicy: Never'
    pod runs a 'nodeName: node-0'
    pod newer a '' 'namespace: other' "$(refused 2)" # Its user runs nothing.
    pod older a '' '' "$(refused 1)"
    pod urgent a 'priorityClassName: high' '' "$(refused 3)"
    gang fresh a -
    pod gated a 'schedulingGates: [{name: wait}]'
    pod held missing
    for n in $(seq 12); do pod "b$n" b; done
} >in.yaml
run 3 'Waiting in team queues' status
has 'pod/urgent a 1 of 4' 'pod/newer a 2 of 4' 'pod/older a 3 of 4' 'fresh a 4 of 4' \
    'pod/b10 b 10 of 12' '-o wide shows 2 more pods'
absent pod/b11
run 3 '12 of 12' status -o wide
run 3 '"waiting"' status -n other -o json
check 'other namespaces count, but are not listed' python3 -c '
import json
assert json.load(open("out"))["waiting"] == [
    dict(kind="Pod", namespace="other", name="newer", queue="a", position=2, waitingJobs=4)]'
run 3 'position 3 of 4 waiting in this queue' explain pod/older
run 3 '"position":4,"waitingJobs":4' explain podgroup/fresh -o json
run 3 missing explain pod/held
absent position
echo '{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
  profiles: [{pluginConfig: [{name: GangScheduling, args: {smallJobsFirst: 1h}}]}]}' >config.yaml
run 3 'Waiting in team queues' status --config config.yaml
has 'fresh a 4 of 4'

# Running pods count although no waiting pod names their scheduler.
echo "- {name: a, guarantee: {$GPU: 16}, namespaces: ['*']}" >queues.yaml
{
    map 'namespace: kube-system'
    pod only a 'schedulerName: muster, nodeName: node-0'
} >in.yaml
expect 0 USED top queues -f in.yaml --nodes $NODES
has "a $GPU 8 16"
finish
