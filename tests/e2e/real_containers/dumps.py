"""Writes the cluster's objects as kubectl lists them, for tests/golden/real_cluster.py.

Left out are other namespaces, the machine's identity and versions, mounts and bookkeeping.
"""
import json
from pathlib import Path

from harness.plane import Plane

FOLDER = "dumps"
KINDS = "nodes,pods,jobs,priorityclasses,deviceclasses,resourceslices,resourceclaims,resourceclaimtemplates"
DROPPED = ("nodeInfo", "images", "volumes", "volumeMounts", "resourceVersion", "managedFields",
           "kubectl.kubernetes.io/last-applied-configuration")


def trimmed(value: object) -> object:
    if isinstance(value, dict):
        return {key: trimmed(inner) for key, inner in value.items() if key not in DROPPED}
    return [trimmed(inner) for inner in value] if isinstance(value, list) else value


def write(plane: Plane, namespace: str, name: str) -> None:
    def listed(*arguments: str) -> list[dict]:
        return json.loads(plane.kubectl("get", *arguments, "-n", namespace, "-o", "json"))["items"]
    items = listed(KINDS) + listed("events", "--field-selector", "type=Warning")
    lines = ",\n".join(json.dumps(trimmed(item), separators=(",", ":")) for item in items)
    for path in (plane.directory, plane.binaries):
        assert path not in lines, f"the dump {name} names {path}"
    Path(plane.path(FOLDER)).mkdir(exist_ok=True)
    Path(plane.path(FOLDER, f"{name}.json")).write_text(f'{{"apiVersion":"v1","kind":"List","items":[\n{lines}\n]}}\n')
