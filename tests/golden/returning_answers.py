"""jobs, explain, doctor and the forecast know which evicted jobs return, and what their new pods wait for."""

import json
import re
from pathlib import Path

import dumps
from builders import muster
from dumps import at, event
from named_failures import job as stored_job
from named_failures import rank
from returning import (DISRUPTED, FILLER_TEAMS, FINALIZER, as_set, filling, plain, staggered, with_rules, with_spec,
                       workers)
from timeline import HOUR, Case, Run, job, main, node, nodes, pod, team
from timeline_dumps import ask, dump, exact, whole_dump

PREEMPTED = "preempted at 2026-06-01T01:00:00Z"
AWAITS = "waiting for the evicted pods of its Job to end"
SAVED = HOUR + 1200


def text_of(items):
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def urgent(at=HOUR):
    return pod("a/urgent", at=at, rank="high", on="n0", **exact(10 * HOUR))


def findings(text, *flags):
    found = json.loads(ask(text, "doctor", "-A", "-o", "json", *flags))["findings"]
    return [one for one in found if one["level"] != "info"]


class Predecessors(Case):
    """The victim takes 20 minutes to save its work, and other nodes are free. The dump is from five minutes on."""

    def saving(self, o, size=1):
        run = Run(nodes(size), [node(f"x{i}", at=60) for i in range(size)], o, urgent())
        assert [times for name, times in run.starts.items() if name != "urgent"] == [[0, SAVED]], run.starts
        return run

    def test_each_command_gives_the_cause_and_the_start(self):
        in_set = as_set(plain("a/work", 2, grace=1200))
        in_set["metadata"]["namespace"] = "a"
        for o, size, name in ((plain("a/work", grace=1200), 1, "job/work"), (in_set, 2, "jobset/j"),
                              (plain("a/work", 2, grace=1200), 2, "job/work")):
            run = self.saving(o, size)
            for text in dump(run, HOUR + 300), text_of(whole_dump(run, HOUR + 300)):
                self.assertRegex(ask(text, "jobs", "-n", "a"), rf"{name} .* Waiting .* 15m  {PREEMPTED}; {AWAITS}\n")
                answer = ask(text, "explain", "-n", "a", name)
                self.assertRegex(answer, rf": {AWAITS}\n  cause    it fits, but .* old checkpoint\n")
                self.assertIn("in about 15m, at 2026-06-01T01:20:00Z, when its evicted pods have ended", answer)
                self.assertIn("remedy   wait: they may be saving their work", answer)
                self.assertEqual({(one["level"], one["check"]) for one in findings(text)}, {("warning", "waiting")})

    def test_a_job_without_room_is_told_that_instead(self):
        text = dump(Run(nodes(2), plain("a/work", 2, grace=1200), urgent()), HOUR + 300)
        self.assertRegex(ask(text, "jobs", "-n", "a"), rf"job/work .* 10h15m  {PREEMPTED}; not enough nvidia.com/gpu\n")

    def test_with_the_rights_of_one_namespace(self):
        items = json.loads(dump(self.saving(plain("a/work", grace=1200)), HOUR + 300))["items"]
        with dumps.cluster(items, "/tenant") as live:
            answer = dumps.muster("explain", "-n", "a", "job/work", live).stdout
        self.assertRegex(answer, rf"(?s): {AWAITS}\n.*remedy   wait: they may be saving")


class TerminatingVictims(Case):
    """A stored gang was evicted at minute 20, and its pods end at minute 22."""

    def items(self, tracked, leaving=(0, 1), replaced=(), **fields):
        mark = {"type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler"}
        meta = {"deletionTimestamp": at(22), "finalizers": [FINALIZER] * tracked}
        victims = [rank(i, "n1", {"conditions": [mark]}, "xxxxx", meta, terminationGracePeriodSeconds=120)
                   for i in leaving]
        new = [rank(i, None, suffix="yyyyy", meta={"creationTimestamp": at(20)}) for i in replaced]
        told = event("Pod/fit-0-xxxxx", "Preempted", "Preempted by pod lab/urgent", 20, "muster", "Normal")
        status = {"terminating": len(victims), "active": len(new), "failed": fields.pop("failed", 0)}
        return [dumps.node(now=20), stored_job(status=status, **fields), *victims, *new, told]

    def start(self, items):
        Path("dump.json").write_text(text_of(items))
        [found] = json.loads(muster("forecast", "-f", "dump.json", "-o", "json"))["items"]
        return found.get("expectedStart")

    def test_the_forecast_expects_no_failure(self):
        for leaving, replaced, policy in ((0, 1), (0, 1), "TerminatingOrFailed"), ([0], [1], "Failed"):
            items = self.items(False, leaving, replaced, backoffLimit=0, podFailurePolicy=None,
                               podReplacementPolicy=policy)
            self.assertEqual(self.start(items), at(22))

    def test_nor_the_back_off_of_earlier_failures(self):
        counted, excused = (self.start(self.items(tracked, [0], [1], failed=6, backoffLimit=9))
                            for tracked in (True, False))
        self.assertGreater(counted, at(25))
        self.assertEqual(excused, at(22))

    def test_explain_names_a_back_off_only_if_the_job_counts_them(self):
        for tracked in True, False:
            answer = dumps.muster("explain", "-n", "lab", "job/fit", items=self.items(tracked)).stdout
            self.assertEqual(("waits 10s" in answer or "back-off" in answer, "uses no retry" in answer),
                             (tracked, not tracked), answer)


class Risks(Case):
    """The dump is from an hour before `urgent` would evict the job."""

    def answers(self, o, edit=lambda items: None, flags=(), **how):
        run = Run(nodes(2), o, urgent(HOUR), **how)
        items = whole_dump(run, 600) + [pod("a/urgent", rank="high", on="n0")]
        edit(items)
        text = text_of(items)
        self.warnings = [one for one in findings(text, *flags) if one["check"] == "backoff-limit"]
        risk = re.search("end it for good: (.*)", ask(text, "explain", "-n", "a", "job/work", *flags))
        assert ("may not return" in ask(text, "jobs", "-n", "a", *flags)) == bool(risk)
        return risk and risk[1], [one["message"].partition(": ")[2] for one in self.warnings]

    def test_an_unedited_job_gets_no_warning(self):
        for o in plain("a/work"), plain("a/work", 2), plain("a/work", 2, gang=False):
            self.assertEqual(self.answers(o), (None, []))

    def test_what_still_counts_is_named(self):
        def cordon(items):
            next(o for o in items if o["metadata"]["name"] == "n1")["spec"] = {"unschedulable": True}

        counted = "2 pods may count as failed, and its backoffLimit allows 0"
        by_code = {"action": "FailJob", "onExitCodes": {"operator": "In", "values": [143]}}
        for o, how, why in (
            (plain("a/work", 2), {"edit": cordon}, f"in a drain, {counted}"),
            (plain("a/work", 2), {"teams": [team("a", 16, maxRuntime="5h")]}, f"past its time limit, {counted}"),
            (with_rules(plain("a/work", 2), {"action": "Count"} | DISRUPTED), {}, counted),
            (with_rules(with_spec(plain("a/work", 2), backoffLimit=9), by_code), {},
             "its podFailurePolicy fails it on the exit code of an evicted pod"),
            (plain("a/work", gpus=0, cpu=64, on="n0"), {},
             "a single pod without retries or accelerators is not run twice"),
            (plain("a/work", on="n0", notes={"metaflow/user": "u"}), {},
             "a single pod without retries is left to its launcher, which may retry it"),
        ):
            with self.subTest(why=why):
                self.assertEqual(self.answers(o, **how), (why, [why]))
                self.assertEqual("may run twice" in self.warnings[0]["remedy"], why.startswith("a single pod"))

    def test_the_opt_out_is_a_risk_but_no_mistake(self):
        o = with_rules(plain("a/work", 2), {"action": "FailJob"} | DISRUPTED)
        self.assertEqual(self.answers(o), ("its podFailurePolicy says so", []))

    def test_profile_upstream_counts_every_eviction(self):
        o = plain("a/work", on="n0")
        Run(nodes(2), o)
        for profile, warned in ("muster", False), ("upstream", True):
            answer = dumps.muster("doctor", "-f", "in.yaml", "--profile", profile, code=0).stdout
            self.assertEqual("one eviction can end the Job: 1 pod may count" in answer, warned, answer)

    def test_a_gang_is_told_of_lost_nodes_without_a_warning(self):
        for o, told in (plain("a/work", 2), 1), (plain("a/work", 2, gang=False), 0), (job("a/work", 2), 0):
            Run(nodes(2), o)
            found = json.loads(dumps.muster("doctor", "-f", "in.yaml", "-o", "json", code=0).stdout)["findings"]
            self.assertEqual([one["level"] for one in found if one["check"] == "lost-pod"], ["info"] * told)


class Warnings(Case):
    def warnings(self, run, now):
        text = listed(whole_dump(run, now))
        found = [one for one in findings(text) if one["check"] == "backoff-limit"]
        return found, ask(text, "jobs", "-A", "-o", "wide"), ask(text, "explain", "-n", "a", "job/j")

    def test_a_job_that_makes_no_more_pods_may_not_return_whatever_its_retries(self):
        run = Run(staggered(), workers("a/j", backoffLimit=99))
        (found,), jobs, explained = self.warnings(run, 3400)
        self.assertIn("it has no completions and a pod has succeeded", found["message"])
        self.assertEqual(found["remedy"], "when you next create the Job, set its completions to its parallelism")
        self.assertIn("one eviction can end it for good", jobs)
        self.assertIn("Kubernetes replaces no other pod", explained)
        found, jobs, explained = self.warnings(run, 2000)
        self.assertEqual((found, "for good" in jobs, "for good" in explained), ([], False, False))

    def test_one_that_replaces_late_is_warned_before_its_first_success(self):
        ignoring = with_rules(workers("a/j"), {"action": "Ignore"} | DISRUPTED)
        for o in workers("a/j", podReplacementPolicy="Failed"), ignoring:
            (found,), jobs, _ = self.warnings(Run(staggered(), o), 2000)
            self.assertIn("it completes without an evicted one", found["message"])
            self.assertIn("for good", jobs)

    def test_only_a_filler_that_preempts_is_warned_of_its_time_limit(self):
        for policy, warned in ("Never", False), ("PreemptLowerPriority", True):
            run = Run(nodes(2), filling(preemptionPolicy=policy), teams=FILLER_TEAMS)
            found, _, explained = self.warnings(run, HOUR)
            self.assertEqual((bool(found), "for good" in explained), (warned, warned), explained)


def listed(objects):
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})


if __name__ == "__main__":
    main()
