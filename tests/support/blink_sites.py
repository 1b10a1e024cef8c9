"""Small random sites with services and batch jobs, and the blinks that can disturb them.

A site is a dictionary, so that it can be shrunk. A blink is a disturbance of seconds that undoes itself.
"""

import json
import random

from builders import GPU, document
from timeline import GANG, HOUR, times

MINUTE, CORES = 60, 64
ZONE = "topology.kubernetes.io/zone"
SERVICES, BATCH = ("deploy", "lws"), ("job", "jobset", "elastic", "sweep")
ARRIVALS = "job", "job", "jobset", "jobset", "elastic", "sweep", "notebook"
CLASSES = ("filler", -10, "Never"), ("high", 100, "PreemptLowerPriority"), ("urgent", 1000, "PreemptLowerPriority")

NODE_BLINKS = "notready", "cordon", "taint", "gpus"
QUEUE_BLINKS = "closed", "limit", "guarantee", "typo"
POD_BLINKS = "scale", "rollout", "again", "suspend"
PLACEBOS = "label", "jitter"  # A node gets a label, or a job runs 20 seconds longer.
# `class` deletes the PriorityClasses for a while. `replace` is no blink: two nodes go, and others come minutes later.
BLINKS = *NODE_BLINKS, *QUEUE_BLINKS, *POD_BLINKS, *PLACEBOS, "class", "replace"
SUBJECTS = {"scale": SERVICES, "rollout": SERVICES, "again": (*SERVICES, *BATCH, "ray"), "suspend": (*BATCH, "ray"),
            "jitter": BATCH}
TAINTS = {"notready": "node.kubernetes.io/not-ready", "cordon": "node.kubernetes.io/unschedulable",
          "taint": "example.com/check"}

# ---- sites ----


def gpus_of(jobs):
    return sum(j["pods"] * j["gpus"] for j in jobs)


def whole_nodes(gpus):
    return (gpus + 7) // 8


def minimum(j):
    if j["kind"] in ("sweep", "deploy"):
        return 1
    return (j["pods"] + 1) // 2 if j["kind"] == "elastic" else j["pods"]


class Drawing:
    """Draws the jobs of a site with `count` GPU nodes."""

    def __init__(self, rng, count, declaring, teams):
        self.rng, self.count, self.declaring, self.teams, self.jobs = rng, count, declaring, teams, []

    def size(self, kind):
        if kind == "notebook":
            return 1
        return self.rng.randint(1 if kind == "job" else 2, max(2, self.count // 3 + 1))

    def add(self, kind, at, pods=None):
        rng, gpus = self.rng, 8
        if kind in ("sweep", "deploy", "notebook"):
            gpus = rng.choice((1, 2) if kind == "notebook" else (2, 4, 8, 8))
        pods = pods or self.size(kind)
        endless = kind in (*SERVICES, "ray") or (kind == "notebook" and rng.random() < 0.2)
        run = 0 if endless else rng.randint(60, 900) * MINUTE
        classes = ("", "high") if kind in SERVICES else ("", "", "", "", "high", "high", "urgent", "filler")
        self.jobs.append({
            "name": f"{kind}{len(self.jobs)}", "kind": kind, "team": rng.choice(self.teams), "at": at, "pods": pods,
            "gpus": gpus, "cores": gpus * rng.choice((2, 7.5)), "run": run,
            "declared": not endless and rng.random() < self.declaring, "grace": rng.choice((30, 30, 120)),
            "near": kind == "ray" and rng.random() < 0.4, "class": rng.choice(classes),
        })

    def fill(self):
        """Services come first, then jobs until the site is full, perhaps one that needs the rest of it, and more."""
        rng, jobs = self.rng, self.jobs
        for kind in rng.sample(("deploy", "deploy", "lws", "ray", "ray"), rng.randint(0, 3)):
            if gpus_of(jobs) + 16 <= self.count * 5:
                self.add(kind, len(jobs) * MINUTE, 2)
        rest = self.count - whole_nodes(gpus_of(jobs))
        while gpus_of(jobs) < self.count * 8 - 6:
            self.add(rng.choice(ARRIVALS), len(jobs) * 7 * MINUTE)
        if rng.random() < 0.5:
            kind, at = rng.choice(("job", "jobset")), jobs[-1]["at"] + rng.randint(10, 120) * MINUTE
            self.add(kind, at, max(2, rest - rng.choice((0, 0, 1))))
        for _ in range(rng.randint(2, 6)):
            kind = rng.choice(ARRIVALS)
            pause = rng.randint(1, 40) if rng.random() < 0.2 else rng.randint(20, 200) * MINUTE
            self.add(kind, jobs[-1]["at"] + pause)
        return jobs


def generate(seed):
    rng = random.Random(seed)
    count = rng.choice((4, 4, 5, 5, 6, 6, 8, 8, 12, 16))
    zones, declaring = rng.choice(("a", "a", "ab")), rng.choice((0, 0.5, 1, 1))
    nodes = [{"name": f"gpu-{i}", "gpus": 8, "zone": zones[i % len(zones)]} for i in range(count)]
    nodes += [{"name": f"cpu-{i}", "gpus": 0, "zone": rng.choice("ab")} for i in range(rng.choice((0, 1, 1, 2)))]
    teams = ["red", "blue", "green"][:rng.choice((2, 3))]
    jobs = Drawing(rng, count, declaring, teams).fill()
    guarantees = {t: gpus_of(j for j in jobs if j["team"] == t and j["kind"] in SERVICES) for t in teams}
    for _ in range(count - whole_nodes(sum(guarantees.values()))):
        guarantees[rng.choice(teams)] += 8
    queues = guarantees if rng.random() < 0.5 else {}
    return {"nodes": nodes, "jobs": jobs, "queues": queues, "tainted": rng.random() < 0.5, "blink": None}


def subjects(site, kind, running):
    """Returns the lists of names that such a blink could concern."""
    if kind in SUBJECTS:
        names = {p.job for p in running}
        return [[j["name"]] for j in site["jobs"] if j["kind"] in SUBJECTS[kind] and j["name"] in names]
    if kind == "replace":
        gangs = [j["name"] for j in site["jobs"] if j["kind"] in ("ray", "lws", "jobset")]
        return [names for job in gangs if (names := sorted({p.node for p in running if p.job == job})[:2])]
    if kind in QUEUE_BLINKS:
        return [[name] for name in site["queues"]]
    return [[n["name"]] for n in site["nodes"] if n["gpus"]]


def disturb(site, calm_pods, kind, rng):
    """Returns the site with one blink at a moment at which nothing happens to the pods of the calm run, or None."""
    busy = {t for p in calm_pods for t in (p.created, p.bound, p.gone)}
    moments = [rng.randint(HOUR // 2, site["jobs"][-1]["at"] + 2 * HOUR) for _ in range(30)]
    at = next((at for at in moments if not any(at - 10 * MINUTE < t < at + 18 * MINUTE for t in busy)), None)
    if not at:
        return None
    running = [p for p in calm_pods if p.bound < at < p.leaving]
    choices = subjects(site, kind, running)
    if not choices:
        return None
    who, lasts = rng.choice(choices), 20
    ran = at - max((p.bound for p in running if p.job == who[0]), default=at)
    if kind in POD_BLINKS:
        lasts = rng.choice((2, 15, 45))
    elif kind == "replace":
        lasts = rng.choice((120, 240))
    return site | {"blink": {"kind": kind, "at": at, "lasts": lasts, "who": who, "ran": int(ran)}}


def smaller(site):
    """Yields the sites that lack one object or feature of this one."""
    for key in "jobs", "nodes":
        for i in reversed(range(len(site[key]))):
            if len(site[key]) > 1:
                yield site | {key: site[key][:i] + site[key][i + 1:]}
    yield from (site | {key: value} for key, value in (("queues", {}), ("tainted", False)) if site[key])
    for i, j in enumerate(site["jobs"]):
        plain = {"pods": max(1, j["pods"] - 1), "class": "", "declared": False, "grace": 30, "near": False,
                 "cores": j["gpus"] * 2}
        for key, value in plain.items():
            if j[key] != value:
                yield site | {"jobs": [*site["jobs"][:i], j | {key: value}, *site["jobs"][i + 1:]]}


# ---- manifests ----


def given(fields):
    return {key: value for key, value in fields.items() if value}


def timed(api, kind, name, when, namespace=None, labels=None, notes=None, **rest):
    meta = {"name": name, "namespace": namespace, "labels": labels, "annotations": times(**when) | (notes or {})}
    return {"apiVersion": api, "kind": kind, "metadata": given(meta), **rest}


def node_object(site, n, trouble=None, **when):
    taints = [GPU] if site["tainted"] and n["gpus"] else []
    taints += [TAINTS[trouble]] if trouble in TAINTS else []
    labels = {"kubernetes.io/hostname": n["name"], ZONE: n["zone"]}
    labels |= {"example.com/note": "x"} if trouble == "label" else {}
    spec = {"taints": [{"key": key, "effect": "NoSchedule"} for key in taints], "unschedulable": trouble == "cordon"}
    status = {"allocatable": {"cpu": CORES, "memory": "1Ti", "pods": 110, GPU: 0 if trouble == "gpus" else n["gpus"]},
              "conditions": [{"type": "Ready", "status": str(trouble != "notready")}]}
    return timed("v1", "Node", n["name"], when, labels=labels, spec=spec, status=status)


def template(site, j, image, labels=None):
    head = {"matchLabels": {"ray.io/node-type": "head", "ray.io/cluster": j["name"]}}
    near = {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": ZONE, "labelSelector": head}]}
    limits = given({"cpu": j["cores"], GPU: j["gpus"]})
    spec = {
        "schedulerName": "muster",
        "restartPolicy": "Never" if j["kind"] in BATCH else "Always",
        "priorityClassName": j["class"],
        "terminationGracePeriodSeconds": j["grace"],
        "activeDeadlineSeconds": j["declared"] and j["run"] + 10 * MINUTE,
        "subdomain": j["kind"] == "elastic" and j["name"],
        "tolerations": j["gpus"] and site["tainted"] and [{"key": GPU, "operator": "Exists"}],
        "affinity": j["gpus"] and j["near"] and {"podAffinity": near},
        "containers": [{"name": "main", "image": image, "resources": {"limits": limits}}],
    }
    return given({"metadata": given({"labels": labels}), "spec": given(spec)})


def body(site, j, image, fewer):
    """Returns the workload's API version, kind and spec."""
    kind, name, pods, plain = j["kind"], j["name"], j["pods"], template(site, j, image)
    size = {"parallelism": pods, "completions": pods, "completionMode": "Indexed"}
    if kind == "notebook":
        return "v1", "Pod", plain["spec"]
    if kind == "deploy":
        return "apps/v1", "Deployment", {
            "replicas": pods - fewer, "strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}},
            "selector": {"matchLabels": {"app": name}}, "template": template(site, j, image, {"app": name})}
    if kind == "lws":
        return "leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet", {
            "replicas": 1 - fewer, "leaderWorkerTemplate": {"size": pods, "workerTemplate": plain}}
    if kind == "ray":
        head = template(site, j | {"gpus": 0, "cores": 8}, image)
        group = {"groupName": "gpu", "replicas": pods, "minReplicas": pods, "maxReplicas": pods, "template": plain}
        return "ray.io/v1", "RayCluster", {"headGroupSpec": {"template": head}, "workerGroupSpecs": [group]}
    if kind == "jobset":
        roles = [{"name": "w", "template": {"spec": size | {"backoffLimit": 0, "template": plain}}}]
        return "jobset.x-k8s.io/v1alpha2", "JobSet", {"failurePolicy": {"maxRestarts": 50}, "replicatedJobs": roles}
    rules = [{"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}]
    spec = size | {"backoffLimitPerIndex": 10, "maxFailedIndexes": 0, "podFailurePolicy": {"rules": rules}}
    if kind != "elastic":
        return "batch/v1", "Job", spec | {"template": plain}
    labels = {GANG + "name": name, GANG + "min-available": str(minimum(j))}
    return "batch/v1", "Job", spec | {"successPolicy": {"rules": [{"succeededIndexes": "0"}]},
                                      "template": template(site, j, image, labels)}


def workload(site, j, image="app:1", suspend=False, fewer=0, **changed):
    when = {"at": j["at"], "run": j["run"]} | changed
    api, kind, spec = body(site, j | {"run": when["run"]}, image, fewer)
    notes = {"scheduling.muster/gang": "true"} if j["kind"] in ("job", "jobset", "ray") else {}
    return timed(api, kind, j["name"], when, j["team"], notes=notes, spec=spec | given({"suspend": suspend}))


def queue_object(site, at=0, edit=None, team=None):
    edits = {"closed": {"closed": True}, "limit": {"limit": {GPU: site["queues"].get(team)}},
             "guarantee": {"guarantee": {GPU: 0}}, "typo": {"guarantee": "x"}}
    o = document([{"name": name, "namespaces": [name], "guarantee": {GPU: gpus}} | (edits[edit] if name == team else {})
                  for name, gpus in site["queues"].items()])
    o["metadata"]["annotations"] = times(at)
    return o


def versions_of(j, blink):
    """Returns how the job is applied over time. It resumes from a checkpoint, so it ends when it would have."""
    if j["name"] not in blink["who"]:
        return [{}]
    at = blink["at"]
    rest = {"at": at + blink["lasts"], "run": j["run"] and max(MINUTE, j["run"] - blink["ran"])}
    return {
        "scale": [{}, {"at": at, "fewer": 1}, rest],
        "rollout": [{}, {"at": at, "image": "app:2"}],
        "again": [{"delete": at}, rest],
        "suspend": [{}, {"at": at, "suspend": True}, rest],
        "jitter": [{"run": j["run"] + 20}],
    }[blink["kind"]]


def manifests(site):
    blink = site["blink"] or {"kind": None, "at": 0, "lasts": 0, "who": []}
    kind, at, back, out = blink["kind"], blink["at"], blink["at"] + blink["lasts"], []
    lives = ({"delete": at}, {"at": back}) if kind == "class" else ({},)
    for name, value, policy in CLASSES:
        if any(j["class"] == name for j in site["jobs"]):
            out += [timed("scheduling.k8s.io/v1", "PriorityClass", name, when, value=value, preemptionPolicy=policy)
                    for when in lives]
    for n in site["nodes"]:
        if n["name"] not in blink["who"] or kind == "class":
            out.append(node_object(site, n))
        elif kind == "replace":
            new = n | {"name": "new-" + n["name"]}
            out += [node_object(site, n, delete=at), node_object(site, new, at=back + (0 if n["gpus"] else MINUTE))]
        else:
            out += [node_object(site, n), node_object(site, n, kind, at=at), node_object(site, n, at=back)]
    if site["queues"]:
        out.append(queue_object(site))
    if site["queues"] and kind in QUEUE_BLINKS:
        out += [queue_object(site, at, kind, blink["who"][0]), queue_object(site, back)]
    out += [workload(site, j, **version) for j in site["jobs"] for version in versions_of(j, blink)]
    return "---\n".join(json.dumps(o) + "\n" for o in out)
