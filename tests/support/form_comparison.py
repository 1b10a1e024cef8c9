"""Compares a timeline in one form (job_forms.py) with its baseline, in which labels make each job a gang.

Both have the same workloads, and so the same controllers. They must bind and evict as many pods of each job at each
time, on as many racks, and evictions must stop after the last change without the help of a suspension.

The comparison ends at a tie: other nodes, a back-off, or a result that depends on names. It also ends when an elastic
job loses its master, which only a tree knows that it needs.
"""

import json
import re
import subprocess
from collections import Counter
from pathlib import Path
from typing import NamedTuple

from builders import MUSTER
from form_timelines import HOUR, Timeline, crowded, draw
from job_forms import FORMS, RACK_SIZE, TREES, configuration, form_of, manifests

BACK_OFF, TURNS_MAX, HANG_S = 30, 8, 300
STEP = re.compile(r'"at":"(\d+)\.\d+s","op":"(?:bind|delete|evict)","kind":"Pod",'
                  r'"object":"\w+/([^"]+)"(?:,"node":"(\w+))?')
SUSPENSION = re.compile(r'"at":"(\d+)\..*"reason":"EvictionLoop"')


class RunError(Exception):
    """A run has crashed, missed a wake-up, or never stopped evicting."""


class Step(NamedTuple):
    at: int
    op: str
    job: int
    node: str
    master: bool


class Verdict(NamedTuple):
    """`kind` is same, tie, master, differs or fails. `steps` were compared and agree."""

    kind: str
    steps: int = 0
    text: str = ""


def run(t: Timeline, form: str, folder: Path, baseline: bool = False, salt: int = 0) -> list[Step]:
    """A `salt` gives the jobs other names."""
    folder.mkdir(parents=True, exist_ok=True)
    objects = manifests(t, form, baseline, salt)
    (folder / "timeline.json").write_text("\n".join(map(json.dumps, objects)))
    (folder / "config.json").write_text(json.dumps(configuration(t)))
    flags = f"-f timeline.json --config config.json --until {t.until}s --max-attempts 99999 -o effects"
    done = subprocess.run([MUSTER, "simulate", *flags.split()], cwd=folder, capture_output=True, text=True,
                          timeout=HANG_S, check=False)
    (folder / "effects.jsonl").write_text(done.stdout)
    if done.returncode not in (0, 3):
        raise RunError(f"{folder.name} exits with {done.returncode}: {done.stderr[-500:]}")
    if "MissedRetry" in done.stdout:
        raise RunError(f"{folder.name} misses a wake-up")
    steps, nodes = [], {}
    for at, pod, node in STEP.findall(done.stdout):
        if node:
            nodes[pod] = node
        steps.append(Step(int(at), "binds" if node else "evicts", int(pod[1:3]), nodes[pod], "master" in pod))
    if loops(t, steps, done.stdout):
        raise RunError(f"{folder.name} has an eviction loop")
    return sorted(steps)


def loops(t: Timeline, steps: list[Step], effects: str) -> bool:
    """Nothing changes in the last three hours. A suspension slows a loop so much that a count would miss it."""
    if any(int(at) > t.until - 2 * HOUR for at in SUSPENSION.findall(effects)):
        return True
    late = Counter(job for _, job in {(s.at, s.job) for s in steps if s.op == "evicts" and s.at > t.until - HOUR})
    allowed = TURNS_MAX if any(field == "maxRuntime" for _, field, _ in t.rules) else 1  # A hold may end late.
    return any(count > allowed for count in late.values())


def summary(t: Timeline, steps: list[Step]) -> str:
    parts = []
    for (op, job), count in sorted(Counter((s.op, s.job) for s in steps).items()):
        racks = {int(s.node[1:]) // RACK_SIZE for s in steps if (s.op, s.job, s.node[0]) == (op, job, "n")}
        parts.append(f"{op} {count} of j{job:02}" + f" on {len(racks)} racks" * (t.racks and op == "binds"))
    return ", ".join(parts) or "does nothing"


def compare(t: Timeline, form: str, own: list[Step], flat: list[Step]) -> Verdict:
    def soon(steps: list[Step], at: int) -> str:
        return summary(t, [s for s in steps if at <= s.at <= at + BACK_OFF])

    spare = {j.number: j.most - j.least for j in t.jobs if j.least < j.most and form_of(t, j, form) in TREES}
    running: list[Step] = []  # the bindings of elastic trees
    repairing: set[int] = set()
    agreed = previous = 0
    for at in sorted({s.at for s in own + flat}):
        ours, theirs = ([s for s in steps if s.at == at] for steps in (own, flat))
        lost = [s for s in running for _, node, when in t.faults if previous < when <= at and s.node == f"n{node}"]
        repairing |= {s.job for s in lost}
        evicted = [s for s in theirs if s.op == "evicts"]
        lost += [s for s in evicted if sum(other.job == s.job for other in evicted) <= spare.get(s.job, 0)]
        if any(s.master for s in lost):
            return Verdict("master", agreed)
        started = {s.job for s in ours if s.op == "binds"} & {s.job for s in theirs if s.op == "binds"}
        if summary(t, ours) != summary(t, theirs):
            # A spare worker that precedes a replacement in the list of members starts with it.
            if soon(own, at) == soon(flat, at) or started & repairing:
                return Verdict("tie", agreed)
            return Verdict("differs", agreed, f"at {at} s it {summary(t, ours)}; the baseline {summary(t, theirs)}")
        nodes_differ = t.racks or t.faults or any(j.gpus < 8 for j in t.jobs)
        if nodes_differ and [s[:4] for s in ours] != [s[:4] for s in theirs]:
            return Verdict("tie", agreed)
        running = [s for s in running if s._replace(at=at, op="evicts") not in ours]
        running += [s for s in ours if s.op == "binds" and s.job in spare]
        repairing -= started
        agreed, previous = agreed + len(ours), at
    return Verdict("same", agreed)


def judge(seed: int, form: str, folder: Path) -> Verdict:
    def named(salt: int) -> Verdict:
        own = run(t, form, folder / f"{form}-{salt}", salt=salt)
        return compare(t, form, own, run(t, form, folder / f"{form}-{salt}-baseline", baseline=True, salt=salt))

    t = draw(seed)
    try:
        if form in TREES:
            run(crowded(seed, form), form, folder / f"{form}-crowded")
        verdict = named(0)
        if verdict.kind == "differs" and any(named(salt) != verdict for salt in (1, 2, 3)):
            return Verdict("tie", verdict.steps)
    except RunError as error:
        return Verdict("fails", text=str(error))
    return verdict


def check_forms(seed: int, folder: Path) -> dict[str, Verdict]:
    """Each seed takes one form that can be a tree, and one other."""
    others = [form for form in FORMS if form not in TREES]
    return {form: judge(seed, form, folder) for form in (TREES[seed % len(TREES)], others[seed % len(others)])}
