"""A timeline that is written in another way gives the same starts and evictions, with about as many attempts.

Each seed runs a random timeline as it is, with GPUs from a device plugin, and again after a variation has rewritten it.
Only the seeds in EXCUSED may differ, and none may crash or loop. To repeat seed 17 and keep its files:

    make equivalence ARGS='--seed 17 --keep build/seed-17'

Nodes are not compared. Claims can cause other attempts that fail, and so change the order of events within an instant.

A new variation is a function that changes the timeline's `objects` or `args`, and a row of VARIATIONS.
The variation `forms` has timelines of its own, with elastic jobs (form_comparison.py).
"""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from builders import GPU, MUSTER
from dra_forms import claimed
from form_comparison import check_forms
from random_timeline import FEATURES, SPAN_S, Timeline

ALWAYS = ("queues", "moves", "time limits", "faults", "workloads", "services", "priorities")
UNTIL_S, HANG_S, SAMPLE, LOOP = 6 * SPAN_S, 300, 12, 2000
STEP = re.compile('"op":"(bind|delete|evict)","kind":"Pod"')
# In seed 34, a reservation that yields only within its department gave way to the plans of others.
# In the other two, jobs that their department's guarantee covers were evicted like borrowers.
PAST_FAILURES = (34, 37, 68)
# A variation causes other attempts that fail, and those can change the order of events within one instant.
# In seed 8, a replica with a claim reserves a round earlier.
# In seed 26, a lost node cuts the shares below the guarantees. The order of victims counts a department's guarantee
# only within its team's share, so another job goes.
# Of the forms, seed 192 has other reservations. In seed 256, a spare worker is nominated to another of three equal
# nodes, which no binding shows until later jobs have chosen other victims.
EXCUSED = {"claims": (8, 31, 185), "departments": (26, 46), "forms": (192, 256)}
ATTEMPTS_RATIO_MAX, ATTEMPTS_SLACK = 1.5, 20
COMPARED_MIN = 0.75


def lose_all_gpus(timeline):
    """A device plugin does not say which GPU has failed, so the two ways are equal only if all of a node's do."""
    damaged = [o for o in timeline.objects if o["kind"] == "Node" and o["status"]["allocatable"][GPU] < 8]
    for o in damaged:
        o["status"]["allocatable"][GPU] = 0
    return bool(damaged)


def claims(timeline):
    timeline.objects = claimed(timeline.objects)


def parents(timeline, idle_sibling=False):
    """Each team gets a parent of its own, which takes over its guarantee and its place among its siblings."""
    idle_sibling &= timeline.args.get("queues", {}).get("reclaim") != "Share"  # A share would count against it.
    data = next((o["data"] for o in timeline.objects if o["kind"] == "ConfigMap"), {})
    teams = json.loads(data.get("queues.yaml", "[]"))
    for team in [team for team in teams if "namespaces" in team]:
        moved = {key: team.pop(key) for key in ("guarantee", "parent", "priority", "weight") if key in team}
        team["parent"] = f"{team['name']}-parent"
        teams.append({"name": team["parent"], **moved})
        teams += [{"name": f"{team['name']}-idle", "parent": team["parent"]}] * idle_sibling
    data["queues.yaml"] = json.dumps(teams)


VARIATIONS = {"claims": claims, "parents": parents, "departments": lambda t: parents(t, idle_sibling=True)}


class Outcome:
    """`steps` has the time, operation and job of each binding and eviction. A pod's name may depend on its template."""

    def __init__(self, timeline, folder, rules_off=""):
        folder.mkdir(parents=True, exist_ok=True)
        timeline.write(folder)
        flags = f"-f timeline.json --config config.json --until {UNTIL_S}s --max-attempts {LOOP} -o effects"
        done = subprocess.run([MUSTER, "simulate", *flags.split()], cwd=folder, capture_output=True, text=True,
                              timeout=HANG_S, check=False, env=os.environ | {"MST_RULES_OFF": rules_off})
        (folder / "effects.jsonl").write_text(done.stdout)
        failure = f"exits with {done.returncode}: {done.stderr.strip()[-500:]}"
        self.error = None if done.returncode in (0, 3) else failure
        if f'"attempt":{LOOP}' in done.stdout:
            self.error = f"attempts one job {LOOP} times"
        if "MissedRetry" in done.stdout:
            self.error = "misses a wake-up"
        self.attempts = done.stdout.count('"op":"attempt"')
        effects = [json.loads(line) for line in done.stdout.splitlines() if not self.error and STEP.search(line)]
        self.steps = Counter((float(e["at"][:-1]), e["op"], e["object"].partition("-")[0]) for e in effects)


def difference(plain, varied):
    if plain.error or varied.error:
        return f"with the {'plain' if plain.error else 'varied'} timeline, muster {plain.error or varied.error}"
    if odd := (plain.steps - varied.steps) + (varied.steps - plain.steps):
        at, op, job = first = min(odd)
        return f"at {at:g} s, only the {'plain' if first in plain.steps else 'varied'} timeline has: {op} {job}"
    if varied.attempts > ATTEMPTS_RATIO_MAX * plain.attempts + ATTEMPTS_SLACK:
        return f"{varied.attempts} attempts instead of {plain.attempts}"
    return None


def check(seed, args, folder):
    """Returns the outcome of the plain timeline, and that of each variation."""
    def run(name, vary):
        timeline = Timeline(seed, ALWAYS, args.without)
        # A reservation expects a device plugin's lost GPUs back, but not those of a ResourceSlice.
        rules_off = "closed_node_awaited" if lose_all_gpus(timeline) else ""
        vary(timeline)
        return Outcome(timeline, folder / name, rules_off)

    varied = {name: run(name, vary) for name, vary in VARIATIONS.items() if name in args.variation}
    return run("plain", lambda _: None), varied


def results(function, seeds, args):
    """Yields each seed with the result of function(seed, folder)."""
    def attempt(seed):
        with tempfile.TemporaryDirectory() as folder:
            return seed, function(seed, args.keep or Path(folder))

    with ThreadPoolExecutor(args.jobs) as pool:
        yield from pool.map(attempt, seeds)


def variations_agree(seeds, args):
    agreed, attempts, operations, failed = Counter(), Counter(), Counter(), False
    for seed, (plain, others) in results(lambda seed, folder: check(seed, args, folder), seeds, args):
        attempts["plain"] += plain.attempts
        operations.update(op for _, op, _ in plain.steps.elements())
        for name, varied in others.items():
            excused = seed in EXCUSED.get(name, ())
            if why := difference(plain, varied):
                print(f"seed {seed}, {name}{' (excused)' * excused}: {why}", flush=True)
            agreed[name] += not why
            failed |= bool(plain.error or varied.error or (why and not excused))
            attempts[name] += varied.attempts
    print(f"plain: {attempts['plain']} attempts" + "".join(f", {n} times {op}" for op, n in operations.items()))
    for name, count in agreed.items():
        print(f"{name}: {count} of {len(seeds)} timelines agree, with {attempts[name]} attempts")
    if len(seeds) >= SAMPLE and min(operations["bind"], operations["delete"]) < len(seeds):
        sys.exit("the timelines must have bindings and evictions")
    return not failed


def forms_agree(seeds, args):
    kinds, steps, failed = Counter(), 0, False
    for seed, verdicts in results(check_forms, seeds, args):
        for form, verdict in verdicts.items():
            excused = verdict.kind == "differs" and seed in EXCUSED["forms"]
            if verdict.text:
                print(f"seed {seed}, form {form}{' (excused)' * excused}: {verdict.text}", flush=True)
                failed |= not excused
            kinds[verdict.kind] += 1
            steps += verdict.steps
    print(f"forms: {kinds['same']} of {kinds.total()} timelines agree, {kinds['tie']} more up to a tie, and "
          f"{kinds['master']} up to a lost master, in {steps} bindings and evictions")
    if len(seeds) >= SAMPLE and (kinds["same"] < COMPARED_MIN * kinds.total() or steps < kinds.total()):
        sys.exit("most timelines must be compared to their end, and have bindings")
    return not failed


def main():
    names = [*VARIATIONS, "forms"]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--count", type=int, default=SAMPLE, help=f"run the seeds from 1 to this one ({SAMPLE})")
    parser.add_argument("--seed", type=int, help="run only this seed")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="with --seed: write its files to this folder")
    parser.add_argument("--variation", choices=names, action="append", help="run only this variation (all)")
    parser.add_argument("--without", choices=FEATURES, action="append", default=[], help="turn this feature off")
    parser.add_argument("--jobs", type=int, default=1, help="run this many seeds at a time (1)")
    args = parser.parse_args()
    if min(args.count, args.jobs) < 1:
        parser.error("--count and --jobs must be positive")
    if args.keep and args.seed is None:
        parser.error("--keep needs --seed")
    args.variation = args.variation or names
    seeds = sorted({*range(1, args.count + 1), *PAST_FAILURES}) if args.seed is None else [args.seed]
    passed = True
    if VARIATIONS.keys() & args.variation:
        passed &= variations_agree(seeds, args)
    if "forms" in args.variation:
        passed &= forms_agree(seeds, args)
    if not passed:
        sys.exit("to repeat one: make equivalence ARGS='--seed N --keep FOLDER'")


if __name__ == "__main__":
    main()
