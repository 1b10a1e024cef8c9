"""Compares two sides over the same draws, as ratios with 95 % intervals."""
import math
import random
from collections.abc import Callable
from statistics import fmean
from typing import Any, NamedTuple

Line = dict[str, Any]
Pairs = list[tuple[float, float]]  # a figure of one side and of the other, for each draw

ADDED_WAIT_H = 1 / 6  # so that a draw in which hardly a job waits counts for little
RESAMPLES = 2000


def of_waits(pairs: Pairs) -> float:
    return math.exp(fmean([math.log((ours + ADDED_WAIT_H) / (theirs + ADDED_WAIT_H)) for ours, theirs in pairs]))


def of_sums(pairs: Pairs) -> float:
    """For figures that are zero in many draws."""
    ours, theirs = map(sum, zip(*pairs, strict=True))
    if not theirs:
        return math.inf if ours else 1.0
    return float(ours / theirs)


class Figure(NamedTuple):
    value: Callable[[Line], float | None]  # None if the draw has no such jobs
    ratio: Callable[[Pairs], float]
    unit: str


def mean_wait(size: str) -> Figure:
    return Figure(lambda line: line["total_wait_h"][size] / line["jobs"][size] if line["jobs"][size] else None,
                  of_waits, "h")


def share_of_work(key: str) -> Figure:
    return Figure(lambda line: 100 * line[key] / line["gpu_hours"], of_sums, "%")


FIGURES = {"all": mean_wait("all"), "small": mean_wait("small"), "medium": mean_wait("medium"),
           "large": mean_wait("large"), "longest": Figure(lambda line: line["longest_wait_h"], of_waits, "h"),
           "lost": share_of_work("lost_gpu_hours"), "owed": share_of_work("owed_gpu_hours")}


def values(figure: Figure, lines: list[Line]) -> list[float]:
    return [value for line in lines if (value := figure.value(line)) is not None]


def pairs_of(figure: Figure, ours: list[Line], theirs: list[Line]) -> Pairs:
    def load_of(line: Line) -> tuple[object, ...]:
        return line["draw"], line["gpu_hours"], line["queues"], line["checkpoint_minutes"]

    ours, theirs = sorted(ours, key=load_of), sorted(theirs, key=load_of)
    if list(map(load_of, ours)) != list(map(load_of, theirs)) or len({line["draw"] for line in ours}) < len(ours):
        raise ValueError("each side needs the same draws with the same options, once each")
    return list(zip(values(figure, ours), values(figure, theirs), strict=True))


def interval(figure: Figure, pairs: Pairs) -> tuple[float, float]:
    """The percentile bootstrap over the draws."""
    rng = random.Random(0)
    ratios = sorted(figure.ratio(rng.choices(pairs, k=len(pairs))) for _ in range(RESAMPLES))
    return ratios[RESAMPLES // 40], ratios[-1 - RESAMPLES // 40]


def text(figure: Figure, ours: list[Line], theirs: list[Line]) -> str:
    pairs = pairs_of(figure, ours, theirs)
    if not pairs:
        return "-"
    low, high = interval(figure, pairs)
    return f"{figure.ratio(pairs):.2f} ({low:.2f} to {high:.2f})"
