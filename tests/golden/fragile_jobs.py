"""doctor warns of the Jobs that a counted eviction would end, and its advice brings them back within seconds."""

import re

from builders import make, muster
from guide_pages import Practice, edited, findings, inputs, two_teams
from timeline import CLASSES, HOUR, Case, job, job_set, main

IGNORE = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}
ONE_QUEUE = "queues: {list: [{name: default}]}"


def limited():
    """A Job counts an eviction past its time limit."""
    return edited(two_teams(), "name: speech\n", "name: speech\n    maxRuntime: 30m\n")


def borrower(size=1, gang=True, name="speech/b", rules=(), gpus=8, **fields):
    o = job(name, size, gpus=gpus, schedulerName="muster")
    o["metadata"]["annotations"]["scheduling.muster/gang"] = str(gang and size > 1).lower()
    del o["spec"]["backoffLimit"], o["spec"]["podReplacementPolicy"]
    o["spec"] |= fields | ({"podFailurePolicy": {"rules": rules}} if rules else {})
    return o


def on_exit(action, operator, code):
    return {"action": action, "onExitCodes": {"operator": operator, "values": [code]}}


def warnings(*parts, values=None, flags=()):
    return findings("backoff-limit", limited() if values is None else values, *parts, flags=flags)


def seconds_away(o, values=None):
    """The owner takes its GPUs back for five seconds. Returns None if the Job is never whole again."""
    o["metadata"]["annotations"]["simulate.muster/arrive-at"] = "60s"
    own = job("speech/own", 8, at=0 if values else HOUR - 600, schedulerName="muster")
    owner = job("vision/owner", 8, at=HOUR, run=5, schedulerName="muster")
    run = Practice(values or limited(), own, o, owner, hours=2)
    size = o["spec"]["parallelism"]
    assert run.evicted == {"b": [HOUR] * size}, run.evicted
    return run.bound["b"][-1] - run.bound["owner"][0] if len(run.bound["b"]) == 2 * size else None


class Survival(Case):
    def test_the_warning_agrees_with_a_simulated_reclaim(self):
        indexed = {"completionMode": "Indexed"}
        for o, ends in (
            (borrower(backoffLimit=0), True), (borrower(backoffLimit=1), False),
            (borrower(backoffLimit=0, rules=[IGNORE]), False),
            (borrower(6), False), (borrower(7), True), (borrower(7, gang=False), True),
            (borrower(8, gang=False, rules=[IGNORE]), False),
            (borrower(8, rules=[on_exit("Ignore", "In", 42)]), True),
            (borrower(backoffLimitPerIndex=0, **indexed), True),
            (borrower(8, backoffLimitPerIndex=1, **indexed), False),
            (borrower(8, backoffLimitPerIndex=1, backoffLimit=6, **indexed), True),
        ):
            with self.subTest(spec=o["spec"] | {"template": None}):
                self.assertEqual((bool(warnings(o)), seconds_away(o) is None), (ends, ends))
                self.assertEqual((warnings(o, values=two_teams()), seconds_away(o, two_teams())), ([], 5))

    def test_the_advice_returns_in_seconds_and_a_rule_alone_in_minutes(self):
        (found,) = warnings(borrower(8))
        fields = {key: int(v) if v.isdigit() else v for key, v in re.findall(r"(\w+): (\w+)", found["remedy"])}
        self.assertEqual(fields["backoffLimitPerIndex"], 6 + 8)
        self.assertIn("ignores DisruptionTarget", found["remedy"])
        self.assertEqual(fields.pop("restartPolicy"), "Never")
        advised = borrower(8, rules=[IGNORE], **fields)
        self.assertEqual(warnings(advised), [])
        self.assertEqual((seconds_away(advised), seconds_away(borrower(8, rules=[IGNORE]))), (10, 600))

    def test_the_first_matching_rule_decides(self):
        strict = on_exit("FailJob", "NotIn", 0)
        for rules, warned in (
            ([strict, IGNORE], True), ([IGNORE, strict], False), ([on_exit("FailJob", "In", 137), IGNORE], True),
            ([on_exit("Ignore", "In", 143)], False), ([IGNORE | {"action": "FailJob"}], False),
        ):
            self.assertEqual(bool(warnings(borrower(backoffLimit=0, rules=rules))), warned, rules)

    def test_used_retries_count(self):
        self.assertEqual(warnings(borrower(4) | {"status": {"failed": 2}}), [])
        (found,) = warnings(borrower(4) | {"status": {"failed": 3}})
        self.assertIn("4 pods may count as failed, and its backoffLimit allows 3 more", found["message"])


class JobSets(Case):
    def test_the_last_restart(self):
        strict = borrower(4, backoffLimit=0, rules=[IGNORE | {"action": "FailJob"}])
        always = {"action": "RestartJobSetAndIgnoreMaxRestarts"}
        evicted = always | {"onJobFailureReasons": ["PodFailurePolicy"]}
        for o, rules, limit, used, text in (
            (strict, [evicted], 3, 2, None), (strict, [evicted], 3, 3, "used up its maxRestarts of 3"),
            (strict, [], 3, 3, "used up"), (strict, [always], 3, 3, None), (borrower(4), [], 3, 3, None),
            (strict, [evicted], 0, 0, "maxRestarts is 0, 3 pods may count"), (strict, [], 0, 0, None),
            (strict, [evicted, {"action": "FailJobSet"}], 3, 0, "fails it on BackoffLimitExceeded"),
            (strict, [{"action": "FailJobSet"}], 3, 0, None), (borrower(4, backoffLimit=0), [], 0, 0, "4 pods"),
        ):
            with self.subTest(rules=rules, limit=limit, used=used):
                made = job_set(o) | {"status": {"restarts": 9, "restartsCountTowardsMax": used}}
                made["metadata"]["namespace"] = "speech"
                made["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
                made["spec"]["failurePolicy"] = {"maxRestarts": limit, "rules": rules}
                found = warnings(made)
                self.assertEqual(len(found), bool(text))
                if text:
                    self.assertRegex(found[0]["message"], f"can end the JobSet: .*{text}")
                    self.assertIn("maxRestarts: 10", found[0]["remedy"])


class Evictable(Case):
    def test_a_single_pod_needs_something_that_evicts_it(self):
        high, meek = CLASSES
        for values, others, warned in (
            ("", [], False), ("", high, True), ("", meek, False), (ONE_QUEUE, [], False),
            (edited(ONE_QUEUE, "default", "default, maxRuntime: 1h"), [], True),
            (two_teams() + "  reclaim: Never\n", [], False),
            (two_teams() + "    reclaimable: false\n", [], False),
            (two_teams() + "  exemptNamespaces: [speech]\n", [], False),
            (two_teams() + "plugins: {multiPoint: {disabled: [{name: DefaultPreemption}]}}", high, False),
            ("queues: {list: [{name: speech, namespaces: [speech], guarantee: {nvidia.com/gpu: 8}}]}", [], False),
            ("queues: {reclaim: Share, list: [{name: speech, namespaces: [speech]}]}", [], True),
        ):
            with self.subTest(values=values, others=others):
                self.assertEqual(bool(warnings(borrower(gpus=0, backoffLimit=0), others, values=values)), warned)

    def test_a_movable_pod(self):
        o = borrower(gpus=0, backoffLimit=0)
        o["spec"]["template"]["metadata"]["annotations"]["scheduling.muster/movable"] = "true"
        self.assertTrue(warnings(o, values="scheduling: {consolidateAfter: 5m}"))

    def test_owners(self):
        o = borrower(gpus=0, backoffLimit=0)
        cron = make("CronJob", "c", "batch/v1", spec={"schedule": "0 0 * * *", "jobTemplate": {"spec": o["spec"]}})
        restarted = job_set(o)
        restarted["spec"]["failurePolicy"] = {"maxRestarts": 3}
        self.assertEqual([found["object"] for found in warnings(cron, restarted)], ["CronJob default/c"])


class OneFinding(Case):
    def test_it_names_the_selected_jobs(self):
        names = [f"speech/b{i}" for i in range(6)] + ["vision/v"]
        jobs = [borrower(1 + i % 2, name=name, gpus=8 * (i % 2), backoffLimit=0)
                for i, name in enumerate(reversed(names))]
        for flags, expected in ((), names), (("-n", "speech"), names[:-1]):
            (found,) = warnings(jobs, borrower(name="speech/sound"), flags=flags)
            self.assertEqual(re.findall(r"Job (\S+)", found["message"]), expected)
        self.assertEqual([found["job"] for found in warnings(jobs, flags=["job/b1"])], ["job/b1"])
        table = " ".join(muster("doctor", *inputs(limited(), jobs)).split())
        self.assertRegex(table, r"each of 7 Jobs: .* Job speech/b4 \([^;]*; and 2 more, which -o wide lists")


main()
