"""A leader never stalls unnoticed, writes without the Lease, or acts on data it cannot see."""
import contextlib
import fcntl
import os
import signal
import time

from harness import procs
from harness.api import GROUPS
from harness.env import LEASE, PODS, Env
from harness.hollow import node_object
from harness.proxy import CutProxy, FaultProxy
from harness.tap import Skip, test
from test_faults import PATIENT, through
from test_leader import QUICK, holder

ACQUIRED = "Successfully acquired lease"
ROLE = "/apis/rbac.authorization.k8s.io/v1/clusterroles/muster"


def begin(env):
    if env.stand_in:
        raise Skip("depends on muster's flags or log messages")
    env.namespace()


def priority_class(env, name, **fields):
    env.api.create("/apis/scheduling.k8s.io/v1/priorityclasses",
                   {"metadata": {"name": name}, "value": 1000, **fields})
    return {"priorityClassName": name}


@contextlib.contextmanager
def forbidden(env, *resources, verb=None):
    """Removes resources from muster's ClusterRole, or only one of their verbs."""
    rules = env.api.get(ROLE)["rules"]
    single = [rule | {"resources": [name]} for rule in rules for name in rule["resources"]]
    assert set(resources) <= {rule["resources"][0] for rule in single}, resources
    for rule in single:
        if rule["resources"][0] in resources:
            rule["verbs"] = [other for other in rule["verbs"] if verb and other != verb]
    env.api.patch(ROLE, {"rules": [rule for rule in single if rule["verbs"]]})
    try:
        yield
    finally:
        env.api.patch(ROLE, {"rules": rules})


@test("a blocked engine keeps the Lease and /livez at first, then gives up both")
def safety_blocked_engine(env):
    begin(env)
    # A recording to a pipe that is not read blocks the scheduling loop.
    path = env.plane.path(f"{env.ns}.fifo")
    os.mkfifo(path)
    with open(os.open(path, os.O_RDONLY | os.O_NONBLOCK), "rb", buffering=0) as pipe:
        fcntl.fcntl(pipe, 1031, 1 << 20)  # F_SETPIPE_SZ, which some builds of Python lack
        first = env.add_scheduler(flags=(*QUICK, "--record", path), supervised=False)
        first.wait_logged(ACQUIRED)
        leader = holder(env)
        env.add_scheduler(flags=QUICK)
        with open(os.open(path, os.O_WRONLY | os.O_NONBLOCK), "wb", buffering=0) as filler:
            while filler.write(bytes(4096)):
                pass
        env.gang("g", 30)
        time.sleep(5)  # longer than the Lease
        assert holder(env) == leader, "the Lease was not renewed"
        assert not env.bound(), "the scheduling loop is not blocked"
        assert first.get("/livez")[0] == 200
        procs.until("/livez fails", 40, lambda: first.get("/livez")[0] == 500, every=0.5)
        env.wait_bound(30)
        procs.until("the old leader exits once unblocked", 20,
                    lambda: not pipe.read() and not first.program.alive)
    assert first.program.wait(0) == 1
    assert env.check_binds().repeated == 0, "the old leader sent bindings"


@test("a preempting gang of 120 unequal members is bound without losing the Lease")
def safety_large_preemption(env):
    begin(env)
    # A separate control plane without controllers: no heartbeats and no cleanup for 240 nodes.
    big = Env(env.binaries, env.plane.path(env.ns), env.command, env.root)
    big.schedulers = env.schedulers
    big.plane.start(controllers=False)
    try:
        big.deploy("second-scheduler")
        big.namespace()
        high = priority_class(big, "safety-high")
        for n in range(240):
            big.api.create("/api/v1/nodes", node_object(f"n{n}"))
            for i in range(4):
                big.pod(f"low-{n}-{i}", nodeName=f"n{n}")
        big.group("g", 120, **high)
        apart = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
            {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"g": "g"}}}]}}
        for i in range(120):
            big.api.create(PODS.format(big.ns), {
                "metadata": {"name": f"g-{i}", "labels": {"g": "g"}},
                "spec": {"schedulerName": "muster", "schedulingGroup": {"podGroupName": "g"},
                         "affinity": apart, **high,
                         "containers": [{"name": "c", "image": "pause", "resources": {
                             "requests": {"cpu": "2", "memory": f"{100 + i}Mi"}}}]}})
        pending = PODS.format(big.ns) + "?fieldSelector=spec.nodeName%3D"
        with big.scheduler(flags=QUICK, supervised=False) as one:
            procs.until("the gang is bound", 60,
                        lambda: not one.program.alive or not big.api.items(pending), every=1)
            assert one.program.alive, "the leader exited"
        big.check_room()
    finally:
        big.plane.stop()


@test("a standby replaces its half-dead connections, catches up and takes over")
def safety_half_dead_connection(env):
    begin(env)
    first = env.add_scheduler(flags=QUICK, supervised=False)
    first.wait_logged(ACQUIRED)
    proxy = CutProxy(env.plane.port)
    second = env.add_scheduler(flags=QUICK, supervised=False, server=through(env, proxy))
    second.wait_logged("New leader elected")
    proxy.hang()
    hung = time.monotonic()
    env.gang("unseen", 9, cpu="4")
    env.wait_bound(9)
    first.stop()
    env.pod("last", cpu="4")
    env.wait_bound(1, "last", seconds=45)
    env.note(f"bound {time.monotonic() - hung:.1f} s after the connections hung")
    assert second.logged("connection is unresponsive")
    env.check_room()
    assert env.check_binds().repeated == 0


@test("a leader that loses the Lease while shutting down sends no further binding")
def safety_draining_leader_is_fenced(env):
    begin(env)
    polite = priority_class(env, "safety-polite", preemptionPolicy="Never")
    for i in range(10):
        env.pod(f"low-{i}", cpu="4")
    proxy = FaultProxy(env.plane, lambda method, path:
                       {"status": 429, "retry_after": 3} if path.endswith("/binding") else None)
    first = env.add_scheduler(flags=QUICK, supervised=False, server=through(env, proxy))
    procs.until("all bindings wait for a retry", 30, lambda: proxy.counts.get(429, 0) >= 10)
    first.program.signal(signal.SIGTERM)
    procs.until("the leader is shutting down", 10, lambda: not first.is_ready())
    first.program.signal(signal.SIGSTOP)
    for i in range(10):
        env.pod(f"high-{i}", cpu="4", **polite)
    env.add_scheduler(flags=QUICK)
    env.wait_bound(10, "high-")
    proxy.rule = lambda method, path: None
    first.program.signal(signal.SIGCONT)
    code = first.program.wait(30)
    env.check_room()
    assert code == 1, f"exit code {code}"


@test("an instance that cannot list nodes stays out of the election")
def safety_no_lease_before_sync(env):
    begin(env)
    env.pod("p")
    with forbidden(env, "nodes"):
        one = env.add_scheduler(wait=False, supervised=False)
        one.wait_logged("(RBAC)")
        time.sleep(1)
        assert not holder(env), "it took the Lease"
        assert one.get("/readyz")[0] == 500 and one.get("/livez")[0] == 200
        metrics = one.get("/metrics", token=env.plane.token)[1]
        assert 'leader_election_master_status{name="muster"} 0\n' in metrics
    env.wait_bound(1)


@test("while PodGroups are forbidden, plain pods are bound and no gang is evicted in part")
def safety_forbidden_groups(env):
    begin(env)
    high = priority_class(env, "safety-high")
    env.group("g", 4, disruptionMode={"all": {}})
    for i in range(4):
        env.pod(f"g-{i}", group="g", nodeName="node-0")
    env.pod("high", nodeSelector={"kubernetes.io/hostname": "node-0"}, **high)
    with forbidden(env, "podgroups"):
        one = env.add_scheduler(supervised=False, flags=("-v", "0"))
        one.wait_logged("(RBAC)", 10)
        env.pod("plain")
        env.wait_bound(1, "plain")
        procs.until("no victim is found", 20, lambda: "No preemption victims" in env.pod_condition("high")[2])
        assert len(env.pods("g-")) == 4
    env.wait_bound(1, "high")
    procs.until("the whole gang is evicted", 20, lambda: not env.pods("g-"))


@test("the PodGroup API is enabled after the scheduler has started")
def safety_api_enabled_later(env):
    begin(env)
    server = env.plane.apiserver
    original = server.argv
    server.argv = [a.replace("=true", "=false") if "scheduling.k8s.io/" in a or "GenericWorkload" in a
                   else a for a in original]
    try:
        env.plane.crash_apiserver()
        assert env.api.raw("GET", f"{GROUPS}/podgroups")[0] == 404
        one = env.add_scheduler(flags=PATIENT, supervised=False)
        one.wait_logged(ACQUIRED)
    finally:
        server.argv = original
        env.plane.crash_apiserver()
    env.gang("g", 4)
    env.wait_bound(4)
    procs.until("the group's status is written", 20, lambda: env.group_condition("g")[0] == "True")


@test("the leader recreates a deleted Lease")
def safety_lease_is_deleted(env):
    env.namespace()
    env.add_scheduler(flags=QUICK, supervised=False)
    leader = procs.until("it leads", 30, lambda: holder(env))
    env.api.delete(LEASE)
    procs.until("it holds a new Lease", 10, lambda: holder(env) == leader)
    env.pod("p")
    env.wait_bound(1)
