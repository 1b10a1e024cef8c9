"""doctor refuses the new Jobs that Kubernetes refuses, and no Job that a server has stored."""

import json
import unittest
from pathlib import Path

from builders import MUSTER, muster
from job_verdicts import (ACCEPTED, FRAGILE, IGNORE, INDEXED, MISTAKES, advised, doctor, doctor_with_time_limit,
                          failing, job, on_exit,
                          succeeding)
from timeline import job_set, main


def stored(one):
    return one | {"metadata": one["metadata"] | {"uid": "u", "resourceVersion": "1"}}


class New(unittest.TestCase):
    def test_a_refusal_names_object_field_and_remedy(self):
        for one in MISTAKES:
            with self.subTest(field=one.field, remedy=one.remedy):
                code, text = doctor(MUSTER, one.refused)
                self.assertIn(code, (2, 3), text)
                for part in f"{one.refused['kind']} default/", one.field, one.remedy:
                    self.assertIn(part, text)

    def test_a_misspelt_policy_is_named_beside_the_error_that_it_causes(self):
        code, text = doctor(MUSTER, job(scheduling={"policy": {"gang": {}}, "disruptionMode": {"all": {}}}))
        self.assertEqual(code, 2, text)
        self.assertIn('unknown field "spec.scheduling.policy"', text)

    def test_valid_jobs_pass(self):
        for one in ACCEPTED:
            code, text = doctor(MUSTER, one)
            self.assertEqual(code, 0, text)
            self.assertNotIn("unknown field", text)

    def test_the_advice_on_evictions_gives_a_valid_job(self):
        for one in FRAGILE:
            code, text = doctor_with_time_limit(MUSTER, advised(MUSTER, one))
            self.assertEqual(code, 0, text)
            self.assertNotIn("backoff-limit", text)

    def test_a_job_is_not_shrunk_below_its_policies(self):
        for fields, shrinks in (
            ({"maxFailedIndexes": 3}, True), ({"maxFailedIndexes": 4}, False),
            ({"successPolicy": {"rules": [{"succeededIndexes": "2"}]}}, True),
            ({"successPolicy": {"rules": [{"succeededIndexes": "3"}]}}, False),
            ({"successPolicy": {"rules": [{"succeededCount": 4}]}}, False),
        ):
            one = job(INDEXED | fields, parallelism=4, backoffLimitPerIndex=1)
            one["metadata"]["annotations"] = {"scheduling.muster/gang": "true"}
            one["spec"]["template"]["spec"]["containers"][0]["resources"] = {"limits": {"nvidia.com/gpu": 8}}
            Path("job.json").write_text(json.dumps(one))
            answer = muster("explain", "job/train", "-f", "job.json", "--nodes", "3:cpu=8,nvidia.com/gpu=8")
            self.assertEqual("shrink the job" in answer, shrinks, answer)

    def test_a_rule_may_have_the_name_of_v138(self):
        self.assertEqual(doctor(MUSTER, failing(IGNORE | {"name": "evicted"}))[0], 0)

    def test_only_doctor_refuses_an_unknown_field(self):
        Path("job.json").write_text(json.dumps(failing(on_exit(1, containername="main")), indent=1))
        (found,) = [one for one in json.loads(muster("doctor", "-f", "job.json", "-o", "json"))["findings"]
                    if one["level"] == "blocker"]
        self.assertEqual((found["check"], found["object"]), ("unknown-field", "Job default/train"))
        self.assertIn("(job.json:17)", found["message"])
        self.assertIn("train", muster("jobs", "-f", "job.json", "--nodes", "1:cpu=1", "-o", "json"))

    def test_the_defaults_of_a_job_set_apply(self):
        for one, code, part in (
            (job(backoffLimitPerIndex=1, restart=None), 0, ""),
            (failing(IGNORE, restart=None), 2, "needs restartPolicy: Never"),
            (job(backofLimit=1), 3, "spec.replicatedJobs[0].template.spec.backofLimit"),
        ):
            got, text = doctor(MUSTER, job_set(one))
            self.assertEqual(got, code, text)
            self.assertIn(part, text)


class Stored(unittest.TestCase):
    def test_the_rules_of_another_version_may_have_applied(self):
        for one in (
            failing(IGNORE, restart="OnFailure"), failing(IGNORE | {"action": "Restart"}),
            failing({"action": "Ignore", "onSignals": [15]}), failing(IGNORE, podReplacementPolicy="Never"),
            job(completionMode="Elastic"), job(INDEXED, maxFailedIndexes=9), job(INDEXED, completions=None),
            job(backoffLimitPerIndex=1), job(restart="Always"), job(newField=1), job(INDEXED, name="a.b"),
            job(selector={"matchLabels": {"a": "b"}}),
            succeeding({"succeededIndexes": "7"}, {"succeededShare": 50}), succeeding({"succeededCount": 1}, base={}),
        ):
            with self.subTest(spec=one["spec"]):
                code, text = doctor(MUSTER, stored(one))
                self.assertEqual(code, 0, text)
                Path("job.json").write_text(json.dumps(stored(one)))
                effects = muster("simulate", "-f", "job.json", "--nodes", "1:cpu=1", "-o", "effects")
                self.assertEqual(effects.count('"op":"bind"'), one["spec"].get("parallelism", 1), effects)

    def test_a_gang_above_its_parallelism_is_still_expanded(self):
        code, text = doctor(MUSTER, stored(job(scheduling={"schedulingPolicy": {"gang": {"minCount": 2}}})))
        self.assertEqual(code, 3, text)
        self.assertIn("lower minCount to 1", text)


main()
