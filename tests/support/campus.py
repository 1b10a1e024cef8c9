#!/usr/bin/env python3
"""Print an untidy GPU site: a dump of its objects, one per line, or its manifests, history or queues.

The site has three GPU models and CPU nodes, six DaemonSets, services that spread over nodes and zones, notebooks with
volumes, single Jobs, gangs, JobSets and sweeps. In a dump, nearly all GPUs are in use, and no waiting job fits or may
evict. All counts grow with the nodes, unless they are given. A seed gives the same site with and without --dra.
"""

import argparse
import itertools
import json
import random

from campus_pods import (CLASS, GPU, HOST, HOUR, MODEL, RACK, ZONE, container, date, devices, field_set, pinned,
                         pod_spec, pod_status, template)

# GPUs, cores and GiB of a node
MODELS = {"NVIDIA-H100-80GB-HBM3": (8, 190, 1960), "NVIDIA-A100-SXM4-80GB": (8, 126, 980),
          "NVIDIA-L40S": (4, 62, 490), "": (0, 62, 240)}
SHARES = {"single": 52, "gang": 9, "jobset": 4, "sweep": 7, "notebook": 14, "cpu": 9, "service": 5}
USUAL_HOURS = {"single": 2, "gang": 6, "jobset": 6, "sweep": 0.4, "notebook": 5, "cpu": 0.5, "service": 2}
PART_OF = {"gang": "gangs", "jobset": "gangs", "sweep": "sweeps", "notebook": "notebooks", "service": "services"}
OLD = 900 * HOUR


class Node:
    def __init__(self, site, number):
        self.model = list(MODELS)[sum(number >= site.args.nodes * edge for edge in (0.48, 0.72, 0.88))]
        self.gpus, self.cpu, self.memory = MODELS[self.model]
        self.name, self.rack, self.zone = f"node-{number:05}", number // 12, f"zone-{'abc'[number // 12 % 3]}"
        self.cards, self.cordoned = list(range(self.gpus)), site.dice.random() < site.args.cordoned

    def has_room(self, job):
        return (len(self.cards) >= job.gpus and self.cpu >= job.cpu and self.memory >= job.memory
                and job.model in ("", self.model) and bool(self.gpus) == bool(job.gpus))

    def fits(self, job):
        return self.has_room(job) and not self.cordoned

    def take(self, job):
        taken, self.cards = self.cards[:job.gpus], self.cards[job.gpus:]
        self.cpu, self.memory = self.cpu - job.cpu, self.memory - job.memory
        return self, taken


class Job:
    def __init__(self, site, *kinds):
        dice, args = site.dice, site.args
        kinds = [k for k in kinds or SHARES if PART_OF.get(k) not in site.without] or ["single"]
        self.kind = kind = dice.choices(kinds, [SHARES[k] for k in kinds])[0]
        user = dice.choices(range(len(site.sums)), cum_weights=site.sums)[0]
        self.user, self.space, self.team = f"user-{user}", site.spaces[user % len(site.spaces)], site.team_of(user)
        self.name = f"{kind}-{dice.getrandbits(32):08x}"
        self.wide, self.lasts = kind in ("gang", "jobset"), kind in ("service", "notebook")
        self.zone = None  # of its own volume
        gangs = [2, 2, 2, 3, 4, 4, max(2, args.gang // 2), args.gang]
        sizes = {"gang": gangs, "jobset": gangs, "sweep": [4, 8, 8, 16], "service": [2, 3, 4]}
        self.tasks = self.pods = dice.choice(sizes[kind]) if kind in sizes else 1
        if kind == "sweep":
            self.tasks = max(self.pods + 1, int(args.tasks * dice.choice([0.2, 0.5, 1, 2.3])))
        self.gpus = 8 if self.wide else int(kind != "cpu")
        if kind == "single":
            self.gpus = dice.choice([1, 1, 1, 1, 2, 2, 4, 8])
        self.cpu = max(1, self.gpus) * dice.choice([4, 6, 8, 10, 12])
        self.memory = max(1, self.gpus) * dice.choice([16, 24, 32, 48, 64, 100])
        self.model = dice.choices(["", *list(MODELS)[:3]], [5, 3, 2, self.gpus <= 4])[0] if self.gpus else ""
        self.seconds = 60 + int(dice.lognormvariate(0, 1.1) * HOUR * USUAL_HOURS[kind])
        declares = dice.random() < 0.4 and not self.lasts
        self.limit = (self.seconds * dice.choice([2, 3, 5]) // HOUR + 1) * HOUR if declares else 0
        self.priority = 1000 if kind == "service" else dice.choices([0, 100, -10], [88, 4, 8])[0]
        self.rack, self.volume = self.wide and self.pods <= 4 and dice.random() < 0.3, dice.random()


def place(job, candidates):
    """Take room for all of the job's pods, or for none."""
    whole = job.kind != "sweep"
    hosts = [n for n in candidates if n.fits(job)]
    hosts = [n for n in hosts if n.rack == hosts[0].rack] if job.rack else hosts
    room = len(hosts) if whole else sum(min(len(n.cards), n.cpu // job.cpu, n.memory // job.memory) for n in hosts)
    places = []
    for node in hosts if room >= job.pods else ():
        while len(places) < job.pods and node.fits(job):
            places.append(node.take(job))
            if whole:
                break
    return places


class Campus:
    """Takes the words of the command line, and gives each line of the output to `write`."""

    def __init__(self, words, write):
        self.args = args = parser().parse_args(words)
        self.write, self.dice, self.without = write, random.Random(args.seed), set(args.without.split(","))
        self.stored, self.bulk = args.form == "dump", "bulk" not in self.without
        self.serial, self.layouts, self.running, self.waiting = 0, {}, [], []
        self.teams = [f"lab-{i}" for i in range(args.teams or round(0.8 * args.nodes ** 0.5))]
        self.spaces = [f"project-{i}" for i in range(max(len(self.teams), args.namespaces or 0))]
        users = max(len(self.spaces), args.users or 6 * len(self.teams))
        self.weights = [1 / (3 + i) ** 0.7 for i in range(users)]
        self.sums = list(itertools.accumulate(self.weights))
        self.nodes = [Node(self, i) for i in range(args.nodes)]
        if args.form in ("csv", "sacct"):
            self.history()
        elif args.form == "queues":
            write(json.dumps(self.queues()))
        else:
            self.objects()

    def team_of(self, user):
        return self.teams[user % len(self.spaces) % len(self.teams)]

    def running_job(self):
        """Return the namespace and the name of a running Job of a dump. The first namespaces are the busiest."""
        return min((job.space, job.name) for job in self.running if job.kind == "single")

    def new_uid(self):
        self.serial += 1
        return f"{self.serial * 2654435761 % 16**8:08x}-0000-4000-8000-{self.serial:012x}"

    def emit(self, version, kind, name, space=None, ago=OLD, meta=None, uid=None, **body):
        """Write the object, and return an owner reference to it. Objects of one kind share their managedFields."""
        self.serial += 1
        uid = uid or self.new_uid()
        meta = {"name": name, **({"namespace": space} if space else {}), **(meta or {})}
        if self.stored:
            meta |= {"uid": uid, "resourceVersion": str(self.serial), "creationTimestamp": date(ago)}
        elif kind != "Node":
            body.pop("status", None)
        text = json.dumps({"kind": kind, "apiVersion": version, "metadata": meta, **body}, separators=(",", ":"))
        if self.stored and self.bulk and "spec" in body:
            if kind not in self.layouts:
                managers = [{"manager": part, "operation": "Update", "apiVersion": version, "time": date(HOUR),
                             "fieldsType": "FieldsV1", "fieldsV1": field_set({part: body[part]})} for part in body]
                self.layouts[kind] = json.dumps(managers, separators=(",", ":"))
            text = text.replace('"metadata":{', f'"metadata":{{"managedFields":{self.layouts[kind]},', 1)
        self.write(text)
        return [{"apiVersion": version, "kind": kind, "name": name, "uid": uid, "controller": True,
                 "blockOwnerDeletion": True}]

    def volume(self, space, name, zone=None):
        modes, kind = (["ReadWriteOnce"], "block") if zone else (["ReadWriteMany"], "shared")
        size = {"storage": "200Gi"}
        terms = [{"matchExpressions": [{"key": ZONE, "operator": "In", "values": [zone]}]}]
        claim, = self.emit("v1", "PersistentVolumeClaim", name, space, status={"phase": "Bound"},
                           meta={"annotations": {"pv.kubernetes.io/bind-completed": "yes"}},
                           spec={"accessModes": modes, "resources": {"requests": size}, "storageClassName": kind,
                                 "volumeName": f"{space}-{name}"})
        spec = {"accessModes": modes, "capacity": size, "storageClassName": kind,
                "csi": {"driver": f"{kind}.example.com", "volumeHandle": claim["uid"]},
                "claimRef": {"namespace": space, "name": name, **({"uid": claim["uid"]} if self.stored else {})}}
        spec |= {"nodeAffinity": {"required": {"nodeSelectorTerms": terms}}} if zone else {}
        self.emit("v1", "PersistentVolume", f"{space}-{name}", status={"phase": "Bound"}, spec=spec)

    def pod(self, job, name, owner, model, ago, where, ended, labels):
        uid, spec = self.new_uid(), {**model["spec"], "priority": job.priority}
        meta = {"labels": model["metadata"]["labels"] | labels, "ownerReferences": owner,
                "annotations": {k: v for k, v in labels.items() if "index" in k or "jobset" in k}}
        refusal = f"0/{self.args.nodes} nodes are available: {self.args.nodes} Insufficient {GPU}."
        said = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": refusal,
                "lastTransitionTime": date(ago)}
        status = pod_status(spec, self.serial, ago, ended) if where else {"phase": "Pending", "conditions": [said]}
        if "resourceClaims" in spec:
            status["resourceClaimStatuses"] = [{"name": "gpu", "resourceClaimName": f"{name}-gpu"}]
        spec |= {"nodeName": where[0].name} if where else {}
        own = self.emit("v1", "Pod", name, job.space, ago, meta, uid, spec=spec, status=status)
        if "resourceClaims" in spec and not ended:
            self.claim(job, own, ago, where)
        if not where:
            self.emit("v1", "Event", f"{name}.1", job.space, 60, type="Warning", reason="FailedScheduling",
                      message=refusal, lastTimestamp=date(60),
                      involvedObject={"kind": "Pod", "namespace": job.space, "name": name, "uid": uid},
                      source={"component": "muster"})

    def claim(self, job, owner, ago, where):
        name, status = owner[0]["name"], {}
        if where:
            node, cards = where
            results = [{"request": "gpu", "driver": CLASS, "pool": node.name, "device": f"gpu-{i}"} for i in cards]
            status = {"allocation": {"devices": {"results": results}, "nodeSelector": pinned(node)},
                      "reservedFor": [{"resource": "pods", "name": name, "uid": owner[0]["uid"]}]}
        meta = {"ownerReferences": owner, "annotations": {"resource.kubernetes.io/pod-claim-name": "gpu"}}
        self.emit("resource.k8s.io/v1", "ResourceClaim", f"{name}-gpu", job.space, ago, meta, spec=devices(job.gpus),
                  status=status)

    def lasting(self, job, model, ago, meta, places):
        """Write a service or a notebook, and return the owner of its pods."""
        name, space, own = job.name, job.space, {"matchLabels": {"app": job.name}}
        counts = {"replicas": job.pods, "readyReplicas": len(places)}
        if job.kind == "notebook":
            if "volumes" not in self.without:
                job.zone = (places[0][0] if places else self.dice.choice(self.nodes)).zone
                self.volume(space, f"home-{name}", job.zone)
                home = {"name": "home", "persistentVolumeClaim": {"claimName": f"home-{name}"}}
                model["spec"]["volumes"].append(home)
            spec = {"replicas": 1, "serviceName": name, "selector": own, "template": model}
            return self.emit("apps/v1", "StatefulSet", name, space, ago, meta, spec=spec, status=counts)
        spec = {"replicas": job.pods, "selector": own, "template": model}
        owner = self.emit("apps/v1", "Deployment", name, space, ago, meta, spec=spec, status=counts)
        self.emit("v1", "Service", name, space, ago, spec={"selector": own["matchLabels"], "ports": [{"port": 80}]})
        self.emit("policy/v1", "PodDisruptionBudget", name, space, ago, spec={"selector": own, "maxUnavailable": 1})
        if not self.stored:
            return owner
        return self.emit("apps/v1", "ReplicaSet", f"{name}-6d4b", space, ago, {"ownerReferences": owner}, spec=spec,
                         status=counts)

    def batch(self, job, model, ago, meta, places, ended):
        """Write a Job or a JobSet. Return the owner of its pods, their labels and their first index."""
        name, labels = job.name, {}
        spec = {"parallelism": job.pods, "completions": job.tasks, "completionMode": "Indexed", "backoffLimit": 1000,
                "template": model}
        if job.kind == "jobset":
            whole = {"failurePolicy": {"maxRestarts": 100},
                     "replicatedJobs": [{"name": "workers", "replicas": 1, "template": {"spec": spec}}]}
            parent = self.emit("jobset.x-k8s.io/v1alpha2", "JobSet", name, job.space, ago, meta,
                               status={"restarts": 0}, spec=whole)
            if not self.stored:
                return parent, labels, 0
            marks = {"jobset-name": name, "replicatedjob-name": "workers", "job-index": "0", "restart-attempt": "0"}
            labels = {f"jobset.sigs.k8s.io/{key}": value for key, value in marks.items()}
            name, meta = f"{name}-workers-0", {"ownerReferences": parent, "labels": labels, "annotations": labels}
        first = self.dice.randrange(job.tasks - job.pods) if job.kind == "sweep" and places else 0
        status = {"active": job.pods, "ready": len(places)}
        if ended:
            done = [{"type": t, "status": "True", "lastTransitionTime": date(ended)}
                    for t in ("SuccessCriteriaMet", "Complete")]
            status = {"succeeded": job.pods, "completionTime": date(ended), "conditions": done}
        status |= {"succeeded": first, "completedIndexes": f"0-{first - 1}" if first > 1 else "0"} if first else {}
        owner = self.emit("batch/v1", "Job", name, job.space, ago, meta, spec=spec,
                          status={"startTime": date(ago), **status})
        labels |= {"batch.kubernetes.io/job-name": name, "batch.kubernetes.io/controller-uid": owner[0]["uid"]}
        return owner, labels, first

    def workload(self, job, ago, places=(), ended=None):
        """Write a workload. In a dump its pods follow; in manifests, `ago` is the time of its arrival."""
        model, notes = template(job, self.args.dra, self.bulk, "volumes" not in self.without), {}
        if not self.stored:
            end = {"delete-at": ago + job.seconds} if job.lasts else {"run-for": job.seconds}
            notes = {f"simulate.muster/{key}": f"{value}s" for key, value in ({"arrive-at": ago} | end).items()}
        notes |= {"scheduling.muster/topology-key": RACK} if job.rack else {}
        notes |= {"scheduling.muster/gang": "true"} if job.wide else {}
        if job.lasts:
            owner, labels, first = self.lasting(job, model, ago, {"annotations": notes}, places), {}, 0
        else:
            owner, labels, first = self.batch(job, model, ago, {"annotations": notes}, places, ended)
        for i in range(job.pods * self.stored):
            index = {"batch.kubernetes.io/job-completion-index": str(first + i)} if labels else {}
            age = int(ago * self.dice.uniform(0.3, 1)) if job.kind == "sweep" else ago
            self.pod(job, f"{owner[0]['name']}-{first + i}", owner, model, age, places[i] if places else None, ended,
                     labels | index)

    def arrivals(self):
        """Jobs with their times of arrival, more of them by day."""
        sample = [Job(self) for _ in range(3000)]
        mean = sum(j.gpus * j.tasks * j.seconds for j in sample) / len(sample)
        gap, clock = mean / self.args.load / sum(n.gpus for n in self.nodes), 0.0
        while clock < self.args.days * 24 * HOUR:
            yield int(clock), Job(self)
            clock += self.dice.expovariate((1.4 if 8 <= clock / HOUR % 24 < 20 else 0.6) / gap)

    def history(self):
        sacct = self.args.form == "sacct"
        self.write("JobID|JobName|User|Account|Submit|Start|End|State|NNodes|AllocTRES|Timelimit" if sacct else
                   "job,submit,duration,pods,gpus,cpu,memory,team,user,gpu_model,time_limit,priority")
        for number, (clock, job) in enumerate(self.arrivals()):
            model, ago = job.model.split("-")[1].lower() if job.model else "", int(self.args.days * 24 * HOUR) - clock
            is_array = job.kind == "sweep"
            for task in range(job.tasks if is_array else 1):
                pods, wait = 1 if is_array else job.pods, int(self.dice.expovariate(1 / 900))
                seconds = int(job.seconds * self.dice.uniform(0.8, 1.2))
                if not sacct:
                    self.write(",".join(map(str, [job.name, date(ago), seconds, pods, job.gpus, job.cpu,
                                                  f"{job.memory}Gi", job.team, job.user, model, job.limit or "",
                                                  job.priority])))
                    continue
                tres = f"cpu={job.cpu * pods},mem={job.memory * pods}G,node={pods}"
                tres += f",gres/gpu={job.gpus * pods}" * bool(job.gpus)
                limit = f"{job.limit // 86400}-{job.limit // HOUR % 24:02}:00:00" if job.limit else "UNLIMITED"
                times = [date(t)[:-1] for t in (ago, ago - wait, ago - wait - seconds)]
                self.write("|".join([f"{1000 + number}" + f"_{task}" * is_array, job.name, job.user, job.team, *times,
                                     "COMPLETED", str(pods), tres, limit]))

    def queues(self, used=None):
        """Guarantees cover 80 % of the GPUs, by each team's usual demand."""
        shares = dict.fromkeys(self.teams, 0.0)
        for user, weight in enumerate(self.weights):
            shares[self.team_of(user)] += weight / self.sums[-1]
        total = 0.8 * sum(n.gpus for n in self.nodes)
        return [{"name": team, "namespaces": self.spaces[i::len(self.teams)],
                 "guarantee": {GPU: min(int(total * shares[team]), used[team] if used else 10**9)}}
                for i, team in enumerate(self.teams)]

    def node(self, node):
        amounts = {"cpu": str(node.cpu + 2), "memory": f"{node.memory + 2}Gi", "pods": "110",
                   "ephemeral-storage": "3000Gi", **({GPU: str(node.gpus)} if node.gpus and not self.args.dra else {})}
        labels = {HOST: node.name, ZONE: node.zone, RACK: f"rack-{node.rack}", "kubernetes.io/os": "linux",
                  **({MODEL: node.model} if node.gpus else {}),
                  **{f"feature.node.kubernetes.io/cpu-flag-{i}": "true" for i in range(60 * self.bulk)}}
        images = [{"names": [f"example.com/user-{i}/train@sha256:{i:064}", f"example.com/user-{i}/train:2.4"],
                   "sizeBytes": 9 * 10**9} for i in self.dice.sample(range(max(60, len(self.sums))), 25 * self.bulk)]
        keys = [GPU] * bool(node.gpus) + ["node.kubernetes.io/unschedulable"] * node.cordoned
        ready = {"type": "Ready", "status": "True"}
        ready |= {"lastHeartbeatTime": date(0), "lastTransitionTime": date(OLD)} if self.stored else {}
        self.emit("v1", "Node", node.name, meta={"labels": labels},
                  spec={"taints": [{"key": k, "effect": "NoSchedule"} for k in keys], "unschedulable": node.cordoned},
                  status={"allocatable": amounts, "capacity": amounts, "conditions": [ready], "images": images})
        drivers = [{"name": "block.example.com", "nodeID": node.name, "allocatable": {"count": 25}},
                   {"name": "shared.example.com", "nodeID": node.name}]
        self.emit("storage.k8s.io/v1", "CSINode", node.name, spec={"drivers": drivers})
        if not self.args.dra or not node.gpus:
            return
        cards = [{"name": f"gpu-{i}", "capacity": {"memory": {"value": "80Gi"}}, "attributes": {
            "type": {"string": "gpu"}, "productName": {"string": node.model},
            "uuid": {"string": f"GPU-{self.new_uid()}"}, "driverVersion": {"version": "580.65.6"},
            "resource.kubernetes.io/pcieRoot": {"string": f"pci0000:{i // 2}0"}}} for i in range(node.gpus)]
        pool = {"name": node.name, "generation": 1, "resourceSliceCount": 1}
        self.emit("resource.k8s.io/v1", "ResourceSlice", node.name,
                  spec={"driver": CLASS, "nodeName": node.name, "pool": pool, "devices": cards})

    def daemon(self, name):
        labels = {"app": name}
        spec = pod_spec([container("agent", name, {"cpu": "100m", "memory": "128Mi"}, 12 * self.bulk)],
                        priorityClassName="system-node-critical",
                        schedulerName="default-scheduler" if self.stored else "muster",
                        tolerations=[{"operator": "Exists"}])
        model = {"metadata": {"labels": labels}, "spec": spec}
        owner = self.emit("apps/v1", "DaemonSet", name, "kube-system",
                          spec={"selector": {"matchLabels": labels}, "template": model},
                          status={"numberReady": self.args.nodes})
        for node in self.nodes * self.stored:
            affinity = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": pinned(node)}}
            self.emit("v1", "Pod", f"{name}-{node.name}", "kube-system",
                      meta={"labels": labels, "ownerReferences": owner}, status=pod_status(spec, self.serial, OLD),
                      spec={**spec, "priority": 2000001000, "nodeName": node.name, "affinity": affinity})

    def fixtures(self):
        for level in -10, 100, 1000:
            self.emit("scheduling.k8s.io/v1", "PriorityClass", f"level{level}", value=level)
        for kind in "block", "shared":
            self.emit("storage.k8s.io/v1", "StorageClass", kind, provisioner=f"{kind}.example.com",
                      volumeBindingMode="WaitForFirstConsumer")
        if self.args.dra:
            is_gpu = f"device.driver == '{CLASS}' && device.attributes['{CLASS}'].type == 'gpu'"
            self.emit("resource.k8s.io/v1", "DeviceClass", CLASS, spec={"selectors": [{"cel": {"expression": is_gpu}}]})
        for space in self.spaces:
            self.emit("v1", "Namespace", space)
            if "volumes" not in self.without:
                self.volume(space, "datasets")
            for count in (1, 2, 4, 8) * self.args.dra:
                self.emit("resource.k8s.io/v1", "ResourceClaimTemplate", f"gpus-{count}", space,
                          spec={"spec": devices(count)})
        for node in self.nodes:
            self.node(node)
        for number in range(0 if "daemons" in self.without else 6):
            self.daemon(f"agent-{number}")

    def dump(self):
        """Write the running, finished and waiting jobs. Return the GPUs that each team got before any job waited."""
        args, dice, used = self.args, self.dice, dict.fromkeys(self.teams, 0)
        block = max(24, 3 * args.gang)
        for first in range(0, args.nodes, block):
            misses = 0
            while misses < 25:
                job = Job(self)
                job.priority = max(job.priority, 0)
                places = place(job, self.nodes[first:first + block])
                misses = 0 if places else misses + 1
                if places:
                    used[job.team] += job.gpus * job.pods
                    self.running.append(job)
                    self.workload(job, 30 + int(job.seconds * dice.random()), places)
        for _ in range(3 * args.nodes if args.finished is None else args.finished):
            job, ended = Job(self, "single", "cpu"), 60 + dice.randrange(24 * HOUR)
            self.workload(job, ended + job.seconds, [(dice.choice(self.nodes), [])], ended)
        while len(self.waiting) < (int(0.6 * args.nodes) if args.waiting is None else args.waiting):
            job = Job(self, "single", "gang", "jobset", "sweep", "notebook")
            places = place(job, [n for n in self.nodes if n.cards])
            job.priority = (max if places else min)(job.priority, 0)
            self.waiting += [] if places else [job]
            self.workload(job, 30 + int(job.seconds * dice.random() if places else dice.expovariate(1 / HOUR)), places)
        return used

    def objects(self):
        self.fixtures()
        used = self.dump() if self.stored else None
        for arrival, job in () if self.stored else self.arrivals():
            self.workload(job, arrival)
        if self.args.teams != 0:
            self.emit("v1", "ConfigMap", "muster-queues", "kube-system",
                      data={"queues.yaml": json.dumps(self.queues(used))})


def parser():
    p = argparse.ArgumentParser(description=__doc__)
    p.add_argument("nodes", type=int)
    p.add_argument("--form", choices=["dump", "manifests", "csv", "sacct", "queues"], default="dump",
                   help="manifests are nodes and unstarted workloads with a timeline; csv and sacct are histories")
    p.add_argument("--waiting", type=int, help="waiting jobs (default: 0.6 for each node)")
    p.add_argument("--teams", type=int, help="team queues, or 0 for none (default: the root of the nodes, times 0.8)")
    p.add_argument("--users", type=int, help="default: six for each team")
    p.add_argument("--namespaces", type=int, help="default: one for each team")
    p.add_argument("--finished", type=int, help="finished Jobs (default: three for each node)")
    p.add_argument("--gang", type=int, default=8, help="pods of the largest gang")
    p.add_argument("--tasks", type=int, default=100, help="mean completions of a sweep")
    p.add_argument("--days", type=float, default=30, help="length of a history, or of the manifests' timeline")
    p.add_argument("--load", type=float, default=0.85, help="GPU hours that a history asks for, over the nodes' hours")
    p.add_argument("--cordoned", type=float, default=0.015, help="the chance that a node is cordoned")
    p.add_argument("--dra", action="store_true")
    p.add_argument("--without", default="",
                   help="any of sweeps,gangs,services,notebooks,volumes,daemons,bulk, joined by commas")
    p.add_argument("--seed", type=int, default=1)
    return p


if __name__ == "__main__":
    Campus(None, print)
