"""`muster ui` against a mock API server: it watches, and lists only when it has to."""
import contextlib
import json
import os
import subprocess
import threading
import time
import unittest
import urllib.request
from urllib.parse import urlencode

from stand_in import PATH, refusal, stand_in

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
        self.stack = contextlib.ExitStack()
        self.addCleanup(self.stack.close)
        self.api = self.stack.enter_context(stand_in(odd="/paged"))
        for name in "abc":
            self.api.change(node(name))

    def serve(self):
        server = self.stack.enter_context(subprocess.Popen(
            [os.environ["MUSTER"], "ui", self.api.flag, "--refresh", "1s"], stdout=subprocess.PIPE, text=True))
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
        """The resources that exist, once for each time that they were listed."""
        paths = [PATH.search(request.partition("?")[0]) for request in self.api.requests
                 if "watch=" not in request and "continue=" not in request]
        return sorted(path[3] for path in paths if path and (path[1] == "v1" or path[3] in self.api.served()[path[1]]))

    def intercept(self, word, action):
        """The action precedes each request that has the word, and may return its answer."""
        answer = self.api.answer
        self.api.answer = lambda method, target, body: (word in target and action()) or answer(method, target, body)

    def test_changes_arrive_without_a_list_and_an_expired_watch_lists_one_kind(self):
        self.serve()
        first = self.lists()
        self.assertEqual((first.count("nodes"), first.count("events")), (1, 1))
        with self.api.changed:
            self.api.change(node("b"), "DELETED")
            self.api.change(node("aa"))
            self.api.change(node("c", unschedulable=True))
            self.api.change(pod("waits"))
        self.until(lambda state: nodes_of(state) == ["a", "aa", "c!"] and state["model"]["status"]["pending"] == 1)
        self.assertEqual(self.lists(), first)

        with self.api.changed:
            self.api.change(node("a"), "DELETED")
            self.api.change(node("d"))
            self.api.compact("nodes")
        self.until(lambda state: nodes_of(state) == ["aa", "c!", "d"])
        self.api.close_watches()
        self.api.change(node("e"))
        state = self.until(lambda state: "e" in nodes_of(state))
        self.assertEqual(self.lists(), sorted([*first, "nodes"]))
        self.assertEqual((state["problem"], state["model"]["notes"]), ("", ""))

    def test_stored_pods_are_shown_as_they_are(self):
        refused = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "no licence"}
        for i in range(5):
            self.api.change({**pod(f"web-{i}", "8", schedulerName="other"), "status": {"conditions": [refused]}})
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
        thawed = threading.Event()
        self.addCleanup(thawed.set)
        self.intercept("/version", lambda: thawed.wait() and None)
        frozen = self.until(lambda state: state["listing"] > 1000)
        later = self.until(lambda state: state["listing"] > 3000)
        self.assertEqual(later["version"], frozen["version"])
        self.assertGreaterEqual(later["age"], later["listing"])
        thawed.set()
        self.until(lambda state: state["version"] != frozen["version"])

    def test_late_data_is_stale_and_slow_probes_lengthen_no_pause(self):
        self.serve()
        probes = threading.Semaphore(0)
        self.addCleanup(probes.release, 1000)
        self.intercept("/version", lambda: probes.acquire() and None)
        self.assertFalse(self.get("state?version=")["stale"])
        for _ in range(2):
            frozen = self.until(lambda state: state["listing"] > 7000)
            probes.release()
            self.until(lambda state, frozen=frozen: state["version"] != frozen["version"])
        self.assertFalse(self.until(lambda state: state["listing"])["stale"])
        self.assertGreater(self.until(lambda state: state["stale"])["age"], 31000)

    def test_an_api_that_is_installed_later_is_found(self):
        absent = [{"apiVersion": "scheduling.k8s.io/v1beta1", "kind": "PodGroup",
                   "metadata": {"name": "late", "namespace": "default"},
                   "spec": {"schedulingPolicy": {"gang": {"minCount": 2}}}}]

        def install():
            self.api.change(absent.pop())
            return refusal(404)

        self.intercept("scheduling.k8s.io/v1beta1/podgroups", lambda: absent and install())
        self.serve()
        self.until(lambda state: [group["name"] for group in state["model"]["status"]["groups"]] == ["late"])

    def test_the_note_on_a_failing_api_ends_when_that_api_is_removed(self):
        failures = [refusal(503, "unavailable")] * 4
        self.intercept("/podgangs", lambda: failures and failures.pop())
        self.serve()
        self.until(lambda state: self.lists().count("nodes") == 2 and not state["model"]["notes"])

    def test_without_the_right_to_watch_it_lists_and_says_so(self):
        self.api.refusals["WATCH"] = 403
        self.serve()
        self.api.change(node("d"))
        state = self.until(lambda state: "d" in nodes_of(state))
        self.assertIn("cannot be watched (403 Forbidden)", state["model"]["notes"])
        self.assertEqual(state["problem"], "")

    def test_a_throttled_watch_is_reported_and_resumes_without_a_list(self):
        self.api.refusals["WATCH"] = 429
        self.serve()
        first = self.lists()
        self.api.change(node("d"))
        state = self.until(lambda state: state["problem"])
        self.assertIn("429 Too Many Requests", state["problem"])
        self.api.refusals.clear()
        self.until(lambda state: "d" in nodes_of(state) and not state["problem"])
        self.assertEqual(self.lists(), first)

    def test_a_failing_server_is_reported_and_the_last_state_stays(self):
        self.serve()
        self.api.refusals["/api"] = 401
        self.api.close_watches()
        state = self.until(lambda state: state["problem"])
        self.assertIn("401 Unauthorized", state["problem"])
        self.assertEqual(nodes_of(state), ["a", "b", "c"])
        self.api.change(node("d"))
        self.api.refusals.clear()
        self.assertEqual(self.until(lambda state: "d" in nodes_of(state))["problem"], "")


unittest.main()
