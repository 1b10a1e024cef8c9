"""With node pools, a job that evicts must need the nodes of its victims, and start there.

Each seed fills two pools with jobs of whole nodes. In each turn a job may be deleted, another arrives a second later,
and an unrelated pod ends while its victims terminate. `--count` sets the number of seeds.
"""

import argparse
import json
import os
import random
import sys
import tempfile

from builders import GPU
from timeline import Run, members, node, pod, team

TURNS, TURN_S, GRACE_S = 12, 600, 30


def timeline(seed):
    rng = random.Random(seed)
    sizes = {pool: rng.randint(2, 4) for pool in "XY"}
    objects = [node(f"{pool.lower()}{i}") for pool, size in sizes.items() for i in range(size)]
    amounts = {"a": (0, 0, 16, 32), "b": (0, 0, 16), "c": (0, 0, 16)}
    teams = [team(name, {f"{GPU}@{pool}": rng.choice(amounts[name]) for pool in "XY"}) for name in "abc"]
    for turn in range(TURNS):
        at, pool = turn * TURN_S + 1, rng.choice("XY" if turn < 3 else ("X", "Y", None, None))
        how = {"at": at, "grace": GRACE_S, "rank": rng.choice((None, None, None, "high"))}
        how |= {"nodeSelector": {"model": pool}} if pool else {}
        how |= {"delete": (turn + rng.randint(1, 6)) * TURN_S} if rng.random() < 0.4 else {}
        name = f"{rng.choice('abc')}/j{turn}"
        objects += members(name, rng.choice((1, 2, 2, 2, sizes.get(pool, 2))), **how)
        objects.append(pod(f"b/noise{turn}", 0, at=at - 1, run=5, rank="meek"))
    return objects, teams


def seconds(o, key, otherwise):
    return int(o["metadata"]["annotations"].get(f"simulate.muster/{key}", f"{otherwise}s")[:-1])


def job_of(name):
    return name.rpartition("/")[2].partition("-")[0]


def faults(objects, teams):
    """Yields each preemptor with what is wrong with its evictions, or with None."""
    run = Run(objects, teams=teams, pools=True, until=(TURNS + 1) * TURN_S)
    pods = {o["metadata"]["name"]: o for o in objects if o["kind"] == "Pod" and o["metadata"]["name"][0] == "j"}
    hosts = {o["metadata"]["name"] for o in objects if o["kind"] == "Node"}
    running, started, evicting, attempted = {}, set(), {}, None
    for e in map(json.loads, run.text.splitlines()):
        if e.get("op") not in ("attempt", "bind", "delete"):
            continue
        at, name = float(e["at"][:-1]), e["object"].partition("/")[2]
        if e["op"] == "attempt":
            attempted = job_of(e.get("pods", [name])[0])
        elif e["op"] == "delete":
            live = {who for who, o in pods.items() if seconds(o, "arrive-at", 0) <= at < seconds(o, "delete-at", 99999)}
            free = hosts - {where for who, where in running.items() if who in live}
            waiting = live - started  # If other jobs wait, they may have reserved the free nodes.
            pools = pods[f"{attempted}-0"]["spec"].get("nodeSelector", {"model": "XY"})["model"].lower()
            fits = {job_of(who) for who in waiting} == {attempted} and any(
                sum(host[0] == pool for host in free) >= len(waiting) for pool in pools)
            evicting.setdefault(attempted, (free, fits, set()))
            del running[name]
        elif name in pods:
            running[name] = e["node"]
            started.add(name)
            if attempted in evicting:
                evicting[attempted][2].add(e["node"])
    for name, (free, fits, taken) in evicting.items():
        yield name, ("does not start" if not taken else "starts on nodes that were free or being vacated"
                     if taken <= free else "would have fitted without" if fits else None)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--count", type=int, default=300, help="run the seeds from 1 to this one (300)")
    count, followed, failed = parser.parse_args().count, 0, 0
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for seed in range(1, count + 1):
            for name, fault in faults(*timeline(seed)):
                followed += 1
                if fault:
                    failed += 1
                    print(f"seed {seed}: {name} evicts, and {fault}")
    print(f"{failed} of {followed} preemptors have evicted for nothing")
    sys.exit(failed > 0 or followed < count // 2)


if __name__ == "__main__":
    main()
