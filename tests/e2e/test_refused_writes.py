"""Writes that the API server refuses for as long as a policy lasts, and a dry run that would evict."""
import contextlib
import json
import subprocess
import threading
import time

from harness import procs
from harness.env import CPU, GROUPS, PODS, condition
from harness.proxy import FaultProxy
from harness.scheduler import USER
from harness.tap import Skip, test
from test_binding import ADMISSION
from test_faults import through
from test_queues import add_gang, add_pod, nodes, set_queues, team_queues

METRIC = "muster_refused_writes_total"
SAYS = "a policy says no"
WRITES = {"deletion": ("DELETE", "pods"), "binding": ("CREATE", "pods/binding"), "status": ("UPDATE", "pods/status")}


def is_refused(env, write, pod):
    path = f"{PODS.format(env.ns)}/{pod}"
    method, path, body = {
        "deletion": ("DELETE", path, {"dryRun": ["All"]}),
        "binding": ("POST", f"{path}/binding?dryRun=All", {"metadata": {"name": pod}, "target": {"name": "none"}}),
        "status": ("PUT", f"{path}/status?dryRun=All", None)}[write]
    return SAYS in str(env.api.raw(method, path, body or env.api.get(f"{PODS.format(env.ns)}/{pod}"))[1])


@contextlib.contextmanager
def refusing(env, write, prefix, pod):
    """A policy refuses that write to the pods with the prefix. `pod` is one of them."""
    if env.stand_in:
        raise Skip("it tests how muster reports a refusal")
    operation, resource = WRITES[write]
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": [operation], "resources": [resource]}
    allowed = f"request.namespace != '{env.ns}' || !request.name.startsWith('{prefix}')"
    specs = {"validatingadmissionpolicies": {"matchConstraints": {"resourceRules": [rule]},
                                             "validations": [{"expression": allowed, "message": SAYS}]},
             "validatingadmissionpolicybindings": {"policyName": env.ns, "validationActions": ["Deny"]}}
    name = env.ns
    try:
        for kind, spec in specs.items():
            env.api.create(f"{ADMISSION}/{kind}", {"metadata": {"name": name}, "spec": spec})
        procs.until("the policy is enforced", 30, lambda: is_refused(env, write, pod))
        yield
    finally:
        for kind in specs:
            env.api.delete(f"{ADMISSION}/{kind}/{name}")


def command(env, *arguments):
    done = subprocess.run([env.command[0], *arguments, "--kubeconfig", env.plane.kubeconfig, "-n", env.ns],
                          capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done.stderr
    return " ".join(done.stdout.split())


def check_commands(env, job, cause):
    assert SAYS in command(env, "explain", job)
    row = command(env, "jobs").split(job)[1]
    assert f"unknown {cause}" in row, row
    findings = json.loads(command(env, "doctor", "-o", "json"))["findings"]
    assert [one for one in findings if one["check"] == "scheduler" and SAYS in one["message"]], findings


def deletions(env):
    """Returns the scheduler's deletions in this test, as (pod, whether it was a dry run)."""
    return [(e["objectRef"]["name"], "dryRun=All" in e["requestURI"]) for e in env.plane.audit()[env.audit_start:]
            if e["user"]["username"] == USER and e["verb"] == "delete"]


def borrow_all_nodes(env):
    """Queue a runs two gangs, and queue b is guaranteed their nodes."""
    set_queues(env, a={}, b={"guarantee": nodes(10)})
    add_gang(env, "free", 8, "a")
    add_gang(env, "kept", 2, "a")


@test("beside a protected victim nothing is deleted; the job is told why, and starts once the policy has gone")
def victim_is_protected(env):
    with team_queues(env), env.scheduler() as scheduler:
        borrow_all_nodes(env)
        env.wait_bound(10)
        with refusing(env, "deletion", "kept-", "kept-0"):
            add_gang(env, "claim", 10, "b")
            procs.until("the job's Event points to the refusal", 60,
                        lambda: [e for e in env.events("WaitingToStart") if "EvictionRefused" in e["note"]], every=0.5)
            assert [e for e in env.events("EvictionRefused") if SAYS in e["note"]]
            assert env.pod_condition("claim-0")[2].startswith(f"cannot evict pod {env.ns}/kept-")
            check_commands(env, "podgroup/claim", "a pod in its way cannot be evicted")
            assert scheduler.logged("Failed to evict pod") and scheduler.logged(SAYS)
            assert list(scheduler.gauges(METRIC)) == ['{write="eviction"}']
            for counter in ("muster_queue_reclaimed_pods_total", "scheduler_workload_preemption_victims_sum"):
                assert scheduler.gauges(counter) == {}, counter
            groups = env.api.items(f"{GROUPS}/namespaces/{env.ns}/podgroups")
            assert not [one for one in env.pods() + groups if condition(one, "DisruptionTarget")[0]]
            sent = deletions(env)
            assert all(rehearsed for _, rehearsed in sent), sent
            assert len([pod for pod, _ in sent if pod.startswith("free-")]) == 8, sent
        env.wait_bound(10, "claim-")
        assert scheduler.gauges("muster_queue_reclaimed_pods_total") == {'{queue="a"}': 10}


@test("a refusal in another namespace is not quoted, and the victim does not learn the preemptor's name")
def victim_is_elsewhere(env):
    with team_queues(env), env.scheduler() as scheduler:
        theirs, anyone = env.ns, {"namespaces": ["*"]}
        set_queues(env, a=anyone, b=anyone | {"guarantee": nodes(10)})
        add_gang(env, "kept", 10, "a")
        env.wait_bound(10)
        with refusing(env, "deletion", "kept-", "kept-0"):
            ours = env.namespace()
            add_gang(env, "claim", 10, "b")
            procs.until("the job learns of the refusal", 30, lambda: env.events("EvictionRefused") and
                        env.pod_condition("claim-0")[2].startswith("cannot evict pod of another namespace (UID "))
            written = env.plane.kubectl("-n", ours, "get", "events,pods,podgroups.scheduling.k8s.io", "-o", "json")
            assert SAYS not in written and "kept-" not in written, written
            assert f"cannot evict pod {theirs}/kept-" in command(env, "explain", "podgroup/claim")
            assert scheduler.logged(SAYS)
        env.wait_bound(10, "claim-")
        env.ns = theirs
        procs.until("the Events are there", 20, lambda: env.events("Evicted") and env.events("Preempted", "kept-0"))
        written = env.plane.kubectl("-n", theirs, "get", "events,podgroups.scheduling.k8s.io", "-o", "json")
        assert f'"{ours}"' not in written and "/claim" not in written, written
        assert f"for podgroup {ours}/claim" in command(env, "explain", "pod/kept-0")
        env.api.delete(f"{GROUPS}/namespaces/{theirs}/podgroups/kept")
        env.ns = ours  # The pods that still run are there, and only this namespace is cleaned.


@test("a job takes another victim while a policy protects the best one")
def other_victim_goes(env):
    with team_queues(env), env.scheduler():
        set_queues(env, a={}, b={"guarantee": nodes(1)})
        for i in range(9):
            add_pod(env, f"free-{i}", "a")
        env.wait_bound(9)
        time.sleep(1.5)  # Start times have whole seconds, and the youngest borrower is the first choice.
        add_pod(env, "kept-0", "a")
        env.wait_bound(10)
        with refusing(env, "deletion", "kept-", "kept-0"):
            began = time.monotonic()
            add_pod(env, "claim-0", "b")
            env.wait_bound(1, "claim-")
            assert time.monotonic() - began >= 10
            assert [e for e in env.events("EvictionRefused") if SAYS in e["note"]]
            deleted = [pod for pod, rehearsed in deletions(env) if not rehearsed]
            assert len(deleted) == 1 and deleted[0].startswith("free-"), deleted


@test("a gang whose bindings are refused is told why, and is promised no start")
def bindings_are_refused(env):
    env.namespace()
    env.gang("g", 2)
    with contextlib.ExitStack() as policy:
        policy.enter_context(refusing(env, "binding", "g-", "g-0"))
        with env.scheduler() as scheduler:
            procs.until("the pod has the refusal", 30, lambda: SAYS in env.pod_condition("g-0")[2])
            check_commands(env, "podgroup/g", "its binding has failed")
            assert list(scheduler.gauges(METRIC)) == ['{write="binding"}']
            policy.close()
            env.wait_bound(2)


@test("a pod whose status could not be patched gets Unschedulable afterwards")
def status_is_refused(env):
    env.namespace()
    env.pod("large", cpu=str(2 * CPU))
    with contextlib.ExitStack() as policy:
        policy.enter_context(refusing(env, "status", "large", "large"))
        with env.scheduler() as scheduler:
            scheduler.wait_logged("Failed to patch status")
            assert env.pod_condition("large")[1] == ""
            policy.close()
            procs.until("the pod is Unschedulable", 30, lambda: env.pod_condition("large")[1] == "Unschedulable")


@test("while the bindings of one namespace hang, a pod of another is bound")
def bindings_hang(env):
    env.namespace()
    hanging, released = [], threading.Event()

    def rule(method, path):
        if f"/namespaces/{env.ns}/" in path and path.endswith("/binding"):
            hanging.append(path)
            released.wait(25)

    other = PODS.format("default")
    with env.scheduler(server=through(env, FaultProxy(env.plane, rule))):
        try:
            for i in range(80):
                env.pod(f"p{i}", cpu="10m")
            procs.until("all connections are taken", 20, lambda: len(hanging) >= 64)
            env.api.create(other, {"metadata": {"name": env.ns}, "spec": env.pods("p0")[0]["spec"]})
            procs.until("the other pod is bound", 20, lambda: env.api.get(f"{other}/{env.ns}")["spec"].get("nodeName"))
            assert not env.bound(), "it had to wait for the others"
        finally:
            released.set()
            env.api.delete(f"{other}/{env.ns}")
        env.wait_bound(80)


@test("a dry run logs each victim job once, with its preemptor")
def dry_run_would_reclaim(env):
    with team_queues(env):
        with env.scheduler():
            borrow_all_nodes(env)
            env.wait_bound(10)
        shadow = env.add_scheduler(flags=("--dry-run",))
        add_gang(env, "claim", 10, "b")
        for job, pods in (("free", 8), ("kept", 2)):
            shadow.wait_logged(f'"Dry run: would evict the pods of a job" namespace="{env.ns}" job="podgroup/{job}" '
                               f'pods={pods} reason="Reclaim" byNamespace="{env.ns}" byJob="podgroup/claim"')
        assert shadow.gauges("muster_dry_run_evictions_total") == {"": 10}
        with open(shadow.program.log) as log:
            assert log.read().count("would evict") == 2
        assert not deletions(env)
