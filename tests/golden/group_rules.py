"""The rules for groups that Kubernetes v1.38 shares with muster, and the two kinds of tree on which they differ."""

import json
import subprocess
import unittest

from builders import MUSTER, make

GATES = "GenericWorkload=true,TopologyAwareWorkloadScheduling=true,CompositePodGroup=true"
API = "scheduling.k8s.io/v1beta1"


def node(name, cpu=8, gpus=1):
    room = {"cpu": cpu, "memory": "32Gi", "pods": 110, "nvidia.com/gpu": gpus}
    made = make("Node", name, status={"allocatable": room})
    made["metadata"]["labels"] = {"kubernetes.io/hostname": name}
    return made


def rank(name, value, **rest):
    return make("PriorityClass", name, "scheduling.k8s.io/v1", value=value, **rest)


def pod(name, group=None, started=None, gpus=1, **spec):
    amounts = {"cpu": 1, "nvidia.com/gpu": gpus}
    spec["containers"] = [{"name": "c", "image": "x", "resources": {"requests": amounts, "limits": amounts}}]
    if group:
        spec["schedulingGroup"] = {"podGroupName": group}
    status = {"status": {"phase": "Running", "startTime": f"2026-01-0{started}T00:00:00Z"}} if started else {}
    return make("Pod", name, spec=spec, **status)


def group(name, parent=None, **spec):
    if parent:
        spec |= {"parentCompositePodGroupName": parent, "workloadRef": {"workloadName": "w", "templateName": name}}
    return make("PodGroup", name, API, spec={"schedulingPolicy": {"gang": {"minCount": 1}}} | spec)


def composite(name, parent=None, **spec):
    spec |= {"schedulingPolicy": {"gang": {"minGroupCount": 1}},
             "workloadRef": {"workloadName": "w", "templateName": name}}
    return make("CompositePodGroup", name, API, spec=spec | ({"parentCompositePodGroupName": parent} if parent else {}))


def muster(*args, objects):
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
    done = subprocess.run([MUSTER, *args, "-f", "-"], input=text, capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done.stderr
    return done.stdout


class Run:
    def __init__(self, profile, *objects):
        out = muster("simulate", "--profile", profile, "--feature-gates", GATES, "-o", "effects", objects=objects)
        effects = [json.loads(line) for line in out.splitlines()]
        named = [(e["object"].removeprefix("default/"), e) for e in effects if "object" in e]
        self.bound = {name: e["node"] for name, e in named if e["op"] == "bind"}
        self.evicted = [name for name, e in named if e["op"] == "delete"]
        patches = [(name, e) for name, e in named if e["op"] == "patch"]
        self.reasons = {name: c["reason"] for name, e in patches for c in e["conditions"]
                        if "InitiallyScheduled" in c["type"]}
        self.nominated = {name for name, e in patches if e.get("nominatedNodeName")}


def both(*objects):
    return [Run(profile, *objects) for profile in ("muster", "upstream")]


class Shared(unittest.TestCase):
    def test_a_group_takes_the_node_with_the_cheapest_victim_although_another_scores_higher(self):
        classes = rank("low", 1), rank("mid", 5), rank("high", 10)
        running = (pod("cheap", started=1, nodeName="a", priorityClassName="low"),
                   pod("dear", started=2, nodeName="b", priorityClassName="mid"))
        urgent = group("g", priorityClassName="high"), pod("p", "g", priorityClassName="high")
        for run in both(node("a"), node("b", cpu=64), *classes, *running, *urgent):
            assert (run.evicted, run.bound) == (["cheap"], {"p": "a"})

    def test_a_member_that_goes_alone_ranks_as_a_pod_upstream(self):
        running = pod("old", started=1, nodeName="a"), group("v"), pod("young", "v", started=2, nodeName="a")
        urgent = group("g", priorityClassName="high"), pod("p", "g", priorityClassName="high")
        assert Run("upstream", node("a", gpus=2), rank("high", 10), *running, *urgent).evicted == ["young"]

    def test_an_empty_selector_spreads_among_all_pods(self):
        spread = [{"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "DoNotSchedule",
                   "labelSelector": {}}]
        pods = pod("x", gpus=0, nodeName="a"), pod("p", gpus=0, topologySpreadConstraints=spread)
        for run in both(node("a", cpu=64), node("b"), *pods):
            assert run.bound == {"p": "b"}

    def test_a_gang_is_bound_without_nominations(self):
        gang = group("g", schedulingPolicy={"gang": {"minCount": 3}}), *(pod(f"p{i}", "g") for i in range(3))
        for run in both(node("a", gpus=3), *gang):
            assert (len(run.bound), run.nominated) == (3, set())

    def test_every_group_of_five_levels_gets_a_condition(self):
        tree = composite("t1"), *(composite(f"t{i}", f"t{i - 1}") for i in (2, 3, 4)), group("g", "t4")
        for run in both(node("a"), *tree, pod("p", "g")):
            assert run.reasons == dict.fromkeys(["t1", "t2", "t3", "t4", "g"], "Scheduled")

    def test_an_invalid_group_has_the_reason_of_the_api(self):
        flat = group("flat"), pod("p", "flat", priorityClassName="high")
        tree = composite("t"), group("g", "t"), pod("q", "g", priorityClassName="high")
        for run in both(node("a"), rank("high", 10), *flat, *tree):
            assert not run.bound
            assert run.reasons == {"flat": "PodGroupError", "g": "PodGroupError", "t": "CompositePodGroupError"}

    def test_a_group_takes_never_from_its_class(self):
        polite = rank("polite", 10, preemptionPolicy="Never")
        gang = group("g", priorityClassName="polite"), pod("p", "g", priorityClassName="polite")
        for run in both(node("a"), polite, *gang):
            assert run.bound == {"p": "a"}


class Different(unittest.TestCase):
    def check(self, *tree):
        objects = node("a"), *tree, pod("p", "g")
        assert Run("muster", *objects).bound == {"p": "a"}
        upstream = Run("upstream", *objects)
        assert (upstream.bound, upstream.reasons) == ({}, {"t": "CompositePodGroupError", "g": "PodGroupError"})

    def test_a_basic_child_under_a_gang(self):
        self.check(composite("t"), group("g", "t", schedulingPolicy={"basic": {}}))

    def test_a_child_that_goes_singly_under_a_parent_that_goes_whole(self):
        self.check(composite("t", disruptionMode={"all": {}}), group("g", "t", disruptionMode={"single": {}}))


class Commands(unittest.TestCase):
    def test_status_reads_the_reasons_of_every_release(self):
        states = {"PodGroupError": "Error", "SchedulerError": "Error", "Unschedulable": "Unschedulable"}
        for reason, state in states.items():
            said = {"type": "PodGroupInitiallyScheduled", "status": "False", "reason": reason, "message": "the cause",
                    "lastTransitionTime": "2026-01-01T00:00:00Z"}
            reported = group("g") | {"status": {"conditions": [said]}}
            table = muster("status", objects=[node("a"), reported, pod("p", "g")])
            assert " Waiting " in table and f" {state}: the cause" in table, table
            assert "the cause" in table


if __name__ == "__main__":
    unittest.main()
