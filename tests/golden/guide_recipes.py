"""The guide's recipes for an earlier start, read from its pages and tried on full clusters with two teams."""

import json
import subprocess
import textwrap
from copy import deepcopy
from pathlib import Path

from builders import make, muster
from guide_pages import read, recovering_job
from timeline import HOUR, Case, Run, job, main, nodes, team, times

SOONER = "run-a-job.md", "Start sooner on a full cluster"
OVERRUN = "run-a-job.md", "End a job that overruns"
HOLD = "run-a-job.md", "Put a job on hold"
PRIORITY = "preemption.md", "Raise a job's priority"
SIZES = "reservations.md", "Favour large or small jobs"
GATHER = "packing.md", "Gather scattered GPUs"


def declared(name, size, hours, **how):
    return job(name, size, run=hours * HOUR, deadline=hours * HOUR + 60, **how)


def train(size=1, **how):
    return job("vision/train", size, **{"at": 900, "run": HOUR} | how)


def start(*parts, vision=16, speech=16, others=(), **args):
    """Returns the hour in which `train` starts on four nodes. No recipe may get it evicted."""
    teams = [team("vision", vision), team("speech", speech), *others]
    result = Run(nodes(4), *parts, teams=teams, until=72 * HOUR, **args)
    assert len(result.starts["train"]) == 1, result.starts
    return result.starts["train"][0] // HOUR


def speech_is_busy():
    return [declared(f"speech/s{i}", 2, 20, at=i) for i in range(3)]


def line():
    """vision runs one job, and two more wait. Each takes the whole guarantee for two hours."""
    return [declared(f"vision/v{i}", 2, 2, at=60 * i) for i in range(3)]


def speech_borrows():
    return [declared(f"speech/s{i}", 1, 10, at=i) for i in range(4)]


def reserved_by(name):
    """One node idles until hour 6, for a guaranteed gang of the named team."""
    other = "speech" if name == "vision" else "vision"
    scattered = [declared(f"{other}/o{i}", 1, hours, gpus=1, on=f"n{i}") for i, hours in enumerate((6, 20, 20))]
    return [*scattered, declared(f"{name}/large", 2, 4, at=60)]


def labelled(o, key, value):
    o["spec"]["template"]["metadata"]["labels"] = {key: value}
    return o


def raised(size, **fields):
    ((name, value),) = read(PRIORITY, r"create priorityclass (\w+) --value=(\d+)")
    (used,) = read(PRIORITY, r"`priorityClassName: (\w+)`")
    # Run has a class of its own named "high".
    rank = make("PriorityClass", f"guide-{name}", "scheduling.k8s.io/v1", value=int(value), **fields)
    return [rank, train(size, rank=f"guide-{used}")]


def patched(o, at, hold=True):
    (patch,) = read(HOLD, r"kubectl patch job train -p '(.*?)'")
    o = deepcopy(o)
    o["spec"] |= json.loads(patch if hold else patch.replace("true", "false"))["spec"]
    o["metadata"]["annotations"] |= times(at)
    return o


class StartSooner(Case):
    def test_each_recipe_has_a_test(self):
        tested = ["Declare a run time", "Ask for fewer GPUs", "Say who you are"]
        self.assertEqual(read(SOONER, r"\n\*\*(.*?)\.\*\*"), tested)

    def test_a_run_time_opens_reserved_nodes(self):
        (seconds,) = read(SOONER, r"template:\s+spec:\s+activeDeadlineSeconds: (\d+)")
        for name in "vision", "speech":
            hours = [start(reserved_by(name), train(deadline=d)) for d in (None, int(seconds))]
            self.assertEqual(hours, [10, 0], name)

    def test_a_job_smaller_than_a_node_has_a_head_start(self):
        ahead = [job(f"vision/v{i}", 2, at=60 * i, run=2 * HOUR) for i in range(3)]
        self.assertEqual([start(speech_is_busy(), ahead, train(gpus=n, at=180)) for n in (8, 1)], [6, 2])

    def test_a_job_within_the_guarantee_evicts_borrowers(self):
        self.assertEqual([start(speech_borrows(), train(size)) for size in (3, 2)], [10, 0])
        self.assertEqual(start(speech_borrows(), train(3), vision=24, speech=8), 0)

    def test_a_named_user_gets_a_turn(self):
        (key,) = read(SOONER, r"label\s+`(.*?)`")
        sweep = [job(f"vision/v{i}", at=i, run=(2 + i % 2) * HOUR) for i in range(8)]
        unnamed, named = (start(speech_is_busy(), sweep, o) for o in (train(), labelled(train(), key, "second")))
        self.assertEqual((unnamed, named), (9, 2))


class MoveAhead(Case):
    def test_each_recipe_has_a_test(self):
        links = read(("teams.md", "Move one waiting job ahead"), r"#([\w-]+)\)")  # team_recipes.py runs its commands.
        self.assertEqual(links, ["raise-a-jobs-priority", "put-a-job-on-hold"])

    def test_a_priority_passes_the_own_team_and_keeps_the_guarantee(self):
        self.assertEqual([start(speech_is_busy(), line(), o) for o in (train(2), raised(2))], [6, 0])
        self.assertEqual(start(reserved_by("vision"), raised(1)), 0)
        self.assertEqual(start(speech_borrows(), raised(2)), 0)

    def test_a_class_that_never_evicts_passes_the_line_but_waits_for_borrowers(self):
        (policy,) = read(PRIORITY, r"--preemption-policy=(\w+)`[^\n]*can delay")
        self.assertEqual(start(speech_is_busy(), line(), raised(2, preemptionPolicy=policy)), 2)
        self.assertEqual(start(speech_borrows(), raised(2, preemptionPolicy=policy)), 10)

    def test_jobs_on_hold_let_it_pass_even_after_they_resume(self):
        held = [patched(o, 1200) for o in line()[1:]]
        resumed = [patched(o, 1800, hold=False) for o in line()[1:]]
        last = declared("vision/train", 2, 2, at=900)  # It declares as much as the others, so none has a head start.
        self.assertEqual([start(speech_is_busy(), line(), last, x) for x in ([], held, held + resumed)], [6, 2, 2])

    def test_interactive_work_gets_a_queue_of_its_own(self):
        read(("teams.md", "What a guarantee does not prevent"), "a queue of its own")
        moved = labelled(train(), "scheduling.muster/queue", "interactive")
        own = team("interactive", 8, namespaces=["*"])
        self.assertEqual(start(reserved_by("vision"), moved, vision=8, others=[own]), 0)

    def test_another_queue_costs_the_guarantee(self):
        moved = labelled(train(2), "scheduling.muster/queue", "urgent")
        self.assertEqual(start(speech_borrows(), moved, others=[team("urgent", namespaces=["*"], priority=10)]), 10)


class Settings(Case):
    def expect_sooner(self, section, setting, *parts, **how):
        key, value = read(section, setting)[0].split(": ")
        self.assertLess(start(*parts, **how, **{key: value}), start(*parts, **how))

    def test_the_team_that_has_used_less_goes_first(self):
        (period,) = read(("teams.md", "Limit a team, or protect its jobs"), r"`queues.usageHalfLife` to `(\w+)`")
        parts = [declared(f"speech/s{i}", 4, 5, at=i) for i in range(3)], train(4)
        hours = [start(*parts, vision=0, speech=0, queues=queues) for queues in ({}, {"usageHalfLife": period})]
        self.assertEqual(hours, [10, 5])

    def test_a_large_job_reserves_sooner(self):
        stream = [job(f"vision/v{i}", at=i * 3 * HOUR, run=5 * HOUR) for i in range(12)]
        parts = job("speech/long", 2, run=99 * HOUR), stream, train(2, at=10 * HOUR)
        self.expect_sooner(SIZES, r"drainAfter: \w+", *parts, vision=0)

    def test_a_large_job_keeps_its_turn_without_head_starts(self):
        small = job("vision/small", gpus=1, at=960, run=3 * HOUR)
        self.expect_sooner(SIZES, "smallJobsFirst: Never", speech_is_busy(), line()[0], train(2), small)

    def test_a_small_job_gets_a_longer_head_start(self):
        self.expect_sooner(SIZES, r"smallJobsFirst: \d+h", speech_is_busy(), line(), train(gpus=1, at=HOUR))

    def test_small_jobs_are_gathered(self):
        notes = dict(read(GATHER, r'annotation `(.*?): "(\w+)"`'))
        halves = [job(f"speech/s{i}", gpus=4, at=i, run=9 * HOUR if i % 2 else 600, notes=notes) for i in range(8)]
        self.expect_sooner(GATHER, r"consolidateAfter: \w+", halves, train())


class Overrun(Case):
    def runs(self, rule="", **notes):
        """Counts the runs of the guide's Job, with the guide's deadline, if it needs three hours."""
        text = recovering_job()
        (deadline,) = read(SOONER, r" +activeDeadlineSeconds: \d+\n")
        notes["run_for"] = "3h"
        lines = "".join(f'    simulate.muster/{key.replace("_", "-")}: "{value}"\n' for key, value in notes.items())
        text = text.replace("  annotations:\n", "  annotations:\n" + lines)
        text = text.replace("  template:\n", textwrap.indent(rule, "    ") + "  template:\n")
        Path("job.yaml").write_text(text + deadline)
        effects = muster("simulate", "-f", "job.yaml", "--nodes", "4:nvidia.com/gpu=8", "-o", "effects")
        return sum(json.loads(effect).get("op") == "bind" for effect in effects.splitlines()) / 4

    def test_the_deadline_alone_causes_retries(self):
        read(OVERRUN, "eleven times")
        self.assertEqual(self.runs(), 11)

    def test_the_rule_ends_the_job_after_a_timeout_but_not_after_a_crash(self):
        (seconds,) = read(OVERRUN, r'command: \[timeout, "(\d+)"')
        (rule,) = read(OVERRUN, r"(- action.*?)```")
        code = subprocess.run(["timeout", "0.01", "sleep", "60"], check=False).returncode
        self.assertEqual(self.runs(rule, fail_at=f"{seconds}s", exit_code=code), 1)
        self.assertGreater(self.runs(rule, fail_at=f"{seconds}s", exit_code=1), 1)


main()
