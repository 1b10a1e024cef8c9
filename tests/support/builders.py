"""Manifests as dictionaries, and a call of the program that MUSTER names."""

import json
import os
import subprocess

MUSTER = os.path.realpath(os.environ["MUSTER"])
GPU = "nvidia.com/gpu"


def make(kind, name, api="v1", at=0, **rest):
    namespace, _, name = name.rpartition("/")
    meta = {"name": name, "annotations": {"simulate.muster/arrive-at": f"{at}s"} if at else {}}
    return {"apiVersion": api, "kind": kind, "metadata": meta | ({"namespace": namespace} if namespace else {}), **rest}


def document(teams):
    return make("ConfigMap", "kube-system/muster-queues", data={"queues.yaml": json.dumps(teams)})


def muster(*args):
    done = subprocess.run([MUSTER, *args], capture_output=True, text=True, check=False)
    assert done.returncode >= 0, done.stderr
    return done.stdout or done.stderr
