"""A seeded month at several kinds of site, as a timeline for `muster simulate`. bench/sites compares builds on them."""

import random
import time
from collections.abc import Callable
from functools import partial
from typing import Literal, NamedTuple

import site_workloads as forms
from builders import GPU, make
from random_timeline import START_S
from site_workloads import USER, Manifest
from timeline import CLASSES, HOUR, job, node, pod, service, team, times
from volume_builders import ZONE

DAY = 24 * HOUR
MONTH, END = 30 * DAY, 37 * DAY  # Jobs arrive for a month, and get another week to start.
PATIENCE = 300
NODE_SIZE = {GPU: 8, "cpu": 64}
CORES = {GPU: 6, "cpu": 1}  # that a pod requests for each unit of its size
REBOOT = 20 * 60
COURSE = 4  # So many users copy the same mistake.
FILLER_CLASS = make("PriorityClass", "filler", "scheduling.k8s.io/v1", value=-10, preemptionPolicy="Never")
CPU_NODE = "x"  # the model of a node without GPUs among nodes with them
UNTIL_DELETED = ("elastic", "ray job", "ray cluster")  # Users delete these after a time, whatever they have done.
WITH_MEMORY = (*UNTIL_DELETED, "spark")  # Their operators add requests for memory.
CONVERSIONS: dict[str, Callable[[Manifest], Manifest]] = {
    "elastic": forms.elastic, "spark": forms.spark,
    "ray job": partial(forms.ray, autoscales=False), "ray cluster": partial(forms.ray, autoscales=True),
    "ranks": partial(forms.indexed, meets=True), "tasks": partial(forms.indexed, meets=False)}


class Kind(NamedTuple):
    name: str
    form: Literal["job", "gang", "array", "shell", "service", "impatient", "elastic", "filler", "mistyped", "stuck",
                  "deployment", "ray job", "ray cluster", "spark", "ranks", "tasks", "inferred gang", "workers"]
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
    owner: str = ""  # the team of all these jobs, which otherwise go to the teams in turn
    grace: int = 30  # seconds
    resubmitted: bool = False  # Its user deletes the job within an hour, and applies it again at once.
    scales: bool = False  # An autoscaler removes replicas twice a day, for seconds or for hours.
    storage: tuple[str, ...] = ()  # The pods share a new volume of one such class. The job is deleted after a day.
    no_retries: bool = False  # The Job has backoffLimit 0, and replaces a pod as soon as that terminates.
    indexed: bool = False
    guarded: bool = False  # A disruption budget allows no eviction of its pods.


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
    away: int = REBOOT  # seconds, for each reboot
    blinks: int = 0  # So often a node closes for seconds or minutes. The same condition applies.
    zones: str = ""  # a letter for the zone of each node
    pooled: bool = False  # Each team has its guarantee in one model, which it prefers. Fillers have their own queue.
    min_runtime: str = ""  # of each team
    limit: int = 0  # of the first team
    unlent: int = 0  # of the last team
    surge: int = 0  # The replacement of a failing node joins so many seconds before that node goes.
    unprotected: bool = False  # protectCovered is false.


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
    "serving": Site("services that scale, and urgent jobs that are submitted again", "a" * 8, (
        Kind("service that scales", "deployment", 2, (4, 8), pods=(2,), rank="high", scales=True),
        Kind("slow to stop", "deployment", 1, (8,), pods=(2,), rank="high", scales=True, grace=120),
        Kind("submitted again", "inferred gang", 20, (8,), 3, (2,), rank="high", grace=120, resubmitted=True),
        Kind("small job", "job", 80, (1, 2, 4), 3),
        Kind("whole node", "job", 50, (8,), 8),
        Kind("gang", "gang", 20, (8,), 12, (2,)),
        Kind("indexed sweep that saves", "array", 20, (1, 2), 6, (4,), grace=600, no_retries=True, indexed=True),
    )),
    "analytics": Site("Spark, sweeps and services of one team, without GPUs, on nodes that reboot", "a" * 5, (
        Kind("endless service", "deployment", 3, (8, 16), pods=(2, 3)),
        Kind("Spark application", "spark", 60, (8,), 2, (2, 4, 8)),
        Kind("small job", "job", 100, (4, 8, 16), 2),
        Kind("sweep", "array", 14, (16,), 4, (12, 16), rounds=5),
    ), guarantees=(320,), resource="cpu", reboots=4),
    "ray": Site("Ray in three zones, of which one has no GPUs, on nodes that reboot", "aaaaaax", (
        Kind("RayJob in one zone", "ray job", 30, (8,), 20, (1, 2, 2)),
        Kind("autoscaling Ray", "ray cluster", 20, (4, 8), 14, (2, 4)),
        Kind("small job", "job", 80, (1, 2, 4), 3),
        Kind("whole node", "job", 50, (8,), 6),
    ), guarantees=(24, 24), reboots=6, zones="pppqqqr"),
    "spot": Site("elastic jobs and gangs with a minimum run time, on nodes that are often away", "a" * 8, (
        Kind("elastic with a head", "elastic", 20, (8,), 20, (4, 5, 6)),
        Kind("elastic with ranks", "ranks", 10, (8,), 20, (4,)),
        Kind("indexed sweep", "tasks", 12, (4, 8), 6, (4, 6)),
        Kind("gang that repairs", "inferred gang", 20, (8,), 10, (2, 2, 3)),
        Kind("large gang", "gang", 6, (8,), 4, (5, 6)),
        Kind("small job", "job", 60, (1, 2, 4), 3),
    ), guarantees=(32, 32), reboots=8, away=4 * HOUR, min_runtime="2h"),
    "storage": Site("gangs with new shared volumes, in a small and a large zone", "a" * 8, (
        Kind("slow file system", "inferred gang", 20, (4, 8), 4, (2, 3, 4), storage=("slow",)),
        Kind("zonal volume", "inferred gang", 20, (8,), 4, (2, 3, 4), storage=("zonal", "zonal", "short")),
        Kind("small job", "job", 100, (1, 2, 4), 3),
        Kind("whole node", "job", 110, (8,), 10),
    ), zones="pppqqqqq"),
    "pools": Site("two teams with a pool each, and a queue for fillers", "aaabbb", (
        Kind("small job", "job", 100, (1, 2, 4), 5),
        Kind("whole node", "job", 110, (8,), 12),
        Kind("gang", "gang", 20, (8,), 8, (2,)),
        Kind("filler", "filler", 1, (8,), 24, (6,), rank="filler", rounds=100, owner="fillers"),
    ), guarantees=(24, 24), pooled=True),
    "flaky": Site("large gangs on nodes that close for seconds or minutes", "a" * 8, (
        Kind("small job", "job", 120, (1, 2, 4), 4),
        Kind("whole node", "job", 100, (8,), 10),
        Kind("large gang", "gang", 12, (8,), 8, (6, 7, 8)),
    ), blinks=60),
    "repairs": Site("long gangs that lose members for hours, without queues", "a" * 8, (
        Kind("gang that repairs", "inferred gang", 30, (8,), 20, (2, 3)),
        Kind("large gang", "gang", 8, (8,), 4, (6, 7)),
        Kind("elastic with ranks", "ranks", 8, (8,), 60, (4, 6)),
        Kind("whole node", "job", 40, (8,), 6),
    ), reboots=10, away=8 * HOUR),
    "borrowing": Site("a team without a guarantee uses the nodes of one that needs them briefly", "a" * 5, (
        Kind("borrowing gang", "inferred gang", 8, (8,), 60, (2, 4), owner="team0"),
        Kind("borrowing notebook", "job", 200, (1,), 20, owner="team0"),
        Kind("owner's test", "job", 300, (1, 2), 0.5, owner="team1"),
        Kind("owner's gang", "gang", 30, (8,), 1, (3, 4), owner="team1"),
    ), guarantees=(0, 40)),
    "saving": Site("borrowers that save for minutes or hours when they stop, in a team with a limit", "a" * 6, (
        Kind("saves for 10 minutes", "job", 90, (4, 8), 20, owner="team0", grace=600),
        Kind("saves for 3 hours", "job", 40, (8,), 30, owner="team0", grace=3 * HOUR),
        Kind("urgent sweep", "array", 20, (4,), 1, (2, 3), owner="team0", rank="high"),
        Kind("urgent job", "job", 60, (2, 4), 1, owner="team0", rank="high", rushed=True),
        Kind("owner's notebook", "job", 80, (1,), 2, owner="team1", rushed=True),
        Kind("owner's job", "job", 60, (8,), 3, owner="team1"),
    ), guarantees=(0, 24), limit=40),
    "promised": Site("guarantees that exceed the nodes, of which one is partly unlent", "a" * 4, (
        Kind("small job", "job", 100, (1, 2, 4), 3),
        Kind("whole node", "job", 60, (8,), 8, owner="team0"),
    ), guarantees=(32, 16), unlent=8),
    "guarded": Site("gangs that lose nodes, beside Jobs with a disruption budget or without retries", "a" * 6, (
        Kind("long gang", "inferred gang", 8, (8,), 100, (2, 3)),
        Kind("job with a budget", "job", 120, (8,), 8, guarded=True),
        Kind("sweep without retries", "array", 40, (4,), 6, (2, 4), no_retries=True),
        Kind("job that saves", "job", 40, (4,), 6, grace=600, no_retries=True),
        Kind("urgent job", "job", 30, (4,), 1, rank="high"),
        Kind("no completions", "workers", 20, (2,), 6, (6,)),
    ), failures=6, surge=3 * HOUR),
    "endpoints": Site("services that exceed their guarantee, beside trainings, on nodes that reboot", "a" * 6, (
        Kind("service that scales", "deployment", 4, (2, 4), pods=(3, 4), owner="team0", scales=True),
        Kind("slow to stop", "deployment", 1, (1,), pods=(2,), owner="team0", scales=True, grace=4200),
        Kind("small job", "job", 60, (1, 2, 4), 3, owner="team1"),
        Kind("whole node", "job", 80, (8,), 8, owner="team1"),
        Kind("gang", "gang", 20, (8,), 6, (2, 3), owner="team1"),
    ), guarantees=(16, 32), reboots=3),
    "unprotected": Site("two teams with a minimum run time, whose covered jobs are not protected", "a" * 6, (
        Kind("small job", "job", 200, (1, 2, 4), 5),
        Kind("whole node", "job", 80, (8,), 10),
        Kind("gang", "gang", 30, (8,), 10, (2, 3)),
    ), guarantees=(24, 24), min_runtime="2h", unprotected=True),
}


class Job(NamedTuple):
    kind: Kind
    size: float
    pods: int
    deleted: int = END  # by its user


class Month:
    """`jobs` is by name, with which the names of a job's pods begin. `uptimes` has when each node comes and goes.

    `queues` is the document for the flag --queues.
    """

    def __init__(self, name: str, seed: int) -> None:
        self.site, self.rng = SITES[name], random.Random(f"{name}/{seed}")
        self.teams = [self.queue(i, amount) for i, amount in enumerate(self.site.guarantees)]
        self.teams += [team("fillers", priority=-1, maxRuntime="1m")] if self.site.pooled else []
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
        if any(kind.storage for kind in self.site.kinds):
            self.add_storage()

    @property
    def queues(self) -> Manifest | list[Manifest]:
        if self.site.unprotected:
            return {"queues": {"protectCovered": False, "list": self.teams}}
        return {"queues": {"poolLabel": "model", "list": self.teams}} if self.site.pooled else self.teams

    def queue(self, index: int, guarantee: int) -> Manifest:
        site, pools = self.site, sorted(set(self.site.nodes.upper()))
        o: Manifest = team(f"team{index}", {site.resource: guarantee})
        if site.pooled:
            o |= {"guarantee": {f"{site.resource}@{pools[index]}": guarantee}, "pools": pools[index:] + pools[:index]}
        o |= {"userLimit": {GPU: site.user_limit}} if site.user_limit else {}
        o |= {"limit": {GPU: site.limit}} if site.limit and not index else {}
        o |= {"unlent": {GPU: site.unlent}} if site.unlent and index == len(site.guarantees) - 1 else {}
        return o | ({"minRuntime": site.min_runtime} if site.min_runtime else {})

    def add_node(self, name: str, begin: int, end: int, upgraded: bool, zone: str = "") -> None:
        o = node(name, begin, end if end < END else 0, labels={ZONE: zone} if zone else None)
        o["status"]["nodeInfo"] = {"kubeletVersion": "v1.37.2" if upgraded else "v1.36.3"}
        if self.site.resource != GPU or name[0] == CPU_NODE:
            del o["status"]["allocatable"][GPU]
        if any(kind.form in WITH_MEMORY for kind in self.site.kinds):
            o["status"]["allocatable"]["memory"] = "512Gi"
        self.objects.append(o)
        if name[0] != CPU_NODE:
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
                swaps.append((at, at - site.surge if site.surge else at + rng.randint(600, 12 * HOUR), True))
            for day in rng.sample(other_days, site.reboots):
                at = day * DAY + rng.randrange(DAY - site.away)
                swaps.append((at, at + site.away, False))
            begin = life = 0
            for end, following, is_new in [*sorted(swaps), (END, END, False)]:
                self.add_node(f"{model}{i}-{life}", begin, end, site.upgrade and begin >= upgrade_day * DAY,
                              site.zones[i:i + 1])
                begin, life = following, life + is_new

    def arrival(self, kind: Kind) -> int:
        """What never ends comes in the first days. Most other jobs come in working hours."""
        if kind.form in ("shell", "service", "deployment", "filler"):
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
        elif kind.form == "deployment":
            o = service("Deployment", name, drawn.pods, **how)
        elif kind.form in UNTIL_DELETED:
            o, seconds = job(name, drawn.pods, **how), int(kind.hours * HOUR * self.rng.lognormvariate(0, 0.5))
            o["metadata"]["annotations"] = times(how["at"])
            self.delete(o, how["at"] + seconds)
        else:
            spread = 0.8 if kind.hours < 24 and kind.form != "array" else 0.3
            seconds = int(kind.hours * HOUR * self.rng.lognormvariate(0, spread))
            o = job(name, run=seconds, deadline=2 * seconds if self.rng.random() < 0.3 else None, **how)
            o["spec"] |= {"parallelism": drawn.pods, "completions": drawn.pods * kind.rounds}
        if kind.cpu_limit:
            o["spec"]["template"]["spec"]["containers"][0]["resources"] = {
                "requests": {"cpu": drawn.size}, "limits": {"cpu": kind.cpu_limit}}
        if kind.form == "filler":  # Only the loss of a node may use a filler's retries.
            o["spec"]["backoffLimit"] = 6 + drawn.pods * self.site.outages
        if kind.form == "workers":
            del o["spec"]["completions"]
        if kind.indexed:
            o["spec"]["completionMode"] = "Indexed"
        if kind.no_retries:
            o["spec"] |= {"backoffLimit": 0, "podReplacementPolicy": "TerminatingOrFailed"}
        if kind.form == "gang":
            o["spec"]["scheduling"] = {"schedulingPolicy": {"gang": {}}, "disruptionMode": {"all": {}}}
            o["metadata"]["annotations"] = times(how["at"]) | {"simulate.muster/follow-peers-after": "5s"}
        if kind.form == "inferred gang":  # The survivors wait for a lost member's replacement.
            o["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
        return o

    def add_mishaps(self) -> None:
        for o in self.rng.sample([o for o in self.objects if o["kind"] == "Node"], self.site.outages):
            at = self.rng.randrange(DAY, MONTH)
            back = times(at + self.rng.randint(2 * HOUR, 12 * HOUR))
            self.objects.append(o | {"metadata": o["metadata"] | {"annotations": back}})
            o["metadata"]["annotations"]["simulate.muster/unreachable-at"] = f"{at}s"
        self.add_blinks()
        for kind in self.site.kinds:
            if kind.form == "mistyped":
                for _ in range(kind.count // COURSE):
                    self.add_course(kind)
            elif kind.form == "stuck":
                for _ in range(kind.count):
                    self.add_stuck_pod(kind)

    def add_blinks(self) -> None:
        nodes = [o for o in self.objects if o["kind"] == "Node"]
        for at in sorted(self.rng.sample(range(HOUR, MONTH, 600), self.site.blinks)):
            o, seconds = self.rng.choice(nodes), self.rng.choice((10, 20, 45, 120, 240, 480))
            trouble = self.rng.choice(("unready", "cordoned", "without GPUs"))
            self.objects += [forms.closed(o, trouble, at), forms.changed(o, times(at + seconds))]

    def add_storage(self) -> None:
        """Others use the slow class's filer too, so that it lacks room for a claim in about every tenth hour."""
        self.objects += forms.storage_classes()
        self.objects += [forms.free_space(at, self.rng.randint(700, 4000)) for at in range(0, END, HOUR)]

    def add_scaling(self, o: Manifest) -> None:
        replicas = o["spec"]["replicas"]
        for begin in range(3 * DAY, MONTH, DAY // 2):
            at, seconds = begin + self.rng.randrange(4 * HOUR), self.rng.choice((15, 60, 600, 2 * HOUR, 7 * HOUR))
            self.objects += [forms.changed(o, times(at), replicas=replicas - 1), forms.changed(o, times(at + seconds))]

    def delete(self, o: Manifest, at: int) -> None:
        name = o["metadata"]["name"]
        self.jobs[name] = self.jobs[name]._replace(deleted=at)
        o["metadata"]["annotations"] |= times(delete=at)

    def add_second_try(self, o: Manifest, at: int) -> None:
        deleted = at + self.rng.randint(300, HOUR)
        self.delete(o, deleted)
        self.objects.append(forms.changed(o, times(deleted + self.rng.randint(2, 20))))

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
        if kind.form not in ("shell", "impatient"):
            how["grace"] = kind.grace
        if kind.models:
            how["nodeSelector"] = {"model": rng.choice(kind.models).upper()}
        owner = kind.owner or f"team{len(self.jobs) % max(len(self.site.guarantees), 1)}"
        o = self.workload(f"{owner}/{name}", drawn, how)
        meta = o["spec"].get("template", o)["metadata"]
        meta["labels"] = meta.get("labels", {}) | {USER: rng.choice(kind.users)}
        if kind.guarded:
            meta["labels"]["guarded"] = name
            spec = {"selector": {"matchLabels": {"guarded": name}}, "maxUnavailable": 0}
            self.objects.append(make("PodDisruptionBudget", f"{owner}/{name}", "policy/v1", spec=spec))
        if kind.storage:
            self.objects.append(forms.add_volume(o, rng.choice(kind.storage), how["at"]))
            self.delete(o, how["at"] + DAY)
        self.objects.append(CONVERSIONS[kind.form](o) if kind.form in CONVERSIONS else o)
        if kind.scales:
            self.add_scaling(o)
        if kind.resubmitted:
            self.add_second_try(o, how["at"])
