"""Small, full sites in which every job declares its run time, and the forms in which a site can be written."""

import json
import random
from collections.abc import Iterator
from typing import Any, NamedTuple

Json = dict[str, Any]
GPU, DRIVER, FABRIC, DRA = "nvidia.com/gpu", "gpu.nvidia.com", "rdma.example.com", "resource.k8s.io/v1"
RACK, POOL = "topology.k8s.aws/network-node-layer-3", "nvidia.com/gpu.product"
GANG = "pod-group.scheduling.sigs.k8s.io/"
CHANCES = {"queues": 0.5, "pools": 0.2, "priorities": 0.65, "racks": 0.3, "quota": 0.15, "long names": 0.2,
           "never fits": 0.3, "protected": 0.6}
# These forms of GPUs come with a second driver on each node.
SECOND_DRIVERS = {"nic": "dra.net", "domain": "compute-domain.nvidia.com"}


class Job(NamedTuple):
    name: str
    team: str
    at: int
    run: int
    pods: int
    gpus: int  # of each pod
    urgent: bool = False
    one_rack: bool = False


class Site(NamedTuple):
    nodes: int
    options: frozenset[str]
    jobs: tuple[Job, ...]


class Form(NamedTuple):
    gpus: str = "plugin"
    kind: str = "job"
    volume: str = "none"
    view: str = "live"

    def title(self) -> str:
        unusual = [value for value, usual in zip(self[:3], Form(), strict=False) if value != usual]
        return f"{'-'.join(unusual) or 'plain'} {self.view}"


GPUS = ("plugin", "extended", "template", "group", "nic", "domain")
KINDS = ("job", "jobset", "lws", "ray", "rayjob", "trainjob", "mpi", "podgroup", "labels", "volcano")
VOLUMES = ("none", "existing", "ephemeral", "shared")
VIEWS = ("live", "redacted", "dump")
FORMS = [
    *(Form(gpus=gpus) for gpus in GPUS),
    *(Form(kind=kind) for kind in KINDS[1:]),
    *(Form(volume=volume) for volume in VOLUMES[1:]),
    *(Form(view=view) for view in VIEWS[1:]),
    *(form for base in (Form(kind="volcano"), Form(view="redacted"), Form(view="dump"))
      for form in (base._replace(gpus="extended"), base._replace(gpus="template"), base._replace(volume="ephemeral"))),
    Form("extended", "ray", view="redacted"),
    Form("template", "jobset", "ephemeral"),
]


def mixed_form(seed: int) -> Form:
    rng = random.Random(-seed)
    return Form(*map(rng.choice, (GPUS, KINDS, VOLUMES, VIEWS)))


def draw(seed: int) -> Site:
    """The cluster fills, and larger jobs follow. All arrive within 32 minutes, and none ends in the first hour."""
    rng = random.Random(seed)
    nodes = rng.choice((4, 4, 6, 8))
    options = frozenset(name for name, chance in CHANCES.items() if rng.random() < chance)
    jobs: list[Job] = []
    asked = 0
    for i, length in enumerate(rng.sample(range(7, 60), 14)[:13]):
        if asked >= 20 * nodes:
            break
        is_full = asked >= 8 * nodes
        pods = rng.choice((1, 2, 2, nodes // 2, nodes - 1, nodes) if is_full else (1, 1, 1, 2, 2, 3))
        pods = min(pods, nodes // 2) if options & {"pools", "racks"} else pods
        team = rng.choice("abb" if is_full else "aaab")
        gpus = 8 if pods > 1 else rng.choice((1, 2, 4, 8, 8))
        jobs.append(Job(f"j{i:02}", team, 10 + 131 * i, 600 * length + 37 * i, pods, gpus,
                        urgent=rng.random() < 0.3 + 0.3 * is_full, one_rack=rng.random() < 0.5))
        asked += pods * gpus
    if "never fits" in options:
        jobs.append(Job("j99", "a", 1900, 3600, nodes + 1, 8))
    return Site(nodes, options, tuple(jobs))


def smaller(site: Site) -> Iterator[Site]:
    for option in sorted(site.options):
        yield site._replace(options=site.options - {option})
    if len(site.jobs) > 1:
        for gone in reversed(site.jobs):
            yield site._replace(jobs=tuple(job for job in site.jobs if job != gone))
    if site.nodes > 2:
        yield site._replace(nodes=site.nodes - 2)


def make(api: str, kind: str, name: str, notes: Json | None = None, labels: Json | None = None, **body: Any) -> Json:
    namespace, _, name = name.rpartition("/")
    meta = {"name": name, "namespace": namespace, "annotations": notes, "labels": labels}
    return {"apiVersion": api, "kind": kind, "metadata": {key: value for key, value in meta.items() if value}, **body}


def device_class(driver: str) -> Json:
    spec = {"selectors": [{"cel": {"expression": f"device.driver == '{driver}'"}}]}
    return make(DRA, "DeviceClass", driver, spec=spec | ({"extendedResourceName": GPU} if driver == DRIVER else {}))


def devices(driver: str, pool: str, count: int, **where: Any) -> Json:
    return make(DRA, "ResourceSlice", f"{pool}-{driver}", spec={
        "driver": driver, "pool": {"name": pool, "generation": 1, "resourceSliceCount": 1},
        "devices": [{"name": f"d{i}"} for i in range(count)], **where})


def volume_claim(mode: str) -> Json:
    return {"accessModes": [mode], "storageClassName": "disks", "resources": {"requests": {"storage": "1Gi"}}}


def hardware(site: Site, form: Form) -> Iterator[Json]:
    drivers = [] if form.gpus == "plugin" else [DRIVER]
    if form.gpus in SECOND_DRIVERS:
        drivers.append(SECOND_DRIVERS[form.gpus])
    yield from map(device_class, drivers)
    for i in range(site.nodes):
        half = 2 * i // site.nodes
        labels = {"kubernetes.io/hostname": f"n{i}"}
        labels |= {RACK: f"r{half}"} if "racks" in site.options else {}
        labels |= {POOL: ("H100", "A100")[half]} if "pools" in site.options else {}
        amounts = {"cpu": 96, "memory": "1Ti", "pods": 110} | ({} if drivers else {GPU: 8})
        yield make("v1", "Node", f"n{i}", labels=labels, status={"allocatable": amounts})
        yield from (devices(driver, f"n{i}", 8, nodeName=f"n{i}") for driver in drivers)
    if form.gpus == "group":
        yield device_class(FABRIC)
        yield devices(FABRIC, "fabric", 32, allNodes=True)


def storage(form: Form) -> Iterator[Json]:
    if form.volume != "none":
        yield make("storage.k8s.io/v1", "StorageClass", "disks", provisioner="files.example.com",
                   volumeBindingMode="WaitForFirstConsumer")
    if form.volume != "existing":
        return
    for team in "ab":
        yield make("v1", "PersistentVolume", f"data-{team}", status={"phase": "Bound"}, spec={
            "capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteMany"], "storageClassName": "disks",
            "nfs": {"server": "files", "path": "/"}, "claimRef": {"namespace": team, "name": "data"}})
        yield make("v1", "PersistentVolumeClaim", f"{team}/data", {"pv.kubernetes.io/bind-completed": "yes"},
                   spec=volume_claim("ReadWriteMany") | {"volumeName": f"data-{team}"}, status={"phase": "Bound"})


def policies(site: Site) -> Iterator[Json]:
    if "priorities" in site.options:
        yield make("scheduling.k8s.io/v1", "PriorityClass", "high", value=100)
    if site.options & {"queues", "pools"}:
        pooled = {f"{GPU}@{pool}": 2 * site.nodes for pool in ("H100", "A100")}
        terms: Json = {"guarantee": pooled if "pools" in site.options else {GPU: 4 * site.nodes}}
        terms |= {"minRuntime": "1h"} if "protected" in site.options else {}
        queues = [{"name": team, "namespaces": [team]} | terms for team in "ab"]
        yield make("v1", "ConfigMap", "kube-system/muster-queues", data={"queues.yaml": json.dumps(queues)})
    if "quota" in site.options:  # A pod has as many cores as GPUs, so the quota means the same in each form.
        yield make("v1", "ResourceQuota", "b/cores", spec={"hard": {"requests.cpu": 8 * site.nodes + 6}})


def claimed_devices(form: Form, job: Job) -> dict[str, tuple[str, int]]:
    """Returns the driver and count for each claim of a pod."""
    if form.gpus in ("plugin", "extended"):
        return {}
    more = {"nic": (SECOND_DRIVERS["nic"], job.gpus), "domain": (SECOND_DRIVERS["domain"], 1), "group": (FABRIC, 1)}
    return {"gpus": (DRIVER, job.gpus)} | ({form.gpus: more[form.gpus]} if form.gpus in more else {})


def template(job: Job, resources: Json, **spec: Any) -> Json:
    return {"spec": {"schedulerName": "muster", "activeDeadlineSeconds": job.run, "restartPolicy": "Never", **spec,
                     "containers": [{"name": "node", "image": "app", "resources": resources}]}}


def worker(form: Form, job: Job, rank: Json) -> Json:
    claims = claimed_devices(form, job)
    if claims:
        entries = [{"name": key, "resourceClaimTemplateName": f"{job.name}-{key}"} for key in claims]
        resources = {"limits": {"cpu": job.gpus}, "claims": [{"name": key} for key in claims]}
        pod = template(job, resources, resourceClaims=entries, **rank)
    else:
        pod = template(job, {"limits": {"cpu": job.gpus, GPU: job.gpus}}, **rank)
    sources: dict[str, Json] = {
        "existing": {"persistentVolumeClaim": {"claimName": "data"}},
        "shared": {"persistentVolumeClaim": {"claimName": job.name}},
        "ephemeral": {"ephemeral": {"volumeClaimTemplate": {"spec": volume_claim("ReadWriteOnce")}}}}
    if form.volume in sources:
        pod["spec"]["volumes"] = [{"name": "data"} | sources[form.volume]]
    return pod


def indexed(job: Job, pod: Json) -> Json:
    return {"parallelism": job.pods, "completions": job.pods, "completionMode": "Indexed", "template": pod}


def job_set(job: Job, pod: Json) -> Json:
    meta = {"labels": {"trainer.kubeflow.org/trainjob-ancestor-step": "trainer"}}
    return {"failurePolicy": {"maxRestarts": 99}, "replicatedJobs": [
        {"name": "node", "template": {"metadata": meta, "spec": indexed(job, pod) | {"backoffLimit": 0}}}]}


def owner(kind: str, job: Job, pod: Json, rank: Json) -> tuple[str, str, Json]:
    """Returns the apiVersion, kind and spec of a workload that survives evictions."""
    head = template(job, {"limits": {"cpu": "100m"}}, **rank)
    ray = {"headGroupSpec": {"template": head},
           "workerGroupSpecs": [{"groupName": "w", "replicas": job.pods, "template": pod}]}
    ignored = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}
    survives = {"podReplacementPolicy": "Failed", "backoffLimitPerIndex": 20, "podFailurePolicy": {"rules": [ignored]}}
    owners: dict[str, tuple[str, str, Json]] = {
        "jobset": ("jobset.x-k8s.io/v1alpha2", "JobSet", job_set(job, pod)),
        "lws": ("leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet", {
            "replicas": 1, "leaderWorkerTemplate": {"size": job.pods, "workerTemplate": pod}}),
        "ray": ("ray.io/v1", "RayCluster", ray),
        "rayjob": ("ray.io/v1", "RayJob", {
            "rayClusterSpec": ray, "submissionMode": "HTTPMode", "backoffLimit": 99, "shutdownAfterJobFinishes": True}),
        "trainjob": ("trainer.kubeflow.org/v1alpha1", "TrainJob", {
            "runtimeRef": {"kind": "TrainingRuntime", "name": job.name}, "trainer": {"numNodes": job.pods}}),
        "volcano": ("batch.volcano.sh/v1alpha1", "Job", {
            "schedulerName": "muster", "minAvailable": job.pods, **rank,
            "policies": [{"event": "PodEvicted", "action": "RestartJob"}],
            "tasks": [{"name": "node", "replicas": job.pods, "template": pod}]}),
        "mpi": ("kubeflow.org/v2beta1", "MPIJob", {"runPolicy": {"backoffLimit": 99}, "mpiReplicaSpecs": {
            "Launcher": {"replicas": 1, "template": head}, "Worker": {"replicas": job.pods, "template": pod}}}),
    }
    return owners.get(kind, ("batch/v1", "Job", indexed(job, pod) | survives))


def kind_of(form: Form, job: Job) -> str:
    if form.gpus == "group":
        return "podgroup"
    return "job" if job.pods == 1 and form.kind != "volcano" else form.kind


def workload(site: Site, form: Form, job: Job) -> Iterator[Json]:
    if "long names" in site.options:
        job = job._replace(name=job.name + "-finetune-llama-70b-ablation-lr-3e-4")
    name, kind = f"{job.team}/{job.name}", kind_of(form, job)
    rank = {"priorityClassName": "high"} if job.urgent and "priorities" in site.options else {}
    near = {"scheduling.muster/topology-key": RACK} if job.one_rack and job.pods > 1 and "racks" in site.options else {}
    arrival = {"simulate.muster/arrive-at": f"{job.at}s"}
    notes = arrival | {"simulate.muster/run-for": f"{job.run}s"}
    pod = worker(form, job, rank)
    for key, (driver, count) in claimed_devices(form, job).items():
        request = {"name": "r", "exactly": {"deviceClassName": driver, "count": count}}
        yield make(DRA, "ResourceClaimTemplate", f"{name}-{key}", spec={"spec": {"devices": {"requests": [request]}}})
    if form.volume == "shared":
        yield make("v1", "PersistentVolumeClaim", name, spec=volume_claim("ReadWriteMany"))
    if kind == "podgroup":
        pod["spec"]["schedulingGroup"] = {"podGroupName": job.name}
        spec: Json = {"schedulingPolicy": {"gang": {"minCount": job.pods}}, "disruptionMode": {"all": {}}, **rank}
        spec |= {"resourceClaims": pod["spec"]["resourceClaims"][1:]} if form.gpus == "group" else {}
        yield make("scheduling.k8s.io/v1beta1", "PodGroup", name, arrival | near, spec=spec)
    elif kind == "labels":
        labels = {GANG + "name": job.name, GANG + "min-available": str(job.pods)}
        pod["metadata"] = {"labels": labels, "annotations": near}
    elif kind == "trainjob":
        yield make("trainer.kubeflow.org/v1alpha1", "TrainingRuntime", name, spec={
            "mlPolicy": {"torch": {}}, "template": {"metadata": {"annotations": near}, "spec": job_set(job, pod)}})
    elif kind == "volcano":
        notes |= near
    elif job.pods > 1:
        notes |= {"scheduling.muster/gang": "true"} | near
    if kind == "lws":  # A real service has no deadline. Here it makes the forms comparable.
        del pod["spec"]["restartPolicy"]
    api, title, spec = owner(kind, job, pod, rank)
    yield make(api, title, name, notes, spec=spec)


def manifests(site: Site, form: Form) -> list[Json]:
    workloads = [one for job in site.jobs for one in workload(site, form, job)]
    return [*hardware(site, form), *storage(form), *policies(site), *workloads]
