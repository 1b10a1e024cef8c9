"""The commands answer on snapshots of random timelines with failures, and asking changes no decision.

Each seed takes a snapshot shortly after one of its node losses. A command fails the seed if it crashes, hangs, has an
unexpected exit code or prints invalid JSON. To repeat seed 17 and keep its files:

    make snapshots ARGS='--seed 17 --keep build/seed-17'
"""

import argparse
import json
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from builders import MUSTER
from random_timeline import Timeline

HANG_S, SAMPLE = 300, 16
REGRESSIONS = {347}  # A gang ahead of the explained job has no pending pod left.
ACTIVE = ("Pending", "Running")
ANSWERED = (0, 3)
# Each command runs as text and as JSON, and may have these exit codes.
COMMANDS = {"explain -A": ANSWERED, "explain -A --preemption": ANSWERED, "doctor -A": ANSWERED, "status -A": ANSWERED,
            "forecast -A": ANSWERED, "top nodes": (0,), "top groups -A": (0,), "top queues": (0,)}
# The policies that are off by default, and the commands that run them.
OPTIONAL = {"releaseBrokenAfter": "1m", "consolidateAfter": "1m", "moveMinRuntime": "1m", "partialSuccess": True,
            "smallJobsFirst": "256h", "trustRuntimes": True}
SIMULATING = ("explain -A", "forecast -A")


class Failure(Exception):
    pass


def run(folder, command, codes=ANSWERED, config="config.json"):
    """Returns the output. Of `explain -o json` it is a list, and of other JSON the value."""
    words = [*command.split(), "--config", config]
    shown = f"`muster {' '.join(words)}`"
    try:
        done = subprocess.run([MUSTER, *words], cwd=folder, capture_output=True, text=True, timeout=HANG_S, check=False)
    except subprocess.TimeoutExpired:
        raise Failure(f"{shown} hangs") from None
    if done.returncode not in codes:
        ending = f"dies of signal {-done.returncode}" if done.returncode < 0 else f"exits with {done.returncode}"
        raise Failure(f"{shown} {ending}: {done.stderr.strip()[-500:]}")
    if "-o json" not in command:
        return done.stdout

    def refuse(constant):
        raise ValueError(constant)

    try:
        if words[0] == "explain":
            return [json.loads(line, parse_constant=refuse) for line in done.stdout.splitlines()]
        return json.loads(done.stdout, parse_constant=refuse)
    except ValueError as error:
        raise Failure(f"{shown} prints invalid JSON: {error}") from None


def simulate(folder, until):
    """Returns the objects at that time. The runs that explain must record the same events and effects."""
    command = f"simulate -f timeline.json --until {until}s"
    state = run(folder, f"{command} -o json --record plain.jsonl")
    for flag in "--explain", "-o html":
        run(folder, f"{command} {flag} --record asked.jsonl")
        if (folder / "asked.jsonl").read_bytes() != (folder / "plain.jsonl").read_bytes():
            raise Failure(f"`muster {command} {flag}` changes the recording: compare asked.jsonl with plain.jsonl")
    return state["items"]


def bound_pods(items):
    return [o for o in items if o["kind"] == "Pod" and "nodeName" in o["spec"] and o["status"]["phase"] in ACTIVE]


def take_snapshot(timeline, folder):
    name, at = timeline.rng.choice(timeline.losses)
    if timeline.rng.random() < 0.5:
        items = simulate(folder, at + timeline.rng.choice((1, 5, 15, 45, 150)))
    else:
        # The simulation removes a workload's pods with their node. In a cluster, they stay until they are collected.
        items = [o for o in simulate(folder, at - 1) if (o["kind"], o["metadata"]["name"]) != ("Node", name)]
    for pod in bound_pods(items):
        if timeline.rng.random() < 0.95:
            pod["status"]["phase"] = "Running"
        else:
            del pod["status"]["startTime"]
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    (folder / "snapshot.json").write_text(text.replace("simulate.muster/", "past/"))
    return items


def run_optional(folder, path, args):
    profile = {"pluginConfig": [{"name": "GangScheduling", "args": args | OPTIONAL}]}
    config = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration"}
    (folder / "optional.json").write_text(json.dumps(config | {"profiles": [profile]}))
    for command in SIMULATING:
        run(folder, f"{command} -f {path} -o json", config="optional.json")


def check_situations():
    """The stored situations have what no timeline reaches, such as replicas that are half bound."""
    stored = Path(__file__).resolve().parent / "situations"
    with tempfile.TemporaryDirectory() as name:
        Path(name, "stored").symlink_to(stored)
        for path in sorted(stored.rglob("*.yaml")):
            run_optional(Path(name), "stored" / path.relative_to(stored), {})


def check(seed, folder):
    """Returns the situations that the seed has reached."""
    timeline = Timeline(seed)
    timeline.write(folder)
    items = take_snapshot(timeline, folder)
    answers = {}
    for command, codes in COMMANDS.items():
        if command == "top queues" and "queues" not in timeline.features:
            continue
        run(folder, f"{command} -f snapshot.json", codes)
        answers[command] = run(folder, f"{command} -f snapshot.json -o json", codes)
    run_optional(folder, "snapshot.json", timeline.args)
    nodes = {o["metadata"]["name"] for o in items if o["kind"] == "Node"}
    lost = any(pod["spec"]["nodeName"] not in nodes for pod in bound_pods(items))
    advised = any(entry.get("fixes") for entry in answers["explain -A"])
    timed = {"queues", "time limits"} <= timeline.features
    failed = any(o["kind"] == "Pod" and o["status"]["phase"] == "Failed" for o in items)
    silent = {o["metadata"]["name"] for o in items if o["kind"] == "Node" and "NodeStatusUnknown" in json.dumps(o)}
    return {"remedies": advised, "a pod on a deleted node": lost, "both under time limits": advised and lost and timed,
            "a failed pod": failed, "a silent node": bool(silent)}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--count", type=int, default=SAMPLE, help=f"run the seeds from 1 to this one ({SAMPLE})")
    parser.add_argument("--seed", type=int, help="run only this seed")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="with --seed: write its files to this folder")
    parser.add_argument("--jobs", type=int, default=1, help="run this many seeds at a time (1)")
    args = parser.parse_args()
    if min(args.count, args.jobs) < 1:
        parser.error("--count and --jobs must be positive")
    if args.keep and args.seed is None:
        parser.error("--keep needs --seed")
    if args.keep:
        args.keep.mkdir(parents=True, exist_ok=True)

    def attempt(seed):
        with tempfile.TemporaryDirectory() as folder:
            try:
                return check(seed, args.keep or Path(folder))
            except Failure as failure:
                print(f"seed {seed}: {failure}", flush=True)
                return None

    if args.seed is None:
        check_situations()
    seeds = sorted({*range(1, args.count + 1), *REGRESSIONS}) if args.seed is None else [args.seed]
    with ThreadPoolExecutor(args.jobs) as pool:
        passed = [reached for reached in pool.map(attempt, seeds) if reached]
    seen = Counter()
    for reached in passed:
        seen.update({name: int(on) for name, on in reached.items()})
    counts = "".join(f"; {count} have {name}" for name, count in seen.items())
    print(f"{len(passed)} of {len(seeds)} timelines pass{counts}")
    if len(passed) < len(seeds):
        sys.exit("to repeat one: make snapshots ARGS='--seed N --keep FOLDER'")
    if len(seeds) >= SAMPLE and min(seen.values()) < len(seeds) // 5:
        sys.exit("each of these situations must be in a fifth of the timelines")


if __name__ == "__main__":
    main()
