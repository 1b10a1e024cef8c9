"""muster in the place of Volcano's scheduler. The test plays Volcano's controller."""
import json

from harness import procs
from harness.charts import NAMESPACE
from harness.tap import test
from test_adapters import VOLCANO, add_node, add_pod, chart_scheduler, install, install_chart, old_cluster, pod_group

WAITING = "waiting for Volcano's controller"


def check_late_annotation(env, groups):
    pods = f"/api/v1/namespaces/{env.ns}/pods"

    def status_is(**wanted):
        procs.until(f"the status has {wanted}", 40,
                    lambda: wanted.items() <= env.api.get(f"{groups}/g").get("status", {}).items())

    def annotate(name, group):
        env.api.patch(f"{pods}/{name}", {"metadata": {"annotations": {"scheduling.k8s.io/group-name": group}}})

    add_node(env, "job", 0)
    add_node(env, "late", 0)
    add_pod(env, "late", 0, {}, "volcano")
    for i in range(3):
        add_pod(env, "job", i, {}, "volcano")
    procs.until("the pods wait", 30, lambda: WAITING in (env.pod_condition("job-2")[2] or ""))
    env.api.create(groups, pod_group(VOLCANO, "g", minMember=3))
    for i in range(3):
        annotate(f"job-{i}", "g")
    procs.until("the gang is attempted", 30, lambda: WAITING not in env.pod_condition("job-2")[2])
    assert not env.bound("job")
    add_node(env, "job", 1)
    env.wait_bound(3, "job")
    status_is(phase="Running")
    for i, phase in enumerate(("Succeeded", "Succeeded", "Failed")):
        env.api.patch(f"{pods}/job-{i}/status", {"status": {"phase": phase}})
    status_is(phase="Completed", running=0, succeeded=2, failed=1)
    # This pod has now waited for more than the 10 s that the phase takes to settle.
    assert not env.bound("late")
    env.api.create(groups, pod_group(VOLCANO, "one", minMember=1))
    annotate("late-0", "one")
    env.wait_bound(1, "late")


def check_queues(env, queues):
    def run(*words, kubeconfig=env.plane.kubeconfig):
        return procs.run([env.command[0], *words, "--kubeconfig", kubeconfig])

    env.api.create(queues, {"apiVersion": "/".join(VOLCANO), "kind": "Queue", "metadata": {"name": "root"},
                            "spec": {"capability": {"cpu": "2"}}})
    preflight = ("preflight", "--scheduler-name", "volcano", "--identity", "nobody", "-o", "json")
    assert "Queue root: not enforced by muster: capability" in run("status", "-A")
    found = [(f["object"], f["message"]) for f in json.loads(run(*preflight))["findings"] if f["check"] == "volcano"]
    assert found == [("Queue root", "muster does not enforce: capability"), ("Queue default", "does not exist")], found
    # muster's own account may not list Queues.
    token = env.plane.service_account_token(NAMESPACE, "muster")
    restricted = env.plane.write_kubeconfig(env.plane.path("restricted"), f"token: {token}")
    assert "Queue root" not in run("status", "-A", kubeconfig=restricted)
    findings = json.loads(run(*preflight, kubeconfig=restricted))["findings"]
    found = [f["level"] for f in findings if f["check"] == "volcano"]
    assert found == ["unchecked"], found


@test("pods wait for Volcano's controller; the PodGroup completes; commands list Queues")
def in_volcanos_place(outer):
    with old_cluster(outer, "volcano") as env:
        groups = install(env, *VOLCANO)
        queues = install(env, *VOLCANO, "Queue", "Cluster")
        recording = env.plane.path("recording")
        install_chart(env)
        with chart_scheduler(env, "first", "--record", recording):
            check_late_annotation(env, groups)
        procs.run([env.command[0], "simulate", "--replay", recording])
        check_queues(env, queues)
