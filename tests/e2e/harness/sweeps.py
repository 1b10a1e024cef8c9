"""sweeps - plain Jobs of one-GPU tasks that run until a test ends them, and kube-scheduler beside muster."""
import contextlib

from . import hollow
from .env import PODS, condition

JOBS = "/apis/batch/v1/namespaces/{}/jobs"


@contextlib.contextmanager
def kube_scheduler(env):
    env.api.delete("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler")
    env.plane.scheduler.start()
    try:
        yield
    finally:
        env.plane.scheduler.stop()


def submit(env, namespace, name, parallelism, **more):
    container = {"name": "c", "image": "pause", "resources": {"limits": {"nvidia.com/gpu": "1"}}}
    spec = {"restartPolicy": "Never", "terminationGracePeriodSeconds": 0, "containers": [container], **more}
    env.api.create(JOBS.format(namespace), {"metadata": {"name": name}, "spec": {
        "parallelism": parallelism, "completions": 100000, "backoffLimit": 100000, "template": {"spec": spec}}})


def resize(env, namespace, name, parallelism):
    env.api.patch(f"{JOBS.format(namespace)}/{name}", {"spec": {"parallelism": parallelism}})


def failures(env, namespace, name):
    status = env.api.get(f"{JOBS.format(namespace)}/{name}")["status"]
    return status.get("failed", 0) + len(status.get("uncountedTerminatedPods", {}).get("failed", []))


def unfinished(env, namespace):
    return env.api.items(PODS.format(namespace) + "?fieldSelector=status.phase!%3DSucceeded")


def holding(env, namespace):
    return [p for p in unfinished(env, namespace) if p["spec"].get("nodeName")]


def waiting(env, namespace):
    """The pods that their scheduler has tried in vain."""
    return [p for p in unfinished(env, namespace) if condition(p, "PodScheduled")[1] == "Unschedulable"]


def finish(env, pods):
    for pod in pods:
        hollow.report(env.api, pod, "Succeeded", False)
