#!/usr/bin/env python3
"""A group returns to the domain of its nominated nodes. Upstream does so only if no member is nominated elsewhere."""

import json
from pathlib import Path

from builders import make, muster
from timeline import Case, main, node, pod

GATES = "GenericWorkload=true,TopologyAwareWorkloadScheduling=true"


def racks_of(second, *flags):
    """Rack `a` has more nodes than the gang needs, so that its score is lower than that of rack `b`."""
    objects = [node(name, labels={"rack": name[0]}) for name in ("a0", "a1", "a2", "a3", "b0", "b1")] + [node("x0")]
    objects.append(make("PodGroup", "g", "scheduling.k8s.io/v1beta1", spec={
        "schedulingPolicy": {"gang": {"minCount": 2}}, "schedulingConstraints": {"topology": [{"key": "rack"}]}}))
    for i, nominated in enumerate(("a0", second)):
        objects.append(pod(f"g-{i}", schedulingGroup={"podGroupName": "g"})
                       | {"status": {"nominatedNodeName": nominated}})
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
    effects = map(json.loads, muster("simulate", "-f", "in.yaml", "-o", "effects", *flags).splitlines())
    return "".join(e["node"][0] for e in effects if e.get("op") == "bind")


class Domains(Case):
    def test_upstream_ignores_a_domain_that_lacks_a_nominated_node(self):
        for second, racks in ("a1", "aa"), ("", "aa"), ("x0", "bb"), ("gone", "bb"), ("b0", "bb"):
            self.assertEqual(racks_of(second, "--profile", "upstream", "--feature-gates", GATES), racks, second)

    def test_muster_ignores_a_nominated_node_that_is_in_no_domain(self):
        for second in "a1", "", "x0", "gone":
            self.assertEqual(racks_of(second), "aa", second)


if __name__ == "__main__":
    main()
