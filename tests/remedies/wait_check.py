"""Checks properties of `muster explain`, for remedy_check.py.

Every entry has a remedy or says what is unknown. The jobs that a wait names can finish in a
simulation, and the waiting job then starts. Kueue is not simulated: a team queue with the same limit
takes its place in the seeded situations, and in stored ones `explain` must find the quota free.
No job waits for itself, and none is cut to "at most N" if it requests no more.
"""

import collections
import copy
import dataclasses
import json
import random
import re
import subprocess
from pathlib import Path

from remedy_situations import GPU, Doc, doc, owned, pod

KUEUE, VOLCANO = "kueue.x-k8s.io", "scheduling.volcano.sh/v1beta1"
SCHEDULERS = {"Volcano": "volcano", "KAI": "kai-scheduler"}
STAYS = r'"waiting"|"kind": "(Replica|Stateful|Daemon)Set"'  # A pod that matches does not end.


class Wrong(Exception):
    """A remedy that must not be given."""


def as_list(docs: list[Doc]) -> str:
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": docs})


def run(muster: str, command: str, docs: list[Doc]) -> str:
    result = subprocess.run([muster, *command.split(), "-f", "-", "-o", "json"], input=as_list(docs),
                            text=True, capture_output=True, check=False)
    if result.returncode not in (0, 3):
        raise Wrong(f"muster {command} exited with {result.returncode}: {result.stderr}")
    return result.stdout


@dataclasses.dataclass
class Dump:
    docs: list[Doc]
    queues: str = "none"  # The simulation enforces this source,
    extra: list[Doc] = dataclasses.field(default_factory=list)  # and also gets these objects.
    complete: bool = False  # The dump has all that muster needs to decide on a wait for `train`.


# ---- situations ----

def from_flow(line: str) -> Doc:
    """Reads an object in YAML's flow style."""
    def quoted(word: re.Match[str]) -> str:
        plain = re.fullmatch(r'".*|-?\d+|true|false|null', word[0])
        return word[0] if plain else json.dumps(word[0].strip("' "))

    words = r""""(?:\\.|[^"\\])*"|'[^']*'|(?! )(?:[^\n\[\]{},:]|:(?! ))+"""
    return dict(json.loads(re.sub(r", *}", "}", re.sub(words, quoted, line))))


def stored(path: Path) -> Dump:
    """Reads a List that has one object on each line."""
    return Dump([from_flow(line[2:]) for line in path.read_text().splitlines() if line.startswith("- ")])


def queue_objects(system: str, limit: int) -> list[Doc]:
    free = {"quota": -1, "limit": -1}
    flavor = {"name": "any", "resources": [{"name": GPU, "nominalQuota": limit}]}
    team = doc("v1", "ConfigMap", "muster-queues", data={
        "queues.yaml": json.dumps([{"name": "lab", "limit": {GPU: limit}, "namespaces": ["default"]}])})
    team["metadata"]["namespace"] = "kube-system"
    return {
        "Quota": [doc("v1", "ResourceQuota", "lab", spec={"hard": {f"requests.{GPU}": limit}})],
        "none": [], "ConfigMap": [team],
        "Volcano": [doc(VOLCANO, "Queue", "lab", spec={"capability": {GPU: limit}})],
        "KAI": [doc("scheduling.run.ai/v2", "Queue", "lab", spec={
            "resources": {"cpu": free, "memory": free, "gpu": {"quota": limit, "limit": limit}}})],
        "Kueue": [doc(f"{KUEUE}/v1beta2", "ResourceFlavor", "any"),
                  doc(f"{KUEUE}/v1beta2", "LocalQueue", "lab", spec={"clusterQueue": "lab"}),
                  doc(f"{KUEUE}/v1beta2", "ClusterQueue", "lab", spec={
                      "namespaceSelector": {},
                      "resourceGroups": [{"coveredResources": [GPU], "flavors": [flavor]}]})],
    }[system]


def job(system: str, name: str, gpus: int, nodes: list[str]) -> list[Doc]:
    """Returns a gang with a pod for each node; the pod of an empty name is pending."""
    if system == "Quota" and not any(nodes):
        template = {"spec": pod("", 100, gpus, restartPolicy="Never")["spec"]}
        return [doc("batch/v1", "Job", name, status={},
                    spec={"parallelism": len(nodes), "completions": len(nodes), "template": template})]
    spec = {"minMember": len(nodes), "queue": "lab"}
    docs = [doc("scheduling.run.ai/v2alpha2", "PodGroup", name, spec=spec) if system == "KAI"
            else doc(VOLCANO, "PodGroup", name, spec=spec, status={"phase": "Running"})]
    for i, node in enumerate(nodes):
        member = pod(f"{name}-{i}", 100, gpus, priority=0, schedulerName=SCHEDULERS.get(system, "muster"))
        resources = member["spec"]["containers"][0]["resources"]
        resources["requests"] = resources["limits"]
        member["metadata"]["annotations"] = {
            "pod-group-name" if system == "KAI" else "scheduling.k8s.io/group-name": name}
        member["status"] = {"phase": "Pending", "conditions": [
            {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "no"}]}
        if node:
            member["spec"]["nodeName"], member["status"] = node, {"phase": "Running"}
        if name.startswith("broken") and not i:
            member["status"] = {"phase": "Pending", "containerStatuses": [
                {"name": "main", "state": {"waiting": {"reason": "ErrImagePull", "message": "no"}}}]}
        if system == "Kueue" and not any(nodes):
            member["spec"]["schedulingGates"] = [{"name": f"{KUEUE}/admission"}]
        docs.append(member)
    if system == "Kueue":
        usage = {"flavors": {GPU: "any"}, "resourceUsage": {GPU: gpus * len(nodes)}}
        docs.append(doc(
            f"{KUEUE}/v1beta2", "Workload", name,
            spec={"queueName": "lab", "podSets": [{"count": len(nodes), "template": pod("", 100, gpus)}]},
            status={"admission": {"clusterQueue": "lab", "podSetAssignments": [usage]}} if any(nodes)
            else {"conditions": [{"type": "QuotaReserved", "status": "False", "message": "no"}]}))
    if name.startswith("loose"):  # It is no gang.
        docs = [d | {"metadata": d["metadata"] | {"annotations": {}}} for d in docs[1:]]
    kind = ("apps/v1", "StatefulSet") if name.startswith("service") else ("batch/v1", "Job")
    return [owned(d, *kind, name) for d in docs]


def seeded(seed: int) -> Dump:
    """The job `train` waits among jobs, services, jobs that cannot start and partly bound gangs."""
    rng = random.Random(seed)
    system = ["none", "ConfigMap", "Volcano", "KAI", "Kueue", "Quota"][seed % 6]
    free = {f"node-{i}": 8 for i in range(rng.randint(2, 4))}
    limit = left = 99 if system == "none" else rng.choice([8, 16, 24])
    docs = [doc("v1", "Node", name, status={"allocatable": {"cpu": "64", "pods": "99", GPU: "8"}})
            for name in free]
    for i in range(6):
        role = rng.choice(["batch"] * 3 + ["service", "broken"] + ["half", "loose"] * 2 * (system == "none"))
        gpus = rng.choice([4, 8])
        nodes = [name for name in free if free[name] >= gpus][:min(rng.randint(1, 2), left // gpus)]
        for name in nodes:
            free[name] -= gpus
            left -= gpus
        if nodes:
            docs += job(system, f"{role}{i}", gpus, nodes + [""] * (role in ("half", "loose")))
    docs += job(system, "train", rng.choice([4, 8]), [""] * rng.randint(1, 3)) + queue_objects(system, limit)
    for d in docs:
        d["metadata"] |= {"uid": d["kind"] + d["metadata"]["name"], "resourceVersion": "1"}
        if "ownerReferences" in d["metadata"]:
            d["metadata"]["namespace"] = "default"
    if system == "Kueue":
        return Dump(docs, "ConfigMap", queue_objects("ConfigMap", limit), True)
    return Dump(docs, "none" if system == "Quota" else system, complete=True)


# ---- simulating ----

def job_of(d: Doc, docs: list[Doc]) -> str:
    """Returns the name of the outermost owner; the jobs of a situation have distinct names."""
    for owner in d["metadata"].get("ownerReferences", []):
        found = (o for o in docs if (o["kind"], o["metadata"]["name"]) == (owner["kind"], owner["name"]))
        return job_of(next(found, {"metadata": owner | {"ownerReferences": []}}), docs)
    return str(d["metadata"]["name"])


def without(dump: Dump, jobs: set[str]) -> list[Doc]:
    return copy.deepcopy([d for d in dump.docs if job_of(d, dump.docs) not in jobs])


def runs(muster: str, dump: Dump, name: str, ended: set[str]) -> bool:
    """Returns whether all pods of the job get a node if it is the next to be tried."""
    docs = [d for d in without(dump, ended)
            if d["kind"] != "Pod" or "nodeName" in d["spec"] or job_of(d, dump.docs) == name]
    for d in docs:
        if job_of(d, dump.docs) == name and "spec" in d:
            d["spec"].pop("schedulingGates", None)
            if d["spec"].pop("suspend", False) or d.get("status") == {}:  # Only a written job gets pods.
                del d["metadata"]["uid"], d["status"]
    after = json.loads(run(muster, f"simulate --queues {dump.queues}", docs + dump.extra))["items"]
    pods = [d for d in after if d["kind"] == "Pod" and job_of(d, dump.docs) == name]
    wanted = [d["spec"].get("parallelism", 1) for d in docs if (d["kind"], d["metadata"]["name"]) == ("Job", name)]
    return len(pods) >= max(wanted, default=1) and all("nodeName" in d["spec"] for d in pods)


def finishing(muster: str, dump: Dump, subject: str) -> set[str]:
    """Returns the jobs with bound pods that finish, one after another, while the subject waits."""
    pods = [(job_of(d, dump.docs), d) for d in dump.docs if d["kind"] == "Pod"]
    able = ({name for name, d in pods if "nodeName" in d["spec"]} - {subject}
            - {name for name, d in pods if re.search(STAYS, json.dumps(d))})
    ended = able - {name for name, d in pods if "nodeName" not in d["spec"]}
    while more := {name for name in able - ended if runs(muster, dump, name, ended)}:
        ended |= more
    return ended


# ---- the properties ----

def entries(muster: str, docs: list[Doc]) -> list[tuple[str, Doc]]:
    found = [json.loads(line) for line in run(muster, "explain -A", docs).splitlines()]
    return [(e.get("job", e["name"]).split("/")[-1], e) for e in found]


def has_answer(entry: Doc) -> bool:
    return bool(entry["fixes"] or entry.get("advice"))


def amount(text: str) -> float:
    number, unit = re.findall(r"([\d.]+)(\w*)", text)[0]
    power = {"": 0, "m": -1, "k": 1, "K": 1, "M": 2, "G": 3, "T": 4}[unit[:1]]
    return float(float(number) * (1024 if unit.endswith("i") else 1000) ** power)


def awaited_by(entry: Doc) -> set[str]:
    """Returns the jobs that any advice or remedy waits for, alone or with other changes."""
    changes = [c for fix in entry["fixes"] for c in fix.get("changes", []) if c["kind"] == "waitForJobs"]
    return {key.split("/")[-1] for keys in [entry.get("waitsFor", [])] + [c["jobs"] for c in changes]
            for key in keys}


def check_claims(entry: Doc) -> None:
    advice = entry.get("advice", "")
    if str(entry.get("job", entry["name"])).split("/")[-1] in awaited_by(entry) or "for its own" in advice:
        raise Wrong("it waits for itself")
    for most in re.findall(r"to at most (\S+)", advice):
        if amount(re.findall(r"requested (\d\w*)", entry["cause"])[0]) <= amount(most):
            raise Wrong(f"it requests at most {most} already")
    if "failingChild" in entry:  # It shows only that child; remedy_check.py compares the edited fields.
        return
    requests = [pair.split() for c in entry["classes"] for pair in c["request"].split(", ")]
    for changes in (fix.get("changes", []) for fix in entry["fixes"]):
        renamed = {c["key"]: c["newKey"] for c in changes if c["kind"] == "correctResourceName"}
        for c in (c for c in changes if c["kind"] == "lowerRequest"):
            limit = c.get("amount", 0) / (1000 if c["key"] == "cpu" else 1)
            if not any(renamed.get(r[0], r[0]) == c["key"] and amount(r[1]) > limit for r in requests):
                raise Wrong(f"it requests at most {limit} {c['key']} already")


def ending_in(wait: Doc, dump: Dump) -> list[str]:
    """A wait with a time names the last jobs to end on its nodes; the others there may end earlier."""
    jobs = list(wait["jobs"])
    if "seconds" in wait:
        jobs += [job_of(d, dump.docs) for d in dump.docs if d["kind"] == "Pod"
                 and d["spec"].get("nodeName") in wait["nodes"] and not re.search(STAYS, json.dumps(d))]
    return jobs


def check_entry(muster: str, dump: Dump, name: str, entry: Doc) -> str:
    if not has_answer(entry):
        raise Wrong("it has no remedy and does not say what is unknown")
    check_claims(entry)
    named = awaited_by(entry) - ({"train"} if "would be placed before it" in entry["cause"] else set())
    if named and not named <= finishing(muster, dump, name):
        raise Wrong(f"not all of {sorted(named)} can finish")
    advice = entry.get("advice", "")
    waits = [entry.get("waitsFor", [])] if advice else [
        ending_in(fix["changes"][0], dump) for fix in entry["fixes"]
        if [c["kind"] for c in fix.get("changes", [])] == ["waitForJobs"]]
    awaited = {key.split("/")[-1] for jobs in waits for key in jobs}
    if awaited:
        if not runs(muster, dump, name, awaited):
            raise Wrong(f"it does not start after {sorted(awaited)}")
        if entry["facts"].get("reportedBy") == "Kueue" and (
                "quota is free" not in dict(entries(muster, without(dump, awaited)))[name]["advice"]):
            raise Wrong(f"Kueue has no quota for it after {sorted(awaited)}")
        return "waits"
    if dump.complete and "will not help" in entry["cause"] + advice:
        if runs(muster, dump, name, finishing(muster, dump, name)):
            raise Wrong("waiting does help")
        return "endless"
    return "other"


def check_all(muster: str, count: int) -> int:
    """Checks the stored situations and `count` seeded ones, and returns the number of faults."""
    folder = Path(__file__).parent.parent / "golden/situations"
    dumps = {path.name: stored(path) for path in sorted(folder.glob("*.yaml"))}
    dumps |= {f"wait seed {seed}": seeded(seed) for seed in range(count)}
    seen: collections.Counter[str] = collections.Counter()
    for label, dump in dumps.items():
        for name, entry in entries(muster, dump.docs):
            try:
                seen[check_entry(muster, dump, name, entry)] += 1
            except Wrong as error:
                seen["wrong"] += 1
                print(f"{label}: {name}: {error}: {entry['cause']}")
    print(f"{seen.total()} entries of {len(dumps)} dumps: {seen['waits']} waits end, "
          f"{seen['endless']} are rightly ruled out, {seen['wrong']} entries are wrong")
    return seen["wrong"] + (not seen["waits"])
