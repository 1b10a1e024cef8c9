"""The scheduler learns of a kubelet's refusal, although its pod watch hides failed pods."""
import time

from harness import procs
from harness.env import PODS, Env
from harness.tap import Skip, test


@test("a ReplicaSet leaves the node that refuses its pods, also after a restart, and doctor names the node")
def kubelet_refusal(env: Env) -> None:
    if env.stand_in:
        raise Skip("kube-scheduler ignores refusals")
    env.namespace()
    recording = env.plane.path("refusal.jsonl")
    scheduler = env.add_scheduler(flags=("--record", recording))
    bad, sets = env.hollow.nodes[0], f"/apis/apps/v1/namespaces/{env.ns}/replicasets"
    term = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [bad]}]}
    env.api.create(sets, {"metadata": {"name": "web"}, "spec": {
        "selector": {"matchLabels": {"app": "web"}},
        "template": {"metadata": {"labels": {"app": "web"}}, "spec": {
            "schedulerName": "muster", "containers": [{"name": "c", "image": "pause"}],
            "affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [
                {"weight": 100, "preference": term}]}}}}}})

    def running(count: int) -> dict[str, str]:
        def nodes() -> dict[str, str]:
            return {p["metadata"]["name"]: p["spec"]["nodeName"] for p in env.pods()
                    if p["status"]["phase"] == "Running"}
        procs.until(f"{count} pods run", 60, lambda: len(nodes()) == count)
        return nodes()

    try:
        (first, node), = running(1).items()
        assert node == bad, node
        env.api.patch(f"{PODS.format(env.ns)}/{first}/status",
                      {"status": {"phase": "Failed", "reason": "TopologyAffinityError"}})
        assert bad not in running(1).values()
        doctor = procs.run([env.command[0], "doctor", "-n", env.ns, "--kubeconfig", env.plane.kubeconfig], check=False)
        assert f"was refused by the kubelet of node {bad}: TopologyAffinityError" in " ".join(doctor.split()), doctor

        scheduler.stop()
        procs.run([env.command[0], "simulate", "--replay", recording])
        env.api.patch(f"{sets}/web", {"spec": {"replicas": 2}})
        env.add_scheduler()
        assert bad not in running(2).values()
        env.check_permissions()
    finally:
        env.api.delete(f"{sets}/web")


def wait_phase(env: Env, name: str, phase: str) -> None:
    procs.until(f"{name} is {phase}", 30, lambda: env.pods(name)[0]["status"]["phase"] == phase)


def submit_refused(env: Env, name: str, selector: dict[str, str]) -> None:
    env.hollow.refused.add(f"{env.ns}/{name}")
    env.pod(name, nodeSelector=selector)
    wait_phase(env, name, "Failed")


@test("a brief pod between refusals keeps the node open, although no watch shows its success")
def brief_pod(env: Env) -> None:
    if env.stand_in:
        raise Skip("kube-scheduler ignores refusals")
    env.namespace()
    there = {"kubernetes.io/hostname": env.hollow.nodes[0]}
    with env.scheduler():
        for name in "ab":
            submit_refused(env, name, there)
        time.sleep(2)  # Start times count in whole seconds.
        env.pod("short", nodeSelector=there)
        wait_phase(env, "short", "Running")
        time.sleep(1)
        env.api.patch(f"{PODS.format(env.ns)}/short/status", {"status": {"phase": "Succeeded"}})
        for name in "cd":
            submit_refused(env, name, there)
        env.pod("next", nodeSelector=there)
        env.wait_bound(1, "next")
        assert "NodeClosed" not in str(env.pods())


@test("a node that keeps refusing pods is closed, also for a new leader, until it is uncordoned")
def refusing_node(env: Env) -> None:
    if env.stand_in:
        raise Skip("kube-scheduler ignores refusals")
    env.namespace()
    bad = env.hollow.nodes[0]
    there = {"kubernetes.io/hostname": bad}

    with env.scheduler():
        for name in "abc":
            submit_refused(env, name, there)
        procs.until("the closure is stored", 30, lambda: "NodeClosed" in str(env.pods("c")))
    with env.scheduler() as scheduler:
        env.pod("next", nodeSelector=there)
        procs.until("the pod is kept off", 30, lambda: "closed for refusing pods" in str(env.pod_condition("next")))
        assert f'muster_node_closed{{node="{bad}"}} 1' in scheduler.get("/metrics", token=env.plane.token)[1]
        doctor = procs.run([env.command[0], "doctor", "-A", "--kubeconfig", env.plane.kubeconfig], check=False)
        assert f"kubectl uncordon {bad}" in " ".join(doctor.split()), doctor
        env.plane.kubectl("cordon", bad)
        env.plane.kubectl("uncordon", bad)
        env.wait_bound(1, "next")
        procs.until("the opening is stored", 30, lambda: "Opened" in str(env.pods("c")))
        env.check_permissions()


@test("a node that cannot start the containers of two namespaces is closed, also for a new leader")
def start_errors(env: Env) -> None:
    if env.stand_in:
        raise Skip("kube-scheduler ignores start errors")
    env.namespace()
    bad = env.hollow.nodes[0]
    there = {"kubernetes.io/hostname": bad}

    with env.scheduler():
        for name in "abc":
            if name == "c":
                env.namespace()
            env.hollow.unstartable.add(f"{env.ns}/{name}")
            env.pod(name, nodeSelector=there)
            wait_phase(env, name, "Failed")
        procs.until("the closure is stored", 30, lambda: "NodeClosed" in str(env.pods("c")))
    with env.scheduler():
        env.pod("next", nodeSelector=there)
        procs.until("the pod is kept off", 30, lambda: "closed for refusing pods" in str(env.pod_condition("next")))
        env.plane.kubectl("cordon", bad)
        env.plane.kubectl("uncordon", bad)
        env.wait_bound(1, "next")
        procs.until("the opening is stored", 30, lambda: "Opened" in str(env.pods("c")))
