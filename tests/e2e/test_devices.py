"""Dynamic Resource Allocation with the real API server and ResourceClaim controller."""
import collections
import contextlib
import itertools

from harness import procs
from harness.env import PODS, SCHEDULER
from harness.proxy import FaultProxy
from harness.tap import test
from test_failover import SHORT
from test_faults import through
from test_safety import ACQUIRED, begin, priority_class

RESOURCE = "/apis/resource.k8s.io/v1"
GPU = [{"name": "gpu", "resourceClaimTemplateName": "gpu"}]
FABRIC = [{"name": "fabric", "resourceClaimTemplateName": "fabric"}]


def claims_path(env):
    return f"{RESOURCE}/namespaces/{env.ns}/resourceclaims"


@contextlib.contextmanager
def devices(env, nodes, fresh=True, check=True, **fields):
    """Two GPUs on each of the first nodes, and one fabric device that all nodes reach."""
    if fresh:
        begin(env)
    pools = [("gpu", node, 2, {"nodeName": node}) for node in env.hollow.nodes[:nodes]]
    try:
        for name in ("gpu", "fabric"):
            meta = {"metadata": {"name": name}}
            env.api.create(f"{RESOURCE}/deviceclasses", {**meta, "spec": {
                "extendedResourceName": f"example.com/{name}",
                "selectors": [{"cel": {"expression": f"device.driver == '{name}.{env.ns}.test'"}}]}})
            request = {"name": "r", "exactly": {"deviceClassName": name}}
            env.api.create(f"{RESOURCE}/namespaces/{env.ns}/resourceclaimtemplates",
                           {**meta, "spec": {"spec": {"devices": {"requests": [request]}}}})
        for name, pool, count, reach in [*pools, ("fabric", "fabric", 1, {"allNodes": True})]:
            env.api.create(f"{RESOURCE}/resourceslices", {"metadata": {"name": pool}, "spec": {
                "driver": f"{name}.{env.ns}.test", **reach,
                "pool": {"name": pool, "generation": 1, "resourceSliceCount": 1},
                "devices": [{"name": f"d{i}", **fields} for i in range(count)]}})
        yield
        if check:
            check_devices(env)
    finally:
        env.api.delete(f"{RESOURCE}/resourceslices")
        env.api.delete(f"{RESOURCE}/deviceclasses")


def allocated(env):
    return {c["metadata"]["name"]: c["status"] for c in env.api.items(claims_path(env))
            if c["status"].get("allocation")}


def check_devices(env):
    """No device is allocated twice; a bound pod's claims are reserved for it and on its node."""
    pods, claims = env.bound(), allocated(env)
    results = {name: s["allocation"]["devices"]["results"] for name, s in claims.items()}
    uses = collections.Counter((r["pool"], r["device"], r.get("shareID"))
                               for some in results.values() for r in some)
    assert max(uses.values()) == 1, f"allocated twice: {uses}"
    for pod in pods:
        owners = {pod["metadata"]["name"], *pod["spec"].get("schedulingGroup", {}).values()}
        status = pod["status"]
        for entry in status.get("resourceClaimStatuses") or [status["extendedResourceClaimStatus"]]:
            name = entry["resourceClaimName"]
            assert owners & {c["name"] for c in claims[name]["reservedFor"]}, claims[name]
            assert {r["pool"] for r in results[name]} <= {pod["spec"]["nodeName"], "fabric"}


def gang_with_fabric(env, name, size, **spec):
    env.group(name, size, resourceClaims=FABRIC, **spec)
    for i in range(size):
        env.pod(f"{name}-{i}", "100m", group=name, resourceClaims=GPU + FABRIC, **spec)


@test("a gang gets claims from templates and one group claim; another gang preempts for them")
def devices_gang(env):
    with devices(env, 2), env.scheduler():
        gang_with_fabric(env, "low", 4)
        env.wait_bound(4)
        check_devices(env)
        consumers = [c["resource"] for s in allocated(env).values() for c in s["reservedFor"]]
        assert sorted(consumers) == ["podgroups"] + 4 * ["pods"], consumers
        gang_with_fabric(env, "high", 3, **priority_class(env, env.ns))
        env.wait_bound(3, "high", 30)
        assert not env.pods("low")


@test("the leader is killed between claim writes and bindings: no device is allocated twice")
def devices_failover(env):
    with devices(env, 4):
        first = env.add_scheduler(flags=SHORT, qps=10, supervised=False)
        first.wait_logged(ACQUIRED)
        version = env.api.get(claims_path(env))["metadata"]["resourceVersion"]
        gang_with_fabric(env, "g", 8)
        writes = (c for _, c in env.api.watch(claims_path(env), version)
                  if c.get("status", {}).get("allocation"))
        for _ in range(3):
            next(writes)
        first.kill()
        assert not env.bound(), "a member was bound before all claims were written"
        env.note(f"{len(allocated(env))} of 9 claims were allocated")
        env.gang("rival", 8, "100m", resourceClaims=GPU)
        with env.scheduler(flags=SHORT):
            env.wait_bound(8, "g-", 30)
        assert not env.bound("rival")
        env.check_binds()


@test("extended resources that a DeviceClass provides are allocated and released")
def devices_extended_resources(env):
    resources = ["example.com/gpu", "deviceclass.resource.kubernetes.io/gpu", "example.com/gpu"]
    with devices(env, 1), env.scheduler():
        for i, resource in enumerate(resources):
            env.api.patiently(60, env.api.create, PODS.format(env.ns), {
                "metadata": {"name": f"p{i}"}, "spec": {"schedulerName": SCHEDULER, "containers": [
                    {"name": "c", "image": "pause", "resources": {"limits": {resource: "1"}}}]}})
        env.wait_bound(2, seconds=30)
        procs.until("p2 is refused", 30, lambda: "cannot allocate" in env.pod_condition("p2")[2])
        env.api.delete(f"{PODS.format(env.ns)}/p0", 0)
        env.wait_bound(1, "p2", 30)


@test("a pod waits for the binding condition of a shared device")
def devices_binding_conditions(env):
    with devices(env, 1, bindingConditions=["Attached"], bindingFailureConditions=["Failed"],
                 allowMultipleAllocations=True, capacity={"memory": {"value": "8Gi"}}):
        env.add_scheduler()
        env.pod("p", resourceClaims=GPU)
        name, status = procs.until("the claim is allocated", 30, lambda: allocated(env)).popitem()
        procs.until("the wait is reported", 30, lambda: env.events("BindingConditionsPending"))
        assert not env.bound()
        result = status["allocation"]["devices"]["results"][0]
        env.api.patch(f"{claims_path(env)}/{name}/status", {"status": {"devices": [{
            **{key: result[key] for key in ("driver", "pool", "device", "shareID")},
            "conditions": [{"type": "Attached", "status": "True", "reason": "Done", "message": "",
                            "lastTransitionTime": "2026-01-01T00:00:00Z"}]}]}})
        env.wait_bound(1, seconds=30)


@test("claim writes are refused or lose their answers: every device is allocated once")
def devices_flaky_network(env):
    faults = itertools.cycle([{"lose": True}, None, {"status": 500}, None, None])
    proxy = FaultProxy(env.plane, lambda method, path:
                       next(faults) if method != "GET" and "/resourceclaims/" in path else None)
    with devices(env, 4), env.scheduler(server=through(env, proxy)):
        for name in "abc":
            env.gang(name, 4, "100m", resourceClaims=GPU)
        env.wait_bound(8, seconds=60)
        procs.until("the third gang holds nothing", 30, lambda: len(allocated(env)) == 8)
        assert sorted(len(env.bound(name)) for name in "abc") == [0, 4, 4]
    assert proxy.counts.get("lost") and proxy.counts.get(500), proxy.counts


@test("a dry run decides on pods with claims and writes no claim")
def devices_dry_run(env):
    with devices(env, 1):
        shadow = env.add_scheduler(flags=("--dry-run", "-v", "2"))
        gang_with_fabric(env, "g", 2)
        shadow.wait_logged("Dry run: would bind the pod")
        assert not allocated(env)
        with env.scheduler():
            env.wait_bound(2, seconds=30)
            shadow.wait_logged("Dry run: both schedulers chose the same node")
