"""The chart's adoption of namespaces, and what the commands know of dedicated nodes."""
import json
from pathlib import Path

from harness import charts, procs
from harness.charts import ADOPT, admitted, plain_pod
from harness.env import PODS, condition
from harness.tap import Skip, test

SELECTOR = {"example.com/pool": "gpu", "gangs": "true"}
LABELS = [f"{key}={value}" for key, value in SELECTOR.items()]
VALUES = [r"dedicatedNodes.example\.com/pool=gpu", "dedicatedNodes.gangs=true"]
TOLERATIONS = [{"key": key, "value": value} for key, value in SELECTOR.items()]
GPU = {"key": "nvidia.com/gpu", "operator": "Exists", "effect": "NoSchedule"}


def begin(env):
    if env.stand_in:
        raise Skip("the chart passes muster's own flags")
    env.namespace()


def muster(env, *arguments):
    return procs.run([env.command[0], *arguments, "--kubeconfig", env.plane.kubeconfig], check=False)


def findings(env, check):
    return {f.get("object"): f["message"] for f in json.loads(muster(env, "preflight", "-o", "json"))["findings"]
            if f["check"] == check}


def job(env, name, size, cpu, gang):
    container = {"name": "c", "image": "pause", "resources": {"requests": {"cpu": cpu}}}
    env.api.create(f"/apis/batch/v1/namespaces/{env.ns}/jobs", {
        "metadata": {"name": name, "annotations": {"scheduling.muster/gang": gang}},
        "spec": {"parallelism": size, "template": {"spec": {"restartPolicy": "Never", "containers": [container]}}}})
    procs.until("the Job has its pods", 60, lambda: len(env.pods(name)) == size)


def placement(pod):
    spec = pod["spec"]
    return (spec.get("schedulerName", "default-scheduler"), spec.get("nodeSelector", {}),
            [t for t in spec.get("tolerations", []) if not t["key"].startswith("node.kubernetes.io/")],
            pod["metadata"].get("labels", {}).get(ADOPT))


def check_pods(env):
    """The server and `simulate` change the same pods in the same way."""
    owner = {"apiVersion": "apps/v1", "kind": "DaemonSet", "name": "d", "uid": "d", "controller": True}
    adopted = ("muster", SELECTOR, TOLERATIONS, "true")
    cases = [
        (plain_pod(), adopted), (plain_pod(schedulerName="muster"), adopted),
        (plain_pod({"labels": {"a": "b"}}, nodeSelector={"a": "b", "gangs": "true"}, tolerations=[GPU]),
         ("muster", {"a": "b", **SELECTOR}, [GPU, *TOLERATIONS], "true")),
        (plain_pod(nodeSelector={"gangs": "no"}), ("default-scheduler", {"gangs": "no"}, [], "false")),
        *((pod, placement(pod)) for pod in (
            plain_pod(schedulerName="other"), plain_pod(nodeName="node-9"), plain_pod({"ownerReferences": [owner]}),
            plain_pod({"labels": {ADOPT: "false"}})))]
    for i, (pod, _) in enumerate(cases):
        pod["metadata"] |= {"name": f"case{i}", "namespace": env.ns}
    file = Path(env.plane.path("adopted.json"))
    file.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": [pod for pod, _ in cases]}))
    output = muster(env, "simulate", "-f", str(file), "-o", "json")
    items = json.JSONDecoder().raw_decode(output, output.index("{\n"))[0]["items"]
    simulated = {item["metadata"]["name"]: item for item in items}
    for pod, want in cases:
        for got in (admitted(env, pod), simulated[pod["metadata"]["name"]]):
            assert placement(got) == want, (pod, placement(got))
    own = plain_pod(charts.own_pod(env)["metadata"])
    assert placement(admitted(env, own)) == placement(own)
    assert placement(admitted(env, plain_pod(), "default")) == placement(plain_pod())


@test("one label gives a namespace's pods to muster, also those of running Jobs, until the chart is uninstalled")
def adoption_by_label(env):
    begin(env)
    for gang in ("true", "false"):
        job(env, f"old-{gang}", 2, "10m", gang)
    for pod in env.pods():
        name = pod["metadata"]["name"]
        env.api.create(f"{PODS.format(env.ns)}/{name}/binding",
                       {"metadata": {"name": name}, "target": {"name": "node-9"}})
    with charts.release(env, "adoptNamespaces=true", *VALUES), charts.dedicated(env, ["node-0"], *LABELS):
        charts.adopt(env)
        check_pods(env)
        for gang in ("true", "false"):
            env.api.patch(f"/apis/batch/v1/namespaces/{env.ns}/jobs/old-{gang}", {"spec": {"parallelism": 3}})
        env.wait_bound(6, "old")
        assert "mixed-scheduler" not in muster(env, "doctor", "-n", env.ns, "-o", "json")

        job(env, "new", 2, "3", "true")
        procs.until("the gang is refused", 60,
                    lambda: all(condition(p, "PodScheduled")[1] == "Unschedulable" for p in env.pods("new")))
        assert "is a gang by its annotation" in findings(env, "gangs")[f"Job {env.ns}/new"]
        with charts.dedicated(env, ["node-1"], *LABELS):
            env.wait_bound(2, "new")
        assert {p["spec"]["nodeName"] for p in env.pods("new")} == {"node-0", "node-1"}
    charts.await_scheduler(env, "default-scheduler")
    assert placement(admitted(env, plain_pod())) == placement(plain_pod())
    assert "nothing was found" in findings(env, "adoption")[f"Namespace {env.ns}"]
    with charts.release(env, "adoptNamespaces=true"):
        charts.await_scheduler(env, "muster")
        assert placement(admitted(env, plain_pod())) == ("muster", {}, [], "true")
    env.plane.kubectl("label", "namespace", env.ns, f"{ADOPT}-")


@test("explain names the label of dedicated nodes, and preflight the DaemonSet that their taint excludes")
def dedicated_advice(env):
    begin(env)
    sets, name = f"/apis/apps/v1/namespaces/{env.ns}/daemonsets", f"DaemonSet {env.ns}/driver"

    def wants(count):
        procs.until(f"the DaemonSet wants {count} pods", 60,
                    lambda: env.api.get(f"{sets}/driver")["status"]["desiredNumberScheduled"] == count)

    with charts.release(env, *VALUES) as notes:
        env.pod("waits", tolerations=TOLERATIONS)
        procs.until("the pod is refused", 60, lambda: env.pod_condition("waits")[0] == "False")
        snapshot = Path(env.plane.path("dedicated.yaml"))
        snapshot.write_text(muster(env, "snapshot", "--redact"))
        ask = ["explain", "pod/waits", "-n", env.ns, "-o", "json"]
        for text in (notes, muster(env, *ask), procs.run([env.command[0], *ask, "-f", str(snapshot)], check=False)):
            assert f"kubectl label node NODE... {' '.join(LABELS)}" in text and "it fits" not in text, text

        spec = plain_pod(tolerations=[GPU], nodeSelector={"kubernetes.io/hostname": "node-0"})["spec"]
        env.api.create(sets, {"metadata": {"name": "driver"}, "spec": {
            "selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": spec}}})
        try:
            wants(1)
            with charts.dedicated(env, ["node-0"], *LABELS):
                for pod in procs.until("the DaemonSet has its pod", 60, lambda: env.pods("driver")):
                    env.api.delete(f"{PODS.format(env.ns)}/{pod['metadata']['name']}")
                wants(0)
                assert "keeps its new pods off 1 node(s)" in findings(env, "dedicated-nodes")[name]
                advised = json.loads(notes.split("  tolerations: ")[1].splitlines()[0])
                env.api.patch(f"{sets}/driver", {"spec": {"template": {"spec": {"tolerations": [GPU, *advised]}}}})
                wants(1)
                assert name not in findings(env, "dedicated-nodes")
                env.wait_bound(1, "waits")
        finally:
            env.api.delete(f"{sets}/driver")
