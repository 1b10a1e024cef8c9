"""The manifests of a timeline (form_timelines.py), with its jobs in one of several forms.

In the form `labels`, two labels make a flat gang of any workload.
"""

import json
import random
from collections.abc import Iterator
from typing import Any

from builders import GPU
from form_timelines import HOUR, Job, Timeline
from timeline import GANG

Json = dict[str, Any]
RACK, RACK_SIZE = "topology.k8s.aws/network-node-layer-3", 4
ROOM = {"cpu": 96, "memory": "1Ti", "pods": 99}
# The workload that creates the pods of each form.
FORMS = {"podgroup": "PyTorchJob", "composite": "PyTorchJob", "volcano": "PyTorchJob", "pytorch": "PyTorchJob",
         "ray": "RayCluster", "job": "Job", "jobset": "JobSet", "mpi": "MPIJob", "lws": "LeaderWorkerSet"}
TREES = ("composite", "volcano", "pytorch", "ray")


def make(api: str, kind: str, name: str, namespace: str = "", notes: Json | None = None, **body: Any) -> Json:
    meta = {"name": name, "namespace": namespace, "annotations": notes, "labels": body.pop("labels", None)}
    return {"apiVersion": api, "kind": kind, "metadata": given(meta), **body}


def given(fields: Json) -> Json:
    return {key: value for key, value in fields.items() if value}


def times(**seconds: int) -> Json:
    return {f"simulate.muster/{key}-at": f"{s}s" for key, s in seconds.items() if s}


def cluster(t: Timeline) -> Iterator[Json]:
    def node(i: int, cordoned: bool = False, **when: int) -> Json:
        return make("v1", "Node", f"n{i}", notes=times(**when), labels={RACK: f"r{i // RACK_SIZE}"} if t.racks else {},
                    status={"allocatable": ROOM | {GPU: 8}},
                    **given({"spec": given({"unschedulable": cordoned})}))

    faults = {i: (kind, at) for kind, i, at in t.faults}
    for i in range(t.nodes):
        kind, at = faults.get(i, ("", 0))
        if kind == "drain":
            yield from (node(i), node(i, cordoned=True, arrive=at, delete=at + 60), node(i, arrive=at + HOUR // 2))
        else:
            yield node(i, unreachable=at, delete=at and at + 600)
    yield make("v1", "Node", "cpu", labels={"pool": "cpu"}, status={"allocatable": ROOM})
    for value in sorted({j.priority for j in t.jobs} - {0}):
        yield make("scheduling.k8s.io/v1", "PriorityClass", f"p{value}", value=value)
    if t.reclaim:
        queues = [{"name": name, "namespaces": [name]}
                  | {field: {GPU: v} if isinstance(v, int) else v for team, field, v in t.rules if team == name}
                  for name in sorted({j.team for j in t.jobs})]
        yield make("v1", "ConfigMap", "muster-queues", "kube-system", data={"queues.yaml": json.dumps(queues)})


def rank(j: Job) -> Json:
    return {"priorityClassName": f"p{j.priority}"} if j.priority else {}


def topology(j: Job) -> Json:
    return {f"scheduling.muster/topology-{j.rack}": RACK} if j.rack else {}


def template(j: Job, name: str, kind: str, form: str, role: str) -> Json:
    has_head = kind in ("RayCluster", "MPIJob")
    is_head = has_head and role == "master"
    limits = {"cpu": 1, "memory": "1Gi"} | ({} if is_head else {GPU: j.gpus})
    spec = {"containers": [{"name": "pytorch", "image": "app", "resources": {"limits": limits}}], **rank(j)}
    spec |= given({"nodeSelector": is_head and {"pool": "cpu"}, "restartPolicy": kind != "LeaderWorkerSet" and "Never"})
    labels, notes = given({"scheduling.muster/user": j.user}), {}
    if form == "labels":
        labels |= {GANG + "name": name, GANG + "min-available": str(j.least + has_head)}
        notes = topology(j)
    elif form == "volcano":
        notes = {"scheduling.k8s.io/group-name": name, "volcano.sh/task-spec": role}
    elif form in ("podgroup", "composite"):
        spec["schedulingGroup"] = {"podGroupName": name if form == "podgroup" else f"{name}-{role}"}
    return given({"metadata": given({"labels": labels, "annotations": notes}), "spec": spec})


def groups(j: Job, name: str, form: str) -> Iterator[Json]:
    when, roles = times(arrive=j.at, delete=j.end), {"master": 1, "worker": j.least - 1}

    def native(kind: str, own: str, gang: Json, **spec: Any) -> Json:
        spec |= {"workloadRef": {"workloadName": name, "templateName": own}, "schedulingPolicy": {"gang": gang}}
        spec |= rank(j) | ({"disruptionMode": {"all": {}}} if j.least == j.most else {})
        api = "scheduling.k8s.io/" + ("v1beta1" if kind == "PodGroup" else "v1alpha3")
        return make(api, kind, own, j.team, when | (topology(j) if own == name else {}), spec=spec)

    if form == "podgroup":
        yield native("PodGroup", name, {"minCount": j.least})
    elif form == "composite":
        yield native("CompositePodGroup", name, {"minGroupCount": 2})
        for role, count in roles.items():
            yield native("PodGroup", f"{name}-{role}", {"minCount": count}, parentCompositePodGroupName=name)
    elif form == "volcano":
        yield make("scheduling.volcano.sh/v1beta1", "PodGroup", name, j.team, when | topology(j),
                   spec={"minMember": j.least, "minTaskMember": roles} | rank(j))


def workload(j: Job, name: str, kind: str, form: str) -> Json:
    def batch(count: int) -> Json:
        return {"parallelism": count, "completions": count, "completionMode": "Indexed", "backoffLimit": 9999,
                "podReplacementPolicy": "Failed", "template": worker}

    def replicas(first: str, workers: int) -> Json:
        return {role: {"replicas": count, "restartPolicy": "OnFailure", "template": pod}
                for role, count, pod in ((first, 1, master), ("Worker", workers, worker)) if count}

    master, worker = (template(j, name, kind, form, role) for role in ("master", "worker"))
    elastic = j.least < j.most
    specs: dict[str, tuple[str, Json]] = {
        "Job": ("batch/v1", batch(j.most)),
        "JobSet": ("jobset.x-k8s.io/v1alpha2", {"replicatedJobs": [
            {"name": role, "template": {"spec": batch(count)}} for role, count in (("a", 1), ("b", j.most - 1))]}),
        "PyTorchJob": ("kubeflow.org/v1", given({
            "pytorchReplicaSpecs": replicas("Master", j.most - 1),
            "elasticPolicy": elastic and {"minReplicas": j.least - 1, "maxReplicas": j.most - 1}})),
        "MPIJob": ("kubeflow.org/v2beta1", {
            "mpiReplicaSpecs": replicas("Launcher", j.most), "runPolicy": {"backoffLimit": 9999}}),
        "RayCluster": ("ray.io/v1", {
            "enableInTreeAutoscaling": elastic, "autoscalerOptions": {"resources": {"limits": {"cpu": 1}}},
            "headGroupSpec": {"template": master}, "workerGroupSpecs": [{
                "groupName": "w", "replicas": j.most, "minReplicas": j.least, "maxReplicas": j.most,
                "template": worker}]}),
        "LeaderWorkerSet": ("leaderworkerset.x-k8s.io/v1", {
            "replicas": 1, "leaderWorkerTemplate": {"size": j.most, "workerTemplate": worker}}),
    }
    notes = times(arrive=j.at, delete=j.end)
    if form not in ("single", "labels", "volcano", "podgroup", "composite"):
        notes |= {"scheduling.muster/gang": "true"} | topology(j)
    return make(specs[kind][0], kind, name, j.team, notes, spec=specs[kind][1])


def form_of(t: Timeline, j: Job, form: str) -> str:
    """Some forms cannot be elastic. Without teams, a native gang is not evicted whole below its minimum."""
    rigid = form in ("job", "jobset", "mpi", "lws") or (form in ("podgroup", "composite") and not t.reclaim)
    if j.most == 1:
        return "single"
    if j.labelled or (rigid and j.least < j.most):
        return "labels"
    if form == "composite" and not t.reclaim and any(other.priority > j.priority for other in t.jobs):
        return "podgroup"  # As a victim, a CompositePodGroup is meant to differ.
    return form


def without_rank_zero(pytorch_job: Json) -> None:
    for role in pytorch_job["spec"]["pytorchReplicaSpecs"].values():
        role["template"]["metadata"].setdefault("annotations", {})["scheduling.muster/disruption-mode"] = "single"


def manifests(t: Timeline, form: str, baseline: bool = False, salt: int = 0) -> Iterator[Json]:
    """An elastic native group does not need its rank 0, so its baseline must not either."""
    yield from cluster(t)
    rng = random.Random(salt)
    for j in t.jobs:
        name = f"{rng.choice('abcdefghijklmnopqrstuvwxyz') if salt else 'j'}{j.number:02}"
        own = form_of(t, j, "labels" if baseline else form)
        yield from groups(j, name, own)
        made = workload(j, name, "PyTorchJob" if own == "single" else FORMS[form], own)
        if baseline and j.least < j.most and form_of(t, j, form) in ("podgroup", "composite"):
            without_rank_zero(made)
        yield made


def configuration(t: Timeline) -> Json:
    args = given({"queues": t.reclaim and {"source": "ConfigMap", "reclaim": t.reclaim},
                  "drainAfter": t.reserves_soon and "0s"})
    return {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
            "profiles": [{"pluginConfig": [{"name": "GangScheduling", "args": args}]}]}
