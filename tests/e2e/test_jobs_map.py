"""The ConfigMap muster-jobs, as the chart's forecast pod writes it and a user with only `edit` or `view` reads it."""
import contextlib
import json
import re
import subprocess

from harness import charts, procs
from harness.tap import Skip, test
from test_published import may
from test_researcher import ACCOUNT, Researcher, forecast_command, publish_once

GPU, NAME = "nvidia.com/gpu", "muster-jobs"
ACCOUNTS = f"/api/v1/namespaces/{charts.NAMESPACE}/configmaps/muster-accounts"


def submit(env, ns, name, size, hours, user="ana"):
    pod = {"schedulerName": "muster", "restartPolicy": "Never", "terminationGracePeriodSeconds": 0,
           "activeDeadlineSeconds": hours * 3600,
           "containers": [{"name": "c", "image": "pause", "resources": {"limits": {GPU: 8}}}]}
    env.api.create(f"/apis/batch/v1/namespaces/{ns}/jobs", {
        "metadata": {"name": name, "annotations": {"scheduling.muster/gang": "true"}},
        "spec": {"parallelism": size, "completions": size,
                 "template": {"metadata": {"annotations": {"metaflow/user": user}}, "spec": pod}}})
    procs.until(f"{name} has its pods", 60, lambda: size == len(pods(env, ns, name)))


def pods(env, ns, name):
    return env.api.items(f"/api/v1/namespaces/{ns}/pods?labelSelector=job-name%3D{name}")


def run(env, ns, name, size, hours):
    submit(env, ns, name, size, hours)
    procs.until(f"{name} runs", 60, lambda: all(p["status"]["phase"] == "Running" for p in pods(env, ns, name)))


def maps(env):
    found = env.api.items(f"/api/v1/configmaps?fieldSelector=metadata.name%3D{NAME}")
    return {one["metadata"]["namespace"]: one for one in found}


@contextlib.contextmanager
def two_teams(env, rival, others):
    """vision may borrow the rival's half of four nodes, and then keeps it for three hours."""
    if env.stand_in:
        raise Skip("kube-scheduler has no team queues")
    teams = [{"name": "vision", "namespaces": [env.ns], "guarantee": {GPU: 16}, "limit": {GPU: 48}, "minRuntime": "3h"},
             {"name": "rivals", "namespaces": [rival, *others], "guarantee": {GPU: 16}}]
    values = env.plane.path("teams.json")
    with open(values, "w") as file:
        json.dump({"queues": {"list": teams}, "forecast": {"enabled": True, "interval": "2s"}}, file)
    with contextlib.ExitStack() as undo:
        undo.callback(env.plane.kubectl, "-n", charts.NAMESPACE, "delete", "configmap", "muster-accounts",
                      "muster-queue-usage", "--ignore-not-found")
        for node in env.hollow.add_nodes(4, "h100", extended={GPU: "8"}, labels={f"{GPU}.product": "H100"}):
            undo.callback(env.api.delete, f"/api/v1/nodes/{node}")
            undo.callback(env.hollow.nodes.remove, node)
        for ns in rival, *others:
            env.plane.kubectl("create", "namespace", ns)
            undo.callback(env.plane.kubectl, "-n", ns, "delete", "jobs,pods", "--all", "--force")
        undo.enter_context(charts.release(env, file=values))
        yield


def administrator(env, *words):
    return procs.run([env.command[0], *words, "--kubeconfig", env.plane.kubeconfig])


def add_hours(env):
    """The scheduler stores its first hours only after five minutes."""
    stored = procs.until("the accounts have begun", 60, lambda: env.api.raw("GET", ACCOUNTS)[0] == 200 and
                         env.api.get(ACCOUNTS).get("data"))
    month = json.loads(stored["accounts.json"])["until"][:7]
    env.api.patch(ACCOUNTS, {"data": {month: json.dumps({"vision": {"ana": [45000, 2, 0, 0]},
                                                         "rivals": {"hidden": [999, 1, 0, 0]}})}})


def check_answers(env, user):
    described = env.plane.kubectl(*user.flags, "describe", "configmap", NAME)
    text = [" ".join(line.split()) for line in described.splitlines()]
    rows = {row["name"]: row for row in json.loads(administrator(env, "jobs", "-n", env.ns, "-o", "json"))["items"]}
    waiting, eviction = rows["next"], rows["train"]["risk"]["expectedEviction"]
    assert eviction["byJob"] == "job/hidden" and "hidden" not in described and "rivals" not in described, described
    assert any(line.startswith("job/next vision ") and
               line.endswith(f" 1/1 {waiting['expectedStart']} {waiting['cause']}") for line in text), (text, waiting)
    assert f"- a job of another namespace is expected to evict it at {eviction['at']}" in text, (text, eviction)
    own_queue = " ".join(re.search("vision.*", administrator(env, "top", "queues"))[0].split())
    assert {own_queue, "vision 12.50 2 0", f"H100 {GPU} 0 0 0 32"} <= set(text), (text, own_queue)
    assert "\x1b" not in described and " b.2J.bo--" in described and "owner" not in described, described
    mine = user.rows()
    for name, row in rows.items():
        assert all(mine[name].get(key) == row.get(key) for key in ("team", "position", "cause", "expectedStart")), mine
    for words, said in [("explain train", "is expected to evict it in "), ("top queues", own_queue),
                        ("history --by team", "vision 2 12.50 ")]:
        done = user.muster(*words.split())
        assert done.returncode == 0 and said in " ".join(done.stdout.split()), done


def check_restore(env):
    """A restore from a backup drops the owner."""
    owners = maps(env)[env.ns]["metadata"]["ownerReferences"]
    env.api.patch(f"/api/v1/namespaces/{env.ns}/configmaps/{NAME}", {"metadata": {"ownerReferences": None}})
    publish_once(env)
    assert maps(env)[env.ns]["metadata"]["ownerReferences"] == owners


def check_role(env):
    assert all(may(env, ACCOUNT, verb, NAME, env.ns) for verb in ("create", "patch", "delete"))
    assert not any(may(env, ACCOUNT, verb, name, env.ns) for verb in ("get", "list", "create", "patch", "delete")
                   for name in ("", "other"))
    kubeconfig = next(word for word in forecast_command(env) if word.startswith("--kubeconfig"))
    for verb, name in ("create", NAME), ("apply --server-side", "other"):
        done = subprocess.run([f"{env.binaries}/kubectl", kubeconfig, "-n", "default", *verb.split(), "-f-"], text=True,
                              input=json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}}),
                              capture_output=True, check=False)
        assert done.returncode and "forbidden" in done.stderr.lower(), done


def check_creation_cannot_overwrite(env, ns):
    """The pod's first write is like this one, in case a ConfigMap has appeared since its list."""
    body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": NAME, "resourceVersion": "1"},
            "data": {"jobs": "overwritten"}}
    path = f"/api/v1/namespaces/{ns}/configmaps/{NAME}?force=true&fieldManager=test"
    assert env.api.raw("PATCH", path, body, kind="application/apply-patch+yaml")[0] == 409


def check_refusals(env, foreign, full):
    env.plane.kubectl("-n", foreign, "create", "configmap", NAME, "--from-literal=jobs=mine")
    env.plane.kubectl("-n", full, "create", "quota", "none", "--hard=count/configmaps=0")
    procs.until("the quota counts", 60,
                lambda: env.api.get(f"/api/v1/namespaces/{full}/resourcequotas/none")["status"].get("used"))
    before = maps(env)[foreign]
    for ns in foreign, full:
        submit(env, ns, "more", 1, 1)
    publisher = procs.Program("forecast", forecast_command(env), env.plane.path("jobs-map.log")).start()
    try:
        procs.until("a round has ended", 60, lambda: "mapsRefused=1" in publisher.tail(99))
        submit(env, env.ns, "later", 1, 1)
        procs.until("the new job is told", 60, lambda: "job/later" in maps(env)[env.ns]["data"]["jobs"])
        procs.until("three rounds have ended", 60, lambda: publisher.tail(999).count("mapsWritten") >= 3)
    finally:
        publisher.stop()
    log = publisher.tail(999)
    assert (log.count("exceeded quota"), log.count(f"namespace {foreign} has a ConfigMap")) == (1, 1), log
    check_creation_cannot_overwrite(env, foreign)
    assert maps(env)[foreign] == before and full not in maps(env)


@test("with only edit, kubectl describe tells a job's cause, start and risk, and the team's use; uninstall removes it")
def jobs_map_answers(env):
    env.namespace()
    rival, foreign, full = (f"{word}-{env.ns}" for word in ("hidden", "foreign", "full"))
    with two_teams(env, rival, [foreign, full]):
        user = Researcher(env)
        run(env, env.ns, "base", 2, 5)
        run(env, env.ns, "train", 2, 12)
        submit(env, rival, "hidden", 2, 12, "hidden")
        submit(env, env.ns, "next", 2, 1, "<b>\x1b[2J\x7f\x85\uffff\u2028bo")
        procs.until("the scheduler has tried the jobs", 60, lambda: all(
            pod["status"].get("conditions") for pod in pods(env, env.ns, "next") + pods(env, rival, "hidden")))
        add_hours(env)
        assert publish_once(env)["mapsWritten"] == 2
        check_answers(env, user)
        env.plane.kubectl(*user.flags, "patch", "configmap", NAME, "-p", '{"data": {"jobs": "edited"}}')
        publish_once(env)
        check_restore(env)
        env.plane.kubectl("-n", env.ns, "create", "rolebinding", "view", "--clusterrole=view",
                          f"--serviceaccount={env.ns}:researcher")
        env.plane.kubectl("-n", env.ns, "delete", "rolebinding", "researcher")
        check_answers(env, user)
        check_role(env)
        check_refusals(env, foreign, full)
        assert maps(env).keys() == {env.ns, rival, foreign}
    procs.until("only the foreign ConfigMap is left", 120, lambda: maps(env).keys() == {foreign})
    env.plane.kubectl("-n", foreign, "delete", "configmap", NAME)
