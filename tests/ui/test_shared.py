"""`muster ui` for many viewers: what --shared serves, and how explanations share the server."""
import contextlib
import gzip
import http.client
import http.server
import json
import os
import resource
import signal
import subprocess
import tempfile
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlencode, urlsplit

from dumps import MUSTER, bound, crashes, event, node, pod, present, spec, stored, waits
from kept_accounts import config_map
from stand_in import refusal, stand_in

ACCOUNTS = json.loads((Path(__file__).parents[1] / "golden/stored/0.12.0-accounts.json").read_text())["data"]


class Served(unittest.TestCase):
    def setUp(self):
        self.api = self.enterContext(stand_in())
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.pool = self.enterContext(ThreadPoolExecutor(8))

    def store(self, *items):
        with self.api.changed:
            for item in items:
                self.api.change(item)

    def serve(self, *flags, refresh="1s"):
        log = self.enterContext((self.folder / "log").open("w"))
        self.server = self.enterContext(subprocess.Popen([MUSTER, "ui", self.api.flag, "--refresh", refresh, *flags],
                                                         stdout=subprocess.PIPE, stderr=log, text=True))
        self.addCleanup(lambda server: self.assertEqual(server.wait(), 0), self.server)
        self.addCleanup(self.server.terminate)
        self.url = urlsplit(self.server.stdout.readline().strip())
        self.assertTrue(self.url.port, (self.folder / "log").read_text())

    def fetch(self, path, headers=None, **query):
        with contextlib.closing(http.client.HTTPConnection(self.url.netloc)) as connection:
            connection.request("GET", f"/{path}?{urlencode(query)}&{self.url.query}", headers=headers or {})
            response = connection.getresponse()
            return response, response.read()

    def get(self, path, **query):
        while (answer := self.fetch(path, **query))[0].status == 202:
            pass
        self.assertEqual(answer[0].status, 200, answer[1])
        return json.loads(answer[1])

    def until(self, holds):
        deadline = time.monotonic() + 60
        while not (found := holds()):
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.05)
        return found

    def state_with(self, holds):
        return self.until(lambda: holds(state := self.get("state")) and state)

    def await_update(self):
        version = self.get("state")["version"]
        self.state_with(lambda state: state["version"] != version)


def with_secrets():
    """Each word that begins with KEY is in a place that a snapshot redacts."""
    def recent(*about, **more):
        return event(*about, **more) | {"lastTimestamp": present()}

    container = {"image": "r.example/KEYimage:1", "command": ["run", "--token=KEYcommand"],
                 "env": [{"name": "T", "value": "KEYenv"}]}
    template = spec() | {"containers": [spec()["containers"][0] | container]}
    waiting = pod("waiting", gpus=64, status={"conditions": [{
        "type": "PodScheduled", "status": "False", "reason": "Unschedulable",
        "message": 'Get "https://ann:KEYurl@a.example/b?sig=KEYquery": i/o timeout'}]})
    waiting["spec"]["containers"][0] |= container
    waiting["metadata"]["annotations"] = {"a.example/token": "KEYannotation"}
    failed = {"type": "Failed", "status": "True", "reason": "Unheard", "message": "KEYcondition",
              "lastTransitionTime": present()}
    return [node(gpus=16), waiting,
            bound(waits("ErrImagePull", "pull r.example/KEYpull: not found"), "pulls"),
            bound(crashes("KEYoutput"), "crashes"),
            bound(waits("RunContainerError", 'exec: "KEYexec": executable file not found'), "runs"),
            bound(waits("ContainerCreating"), "mounts"),
            recent("Pod/mounts", "FailedMount", "mount failed: s3fs -o KEYmount"),
            recent("Node/n1", "KernelOops", "KEYnode", source="kernel-monitor"),
            stored("batch/v1", "Job", "refused", spec={"template": {"spec": template}}),
            recent("Job/refused", "FailedCreate", 'Error creating: admission webhook "a" denied the request: KEYhook',
                   source="job-controller"),
            stored("batch/v1", "Job", "failed", spec={"template": {"spec": template}}, status={"conditions": [failed]}),
            config_map(ACCOUNTS | {"note": "KEYaccounts"})]


class Shared(Served):
    def everything(self):
        model = self.get("state")["model"]
        subjects = [job["subject"] for job in model["jobs"] if "subject" in job]
        subjects.append({"kind": "Job", "namespace": "lab", "name": "failed"})
        self.assertEqual(len(subjects), 7)
        return json.dumps([self.fetch("")[1].decode(), self.get("state"), self.get("accounts"),
                           *(self.get("explain", **subject) for subject in subjects)])

    def test_it_serves_no_secret_that_the_private_view_shows(self):
        self.store(*with_secrets())
        self.serve()
        private = self.everything()
        for secret in "url", "pull", "output", "exec", "mount", "node", "hook", "condition":
            self.assertIn(f"KEY{secret}", private)
        self.serve("--shared")
        listed = self.everything()
        self.store(*with_secrets())
        self.await_update()
        self.await_update()
        for text in listed, self.everything():
            self.assertNotRegex(text, r"KEY[a-z]|PRIVATE")
            self.assertNotIn(self.api.address, text)
            for kept in "ErrImagePull", "executable file not found", "admission webhook":
                self.assertIn(kept, text)

    def test_its_jobs_are_those_of_a_snapshot(self):
        self.store(*with_secrets())
        self.serve("--shared")
        snapshot = subprocess.check_output([MUSTER, "snapshot", self.api.flag], stderr=subprocess.DEVNULL)
        jobs = json.loads(subprocess.check_output([MUSTER, "jobs", "-A", "-f", "-", "-o", "json"], input=snapshot))
        self.assertEqual(*(sorted((job["job"], job["state"], job.get("cause")) for job in found["items"])
                           for found in (jobs, self.get("state")["model"]["jobList"])))

    def test_the_servers_errors_reach_only_the_log(self):
        failing, answer = ["/jobs"], self.api.answer
        self.api.answer = lambda method, target, body: (
            refusal(500, "conversion webhook: KEYerror") if any(path in target for path in failing)
            else answer(method, target, body))
        self.store(node())
        self.serve("--shared")
        state = self.get("state")
        self.assertIn("cannot be listed", state["model"]["notes"])
        failing.append("/nodes")
        self.api.close_watches()
        lost = self.state_with(lambda state: state["problem"])
        self.assertEqual(lost["problem"], "Lost the connection to the cluster: the log of muster ui says why.")
        self.assertNotIn("KEYerror", json.dumps([state, lost]))
        self.assertRegex((self.folder / "log").read_text(), "jobs cannot be listed.*KEYerror(.|\n)*lost .*KEYerror")

    def test_it_needs_no_token_but_a_local_host_and_takes_no_files_or_extenders(self):
        self.serve("--shared")
        self.assertEqual((self.url.hostname, self.url.path, self.url.query), ("127.0.0.1", "/", ""))
        for host, status in ("localhost:1234", 200), ("[::1]:80", 200), ("view.example", 403), ("", 403):
            for path in "", "state":
                self.assertEqual(self.fetch(path, {"Host": host})[0].status, status, host)
        for flags in ["-f", "-"], ["--extenders", self.api.flag]:
            done = subprocess.run([MUSTER, "ui", "--shared", *flags], input="", capture_output=True, text=True,
                                  check=False)
            self.assertEqual(done.returncode, 2)
            self.assertIn(f"cannot be combined with {flags[0]}", done.stderr)

    def test_a_page_from_before_a_restart_gets_the_new_model(self):
        self.serve("--shared")
        version = self.get("state")["version"]
        self.serve("--shared")
        self.assertIn("model", self.get("state", version=version))

    def test_the_compressed_model_is_the_same(self):
        self.store(*with_secrets())
        self.serve("--shared", refresh="1h")
        response, body = self.fetch("state", {"Accept-Encoding": "gzip, br"})
        self.assertEqual(response.headers["Content-Encoding"], "gzip")
        self.assertEqual(json.loads(gzip.decompress(body))["model"], self.get("state")["model"])

    def test_the_accounts_are_those_of_history_and_no_tenants(self):
        forged = config_map(ACCOUNTS | {"2026-06": '{"forged":{"eve":[3600,1,0,0]}}'})
        forged["metadata"]["namespace"] = "a-tenant"
        self.store(node(), forged)
        self.serve("--shared")
        self.assertIsNone(self.get("accounts"))
        self.store(config_map(ACCOUNTS))
        self.state_with(lambda state: "accounts" in state["model"])
        history = subprocess.check_output([MUSTER, "history", self.api.flag, "-o", "json",
                                           "--by=month", "--by=team", "--by=user"])
        self.assertEqual(self.get("accounts"), json.loads(history))
        self.store(config_map({"accounts.json": "KEYdamage"}))
        model = self.state_with(lambda state: "accounts" not in state["model"])["model"]
        self.assertEqual(model["notes"],
                         "The ConfigMap muster-accounts cannot be read; muster history --by team says why.\n")


class Extender(http.server.BaseHTTPRequestHandler):
    """Refuses every node. For the pods that are held, it first waits until the test releases it."""

    def do_POST(self):
        name = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["Pod"]["metadata"]["name"]
        self.server.calls.append(name)
        if name in self.server.held:
            self.server.released.wait()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"NodeNames":[],"FailedNodes":{"n1":"no licence"}}')

    def log_message(self, *_):
        pass


class Explanations(Served):
    """An extender makes explanations slow. No update is due while it does, or that would wait too."""

    def setUp(self):
        super().setUp()
        self.extender = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Extender))
        self.extender.calls, self.extender.held, self.extender.released = [], set(), threading.Event()
        self.extender.handle_error = lambda *_: None
        threading.Thread(target=self.extender.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.extender.shutdown)
        self.addCleanup(self.extender.released.set)
        self.config = self.folder / "config.json"
        self.config.write_text(json.dumps({
            "apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
            "profiles": [{"schedulerName": "muster"}],
            "extenders": [{"urlPrefix": f"http://127.0.0.1:{self.extender.server_port}", "filterVerb": "filter",
                           "nodeCacheCapable": True, "httpTimeout": "10m"}]}))
        self.store(node(), *(pod(name, schedulerName="muster") for name in "abcde"))

    def hold(self, names):
        self.serve(f"--config={self.config}", "--extenders", refresh="1h")
        self.extender.calls.clear()
        self.extender.held.update(names)

    def ask(self, name, how=None, **more):
        return self.pool.submit(how or self.get, "explain", kind="Pod", namespace="lab", name=name, **more)

    def processes(self):
        return Path(f"/proc/{self.server.pid}/task/{self.server.pid}/children").read_text().split()

    def test_a_slow_one_holds_up_neither_polls_nor_others_and_is_computed_once(self):
        self.hold("a")
        slow = [self.ask("a", viewer=viewer) for viewer in "12"]
        self.until(lambda: self.extender.calls)
        self.assertIn("model", self.get("state"))
        self.assertIn("no licence", self.ask("b").result()["text"])
        self.assertEqual((self.extender.calls.count("a"), any(each.done() for each in slow)), (1, False))
        self.extender.released.set()
        self.assertEqual(slow[0].result(), slow[1].result())

    def test_three_run_at_once_with_limits_and_the_others_take_turns(self):
        self.hold("abcde")
        asked = [self.ask(name, self.fetch) for name in "abcde"]
        self.assertEqual(sorted((each.result()[0].status, each.result()[1].decode()) for each in asked),
                         [(202, "This explanation is slow, and still being worked out.\n")] * 3
                         + [(202, "This explanation is slow, and waits for others.\n")] * 2)
        asked = [self.ask(name) for name in "abcde"]
        self.assertEqual(len(self.processes()), 3)
        with self.subTest("each has a limit on its memory"):
            if os.environ.get("MST_EMULATOR"):
                self.skipTest("qemu-user accepts RLIMIT_AS, but does not set it")
            for pid in self.processes():
                self.assertNotEqual(resource.prlimit(int(pid), resource.RLIMIT_AS)[0], resource.RLIM_INFINITY)
        self.extender.released.set()
        self.assertEqual([each.result()["data"]["name"] for each in asked], list("abcde"))

    def test_in_a_crowd_the_first_answer_is_brief_and_its_renewal_is_whole(self):
        self.hold("abc")
        asked = []
        for name in "abc":
            asked.append(self.ask(name))
            self.until(lambda name=name: name in self.extender.calls)
        for name in "de":  # A viewer's second request ends its first, which shows that the question is queued.
            both = [self.ask(name, self.fetch, viewer=name) for _ in range(2)]
            self.until(lambda both=both: any(each.done() for each in both))
            asked.append(self.ask(name))
        self.extender.released.set()
        [brief] = [each.result()["data"]["name"] for each in asked if each.result().get("brief")]
        self.assertIn(brief, "de")
        self.assertTrue(self.ask(brief).result()["brief"])
        self.assertNotIn("brief", self.ask(brief, renews="true").result())

    def test_a_viewer_who_moves_on_frees_the_process(self):
        self.hold("abcd")
        for name in "abcd":
            self.ask(name, self.fetch, viewer="1")
            self.until(lambda name=name: name in self.extender.calls)
        self.until(lambda: len(self.processes()) == 1)
        self.extender.released.set()

    def test_renewals_leave_a_process_to_others(self):
        self.hold("abcd")
        for name in "abcd":
            self.ask(name, renews="true")
        self.until(lambda: len(self.extender.calls) == 2)
        self.assertIn("no licence", self.ask("e").result()["text"])
        self.assertEqual(len(set(self.extender.calls)), 3)
        self.extender.released.set()
        self.pool.shutdown()

    def test_one_that_dies_fails_alone_and_is_not_repeated(self):
        self.hold("a")
        asked = self.ask("a", self.fetch)
        self.until(lambda: self.extender.calls)
        os.kill(int(self.processes()[0]), signal.SIGKILL)
        self.assertEqual([each.result()[0].status for each in (asked, self.ask("a", self.fetch))], [500, 500])
        self.assertEqual(self.extender.calls, ["a"])
        self.assertIn("no licence", self.ask("b").result()["text"])

    def test_an_answer_stays_until_its_job_or_the_nodes_change(self):
        self.store(pod("large", gpus=8, schedulerName="muster"))
        self.serve()
        first = self.ask("large").result()
        self.api.change(pod("a"), "DELETED")
        self.state_with(lambda state: len(state["model"]["jobs"]) == 5)
        self.assertEqual(self.ask("large").result(), first)
        self.store(node("n2", gpus=8))
        self.state_with(lambda state: len(state["model"]["nodes"]) == 2)
        self.assertNotEqual(self.ask("large").result()["cause"], first["cause"])


unittest.main()
