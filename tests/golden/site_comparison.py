"""bench/sites reads the right figures from a run, and marks only what holds across the seeds."""

import json
import re
import runpy
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

from builders import MUSTER
from site_months import END, SITES, Job, Kind
from site_workloads import spark
from timeline import HOUR, Case, Run, job, main, node, nodes, pod, times

BENCH = Path(__file__).resolve().parents[2] / "bench"
sys.path.append(str(BENCH))
from lib.marks import judge  # noqa: E402
from lib.month_runs import (  # noqa: E402
    Life,
    Outcome,
    Result,
    crowding,
    failed_jobs,
    idle_hours,
    outcomes,
    read_lives,
    stranded_jobs,
)
from lib.rule_effects import GATES, Pair, effect_of  # noqa: E402
from lib.table_layouts import TABLES  # noqa: E402


class Figures(Case):
    def test_waits_losses_and_idle_time(self):
        run = Run(nodes(1), job("old", 2, gpus=4, run=3 * HOUR, grace=0), pod("late", at=60, delete=60 + HOUR // 2),
                  pod("urgent", gpus=6, at=HOUR, run=2 * HOUR, rank="high"))
        run.at(12 * HOUR, "--record", "run.rec")
        lives = read_lives(Path("run.rec").read_text().splitlines())
        kind = Kind("any", "job", 1, (), hours=1)
        jobs = {"old": Job(kind, 4, 2), "late": Job(kind, 8, 1), "urgent": Job(kind, 6, 1)}
        month = SimpleNamespace(jobs=jobs, uptimes=[(0, END)], site=SITES["lab"])
        got = {name: (round(o.wait, 1), o.unstarted, round(o.lost)) for name, o in outcomes(month, lives).items()}
        assert got == {"old": (2, 0, 8), "late": (0.5, 1, 0), "urgent": (0, 0, 0)}, got
        assert round(idle_hours(month, lives)) == 4
        assert [o.evictions for o in outcomes(month, lives).values()] == [1, 0, 0]
        assert crowding(month, lives) == 75

    def test_limits_of_the_worst_node(self):
        month = SimpleNamespace(jobs={"b": Job(Kind("build", "array", 1, (), cpu_limit=32), 1, 1)}, site=SITES["batch"])
        stays = [("n0", 0, 10), ("n0", 5, 20), ("n0", 6, 8), ("n0", 8, 30), ("n1", 0, 30)]
        lives = [Life("b", 0, begin, end, node=node) for node, begin, end in stays]
        assert crowding(month, lives) == 150

    def test_work_is_not_lost_if_its_user_or_its_driver_ends_it(self):
        kind = Kind("any", "job", 1, (), hours=1)
        jobs = {"deleted": Job(kind, 1, 1, 3 * HOUR), "failed": Job(kind, 1, 1, 9 * HOUR), "spark": Job(kind, 1, 1),
                "idle": Job(kind, 1, 1)}
        lives = [Life(name, 0, 0, 3 * HOUR) for name in ("deleted", "failed", "spark")]
        lives += [Life("spark", 0, 0, HOUR), Life("idle", 0, ended=3 * HOUR)]
        lives += [Life(name, 0, 0, 3 * HOUR, succeeded=True, assists=True) for name in ("spark", "idle")]
        got = {name: (o.lost, o.unstarted) for name, o in outcomes(SimpleNamespace(jobs=jobs), lives).items()}
        assert got == {"deleted": (0, 0), "failed": (3, 0), "spark": (1, 0), "idle": (0, 1)}, got

    def test_failed_jobs_count_whatever_their_kind_and_after_their_deletion(self):
        deleted = {"frail": END, "gone": 3 * HOUR, "driver": END, "retries": END, "done": 9 * HOUR, "cut": 2 * HOUR}
        jobs = {name: job(f"t/{name}", gpus=1, run=2 * HOUR) for name in deleted}
        for name in "frail", "gone":
            jobs[name]["spec"]["backoffLimit"] = 0
        for name in "gone", "done", "cut":
            jobs[name]["metadata"]["annotations"] |= times(delete=deleted[name])
        jobs["driver"]["spec"]["template"]["metadata"]["labels"] = {}
        jobs["driver"] = spark(jobs["driver"])
        jobs["driver"]["spec"]["restartPolicy"] = {"type": "Never"}
        old, new = node("n0", delete=HOUR), node("n1", at=HOUR)
        for o in old, new:
            o["status"]["allocatable"]["memory"] = "64Gi"
        report = Run(old, new, *jobs.values()).at(12 * HOUR, "--record", "run.rec")
        month = SimpleNamespace(jobs={name: Job(Kind("any", "job", 1, ()), 1, 1, at) for name, at in deleted.items()})
        lives = read_lives(Path("run.rec").read_text().splitlines())
        self.assertEqual(failed_jobs(month, lives, report), {"frail", "gone", "driver"})

    def test_a_whole_or_broken_job_is_stranded_only_if_nothing_else_moves(self):
        ending, endless = Kind("any", "job", 1, (), hours=1), Kind("any", "shell", 1, ())
        kinds = dict.fromkeys(("huge", "gone", "last"), ending)
        kinds |= {"broken": endless, "fill": ending._replace(form="filler")}
        month = SimpleNamespace(jobs={name: Job(kind, 1, 1) for name, kind in kinds.items()})
        jobs = [job("broken", 2), job("huge", 3, at=60), pod("gone", at=60, delete=120),
                pod("fill-0", 0), pod("fill-1", 9)]
        for last, stranded in (END + HOUR, set()), (END - HOUR, set()), (END - 25 * HOUR, {"broken", "huge"}):
            run = Run(node("n0"), node("n1", delete=HOUR), jobs, pod("last", 0, on="n0", run=last), until=1)
            run.at(END, "--record", "run.rec")
            self.assertEqual(stranded_jobs(month, read_lives(Path("run.rec").read_text().splitlines())), stranded)

    def test_more_failed_jobs_are_marked(self):
        def result(failed):
            jobs = {kind.name: Outcome(kind.name, failed=failed and kind.form == "gang") for kind in SITES["lab"].kinds}
            return Result(jobs, 0, 0, 0, "", {}, "")

        cells = runpy.run_path(str(BENCH / "sites"))["compare"]("lab", dict.fromkeys(range(8), (result(0), result(1))))
        self.assertEqual([(cell.kind, cell.figure, cell.new, cell.verdict, cell.job) for cell in cells if cell.verdict],
                         [(kind, "failed", 1, "worse", "gang") for kind in ("gang", "all jobs")])

    def test_marks(self):
        cases = [([5] * 7 + [9], "worse", 7), ([-9] + [-5] * 7, "better", 0), ([5] * 7, "", None),
                 ([0.5] * 16, "", None), ([0] * 15 + [900], "", None), ([9, -5] * 8, "", None)]
        for shifts, verdict, seed in cases:
            cell = judge("", "", {i: (10, 10 + shift) for i, shift in enumerate(shifts)}, 0.1)
            assert (cell.verdict, cell.seed) == (verdict, seed), (shifts, cell)


class Rules(Case):
    def test_only_changed_months_count(self):
        def result(decisions, wait):
            jobs = {"named": Outcome("small job", wait, 0, 10 * wait), "fill": Outcome("filler", 99, 1, 99, 1, 1),
                    "other": Outcome("gang", 1, failed=wait > 4, stranded=wait > 4)}
            jobs["named"].stranded = 1
            return Result(jobs, 0, 0, 0, decisions, {"rule": {"named"}}, decisions)

        effect = effect_of("rule", [Pair("filled", 1, result("a", 9), result("a", 9)),
                                    Pair("filled", 2, result("b", 5), result("c", 3))])
        self.assertEqual((effect.acts, effect.changed), (2, ["filled-2"]))
        self.assertEqual([(cell.old, cell.new) for cell in effect.cells], [(5, 3), (3, 2), (1, 1), (2, 1), (50, 30)])

    def test_a_month_runs_again_without_a_rule_and_one_that_is_not_reached_fails(self):
        flags = "--sites", "serving", "--seeds", "1", "--json", "--rules", "own_pods_awaited", "lone_ray_head"
        done = subprocess.run([sys.executable, BENCH / "sites", MUSTER, *flags], capture_output=True, text=True,
                              check=False)
        reached, missed = map(json.loads, done.stdout.splitlines())
        self.assertEqual((reached["changed"], missed["acts"], done.returncode), (["serving-1"], 0, 1))
        self.assertIn("no month reaches lone_ray_head;", done.stderr)

    def test_a_gate_changes_a_month_or_only_acts_or_is_reported_as_not_reached(self):
        gates = "Reservations", "WaitingEvents", "SpreadTimeSlices"
        done = subprocess.run([sys.executable, BENCH / "sites", MUSTER, "--sites", "flaky", "--seeds", "1", "--json",
                               "--rules", *gates], capture_output=True, text=True, check=True)
        self.assertEqual(done.stderr, "bench/sites: no month reaches these gates: SpreadTimeSlices\n")
        lines = list(map(json.loads, done.stdout.splitlines()))
        titles, changes, acts, missed = TABLES["rules"].layout([], lines, [])
        row = dict(zip(titles, changes, strict=True))
        self.assertEqual([row[title] for title in ("Changes", "Wait of its jobs", "Failed or stranded")],
                         ["1", "-", "0.0 / 0.0"])
        self.assertEqual(acts, ["`WaitingEvents`", "1", "0", *"-----"])
        self.assertEqual(missed, ["`SpreadTimeSlices`", "0", "0", *"-----"])

    def test_the_gates_are_those_of_the_runbook(self):
        runbook = (BENCH.parent / "docs/operations.md").read_text()
        self.assertCountEqual(GATES, re.findall(r"gate `(\w+)=false`", runbook))


if __name__ == "__main__":
    main()
