"""Jobs, nodes and team queues of a cluster at one moment, and what the commands say about them."""

import json
import os
import subprocess
from datetime import datetime, timedelta

from timeline import HOUR

GPU = "nvidia.com/gpu"
NOW = datetime(2027, 3, 9, 12)
MINUTE = 60


def date(seconds=0):
    return (NOW + timedelta(seconds=seconds)).strftime("%Y-%m-%dT%H:%M:%SZ")


def stored(version, kind, name, age=0, **fields):
    ns, _, name = name.rpartition("/")
    meta = {"name": name, "uid": f"{kind}-{ns}-{name}", "resourceVersion": "1", "creationTimestamp": date(-age)}
    return {"apiVersion": version, "kind": kind, "metadata": meta | ({"namespace": ns} if ns else {}), **fields}


def nodes(count, labels=None):
    status = {"allocatable": {"cpu": "64", "pods": "99", GPU: "8"},
              "conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": date()}]}
    made = [stored("v1", "Node", f"n{i}", 999 * HOUR, status=status) for i in range(count)]
    for n in made:
        n["metadata"]["labels"] = labels or {}
    return made


def job(name, age, on=(), size=1, deadline=0, ran=0, gpus=8, priority=0, total=0, backoff=99):
    """It runs on those nodes, or waits. With `ran`, it has finished after that long."""
    size = len(on) or size
    amounts = {GPU: str(gpus)} if gpus else {"cpu": "1"}
    spec = {"schedulerName": "muster", "restartPolicy": "Never", "priority": priority,
            "containers": [{"name": "c", "image": "i", "resources": {"limits": amounts, "requests": amounts}}]}
    spec |= {"activeDeadlineSeconds": deadline} if deadline else {}
    template = {"spec": {key: value for key, value in spec.items() if key != "priority"}}
    owner = stored("batch/v1", "Job", name, age, status={"active": size}, spec={
        "parallelism": size, "completions": total or size, "backoffLimit": backoff, "template": template})
    if size > 1 and not total:
        owner["metadata"]["annotations"] = {"scheduling.muster/gang": "true"}
    pods = []
    for i in range(size):
        status = {"phase": "Running", "startTime": date(-age)} if on else {"phase": "Pending", "conditions": [
            {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "lastTransitionTime": date(-age)}]}
        if ran:
            end = {"terminated": {"exitCode": 0, "finishedAt": date(ran - age)}}
            status |= {"phase": "Succeeded", "containerStatuses": [{"name": "c", "state": end}]}
        pod = stored("v1", "Pod", f"{name}-{'bcdfghjklmnpqrstvwxz'[i] * 5}", age, status=status,
                     spec=spec | ({"nodeName": f"n{on[i]}"} if on else {}))
        pod["metadata"]["ownerReferences"] = [{"apiVersion": "batch/v1", "kind": "Job", "controller": True,
                                               "name": owner["metadata"]["name"], "uid": owner["metadata"]["uid"]}]
        pods.append(pod)
    return [owner, *pods]


def by(user, objects):
    """Gives the pods among the objects that user, or with an empty name none."""
    for o in objects:
        if user and o["kind"] == "Pod":
            o["metadata"]["labels"] = {"scheduling.muster/user": user}
    return objects


def written(name, deadline=HOUR, **how):
    made = job(name, 0, deadline=deadline, **how)[0]
    return [{key: value for key, value in made.items() if key != "status"}
            | {"metadata": {key: made["metadata"][key] for key in ("name", "namespace")}}]


def queues(*teams, half_life="0s", **usage):
    data = {"args": json.dumps({"source": "ConfigMap", "reclaim": "Guarantee", "usageHalfLife": half_life}),
            "schedulerNames": "muster"} | usage
    return [stored("v1", "ConfigMap", "kube-system/muster-queues", HOUR, data={"queues.yaml": json.dumps(teams)}),
            stored("v1", "ConfigMap", "kube-system/muster-queue-usage", HOUR, data=data)]


def eviction(pod, age):
    ns, name = pod.split("/")
    return [stored("v1", "Event", f"{pod}.1", age, reason="Preempted", type="Normal", lastTimestamp=date(-age),
                   involvedObject={"kind": "Pod", "namespace": ns, "name": name},
                   message="Preempted by pod ops/urgent-0 on node n0")]


class Cluster:
    def __init__(self, *parts):
        self.text = json.dumps({"apiVersion": "v1", "kind": "List", "items": [o for part in parts for o in part]})

    def run(self, *words):
        done = subprocess.run(
            [os.environ["MUSTER"], *words, "-f", "-"], input=self.text, text=True, capture_output=True, check=False
        )
        assert done.returncode in (0, 3), done
        self.code, self.stderr = done.returncode, done.stderr
        return done.stdout

    def forecast(self, *flags):
        return json.loads(self.run("forecast", "-o", "json", *flags))

    def waits(self, *flags):
        """Returns the expected wait of each job in whole minutes, in the order of the starts."""
        return [(i["name"], i["startsInSeconds"] // MINUTE if "expectedStart" in i else None)
                for i in self.forecast(*flags)["items"]]

    def explain(self, name, *flags):
        return self.run("explain", f"job/{name}", *flags)

    def answer(self, name):
        return json.loads(self.explain(name, "-o", "json"))
