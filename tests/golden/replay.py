"""A replay gives the engine what the recorded run gave it, and admits no object a second time."""

import json
from pathlib import Path

from builders import make, muster
from timeline import Case, main, node, pod


def stored(o):
    o["metadata"] |= {"uid": o["metadata"]["name"], "resourceVersion": "7"}
    return o


def priority_class(name, value, **rest):
    return stored(make("PriorityClass", name, "scheduling.k8s.io/v1", value=value, **rest))


def aloof(name, revision):
    """The pod avoids all others or, once admission has merged its key, only those of its revision."""
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {}, "matchLabelKeys": ["revision"]}
    o = pod(name, gpus=1, affinity={"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}})
    o["metadata"]["labels"] = {"revision": revision}
    return o


def record(*objects, flags=()):
    """Returns the names of the pods that were bound, and the lines of the recording."""
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, [node("n0"), *objects])))
    text = muster("simulate", "-f", "in.yaml", "-o", "effects", "--record", "run.jsonl", *flags)
    assert text.startswith("{"), text
    bound = [e["object"].rpartition("/")[2] for e in map(json.loads, text.splitlines()) if e.get("op") == "bind"]
    return bound, [json.loads(line) for line in Path("run.jsonl").read_text().splitlines()]


def replay(lines, **head):
    Path("edited.jsonl").write_text("".join(json.dumps(line) + "\n" for line in [lines[0] | head, *lines[1:]]))
    return muster("simulate", "--replay", "edited.jsonl")


def unmarked(lines):
    """Neither a scheduler nor a release up to 0.5.0 marks stored objects."""
    return [{key: value for key, value in line.items() if key != "stored"} for line in lines]


class Admission(Case):
    def test_the_recorded_priority_counts(self):
        situations = {
            "unknown class": [],
            "another value": [priority_class("high", -1)],
            "another policy": [priority_class("high", 9, preemptionPolicy="Never")],
            "later default": [priority_class("high", 9), priority_class("usual", 20, globalDefault=True)],
        }
        low = stored(pod("a", priority=0))
        high = stored(pod("b", rank="high", priority=9, preemptionPolicy="PreemptLowerPriority"))
        for name, classes in situations.items():
            with self.subTest(name):
                bound, lines = record(*classes, low, high)
                self.assertEqual(bound, ["b"])
                self.assertIn("same effects", replay(lines))
                self.assertIn("same effects", replay(unmarked(lines)))

    def test_a_group_keeps_its_priority(self):
        spec = {"schedulingPolicy": {"gang": {"minCount": 1}}, "priorityClassName": "gone", "priority": 9}
        group = stored(make("PodGroup", "g", "scheduling.k8s.io/v1beta1", spec=spec))
        member = stored(pod("b", rank="gone", priority=9, schedulingGroup={"podGroupName": "g"}))
        bound, lines = record(group, stored(pod("a", priority=0)), member)
        self.assertEqual(bound, ["b"])
        self.assertIn("same effects", replay(lines))

    def test_label_keys_of_written_pods_are_merged(self):
        bound, lines = record(aloof("a", "1"), aloof("b", "2"))
        self.assertEqual(bound, ["a", "b"])
        self.assertIn("same effects", replay(lines))

    def test_a_label_added_after_admission_changes_no_selector(self):
        bound, lines = record(stored(aloof("a", "1")), stored(aloof("b", "2")), flags=["--profile", "upstream"])
        self.assertEqual(bound, ["a"])
        self.assertIn("same effects", replay(lines))
        self.assertIn("same effects", replay(unmarked(lines), cluster="live"))


class Head(Case):
    def test_the_timeout_of_unschedulable_pods_counts(self):
        _, lines = record(pod("a", gpus=9), pod("b", at=120), flags=["--profile", "upstream"])
        self.assertIn("same effects", replay(lines, unschedulableSeconds=300))
        self.assertIn("steps differ", replay(lines, unschedulableSeconds=10))
        for wrong in 0, "5m", 2**62:
            self.assertIn('line 1: "unschedulableSeconds" is no duration', replay(lines, unschedulableSeconds=wrong))


class Aside(Case):
    def test_a_damaged_or_late_line_is_refused(self):
        _, (head, first, *rest) = record(pod("a"))
        good = {"lineage": -7, "gang": 0, "until": first["at"] + 10**12, "unread": False}
        line = {"at": first["at"], "aside": good}
        self.assertIn("same effects", replay([head, line, first, *rest]))
        self.assertIn("same effects", replay([head, line | {"aside": good | {"kin": True}}, first, *rest]))
        self.assertIn('line 3: "aside" must precede', replay([head, first, line, *rest]))
        for wrong in 1, {}, good | {"gang": "g"}, good | {"until": -1}:
            self.assertIn('line 2: "aside" needs', replay([head, line | {"aside": wrong}, first, *rest]))


main()
