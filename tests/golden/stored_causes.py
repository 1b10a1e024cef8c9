"""Causes that a trial on the present cluster does not show: a dead node that the user may not read, a scheduler that
has stopped, a refused eviction, past usage, and the order of a StatefulSet."""

import json
import unittest
from datetime import datetime

import dumps
import timeline
from stored_jobs import MINUTE, NOW, Cluster, date, job, nodes, queues, stored
from timeline import GANG, HOUR, main, team


def rows(c):
    return {row["name"]: row for row in json.loads(c.run("jobs", "-A", "-o", "json"))["items"]}


class DeadNode(unittest.TestCase):
    """The input has one namespace and no nodes."""

    def cluster(self, ready, containers="True", event_age=None, since=84, **more):
        owner, first, second = job("lab/train", HOUR, on=[0, 1])
        second["status"] = second["status"] | {"conditions": [
            {"type": "Ready", "status": ready, "lastTransitionTime": date(-since), **more},
            *([{"type": "ContainersReady", "status": containers}] if containers else [])]}
        about = {"kind": "Pod", "namespace": "lab", "name": second["metadata"]["name"]}
        events = [stored("v1", "Event", "lab/e", age, type="Warning", reason="NodeNotReady", involvedObject=about,
                         message="Node is not ready", lastTimestamp=date(-age)) for age in [event_age] if age]
        return Cluster([owner, first, second], events)

    def expect_dead(self, c, sign):
        row = rows(c)["train"]
        self.assertEqual((row["state"], row["cause"]), ("Failing", "failing: node n1 is not ready"))
        self.assertRegex(c.explain("lab/train"), rf"(?s)node n1.*{sign}.*ask an administrator")

    def test_the_event_is_quoted(self):
        for containers in "True", None:
            self.expect_dead(self.cluster("False", containers, event_age=84), "NodeNotReady: Node is not ready")

    def test_the_event_has_expired(self):
        self.expect_dead(self.cluster("False"), "has lost Ready")

    def test_other_pods_run(self):
        for c in (self.cluster("True", event_age=84), self.cluster("False", "False"),
                  self.cluster("False", "False", event_age=20 * MINUTE),
                  self.cluster("False", reason="ReadinessGatesNotReady")):
            self.assertEqual(rows(c)["train"]["state"], "Running")


def lease(age, seconds=1, ns="kube-system"):
    spec = {"renewTime": date(-age).replace("Z", ".123456Z"), "leaseDurationSeconds": seconds}
    return [stored("coordination.k8s.io/v1", "Lease", f"{ns}/muster", 9 * HOUR, spec=spec)]


def installed(**data):
    return [stored("v1", "ConfigMap", "kube-system/muster-installation", HOUR, data=data)]


def named(scheduler, objects):
    return json.loads(json.dumps(objects).replace('"schedulerName": "muster"', f'"schedulerName": "{scheduler}"'))


class StoppedScheduler(unittest.TestCase):
    def cluster(self, *more, priority=0):
        running = job("lab/a", 56 * MINUTE, on=[0], deadline=HOUR)
        return Cluster(nodes(1), running, job("lab/next", 30 * MINUTE, priority=priority), *more)

    def test_no_start_is_promised(self):
        for gone in lease(20), lease(16 * MINUTE, seconds=15):
            c = self.cluster(gone)
            row, text = rows(c)["next"], c.explain("lab/next")
            self.assertEqual((row["cause"], row.get("expectedStart")), ("its scheduler does not run", None))
            self.assertEqual(c.waits(), [("next", None)])
            self.assertRegex(text, "(?s)nobody has renewed the Lease kube-system/muster for .*uninstalled")
            self.assertNotRegex(text, "in about|wait about")

    def test_no_eviction_is_expected(self):
        self.assertIn("eviction expected", rows(self.cluster(priority=9))["a"]["risk"]["summary"])
        self.assertNotIn("expectedEviction", rows(self.cluster(lease(20), priority=9))["a"].get("risk", {}))

    def test_a_live_cluster_and_its_redacted_snapshot(self):
        self.expect_live_and_redacted(self.cluster(lease(20)))
        self.expect_live_and_redacted(self.cluster(lease(20, ns="muster"), installed(schedulerNamespace="muster")))

    def expect_live_and_redacted(self, c):
        items = json.loads(c.text)["items"]
        with dumps.cluster(items, date=f"{NOW:%a, %d %b %Y %T} GMT") as flag:
            self.assertIn("its scheduler does not run", dumps.muster("jobs", "-A", flag, code=0).stdout)
            snapshot = dumps.muster("snapshot", "--redact", flag, code=0).stdout
        self.assertIn("its scheduler does not run", dumps.muster("jobs", "-A", text=snapshot, code=0).stdout)

    def test_the_chart_has_recorded_the_namespace(self):
        chart, gone = installed(schedulerNamespace="muster"), lease(20, ns="muster")
        for c in self.cluster(gone, chart), self.cluster(chart, gone):
            self.assertRegex(c.explain("lab/next"), r"the\s+Lease\s+muster/muster")
            self.assertNotIn("does not run", c.run("jobs", "-A", "--scheduler-namespace=kube-system"))
        moved = self.cluster(lease(20 * MINUTE), lease(1, seconds=15, ns="muster"), chart)
        self.assertEqual(moved.waits(), [("next", 4)])
        self.assertEqual(self.cluster(lease(20), installed(schedulerNamespace="a/b")).waits(), [("next", None)])

    def test_the_queues_are_in_that_namespace_too(self):
        moved = json.loads(json.dumps(queues(team("lab"))).replace("kube-system", "muster"))
        self.assertEqual(rows(self.cluster(moved, installed(schedulerNamespace="muster")))["next"]["team"], "lab")
        self.assertFalse(rows(self.cluster(moved))["next"].get("team"))

    def test_every_served_name_depends_on_the_lease(self):
        jobs = named("volcano", job("lab/a", 56 * MINUTE, on=[0], deadline=HOUR) + job("lab/next", 30 * MINUTE))
        chart, gone = installed(schedulerNames="volcano muster"), lease(9 * MINUTE)
        self.assertRegex(Cluster(nodes(1), jobs, gone, chart).explain("lab/next"),
                         r"(?s)does not run.*without\s+schedulerName:\s+volcano")
        for more in [installed(schedulerNames="muster")], [chart, named("volcano", job("lab/later", MINUTE))]:
            self.assertNotIn("does not run", Cluster(nodes(1), jobs, gone, *more).explain("lab/next"))

    def test_in_place_of_kube_scheduler_the_lease_is_a_leftover(self):
        c = self.cluster(lease(9 * MINUTE), installed(schedulerNames="default-scheduler muster"))
        self.assertEqual(c.waits(), [("next", 4)])

    def test_a_scheduler_that_runs(self):
        refused_since = job("lab/later", MINUTE)
        for more in ([], [lease(2)], [lease(14 * MINUTE, seconds=15)], [lease(9 * MINUTE, ns="lab")],
                     [lease(9 * MINUTE), refused_since]):
            self.assertEqual(self.cluster(*more).waits()[0], ("next", 4))


class RefusedEviction(unittest.TestCase):
    def cluster(self, message):
        owner, *pods = job("lab/high", MINUTE, size=2, priority=9)
        for i, pod in enumerate(pods):
            pod["status"]["conditions"][0]["message"] = message
            pod["status"]["nominatedNodeName"] = f"n{i}"
        return Cluster(nodes(2), job("lab/a", HOUR, on=[0]), job("lab/b", HOUR, on=[1]), [owner, *pods])

    def test_no_victim_expects_its_eviction(self):
        c = self.cluster("cannot evict pod lab/a-bbbbb: a policy says no")
        self.assertEqual(rows(c)["high"]["cause"], "a pod in its way cannot be evicted")
        for name in "ab":
            self.assertNotIn("expectedEviction", rows(c)[name].get("risk", {}))
            self.assertNotRegex(c.explain(f"lab/{name}", "-o", "wide"), "would evict|expected")
            self.assertNotIn("would evict", c.run("explain", f"pod/lab/{name}-bbbbb", "-o", "json"))

    def test_without_a_refusal_both_do(self):
        c = self.cluster("0/2 nodes are available")
        for name in "ab":
            self.assertEqual(rows(c)[name]["risk"]["summary"], "eviction expected now, for job/lab/high")
            self.assertIn("would evict", c.run("explain", f"pod/lab/{name}-bbbbb", "-o", "json"))


class PastUsage(unittest.TestCase):
    """red has used a quarter of the cluster, and has waited for two hours."""

    RULE = "later jobs of blue go first because of past usage: lately red has used 25 % of the cluster, and blue 0 %"

    def answer(self, *jobs, teams=None, half_life="168h", used=1 << 38):
        usage = {"time": int((NOW - datetime(1970, 1, 1)).total_seconds()), "queues": {"red": [used, 0]}}
        teams = teams or [team("red"), team("blue"), team("green")]
        c = Cluster(nodes(1), queues(*teams, half_life=half_life, **{"usage.json": json.dumps(usage)}),
                    job("red/early", 2 * HOUR, deadline=HOUR), *jobs)
        return c.explain("red/early")

    def late(self, age=HOUR):
        return job("blue/late", age, on=[0], deadline=5 * HOUR)

    def test_a_later_job_runs(self):
        self.assertIn(f"{self.RULE} (usageHalfLife)", self.answer(self.late()))

    def test_a_later_job_will_start_first(self):
        running = job("green/a", 3 * HOUR, on=[0], deadline=4 * HOUR)
        self.assertIn(self.RULE, self.answer(running, job("blue/late", MINUTE, deadline=HOUR)))

    def test_equal_percentages_are_not_given_as_the_reason(self):
        self.assertIn("lately red has used a little more of the cluster than blue (usageHalfLife)",
                      self.answer(self.late(), used=1 << 32))

    def test_departments_are_compared(self):
        teams = [team("red"), {"name": "lab"}, team("blue", parent="lab")]
        self.assertIn(self.RULE.replace("blue", "lab"), self.answer(self.late(), teams=teams))

    def test_other_reasons_to_go_first(self):
        for text in (self.answer(self.late(3 * HOUR)), self.answer(self.late(), half_life="0s"),
                     self.answer(self.late(), teams=[team("red"), team("blue", 8)]),
                     self.answer(self.late(), teams=[team("red"), team("blue", priority=1)])):
            self.assertIn("must wait until other teams", text)
            self.assertNotIn("past usage", text)


class OrderedStatefulSet(unittest.TestCase):
    CAUSE = "it needs 2 pods at once, but its StatefulSet creates each pod only after the one before it runs"

    def shards(self, replicas=2, **spec):
        made = timeline.service("StatefulSet", "shards", replicas,
                                labels={GANG + "name": "shards", GANG + "min-available": "2"})
        made["spec"] |= spec
        return made

    def test_the_policy_is_the_cause_and_the_remedy(self):
        text = Cluster(timeline.nodes(3), [self.shards(3)]).run("explain", "statefulset/shards", "-o", "wide")
        self.assertRegex(text, f"(?s){self.CAUSE}.*set podManagementPolicy: Parallel in statefulset/shards.*recreate")
        self.assertNotIn("ResourceQuota", text)

    def test_the_remedy_works(self):
        c = Cluster(timeline.nodes(2), [self.shards(podManagementPolicy="Parallel")])
        self.assertIn("pods: 2 bound, 0 pending", c.run("simulate"))

    def test_the_scheduler_gives_the_hint(self):
        run = timeline.Run(timeline.nodes(2), self.shards(), timeline.pod("clock", gpus=0, run=60))
        (note,) = [line for line in run.text.splitlines() if "WaitingToStart" in line]
        self.assertIn("one by one unless it has podManagementPolicy: Parallel", note)

    def test_pods_without_their_stateful_set(self):
        """Two pods that wait show that the policy is Parallel."""
        for indexes, hinted in ([0], True), ([0, 1], False):
            pods = timeline.members("shards", 3, indexes)
            for pod in pods:
                pod["metadata"]["labels"]["statefulset.kubernetes.io/pod-name"] = pod["metadata"]["name"]
            text = Cluster(timeline.nodes(3), pods).run("explain")
            self.assertEqual(("podManagementPolicy" in text, "ResourceQuota" in text), (hinted, True), text)

    def test_too_few_replicas_are_another_cause(self):
        text = Cluster(timeline.nodes(2), [self.shards(1)]).run("explain", "statefulset/shards")
        self.assertIn("it has only 1 of its 2 required pods", text)
        self.assertNotIn("set podManagementPolicy", text)


if __name__ == "__main__":
    main()
