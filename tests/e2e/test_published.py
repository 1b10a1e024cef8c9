"""`muster jobs` on the answers that the chart's forecast pod publishes, with the chart's rights."""
import contextlib
import json
import subprocess

from harness import charts, procs
from harness.env import NODES
from harness.tap import test
from test_researcher import ACCOUNT, Researcher, behind_a_neighbour, forecast_command, submit

MAPS = "/api/v1/namespaces/kube-system/configmaps"
NAMES = [f"muster-answers-{i}" for i in range(16)]


@contextlib.contextmanager
def large_cluster(env):
    """The further nodes offer nothing."""
    try:
        for i in range(100 - NODES):
            env.api.create("/api/v1/nodes", {"metadata": {"name": f"idle-{i}", "labels": {"idle": env.ns}},
                                             "status": {"allocatable": {"cpu": "1m", "pods": "0"}}})
        yield
    finally:
        env.api.call("DELETE", f"/api/v1/nodes?labelSelector=idle%3D{env.ns}")


@contextlib.contextmanager
def reader(env):
    """Yields a function that runs `muster jobs` with the role muster-reader, and returns its JSON and its messages."""
    env.plane.kubectl("-n", env.ns, "create", "serviceaccount", "reader")
    env.plane.kubectl("create", "clusterrolebinding", env.ns, "--clusterrole=muster-reader",
                      f"--serviceaccount={env.ns}:reader")
    config = env.plane.write_kubeconfig("reader", f"token: {env.plane.service_account_token(env.ns, 'reader')}")

    def jobs(*flags):
        scope = [] if "-A" in flags else ["-n", env.ns]
        done = subprocess.run([env.command[0], "jobs", "--kubeconfig", config, *scope, "-o", "json", *flags],
                              capture_output=True, text=True, check=True)
        return json.loads(done.stdout), done.stderr

    try:
        procs.until("the role applies", 30, lambda: may(env, f"system:serviceaccount:{env.ns}:reader", "get", NAMES[0]))
        yield jobs
    finally:
        env.plane.kubectl("delete", "clusterrolebinding", env.ns)


def may(env, user, verb, name="", namespace="kube-system"):
    review = env.api.create("/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": {
        "user": user, "groups": ["system:authenticated", "system:serviceaccounts"],
        "resourceAttributes": {"verb": verb, "resource": "configmaps", "name": name, "namespace": namespace}}})
    return review["status"]["allowed"]


def essence(answer):
    keys = "namespace", "job", "user", "state", "pods", "nodes", "position", "cause", "basis"
    return [[row.get(key) for key in keys] for row in answer["items"]]


def check_rights(env, user):
    assert may(env, ACCOUNT, "patch", NAMES[-1]) and not may(env, ACCOUNT, "patch", NAMES[-1], env.ns)
    assert not any(may(env, ACCOUNT, *what) for what in [("create",), ("delete", NAMES[0]), ("patch", "muster-queues")])
    for other in f"{env.ns}:researcher", f"{charts.NAMESPACE}:muster":
        assert not any(may(env, f"system:serviceaccount:{other}", verb, NAMES[0]) for verb in ("get", "list", "patch"))
    done = user.muster("jobs", "-o", "json")
    answer = json.loads(done.stdout)
    assert answer["source"] == "published" and answer["items"][0]["position"] == 1 and "hidden" not in done.stdout, done
    assert done.stderr.count("\n") == 1 and "you may not list" in done.stderr, done
    done = subprocess.run([env.command[0], "jobs", "-A", *user.flags[:2]], capture_output=True, text=True, check=False)
    assert done.returncode == 1 and not done.stdout and "muster-reader" in done.stderr, done


@test("a reader's muster jobs uses published answers, and computes when their pod is dead; a tenant cannot read them")
def published_answers(env):
    with behind_a_neighbour(env, 3600), large_cluster(env), reader(env) as jobs:
        user = Researcher(env)
        submit(env, env.ns, "first", NODES, 10)
        procs.until("the job has its pods", 30, lambda: len(env.pods("first")) == NODES)
        whole, hint = jobs()
        assert whole["source"] == "forecast" and "no answers are published" in hint, hint
        publisher = procs.Program("forecast", forecast_command(env), env.plane.path("publisher.log")).start()
        try:
            procs.until("a round has ended", 60, lambda: "configMaps=16" in publisher.tail())
        finally:
            publisher.kill()
        quick, messages = jobs()
        assert (quick["source"], messages) == ("published", "") and essence(quick) == essence(jobs("--fresh")[0]), quick
        assert "hidden" not in json.dumps(quick) and quick["items"][0]["expectedStart"], quick
        listed, messages = jobs("-A")
        assert (listed["source"], messages) == ("published", "") and "hidden" in json.dumps(listed), listed
        assert essence(listed) == essence(jobs("-A", "--fresh")[0]), listed
        check_rights(env, user)

        charts.helm(env, "upgrade", "muster", *charts.chart(env, "replicas=0", "forecast.enabled=true"))
        submit(env, env.ns, "second", 1, 10)
        procs.until("the new job has its pod", 30, lambda: env.pods("second"))
        later = jobs()[0]
        assert later["source"] == "published", "the upgrade has emptied the ConfigMaps"
        assert {row["name"]: row.get("source") for row in later["items"]} == {"first": None, "second": "events"}, later
        assert essence(jobs("-A")[0]) == essence(listed)

        checksum = env.api.get(f"{MAPS}/{NAMES[5]}")["data"]["checksum"]
        env.api.patch(f"{MAPS}/{NAMES[5]}", {"data": {"checksum": "0"}})
        whole, hint = jobs("-A")
        assert "second" in [row["name"] for row in whole["items"]] and "are damaged" in hint, (whole, hint)
        env.api.patch(f"{MAPS}/{NAMES[5]}", {"data": {"checksum": checksum}})

        for name in NAMES:  # This stands for the ten minutes after which the answers lapse.
            env.api.patch(f"{MAPS}/{name}", {"data": {"time": "2020-01-01T00:00:00Z"}})
        whole, hint = jobs()
        assert whole["source"] == "forecast" and "check the pod muster-forecast" in hint, hint
        assert all("expectedStart" in row for row in whole["items"]), whole
