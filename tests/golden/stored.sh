#!/bin/sh
# stored.sh - files written by the releases ade1a56, ebe6682 (v3), ac255a2 (v4), 0fbdecaa (0.3.0), c5d3d8c5 (0.4.0),
# 0d8e9b4f (0.5.0), a299657f (0.6.0), 97bda02e (0.7.0), 28653233 (0.8.0), a6f65d49 (0.9.0), 0b6ca9e2 (0.10.0),
# 9d5cc3e1 (0.11.0) and eb375f66 (0.12.0) still open.
# Never regenerate them. tests/e2e/dist runs muster in a root with only those files, so pass others on standard input.
set -eu
stored=$PWD/tests/golden/stored
. tests/support/expect.sh

# With team queues, each write of muster-queue-usage also differs, because it lacked protectCovered.
# In profile muster, the message of a gang that does not fit differs too, because it did not say what is short.
for recording in "$stored"/*.jsonl; do
    case $recording in
    *upstream-composite*) # Its engine ignored trees of groups.
        expect 1 "replayed to the end: 2 of 2 steps differ" simulate --replay "$recording" ;;
    *upstream-dra*) # Its engine refused pods with claims, and did not record the claims.
        expect 1 "replayed to the end: 2 of 3 steps differ" simulate --replay "$recording" ;;
    *upstream-gang-one-rack*) # Its engine refused topology constraints.
        expect 1 "replayed to the end: 2 of 2 steps differ" simulate --replay "$recording" ;;
    *v3-failed-branch*) # Its preemption did not check the seats of a failed branch.
        expect 1 "replayed to the end: 6 of 13 steps differ" simulate --replay "$recording" ;;
    *upstream-bind-failure*) # This and the next four follow kube-scheduler v1.37, with its messages and its wait at Permit.
        expect 1 "replayed to the end: 6 of 8 steps differ" simulate --replay "$recording" ;;
    *upstream-preemption* | *upstream-v3-preemption*)
        expect 1 "replayed to the end: 7 of 9 steps differ" simulate --replay "$recording" ;;
    *upstream-two-gangs*)
        expect 1 "replayed to the end: 39 of 83 steps differ" simulate --replay "$recording" ;;
    *upstream-v3-prefill-decode*)
        expect 1 "replayed to the end: 1 of 3 steps differ" simulate --replay "$recording" ;;
    *upstream-v3-rack-gang*)
        expect 1 "replayed to the end: 3 of 6 steps differ" simulate --replay "$recording" ;;
    *v3-nominated-member*) # Its spreading counted a member on its nominated node as a nominee.
        expect 1 "replayed to the end: 3 of 4 steps differ" simulate --replay "$recording" ;;
    *v3-nominee-claim*) # Its reasons were worded without the nominated pods.
        expect 1 "replayed to the end: 2 of 5 steps differ" simulate --replay "$recording" ;;
    *v3-nominee-resource*) # So were these.
        expect 1 "replayed to the end: 1 of 4 steps differ" simulate --replay "$recording" ;;
    *v3-once-per-pod-twice*) # Its engine gave one ReadWriteOncePod claim to two pods.
        expect 1 "replayed to the end: 4 of 11 steps differ" simulate --replay "$recording" ;;
    *v3-two-zone-labels*) # Its order of nodes preferred the current zone label to the deprecated one.
        expect 1 "replayed to the end: 2 of 7 steps differ" simulate --replay "$recording" ;;
    *v3-volume-timeout*) # After a failed binding, its engine tried the next pod twice.
        expect 1 "replayed to the end: 1 of 7 steps differ" simulate --replay "$recording" ;;
    *v3-live-adapters*) # Its message said "the scheduler". It has the kind AdapterAPI, in all three phases.
        expect 1 "replayed to the end: 1 of 18 steps differ" simulate --replay "$recording"
        check "the forbidden kind holds its pod" grep -q 'muster may not list podgroups.scheduling.x-k8s.io' out ;;
    *muster-v3-two-gangs*) # Its messages called a member that would fit scheduled, and each had an Event.
        expect 1 "replayed to the end: 3 of 15 steps differ" simulate --replay "$recording" ;;
    *v4-queues*) # Its Event of a reclaim gave the preemptor's UID, workloads had none, and no facts were stored.
        # The evicted gang was also tried three more times, which renumbered the cycles of all later effects.
        # Here and in the reclaim of 0.6.0, the victims kept their Job's finalizer.
        expect 1 "replayed to the end: 23 of 126 steps differ" simulate --replay "$recording" ;;
    *0.3.0-pools*) # Its two writes of muster-queue-usage had no schedulerNames, and workloads had no Events.
        expect 1 "replayed to the end: 3 of 18 steps differ" simulate --replay "$recording" ;;
    *0.4.0-hold*) # Each waiting member had an Event, and workloads had none.
        expect 1 "replayed to the end: 5 of 44 steps differ" simulate --replay "$recording" ;;
    *0.6.0-reclaim*) # Its Events WaitingToStart had a time and other causes, its Event Evicted no run time, and Reserved other words.
        # Here and in 0.9.0, the victims' Events named a job of another namespace.
        expect 1 "replayed to the end: 23 of 195 steps differ" simulate --replay "$recording" ;;
    *0.10.0-loss*) # Its gang kept the nodes for a new volume for 10 minutes instead of 30.
        expect 1 "replayed to the end: 2 of 50 steps differ" simulate --replay "$recording" ;;
    *0.9.0-shrunk*) # Its Event Reserved had the words of the condition.
        expect 1 "replayed to the end: 6 of 63 steps differ" simulate --replay "$recording" ;;
    *0.8.0-elastic*) # Its Event Evicted had no run time.
        expect 1 "replayed to the end: 3 of 49 steps differ" simulate --replay "$recording" ;;
    *0.7.0-setbacks*) # Its Event WaitingToStart named reasons of nodes that the job could not use.
        expect 1 "replayed to the end: 2 of 136 steps differ" simulate --replay "$recording" ;;
    *0.11.0-covered*) # Its default let a reclaim evict a covered job.
        expect 1 "replayed to the end: 4 of 26 steps differ" simulate --replay "$recording" ;;
    *0.12.0-returns*) # Its Event Reserved named a start without a condition.
        expect 1 "replayed to the end: 3 of 58 steps differ" simulate --replay "$recording" ;;
    *) expect 0 "same effects" simulate --replay "$recording" ;;
    esac
done

for snapshot in "$stored"/*snapshot.yaml; do
    expect 3 '"kind": "List"' simulate -f "$snapshot" --until 0 -o json
    check "all 30 objects are read" python3 -c 'import json; assert len(json.load(open("out"))["items"]) == 30'
    expect 3 Incomplete status -f "$snapshot"
done

# The conditions of a reservation, the queues, and the ConfigMap muster-queue-usage.
expect 3 'reserved node-0, node-1 for this job' explain -f "$stored/v4-reservation.yaml" job/train
expect 3 'reserved n0, n1 for this job' explain -f "$stored/0.5.0-reservation.yaml" -n a job/first
expect 0 'reclaim Share' top queues -f "$stored/v4-queues.yaml" -f "$stored/v4-queue-usage.json" \
    --scheduler-namespace muster-simulate
check "the guarantee is read" grep -Eq 'vision .* 32 +16 ' out

# This snapshot has queues with pools, and muster-queue-usage with the pool label and a history.
pools=$stored/0.3.0-pools.yaml
expect 3 'pod/second' status -A -f "$pools"
check "the gang is read" grep -Eq 'train +gang +2 .* Running' out
expect 0 'reclaim Guarantee' top queues -f "$pools"
check "usage and guarantee are per pool" grep -Eq 'vision +cpu@fast +8 +8 ' out

# This one has the condition of a restart hold, and queues with time limits.
expect 3 'capacity for 1 lost pod is held on t2-gpu-0' status -A -f "$stored/0.4.0-hold.yaml"
expect 0 'reclaim Guarantee' top queues -f "$stored/0.4.0-hold.yaml"
check "the held place counts" grep -Eq '^b +nvidia.com/gpu +16 +16 ' out

# This one has a kept node and a cap on running jobs. Its timeline's annotations were renamed to past/.
expect 3 'n1 just became usable: no backfill until 2026-06-01T00:20:00Z' explain -A -o wide -f "$stored/0.5.0-kept.yaml"
check "the cap is read" grep -q 'running 1, maxRunningJobs 1' out

# Here the evicted job/old has a reservation with facts in brackets, and newer pods than job/young.
expect 3 'reserved n0, n1 for this job' explain -o wide -f "$stored/0.6.0-reservation.yaml" -n a job/old
expect 0 'behind older jobs' jobs -f "$stored/0.6.0-reservation.yaml"
check "the job keeps its age" grep -Eq 'job/old .* 1/2 +5h ' out

# In the log of that timeline, 152 GPU hours are the jobs' and the evicted hour's. The rest is a grace period.
expect 0 '4 jobs, 152.13 GPU hours' history -f "$stored/0.6.0-decisions.log"
check "the user and the eviction are read" grep -Eq 'job/old +u1 +a +16 .* 1 +Completed' out

# This snapshot has a closed node, a job whose preemption is suspended, and a user at the userLimit.
expect 0 'waits for the userLimit of queue t' jobs -A -f "$stored/0.7.0-setbacks.yaml"
check "the node stays closed until 00:31:30" grep -Eq 'job/refused .* 25m +nodes unhealthy' out
expect 3 '"op":"delete"' simulate -f "$stored/0.7.0-setbacks.yaml" --until 20m -o effects
check "the suspension lasts until 00:13:40" grep -Eq '"at":"520[.s].*"op":"delete"' out

# The values of gpuSeconds in the log of that timeline add up to 68,960.
expect 0 '9 jobs, 19.16 GPU hours' history -f "$stored/0.7.0-decisions.log"
check "refused pods and their retry are one job" grep -Eq 'job/refused .* 8.00 +0 +Completed' out

# Here a node is closed for containers that do not start, and a gang with a minimum of one has lost a spare member.
expect 0 'nodes unhealthy' jobs -A -f "$stored/0.8.0-elastic.yaml"
check "the node stays closed until 00:31:45" grep -Eq 'pod/t2 .* 20m +nodes unhealthy' out
check "the gang keeps two members" grep -Eq 'labels:grow .* 16 +Running' out

# A second leader finds that gang, and does not know its evicted pod. The gang has 24 GPUs for 10 minutes, and 16 for 50.
expect 0 '5 jobs, 24.10 GPU hours' history -f "$stored/0.8.0-decisions.log" --until 2026-06-01T01:00:00Z
check "the found job keeps its past" grep -Eq 'labels:grow .* 17.33 +1 +Unfinished' out

# Here a reclaim has taken two of a gang's four members, and a job has reserved all nodes.
expect 3 'reserved n0, n1, n2, n3 for this job' explain -f "$stored/0.9.0-shrunk.yaml" -n b job/big
expect 0 '3 jobs, 69.33 GPU hours' history -f "$stored/0.9.0-decisions.log"

# The line of its end alone tells that the gang had 16 GPUs for its last two hours.
grep 'Job ended.*resizedTo' "$stored/0.9.0-decisions.log" >end.log
expect 0 '1 job, 32.00 GPU hours' history -f - --since 2026-06-01T01:00:00Z <end.log

# Here a gang has lost a member that was larger than the rest, and another has ordered its shared volume.
expect 0 'broken: 1 of 2 required members are live' jobs -A -f "$stored/0.10.0-loss.yaml"
check "the gang with the volume runs" grep -Eq 'job/fit .* 16 +Running' out
expect 0 '3 jobs, 49.33 GPU hours' history -f "$stored/0.10.0-decisions.log" --until 2026-06-01T03:00:00Z

# Here a reclaim has evicted job/segment, which has then reserved two nodes. Its timeline's annotations are under past/.
reclaim=$stored/0.11.0-reclaim.yaml
expect 3 'reserved node-0, node-1 for this job' explain -f "$reclaim" --scheduler-namespace muster-simulate job/segment
expect 0 'waits for the limit of queue speech' jobs -A -f "$reclaim" --scheduler-namespace muster-simulate

# Three jobs have had 16 GPUs, for 30, 9.5 and 19.5 minutes.
expect 0 '3 jobs, 15.73 GPU hours' history -f "$stored/0.11.0-decisions.log" --until 2026-06-01T00:30:00Z

# Here a reclaim has evicted job/extra, which waits to return. Its timeline's annotations are under past/.
expect 3 'reserved n0, n1 for this job' explain -f "$stored/0.12.0-returning.yaml" -n a job/extra

# Three jobs have had 16 GPUs, for 180, 149.5 and 60 minutes.
expect 0 '3 jobs, 103.87 GPU hours' history -f "$stored/0.12.0-decisions.log"
check "both runs are one job" grep -Eq 'job/extra +bob +a +16 .* 39.87 +1 +Completed' out
finish
