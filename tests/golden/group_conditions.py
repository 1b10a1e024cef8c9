"""The condition of a group that does not fit says how many of its pods do, and what is short."""

import json

from builders import GPU, make
from timeline import Case, Run, main, node, nodes, pod, team

API = "scheduling.k8s.io/v1beta1"
LACK = f"not enough free {GPU}"


def gang(name, size, spec=None, **how):
    policy = {"schedulingPolicy": {"gang": {"minCount": size}}}
    group = {"podGroupName": name.rpartition("/")[2]}
    pods = [pod(f"{name}-{i}", schedulingGroup=group, **how) for i in range(size)]
    return [make("PodGroup", name, API, spec=policy | (spec or {})), *pods]


def message(run, name="g"):
    found = next(o for o in run.snapshot(5) if o["metadata"]["name"] == name)
    return next(c["message"] for c in found["status"]["conditions"] if c["type"].endswith("Scheduled"))


def said(*parts, name="g", **how):
    return message(Run(*parts, until=5, **how), name).partition("; pod group preemption")[0]


class Conditions(Case):
    def test_a_resource_is_named(self):
        self.assertEqual(said(nodes(3), gang("g", 4)), f"3 of 4 required pods fit: {LACK}")
        self.assertEqual(said(nodes(1), gang("g", 3, gpus=1, cpu=30)), "2 of 3 required pods fit: not enough free cpu")
        self.assertEqual(said(node("c", gpus=0), gang("g", 2)),
                         f"0 of 2 required pods fit: no node has the resource {GPU}")
        self.assertEqual(said(nodes(1), gang("g", 1, gpus=9)), f"no pod fits: {LACK}")

    def test_other_reasons_are_named_if_room_does_not_decide(self):
        tainted = node("t") | {"spec": {"taints": [{"key": "k", "effect": "NoSchedule"}]}}
        taint = "some nodes have a taint that it does not tolerate"
        self.assertEqual(said(tainted, gang("g", 2)), f"0 of 2 required pods fit: {taint}")
        self.assertEqual(said(tainted, node("c", gpus=0), gang("g", 2)), f"0 of 2 required pods fit: {LACK}, {taint}")
        self.assertEqual(said(tainted, nodes(2), gang("g", 4)), f"2 of 4 required pods fit: {LACK}")

    def test_a_queue_is_named(self):
        text = said(nodes(4), gang("a/g", 3), teams=[team("a", limit=16)])
        self.assertIn('queue "a" is too small for the job', text)

    def test_an_early_stop_gives_no_count(self):
        group, *pods = gang("g", 3, gpus=1)
        pods[0]["spec"]["containers"][0]["resources"]["limits"][GPU] = 9
        self.assertEqual(said(nodes(3), group, pods), f"fewer than the 3 required pods fit: {LACK}")

    def test_a_domain_is_named(self):
        racks = [node(f"n{i}", labels={"rack": f"r{i // 2}"}) for i in range(5)]
        run = Run(racks, gang("g", 3, {"schedulingConstraints": {"topology": [{"key": "rack"}]}}), until=5)
        self.assertRegex(message(run), rf"^2 of 3 required pods fit in one rack \(r[01] comes closest\): {LACK};")
        self.assertIn("the job exceeds every domain: ", message(run, "g-0"))

    def test_running_members_fix_the_domain(self):
        group, *pods = gang("g", 2, {"schedulingConstraints": {"topology": [{"key": "model"}]}})
        pods[0]["spec"]["nodeName"] = "a0"
        self.assertEqual(said(node("a0"), nodes(2), group, pods),
                         f"1 of 2 required pods fit in model=A, where its other pods run: {LACK}")

    def test_a_missing_label_is_named(self):
        text = said(nodes(2), gang("g", 2, {"schedulingConstraints": {"topology": [{"key": "rack"}]}}))
        self.assertEqual(text, "no feasible placements found: none of its nodes has the label rack")

    def test_a_futile_preemption_is_counted(self):
        high = {"priorityClassName": "high"}
        text = message(Run(nodes(2), pod("low"), gang("g", 3, high, rank="high", at=1), until=5))
        self.assertEqual(text, f"1 of 3 required pods fit: {LACK}; "
                         "pod group preemption: after all possible evictions, 2 of 3 required pods fit")

    def test_a_tree_names_its_child(self):
        def ref(template):
            return {"workloadRef": {"workloadName": "w", "templateName": template}}

        policy = {"schedulingPolicy": {"gang": {"minGroupCount": 2}}}
        root = make("CompositePodGroup", "root", "scheduling.k8s.io/v1alpha3", spec=policy | ref("root"))
        a, b = (gang(name, 2, {"parentCompositePodGroupName": "root"} | ref(name)) for name in "ab")
        self.assertEqual(said(nodes(3), root, a, b, name="root"),
                         f"1 of 2 required groups fit; child b: 1 of 2 required pods fit: {LACK}")

    def test_other_counts_cause_no_write(self):
        """Each new node makes one more pod fit."""
        run = Run([node(f"n{i}", at=60 * i) for i in range(4)], gang("g", 9), until=600)
        lines = map(json.loads, run.text.splitlines())
        writes = [e for e in lines if e.get("object") == "default/g" and "required pods fit" in json.dumps(e)]
        self.assertEqual([e["op"] for e in writes if e["op"] != "event"], [writes[0]["op"]])


main()
