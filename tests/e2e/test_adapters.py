"""Gangs on kube-apiserver v1.34, which has no PodGroups, with muster as the Helm chart installs it."""
import contextlib
import json

from harness import conda, procs
from harness.autoscaling import CLASS, CRDS, install_request_api
from harness.charts import NAMESPACE, chart, helm
from harness.env import Env, condition
from harness.process_pods import PodProcess
from harness.tap import test

MINOR = "1.34"
LABEL = "pod-group.scheduling.sigs.k8s.io/"
COSCHEDULING = ("scheduling.x-k8s.io", "v1alpha1")
VOLCANO = ("scheduling.volcano.sh", "v1beta1")


@contextlib.contextmanager
def old_cluster(outer, name, minor=MINOR):
    """A second control plane, without controllers or feature gates."""
    program = conda.program(outer, "kube-apiserver", f"kubernetes-server={minor}", f"k8s-{minor}")
    env = Env(outer.binaries, outer.plane.path(name), outer.command, outer.root)
    argv = env.plane.apiserver.argv
    argv[0] = program
    for flag in ("--feature-gates", "--runtime-config"):
        del argv[argv.index(flag):argv.index(flag) + 2]
    try:
        env.plane.start(controllers=False)
        outer.note(env.api.get("/version")["gitVersion"])
        env.namespace()
        yield env
    finally:
        env.plane.stop()


def install_chart(env, *values):
    return helm(env, "upgrade", "--install", "--create-namespace", "muster",
                *chart(env, "mode=replace-volcano", "queues.source=None", *values))


@contextlib.contextmanager
def chart_scheduler(env, name, *flags):
    """A pod of the installed Deployment as a process, with its service account and ConfigMap."""
    spec = env.api.get(f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/muster")["spec"]["template"]["spec"]
    spec["containers"][0]["args"] += flags
    pod = {"metadata": {"name": name, "namespace": NAMESPACE}, "spec": spec}
    program = PodProcess(env.plane, env.command, env.plane.path("helm"), pod).program.start()
    try:
        yield program
    except Exception as error:
        raise AssertionError(f"{error!r}\n{program.tail()}") from error
    finally:
        program.stop()


def install(env, group, version, kind="PodGroup", scope="Namespaced", **more):
    """Returns the path of the new objects. Like Volcano's PodGroup, it has no /status unless `more` adds one."""
    plural = f"{kind.lower()}s"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    approval = {"api-approved.kubernetes.io": "unapproved, for tests"}  # Groups below k8s.io need it.
    env.api.create(CRDS, {"metadata": {"name": f"{plural}.{group}", "annotations": approval}, "spec": {
        "group": group, "scope": scope, "names": {"plural": plural, "kind": kind},
        "versions": [{"name": version, "served": True, "storage": True, "schema": schema, **more}]}})
    path = f"/apis/{group}/{version}/" + (plural if scope == "Cluster" else f"namespaces/{env.ns}/{plural}")
    procs.until("the CRD is served", 30, lambda: env.api.raw("GET", path)[0] == 200)
    return path


def pod_group(api, name, **spec):
    return {"apiVersion": "/".join(api), "kind": "PodGroup", "metadata": {"name": name},
            "spec": spec}


def add_node(env, gang, index):
    """Returns a name that no other test uses. The node controller would taint a reused one early."""
    name = f"{gang}-{index}-{env.ns}"
    env.api.create("/api/v1/nodes", {
        "metadata": {"name": name, "labels": {"pool": gang}},
        "status": {"allocatable": {"cpu": "2", "pods": "9"}}})
    return name


def add_pod(env, gang, index, metadata, scheduler="muster"):
    env.api.create(f"/api/v1/namespaces/{env.ns}/pods", {
        "metadata": {"name": f"{gang}-{index}", **metadata},
        "spec": {"schedulerName": scheduler, "nodeSelector": {"pool": gang}, "containers": [
            {"name": "c", "image": "pause", "resources": {"requests": {"cpu": "1"}}}]}})


def two_of_three_fit(env, gang, metadata, scheduler="muster"):
    add_node(env, gang, 0)
    for i in range(3):
        add_pod(env, gang, i, metadata, scheduler)
    procs.until(f"{gang} is unschedulable", 30,
                lambda: env.pod_condition(f"{gang}-2")[1] == "Unschedulable")
    assert not env.bound(gang)


def all_fit(env, gang):
    add_node(env, gang, 1)
    env.wait_bound(3, gang)


def check_volcano(env, path):
    def phase():
        return env.api.get(f"{path}/vc").get("status", {}).get("phase")
    env.api.create(path, pod_group(VOLCANO, "vc", minMember=3, queue="research", networkTopology={"mode": "hard"}))
    procs.until("the phase is Inqueue", 30, lambda: phase() == "Inqueue")
    two_of_three_fit(env, "vc", {"annotations": {"scheduling.k8s.io/group-name": "vc"}}, "volcano")
    procs.until("the group is Unschedulable", 30,
                lambda: condition(env.api.get(f"{path}/vc"), "Unschedulable")[0] == "True")
    all_fit(env, "vc")
    procs.until("the phase is Running", 30, lambda: phase() == "Running")
    procs.until("the queue is reported", 30, lambda: env.events("GroupPartlySupported"))
    [event] = env.events("GroupPartlySupported")
    assert event["note"] == "ignored: queue research", event
    assert event["regarding"]["apiVersion"] == "/".join(VOLCANO), event


def add_hypernode_and_workload(env):
    env.api.create(install(env, "topology.volcano.sh", "v1alpha1", "HyperNode", "Cluster"), {
        "apiVersion": "topology.volcano.sh/v1alpha1", "kind": "HyperNode", "metadata": {"name": "leaf"},
        "spec": {"tier": 1, "members": [{"type": "Node", "selector": {"regexMatch": {"pattern": "^vc-"}}}]}})
    env.api.create(install(env, "kueue.x-k8s.io", "v1beta1", "Workload"), {
        "apiVersion": "kueue.x-k8s.io/v1beta1", "kind": "Workload", "metadata": {"name": "w"},
        "status": {"admission": {"podSetAssignments": [{"name": "main", "count": 3}]}}})


def check_commands(env):
    live = ["--kubeconfig", env.plane.kubeconfig]
    snapshot = procs.run([env.command[0], "snapshot", "--redact", *live])
    for source in (live, ["-f", "-"]):
        table = procs.run([env.command[0], "status", "-A", *source], input=snapshot)
        for name in ("coscheduling:co", "volcano:vc"):
            assert f"{name} gang 3 3 3" in " ".join(table.split()), table


def check_without_permission(env):
    """The role lacks the foreign kinds."""
    role = "/apis/rbac.authorization.k8s.io/v1/clusterroles/muster"
    env.api.patch(role, {"rules": [
        rule for rule in env.api.get(role)["rules"]
        if not {"podgroups", "priorityclasses", "hypernodes", "workloads"} & set(rule.get("resources", []))]})
    with chart_scheduler(env, "restricted"):
        add_pod(env, "co", 3, {"labels": {"scheduling.x-k8s.io/pod-group": "co"}})
        add_pod(env, "vc", "plain", {})
        env.wait_bound(1, "vc-plain")
        procs.until("the pod names the missing permission", 30, lambda:
                    "list podgroups.scheduling.x-k8s.io" in env.pod_condition("co-3")[2])


@test(f"on v{MINOR}, label, Volcano and Coscheduling gangs are all or nothing; a new CRD is found")
def adapters_on_an_older_server(outer):
    labels = {"labels": {LABEL + "name": "lab", LABEL + "min-available": "3"}}
    with old_cluster(outer, "old") as env:
        volcano = install(env, *VOLCANO)
        recording = env.plane.path("recording")
        add_hypernode_and_workload(env)
        install_chart(env, "pluginConfig[0].name=GangScheduling", "pluginConfig[0].args.kueueWorkloads=true")
        with chart_scheduler(env, "first", "--record", recording) as scheduler:
            two_of_three_fit(env, "lab", labels)
            all_fit(env, "lab")
            for i, phase in enumerate(("Succeeded", "Succeeded", "Failed")):
                env.api.patch(f"/api/v1/namespaces/{env.ns}/pods/lab-{i}/status",
                              {"status": {"phase": phase}})
            add_pod(env, "lab", "replacement", labels)
            check_volcano(env, volcano)
            two_of_three_fit(env, "kq", {"annotations": {"kueue.x-k8s.io/workload": "w"},
                                         "labels": {"kueue.x-k8s.io/podset": "main"}})
            all_fit(env, "kq")
            env.api.create(install(env, *COSCHEDULING), pod_group(COSCHEDULING, "co", minMember=3))
            two_of_three_fit(env, "co", {"labels": {"scheduling.x-k8s.io/pod-group": "co"}})
            all_fit(env, "co")
            env.wait_bound(1, "lab-replacement")
        with open(scheduler.log) as log:
            assert "forbidden" not in log.read().lower()
        procs.run([env.command[0], "simulate", "--replay", recording])
        check_commands(env)
        check_without_permission(env)


def ask(env, *arguments):
    return procs.run([env.command[0], *arguments, "-n", env.ns, "--kubeconfig", env.plane.kubeconfig], check=False)


def carried(env, gang, kind):
    """The reasons of a gang's condition, on all members that have it."""
    return [reason for pod in env.pods(gang) if (reason := condition(pod, f"scheduling.muster/{kind}")[1])]


def add_gang(env, gang, nodes):
    for i in range(nodes):
        add_node(env, gang, i)
    for i in range(3):
        add_pod(env, gang, i, {"labels": {LABEL + "name": gang, LABEL + "min-available": "3"}})


@test(f"on v{MINOR}, label gangs keep their reservation, request and health across restarts")
def gang_state_on_an_older_server(outer):
    args = ["pluginConfig[0].name=GangScheduling", *(f"pluginConfig[0].args.{arg}" for arg in (
        "reserveAfter=1s", "releaseBrokenAfter=2s", f"provisioningClassName={CLASS}"))]
    with old_cluster(outer, "old-state") as env:
        pods, requests = f"/api/v1/namespaces/{env.ns}/pods", install_request_api(env)
        install_chart(env, *args)
        with chart_scheduler(env, "requests-forbidden"):
            add_node(env, "big", 0)
            add_node(env, "big", 1)
            for name in ("x1", "x2"):
                add_pod(env, "big", name, {})
            for gang in ("lost", "done"):
                add_gang(env, gang, 2)
            env.wait_bound(8)
            add_gang(env, "big", 0)
            procs.until("the fallback", 20, lambda: env.events("ProvisioningUnavailable"))
            procs.until("the reservation", 20, lambda: carried(env, "big", "Reserved") == ["Waiting"])
            env.api.patch(f"{pods}/done-0/status", {"status": {"phase": "Succeeded"}})
            # It may go to done-0 first, if the watch of succeeded pods is the faster one.
            procs.until("Completing", 20, lambda: carried(env, "done-1", "Healthy") == ["Completing"])
        install_chart(env, *args, "provisioningRBAC=true")
        with chart_scheduler(env, "requests-allowed"):
            [request] = procs.until("a request", 20, lambda: env.api.items(requests))
        assert request["metadata"]["ownerReferences"][0]["kind"] == "Pod", request
        explanation = ask(env, "explain", "pg/big")
        outer.note(explanation)
        assert "for this job" in explanation and request["metadata"]["name"] in explanation, explanation
        assert "nodes are reserved for it" in json.loads(ask(env, "status", "-o", "json"))["groups"][0]["message"]
        env.api.delete(f"{pods}/done-0", grace=0)
        add_pod(env, "big", "late", {})
        recording = env.plane.path("recording")
        with chart_scheduler(env, "restarted", "--record", recording):
            procs.until("a later pod is kept out", 20, lambda: "reserved" in env.pod_condition("big-late")[2])
            env.api.delete(f"{pods}/lost-0", grace=0)  # A label gang keeps no trace of a loss that no instance saw.
            assert env.api.items(requests) == [request]
            env.api.delete(f"{pods}/big-x1", grace=0)
            procs.until("the gang starts", 20, lambda: carried(env, "big", "Reserved") == ["Ended"])
            procs.until("the request is deleted", 20, lambda: not env.api.items(requests))
            procs.until("the release", 50, lambda: all(
                "deletionTimestamp" in pod["metadata"] for pod in env.pods("lost")), every=1)
        assert not any("deletionTimestamp" in pod["metadata"] for pod in env.pods("done"))
        outer.note(ask(env, "status"))
        procs.run([env.command[0], "simulate", "--replay", recording])
