"""bench/kueue: the rules of its model, the loads, the figures of both sides, and when the real Kueue has settled."""
import json
import os
import random
import subprocess
import sys
import unittest
from pathlib import Path
from unittest.mock import Mock, patch

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "bench/kueue"), str(ROOT / "tests/e2e")]
import draws  # noqa: E402
import layouts  # noqa: E402
import loads  # noqa: E402
import model  # noqa: E402
import ratios  # noqa: E402
import simulated  # noqa: E402
import stepped  # noqa: E402
from loads import DAY, HOUR, Job, Load  # noqa: E402
from outcomes import figures  # noqa: E402
from progress import Progress  # noqa: E402


def load(rows, **guarantees):
    """A row is (submit, duration, GPUs, team)."""
    return Load([Job(*row) for row in rows], guarantees)


def starts(rows, strict=False, **guarantees):
    return [outcome.start for outcome in model.replay(load(rows, **guarantees), strict)]


def evicted(rows, **guarantees):
    return [outcome.number for outcome in model.replay(load(rows, **guarantees)) if outcome.lost]


def both_sides(case):
    return figures(case, model.replay(case)), simulated.simulate(Path(os.environ["MUSTER"]), case)


class Admission(unittest.TestCase):
    def test_only_best_effort_lets_a_small_job_pass(self):
        rows = [(0, 100, 8, "a"), (1, 10, 16, "a"), (2, 200, 1, "a")]
        self.assertEqual(starts(rows, a=16), [0, 202, 2])
        self.assertEqual(starts(rows, strict=True, a=16), [0, 100, 110])

    def test_pods_take_the_fullest_node(self):
        self.assertEqual(starts([(0, 5, 8, "a"), (1, 99, 4, "a"), (6, 99, 1, "a"), (7, 9, 8, "a")], a=16), [0, 1, 6, 7])

    def test_nodes_with_room_for_equally_many_pods_are_equally_full(self):
        cohort = model.Cohort(load([], a=24), strict=False)
        cohort.free = [8, 7, 4]
        self.assertEqual(cohort.place(Job(0, 0, 4, "a")), [1])

    def test_a_job_whose_node_is_taken_competes_again_in_the_next_cycle(self):
        rows = [(0, 50, 16, "c"), (1, 10, 8, "a"), (2, 10, 8, "a"), (3, 10, 8, "b")]
        self.assertEqual(starts(rows, a=0, b=0, c=16), [0, 50, 50, 60])

    def test_free_quota_is_not_enough_without_a_node(self):
        self.assertEqual(starts([(0, 50, 5, "a"), (0, 99, 5, "a"), (1, 9, 4, "a")], a=16), [0, 0, 50])

    def test_a_job_within_its_quota_precedes_an_older_borrower(self):
        rows = [(0, 50, 5, "a"), (0, 99, 5, "b"), (1, 10, 8, "b"), (2, 10, 8, "a")]
        self.assertEqual(starts(rows, a=8, b=8), [0, 0, 60, 50])
        self.assertEqual(evicted(rows, a=8, b=8), [])

    def test_the_stream_starves_the_gang_until_it_ends(self):
        (gang,) = (outcome for outcome in model.replay(loads.stream()) if outcome.job.pods > 1)
        self.assertEqual(gang.start, 3 * DAY + HOUR)


class Reclaim(unittest.TestCase):
    def test_the_latest_borrower_starts_over_at_its_old_place(self):
        rows = [(0, 500, 8, "a"), (10, 100, 8, "a"), (20, 9, 8, "a"), (40, 5, 8, "b")]
        outcomes = model.replay(load(rows, a=8, b=8))
        self.assertEqual([(o.start, o.wait, o.lost) for o in outcomes],
                         [(0, 0, []), (45, 5, [30]), (145, 125, []), (40, 0, [])])

    def test_a_team_within_its_quota_is_safe(self):
        self.assertEqual(evicted([(0, 99, 16, "a"), (1, 99, 8, "b"), (2, 9, 8, "c")], a=8, b=8, c=8), [0])

    def test_a_borrower_evicts_nothing(self):
        self.assertEqual(evicted([(0, 99, 16, "a"), (1, 9, 16, "b")], a=8, b=8), [])

    def test_a_needless_victim_is_reprieved(self):
        self.assertEqual(evicted([(0, 99, 7, "a"), (1, 99, 8, "a"), (2, 99, 1, "a"), (3, 9, 8, "b")], a=8, b=8), [1])

    def test_nothing_is_evicted_if_the_excess_frees_no_node(self):
        rows = [(0, 99, 4, "a"), (0, 5, 4, "a"), (1, 99, 4, "a"), (2, 99, 1, "a"), (6, 9, 8, "b")]
        self.assertEqual(starts(rows, a=8, b=8), [0, 0, 1, 2, 99])

    def test_a_claim_waits_while_borrowers_share_their_nodes_with_covered_jobs(self):
        for for_days, hours in (False, 0.5), (True, 62):
            case = loads.blocked_claim(for_days)
            line = figures(case, model.replay(case))
            self.assertEqual((line["longest_wait_h"], line["owed_gpu_hours"], line["evictions"]), (hours, 8 * hours, 0))


class Figures(unittest.TestCase):
    def test_a_week_is_sized_by_demand_and_holds_its_largest_job(self):
        jobs = [Job(0, 7 * DAY, 32, "a"), Job(0, 1, 1, "b")]
        self.assertEqual(loads.sized_for(7 * DAY, jobs).guarantees, {"a": 40, "b": 8})
        self.assertEqual(loads.sized_for(7 * DAY, [*jobs, Job(0, 1, 64, "b")]).guarantees, {"a": 40, "b": 24})

    def test_both_sides_count_alike_where_they_decide_alike(self):
        reclaim = load([(0, 9 * HOUR, 16, "a"), (2 * HOUR, 3 * HOUR, 8, "b"), (DAY, HOUR, 4, "b")], a=8, b=8)
        for line in both_sides(reclaim):
            self.assertEqual(line["jobs"], {"all": 3, "small": 1, "medium": 1, "large": 1})
            self.assertEqual([round(hours, 1) for hours in line["total_wait_h"].values()], [3, 0, 0, 3])
            self.assertEqual((line["evictions"], round(line["lost_gpu_hours"])), (1, 32))

    def test_both_sides_owe_the_same(self):
        """Until hour 4, no node has 4 free GPUs, and nobody borrows. Team a lacks 6 GPUs of its guarantee.

        Its job of 8 is too large for that. One job of 4 is owed from hour 1, and two are owed 6 GPUs from hour 3."""
        rows = [*((0, 4 * HOUR, 5, team) for team in "aab"), (0, HOUR, 8, "a"), (HOUR, HOUR, 4, "a"),
                (3 * HOUR, HOUR, 4, "a")]
        for line in both_sides(load(rows, a=16, b=8)):
            self.assertAlmostEqual(line["owed_gpu_hours"], 2 * 4 + 6, places=2)

    def test_both_sides_resume_from_a_checkpoint(self):
        """The gang loses 15 of its 75 minutes and waits for an hour, so the last job waits from hour 3 to 4:15."""
        case = load([(0, 3 * HOUR, 16, "a"), (4500, HOUR, 8, "b"), (3 * HOUR, HOUR, 16, "a")], a=8, b=8)
        for line in both_sides(case._replace(checkpoint_interval=1800)):
            self.assertAlmostEqual(line["lost_gpu_hours"], 4, places=1)
            self.assertAlmostEqual(line["total_wait_h"]["large"], 2.25, places=1)

    def test_a_job_of_months_counts_as_a_week_of_demand(self):
        self.assertEqual(loads.sized_for(7 * DAY, [Job(0, 90 * DAY, 32, "a")]).guarantees, {"a": 40})

    def test_only_the_unprotected_side_evicts_a_covered_job(self):
        for side, evictions, owed in ("muster", 0, 8 * 62), ("unprotected", 2, 0):
            line = simulated.simulate(Path(os.environ["MUSTER"]), loads.blocked_claim(for_days=True), side)
            self.assertEqual((line["evictions"], round(line["owed_gpu_hours"])), (evictions, owed))

    def test_tables_weight_each_replay_by_its_jobs(self):
        lines = [{"jobs": {"all": 1}, "total_wait_h": {"all": 8}}, {"jobs": {"all": 3}, "total_wait_h": {"all": 0}}]
        self.assertEqual(layouts.mean_wait(lines, "all"), "2.00")


class Draws(unittest.TestCase):
    """Six teams submit 400 jobs a week each for four weeks, and a seventh one job a day."""
    HISTORY = sorted([*(Job(252 * i, HOUR * (1 + i % 47), 1 + i % 5, f"t{i % 6}") for i in range(9600)),
                      *(Job(day * DAY, HOUR, 1, "rare") for day in range(28))])

    def drawn(self, seed, count):
        with patch("loads.read", return_value=self.HISTORY):
            return list(draws.drawn(Path(), seed, count))

    def test_the_manuals_draws_stay_the_same(self):
        found = [(labels["day"], list(case.guarantees), case.nodes, sum(j.submit * j.gpus for j in case.jobs))
                 for labels, case in self.drawn(draws.SEED, 5)[::4]]
        self.assertEqual(found, [(21, ["t0", "t1", "t3", "t4", "t5"], 100, 1815609600),
                                 (12, ["t1", "t4"], 40, 826838316)])

    def test_a_draw_depends_on_the_seed_but_not_on_the_count(self):
        self.assertEqual(self.drawn(2, 1), self.drawn(2, 3)[:1])
        self.assertNotEqual(self.drawn(2, 1)[0][1], self.drawn(3, 1)[0][1])

    def test_each_trace_gets_each_kind_of_load(self):
        chosen = self.drawn(2, 16)
        self.assertEqual(len({(labels["trace"], labels["cut"], labels["wide"]) for labels, _ in chosen}), 8)
        for labels, case in chosen:
            self.assertNotIn("rare", case.guarantees)
            self.assertEqual(max(job.duration for job in case.jobs), DAY if labels["cut"] else 47 * HOUR)
            self.assertEqual([job.pods for job in case.jobs if job.gpus > 5],
                             [(case.nodes + 1) // 2] * 3 if labels["wide"] else [])

    def test_a_trace_without_two_teams_is_refused(self):
        for history in [], [Job(0, 1, 1, "a")] * 99:
            with self.assertRaisesRegex(SystemExit, "no week in which 2 clusters"):
                draws.week_of_some_teams(history, random.Random(1))


def result(side, draw, wait, lost=0):
    """Only small jobs run, for 100 GPU hours."""
    jobs = {"all": 2, "small": 2, "medium": 0, "large": 0}
    return {"scheduler": side, "draw": str(draw), "cut": draw == 0, "wide": False, "queues": 2, "gpu_hours": 100,
            "checkpoint_minutes": 0, "jobs": jobs, "total_wait_h": {size: wait * jobs[size] for size in jobs},
            "longest_wait_h": wait, "lost_gpu_hours": lost, "owed_gpu_hours": 0}


class Ratios(unittest.TestCase):
    MODEL = [result("model", 0, 0, lost=0), result("model", 1, 1 / 6, lost=4)]
    MUSTER = [result("muster", 1, 1 / 6, lost=1), result("muster", 0, 1 / 2, lost=1)]

    def test_waits_are_a_geometric_mean_and_lost_work_a_ratio_of_sums(self):
        """With ten minutes added, the waits of the two draws have the ratios 4 and 1."""
        waits, same = "2.00 (1.00 to 4.00)", "1.00 (1.00 to 1.00)"
        self.assertEqual(layouts.draws(self.MODEL + self.MUSTER)[1:3], [
            ["Kueue's median", "0.08 h", "0.08 h", "-", "-", "0.08 h", "2.00 %", "0.00 %"],
            ["muster / Kueue", waits, waits, "-", "-", waits, "0.50 (0.25 to inf)", same]])

    def test_the_interval_is_about_two_standard_errors(self):
        low, high = ratios.interval(ratios.FIGURES["lost"], [(0, 1), (2, 1)] * 50)
        self.assertAlmostEqual(low, 0.8, delta=0.03)
        self.assertAlmostEqual(high, 1.2, delta=0.03)

    def test_two_programs_need_no_model(self):
        before = [line | {"scheduler": "before"} for line in self.MODEL]
        (row,) = layouts.draws(before + self.MUSTER)[1:]
        self.assertEqual(row[:2], ["muster / before", "2.00 (1.00 to 4.00)"])

    def test_lines_that_do_not_pair_up_are_refused(self):
        saving = [line | {"checkpoint_minutes": 30} for line in self.MUSTER]
        for lines in self.MODEL + self.MUSTER[:1], self.MODEL + saving, 2 * (self.MODEL + self.MUSTER), self.MUSTER, []:
            done = subprocess.run([ROOT / "bench/kueue/run", "ratios"], input="\n".join(map(json.dumps, lines)),
                                  capture_output=True, text=True, check=False)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn("must have the lines of `bench/kueue/run draws`", done.stderr)


class Settling(unittest.TestCase):
    def test_a_release_settles_only_after_the_requeue_and_its_admissions(self):
        idle = {"msg": "Obtained ClusterQueue heads", "count": 0}
        progress = Progress(released={"old"})
        for record in (idle, {"msg": "Workload delete event", "workload": {"name": "old"}}, idle,
                       {"msg": "Attempting to move workloads"}, idle | {"count": 1},
                       {"msg": "Workload assumed in the cache", "workload": {"name": "new"}}, idle):
            progress.read(record)
            self.assertFalse(progress.settled(jobs_wait=True), record)
        progress.read({"msg": "Workload successfully admitted and assigned flavors", "workload": {"name": "new"}})
        self.assertTrue(progress.settled(jobs_wait=True))
        self.assertEqual(progress.admitted, ["new"])

    def test_an_eviction_that_kueue_repeats_counts_once(self):
        stack = Mock(load=load([(0, 99, 8, "a")], a=8))
        replay = stepped.Replay(stack, Path())
        replay.now, replay.running["job0"] = 7, replay.outcomes[0]
        pending = {"conditions": [{"type": "Evicted", "status": "True"}]}
        undone, held = {"admission": {}, "conditions": []}, {"admission": {}, **pending}
        for status, lost, patches in (undone, [], 0), (held, [7], 1), (pending, [7], 1), (held, [7], 2):
            stack.api.get.return_value = {"status": status}
            replay.evict("job0")
            self.assertEqual((replay.outcomes[0].lost, stack.api.patch.call_count), (lost, patches))


if __name__ == "__main__":
    unittest.main()
