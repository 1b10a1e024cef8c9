"""On seeded timelines, no other team evicts a job that `muster jobs` calls safe from other teams.

The team `own` submits all its jobs before the question, and some of them start after it. The other teams then submit
many more. A job is evicted if any of its pods is, such as the submitter of a RayJob.
"""

import argparse
import json
import os
import random
import sys
import tempfile
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from itertools import product

from builders import GPU
from elastic_jobs import nodes
from ray_heads import ray
from timeline import HOUR, Run, members, pod, team
from timeline_dumps import ask, dump

ASKED = HOUR
SAMPLE = 25
MODES = list(product(("Guarantee", "Share"), (False, True)))


def draw_teams(rng):
    teams = [team(name, rng.choice((0, 8, 8, 12, 16, 24))) for name in ("own", "b", "c")]
    extras = {"priority": 1, "weight": 4, "minRuntime": "2h", "maxRuntime": "3h"}
    for each in teams:
        each |= {key: value for key, value in extras.items() if rng.random() < 0.15}
    if rng.random() < 0.2:
        rng.choice(teams).setdefault("guarantee", {})["cpu"] = 32
    if rng.random() < 0.2:
        teams[0]["limit"] = {GPU: 24}
    teams[0]["reclaimable"] = rng.random() > 0.05
    if rng.random() < 0.4:
        for child in teams[:rng.randint(1, 2)]:
            child["parent"] = "d"
        teams.append(team("d", rng.choice((0, 16, 24))))
    return teams


def draw_job(rng, name, node_count, **how):
    how |= {"gpus": rng.choice((0, 1, 2, 4, 4, 8, 8)), "cpu": rng.choice((1, 1, 8, 40))}
    how["rank"] = rng.choice((None, None, "high"))
    if rng.random() < 0.3:
        return members(name, 2, range(rng.randint(2, 3)), **how)
    return [pod(name, on=f"n{rng.randrange(node_count)}" if how["at"] > ASKED else None, **how)]


def draw_ray(rng):
    cluster = ray(least=1)
    if rng.random() < 0.5:
        spec = {"entrypoint": "x", "rayClusterSpec": cluster["spec"]}
        spec["submitterPodTemplate"] = {"spec": pod("p", gpus=0, cpu=30)["spec"]}
        cluster |= {"kind": "RayJob", "spec": spec}
    cluster["metadata"]["namespace"] = "own"
    return cluster


def draw_objects(rng):
    count = rng.randint(3, 6)
    objects = nodes(count)
    if rng.random() < 0.2:
        objects.append(draw_ray(rng))
    if rng.random() < 0.6:  # The first jobs of `own` that find no room wait for these.
        objects += members(f"{rng.choice('bc')}/first", count - rng.randint(1, 2), run=ASKED + 600)
    for i in range(rng.randint(2, 6)):
        objects += draw_job(rng, f"own/j{i}", count, at=10 * i + 10)
    for i in range(16):
        at = 100 + i if i < 2 else ASKED + 900 * i
        objects += draw_job(rng, f"{rng.choice('bc')}/r{i}", count, at=at, run=rng.choice((600, HOUR, 2 * HOUR)))
    return objects


def first_losses(run):
    """Returns when other teams evict own's jobs, until the first of those evictions or one by a teammate.

    The answer is about the pods that ran at the question, and not about a spare member that starts later.
    """
    losses, started_later, first_at = {}, set(), None
    for e in map(json.loads, run.text.splitlines()):
        if "own/" not in e.get("object", "") or float(e["at"][:-1]) <= ASKED:
            continue
        at, name = float(e["at"][:-1]), e["object"].rpartition("/")[2]
        if "own/" in e.get("related", "") or (first_at and at > first_at + 1):
            break
        if e.get("op") == "bind":
            started_later.add(name)
        if e.get("reason") != "Preempted":
            continue
        first_at = first_at or at
        if name not in started_later:
            losses.setdefault(name.partition("-")[0], at)
    return losses


def check(seed):
    rng, seen = random.Random(seed), Counter()
    teams, objects = draw_teams(rng), draw_objects(rng)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for mode, protects in MODES:
            run = Run(objects, teams=teams, until=6 * HOUR, queues={"reclaim": mode, "protectCovered": protects})
            losses = first_losses(run)
            for item in json.loads(ask(dump(run, ASKED), "jobs", "-n", "own", "-o", "json"))["items"]:
                risk, lost_at = item.get("risk", {}), losses.pop(item["name"].rpartition(":")[2], None)
                safe = risk.get("safeFromOtherTeams", False)
                seen.update(safe=int(safe), evicted=int(bool(lost_at)))
                if lost_at and (safe or lost_at < ASKED + risk.get("protectedSeconds", 0) - 1):
                    print(f"seed {seed}, {mode}, protectCovered={protects}: {item['job']} goes at {lost_at}: {risk}")
                    seen["wrong"] += 1
            assert not losses, (seed, losses)
        os.chdir("/")
    return seen


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--from", dest="first", type=int, default=1)
    parser.add_argument("--count", type=int, default=SAMPLE)
    parser.add_argument("--jobs", type=int, default=1)
    args = parser.parse_args()
    with ProcessPoolExecutor(args.jobs) as pool:
        seen = sum(pool.map(check, range(args.first, args.first + args.count)), Counter())
    print(f"{args.count * len(MODES)} timelines: {seen['safe']} jobs were called safe; "
          f"other teams evicted {seen['evicted']} jobs, and {seen['wrong']} of them against the answer")
    if args.count >= SAMPLE and min(seen["safe"], seen["evicted"]) < args.count:
        sys.exit("too few jobs are safe, or too few are evicted")
    sys.exit(bool(seen["wrong"]))


if __name__ == "__main__":
    main()
