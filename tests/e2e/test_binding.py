"""All or nothing through binding: a refused binding, and a node that is deleted in mid-gang."""
import contextlib

from harness import procs
from harness.tap import test

ADMISSION = "/apis/admissionregistration.k8s.io/v1"
POOL = {"pool": "binding"}
GAUGE = "muster_gangs_partly_bound"


def delete_node(env, name):
    if name in env.hollow.nodes:
        env.hollow.nodes.remove(name)
    env.api.delete(f"/api/v1/nodes/{name}")


@contextlib.contextmanager
def pool(env, prefix, count):
    """Adds nodes of 4 CPUs with the labels POOL."""
    names = env.hollow.add_nodes(count, prefix=f"{env.ns}-{prefix}", labels=POOL)
    try:
        procs.until("the new nodes have no taints", 30, lambda: not any(
            env.api.get(f"/api/v1/nodes/{name}")["spec"].get("taints") for name in names))
        yield names
    finally:
        for name in names:
            delete_node(env, name)


@contextlib.contextmanager
def binding_denied(env, pod):
    """An admission policy refuses to bind the pod."""
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"],
            "resources": ["pods/binding"]}
    specs = {
        "validatingadmissionpolicies": {
            "matchConstraints": {"resourceRules": [rule]},
            "validations": [{"expression": f"request.name != '{pod}'", "message": "quarantined"}]},
        "validatingadmissionpolicybindings": {"policyName": env.ns, "validationActions": ["Deny"]},
    }
    probe = {"metadata": {"name": pod}, "target": {"name": "none"}}
    path = f"/api/v1/namespaces/{env.ns}/pods/{pod}/binding?dryRun=All"
    try:
        for resource, spec in specs.items():
            env.api.create(f"{ADMISSION}/{resource}", {"metadata": {"name": env.ns}, "spec": spec})
        procs.until("the policy is enforced", 30,
                    lambda: "quarantined" in str(env.api.raw("POST", path, probe)[1]))
        yield
    finally:
        for resource in specs:
            env.api.delete(f"{ADMISSION}/{resource}/{env.ns}")


@test("a member whose binding is refused keeps its capacity and its reason; the gang is reported")
def binding_refused(env):
    env.namespace()
    with pool(env, "only", 1), env.scheduler() as scheduler:
        with binding_denied(env, "g-3"):
            env.gang("g", 4, nodeSelector=POOL)
            env.wait_bound(3, "g-")
            env.pod("other", nodeSelector=POOL)
            procs.until("the gang is reported", 30,
                        lambda: env.events("GangIncomplete") or env.bound("other"), every=0.5)
            assert not env.bound("other"), "another pod took the member's capacity"
            event = env.events("GangIncomplete")[0]
            assert event["regarding"]["kind"] == "PodGroup", event
            assert "quarantined" in event["note"], event
            assert "quarantined" in env.pod_condition("g-3")[2], env.pod_condition("g-3")
            assert scheduler.gauges(GAUGE) == {"": 1}
        env.wait_bound(4, "g-")
        procs.until("the gauge is 0", 10, lambda: scheduler.gauges(GAUGE) == {})
        assert not env.bound("other")
        env.check_binds()


@test("unsent bindings to a deleted node are withdrawn, and the gang is placed again")
def binding_node_deleted(env):
    env.namespace()
    configuration = env.configuration
    with pool(env, "first", 2) as (_, lost):
        env.configuration = configuration.replace("qps: 1000", "qps: 5").replace(
            "burst: 2000", "burst: 1")
        assert env.configuration != configuration
        try:
            env.add_scheduler()
        finally:
            env.configuration = configuration

        def on_lost():
            return sum(pod["spec"]["nodeName"] == lost for pod in env.bound())

        env.gang("g", 20, cpu="400m", nodeSelector=POOL)
        procs.until("the first member is bound", 30, env.bound)
        delete_node(env, lost)
        before = on_lost()
        assert before < 7, "the node was deleted too late to show anything"
        with pool(env, "spare", 1):
            env.wait_bound(20)
            # Requests can leave until the watch delivers the deletion.
            assert on_lost() <= before + 2, f"{on_lost() - before} pods bound to the deleted node"
            env.note(f"on the deleted node: {before} before, {on_lost()} at the end")
            env.check_room()
            env.check_binds()
