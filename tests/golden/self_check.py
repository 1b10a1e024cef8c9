"""Ordinary days, and the months of bench/sites, pass the engine's own checks.

Only a build with slow assertions runs all of those. A load fails if `simulate` crashes, hangs or binds no pod, or if
the audit rescues a job. To repeat day 17 and keep its files:

    make self-check SEED=17 DAYS=1 MONTHS=0 ARGS='--keep build/loads'
"""

import argparse
import json
import os
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import ordinary_days
import site_months
from builders import MUSTER

DAY, HANG_S, SAMPLE = "day", 1800, 3
FAILED = [(DAY, 681), ("batch", 14701)]  # A run without flags, as in `make test`, adds these, which have found a bug.


def write_load(name, seed, folder):
    """Returns the command that simulates a day, or a month at the named site."""
    if name == DAY:
        load, end = ordinary_days.Day(seed), ordinary_days.END
    else:
        load, end = site_months.Month(name, seed), site_months.END
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "load.json").write_text("\n".join(map(json.dumps, load.objects)))
    command = [MUSTER, "simulate", "-f", str(folder / "load.json"), "--until", f"{end}s", "-o", "effects"]
    if load.teams:
        (folder / "queues.yaml").write_text(json.dumps(load.teams if name == DAY else load.queues))
        command += ["--queues", str(folder / "queues.yaml")]
    (folder / "command").write_text(f"MST_CHECK_EACH_STEP=1 {shlex.join(command)}\n")
    return command


def complaint_of(command):
    env = os.environ | {"MST_CHECK_EACH_STEP": "1"}
    try:
        done = subprocess.run(command, env=env, capture_output=True, text=True, timeout=HANG_S, check=False)
    except subprocess.TimeoutExpired:
        return f"no end after {HANG_S} seconds"
    if done.returncode not in (0, 3):
        return f"exit code {done.returncode}: {done.stderr[-500:].strip()}"
    if '"op":"bind"' not in done.stdout:
        return "no pod was bound"
    return next((line for line in done.stdout.splitlines() if "MissedRetry" in line), None)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--days", type=int, default=SAMPLE, help=f"run this many days ({SAMPLE})")
    parser.add_argument("--months", type=int, default=0, help="run this many months at each site (0)")
    parser.add_argument("--from", type=int, default=1, dest="first", metavar="SEED", help="the first seed (1)")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="write the inputs and commands to this folder")
    parser.add_argument("--jobs", type=int, default=1, help="run this many loads at a time (1)")
    args = parser.parse_args()
    counts = dict.fromkeys(site_months.SITES, args.months) | {DAY: args.days}
    loads = [(name, args.first + i) for name, count in counts.items() for i in range(count)]
    if not sys.argv[1:]:
        loads += FAILED
    if not loads or args.jobs < 1:
        parser.error("--jobs, and --days or --months, must be positive")

    def passes(load):
        name, seed = load
        with tempfile.TemporaryDirectory() as folder:
            complaint = complaint_of(write_load(name, seed, Path(args.keep or folder, f"{name}-{seed}")))
        if complaint:
            print(f"{name}, seed {seed}: {complaint}", flush=True)
        return not complaint

    with ThreadPoolExecutor(args.jobs) as pool:
        passed = sum(pool.map(passes, loads))
    print(f"{passed} of {len(loads)} loads pass")
    if passed < len(loads):
        sys.exit("to repeat one: make self-check SEED=N DAYS=1 MONTHS=1 ARGS='--keep FOLDER'")


if __name__ == "__main__":
    main()
