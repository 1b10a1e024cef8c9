"""explain and doctor against a real API server."""
import contextlib
import json
import shlex
import subprocess

from harness import procs
from harness.tap import test
from test_adapters import CRDS, install

RACK, FAULT = "example.com/rack", {"key": "example.com/gpu-error", "effect": "NoSchedule"}


def output(env, command, *target):
    result = subprocess.run([env.command[0], command, *target, "--kubeconfig", env.plane.kubeconfig,
                             "-n", env.ns, "-o", "json"], capture_output=True, check=False)
    assert result.returncode == 3, result
    return json.loads(result.stdout)


@test("doctor reads events and finished pods, and a gang of fixed size keeps its minimum")
def doctor_findings(env):
    env.namespace()
    env.pod("done", group="big")
    env.api.patch(f"/api/v1/namespaces/{env.ns}/pods/done/status", {"status": {"phase": "Failed"}})
    with env.scheduler():
        env.gang("big", 11, cpu="3")
        procs.until("an event", 30, lambda: env.events("FailedScheduling"))
        findings = {f["check"]: f["message"] for f in output(env, "doctor")["findings"]}
        assert "10 of 11 required pods fit" in findings["unschedulable"], findings
        assert "FailedScheduling" in findings["failed-scheduling"], findings
        assert findings["members"] == "pods by phase: 11 Pending, 0 Running, 0 Succeeded, 1 Failed", findings
        kinds = [fix["kind"] for fix in output(env, "explain")["fixes"]]
        assert kinds == ["lowerRequest", "addNodes", "shrinkJob"], kinds


def on(*nodes):
    names = [f"node-{i}" for i in nodes]
    return {"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {
        "nodeSelectorTerms": [{"matchExpressions": [
            {"key": "kubernetes.io/hostname", "operator": "In", "values": names}]}]}}}}


def pod_spec(cpu="2", ports=(), **spec):
    """Two pods of the default size fill a node."""
    return {"schedulerName": "muster", "terminationGracePeriodSeconds": 0, **spec, "containers": [
        {"name": "c", "image": "pause", "ports": list(ports), "resources": {"requests": {"cpu": cpu}}}]}


def job(env, name, size, minimum, **spec):
    env.api.create(f"/apis/batch/v1/namespaces/{env.ns}/jobs", {"metadata": {"name": name}, "spec": {
        "parallelism": size, "scheduling": {"schedulingPolicy": {"gang": {"minCount": minimum}}},
        "template": {"spec": pod_spec(restartPolicy="Never", **spec)}}})


def members(env, name, node, metadata):
    for i in range(4):
        env.api.create(f"/api/v1/namespaces/{env.ns}/pods", {
            "metadata": {"name": f"{name}-{i}", **metadata}, "spec": pod_spec(**on(node))})


def patch_node(env, index, labels=None, **spec):
    env.api.patch(f"/api/v1/nodes/node-{index}", {"metadata": {"labels": labels or {}}, "spec": spec})


def run_commands(env, target, kind, count=1):
    fixes = output(env, "explain", target)["fixes"]
    fix = next((f for f in fixes if f["kind"] == kind), None)
    assert fix and len(fix.get("commands", [])) == count, (target, kind, fixes)
    for command in fix["commands"]:
        env.plane.kubectl(*shlex.split(command)[1:])
    return fix


def running_jobs(env):
    """What is in the way of the jobs below, and the gang that is to lose its node."""
    env.pod("scratch", cpu="4", **on(1))
    job(env, "batch", 2, 2, **on(2))
    env.pod("low", cpu="4", **on(3))
    env.group("pinned", 2, schedulingConstraints={"topology": [{"key": RACK}]})
    env.api.create(f"/apis/apps/v1/namespaces/{env.ns}/replicasets", {
        "metadata": {"name": "pinned"},
        "spec": {"replicas": 2, "selector": {"matchLabels": {"app": "pinned"}}, "template": {
            "metadata": {"labels": {"app": "pinned"}},
            "spec": pod_spec(schedulingGroup={"podGroupName": "pinned"}, **on(7, 8))}}})
    env.wait_bound(6)
    patch_node(env, 7, taints=[FAULT])
    patch_node(env, 8, unschedulable=False)
    env.api.delete(f"/api/v1/namespaces/{env.ns}/pods/{env.pods('pinned')[0]['metadata']['name']}")


def pending_jobs(env, volcano, pytorch):
    for name, node in ("cordon", 0), ("delete", 1), ("suspend", 2), ("preempt", 3):
        job(env, name, 2, 2, **on(node))
    env.gang("native", 4, cpu="2", minimum=3, **on(4))
    job(env, "elastic", 4, 3, **on(5))
    env.api.create(volcano, {"apiVersion": "scheduling.volcano.sh/v1beta1", "kind": "PodGroup",
                             "metadata": {"name": "foreign"}, "spec": {"minMember": 3}})
    members(env, "foreign", 6, {"annotations": {"scheduling.k8s.io/group-name": "foreign"}})
    owner = env.api.create(pytorch, {
        "apiVersion": "kubeflow.org/v1", "kind": "PyTorchJob", "metadata": {"name": "torch"},
        "spec": {"elasticPolicy": {"minReplicas": 3, "maxReplicas": 4}, "pytorchReplicaSpecs": {
            "Worker": {"replicas": 4, "template": {"spec": pod_spec(**on(9))}}}}})
    members(env, "torch-worker", 9, {
        "labels": {"training.kubeflow.org/replica-type": "worker"},
        "ownerReferences": [{"apiVersion": "kubeflow.org/v1", "kind": "PyTorchJob", "name": "torch",
                             "uid": owner["metadata"]["uid"], "controller": True}]})
    job(env, "label", 3, 3, cpu="0", ports=[{"containerPort": 80, "hostPort": 80}],
        nodeSelector={"tier": "fast"})
    env.api.create(f"/api/v1/namespaces/{env.ns}/persistentvolumeclaims", {
        "metadata": {"name": "data"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}})
    env.pod("reader", cpu="0", volumes=[{"name": "d", "persistentVolumeClaim": {"claimName": "data"}}])
    procs.until("the controllers have created all pods", 30, lambda: len(env.pods()) == 34)


@contextlib.contextmanager
def prepared_cluster(env):
    volcano = install(env, "scheduling.volcano.sh", "v1beta1")
    pytorch = install(env, "kubeflow.org", "v1", "PyTorchJob")
    classes = "/apis/scheduling.k8s.io/v1/priorityclasses"
    for name in (c["metadata"]["name"] for c in env.api.items(classes)):
        if not name.startswith("system-"):  # left by other tests; a remedy would use it
            env.api.delete(f"{classes}/{name}")
    try:
        for i in range(9):
            patch_node(env, i, {"tier": "fast" if i in (4, 5) else "slow", RACK: f"r{i}"},
                       unschedulable=i in (0, 8))
        yield volcano, pytorch
    finally:
        for i in range(10):
            patch_node(env, i, {"tier": None, RACK: None}, unschedulable=False, taints=None)
        env.api.delete(f"/apis/apps/v1/namespaces/{env.ns}/replicasets/pinned")
        env.api.delete(f"{classes}/preempt-1")
        for name in "podgroups.scheduling.volcano.sh", "pytorchjobs.kubeflow.org":
            env.api.delete(f"{CRDS}/{name}")
            procs.until("the CRD is gone", 30, lambda n=name: env.api.raw("GET", f"{CRDS}/{n}")[0] == 404)


@test("the server accepts each kind of command that explain prints, and the job then starts")
def remedy_commands(env):
    env.namespace()
    with prepared_cluster(env) as (volcano, pytorch), env.scheduler():
        running_jobs(env)
        pending_jobs(env, volcano, pytorch)
        run_commands(env, "pod/reader", "provideClaim")  # these two only read
        run_commands(env, "podgroup/pinned", "repairNodes")
        run_commands(env, "job/label", "labelNodes")
        run_commands(env, "podgroup/pinned", "restartGang")
        run_commands(env, "job/cordon", "uncordon")
        assert "delete" in run_commands(env, "job/delete", "freeResource")["commands"][0]
        assert "suspend\":true" in run_commands(env, "job/suspend", "freeResource")["commands"][0]
        for target in "podgroup/native", "job/elastic", "podgroup/foreign", "pytorchjob/torch":
            run_commands(env, target, "lowerMinCount")
        fix = run_commands(env, "job/preempt", "raisePriority")
        assert fix["changes"][0]["jobs"] == ["pod/low"], fix
        assert fix["edits"] == [{"change": 0, "object": "job/preempt", "recreate": True,
                                 "field": "spec.template.spec.priorityClassName"}], fix
        env.plane.kubectl("delete", "-n", env.ns, "job/preempt")
        job(env, "preempt", 2, 2, priorityClassName=json.loads(fix["manifest"].split(": ")[1]), **on(3))
        for name in "cordon", "delete", "suspend", "preempt", "native", "elastic", "foreign", "torch":
            env.wait_bound(2, name)
        env.wait_bound(3, "label")
        procs.until("the gang runs in the other rack", 30, lambda: [
            pod["spec"].get("nodeName") for pod in env.pods("pinned")] == ["node-8"] * 2)
