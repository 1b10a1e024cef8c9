"""Consolidation, with the real Job controller and the permissions of deploy/."""
from typing import Any

from harness import hollow, procs
from harness.env import PODS, SCHEDULER
from harness.tap import test


def on(nodes: list[str]) -> dict[str, Any]:
    term = {"key": "kubernetes.io/hostname", "operator": "In", "values": nodes}
    return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {
        "nodeSelectorTerms": [{"matchExpressions": [term]}]}}}


@test("a movable pod makes room for a larger one, and its replacement gets the node that was held")
def consolidation(env: Any) -> None:
    env.hollow.tended.add(env.namespace())  # The moved pod stays until the rival has been refused.
    pair = on(["node-0", "node-1"])
    job = {"metadata": {"name": "small"}, "spec": {
        "podFailurePolicy": {"rules": [{"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}]},
        "backoffLimit": 0,
        "template": {"metadata": {"annotations": {"scheduling.muster/movable": "true"}}, "spec": {
            "schedulerName": SCHEDULER, "restartPolicy": "Never", "affinity": pair,
            "terminationGracePeriodSeconds": 1,
            "containers": [{"name": "c", "image": "pause", "resources": {"requests": {"cpu": "2"}}}]}}}}
    configuration = env.configuration
    env.configuration += "  pluginConfig: [{name: GangScheduling, args: {consolidateAfter: 0s, moveMinRuntime: 0s}}]\n"
    try:
        with env.scheduler() as scheduler:
            env.api.create(f"/apis/batch/v1/namespaces/{env.ns}/jobs", job)
            env.wait_bound(1, "small")
            first = env.bound("small")[0]
            home = first["spec"]["nodeName"]
            other = "node-1" if home == "node-0" else "node-0"
            env.pod("fixed", "2", affinity=on([other]))
            env.wait_bound(1, "fixed")
            env.pod("big", "4", affinity=pair)
            moved = procs.until("the Event on the moved pod", 30, lambda: env.events("Moved"))
            assert f"moving to node {other} " in moved[0]["note"], moved
            env.pod("rival", "2", affinity=pair)
            procs.until("the rival is kept out", 30, lambda: env.pod_condition("rival")[0] == "False")
            hollow.report(env.api, first, "Failed", False)
            env.api.delete(f"{PODS.format(env.ns)}/{first['metadata']['name']}", 0)
            env.wait_bound(1, "big")
            replacements = procs.until("the replacement is bound", 60, lambda: [
                p for p in env.bound("small") if p["metadata"]["uid"] != first["metadata"]["uid"]])
            nodes = [p["spec"]["nodeName"] for p in env.bound("big") + replacements]
            assert nodes == [home, other] and not env.bound("rival"), nodes
            procs.until("the Event on the job", 30, lambda: env.events("Consolidating", "big"))
            assert list(scheduler.gauges("muster_moved_pods_total").values()) == [1]
    finally:
        env.configuration = configuration
    env.check_permissions()
