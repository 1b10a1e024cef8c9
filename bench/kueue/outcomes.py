"""What became of each job in a replay, and the figures that all replays report."""
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

from loads import HOUR, Job

Line = dict[str, Any]


@dataclass(eq=False)
class Outcome:
    job: Job
    number: int  # in order of submission
    start: int = 0  # of the latest attempt
    lost: list[int] = field(default_factory=list)  # the seconds of each attempt that was evicted

    @property
    def end(self) -> int:
        return self.start + self.job.duration

    @property
    def wait(self) -> int:
        """All time in the queue, also after evictions, as `muster simulate` counts it."""
        return self.start - self.job.submit - sum(self.lost)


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


def figures(outcomes: list[Outcome]) -> Line:
    return totals([(outcome.job.gpus, 1, outcome.wait) for outcome in outcomes]) | {
        "longest_wait_h": max(outcome.wait for outcome in outcomes) / HOUR,
        "evictions": sum(len(outcome.lost) for outcome in outcomes),
        "lost_gpu_hours": sum(sum(outcome.lost) * outcome.job.gpus for outcome in outcomes) / HOUR}
