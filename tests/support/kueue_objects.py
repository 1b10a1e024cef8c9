"""Kueue's queues as dictionaries, for the tests of tools/kueue-to-values."""

from pathlib import Path
from typing import Any

Json = dict[str, Any]
SCRIPT = str(Path(__file__).resolve().parents[2] / "tools/kueue-to-values")


def kueue(kind: str, name: str, **spec: object) -> Json:
    namespace, _, name = name.rpartition("/")
    meta = {"name": name} | ({"namespace": namespace} if namespace else {})
    return {"apiVersion": "kueue.x-k8s.io/v1beta2", "kind": kind, "metadata": meta, "spec": spec}


def flavor(name: str, **labels: str) -> Json:
    return kueue("ResourceFlavor", name, nodeLabels=labels)


def quota(nominal: object, resource: str = "nvidia.com/gpu", **limits: object) -> Json:
    return {"name": resource, "nominalQuota": nominal, **limits}


def resource_groups(*groups: dict[str, list[Json]]) -> list[Json]:
    """Each group maps the names of its flavors to their quotas."""
    return [{"coveredResources": [one["name"] for one in next(iter(group.values()))],
             "flavors": [{"name": name, "resources": quotas} for name, quotas in group.items()]} for group in groups]


def cohort(name: str, *groups: dict[str, list[Json]], **spec: object) -> Json:
    return kueue("Cohort", name, resourceGroups=resource_groups(*groups), **spec)


def queue(name: str, *groups: dict[str, list[Json]], **spec: Any) -> list[Json]:
    """Returns a ClusterQueue, and its LocalQueue in the namespace of the same name."""
    return [kueue("ClusterQueue", name, resourceGroups=resource_groups(*groups), **{"namespaceSelector": {}} | spec),
            kueue("LocalQueue", f"{name}/main", clusterQueue=name)]


def two_models() -> list[Json]:
    """Two teams share 16 GPUs of the model F. Only one may use the 16 of S, most of which belong to their cohort."""
    common = {"cohortName": "lab", "preemption": {"reclaimWithinCohort": "Any"}}
    return [flavor("fast", model="F"), flavor("slow", model="S"), cohort("lab", {"slow": [quota(12)]}),
            *queue("vision", {"fast": [quota(8, borrowingLimit=4)], "slow": [quota(4)]}, **common),
            *queue("speech", {"fast": [quota(8, lendingLimit=6)]}, **common)]
