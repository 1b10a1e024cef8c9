"""Replays each load in the model of Kueue and in `muster simulate`."""
import json
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import loads
import model
from loads import GPU, HOUR, NODE_GPUS, Load
from outcomes import Line, figures, totals

FEWEST_GPUS = {"1": 1, "2-4": 2, "5-8": 5, "9-32": 9, "33+": 33}  # in each of muster's classes of size
# The sides that are muster. "before" is another program.
QUEUE_ARGUMENTS: dict[str, Line] = {"muster": {}, "unprotected": {"protectCovered": False}, "before": {}}
SIDES = ["model", "muster", "unprotected"]
TIMEOUT_S = 900


def configuration(side: str) -> Line:
    plugin = {"name": "GangScheduling", "args": {"queues": {"source": "ConfigMap", **QUEUE_ARGUMENTS[side]}}}
    return {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
            "profiles": [{"pluginConfig": [plugin]}]}


def simulate(muster: Path, load: Load, side: str = "muster", timeout: int = TIMEOUT_S) -> Line:
    """Returns the same keys as outcomes.figures."""
    rows = "".join(f"{job.submit},{job.duration},{job.gpus},{job.team}\n" for job in load.jobs)
    with tempfile.NamedTemporaryFile("w") as queues, tempfile.NamedTemporaryFile("w") as config:
        print(json.dumps(load.muster_queues()), file=queues, flush=True)
        print(json.dumps(configuration(side)), file=config, flush=True)
        done = subprocess.run(
            [muster, "simulate", "--trace", "-", "--nodes", f"{load.nodes}:cpu=96,memory=1Ti,{GPU}={NODE_GPUS}",
             "--queues", queues.name, "--config", config.name, "-o", "json",
             "--checkpoint-interval", f"{load.checkpoint_interval}s"],
            input="submit,duration,gpus,team\n" + rows, stdout=subprocess.PIPE, text=True, check=False, timeout=timeout)
    if done.returncode:
        sys.exit(f"bench/kueue: muster simulate failed for the side {side}, or left jobs waiting")
    run = json.loads(done.stdout)["runs"][0]
    waits = run["waits"]
    assert waits["all"]["jobs"] == len(load.jobs)
    groups = [(FEWEST_GPUS[name], group["jobs"], group["meanSeconds"]) for name, group in waits["byGPUs"].items()]
    return totals(groups) | {"longest_wait_h": waits["all"]["longestSeconds"] / HOUR, "evictions": run["evictions"],
                             "lost_gpu_hours": run["lostGPUHours"], "owed_gpu_hours": run["owedGPUHours"]}


class Settings(NamedTuple):
    sides: dict[str, Path | None]  # the program of each, or None for the model
    one_queue: bool
    checkpoint_interval: int
    timeout: int


def replays(chosen: list[tuple[Line, Load]], settings: Settings) -> Iterator[Line]:
    """Each load comes with its labels. A replay that times out fails the run, but only after the others."""
    if not chosen:
        sys.exit("bench/kueue: the traces have no jobs in these weeks")
    unfinished = []
    for origin, with_teams in chosen:
        load = with_teams.in_one_queue() if settings.one_queue else with_teams
        load = load._replace(checkpoint_interval=settings.checkpoint_interval)
        labels = origin | {"nodes": load.nodes, "queues": len(load.guarantees),
                           "checkpoint_minutes": load.checkpoint_interval // 60,
                           "gpu_hours": sum(job.gpus * job.duration for job in load.jobs) / HOUR}
        for side, program in settings.sides.items():
            if not program:
                yield {"scheduler": side, **labels, **figures(load, model.replay(load))}
                continue
            try:
                yield {"scheduler": side, **labels, **simulate(program, load, side, settings.timeout)}
            except subprocess.TimeoutExpired:
                unfinished.append(f"{side} on {json.dumps(origin)}")
    if unfinished:
        sys.exit(f"bench/kueue: not finished in {settings.timeout} s: {'; '.join(unfinished)}; raise --timeout")


def stream(muster: Path) -> Iterator[Line]:
    load = loads.stream()
    yield {"scheduler": "model", **figures(load, model.replay(load))}
    yield {"scheduler": "strict-model", **figures(load, model.replay(load, strict=True))}
    yield {"scheduler": "muster", **simulate(muster, load)}
