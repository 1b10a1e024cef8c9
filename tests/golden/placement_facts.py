"""Where small gangs, batch pods, time slices and gangs with EFA go, and which pods ask for nodes."""

import json
from pathlib import Path

from builders import GPU, make, muster
from dra_forms import claimed
from timeline import HOUR, Case, Run, job, job_set, main, members, node, nodes, pod, service, team

HOST, ZONE, EFA = "kubernetes.io/hostname", "topology.kubernetes.io/zone", "vpc.amazonaws.com/efa"


def used(*gpus):
    return nodes(len(gpus)) + [pod(f"busy{i}", n, nodeName=f"n{i}") for i, n in enumerate(gpus) if n]


def with_amounts(o, amounts):
    if o["kind"] == "Node":
        o["status"]["allocatable"] |= amounts
    else:
        o["spec"].get("template", o)["spec"]["containers"][0]["resources"]["limits"] |= amounts
    return o


def bound_nodes(text):
    return [e["node"] for e in map(json.loads, text.splitlines()) if e.get("op") == "bind"]


class SmallGangs(Case):
    def test_they_get_the_tightest_node_that_holds_them(self):
        assert Run(used(7, 6, 3, 0), job("g", 4, gpus=1)).nodes["g"] == ["n2"] * 4

    def test_a_preference_comes_before_many_tighter_nodes(self):
        term = {"weight": 1, "preference": {"matchExpressions": [{"key": "fast", "operator": "Exists"}]}}
        wish = {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [term]}}
        cluster = used(*[4] * 20, 0, 2)
        for liked in cluster[20:22]:
            liked["metadata"].setdefault("labels", {})["fast"] = "true"
        assert Run(cluster, job("g", 4, gpus=1, affinity=wish)).nodes["g"] == ["n21"] * 4

    def test_or_else_the_fewest_without_waiting(self):
        assert Run(used(7, 7, 6, 4), job("g", 6, gpus=1)).nodes["g"] == ["n2"] * 2 + ["n3"] * 4

    def test_named_levels_decide(self):
        for levels, count in ([], 3), ([ZONE], 3), ([HOST, ZONE], 1):
            assert len(set(Run(used(7, 6, 3), job("g", 4, gpus=1), compactLevels=levels).nodes["g"])) == count

    def test_the_required_domain_is_one_with_such_a_node(self):
        zones = [node(f"n{i}", labels={ZONE: "ab"[i // 2]}) for i in range(4)]
        gang = job("g", 4, gpus=1, notes={"scheduling.muster/topology-key": ZONE})
        assert len(set(Run(zones, used(6, 6)[2:], gang).nodes["g"])) == 1

    def test_an_idle_rack_stays_whole(self):
        racks = [node(f"n{i}", labels={"nvidia.com/gpu.clique": f"r{i // 2}"}) for i in range(4)]
        assert set(Run(racks, pod("busy", nodeName="n3"), job("g", 4, gpus=1)).nodes["g"]) == {"n2"}


class Batch(Case):
    cluster = tuple(node(f"n{i}", gpus=0) for i in range(3))

    def tasks(self, cpu=8):
        return [pod(f"t-{i}", 0, cpu) for i in range(3)]

    def test_tasks_leave_whole_nodes_free(self):
        self.expect(Run(*self.cluster, self.tasks(), job("solver", 2, at=600, gpus=0, cpu=60)), solver=[600])

    def test_tasks_strand_no_gpus(self):
        tasks = [pod(f"t-{i}", 0, 4, at=3) for i in range(14)]
        self.expect(Run(nodes(4), job("old", 4, cpu=8, run=100), tasks, job("g", 4, cpu=16, at=2)), g=[100])
        self.expect(Run(nodes(4), tasks, job("g", 4, cpu=16, at=9)), g=[9])

    def test_a_modest_job_leaves_the_large_node_free(self):
        sizes = [with_amounts(node(name), {"memory": size}) for name, size in (("a", "1Ti"), ("b", "192Gi"))]
        modest, hungry = pod("modest", 2), with_amounts(pod("hungry", at=600), {"memory": "800Gi"})
        self.expect(Run(sizes, with_amounts(modest, {"memory": "32Gi"}), hungry), hungry=[600])

    def test_services_and_pods_without_requests_are_spread(self):
        assert len(set(Run(*self.cluster, service("Deployment", replicas=3, gpus=0, cpu=8)).nodes["s"])) == 3
        bare = self.tasks()
        for p in bare:
            del p["spec"]["containers"][0]["resources"]
        assert len(set(Run([with_amounts(n, {"cpu": 2}) for n in nodes(3)], bare).nodes["t"])) == 3

    def test_pods_that_may_use_more_than_they_request_are_spread(self):
        sizes = {"memory": "64Gi", "ephemeral-storage": "1Ti", "rdma/hca": 9}
        cluster = [with_amounts(node(f"n{i}", gpus=0), sizes) for i in range(3)]
        for requests, limits, count in (({"cpu": "900m"}, {}, 3), ({"cpu": 1}, {}, 1), ({"cpu": 2}, {"cpu": 4}, 3),
                                        ({"cpu": 2, "memory": "1Gi"}, {"memory": "8Gi"}, 3),
                                        ({"cpu": 2}, {"cpu": 4, "rdma/hca": 1}, 3),
                                        ({"cpu": 2, "ephemeral-storage": "1Gi"}, {"ephemeral-storage": "9Gi"}, 1)):
            tasks = [pod(f"t-{i}") for i in range(12)]
            for p in tasks:
                p["spec"]["containers"][0]["resources"] = {"requests": requests, "limits": limits}
            assert len(set(Run(cluster, tasks).nodes["t"])) == count, (requests, limits)

    def test_a_pod_with_accelerators_is_packed_whatever_its_limits(self):
        for form in list, claimed:
            modest = pod("modest", 2, 16)
            modest["spec"]["containers"][0]["resources"]["requests"] = {"cpu": 8}
            assert Run(form([with_amounts(node("a"), {"cpu": 512}), node("b"), modest])).nodes["modest"] == ["b"]

    def test_a_stated_strategy_wins_and_a_printed_default_states_none(self):
        run = Run(*self.cluster, self.tasks())
        config = json.loads(Path("config.yaml").read_text())
        Path("config.yaml").write_text(muster("config", "show", "--config", "config.yaml"))
        assert len(set(bound_nodes(run.at(9, "-o", "effects")))) == 1
        spread = {"name": "NodeResourcesFit", "args": {"scoringStrategy": {"type": "LeastAllocated"}}}
        config["profiles"][0]["pluginConfig"] += spread, {"name": "AcceleratorPacking", "args": {}}
        Path("config.yaml").write_text(json.dumps(config))
        assert len(set(bound_nodes(run.at(9, "-o", "effects")))) == 3

    def test_neuron_chips_are_not_booked_twice_if_all_pods_request_cores(self):
        cores = "aws.amazon.com/neuroncore"
        machines = [with_amounts(node(name, gpus=0), {"aws.amazon.com/neuron": 6, cores: 12}) for name in "ab"]
        server = with_amounts(pod("server", 0, 8, on="a"), {cores: 1})
        assert Run(machines, server, with_amounts(pod("score", 0, 32, at=9), {cores: 12})).nodes["score"] == ["b"]

    def test_a_stated_strategy_also_applies_beside_accelerators(self):
        for strategy, count in ("LeastAllocated", 3), ("MostAllocated", 1):
            run = Run(nodes(3), self.tasks())
            config = json.loads(Path("config.yaml").read_text())
            stated = {"name": "NodeResourcesFit", "args": {"scoringStrategy": {"type": strategy}}}
            config["profiles"][0]["pluginConfig"] += stated, {"name": "AcceleratorPacking", "args": {}}
            Path("config.yaml").write_text(json.dumps(config))
            assert len(set(bound_nodes(run.at(9, "-o", "effects")))) == count, strategy


class TimeSlices(Case):
    def sliced(self, strategy="time-slicing"):
        """Each node has two cards."""
        labels = {f"{GPU}.replicas": "4", f"{GPU}.sharing-strategy": strategy}
        return [node(f"n{i}", labels=labels) for i in range(3)]

    def test_every_card_is_used_before_one_is_shared(self):
        for count, counts in (4, [2, 2, 0]), (6, [2, 2, 2]), (12, [4, 4, 4]):
            for pods in [pod(f"g-{i}", 1) for i in range(count)], job("g", count, gpus=1):
                placed = Run(self.sliced(), pods).nodes["g"]
                assert [placed.count(f"n{i}") for i in range(3)] == counts, placed

    def test_not_under_mps_or_without_the_gate(self):
        assert set(Run(self.sliced("mps"), job("g", 4, gpus=1)).nodes["g"]) == {"n0"}
        run = Run(self.sliced(), job("g", 4, gpus=1))
        assert set(bound_nodes(run.at(9, "-o", "effects", "--feature-gates", "SpreadTimeSlices=false"))) == {"n0"}


class Efa(Case):
    def start(self, gang, key=ZONE, **args):
        cluster = [with_amounts(node(name, labels={key: name[0]}), {EFA: 4}) for name in ("a0", "a1", "b0")]
        return Run(cluster, pod("busy", run=HOUR, nodeName="a0"), gang, **args).starts["j"]

    def test_each_kind_of_gang_waits_for_one_zone(self):
        for amount, at in (4, HOUR), (0, 0):
            plain = with_amounts(job("j", 2), {EFA: amount})
            whole = job_set(plain)
            whole["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
            group = make("PodGroup", "g", "scheduling.k8s.io/v1beta1")
            group["spec"] = {"schedulingPolicy": {"gang": {"minCount": 2}}}
            native = [pod(f"j-{i}", schedulingGroup={"podGroupName": "g"}) for i in range(2)]
            foreign, native = ([with_amounts(p, {EFA: amount}) for p in pods] for pods in (members("j", 2), native))
            for gang in plain, whole, foreign, [group, *native]:
                assert self.start(gang) == [at], gang

    def test_not_without_zones_or_evidence(self):
        gang = with_amounts(job("j", 2), {EFA: 4})
        assert self.start(gang, key="other") == self.start(gang, gangEvidence=False) == [0]
        assert self.start([gang, node("system", gpus=0, labels={ZONE: "c"})], key="other") == [0]

    def test_not_with_a_minimum_of_one_or_members_in_two_zones(self):
        group = make("PodGroup", "g", "scheduling.k8s.io/v1beta1", spec={"schedulingPolicy": {"gang": {"minCount": 1}}})
        native = [with_amounts(pod(f"j-{i}", schedulingGroup={"podGroupName": "g"}), {EFA: 1}) for i in range(2)]
        assert self.start([group, *native]) == [0]
        spread = [with_amounts(p, {EFA: 1}) for p in members("j", 3)]
        spread[0]["spec"]["nodeName"], spread[1]["spec"]["nodeName"] = "a1", "b0"
        assert self.start(spread) == [HOUR]


class Purchases(Case):
    def asking(self, run, seconds):
        pods = (o for o in run.snapshot(seconds) if o["kind"] == "Pod")
        return sum(c.get("reason") == "Unschedulable" for o in pods for c in o["status"].get("conditions", []))

    def test_a_sweep_asks_only_for_what_its_limit_allows(self):
        array = job("t/grid", 20, gpus=1)
        array["metadata"]["annotations"] = {}
        for sweep in array, [pod(f"t/grid-{i}", 1) for i in range(20)]:
            for queue in team("t", limit=4), team("t", userLimit={GPU: 4}):
                run = Run(node("system", gpus=0), node("n", at=2 * HOUR, gpus=1), sweep, teams=[queue])
                assert [self.asking(run, at) for at in (60, HOUR, 3 * HOUR)] == [4, 4, 3]
            assert self.asking(Run(node("system", gpus=0), sweep, teams=[queue], clusterGrows="Never"), 60) == 20

    def test_the_next_pod_asks_when_one_leaves(self):
        pods = pod("t/a", 4, delete=60), pod("t/b", 4, at=1)
        run = Run(node("system", delete=HOUR, gpus=0), *pods, teams=[team("t", limit=4)])
        assert [self.asking(run, at) for at in (30, 90)] == [1, 1]

    def test_a_pod_hides_no_other_kind_of_job(self):
        others = pod("t/high", 4, at=1, rank="high"), pod("t/small", 1, at=1), job("t/gang", 2, gpus=2, at=1)
        assert self.asking(Run(node("system", gpus=0), pod("t/a", 4), *others, teams=[team("t", limit=4)]), 9) == 5


if __name__ == "__main__":
    main()
