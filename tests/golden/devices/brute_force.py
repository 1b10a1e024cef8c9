#!/usr/bin/env python3
"""Compares preemption for devices with brute force on small random clusters.

usage: MUSTER=PROGRAM brute_force.py COUNT [FIRST_SEED]

A pod or a gang must be bound exactly if some set of lower-priority victims makes room for it. With
MUSTER_ORACLE set, also counts the clusters in which kube-scheduler leaves it pending.
"""
import collections
import itertools
import json
import os
import random
import subprocess
import sys

DRIVER, CPU, CORES, PRIORITY = "gpu.example.com", 4, 4, 100
Device = collections.namedtuple("Device", "pool name numa cores")
Holder = collections.namedtuple("Holder", "name node cpu priority device")
Member = collections.namedtuple("Member", "name cpu count match")


def item(kind, name, version="resource.k8s.io/v1", meta=None, **body):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, **(meta or {})}, **body}


def pod(name, cpu, priority, claim_name, **spec):
    return item("Pod", name, "v1", {"uid": name}, spec={
        "priorityClassName": f"p{priority}", **spec,
        "resourceClaims": [{"name": "c", "resourceClaimName": claim_name}],
        "containers": [{"name": "c", "image": "i", "resources": {"requests": {"cpu": str(cpu)}}}]})


def claim(name, count=1, match=False, **more):
    return item("ResourceClaim", name, **more, spec={"devices": {
        "requests": [{"name": "r", "exactly": {"deviceClassName": "gpu", "count": count}}],
        "constraints": [{"matchAttribute": f"{DRIVER}/numa"}] * match}})


def consistent(devices):
    """No device twice, and no pool's counter overdrawn."""
    return len(set(devices)) == len(devices) and all(
        sum(d.cores for d in devices if d.pool == pool) <= CORES for pool, *_ in devices)


class Cluster:
    """Devices are local, partitions of one counter, or in the pool "shared" that all nodes reach."""

    def __init__(self, rng):
        self.nodes = [f"n{i}" for i in range(rng.randint(1, 3))]
        self.pools = self.nodes + ["shared"] * (rng.random() < 0.3)
        partitioned = rng.random() < 0.5
        self.devices = [Device(pool, f"d{i}", rng.randint(0, 1), rng.randint(1, CORES) * partitioned)
                        for pool in self.pools for i in range(rng.randint(2, 4))]
        self.members = [Member(f"new-{i}", rng.randint(0, 2), rng.randint(1, 2), rng.random() < 0.3)
                        for i in range(rng.choice([1, 1, 2, 3]))]
        self.holders = []
        for device in rng.sample(self.devices, len(self.devices)):
            if not consistent([device, *{h.device for h in self.holders}]):
                continue
            for _ in range(rng.choice([0, 1, 1, 1, 1, 2])):
                node = device.pool if device.pool in self.nodes else rng.choice(self.nodes)
                cpu = rng.randint(0, min(1, self.free_cpu(self.holders)[node]))
                self.holders.append(Holder(f"old-{len(self.holders)}", node, cpu,
                                           rng.choice([0, 0, 10, 200]), device))

    def free_cpu(self, holders):
        return {n: CPU - sum(h.cpu for h in holders if h.node == n) for n in self.nodes}

    def place(self, members, cpu, used):
        if not members:
            return True
        member = members[0]
        for node in (n for n in self.nodes if cpu[n] >= member.cpu):
            reach = [d for d in self.devices if d.pool in (node, "shared") and d not in used]
            for picks in itertools.combinations(reach, member.count):
                taken = [*used, *picks]
                if (not member.match or len({d.numa for d in picks}) == 1) and consistent(taken) \
                        and self.place(members[1:], {**cpu, node: cpu[node] - member.cpu}, taken):
                    return True
        return False

    def fits_beside(self, holders):
        return self.place(self.members, self.free_cpu(holders), {h.device for h in holders})

    def slices(self, pool):
        spec = {"driver": DRIVER, "pool": {"name": pool, "generation": 1, "resourceSliceCount": 2},
                **({"nodeName": pool} if pool in self.nodes else {"allNodes": True})}
        yield item("ResourceSlice", f"{pool}-counters", spec={**spec, "sharedCounters": [
            {"name": "s", "counters": {"cores": {"value": str(CORES)}}}]})
        yield item("ResourceSlice", pool, spec={**spec, "devices": [
            {"name": d.name, "attributes": {"numa": {"int": d.numa}}, "consumesCounters": [
                {"counterSet": "s", "counters": {"cores": {"value": str(d.cores)}}}][:d.cores]}
            for d in self.devices if d.pool == pool]})

    def objects(self):
        yield item("DeviceClass", "gpu", spec={})
        for value in (0, 10, PRIORITY, 200):
            yield item("PriorityClass", f"p{value}", "scheduling.k8s.io/v1", value=value)
        for node in self.nodes:
            yield item("Node", node, "v1", status={"capacity": {"cpu": str(CPU), "pods": "30"}})
        for pool in self.pools:
            yield from self.slices(pool)
        for d in sorted({h.device for h in self.holders}):
            users = [h for h in self.holders if h.device == d]
            result = {"request": "r", "driver": DRIVER, "pool": d.pool, "device": d.name}
            yield claim(
                d.pool + d.name, meta={"finalizers": ["resource.kubernetes.io/delete-protection"]},
                status={"allocation": {"devices": {"results": [result]}}, "reservedFor": [
                    {"resource": "pods", "name": h.name, "uid": h.name} for h in users]})
            for h in users:
                yield pod(h.name, h.cpu, h.priority, d.pool + d.name, nodeName=h.node)
        group = {"schedulingGroup": {"podGroupName": "g"}} if len(self.members) > 1 else {}
        yield item("PodGroup", "g", "scheduling.k8s.io/v1beta1", spec={
            "priorityClassName": f"p{PRIORITY}",
            "schedulingPolicy": {"gang": {"minCount": len(self.members)}}})
        for m in self.members:
            yield claim(m.name, m.count, m.match)
            yield pod(m.name, m.cpu, PRIORITY, m.name, **group)


def run(cluster, *command):
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": list(cluster.objects())})
    done = subprocess.run([*command, "-f", "-"], input=text, capture_output=True, text=True,
                          check=False)
    assert done.returncode in (0, 3), done.stderr
    return done.stdout


def problem(cluster, feasible):
    """What is wrong with muster's final state, or None."""
    items = json.loads(run(cluster, os.environ["MUSTER"], "simulate", "-o", "json"))["items"]
    nodes = {x["metadata"]["name"]: x["spec"].get("nodeName") for x in items if x["kind"] == "Pod"}
    bound = sum(bool(nodes[m.name]) for m in cluster.members)
    victims = [h for h in cluster.holders if h.name not in nodes]
    by_name = {d[:2]: d for d in cluster.devices}
    allocations = filter(None, (x.get("status", {}).get("allocation") for x in items))
    if not consistent([by_name[r["pool"], r["device"]]
                       for a in allocations for r in a["devices"]["results"]]):
        return "devices are overcommitted"
    if any(not bound or h.priority >= PRIORITY for h in victims):
        return "wrong victims"
    if bound != feasible * len(cluster.members):
        return f"{bound} of {len(cluster.members)} pods are bound"
    return "needless preemption" if victims and cluster.fits_beside(cluster.holders) else None


def main(count, first=0):
    tally = collections.Counter(failed=0)
    oracle = os.environ.get("MUSTER_ORACLE")
    for seed in range(first, first + count):
        cluster = Cluster(random.Random(seed))
        # Removing a pod never hurts, so the largest set of victims decides.
        feasible = cluster.fits_beside([h for h in cluster.holders if h.priority >= PRIORITY])
        preempts = feasible and not cluster.fits_beside(cluster.holders)
        tally["need preemption" if preempts else "fit" if feasible else "infeasible"] += 1
        if oracle and preempts:
            effects = run(cluster, oracle, "cycle", "-max-attempts", "2")
            tally["missed by kube-scheduler"] += '"op":"bind"' not in effects
        if text := problem(cluster, feasible):
            tally["failed"] += 1
            print(f"seed {seed}: {text}")
    print(", ".join(f"{n} {what}" for what, n in sorted(tally.items())))
    return tally["failed"] > 0


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
