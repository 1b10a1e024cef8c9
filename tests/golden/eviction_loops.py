"""A job that keeps being evicted right after it has evicted others is suspended, and reported."""

import json
import re
from pathlib import Path

from builders import make
from dra_forms import claimed
from timeline import HOUR, Case, Run, job, main, members, nodes, pod, team
from timeline_dumps import ask, dump

TOP = make("PriorityClass", "top", "scheduling.k8s.io/v1", value=99)
RULES = Path(__file__).resolve().parents[2] / "deploy/components/monitoring/prometheusrule.yaml"
SUSPENDED = '"PreemptionSuspended"'


def chase(times, size=1, grace=30, write=list, rival="b", queues=True):
    """At each time, a gang of team `rival` takes the nodes that `mid` has cleared for itself, and keeps them."""
    count = size * (len(times) + 1)
    low = [pod(f"a/low-{i}", on=f"n{i}", grace=grace, at=count - i) for i in range(count)]  # n0 has the youngest.
    top = [p for turn, at in enumerate(times) for i in range(size)
           for p in members(f"{rival}/top{turn}", size, [i], at=at, rank="top", on=f"n{turn * size + i}")]
    teams = [team("a"), team("b", 8 * size * len(times))] if queues else []
    return Run(write([TOP, *nodes(count), *low, job("a/mid", size, 100, rank="high"), *top]), teams=teams)


class Loops(Case):
    def test_the_second_round_suspends_the_job_and_the_third_for_twice_as_long(self):
        for how in {}, {"size": 2}, {"write": claimed}:
            with self.subTest(how):
                run = chase([200, 400, 800], **how)
                assert run.evictions == {"low": [100, 230, 700, 1400], "mid": [200, 400, 800]}, run.evictions
                assert run.text.count(SUSPENDED) == 2

    def test_urgent_teammates_are_no_loop(self):
        for queues in False, True:
            run = chase([200, 400, 800], rival="a", queues=queues)
            assert run.evictions == {"low": [100, 230, 430, 830], "mid": [200, 400, 800]}, run.evictions
            assert SUSPENDED not in run.text

    def test_a_long_grace_period_hides_no_loop(self):
        assert chase([800, 1500], grace=600).evictions["low"] == [100, 830, 1800]

    def test_a_longer_run_is_no_setback_and_clears_the_count(self):
        for times in [600, 1200, 1800], [200, 800, 1000]:
            run = chase(times)
            assert run.evictions["mid"] == times
            assert SUSPENDED not in run.text

    def test_short_turns_under_a_time_limit_are_no_loop(self):
        jobs = job("a/one"), job("a/two"), pod("a/late", gpus=0, at=1100)  # The last keeps the simulation going.
        run = Run(nodes(1), *jobs, teams=[team("a", 8, maxRuntime="2m")], until=1200)
        assert min(len(run.evictions[name]) for name in ("one", "two")) >= 3
        assert SUSPENDED not in run.text

    def test_doctor_reports_the_loop_from_a_dump(self):
        def levels(now):
            findings = json.loads(ask(dump(run, now), "doctor", "-A", "-o", "json"))["findings"]
            return [f["level"] for f in findings if f["check"] == "eviction-loop"]

        for size in 1, 2:
            run = chase([200, 400], size)
            assert [levels(now) for now in (260, 600, 710)] == [[], ["blocker"], []]
            assert "keeps being evicted right after it evicts" in run.text

    def test_doctor_names_the_job_for_as_long_as_the_alert_fires(self):
        def levels(now, phase="Running", scope="-A"):
            text = dump(run, now).replace('"phase": "Running"', f'"phase": "{phase}"')
            findings = json.loads(ask(text, "doctor", scope, "-o", "json"))["findings"]
            return [f["level"] for f in findings if f["check"] == "eviction-loop" and "mid" in f["object"]]

        end = 800 + int(re.search(r"muster_eviction_loops_total.*\[(\d+)h]", RULES.read_text())[1]) * HOUR
        for size in 1, 2:
            run = chase([200, 400, 800], size)
            assert [levels(now) for now in (1300, 1410, end - 9, end + 9)] == [["blocker"], *[["warning"]] * 2, []]
            for phase in "Running", "Succeeded":
                assert (levels(HOUR, phase), levels(HOUR, phase, "-nb")) == (["warning"], [])


if __name__ == "__main__":
    main()
