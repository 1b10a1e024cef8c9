"""Expensive ResourceClaims cost neither the Lease nor other namespaces their turn."""
import time

from harness import procs
from harness.tap import test
from test_devices import GPU, RESOURCE, claims_path, devices

ROW = list(range(40))
LOOP = f"{ROW}.all(a, {ROW}.all(b, {ROW}.all(c, a + b + c > -1)))"
PODS = 50


def costly_pod(env, number):
    """Each selector is slow, and reads an attribute in which all devices differ."""
    selectors = [{"cel": {"expression": f"{LOOP} && device.attributes[device.driver].serial != {-k}"}}
                 for k in range(32 * number + 1, 32 * number + 33)]
    env.api.create(claims_path(env), {"metadata": {"name": f"slow-{number}"}, "spec": {"devices": {
        "requests": [{"name": "r", "exactly": {"deviceClassName": "gpu", "selectors": selectors}}]}}})
    env.pod(f"slow-{number}", "1m", resourceClaims=[{"name": "c", "resourceClaimName": f"slow-{number}"}])


@test("a namespace full of expensive claims gets a reason, and its neighbour is bound meanwhile")
def device_budget_protects_neighbours(env):
    with devices(env, 10):
        for i, node in enumerate(env.hollow.nodes[:10]):
            env.api.patch(f"{RESOURCE}/resourceslices/{node}", {"spec": {"devices": [
                {"name": "d0", "attributes": {"serial": {"int": i}}}]}})
        for number in range(PODS):
            costly_pod(env, number)
        tenant, leader = env.ns, env.add_scheduler()

        def refused():
            return [p for p in env.api.items(f"/api/v1/namespaces/{tenant}/pods")
                    if any("exceeded the budget" in c.get("message", "") for c in p["status"].get("conditions", []))]
        procs.until("a claim exceeds the budget", 60, refused)
        try:
            env.namespace()
            env.api.create(f"{RESOURCE}/namespaces/{env.ns}/resourceclaimtemplates", {
                "metadata": {"name": "gpu"},
                "spec": {"spec": {"devices": {"requests": [{"name": "r", "exactly": {"deviceClassName": "gpu"}}]}}}})
            created = time.monotonic()
            env.pod("neighbour", resourceClaims=GPU)
            env.wait_bound(1, seconds=60)
            env.note(f"the neighbour was bound after {time.monotonic() - created:.1f} s")
            assert len(refused()) < PODS / 2, "the neighbour waited for the whole queue"
            assert not leader.logged("Scheduling loop is stalled")
        finally:
            env.api.delete(f"/api/v1/namespaces/{tenant}/pods", 0)
