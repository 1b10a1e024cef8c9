"""Objects as an API server stores them, as a dump or served by a mock."""

import contextlib
import json
import os
import subprocess
import time
from email.utils import parsedate_to_datetime

from stand_in import stand_in

MUSTER, GPU = os.environ["MUSTER"], "amd.com/gpu"


def at(minute):
    return f"2026-07-01T08:{minute:02}:00Z"


def stored(version, kind, name, owner=None, labels=None, **fields):
    meta = {"name": name, "uid": name, "resourceVersion": "1", "creationTimestamp": at(1), "labels": labels or {}}
    if kind not in ("Node", "NodeClaim", "DeviceClass", "ClusterQueue"):
        meta["namespace"] = "lab"
    if owner:
        meta["ownerReferences"] = [{"apiVersion": "batch/v1" if owner[0] == "Job" else "apps/v1", "kind": owner[0],
                                    "name": owner[1], "uid": owner[1], "controller": True}]
    return {"apiVersion": version, "kind": kind, "metadata": meta, **fields}


def node(name="n1", gpus=4, labels=None, now=2, ready="True", **allocatable):
    capacity = {"cpu": "8", "pods": "20", **({GPU: str(gpus)} if gpus else {})}
    return stored("v1", "Node", name, labels=labels, status={
        "capacity": capacity, "allocatable": capacity | allocatable, "conditions": [
            {"type": "Ready", "status": ready, "reason": "Beat", "lastHeartbeatTime": at(now)}]})


def spec(gpus=2, **fields):
    amounts = {GPU: str(gpus)} if gpus else {}
    return {"priority": 0, **fields, "containers": [{
        "name": "c", "image": "i", "env": [{"name": "T", "value": "PRIVATE"}],
        "resources": {"limits": amounts, "requests": amounts}}]}


def pod(name="p", owner=None, status=None, **fields):
    return stored("v1", "Pod", name, owner, spec=spec(**fields), status={"phase": "Pending", **(status or {})})


def waits(reason, message="", **fields):
    return [{"name": "c", "state": {"waiting": {"reason": reason, "message": message}}, **fields}]


def crashes(message=""):
    return waits("CrashLoopBackOff", restartCount=9,
                 lastState={"terminated": {"exitCode": 2, "reason": "Error", "message": message}})


def bound(states, name="p", init=(), **fields):
    return pod(name, nodeName="n1", status={"containerStatuses": states, "initContainerStatuses": init}, **fields)


def daemon(name, where="n1", states=None):
    return pod(f"{name}-x", ("DaemonSet", name), gpus=0, nodeName=where, status={
        "phase": "Running", "containerStatuses": states or crashes(),
        "conditions": [{"type": "Ready", "status": "False"}]})


def event(about, reason, message, minute=2, source="kubelet", level="Warning", **subject):
    kind, name = about.split("/")
    subject = {"kind": kind, "name": name, **({} if kind.startswith("Node") else {"namespace": "lab"}), **subject}
    made = stored("v1", "Event", f"{name}.{minute}", involvedObject=subject, reason=reason, message=message,
                  type=level, source={"component": source}, lastTimestamp=at(minute))
    made["metadata"]["namespace"] = subject.get("namespace", "default")
    return made


def present():
    """A live command judges ages by the server's clock, which is the real one by default."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def dump(items):
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def muster(*words, items=None, text=None, code=3):
    text = dump(items) if items else text
    done = subprocess.run([MUSTER, *words, *(["-f", "-"] if text else [])], input=text, text=True,
                          capture_output=True, check=False)
    assert done.returncode == code, done
    return done


@contextlib.contextmanager
def running(*command):
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        try:
            yield process.stdout
        finally:
            process.terminate()


@contextlib.contextmanager
def cluster(items, prefix="", date=None):
    with stand_in(date and parsedate_to_datetime(date).timestamp(), items, prefix) as server:
        yield server.flag
