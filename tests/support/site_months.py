"""A seeded month at seven kinds of site, as a timeline for `muster simulate`. bench/sites compares builds on them."""

import random
import time
from typing import Any, Literal, NamedTuple

from builders import GPU, make
from random_timeline import START_S
from timeline import CLASSES, HOUR, job, node, pod, service, team, times

DAY = 24 * HOUR
MONTH, END = 30 * DAY, 37 * DAY  # Jobs arrive for a month, and get another week to start.
PATIENCE = 300
NODE_SIZE = {GPU: 8, "cpu": 64}
CORES = {GPU: 6, "cpu": 1}  # that a pod requests for each unit of its size
REBOOT = 20 * 60
COURSE = 4  # So many users copy the same mistake.
FILLER_CLASS = make("PriorityClass", "filler", "scheduling.k8s.io/v1", value=-10, preemptionPolicy="Never")
Manifest = dict[str, Any]


class Kind(NamedTuple):
    name: str
    form: Literal["job", "gang", "array", "shell", "service", "impatient", "elastic", "filler", "mistyped", "stuck"]
    count: int  # in a month
    sizes: tuple[float, ...]  # of a pod, in the site's resource
    hours: float = 0  # the median run time; with 0, the pods never end
    pods: tuple[int, ...] = (1,)  # that run at once
    users: tuple[str, ...] = ("ana", "bo", "cy", "di")
    models: str = ""  # Each job needs one of these GPU models.
    rank: str | None = None
    rushed: bool = False  # These jobs all come on the days before two deadlines.
    rounds: int = 1  # An array has so many tasks for each of `pods`.
    cpu_limit: int = 0  # of a pod, if above its request


class Site(NamedTuple):
    title: str
    nodes: str  # a letter for the model of each
    kinds: tuple[Kind, ...]
    guarantees: tuple[int, ...] = ()  # by team; without any there are no queues
    resource: str = GPU
    failures: int = 0
    upgrade: bool = False
    reboots: int = 0  # of each node
    user_limit: int = 0
    outages: int = 0  # So many nodes stop answering for hours. No node of such a site may fail, reboot or be upgraded.


STUDENTS = tuple(f"student{i}" for i in range(12))
IMPATIENT = Kind("gives up in 5 min", "impatient", 60, (1,))
MISTYPED = Kind("mistyped command", "mistyped", 8 * COURSE, (1,))
STUCK = Kind("stuck in Terminating", "stuck", 4, (8,))
SITES = {
    "lab": Site("four nodes without queues", "aaaa", (
        Kind("endless shell", "shell", 3, (2,)),
        Kind("shell for days", "job", 6, (1,), 96),
        IMPATIENT,
        Kind("small job", "job", 200, (1, 1, 2, 4), 2),
        Kind("sweep", "array", 8, (1,), 2, (16, 24), rounds=14),
        Kind("whole node", "job", 40, (8,), 3),
        Kind("gang", "gang", 6, (8,), 4, (2, 3)),
        MISTYPED,
    )),
    "department": Site("two teams with users, guarantees and sweeps", "a" * 7, (
        Kind("endless notebook", "service", 2, (1,), users=("eve",)),
        Kind("notebook owner's job", "job", 50, (8,), 1, users=("eve",)),
        IMPATIENT,
        Kind("small job", "job", 150, (1, 1, 2, 4), 2),
        Kind("sweep", "array", 8, (1, 2), 2, (12, 24), rounds=3),
        Kind("sweep of nodes", "array", 16, (8,), 3, (1, 2), STUDENTS, rushed=True, rounds=14),
        Kind("whole node", "job", 50, (8,), 4),
        Kind("gang", "gang", 12, (8,), 8, (2,)),
        Kind("week-long run", "job", 4, (8,), 168),
        MISTYPED,
        STUCK,
    ), guarantees=(24, 32), outages=1),
    "training": Site("week-long gangs, failing nodes and a node upgrade", "a" * 16, (
        Kind("endless shell", "shell", 3, (1,)),
        Kind("endless workspace", "service", 4, (1,)),
        IMPATIENT,
        Kind("small job", "job", 150, (1, 2, 4), 2),
        Kind("whole node", "job", 80, (8,), 6),
        Kind("day-long gang", "gang", 24, (8,), 20, (2, 2, 4)),
        Kind("week-long gang", "gang", 6, (8,), 168, (2, 4, 6)),
    ), guarantees=(64, 64), failures=4, upgrade=True),
    "mixed": Site("services, three GPU models and gangs of small pods, on nodes that reboot", "aaaabbbbcc", (
        Kind("endless service", "service", 5, (1, 2), pods=(2, 3), models="bc", rank="high"),
        Kind("endless shell", "shell", 2, (1,)),
        IMPATIENT,
        Kind("job for any model", "job", 250, (1, 1, 2, 4), 5),
        Kind("job for one model", "job", 120, (1, 2, 4), 5, models="abc"),
        Kind("gang of small pods", "gang", 90, (1, 1, 2), 10, (2, 4, 8)),
        Kind("whole node", "job", 70, (8,), 10),
    ), reboots=3),
    "batch": Site("a cluster without GPUs", "a" * 8, (
        Kind("endless service", "service", 3, (2, 4), pods=(2,)),
        Kind("endless shell", "shell", 2, (2,)),
        IMPATIENT._replace(sizes=(2,)),
        Kind("small job", "job", 300, (2, 4, 8, 16), 5),
        Kind("sweep", "array", 14, (8, 16), 4, (12, 24), rounds=4),
        Kind("large pod", "job", 80, (48,), 10),
        Kind("gang", "gang", 24, (32,), 12, (4, 8)),
        Kind("build with high limits", "array", 8, (0.125,), 0.3, (40,), cpu_limit=4),
    ), resource="cpu"),
    "elastic": Site("three teams with elastic jobs, and a limit for each user", "a" * 10, (
        Kind("endless shell", "shell", 2, (1,), users=("eve",)),
        IMPATIENT,
        Kind("small job", "job", 120, (1, 2, 4), 2),
        Kind("whole node", "job", 170, (8,), 8),
        Kind("gang", "gang", 20, (8,), 8, (2, 3, 5)),
        Kind("elastic with a head", "elastic", 50, (8,), 14, (3, 3, 4, 5)),
    ), guarantees=(24, 24, 24), user_limit=40),
    "filled": Site("filler jobs take every idle GPU", "a" * 6, (
        Kind("endless shell", "shell", 2, (1,)),
        IMPATIENT,
        Kind("small job", "job", 300, (1, 1, 1, 2, 4), 10),
        Kind("whole node", "job", 60, (8,), 6),
        Kind("gang", "gang", 20, (8,), 6, (2,)),
        Kind("filler", "filler", 1, (1,), 24, (48,), rank="filler", rounds=100),
        MISTYPED,
        STUCK._replace(rank="filler"),
    ), outages=1),
}


class Job(NamedTuple):
    kind: Kind
    size: float
    pods: int


def elastic(plain: Manifest) -> Manifest:
    """Turns a Job into a PyTorchJob that needs its master and one worker."""
    template, workers = plain["spec"]["template"], plain["spec"]["parallelism"] - 1
    template["spec"]["containers"][0]["name"] = "pytorch"
    roles = {"Master": {"replicas": 1, "template": template}, "Worker": {"replicas": workers, "template": template}}
    spec = {"elasticPolicy": {"minReplicas": 1, "maxReplicas": workers}, "pytorchReplicaSpecs": roles}
    return plain | {"apiVersion": "kubeflow.org/v1", "kind": "PyTorchJob", "spec": spec}


class Month:
    """`jobs` is by name, with which the names of a job's pods begin. `uptimes` has when each node comes and goes."""

    def __init__(self, name: str, seed: int) -> None:
        self.site, self.rng = SITES[name], random.Random(f"{name}/{seed}")
        self.teams = [team(f"team{i}", amount) for i, amount in enumerate(self.site.guarantees)]
        if self.site.user_limit:
            self.teams = [queue | {"userLimit": {GPU: self.site.user_limit}} for queue in self.teams]
        self.objects: list[Manifest] = [*CLASSES, FILLER_CLASS]
        self.jobs: dict[str, Job] = {}
        self.uptimes: list[tuple[int, int]] = []
        self.add_nodes()
        for kind in self.site.kinds:
            if kind.form not in ("mistyped", "stuck"):
                for _ in range(kind.count):
                    self.add_job(kind)
        self.rng = random.Random(f"{name}/{seed}/mishaps")
        self.add_mishaps()

    def add_node(self, name: str, begin: int, end: int, upgraded: bool) -> None:
        o = node(name, begin, end if end < END else 0)
        o["status"]["nodeInfo"] = {"kubeletVersion": "v1.37.2" if upgraded else "v1.36.3"}
        if self.site.resource != GPU:
            del o["status"]["allocatable"][GPU]
        if any(kind.form == "elastic" for kind in self.site.kinds):  # for the operator's init container
            o["status"]["allocatable"]["memory"] = "512Gi"
        self.objects.append(o)
        self.uptimes.append((begin, end))

    def add_nodes(self) -> None:
        """A failed node is replaced within hours. The upgrade adds each new node before the old one goes.

        A node that reboots keeps its name.
        """
        site, rng = self.site, self.rng
        upgrade_day = rng.randrange(10, 25)
        other_days = [day for day in range(1, 30) if abs(day - upgrade_day) > 1]
        failing = rng.sample(range(len(site.nodes)), site.failures)
        for i, model in enumerate(site.nodes):
            swaps = []  # when the old node goes, when the next one comes, and whether that is a new one
            if site.upgrade:
                at = upgrade_day * DAY + 480 * i
                swaps.append((at + 180, at, True))
            if i in failing:
                at = rng.choice(other_days) * DAY + rng.randrange(DAY)
                swaps.append((at, at + rng.randint(600, 12 * HOUR), True))
            for day in rng.sample(other_days, site.reboots):
                at = day * DAY + rng.randrange(DAY - REBOOT)
                swaps.append((at, at + REBOOT, False))
            begin = life = 0
            for end, following, is_new in [*sorted(swaps), (END, END, False)]:
                self.add_node(f"{model}{i}-{life}", begin, end, site.upgrade and begin >= upgrade_day * DAY)
                begin, life = following, life + is_new

    def arrival(self, kind: Kind) -> int:
        """What never ends comes in the first days. Most other jobs come in working hours."""
        if kind.form in ("shell", "service", "filler"):
            return self.rng.randrange(1, 3 * DAY)
        hours = (9, 18) if self.rng.random() < 0.8 else (0, 24)
        day = self.rng.choice((8, 22) if kind.rushed else range(MONTH // DAY))
        return day * DAY + int(self.rng.uniform(*hours) * HOUR)

    def workload(self, name: str, drawn: Job, how: Manifest) -> Manifest:
        kind, o = drawn.kind, Manifest()
        if kind.form == "shell":
            o = pod(name, **how)
        elif kind.form == "impatient":
            o = pod(name, delete=how["at"] + PATIENCE, **how)
        elif kind.form == "service":
            o = service("StatefulSet", name, drawn.pods, **how)
            o["spec"]["podManagementPolicy"] = "Parallel"
        elif kind.form == "elastic":  # Its user deletes it after a time, however many workers it has had.
            o, seconds = job(name, drawn.pods, **how), int(kind.hours * HOUR * self.rng.lognormvariate(0, 0.5))
            o["metadata"]["annotations"] = times(how["at"], delete=how["at"] + seconds)
        else:
            spread = 0.8 if kind.hours < 24 and kind.form != "array" else 0.3
            seconds = int(kind.hours * HOUR * self.rng.lognormvariate(0, spread))
            o = job(name, run=seconds, deadline=2 * seconds if self.rng.random() < 0.3 else None, **how)
            o["spec"] |= {"parallelism": drawn.pods, "completions": drawn.pods * kind.rounds}
        if kind.cpu_limit:
            o["spec"]["template"]["spec"]["containers"][0]["resources"] = {
                "requests": {"cpu": drawn.size}, "limits": {"cpu": kind.cpu_limit}}
        if kind.form == "filler":
            o["spec"]["backoffLimit"] = 10**6
        if kind.form == "gang":
            o["spec"]["scheduling"] = {"schedulingPolicy": {"gang": {}}, "disruptionMode": {"all": {}}}
            o["metadata"]["annotations"] = times(how["at"]) | {"simulate.muster/follow-peers-after": "5s"}
        return o

    def add_mishaps(self) -> None:
        for o in self.rng.sample([o for o in self.objects if o["kind"] == "Node"], self.site.outages):
            at = self.rng.randrange(DAY, MONTH)
            back = times(at + self.rng.randint(2 * HOUR, 12 * HOUR))
            self.objects.append(o | {"metadata": o["metadata"] | {"annotations": back}})
            o["metadata"]["annotations"]["simulate.muster/unreachable-at"] = f"{at}s"
        for kind in self.site.kinds:
            if kind.form == "mistyped":
                for _ in range(kind.count // COURSE):
                    self.add_course(kind)
            elif kind.form == "stuck":
                for _ in range(kind.count):
                    self.add_stuck_pod(kind)

    def add_course(self, kind: Kind) -> None:
        """For 20 minutes, each pod of these Jobs fails to start. A later pod succeeds after a minute."""
        begin, size = self.arrival(kind), kind.sizes[0]
        for i in range(COURSE):
            name, at = f"j{len(self.jobs)}", begin + self.rng.randrange(600)
            self.jobs[name] = Job(kind, size, 1)
            o = job(f"team{i % (len(self.teams) or COURSE)}/{name}", at=at, run=60, gpus=size, cpu=CORES[GPU] * size)
            del o["spec"]["backoffLimit"]
            self.objects.append(o)
            for moment in range(at + 5, at + 1200, 45):
                how = {"fail-at": f"{moment}s", "exit-code": "128", "fail-reason": "StartError"}
                notes = times(moment) | {f"simulate.muster/{key}": value for key, value in how.items()}
                self.objects.append(o | {"metadata": o["metadata"] | {"annotations": notes}})

    def add_stuck_pod(self, kind: Kind) -> None:
        """The pod brings its own node, which is Ready after a second, and leaves with it.

        `simulate` keeps the deletionTimestamp only of a pod that arrives on an unready node.
        """
        name, size = f"j{len(self.jobs)}", kind.sizes[0]
        at, seconds = self.arrival(kind), self.rng.randint(6 * HOUR, 2 * DAY)
        self.jobs[name] = Job(kind, size, 1)
        unready = node(f"a-{name}", at)
        unready["status"]["conditions"] = [{"type": "Ready", "status": "False"}]
        self.objects.append(unready)
        self.add_node(f"a-{name}", at + 1, at + seconds, upgraded=False)
        o = pod(f"team{len(self.jobs) % max(len(self.teams), 1)}/{name}", size, CORES[GPU] * size, at,
                rank=kind.rank, grace=seconds + 1, nodeName=f"a-{name}")
        o["metadata"]["deletionTimestamp"] = time.strftime("%FT%TZ", time.gmtime(START_S + at + 30))
        self.objects.append(o)

    def add_job(self, kind: Kind) -> None:
        rng, name = self.rng, f"j{len(self.jobs)}"
        drawn = self.jobs[name] = Job(kind, rng.choice(kind.sizes), rng.choice(kind.pods))
        how: Manifest = {"at": self.arrival(kind), "rank": kind.rank, "gpus": 0, "cpu": drawn.size}
        if self.site.resource == GPU:
            how |= {"gpus": drawn.size, "cpu": CORES[GPU] * drawn.size}
        if kind.models:
            how["nodeSelector"] = {"model": rng.choice(kind.models).upper()}
        o = self.workload(f"team{len(self.jobs) % max(len(self.teams), 1)}/{name}", drawn, how)
        meta = o["spec"].get("template", o)["metadata"]
        meta["labels"] = meta.get("labels", {}) | {"scheduling.muster/user": rng.choice(kind.users)}
        self.objects.append(elastic(o) if kind.form == "elastic" else o)
