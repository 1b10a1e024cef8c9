"""Scale-down, topology domains and refusals, with a stand-in for Cluster Autoscaler."""
import contextlib
import json
import subprocess

from harness import procs
from harness.autoscaler import POOL, SAFE_TO_EVICT, ZONE, NodeGroup, autoscaler
from harness.autoscaling import CLASS
from harness.env import PODS, condition
from harness.tap import test
from test_health import gang_args


def ask(env, *command):
    result = subprocess.run([env.command[0], *command, "--kubeconfig", env.plane.kubeconfig,
                             "-n", env.ns, "-o", "json"], capture_output=True, check=False, text=True)
    assert result.returncode in (0, 3), result
    return result.stdout


def findings(env, check):
    return [f for f in json.loads(ask(env, "doctor"))["findings"] if f["check"] == check]


def wait_reasons(env, unschedulable=0, waiting=0, message=""):
    def reached():
        conditions = [condition(p, "PodScheduled") for p in env.pods("g-")]
        reasons = sorted(reason for _, reason, text in conditions if message in text)
        return reasons == ["Unschedulable"] * unschedulable + ["WaitingForCapacity"] * waiting
    procs.until(f"{unschedulable} members are Unschedulable and {waiting} wait", 60, reached)


def wait_request(cloud):
    procs.until("one new request", 60, lambda: ["status" in r for r in cloud.requests()] == [False])


@contextlib.contextmanager
def requesting(env, more=""):
    with gang_args(env, f"provisioningClassName: {CLASS}, {more}"), env.scheduler():
        yield


@test("scale-down spares a running gang, and doctor finds one that is not protected")
def autoscaler_spares_gangs(env):
    env.namespace()
    maps = f"/api/v1/namespaces/{env.ns}/configmaps"
    with autoscaler(env, [NodeGroup("a", 2, initial=2)]) as cloud, env.scheduler():
        for i, node in enumerate(cloud.nodes):
            env.pod(f"other-{i}", "3", nodeName=node.name)
        env.gang("g", 2, nodeSelector=POOL, restartPolicy="Never")
        env.wait_bound(2, "g-")
        for i in range(2):
            env.api.delete(f"{PODS.format(env.ns)}/other-{i}", grace=0)
        for pod in env.pods("g-"):
            annotations = pod["metadata"]["annotations"]
            assert annotations == {SAFE_TO_EVICT: "false", "karpenter.sh/do-not-disrupt": "true"}, pod
        assert cloud.scale_down() == []
        env.api.create(maps, {"metadata": {"name": "cluster-autoscaler-status"}})
        try:
            assert not findings(env, "scale-down")
            env.api.patch(f"{PODS.format(env.ns)}/g-0", {"metadata": {"annotations": None}})
            finding, = findings(env, "scale-down")
        finally:
            env.api.delete(f"{maps}/cluster-autoscaler-status")
        assert f"{SAFE_TO_EVICT}=false" in finding["remedy"], finding
        assert len(cloud.scale_down()) == 1


@test("a gang that needs one zone gets its nodes in one that can grow")
def autoscaler_one_zone(env):
    env.namespace()
    groups = [NodeGroup("a", 3, {ZONE: "a"}, initial=2), NodeGroup("b", 8, {ZONE: "b"}, initial=2)]
    with autoscaler(env, groups, requests=True) as cloud, requesting(env):
        env.group("g", 4, schedulingConstraints={"topology": [{"key": ZONE}]})
        for i in range(4):
            env.pod(f"g-{i}", "4", group="g", nodeSelector=POOL)
        for bought in (0, 2):
            wait_request(cloud)
            assert cloud.scale_up() == bought
        cloud.deliver()
        env.wait_bound(4, "g-")
        assert cloud.sizes() == {"a": 2, "b": 4}


@test("a refused gang buys nothing after the timeout, and explain shows both kinds of refusal")
def autoscaler_refusal(env):
    env.namespace()
    with autoscaler(env, [NodeGroup("a", 4)], requests=True) as cloud:
        with requesting(env):
            env.gang("g", 6, cpu="4", nodeSelector=POOL)
            wait_request(cloud)
            assert cloud.scale_up() == 0
            wait_reasons(env, waiting=6, message="CapacityIsNotFound")
            assert "check its maximum" in ask(env, "explain", "pg/g")
        with requesting(env, "provisioningTimeout: 1s"):  # The refused request is renewed. Nobody answers the second.
            events = procs.until("a timeout", 60, lambda: env.events("ProvisioningFailed"))
            assert all("-2: no answer" in e["note"] for e in events), events
            wait_reasons(env, unschedulable=6)
            procs.until("it is deleted", 60, lambda: not cloud.requests())
        assert cloud.scale_up() == 4
        assert "max node group size reached" in ask(env, "explain", "pg/g")
        finding, = findings(env, "scale-up")
        assert "stay idle" in finding["message"], finding
        env.api.create(f"/api/v1/namespaces/{env.ns}/events", {
            "metadata": {"name": "k"}, "reason": "FailedScheduling", "source": {"component": "karpenter"},
            "message": "exceeds limits", "lastTimestamp": "2100-01-01T00:00:00Z",
            "involvedObject": {"kind": "Pod", "namespace": env.ns, "name": "g-3"}})
        assert "Karpenter adds no node: exceeds limits" in ask(env, "explain", "pg/g")


@test("scale-down leaves a refused gang the free nodes that it waits with")
def autoscaler_keeps_free_nodes(env):
    env.namespace()
    with autoscaler(env, [NodeGroup("a", 4, initial=4)], requests=True) as cloud, requesting(env):
        env.pod("other", "4", nodeName=cloud.nodes[0].name)
        env.gang("g", 4, cpu="4", nodeSelector=POOL)
        wait_request(cloud)
        assert cloud.scale_up() == 0
        wait_reasons(env, unschedulable=3, waiting=1)
        assert cloud.scale_down() == []
        env.api.delete(f"{PODS.format(env.ns)}/other", grace=0)
        env.wait_bound(4, "g-")
