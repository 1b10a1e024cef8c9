"""The jobs and quotas that both sides get: weeks and days of public traces, and a few made-up cases."""
import csv
import gzip
import math
import sys
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

GPU, NODE_GPUS = "nvidia.com/gpu", 8
HOUR, DAY, WEEK = 3600, 86400, 7 * 86400
UTILISATION = 0.8
FIRST_DAYS = [4, 18, 32, 46]  # of the fixed weeks
CHECKED_DAYS = (33, 36, 43)
BUSY_DAY = 21
CHECKED_GUARANTEES = {"team-2": 32, "team-3": 56, "team-6": 40}


class Job(NamedTuple):
    """Times are seconds. A job has one pod, or several that each take a whole node."""
    submit: int
    duration: int
    gpus: int
    team: str

    @property
    def pods(self) -> int:
        return math.ceil(self.gpus / NODE_GPUS)

    @property
    def pod_gpus(self) -> int:
        return min(self.gpus, NODE_GPUS)


class Load(NamedTuple):
    """The jobs are in order of submission. The guarantees, in GPUs by team, add up to the cluster."""
    jobs: list[Job]
    guarantees: dict[str, int]
    checkpoint_interval: int = 0  # Jobs save their work after so many seconds of running; 0: never.

    @property
    def nodes(self) -> int:
        return sum(self.guarantees.values()) // NODE_GPUS

    def in_one_queue(self) -> "Load":
        return self._replace(jobs=[job._replace(team="all") for job in self.jobs],
                             guarantees={"all": self.nodes * NODE_GPUS})

    def muster_queues(self) -> list[dict[str, object]]:
        return [{"name": team, "namespaces": [team], "guarantee": {GPU: gpus}}
                for team, gpus in self.guarantees.items()]


class Trace(NamedTuple):
    """A file, and the titles of its columns."""
    path: str
    submit: str
    duration: str
    cluster: str


ITP = Trace("itp/itp_jobs.csv.gz", "submit", "duration", "cluster")
PHILLY = Trace("philly-gavel/philly_vc_jobs.csv.gz", "arrival_s", "est_duration_s", "vc")
# Each site has a trace, and those of its clusters that are the teams. None stands for all.
SITES = {"ITP 2, 3, 6": (ITP, {"2", "3", "6"}), "ITP 1, 4, 5": (ITP, {"1", "4", "5"}),
         "ITP 7 to 10": (ITP, {"7", "8", "9", "10"}), "Philly": (PHILLY, None)}


def read(data: Path, trace: Trace, clusters: set[str] | None = None) -> list[Job]:
    """Leaves out the jobs without a run time."""
    jobs = []
    try:
        with gzip.open(data / trace.path, "rt") as file:
            for row in csv.DictReader(file):
                cluster = row[trace.cluster]
                if not row[trace.duration] or (clusters and cluster not in clusters):
                    continue
                job = Job(int(row[trace.submit]), int(row[trace.duration]), int(row["gpus"]), f"team-{cluster}")
                if job.gpus < 1 or job.gpus != job.pods * job.pod_gpus:
                    raise ValueError(f"{job.gpus} GPUs are neither a part of one node nor whole nodes")
                jobs.append(job)
    except (OSError, EOFError, KeyError, TypeError, ValueError) as error:
        sys.exit(f"bench/kueue: {data / trace.path}: {error!r}; docs/benchmarks.md describes the file and its source")
    return sorted(jobs)


def window(jobs: list[Job], first_day: int, length: int) -> list[Job]:
    begin = first_day * DAY
    return [job._replace(submit=job.submit - begin) for job in jobs if begin <= job.submit < begin + length]


def cut_at(duration_max: int, jobs: list[Job]) -> list[Job]:
    return [job._replace(duration=min(job.duration, duration_max)) for job in jobs]


def sized_for(period: int, jobs: list[Job]) -> Load:
    """Gives each team whole nodes for its mean demand. The largest job's team gets more if that job needs them."""
    demand: Counter[str] = Counter()
    for job in jobs:
        demand[job.team] += job.gpus * min(job.duration, period)
    guarantees = {team: NODE_GPUS * max(1, round(demand[team] / period / UTILISATION / NODE_GPUS))
                  for team in sorted(demand)}
    largest = max(jobs, key=lambda job: job.gpus)
    guarantees[largest.team] += max(0, largest.gpus - sum(guarantees.values()))
    return Load(jobs, guarantees)


def weeks(data: Path, first_days: list[int]) -> Iterator[tuple[dict[str, object], Load]]:
    """Yields the labels and load of each week that has jobs."""
    for site in SITES:
        history = read(data, *SITES[site])
        for day in first_days:
            if jobs := window(history, day, WEEK):
                yield {"site": site, "day": day}, sized_for(WEEK, cut_at(DAY, jobs))


def checked_day(data: Path, day: int) -> Load:
    jobs = cut_at(8 * HOUR, window(read(data, *SITES["ITP 2, 3, 6"]), day, DAY))
    if not jobs:
        sys.exit(f"bench/kueue: {data / ITP.path} has no jobs of clusters 2, 3 and 6 on day {day}")
    return Load(jobs, CHECKED_GUARANTEES)


def busy_day(data: Path) -> Load:
    """Of the fixed weeks' days with up to 250 jobs, this one has the most evictions in the model."""
    jobs = cut_at(8 * HOUR, window(read(data, PHILLY), BUSY_DAY, DAY))
    if not jobs:
        sys.exit(f"bench/kueue: {data / PHILLY.path} has no jobs on day {BUSY_DAY}")
    return sized_for(DAY, jobs)


def blocked_claim(for_days: bool) -> Load:
    """At hour 10, red claims a node. Each of blue's two borrowers shares one with an old job that is covered."""
    own, covered, borrower = [3 * DAY] * 3 if for_days else [21 * HOUR // 2, 12 * HOUR, 3 * HOUR]
    return Load([Job(0, own, 8, "red"),
                 Job(1, covered, 4, "blue"), Job(2, 9 * HOUR, 4, "red"),
                 Job(3, covered, 4, "blue"), Job(4, 9 * HOUR, 4, "red"),
                 *[Job(19 * HOUR // 2, borrower, 4, "blue")] * 2,
                 Job(10 * HOUR, HOUR, 8, "red")], {"red": 16, "blue": 8})


CHECKED_CASES: dict[str, Callable[[Path], Load]] = {
    "evictions": busy_day,
    "short-claim": lambda _: blocked_claim(for_days=False),
    "long-claim": lambda _: blocked_claim(for_days=True)}


def stream() -> Load:
    """One team fills its guarantee. The other's one-node jobs overlap for three days, while its gang waits."""
    steady = [Job(0, 80 * HOUR, 8, "steady")] * 4
    short = [Job(submit, 90 * 60, 8, "busy") for submit in range(0, 3 * DAY, HOUR // 2)]
    gang = Job(2 * HOUR, HOUR, 32, "busy")
    return Load(sorted([*steady, *short, gang]), {"steady": 32, "busy": 32})
