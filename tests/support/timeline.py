"""Small timelines on GPU nodes, for tests that ask when jobs start and which are evicted."""

import json
import os
import tempfile
import unittest
from collections import defaultdict
from pathlib import Path

from builders import GPU, document, make, muster

HOUR = 3600
GANG = "pod-group.scheduling.sigs.k8s.io/"
CLASSES = [
    make("PriorityClass", "high", "scheduling.k8s.io/v1", value=10),
    make("PriorityClass", "meek", "scheduling.k8s.io/v1", value=10, preemptionPolicy="Never"),
]


def times(at=0, run=0, delete=0):
    given = {"arrive-at": at, "run-for": run, "delete-at": delete}
    return {f"simulate.muster/{key}": f"{s}s" for key, s in given.items() if s}


def node(name, at=0, delete=0, gpus=8, labels=None):
    """Its pool is its first letter."""
    o = make("Node", name, status={"allocatable": {"cpu": 64, "pods": 99, GPU: gpus}})
    own = {"kubernetes.io/hostname": name, "model": name[0].upper()}
    o["metadata"] |= {"labels": own | (labels or {}), "annotations": times(at, delete=delete)}
    return o


def nodes(count):
    return [node(f"n{i}") for i in range(count)]


def pod(name, gpus=8, cpu=1, at=0, run=0, delete=0, on=None, rank=None, grace=0, deadline=None, **spec):
    """It belongs to the job whose name precedes its first hyphen."""
    spec["containers"] = [{"name": "c", "image": "i", "resources": {"limits": {"cpu": cpu, GPU: gpus}}}]
    spec |= {"restartPolicy": "Never", "terminationGracePeriodSeconds": grace}
    spec |= {"nodeSelector": {"kubernetes.io/hostname": on}} if on else {}
    spec |= {"priorityClassName": rank} if rank else {}
    spec |= {"activeDeadlineSeconds": deadline} if deadline else {}
    o = make("Pod", name, spec=spec)
    o["metadata"] |= {"labels": {}, "annotations": times(at, run, delete)}
    return o


def members(name, minimum, indexes=None, **how):
    pods = [pod(f"{name}-{i}", **how) for i in indexes or range(minimum)]
    for p in pods:
        p["metadata"]["labels"] = {GANG + "name": name.rpartition("/")[2], GANG + "min-available": str(minimum)}
    return pods


def job(name, size=1, at=0, crash=0, notes=None, **how):
    """It is a gang if it has several pods. Those that exist at `crash` are deleted then."""
    model = pod(name, delete=crash, **{"grace": 30} | how)
    template = {"metadata": {"annotations": model["metadata"]["annotations"] | (notes or {})}, "spec": model["spec"]}
    spec = {"parallelism": size, "completions": size, "backoffLimit": 999, "podReplacementPolicy": "Failed"}
    o = make("Job", name, "batch/v1", at, spec=spec | {"template": template})
    o["metadata"]["annotations"] |= {"scheduling.muster/gang": "true"} if size > 1 else {}
    return o


def job_set(o, at=0):
    roles = [{"name": "w", "template": {"spec": o["spec"]}}]
    return make("JobSet", "j", "jobset.x-k8s.io/v1alpha2", at, spec={"replicatedJobs": roles})


def service(kind, name="s", replicas=2, at=0, delete=0, image="i", size=1, labels=None, **how):
    spec = pod(name, **{"grace": 30} | how)["spec"] | {"restartPolicy": "Always"}
    spec["containers"][0]["image"] = image
    app = {"app": name.rpartition("/")[2]}
    template = {"metadata": {"labels": app | (labels or {})}, "spec": spec}
    if kind == "LeaderWorkerSet":
        group, body = "leaderworkerset.x-k8s.io", {"leaderWorkerTemplate": {"size": size, "workerTemplate": template}}
    else:
        group, body = "apps", {"selector": {"matchLabels": app}, "template": template}
    o = make(kind, name, f"{group}/v1", spec=body | {"replicas": replicas})
    o["metadata"]["annotations"] = times(at, delete=delete)
    return o


def revision(number, replicas, desired, at=0, surge=0, delete=0, ns=""):
    """This is a ReplicaSet of the Deployment `s`. Without a template, it leaves its pods to the test."""
    selector = {"matchLabels": {"pod-template-hash": f"r{number}"}}
    o = make("ReplicaSet", f"{ns}s-r{number}", "apps/v1", spec={"replicas": replicas, "selector": selector})
    notes = {"revision": number, "desired-replicas": desired, "max-replicas": desired + surge}
    notes = {f"deployment.kubernetes.io/{key}": str(n) for key, n in notes.items()}
    o["metadata"]["annotations"] = times(at, delete=delete) | notes
    return o


def replica(name, number=1, **how):
    o, owner = pod(name, **how), f"s-r{number}"
    o["metadata"]["labels"] = {"pod-template-hash": f"r{number}"}
    reference = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": owner, "uid": owner, "controller": True}
    o["metadata"]["ownerReferences"] = [reference]
    return o


def team(name, guarantee=0, limit=0, **rest):
    amounts = {"guarantee": guarantee, "limit": limit}
    given = {key: n if isinstance(n, dict) else {GPU: n} for key, n in amounts.items() if n}
    return {"name": name, "namespaces": [name]} | given | rest


class Run:
    """`starts` and `evictions` have the distinct times for each job, and `nodes` its last pods' nodes."""

    def __init__(self, *parts, teams=(), pools=False, plugins=None, until=12 * HOUR, **args):
        objects = CLASSES + [o for part in parts for o in (part if isinstance(part, list) else [part])]
        if teams:
            objects.append(document(teams))
            pooled = {"poolLabel": "model"} if pools else {}
            args["queues"] = {"source": "ConfigMap"} | pooled | args.get("queues", {})
        config = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration"}
        config["profiles"] = [{"plugins": plugins or {}, "pluginConfig": [{"name": "GangScheduling", "args": args}]}]
        Path("config.yaml").write_text(json.dumps(config))
        Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
        self.text = self.at(until, "-o", "effects")
        assert self.text.startswith("{"), self.text
        self.starts, self.evictions, self.nodes = defaultdict(list), {}, {}
        for e in map(json.loads, self.text.splitlines()):
            if e.get("op") not in ("bind", "delete"):
                continue
            name, at = e["object"].rpartition("/")[2].partition("-")[0], int(float(e["at"][:-1]))
            seen = (self.starts if e["op"] == "bind" else self.evictions).setdefault(name, [])
            if e["op"] == "bind":
                self.nodes[name] = sorted([e["node"], *(self.nodes[name] if at in seen else [])])
            if at not in seen:
                seen.append(at)

    def at(self, seconds, *flags):
        common = ["-f", "in.yaml", "--config", "config.yaml", "--max-attempts", "9999"]
        return muster("simulate", *common, "--until", f"{seconds}s", *flags)

    def snapshot(self, seconds):
        """Returns the objects at that time, without their timeline."""
        return json.loads(self.at(seconds, "-o", "json").replace("simulate.muster/", "past/"))["items"]


class Case(unittest.TestCase):
    def expect(self, run, evicted=None, **starts):
        """The named jobs start exactly at these times, and there are exactly these evictions."""
        assert "MissedRetry" not in run.text, "the audit has hidden a missed wake-up"
        got = {name: run.starts[name] for name in starts}, run.evictions
        assert got == (starts, evicted or {}), got


def main():
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        unittest.main()
