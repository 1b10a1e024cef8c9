"""A missing permission disables one feature, and the roles suffice on the oldest server."""
import contextlib
import os

from harness import procs, recordings
from harness.env import PODS, SCHEDULER
from harness.tap import test
from test_adapters import LABEL, all_fit, chart_scheduler, install_chart, old_cluster, two_of_three_fit
from test_devices import GPU, devices
from test_preflight import preflight
from test_safety import begin, forbidden

OLDEST = "1.29"
CLAIMS = "resourceclaims", "resourceclaims/status", "resourceclaims/binding"


def label_gang(name, size):
    return {LABEL + "name": name, LABEL + "min-available": str(size)}


def schedules_pods_and_gangs(env):
    env.pod("plain")
    env.gang("native", 3)
    for i in range(3):
        env.pod(f"labelled-{i}", labels=label_gang("labelled", 3))
    env.gang("too-large", 11, cpu="3")
    env.wait_bound(7, seconds=30)
    procs.until("the large gang is refused", 30, lambda: env.group_condition("too-large")[0] == "False")
    assert not env.bound("too-large")


def forbidden_resources(scheduler):
    return {labels.split('"')[3] for labels in scheduler.gauges("muster_resource_unavailable")
            if 'reason="Forbidden"' in labels}


@test("without the rights to DRA only pods that need it are held, until the rights arrive")
def access_role_without_devices(env):
    node = "/api/v1/nodes/node-0/status"
    begin(env)
    with forbidden(env, "deviceclasses", "resourceslices", "devicetaintrules", *CLAIMS):
        env.api.patch(node, {"status": {"allocatable": {"example.com/plugin": "1"}}})
        scheduler = env.add_scheduler(supervised=False)
        env.pod("claimed", resourceClaims=GPU)
        for name in ("plugin", "gpu"):
            env.api.create(PODS.format(env.ns), {"metadata": {"name": name}, "spec": {
                "schedulerName": SCHEDULER, "terminationGracePeriodSeconds": 0, "containers": [
                    {"name": "c", "image": "pause", "resources": {"limits": {f"example.com/{name}": "1"}}}]}})
        env.wait_bound(1, "plugin", 30)
        env.api.delete(f"{PODS.format(env.ns)}/plugin", 0)
        env.api.patch(node, {"status": {"allocatable": {"example.com/plugin": None}}})
        schedules_pods_and_gangs(env)
        for name in ("claimed", "gpu"):
            assert "may not list deviceclasses.resource.k8s.io" in env.pod_condition(name)[2]
        assert {f"{name}.resource.k8s.io" for name in ("deviceclasses", "resourceslices", "resourceclaims")
                } <= forbidden_resources(scheduler)
        found = preflight(env, env.plane.kubeconfig)
        assert "so pods that need DRA devices are held" in found["rbac", "warning"], found
        assert ("rbac", "blocker") not in found, found
    with devices(env, 1, fresh=False):
        env.wait_bound(1, "claimed", 90)
        env.wait_bound(1, "gpu", 30)
        assert not forbidden_resources(scheduler)
        for pod in env.pods():
            if pod["metadata"]["name"] not in ("claimed", "gpu"):
                env.api.delete(f"{PODS.format(env.ns)}/{pod['metadata']['name']}", 0)


@test("without the right to update claims, pods, gangs and claims are scheduled")
def access_role_without_updates(env):
    with forbidden(env, *CLAIMS, verb="update"), devices(env, 1), env.scheduler():
        schedules_pods_and_gangs(env)
        env.api.call("DELETE", PODS.format(env.ns), {"kind": "DeleteOptions", "apiVersion": "v1",
                                                     "gracePeriodSeconds": 0})
        env.pod("claimed", resourceClaims=GPU)
        env.wait_bound(1, "claimed", 30)


@contextlib.contextmanager
def static_pod(env):
    """The static pod's configuration, as the user that kubeadm gives to the scheduler."""
    folder = os.path.join(env.root, "deploy", "static-pod")
    env.plane.kubectl("apply", "-k", folder)
    kubeconfig = env.plane.write_kubeconfig("scheduler.conf", f'token: "{env.plane.scheduler_token}"')
    config = env.plane.path("static-pod.yaml")
    with open(os.path.join(folder, "scheduler.yaml")) as source, open(config, "w") as f:
        f.write(source.read().replace("/etc/kubernetes/scheduler.conf", kubeconfig))
    argv = recordings.recorded([*env.command, "--config", config, "--secure-port", "0"], env.plane.directory)
    program = procs.Program("static-pod", argv, env.plane.path("static-pod.log")).start()
    try:
        yield program
    finally:
        program.stop()


def mounts_a_volume(env, name, scheduler):
    env.api.create("/api/v1/persistentvolumes", {"metadata": {"name": name}, "spec": {
        "capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"],
        "csi": {"driver": "example.com", "volumeHandle": name}}})
    env.api.create(f"/api/v1/namespaces/{env.ns}/persistentvolumeclaims", {
        "metadata": {"name": name, "annotations": {"pv.kubernetes.io/bind-completed": "yes"}},
        "spec": {"volumeName": name, "accessModes": ["ReadWriteOnce"],
                 "resources": {"requests": {"storage": "1Gi"}}}})
    env.api.create(PODS.format(env.ns), {"metadata": {"name": name}, "spec": {
        "schedulerName": scheduler, "containers": [{"name": "c", "image": "pause"}],
        "volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": name}}]}})
    env.wait_bound(1, name, 30)


@test(f"on v{OLDEST}, the chart and the static pod's role schedule gangs and pods with volumes")
def access_oldest_server(outer):
    with old_cluster(outer, "oldest", OLDEST) as env:
        limit = "queues.source=ConfigMap", "queues.list[0].name=a", r"queues.list[0].limit.nvidia\.com/gpu=8"
        assert "has no ValidatingAdmissionPolicy" in install_chart(env, *limit)
        install_chart(env)
        for running, scheduler in ((chart_scheduler(env, "chart"), "muster"), (static_pod(env), "default-scheduler")):
            with running as program:
                two_of_three_fit(env, scheduler, {"labels": label_gang(scheduler, 3)}, scheduler)
                all_fit(env, scheduler)
                mounts_a_volume(env, f"volume-{scheduler}", scheduler)
            with open(program.log) as log:
                errors = [line for line in log if "forbidden" in line.lower()]
            assert not errors, errors
