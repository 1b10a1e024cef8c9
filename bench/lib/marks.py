"""Decides whether a difference between two builds holds across the seeds."""
from collections import Counter
from dataclasses import dataclass
from statistics import mean

CHANCE, CHANGE = 0.01, 0.1  # A marked difference is less likely than the first, and larger than the second.


@dataclass
class Cell:
    kind: str
    figure: str
    old: float
    new: float
    verdict: str = ""  # "worse" or "better"; the other fields are set only then
    seeds: int = 0  # that agree
    seed: int | None = None  # with the largest such difference
    job: str | None = None  # likewise, in that seed


def chance_of(gains: list[float]) -> float:
    """Wilcoxon's signed-rank test, two-sided. Among equal sizes, the losses get the higher ranks."""
    ranked = list(enumerate(sorted((gain for gain in gains if abs(gain) > 1e-3), key=lambda g: (abs(g), -g)), 1))
    ways = Counter({0: 1})
    for rank, _ in ranked:
        ways += Counter({total + rank: count for total, count in ways.items()})
    against = sum(rank for rank, gain in ranked if gain < 0)
    return 2 * sum(count for total, count in ways.items() if total <= against) / ways.total()


def judge(kind: str, figure: str, pairs: dict[int, tuple[float, float]], least: float) -> Cell:
    cell = Cell(kind, figure, mean(old for old, _ in pairs.values()), mean(new for _, new in pairs.values()))
    sign = 1 if cell.new > cell.old else -1
    shifts = {seed: sign * (new - old) for seed, (old, new) in pairs.items()}
    large = abs(cell.new - cell.old) >= max(least, CHANGE * min(cell.old, cell.new))
    if large and chance_of(list(shifts.values())) < CHANCE:
        cell.verdict = "worse" if sign > 0 else "better"
        cell.seeds = sum(shift > 0 for shift in shifts.values())
        cell.seed = max(shifts, key=shifts.__getitem__)
    return cell


def text_of(cell: Cell) -> str:
    digits = 2 - (max(cell.old, cell.new) >= 10) - (max(cell.old, cell.new) >= 100)
    mark = {"worse": "!", "better": "+", "": " "}[cell.verdict]
    return f"{cell.old:.{digits}f} > {cell.new:.{digits}f} {mark}"
