"""The model in HTML reports and from `muster ui`, compared with the other commands."""
import json
import os
import re
import subprocess
import unittest
import urllib.request
from pathlib import Path

MUSTER = os.environ["MUSTER"]
EXAMPLES = Path(__file__).resolve().parents[2] / "examples"


def muster(*args, text=None):
    done = subprocess.run([MUSTER, *args], input=text, capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done.stderr
    return done.stdout


def model_of(*args, text=None):
    page = muster("simulate", "-o", "html", *args, text=text)
    return json.loads(re.search(r'id="model">([^<]*)</script>', page)[1])


class ModelTest(unittest.TestCase):
    def test_history_ends_with_the_pods_that_simulate_lists(self):
        for example in sorted(path for path in EXAMPLES.iterdir() if path.is_dir()):
            with self.subTest(example.name):
                queues = example / "queues.yaml"  # no manifest
                files = [example / "jobs.yaml", "--queues", queues] if queues.exists() else [example]
                args = ["-f", *files, "--nodes", "8:name=extra,cpu=1,nvidia.com/gpu=8"]
                items = json.loads(muster("simulate", "-o", "json", *args))["items"]
                placed = [item["spec"].get("nodeName") for item in items if item["kind"] == "Pod"
                          and item["status"]["phase"] not in ("Succeeded", "Failed")]
                model = model_of(*args)
                pods = next(r for r in model["resources"] if r["name"] == "pods")
                self.assertEqual([series[-1][1] for series in pods["byNode"]],
                                 [placed.count(node["name"]) for node in model["nodes"]])

    def test_a_deleted_node_keeps_its_history(self):
        def node(name, cpu, event):
            return json.dumps({
                "apiVersion": "v1", "kind": "Node",
                "metadata": {"name": name, "annotations": {f"simulate.muster/{event}-at": "1m"}},
                "status": {"allocatable": {"cpu": cpu, "memory": "1Gi", "pods": "10"}}})
        model = model_of("-f", "-", text=node("a", "1", "delete") + node("b", "2", "arrive"))
        cpu = next(r for r in model["resources"] if r["name"] == "cpu")
        self.assertEqual(cpu["byNode"], [[[0, 0, 1000], [60000, 0, 0]], [[60000, 0, 2000]]])

    def test_a_pod_without_a_group_waits_from_its_arrival(self):
        container = {"name": "main", "image": "app", "resources": {"requests": {"cpu": "2"}}}
        def pod(name, arrival):
            return json.dumps({"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [container]},
                               "metadata": {"name": name, "annotations": {"simulate.muster/arrive-at": arrival}}})
        model = model_of("-f", "-", "--nodes", "1:cpu=1", text=pod("a", "1m") + pod("b", "3m"))
        self.assertEqual({job["job"]: job["waited"] for job in model["jobs"]},
                         {"pod/a": model["end"] - 60000, "pod/b": model["end"] - 180000})

    def test_every_reason_of_eviction_counts(self):
        moves = ["--nodes", "2:nvidia.com/gpu=8", "--until", "25m",
                 "--config", EXAMPLES / "consolidation/scheduler.yaml"]
        for args in [EXAMPLES / "broken-gang"], [EXAMPLES / "consolidation/jobs.yaml", *moves]:
            self.assertEqual(model_of("-f", *args)["evictedPods"], 1)
            self.assertIn(", evicted pods: 1\n", muster("simulate", "-f", *args))

    def test_claimed_gpus_add_up_alike(self):
        for name, running, waiting in ("dra-gpu-nic", [1, 1, 1], 1), ("dra-mig", [0.25, 0.5], 1):
            with self.subTest(name):
                dump = muster("simulate", "-f", EXAMPLES / name, "-o", "json")

                def ask(*words, dump=dump):
                    return json.loads(muster(*words, "-f", "-", "-o", "json", text=dump))
                self.assertEqual([job["gpus"] for job in ask("jobs")["items"]], [*running, waiting])
                self.assertEqual([job["gpus"] for job in ask("history")["jobs"]], running)
                self.assertEqual(ask("top", "users")["users"][0]["gpusInUse"], sum(running))
                model = model_of("-f", EXAMPLES / name)
                self.assertEqual((model["gpusInUse"], model["namespaces"][0]["used"]["GPUs"]), (sum(running),) * 2)
                log = subprocess.run([MUSTER, "simulate", "-f", EXAMPLES / name, "-v", "2"], capture_output=True,
                                     text=True, check=False).stderr
                self.assertEqual([float(gpus) for gpus in re.findall(r'"Job started".* gpus=(\S+)', log)], running)

    def test_jobs_counts_later_arrivals(self):
        done = subprocess.run([MUSTER, "jobs", "-f", EXAMPLES / "shared-cluster", "--nodes", "1:cpu=1"],
                              capture_output=True, text=True, check=True)
        self.assertIn("7 more jobs arrive later", done.stderr)

    def test_the_first_jobs_of_each_line_get_their_causes(self):
        def pod(namespace, i):
            container = {"name": "main", "image": "app", "resources": {"requests": {"cpu": "2"}}}
            return {"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [container]},
                    "metadata": {"name": f"p{i:04}", "namespace": namespace}}
        teams = [{"name": name, "namespaces": [name]} for name in "az"]
        queues = {"apiVersion": "v1", "kind": "ConfigMap", "data": {"queues.yaml": json.dumps(teams)},
                  "metadata": {"name": "muster-queues", "namespace": "kube-system"}}
        objects = [queues, *(pod("a", i) for i in range(1010)), pod("z", 0), pod("z", 1)]
        items = model_of("-f", "-", "--nodes", "1:cpu=1", text="\n".join(map(json.dumps, objects)))["jobList"]["items"]
        omitted = [(job["namespace"], job["position"]) for job in items if job["cause"] == "many jobs start earlier"]
        self.assertEqual(omitted, [("a", place) for place in range(999, 1011)])

    def test_the_server_agrees_with_explain(self):
        args = ["-f", EXAMPLES / "rack-gang"]
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with subprocess.Popen([MUSTER, "ui", *args], stdout=subprocess.PIPE, text=True) as server:
            try:
                base, token = server.stdout.readline().strip().split("?")

                def get(path):
                    with opener.open(f"{base}{path}&{token}") as response:
                        return json.load(response)
                state = get("state?version=")
                self.assertEqual(state["model"]["status"]["pending"], 5)
                self.assertNotIn("model", get(f"state?version={state['version']}"))
                findings = muster("explain", *args, "pg/train", "-o", "wide").partition("  state    ")[0]
                self.assertEqual(get("explain?kind=PodGroup&namespace=default&name=train")["text"], findings)
            finally:
                server.terminate()
        self.assertEqual(server.returncode, 0)


unittest.main()
