"""Seeded situations for remedy_check.py: a small cluster, and one job with up to two faults."""

import copy
import dataclasses
import random
from typing import Any

Doc = dict[str, Any]
GPU, RACK = "nvidia.com/gpu", "example.com/rack"
ZONE, HOST = "topology.kubernetes.io/zone", "kubernetes.io/hostname"
GROUPS, DEVICES = "scheduling.k8s.io/v1beta1", "resource.k8s.io/v1"
LABELS = "pod-group.scheduling.sigs.k8s.io/"
XID, LEAVING = "example.com/gpu-xid-error", "ToBeDeletedByClusterAutoscaler"
NODE_FAULTS = ["taint", "cordon", "unready", "xid", "leaving", "dead-gpu", "terminating", "timed"]
POD_FAULTS = ["selector", "pool", "resource", "oversize", "sidecar", "claim", "zone", "spread",
              "anti", "port", "devices", "device-taint", "template", "constraint"]
GANG_FAULTS = ["rack", "rack", "unlabelled", "elastic"]
BARE_FAULTS = ["group", "gates", "members", "priority", "mixed", "tree", "standalone", "pinned"]
USES_DEVICES = {"devices", "device-taint", "template", "constraint"}
KINDS = ["pods", "pods", "pods", "pods", "volcano", "coscheduling", "labels", "job", "pytorchjob",
         "mpijob", "jobset", "exclusive", "leaderworkerset", "vcjob", "raycluster"]


@dataclasses.dataclass
class Situation:
    kind: str
    faults: set[str]
    docs: list[Doc]
    size: int = 0  # the pods of the job
    elastic: bool = False


def doc(version: str, kind: str, name: str, **fields: Any) -> Doc:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **fields}


def pod(name: str, milli: int, gpus: int, **spec: Any) -> Doc:
    limits = {"cpu": f"{milli}m"} | ({GPU: str(gpus)} if gpus else {})
    containers = [{"name": "main", "image": "app", "resources": {"limits": limits}}]
    return doc("v1", "Pod", name, spec={"containers": containers, **spec})


def gang(name: str, count: int) -> Doc:
    return doc(GROUPS, "PodGroup", name, spec={"schedulingPolicy": {"gang": {"minCount": count}}})


def priority_class(name: str, value: int) -> Doc:
    return doc("scheduling.k8s.io/v1", "PriorityClass", name, value=value)


def bound_claim(name: str, zone: str = "") -> list[Doc]:
    common, size = {"accessModes": ["ReadWriteMany"]}, {"storage": "1Gi"}
    claim = doc("v1", "PersistentVolumeClaim", name, status={"phase": "Bound"},
                spec={**common, "volumeName": name, "resources": {"requests": size}})
    claim["metadata"]["annotations"] = {"pv.kubernetes.io/bind-completed": "yes"}
    volume = doc("v1", "PersistentVolume", name, spec={
        **common, "capacity": size, "csi": {"driver": "example.com", "volumeHandle": name}})
    if zone:
        volume["spec"]["nodeAffinity"] = {"required": {"nodeSelectorTerms": [
            {"matchExpressions": [{"key": ZONE, "operator": "In", "values": [zone]}]}]}}
    return [claim, volume]


def owned(obj: Doc, version: str, kind: str, name: str) -> Doc:
    obj["metadata"]["ownerReferences"] = [
        {"apiVersion": version, "kind": kind, "name": name, "uid": name, "controller": True}]
    return obj


# ---- the cluster ----

def node(rng: random.Random, index: int, faults: set[str], share: float) -> Doc:
    def hit(fault: str, chance: float = share) -> bool:
        return fault in faults and rng.random() < chance

    name, gpus = f"node-{index}", rng.choice([0, 4, 8, 8, 8])
    has = {"cpu": f"{rng.choice([7910, 32000, 32000])}m", "memory": "1Ti", "pods": "110", GPU: str(gpus)}
    result = doc("v1", "Node", name, spec={"taints": [], "unschedulable": hit("cordon")},
                 status={"allocatable": dict(has), "capacity": has})
    if gpus and hit("dead-gpu"):
        result["status"]["allocatable"][GPU] = str(rng.choice([0, gpus - 1]))
    result["metadata"]["labels"] = {HOST: name, RACK: f"r{index // 3}", ZONE: f"z{index // 6}",
                                    "pool": rng.choice(["training", "training", "serving"])}
    if hit("unlabelled", 0.25):
        del result["metadata"]["labels"][RACK]
    for fault, key, chance in (("taint", "dedicated", share), ("xid", XID, 0.4),
                               ("unready", "node.kubernetes.io/not-ready", share),
                               ("leaving", LEAVING, 0.3)):
        if hit(fault, chance):
            result["spec"]["taints"].append(
                {"key": key, "value": rng.choice(["", "batch"]), "effect": "NoSchedule"})
    return result


def other_pods(rng: random.Random, host: Doc, faults: set[str], share: float) -> list[Doc]:
    """A DaemonSet pod, and standalone pods, replicas of a service or members of a gang."""
    name, has = host["metadata"]["name"], host["status"]["allocatable"]
    docs = [owned(pod(f"agent-{name}", 500, 0, nodeName=name,
                      priorityClassName="system-node-critical"), "apps/v1", "DaemonSet", "a")]
    for i in range(rng.randint(0, 3)):
        other = pod(f"other-{name}-{i}", rng.choice([500, int(has["cpu"][:-1]) // 4]),
                    rng.randint(0, int(has[GPU]) // 4), nodeName=name)
        role = rng.choice(["low", "low", "high", "service", "gang"])
        if role == "high":
            other["spec"]["priorityClassName"] = "high"
        elif role == "service":
            owned(other, "apps/v1", "ReplicaSet", "web")
        elif role == "gang":
            other["spec"]["schedulingGroup"] = {"podGroupName": "others"}
        if "timed" in faults:
            other["spec"]["activeDeadlineSeconds"] = rng.choice([600, 3600, 7200])
        if "terminating" in faults and rng.random() < share:
            other["metadata"]["deletionTimestamp"] = "2026-06-01T00:00:30Z"
            other["metadata"]["annotations"] = {"simulate.muster/delete-at": "1s"}
        docs.append(other)
    return docs


def nics(rng: random.Random, name: str, faults: set[str]) -> Doc:
    devices: list[Doc] = [
        {"name": device, "attributes": {"example.com/bus": {"string": device}}} for device in "ab"]
    if "device-taint" in faults and rng.random() < 0.6:
        devices[0]["taints"] = [{"key": "example.com/link-down", "effect": "NoSchedule"}]
    return doc(DEVICES, "ResourceSlice", f"nics-{name}", spec={
        "driver": "example.com", "nodeName": name, "devices": devices,
        "pool": {"name": name, "generation": 1, "resourceSliceCount": 1}})


def cluster(rng: random.Random, faults: set[str]) -> list[Doc]:
    share = rng.choice([0.5, 1])
    docs = [priority_class("high", 100), *bound_claim("corpus", "z1" if "zone" in faults else "")]
    for index in range(rng.randint(2, 10)):
        host = node(rng, index, faults, share)
        docs += [host, *other_pods(rng, host, faults, share)]
        if faults & USES_DEVICES and index % 3 != 2:
            docs.append(nics(rng, host["metadata"]["name"], faults))
    members = sum("schedulingGroup" in d.get("spec", {}) for d in docs)
    if members:
        docs.append(gang("others", members))
    if faults & USES_DEVICES:
        claim = {"requests": [{"name": "nic", "exactly": {"deviceClassName": "nic", "count": 2}}],
                 "constraints": [{"matchAttribute": "example.com/bus"}] * ("constraint" in faults)}
        docs += [doc(DEVICES, "DeviceClass", "nic", spec={}),
                 doc(DEVICES, "ResourceClaimTemplate", "nics", spec={"spec": {"devices": claim}})]
    return docs


# ---- the job ----

def template(rng: random.Random, faults: set[str]) -> Doc:
    peers = {"labelSelector": {"matchLabels": {"app": "train"}}}
    claim = rng.choice(["corpsu", "weights"]) if "claim" in faults else "corpus"
    volumes = {"volumes": [{"name": "d", "persistentVolumeClaim": {"claimName": claim}}]}
    specs: dict[str, Doc] = {
        "selector": {"nodeSelector": rng.choice(
            [{"pool": "trainig"}, {"pol": "training"}, {"disk": "ssd"}])},
        "pool": {"nodeSelector": {"pool": "serving"}},
        "claim": volumes, "zone": volumes,
        "spread": {"topologySpreadConstraints": [
            {"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": "DoNotSchedule", **peers}]},
        "anti": {"affinity": {"podAntiAffinity": {
            "requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": HOST, **peers}]}}},
        "gates": {"schedulingGates": [{"name": "example.com/quota"}]},
        "sidecar": {"initContainers": [{"name": "proxy", "image": "app", "restartPolicy": "Always",
                                        "resources": {"limits": {"cpu": "2000m"}}}]},
    }
    milli = 40000 if "oversize" in faults else 31000 if "sidecar" in faults else 0
    spec = pod("", milli or rng.choice([1000, 4000, 7000]), rng.choice([0, 2, 4, 8, 8]))["spec"]
    spec["restartPolicy"] = "Never"
    for fault in sorted(faults):
        spec.update(specs.get(fault, {}))
    if faults & USES_DEVICES:
        name = "nic" if "template" in faults else "nics"
        spec["resourceClaims"] = [{"name": "nic", "resourceClaimTemplateName": name}]
    container = spec["containers"][0]
    if "resource" in faults:
        container["resources"]["limits"][GPU + "s"] = container["resources"]["limits"].pop(GPU, "1")
    if "port" in faults:
        container["ports"] = [{"containerPort": 80, "hostPort": 80}]
    return {"metadata": {"labels": {"app": "train"}, "annotations": {}}, "spec": spec}


def replicas(model: Doc, name: str, size: int) -> list[Doc]:
    pods = [doc("v1", "Pod", "") | copy.deepcopy(model) for _ in range(size)]
    for i, member in enumerate(pods):
        member["metadata"]["name"] = f"{name}-{i}"
    return pods


def native_gang(rng: random.Random, s: Situation, name: str, key: str) -> list[Doc]:
    size = 1 if "standalone" in s.faults else rng.randint(2, 8)
    s.elastic = "elastic" in s.faults and size > 2 and "members" not in s.faults
    group = gang(name, size + ("members" in s.faults) - s.elastic)
    if key:
        group["spec"]["schedulingConstraints"] = {"topology": [{"key": key}]}
    pods = replicas(template(rng, s.faults), name, size)
    for member in pods if size > 1 else []:
        member["spec"]["schedulingGroup"] = {"podGroupName": name + "n" * ("group" in s.faults)}
    if "mixed" in s.faults:
        pods[0]["spec"]["containers"] = pod("", 6000, 0)["spec"]["containers"]
    if "priority" in s.faults and size > 1:
        pods[-1]["spec"]["priorityClassName"] = "high"
    s.size += size
    return [group, *pods]


def pinned_gang(s: Situation) -> list[Doc]:
    """Two members run in a rack whose third node has failed."""
    hosts = [d for d in s.docs if d["kind"] == "Node"]
    s.docs = [d for d in s.docs if not d["metadata"]["name"].startswith("other")]
    for host in hosts:
        host["status"] = {"allocatable": {"cpu": "32000m", "pods": "110", GPU: "8"}}
    hosts[-1 if len(hosts) < 3 else 2]["spec"]["taints"] = [{"key": XID, "effect": "NoSchedule"}]
    group = gang("train", 3)
    group["spec"]["schedulingConstraints"] = {"topology": [{"key": RACK}]}
    pods = replicas(pod("", 1000, 8, schedulingGroup={"podGroupName": "train"}), "train", 3)
    for i in 0, 1:
        pods[i]["spec"]["nodeName"] = f"node-{i}"
    s.size = 3
    return [group, *pods]


def bare_pods(rng: random.Random, s: Situation, key: str) -> list[Doc]:
    if "pinned" in s.faults:
        return pinned_gang(s)
    if "tree" not in s.faults or s.faults & {"group", "standalone"}:
        return native_gang(rng, s, "train", key)
    s.faults.discard("elastic")
    ref = {"workloadRef": {"workloadName": "train", "templateName": "any"}}
    docs = [doc("scheduling.k8s.io/v1alpha3", "CompositePodGroup", "train",
                spec={"schedulingPolicy": {"gang": {"minGroupCount": 2}}, **ref})]
    for name in "train-a", "train-b":
        child = native_gang(rng, s, name, key)
        child[0]["spec"].update(ref, parentCompositePodGroupName="train")
        docs += child
    return docs


def foreign_gang(s: Situation, model: Doc, minimum: int) -> list[Doc]:
    if s.kind == "volcano":
        model["metadata"]["annotations"]["scheduling.k8s.io/group-name"] = "train"
    else:
        model["metadata"]["labels"]["scheduling.x-k8s.io/pod-group"] = "train"
    version = {"volcano": "scheduling.volcano.sh/v1beta1",
               "coscheduling": "scheduling.x-k8s.io/v1alpha1"}[s.kind]
    return [doc(version, "PodGroup", "train", spec={"minMember": minimum}),
            *replicas(model, "train", s.size)]


def batch_job(s: Situation, model: Doc, minimum: int, key: str) -> Doc:
    spec: Doc = {"parallelism": s.size, "completions": s.size, "template": model}
    if s.kind == "labels":
        model["metadata"]["labels"] |= {LABELS + "name": "train",
                                        LABELS + "min-available": str(minimum)}
        if key:
            model["metadata"]["annotations"]["scheduling.muster/topology-key"] = key
    elif s.kind == "job":
        spec["scheduling"] = {"schedulingPolicy": {"gang": {"minCount": minimum}}}
        if key:
            spec["scheduling"]["schedulingConstraints"] = {"topology": [{"key": key}]}
    return doc("batch/v1", "Job", "train", spec=spec)


def operator_job(s: Situation, model: Doc, minimum: int, key: str) -> Doc:
    """One pod is a small leader, where the kind has one."""
    leader = {"metadata": {"labels": {"app": "train", "role": "leader"}},
              "spec": pod("", 500, 0, restartPolicy="Never")["spec"]}
    one, rest = {"replicas": 1, "template": leader}, {"replicas": s.size - 1, "template": model}
    notes = {"scheduling.muster/gang": "true"}
    if key and s.kind not in ("vcjob", "exclusive"):
        notes["scheduling.muster/topology-key"] = key
    if s.kind in ("leaderworkerset", "raycluster"):
        del leader["spec"]["restartPolicy"], model["spec"]["restartPolicy"]
    match s.kind:
        case "pytorchjob":
            elastic = {"elasticPolicy": {"minReplicas": minimum - 1, "maxReplicas": s.size - 1}}
            job = doc("kubeflow.org/v1", "PyTorchJob", "train", spec={
                "pytorchReplicaSpecs": {"Master": one, "Worker": rest},
                **(elastic if s.elastic else {})})
        case "mpijob":
            job = doc("kubeflow.org/v2beta1", "MPIJob", "train",
                      spec={"mpiReplicaSpecs": {"Launcher": one, "Worker": rest}})
        case "leaderworkerset":
            job = doc("leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet", "train", spec={
                "leaderWorkerTemplate": {"size": s.size, "leaderTemplate": leader,
                                         "workerTemplate": model}})
        case "raycluster":
            workers = rest | {"groupName": "gpu", "minReplicas": minimum - 1 if s.elastic else 0,
                              "maxReplicas": s.size - 1}
            job = doc("ray.io/v1", "RayCluster", "train", spec={
                "enableInTreeAutoscaling": s.elastic, "headGroupSpec": {"template": leader},
                "workerGroupSpecs": [workers]})
        case "vcjob":
            job = doc("batch.volcano.sh/v1alpha1", "Job", "train", spec={
                "minAvailable": s.size, "tasks": [one | {"name": "ps"}, rest | {"name": "w"}]})
            notes.clear()
        case _:
            job = doc("jobset.x-k8s.io/v1alpha2", "JobSet", "train", spec={"replicatedJobs": [
                {"name": "w", "template": {"spec": batch_job(s, model, 0, "")["spec"]}}]})
            if s.kind == "exclusive":
                notes["alpha.jobset.sigs.k8s.io/exclusive-topology"] = RACK
    job["metadata"]["annotations"] = notes
    return job


def situation(seed: int) -> Situation:
    rng = random.Random(seed)
    kind = rng.choice(KINDS)
    possible = NODE_FAULTS + POD_FAULTS + GANG_FAULTS + BARE_FAULTS * 2 * (kind == "pods")
    faults = set(rng.sample(possible, rng.choice([0, 1, 1, 2, 2])))
    if kind == "exclusive":  # the placeholders of followers hold no claims
        faults -= USES_DEVICES | {"anti"}
    s = Situation(kind, faults, cluster(rng, faults))
    key = rng.choice([RACK, RACK, RACK, "example.com/rakc"]) if "rack" in faults else ""
    key = RACK if "unlabelled" in faults else key
    if kind == "pods":
        job = bare_pods(rng, s, key)
    else:
        s.size = rng.randint(3, 8)
        s.elastic = (kind in ("volcano", "coscheduling", "labels", "job", "pytorchjob", "raycluster")
                     and ("elastic" in faults or rng.random() < 0.3))
        model, minimum = template(rng, faults), s.size - s.elastic
        if kind in ("volcano", "coscheduling"):
            job = foreign_gang(s, model, minimum)
        else:
            job = [(batch_job if kind in ("job", "labels") else operator_job)(s, model, minimum, key)]
    s.docs += job
    return s
