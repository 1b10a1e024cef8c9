"""StorageClasses, claims and zones for the timelines of timeline.py."""

import json

from builders import make
from timeline import node

ORDERED = "scheduling.muster/volume-ordered"
ZONE = "topology.kubernetes.io/zone"


def storage_class(at=0, **provisioner):
    """`provisioner` has the annotations of the simulation, with underscores for hyphens."""
    o = make("StorageClass", "shared", "storage.k8s.io/v1", at, provisioner="files.example.com",
             volumeBindingMode="WaitForFirstConsumer")
    o["metadata"]["annotations"] |= {"simulate.muster/" + k.replace("_", "-"): v for k, v in provisioner.items()}
    return o


def claim(name="default/data", mode="ReadWriteMany"):
    return make("PersistentVolumeClaim", name, spec={
        "accessModes": [mode], "storageClassName": "shared", "resources": {"requests": {"storage": "1Ti"}}})


def mounts(*names):
    return [{"name": name, "persistentVolumeClaim": {"claimName": name}} for name in names or ["data"]]


def zoned(*names, **how):
    """A node's zone is its first letter."""
    return [node(name, labels={ZONE: name[0]}, **how) for name in names]


def orders(run):
    """Returns the time and the node of each request for a gang's volume."""
    writes = [line for line in run.text.splitlines() if '"op":"update"' in line and ORDERED in line]
    return [(int(float(json.loads(line)["at"][:-1])), line.split('selected-node":"')[1].split('"')[0])
            for line in writes]
