"""A job that asks for a topology keeps its node affinity, and is confined no more than it asks."""

from builders import make
from timeline import Case, Run, main, members, node, pod


def racks():
    return [node(f"{rack}{i}", labels={"example.com/rack": rack}) for rack in "ab" for i in range(2)]


class Affinity(Case):
    def test_preferred_node_affinity_chooses_the_rack(self):
        for kind, least, most, gpus in ("key", 2, 2, 8), ("preferred", 2, 2, 8), ("key", 2, 2, 0), ("key", 1, 1, 8), \
                ("key", 2, 3, 8):
            for rack in "ab":
                term = {"matchExpressions": [{"key": "model", "operator": "In", "values": [rack.upper()]}]}
                wish = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1, "preference": term}]}
                gang = members("j", least, range(most), gpus=gpus, affinity={"nodeAffinity": wish})
                for p in gang:
                    p["metadata"]["annotations"][f"scheduling.muster/topology-{kind}"] = "example.com/rack"
                with self.subTest(kind=kind, least=least, most=most, gpus=gpus, rack=rack):
                    assert {name[0] for name in Run(racks(), gang, until=60).nodes["j"]} == {rack}


class Tiers(Case):
    def racks_used(self, size, tier, **args):
        hyper_nodes = [make("HyperNode", rack, "topology.volcano.sh/v1alpha1", spec={"tier": 1, "members": [
            {"type": "Node", "selector": {"regexMatch": {"pattern": f"^{rack}"}}}]}) for rack in "ab"]
        spec = {"minMember": size, "networkTopology": {"mode": "hard", "highestTierAllowed": tier}}
        pods = [pod(f"j-{i}") for i in range(size)]
        for p in pods:
            p["metadata"]["annotations"]["scheduling.k8s.io/group-name"] = "j"
        group = make("PodGroup", "j", "scheduling.volcano.sh/v1beta1", spec=spec)
        return len({name[0] for name in Run(racks(), hyper_nodes, group, pods, until=60, **args).nodes.get("j", [])})

    def test_a_tier_above_the_highest_hyper_node_is_the_cluster(self):
        assert [self.racks_used(3, 2), self.racks_used(2, 2), self.racks_used(3, 1)] == [2, 1, 0]

    def test_a_tier_of_the_configuration_stays_required(self):
        levels = {"2": "example.com/rack"}
        assert [self.racks_used(size, 2, topologyLevels=levels) for size in (2, 3)] == [1, 0]


if __name__ == "__main__":
    main()
