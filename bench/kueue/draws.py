"""Random weeks and sets of teams from the public traces.

A test pins the draws, so that no rule is judged on draws that were chosen after it.
"""
import math
import random
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import loads
from loads import DAY, NODE_GPUS, WEEK, Job, Load

SEED, COUNT = 1, 80
TRACES = [loads.ITP] * 3 + [loads.PHILLY]  # in turn; Philly has no run times for jobs of several nodes
TEAMS_MIN, TEAMS_MAX, TEAM_JOBS_MIN = 2, 5, 10
WIDE_JOBS = 3
ATTEMPTS_MAX = 1000


class Kind(NamedTuple):
    cut: bool  # Run times are cut at a day.
    wide: bool  # A few jobs need half of the cluster.


KINDS = [Kind(cut, wide) for cut in (True, False) for wide in (False, True)]


def week_of_some_teams(history: list[Job], rng: random.Random) -> tuple[int, list[Job]]:
    """Returns the first day and the jobs."""
    last_day = history[-1].submit // DAY if history else 0
    for _ in range(ATTEMPTS_MAX):
        day = rng.randint(0, max(0, last_day - 6))
        jobs = loads.window(history, day, WEEK)
        active = sorted(team for team, count in Counter(job.team for job in jobs).items() if count >= TEAM_JOBS_MIN)
        if len(active) >= TEAMS_MIN:
            teams = rng.sample(active, rng.randint(TEAMS_MIN, min(TEAMS_MAX, len(active))))
            return day, [job for job in jobs if job.team in teams]
    sys.exit(f"bench/kueue: a trace has no week in which {TEAMS_MIN} clusters have {TEAM_JOBS_MIN} jobs each")


def widened(load: Load, rng: random.Random) -> Load:
    """The guarantees stay, so such a job usually has to borrow."""
    jobs = load.jobs.copy()
    short = [number for number, job in enumerate(jobs) if job.duration <= DAY]
    for number in rng.sample(short, min(len(short), WIDE_JOBS)):
        jobs[number] = jobs[number]._replace(gpus=math.ceil(load.nodes / 2) * NODE_GPUS)
    return load._replace(jobs=jobs)


def draw(history: list[Job], kind: Kind, rng: random.Random) -> tuple[int, Load]:
    day, jobs = week_of_some_teams(history, rng)
    load = loads.sized_for(WEEK, loads.cut_at(DAY, jobs) if kind.cut else jobs)
    return day, widened(load, rng) if kind.wide else load


def drawn(data: Path, seed: int, count: int) -> Iterator[tuple[dict[str, object], Load]]:
    """Yields the labels and load of each draw. A draw does not depend on `count`."""
    histories = {trace: loads.read(data, trace) for trace in dict.fromkeys(TRACES[:count])}
    for number in range(count):
        trace, kind = TRACES[number % len(TRACES)], KINDS[number // len(TRACES) % len(KINDS)]
        day, load = draw(histories[trace], kind, random.Random(f"{seed}/{number}"))
        yield {"draw": f"{seed}/{number}", "trace": trace.path, "day": day, **kind._asdict()}, load
