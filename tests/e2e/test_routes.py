"""Each HTTP route answers in each profile, whichever feature gates are on."""
import json
import re
from pathlib import Path

from harness import procs
from harness.env import PODS, SCHEDULER
from harness.tap import Skip, test

GPU = "nvidia.com/gpu"
CLASSES = "/apis/scheduling.k8s.io/v1/priorityclasses"
NODES = 2
ROUTES = ("/healthz", "/livez?verbose", "/readyz?verbose", "/metrics", "/metrics/slis", "/metrics/resources",
          "/configz")


def gates_of(env, profile):
    """The gates that can be switched. AllAlpha and AllBeta would leave out those that the harness names."""
    with env.scheduler(flags=["--profile", profile]) as scheduler:
        status, text = scheduler.get("/metrics", token=env.plane.token)
    assert status == 200, (status, text)
    found = re.findall(r'^kubernetes_feature_enabled\{name="(\w+)",stage="(ALPHA|BETA)"\}', text, re.M)
    names = [name for name, _ in found]
    assert "GenericWorkload" in names and "SchedulerAsyncPreemption" in names, names
    if profile == "muster":
        policies = re.findall(r"gate `(\w+)=false`", Path(env.root, "docs/operations.md").read_text())
        assert "JobReports" in policies, policies
        names += policies
    return names


def submit(env, name, priority):
    """A gang with one pod for each GPU node. Without the gate GenericWorkload, its pods are tried one by one."""
    env.group(name, NODES, priorityClassName=priority)
    for i in range(NODES):
        env.api.create(PODS.format(env.ns), {"metadata": {"name": f"{name}-{i}"}, "spec": {
            "schedulerName": SCHEDULER, "priorityClassName": priority, "terminationGracePeriodSeconds": 0,
            "schedulingGroup": {"podGroupName": name},
            "containers": [{"name": "c", "image": "pause", "resources": {"limits": {GPU: "8"}}}]}})


def read_routes(env, scheduler, knows_gangs):
    explained = [f"pods/{env.ns}/{name}" for name in ("high-0", "late-0")]
    if knows_gangs:
        explained += [f"podgroups/{env.ns}/{name}" for name in ("high", "late")]
    paths = [*ROUTES, *(f"/debug/explain/{what}?output={form}" for what in explained for form in ("text", "json"))]
    answers = {}
    for path in paths:
        status, answers[path] = scheduler.get(path, token=env.plane.token)
        assert status == 200 and answers[path], (path, status, answers[path])
    status, text = scheduler.get(f"/debug/explain/compositepodgroups/{env.ns}/absent", token=env.plane.token)
    assert status == 404, (status, text)
    assert json.loads(answers["/configz"])["componentconfig"]["profiles"][0]["schedulerName"] == SCHEDULER
    assert re.search(r'node="routes-\d",pod="high-0"', answers["/metrics/resources"]), answers["/metrics/resources"]
    assert re.search(r"^scheduler_preemption_attempts_total [1-9]|^scheduler_workload_preemption_attempts_total\{",
                     answers["/metrics"], re.M)
    gpus = f'muster_accelerators{{resource="{GPU}"}} {8 * NODES}\n'
    assert (gpus in answers["/metrics"]) == knows_gangs


def evict_and_read(env, profile, names, on):
    env.namespace()
    gates = ",".join(f"{name}={str(on).lower()}" for name in names)
    with env.scheduler(flags=["--profile", profile, "--feature-gates", gates], supervised=False) as scheduler:
        submit(env, "low", "routes-low")
        env.wait_bound(NODES, "low-")
        submit(env, "high", "routes-high")
        env.wait_bound(NODES, "high-")
        assert not env.pods("low-"), "the victims are still there"
        submit(env, "late", "routes-low")
        procs.until("the last gang has been tried", 30, lambda: env.pod_condition("late-0")[0] == "False")
        read_routes(env, scheduler, knows_gangs=on)
    env.check_sound()
    env.clean()


@test("every route answers after an eviction on GPU nodes, in both profiles, with all gates on and off")
def routes_answer(env):
    if env.stand_in:
        raise Skip("only muster has profiles")
    for name, value in (("routes-low", 10), ("routes-high", 1000)):
        env.api.create(CLASSES, {"metadata": {"name": name}, "value": value})
    nodes = env.hollow.add_nodes(NODES, prefix="routes", extended={GPU: "8"})
    try:
        for profile in ("muster", "upstream"):
            names = gates_of(env, profile)
            for on in (True, False):
                evict_and_read(env, profile, names, on)
    finally:
        for node in nodes:
            env.hollow.nodes.remove(node)
            env.api.delete(f"/api/v1/nodes/{node}")
        for name in ("routes-low", "routes-high"):
            env.api.delete(f"{CLASSES}/{name}")
