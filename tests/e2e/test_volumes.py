"""A gang whose members share a new volume. The test is the provisioner, and Kubernetes binds the claim."""
import contextlib
from datetime import datetime

from harness import procs
from harness.env import NODES, condition
from harness.tap import test
from test_layers import ask
from test_leader import QUICK
from test_safety import ACQUIRED, begin

CLASS = "/apis/storage.k8s.io/v1/storageclasses"
ORDERED, SELECTED = "scheduling.muster/volume-ordered", "volume.kubernetes.io/selected-node"
SIZE, CPU = 3, "3"  # One pod fits on a node.
RIVAL_SIZE = NODES - SIZE + 1
TIMEOUT_S = 12


def notes(env):
    claim = env.api.get(f"/api/v1/namespaces/{env.ns}/persistentvolumeclaims/data")
    return claim["metadata"].get("annotations", {})


def provision(env, **affinity):
    claim = env.api.get(f"/api/v1/namespaces/{env.ns}/persistentvolumeclaims/data")["metadata"]
    env.api.create("/api/v1/persistentvolumes", {
        "metadata": {"name": env.ns},
        "spec": {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteMany"], "storageClassName": env.ns,
                 "csi": {"driver": "files.example.com", "volumeHandle": env.ns},
                 "claimRef": {key: claim[key] for key in ("namespace", "name", "uid")}, **affinity}})


def fail_over(env, leader):
    standby = env.add_scheduler(flags=QUICK)
    leader.kill()
    standby.wait_logged(ACQUIRED, 60)


@contextlib.contextmanager
def ordered_volume(env, failover):
    """Yields once the gang has ordered its volume, and a later gang waits for one of its nodes."""
    begin(env)
    env.api.create(CLASS, {"metadata": {"name": env.ns}, "provisioner": "files.example.com",
                           "volumeBindingMode": "WaitForFirstConsumer"})
    env.api.create(f"/api/v1/namespaces/{env.ns}/persistentvolumeclaims", {
        "metadata": {"name": "data"},
        "spec": {"accessModes": ["ReadWriteMany"], "storageClassName": env.ns,
                 "resources": {"requests": {"storage": "1Gi"}}}})
    try:
        leader = env.add_scheduler(flags=QUICK)
        env.gang("train", SIZE, CPU, volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}])
        order = procs.until("the volume is ordered", 60, lambda: notes(env).get(ORDERED))
        procs.until("each member names the claim", 60, lambda: all(
            'the volume of persistentvolumeclaim "data"' in condition(pod, "PodScheduled")[2]
            for pod in env.pods("train-")))
        env.gang("rival", RIVAL_SIZE, CPU)
        if failover:
            fail_over(env, leader)
        procs.until("the later gang is attempted", 60, lambda: env.pod_condition("rival-0")[0])
        yield
        assert notes(env)[ORDERED] == order, notes(env)
        env.check_binds()
        env.check_permissions()
    finally:
        env.api.delete(f"/api/v1/persistentvolumes/{env.ns}")
        env.api.delete(f"{CLASS}/{env.ns}")


def starts_whole(env, failover):
    with ordered_volume(env, failover):
        assert not env.bound()
        cause = ask(env, "explain", "podgroup/train")["cause"]
        assert "ordered for the PersistentVolumeClaim data" in cause, cause
        provision(env)
        env.wait_bound(SIZE, "train-")
        assert not env.bound("rival-")


def reaches_one_node(env, failover):
    with ordered_volume(env, failover):
        provision(env, nodeAffinity={"required": {"nodeSelectorTerms": [{"matchExpressions": [
            {"key": "kubernetes.io/hostname", "operator": "In", "values": [notes(env)[SELECTED]]}]}]}})
        env.wait_bound(RIVAL_SIZE, "rival-")
        assert not env.bound("train-")


def never_comes(env, failover):
    configuration = env.configuration
    env.configuration += f"  pluginConfig: [{{name: VolumeBinding, args: {{bindTimeoutSeconds: {TIMEOUT_S}}}}}]\n"
    try:
        with ordered_volume(env, failover):
            env.wait_bound(RIVAL_SIZE, "rival-", TIMEOUT_S + 60)
            started = next(c for c in env.bound("rival-")[0]["status"]["conditions"] if c["type"] == "PodScheduled")
            waited = seconds(started["lastTransitionTime"]) - seconds(notes(env)[ORDERED].split()[0])
            env.note(f"the later gang started {waited:.0f} s after the order")
            assert waited >= TIMEOUT_S
            assert not env.bound("train-")
            procs.until("the gang holds no node", 60,
                        lambda: not any(pod["status"].get("nominatedNodeName") for pod in env.pods("train-")))
    finally:
        env.configuration = configuration


def seconds(time):
    return datetime.strptime(time, "%Y-%m-%dT%H:%M:%S%z").timestamp()


@test("a gang that shares a new volume keeps its nodes, and starts whole when the volume exists")
def shared_volume_comes(env):
    starts_whole(env, failover=False)


@test("a new leader starts the gang whole whose volume the last one has ordered")
def shared_volume_comes_after_failover(env):
    starts_whole(env, failover=True)


@test("if a gang's new volume reaches too few nodes, no member is bound and other jobs run")
def shared_volume_is_narrow(env):
    reaches_one_node(env, failover=False)


@test("a new leader binds no member to a volume that reaches too few nodes")
def shared_volume_is_narrow_after_failover(env):
    reaches_one_node(env, failover=True)


@test("if a gang's new volume never comes, other jobs get its nodes at the timeout")
def shared_volume_never_comes(env):
    never_comes(env, failover=False)


@test("a new leader keeps the time at which a volume was ordered")
def shared_volume_never_comes_after_failover(env):
    never_comes(env, failover=True)
