"""What `kubectl describe` shows of a job that waits: the Event WaitingToStart, and the members' conditions."""

import json
from itertools import pairwise

from builders import make, muster
from dra_forms import claimed, published
from guide_pages import inputs
from timeline import HOUR, Case, Run, job, job_set, main, members, node, nodes, pod, service, team

GPUS = "not enough free nvidia.com/gpu"


def effects(run, op):
    return [e for e in map(json.loads, run.text.splitlines()) if e.get("op") == op]


def notices(run, kind, name):
    """Returns the time and the note of each."""
    found = [
        e for e in effects(run, "event") if (e["reason"], e["kind"], e["object"]) == ("WaitingToStart", kind, name)
    ]
    return sorted((float(e["at"][:-1]), e["note"]) for e in found)


def messages(run, prefix, kind="PodScheduled"):
    """Returns the last message of each pod."""
    patches = [e for e in effects(run, "patch") if e["object"].startswith(prefix)]
    return list({e["object"]: c["message"] for e in patches for c in e["conditions"] if c["type"] == kind}.values())


def full(count, hours=5, name="old"):
    return job(name, count, run=hours * HOUR, deadline=hours * HOUR)


class Renewal(Case):
    def always_shown(self, run, kind, name, since, until):
        times = [at for at, _ in notices(run, kind, name)]
        assert times[0] <= since + 15 and len(times) <= (until - since) / 2880 + 2, times
        assert all(b - a < 3300 for a, b in pairwise([*times, until])), times

    def test_every_kind_of_workload(self):
        gang = job_set(job("w", 2), at=60)
        gang["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
        group = make(
            "PodGroup", "native", "scheduling.k8s.io/v1beta1", spec={"schedulingPolicy": {"gang": {"minCount": 1}}}
        )
        native = pod("native-0", at=60, schedulingGroup={"podGroupName": "native"})
        parts = job("gang", 2, at=60), job("one", at=60), gang, pod("bare", at=60), group, native
        run = Run(nodes(2), full(2), *parts, service("StatefulSet", at=60), until=5 * HOUR - 1)
        waiting = {"gang": "Job", "one": "Job", "j": "JobSet", "bare": "Pod", "native": "PodGroup", "s": "StatefulSet"}
        for name, kind in waiting.items():
            self.always_shown(run, kind, f"default/{name}", 60, 5 * HOUR)
        assert len({e["object"] for e in effects(run, "event") if e["reason"] == "WaitingToStart"}) == len(waiting)

    def test_a_job_of_many_single_pods_gets_one_event(self):
        sweep = job("sweep", 9, at=60)
        sweep["metadata"]["annotations"]["scheduling.muster/gang"] = "false"
        run = Run(nodes(2), full(2), sweep, until=300)
        assert notices(run, "Job", "default/sweep") == [(70, f"place 1 of 1 in line: {GPUS}")]

    def test_single_pods_of_one_workload_share_an_event(self):
        run = Run(nodes(2), full(2), service("ReplicaSet", replicas=5, at=60), until=300)
        assert len(notices(run, "ReplicaSet", "default/s")) == 1

    def test_a_group_that_arrives_after_its_pods(self):
        spec = {"schedulingPolicy": {"gang": {"minCount": 1}}}
        group = make("PodGroup", "late", "scheduling.k8s.io/v1beta1", 100, spec=spec)
        run = Run(nodes(2), full(2), group, pod("late-0", schedulingGroup={"podGroupName": "late"}), until=400)
        assert notices(run, "PodGroup", "default/late")[0] == (110, f"place 1 of 1 in line: {GPUS}")

    def test_a_job_that_a_limit_stops(self):
        run = Run(nodes(8), full(2, name="a/old"), job("a/next", 2, at=60), teams=[team("a", limit=16)])
        self.always_shown(run, "Job", "a/next", 60, 5 * HOUR)
        assert notices(run, "Job", "a/next")[0][1].startswith(
            'place 1 of 1 in its team\'s line: queue "a" would exceed its limit'
        )
        assert sum(e["reason"] == "FailedScheduling" for e in effects(run, "event")) == 1

    def test_a_gang_that_lacks_members_has_no_place(self):
        run = Run(nodes(2), members("half", 3, [0, 1]), pod("clock", gpus=0, run=2 * HOUR))
        (_, first), *later = notices(run, "Pod", "default/half-0")
        assert first.startswith("waiting for") and len(later) == 2, (first, later)

    def test_a_short_wait_costs_no_event(self):
        assert "WaitingToStart" not in Run(nodes(1), job("old", run=65), job("next", at=60, run=60)).text


class Place(Case):
    def test_priority_comes_before_age_and_the_place_moves_up(self):
        late = job("late", 2, at=62, run=HOUR, rank="meek")
        run = Run(nodes(2), full(2, hours=1), job("early", 2, at=60, run=60), late)
        assert notices(run, "Job", "default/late")[0][1] == f"place 1 of 2 in line: {GPUS}"
        early = [note for _, note in notices(run, "Job", "default/early")]
        assert early[0] == f"place 2 of 2 in line: {GPUS}" and early[-1].startswith("place 1 of 1 in line"), early

    def test_each_team_has_its_own_line(self):
        jobs = job("a/x", 2, at=60), job("b/y", 2, at=61), job("a/z", 2, at=62)
        run = Run(nodes(2), full(2, name="a/old"), *jobs, teams=[team("a"), team("b")], until=100)
        places = [notices(run, "Job", name)[0][1].partition(":")[0] for name in ("a/x", "b/y", "a/z")]
        assert places == [f"place {p} in its team's line" for p in ("1 of 2", "1 of 1", "2 of 2")], places

    def test_no_job_of_another_namespace_is_named(self):
        both = team("a", limit=16) | {"namespaces": ["a", "b"]}
        jobs = full(1, name="a/old"), job("a/secret", 2, at=60), job("b/small", at=HOUR), job("a/mate", at=HOUR)
        run = Run(nodes(8), *jobs, teams=[both], until=2 * HOUR)
        assert "for a job of another namespace" in notices(run, "Job", "b/small")[0][1]
        assert "secret" in notices(run, "Job", "a/mate")[0][1]
        assert not [line for line in run.text.splitlines() if '"object":"b/' in line and "secret" in line]


class Cause(Case):
    def test_every_member_has_it_and_a_large_gang_costs_few_events(self):
        run = Run(nodes(16), full(16), job("gang", 16, at=60), until=5 * HOUR - 1)
        assert ["Insufficient nvidia.com/gpu" in text for text in messages(run, "default/gang")] == [True] * 16
        assert sum(e["object"].startswith("default/gang") for e in effects(run, "event")) <= 10
        assert notices(run, "Job", "default/gang")[1][1].endswith("reserved for it")

    def test_a_taint_is_named(self):
        tainted = node("t") | {"spec": {"taints": [{"key": "k", "effect": "NoSchedule"}]}}
        run = Run(nodes(1), tainted, full(1), job("next", at=60), until=100)
        expected = f"place 1 of 1 in line: {GPUS}, some nodes have a taint that it does not tolerate"
        assert notices(run, "Job", "default/next") == [(70, expected)]

    def test_a_gang_that_exceeds_the_cluster_does_not_blame_a_reservation(self):
        run = Run(nodes(4), full(2), job("big", 4, at=1), job("typo", 20, at=600), until=HOUR)
        texts = [*messages(run, "default/typo"), *(note for _, note in notices(run, "Job", "default/typo"))]
        assert len(texts) > 20
        for text in texts:
            assert "exceeds the cluster" in text and "hold 4 of the 20 pods" in text and "reserved" not in text, text

    def test_that_is_taken_back_when_nodes_join(self):
        joining = [node("m0", at=600), node("m1", at=600)]
        run = Run(nodes(2), joining, full(2), job("gang", 4, at=60), clusterGrows="Never", until=1500)
        first, *_, last = (note for _, note in notices(run, "Job", "default/gang"))
        assert "exceeds" in first and GPUS in last and "exceeds" not in last + str(messages(run, "default/gang"))

    def test_a_pod_that_no_node_can_hold(self):
        run = Run(nodes(2), job("fat", gpus=16), pod("clock", gpus=0, run=60))
        assert "no node could take it even when empty" in notices(run, "Job", "default/fat")[0][1]

    def test_why_a_gang_has_no_reservation(self):
        run = Run(nodes(4), service("StatefulSet"), job("big", 3, at=60), pod("clock", gpus=0, run=2 * HOUR))
        (text,) = messages(run, "default/big", "scheduling.muster/Reserved")
        assert text.startswith("no reservation, so later jobs can pass it") and "expected to stay" in text, text
        assert notices(run, "Job", "default/big")[-1][1].endswith(
            f"{GPUS}; it has no reservation, so later jobs can pass it"
        )


def tainted(o, key="k"):
    return o | {"spec": {"taints": [{"key": key, "effect": "NoSchedule"}]}}


def cordoned(o):
    return o | {"spec": tainted(o, "node.kubernetes.io/unschedulable")["spec"] | {"unschedulable": True}}


CONTROL_PLANE = tainted(node("c", gpus=0), "node-role.kubernetes.io/control-plane")
CLOCK = pod("clock", gpus=0, run=60)
TAINT = "some nodes have a taint that it does not tolerate"
SELECTOR = "some nodes didn't match Pod's node affinity/selector"
NOWHERE = "no node could take it even when empty"


class UselessNodes(Case):
    """The node n0 is full, and each test adds others."""

    def cause(self, *others, size=1, **how):
        old = job("old", run=9 * HOUR, on="n0")
        run = Run(nodes(1), *others, old, job("next", size, at=60, **how), until=100)
        return notices(run, "Job", "default/next")[0][1].partition(": ")[2]

    def test_nodes_without_gpus_give_no_reason(self):
        closing = node("m", gpus=0, labels={"scheduling.muster/maintenance-time": "1780275600"})
        down = tainted(node("d", gpus=0), "node.kubernetes.io/unreachable")
        for other in CONTROL_PLANE, cordoned(node("c", gpus=0)), down, closing, tainted(node("t", gpus=4)):
            self.assertEqual(self.cause(other, deadline=5 * HOUR), GPUS)
        self.assertEqual(self.cause(CONTROL_PLANE, node("x", gpus=0), nodeSelector={"model": "N"}), GPUS)

    def test_nodes_with_gpus_give_theirs(self):
        closing = node("m", labels={"scheduling.muster/maintenance-time": "1780275600"})
        for other, reason in ((tainted(node("t")), TAINT), (cordoned(node("t")), "some nodes are cordoned"),
                              (tainted(node("d"), "node.kubernetes.io/unreachable"), "a node is down"),
                              (closing, "some nodes close for maintenance before the job would end")):
            self.assertEqual(self.cause(CONTROL_PLANE, other, deadline=5 * HOUR), f"{GPUS}, {reason}")
        self.assertEqual(self.cause(CONTROL_PLANE, node("x"), nodeSelector={"model": "N"}), f"{GPUS}, {SELECTOR}")

    def test_a_taint_on_a_node_that_it_does_not_select(self):
        self.assertEqual(self.cause(tainted(node("t")), nodeSelector={"model": "N"}), GPUS)

    def test_nodes_without_devices(self):
        for others, expected in ([], ""), ([tainted(node("t"))], f", {TAINT}"):
            objects = [*nodes(1), CONTROL_PLANE, *others, full(1), job("next", at=60)]
            for form in published, claimed:
                (_, note), *_ = notices(Run(form(objects), until=100), "Job", "default/next")
                self.assertRegex(note, f"in line: not enough free [^,]*{expected}$")

    def test_a_gang(self):
        self.assertEqual(self.cause(CONTROL_PLANE, node("n1"), size=2), GPUS)

    def test_the_only_nodes_with_gpus_have_two_obstacles(self):
        run = Run(tainted(node("t")), node("x", gpus=0), job("next", nodeSelector={"model": "Y"}), CLOCK)
        self.assertEqual(notices(run, "Job", "default/next")[0][1], f"place 1 of 1 in line: {NOWHERE}, {TAINT}")

    def test_nodes_without_gpus_do_not_make_free_ones_scarce(self):
        run = Run(cordoned(node("t")), node("x", gpus=0), CONTROL_PLANE, job("next"), CLOCK)
        expected = f"place 1 of 1 in line: {NOWHERE}, some nodes are cordoned"
        self.assertEqual(notices(run, "Job", "default/next")[0][1], expected)


class Sweeps(Case):
    def events_of_last_task(self, *more, until):
        sweep = job("sweep", 200, run=60)
        del sweep["metadata"]["annotations"]["scheduling.muster/gang"]
        run = Run(nodes(1), sweep, *more, until=until)
        failed = [e for e in effects(run, "event") if (e["kind"], e["reason"]) == ("Pod", "FailedScheduling")]
        started = {e["object"] for e in effects(run, "bind")}
        waiting = {e["object"] for e in failed} - started
        assert len(waiting | started) == 200 and len(messages(run, "default/sweep")) >= len(waiting) > 50
        return [(float(e["at"][:-1]), e["note"]) for e in failed if e["object"] == min(waiting)]

    def test_a_task_hears_its_cause_again_only_before_the_event_expires(self):
        times = [at for at, _ in self.events_of_last_task(until=2 * HOUR)]
        assert len(times) == 3 and times[0] < 5 and all(3000 <= b - a < 3200 for a, b in pairwise(times)), times

    def test_but_it_hears_a_new_cause(self):
        tainted = node("m0", at=600) | {"spec": {"taints": [{"key": "new", "effect": "NoSchedule"}]}}
        (_, first), (at, second) = self.events_of_last_task(tainted, until=1800)
        assert "taint" not in first and "taint" in second and 600 <= at < 700


class Pools(Case):
    """The nodes h0 and h1 are one pool, and a0 and a1 another."""

    CLUSTER = tuple(node(name) for name in ("h0", "h1", "a0", "a1"))
    FORBIDDEN = "some nodes are in a pool that its queue does not let it use"

    def cause(self, waiting, running=4, **fields):
        old = [job(f"t/old{i}", run=HOUR) for i in range(running)]
        late = pod("late", at=500)  # The run ends once nothing can change.
        run = Run(*self.CLUSTER, old, waiting, late, teams=[team("t", **fields)], pools=True, until=600)
        return notices(run, "Job", "t/new")[0][1].partition(": ")[2]

    def test_a_job_that_may_use_every_pool_hears_of_none(self):
        both = {"guarantee": {"nvidia.com/gpu@H": 8, "nvidia.com/gpu@A": 8}}
        self.assertEqual(self.cause(job("t/new", at=60, gpus=16), **both),
                         f"no node could take it even when empty, {GPUS}")
        for size in 1, 2:
            self.assertEqual(self.cause(job("t/new", size, at=60), **both), GPUS)

    def test_a_pool_is_named_if_the_job_may_not_use_it(self):
        self.assertEqual(self.cause(job("t/new", at=60), 2, pools=["H"]), f"{GPUS}, {self.FORBIDDEN}")
        self.assertIn(self.FORBIDDEN, self.cause(job("t/new", at=60), 0, pools=["typo"]))

    def test_but_not_if_its_nodes_are_too_small_too(self):
        self.assertNotIn("pool", self.cause(job("t/new", at=60, gpus=16), 0, pools=["H"]))


class DedicatedNodes(Case):
    def test_the_other_nodes_are_named_in_plain_words(self):
        own = job("new", at=60, schedulerName="muster")
        old = job("old", run=HOUR, schedulerName="muster")
        flags = inputs("dedicatedNodes: {model: H}", node("h0"), node("a0"), old, own)
        self.assertIn(f"{GPUS}, some nodes are not among those that its scheduler may use",
                      muster("simulate", *flags, "-o", "effects", "--max-attempts", "99"))


if __name__ == "__main__":
    main()
