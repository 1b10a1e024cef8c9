"""Lists print as they go, say what they omit, and omit nothing of a job that is selected."""
import json
import os
import socket
import subprocess
import tempfile
import unittest
import urllib.request
from pathlib import Path

from stored_jobs import HOUR, Cluster, job, nodes

MUSTER = os.environ["MUSTER"]
NOWHERE = {"pool": "none"}


def node(name):
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name},
            "status": {"allocatable": {"cpu": "1", "pods": "9"}}}


def pod(name, millicores, **spec):
    container = {"name": "c", "image": "i", "resources": {"requests": {"cpu": f"{millicores}m"}}}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": {"containers": [container], **spec}}


class LongListTest(unittest.TestCase):
    def cluster(self, nodes, pods, *more):
        """No two pods are equal. Each is larger than a node and selects none, so its remedies take many trials."""
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.file = Path(directory.name, "in.json")
        pending = [pod(f"p{i}", 2000 + i, nodeSelector=NOWHERE) for i in range(pods)]
        objects = [*(node(f"n{i}") for i in range(nodes)), *pending, *more]
        self.file.write_text("\n".join(map(json.dumps, objects)))

    def muster(self, *args):
        done = subprocess.run([MUSTER, *args, "-f", self.file], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 3, done.stderr)
        return done.stdout

    def entries(self, *args):
        return [json.loads(line) for line in self.muster("explain", "-o", "json", *args).splitlines()]

    def findings(self, *args):
        return json.loads(self.muster("doctor", "-o", "json", *args))["findings"]

    def test_explain_omits_only_searches(self):
        self.cluster(2, 1100, pod("gated", 1, schedulingGates=[{"name": "example.com/gate"}]))
        listed, full = self.entries("-A"), self.entries("-A", "--all-remedies")
        first = next(i for i, entry in enumerate(listed) if "fixesOmitted" in entry)
        self.assertGreater(first, 100)
        self.assertTrue(all(entry["fixes"] and "fixesOmitted" not in entry for entry in full))
        brief = [entry | {"fixes": [], "fixesOmitted": True} for entry in full[first:-1]]
        self.assertTrue(listed == [*full[:first], *brief, full[-1]])
        self.assertEqual(self.entries("pod/default/p1099"), [full[1099]])
        text = self.muster("explain", "-A")
        self.assertIn("  omitted  the search for remedies; run muster explain pod/default/p1099\n", text)
        self.assertIn(f"omitted for {len(brief)} of 1101 entries", text)

    def test_a_named_job_has_no_limit(self):
        template = {"metadata": {"labels": {"app": "w"}}, "spec": pod("", 2000, nodeSelector=NOWHERE)["spec"]}
        self.cluster(2, 0, {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "wide"},
                            "spec": {"replicas": 1100, "selector": {"matchLabels": {"app": "w"}},
                                     "template": template}})
        self.assertIn("fixesOmitted", self.entries("-A")[-1])
        self.assertEqual(sum(bool(entry["fixes"]) for entry in self.entries("deployment/wide")), 1100)
        for args, count in ("-A", 200), ("deployment/wide", 1100), ("--all-remedies", 1100):
            self.assertEqual(sum(f["level"] == "blocker" for f in self.findings(args)), count)

    def test_doctor_keeps_its_verdicts(self):
        self.cluster(9000, 199, pod("gated", 5000, schedulingGates=[{"name": "example.com/gate"}]))
        *blockers, note = self.findings("-A")
        self.assertEqual([f["level"] for f in blockers], ["blocker"] * 200)
        self.assertEqual((note["level"], note["check"]), ("unchecked", "remedies"))
        self.assertIn(f"for {sum('run muster explain' in f['remedy'] for f in blockers)} of", note["message"])
        alone = self.findings("gated")[0]
        self.assertNotIn("muster explain", alone["remedy"])
        self.assertEqual(blockers[-1], alone | {"remedy": "run muster explain pod/default/gated"})

    def test_each_entry_is_a_write_of_its_own(self):
        self.cluster(1, 3)
        for command in "explain", "doctor":
            ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
            with ours, theirs:
                subprocess.run([MUSTER, command, "-f", self.file], stdout=theirs, check=False)
                theirs.close()
                self.assertEqual([ours.recv(65536).count(b"Pod default/p") for _ in range(4)], [1, 1, 1, 0])

    def test_a_failed_write_is_reported_once(self):
        self.cluster(1, 3)
        for command in "explain", "doctor":
            with Path("/dev/full").open("w") as full:
                done = subprocess.run([MUSTER, command, "-f", self.file], stdout=full, stderr=subprocess.PIPE,
                                      check=False)
            self.assertEqual((done.returncode, done.stderr), (1, b"muster: standard output cannot be written\n"))

    def test_ui_omits_late_causes_and_explains_a_selected_job(self):
        self.cluster(2, 1100)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with subprocess.Popen([MUSTER, "ui", "-f", self.file], stdout=subprocess.PIPE, text=True) as server:
            try:
                base, token = server.stdout.readline().strip().split("?")
                model = json.load(opener.open(f"{base}state?{token}"))["model"]
                answer = json.load(opener.open(f"{base}explain?{token}&kind=Pod&namespace=default&name=p1099"))
            finally:
                server.terminate()
        self.assertEqual(["sentence" in job for job in model["jobs"]], [True] * 1000 + [False] * 100)
        self.assertEqual(answer["data"]["fixes"], self.entries("pod/p1099")[0]["fixes"])


class ForecastsForRemedies(unittest.TestCase):
    REMEDY = "uncordon n2; it then starts in about 2h"
    NOTE = "this list lacks most remedies that need a forecast"

    def cluster(self, others, size=2, **spec):
        """The gang would start sooner on a cordoned node. The others wait in another namespace, two pods each."""
        machines = nodes(3)
        machines[2]["spec"] = {"unschedulable": True,
                               "taints": [{"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"}]}
        waiting = [job(f"b/j{i}", 60, size=2, total=2, gpus=9) for i in range(others)]
        for item in (item for items in waiting for item in items if item["kind"] in ("Pod", "Job")):
            item["spec"].get("template", item)["spec"].update(spec)
        running = [job("a/old", HOUR, on=[0], deadline=3 * HOUR)]
        if size == 2:
            running.append(job("a/long", HOUR, on=[1], deadline=30 * HOUR))
        return Cluster(machines, *running, job("a/big", HOUR, size=size), *waiting)

    def test_only_a_list_of_over_twenty_jobs_gets_none(self):
        short, long = self.cluster(19), self.cluster(20)
        self.assertIn(self.REMEDY, short.run("explain", "-A", "-o", "json"))
        self.assertNotIn("it then starts", long.run("explain", "-A", "-o", "json"))
        for words in ["job/big", "-n", "a"], ["-n", "a"], ["-A", "--all-remedies"]:
            self.assertIn(self.REMEDY, long.run("explain", *words, "-o", "json"), words)
        for command in "explain", "doctor":
            self.assertIn(self.NOTE, " ".join(long.run(command, "-A", "-o", "wide").split()), command)
            self.assertNotIn(self.NOTE, " ".join(short.run(command, "-A", "-o", "wide").split()), command)

    def test_a_job_that_cannot_start_without_the_cordoned_node_keeps_its_remedy(self):
        for command in "explain", "doctor":
            self.assertIn(self.REMEDY, self.cluster(20, size=3).run(command, "-A", "-o", "json"), command)

    def test_gated_jobs_make_no_list_long(self):
        gated = self.cluster(20, schedulingGates=[{"name": "kueue.x-k8s.io/admission"}])
        self.assertIn(self.REMEDY, gated.run("explain", "-A", "-o", "json"))


if __name__ == "__main__":
    unittest.main()
