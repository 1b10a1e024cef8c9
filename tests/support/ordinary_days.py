"""A seeded day on a few GPU nodes, with three teams, drains, failures and notebooks."""

import random

from builders import GPU
from timeline import CLASSES, HOUR, job, node, pod, service, team

END, JOBS = 24 * HOUR, 40
KINDS = {"job": 8, "gang": 6, "array": 3, "notebook": 2, "service": 1}
TEAM_RULES = [{}, {}, {}, {"maxRunningJobs": 4}, {"userLimit": {GPU: 16}}, {"minRuntime": "30m"}]


class Day:
    """Has `objects`, and on four days in five `teams`."""

    def __init__(self, seed):
        rng = self.rng = random.Random(seed)
        self.objects = list(CLASSES)
        for i in range(rng.randint(4, 8)):
            self.add_node(i)
        for i in range(JOBS):
            self.add_workload(f"{rng.choice('xyz')}/j{i}")
        teams = [team(name, rng.choice([0, 8, 8]), rng.choice([0, 0, 24]), **rng.choice(TEAM_RULES)) for name in "xyz"]
        self.teams = teams if seed % 5 else []

    def add_node(self, i):
        """A fifth of the nodes are replaced, early or late, and a few refuse pods."""
        fate, at = self.rng.random(), self.rng.randint(2 * HOUR, 9 * HOUR)
        if fate < 0.2:
            delay = self.rng.choice([-300, 300, 1200, 2 * HOUR])
            self.objects += [node(f"n{i}", delete=at), node(f"m{i}", at=at + delay)]
            return
        self.objects.append(node(f"n{i}"))
        if fate < 0.25:
            self.objects[-1]["metadata"]["annotations"]["simulate.muster/refuse-pods"] = "4"

    def batch_job(self, kind, name, how):
        rng = self.rng
        run = rng.choice([600, HOUR, 3 * HOUR, 6 * HOUR]) + rng.randint(0, 600)
        gpus, size = rng.choice([1, 1, 2, 4, 8, 8]), rng.choice([2, 2, 3]) if kind == "gang" else 1
        o = job(name, size, gpus=gpus, cpu=6 * gpus, run=run, deadline=rng.choice([None, None, 2 * run]), **how)
        if kind == "array":
            o["spec"] |= {"parallelism": 3, "completions": rng.choice([3, 6])}
        if kind == "gang" and rng.random() < 0.2:
            o["metadata"]["annotations"]["simulate.muster/fail-at"] = f"{how['at'] + rng.randint(1, run)}s"
        return o

    def add_workload(self, name):
        rng = self.rng
        kind, at = rng.choices(list(KINDS), KINDS.values())[0], rng.randint(1, 8 * HOUR)
        how = {"at": at, "rank": "high" if rng.random() < 0.1 else None, "grace": rng.choice([30, 30, 120])}
        if kind == "notebook":
            o = pod(name, gpus=1, cpu=4, delete=at + rng.choice([300, 4 * HOUR]), **how)
        elif kind == "service":
            o = service("Deployment", name, gpus=1, cpu=4, **how)
        else:
            o = self.batch_job(kind, name, how)
        labels = o["spec"].get("template", o)["metadata"].setdefault("labels", {})
        labels["scheduling.muster/user"] = rng.choice(["u1", "u1", "u2", "u3"])
        self.objects.append(o)
