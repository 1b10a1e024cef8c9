"""Queue amounts per node pool, and what else a queue counts. POOL_SEEDS sets the number of timelines."""

import json
import os
import random
import tempfile
import unittest
from itertools import pairwise, product
from pathlib import Path
from types import SimpleNamespace

from builders import GPU, document, make, muster
from pool_builders import H, T, claim, claimant, devices, gang, node, pod, queues, random_load

SEEDS = range(int(os.environ.get("POOL_SEEDS", "20")))


NODES = [node(name) for name in ("h1", "h2", "t1", "t2")]


class Run:
    """It has the times and nodes of the bindings, and the evictions."""

    def __init__(self, *objects, nodes=NODES, gang_args=None, packs=True, **queue_args):
        args = {"queues": {"poolLabel": "model"} | queue_args} | (gang_args or {})
        config = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration"}
        config["profiles"] = [{"pluginConfig": [{"name": "GangScheduling", "args": args}]}]
        if not packs:
            config["profiles"][0]["plugins"] = {"multiPoint": {"disabled": [{"name": "AcceleratorPacking"}]}}
        Path("config.yaml").write_text(json.dumps(config))
        Path("in.yaml").write_text("\n---\n".join(json.dumps(o) for o in (*nodes, *objects)))
        self.flags = ["--pool-label", "model", "--queues", queue_args.get("source", "ConfigMap")]
        self.text = self.ask("simulate", "-o", "effects")
        assert self.text.startswith("{"), self.text
        self.nodes, self.times, self.evicted = {}, {}, []
        for e in map(json.loads, self.text.splitlines()):
            name = e.get("object", "").rpartition("/")[2]
            if e.get("op") == "bind":
                self.nodes[name], self.times[name] = e["node"], float(e["at"][:-1])
            elif e.get("op") == "delete":
                self.evicted.append(name)

    def ask(self, *args):
        return muster(*args, "-f", "in.yaml", "--config", "config.yaml")

    def pools(self, *names):
        return "".join(self.nodes.get(name, "-")[0] for name in names)

    def report(self):
        Path("end.yaml").write_text(self.ask("simulate", "-o", "yaml").replace("simulate.muster/", "past/"))
        return json.loads(muster("top", "queues", "-f", "end.yaml", "-o", "json", *self.flags))

    def amounts(self, queue, field):
        of = next(q for q in self.report()["queues"] if q["name"] == queue)["resources"]
        return {name: amounts[field] for name, amounts in of.items() if field in amounts}


class Placement(unittest.TestCase):
    def test_reclaim_within_a_pool(self):
        r = Run(queues(), pod("a/old"), pod("a/new", at=5), pod("b/p", "H", at=10))
        assert (r.evicted, r.pools("old", "new", "p")) == (["new"], "hhh")

    def test_a_free_pool_comes_before_victims(self):
        r = Run(queues(), pod("a/old"), pod("a/new", at=5), pod("b/p", at=10))
        assert (r.evicted, r.pools("p")) == ([], "t")

    def test_reclaim_in_the_pool_in_which_it_is_entitled(self):
        r = Run(queues(), pod("b/x"), *(pod(f"a/p{i}", at=i) for i in (1, 2, 3)), pod("b/y", at=10))
        assert (r.evicted, r.pools("x", "y")) == (["p3"], "ht")

    def test_excess_in_one_pool_exposes_no_other(self):
        running = [pod("a/h", "H"), pod("a/x", "T"), pod("a/y", "T")]
        r = Run(queues(), *running, pod("b/p", "H", at=10), nodes=NODES[1:])
        assert (r.evicted, r.pools("p")) == ([], "-")

    def test_use_of_one_pool_spends_no_guarantee_in_another(self):
        running = [pod("a/x", "T"), pod("b/old"), pod("b/new", at=5)]
        r = Run(queues(guarantee={H: 8}), *running, pod("a/p", "H", at=10))
        assert (r.evicted, r.pools("p")) == (["new"], "h")

    def test_a_limit_sends_pods_to_the_next_pool(self):
        for pods in ([pod(f"a/g{i}") for i in range(3)], gang("a/g", 3, minimum=0)):
            r = Run(queues(limit={H: 8}), *pods)
            assert (r.pools("g0", "g1", "g2"), set(r.times.values())) == ("htt", {0})
            assert r.amounts("a", "usage") == {GPU: 24, H: 8, T: 16}

    def test_a_limit_on_the_total(self):
        assert Run(queues(limit={H: 8, GPU: 16}), *(pod(f"a/{n}") for n in "xyz")).pools(*"xyz") == "ht-"

    def test_a_gang_above_the_limit_adds_no_demand(self):
        r = Run(queues(limit={H: 8}), *gang("a/g", pool="H"))
        assert f"{H} requested 16, used 0, limit 8" in r.text and not r.nodes
        assert r.amounts("a", "demand") == {H: 0, T: 0}
        r = Run(queues(limit={H: 8}), pod("b/x", "T"), *gang("a/g", at=1))
        assert r.amounts("a", "demand") == {H: 0, T: 16}

    def test_a_gang_spans_no_pools(self):
        r = Run(queues(), pod("a/x", "H"), pod("a/y", "T"), *gang("b/g", at=5))
        assert (r.pools("g0", "g1"), r.amounts("b", "demand")) == ("--", {H: 16, T: 16})

    def test_a_forbidden_pool(self):
        r = Run(queues(pools=["T"]), pod("a/p", "H"), pod("a/q"))
        assert r.pools("p", "q") == "-t"
        assert 'pools ["T"], but the job selects nodes in ["H"]' in r.ask("explain", "-n", "a", "pod/p")

    def test_autoscalers_see_a_pod_whose_pool_is_empty(self):
        r = Run(queues(pools=["X"]), pod("a/p"), node("x1", at=60))
        assert "NotReadyForScheduling" not in r.text and "EmptyPool" in r.text
        assert (r.pools("p"), r.times["p"]) == ("x", 60)

    def test_autoscalers_do_not_see_a_job_that_may_not_use_an_empty_pool(self):
        for pool, held in (("H", "limit 8"), ("X", "selects nodes in another pool"), ("T", "")):
            terms = [{"matchExpressions": [{"key": "model", "operator": "In", "values": [pool]}]}]
            needs = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}}
            for how in ({"pool": pool}, {"affinity": needs}):
                r = Run(queues(limit={H: 8}), *gang("a/g", **how), nodes=[node("c1", {})])
                assert held in r.text and ("NotReadyForScheduling" in r.text) == bool(held), how

    def test_a_member_with_other_requests_prefers_the_pool_of_its_gang(self):
        master = pod("a/master", wants={GPU: 8, "cpu": 1}, schedulingGroup={"podGroupName": "g"})
        assert Run(queues(), *gang("a/g", 1, minimum=2, nodeName="t1"), master).pools("master") == "t"

    def test_order(self):
        term = {"weight": 1, "preference": {"matchExpressions": [{"key": "model", "operator": "In", "values": ["T"]}]}}
        likes = {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [term]}}
        assert Run(queues(), *gang("a/g", affinity=likes)).pools("g0", "g1") == "tt"
        assert Run(queues(pools=["T", "H"]), pod("a/p"), pod("c/q")).pools("p", "q") == "th"

    def test_roles_with_their_own_pools(self):
        head, *members = gang("a/g", 4)
        members[0]["spec"]["nodeSelector"] = {"model": "T"}
        members[1]["spec"]["containers"][0]["resources"] = {"limits": {"cpu": 100}}
        r = Run(queues(pools=["T", "H", ""]), node("c1", {"cpu": 100}, model=None), head, *members)
        assert r.pools("g0", "g1", "g2", "g3") == "tchh"

    def test_running_members_pin_the_pool(self):
        assert Run(queues(), *gang("a/g", 3, minimum=2)).pools("g0", "g1", "g2") == "hh-"

    def test_a_pod_with_a_node_name_is_charged(self):
        assert Run(queues(pools=["T"]), pod("a/p", nodeName="h1")).amounts("a", "usage")[H] == 8

    def test_relabelling(self):
        r = Run(queues(limit={H: 8}), pod("a/p", "H"), pod("a/q", "H"), node("h1", at=60, model="T"))
        assert (r.evicted, r.times["q"], r.pools("p", "q")) == ([], 60, "hh")
        assert f"{T} 8 16 - 24" in " ".join(r.ask("simulate").split())

    def test_topology_within_a_pool(self):
        nodes = [node(name, rack=rack) for name, rack in (("h1", "x"), ("h2", "y"), ("t1", "x"), ("t2", "x"))]
        job = gang("a/g", group={"schedulingConstraints": {"topology": [{"key": "rack"}]}})
        assert Run(queues(), *job, nodes=nodes).pools("g0", "g1") == "tt"

    def test_a_reservation_in_the_earliest_pool(self):
        ends = {"h1": 3000, "h2": 900, "t1": 600, "t2": 1200}
        running = [pod(f"c/{n}", nodeName=n, run=s, activeDeadlineSeconds=s) for n, s in ends.items()]
        r = Run(queues(), *running, *gang("c/g", at=1), pod("c/late", at=400))
        assert (r.pools("g0", "g1", "late"), r.times["g0"], r.times["late"]) == ("tth", 1200, 900)

    def test_moves_stay_within_a_pool(self):
        small = pod("c/small", wants={GPU: 4}, nodeName="t1")
        small["metadata"]["annotations"]["scheduling.muster/movable"] = "true"
        owner = {"apiVersion": "example.com/v1", "kind": "Worker", "name": "w", "uid": "w", "controller": True}
        small["metadata"]["ownerReferences"] = [owner]
        for taken, moved in ((4, ["small"]), (6, [])):
            fixed = [pod(f"c/{n}", wants={GPU: taken if n == "t2" else 4}, nodeName=n) for n in ("h1", "h2", "t2")]
            r = Run(queues(), small, *fixed, pod("c/big"), gang_args={"consolidateAfter": "1m"})
            assert (r.evicted, "moving to node t2" in r.text) == (moved, bool(moved))

    def test_device_classes(self):
        jobs = [o for name in ("a/p", "a/q") for o in (claim(name, "x.example.com", 2), claimant(name))]
        r = Run(queues(limit={"deviceclass/x.example.com@H": 2}), *devices("x.example.com", "h1", "t1"), *jobs)
        assert r.pools("p", "q") == "ht"

    def test_more_pools_than_bits(self):
        nodes = [node(f"n{i}", model=f"m{i}") for i in range(70)]
        assert len(Run(queues(), *(pod(f"c/p{i}") for i in range(70)), nodes=nodes).nodes) == 70


class Commands(unittest.TestCase):
    def test_explain(self):
        r = Run(queues(limit={H: 8}), pod("b/x", nodeName="t1"), *gang("a/g"))
        text = r.ask("explain", "-n", "a", "podgroup/g", "-o", "wide")
        lines = [x for x in text.splitlines() if x.split()[:1] == ["pool"]]
        assert len(lines) == 2 and "limit 8" in lines[0] and "T (would borrow)" in lines[1], lines

    def test_a_nominee_is_not_called_entitled_in_other_pools(self):
        running = [pod(f"{ns}/{n}", nodeName=n) for ns, n in (("a", "h1"), ("b", "t1"), ("b", "t2"))]
        text = Run(queues(limit={H: 8}), *running, pod("a/p")).ask("explain", "-n", "a", "pod/p", "-o", "wide")
        assert "T (entitled)" in text and "H (entitled)" not in text, text

    def test_units_and_warning(self):
        Run(queues(limit={"cpu@H": "1500m", "memory@X": "2Gi"}))
        text = muster("top", "queues", "-f", "in.yaml", "--pool-label", "model")
        assert all(part in text for part in (H, "1500m", "2Gi", 'label model: "X"')), text

    def test_invalid_documents(self):
        for teams, message in (
            ([{"guarantee": {H: 1}}, {"guarantee": {GPU: 1}}], "also guaranteed in total"),
            ([{"pools": ["H"]}, {"parent": "q0", "pools": ["T"]}], 'may not use "T"'),
            ([{"pools": "H"}], "expected a list"),
            ([{"pools": [{}]}], "expected a value"),
            ([{"limit": {H + "@T": 1}}], "expected a value"),
            ([{"limit": {"@H": 1}}], "unknown resource"),
            ([{"pools": [f"p{i}"]} for i in range(64)], "more than 63 pools"),
        ):
            Path("q.yaml").write_text(json.dumps([{"name": f"q{i}"} | t for i, t in enumerate(teams)]))
            assert message in muster("config", "check", "q.yaml"), message
        r = Run(queues(), pod("a/p"), poolLabel="")
        assert "pools need the argument queues.poolLabel" in r.text and not r.nodes

    def test_trace(self):
        Path("nodes.yaml").write_text("\n---\n".join(map(json.dumps, NODES)))
        Path("q.yaml").write_text(json.dumps([{"name": "a", "limit": {H: 0, T: 8}}]))
        Path("jobs.csv").write_text("submit,duration,gpus,team\n0,3600,8,a\n0,3600,8,a\n")
        args = ["simulate", "--trace", "jobs.csv", "-f", "nodes.yaml", "--queues", "q.yaml"]
        assert "name their node label with --pool-label" in muster(*args)
        pooled = muster(*args, "--pool-label", "model")
        for limit in (8, 16):
            Path("q.yaml").write_text(json.dumps([{"name": "a", "limit": {GPU: limit}}]))
            assert (muster(*args) == pooled) == (limit == 8), pooled


def volcano(name, **spec):
    return make("Queue", name, "scheduling.volcano.sh/v1beta1", spec=spec)


class Counting(unittest.TestCase):
    def test_node_groups_of_volcano(self):
        label = "volcano.sh/nodegroup-name"
        must, may = (f"{x}DuringSchedulingIgnoredDuringExecution" for x in ("required", "preferred"))
        groups = {"nodeGroupAffinity": {must: ["z", "w"], may: ["y"]}}
        groups["nodeGroupAntiAffinity"] = {must: ["w"], may: ["x"]}
        how = {"nodes": [node(n, **{label: n}) for n in "vwxyz"], "source": "Volcano", "poolLabel": label}
        queue = volcano("default", affinity=groups)
        assert Run(queue, *(pod(f"a/{n}") for n in "pqrs"), **how).pools(*"pqrs") == "zyx-"
        assert set(Run(queue, *gang("a/g"), **how).pools("g0", "g1")) == set("zy")

    def test_the_capability_of_root_limits_all_queues(self):
        root, late = volcano("root", capability={GPU: 8}), pod("a/q", at=5)
        late["metadata"]["labels"] = {"scheduling.muster/queue": "own"}
        r = Run(root, volcano("own", parent="root"), pod("a/p", run=60), late, source="Volcano")
        assert r.times == {"p": 0, "q": 60} and "requested 8, used 8, limit 8" in r.text
        r = Run(root, volcano("own", deserved={GPU: 8}), pod("a/p"), late, source="Volcano", reclaim="Guarantee")
        assert r.evicted == ["p"] and "q" in r.nodes

    def test_semi_preemptible_protects_the_minimum(self):
        tree = {"minSubGroup": 1, "subGroups": [{"name": n, "minMember": 1} for n in "wxyz"]}
        high = make("PriorityClass", "high", "scheduling.k8s.io/v1", value=9)
        one, two = {"minMember": 1}, {"minMember": 2}
        for shape, quota, started, evicted in ((one, 8, 4, 3), (two, 16, 4, 2), (two, 8, 0, 0), (tree, 8, 4, 3)):
            spec = shape | {"preemptibility": "semi-preemptible"}
            job = [make("PodGroup", "a/g", "scheduling.run.ai/v2alpha2", spec=spec), *(pod(f"a/{n}") for n in "wxyz")]
            for meta in (o["metadata"] for o in job[1:]):
                meta["annotations"]["pod-group-name"] = "g"
                meta["labels"] = {"kai.scheduler/subgroup-name": meta["name"]} if shape is tree else {}
            teams = document([{"name": "a", "namespaces": ["a"], "guarantee": {GPU: quota}}])
            rivals = [pod(f"a/r{i}", at=60 * i, priorityClassName="high") for i in (1, 2, 3, 4)]
            r = Run(teams, high, *job, *rivals, gang_args={"trustNonPreemptible": True})
            assert (sum(r.times.get(n, 99) < 60 for n in "wxyz"), len(r.evicted)) == (started, evicted), shape

    def test_kai_counts_all_gpus(self):
        amounts = {name: {"quota": n, "limit": n} for name, n in (("gpu", 13), ("cpu", -1), ("memory", -1))}
        queue = make("Queue", "default", "scheduling.run.ai/v2", spec={"resources": amounts})
        kinds = {"n": {GPU: 1}, "a": {"amd.com/gpu": 2}, "m": {"nvidia.com/mig-3g.20gb": 2}}
        nodes = [node(n, has) for n, has in kinds.items()] + [node("d", {}), node("e")]
        pods = [pod(f"a/{n}", wants=has) for n, has in kinds.items()] + [pod("a/x", wants={GPU: 1}, at=9)]
        dra = [*devices("gpu.example.com", "d"), claim("a/d", "gpu.example.com", 4), claimant("a/d")]
        r = Run(queue, *pods, *dra, nodes=nodes, source="KAI")
        assert (set(r.nodes), r.amounts("default", "usage")[GPU]) == (set("namd"), 13)
        assert r.report()["capacity"][GPU] == 21
        assert "memory 0 unlimited" in " ".join(r.ask("top", "queues").split())

    def test_markers_of_kai(self):
        spec = {"minMember": 1, "preemptibility": "semi-preemptible"}
        group, member = make("PodGroup", "a/g", "scheduling.run.ai/v2alpha2", spec=spec), pod("a/p")
        member["metadata"]["annotations"]["pod-group-name"] = "g"
        assert Run(queues(), group, member).pools("p") == "h"
        member["metadata"]["annotations"]["nvidia.com/container.c.gpu-memory.request"] = "1Gi"
        r = Run(queues(), group, member)
        assert "part of a GPU" in r.text and not r.nodes

    def test_exempt_namespaces(self):
        jobs = [o for name in ("d/p", "x/q") for o in (claim(name, "x.example.com", 1), claimant(name))]
        closed = document([{"name": "default", "namespaces": []}])
        assert Run(closed, *devices("x.example.com", "h1"), *jobs, exemptNamespaces=["d"]).pools("p", "q") == "h-"

    def test_overdue_pods_count_only_on_ready_nodes(self):
        lost = pod("a/lost", nodeName="h9")
        lost["metadata"] |= {"deletionTimestamp": "2026-05-31T00:00:00Z", "deletionGracePeriodSeconds": 200000}
        for ready in ("True", "Unknown"):
            host = node("h9") | {"spec": {"unschedulable": True}}
            host["status"]["conditions"] = [{"type": "Ready", "status": ready}]
            assert (Run(queues(limit={GPU: 8}), host, lost, pod("a/p")).times.get("p") == 0) == (ready != "True")


def timeline(seed, resource, amount, selective=1.0, **args):
    rng = random.Random(seed)
    teams, jobs, nodes = random_load(rng, resource, amount, selective)
    # Packing scores a node by the mix of all requests for a resource name, whatever their pool.
    args.setdefault("reclaim", rng.choice(("Guarantee", "Share")))
    return Run(document(teams), *jobs, nodes=nodes, packs=selective < 1, **args), teams, jobs, nodes


def life(run, o):
    name, notes = o["metadata"]["name"], o["metadata"]["annotations"]
    return SimpleNamespace(
        job=name.split("x")[0],
        team="abc".index(o["metadata"]["namespace"]),
        gpus=o["spec"]["containers"][0]["resources"]["limits"][GPU],
        pools=o["spec"].get("nodeSelector", {}).get("model", "HT"),
        node=run.nodes[name],
        arrival=int(notes.get("simulate.muster/arrive-at", "0s")[:-1]),
        start=run.times[name],
        end=run.times[name] + int(notes["simulate.muster/run-for"][:-1]),
    )


class Timelines(unittest.TestCase):
    def test_a_pool_acts_as_a_resource_name(self):
        evictions = 0
        for seed in SEEDS:
            with self.subTest(seed):
                pooled, *_ = timeline(seed, lambda _: GPU, f"{GPU}@{{}}".format)
                named, *_ = timeline(seed, *[lambda p: f"{p.lower()}.example.com/gpu"] * 2)
                assert (pooled.nodes, pooled.times, pooled.evicted) == (named.nodes, named.times, named.evicted)
                evictions += len(pooled.evicted)
        assert evictions

    def test_unselective_jobs_all_run_in_one_pool_within_limits(self):
        for seed in SEEDS:
            r, teams, jobs, _ = timeline(seed, lambda _: GPU, f"{GPU}@{{}}".format, selective=0.3)
            pods = {o["metadata"]["name"]: o for o in jobs if o["kind"] == "Pod"}
            assert set(r.nodes) == set(pods), seed
            assert len({(name.split("x")[0], r.pools(name)) for name in pods}) == 40, seed
            changes, used = [], {}
            for name in pods.keys() - r.evicted:
                p = life(r, pods[name])
                key = (p.team, f"{GPU}@{p.node[0].upper()}")
                changes += [(p.start, p.gpus, key), (p.end - 0.001, -p.gpus, key)]
            for _, gpus, key in sorted(changes):
                used[key] = used.get(key, 0) + gpus
                assert used[key] <= teams[key[0]]["limit"].get(key[1], 99), seed

    def test_no_job_waits_while_some_pool_would_take_it(self):
        for seed in SEEDS:
            args = {"reclaim": "Never", "gang_args": {"reserveAfter": "20h"}}
            r, teams, jobs, nodes = timeline(seed, lambda _: GPU, f"{GPU}@{{}}".format, selective=0.3, **args)
            pods = [life(r, o) for o in jobs if o["kind"] == "Pod"]
            events = sorted({t for p in pods for t in (p.arrival, p.start, p.end)})
            for now in (a + 11 for a, b in pairwise(events) if b - a > 11):  # Backoffs are over by then.
                for waiter, pool in product((p for p in pods if p.arrival < now < p.start), "HT"):
                    running = [p for p in pods if p.start < now < p.end and p.node[0] == pool.lower()]
                    names = [n["metadata"]["name"] for n in nodes if n["metadata"]["labels"]["model"] == pool]
                    room = sum((8 - sum(p.gpus for p in running if p.node == n)) // waiter.gpus for n in names)
                    left = teams[waiter.team]["limit"].get(f"{GPU}@{pool}", 99)
                    left -= sum(p.gpus for p in running if p.team == waiter.team)
                    size = sum(p.job == waiter.job for p in pods)
                    assert pool not in waiter.pools or size > min(room, left // waiter.gpus), (seed, now, waiter)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        unittest.main()
