"""What managed clusters have: mixed nodes, rules for other namespaces than kube-system, and failing API groups."""
import contextlib
import json
import re

from harness import procs
from harness.autoscaling import CRDS
from harness.charts import NAMESPACE, chart, helm, plain_pod
from harness.env import PODS, Env
from harness.hollow import node_object
from harness.tap import Skip, test
from test_access import schedules_pods_and_gangs
from test_adapters import chart_scheduler, install

ARCH = "kubernetes.io/arch"
# The values that Helm has stored for --reuse-values can lack these keys.
REUSED = "architectures=null,podSecurityContext=null,flowSchema=null,priorityQuota=null,adoptNamespaces=null"


def needs_muster(env):
    if env.stand_in:
        raise Skip("needs muster's own commands and flags")


def requires(*terms):
    return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [
        {"matchExpressions": [{"key": t[0], "operator": t[1], "values": [t[2]]}]} if t else {} for t in terms]}}}


@test("muster's pods go only to nodes that can run the image, within the user's own selection")
def managed_platforms(env):
    needs_muster(env)
    nodes = "".join("\n---\n" + json.dumps(node_object(f"is-{name}", cpu="250m", labels=labels)) for name, labels in {
        "amd64": {"pool": "a"}, "arm64": {"pool": "b", ARCH: "arm64"}, "s390x": {"pool": "b", ARCH: "s390x"},
        "windows": {"pool": "a", "kubernetes.io/os": "windows"}}.items())

    def used(manifests):
        output = procs.run([env.command[0], "simulate", "--profile=upstream", "-o", "wide", "-f", "-"], check=False,
                           input=manifests.replace("replicas: 2", "replicas: 4") + nodes)
        return " ".join(sorted(set(re.findall(r" is-(\w+) .*Bound", output)))) or output

    assert used(env.plane.kubectl("kustomize", f"{env.root}/deploy/overlays/second-scheduler")) == "amd64 arm64"
    assert used(helm(env, "template", *chart(env, REUSED))) == "amd64 arm64"
    for values, wanted in (
        ({}, "amd64 arm64"), ({"architectures": ["arm64"]}, "arm64"),
        ({"nodeSelector": {"pool": "a"}}, "amd64"), ({"nodeSelector": {ARCH: "s390x"}}, "s390x"),
        ({"affinity": {"podAntiAffinity": {}}}, "amd64 arm64"),
        ({"affinity": requires(("pool", "In", "b"), None)}, "arm64"),
        ({"affinity": requires((ARCH, "NotIn", "amd64"))}, "arm64"),
        ({"affinity": requires(("pool", "In", "a"), (ARCH, "In", "s390x"))}, "amd64 s390x"),
        ({"affinity": requires(("pool", "In", "a"), (ARCH, "In", "s390x")), "architectures": ["amd64"]}, "amd64"),
    ):
        found = used(helm(env, "template", "-f", "-", *chart(env), input=json.dumps(values)))
        assert found == wanted, (values, found)


@test("the chart has a FlowSchema, a quota and a fixed user only where they belong")
def managed_values(env):
    flow, quota, user = "kind: FlowSchema", "kind: ResourceQuota", "runAsUser: 65532"
    for flag, absent in {
        f"--set={REUSED}": [], "--namespace=kube-system": [flow, quota], "--set=flowSchema=false": [flow],
        "--set=priorityQuota=false": [quota], "--set=priorityClassName=high": [quota],
        "--api-versions=security.openshift.io/v1": [user], "--set=podSecurityContext.runAsNonRoot=true": [user],
    }.items():
        output = helm(env, "template", flag, *chart(env))
        texts = flow, quota, user, "runAsNonRoot: true", "podAntiAffinity"
        assert [t for t in texts if t not in output] == absent, flag
    assert re.search(r"namespaces:\s+- kube-system", helm(env, "template", *chart(env, "mode=replace-kube-scheduler")))


@contextlib.contextmanager
def quota_cluster(outer):
    """A second control plane that, like GKE's, admits critical pods only under a quota."""
    env = Env(outer.binaries, outer.plane.path("managed"), outer.command, outer.root)
    version = {"apiVersion": "apiserver.config.k8s.io/v1"}
    scope = {"scopeName": "PriorityClass", "operator": "In", "values": ["system-cluster-critical"]}
    with open(env.plane.path("admission.json"), "w") as f:
        json.dump({**version, "kind": "AdmissionConfiguration", "plugins": [{"name": "ResourceQuota", "configuration": {
            **version, "kind": "ResourceQuotaConfiguration",
            "limitedResources": [{"resource": "pods", "matchScopes": [scope]}]}}]}, f)
    env.plane.apiserver.argv.append(f"--admission-control-config-file={f.name}")
    env.plane.controllers.argv.append("--controllers=deployment,replicaset,resourcequota")
    try:
        env.plane.start()
        env.namespace()
        yield env
    finally:
        env.plane.stop()


def priority_level(env, path):
    """The level at which the server handles a request of muster's account."""
    token = env.plane.service_account_token(NAMESPACE, "muster")
    with contextlib.closing(env.api.connect(30)) as connection:
        connection.request("GET", path, headers={"Authorization": f"Bearer {token}"})
        uid = connection.getresponse().getheader("X-Kubernetes-PF-PriorityLevel-UID")
    levels = env.api.items("/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations")
    return next(level["metadata"]["name"] for level in levels if level["metadata"]["uid"] == uid)


@test("outside kube-system the chart gets its quota and priority level, and schedules")
def managed_namespace(outer):
    needs_muster(outer)
    lease, own = f"/apis/coordination.k8s.io/v1/namespaces/{NAMESPACE}/leases/muster", PODS.format(NAMESPACE)
    with quota_cluster(outer) as env:
        helm(env, "install", "--create-namespace", "muster",
             *chart(env, "replicas=0,flowSchema=false,priorityQuota=false"))
        assert priority_level(env, lease) == "workload-low"
        critical = plain_pod(priorityClassName="system-cluster-critical")
        assert "insufficient quota" in env.api.raw("POST", own, critical)[1]
        env.plane.kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted")
        helm(env, "upgrade", "muster", *chart(env))
        procs.until("both replicas are admitted", 60, lambda: len(env.api.items(own)) == 2)
        procs.until("the Lease has its level", 30, lambda: priority_level(env, lease) == "leader-election")
        assert priority_level(env, own) == "workload-low"
        env.api.create("/api/v1/nodes", node_object("node", cpu="20"))
        env.namespace()
        with chart_scheduler(env, "managed"):
            schedules_pods_and_gangs(env)
            assert env.api.get(lease)["spec"]["holderIdentity"]


@test("a failing API group holds only its pods, is named by the log and the commands, and recovers")
def managed_failing_group(env):
    needs_muster(env)
    env.namespace()
    services = "/apis/apiregistration.k8s.io/v1/apiservices"
    repaired, removed = "scheduler.grove.io", "scheduling.sigs.k8s.io"

    def run(*arguments):
        return procs.run([env.command[0], *arguments, "--kubeconfig", env.plane.kubeconfig], check=False)

    with contextlib.ExitStack() as undo:
        for group in (repaired, removed):
            env.api.create(services, {"metadata": {"name": f"v1alpha1.{group}"}, "spec": {
                "group": group, "version": "v1alpha1", "groupPriorityMinimum": 1000, "versionPriority": 100}})
            undo.callback(env.api.delete, f"{services}/v1alpha1.{group}")
        undo.callback(env.api.delete, f"{CRDS}/podgangs.{repaired}")
        env.api.create(install(env, repaired, "v1alpha1", "PodGang"), {
            "apiVersion": f"{repaired}/v1alpha1", "kind": "PodGang", "metadata": {"name": "g"},
            "spec": {"podgroups": [{"name": "c", "minReplicas": 2}]}})
        for group in (repaired, removed):
            env.api.patch(f"{services}/v1alpha1.{group}",
                          {"spec": {"service": {"namespace": env.ns, "name": "absent"}}})
            procs.until("the group fails", 30, lambda g=group: env.api.raw("GET", f"/apis/{g}/v1alpha1")[0] == 503)
        for i in range(2):
            env.pod(f"held-{i}", labels={"grove.io/podgang": "g", "grove.io/podclique": "c"})
        env.pod("held-orphan", labels={"pod-group.scheduling.sigs.k8s.io": "o"})
        env.gang("free", 2)
        scheduler = env.add_scheduler(wait=False)
        said = run("explain", "-n", env.ns, "pod/held-0", "-o", "wide")
        assert f"APIService v1alpha1.{repaired}" in said, said
        assert f"able to list podgangs.{repaired}" in " ".join(said.split()), said
        assert f"/apis/{repaired}/v1alpha1" in run("preflight")
        env.wait_bound(2, "free")
        assert scheduler.logged(f'failed for a group" path="/apis/{repaired}/v1alpha1"')
        assert not env.bound("held")
        env.api.patch(f"{services}/v1alpha1.{repaired}", {"spec": {"service": None}})
        env.api.delete(f"{services}/v1alpha1.{removed}")
        env.wait_bound(3, "held", 90)
        assert "cannot be listed" not in run("status", "-A")
