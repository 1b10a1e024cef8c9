"""Services keep their GPUs under the real Deployment and StatefulSet controllers."""
import time

from harness import procs
from harness.env import PODS, SCHEDULER
from harness.tap import Skip, test

GPU, REPLICAS = "nvidia.com/gpu", 3
SERVICES = {
    "surge": ("deployments", {"strategy": {"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 1}}}),
    "rolling": ("deployments", {"strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}}),
    "recreate": ("deployments", {"strategy": {"type": "Recreate"}}),
    "stateful": ("statefulsets", {}),
}


def pod_spec(image):
    return {"schedulerName": SCHEDULER,
            "containers": [{"name": "c", "image": image, "resources": {"limits": {GPU: "1"}}}]}


def all_run(env, image):
    assert not env.bound("job"), "a waiting job has taken a replica's GPU"
    return [(p["spec"]["containers"][0]["image"], p["status"]["phase"], "deletionTimestamp" in p["metadata"])
            for p in env.pods("s-")] == [(image, "Running", False)] * REPLICAS * len(SERVICES)


def age(env):
    """The replicas seem to have run for an hour, since a hold lasts no longer than that."""
    start = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600))
    for pod in env.pods("s-"):
        env.api.patch(f"{PODS.format(env.ns)}/{pod['metadata']['name']}/status", {"status": {"startTime": start}})


@test("on a full cluster, updates of services bind no waiting job, and a scale-down or deletion does")
def services_keep_gpus(env):
    if env.stand_in:
        raise Skip("kube-scheduler holds nothing")
    env.namespace()
    nodes, paths = env.hollow.add_nodes(REPLICAS, "serving", extended={GPU: str(len(SERVICES))}), []
    try:
        with env.scheduler():
            for name, (plural, spec) in SERVICES.items():
                collection = f"/apis/apps/v1/namespaces/{env.ns}/{plural}"
                env.api.create(collection, {"metadata": {"name": f"s-{name}"}, "spec": {
                    "replicas": REPLICAS, "selector": {"matchLabels": {"app": name}}, **spec,
                    "template": {"metadata": {"labels": {"app": name}}, "spec": pod_spec("first")}}})
                paths.append(f"{collection}/s-{name}")
            procs.until("the services run", 60, lambda: all_run(env, "first"))
        with env.scheduler():  # This one learns of the services from its lists.
            for i in range(REPLICAS * len(SERVICES)):
                env.api.create(PODS.format(env.ns), {"metadata": {"name": f"job-{i}"}, "spec": pod_spec("job")})
            procs.until("the jobs wait", 30, lambda: env.pod_condition("job-0")[0] == "False")
            for image in ("second", "first"):
                age(env)
                for path in paths:
                    env.api.patch(path, {"spec": {"template": {"spec": pod_spec(image)}}})
                procs.until(f"all replicas run {image}", 60, lambda image=image: all_run(env, image))
            age(env)
            for path, replicas in zip(paths, (2, 2, 0, 2), strict=True):
                env.api.patch(path, {"spec": {"replicas": replicas}})
            env.wait_bound(6, "job", 30)
            for path in paths:
                env.api.delete(path)
            env.wait_bound(12, "job", 30)
            env.check_permissions()
    finally:
        for path in paths:
            env.api.delete(path)
        for node in nodes:
            env.hollow.nodes.remove(node)
            env.api.delete(f"/api/v1/nodes/{node}")
