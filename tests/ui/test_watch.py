"""`muster ui` against a mock API server: it watches, and lists only when it has to."""
import contextlib
import json
import os
import subprocess
import tempfile
import time
import unittest
import urllib.request
from urllib.parse import urlencode

from mock_api import MockApi

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def node(name, **spec):
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}, "spec": spec,
            "status": {"allocatable": {"cpu": "8", "memory": "8Gi", "pods": "10"}}}


def pod(name, cpu="1", **spec):
    container = {"name": "main", "image": "app", "resources": {"requests": {"cpu": cpu}}}
    return {"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [container], **spec},
            "metadata": {"name": name, "namespace": "default", "creationTimestamp": "2026-01-01T00:00:00Z"}}


def nodes_of(state):
    return [each["name"] + "!" * each["cordoned"] for each in state["model"]["nodes"]]


class WatchTest(unittest.TestCase):
    def setUp(self):
        self.api = MockApi()
        self.addCleanup(self.api.stop)
        for name in "abc":
            self.api.put(node(name))

    def serve(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        kubeconfig = stack.enter_context(tempfile.NamedTemporaryFile("w"))
        print(self.api.kubeconfig(), file=kubeconfig, flush=True)
        server = stack.enter_context(subprocess.Popen(
            [os.environ["MUSTER"], "ui", "--kubeconfig", kubeconfig.name, "--refresh", "1s"],
            stdout=subprocess.PIPE, text=True))
        self.addCleanup(lambda: self.assertEqual(server.wait(), 0))
        self.addCleanup(server.terminate)
        self.base, self.token = server.stdout.readline().strip().split("?")

    def get(self, path):
        with OPENER.open(f"{self.base}{path}&{self.token}") as response:
            return json.load(response)

    def until(self, holds):
        deadline = time.monotonic() + 60
        while not holds(state := self.get("state?version=")):
            self.assertLess(time.monotonic(), deadline, state)
            time.sleep(0.1)
        return state

    def lists(self):
        with self.api.changed:
            return sorted(plural for verb, plural in self.api.requests if verb == "list")

    def test_changes_arrive_without_a_list_and_an_expired_watch_lists_one_kind(self):
        self.serve()
        first = self.lists()
        self.assertEqual((first.count("nodes"), first.count("events")), (1, 1))
        with self.api.changed:
            self.api.put(node("b"), "DELETED")
            self.api.put(node("aa"))
            self.api.put(node("c", unschedulable=True))
            self.api.put(pod("waits"))
        self.until(lambda state: nodes_of(state) == ["a", "aa", "c!"] and state["model"]["status"]["pending"] == 1)
        self.assertEqual(self.lists(), first)

        with self.api.changed:
            self.api.put(node("a"), "DELETED")
            self.api.put(node("d"))
            self.api.compact("nodes")
        self.until(lambda state: nodes_of(state) == ["aa", "c!", "d"])
        self.api.close_watches()
        self.api.put(node("e"))
        state = self.until(lambda state: "e" in nodes_of(state))
        self.assertEqual(self.lists(), sorted([*first, "nodes"]))
        self.assertEqual((state["problem"], state["model"]["notes"]), ("", ""))

    def test_stored_pods_are_shown_as_they_are(self):
        refusal = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "no licence"}
        for i in range(5):
            self.api.put({**pod(f"web-{i}", "8", schedulerName="other"), "status": {"conditions": [refusal]}})
        self.serve()
        model = self.get("state?version=")["model"]
        cpu = next(r for r in model["resources"] if r["name"] == "cpu")
        self.assertEqual((model["mode"], model["status"]["pending"], cpu["total"]), ("cluster", 5, [[0, 0, 24000]]))
        self.assertEqual([(team["used"]["cpu"], team["pending"]["cpu"]) for team in model["namespaces"]], [(0, 40000)])
        causes = [self.get(f"explain?{urlencode(job['subject'])}")["cause"] for job in model["jobs"]]
        self.assertEqual([cause["reported"] for cause in causes], ["other reports: no licence"] * 5)
        self.assertEqual(causes[0]["text"], "pending: it fits, but its scheduler other has refused it: no licence")
        self.assertEqual(model["jobs"][0]["sentence"], causes[0]["text"])
        self.assertIn("cpu", causes[4]["text"])

    def test_the_data_of_a_frozen_server_ages(self):
        self.serve()
        self.api.thawed.clear()
        self.addCleanup(self.api.thawed.set)
        frozen = self.until(lambda state: state["listing"] > 1000)
        later = self.until(lambda state: state["listing"] > 3000)
        self.assertEqual(later["version"], frozen["version"])
        self.assertGreaterEqual(later["age"], later["listing"])
        self.api.thawed.set()
        self.until(lambda state: state["version"] != frozen["version"])

    def test_an_api_that_is_installed_later_is_found(self):
        self.api.installing["scheduling.k8s.io/v1beta1/podgroups"] = [{
            "apiVersion": "scheduling.k8s.io/v1beta1", "kind": "PodGroup",
            "metadata": {"name": "late", "namespace": "default"},
            "spec": {"schedulingPolicy": {"gang": {"minCount": 2}}}}]
        self.serve()
        self.until(lambda state: [group["name"] for group in state["model"]["status"]["groups"]] == ["late"])

    def test_the_note_on_a_failing_api_ends_when_that_api_is_removed(self):
        self.api.failures["podgangs"] = [503] * 4
        self.serve()
        self.until(lambda state: self.lists().count("nodes") == 2 and not state["model"]["notes"])

    def test_without_the_right_to_watch_it_lists_and_says_so(self):
        self.api.refusals["watch"] = 403
        self.serve()
        self.api.put(node("d"))
        state = self.until(lambda state: "d" in nodes_of(state))
        self.assertIn("cannot be watched (403 Forbidden)", state["model"]["notes"])
        self.assertEqual(state["problem"], "")

    def test_a_throttled_watch_is_reported_and_resumes_without_a_list(self):
        self.api.refusals["watch"] = 429
        self.serve()
        first = self.lists()
        self.api.put(node("d"))
        state = self.until(lambda state: state["problem"])
        self.assertIn("429 Too Many Requests", state["problem"])
        self.api.refusals.clear()
        self.until(lambda state: "d" in nodes_of(state) and not state["problem"])
        self.assertEqual(self.lists(), first)

    def test_a_failing_server_is_reported_and_the_last_state_stays(self):
        self.serve()
        self.api.refusals.update(watch=401, list=401)
        self.api.close_watches()
        state = self.until(lambda state: state["problem"])
        self.assertIn("401 Unauthorized", state["problem"])
        self.assertEqual(nodes_of(state), ["a", "b", "c"])
        self.api.put(node("d"))
        self.api.refusals.clear()
        self.assertEqual(self.until(lambda state: "d" in nodes_of(state))["problem"], "")


unittest.main()
