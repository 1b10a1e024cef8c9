"""The command that simulates a month of tests/support/site_months.py, and the figures in its recording."""
import json
import re
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import accumulate
from pathlib import Path

from random_timeline import START_S
from site_months import CORES, END, NODE_SIZE, Month

HOUR = 3600
# By default, kube-scheduler retries each waiting group every ten seconds, which takes too long for a month.
UPSTREAM = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
            "podMaxBackoffSeconds": 60}
POD_EVENT = re.compile(r'\{"at":(\d+),"(set|remove)":\{[^{]*"kind":"Pod",.*?"name":"([^"]+)"')
NODE_NAME = re.compile(r'"nodeName":"([^"]+)"')


@dataclass
class Life:
    """The times of a pod, in seconds."""
    job: str
    created: float
    bound: float | None = None
    ended: float = END
    succeeded: bool = False
    evicted: float | None = None
    node: str = ""


@dataclass
class Outcome:
    kind: str
    wait: float = 0
    unstarted: int = 1
    lost: float = 0
    evictions: int = 0


def read_lives(recording: Iterable[str]) -> list[Life]:
    lives: list[Life] = []
    present: dict[str, Life] = {}
    for event in filter(None, map(POD_EVENT.match, recording)):
        line, at, name = event.string, int(event[1]) / 1e9 - START_S, event[3]
        succeeded = '"phase":"Succeeded"' in line
        if name in present and present[name].evicted is None and '"PreemptionByScheduler"' in line:
            present[name].evicted = at
        if succeeded or event[2] == "remove" or '"phase":"Failed"' in line:
            if life := present.pop(name, None):
                life.ended, life.succeeded = at, succeeded
            continue
        if name not in present:
            present[name] = Life(name.partition("-")[0], at)
            lives.append(present[name])
        if present[name].bound is None and (node := NODE_NAME.search(line)):
            present[name].bound, present[name].node = at, node[1]
    return lives


def outcomes(month: Month, lives: list[Life]) -> dict[str, Outcome]:
    found = {name: Outcome(job.kind.name) for name, job in month.jobs.items()}
    for life in lives:
        job, outcome = month.jobs[life.job], found[life.job]
        outcome.wait += ((life.ended if life.bound is None else life.bound) - life.created) / job.pods / HOUR
        if life.bound is None:
            continue
        outcome.unstarted = 0
        deleted_by_user = job.kind.form == "elastic" and life.evicted is None
        if job.kind.hours and not life.succeeded and not deleted_by_user and life.ended < END:
            outcome.lost += job.size * (life.ended - life.bound) / HOUR
    for name, _ in {(life.job, round(life.evicted)) for life in lives if life.evicted is not None}:
        found[name].evictions += 1
    return found


def crowding(month: Month, lives: list[Life]) -> float:
    """Returns the CPU limits on the worst node at its worst time, in percent of its cores."""
    changes: list[tuple[str, float, float]] = []
    for life in lives:
        if life.bound is not None:
            job = month.jobs[life.job]
            limit = job.kind.cpu_limit or job.size * CORES[month.site.resource]
            changes += [(life.node, life.bound, limit), (life.node, life.ended, -limit)]
    # The changes of each node add up to zero, so one running sum serves all nodes.
    return 100 * max(accumulate(change for _, _, change in sorted(changes)), default=0) / NODE_SIZE["cpu"]


def idle_hours(month: Month, lives: list[Life]) -> float:
    """Free capacity counts only up to what the waiting pods ask for."""
    changes: list[tuple[float, float, float]] = []  # when, and by how much the free and the wanted capacity change
    for begin, end in month.uptimes:
        changes += [(begin, NODE_SIZE[month.site.resource], 0), (end, -NODE_SIZE[month.site.resource], 0)]
    for life in lives:
        if month.jobs[life.job].kind.form == "filler":
            continue
        size, start = month.jobs[life.job].size, life.ended if life.bound is None else life.bound
        changes += [(life.created, 0, size), (start, -size, -size), (life.ended, size, 0)]
    idle, last, free, wanted = 0.0, 0.0, 0.0, 0.0
    for at, freed, asked in sorted(changes):
        idle += max(min(free, wanted), 0) * (at - last)
        last, free, wanted = at, free + freed, wanted + asked
    return idle / HOUR


def command_for(side: list[str], month: Month, folder: Path) -> list[str]:
    """Also writes the inputs. kube-scheduler has no team queues, and needs gates for gangs."""
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "month.json").write_text("\n".join(map(json.dumps, month.objects)))
    command = [side[0], "simulate", "-f", str(folder / "month.json"), "--until", f"{END}s"]
    if {"upstream", "--profile=upstream"} & set(side):
        (folder / "upstream.yaml").write_text(json.dumps(UPSTREAM))
        command += ["--feature-gates", "GenericWorkload=true,WorkloadWithJob=true"]
        command += ["--config", str(folder / "upstream.yaml")]
    elif month.teams:
        (folder / "queues.yaml").write_text(json.dumps(month.teams))
        command += ["--queues", str(folder / "queues.yaml")]
    return command + side[1:]
