"""The fixture is a cluster without nodes. A subclass adds an autoscaler, which buys nodes of 8 GPUs for pools."""
import collections
import os
import subprocess
import sys
import time
from pathlib import Path

from harness import procs, suite
from real_operators.cluster import Cluster, loopback_only
from real_operators.workloads import GPU

NODES = "/api/v1/nodes"
ZONE = "topology.kubernetes.io/zone"
ISOLATED = "MUSTER_E2E_ISOLATED"  # Inside the network namespace, this names the directory of the add-ons.


def template(pool, gpus, annotations=None, **spec):
    return {"metadata": {"annotations": annotations or {}}, "spec": {
        "schedulerName": "muster", "nodeSelector": {"pool": pool}, **spec,
        "containers": [{"name": "c", "image": "pause", "resources": {"limits": {GPU: gpus}}}]}}


class Elastic(Cluster):
    """A subclass has `start_autoscaler(addons)` and `add_pool(name)`."""

    racks = {}

    def job(self, name, size, pool="gpu", gpus=8, gang=True, key=None, **pod):
        """`key` is the gang's topology key, and `pod` has further arguments of `template`."""
        own = {"scheduling.muster/gang": "true"} if gang else {}
        if key:
            own["scheduling.muster/topology-key"] = key
        return self.submit([{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name, "annotations": own},
                             "spec": {"parallelism": size, "completions": size, "backoffLimit": 0,
                                      "completionMode": "Indexed",
                                      "template": template(pool, gpus, restartPolicy="Never", **pod)}}])

    def leader_with_followers(self, name, size):
        self.submit([{"apiVersion": "leaderworkerset.x-k8s.io/v1", "kind": "LeaderWorkerSet",
                      "metadata": {"name": name}, "spec": {"startupPolicy": "LeaderReady", "leaderWorkerTemplate": {
                          "size": size, "workerTemplate": template("gpu", 8)}}}])

    def nodes(self, pool="gpu"):
        return self.api.items(f"{NODES}?labelSelector=pool%3D{pool}")

    def wait_started(self, name, size, pool="gpu"):
        begin = time.monotonic()
        try:
            procs.until(f"{size} pods of {name} are bound", 120, lambda: len(self.placed(name)) == size, every=1)
        finally:
            zones = collections.Counter(node["metadata"]["labels"][ZONE] for node in self.nodes(pool))
            self.note(f"{name}: {len(self.placed(name))} of {size} bound after {time.monotonic() - begin:.0f} s, "
                      f"nodes by zone: {dict(zones)}")
        self.check_room()

    def check_sound(self):
        super().check_sound()
        self.check_permissions()


def scale_down(env, evictable):
    """Two pools each have a gang on two nodes that would fit on one. The control has the annotations `evictable`."""
    fillers, jobs, members = [], {}, {}
    for pool in ("spared", "control"):
        env.add_pool(pool)
        fillers.append(env.job(f"filler-{pool}", 2, pool, gpus=5, gang=False))
    for pool, annotations in (("spared", None), ("control", evictable)):
        env.wait_started(f"filler-{pool}", 2, pool)
        jobs[pool] = env.job(pool, 2, pool, gpus=3, annotations=annotations)
        env.wait_started(pool, 2, pool)
        members[pool] = env.placed(pool)
        assert len(set(members[pool].values())) == 2, members

    begin = time.monotonic()
    for filler in fillers:
        env.api.delete(f"{filler}?propagationPolicy=Background")
    procs.until("the control loses a member and a node", 240, every=1,
                condition=lambda: env.placed("control") != members["control"] and len(env.nodes("control")) < 2)
    took = time.monotonic() - begin
    env.note(f"the control lost a member after {took:.0f} s")
    # An autoscaler drains one node at a time, so the other pool may be next.
    time.sleep(2 * took)
    assert env.placed("spared") == members["spared"], "the autoscaler evicted a member of the gang"
    env.note(f"the gang is whole after {3 * took:.0f} s")
    env.api.delete(f"{jobs['spared']}?propagationPolicy=Background")
    procs.until("the nodes go after the gang", 240, lambda: not env.nodes("spared"), every=1)


def main(description, fixture, *addons):
    """Builds the programs, which needs the network, and runs the tests where there is only loopback."""
    parser = suite.arguments(description)
    tests = suite.own_tests(parser, parser.parse_args().names)
    if ISOLATED not in os.environ:
        suite.programs(parser)
        built = subprocess.run([suite.E2E / "build-addons", "lws", *addons], stdout=subprocess.PIPE, text=True)
        if built.returncode:
            return built.returncode
        os.environ[ISOLATED] = built.stdout.strip()
        os.execvp("unshare", ["unshare", "--map-root-user", "--net", sys.executable, *sys.argv])
    loopback_only()
    folder = Path(os.environ[ISOLATED])
    return suite.run(parser, tests, fixture=fixture,
                     start=lambda env: env.start_operators(folder, ["lws"], kubelet=False).start_autoscaler(folder))
