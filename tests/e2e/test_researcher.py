"""A user with the role `edit` in one namespace, on the chart with its forecast."""
import contextlib
import json
import os
import re
import subprocess
import time
from datetime import datetime
from pathlib import Path

from harness import charts, procs
from harness.env import CPU, NODES
from harness.process_pods import PodProcess
from harness.tap import Skip, test
from test_job import job

ACCOUNT = f"system:serviceaccount:{charts.NAMESPACE}:muster-forecast"


def submit(env, ns, name, size, seconds):
    body = job(name, size, str(CPU), seconds)
    body["spec"]["template"]["spec"].update(activeDeadlineSeconds=seconds + 5, terminationGracePeriodSeconds=5)
    env.api.create(f"/apis/batch/v1/namespaces/{ns}/jobs", body)


def forecast_command(env):
    """Returns the command line of the chart's pod, with that pod's files and account."""
    spec = env.api.get(f"/apis/apps/v1/namespaces/{charts.NAMESPACE}/deployments/muster-forecast")["spec"]["template"]
    pod = PodProcess(env.plane, env.command, env.plane.path("helm"),
                     {"metadata": {"name": "forecast", "namespace": charts.NAMESPACE}, "spec": spec["spec"]})
    return [env.command[0], *pod.container["command"][1:], *pod.arguments, f"--kubeconfig={pod.kubeconfig}"]


def publish_once(env, code=0):
    words = [w for w in forecast_command(env) if not w.startswith(("--watch", "--interval"))]
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    assert (done.returncode, bool(done.stderr)) == (code, code != 0), done
    return {key: int(count) for key, count in re.findall(r"(\w+)=(\d+)", done.stdout)}


def peak_memory(env, rounds):
    with subprocess.Popen(forecast_command(env), stdout=subprocess.PIPE, text=True) as publisher:
        try:
            assert all(any("written=0" in line for line in publisher.stdout) for _ in range(rounds))
            return re.search(r"VmHWM:\s*(.*)", Path(f"/proc/{publisher.pid}/status").read_text())[1]
        finally:
            publisher.terminate()


class Researcher:
    def __init__(self, env):
        self.env = env
        env.plane.kubectl("-n", env.ns, "create", "serviceaccount", "researcher")
        env.plane.kubectl("-n", env.ns, "create", "rolebinding", "researcher", "--clusterrole=edit",
                          f"--serviceaccount={env.ns}:researcher")
        token = env.plane.service_account_token(env.ns, "researcher")
        self.flags = ["--kubeconfig", env.plane.write_kubeconfig("researcher", f"token: {token}"), "-n", env.ns]

    def muster(self, *words):
        return subprocess.run([self.env.command[0], *words, *self.flags], capture_output=True, text=True, check=False)

    def rows(self):
        done = self.muster("jobs", "-o", "json")
        assert done.returncode == 0, done
        return {row["name"]: row for row in json.loads(done.stdout)["items"]}

    def describe(self, name):
        return self.env.plane.kubectl(*self.flags, "describe", "job", name)


@contextlib.contextmanager
def behind_a_neighbour(env, seconds):
    """A job of another namespace fills the cluster for so long."""
    if env.stand_in:
        raise Skip("the chart passes muster's own flags")
    env.namespace()
    other = f"hidden-{env.ns}"
    env.plane.kubectl("create", "namespace", other)
    try:
        with charts.release(env, "forecast.enabled=true", "forecast.interval=2s"):
            submit(env, other, "hidden", NODES, seconds)
            procs.until("the neighbour runs", 60, lambda: NODES == sum(
                p["status"]["phase"] == "Running" for p in env.api.items(f"/api/v1/namespaces/{other}/pods")))
            yield
    finally:
        env.plane.kubectl("-n", other, "delete", "jobs,pods", "--all", "--force")


def check_commands(user, row):
    for words in ("jobs",), ("status",), ("status", "job/second"), ("forecast",), ("explain", "job", "second"):
        done = user.muster(*words, "-o", "wide")
        assert done.returncode in (0, 3) and "second" in done.stdout and "hidden" not in done.stdout, done
        age = "" if words[0] == "status" else "muster: states are live; .* from the ConfigMap muster-jobs\n"
        assert re.fullmatch(f"muster: you may not list .* Events of namespace {user.env.ns}\n{age}", done.stderr), done
        assert words[0] == "status" or row["expectedStart"] in done.stdout, done
    refused = user.muster("doctor")
    assert refused.returncode == 1 and "muster-reader" in refused.stderr, refused


@test("with only edit, muster jobs and kubectl describe give the same place, cause and start, which comes true")
def researcher_sees_the_queue(env):
    with behind_a_neighbour(env, 45):
        user = Researcher(env)
        for name in "first", "second":
            submit(env, env.ns, name, NODES, 10)
            time.sleep(1)
        procs.until("the scheduler's Event gives a place", 40,
                    lambda: user.rows().get("second", {}).get("position") == 2)
        publisher = procs.Program("forecast", forecast_command(env), env.plane.path("forecast.log")).start()
        try:
            procs.until("the starts are published", 30, lambda: "mapsWritten" in publisher.tail())
        finally:
            publisher.stop()
        rows = user.rows()
        for place, (name, row) in enumerate(rows.items(), 1):
            described = user.describe(name)
            assert (row["position"], row["state"]) == (place, "Waiting"), rows
            assert f"place {place} of 2 in line: {row['cause']}; expected start {row['expectedStart']}" in described
            assert "hidden" not in described and described.count("ExpectedStart") == 1, described
        check_commands(user, rows["second"])
        late = {}
        for name, row in rows.items():
            env.wait_bound(NODES, name, 120)
            late[name] = round(time.time() - datetime.fromisoformat(row["expectedStart"][:-1] + "+00:00").timestamp())
        env.note(f"seconds after the published start: {late}")
        assert max(map(abs, late.values())) <= 30, late


def check_broken_webhook(env):
    """The server answers 500 to the Events of the neighbour, whose job is the first in line."""
    other = f"hidden-{env.ns}"
    submit(env, other, "refused", 1, 10)
    procs.until("the neighbour waits", 60, lambda: len(env.api.items(f"/api/v1/namespaces/{other}/pods")) > NODES)
    env.api.create("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", {
        "metadata": {"name": other},
        "webhooks": [{"name": "broken.muster.test", "admissionReviewVersions": ["v1"], "sideEffects": "None",
                      "clientConfig": {"service": {"namespace": other, "name": "missing"}},
                      "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": other}},
                      "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["*"],
                                 "resources": ["events"]}]}]})
    try:
        time.sleep(3)
        env.pod("last", cpu=str(CPU), activeDeadlineSeconds=3600)
        assert publish_once(env, code=3).items() >= {"waiting": 2, "written": 1, "refused": 1, "postponed": 0,
                                                     "configMaps": 16, "mapsRefused": 0}.items()
    finally:
        env.plane.kubectl("delete", "validatingwebhookconfiguration", other)


@test("the forecast's account writes only Events and its ConfigMaps: at most 200 Events in a round, and only news")
def researcher_events_are_bounded(env):
    count = int(os.environ.get("WAITING_JOBS", "210"))
    with behind_a_neighbour(env, 3600):
        for i in range(count):
            env.pod(f"p{i}", cpu=str(CPU), activeDeadlineSeconds=3600)
        rounds = [publish_once(env) for _ in range(count // 200 + 2)]
        assert [r["written"] for r in rounds] == [200] * (count // 200) + [count % 200, 0], rounds
        env.api.patch(f"/api/v1/namespaces/{env.ns}/events/{env.events('ExpectedStart')[0]['metadata']['name']}",
                      {"message": "place 999 of 999 in line: edited"})
        assert publish_once(env)["written"] == 1
        assert len(env.events("ExpectedStart")) == count
        env.note(f"peak memory with {count} waiting jobs: {peak_memory(env, 3)}")
        env.plane.kubectl("-n", env.ns, "delete", "--raw", f"/api/v1/namespaces/{env.ns}/pods")
        check_broken_webhook(env)
        rights = env.plane.kubectl("auth", "can-i", "--list", "--no-headers", f"--as={ACCOUNT}").splitlines()
        writes = [line.split()[0] for line in rights if re.search(r"create|update|patch|delete|\[\*\]$", line)]
        assert [w for w in writes if not w.startswith("selfsubject")] == ["events", "configmaps"], rights
        assert any(re.match(r"configmaps +\[\] +\[muster-jobs\] ", line) for line in rights), rights
        assert not any(line.startswith("secrets") for line in rights), rights
