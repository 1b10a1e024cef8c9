"""A pod that is stuck in Terminating neither blocks a job nor makes it empty the cluster."""

import itertools
import json

from dra_forms import claimed
from timeline import HOUR, Case, Run, job, main, node, pod, team
from timeline_dumps import ask, dump

TOLERANT = {"tolerations": [{"operator": "Exists"}]}
# Priority without queues, priority in one queue, and reclaim.
SETUPS = [], [{"name": "a", "namespaces": ["a", "b"]}], [team("a"), team("b", 32)]


def hanging(name, at=600):
    """No pod ends on an unreachable node. For tolerant pods, that imitates hung storage."""
    o = node(name)
    o["metadata"]["annotations"]["simulate.muster/unreachable-at"] = f"{at}s"
    return o


def running(count, **how):
    """The youngest is on n0."""
    return [pod(f"a/low{i}", on=f"n{i}", at=count - i, grace=30, **how) for i in range(count)]


def urgent(size=1, at=HOUR, name="b/urgent"):
    return job(name, size, at=at, rank="high", **TOLERANT)


def hung_cluster(size, teams):
    cluster = [hanging(f"n{i}") for i in range(12)]
    last = pod("a/last", 0, at=30 * HOUR, **TOLERANT)
    return Run(cluster, running(12, **TOLERANT), urgent(size), last, teams=teams, until=31 * HOUR)


class OneStuckPod(Case):
    def test_the_job_evicts_elsewhere_five_minutes_after_the_grace_period(self):
        for teams, size, form in itertools.product(SETUPS, (1, 2), (list, claimed)):
            with self.subTest(teams=teams, size=size, form=form.__name__):
                cluster = hanging("n0", HOUR + 10), node("n1"), node("n2"), node("n3")
                run = Run(form([*cluster, *running(4), urgent(size)]), teams=teams)
                evicted = {f"low{i}": [HOUR] for i in range(size)} | {f"low{size}": [HOUR + 330]}
                self.expect(run, evicted, urgent=[HOUR + 360])

    def test_the_second_victim_is_on_another_node_if_possible(self):
        halves = [pod(f"a/low{i}", 4, on=f"n{i // 2}", at=9 - i, grace=30, **TOLERANT) for i in range(4)]
        for teams, (place, second) in itertools.product(SETUPS, ((None, "low2"), ("n0", "low1"))):
            claim = job("b/urgent", at=HOUR, rank="high", gpus=4, on=place, **TOLERANT)
            run = Run(hanging("n0"), node("n1"), halves, claim, teams=teams)
            self.expect(run, {"low0": [HOUR], second: [HOUR + 330]})

    def test_a_pod_that_is_already_overdue_attracts_no_job(self):
        for teams in SETUPS:
            run = Run(hanging("n0"), node("n1"), running(2), urgent(), teams=teams)
            self.expect(run, {"low1": [HOUR]}, urgent=[HOUR + 30])

    def test_doctor_names_it_although_no_job_waits(self):
        def findings(now, scope):
            found = json.loads(ask(dump(run, now), "doctor", scope, "-o", "json"))["findings"]
            return [f["message"].partition(": ")[2] for f in found if f["check"] == "overdue-pods"]

        run = Run(hanging("n0"), node("n1"), running(2), urgent())
        assert findings(2 * HOUR, "-A") == ["a/low0 on n0"]
        assert findings(2 * HOUR, "-nb") == findings(1100, "-A") == []

    def test_an_earlier_jobs_stuck_victim_is_no_first_round(self):
        cluster = hanging("n0"), node("n1"), hanging("n2"), node("n3")
        for teams in SETUPS:
            run = Run(*cluster, running(4, **TOLERANT), urgent(), urgent(at=2 * HOUR, name="b/later"), teams=teams)
            assert (run.starts["urgent"], run.starts["later"]) == ([HOUR + 360], [2 * HOUR + 360]), run.starts

    def test_a_reservation_does_not_count_on_it(self):
        busy = [pod(f"a/busy{i}", on=f"n{i}", run=i * HOUR, deadline=i * HOUR) for i in (1, 2)]
        small = [pod(f"a/small-{i}", at=1800, run=9 * HOUR) for i in range(2)]
        run = Run(hanging("n0"), node("n1"), node("n2"), running(1), busy, job("a/gang", 2, 1500, **TOLERANT), small)
        self.expect(run, gang=[2 * HOUR])

    def test_a_reservation_moves_to_another_node_although_that_is_due_later(self):
        last = pod("a/last", on="n0", delete=HOUR, deadline=HOUR + 60, grace=30, **TOLERANT)
        halves = [pod(f"a/half{i}", 4, on="n2", run=HOUR + 1200 * i, deadline=4 * HOUR) for i in (1, 2)]
        busy = pod("a/busy", on="n1", run=HOUR, deadline=HOUR + 5)
        jobs = job("a/gang", 2, 600, run=HOUR, **TOLERANT), pod("a/next", 4, at=HOUR + 900, run=20 * HOUR)
        run = Run(hanging("n0", HOUR - 5), node("n1"), node("n2"), last, halves, busy, *jobs)
        self.expect(run, gang=[HOUR + 2400])


class LatePod(Case):
    """The gang needs all four nodes. The pod on n0 ends when that node is reachable again."""

    def cluster(self, stuck_s, back_s):
        returning = [node("n0", at=back_s)] if back_s else []
        return [hanging("n0", stuck_s), *returning, *(node(f"n{i}") for i in (1, 2, 3))]

    def reserving(self, back_s, end=3 * HOUR):
        last = pod("a/last", on="n0", delete=end, deadline=end + HOUR, grace=30, **TOLERANT)
        old = [pod(f"a/old-{i}", at=1, run=end - HOUR, deadline=end - HOUR) for i in range(3)]
        small = [pod(f"a/small-{i}", at=1800, run=9 * HOUR) for i in range(3)]
        big = job("a/big", 4, 600, run=HOUR, **TOLERANT)
        return Run(self.cluster(end - 5, back_s), last, old, big, small, until=end + 20 * HOUR)

    def test_a_gang_keeps_its_reserved_nodes(self):
        self.expect(self.reserving(3 * HOUR + 480), big=[3 * HOUR + 480])

    def test_a_gang_keeps_the_nodes_that_it_has_cleared(self):
        later = pod("a/next", at=HOUR + 60, rank="high")
        run = Run(self.cluster(HOUR + 5, HOUR + 480), running(4, **TOLERANT), urgent(4), later)
        self.expect(run, {f"low{i}": [HOUR] for i in range(4)}, urgent=[HOUR + 480], next=[])

    def test_the_nodes_idle_for_two_hours_if_it_never_ends(self):
        self.expect(self.reserving(None), big=[], small=[5 * HOUR])

    def test_a_long_wait_does_not_add_to_those_hours(self):
        self.expect(self.reserving(None, 30 * HOUR), big=[], small=[32 * HOUR + 30])


class HungStorage(Case):
    def test_a_job_evicts_twice_and_then_waits(self):
        for teams, size in itertools.product(SETUPS, (1, 3)):
            with self.subTest(teams=teams, size=size):
                evicted = {f"low{i}": [HOUR + 330 * (i // size)] for i in range(2 * size)}
                self.expect(hung_cluster(size, teams), evicted, urgent=[])

    def test_a_new_leader_waits_too(self):
        for teams, size in itertools.product(SETUPS, (1, 3)):
            text = ask(dump(hung_cluster(size, teams), 5 * HOUR), "simulate", "--until", "0s", "-o", "effects")
            ops = {e.get("op") for e in map(json.loads, text.splitlines())}
            assert "attempt" in ops, text
            assert "delete" not in ops, text

    def test_explain_and_doctor_name_the_stuck_pods(self):
        for teams, size in itertools.product(SETUPS, (1, 3)):
            text = dump(hung_cluster(size, teams), HOUR + 700)
            for command in ("explain", "-nb", "job/urgent"), ("doctor", "-A"):
                said = " ".join(ask(text, *command).split())
                self.assertRegex(said, r"pod a/low\d should have ended \d+ minutes ago, but is stuck on n\d")
                assert "end the stuck pods" in said, said


if __name__ == "__main__":
    main()
