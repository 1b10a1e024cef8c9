#!/usr/bin/env python3
"""Compares what the read-only commands say about a full cluster with what its simulation then does.

Each seed draws a site, and writes it in every form and in one mixed form. After the last arrival, the commands read
an API server on loopback (`live`), its redacted snapshot (`redacted`), or the output of `simulate` (`dump`).
The table gives the share of right answers:

  ends           The command answers, in a campaign within 60 CPU seconds and 1 GB.
  start, evict   A waiting job's start, or a running job's first eviction, is right within two minutes or absent.
  gpus           `jobs`, `top users`, `top namespaces` and `history` count the GPUs that the jobs have and await.
  alike          The form's simulation agrees with that of the plain form. Only then do the next three count.
  place, cause, remedy
                 The state and place, the short cause, and the kind of the first remedy are as in the plain form.

Every command must end and count right. Starts and evictions must be 96 % right in each form, and 99 % in all.
"""

import argparse
import json
import re
import sys
from collections import Counter, defaultdict
from collections.abc import Sequence
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from typing import Any, NamedTuple

from foretold_runs import Scene, Truth, job_of, scene, seconds
from foretold_sites import DRIVER, FORMS, GPU, Form, Site, draw, manifests, mixed_form, smaller

SAMPLE = (4, 7)
SLACK_S = 120
CHECKS = ("ends", "start", "evict", "gpus", "alike", "place", "cause", "remedy")
BOUNDS = {"ends": (100, 100), "start": (96, 99), "evict": (96, 99), "gpus": (100, 100)}  # in each form; in all
MIXED, ALL = "mixed", "all"
Tally = Counter[tuple[str, bool]]


class Verdict(NamedTuple):
    check: str
    right: bool
    text: str


class Hearing:
    """Asks the commands about one site in one form."""

    def __init__(self, site: Site, form: Form, bounded: bool) -> None:
        self.verdicts: list[Verdict] = []
        self.words: dict[tuple[str, str], object] = {}  # by check and job: what all forms should say alike
        with scene(site, form, bounded) as seen:
            self.truth = seen.truth
            if listed := self.ask(seen, "jobs", live=form.view == "live"):
                self.judge_jobs(site, {job_of(row["job"]): row for row in listed["items"]})
                self.ask(seen, "doctor")
                self.note_remedies(self.ask(seen, "explain") or [])
            self.judge_sums(seen)

    def ask(self, seen: Scene, *words: str, live: bool = False) -> Any:
        answer = seen.ask(*words, "-A", live=live)
        self.verdicts.append(Verdict("ends", answer is not None, f"{words[0]} gives no answer"))
        return answer

    def compare(self, check: str, what: str, said: float | None, true: int | None, slack: int = 0) -> None:
        right = said == true if said is None or true is None else abs(said - true) <= slack
        self.verdicts.append(Verdict(check, right, f"{what}: says {said}, is {true}"))

    def judge_jobs(self, site: Site, rows: dict[str, Any]) -> None:
        has, awaits, starts, evictions = self.truth
        for job in site.jobs:
            name, row = job.name, rows.get(job.name, {})
            is_whole = has[name] + awaits[name] == job.pods * job.gpus  # No start is promised behind a quota.
            if awaits[name] and (is_whole or "expectedStart" in row):
                self.compare("start", name, seconds(row.get("expectedStart")), starts.get(name), SLACK_S)
            if has[name]:
                at = row.get("risk", {}).get("expectedEviction", {}).get("at")
                self.compare("evict", name, seconds(at), evictions.get(name), SLACK_S)
            if is_whole:
                self.compare("gpus", f"jobs, {name}", row.get("gpus"), job.pods * job.gpus)
                self.words["place", name] = row.get("state"), row.get("position")
            if is_whole and awaits[name]:
                self.words["cause", name] = re.sub(r"\d+", "N", row.get("cause", ""))

    def note_remedies(self, entries: list[Any]) -> None:
        for entry in entries:
            if "job" in entry and ("cause", job_of(entry["job"])) in self.words:
                first = [fix["kind"] for fix in entry.get("fixes", [])[:1]]
                self.words.setdefault(("remedy", job_of(entry["job"])), first)

    def judge_sums(self, seen: Scene) -> None:
        bound, waiting = self.truth.has.total(), self.truth.awaits.total()
        if users := self.ask(seen, "top", "users"):
            self.compare("gpus", "top users", sum(user["gpusInUse"] for user in users["users"]), bound)
        if spaces := self.ask(seen, "top", "namespaces"):
            amounts = [amount for space in spaces["namespaces"] for name, amount in space["resources"].items()
                       if name in (GPU, DRIVER)]
            self.compare("gpus", "top namespaces, bound", sum(one["bound"] for one in amounts), bound)
            self.compare("gpus", "top namespaces, requested", sum(one["requested"] for one in amounts), bound + waiting)
        if past := self.ask(seen, "history"):
            running = [row for row in past["jobs"] if row["start"] and not row["end"]]  # An evicted job has neither.
            self.compare("gpus", "history", sum(row["gpus"] or 0 for row in running), bound)


def are_alike(a: Truth, b: Truth) -> bool:
    def agree(x: dict[str, int], y: dict[str, int]) -> bool:
        return x.keys() == y.keys() and all(abs(x[job] - y[job]) <= SLACK_S for job in x)

    return (a.has, a.awaits) == (b.has, b.awaits) and agree(a.starts, b.starts) and agree(a.evictions, b.evictions)


def judge(heard: Hearing, plain: Hearing) -> list[Verdict]:
    if not are_alike(heard.truth, plain.truth):
        return [*heard.verdicts, Verdict("alike", False, "the simulation differs from that of the plain form")]
    words = [Verdict(key[0], said == plain.words[key], f"{key[1]}: says {said}, but plainly {plain.words[key]}")
             for key, said in heard.words.items() if key in plain.words]
    return [*heard.verdicts, Verdict("alike", True, ""), *words]


def forms_of(seed: int) -> dict[str, Form]:
    return {form.title(): form for form in FORMS} | {MIXED: mixed_form(seed)}


def judge_seed(seed: int, bounded: bool) -> dict[str, list[Verdict]]:
    heard = {title: Hearing(draw(seed), form, bounded) for title, form in forms_of(seed).items()}
    return {title: judge(one, heard[Form().title()]) for title, one in heard.items()}


def share(tally: Tally, check: str) -> float | None:
    count = tally[check, True] + tally[check, False]
    return 100 * tally[check, True] / count if count else None


def campaign(seeds: Sequence[int], jobs: int, bounded: bool) -> list[str]:
    """Prints the wrong answers and the table, and returns the bounds that are missed."""
    tallies: dict[str, Tally] = defaultdict(Counter)
    with ProcessPoolExecutor(jobs) as pool:
        for seed, by_form in zip(seeds, pool.map(partial(judge_seed, bounded=bounded), seeds), strict=True):
            for title, verdicts in by_form.items():
                tallies[title].update((verdict.check, verdict.right) for verdict in verdicts)
                for check, right, text in verdicts:
                    if not right and check != "alike":
                        print(f"seed {seed} '{title}' {check}: {text}", flush=True)
    tallies[ALL] = sum(tallies.values(), Counter())
    print(f"{'% right':30}", *(f"{check:>6}" for check in CHECKS))
    missed = []
    for title, tally in tallies.items():
        shares = {check: share(tally, check) for check in CHECKS}
        print(f"{title:30}", *(f"{'-':>6}" if part is None else f"{part:6.1f}" for part in shares.values()))
        missed += [f"{check} in {title}" for check, part in shares.items()
                   if check in BOUNDS and part is not None and part < BOUNDS[check][title == ALL]]
    print(f"{'answers':30}", *(f"{tallies[ALL][check, True] + tallies[ALL][check, False]:6}" for check in CHECKS))
    return missed


def shrink(site: Site, form: Form, check: str) -> None:
    def faults(candidate: Site) -> list[str]:
        verdicts = judge(Hearing(candidate, form, True), Hearing(candidate, Form(), True))
        return [verdict.text for verdict in verdicts if verdict.check == check and not verdict.right]

    if not faults(site):
        sys.exit(f"that form has no wrong answer for {check}")
    while simpler := next(filter(faults, smaller(site)), None):
        site = simpler
    print(f"# {check}: {faults(site)[0]}")
    print(*map(json.dumps, manifests(site, form)), sep="\n---\n")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--sites", type=int, help="run a campaign of this many sites instead of the sample")
    parser.add_argument("--from", type=int, default=1, dest="first", metavar="SEED", help="the first seed (1)")
    parser.add_argument("--jobs", type=int, default=1, help="run this many sites at a time (1)")
    parser.add_argument("--shrink", nargs=3, metavar=("SEED", "FORM", "CHECK"), help="print a small input")
    args = parser.parse_args()
    if args.jobs < 1 or (args.sites is not None and args.sites < 1):
        parser.error("--jobs and --sites must be positive")
    if args.shrink:
        seed, title, check = args.shrink
        if not seed.isdigit() or title not in forms_of(int(seed)) or check not in CHECKS:
            parser.error("--shrink takes the three words after `seed` in a finding")
        shrink(draw(int(seed)), forms_of(int(seed))[title], check)
        return
    seeds = range(args.first, args.first + args.sites) if args.sites else SAMPLE
    if missed := campaign(seeds, args.jobs, bounded=bool(args.sites)):
        sys.exit(f"too few right answers: {', '.join(missed)}")


if __name__ == "__main__":
    main()
