#!/usr/bin/env python3
"""Checks the promises of team queues (docs/teams.md) by brute force on small random clusters.

Each cluster has running jobs and one pending job. `muster simulate` may evict only a permitted set of pods, and must
start the job if any permitted set makes room for it. The arithmetic follows the promises, not the scheduler's code.

A leaf's units are sorted by priority, minimums before spare members, and age. A unit is covered if it fits into the
guarantee beside the covered units ahead. A leaf must keep as much as its covered units add up to. It must give up any
set that has only uncovered units, or that leaves it its guarantee. Between these bounds, both results pass.
Each cluster runs with both values of protectCovered. With true, the default, the minimum of a covered job must stay.

Trees have up to three levels. A job reclaims from the queues outside any of its ancestors that is within its guarantee.
"""
import argparse
import copy
import itertools
import json
import os
import random
import shlex
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass, field, replace
from pathlib import Path

GPU, POOL_LABEL, PRIORITIES = "nvidia.com/gpu", "example.com/model", (0, 10, 20)
PODS_MAX, LEAF_PODS_MAX = 16, 10


@dataclass(eq=False)
class Node:
    name: str
    size: Counter
    pool: str
    zone: str
    state: str  # It is ready, tainted, cordoned, lost or deleted.


@dataclass(eq=False)
class Queue:
    name: str
    priority: int = 0
    parent: "Queue | None" = None
    guarantee: Counter = field(default_factory=Counter)
    pools: tuple = ()

    def path(self):
        return [self, *(self.parent.path() if self.parent else [])]


@dataclass(eq=False)
class Pod:
    name: str
    request: Counter
    node: Node | None = None


@dataclass(eq=False)
class Job:
    name: str
    leaf: Queue
    priority: int
    pods: list
    minimum: int


def within(amounts, used, bound):
    return all(used[r] + amount <= bound[r] for r, amount in amounts.items())


def total(amounts):
    return sum(amounts, Counter())


class Cluster:
    """`running` is sorted by age, and so are the pods of each job."""

    def __init__(self, seed, pools, protects):
        self.protects = protects
        rng = self.rng = random.Random(seed)
        self.pools = ["H", "T"] if rng.random() < 0.3 and pools else [""]
        states = ["ready"] * rng.choice([5, 12, 40]) + ["tainted", "tainted", "cordoned", "lost", "deleted"]
        self.nodes = [Node(f"n{i}", Counter({GPU: rng.choice([2, 4, 4, 8]), "cpu": rng.choice([8, 12]), "memory": 16}),
                           self.pools[i % len(self.pools)], rng.choice("ab"), rng.choice(states) if i else "ready")
                      for i in range(rng.randint(2, 6))]
        self.draw_queues()
        self.job = self.draw_job("new", max(rng.sample(self.leaves, 2), key=lambda q: q.guarantee.total()))
        self.zone = rng.choice(self.nodes).zone if rng.random() < 0.2 else None
        self.pool = rng.choice(self.pools) if rng.random() < 0.4 else None
        self.tolerates = rng.random() < 0.25
        if len(self.pools) > 1 and rng.random() < 0.3:
            self.job.leaf.pools = tuple(rng.sample(self.pools, rng.randint(1, 2)))
        self.nodes = [n for n in self.nodes if n.state != "deleted"]
        self.draw_running()
        if rng.random() < 0.6:
            self.tighten(shortage=rng.random() < 0.3)
        for parent in filter(self.children, reversed(self.queues)):
            extra = Counter({rng.choice(self.shared): rng.choice([0, 0, 2])})
            parent.guarantee = total(q.guarantee for q in self.children(parent)) + extra
        for queue in self.job.leaf.path()[:-1][:rng.choice([0, 1, 2])]:  # Only an ancestor then has the guarantee.
            queue.guarantee = total(q.guarantee for q in self.children(queue))

    def draw_queues(self):
        rng = self.rng
        priorities = rng.choice([[0], [0, 5], [0, 5, 10]])
        self.leaves = [Queue(f"q{i}", rng.choice(priorities)) for i in range(rng.randint(2, 4))]
        resources = rng.choice([[GPU]] * 4 + [[GPU, "cpu"], [GPU, "memory"]])
        promised = rng.choice([0.6, 1, 1, 1, 1.5])
        weights = [rng.choice([0, 1, 2, 3]) for _ in self.leaves[1:]] + [2]
        capacity = total(self.named(n.size, n.pool) for n in self.nodes)
        self.shared = [r for r in capacity if r.split("@")[0] in resources]
        for r in self.shared:
            for leaf in rng.choices(self.leaves, weights, k=round(capacity[r] * promised)):
                leaf.guarantee[r] += 1
        parents = [Queue(f"p{i}", rng.choice(priorities)) for i in range(rng.choice([0, 0, 1, 2, 3]))]
        for parent in parents[1:]:
            parent.parent = rng.choice([None, parents[0], parents[0]])
        for leaf in self.leaves:
            leaf.parent = rng.choice([None, *parents, *parents])
        self.queues = [p for p in parents if any(p in q.path() for q in self.leaves)] + self.leaves

    def tighten(self, shortage):
        """Moves the guarantees close to the usage, where the choice of victims is hardest."""
        for leaf, r in itertools.product(self.leaves, self.shared):
            used = self.charge(self.pods(leaf))[r]
            need = max(self.charge(self.job.pods[:self.job.minimum], pool)[r] for pool in self.pools)
            borrowed = 0 if shortage else self.rng.choice([0, 1, need, need, need + 1])
            leaf.guarantee[r] = max(1, used + need) if leaf is self.job.leaf else max(0, used - borrowed)
        if shortage:
            self.rng.choice(self.job.leaf.path()).priority += 5

    def draw_job(self, name, leaf):
        rng = self.rng

        def request():
            if rng.random() < (0.05 if name == "new" else 0.15):
                return Counter(cpu=rng.randint(2, 8), memory=rng.randint(2, 14))
            return Counter({GPU: rng.choice([1, 1, 2, 2, 3, 4]), "cpu": rng.randint(1, 3), "memory": rng.randint(1, 5)})

        count, minimum = rng.choice([(1, 1)] * 8 + [(2, 2), (2, 2), (3, 3), (3, 1), (3, 2), (4, 2)])
        unequal = count == minimum and rng.random() < 0.4
        requests = [request() for _ in range(count)] if unequal else [request()] * count
        return Job(name, leaf, rng.choice([0, 0, *PRIORITIES]),
                   [Pod(f"{name}-{i}", r) for i, r in enumerate(requests)], minimum)

    def draw_running(self):
        rng = self.rng
        self.running = []
        hosts = [n for n in self.nodes if n.state == "ready" or rng.random() < 0.4]
        weights = [0.3 if q is self.job.leaf else rng.choice([1, 4]) for q in self.leaves]
        free = {n: n.size for n in hosts}
        for i in range(rng.choice([10, 40, 40])):
            job, pool = self.draw_job(f"j{i}", rng.choices(self.leaves, weights)[0]), rng.choice(self.pools)
            left = dict(free)
            for pod in job.pods:
                if nodes := [n for n in hosts if n.pool == pool and pod.request <= left[n]]:
                    pod.node = rng.choice(nodes)
                    left[pod.node] = left[pod.node] - pod.request
            if all(p.node for p in job.pods) and len(self.pods() + job.pods) <= PODS_MAX \
                    and len(self.pods(job.leaf) + job.pods) <= LEAF_PODS_MAX:
                self.running.append(job)
                free = left
        rng.shuffle(self.running)

    def children(self, parent):
        return [q for q in self.queues if q.parent is parent]

    def jobs(self, queue=None):
        return [j for j in self.running if queue is None or queue in j.leaf.path()]

    def pods(self, queue=None):
        return [p for j in self.jobs(queue) for p in j.pods]

    @staticmethod
    def named(amounts, pool):
        return Counter({f"{r}@{pool}" if pool and r == GPU else r: amount for r, amount in amounts.items()})

    def charge(self, pods, pool=None):
        """Returns the shared amounts of the pods. Pending ones count in `pool`."""
        out = Counter()
        for pod in pods:
            for r, amount in self.named(pod.request, pod.node.pool if pod.node else pool).items():
                if r in self.shared:
                    out[r] += amount
        return out

    def allows(self, node):
        return (node.state == "ready" or node.state == "tainted" and self.tolerates) \
            and self.zone in (None, node.zone) and self.pool in (None, node.pool) \
            and node.pool in (self.job.leaf.pools or self.pools)

    def free(self, victims):
        free = {n: n.size.copy() for n in self.nodes if self.allows(n)}
        for pod in self.pods():
            if pod.node in free and pod not in victims:
                free[pod.node].subtract(pod.request)
        return free

    def fits(self, pool, victims):
        def place(pods, free):
            return not pods or any(
                place(pods[1:], {**free, n: free[n] - pods[0].request}) for n in free
                if (n.pool == pool or not pods[0].request[GPU]) and pods[0].request <= free[n])

        return place(self.job.pods[:self.job.minimum], self.free(victims))


# ---- the promises ----

def counted(leaf, amounts):
    """A guarantee comes with the CPU and memory that it does not name."""
    named = next((q.guarantee for q in leaf.path() if any(q.guarantee[r] for r in amounts)), None)
    return Counter({r: n for r, n in amounts.items() if GPU in r or not named or named[r]})


def covered_units(c, leaf, guarantee, first=frozenset()):
    """Returns a (job, is spare, pods) for each covered unit. Those with pods in `first` precede the others."""
    units = [(j, False, j.pods[:j.minimum]) for j in c.jobs(leaf)]
    units += [(j, True, [p]) for j in c.jobs(leaf) for p in j.pods[j.minimum:]]
    covered, used = [], Counter()
    for job, spare, pods in sorted(units, key=lambda unit: (unit[2][0] not in first, -unit[0].priority, unit[1])):
        amounts = counted(leaf, c.charge(pods))
        if amounts and within(amounts, used, guarantee) and (not spare or any(u[0] is job for u in covered)):
            covered.append((job, spare, pods))
            used += amounts
    return covered


def covered_pods(c, leaf, guarantee, first=frozenset()):
    return {p for _, _, pods in covered_units(c, leaf, guarantee, first) for p in pods}


def own_guarantee(c, queue):
    """An only child has its parent's guarantee too."""
    alone = queue.parent and len(c.children(queue.parent)) == 1
    return queue.guarantee | own_guarantee(c, queue.parent) if alone else queue.guarantee


def guarantee_towards_job(c, queue, pool, least):
    """Returns what a queue off the job's path is guaranteed against the job: less in a shortage, if it ranks lower.

    The promises leave open whether pods on closed nodes add capacity, whether spare members ask for a guarantee, and
    which of several equal queues bears the shortage. `least` selects the lower or the upper end of that range.
    """
    mine = c.job.leaf.path()
    branch = [q for q in queue.path() if q not in mine][-1]
    if branch.priority >= next(q for q in mine if q.parent is branch.parent).priority:
        return queue.guarantee

    def asked(q):
        if c.children(q) and not least:
            return total(map(asked, c.children(q)))
        pending = c.job.pods[:None if least else c.job.minimum] if q in mine else []
        return c.charge(c.pods(q) + pending, pool) & q.guarantee

    ready = [n for n in c.nodes if n.state in ("ready", "tainted")]
    capacity = total(c.named(n.size, n.pool) for n in ready)
    if not least:
        capacity += c.charge(p for p in c.pods() if p.node not in ready)
    short = total(map(asked, c.children(None))) - capacity
    if least:
        ahead = [s for q in queue.path() for s in c.children(q.parent) if s is not q and s.priority >= q.priority]
    else:
        ahead = [s for s in c.children(branch.parent) if s.priority > branch.priority]
    left = capacity - total(map(asked, ahead))
    return Counter({r: min(amount, left[r]) if short[r] else amount for r, amount in queue.guarantee.items()})


class Rules:
    """What the other queues may and must give up for the pending job in one pool."""

    def __init__(self, c, pool):
        self.c, self.pool = c, pool
        others = [q for q in c.queues if q not in c.job.leaf.path()]
        self.leaves = [q for q in others if q in c.leaves]
        self.parents = [q for q in others if q not in c.leaves]
        self.least = {q: guarantee_towards_job(c, q, pool, True) for q in others}
        self.most = {q: guarantee_towards_job(c, q, pool, False) for q in others}
        self.usage = {q: c.charge(c.pods(q)) for q in c.queues}
        self.need = counted(c.job.leaf, c.charge(c.job.pods[:c.job.minimum], pool))
        self.covers = {q: [covered_pods(c, q, g) for g in self.guarantees(q)] for q in self.leaves}
        self.covered = {p for covers in self.covers.values() for pods in covers for p in pods}
        for leaf in self.leaves:  # The leaf of a parent within its guarantee need not offer what that covers.
            *_, most = self.inherited(leaf, leaf.guarantee, [q for q in leaf.path() if q in others])
            if most != leaf.guarantee:
                cut = any(self.least[q] != q.guarantee for q in leaf.path() if q in others)
                own = covered_pods(c, leaf, leaf.guarantee)
                self.covered |= set(c.pods(leaf)) if cut else covered_pods(c, leaf, most, own)
                self.most[leaf] = most

    def guarantees(self, queue):
        ranges = [range(self.least[queue][r], self.most[queue][r] + 1) for r in self.c.shared]
        return [Counter(dict(zip(self.c.shared, amounts, strict=True))) for amounts in itertools.product(*ranges)]

    def side(self, other):
        """Returns the job's leaf and its ancestors below the one that it shares with the other queue."""
        return [q for q in self.c.job.leaf.path() if other is None or q not in other.path()]

    def is_guaranteed(self, against=None):
        return bool(self.need) and any(within(self.need, self.usage[q], q.guarantee) for q in self.side(against))

    def may_reclaim(self, against):
        """A job may also claim the part of the guarantee that later units of its own leaf use."""
        job = self.c.job
        for guarantee in self.inherited(job.leaf, job.leaf.guarantee, self.side(against)):
            ahead = [p for j, spare, pods in covered_units(self.c, job.leaf, guarantee) for p in pods
                     if j.priority > job.priority or j.priority == job.priority and not spare]
            if self.need and within(self.need, self.c.charge(ahead), guarantee):
                return True
        return False

    def inherited(self, leaf, guarantee, side):
        """Yields the guarantee, and that with what the others leave of each further ancestor's."""
        for queue in side:
            if queue is not leaf:
                guarantee = guarantee | queue.guarantee - (self.usage[queue] - self.usage[leaf])
            yield guarantee

    def lost_units(self, queue, victims):
        units = []
        for job in self.c.jobs(queue):
            lost = [p for p in job.pods if p in victims]
            units += [lost] if lost == job.pods else [[p] for p in lost]
        return [unit for unit in units if self.c.charge(unit)]

    def keeps_guarantee(self, queue, pods):
        return within(self.c.charge(pods), self.most[queue], self.usage[queue])

    def leaf_offers(self, leaf):
        if not self.is_guaranteed(leaf):
            return [set()]
        choices = [[lost for n in (len(j.pods), *range(len(j.pods) - j.minimum, -1, -1))
                    for lost in itertools.combinations(j.pods, n)] for j in self.c.jobs(leaf)]
        sets = (set().union(*choice) for choice in itertools.product(*choices))
        shielded = {p for j in self.c.jobs(leaf) for p in j.pods[:j.minimum] if self.c.protects} & self.covered
        offers = [s for s in sets if not s & shielded and (not s & self.covered or self.keeps_guarantee(leaf, s))]
        # A further victim never hurts the placement, so only a parent can make a smaller set the better one.
        return offers if leaf.parent in self.parents else [s for s in offers if not any(s < t for t in offers)]

    def parent_offers(self, parent, victims):
        """The parent keeps its guarantee, or is above it until it loses one last, uncovered unit."""
        lost = victims.intersection(self.c.pods(parent))
        return self.keeps_guarantee(parent, lost) or any(
            all(self.usage[parent][r] - self.c.charge(lost.difference(unit))[r] > self.most[parent][r]
                for r in self.c.charge(lost))
            for unit in self.lost_units(parent, lost) if self.covered.isdisjoint(unit))

    def witness(self):
        """Returns a set of victims that obliges muster to start the job, or None."""
        if not self.is_guaranteed() or not self.c.fits(self.pool, {p for q in self.leaves for p in self.c.pods(q)}):
            return None

        def works(victims):
            return self.c.fits(self.pool, victims) and all(self.parent_offers(q, victims) for q in self.parents)

        sets = (set().union(*choice) for choice in itertools.product(*map(self.leaf_offers, self.leaves)))
        victims = next(filter(works, sets), None)
        for job in self.c.running if victims else ():  # A small set makes a failure easier to read.
            if works(victims.difference(job.pods)):
                victims.difference_update(job.pods)
        return victims

    def objections(self, victims):
        c = self.c
        for leaf in self.leaves:
            if victims.intersection(c.pods(leaf)) and not self.may_reclaim(leaf):
                yield "a job beyond its guarantee reclaims", f"from {leaf.name}"
            covers = [*self.covers[leaf], covered_pods(c, leaf, own_guarantee(c, leaf))]
            for job in c.jobs(leaf) if c.protects else ():
                if victims.issuperset(job.pods) and all(job.pods[0] in pods for pods in covers):
                    yield "a protected job is evicted", job.name
            left = c.charge(set(c.pods(leaf)) - victims)
            # Borrowed GPUs take along the CPU and memory that the guarantee does not name or has to spare.
            for unit in map(c.charge, self.lost_units(leaf, victims)):
                if any(GPU in r and self.usage[leaf][r] > self.least[leaf][r] for r in unit):
                    left += {r: n for r, n in unit.items()
                             if GPU not in r and not 0 < leaf.guarantee[r] < self.usage[leaf][r]}
            if not any(c.charge(pods) <= left for pods in [*self.covers[leaf], covered_pods(c, leaf, leaf.guarantee)]):
                yield ("a queue within its guarantee loses a pod" if self.usage[leaf] <= leaf.guarantee
                       else "a queue keeps less than its covered units"), f"{leaf.name} keeps {dict(left)}"
        for parent in self.parents:
            # The evictions are undone one by one. Each must have hit a parent that was above its guarantee.
            left = c.charge(set(c.pods(parent)) - victims)
            units = [c.charge(unit) for unit in self.lost_units(parent, victims)]
            while unit := next((u for u in units if not within(u, left, self.least[parent])), None):
                units.remove(unit)
                left += unit
            if units:
                yield "a parent within its guarantee loses a pod", parent.name


def names(pods):
    return " ".join(sorted(f"{p.name}@{p.node.name}" for p in pods)) or "none"


def objections_in_turn(c, pool, rounds):
    """An elastic job may reclaim several times. Each set of victims is judged on what the earlier ones left."""
    c = copy.copy(c)
    for victims in rounds:
        yield from Rules(c, pool).objections(victims)
        c.running = [replace(j, pods=left) for j in c.running if (left := [p for p in j.pods if p not in victims])]


def judge(c, rounds, bound):
    """Returns the faults of a result as (kind, detail), and the situations that the cluster exercises."""
    victims = set().union(*rounds)
    rules = [Rules(c, pool) for pool in c.pools]
    fits = any(c.fits(pool, ()) for pool in c.pools)
    witness = None if fits else next(filter(None, (r.witness() for r in rules)), None)
    starts = len(bound) >= c.job.minimum
    pools = {node.pool for pod, node in bound.items() if pod.request[GPU]}
    faults = min((list(objections_in_turn(c, pool, rounds)) for pool in sorted(pools) or c.pools), key=len)
    free = c.free(victims)
    if len(pools) > 1 or bound and not starts or not all(
            n in free and total(p.request for p in bound if bound[p] is n) <= free[n] for n in bound.values()):
        faults.append(("the placement is invalid", " ".join(n.name for n in bound.values())))
    if not starts and (fits or witness):
        faults.append(("the job waits although it could start", f"permitted victims: {names(witness or ())}"))
    if victims and (not starts or fits and len(bound) == c.job.minimum):
        faults.append(("pods are evicted for nothing", f"{len(bound)} bound"))
    for job in c.running:
        left = len(set(job.pods) - victims)
        if 0 < left < job.minimum:
            faults.append(("a gang is left below its minimum", job.name))
        if left < len(job.pods) and job.leaf is c.job.leaf and job.priority >= c.job.priority:
            faults.append(("a job of the same queue and no lower priority is evicted", job.name))

    claims = [] if fits else [r for r in rules if r.is_guaranteed()]
    hit = [j for j in c.running if j.leaf is not c.job.leaf and victims.intersection(j.pods)]
    return faults, {
        "the job fits without evictions": fits,
        "the job does not fit, and is beyond its guarantee": not fits and not claims,
        "promise 2: the pods of a queue within its guarantee would make room": any(
            r.usage[q] and r.usage[q] <= r.least[q] and c.fits(r.pool, c.pods(q)) for r in claims for q in r.leaves),
        "promise 3: a permitted set exists": witness,
        "promise 3: ... only with covered units": witness and not any(
            c.fits(r.pool, {p for q in r.leaves for p in c.pods(q)} - r.covered) for r in claims),
        "protectCovered: a guaranteed job waits although other teams' pods would make room": (
            c.protects and not starts and any(
                r.usage[q] - r.most[q] and c.fits(r.pool, c.pods(q)) for r in claims for q in r.leaves)),
        "promise 3: ... for a gang": witness and len(c.job.pods) > 1,
        "promise 3: ... with two levels": witness and c.queues != c.leaves,
        "promise 3: ... with three levels": witness and any(len(q.path()) == 3 for q in c.leaves),
        "promise 3: ... only by an ancestor's guarantee": witness and not c.job.leaf.guarantee,
        "promise 3: ... with two pools": witness and len(c.pools) > 1,
        "promise 3: ... with nodes that the job cannot use": witness and not all(map(c.allows, c.nodes)),
        "promise 4: a job without shared resources is evicted": any(not c.charge(j.pods) for j in hit),
        "promise 5: a shortage cuts a guarantee": any(r.most[q] != q.guarantee for r in claims for q in r.leaves),
        "promise 6: a gang is evicted whole": any(len(j.pods) > 1 and victims.issuperset(j.pods) for j in hit),
        "promise 6: a gang loses only spare members": any(not victims.issuperset(j.pods) for j in hit),
    }


# ---- running muster ----

def item(kind, name, version="v1", meta=None, **body):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, **(meta or {})}, **body}


def quantities(amounts):
    return {r: f"{amount}Gi" if r == "memory" else str(amount) for r, amount in amounts.items()}


def present(mapping):
    return {key: value for key, value in mapping.items() if value}


def job_objects(c, job, minute):
    spec = {"priorityClassName": f"p{job.priority}"}
    meta = {"namespace": job.leaf.name, "creationTimestamp": f"2026-05-31T00:{minute:02}:00Z"}
    if len(job.pods) > 1:
        yield item("PodGroup", job.name, "scheduling.k8s.io/v1beta1", meta,
                   spec={**spec, "schedulingPolicy": {"gang": {"minCount": job.minimum}}})
        spec["schedulingGroup"] = {"podGroupName": job.name}
    for i, pod in enumerate(job.pods):
        where = {"nodeName": pod.node.name} if pod.node else present({
            "nodeSelector": present({"zone": c.zone, POOL_LABEL: c.pool}),
            "tolerations": [{"key": "dedicated", "operator": "Exists"}] * c.tolerates})
        amounts = quantities(pod.request)
        yield item("Pod", pod.name, meta=meta, spec={**spec, **where, "schedulerName": "muster", "containers": [
            {"name": "c", "image": "i", "resources": {"requests": amounts, "limits": amounts}}]},
            status={"phase": "Running", "startTime": f"2026-05-31T00:{minute:02}:{i:02}Z"} if pod.node else {})


def objects(c):
    yield item("ConfigMap", "muster-queues", meta={"namespace": "kube-system"}, data={"queues.yaml": json.dumps([
        present({"name": q.name, "parent": q.parent and q.parent.name, "priority": q.priority, "pools": q.pools,
                 "namespaces": [q.name] * (q in c.leaves), "guarantee": quantities(q.guarantee)}) for q in c.queues])})
    for leaf in c.leaves:
        yield item("Namespace", leaf.name)
    for value in PRIORITIES:
        yield item("PriorityClass", f"p{value}", "scheduling.k8s.io/v1", value=value)
    for n in c.nodes:
        taint = {"tainted": "dedicated", "lost": "node.kubernetes.io/unreachable"}.get(n.state)
        yield item("Node", n.name, meta={"labels": present({"zone": n.zone, POOL_LABEL: n.pool})},
                   spec=present({"unschedulable": n.state == "cordoned",
                                 "taints": taint and [{"key": taint, "effect": "NoSchedule"}]}),
                   status={"allocatable": {**quantities(n.size), "pods": "110"},
                           "conditions": [{"type": "Ready", "status": "Unknown" if n.state == "lost" else "True"}]})
    for minute, job in enumerate([*c.running, c.job]):
        yield from job_objects(c, job, minute)


def summary(c):
    for q in c.queues:
        yield (f"queue {'/'.join(a.name for a in reversed(q.path()))}: priority {q.priority}, "
               f"guarantee {dict(q.guarantee)}, usage {dict(c.charge(c.pods(q)))}")
    for n in c.nodes:
        yield f"node {n.name}: {n.state}, {'usable' if c.allows(n) else 'unusable'}, {dict(n.size)} {n.pool}"
    yield "The oldest job is first. Requests are GPUs/CPUs/GiB."
    for j in [*c.running, c.job]:
        yield f"job {j.leaf.name}/{j.name}: priority {j.priority}, minimum {j.minimum}, " + " ".join(
            f"{p.request[GPU]}/{p.request['cpu']}/{p.request['memory']}@{p.node.name if p.node else '-'}"
            for p in j.pods)


def check(muster, c, manifest, config):
    """Writes the two files, and returns the command with the result of `judge`."""
    manifest.write_text("".join(f"# {line}\n" for line in summary(c))
                        + "".join(f"---\n{json.dumps(o)}\n" for o in objects(c)))
    queues = present({"source": "ConfigMap", "poolLabel": len(c.pools) > 1 and POOL_LABEL})
    queues |= {} if c.protects else {"protectCovered": False}
    config.write_text(json.dumps({
        "apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration", "profiles": [
            {"schedulerName": "muster", "pluginConfig": [{"name": "GangScheduling", "args": {"queues": queues}}]}]}))
    command = [muster, "simulate", "-f", str(manifest), "--config", str(config), "--until", "2m"]
    done = subprocess.run([*command, "-o", "effects"], capture_output=True, text=True, check=False)
    if done.returncode not in (0, 3):
        return command, [("muster fails", f"exit code {done.returncode}: {done.stderr.strip()}")], {}
    effects = [json.loads(line) for line in done.stdout.splitlines()]
    pods = {f"{j.leaf.name}/{p.name}": p for j in [*c.running, c.job] for p in j.pods}
    nodes = {n.name: n for n in c.nodes}
    cycles = itertools.groupby((e for e in effects if e["op"] == "delete"), lambda e: e["cycle"])
    rounds = [{pods[e["object"]] for e in deletions} for _, deletions in cycles]
    victims = set().union(*rounds)
    faults, situations = judge(c, rounds, {pods[e["object"]]: nodes[e["node"]] for e in effects if e["op"] == "bind"})
    return command, [(kind, f"{detail}; evicted: {names(victims)}") for kind, detail in faults], situations


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("muster", nargs="?", default=os.environ.get("MUSTER"), help="the binary to check ($MUSTER)")
    parser.add_argument("--seed", type=int, default=0, help="the seed of the first cluster (0)")
    parser.add_argument("--count", type=int, default=200, help="the number of clusters (200)")
    parser.add_argument("--no-pools", action="store_true", help="draw no cluster with node pools")
    options = parser.parse_args()
    if not options.muster:
        parser.error("name the binary, or set MUSTER")
    if options.count < 1:
        parser.error("--count must be positive")
    folder, tally, kinds, failed = Path(tempfile.mkdtemp(prefix="guarantees-")), Counter(), Counter(), 0
    for seed, protects in itertools.product(range(options.seed, options.seed + options.count), (True, False)):
        files = folder / f"{seed}-{protects}.yaml", folder / f"{seed}-{protects}-config.yaml"
        command, faults, situations = check(options.muster, Cluster(seed, not options.no_pools, protects), *files)
        tally.update({name: int(bool(value)) for name, value in situations.items()})
        kinds.update({f"FAILED: {kind}" for kind, _ in faults})
        for kind, detail in faults:
            print(f"seed {seed}, protectCovered={protects}: {kind} ({detail})")
        if faults:
            failed += 1
            again = [sys.argv[0], options.muster, f"--seed={seed}", "--count=1"] + ["--no-pools"] * options.no_pools
            print(f"    {shlex.join(again)}\n    {shlex.join(command)} --explain", flush=True)
        else:
            for file in files:
                file.unlink()
    for name, count in [*tally.items(), *sorted(kinds.items())]:
        print(f"{count:6} {name}")
    print(f"{failed} of {2 * options.count} runs on {options.count} clusters failed")
    if not failed:
        folder.rmdir()
    return failed > 0


if __name__ == "__main__":
    sys.exit(main())
