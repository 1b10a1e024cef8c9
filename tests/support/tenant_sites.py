"""Random sites in which every name of a namespace has that namespace's mark, and every workload a secret."""

import json
import random
import re
from typing import Any

from kueue_objects import flavor, kueue, quota, resource_groups
from stored_jobs import HOUR, MINUTE, date, eviction, job, nodes, queues, stored
from timeline import team

Json = dict[str, Any]
SECRET = "hunter2"
MARK = re.compile(r"zq\d+x")
ODD_NAME = '<b>&"\x1b[31m\x07\nforged line\u202e\x9b\x7f%s'
FATES = {"plain": 12, "stuck": 1, "evicted": 2, "refused": 1, "crashing": 1, "kueue": 2, "sweep": 2, "late": 1}


def accounts(users_by_team: dict[str, dict[str, list[int]]]) -> Json:
    head = {"version": 1, "since": date(-900 * HOUR), "until": date(-MINUTE), "gaps": [], "interrupted": []}
    month = json.dumps(users_by_team)
    return stored("v1", "ConfigMap", "kube-system/muster-accounts",
                  data={"accounts.json": json.dumps(head), "2027-02": month, "2027-03": month})


def strict_queue(spaces: list[str]) -> list[Json]:
    """Kueue admits nothing of these namespaces before the oldest job."""
    shared = kueue("ClusterQueue", "all", queueingStrategy="StrictFIFO", namespaceSelector={},
                   resourceGroups=resource_groups({"any": [quota(64)]}))
    return [flavor("any"), shared, *(kueue("LocalQueue", f"{ns}/main", clusterQueue="all") for ns in spaces)]


def in_kueue(owner: Json) -> Json:
    """Returns the job's Workload."""
    meta = owner["metadata"]
    workload = kueue("Workload", f"{meta['namespace']}/job-{meta['name']}", queueName="main", podSets=[
        {"name": "main", "count": 1, "template": owner["spec"]["template"]}])
    workload["metadata"] |= {"creationTimestamp": meta["creationTimestamp"], "ownerReferences": [
        {"apiVersion": "batch/v1", "kind": "Job", "name": meta["name"], "uid": meta["uid"], "controller": True}]}
    meta["labels"] = {"kueue.x-k8s.io/queue-name": "main"}
    owner |= {"spec": owner["spec"] | {"suspend": True}, "status": {}}
    return workload


class TenantSite:
    def __init__(self, seed: int) -> None:
        self.dice = dice = random.Random(seed)
        self.spaces = [f"zq{i}x" for i in range(dice.randint(2, 6))]
        self.free = list(range(dice.randint(3, 10)))
        self.uids: list[str] = []
        self.objects: list[Json] = [*nodes(len(self.free)), *strict_queue(self.spaces)]
        if dice.random() < 0.3:
            self.objects[0]["spec"] = {"unschedulable": True}
        if dice.random() < 0.8:
            self.add_teams()
        for number in range(dice.randint(6, 20)):
            self.add_job(dice.choice(self.spaces), number)

    def add_teams(self) -> None:
        """Teams span namespaces, so that teammates and the users of the accounts are strangers too."""
        count = self.dice.randint(1, min(3, len(self.spaces)))
        members = {f"team-{i}": self.spaces[i::count] for i in range(count)}
        teams = [team(name, self.dice.choice([0, 8, 16, 24]), self.dice.choice([0, 0, 24, 32]), namespaces=spaces,
                      **self.dice.choice([{}, {"minRuntime": "3h"}, {"maxRuntime": "4h"}]))
                 for name, spaces in members.items()]
        self.objects += [*queues(*teams), accounts({
            name: {f"user-{ns}": [self.dice.randrange(10**6), 3, 0, 1] for ns in spaces}
            for name, spaces in members.items()})]

    def add_job(self, ns: str, number: int) -> None:
        dice = self.dice
        fate, size = dice.choices(list(FATES), list(FATES.values()))[0], dice.choice([1, 1, 2, 3])
        runs = size <= len(self.free) and fate != "kueue" and dice.random() < 0.8
        on = [self.free.pop() for _ in range(size)] if runs else []
        owner, *pods = job(f"{ns}/run{number}-{ns}", dice.randint(2, 300) * MINUTE, on=on, size=size,
                           deadline=dice.choice([0, 6, 9, 30]) * HOUR, priority=dice.choice([0, 0, 0, 9, 99]),
                           total=9 * (fate == "sweep"))
        for holder in owner["spec"]["template"], *pods:
            holder["spec"]["containers"][0] |= {"command": [SECRET], "env": [{"name": "KEY", "value": SECRET}]}
            user = f"user-{ns}{ODD_NAME * (number % 3 == 0)}"
            holder.setdefault("metadata", {})["annotations"] = {"metaflow/user": user, "example.com/key": SECRET}
        stranger = f"of another namespace (UID {dice.choice(self.uids or ['none'])})"
        self.uids.append(owner["metadata"]["uid"])
        if fate == "kueue":
            pods = [in_kueue(owner)]
        elif fate == "late":
            owner["spec"]["activeDeadlineSeconds"] = 6 * HOUR
            owner["status"]["startTime"] = owner["metadata"]["creationTimestamp"]
        elif fate == "evicted":
            pods.append(eviction(f"{ns}/run{number}-{ns}-zzzzz", MINUTE)[0]
                        | {"message": f"Preempted by a job {stranger} on node n0"})
        elif fate == "refused" and not runs:
            pods[0]["status"]["conditions"][0]["message"] = f"cannot evict pod {stranger}"
        elif fate in ("stuck", "crashing") and runs:
            reason = "ImagePullBackOff" if fate == "stuck" else "CrashLoopBackOff"
            pods[0]["status"] |= {"phase": "Pending" if fate == "stuck" else "Running", "containerStatuses": [
                {"name": "c", "restartCount": 9, "state": {"waiting": {"reason": reason, "message": SECRET}}}]}
        self.objects += [owner, *pods]
