"""With node pools, a job that evicts must start where its victims were, unless room has appeared since.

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
    teams = [team(name, {f"{GPU}@{pool}": rng.choice((0, 0, 16)) for pool in "XY"}) for name in "abc"]
    for turn in range(TURNS):
        at, pool = turn * TURN_S + 1, rng.choice("XY" if turn < 3 else ("X", "Y", None, None))
        how = {"at": at, "grace": GRACE_S, "rank": rng.choice((None, None, None, "high"))}
        how |= {"nodeSelector": {"model": pool}} if pool else {}
        how |= {"delete": (turn + rng.randint(1, 6)) * TURN_S} if rng.random() < 0.4 else {}
        objects += members(f"{rng.choice('abc')}/j{turn}", rng.choice((1, 2, 2, 2, sizes.get(pool, 2))), **how)
        objects.append(pod(f"b/noise{turn}", 0, at=at - 1, run=5, rank="meek"))
    return objects, teams


def rounds(objects, teams):
    """Yields each preemptor, whether it has started, and whether only on nodes that it could have had anyway."""
    run = Run(objects, teams=teams, pools=True, until=(TURNS + 1) * TURN_S)
    deleted = {o["metadata"]["name"]: int(at[:-1]) for o in objects
               if (at := o["metadata"]["annotations"].get("simulate.muster/delete-at"))}
    running, evicting, attempted = {}, {}, None
    for e in map(json.loads, run.text.splitlines()):
        if e.get("op") not in ("attempt", "bind", "delete"):
            continue
        at, name = float(e["at"][:-1]), e["object"].partition("/")[2]
        if e["op"] == "attempt":
            attempted = e.get("pods", [e["object"]])[0].partition("/")[2].partition("-")[0]
        elif e["op"] == "delete":
            busy = {where for who, where in running.items() if deleted.get(who, at + 1) > at}
            evicting.setdefault(attempted, (busy, []))
            del running[name]
        elif not name.startswith("noise"):
            running[name] = e["node"]
            evicting.get(attempted, (None, []))[1].append(e["node"])
    for name, (busy, taken) in evicting.items():
        yield name, bool(taken), bool(taken) and busy.isdisjoint(taken)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--count", type=int, default=150, help="run the seeds from 1 to this one (150)")
    count, followed, failed = parser.parse_args().count, 0, 0
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for seed in range(1, count + 1):
            for name, started, elsewhere in rounds(*timeline(seed)):
                followed += 1
                if not started or elsewhere:
                    failed += 1
                    print(f"seed {seed}: {name} evicts, and {'starts elsewhere' if started else 'does not start'}")
    print(f"{failed} of {followed} preemptors have evicted for nothing")
    sys.exit(failed > 0 or followed < count // 2)


if __name__ == "__main__":
    main()
