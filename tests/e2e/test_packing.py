"""GPUs are packed by the chart's default values."""
import os

from harness import procs
from harness.api import STRATEGIC
from harness.charts import NAMESPACE, chart, helm
from harness.env import PODS
from harness.process_pods import PodProcess
from harness.tap import Skip, test

GPU = "nvidia.com/gpu"


def gpu_pod(env, name, gpus, **spec):
    env.api.create(PODS.format(env.ns), {"metadata": {"name": name}, "spec": {
        "schedulerName": "muster", "terminationGracePeriodSeconds": 0, **spec,
        "containers": [{"name": "c", "image": "pause", "resources": {"limits": {"cpu": "4", GPU: str(gpus)}}}]}})


@test("installed from the chart, 16 one-GPU pods take two of 16 nodes, and a gang of 8 whole nodes starts")
def packing_by_default(env):
    if env.stand_in:
        raise Skip("kube-scheduler spreads")
    env.namespace()
    env.plane.kubectl("delete", "-k", os.path.join(env.root, "deploy", "overlays", "second-scheduler"))
    nodes, program = env.hollow.add_nodes(16, prefix="gpu", cpu="96"), None
    try:
        for node in nodes:
            env.api.patch(f"/api/v1/nodes/{node}/status",
                          {"status": {"capacity": {GPU: "8"}, "allocatable": {GPU: "8"}}}, kind=STRATEGIC)
        procs.until("the nodes are ready", 60,
                    lambda: not any(n["spec"].get("taints") for n in env.api.items("/api/v1/nodes")
                                    if n["metadata"]["name"] in nodes))
        # No replicas, because the test runs the Deployment's pod itself.
        helm(env, "install", "--create-namespace", "muster", *chart(env, "replicas=0"))
        deployment = env.api.get(f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/muster")
        pod = {"metadata": {"name": "packing", "namespace": NAMESPACE}, "spec": deployment["spec"]["template"]["spec"]}
        program = PodProcess(env.plane, env.command, env.plane.path("helm"), pod).program.start()
        for i in range(16):
            gpu_pod(env, f"small-{i}", 1)
        env.wait_bound(16, "small")
        assert len({p["spec"]["nodeName"] for p in env.bound("small")}) == 2
        top = procs.run([env.command[0], "top", "--kubeconfig", env.plane.kubeconfig])
        assert f"{GPU}: 14 of 16 nodes wholly free, 0 of 112 free devices stranded" in top, top
        env.group("train", 8)
        for i in range(8):
            gpu_pod(env, f"train-{i}", 8, schedulingGroup={"podGroupName": "train"})
        env.wait_bound(8, "train")
    finally:
        if program:
            program.stop()
        helm(env, "uninstall", "--ignore-not-found", "muster")
        env.deploy("second-scheduler")
        for node in nodes:
            env.hollow.nodes.remove(node)
            env.api.delete(f"/api/v1/nodes/{node}")
