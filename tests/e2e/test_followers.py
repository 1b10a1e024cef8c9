"""Placeholders for followers, with a minimal CRD and pods created in their operator's order."""
from harness import procs
from harness.env import Env, condition
from harness.tap import test
from test_adapters import CRDS, add_pod, install
from test_inference import TEMPLATE
from test_safety import forbidden
from test_tenants import PLACEHOLDERS, set_quota

LWS = "leaderworkerset.sigs.k8s.io/"
EXCLUSIVE = {LWS + "exclusive-topology": "rack"}


def idle_stateful_set(env):
    """One that is being deleted, so that its controller leaves the pods alone."""
    path = f"/apis/apps/v1/namespaces/{env.ns}/statefulsets"
    owner = env.api.create(path, {
        "metadata": {"name": "owner", "finalizers": ["example.com/test"]},
        "spec": {"replicas": 0, "selector": {"matchLabels": {"a": "b"}},
                 "template": {"metadata": {"labels": {"a": "b"}}, **TEMPLATE}}})
    env.api.delete(f"{path}/owner")
    return owner, f"{path}/owner"


def add_member(env, owner, index):
    add_pod(env, "lws", index, {
        "labels": {LWS + "name": "lws", LWS + "group-index": "0", LWS + "worker-index": str(index)},
        "annotations": EXCLUSIVE,
        "ownerReferences": [{"apiVersion": "apps/v1", "kind": "StatefulSet", "controller": True,
                             "name": owner["metadata"]["name"], "uid": owner["metadata"]["uid"]}]})


@test("a leader goes where its followers fit, within the quota, and their places survive a restart")
def followers(env):
    follow_leader(env, {"annotations": EXCLUSIVE}, {})


@test("the same holds if the set asks for a rack with placementPolicy, and only its pods have the annotation")
def followers_by_placement_policy(env: Env) -> None:
    follow_leader(env, {}, {"placementPolicy": {"type": "ExclusiveTopology", "topology": "rack"}})


def follow_leader(env: Env, metadata: dict, spec: dict) -> None:
    env.namespace()
    sets = install(env, "leaderworkerset.x-k8s.io", "v1", "LeaderWorkerSet")
    owner, path = idle_stateful_set(env)
    try:
        for name, cpu in (("a0", "2"), ("b0", "1"), ("b1", "1"), ("b2", "1")):
            env.api.create("/api/v1/nodes", {"metadata": {"name": name, "labels": {"pool": "lws", "rack": name[0]}},
                                             "status": {"allocatable": {"cpu": cpu, "pods": "9"}}})
        env.api.create(sets, {
            "apiVersion": "leaderworkerset.x-k8s.io/v1", "kind": "LeaderWorkerSet",
            "metadata": {"name": "lws", **metadata},
            "spec": {"leaderWorkerTemplate": {"size": 3, "workerTemplate": TEMPLATE}, **spec}})
        set_quota(env, {"cpu": "2"})
        with env.scheduler():
            add_member(env, owner, 0)
            procs.until("the quota is reported", 30, lambda: env.events("PlaceholdersRefused"))
            assert not env.bound()
            set_quota(env, {"cpu": "9"})
            procs.until("the placeholders hold", 30, lambda: condition(env.pods()[0], PLACEHOLDERS)[0] == "True")
            env.wait_bound(1)
        for i in range(3):
            add_pod(env, "lws", f"other{i}", {})
        with env.scheduler():
            env.wait_bound(2, "lws-other")
            for i in (1, 2):
                add_member(env, owner, i)
            env.wait_bound(5)
        racks = {pod["metadata"]["name"]: pod["spec"].get("nodeName", "-")[0] for pod in env.pods()}
        assert [racks[f"lws-{i}"] for i in range(3)] == ["b"] * 3, racks
        env.check_permissions()
    finally:
        env.api.patch(path, {"metadata": {"finalizers": None}})
        env.api.call("DELETE", "/api/v1/nodes?labelSelector=pool%3Dlws")
        env.api.delete(f"{CRDS}/leaderworkersets.leaderworkerset.x-k8s.io")


@test("a Spark driver waits for room for its executors, and starts alone if muster may not list its application")
def spark_driver(env: Env) -> None:
    env.namespace()
    applications = install(env, "sparkoperator.k8s.io", "v1beta2", "SparkApplication")
    kind = {"apiVersion": "sparkoperator.k8s.io/v1beta2", "kind": "SparkApplication"}
    try:
        env.api.create("/api/v1/nodes", {"metadata": {"name": "spark", "labels": {"pool": "spark"}},
                                         "status": {"allocatable": {"cpu": "5", "memory": "64Gi", "pods": "9"}}})
        with env.scheduler():
            for index, reason in enumerate(("Holding", "Waiting")):
                meta = env.api.create(applications, {
                    **kind, "metadata": {"name": f"app{index}", "annotations": {"scheduling.muster/gang": "true"}},
                    "spec": {"nodeSelector": {"pool": "spark"}, "driver": {}, "executor": {"instances": 2}},
                })["metadata"]
                add_pod(env, "spark", index, {"ownerReferences": [
                    {**kind, "controller": True, "name": meta["name"], "uid": meta["uid"]}]})
                procs.until(reason, 30, lambda want=reason: condition(env.pods()[-1], PLACEHOLDERS)[1] == want)
                env.wait_bound(1)
            procs.until("the second is refused", 30, lambda: condition(env.pods()[1], "PodScheduled")[0] == "False")
        env.check_permissions()
        with forbidden(env, "sparkapplications"), env.scheduler():
            env.wait_bound(2)
    finally:
        env.api.delete("/api/v1/nodes/spark")
        env.api.delete(f"{CRDS}/sparkapplications.sparkoperator.k8s.io")
