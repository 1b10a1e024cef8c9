"""What the markers of a namespace with a ResourceQuota can take from its neighbours."""
import contextlib
import json

from harness import procs
from harness.env import CPU, NODES, PODS, condition
from harness.tap import test
from test_adapters import VOLCANO, install, pod_group

Y = "yunikorn.apache.org/"
PLACEHOLDERS = "scheduling.muster/Placeholders"


@contextlib.contextmanager
def scheduler_with(env, **args):
    """A scheduler with these arguments of GangScheduling."""
    plain = env.configuration
    line = "- schedulerName: muster\n"
    assert line in plain, plain
    env.configuration = plain.replace(
        line, f"{line}  pluginConfig: [{{name: GangScheduling, args: {json.dumps(args)}}}]\n")
    try:
        with env.scheduler() as one:
            yield one
    finally:
        env.configuration = plain


def add_pod(env, name, cpu, metadata=None, namespace=None, **spec):
    env.api.create(PODS.format(namespace or env.ns), {
        "metadata": {"name": name, **(metadata or {})},
        "spec": {"schedulerName": "muster", "terminationGracePeriodSeconds": 0, **spec, "containers": [
            {"name": "c", "image": "pause", "resources": {"requests": {"cpu": cpu}}}]}})


@contextlib.contextmanager
def neighbour(env, namespace, cpu, **spec):
    """A pod of another namespace. Yields a function that reads it."""
    name = f"{env.ns}-neighbour"
    path = f"{PODS.format(namespace)}/{name}"
    add_pod(env, name, cpu, namespace=namespace, **spec)
    try:
        yield lambda: env.api.get(path)
    finally:
        env.api.delete(path, 0)


def set_quota(env, hard):
    path = f"/api/v1/namespaces/{env.ns}/resourcequotas"
    if not env.api.items(path):
        env.api.create(path, {"metadata": {"name": "q"}})
    env.api.patch(f"{path}/q", {"spec": {"hard": hard}})
    procs.until("the quota is enforced", 60, lambda: env.api.get(f"{path}/q")["status"].get("hard") == hard)


def add_driver(env):
    groups = [{"name": "driver", "minMember": 1},
              {"name": "worker", "minMember": NODES, "minResource": {"cpu": f"{CPU * 1000 - 100}m"}}]
    add_pod(env, "driver", "10m", {"labels": {"applicationId": "app"}, "annotations": {
        Y + "task-group-name": "driver", Y + "task-groups": json.dumps(groups),
        Y + "schedulingPolicyParameters": "placeholderTimeoutInSeconds=2000000000"}})


def check_neighbour_is_bound(env):
    with neighbour(env, "default", "1") as read:
        procs.until("the neighbour is bound", 30, lambda: read()["spec"].get("nodeName"))


def check_commands(env):
    live = ["--kubeconfig", env.plane.kubeconfig]
    snapshot = procs.run([env.command[0], "snapshot", "--redact", *live])
    for source in (live, ["-f", "-"]):
        [held] = json.loads(procs.run([env.command[0], "top", "-o", "json", *source], input=snapshot))["held"]
        assert (held["namespace"], held["name"], len(held["nodes"])) == (env.ns, "yunikorn:app", NODES), held
        text = procs.run([env.command[0], "explain", "-n", "default", *source], input=snapshot, check=False)
        assert "not enough free cpu" in text and f"placeholders of PodGroup {env.ns}/yunikorn:app" in text, text


@test("placeholders need the operator's consent, stay within the quota, and show in top and explain")
def tenant_placeholders(env):
    env.namespace()
    set_quota(env, {"cpu": "1"})
    with env.scheduler():
        add_driver(env)
        env.wait_bound(1)
        check_neighbour_is_bound(env)
        procs.until("the task groups are reported", 30, lambda: env.events("GroupPartlySupported"))
    env.api.delete(f"{PODS.format(env.ns)}/driver", 0)
    with scheduler_with(env, placeholders="WithinQuota"):
        add_driver(env)
        [event] = procs.until("the quota is reported", 30, lambda: env.events("PlaceholdersRefused"))
        assert "exceed ResourceQuota q (cpu: 1)" in event["note"], event
        check_neighbour_is_bound(env)
        assert not env.bound()
        set_quota(env, {"cpu": str(NODES * CPU)})
        env.wait_bound(1)
        procs.until("the placeholders hold", 30, lambda: condition(env.pods()[0], PLACEHOLDERS)[0] == "True")
        with neighbour(env, "default", "1") as read:
            procs.until("the neighbour waits", 30, lambda: condition(read(), "PodScheduled")[1] == "Unschedulable")
            check_commands(env)
            set_quota(env, {"cpu": "1"})
            procs.until("the neighbour is bound", 30, lambda: read()["spec"].get("nodeName"))
    env.check_permissions()


@test("without permission to list quotas, only gangs with placeholders are held")
def tenant_quotas_forbidden(env):
    env.namespace()
    role = "/apis/rbac.authorization.k8s.io/v1/clusterroles/muster"
    rules = env.api.get(role)["rules"]
    env.api.patch(role, {"rules": [rule for rule in rules if rule.get("resources") != ["resourcequotas"]]})
    try:
        with scheduler_with(env, placeholders="WithinQuota"):
            add_driver(env)
            [event] = procs.until("the permission is reported", 30, lambda: env.events("PlaceholdersRefused"))
            assert "may not list resourcequotas" in event["note"], event
            check_neighbour_is_bound(env)
            assert not env.bound()
    finally:
        env.api.patch(role, {"rules": rules})


@test("a system class on a Volcano PodGroup evicts nothing, even with trustGroupPriority")
def tenant_group_priority(env):
    env.namespace()
    path = install(env, *VOLCANO)
    node = env.api.items("/api/v1/nodes")[0]["metadata"]["name"]
    there = {"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [
        {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]}]}}}}
    try:
        with scheduler_with(env, trustGroupPriority=True), \
                neighbour(env, "kube-system", "2", nodeName=node, priorityClassName="system-cluster-critical") as read:
            env.api.create(path, pod_group(VOLCANO, "job", minMember=1, priorityClassName="system-node-critical"))
            add_pod(env, "job", str(CPU), {"annotations": {"scheduling.k8s.io/group-name": "job"}}, **there)
            procs.until("the pod is attempted", 30, lambda: env.pod_condition("job")[1] == "Unschedulable")
            [event] = procs.until("the class is reported", 30, lambda: env.events("GroupPartlySupported"))
            assert "a system class counts only on pods" in event["note"], event
            assert "nominatedNodeName" not in env.pods()[0]["status"]
            assert "deletionTimestamp" not in read()["metadata"]
    finally:
        env.api.delete(f"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/podgroups.{VOLCANO[0]}")
