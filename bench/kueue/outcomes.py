"""What became of each job in a replay, and the figures that all replays report."""
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

from loads import HOUR, Job, Load

Line = dict[str, Any]


@dataclass(eq=False)
class Outcome:
    job: Job
    number: int  # in order of submission
    start: int = 0  # of the latest attempt
    evicted: list[tuple[int, int]] = field(default_factory=list)  # the start and end of each earlier attempt
    lost: list[int] = field(default_factory=list)  # the seconds of work that each of those has lost
    saved: int = 0  # the seconds of work that they have kept

    def evict(self, now: int, checkpoint_interval: int = 0) -> None:
        ran = now - self.start
        lost = ran % checkpoint_interval if checkpoint_interval else ran
        self.evicted.append((self.start, now))
        self.lost.append(lost)
        self.saved += ran - lost

    @property
    def end(self) -> int:
        return self.start + self.job.duration - self.saved

    @property
    def wait(self) -> int:
        """All time in the queue, also after evictions, as `muster simulate` counts it."""
        return self.start - self.job.submit - sum(self.lost) - self.saved


def next_event(running: Iterable[Outcome], future: Sequence[Outcome]) -> tuple[int, Outcome]:
    """Returns the time and job of the next end or submission. Of simultaneous events, the oldest job's is first."""
    events = [(outcome.end, outcome.number, outcome) for outcome in running]
    if future:
        events.append((future[0].job.submit, future[0].number, future[0]))
    time, _, outcome = min(events)
    return time, outcome


def size_of(gpus: int) -> str:
    if gpus <= 4:
        return "small"
    return "medium" if gpus <= 8 else "large"


def totals(groups: list[tuple[int, int, float]]) -> Line:
    """Adds up groups of (GPUs of a job, jobs, their mean wait in seconds) by size. Sums let tables pool replays."""
    jobs = dict.fromkeys(("all", "small", "medium", "large"), 0)
    hours = dict.fromkeys(jobs, 0.0)
    for gpus, count, wait in groups:
        for size in "all", size_of(gpus):
            jobs[size] += count
            hours[size] += count * wait / HOUR
    return {"jobs": jobs, "total_wait_h": hours}


def owed_gpus(unused: int, waiting: Counter[int]) -> int:
    """`unused` is what is left of a guarantee, and `waiting` counts jobs by their GPUs."""
    return min(max(0, unused), sum(gpus * count for gpus, count in waiting.items() if gpus <= unused))


def owed_gpu_hours(team: list[Outcome], guarantee: int) -> float:
    """The definition is that of `muster simulate`, in docs/replay.md."""
    changes = []  # (time, GPUs of the job, change of the waiting jobs, change of the running jobs)
    for outcome in team:
        gpus = outcome.job.gpus
        changes += [(outcome.job.submit, gpus, 1, 0), (outcome.start, gpus, -1, 1), (outcome.end, gpus, 0, -1)]
        for start, end in outcome.evicted:
            changes += [(start, gpus, -1, 1), (end, gpus, 1, -1)]
    waiting: Counter[int] = Counter()
    unused, last, total = guarantee, 0, 0
    for time, gpus, more_waiting, more_running in sorted(changes):
        total += owed_gpus(unused, waiting) * (time - last)
        waiting[gpus] += more_waiting
        unused -= gpus * more_running
        last = time
    return total / HOUR


def figures(load: Load, outcomes: list[Outcome]) -> Line:
    teams: dict[str, list[Outcome]] = {}
    for outcome in outcomes:
        teams.setdefault(outcome.job.team, []).append(outcome)
    return totals([(outcome.job.gpus, 1, outcome.wait) for outcome in outcomes]) | {
        "longest_wait_h": max(outcome.wait for outcome in outcomes) / HOUR,
        "owed_gpu_hours": sum(owed_gpu_hours(team, load.guarantees[name]) for name, team in teams.items()),
        "evictions": sum(len(outcome.lost) for outcome in outcomes),
        "lost_gpu_hours": sum(sum(outcome.lost) * outcome.job.gpus for outcome in outcomes) / HOUR}
