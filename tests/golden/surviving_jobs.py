"""surviving_jobs - the chart's value surviveEvictions in the offline commands.

    MUSTER=PROGRAM surviving_jobs.py
"""
import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from job_shapes import ADOPT, CHANGED, UNCHANGED, job

STORED = {"uid": "u", "resourceVersion": "1"}
RULES = {"rules": [{"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}]}


def core(kind: str, metadata: dict, **rest: object) -> dict:
    return {"apiVersion": "v1", "kind": kind, "metadata": metadata, **rest}


def at(**times: str) -> dict:
    return {"annotations": {f"simulate.muster/{key.replace('_', '-')}": time for key, time in times.items()}}


def node(name: str, **times: str) -> dict:
    return core("Node", {"name": name, **at(**times)}, status={"allocatable": {"cpu": 1, "memory": "8Gi", "pods": 9}})


def installed(**data: str) -> dict:
    return core("ConfigMap", {"name": "muster-installation", "namespace": "kube-system"},
                data={"schedulerNames": "muster", "adoptNamespaces": "true", **data})


NAMESPACE = core("Namespace", {"name": "default", "labels": {ADOPT: "true"}, **STORED})
ON, OFF = [NAMESPACE, installed(surviveEvictions="true")], [NAMESPACE, installed()]
URGENT = [{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "high"}, "value": 9},
          core("Pod", {"name": "urgent", **at(arrive_at="90s", run_for="1m")},
               spec=job()["spec"]["template"]["spec"] | {"priorityClassName": "high"})]
LIMIT = {"queues": {"list": [{"name": "default", "maxRuntime": "1m"}]}}
EIGHT = [node(f"n{i}") for i in range(8)]


def muster(objects: list[dict], *arguments: str, values: dict | None = None) -> subprocess.CompletedProcess[str]:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "values.yaml").write_text(json.dumps(values))
        return subprocess.run([os.environ["MUSTER"], *arguments, "-f", "-", *["--config=values.yaml"] * bool(values)],
                              input="\n".join(map(json.dumps, objects)), cwd=folder, capture_output=True, text=True,
                              check=False)


def end(objects: list[dict], until: str = "1h", values: dict | None = None) -> list[dict]:
    done = muster(objects, "simulate", "--until", until, "-o", "json", values=values)
    assert done.returncode in (0, 3), done.stderr
    return json.loads(done.stdout)["items"]


def policy(objects: list[dict], values: dict | None = None) -> dict | None:
    [spec] = [item["spec"] for item in end([*objects, *EIGHT], values=values) if item["kind"] == "Job"]
    return spec.get("podFailurePolicy")


def running(objects: list[dict], until: str, values: dict | None = None) -> list[str]:
    """The nodes of the Job's live pods."""
    return sorted(item["spec"]["nodeName"] for item in end(objects, until, values) if item["kind"] == "Pod" and
                  item["spec"].get("nodeName") and "deletionTimestamp" not in item["metadata"] and
                  item["metadata"]["name"] != "urgent" and item["status"].get("phase") != "Failed")


class Rule(unittest.TestCase):
    def test_jobs_that_one_eviction_fails_get_the_rule(self) -> None:
        for name, one in CHANGED.items():
            with self.subTest(name):
                self.assertEqual(policy([*ON, one]), RULES)

    def test_other_jobs_are_untouched(self) -> None:
        for name, one in UNCHANGED.items():
            with self.subTest(name):
                self.assertEqual(policy([*ON, one]), one["spec"].get("podFailurePolicy"))

    def test_a_gang_without_completions_gets_them(self) -> None:
        grown = job(at(arrive_at="1m"), parallelism=16)
        for versions, completions in ([job()], 8), ([job(completions=16)], 16), ([job(), grown], 8):
            [spec] = [item["spec"] for item in end([*ON, *versions, *EIGHT]) if item["kind"] == "Job"]
            self.assertEqual(spec["completions"], completions)

    def test_it_needs_the_value_and_the_label(self) -> None:
        self.assertIsNone(policy([*OFF, job()]))
        self.assertIsNone(policy([ON[1], job()]))

    def test_a_stored_job_stays_as_it_is(self) -> None:
        self.assertIsNone(policy([*ON, job(STORED)]))

    def test_the_next_run_of_a_stored_cron_job_gets_the_rule(self) -> None:
        def cron_job(labels: dict) -> dict:
            return {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "c", **STORED}, "spec": {
                "schedule": "@daily", "jobTemplate": {
                    "metadata": {"labels": labels, "annotations": job()["metadata"]["annotations"]},
                    "spec": job()["spec"]}}}
        self.assertEqual(policy([*ON, cron_job({})]), RULES)
        self.assertIsNone(policy([*ON, cron_job({ADOPT: "false"})]))

    def test_an_update_neither_gains_nor_loses_the_rule(self) -> None:
        later = at(arrive_at="1m")
        self.assertEqual(policy([*ON, job(), job(later, parallelism=2)]), RULES)
        self.assertIsNone(policy([*ON, job(parallelism=2), job(later)]))

    def test_the_values_override_the_cluster(self) -> None:
        self.assertEqual(policy([*OFF, job()], {"surviveEvictions": True}), RULES)
        self.assertIsNone(policy([*ON, job()], {"surviveEvictions": False}))
        self.assertEqual(policy([*ON, job()], {"replicas": 1}), RULES)
        done = muster([*ON, job(), *EIGHT], "simulate", values={"surviveEvictions": "yes"})
        self.assertEqual(done.returncode, 2)
        self.assertIn("surviveEvictions: expected true or false", done.stderr)


class Effect(unittest.TestCase):
    def test_a_gang_returns_from_its_time_limit_and_from_a_preemption_anyway(self) -> None:
        self.assertEqual(running([*OFF, *EIGHT, *URGENT, job()], "1h", LIMIT), [])
        self.assertEqual(len(running([*ON, *EIGHT, *URGENT, job()], "13m", LIMIT)), 8)
        self.assertEqual(len(running([*OFF, *EIGHT, *URGENT, job()], "4m")), 8)

    def test_the_forecast_expects_the_evicted_job_back(self) -> None:
        victim, later = job(at(run_for="2h"), backoffLimit=0), job({"name": "later"}, backoffLimit=9)
        pods = [item for item in end([*OFF, *EIGHT, victim], "1s") if item["kind"] == "Pod"]
        urgent = URGENT[1] | {"metadata": {"name": "urgent", **at(run_for="1h")}}
        counting = job(at(run_for="2h"), backoffLimit=0,
                       podFailurePolicy={"rules": [RULES["rules"][0] | {"action": "Count"}]})
        for site, one, hours in (ON, counting, 1), (ON, victim, 2), (OFF, victim, 2):
            done = muster([*site, *EIGHT, URGENT[0], urgent, one, *pods, later], "jobs", "-A", "-o", "json")
            [wait] = [one["startsInSeconds"] for one in json.loads(done.stdout)["items"] if one["name"] == "later"]
            self.assertEqual(wait // 3600, hours)

    def test_doctor_counts_only_the_ranks_that_may_fail_with_an_evicted_one(self) -> None:
        for site, count in (OFF, 8), (ON, 7):
            findings = muster([*site, *EIGHT, job()], "doctor", "-o", "json").stdout
            self.assertIn(f"{count} pods may count as failed", findings)

    def test_the_price_is_that_a_pod_on_a_dead_node_waits_for_its_deletion(self) -> None:
        nodes = [node("dead", unreachable_at="1h", delete_at="5h"), node("n0"), node("n1"), node("n2"),
                 node("spare", arrive_at="1m")]
        short, whole = ["n0", "n1", "n2"], ["n0", "n1", "n2", "spare"]
        inside, outside = job(parallelism=4, backoffLimit=3), job(parallelism=4)
        self.assertEqual(running([*OFF, *nodes, inside], "67m"), whole)
        self.assertEqual(running([*ON, *nodes, outside], "67m"), whole)
        self.assertEqual(running([*ON, *nodes, inside], "299m"), short)
        self.assertEqual(running([*ON, *nodes, inside], "305m"), whole)


if __name__ == "__main__":
    unittest.main()
