"""Measures what each rule of rules.def and each policy's gate changes in the months of site_months.py."""
import re
from concurrent.futures import Executor, Future, ProcessPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from statistics import mean
from typing import NamedTuple

from lib.marks import Cell, judge, text_of
from lib.month_runs import Result, simulate
from site_months import SITES

SOURCES = Path(__file__).resolve().parents[2] / "src"
# A rule with a unit test acts only on refused writes, which no simulation has.
RULES = re.findall(r'^MST_RULE\((\w+),\s+"\w+\.py', (SOURCES / "objects/rules/rules.def").read_text(), re.MULTILINE)
# The gates that turn a policy off are muster's own, and one of Kubernetes.
GATES = [*re.findall(r"X\(([A-Z]\w+), \w+\)", (SOURCES / "scheduling/framework/gates.h").read_text()),
         "InPlacePodVerticalScalingSchedulerPreemption"]
OWN_WAIT, WAIT, LOST = "wait of its jobs, h", "wait of all jobs, h", "lost work, h"
UNSTARTED, FAILED = "never started", "failed or stranded"
FIGURES = {OWN_WAIT: 0.05, WAIT: 0.05, UNSTARTED: 0.2, FAILED: 0.2, LOST: 10}  # the least differences that are marked


class Pair(NamedTuple):
    """A month without and with a rule or a gate."""
    site: str
    seed: int
    without: Result
    with_it: Result


@dataclass
class Effect:
    rule: str  # or a gate
    acts: int  # in so many months
    changed: list[str]  # those months, as SITE-SEED
    cells: list[Cell | None]  # for FIGURES, with None for what has no value; `seed` is an index into `changed`


def figures(site: str, result: Result, named: set[str]) -> dict[str, float]:
    fillers = {kind.name for kind in SITES[site].kinds if kind.form == "filler"}
    jobs = [job for job in result.jobs.values() if job.kind not in fillers]
    own = {OWN_WAIT: mean(result.jobs[name].wait for name in named)} if named else {}
    return own | {WAIT: mean(job.wait for job in jobs), UNSTARTED: sum(job.unstarted for job in jobs),
                  FAILED: sum(job.failed or job.stranded for job in jobs), LOST: sum(job.lost for job in jobs)}


def effect_of(rule: str, pairs: list[Pair]) -> Effect:
    """A gate has no line in the log, so it names no jobs, and acts if the scheduler does anything else without it."""
    acts = [pair for pair in pairs if rule in pair.with_it.acts or pair.without.effects != pair.with_it.effects]
    changed = [pair for pair in acts if pair.without.decisions != pair.with_it.decisions]
    months = [[figures(pair.site, result, pair.with_it.acts.get(rule, set()))
               for result in (pair.without, pair.with_it)] for pair in changed]
    cells = [judge(rule, title, {month: (old[title], new[title]) for month, (old, new) in enumerate(months)}, least)
             if months and title in months[0][0] else None for title, least in FIGURES.items()]
    return Effect(rule, len(acts), [f"{pair.site}-{pair.seed}" for pair in changed], cells)


def start_without(pool: Executor, side: list[str], rule: str, month: tuple[str, int]) -> Future[Result]:
    if rule in GATES:
        return pool.submit(simulate, [*side, "--feature-gates", f"{rule}=false"], *month)
    return pool.submit(simulate, side, *month, rule)


def measure(side: list[str], rules: list[str], months: list[tuple[str, int]], jobs: int) -> list[Effect]:
    """A month is a site and a seed. One in which a rule does not log that it acts would be the same without it."""
    with ProcessPoolExecutor(jobs) as pool:
        first = {month: pool.submit(simulate, [*side, "-v", "4"], *month) for month in months}
        second = {rule: {month: start_without(pool, side, rule, month) for month, run in first.items()
                         if rule in GATES or rule in run.result().acts} for rule in rules}
        return [effect_of(rule, [Pair(*month, run.result(), first[month].result()) for month, run in runs.items()])
                for rule, runs in second.items()]


def print_table(effects: list[Effect], months: int) -> None:
    width = max(28, *(len(effect.rule) for effect in effects))
    print(f"{f'of {months} months':{width}}{'acts':>6}{'changes':>9}" + "".join(f"{title:>22}" for title in FIGURES))
    for effect in effects:
        counts = f"{effect.rule:{width}}{effect.acts:6}{len(effect.changed):9}  "
        print((counts + "".join(f"{text_of(cell) if cell else '':>22}" for cell in effect.cells)).rstrip())
    for effect in effects:
        for cell in effect.cells:
            if cell and cell.seed is not None:
                print(f"{cell.verdict} with {effect.rule} in {cell.seeds} of {len(effect.changed)} months: "
                      f"{cell.figure.partition(',')[0]}; see {effect.changed[cell.seed]}")
