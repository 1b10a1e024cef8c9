"""The scheduler reads the labels and conditions of planned maintenance from real Node objects."""
import time

from harness import procs
from harness.env import PODS, Env
from harness.tap import Skip, test

LABEL = "scheduling.muster/maintenance-time"


def on_nodes(*names: str) -> dict[str, object]:
    """Returns an affinity that requires one of the nodes, and prefers the first."""
    terms = [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": [name]}]} for name in names]
    return {"nodeAffinity": {
        "requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms},
        "preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference": terms[0]}]}}


@test("jobs keep off nodes with planned maintenance, and removing the label starts the waiting gang")
def planned_maintenance(env: Env) -> None:
    if env.stand_in:
        raise Skip("kube-scheduler ignores maintenance")
    env.namespace()
    closing, draining, other = env.hollow.nodes[:3]

    def label(node: str, value: str | None) -> None:
        env.api.patch(f"/api/v1/nodes/{node}", {"metadata": {"labels": {LABEL: value}}})

    status = f"/api/v1/nodes/{draining}/status"
    conditions = env.api.get(status)["status"].get("conditions", [])
    try:
        label(closing, str(int(time.time()) + 7200))
        label(other, "soon")
        env.api.patch(status, {"status": {"conditions": [*conditions, {"type": "DrainInProgress", "status": "True"}]}})
        recording = env.plane.path("maintenance.jsonl")
        scheduler = env.add_scheduler(flags=("--record", recording))
        env.pod("free", affinity=on_nodes(draining, other))
        env.wait_bound(1, "free")
        assert env.pods("free")[0]["spec"]["nodeName"] == other
        events = "/api/v1/namespaces/default/events?fieldSelector=reason=MaintenanceTimeIgnored"
        procs.until("the invalid label is reported", 30, lambda: env.api.get(events)["items"])

        env.group("long", 2)
        for name, group in ("long-0", "long"), ("long-1", "long"), ("lone", None):
            env.pod(name, cpu="100m", group=group, affinity=on_nodes(closing), activeDeadlineSeconds=36000)
        procs.until("the pods are refused", 30,
                    lambda: all("close for maintenance" in str(env.pod_condition(p)) for p in ("long-0", "lone")))
        text = procs.run([env.command[0], "explain", "pod/lone", "-n", env.ns, "--kubeconfig", env.plane.kubeconfig],
                         check=False)
        assert f"{closing} closes for maintenance" in " ".join(text.split()), text
        env.api.patch(f"{PODS.format(env.ns)}/lone", {"spec": {"activeDeadlineSeconds": 600}})
        env.wait_bound(1, "lone")
        assert not env.bound("long")
        label(closing, None)
        env.wait_bound(2, "long")
        scheduler.stop()
        procs.run([env.command[0], "simulate", "--replay", recording])
        env.check_permissions()
    finally:
        label(closing, None)
        label(other, None)
        env.api.patch(status, {"status": {"conditions": conditions}})
