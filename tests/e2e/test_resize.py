"""Preemption for a deferred in-place resize. The test plays the kubelet."""
from harness import procs
from harness.api import STRATEGIC
from harness.env import PODS, condition
from harness.tap import test


@test("on a node that reports kubelet v1.38, a deferred resize evicts and is then confirmed")
def deferred_resize(env):
    path = PODS.format(env.namespace()) + "/grow"
    classes = "/apis/scheduling.k8s.io/v1/priorityclasses"

    def set_kubelet(version):
        env.api.patch("/api/v1/nodes/node-0/status", {"status": {"nodeInfo": {"kubeletVersion": version}}})

    def evaluated():
        return condition(env.api.get(path), "SchedulerEvaluationCompleted")[:2] == ("True", "DeferredPodResize")

    def set_condition(fields):
        env.api.patch(path + "/status", {"status": {"conditions": [fields]}}, kind=STRATEGIC)
    try:
        env.api.create(classes, {"metadata": {"name": "resize"}, "value": 10})
        set_kubelet("v1.38.0")
        with env.scheduler():
            env.pod("low", "2", nodeName="node-0")
            env.pod("grow", "3", nodeName="node-0", priorityClassName="resize")
            procs.until("the pod runs", 20, lambda: env.api.get(path)["status"]["phase"] == "Running")
            set_condition({"type": "PodResizePending", "status": "True", "reason": "Deferred"})
            procs.until("the resize is confirmed", 20, evaluated)
            assert not env.pods("low")
            set_condition({"type": "SchedulerEvaluationCompleted", "$patch": "delete"})
            procs.until("the resize is evaluated again", 20, evaluated)
            assert "nominatedNodeName" not in env.api.get(path)["status"]
        env.check_permissions()
    finally:
        set_kubelet("")
        env.api.delete(classes + "/resize")
