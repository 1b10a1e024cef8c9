"""Replays each load in the model of Kueue and in `muster simulate`."""
import json
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import loads
import model
from loads import GPU, HOUR, NODE_GPUS, Load
from outcomes import Line, figures, totals

FEWEST_GPUS = {"1": 1, "2-4": 2, "5-8": 5, "9-32": 9, "33+": 33}  # in each of muster's classes of size


def simulate(muster: Path, load: Load) -> Line:
    """Returns the same keys as outcomes.figures."""
    rows = "".join(f"{job.submit},{job.duration},{job.gpus},{job.team}\n" for job in load.jobs)
    with tempfile.NamedTemporaryFile("w") as queues:
        print(json.dumps(load.muster_queues()), file=queues, flush=True)
        done = subprocess.run(
            [muster, "simulate", "--trace", "-", "--nodes", f"{load.nodes}:cpu=96,memory=1Ti,{GPU}={NODE_GPUS}",
             "--queues", queues.name, "-o", "json"],
            input="submit,duration,gpus,team\n" + rows, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        sys.exit("bench/kueue: muster simulate failed, or left jobs waiting")
    run = json.loads(done.stdout)["runs"][0]
    waits = run["waits"]
    assert waits["all"]["jobs"] == len(load.jobs)
    groups = [(FEWEST_GPUS[name], group["jobs"], group["meanSeconds"]) for name, group in waits["byGPUs"].items()]
    return totals(groups) | {"longest_wait_h": waits["all"]["longestSeconds"] / HOUR, "evictions": run["evictions"],
                             "lost_gpu_hours": run["lostGPUHours"]}


def weeks(muster: Path, data: Path, first_days: list[int], one_queue: bool) -> Iterator[Line]:
    chosen = list(loads.weeks(data, first_days))
    if not chosen:
        sys.exit(f"bench/kueue: the traces in {data} have no jobs in these weeks")
    for site, day, with_teams in chosen:
        load = with_teams.in_one_queue() if one_queue else with_teams
        labels = {"site": site, "day": day, "nodes": load.nodes,
                  "gpu_hours": sum(job.gpus * job.duration for job in load.jobs) / HOUR}
        yield {"scheduler": "model", **labels, **figures(model.replay(load))}
        yield {"scheduler": "muster", **labels, **simulate(muster, load)}


def stream(muster: Path) -> Iterator[Line]:
    load = loads.stream()
    yield {"scheduler": "model", **figures(model.replay(load))}
    yield {"scheduler": "strict-model", **figures(model.replay(load, strict=True))}
    yield {"scheduler": "muster", **simulate(muster, load)}
