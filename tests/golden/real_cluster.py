"""The commands on dumps of `make containers`, whose objects real kubelets, controllers and drivers wrote.

The cluster has three nodes of 8 GPUs, and every job but `notebook` needs all of them. Generated names and
times are read from the dumps, so that tests/e2e/containers --capture can renew those.
"""

import json
import os
import subprocess
import unittest
from pathlib import Path

FOLDER = Path(__file__).resolve().parent / "real_cluster"
NODES = ["node-1", "node-2", "node-3"]


class Dump:
    def __init__(self, name):
        self.path = FOLDER / f"{name}.json"
        self.pods = [item for item in json.loads(self.path.read_text())["items"] if item["kind"] == "Pod"]
        self.namespace = self.pods[0]["metadata"]["namespace"]

    def ask(self, *words, code=0):
        """The command's JSON. No field that a real component wrote may cause a warning."""
        scope = [] if words in (("top", "nodes"), ("simulate",)) else ["-n", self.namespace]
        done = subprocess.run([os.environ["MUSTER"], *words, *scope, "-f", self.path, "-o", "json"],
                              capture_output=True, text=True, check=False)
        assert (done.returncode, done.stderr) == (code, ""), (words, done.returncode, done.stderr)
        return json.loads(done.stdout)

    def names(self, job):
        return sorted(f"{self.namespace}/{pod['metadata']['name']}" for pod in self.pods
                      if pod["metadata"]["labels"]["job-name"] == job)

    def groups(self, *keys, code=0):
        return {group["job"]: tuple(group[key] for key in keys) for group in self.ask("status", code=code)["groups"]}

    def use(self, resource):
        usage = {node["name"]: node["resources"][resource] for node in self.ask("top", "nodes")["nodes"]}
        return {name: (one["requested"], one["allocatable"]) for name, one in usage.items()}

    def held(self, resource):
        return [(hold["type"], hold["name"], {node["name"]: node["resources"][resource] for node in hold["nodes"]})
                for hold in self.ask("top", "nodes").get("held", [])]

    def findings(self, level, code=0):
        return [(one["check"], one["job"]) for one in self.ask("doctor", code=code)["findings"]
                if one["level"] == level]

    def simulated(self):
        """The pods that run at the end of a simulation, as sorted pairs of job and node."""
        return sorted((item["metadata"]["labels"]["job-name"], item["spec"]["nodeName"])
                      for item in self.ask("simulate", code=3)["items"]
                      if item["kind"] == "Pod" and item["spec"].get("nodeName"))


def change(answer, kind):
    [found] = [fix["changes"][0] for fix in answer["fixes"] if fix["kind"] == kind]
    return found


class DevicePlugin(unittest.TestCase):
    driver, resource, shortage = "device-plugin", "nvidia.com/gpu", "not enough nvidia.com/gpu"

    def test_a_job_waits_for_the_running_one(self):
        dump = Dump(f"{self.driver}-waiting")
        self.assertEqual(dump.groups("state", "minCount", "running", "pending", "nodes", code=3),
                         {"job/first": ("Running", 3, 3, 0, NODES), "job/second": ("Unschedulable", 3, 0, 3, [])})
        self.assertEqual(dump.use(self.resource), dict.fromkeys(NODES, (8, 8)))
        amounts = {group["job"]: group["resources"][self.resource] for group in dump.ask("top", "groups")["groups"]}
        self.assertEqual({job: (one["bound"], one["requested"]) for job, one in amounts.items()},
                         {"job/first": (24, 24), "job/second": (0, 24)})
        answer = dump.ask("explain", "job/second", code=3)
        self.assertEqual((answer["shortCause"], answer["wouldFit"]), (self.shortage, 0))
        self.assertEqual(change(answer, "waitForJobs")["pods"], dump.names("first"))
        self.assertEqual(change(answer, "addNodes")["count"], 3)
        self.assertEqual(dump.findings("blocker", code=3), [("unschedulable", "job/second")])

    def test_a_finished_job_uses_nothing(self):
        dump = Dump(f"{self.driver}-finished")
        self.assertEqual(len(dump.names("first")), 3)
        self.assertEqual(dump.groups("state", "health", "running"), {"job/second": ("Running", "Running", 3)})
        self.assertEqual(dump.use(self.resource), dict.fromkeys(NODES, (8, 8)))
        self.assertEqual(dump.ask("explain", "job/second")["state"], "scheduled")
        self.assertEqual(dump.findings("blocker") + dump.findings("warning"), [])

    def test_a_preemptor_waits_for_its_victims(self):
        dump = Dump(f"{self.driver}-preempting")
        self.assertEqual(dump.groups("state", "priority", "pending", "terminating", code=3),
                         {"job/high": ("Unschedulable", 1000, 3, 0), "job/low": ("Terminating", 0, 0, 3)})
        self.assertEqual(dump.use(self.resource), dict.fromkeys(NODES, (8, 8)))
        self.assertEqual(dump.held(self.resource), [("nomination", "owner:job-high", dict.fromkeys(NODES, 8))])
        answer = dump.ask("explain", "job/high", code=3)
        self.assertEqual(answer["shortCause"], "waiting for terminating pods")
        self.assertEqual(change(answer, "wait")["pods"], dump.names("low"))
        self.assertEqual(dump.findings("blocker"), [])
        self.assertEqual(dump.simulated(), [("high", node) for node in NODES])


class Dra(DevicePlugin):
    driver, resource, shortage = "dra", "gpu.example.com", "devices unavailable"


class Restart(unittest.TestCase):
    def test_the_nodes_of_failed_ranks_are_empty_but_held(self):
        dump = Dump("device-plugin-restarting")
        self.assertEqual(dump.use("nvidia.com/gpu"), dict.fromkeys(NODES, (0, 8)))
        self.assertEqual(dump.held("nvidia.com/gpu"), [("restart", "owner:job-train", dict.fromkeys(NODES, 8))])
        status = dump.ask("status", code=3)
        self.assertEqual([(one["job"], one["notCreated"]) for one in status["blocked"]], [("job/train", 3)])
        table = subprocess.run([os.environ["MUSTER"], "status", "-f", dump.path], capture_output=True, check=False)
        self.assertEqual(table.stdout.splitlines()[0], b"1 restarting gang without pods")
        self.assertRegex(dump.ask("explain", "job/train", code=3)["cause"], r"pod train-1-\w+ failed .*exit code 137")
        self.assertEqual([one["job"] for one in status["podsWithoutGroup"]["jobs"]], ["job/notebook"])
        answer = dump.ask("explain", "job/notebook", code=3)
        self.assertEqual(answer["cause"], "the free capacity is held for a restarting gang or service")
        self.assertEqual(change(answer, "addNodes")["count"], 1)


if __name__ == "__main__":
    unittest.main()
