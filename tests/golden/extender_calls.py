"""Only the scheduler binds through an extender, and the commands call one only with --extenders."""

import contextlib
import json
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path

from builders import MUSTER, make
from dumps import cluster, dump, node, pod, running
from stand_in import Handler, stand_in
from timeline import Case, main

DATA = Path(__file__).resolve().parent / "extender"
WARNING = "this answer ignores the scheduler's extenders"
NODES = [node("n1"), node("n2")]
PATIENCE_S = 60


class Extender:
    def __init__(self, output) -> None:
        self.output = output
        self.url = f"http://127.0.0.1:{output.readline().strip()}"

    def configure(self, how: str, **fields: object) -> None:
        Path("config").write_text(json.dumps({
            "apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
            "profiles": [{"schedulerName": "default-scheduler"}, {"schedulerName": "muster"}],
            "extenders": [{"urlPrefix": f"{self.url}/{how}", "nodeCacheCapable": True} | fields]}))

    def calls(self) -> list[str]:
        """Returns the calls since the last question, which a call of its own ends."""
        body = json.dumps({"PodName": "end", "Node": "end"}).encode()
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{self.url}/end/bind", body).close()
        return [line.strip() for line in iter(self.output.readline, "/end/bind end end\n")]

    def verbs(self) -> set[str]:
        return {call.split()[0].rpartition("/")[2] for call in self.calls()}


class ExtenderCase(Case):
    def setUp(self) -> None:
        self.extender = Extender(self.enterContext(running(sys.executable, DATA / "extender.py")))
        self.extender.configure("even", filterVerb="filter", bindVerb="bind")


def run(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([MUSTER, *words], capture_output=True, text=True, check=False)


class Commands(ExtenderCase):
    def setUp(self) -> None:
        super().setUp()
        Path("dump").write_text(dump([*NODES, pod(), pod("q", gpus=4), pod("r", gpus=4)]))

    def test_no_call_without_the_flag(self) -> None:
        Path("jobs.csv").write_text("name,submit,duration,gpus\na,0,60,1\n")
        replay = ["simulate", "--trace", "jobs.csv", "--compare", "smallJobsFirst=1h"]
        for words in (["jobs", "-A"], ["explain", "-A"], ["doctor", "-A"], ["forecast", "-A"], ["simulate"], replay,
                      ["explain", "-A", "--queues", "Volcano"]):
            with self.subTest(words):
                done = run(*words, "-f", "dump", "--config", "config")
                self.assertIn(done.returncode, (0, 3), done.stderr)
                self.assertEqual((self.extender.calls(), done.stderr.count(WARNING)), ([], 1), done.stderr)

    def test_the_flag_sends_no_bind_call(self) -> None:
        with cluster([*NODES, pod()]) as live:
            for words in (["jobs", "-A"], ["explain", "-A"], ["doctor", "-A"], ["simulate"]):
                for source in ["-f", "dump"], [live], ["-f", str(DATA / "world.yaml")]:
                    with self.subTest(words=words, source=source):
                        done = run(*words, *source, "--config", "config", "--extenders")
                        self.assertEqual((self.extender.verbs(), WARNING in done.stderr), ({"filter"}, False))

    def test_no_warning_where_no_extender_could_change_the_answer(self) -> None:
        for words in ["status", "-A", "-o", "wide"], ["top"]:
            self.assertNotIn(WARNING, run(*words, "-f", "dump", "--config", "config").stderr)
        self.extender.configure("all", bindVerb="bind")
        self.assertNotIn(WARNING, run("simulate", "-f", "dump", "--config", "config").stderr)
        self.assertEqual(self.extender.calls(), [])

    def test_the_installed_extenders_are_named(self) -> None:
        for config, warns in ({"extenders": 1}, True), ({"podMaxBackoffSeconds": 20}, False):
            data = {"schedulerNames": "muster", "schedulerConfig": json.dumps(config)}
            installed = make("ConfigMap", "kube-system/muster-installation", data=data)
            Path("dump").write_text(dump([*NODES, pod(), installed]))
            self.assertEqual("add --config FILE --extenders" in run("explain", "-A", "-f", "dump").stderr, warns)

    def test_flags_that_contradict_each_other(self) -> None:
        done = run("simulate", "--extenders", "--replay", "absent")
        self.assertEqual((done.returncode, "flag --extenders: " in done.stderr), (2, True), done.stderr)

    def test_a_recording_without_calls_replays(self) -> None:
        """No node has the resource that the extender manages, so `p` starts only if the filters ignore it."""
        wanting = pod()
        wanting["spec"]["containers"][0]["resources"]["limits"]["a.b/c"] = "1"
        Path("dump").write_text(dump([*NODES, wanting]))
        managed = [{"name": "a.b/c", "ignoredByScheduler": True}]
        for profile in "muster", "upstream":
            for source, fields in ("dump", {"managedResources": managed}), (DATA / "full.yaml", {}):
                with self.subTest(profile=profile, source=source):
                    self.extender.configure("none", filterVerb="filter", bindVerb="bind", **fields)
                    done = run("simulate", "-f", str(source), "--config", "config", "--record", "run", "--profile",
                               profile, "--feature-gates", "GenericWorkload=true")
                    self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
                    self.assertIn("same effects", run("simulate", "--replay", "run").stdout)
        self.assertEqual(self.extender.calls(), [])


class Writes(Handler):
    def do_POST(self) -> None:
        """Accepts Events and bindings, and notes them in the scheduler's log."""
        body = self.rfile.read(int(self.headers["Content-Length"]))
        with Path("log").open("ab") as log:
            log.write(b"POST %s %s\n" % (self.path.encode(), body))
        self.send_response(201)
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"{}")


class Scheduler(ExtenderCase):
    @contextlib.contextmanager
    def scheduler(self, *flags: str) -> Iterator[Callable[[str], None]]:
        """Yields a function that waits for a text in the log."""
        def wait_for(text: str) -> None:
            end = time.monotonic() + PATIENCE_S
            while text not in Path("log").read_text():
                self.assertLess(time.monotonic(), end, Path("log").read_text())
                time.sleep(0.02)

        Path("log").write_text("")
        with stand_in(items=[*NODES, pod()]) as server, Path("log").open("a") as log:
            server.RequestHandlerClass = Writes
            connection = {"clientConnection": {"kubeconfig": server.flag.partition("=")[2]}}
            Path("live").write_text(json.dumps(json.loads(Path("config").read_text()) | connection))
            command = [MUSTER, "scheduler", "--config", "live", "--secure-port", "0", "-v", "2", "--leader-elect=false",
                       "--feature-gates", "WatchListClient=false", *flags]
            with subprocess.Popen(command, stderr=log) as process:
                try:
                    yield wait_for
                finally:
                    process.kill()

    def test_it_binds_through_the_extender(self) -> None:
        for profile in "muster", "upstream":
            with self.subTest(profile), self.scheduler("--profile", profile) as wait_for:
                wait_for("Successfully assigned lab/p to n2")
                self.assertNotIn("/binding", Path("log").read_text())
                self.assertEqual(self.extender.calls(), ["/even/filter p n1 n2", "/even/bind p n2"])

    def test_a_refused_binding_is_reported(self) -> None:
        self.extender.configure("error", bindVerb="bind")
        for profile in "muster", "upstream":
            with self.subTest(profile), self.scheduler("--profile", profile) as wait_for:
                wait_for("extender cannot bind")

    def test_an_ignorable_binder_is_passed_over(self) -> None:
        self.extender.configure("http500", bindVerb="bind", ignorable=True)
        for profile in "muster", "upstream":
            with self.subTest(profile), self.scheduler("--profile", profile) as wait_for:
                wait_for("POST /api/v1/namespaces/lab/pods/p/binding")
                self.assertIn("bind", self.extender.verbs())

    def test_a_dry_run_calls_only_with_the_flag(self) -> None:
        for flags, verbs in ([], set()), (["--extenders"], {"filter"}):
            with self.subTest(flags), self.scheduler("--dry-run", *flags) as wait_for:
                wait_for("Dry run: would bind")
                self.assertEqual(self.extender.verbs(), verbs)
                self.assertEqual("ignoring the extenders" in Path("log").read_text(), not flags)


main()
