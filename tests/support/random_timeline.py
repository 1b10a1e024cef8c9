"""Seeded timelines for `muster simulate`, with node losses, team queues and most other features."""

import copy
import json
import random

from builders import GPU, document
from pool_builders import claim, claimant, devices, random_load
from timeline import CLASSES, job, job_set, members, service, times

RACK, DRIVER = "topology.k8s.aws/network-node-layer-3", "gpu.example.com"
START_S, SPAN_S = 1780272000, 3000
# Each feature is in this share of the timelines.
FEATURES = {"queues": 0.85, "time limits": 0.8, "limits": 0.3, "pools": 0.3, "tree": 0.4, "priorities": 0.5,
            "deadlines": 0.5, "racks": 0.5, "workloads": 0.7, "services": 0.4, "devices": 0.3, "moves": 0.3,
            "faults": 0.5}
ARGUMENTS = {"reserveAfter": "30s", "drainAfter": "0s", "smallJobsFirst": "256h", "holdForRestart": "10m",
             "releaseBrokenAfter": "1m"}
QUEUE_FIELDS = {"minRuntime": "2m", "priority": 1, "weight": 3, "reclaimable": False}


class Timeline:
    """A random load of team queues, to which the seed adds node losses and some of the features."""

    def __init__(self, seed, always=(), never=()):
        self.rng = rng = random.Random(seed)
        self.features = {name for name, share in FEATURES.items() if rng.random() < share or name in always}
        self.features -= set(never)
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

        for node, (_, at) in zip(lost, self.losses, strict=False):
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
        device_class, *slices = devices(DRIVER, *(node["metadata"]["name"] for node in self.nodes))
        device_class["spec"] = {"selectors": [{"cel": {"expression": f"device.driver == '{DRIVER}'"}}]}
        self.objects += [device_class, *slices]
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
