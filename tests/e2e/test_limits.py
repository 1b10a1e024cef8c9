"""The chart's admission policy for queues with a limit on devices, and what preflight says of it."""
import contextlib
import json
from pathlib import Path

from harness import charts, procs
from harness.api import ApiError
from harness.charts import ADOPT, admitted, chart, helm, plain_pod
from harness.env import PODS, condition
from harness.tap import test
from test_adoption import findings, muster
from test_shared_nodes import GPU, NODE, gpu_node, kube_scheduler, spec, wait_running

QUEUE = "scheduling.muster/queue"
CLAIM = {"resourceClaims": [{"name": "c", "resourceClaimName": "c"}]}
LIMITED = r"queues.list[0].name=a,queues.list[0].limit.nvidia\.com/gpu=8"


def gpu_pod(metadata=None, gpus=1, **more):
    return plain_pod(metadata, **spec(gpus, **more))


def asking(resource, kind="containers"):
    return plain_pod(**{kind: [{"name": "asks", "image": "pause", "resources": {"limits": {resource: "1"}}}]})


def refusal(env, pod, namespace=None):
    try:
        admitted(env, pod, namespace)
    except ApiError as error:
        assert "muster-limit-" in error.message, error
        return error.message
    return None


def as_editor(env, one):
    file = Path(env.plane.path("edited.json"))
    file.write_text(json.dumps(one))
    return env.plane.kubectl("create", "--as=ann", "-n", env.ns, "-f", str(file), check=False)


def workload(kind, name, pod_spec, **more):
    template = {"metadata": {"labels": {"app": name}}, "spec": pod_spec}
    return {"apiVersion": "apps/v1", "kind": kind, "metadata": {"name": name},
            "spec": {"template": template, "selector": {"matchLabels": {"app": name}}, **more}}


def values_file(env):
    ns = env.ns
    for suffix in "marked", "free", "exempt", "adopted", "operator":
        env.api.create("/api/v1/namespaces", {"metadata": {"name": f"{ns}-{suffix}"}})
    env.plane.kubectl("label", "namespace", f"{ns}-marked", f"{QUEUE}=a")
    env.plane.kubectl("label", "namespace", f"{ns}-adopted", f"{ADOPT}=true")
    file = Path(env.plane.path("limits.json"))
    file.write_text(json.dumps({"adoptNamespaces": True, "extraSchedulerNames": ["second"], "queues": {
        "exemptNamespaces": [f"{ns}-exempt"], "exemptSchedulers": ["exempt"], "poolLabel": "model", "list": [
            {"name": "lab", "namespaces": [ns, f"{ns}-exempt", f"{ns}-adopted"], "limit": {GPU: 2}},
            {"name": "a", "parent": "lab"}, {"name": "free", "namespaces": [f"{ns}-free"], "limit": {"cpu": 1}},
            {"name": "open", "namespaces": ["*"], "limit": {"deviceclass/fpga@new": 1}},
            {"name": "default", "namespaces": ["*"], "limit": {"amd.com/gpu": 1}}]}}))
    return str(file)


@contextlib.contextmanager
def installed_pod(env):
    """preflight finds the installed queues through muster's pod, which the tests run only as a process."""
    pods = PODS.format(charts.NAMESPACE)
    gated = charts.own_pod(env)["spec"] | {"schedulingGates": [{"name": "example.com/never"}]}
    env.api.create(pods, {"metadata": {"name": "muster"}, "spec": gated})
    try:
        yield
    finally:
        env.api.delete(f"{pods}/muster", 0)


def check_coverage(env, values):
    """The API server and preflight judge each pod alike."""
    def owned(kind):
        return {"ownerReferences": [{"apiVersion": "apps/v1", "kind": kind, "name": "x", "uid": "x"}]}
    refused = [("", gpu_pod()), ("", asking(GPU, "initContainers")), ("", asking("nvidia.com/mig-1g.10gb")),
               ("", asking("deviceclass.resource.kubernetes.io/x")), ("-marked", gpu_pod()),
               ("-adopted", gpu_pod({"labels": {ADOPT: "false"}})), ("-adopted", gpu_pod(nodeName=NODE)),
               ("-free", plain_pod({"labels": {QUEUE: "open"}}, **CLAIM)), ("-operator", asking("amd.com/gpu"))]
    passed = [("", plain_pod()), ("", gpu_pod(gpus=0)), ("", asking("rdma/hca")), ("", asking("amd.com/gpu")),
              ("", gpu_pod(schedulerName="second")), ("", gpu_pod(schedulerName="exempt")),
              ("", gpu_pod(owned("DaemonSet"))), ("", gpu_pod(owned("ClusterPolicy"), nodeName=NODE)),
              ("", gpu_pod({"annotations": {"kubernetes.io/config.mirror": "x"}}, nodeName=NODE)),
              ("-exempt", gpu_pod()), ("-adopted", gpu_pod()), ("-free", plain_pod(**CLAIM)), ("-operator", gpu_pod())]
    for i, (suffix, pod) in enumerate(refused + passed):
        pod["metadata"] |= {"name": f"case{i}", "namespace": env.ns + suffix}
    pods = [pod for _, pod in refused + passed]
    wanted = {f"Pod {env.ns}{suffix}/{pod['metadata']['name']}" for suffix, pod in refused}

    def by_server():
        return {f"Pod {pod['metadata']['namespace']}/{pod['metadata']['name']}" for pod in pods
                if refusal(env, pod, pod["metadata"]["namespace"])}
    procs.until("all policies are in force", 60, lambda: by_server() >= wanted)
    assert by_server() == wanted, by_server() - wanted
    file = Path(env.plane.path("cases.json"))
    file.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": pods}))
    for flags in (), ("--config", values):
        report = json.loads(muster(env, "preflight", "-f", str(file), "-o", "json", *flags))
        listed = {f["object"] for f in report["findings"] if f["check"] == "limits" and "/case" in f["object"]}
        assert listed == wanted, listed ^ wanted


def check_editor(env):
    for pod, advice in ((gpu_pod(), "needs spec.schedulerName: muster or second"),
                        (gpu_pod(schedulerName="muster", nodeName=NODE), "replace spec.nodeName"),
                        (plain_pod(**CLAIM), "or a claim needs spec.schedulerName")):
        said = as_editor(env, pod)
        assert "has a limit on nvidia.com/gpu" in said and advice in said, said
    for i in range(4):
        critical = gpu_pod({"name": f"greedy-{i}"}, schedulerName="muster", priorityClassName="system-cluster-critical")
        assert "created" in as_editor(env, critical)
    procs.until("two of the four pods wait at the limit", 60, lambda: 2 == sum(
        "limit 2" in condition(pod, "PodScheduled")[2] for pod in env.pods("greedy")))
    assert len(env.bound("greedy")) == 2


@test("an editor passes no limit by another scheduler, a node, a claim or a system class, and DaemonSets start")
def limits_hold(env):
    with gpu_node(env):
        values = values_file(env)
        env.plane.kubectl("create", "rolebinding", "ann", "-n", env.ns, "--clusterrole=edit", "--user=ann")
        env.api.create(PODS.format(env.ns), gpu_pod({"name": "pinned"}, schedulerName="muster", nodeName=NODE))
        idle = workload("Deployment", "idle", spec(1, restartPolicy="Always"), replicas=0)
        env.api.create(f"/apis/apps/v1/namespaces/{env.ns}/deployments", idle)
        before = json.loads(muster(env, "preflight", "--config", values, "-o", "json"))["findings"]
        assert {f["object"] for f in before if f["check"] == "limits"} == {
            f"Pod {env.ns}/pinned", f"Deployment {env.ns}/idle"}, before
        env.api.delete(f"{PODS.format(env.ns)}/pinned", 0)
        with charts.release(env, file=values) as notes, installed_pod(env):
            assert "now refuses pods" in notes, notes
            check_coverage(env, values)
            check_editor(env)
            assert set(findings(env, "limits")) == {f"Deployment {env.ns}/idle"}
            agent = spec(1, restartPolicy="Always", priorityClassName="system-node-critical",
                         nodeSelector={"kubernetes.io/hostname": NODE})
            sets = f"/apis/apps/v1/namespaces/{env.ns}/daemonsets"
            with kube_scheduler(env):
                env.api.create(sets, workload("DaemonSet", "driver", agent))
                wait_running(env, "driver", 1)
            env.api.delete(f"{sets}/driver")
            policies = env.api.items("/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies")
            assert not [p["status"] for p in policies if p["status"].get("typeChecking")], policies
        env.api.delete(f"/apis/apps/v1/namespaces/{env.ns}/deployments/idle")
        env.plane.kubectl("label", "namespace", f"{env.ns}-adopted", f"{ADOPT}-")
        procs.until("the policy has gone with the chart", 60, lambda: not refusal(env, gpu_pod()))


@test("without the policy, the chart installs and says what is not enforced")
def limits_without_policy(env):
    def render(*arguments, values=LIMITED):
        return helm(env, "template", *chart(env, values), *arguments)
    assert "kind: ValidatingAdmissionPolicy\n" in render()
    for arguments in (["--kube-version=1.29.0"], ["--api-versions=v1/Pod"], ["--set=limitPolicy=false"],
                      ["--set=extraArgs={--dry-run}"], ["--set=enabled=false"]):
        assert "ValidatingAdmissionPolicy" not in render(*arguments), arguments
    assert "ValidatingAdmissionPolicy" not in render(values=LIMITED.replace("limit", "guarantee"))
    for values, reason in ((f"{LIMITED},limitPolicy=false", "nvidia.com/gpu,\nbecause limitPolicy is false"),
                           ("queues.source=KAI", "covers only queues.list")):
        notes = helm(env, "install", "muster", "--dry-run=client", *chart(env, values)).partition("NOTES:")[2]
        assert reason in notes, notes
