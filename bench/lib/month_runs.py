"""The command that simulates a month of tests/support/site_months.py, and the figures in its recording."""
import hashlib
import json
import os
import re
import shlex
import subprocess
import tempfile
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import accumulate
from pathlib import Path
from typing import NamedTuple

from random_timeline import START_S
from site_months import CORES, DAY, END, NODE_SIZE, Month

HOUR = 3600
LONGEST_BACKOFF = 900  # No controller takes so many seconds to replace a pod.
# By default, kube-scheduler retries each waiting group every ten seconds, which takes too long for a month.
UPSTREAM = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
            "podMaxBackoffSeconds": 60}
POD_EVENT = re.compile(r'\{"at":(\d+),"(set|remove)":\{[^{]*"kind":"Pod",.*?"name":"([^"]+)"')
EFFECTS_EVENT = re.compile(r'\{"at":(\d+),"(?:step|flush)":\d+,"effects":[1-9]\d*,"hash":"(\w+)"')
NODE_NAME = re.compile(r'"nodeName":"([^"]+)"')
RULE_LINE = re.compile(r'"Rule acts" rule="(\w+)" namespace="[^"]*" job="(?:\w+/)?(\w*)')
FAILED_LINE = re.compile(r"^\w+ [\w-]+/(\w+): failed: ", re.MULTILINE)
ASSISTANT = re.compile(r'"spark-role":"driver"|"ray.io/node-type":"head"|"name":"ray-job-submitter"')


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
    assists: bool = False  # A driver, a Ray head or a submitter does none of the job's work, so no figure counts it.


@dataclass
class Outcome:
    kind: str
    wait: float = 0
    unstarted: int = 1
    lost: float = 0
    evictions: int = 0
    failed: int = 0
    stranded: int = 0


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
            present[name] = Life(name.partition("-")[0], at, assists=bool(ASSISTANT.search(line)))
            lives.append(present[name])
        if present[name].bound is None and (node := NODE_NAME.search(line)):
            present[name].bound, present[name].node = at, node[1]
    return lives


def workers(lives: list[Life]) -> list[Life]:
    return [life for life in lives if not life.assists]


def outcomes(month: Month, lives: list[Life]) -> dict[str, Outcome]:
    found = {name: Outcome(job.kind.name) for name, job in month.jobs.items()}
    ends = {name: job.deleted for name, job in month.jobs.items()} | {
        life.job: life.ended for life in lives if life.assists and life.succeeded}
    for life in workers(lives):
        job, outcome = month.jobs[life.job], found[life.job]
        outcome.wait += ((life.ended if life.bound is None else life.bound) - life.created) / job.pods / HOUR
        if life.bound is None:
            continue
        outcome.unstarted = 0
        dismissed = life.evicted is None and 0 <= life.ended - ends[life.job] <= job.kind.grace + 1
        if job.kind.hours and not life.succeeded and not dismissed and life.ended < END:
            outcome.lost += job.size * (life.ended - life.bound) / HOUR
    for name, _ in {(life.job, round(life.evicted)) for life in lives if life.evicted is not None}:
        found[name].evictions += 1
    return found


def crowding(month: Month, lives: list[Life]) -> float:
    """Returns the CPU limits on the worst node at its worst time, in percent of its cores."""
    changes: list[tuple[str, float, float]] = []
    for life in workers(lives):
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
    for life in workers(lives):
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
        (folder / "queues.yaml").write_text(json.dumps(month.queues))
        command += ["--queues", str(folder / "queues.yaml")]
    return command + side[1:]


class Result(NamedTuple):
    jobs: dict[str, Outcome]
    idle: float
    crowding: float
    cpu_s: float
    decisions: str  # a digest of the pods' starts, nodes and evictions
    acts: dict[str, set[str]]  # the jobs that each rule has named in the log, which needs -v 4
    effects: str  # a digest of all that the scheduler did, also of its Events and failed attempts


class SimulationError(Exception):
    pass


def decisions(lives: list[Life]) -> str:
    decided = sorted(repr((life.job, life.bound, life.node, life.evicted)) for life in lives)
    return hashlib.sha256("".join(decided).encode()).hexdigest()


def effects(recording: Iterable[str]) -> str:
    steps = (event[1] + event[2] for event in map(EFFECTS_EVENT.match, recording) if event)
    return hashlib.sha256("".join(steps).encode()).hexdigest()


def rules_in(log: str) -> dict[str, set[str]]:
    found: dict[str, set[str]] = {}
    for rule, job in RULE_LINE.findall(log):
        found.setdefault(rule, set()).add(job)
    return found


def failed_jobs(month: Month, lives: list[Life], report: str) -> set[str]:
    """The report of `simulate` omits deleted jobs. One of those has failed if it had long lost its last pod."""
    last = {life.job: life for life in sorted(lives, key=lambda life: (life.ended, life.succeeded))}
    return set(FAILED_LINE.findall(report)) | {
        name for name, life in last.items()
        if not life.succeeded and life.ended + LONGEST_BACKOFF < month.jobs[name].deleted < END}


def stranded_jobs(month: Month, lives: list[Life]) -> set[str]:
    """A pending pod may only be late if, on the last day, a pod has run that ends by itself. Fillers never run out.

    The end of the report cannot tell, because a reservation that lapses and returns keeps `simulate` going.
    """
    kinds = {name: job.kind for name, job in month.jobs.items()}
    lives = [life for life in lives if kinds[life.job].form != "filler"]
    if any(kinds[life.job].hours and life.bound is not None and life.ended > END - DAY for life in workers(lives)):
        return set()
    return {life.job for life in lives if life.bound is None and life.ended == END}


def simulate(side: list[str], site: str, seed: int, without: str = "") -> Result:
    """`without` names a rule to leave out."""
    month, env = Month(site, seed), os.environ | ({"MST_RULES_OFF": without} if without else {})
    with tempfile.TemporaryDirectory() as folder:
        recording, before = Path(folder, "recording"), os.times()
        done = subprocess.run([*command_for(side, month, Path(folder)), "--record", str(recording)], env=env,
                              capture_output=True, text=True, check=False)
        cpu_s = os.times().children_user - before.children_user
        where = f"{shlex.join(side)}, site {site}, seed {seed}" + (f", without {without}" if without else "")
        if done.returncode not in (0, 3) or not recording.exists():
            raise SimulationError(f"{where}: simulate ended with code {done.returncode}\n{done.stderr[-2000:]}")
        with recording.open() as file:
            lives = read_lives(file)
            file.seek(0)
            digest = effects(file)
    if missing := month.jobs.keys() - {life.job for life in lives}:
        raise SimulationError(f"{where}: the recording has no pod of {len(missing)} jobs, such as {min(missing)}")
    jobs = outcomes(month, lives)
    for name in failed_jobs(month, lives, done.stdout):
        jobs[name].failed = 1
    for name in stranded_jobs(month, lives):
        jobs[name].stranded = 1
    return Result(jobs, idle_hours(month, lives), crowding(month, lives), cpu_s, decisions(lives),
                  rules_in(done.stderr), digest)
