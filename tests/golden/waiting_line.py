"""Similar jobs wait in one line, and a job that could reclaim goes before the job that it would evict."""

import json
import random

from builders import document
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, team


def effects(run, op):
    return [e for e in map(json.loads, run.text.splitlines()) if e.get("op") == op]


class Lines(Case):
    def test_a_long_line_costs_few_attempts(self):
        line = [job(f"a/j{i}", 2, cpu=1 + i % 7, at=1 + i, run=600, deadline=601) for i in range(40)]
        run = Run(nodes(2), line, teams=[team("a")])
        assert [run.starts[f"j{i}"] for i in range(40)] == [[1 + 600 * i] for i in range(40)]
        assert len(effects(run, "attempt")) <= 2 * len(line)

    def test_a_job_that_a_node_is_too_small_for_does_not_hide_that_node(self):
        for make in pod, lambda name, **how: job(name, 2, gpus=4, **how):
            for joins in 0, 100:
                small = node("small", at=joins)
                small["status"]["allocatable"]["cpu"] = 8
                busy = pod("long", nodeName="n0"), pod("short", nodeName="small", at=joins, delete=200)
                waiting = make("greedy", cpu=32, at=10), make("modest", cpu=4, at=20)
                self.expect(Run(nodes(1), small, *busy, *waiting, until=HOUR), greedy=[], modest=[200])

    def test_a_job_that_may_not_evict_hides_no_preemptor(self):
        running = pod("low", gpus=4), pod("peer", gpus=4, rank="high", run=7300)
        waiting = pod("polite", rank="meek", at=HOUR + 10), pod("urgent", rank="high", at=HOUR + 20)
        self.expect(Run(nodes(1), *running, *waiting), {"low": [7300]}, urgent=[7300])

    def test_a_withdrawn_reservation_wakes_the_job_that_it_kept_out(self):
        jobs = pod("old", deadline=10 * HOUR), members("g", 2, at=10, delete=1000), pod("w", at=500)
        self.expect(Run(nodes(2), *jobs), w=[1000])

    def test_a_gang_behind_another_says_so(self):
        run = Run(nodes(2), [job(f"j{i}", 2, at=i, run=HOUR) for i in range(4)], until=600)
        told = {e["object"][8:10] for e in effects(run, "patch") if "waiting behind a similar job" in str(e)}
        assert told == {"j3"}, told

    def test_lines_are_formed_anew_when_queues_begin_to_count_cpu(self):
        edit = document([team("a", {"cpu": 8, "nvidia.com/gpu": 8}), team("b")])
        edit["metadata"]["annotations"] = {"simulate.muster/arrive-at": "60s"}
        waiting = [pod("a/greedy", cpu=32, at=20), pod("a/modest", cpu=4, at=30)]
        run = Run(nodes(1), pod("b/old"), waiting, document([team("a"), team("b")]), edit, until=200,
                  queues={"source": "ConfigMap"})
        self.expect(run, {"old": [60]}, greedy=[], modest=[60])


def exact(seconds):
    return {"run": seconds, "deadline": seconds}


def stream(**how):
    """Small pods keep one node full for nine hours."""
    return [pod(f"a/s{i}", gpus=1, at=200 * i, **exact(1800 + i % 7), **how) for i in range(160)]


class Sweeps(Case):
    def test_a_sweep_leaves_a_reservation_to_a_later_job(self):
        sweep = [pod(f"a/w{i}", gpus=1, on="n1", **exact(2 * HOUR)) for i in range(56)]
        for teams in (), [team("a", 16)]:
            run = Run(nodes(2), sweep, stream(on="n0"), job("a/big", 2, gpus=4, on="n0", at=2100), teams=teams,
                      smallJobsFirst="Never")
            assert run.starts["big"][0] < 2 * HOUR, run.starts["big"]

    def test_teammates_do_not_starve_a_pod_under_the_limit_of_their_department(self):
        teams = [team("d", limit=8), team("a", parent="d"), team("b", parent="d")]
        rivals = [pod(f"b/r{i}", gpus=1, **exact(1700 + i)) for i in range(80)]
        for others in [], rivals:
            run = Run(nodes(4), stream(), others, pod("a/big", gpus=4, at=2100), teams=teams)
            assert run.starts["big"][0] < 3 * HOUR, run.starts["big"]

    def test_a_job_still_reserves_after_older_ones_took_what_it_would_have_fitted(self):
        """The node is empty for a moment when the reservation of `hopeless` lapses."""
        blockers = [pod("a/c", gpus=0, cpu=30, **exact(10000)), pod("a/d", gpus=0, cpu=10, at=9000, nodeName="n0")]
        run = Run(nodes(1), blockers, stream(), pod("a/hopeless", cpu=60, at=2000), pod("a/big", at=13000))
        assert run.starts["big"][0] < 6 * HOUR, run.starts["big"]

    def test_reservations_do_not_circle_among_namespaces(self):
        for seed in range(12):
            r = random.Random(seed)
            jobs = [job(f"{r.choice('abc')}/j{i}", r.choice([1, 2]), at=1 + i) for i in range(16)]
            run = Run(nodes(20), job("old", 20, **exact(5 * HOUR)), jobs, until=2 * HOUR)
            assert max(float(e["at"][:-1]) for e in effects(run, "patch")) < HOUR / 2, seed

    def test_a_sweep_alone_shows_only_its_last_reservation(self):
        run = Run(nodes(2), [pod(f"s{i}", gpus=4, **exact(1800 + 97 * i)) for i in range(30)])
        assert {e["object"] for e in effects(run, "patch") if "/Reserved" in str(e)} == {"default/s29"}


class Claims(Case):
    def test_a_claim_behind_a_larger_job_goes_before_a_borrower(self):
        jobs = [job("b/old", 2, run=100), job("a/borrower", 2, at=10), job("b/large", 2, at=20), job("b/small", at=30)]
        self.expect(Run(nodes(2), jobs, teams=[team("a"), team("b", 8)], until=200), small=[100], borrower=[])

    def test_without_a_claim_the_fair_order_holds(self):
        jobs = [job("b/old", 2, run=100), job("a/borrower", 2, at=10), job("b/large", 2, at=20), job("b/small", at=30)]
        self.expect(Run(nodes(2), jobs, teams=[team("a"), team("b")], until=200), small=[], borrower=[100])

    def test_no_claim_passes_its_teammate_for_a_borrower_that_cannot_start(self):
        """`big` is attempted after an hour, only to say that the reservation of `pair` is in its way."""
        rows = [("c/short", 2, 0, 1), ("c/long", 3, 0, 5), ("b/own", 1, 0, 9),
                ("b/pair", 2, 60, 2), ("b/one", 1, 120, 2), ("a/big", 3, 600, 2)]
        jobs = [members(name, size, at=at, run=hours * HOUR, deadline=hours * HOUR) for name, size, at, hours in rows]
        self.expect(Run(nodes(6), *jobs, teams=[team("a"), team("b", 16), team("c", 40)]), pair=[HOUR], one=[3 * HOUR])


if __name__ == "__main__":
    main()
