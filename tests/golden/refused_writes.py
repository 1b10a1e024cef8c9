"""The commands learn from a dump that the API server refuses a write, and promise that job no start."""

import json
from pathlib import Path

from builders import muster
from timeline import Case, main, node, pod

SAYS = "a policy says no"
REFUSALS = [("Unschedulable", f"cannot evict pod default/low: {SAYS}", "a pod in its way cannot be evicted"),
            ("SchedulerError", f'running Bind plugin "DefaultBinder": {SAYS}', "its binding has failed"),
            ("SchedulerError", f'running PreBind plugin "DynamicResources": resourceclaims "c" is forbidden: {SAYS}',
             "a write to its claims is refused")]


def dump(reason, message):
    """Writes a cluster in which the pod `high` would start at once, after an eviction if the message names one."""
    objects = [node("n0"), pod("high", gpus=8)]
    objects[1]["spec"]["priority"] = 9
    objects[1]["status"] = {"phase": "Pending", "conditions": [
        {"type": "PodScheduled", "status": "False", "reason": reason, "message": message}]}
    if "evict" in message:
        objects[1]["status"]["nominatedNodeName"] = "n0"
        objects.append(pod("low", gpus=8))
        objects[2]["spec"]["nodeName"] = "n0"
        objects[2]["status"] = {"phase": "Running"}
    for one in objects:
        one["metadata"] |= {"uid": one["metadata"]["name"], "resourceVersion": "7"}
    Path("dump.yaml").write_text("\n---\n".join(map(json.dumps, objects)))


class Commands(Case):
    def test_explain_quotes_the_server_and_promises_no_start(self):
        for reason, message, _ in REFUSALS:
            dump(reason, message)
            text = muster("explain", "high", "-f", "dump.yaml")
            self.assertEqual(text.count(SAYS), 1, text)
            self.assertNotRegex(text, r"\bstart|would evict")

    def test_jobs_and_forecast_have_no_start(self):
        for reason, message, cause in REFUSALS:
            dump(reason, message)
            self.assertRegex(muster("jobs", "-f", "dump.yaml"), f"pod/high .* Waiting .* unknown +{cause}")
            self.assertRegex(muster("forecast", "-f", "dump.yaml"), "pod/high .* unknown .* its scheduler reports: ")

    def test_doctor_has_one_finding(self):
        for reason, message, _ in REFUSALS:
            dump(reason, message)
            findings = json.loads(muster("doctor", "-f", "dump.yaml", "-o", "json"))["findings"]
            self.assertEqual([(one["level"], one["check"]) for one in findings], [("blocker", "scheduler")])
            self.assertIn(message, findings[0]["message"])

    def test_a_late_volume_is_no_refusal(self):
        dump("SchedulerError", 'running PreBind plugin "VolumeBinding": binding volumes: context deadline exceeded')
        self.assertNotIn("refusal", muster("explain", "high", "-f", "dump.yaml"))


main()
