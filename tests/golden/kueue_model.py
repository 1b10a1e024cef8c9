"""bench/kueue: the rules of its model, the loads, the figures of both sides, and when the real Kueue has settled."""
import os
import sys
import unittest
from pathlib import Path
from unittest.mock import Mock

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "bench/kueue"), str(ROOT / "tests/e2e")]
import layouts  # noqa: E402
import loads  # noqa: E402
import model  # noqa: E402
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
            self.assertEqual({team: round(hours, 2) for team, hours in line["team_wait_h"].items()}, {"a": 1.6, "b": 0})

    def test_both_sides_resume_from_a_checkpoint(self):
        """The gang loses 15 of its 75 minutes and waits for an hour, so the last job waits from hour 3 to 4:15."""
        case = load([(0, 3 * HOUR, 16, "a"), (4500, HOUR, 8, "b"), (3 * HOUR, HOUR, 16, "a")], a=8, b=8)
        for line in both_sides(case._replace(checkpoint_interval=1800)):
            self.assertAlmostEqual(line["lost_gpu_hours"], 4, places=1)
            self.assertAlmostEqual(line["total_wait_h"]["large"], 2.25, places=1)

    def test_totals_have_a_row_for_each_set_and_side(self):
        case = loads.blocked_claim(for_days=True)
        line = figures(case, model.replay(case)) | {"set": "tuning", "checkpoint_minutes": 0, "gpu_hours": 1}
        sides = [line | {"scheduler": side} for side in simulated.SIDES]
        _, *rows = layouts.totals(sides * 2, [sides[0] | {"checkpoint_minutes": 30}])
        self.assertEqual([(*row[:2], row[-4], row[-1]) for row in rows], [
            ("tuning", "Kueue", "7.75", "992"), ("tuning", "muster", "7.75", "992"),
            ("tuning", "muster, `protectCovered`", "7.75", "992"),
            ("tuning, saving every 30 min", "Kueue", "7.75", "496")])

    def test_tables_weight_replays_by_their_jobs(self):
        lines = [{"jobs": {"all": 1}, "total_wait_h": {"all": 8}}, {"jobs": {"all": 3}, "total_wait_h": {"all": 0}}]
        self.assertEqual(layouts.mean_wait(lines, "all"), "2.00")


class Settling(unittest.TestCase):
    def test_a_release_settles_only_after_the_requeue_and_its_admissions(self):
        idle = {"msg": "Obtained ClusterQueue heads", "count": 0}
        progress = Progress(released={"old"})
        for record in (idle, {"msg": "Workload deleted; removing from cache", "name": "old"}, idle,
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
