"""Recovery with the least loss: which broken gangs are released, and which nodes a failing job avoids."""

import copy
import itertools

from builders import make
from timeline import HOUR, Case, Run, job, job_set, main, members, node, nodes, pod, team

LOSS, DUE = HOUR, HOUR + 330


def gang(name, size, lost, at, model=None, **how):
    """The gang fills nodes of its own, and loses the first `lost` of them at that time."""
    own = [node(f"{model or 'n'}{name[-1]}{i}", delete=at if i < lost else 0) for i in range(size)]
    first = members(name, size, grace=30, **how)
    for p, n in zip(first, own, strict=False):
        p["spec"]["nodeName"] = n["metadata"]["name"]
    return own + first + members(name, size, range(size, size + lost), at=at + 10, **how)


def broken(*gangs, **args):
    return Run(*gangs, pod("x", at=600), pod("y", at=600), until=2 * HOUR, **{"releaseBrokenAfter": "5m"} | args)


class Release(Case):
    def outcome(self, run, released, repaired):
        got = sorted(run.evictions), sorted(name for name in run.starts if name not in "xy" and run.starts[name])
        assert got == (list(released), list(repaired)), got

    def test_smaller_gang_is_released_whatever_the_gap(self):
        for gap in -290, -100, -30, -10, -1, 0, 1, 10, 30, 31, 35, 40, 100, 290:
            with self.subTest(gap):
                run = broken(gang("s", 3, 1, LOSS), gang("l", 5, 1, LOSS + gap))
                self.outcome(run, "s", "l")
                assert (run.evictions["s"], run.starts["l"]) == ([DUE], [DUE + 30]), run.starts
                assert run.text.count("GangReleaseBlocked") == (gap <= 30)

    def test_gang_at_its_limit_is_released_on_time(self):
        mate = pod("t/mate", gpus=1, at=LOSS + 5, rank="high", on="m")
        gangs = gang("s", 3, 1, LOSS), gang("t/l", 5, 1, LOSS), node("m", gpus=1), mate
        assert broken(*gangs, teams=[team("t", limit=40)]).evictions["l"] == [DUE]

    def test_one_release_repairs_two_gangs(self):
        for a, b, c in itertools.permutations((0, 5, 10)):
            run = broken(gang("a", 3, 1, LOSS + a), gang("b", 4, 1, LOSS + b), gang("c", 5, 1, LOSS + c))
            self.outcome(run, "a", "bc")

    def test_larger_gang_goes_if_the_smaller_would_not_repair_it(self):
        for gap in -10, 0, 10:
            self.outcome(broken(gang("s", 2, 1, LOSS), gang("l", 5, 2, LOSS + gap)), "l", "s")

    def test_priority_precedes_size(self):
        self.outcome(broken(gang("s", 3, 1, LOSS, rank="meek"), gang("l", 5, 1, LOSS + 10)), "l", "s")

    def test_gangs_that_cannot_help_each_other_are_released_on_time(self):
        run = broken(gang("s", 3, 1, LOSS, "a", nodeSelector={"model": "A"}),
                     gang("l", 5, 1, LOSS + 10, "b", nodeSelector={"model": "B"}))
        self.expect(run, {"s": [DUE], "l": [DUE + 10]})

    def test_no_gang_waits_for_one_that_a_budget_protects(self):
        selector = {"matchLabels": {"pod-group.scheduling.sigs.k8s.io/name": "s"}}
        budget = make("PodDisruptionBudget", "b", "policy/v1", spec={"minAvailable": 2, "selector": selector})
        self.expect(broken(gang("s", 3, 1, LOSS), gang("l", 5, 1, LOSS), budget), {"l": [DUE]}, s=[DUE + 30])

    def test_terminating_pod_counts_unless_it_takes_long(self):
        def run(grace):
            return broken(gang("l", 3, 1, LOSS), node("z"), pod("old", nodeName="z", delete=DUE - 10, grace=grace))
        self.expect(run(300), l=[DUE + 290])
        self.expect(run(HOUR), {"l": [DUE]})

    def test_in_one_team_queue_and_in_pools(self):
        for pools in False, True:
            run = broken(gang("t/s", 3, 1, LOSS), gang("t/l", 5, 1, LOSS + 10), teams=[team("t")], pools=pools)
            self.outcome(run, "s", "l")


def attempt(rank, serial, at, fails=0, on=None, owner=None, **status):
    """A member of the gang `g`. Only a pod with a node can be made to fail."""
    (o,) = members("g", 2, [f"{rank}-{serial}"], at=at, **({"nodeName": on} if on else {}))
    if owner:
        o["metadata"]["ownerReferences"] = [
            {"apiVersion": "example.com/v1", "kind": "Role", "name": owner, "uid": owner, "controller": True}]
    failed = copy.deepcopy(o) | {"status": {"phase": "Failed"} | status}
    failed["metadata"]["annotations"] = {"simulate.muster/arrive-at": f"{fails}s"}
    return [o, failed] if fails else [o]


def rounds(firsts, lag=1, owners=(None, None), **status):
    """Rank i runs on ni. In each round, one rank fails and the other follows. Then both are left to muster."""
    pods = []
    for serial, first in enumerate([*firsts, None]):
        at = 600 * serial
        for rank in 0, 1:
            how = {} if first is None else {"on": f"n{rank}", "fails": at + 590 - (lag if rank == first else 0)}
            pods += attempt(rank, serial, at, owner=owners[rank], **how | (status if rank == first else {}))
    return pods


class Failures(Case):
    def nodes_after(self, pods, *others, count=4, **args):
        return Run(nodes(count), pods, *others, **args).nodes["g"]

    def test_third_failure_in_a_row_moves_only_the_first_to_fail(self):
        for owners in (None, None), ("a", "a"), ("a", "b"):
            for hold, lag in ("2m", 1), ("2m", 100), ("0s", 1), ("0s", 400):
                with self.subTest(owners=owners, hold=hold, lag=lag):
                    got = self.nodes_after(rounds([0, 0, 0], lag, owners), holdForRestart=hold)
                    assert got == ["n1", "n2"], got

    def test_workload_leaves_a_node_that_fails_its_pods(self):
        def faults(count):
            docs = [node("n0", at=HOUR * i - 10) for i in range(1, count + 1)]
            for i, o in enumerate(docs, 1):
                o["metadata"]["annotations"]["simulate.muster/fail-at"] = f"{i}h"
            return docs
        g = job("j", 2)
        restarting = job_set(copy.deepcopy(g))
        restarting["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
        restarting["spec"]["failurePolicy"] = {"maxRestarts": 9}
        restarting["spec"]["replicatedJobs"][0]["template"]["spec"]["backoffLimit"] = 0
        for workload in g, restarting:
            workload["metadata"]["annotations"]["simulate.muster/follow-peers-after"] = "5s"
            for count, want in (2, ["n0", "n1"]), (3, ["n1", "n2"]):
                got = Run(nodes(4), faults(count), workload).nodes["j"]
                assert got == want, (workload["kind"], count, got)

    def test_fewer_or_scattered_failures_move_nothing(self):
        for firsts in [0, 0], [0, 1, 0, 1, 0], [0, 0, 1, 0]:
            assert self.nodes_after(rounds(firsts)) == ["n0", "n1"], firsts

    def test_evictions_and_their_followers_do_not_count(self):
        evicted = [{"type": "DisruptionTarget", "status": "True"}]
        assert self.nodes_after(rounds([0] * 5, conditions=evicted)) == ["n0", "n1"]
        assert self.nodes_after(rounds([0] * 5, reason="DeadlineExceeded")) == ["n0", "n1"]

    def test_member_neither_waits_nor_preempts(self):
        pods = rounds([0, 0, 0])
        for p in pods:
            p["spec"]["priorityClassName"] = "high"
        run = Run(nodes(3), pods, pod("low", nodeName="n2"))
        self.expect(run, g=[1800])
        assert run.nodes["g"] == ["n0", "n1"]

    def test_member_takes_no_hold_of_another_job(self):
        pods = rounds([0, 0, 0])
        for p in pods:
            p["spec"]["priorityClassName"] = "high"
        other = members("h", 2, [0], nodeName="n2", delete=1750) + members("h", 2, [1], nodeName="n3")
        run = Run(nodes(4), pods, other, members("h", 2, [2], at=1830))
        assert run.nodes == {"g": ["n0", "n1"], "h": ["n2"]}, run.nodes

    def test_other_jobs_take_the_node(self):
        run = Run(nodes(4), rounds([0, 0, 0]), job("x", at=1900), until=HOUR)
        assert run.nodes == {"g": ["n1", "n2"], "x": ["n0"]}, run.nodes
        assert "refus" not in run.text + run.at(HOUR, "--explain")


main()
