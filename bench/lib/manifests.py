"""Pieces of the objects that the generators of loads print, as one JSON object per line."""
import json
from typing import Any

Json = dict[str, Any]
GPU, DRIVER, DRA = "nvidia.com/gpu", "gpu.example.com", "resource.k8s.io/v1"


def emit(version: str, kind: str, metadata: Json, **rest: Any) -> None:
    print(json.dumps({"apiVersion": version, "kind": kind, "metadata": metadata, **rest}))


def when(event: str, second: int) -> Json:
    return {f"simulate.muster/{event}": f"{second}s"} if second else {}


def controller(version: str, kind: str, name: str) -> list[Json]:
    return [{"controller": True, "apiVersion": version, "kind": kind, "name": name, "uid": name}]


def container(millicores: int, mib: int, gpus: int = 0) -> Json:
    limits = {"cpu": f"{millicores}m", "memory": f"{mib}Mi"} | ({GPU: str(gpus)} if gpus else {})
    return {"containers": [{"name": "main", "image": "main", "resources": {"limits": limits}}]}


def emit_agents(node: int, count: int, times: Json) -> None:
    """Print the DaemonSet pods of a node."""
    for agent in range(count):
        emit("v1", "Pod", {"name": f"agent-{agent}-{node}", "namespace": "kube-system", "annotations": times,
                           "ownerReferences": controller("apps/v1", "DaemonSet", f"agent-{agent}")},
             spec=container(50, 128) | {"nodeName": f"node-{node}", "priorityClassName": "system-node-critical",
                                        "tolerations": [{"operator": "Exists"}]})


def emit_queues(guarantees: dict[str, int], resource: str) -> None:
    """Print a queue for each team, whose namespace has the team's name."""
    text = json.dumps([{"name": t, "guarantee": {resource: n}, "namespaces": [t]} for t, n in guarantees.items()])
    emit("v1", "ConfigMap", {"name": "muster-queues", "namespace": "kube-system"}, data={"queues.yaml": text})


def claim_spec(gpus: int) -> Json:
    return {"devices": {"requests": [{"name": "gpu", "exactly": {"count": gpus, "deviceClassName": DRIVER}}]}}


def emit_device_class(namespaces: list[str]) -> None:
    """Print the class, and in each namespace the claim templates gpu-1 to gpu-8."""
    selector = {"cel": {"expression": f'device.driver == "{DRIVER}"'}}
    emit(DRA, "DeviceClass", {"name": DRIVER}, spec={"selectors": [selector]})
    for namespace in namespaces:
        for gpus in (1, 2, 4, 8):
            emit(DRA, "ResourceClaimTemplate", {"name": f"gpu-{gpus}", "namespace": namespace},
                 spec={"spec": claim_spec(gpus)})


def emit_slice(node: int, gpus: int, times: Json) -> None:
    name = f"node-{node}"
    devices = [{"name": f"gpu-{i}", "attributes": {"serial": {"int": 8 * node + i}}} for i in range(gpus)]
    emit(DRA, "ResourceSlice", {"name": name, "annotations": times},
         spec={"nodeName": name, "driver": DRIVER, "devices": devices,
               "pool": {"name": name, "resourceSliceCount": 1, "generation": 1}})


def emit_allocated_claim(namespace: str, pod: str, node: str, gpus: range) -> Json:
    """Print the claim of a running pod, and return what the pod's status says of it."""
    devices = [{"driver": DRIVER, "pool": node, "device": f"gpu-{i}", "request": "gpu"} for i in gpus]
    term = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]}
    emit(DRA, "ResourceClaim",
         {"name": pod, "namespace": namespace, "ownerReferences": controller("v1", "Pod", pod)},
         spec=claim_spec(len(gpus)),
         status={"reservedFor": [{"name": pod, "uid": pod, "resource": "pods"}],
                 "allocation": {"nodeSelector": {"nodeSelectorTerms": [term]}, "devices": {"results": devices}}})
    return {"resourceClaimStatuses": [{"name": "gpu", "resourceClaimName": pod}]}
