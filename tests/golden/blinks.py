"""Few evictions are in vain, and a disturbance of seconds rarely costs hours.

Each random site runs alone, and once with each blink of blink_sites.py that applies to it. A blink comes at a quiet
moment, so it alone makes the two runs differ. The placebos among them measure the false alarms. The rules are:

  vain      the preemptor would have fitted beside its victim, once the pods that were terminating had gone
  unused    the preemptor does not start within ten minutes, or is evicted at once by a job that was waiting
  evicted   a blink evicts a bystander that ran before it
  late      a blink delays a bystander's start by over an hour
  stranded  a job waits at the end, although it would fit beside the other jobs' pods

All findings are printed, and those in BOUNDS can fail the campaign. To print a small input for one:

    make blinks ARGS='--shrink SEED BLINK RULE'
"""

import argparse
import random
import sys
from concurrent.futures import ProcessPoolExecutor

from blink_rules import findings
from blink_runs import Run
from blink_sites import BLINKS, NODE_BLINKS, PLACEBOS, disturb, generate, manifests, smaller

CALM, BOUND_SITES = "none", 300
RULES = "vain", "unused", "evicted", "late", "stranded"
# A row has a name, the blinks and the rules that it counts, and the runs that may break them in BOUND_SITES sites.
BOUNDS = [
    ("placebos that fail", PLACEBOS, RULES, 0),
    ("node blinks that delay a job", NODE_BLINKS, ("late",), 3),
    ("runs that evict in vain or leave the room unused", (CALM, *BLINKS), ("vain", "unused"), 10),
    ("runs that strand a job", (CALM, *BLINKS), ("stranded",), 1),
]
SAMPLE = [1, 2, 3]  # A run without flags, as in `make test`, has these sites.


def blinked(seed, calm, kind):
    return disturb(calm.site, calm.pods, kind, random.Random(f"{seed} {kind}"))


def judge_site(seed):
    """Returns the findings for each blink that applies."""
    calm = Run(generate(seed))
    assert any(p.node for p in calm.pods) and calm.log, f"seed {seed}: the recording or the log shows no job"
    sites = {kind: site for kind in BLINKS if (site := blinked(seed, calm, kind))}
    return {CALM: findings(calm, calm)} | {kind: findings(calm, Run(site)) for kind, site in sites.items()}


def shrink(seed, kind, rule):
    def broken(site):
        calm = Run(site | {"blink": None})
        return [text for name, text in findings(calm, Run(site) if site["blink"] else calm) if name == rule]

    site = generate(seed) if kind == CALM else blinked(seed, Run(generate(seed)), kind)
    if not site or not broken(site):
        sys.exit(f"seed {seed} has no blink {kind} that breaks {rule}")
    while simpler := next(filter(broken, smaller(site)), None):
        site = simpler
    print(f"# {rule}: {broken(site)[0]}\n{manifests(site)}", end="")


def campaign(seeds, jobs):
    """Returns whether all bounds hold."""
    runs, passed = [], True
    with ProcessPoolExecutor(jobs) as pool:
        for seed, by_blink in zip(seeds, pool.map(judge_site, seeds), strict=True):
            for kind, found in by_blink.items():
                runs.append((kind, {rule for rule, _ in found}))
                for rule, text in found:
                    print(f"seed {seed} {kind} {rule}: {text}", flush=True)
    print(f"{len(seeds)} sites, {len(runs)} runs")
    for name, kinds, rules, bound in BOUNDS:
        count = sum(kind in kinds and not broken.isdisjoint(rules) for kind, broken in runs)
        allowed = bound * len(seeds) // BOUND_SITES
        print(f"{count:5} {name}, of at most {allowed}")
        passed &= count <= allowed
    return passed


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--sites", type=int, help="run this many sites instead of the sample")
    parser.add_argument("--from", type=int, default=1, dest="first", metavar="SEED", help="the first seed (1)")
    parser.add_argument("--jobs", type=int, default=1, help="run this many sites at a time (1)")
    parser.add_argument("--shrink", nargs=3, metavar=("SEED", "BLINK", "RULE"), help="print a small input")
    args = parser.parse_args()
    if args.jobs < 1 or (args.sites is not None and args.sites < 1):
        parser.error("--jobs and --sites must be positive")
    if args.shrink:
        seed, kind, rule = args.shrink
        if not seed.isdigit() or kind not in (CALM, *BLINKS) or rule not in RULES:
            parser.error("--shrink takes the first three words after `seed` in a finding")
        shrink(int(seed), kind, rule)
    elif not campaign(range(args.first, args.first + args.sites) if args.sites else SAMPLE, args.jobs):
        sys.exit("a bound is exceeded")


if __name__ == "__main__":
    main()
