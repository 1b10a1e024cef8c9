#!/usr/bin/env python3
"""A queue that has spent its allocation is closed or goes last, as if an administrator had edited it.

spent_queues.py has the exceptions.
TIMELINES sets the number of random timelines.
"""

import json
import os
import random
import subprocess
from datetime import UTC, datetime
from pathlib import Path

from builders import GPU, MUSTER, document, make, muster
from timeline import HOUR, Case, Run, job, main, node, nodes, pod, team

ROOT = Path(__file__).resolve().parents[2]
START = datetime(2026, 6, 1, tzinfo=UTC)
DAY = 24 * HOUR
JULY = 30 * DAY
MONTHLY = {"allocationPeriod": "Month"}


def closing(name, hours, **rest):
    return team(name, allocation=hours, whenSpent="Close", **rest)


def edit(teams, at):
    o = document(teams)
    o["metadata"].setdefault("annotations", {})["simulate.muster/arrive-at"] = f"{at}s"
    return o


def usage(text):
    return make("ConfigMap", "kube-system/muster-queue-usage", data={"spending.json": text})


def spending(since=datetime(2026, 1, 1, tzinfo=UTC), **hours):
    begin, now = int(since.timestamp()), int(START.timestamp())
    teams = {name: {"": [n * HOUR, 0]} for name, n in hours.items()}
    return json.dumps({"from": begin, "recentFrom": begin, "until": now, "teams": teams})


def fail(*words):
    done = subprocess.run([MUSTER, *words], capture_output=True, text=True, check=False)
    assert done.returncode, done.stdout
    return done.stdout + done.stderr


class Close(Case):
    def test_new_jobs_wait_until_the_next_period_and_running_ones_carry_on(self):
        jobs = pod("a/first", run=5 * HOUR), pod("a/early", at=1800, run=60), pod("a/late", at=2 * HOUR, run=60)
        run = Run(nodes(2), *jobs, teams=[closing("a", 8)], queues=MONTHLY, until=JULY + DAY)
        self.expect(run, first=[0], early=[1800], late=[JULY])
        self.assertIn('queue \\"a\\" has spent its allocation of 8 GPU hours, which renews on 2026-07-01', run.text)

    def test_a_larger_allocation_frees_them_at_once(self):
        jobs = pod("a/first", run=2 * HOUR), pod("a/late", at=3 * HOUR)
        edits = edit([closing("a", 15)], 4 * HOUR + 7), edit([closing("a", 17)], 5 * HOUR + 7)
        run = Run(nodes(1), document([closing("a", 8)]), *jobs, *edits, queues={"source": "ConfigMap"})
        self.expect(run, late=[5 * HOUR + 7])

    def test_a_department_covers_its_teams(self):
        teams = [{"name": "dept", "allocation": 12, "whenSpent": "Close"}, team("a", parent="dept"),
                 team("b", parent="dept"), team("c")]
        later = [pod(f"{name}/late{name}", at=2 * HOUR) for name in "abc"]
        run = Run(nodes(3), pod("a/x", run=HOUR), pod("b/y", run=HOUR), later, teams=teams)
        self.expect(run, latea=[], lateb=[], latec=[2 * HOUR])
        self.assertIn('queue \\"dept\\" has spent', run.text)

    def test_an_allocation_of_zero_never_renews(self):
        run = Run(nodes(1), pod("a/x"), teams=[closing("a", 0)], queues=MONTHLY, until=JULY + DAY)
        self.expect(run, x=[])
        self.assertIn("has an allocation of 0 GPU hours", run.text)

    def test_an_hour_of_a_pool_counts_by_its_weight(self):
        for first, start in ("h0", []), ("n0", [2 * HOUR]):
            run = Run(node("h0"), node("n0"), pod("a/x", run=HOUR, on=first), pod("a/late", at=2 * HOUR),
                      teams=[closing("a", 20)], pools=True, queues={"poolWeights": {"H": 3, "N": 0.5}})
            self.expect(run, late=start)

    def test_the_period_and_its_first_month_decide_the_renewal(self):
        for terms, date in (({}, "2027-01"), ({"allocationFirstMonth": 6}, "2027-06"),
                            ({"allocationFirstMonth": 10}, "2026-10"), ({"allocationPeriod": "Quarter"}, "2026-07"),
                            ({"allocationPeriod": "Quarter", "allocationFirstMonth": 11}, "2026-08")):
            run = Run(nodes(1), pod("a/x", run=HOUR), pod("a/y", at=2 * HOUR), teams=[closing("a", 1)], queues=terms)
            self.assertIn(f"renews on {date}-01", run.text)

    def test_a_renewal_that_starts_nothing_is_not_the_last(self):
        jobs = pod("a/long", at=JULY - 10 * DAY, run=20 * DAY), pod("a/late", at=JULY + 5 * DAY)
        run = Run(nodes(2), *jobs, teams=[closing("a", 100)], queues=MONTHLY, until=JULY + 40 * DAY)
        self.expect(run, late=[JULY + 31 * DAY])

    def test_only_a_job_that_its_allocation_holds_prolongs_a_run(self):
        Run(nodes(1), pod("a/x", run=HOUR), pod("a/huge", gpus=9, at=2 * HOUR), teams=[team("a", allocation=1)])
        log = subprocess.run([MUSTER, "simulate", "-f", "in.yaml", "--config", "config.yaml", "-v", "0"],
                             capture_output=True, text=True, check=False).stderr
        self.assertIn("Allocation spent", log)
        self.assertNotIn("Allocation available", log)

    def test_a_run_without_a_limit_ends_although_a_job_can_never_start(self):
        Run(nodes(1), pod("a/endless"), pod("a/huge", gpus=9, at=HOUR), teams=[closing("a", 1)], queues=MONTHLY)
        self.assertIn("huge", muster("simulate", "-f", "in.yaml", "--config", "config.yaml"))


class GoLast(Case):
    def contest(self, *others, hours=8, guarantee=0):
        """Each team has a job of an hour waiting when the only node gets free."""
        names = ["a", *(other["name"] for other in others)]
        waiting = [pod(f"{name}/{name}", at=HOUR + i, run=HOUR) for i, name in enumerate(names)]
        return Run(nodes(1), pod("a/x", run=2 * HOUR), waiting, teams=[team("a", guarantee, allocation=hours), *others])

    def test_it_goes_after_its_equals_and_before_lower_priorities(self):
        others = team("b"), team("f", priority=-1)
        self.expect(self.contest(*others), b=[2 * HOUR], a=[3 * HOUR], f=[4 * HOUR])
        self.expect(self.contest(*others, hours=99), a=[2 * HOUR], b=[3 * HOUR], f=[4 * HOUR])

    def test_that_holds_at_the_lowest_priority_too(self):
        teams = [team("a", allocation=8, priority=-2**31), team("b", priority=-2**31)]
        run = Run(nodes(1), pod("a/x", run=2 * HOUR), pod("a/a", at=HOUR), pod("b/b", at=HOUR + 1, run=HOUR),
                  teams=teams)
        self.expect(run, b=[2 * HOUR], a=[3 * HOUR])

    def test_it_keeps_its_guarantee(self):
        self.expect(self.contest(team("b"), guarantee=8), a=[2 * HOUR], b=[3 * HOUR])

    def test_no_gpu_idles(self):
        self.expect(self.contest(), a=[2 * HOUR])


class Stored(Case):
    def start(self, text):
        return Run(nodes(1), usage(text), pod("a/x"), teams=[closing("a", 100)], until=HOUR).starts["x"]

    def test_a_new_leader_decides_from_what_is_stored(self):
        self.assertEqual((self.start(spending(a=100)), self.start(spending(a=99))), ([], [0]))

    def test_another_period_counts_for_nothing(self):
        self.assertEqual(self.start(spending(since=datetime(2025, 1, 1, tzinfo=UTC), a=100)), [0])

    def test_nothing_is_spent_if_that_is_damaged(self):
        whole = spending(a=100)
        for text in "", "[]", whole[:-3], whole.replace("360000", "-360000"), whole.replace("[360000, 0]", "[[], 0]"):
            self.assertEqual(self.start(text), [0], text)

    def test_nor_is_anything_counted_then(self):
        jobs = pod("a/x", run=4 * HOUR), pod("a/late", at=1)
        self.expect(Run(nodes(1), usage("{"), *jobs, teams=[closing("a", 10)]), late=[4 * HOUR])

    def test_a_deleted_config_map_opens_no_queue(self):
        gone = usage(spending(a=100))
        gone["metadata"]["annotations"] = {"simulate.muster/delete-at": "10s"}
        self.expect(Run(nodes(1), gone, pod("a/x"), teams=[closing("a", 100)], until=HOUR), x=[])

    def test_a_dump_has_the_spending(self):
        run = Run(nodes(1), pod("a/x", run=HOUR), pod("a/late", at=2 * HOUR), teams=[closing("a", 1)], queues=MONTHLY)
        Path("dump.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": run.snapshot(3 * HOUR)}))
        self.assertIn("renews on 2026-07-01", muster("explain", "-f", "dump.json", "-n", "a", "pod/late"))


class Foreign(Case):
    def test_a_queue_of_volcano_has_annotations(self):
        queue = make("Queue", "q", "scheduling.volcano.sh/v1beta1", spec={})
        queue["metadata"]["annotations"] = {"scheduling.muster/allocation": "1.5",
                                            "scheduling.muster/when-spent": "Close"}
        jobs = [pod("x", run=HOUR), pod("late", at=2 * HOUR)]
        for o in jobs:
            o["metadata"]["labels"] = {"scheduling.muster/queue": "q"}
        self.expect(Run(nodes(1), queue, jobs, queues={"source": "Volcano"}), x=[0], late=[])


class BadValues(Case):
    def test_a_field_is_refused_with_its_place(self):
        for field, says in (("allocation: -1", "a number of GPU hours"), ("allocation: 90m", "a number of GPU hours"),
                            ("allocation: 100h", "a number of GPU hours"), ("allocation: {a: 1}", "a number of GPU"),
                            ("allocation: 1e11", "a number of GPU hours"),
                            ("alocation: 1", 'did you mean "allocation"'),
                            ("whenSpent: close", "GoLast or Close"), ("whenSpent: Close", "needs an allocation")):
            Path("queues.yaml").write_text(f"- name: a\n  {field}\n")
            self.assertRegex(fail("config", "check", "queues.yaml"), rf"queues.yaml:2:.*{says}")

    def test_so_is_an_argument(self):
        for key, value in (("allocationPeriod", "Week"), ("allocationFirstMonth", 0), ("allocationFirstMonth", 13),
                           ("allocationFirstMonth", "May"), ("poolWeights", [1]), ("poolWeights", {"h": -1}),
                           ("poolWeights", {"h": "2"}), ("poolWeights", {"a b": 2})):
            config = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
                      "profiles": [{"pluginConfig": [{"name": "GangScheduling", "args": {"queues": {key: value}}}]}]}
            Path("config.json").write_text(json.dumps(config))
            self.assertRegex(fail("config", "check", "config.json"), rf"config.json:1:\d+.*queues\.{key}")


class Replays(Case):
    def replay(self, submits, *flags):
        rows = [f"j{i},a,{at},3600,8" for i, at in enumerate(submits)]
        Path("jobs.csv").write_text("\n".join(["id,team,submit,duration,gpus", *rows]))
        Path("plain.yaml").write_text(json.dumps([team("a")]))
        Path("close.yaml").write_text(json.dumps([closing("a", 3.9)]))
        return json.loads(muster("simulate", "--trace", "jobs.csv", "--nodes", f"1:{GPU}=8", "--queues", "plain.yaml",
                                 "--compare", "queues=close.yaml", "-o", "json", *flags))["runs"]

    def test_a_history_with_dates_keeps_its_calendar(self):
        plain, closed = self.replay(["2025-12-31T20:00:00Z", "2025-12-31T22:00:00Z"])
        self.assertNotIn("allocations", plain)
        self.assertEqual(closed["allocations"],
                         {"a": {"gpuHours": 3.9, "mostUsedGPUHours": 8, "firstSpentSeconds": 1800}})
        self.assertEqual((plain["endSeconds"], closed["endSeconds"]), (3 * HOUR, 5 * HOUR))

    def test_one_without_dates_begins_with_a_period(self):
        self.assertEqual(self.replay([0, 2 * HOUR])[1]["endSeconds"], 365 * DAY + HOUR)


def draw_site(rng):
    """Its jobs arrive on the last day of June, and on the next."""
    teams = [{"name": "dept"}] + [team(name, rng.choice((0, 0, 8, 16)), priority=rng.choice((0, 0, 0, 1, -1)))
                                  | ({"parent": "dept"} if rng.random() < 0.4 else {}) for name in "abcd"]
    for one in teams:
        if rng.random() < 0.7:
            one |= {"allocation": rng.choice((0, 10, 40, 100, 200)),
                    "whenSpent": rng.choice(("GoLast", "GoLast", "Close"))}
    jobs = [job(f"{rng.choice('abcd')}/j{i}", rng.choice((1, 1, 1, 2, 3)), at=JULY - DAY + rng.randrange(36 * HOUR),
                gpus=rng.choice((2, 4, 8, 8)), run=rng.randrange(600, 6 * HOUR),
                rank=rng.choice((None, None, None, "high")))
            for i in range(rng.randrange(30, 60))]
    args = MONTHLY | {"source": "ConfigMap", "reclaim": rng.choice(("Never", "Guarantee", "Share"))}
    return teams, nodes(rng.randrange(3, 7)) + jobs, args | ({"usageHalfLife": "6h"} if rng.random() < 0.3 else {})


def moments(spent):
    """Returns the spent queues from each time on, as the log of the last run has them."""
    done = subprocess.run([MUSTER, "simulate", "-f", "in.yaml", "--config", "config.yaml", "--max-attempts", "9999",
                           "--until", f"{JULY + 3 * DAY}s", "-v", "0", "--log-format", "json"],
                          capture_output=True, text=True, check=False)
    changes = {}
    for line in map(json.loads, (text for text in done.stderr.splitlines() if '"Allocation ' in text)):
        spent = spent | {line["team"]} if line["msg"] == "Allocation spent" else spent - {line["team"]}
        changes[round(line["ts"] / 1000 - START.timestamp())] = spent
    return changes


def by_hand(teams, spent):
    """Doubled priorities leave room between them."""
    def edited(one):
        how = one["whenSpent"] if one["name"] in spent else None
        rest = {key: value for key, value in one.items() if key not in ("allocation", "whenSpent")}
        return rest | {"closed": how == "Close", "priority": 2 * one.get("priority", 0) - (how == "GoLast")}

    return [edited(one) for one in teams]


class Equivalence(Case):
    def test_the_starts_and_evictions_are_those_of_edited_queues(self):
        matters = 0
        for seed in range(int(os.environ.get("TIMELINES", "6"))):
            teams, objects, args = draw_site(random.Random(seed))
            how = {"queues": args, "until": JULY + 3 * DAY}
            real = Run(objects, document(teams), **how)
            first = {one["name"] for one in teams if one.get("allocation") == 0}
            edits = [edit(by_hand(teams, spent), at) for at, spent in moments(first).items()]
            edited = Run(objects, document(by_hand(teams, first)), edits, **how)
            with self.subTest(seed=seed):
                self.assertEqual((real.starts, real.evictions, real.nodes),
                                 (edited.starts, edited.evictions, edited.nodes))
            matters += Run(objects, document(by_hand(teams, set())), **how).starts != real.starts
        print(f"allocations change the starts in {matters} timelines")
        self.assertGreater(matters, 3)


if __name__ == "__main__":
    main()
