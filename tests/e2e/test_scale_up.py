"""Gangs on a cluster that grows, with the stand-in for Cluster Autoscaler. A member takes a whole node."""
from harness import procs
from harness.autoscaler import POOL, NodeGroup, autoscaler
from harness.env import Env, condition
from harness.tap import test
from test_adapters import CRDS, install
from test_followers import LWS, idle_stateful_set
from test_inference import TEMPLATE
from test_queues import set_queues, team_queues


def wait_reason(env: Env, prefix: str, reason: str) -> None:
    procs.until(f"{prefix}* are {reason}", 60,
                lambda: {condition(p, "PodScheduled")[1] for p in env.pods(prefix)} == {reason})


@test("a leader with followers scales up from zero")
def scale_up_leader(env: Env) -> None:
    env.namespace()
    sets = install(env, "leaderworkerset.x-k8s.io", "v1", "LeaderWorkerSet")
    owner, path = idle_stateful_set(env)

    def add(name: str, index: int) -> None:
        env.api.create(f"/api/v1/namespaces/{env.ns}/pods", {
            "metadata": {
                "name": name,
                "labels": {LWS + "name": "lws", LWS + "group-index": "0", LWS + "worker-index": str(index)},
                "ownerReferences": [{"apiVersion": "apps/v1", "kind": "StatefulSet", "controller": True,
                                     "name": "owner", "uid": owner["metadata"]["uid"]}]},
            "spec": {"schedulerName": "muster", "nodeSelector": POOL,
                     "containers": [{"name": "c", "image": "pause", "resources": {"requests": {"cpu": "4"}}}]}})

    try:
        env.api.create(sets, {
            "apiVersion": "leaderworkerset.x-k8s.io/v1", "kind": "LeaderWorkerSet", "metadata": {"name": "lws"},
            "spec": {"startupPolicy": "LeaderReady", "leaderWorkerTemplate": {"size": 3, "workerTemplate": TEMPLATE}}})
        with autoscaler(env, [NodeGroup("a", 8)]) as cloud, env.scheduler():
            add("leader", 0)
            wait_reason(env, "leader", "Unschedulable")
            assert cloud.scale_up() == 1
            cloud.deliver()
            env.wait_bound(1)
            procs.until("the cause is reported", 30,
                        lambda: any("autoscaler" in e["note"] for e in env.events("GroupPartlySupported")))
            for i in (1, 2):
                add(f"worker-{i}", i)
            wait_reason(env, "worker", "Unschedulable")
            assert cloud.scale_up() == 2
            cloud.deliver()
            env.wait_bound(3)
        env.check_permissions()
    finally:
        env.api.patch(path, {"metadata": {"finalizers": None}})
        env.api.delete(f"{CRDS}/leaderworkersets.leaderworkerset.x-k8s.io")


@test("a queue's limit bounds the nodes that are bought, and a job that fits still starts")
def scale_up_limit(env: Env) -> None:
    with team_queues(env), autoscaler(env, [NodeGroup("a", 8)]) as cloud:
        set_queues(env, a={"limit": {"cpu": 9}})
        with env.scheduler():
            for name, reason in (("g", "Unschedulable"), ("h", "NotReadyForScheduling")):
                env.gang(name, 2, "4", nodeSelector=POOL)
                wait_reason(env, name, reason)
            procs.until("the limit is named", 30, lambda: "asks for no more nodes" in env.pod_condition("h-0")[2])
            assert cloud.scale_up() == 2
            env.pod("small", "1")
            env.wait_bound(1, "small")
            cloud.deliver()
            env.wait_bound(2, "g")
            assert cloud.scale_up() == 0


@test("arriving nodes go to the gang that they were bought for, also after a restart")
def scale_up_hold(env: Env) -> None:
    env.namespace()

    def kept_out(name: str) -> None:
        procs.until(f"{name} is kept out", 30, lambda: "reserved" in env.pod_condition(name)[2])

    with autoscaler(env, [NodeGroup("a", 3)]) as cloud:
        with env.scheduler():
            env.gang("g", 3, "4", nodeSelector=POOL)
            wait_reason(env, "g", "Unschedulable")
            assert cloud.scale_up() == 3
            cloud.deliver(1)
            procs.until("the node is held", 30, lambda: env.events("Reserved"))
            env.pod("small-0", nodeSelector=POOL)
            kept_out("small-0")
        env.pod("small-1", nodeSelector=POOL)
        with env.scheduler():
            kept_out("small-1")
            cloud.deliver(1)
            cloud.deliver(1)
            env.wait_bound(3, "g")
        assert not env.bound("small")
