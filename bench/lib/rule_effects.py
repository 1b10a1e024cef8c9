"""Measures what each rule of rules.def changes in the months of tests/support/site_months.py."""
import re
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from statistics import mean
from typing import NamedTuple

from lib.marks import Cell, judge, text_of
from lib.month_runs import Result, simulate
from site_months import SITES

ROWS = Path(__file__).resolve().parents[2] / "src/objects/rules/rules.def"
# A rule with a unit test acts only on refused writes, which no simulation has.
RULES = re.findall(r'^MST_RULE\((\w+),\s+"\w+\.py', ROWS.read_text(), re.MULTILINE)
# The values are the least differences that are marked.
FIGURES = {"wait of its jobs, h": 0.05, "wait of all jobs, h": 0.05, "never started": 0.2, "failed or stranded": 0.2,
           "lost work, h": 10}


class Pair(NamedTuple):
    """A month in which a rule acts."""
    site: str
    seed: int
    without: Result
    with_it: Result


@dataclass
class Effect:
    rule: str
    acts: int  # in so many months
    changed: list[str]  # those months, as SITE-SEED
    cells: list[Cell]  # one for each of FIGURES, or none if no month is changed; `seed` is an index into `changed`


def figures(site: str, result: Result, named: set[str]) -> list[float]:
    fillers = {kind.name for kind in SITES[site].kinds if kind.form == "filler"}
    jobs = [job for job in result.jobs.values() if job.kind not in fillers]
    return [mean(result.jobs[name].wait for name in named), mean(job.wait for job in jobs),
            sum(job.unstarted for job in jobs), sum(job.failed or job.stranded for job in jobs),
            sum(job.lost for job in jobs)]


def effect_of(rule: str, pairs: list[Pair]) -> Effect:
    changed = [pair for pair in pairs if pair.without.decisions != pair.with_it.decisions]
    months = [[figures(pair.site, result, pair.with_it.acts[rule]) for result in (pair.without, pair.with_it)]
              for pair in changed]
    cells = [judge(rule, title, {month: (old[i], new[i]) for month, (old, new) in enumerate(months)}, least)
             for i, (title, least) in enumerate(FIGURES.items())] if changed else []
    return Effect(rule, len(pairs), [f"{pair.site}-{pair.seed}" for pair in changed], cells)


def measure(side: list[str], rules: list[str], months: list[tuple[str, int]], jobs: int) -> list[Effect]:
    """A month is a site and a seed. One in which a rule does not act would be the same without it."""
    with ProcessPoolExecutor(jobs) as pool:
        first = {month: pool.submit(simulate, [*side, "-v", "4"], *month) for month in months}
        second = {rule: {month: pool.submit(simulate, side, *month, rule)
                         for month, run in first.items() if rule in run.result().acts} for rule in rules}
        return [effect_of(rule, [Pair(*month, run.result(), first[month].result()) for month, run in runs.items()])
                for rule, runs in second.items()]


def print_table(effects: list[Effect], months: int) -> None:
    print(f"{f'of {months} months':28}{'acts':>6}{'changes':>9}" + "".join(f"{title:>22}" for title in FIGURES))
    for effect in effects:
        counts = f"{effect.rule:28}{effect.acts:6}{len(effect.changed):9}  "
        print((counts + "".join(f"{text_of(cell):>22}" for cell in effect.cells)).rstrip())
    for effect in effects:
        for cell in effect.cells:
            if cell.seed is not None:
                print(f"{cell.verdict} with {effect.rule} in {cell.seeds} of {len(effect.changed)} months: "
                      f"{cell.figure.partition(',')[0]}; see {effect.changed[cell.seed]}")
