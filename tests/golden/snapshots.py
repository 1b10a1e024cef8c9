"""The commands answer on snapshots of random timelines with failures, and asking changes no decision.

Each seed takes a snapshot shortly after one of its node losses. A command fails the seed if it crashes, hangs, has an
unexpected exit code or prints invalid JSON. To repeat seed 17 and keep its files:

    make snapshots ARGS='--seed 17 --keep build/seed-17'
"""

import argparse
import copy
import json
import random
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from builders import GPU, MUSTER, document
from pool_builders import claim, claimant, devices, random_load
from timeline import CLASSES, job, job_set, members, service, times

RACK, DRIVER = "topology.k8s.aws/network-node-layer-3", "gpu.example.com"
START_S, SPAN_S, HANG_S, SAMPLE = 1780272000, 3000, 300, 16
# Each feature is in this share of the timelines.
FEATURES = {"queues": 0.85, "time limits": 0.8, "limits": 0.3, "pools": 0.3, "tree": 0.4, "priorities": 0.5,
            "deadlines": 0.5, "racks": 0.5, "workloads": 0.7, "services": 0.4, "devices": 0.3, "moves": 0.3,
            "faults": 0.5}
ARGUMENTS = {"reserveAfter": "30s", "drainAfter": "0s", "smallJobsFirst": "256h", "holdForRestart": "10m",
             "releaseBrokenAfter": "1m"}
QUEUE_FIELDS = {"minRuntime": "2m", "priority": 1, "weight": 3, "reclaimable": False}
ACTIVE = ("Pending", "Running")
ANSWERED = (0, 3)
# Each command runs as text and as JSON, and may have these exit codes.
COMMANDS = {"explain -A": ANSWERED, "explain -A --preemption": ANSWERED, "doctor -A": ANSWERED, "status -A": ANSWERED,
            "top nodes": (0,), "top groups -A": (0,), "top queues": (0,)}


class Timeline:
    """A random load of team queues, to which the seed adds node losses and some of the features."""

    def __init__(self, seed):
        self.rng = rng = random.Random(seed)
        self.features = {name for name, share in FEATURES.items() if rng.random() < share}
        self.args = self.some(ARGUMENTS)
        amount = f"{GPU}@{{}}".format if "pools" in self.features else lambda _: GPU
        teams, jobs, self.nodes = random_load(rng, lambda _: GPU, amount, selective=0.3, count=rng.randint(16, 32))
        self.objects = CLASSES + self.nodes + jobs
        self.vary_jobs(jobs)
        for i, node in enumerate(self.nodes):
            node["metadata"]["labels"]["kubernetes.io/hostname"] = node["metadata"]["name"]
            node["metadata"]["labels"] |= {RACK: f"r{i // 2}"} if "racks" in self.features else {}
        if "queues" in self.features:
            self.add_queues(teams)
        if "moves" in self.features:
            self.args |= {"consolidateAfter": "1m", "moveMinRuntime": "1m"}
        for feature, add in ("workloads", self.add_workload), ("services", self.add_service):
            for i in range(rng.randint(1, 4) if feature in self.features else 0):
                add(f"{rng.choice('abc')}/{feature[0]}{i}")
        if "devices" in self.features:
            self.add_claims()
        rng.shuffle(self.nodes)
        lost = rng.randint(1, 2)
        self.losses = [self.lose(node) for node in self.nodes[:lost]]
        for node in self.nodes[lost:lost + 2] if "faults" in self.features else []:
            self.add_fault(node)
        if seed % 3:
            self.add_failures(random.Random(-seed), self.nodes[:lost], self.nodes[lost:])

    def add_failures(self, rng, lost, others):
        """Lost nodes first fall silent, so that the snapshots also show the time before their deletion."""

        def annotate(o, **given):
            o["metadata"].setdefault("annotations", {}).update(
                {f"simulate.muster/{key.replace('_', '-')}": str(value) for key, value in given.items()})

        for node, (_, at) in zip(lost, self.losses):
            annotate(node, unreachable_at=f"{at - rng.choice((30, 200, 500, 900))}s")
        for node in others:
            at = rng.randint(1, SPAN_S)
            annotate(node, **rng.choice(({}, {"refuse_pods": rng.randint(1, 3)}, {"fail_at": f"{at}s"},
                                         {"unreachable_at": f"{at}s"})))
        for o in self.objects:
            if o["kind"] not in ("Job", "JobSet", "Deployment", "StatefulSet", "LeaderWorkerSet"):
                continue
            arrival = int(o["metadata"]["annotations"].get("simulate.muster/arrive-at", "0s")[:-1])
            annotate(o, fail_at=f"{arrival + rng.randint(1, 900)}s", exit_code=rng.choice((1, 137)))
            annotate(o, **rng.choice(({}, {"follow_peers_after": "5s"})))
            if o["kind"] == "Job":
                o["spec"] |= rng.choice(({}, {"backoffLimit": 0}, {"podReplacementPolicy": "TerminatingOrFailed"},
                                         {"backoffLimitPerIndex": 0, "completionMode": "Indexed"}))

    def some(self, options):
        return {key: value for key, value in options.items() if self.rng.random() < 0.25}

    def rank(self):
        return self.rng.choice((None, None, "high", "meek")) if "priorities" in self.features else None

    def deadline(self):
        return self.rng.choice((None, 900, 7200)) if "deadlines" in self.features else None

    def vary_jobs(self, objects):
        """The objects of one job are adjacent, and their names are equal up to an x."""
        previous = None
        for o in objects:
            if (name := o["metadata"]["name"].partition("x")[0]) != previous:
                previous, rank, deadline = name, self.rank(), self.deadline()
            o["spec"] |= {"priorityClassName": rank} if rank else {}
            if o["kind"] == "Pod":
                o["spec"] |= {"activeDeadlineSeconds": deadline} if deadline else {}
                continue
            o["spec"] |= {"preemptionPolicy": "Never"} if rank == "meek" else {}
            o["spec"] |= self.some({"disruptionMode": {"all": {}}})
            if "racks" in self.features:
                o["spec"] |= self.some({"schedulingConstraints": {"topology": [{"key": RACK}]}})

    def add_queues(self, teams):
        self.args["queues"] = {"source": "ConfigMap", "reclaim": self.rng.choice(("Guarantee", "Share", "Never"))}
        self.args["queues"] |= {"poolLabel": "model"} if "pools" in self.features else {}
        for team in teams:
            team |= self.some(QUEUE_FIELDS)
            if "limits" not in self.features:
                del team["limit"]
            if "time limits" in self.features:
                team["maxRuntime"] = self.rng.choice(("5m", "20m", "2h", "2h", "Never"))
        if "tree" in self.features:
            for team in teams[:2]:
                team["parent"] = "department"
            teams.append({"name": "department"} | self.some({"limit": {GPU: 32}}))
        self.objects.append(document(teams))

    def add_workload(self, name):
        rng, size = self.rng, self.rng.randint(1, 3)
        how = {"at": rng.randrange(SPAN_S), "run": rng.randint(600, SPAN_S), "gpus": rng.choice((2, 4, 8)),
               "rank": self.rank(), "deadline": self.deadline()}
        kind = rng.choice(("Job", "Job", "JobSet", "labels"))
        if kind == "labels":
            self.objects += members(name, size, **how)
            return
        crash = rng.choice((0, 0, how["at"] + rng.randint(1, 600)))
        notes = {"scheduling.muster/movable": "true"} if "moves" in self.features else None
        o = job(name, size, crash=crash, notes=notes, **how)
        if "racks" in self.features and size > 1:
            o["metadata"]["annotations"] |= self.some({"scheduling.muster/topology-key": RACK})
        self.objects.append(job_set(o) | {"metadata": o["metadata"]} if kind == "JobSet" else o)

    def add_service(self, name):
        rng = self.rng
        kind, at = rng.choice(("Deployment", "StatefulSet", "LeaderWorkerSet")), rng.randrange(SPAN_S // 2)
        how = {"replicas": rng.randint(1, 3), "size": 2, "gpus": rng.choice((1, 4)), "rank": self.rank()}
        self.objects.append(service(kind, name, at=at, **how))
        if rng.random() < 0.5:
            self.objects.append(service(kind, name, at=rng.randint(at + 1, SPAN_S), image="new", **how))

    def add_claims(self):
        rng = self.rng
        self.objects += devices(DRIVER, *(node["metadata"]["name"] for node in self.nodes))
        for i in range(2 * len(self.nodes)):
            name = f"{rng.choice('abc')}/d{i}"
            pod = claimant(name, at=rng.randrange(SPAN_S), run=rng.randint(600, SPAN_S))
            pod["spec"] |= {"priorityClassName": rank} if (rank := self.rank()) else {}
            self.objects += [claim(name, DRIVER, rng.randint(2, 4)), pod]

    def update(self, node, at):
        later = copy.deepcopy(node)
        later["metadata"]["annotations"] = times(at)
        self.objects.append(later)
        return later

    def lose(self, node):
        at = self.rng.randint(SPAN_S // 3, SPAN_S)
        node["metadata"]["annotations"] = times(delete=at)
        if self.rng.random() < 0.5:
            self.update(node, at + self.rng.choice((20, 300)))
        return node["metadata"]["name"], at

    def add_fault(self, node):
        at = self.rng.randint(1, SPAN_S)
        later, fault = self.update(node, at), self.rng.choice(("cordon", "unready", "dead GPU", "maintenance"))
        if fault == "cordon":
            later["spec"] = {"unschedulable": True}
        elif fault == "unready":
            later["spec"] = {"taints": [{"key": "node.kubernetes.io/unreachable", "effect": "NoSchedule"}]}
            later["status"]["conditions"] = [{"type": "Ready", "status": "Unknown"}]
        elif fault == "dead GPU":
            later["status"]["allocatable"][GPU] = 7
        else:
            later["metadata"]["labels"]["scheduling.muster/maintenance-time"] = str(START_S + at + 1800)

    def write(self, folder):
        profile = {"pluginConfig": [{"name": "GangScheduling", "args": self.args}]}
        config = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration"}
        (folder / "config.json").write_text(json.dumps(config | {"profiles": [profile]}))
        (folder / "timeline.json").write_text("\n".join(map(json.dumps, self.objects)))


class Failure(Exception):
    pass


def run(folder, command, codes=ANSWERED):
    """Returns the output. Of `explain -o json` it is a list, and of other JSON the value."""
    words = [*command.split(), "--config", "config.json"]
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


def start(pod):
    """Does the work of the kubelet, which the simulation lacks."""
    (bound,) = (c for c in pod["status"]["conditions"] if c["type"] == "PodScheduled")
    pod["status"] |= {"phase": "Running", "startTime": bound["lastTransitionTime"]}


def take_snapshot(timeline, folder):
    name, at = timeline.rng.choice(timeline.losses)
    if timeline.rng.random() < 0.5:
        items = simulate(folder, at + timeline.rng.choice((1, 5, 15, 45, 150)))
    else:
        # The simulation removes a workload's pods with their node. In a cluster, they stay until they are collected.
        items = [o for o in simulate(folder, at - 1) if (o["kind"], o["metadata"]["name"]) != ("Node", name)]
    for pod in bound_pods(items):
        if timeline.rng.random() < 0.95:
            start(pod)
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    (folder / "snapshot.json").write_text(text.replace("simulate.muster/", "past/"))
    return items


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

    seeds = range(1, args.count + 1) if args.seed is None else [args.seed]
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
