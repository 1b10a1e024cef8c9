"""Jobs that evict fillers are packed, take them from the right team, and look for them in every pool."""

import itertools
import json
from collections import Counter

from builders import make
from dra_forms import claimed
from timeline import Case, Run, job, main, node, nodes, pod, team

CLASSES = [make("PriorityClass", name, "scheduling.k8s.io/v1", value=value, preemptionPolicy="Never")
           for name, value in (("filler", -10), ("least", -20))]
FILLER_QUEUE = [team("a", 16), team("f", priority=-1, maxRuntime="1m")]
SETUPS = [], FILLER_QUEUE, [team("a", 16), team("f")], [{"name": "a", "namespaces": ["a", "f"]}]


def fillers(ranks=("filler",) * 4):
    """By age, they alternate between the two nodes."""
    return [pod(f"f/f{i}", 4, at=60 * i, on=f"n{i % 2}", rank=rank, grace=30) for i, rank in enumerate(ranks)]


def small_gang(name, gpus, **how):
    return job(name, 2, gpus=gpus // 2, **how)


class Packing(Case):
    def test_two_small_jobs_leave_a_whole_node(self):
        for teams, form, kind, gap in itertools.product(SETUPS, (list, claimed), (pod, job, small_gang), (5, 600)):
            with self.subTest(teams=teams, form=form.__name__, kind=kind.__name__, gap=gap):
                jobs = kind("a/one", gpus=4, at=1200), kind("a/two", gpus=4, at=1200 + gap), job("a/whole", at=2400)
                run = Run(CLASSES, form([*nodes(2), *fillers(), *jobs]), teams=teams, until=3000)
                assert run.starts["whole"] == [2430], run.starts

    def test_a_lower_priority_still_goes_first(self):
        for teams in SETUPS:
            running = fillers(("least", "filler", "filler")), pod("a/firm", 4, on="n1")
            self.expect(Run(CLASSES, nodes(2), *running, pod("a/one", 4, at=1200), teams=teams), {"f0": [1200]})

    def test_age_decides_among_other_victims(self):
        jobs = pod("a/one", 4, at=1200, rank="high"), pod("a/two", 4, at=1800, rank="high")
        self.expect(Run(nodes(2), fillers([None] * 4), *jobs), {"f3": [1200], "f2": [1800]})


def sweep(name, count, **how):
    return [pod(f"{name}-{i}", grace=30, **how) for i in range(count)]


def losses(run):
    deleted = [e["object"] for e in map(json.loads, run.text.splitlines()) if e.get("op") == "delete"]
    return Counter(name.rpartition("/")[2].partition("-")[0] for name in deleted)


class Teams(Case):
    def test_borrowers_go_before_the_teams_own_covered_fillers(self):
        running = sweep("red/own", 5, rank="filler"), sweep("blue/borrow", 7, at=60)
        run = Run(CLASSES, nodes(12), *running, job("red/train", 4, at=3600), teams=[team("red", 64), team("blue", 32)])
        assert losses(run) == {"borrow": 3, "own": 1}, losses(run)

    def test_equal_teams_lose_alike(self):
        running = sweep("blue/one", 6, rank="filler"), sweep("green/two", 6, at=60, rank="filler")
        teams = [team("red", 48), team("blue", 8), team("green", 8)]
        for mode in "Guarantee", "Share":
            run = Run(CLASSES, nodes(12), *running, job("red/train", 4, at=3600), teams=teams, queues={"reclaim": mode})
            assert losses(run) == {"one": 2, "two": 2}, losses(run)

    def test_a_queue_of_lower_priority_is_packed_beside_other_borrowers(self):
        jobs = pod("a/one", 4, at=1200), pod("a/two", 4, at=1800), pod("b/borrow", on="n2")
        for queue in FILLER_QUEUE[1], team("f", priority=-1):
            run = Run(CLASSES, nodes(3), fillers(), *jobs, teams=[team("a", 16), team("b"), queue])
            assert run.nodes["one"] == run.nodes["two"] != ["n2"], run.nodes


class Pools(Case):
    def claim(self, *second_pool):
        pools = [node(name) for name in ("a0", "a1", "h0", "h1")]
        each = {"nvidia.com/gpu@A": 8, "nvidia.com/gpu@H": 8}
        jobs = job("blue/train", 2), pod("red/notebook", 1, at=3600)
        teams = [team("red", each), team("blue", each), FILLER_QUEUE[1]]
        return Run(CLASSES, pools, *jobs, *second_pool, teams=teams, pools=True, until=3700)

    def test_a_filler_in_a_later_pool_goes_before_a_training(self):
        assert losses(self.claim(sweep("f/fill", 2, at=60, rank="filler"))) == {"fill": 1}

    def test_the_first_pool_decides_if_the_fillers_make_no_room(self):
        run = self.claim(sweep("blue/other", 2, at=60), pod("f/fill", 0, at=60, rank="filler", on="h0"))
        assert losses(run) == {"train": 2}, losses(run)

    def test_a_job_does_not_leave_its_guarantee_for_a_fillers_room(self):
        """A pod that terminates elsewhere, or a guarantee that is used up there, changes nothing."""
        pools = [node(name) for name in ("a0", "a1", "h0", "h1", "h2")]
        ending = pod("blue/ending", 4, on="h2", delete=3590, grace=60)
        for second, other in itertools.product((0, 4), ([], [ending])):
            teams = [team("red", {"nvidia.com/gpu@A": 16, "nvidia.com/gpu@H": second}), team("blue"), FILLER_QUEUE[1]]
            fillers = sweep("f/fill", 2, at=60, rank="filler")
            running = job("blue/borrow", 2), pod("red/base", 4, on="h2"), other, fillers
            run = Run(CLASSES, pools, *running, job("red/train", 2, at=3600), teams=teams, pools=True, until=3700)
            assert run.nodes["train"] == ["a0", "a1"], run.nodes

    def covered_claim(self, running, claim, blue=0):
        pools = [node(name) for name in ("a0", "a1", "h0", "h1")]
        teams = [team("red", {"nvidia.com/gpu@A": 16}), team("blue", {"nvidia.com/gpu@A": blue}), FILLER_QUEUE[1]]
        fill = sweep("f/fill", 2, at=60, rank="filler")
        return losses(Run(CLASSES, pools, running, fill, claim, teams=teams, pools=True, until=3700))

    def test_a_covered_job_evicts_fillers_and_not_its_teammate(self):
        assert self.covered_claim(job("red/train", 2), job("red/new", 2, at=3600, rank="high")) == {"fill": 2}

    def test_a_covered_job_evicts_a_filler_and_not_a_larger_borrower(self):
        assert self.covered_claim(job("blue/train", 2), pod("red/new", 1, at=3600)) == {"fill": 1}

    def test_a_covered_job_evicts_a_filler_and_not_another_covered_job(self):
        running = [pod("blue/covered", on="a0"), pod("blue/kept", on="a1", at=1)]
        claim = pod("red/new", at=3600, affinity={"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {
            "nodeSelectorTerms": [{"matchExpressions": [
                {"key": "kubernetes.io/hostname", "operator": "NotIn", "values": ["a1"]}]}]}}})
        assert self.covered_claim(running, claim, blue=8) == {"fill": 1}

    def test_a_job_that_borrows_anyway_evicts_a_filler_and_not_its_teammate(self):
        pools = [node(name) for name in ("a0", "a1", "h0")]
        running = pod("red/first", on="a0", rank="high"), pod("red/mate", on="a1"), pod("f/fill", at=2, rank="filler")
        teams = [team("red", {"nvidia.com/gpu@A": 8}), FILLER_QUEUE[1]]
        run = Run(CLASSES, pools, *running, pod("red/new", at=3600, rank="high"), teams=teams, pools=True)
        self.expect(run, {"fill": [3600]}, new=[3600])


if __name__ == "__main__":
    main()
