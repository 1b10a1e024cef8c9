"""KAI's node pools and aliases of levels carry over, and what a foreign Queue loses is reported."""

import json
import unittest
from itertools import product
from pathlib import Path
from typing import Any

from builders import make, muster
from guide_pages import findings, inputs, read, sample
from timeline import main, node, pod

Json = dict[str, Any]
KAI = "other-schedulers.md", "Switch from KAI"
POOL = "kai.scheduler/node-pool"
NODES = [node(f"{name}{i}", labels={POOL: pool} if pool else {})
         for name, pool in (("a", "prod"), ("b", "research"), ("c", "")) for i in range(2)]


def kai_queue(name: str, pool: str = "", at: int = 0, **spec: object) -> Json:
    resources = {key: {"quota": -1, "limit": -1, "overQuotaWeight": 1} for key in ("gpu", "cpu", "memory")}
    queue: Json = make("Queue", name, "scheduling.run.ai/v2", at, spec={"resources": resources, **spec})
    queue["metadata"]["labels"] = {POOL: pool} if pool else {}
    return queue


def gang(name: str, size: int = 2, **spec: object) -> list[Json]:
    members = [pod(f"{name}-{i}", schedulerName="kai-scheduler") for i in range(size)]
    for member in members:
        member["metadata"]["annotations"]["pod-group-name"] = name
    group = make("PodGroup", name, "scheduling.run.ai/v2alpha2", spec={"queue": "lab", "minMember": size, **spec})
    return [group, *members]


def effects(values: str, *parts: object) -> str:
    return str(muster("simulate", *inputs(values, *parts), "--until", "1h", "-o", "effects"))


def nodes_of(values: str, *parts: object) -> list[str]:
    return sorted(e["node"] for e in map(json.loads, effects(values, *parts).splitlines()) if e.get("op") == "bind")


def pool_label(label: str) -> str:
    """Returns the guide's values with another poolLabel. The chart's own value drops an empty one."""
    args = {"queues": {"source": "KAI", "poolLabel": label}}
    return str(sample(KAI)) + f"pluginConfig: [{json.dumps({'name': 'GangScheduling', 'args': args})}]\n"


class Pools(unittest.TestCase):
    def test_a_queue_uses_only_its_pool(self) -> None:
        for pool, expected in ("research", ["b0", "b1"]), ("", ["c0", "c1"]), ("empty", []):
            self.assertEqual(nodes_of(sample(KAI), NODES, kai_queue("lab", pool), gang("x"), gang("y")), expected)

    def test_a_leaf_goes_by_its_own_label(self) -> None:
        queues = [kai_queue("top"), kai_queue("lab", "research", parentQueue="top")]
        self.assertEqual(nodes_of(sample(KAI), NODES, queues, gang("x")), ["b0", "b1"])

    def test_a_new_label_moves_the_queue(self) -> None:
        queues = [kai_queue("lab", "empty"), kai_queue("lab", "prod", at=60)]
        self.assertEqual(nodes_of(sample(KAI), NODES, queues, gang("x")), ["a0", "a1"])

    def test_a_queue_without_a_pool_gets_no_labelled_node(self) -> None:
        objects = [*NODES[:4], kai_queue("lab"), *gang("x")]
        self.assertEqual(nodes_of(sample(KAI), objects), [])
        self.assertEqual(len(nodes_of(pool_label(""), objects)), 2)

    def test_the_commands_follow_the_schedulers_record(self) -> None:
        """A scheduler of 0.12.0 has recorded no poolLabel, and has none."""
        objects = [*NODES, kai_queue("lab", "research"), *gang("x", 6)]
        for recorded, bound in ({}, 6), ({"poolLabel": ""}, 6), ({"poolLabel": POOL}, 0):
            data = {"args": json.dumps({"source": "KAI"} | recorded)}
            self.assertEqual(len(nodes_of("", objects, make("ConfigMap", "kube-system/muster-queue-usage", data=data))),
                             bound, recorded)

    def test_the_way_back_survives_config_show(self) -> None:
        Path("values.yaml").write_text(pool_label(""))
        shown = muster("config", "show", "--config", "values.yaml")
        self.assertEqual(len(nodes_of(shown, NODES, kai_queue("lab", "research"), gang("x", 6))), 6)

    def test_with_another_pool_label_all_nodes_are_used_with_a_warning(self) -> None:
        objects = [*NODES, kai_queue("lab", "research"), kai_queue("plain"), *gang("x", 6)]
        text = f"ignored: label {POOL} (unless poolLabel is that label)"
        for values in pool_label(""), pool_label("model"):
            self.assertEqual(len(nodes_of(values, objects)), 6)
            (event,) = [line for line in effects(values, objects).splitlines() if "QueuePartlySupported" in line]
            self.assertIn(text, event)
            (found,) = findings("queue-ignored", values, objects)
            self.assertEqual((found["level"], found["object"], found["message"]), ("warning", "queue lab", text))
        self.assertEqual(json.loads(muster("config", "check", "in.yaml", "-o", "json")), [])
        self.assertNotIn("QueuePartlySupported", effects(sample(KAI), objects))
        self.assertEqual(findings("queue-ignored", sample(KAI), objects), [])


class Aliases(unittest.TestCase):
    def test_topology_levels_translates_an_alias(self) -> None:
        (levels,) = read(KAI, r"`scheduling.(topologyLevels: .*?)`")
        values = sample(KAI) + f"scheduling:\n  {levels}\n"
        racks = [node(f"n{i}", labels={"example.com/rack": rack}) for i, rack in enumerate("abcb")]
        for key, level, given, expected in (("required", "rack", values, ["n1", "n3"]),
                                            ("preferred", "rack", values, ["n1", "n3"]),
                                            ("required", "example.com/rack", values, ["n1", "n3"]),
                                            ("required", "rack", sample(KAI), [])):
            members = gang("x", topologyConstraint={"topology": "t", f"{key}TopologyLevel": level})
            self.assertEqual(nodes_of(given, racks, kai_queue("lab"), members), expected)


class Hierarchy(unittest.TestCase):
    def test_volcanos_annotations_are_reported_as_ignored(self) -> None:
        queue = make("Queue", "major", "scheduling.volcano.sh/v1beta1")
        queue["metadata"]["annotations"] = {"volcano.sh/hierarchy": "root/major", "volcano.sh/hierarchy-weights": "1/3"}
        text = ("ignored: annotation volcano.sh/hierarchy (use spec.parent), "
                "annotation volcano.sh/hierarchy-weights (use spec.weight)")
        Path("queue.yaml").write_text(json.dumps(queue))
        (checked,) = json.loads(muster("config", "check", "queue.yaml", "-o", "json"))
        self.assertEqual((checked["level"], checked["message"]), ("warning", f'queue "major": {text}'))
        values = "queues: {source: Volcano}"
        self.assertIn(text, effects(values, node("a"), queue, pod("p", schedulerName="muster")))
        self.assertEqual([one["message"] for one in findings("queue-ignored", values, node("a"), queue)], [text])


class NodeGroups(unittest.TestCase):
    LABEL, LIMITS = "volcano.sh/nodegroup-name", "volcano.sh/nodegroup-resource-limits"
    VALUES = f"queues: {{source: Volcano, poolLabel: {LABEL}}}"
    NODES = [node(f"{group}{i}", labels={"volcano.sh/nodegroup-name": group}) for group in "ht" for i in range(2)]

    def site(self, limits: str) -> list[Json]:
        queue = make("Queue", "default", "scheduling.volcano.sh/v1beta1")
        queue["metadata"]["annotations"] = {self.LIMITS: limits}
        return [*self.NODES, queue, *(pod(f"p{i}", schedulerName="muster") for i in range(4))]

    def test_a_limit_holds_in_its_group_only(self) -> None:
        for limits, expected in (({"h": {"nvidia.com/gpu": "8"}}, "htt"), ({}, "hhtt"),
                                 ({"h": {"nvidia.com/gpu": 0}, "t": {"nvidia.com/gpu": 15, "memory": "1Ti"}}, "t")):
            site = self.site(json.dumps(limits))
            self.assertEqual("".join(name[0] for name in nodes_of(self.VALUES, site)), expected)
            self.assertEqual(findings("queue-ignored", self.VALUES, site), [])

    def test_a_parents_limit_binds_no_child_as_in_volcano(self) -> None:
        parent = make("Queue", "lab", "scheduling.volcano.sh/v1beta1")
        parent["metadata"]["annotations"] = {self.LIMITS: '{"h": {"nvidia.com/gpu": 0}, "t": {"nvidia.com/gpu": 0}}'}
        site = [*self.site('{"h": {"nvidia.com/gpu": 8}}'), parent]
        site[len(self.NODES)]["spec"] = {"parent": "lab"}
        self.assertEqual("".join(name[0] for name in nodes_of(self.VALUES, site)), "htt")
        self.assertEqual([one["message"] for one in findings("queue-ignored", self.VALUES, site)],
                         [f"ignored: annotation {self.LIMITS} (the queue has children)"])

    def test_a_limit_that_cannot_be_read_holds_the_jobs(self) -> None:
        for limits in "{h: 8", "[]", '{"h": 8}', '{"h": {"cpu": "many"}}', '{"h": {"cpu": -1}}':
            self.assertEqual(nodes_of(self.VALUES, self.site(limits)), [], limits)
            self.assertRegex(effects(self.VALUES, self.site(limits)), f"annotation {self.LIMITS}.*: expected")

    def test_without_the_pool_label_it_is_reported_as_ignored(self) -> None:
        values, site = "queues: {source: Volcano}", self.site('{"h": {"nvidia.com/gpu": 0}}')
        self.assertEqual(len(nodes_of(values, site)), 4)
        self.assertEqual([one["message"] for one in findings("queue-ignored", values, site)],
                         [f"ignored: annotation {self.LIMITS} (unless poolLabel is {self.LABEL})"])

    def test_a_groups_topology_affinity_is_reported_as_ignored(self) -> None:
        member = pod("p", schedulerName="muster")
        member["metadata"]["annotations"]["scheduling.k8s.io/group-name"] = "g"
        spec = {"minMember": 1, "topologyAffinity": {"podGroupAntiAffinity": {"required": [{"topologyTier": 1}]}}}
        group = make("PodGroup", "g", "scheduling.volcano.sh/v1beta1", spec=spec)
        self.assertIn("ignored: topologyAffinity", effects("", node("a"), group, member))


class Values(unittest.TestCase):
    def test_protect_covered_alone_counts_beside_the_flag_queues(self) -> None:
        Path("teams.yaml").write_text("- {name: lab}")
        objects = node("a"), make("Queue", "default", "scheduling.volcano.sh/v1beta1"), pod("p")
        for protects, flags in product((False, True), (["--queues", "teams.yaml"], ["--queues", "Volcano"], [])):
            said = muster("simulate", *inputs(json.dumps({"queues": {"protectCovered": protects}}), *objects), *flags)
            self.assertEqual("\nqueues: source" in said, bool(flags), said)
            self.assertEqual("protectCovered false" in said, bool(flags) and not protects, said)


main()
