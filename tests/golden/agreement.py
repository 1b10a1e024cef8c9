"""The commands that answer agree with each other, and with what is true of their input.

Each seed makes two inputs:

dumps   Stored objects of several jobs, of which the seed knows how many pods are bound and pending. jobs, forecast,
        explain, status, doctor, top and the web view must have those counts, and the same starts.
faults  One job that would fit an empty cluster, with one planted fault or preemptor. simulate --explain, jobs, explain,
        doctor and status must name that and nothing else, for the manifests and for the dump of their simulation.
"""
import argparse
import json
import os
import random
import re
import subprocess
import sys
import tempfile
import urllib.parse
import urllib.request
from collections import Counter
from pathlib import Path

import planted_answers
import planted_jobs

GANG = "pod-group.scheduling.sigs.k8s.io/"
KUEUE = "kueue.x-k8s.io/"
NATIVE = "scheduling.k8s.io/v1beta1"
GPU, MIG = "nvidia.com/gpu", "nvidia.com/mig-3g.40gb"
PARTS = {GPU: 1, MIG: 0.5}  # of a card
NOW = "2026-06-01T00:00:00Z"


class Dump:
    def __init__(self, seed):
        self.rng = rng = random.Random(seed)
        self.items = []
        self.roots = {}  # name of a root group or standalone pod -> Counter of its pods' states
        self.leaves = {}
        self.queued = set()  # suspended Jobs in a queue of Kueue
        self.drivers = set()
        self.gpus = {}  # "g3" -> the GPUs of each of its pods, apart from a driver
        self.ns = rng.choice(["default", "lab"])
        self.free = {f"n{i}": {GPU: 8, MIG: 8} for i in range(rng.randint(1, 6))}
        ready = {"type": "Ready", "status": "True", "lastHeartbeatTime": NOW}
        for name, amounts in self.free.items():
            self.add("v1", "Node", name, status={"allocatable": {"pods": "99", **amounts}, "conditions": [ready]})
        makers = [self.native, self.tree, self.labels, self.volcano, self.coscheduling, self.kueue,
                  self.pytorch, self.job, self.suspended, self.standalone, self.sweep, self.sweep, self.spark]
        for i in range(rng.randint(3, 7)):
            self.priority = rng.choice([0, 0, 10])
            self.scheduler = rng.choice(["default-scheduler"] * 4 + ["muster", "mustre"])
            self.mood = rng.choice(["bound", "bound", "pending", "pending", "mixed", "mixed", "gated"])
            self.resource = rng.choice([GPU, GPU, GPU, MIG])
            self.deadline = rng.choice([0, 5, 6, 9]) * 3600
            self.gpus[f"g{i}"] = 4 * PARTS[self.resource]
            rng.choice(makers)(f"g{i}")

    def add(self, version, kind, name, meta=None, **fields):
        meta = {"name": name, "uid": f"u-{name}", "resourceVersion": "1",
                "creationTimestamp": "2026-05-31T20:00:00Z", **(meta or {})}
        if kind != "Node":
            meta["namespace"] = self.ns
        self.items.append({"apiVersion": version, "kind": kind, "metadata": meta, **fields})

    def spec(self):
        limit = {"activeDeadlineSeconds": self.deadline} if self.deadline else {}
        return {"containers": [{"name": "c", "image": "i", "resources": {"limits": {self.resource: "4"}}}], **limit,
                "schedulerName": self.scheduler, "restartPolicy": "Never"}

    def pod(self, name, root, leaf=None, meta=None, spec=None):
        state = self.mood
        if state == "mixed":
            state = self.rng.choice(["bound"] * 3 + ["pending"] * 3 + ["gated", "terminating", "Failed"])
        meta, status = dict(meta or {}), {"phase": "Pending"}
        spec = {**self.spec(), "priority": self.priority, **(spec or {})}
        node = next((n for n, free in self.free.items() if free[self.resource]), None)
        if "schedulingGates" in spec:
            state = "gated"
        elif state in ("bound", "terminating", "Failed") and not node:
            state = "pending"
        if state == "gated":
            spec.setdefault("schedulingGates", [{"name": "example.com/hold"}])
        elif state != "pending":
            self.free[node][self.resource] -= 0 if state == "Failed" else 4
            spec["nodeName"] = node
            status["phase"] = "Failed" if state == "Failed" else "Running"
            status["startTime"] = f"2026-05-31T2{self.rng.randint(0, 3)}:00:00Z"
        elif self.scheduler != "mustre" and self.rng.random() < 0.6:
            status["conditions"] = [{"type": "PodScheduled", "status": "False",
                                     "reason": "Unschedulable", "message": "said the cluster"}]
        if state == "terminating":
            meta["deletionTimestamp"] = "2026-05-31T23:00:00Z"
        self.add("v1", "Pod", name, meta, spec=spec, status=status)
        state = "pending" if state == "gated" else state
        self.roots.setdefault(root, Counter())[state] += 1
        if root != name:
            self.leaves.setdefault(leaf or root, Counter())[state] += 1

    def pods(self, name, root, count, **options):
        for i in range(count):
            self.pod(f"{name}-{i}", root, **options)

    def size(self):
        return self.rng.randint(2, 4)

    def native(self, name, parent=None):
        count = self.size()
        spec = {"schedulingPolicy": {"gang": {"minCount": count + self.rng.choice([-1, 0, 0, 0, 1])}},
                "priority": self.priority}
        if parent:
            spec |= {"parentCompositePodGroupName": parent,
                     "workloadRef": {"workloadName": parent, "templateName": name}}
        self.add(NATIVE, "PodGroup", name, spec=spec)
        self.pods(name, parent or name, count, leaf=name, spec={"schedulingGroup": {"podGroupName": name}})

    def tree(self, name):
        self.add("scheduling.k8s.io/v1alpha3", "CompositePodGroup", name, spec={
            "schedulingPolicy": {"gang": {"minGroupCount": self.rng.randint(1, 2)}},
            "priority": self.priority, "workloadRef": {"workloadName": name, "templateName": name}})
        for child in "ab":
            self.native(name + child, name)

    def labels(self, name):
        count = self.size()
        labels = {GANG + "name": name, GANG + "min-available": str(count)}
        self.pods(name, f"labels:{name}", count, meta={"labels": labels})

    def volcano(self, name):
        count, self.scheduler = self.size(), "volcano"
        phase = "Running" if self.mood == "bound" else self.rng.choice(["Pending", "Inqueue"])
        self.add("scheduling.volcano.sh/v1beta1", "PodGroup", name, spec={"minMember": count},
                 status={"phase": phase})
        self.pods(name, f"volcano:{name}", count, meta={"annotations": {"scheduling.k8s.io/group-name": name}})

    def coscheduling(self, name):
        count = self.size()
        self.add("scheduling.x-k8s.io/v1alpha1", "PodGroup", name, spec={"minMember": count})
        self.pods(name, f"coscheduling:{name}", count, meta={"labels": {"scheduling.x-k8s.io/pod-group": name}})

    def kueue(self, name):
        count = self.size()
        meta = {"labels": {KUEUE + "queue-name": "q", KUEUE + "pod-group-name": name},
                "annotations": {KUEUE + "pod-group-total-count": str(count)}}
        gates = {"schedulingGates": [{"name": KUEUE + "admission"}]} if self.mood == "gated" else None
        self.pods(name, f"kueue:{name}", count, meta=meta, spec=gates)

    def owned(self, version, kind, name, count):
        owner = {"apiVersion": version, "kind": kind, "name": name, "uid": f"u-{name}", "controller": True}
        self.pods(name, f"owner:{kind.lower()}-{name}", count, meta={"ownerReferences": [owner]})

    def pytorch(self, name):
        count = self.size()
        self.add("kubeflow.org/v1", "PyTorchJob", name, status={"conditions": []}, spec={
            "pytorchReplicaSpecs": {"Worker": {"replicas": count, "template": {"spec": self.spec()}}}})
        self.owned("kubeflow.org/v1", "PyTorchJob", name, count)

    def job(self, name):
        count = self.size()
        self.add("batch/v1", "Job", name, {"annotations": {"scheduling.muster/gang": "true"}},
                 spec={"parallelism": count, "completions": count, "template": {"spec": self.spec()}},
                 status={"active": count})
        self.owned("batch/v1", "Job", name, count)

    def suspended(self, name):
        self.add("batch/v1", "Job", name, {"labels": {KUEUE + "queue-name": "q"}}, status={"ready": 0},
                 spec={"parallelism": self.size(), "suspend": True, "template": {"spec": self.spec()}})
        self.queued.add(name)

    def standalone(self, name):
        self.pod(name, name)

    def ungrouped(self, name, count, owner):
        """Some of the pods run. The others wait, in an order that is not that of the input."""
        running = self.rng.randint(0, count)
        for i in range(count):
            self.mood = "bound" if i < running else "pending"
            meta = {"ownerReferences": [owner | {"controller": True}],
                    "creationTimestamp": f"2026-05-31T20:00:{self.rng.randrange(60):02}Z"}
            self.pod(f"{name}-{i}", f"{name}-{i}", meta=meta)

    def sweep(self, name):
        count = self.rng.randint(3, 9)
        self.add("batch/v1", "Job", name, status={"active": count},
                 spec={"parallelism": count, "completions": count, "template": {"spec": self.spec()}})
        self.ungrouped(name, count, {"apiVersion": "batch/v1", "kind": "Job", "name": name, "uid": f"u-{name}"})

    def spark(self, name):
        spec = self.spec() | {"nodeName": "n0", "containers": [{"name": "c", "image": "i"}]}
        self.add("v1", "Pod", name, spec=spec, status={"phase": "Running", "startTime": "2026-05-31T20:00:00Z"})
        self.drivers.add(name)
        self.ungrouped(name, self.size(), {"apiVersion": "v1", "kind": "Pod", "name": name, "uid": f"u-{name}"})


def require(holds, *context):
    if not holds:
        raise AssertionError(" ".join(str(item) for item in context))


def run(muster, path, *args, output="json"):
    done = subprocess.run([muster, *args, "-f", path, "-o", output], capture_output=True, text=True, check=False)
    require(done.returncode in (0, 3), args, done.returncode, done.stderr)
    return done.returncode, done.stdout


def groups_of(status):
    return {group["name"]: group for group in status["groups"] + status["compositeGroups"]}


def check_status(dump, status):
    groups = groups_of(status)
    for name, truth in {**dump.roots, **dump.leaves}.items():
        if name in groups:
            counts = groups[name]["bound"], groups[name]["pending"]
            require(counts == (truth["bound"], truth["pending"]), "status", groups[name], truth)
            require(not truth["pending"] or groups[name]["state"] not in ("Running", "Scheduled"), groups[name])
        else:
            require(name not in dump.leaves or not truth["bound"] + truth["pending"], "status lacks", name)
    require(status["pending"] == sum(truth["pending"] for truth in dump.roots.values()), "status total")
    blocked = {job["name"] for job in status.get("blocked", []) if job["layer"] == "queue"}
    require(dump.queued <= blocked, "status lacks the queued", dump.queued)


def check_entry(entry, truth, group):
    counts = entry["facts"]["bound"], entry["facts"]["pending"], entry["scheduled"], entry["queued"]
    require(counts == (truth["bound"], truth["pending"]) * 2, "explain", entry, truth)
    require(bool(truth["pending"]) == ("layer" in entry), "explain's layer", entry)
    require(not truth["pending"] or not entry["state"].startswith("scheduled"), "explain", entry)
    if group and truth["pending"]:
        expected = [group["layer"]] if "layer" in group else ["placement", "scheduler"]
        require(entry["layer"] in expected, "layers differ", entry, group)
    if group and group["state"] in ("Running", "Scheduled"):
        require(entry["state"] == "scheduled", "states differ", entry, group)


def check_doctor(dump, findings, groups):
    members = {f["object"].split("/")[1]: [int(n) for n in re.findall(r"\d+", f["message"])[:2]]
               for f in findings if f["check"] == "members" and f["object"]}
    for name, truth in dump.leaves.items():
        if truth["pending"] + truth["bound"]:
            require(members.get(name) == [truth["pending"], truth["bound"]], "doctor", name, members, truth)
    for name in [name for name, truth in dump.roots.items() if truth["pending"]] + sorted(dump.queued):
        job = owner_of(name)
        require(any(f["level"] in ("blocker", "warning") and job in f["object"] for f in findings),
                "doctor is silent about", name)
    broken = {f["object"].split("/")[1] for f in findings if f["check"] == "broken-gang"}
    degraded = {name for name in dump.leaves if name in groups and groups[name]["state"] == "Degraded"}
    require(broken == degraded, "broken gangs differ", broken, degraded)


def owner_of(name):
    """Returns "g3" for each name that a command gives to that job or to a part of it."""
    return re.search(r"g\d+", name)[0]


def next_start(items):
    return min((item["expectedStart"] for item in items if "expectedStart" in item), default=None)


def check_explained_job(muster, path, row):
    """`explain` gets the name exactly as `jobs` prints it."""
    code, text = run(muster, path, "explain", row["job"])
    entries = [json.loads(line) for line in text.splitlines()]
    require(entries, "explain is silent about", row)
    for entry in entries:
        same = entry["namespace"] == row["namespace"] and owner_of(entry["name"]) == owner_of(row["job"])
        require(same, "explain describes another job", row, entry)
    gangs = [entry for entry in entries if entry["kind"] != "Pod"]  # A gated member has an entry of its own too.
    waiting = sum(entry["facts"]["pending"] for entry in gangs or entries)
    require(waiting == row["waitingPods"] and (code == 3 or not waiting), "explain's waiting pods", row, entries)
    require(next_start(entries) == row.get("expectedStart"), "explain's start", row, entries)
    if len(entries) > 1:  # The text has one entry for equal pods.
        text = run(muster, path, "explain", row["job"], output="text")[1]
        times = re.findall(r"(?m)^  start .*?, at (\S+Z)", text)
        if row.get("expectedStart") == NOW and re.search("it fits|would fit", text):  # That replaces the line.
            times.append(NOW)
        require(min(times, default=None) == row.get("expectedStart"), "explain's start in text", row, text)


def check_jobs(muster, dump, path, status, seen):
    """Returns the rows of `jobs`."""
    rows = json.loads(run(muster, path, "jobs")[1])["items"]
    forecast = json.loads(run(muster, path, "forecast")[1])["items"]
    if status["pending"]:
        require(status["forecast"]["items"] == forecast, "the forecast of status", status["forecast"], forecast)
    for row in rows:
        owner, start = owner_of(row["job"]), row.get("expectedStart")
        check_explained_job(muster, path, row)
        if row["pods"]:
            size = (row["pods"] - (owner in dump.drivers)) * dump.gpus[owner]
            require(row["gpus"] == max(size, row["gpusInUse"]), "the GPUs of jobs", row, dump.gpus)
        seen["starts"] += bool(start)
        seen["partitions that wait"] += dump.gpus[owner] < 4 and bool(row["waitingPods"])
        seen["partly started applications"] += owner in dump.drivers and row["state"] == "Partial"
    for owner, gpus in dump.gpus.items():
        own = [row for row in rows if owner_of(row["job"]) == owner]
        items = [item for item in forecast if owner_of(item["job"]) == owner]
        groups = [group for group in groups_of(status).values() if owner_of(group["name"]) == owner]
        require(sum(item.get("pods", 0) for item in items) <= sum(row["waitingPods"] for row in own), own, items)
        require(next_start(items) == next_start(own), "the start of forecast", own, items)
        require(not groups or next_start(groups) == next_start(own), "the start of status", own, groups)
        require(all(item.get("gpus", 0) == item.get("pods", 0) * gpus for item in items), "forecast's GPUs", items)
    spaces = json.loads(run(muster, path, "top", "namespaces")[1])["namespaces"]
    bound = sum(part * space["resources"][name]["bound"] for space in spaces for name, part in PARTS.items())
    require(bound == sum(row["gpusInUse"] for row in rows), "the GPUs of top", spaces, rows)
    return rows


def check_web_jobs(model, rows, explain):
    def facts(items):
        return {row["job"]: (row["gpus"], row["gpusInUse"]) for row in items}

    require(facts(model["jobList"]["items"]) == facts(rows), "the web view's list", model["jobList"], rows)
    for row in rows:
        panels = [explain(job["subject"]["kind"], job["subject"]["name"]) for job in model["jobs"]
                  if job["job"] == row["job"] and "subject" in job and not job["groups"]]
        require(not panels or next_start(panels) == row.get("expectedStart"), "the web view's start", row, panels)


def check_web(muster, path, dump, answers):
    status, entries, rows = answers
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with subprocess.Popen([muster, "ui", "-f", path], stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL, text=True) as server:
        try:
            base, token = server.stdout.readline().strip().split("?")

            def get(route, **query):
                with opener.open(f"{base}{route}?{urllib.parse.urlencode(query)}&{token}") as response:
                    return json.load(response)

            def explain(kind, name):
                return get("explain", kind=kind, namespace=dump.ns, name=name)["data"]
            model = get("state", version="")["model"]
            shown = model["status"]
            check_web_jobs(model, rows, explain)
            require(groups_of(shown) == groups_of(status), "the web view's groups", shown, status)
            require(shown.get("blocked") == status.get("blocked"), "the web view's jobs", shown, status)
            for name, entry in entries.items():
                if name in groups_of(status):
                    data = explain(entry["kind"], name)
                    for key in ("state", "layer", "facts", "scheduled", "queued", "cause", "forecast", "expectedStart"):
                        require(data.get(key) == entry.get(key), "the web view's", key, data, entry)
        finally:
            server.terminate()


def check(muster, dump, path, seen):
    code, text = run(muster, path, "status")
    status = json.loads(text)
    groups = groups_of(status)
    check_status(dump, status)
    waits = bool(status["pending"] or dump.queued)
    explain_code, text = run(muster, path, "explain")
    require(code == explain_code == (3 if waits else 0), "exit codes", code, explain_code)
    entries = {entry["name"]: entry for entry in map(json.loads, text.splitlines())}
    jobs = {name for name, entry in entries.items() if entry["kind"] != "Pod"}  # a gated pod stands alone
    require(jobs <= set(dump.roots) | dump.queued, "explain lists a part of a job", jobs)
    for name in dump.queued:
        require(entries[name]["layer"] == "queue", entries[name])
    degraded = {owner_of(name) for name, group in groups.items() if group["state"] == "Degraded"}
    for name, truth in dump.roots.items():
        is_listed = bool(truth["pending"]) or (name in groups and owner_of(name) in degraded)
        require((name in entries) == is_listed, "explain lists", name, truth, list(entries))
        if truth["pending"]:
            check_entry(entries[name], truth, groups.get(name))
            seen[entries[name]["layer"]] += 1
            seen["evicting"] += "evicts" in entries[name].get("forecast", {})
    running = [name for name, truth in dump.roots.items() if truth["bound"] and not truth["pending"]]
    for name in running[:2]:
        kind = "pod" if name not in groups else "podgroup" if name in dump.leaves else "cpg"
        entry = json.loads(run(muster, path, "explain", f"{kind}/{name}")[1])
        check_entry(entry, dump.roots[name], groups.get(name))
    check_doctor(dump, json.loads(run(muster, path, "doctor")[1])["findings"], groups)
    check_web(muster, path, dump, (status, entries, check_jobs(muster, dump, path, status, seen)))


def as_list(items):
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def check_dumps(muster, seeds, folder):
    failed, seen, path = 0, Counter(), folder / "dump.json"
    for seed in seeds:
        dump = Dump(seed)
        path.write_text(as_list(dump.items))
        try:
            check(muster, dump, str(path), seen)
        except AssertionError as error:
            failed += 1
            print(f"seed {seed}: {error}")
    print(f"{len(seeds) - failed} of {len(seeds)} dumps agree; pending by layer, and kinds: {dict(seen)}")
    return failed


def check_faults(muster, seeds, folder):
    """Prints the first answer that breaks each rule for each fault, and then in how many seeds that happened."""
    failed, broken = 0, Counter()
    for seed in seeds:
        fault, site, planted = planted_jobs.plant(seed)
        try:
            findings = list(planted_answers.check(muster, folder, site, planted))
        except AssertionError as error:
            findings = [planted_answers.Finding("fails", "muster", str(error))]
        failed += bool(findings)
        for key, found in {(fault, found.command.split()[0], found.rule): found for found in findings}.items():
            if not broken[key]:
                print(f"seed {seed}, {fault} in form {site.form}: {found.command}: {found.rule}\n{found.text}")
            broken[key] += 1
    for key, count in sorted(broken.items()):
        print(f"{count:5}  " + ": ".join(key))
    print(f"{len(seeds) - failed} of {len(seeds)} planted faults are named rightly")
    return failed


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--count", type=int, default=2 * planted_jobs.ROUND)
    parser.add_argument("--first", type=int, default=1, help="the first seed")
    parser.add_argument("--only", choices=["dumps", "faults"])
    parser.add_argument("--print", action="store_true", help="print the input of the first seed and exit")
    args = parser.parse_args()
    if args.print:
        faults = args.only == "faults"
        print(as_list(planted_jobs.plant(args.first)[1].objects() if faults else Dump(args.first).items))
        return 0
    seeds = range(args.first, args.first + args.count)
    with tempfile.TemporaryDirectory() as folder:
        failed = [part(os.environ["MUSTER"], seeds, Path(folder))
                  for name, part in {"dumps": check_dumps, "faults": check_faults}.items() if args.only in (None, name)]
    return 1 if any(failed) else 0


sys.exit(main())
