#!/bin/sh
# situations_blockers.sh - jobs that wait for their own pods, for other jobs or for one pod.
set -eu
here=$(realpath "$(dirname "$0")")
# shellcheck source=tests/support/workloads.sh
. "$(dirname "$0")/../support/workloads.sh"

# situation NUMBER [SED_SCRIPT] - writes it to in.yaml
situation() { sed -e "${2-}" "$here/situations/$1"-*.yaml >in.yaml; }
why() { expect 3 "$1" explain -f in.yaml -A; }
first() { has "^  remedy +$1"; }
entries() { check "has $1 entries" test "$(grep -c '^  remedy ' out)" = "$1"; }

# ---- a minimum that counts a later stage ----

situation 08
why 'the workers and the launcher wait for each other: the minimum of 3 counts the launcher'
first 'set minAvailable to 2, the number of workers$'
has "kubectl patch -n ml mpijob/allreduce .*\"runPolicy\":\{\"schedulingPolicy\":\{\"minAvailable\":2\}"
absent 'more pod'
absent 'add 1 node'
absent '  note '
situation 08 '/^- {apiVersion: kubeflow.org/d'
why 'if launcherCreationPolicy is WaitForWorkersReady'
first 'set minAvailable to 2'
situation 08 '/kind: Node, metadata: {name: gpu-2/d'
why 'set minAvailable to 2, the number of workers, and add 1 node like gpu-1'
object batch.volcano.sh/v1alpha1 Job 'name: v' "spec: {minAvailable: 3, tasks: [{name: a, replicas: 2, template: $pod},
  {name: b, replicas: 1, dependsOn: {name: [a]}, template: $pod}]}" >in.yaml
expect 3 'resolve what keeps vcjob/v from creating 1 more pod' explain -f in.yaml --nodes 3:cpu=1
group() { object scheduling.k8s.io/v1beta1 PodGroup 'name: g' 'spec: {schedulingPolicy: {gang: {minCount: 3}}}'; }
member=$(template 'restartPolicy: Never, schedulingGroup: {podGroupName: g},')
{ group && object jobset.x-k8s.io/v1alpha2 JobSet 'name: s' "spec: {replicatedJobs: [
  {name: a, template: {spec: {parallelism: 2, completions: 2, template: $member}}},
  {name: b, dependsOn: [{name: a, status: Ready}], template: {spec: {template: $member}}}]}"; } >in.yaml
expect 3 'its stages wait for each other' explain -f in.yaml --nodes 3:cpu=1
first 'set minCount to 2, the number of pods in the first stage'
{ group && object batch/v1 Job 'name: j' "spec: {parallelism: 2, completions: 2, template: $member}"; } >in.yaml
expect 3 'grow job/j by 1 pod' explain -f in.yaml --nodes 3:cpu=1
absent 'create 1 more'

# ---- replicas that block each other ----

situation 09
why '4 gangs of leaderworkerset/llm are each partly bound and block each other'
first 'scale leaderworkerset/llm from 4 to 2 replicas'
has 'kubectl patch -n serve leaderworkerset/llm .*"replicas":2'
has 'add 4 nodes like gpu-1, for all 4 waiting gangs'
entries 1
expect 3 'block each other' explain -f in.yaml lws/llm -n serve -o wide
entries 4
expect 3 '"kind":"scaleDown"' explain -f in.yaml -A -o json
# With two more nodes, two replicas run and three would.
expect 3 'scale leaderworkerset/llm from 4 to 3 replicas' explain -f in.yaml -A \
    --nodes 2:cpu=96,memory=1000Gi,nvidia.com/gpu=8
# Workers that fit on no node do not wait for the other leaders.
situation 09 '/kind: Pod, metadata: {name: llm-.-1,/s/gpu: "8"/gpu: "9"/g'
why 'the largest suitable node has 8'
absent 'block each other'

# ---- jobs in the way ----

situation 16
expect 3 'stop job/moe' explain -f in.yaml -A -o wide
first 'wait about 10h for job/moe to end' # It is expected to run as long again as it has.
absent 'pod of job/moe'
absent 'PriorityClass'
commands
has 'kubectl patch -n ml job/moe .*"suspend":true'
situation 16 '/kind: Job, metadata: {name: moe,/s/completions: 2/completions: 50/'
why 'stop 1 pod of job/moe'
situation 07
why 'stop vcjob/plots'
absent 'pod of vcjob/plots'
commands
absent 'kubectl delete'

# ---- required pod affinity ----

situation 17
why 'required pod affinity ties it to the pod dev/workspace-base on cpu-2, which has no nvidia.com/gpu'
first 'remove the pod affinity'
situation 17 '/kind: Node, metadata: {name: cpu-2/s/pods: "110"/&, nvidia.com\/gpu: "1"/g; s/cpu: "500m"/cpu: "14"/'
why 'on cpu-2, which has 2 cpu free, not 4'
situation 17 's/kubernetes.io\/hostname/rack/'
why 'ties it to rack=cpu-2, the domain of the pod dev/workspace-base on cpu-2'
situation 17 's/matchLabels: {workspace: base}/matchLabels: {workspace: gone}/'
why 'no running pod matches its required pod affinity'

finish
