"""A job that fits an empty cluster, in several forms, and the single faults that can be planted in it."""

import random
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

Doc = dict[str, Any]
API, GPU, RACK = "scheduling.k8s.io/v1beta1", "nvidia.com/gpu", "example.com/rack"
CLASSES = {"basement": -5, "normal": 130, "polite": 130, "express": 2400}
WORDS = ["alder", "birch", "cedar", "ginkgo", "hazel", "juniper", "larch", "maple", "poplar", "rowan", "spruce"]
NATIVE = ("pods", "job", "tree")  # The user writes their groups.
FORMS = (*NATIVE, "scheduling", "annotated", "jobset")


def name_of(o: Doc) -> str:
    return str(o["metadata"]["name"])


def later(o: Doc) -> Doc:
    return o | {"metadata": o["metadata"] | {"annotations": {"simulate.muster/arrive-at": "1m"}}}


class Site:
    """`groups` has the root first. `members` has each pod, Job or JobSet with one of its pod specs."""

    def __init__(self, form: str, rng: random.Random) -> None:
        self.form, self.rng = form, rng
        self.ns, self.gpus = rng.choice(["default", "lab"]), rng.choice([4, 8])
        self.name, self.other, *children = rng.sample(WORDS, 4)
        self.groups: list[Doc] = []
        self.members: list[tuple[Doc, Doc]] = []
        self.extra: list[Doc] = []
        sizes = [rng.randint(2, 4) for _ in children[:2 if form in ("tree", "jobset") else 1]]
        self.size = sum(sizes)
        self.nodes = -(-self.size * self.gpus // 8) + rng.randint(0, 2)
        if form == "tree":
            self.add_tree(dict(zip(children, sizes, strict=True)))
        elif form == "jobset":
            self.add_job_set(dict(zip(children, sizes, strict=True)))
        elif form in NATIVE:
            self.add_group(self.name, self.size, as_job=form == "job")
        else:
            self.add_job(self.name, self.size)

    def make(self, api: str, kind: str, name: str, spec: Doc) -> Doc:
        return {"apiVersion": api, "kind": kind, "metadata": {"name": name, "namespace": self.ns}, "spec": spec}

    def pod_spec(self, group: str = "") -> Doc:
        spec = {"schedulerName": "muster", "restartPolicy": "Never",
                "containers": [{"name": "main", "image": "trainer", "resources": {"limits": {GPU: self.gpus}}}]}
        return spec | ({"schedulingGroup": {"podGroupName": group}} if group else {})

    def job_spec(self, size: int, group: str = "") -> Doc:
        return {"parallelism": size, "completions": size, "completionMode": "Indexed", "backoffLimit": 99,
                "template": {"spec": self.pod_spec(group)}}

    def add_job(self, name: str, size: int, group: str = "") -> None:
        job = self.make("batch/v1", "Job", name, self.job_spec(size, group))
        if self.form == "annotated":
            job["metadata"]["annotations"] = {"scheduling.muster/gang": "true"}
        elif self.form == "scheduling":
            job["spec"]["scheduling"] = {"schedulingPolicy": {"gang": {"minCount": size}}}
        self.members.append((job, job["spec"]["template"]["spec"]))

    def add_job_set(self, sizes: dict[str, int]) -> None:
        specs = {role: self.job_spec(size) for role, size in sizes.items()}
        roles = [{"name": role, "template": {"spec": spec}} for role, spec in specs.items()]
        job_set = self.make("jobset.x-k8s.io/v1alpha2", "JobSet", self.name, {"replicatedJobs": roles})
        job_set["metadata"]["annotations"] = {"scheduling.muster/gang": "true"}
        self.members += [(job_set, spec["template"]["spec"]) for spec in specs.values()]

    def add_group(self, name: str, size: int, as_job: bool, **spec: object) -> None:
        self.groups.append(self.make(API, "PodGroup", name, {"schedulingPolicy": {"gang": {"minCount": size}}} | spec))
        if as_job:
            self.add_job(f"run-{name}", size, name)
            return
        pods = [self.make("v1", "Pod", f"{name}-{i}", self.pod_spec(name)) for i in range(size)]
        self.members += [(pod, pod["spec"]) for pod in pods]

    def add_tree(self, sizes: dict[str, int]) -> None:
        def reference(template: str) -> Doc:
            return {"workloadRef": {"workloadName": "plan", "templateName": template}}

        policy = {"schedulingPolicy": {"gang": {"minGroupCount": len(sizes)}}}
        self.groups.append(self.make(API, "CompositePodGroup", self.name, policy | reference("all")))
        for child, size in sizes.items():
            self.add_group(child, size, False, parentCompositePodGroupName=self.name, **reference(child))

    def has_bare_pods(self) -> bool:
        return self.form in ("pods", "tree")

    def specs(self) -> list[Doc]:
        return [spec for _, spec in self.members]

    def parts(self) -> list[tuple[Doc, Doc]]:
        """Returns whatever has a priorityClassName, with the object that it is in."""
        return [(group, group["spec"]) for group in self.groups] + self.members

    def set_class(self, name: str) -> None:
        for _, spec in self.parts():
            spec["priorityClassName"] = name

    def gang(self) -> Doc:
        """Returns the gang policy of one group of pods."""
        holder = self.groups[-1]["spec"] if self.groups else self.members[0][0]["spec"]["scheduling"]
        policy: Doc = holder["schedulingPolicy"]["gang"]
        return policy

    def objects(self) -> list[Doc]:
        classes = [{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": name},
                    "value": value, "preemptionPolicy": "Never" if name == "polite" else "PreemptLowerPriority"}
                   for name, value in CLASSES.items()]
        nodes = [{"apiVersion": "v1", "kind": "Node", "metadata": {"name": f"n{i}", "labels": {RACK: "r0"}},
                  "status": {"allocatable": {"cpu": 64, "memory": "512Gi", "pods": 110, GPU: 8}}}
                 for i in range(self.nodes)]
        owners = {id(owner): owner for owner, _ in self.members}
        return [*classes, *nodes, *self.groups, *owners.values(), *self.extra]


@dataclass
class Planted:
    """What the commands must say, and all that they may say."""

    topic: str  # a key of planted_answers.TOPICS; empty if the job has no fault
    facts: list[str] = field(default_factory=list)  # names and values that a detailed answer has
    implied: tuple[str, ...] = ()  # topics that follow from the fault
    editable: set[str] | None = None  # names of the objects that a remedy may change; None: all of the job
    priority: int | None = None  # the highest that the job asks for, if its parts differ
    is_late: bool = False  # The fault arrives after a minute.
    runs: bool = False  # The job starts nevertheless.


def nothing(s: Site) -> Planted:
    if s.rng.random() < 0.5:
        s.set_class("normal")
    return Planted("", runs=True)


def missing_group(s: Site) -> Planted:
    gone = name_of(s.groups.pop(0))
    return Planted("missing group", [gone], editable={gone})


def misspelt_group(s: Site) -> Planted:
    typo = s.name[0] + s.name[2] + s.name[1] + s.name[3:]
    for spec in s.specs():
        spec["schedulingGroup"]["podGroupName"] = typo
    return Planted("missing group", [typo], implied=("no pods",))


def missing_child(s: Site) -> Planted:
    child = name_of(s.groups.pop())
    s.members = [(pod, spec) for pod, spec in s.members if spec["schedulingGroup"]["podGroupName"] != child]
    return Planted("too few", ["1 of"], editable={s.name})


def minimum_too_high(s: Site) -> Planted:
    s.gang()["minCount"] += 1
    s.nodes += 1
    return Planted("too few", [str(s.gang()["minCount"])], implied=("minimum",))


def differing(s: Site, usual: str, odd: str) -> tuple[set[str], set[str]]:
    """Gives one part, or all pods, another class. Returns the names of those objects, and of the others."""
    s.set_class(usual)
    chosen = s.rng.choice([[part] for part in s.parts()] + [s.members, [s.parts()[0]]])
    for _, spec in chosen:
        spec["priorityClassName"] = odd
    for _, spec in s.parts():
        if not spec["priorityClassName"]:
            del spec["priorityClassName"]
    names = {name_of(o) for o, _ in chosen}
    return names, {name_of(o) for o, _ in s.parts()} - names


def priority_differs(s: Site) -> Planted:
    usual, odd = s.rng.sample(["", "basement", "normal", "express"], 2)
    changed, others = differing(s, usual, odd)
    old, new = CLASSES.get(usual, 0), CLASSES.get(odd, 0)
    return Planted("priority", [str(old), str(new)], editable=changed if new < old else others, priority=max(old, new))


def policy_differs(s: Site) -> Planted:
    changed, others = differing(s, *s.rng.sample(["normal", "polite"], 2))
    return Planted("preemption policy", ["Never", "PreemptLowerPriority"], priority=CLASSES["normal"],
                   editable=others if s.name in changed else changed)


def scheduler_differs(s: Site) -> Planted:
    pod, spec = s.rng.choice(s.members)
    spec["schedulerName"] = s.rng.choice(["default-scheduler", "mustre"])
    # No profile takes a pod of mustre, so the scheduler's own message, which the details quote, counts one pod less.
    implied = ("too few", "minimum") if spec["schedulerName"] == "mustre" else ()
    return Planted("scheduler", [spec["schedulerName"]], implied, editable={name_of(pod)})


def unknown_label(s: Site) -> Planted:
    for spec in s.specs():
        spec["nodeSelector"] = {"example.com/tier": s.other}
    return Planted("selector", editable={name_of(o) for o, _ in s.members})


def misspelt_resource(s: Site) -> Planted:
    for spec in s.specs():
        spec["containers"][0]["resources"]["limits"] = {"nvidia.com/gpus": s.gpus}
    return Planted("resource name", ["nvidia.com/gpus"], editable={name_of(o) for o, _ in s.members})


def unknown_topology(s: Site) -> Planted:
    key, owner = f"example.com/{s.other}", s.parts()[0][0]
    if s.form in ("annotated", "jobset"):
        owner["metadata"]["annotations"]["scheduling.muster/topology-key"] = key
    else:
        owner["spec"].get("scheduling", owner["spec"])["schedulingConstraints"] = {"topology": [{"key": key}]}
    return Planted("topology", [key], editable={name_of(owner)})


def too_large(s: Site) -> Planted:
    s.gpus, s.nodes = 8, s.size - 1
    for spec in s.specs():
        spec["containers"][0]["resources"]["limits"][GPU] = 8
    return Planted("room", [GPU])


def spare_member(s: Site) -> Planted:
    too_large(s)
    s.gang()["minCount"] = s.rng.randint(1, s.size - 1)
    return Planted("room", [GPU], runs=True)


def raised_minimum(s: Site) -> Planted:
    group = s.groups[0]
    minimum = s.size + s.rng.randint(1, 2)
    s.extra.append(later(group) | {"spec": group["spec"] | {"schedulingPolicy": {"gang": {"minCount": minimum}}}})
    # Until the scheduler has judged the gang, its objects cannot tell this from a loss. So the run goes on.
    idle = {"name": "idle", "annotations": {"simulate.muster/arrive-at": "1h"}}
    s.extra.append({"apiVersion": "v1", "kind": "Namespace", "metadata": idle})
    return Planted("minimum", [str(minimum)], implied=("too few",), is_late=True, runs=True)


def preemptor(s: Site) -> Planted:
    """It needs every node, so it evicts the whole job."""
    s.set_class("normal")
    for group in s.groups if s.rng.random() < 0.5 else []:
        group["spec"]["disruptionMode"] = {"all": {}}
    s.gpus, express = 8, {"priorityClassName": "express"}
    policy = {"schedulingPolicy": {"gang": {"minCount": s.nodes}}}
    pods = [s.make("v1", "Pod", f"{s.other}-{i}", s.pod_spec(s.other) | express) for i in range(s.nodes)]
    s.extra += map(later, [s.make(API, "PodGroup", s.other, policy | express), *pods])
    return Planted("eviction", implied=("room",), is_late=True)


FAULTS: dict[Callable[[Site], Planted], tuple[str, ...]] = {
    nothing: FORMS,
    missing_group: NATIVE,
    misspelt_group: ("pods", "job"),
    missing_child: ("tree",),
    minimum_too_high: NATIVE,
    priority_differs: NATIVE,
    policy_differs: NATIVE,
    scheduler_differs: ("pods", "tree"),
    unknown_label: FORMS,
    misspelt_resource: FORMS,
    unknown_topology: FORMS,
    too_large: FORMS,
    spare_member: ("pods", "job", "scheduling"),
    raised_minimum: ("pods", "job"),
    preemptor: FORMS,
}
# Any 15 seeds in a row have each fault, and 90 have each in all of its forms.
ROUND = len(FAULTS)


def plant(seed: int) -> tuple[str, Site, Planted]:
    turn, index = divmod(seed, ROUND)
    fault, forms = list(FAULTS.items())[index]
    site = Site(forms[(turn + index) % len(forms)], random.Random(seed))
    return fault.__name__, site, fault(site)
