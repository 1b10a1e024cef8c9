"""The workloads of operators, and the storage, that site_months.py puts into a month. Most are made from a Job."""

import copy
from typing import Any

from builders import GPU, make
from timeline import GANG, times
from volume_builders import ZONE, claim, mounts, storage_class

Manifest = dict[str, Any]
USER = "scheduling.muster/user"
# The values are the annotations of the simulated provisioner.
STORAGE = {"slow": {"provision_after": "15m"}, "zonal": {"provision_after": "4m", "zonal": "true"},
           "short": {"provision_after": "2m", "zonal": "true", "refuse_volumes": "6"}}


def changed(o: Manifest, notes: dict[str, str], **spec: Any) -> Manifest:
    """Returns a later document of the object, with these times and fields."""
    kept = {key: value for key, value in o["metadata"]["annotations"].items() if not key.endswith("-at")}
    return o | {"metadata": o["metadata"] | {"annotations": kept | notes}, "spec": o.get("spec", {}) | spec}


def elastic(plain: Manifest) -> Manifest:
    """Turns a Job into a PyTorchJob that needs its master and one worker."""
    template, workers = plain["spec"]["template"], plain["spec"]["parallelism"] - 1
    template["spec"]["containers"][0]["name"] = "pytorch"
    roles = {"Master": {"replicas": 1, "template": template}, "Worker": {"replicas": workers, "template": template}}
    spec = {"elasticPolicy": {"minReplicas": 1, "maxReplicas": workers}, "pytorchReplicaSpecs": roles}
    return plain | {"apiVersion": "kubeflow.org/v1", "kind": "PyTorchJob", "spec": spec}


def indexed(plain: Manifest, meets: bool) -> Manifest:
    """Turns a Job into an indexed one that needs half of its pods. Those of a training meet, and retry twice."""
    name, spec = plain["metadata"]["name"], plain["spec"]
    del spec["backoffLimit"]
    plain["metadata"]["annotations"].pop("scheduling.muster/gang", None)
    spec |= {"completionMode": "Indexed", "backoffLimitPerIndex": 2 if meets else 99, "maxFailedIndexes": 0}
    spec["template"]["spec"] |= {"subdomain": name} if meets else {}
    labels = {GANG + "name": name, GANG + "min-available": str(spec["parallelism"] // 2)}
    spec["template"]["metadata"]["labels"] |= labels
    return plain


def ray(plain: Manifest, autoscales: bool) -> Manifest:
    """Turns a Job into a RayJob whose workers stay in the head's zone, or a RayCluster with an optional group."""
    name, worker, count = plain["metadata"]["name"], plain["spec"]["template"], plain["spec"]["parallelism"]
    worker["spec"]["restartPolicy"] = "Always"
    head = copy.deepcopy(worker)
    head["spec"]["containers"][0]["resources"] = {"limits": {"cpu": 4}}

    def group(title: str, least: int, most: int) -> Manifest:
        return {"groupName": title, "replicas": most, "minReplicas": least, "maxReplicas": most, "template": worker}

    spec: Manifest = {"headGroupSpec": {"template": head}, "workerGroupSpecs": [group("learn", count, count)]}
    if autoscales:
        groups = [group("act", 0, count - count // 2), group("learn", count // 2, count // 2)]
        spec |= {"enableInTreeAutoscaling": True, "workerGroupSpecs": groups}
    else:
        head["metadata"]["labels"]["head-of"] = name
        near = [{"topologyKey": ZONE, "labelSelector": {"matchLabels": {"head-of": name}}}]
        worker["spec"]["affinity"] = {"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": near}}
        spec = {"entrypoint": "train", "shutdownAfterJobFinishes": True, "rayClusterSpec": spec}
    plain["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
    return plain | {"apiVersion": "ray.io/v1", "kind": "RayCluster" if autoscales else "RayJob", "spec": spec}


def spark(plain: Manifest) -> Manifest:
    """Turns a Job into a SparkApplication, whose executors end with its driver."""
    template = plain["spec"]["template"]
    labels, limits = template["metadata"]["labels"], template["spec"]["containers"][0]["resources"]["limits"]
    executor = {"instances": plain["spec"]["parallelism"], "cores": limits["cpu"], "labels": labels}
    spec = {"mode": "cluster", "image": "i", "driver": {"cores": 1, "labels": labels}, "executor": executor,
            "restartPolicy": {"type": "OnFailure", "onFailureRetries": 3}}
    meta = plain["metadata"] | {"annotations": plain["metadata"]["annotations"] | template["metadata"]["annotations"]}
    return {"apiVersion": "sparkoperator.k8s.io/v1beta2", "kind": "SparkApplication", "metadata": meta, "spec": spec}


def add_volume(plain: Manifest, storage: str, at: int) -> Manifest:
    """Lets the pods of a Job share a new claim, and returns that."""
    meta = plain["metadata"]
    plain["spec"]["template"]["spec"]["volumes"] = mounts(meta["name"])
    o: Manifest = claim(f"{meta['namespace']}/{meta['name']}")
    o["metadata"]["annotations"], o["spec"]["storageClassName"] = times(at), storage
    return o


def storage_classes() -> list[Manifest]:
    """Only the driver of the slow class reports its free space."""
    classes = [storage_class(**how) | {"provisioner": f"{name}.example.com"} for name, how in STORAGE.items()]
    for name, o in zip(STORAGE, classes, strict=True):
        o["metadata"]["name"] = name
    return [*classes, make("CSIDriver", "slow.example.com", "storage.k8s.io/v1", spec={"storageCapacity": True})]


def free_space(at: int, gibibytes: int) -> Manifest:
    o: Manifest = make("CSIStorageCapacity", "default/filer", "storage.k8s.io/v1", at, storageClassName="slow",
                       nodeTopology={}, capacity=f"{gibibytes}Gi")
    return o


def closed(node: Manifest, trouble: str, at: int) -> Manifest:
    """Returns a later document of the node, in which it is "unready", "cordoned" or "without GPUs"."""
    o = copy.deepcopy(changed(node, times(at)))
    if trouble == "unready":
        o["status"]["conditions"] = [{"type": "Ready", "status": "False"}]
        o["spec"]["taints"] = [{"key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"}]
    elif trouble == "cordoned":
        o["spec"] |= {"unschedulable": True,
                      "taints": [{"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"}]}
    else:
        o["status"]["allocatable"][GPU] = 0
    return o
