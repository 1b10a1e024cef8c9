"""A burst of bindings: the connections that it opens, and the Lease meanwhile."""
from concurrent.futures import ThreadPoolExecutor

from harness import procs
from harness.env import LEASE, PODS
from harness.hollow import node_object
from harness.proxy import StreamsProxy
from harness.tap import test

NODE = "roomy"


def burst(env, pods, streams):
    """Binds the pods through a proxy. Returns the number of connections, and the bindings before each renewal."""
    env.namespace()
    proxy = StreamsProxy(env.plane, streams)
    env.proxies.append(proxy)
    env.api.create("/api/v1/nodes", node_object(NODE, memory="1Ti", extended={"pods": str(pods)}))
    try:
        spec = {"nodeSelector": {"kubernetes.io/hostname": NODE}, "tolerations": [{"operator": "Exists"}]}
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda i: env.pod(f"p-{i}", cpu="1m", **spec), range(pods)))
        env.hollow.seen.update(pod["metadata"]["uid"] for pod in env.pods())  # Starting them would double the load.
        leader = env.add_scheduler(flags=["--leader-elect-retry-period=200ms"], supervised=False,
                                   server=f"https://127.0.0.1:{proxy.port}")
        unbound = PODS.format(env.ns) + "?fieldSelector=spec.nodeName%3D&limit=1"
        procs.until("all pods are bound", 180, lambda: not leader.program.alive or not env.api.items(unbound), every=1)
        assert leader.program.alive, "the leader has ended"
        assert not env.api.get(LEASE)["spec"].get("leaseTransitions")
        leader.stop()
    finally:
        with ThreadPoolExecutor(8) as pool:  # The server would delete a collection pod by pod.
            list(pool.map(lambda i: env.api.delete(f"{PODS.format(env.ns)}/p-{i}", 0), range(pods)))
        env.api.delete(f"/api/v1/nodes/{NODE}")
    bound, renewed_at = 0, []
    for event in env.plane.audit()[env.audit_start:]:
        what, code = event.get("objectRef", {}), event["responseStatus"]["code"]
        bound += what.get("subresource") == "binding" and code == 201
        if what.get("resource") == "leases" and event["verb"] == "update" and code == 200:
            renewed_at.append(bound)
    env.note(f"{proxy.connections} connections; {len(renewed_at)} renewals of the Lease")
    assert bound == pods, f"{bound} bindings"
    return proxy.connections, renewed_at


def check_lease(env, streams):
    _, renewed_at = burst(env, 3000, streams)
    assert any(300 < count < 2700 for count in renewed_at), f"the Lease waited for the bindings: {renewed_at}"


@test("over HTTP/1.1, the Lease is renewed during a burst of 3,000 bindings")
def burst_over_http1(env):
    check_lease(env, None)


@test("behind a proxy that allows ten streams, the Lease is renewed during a burst of 3,000 bindings")
def burst_over_ten_streams(env):
    check_lease(env, 10)


@test("over HTTP/2, a burst opens at most eight connections")
def burst_shares_connections(env):
    connections, _ = burst(env, 300, 100)
    assert connections <= 8, f"{connections} connections"
