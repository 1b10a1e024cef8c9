"""The commands learn from a dump which jobs are set aside, and only simulate tries them."""

import json
from pathlib import Path

from builders import muster
from timeline import Case, main, node, pod

UNTIL = "and has set it aside until 2030-01-01T00:15:00Z"
MESSAGES = [f"muster crashed while it {verb} this job, {UNTIL}" for verb in ("worked on", "read")]
MESSAGES += [text.replace("job, and has set it",
                          "job or others whose names differ only in the final digits, and has set them all")
             for text in MESSAGES]


def dump(message):
    """Writes a cluster in which the pod would fit."""
    objects = [node("n0"), pod("bad", gpus=1)]
    for one in objects:
        one["metadata"] |= {"uid": one["metadata"]["name"], "resourceVersion": "7"}
    objects[1]["status"] = {"phase": "Pending", "conditions": [
        {"type": "PodScheduled", "status": "False", "reason": "SetAside", "message": message}]}
    Path("dump.yaml").write_text("\n---\n".join(map(json.dumps, objects)))


class Commands(Case):
    def test_doctor_has_one_finding(self):
        for message in MESSAGES:
            dump(message)
            findings = json.loads(muster("doctor", "-f", "dump.yaml", "-o", "json"))["findings"]
            self.assertEqual([(one["check"], one["message"]) for one in findings], [("set-aside", message)])

    def test_explain_and_jobs_give_the_cause(self):
        for message in MESSAGES:
            dump(message)
            self.assertEqual(muster("explain", "bad", "-f", "dump.yaml").count(message), 1)
            self.assertRegex(muster("jobs", "-f", "dump.yaml"), "pod/bad .* Waiting .* unknown +set aside")

    def test_simulate_tries_the_job(self):
        dump(MESSAGES[0])
        self.assertIn('"op":"bind"', muster("simulate", "-f", "dump.yaml", "-o", "effects"))


main()
