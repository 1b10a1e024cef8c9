#!/usr/bin/env python3
"""Where a spent allocation differs from an edit of the queue: it keeps the guarantee, and holds only new GPU hours."""

import copy
import json
from pathlib import Path

from builders import GPU, make, muster
from timeline import HOUR, Case, Run, job, job_set, main, members, node, nodes, pod, service, team

SPENT = 3 * HOUR  # By then, a team has used up its hours.


def closing(hours=8, **rest):
    return [team("a", allocation=hours, whenSpent="Close", **rest)]


def changed(o, at, **spec):
    """Returns a later version of the object."""
    later = copy.deepcopy(o)
    later["metadata"]["annotations"]["simulate.muster/arrive-at"] = f"{at}s"
    return later | {"spec": later.get("spec", {}) | spec}


def failing_set(grace):
    """A rank of this JobSet crashes when its team is spent, which restarts the whole set."""
    ranks = job("j", 2, grace=grace)
    ranks["spec"] |= {"backoffLimit": 0, "completionMode": "Indexed"}
    o = job_set(ranks)
    o["metadata"] |= {"namespace": "a", "annotations": {"simulate.muster/fail-at": f"{SPENT}s"}}
    o["spec"]["failurePolicy"] = {"maxRestarts": 5}
    return o


def most_gpus(run, until):
    """Returns the most GPUs that bound pods, also terminating ones, hold at any full hour."""
    return max(sum(int(o["spec"]["containers"][0]["resources"]["limits"][GPU]) for o in run.snapshot(at)
                   if o["kind"] == "Pod" and "nodeName" in o["spec"]) for at in range(HOUR, until, HOUR))


class GoLast(Case):
    def contest(self, hours, mishap):
        """The guarantees add up to the cluster, which then loses an idle node."""
        teams = [team("a", 16, allocation=hours), team("b", 16)]
        return Run(nodes(3), mishap, job("a/train", 2), job("b/new", 2, at=6 * HOUR), teams=teams)

    def test_a_covered_job_stays_when_the_guarantees_exceed_the_cluster(self):
        cordoned = [node("n3"), changed(node("n3"), 5 * HOUR, unschedulable=True)]
        for mishap in cordoned, node("n3", delete=5 * HOUR):
            for hours in 8, 10**6:
                with self.subTest(hours=hours):
                    self.expect(self.contest(hours, mishap), train=[0], new=[])

    def test_a_declared_priority_still_cuts_the_guarantee(self):
        teams = [team("a", 16, allocation=8), team("b", 16, priority=1)]
        run = Run(nodes(3), job("a/train", 2), job("b/new", 2, at=6 * HOUR), teams=teams)
        self.expect(run, {"train": [6 * HOUR]}, new=[6 * HOUR + 30])

    def test_what_it_has_borrowed_is_taken_back(self):
        teams = [team("a", allocation=8), team("b", 16)]
        run = Run(nodes(2), job("a/train", 2), job("b/new", 2, at=6 * HOUR), teams=teams)
        self.expect(run, {"train": [6 * HOUR]}, new=[6 * HOUR + 30])


class WithoutGpus(Case):
    def test_a_job_that_copies_results_starts(self):
        jobs = job("a/train", run=2 * HOUR), job("a/copy", gpus=0, at=SPENT), job("a/again", at=SPENT)
        self.expect(Run(nodes(1), *jobs, teams=closing()), copy=[SPENT], again=[])

    def test_an_edit_holds_that_too(self):
        for teams in closing(closed=True), [{"name": "dept", "closed": True}, *closing(parent="dept")]:
            self.expect(Run(nodes(1), job("a/copy", gpus=0, at=SPENT), teams=teams), copy=[])

    def test_a_pod_with_a_claim_waits(self):
        claim = make("ResourceClaim", "a/c", "resource.k8s.io/v1", spec={"devices": {}})
        user = pod("a/user", gpus=0, at=SPENT, resourceClaims=[{"name": "c", "resourceClaimName": "c"}])
        self.expect(Run(nodes(1), pod("a/x", run=2 * HOUR), claim, user, teams=closing()), user=[])
        self.expect(Run(nodes(1), pod("a/x", run=2 * HOUR), claim, user, teams=closing(99)), user=[SPENT])

    def test_a_launcher_is_no_foot_in_the_door(self):
        first = members("a/g", 2, [0], gpus=0, at=SPENT) + members("a/g", 2, [1], gpus=0, at=SPENT, delete=4 * HOUR)
        worker = members("a/g", 2, [2], at=4 * HOUR + 5)
        self.expect(Run(nodes(1), pod("a/x", run=2 * HOUR), first, worker, teams=closing()), g=[SPENT])

    def test_volcano_enqueues_only_a_group_without_gpus(self):
        queue = make("Queue", "q", "scheduling.volcano.sh/v1beta1", spec={})
        queue["metadata"]["annotations"] = {"scheduling.muster/allocation": "0",
                                            "scheduling.muster/when-spent": "Close"}
        groups = [make("PodGroup", name, "scheduling.volcano.sh/v1beta1", at=60, status={"phase": "Pending"},
                       spec={"queue": "q", "minMember": 1, "minResources": asks})
                  for name, asks in (("copy", {"cpu": 1}), ("train", {GPU: 1}))]
        config = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration", "profiles": [
            {"schedulerName": "volcano",
             "pluginConfig": [{"name": "GangScheduling", "args": {"queues": {"source": "Volcano"}}}]}]}
        Path("config.yaml").write_text(json.dumps(config))
        Path("in.yaml").write_text("\n---\n".join(map(json.dumps, [node("n0"), queue, *groups])))
        items = json.loads(muster("simulate", "-f", "in.yaml", "--config", "config.yaml", "-o", "json"))["items"]
        self.assertEqual({o["metadata"]["name"]: o["status"]["phase"] for o in items if o["kind"] == "PodGroup"},
                         {"copy": "Inqueue", "train": "Pending"})


class RunningJobs(Case):
    def test_a_job_set_restarts(self):
        for grace in 30, 600:
            with self.subTest(grace=grace):
                self.expect(Run(nodes(2), failing_set(grace), teams=closing()), j=[0, SPENT + grace])

    def test_unless_it_outlasts_its_hold(self):
        self.expect(Run(nodes(2), failing_set(1800), teams=closing()), j=[0])

    def test_a_gang_that_loses_all_pods_at_once_returns(self):
        again = members("a/g", 2, [2, 3], at=SPENT + 5)
        self.expect(Run(nodes(2), members("a/g", 2, delete=SPENT), again, teams=closing()), g=[0, SPENT + 5])

    def test_but_not_as_a_larger_one(self):
        again = members("a/g", 2, [2, 3], at=SPENT + 5)
        self.expect(Run(nodes(2), members("a/g", 2, gpus=4, delete=SPENT), again, teams=closing()), g=[0])

    def test_a_service_replaces_the_replica_of_a_lost_node(self):
        run = Run(node("n0", delete=SPENT), node("n1", at=60), service("Deployment", "a/s", 1), teams=closing())
        self.assertEqual([at // 600 for at in run.starts["s"]], [0, SPENT // 600])

    def test_a_service_gets_no_further_replica(self):
        first = service("Deployment", "a/s", 1)
        self.expect(Run(nodes(2), first, changed(first, SPENT, replicas=2), teams=closing()), s=[0])

    def test_updates_of_a_service_that_stops_slowly_multiply_no_gpus(self):
        versions = [service("Deployment", "a/s", 1, at=i * SPENT, image=f"v{i}", grace=40 * HOUR) for i in range(4)]
        for o in versions:
            o["spec"]["strategy"] = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
        self.assertEqual(most_gpus(Run(nodes(4), versions, teams=closing(10**6)), 11 * HOUR), 32)
        self.assertEqual(most_gpus(Run(nodes(4), versions, teams=closing()), 11 * HOUR), 8)

    def test_an_arrays_further_tasks_wait(self):
        array = job("a/sweep", run=2 * HOUR)
        array["spec"]["completions"] = 3
        self.expect(Run(nodes(1), array, teams=closing()), sweep=[0])

    def test_so_does_the_retry_of_a_job_of_one_pod(self):
        self.expect(Run(nodes(1), job("a/x", crash=SPENT), teams=closing()), x=[0])

    def test_and_an_evicted_job(self):
        urgent = job("b/urgent", 2, at=SPENT, run=HOUR)
        run = Run(nodes(2), job("a/train", 2), urgent, teams=[*closing(), team("b", 16)])
        self.expect(run, {"train": [SPENT]}, train=[0])

    def test_an_edit_admits_no_gang_that_has_lost_all_pods(self):
        again = members("a/g", 2, [2, 3], at=SPENT + 5)
        edits = [changed(make("ConfigMap", "kube-system/muster-queues",
                              data={"queues.yaml": json.dumps([team("a", closed=at > 0)])}), at) for at in (0, HOUR)]
        run = Run(nodes(2), edits, members("a/g", 2, delete=SPENT), again, queues={"source": "ConfigMap"})
        self.expect(run, g=[0])


if __name__ == "__main__":
    main()
