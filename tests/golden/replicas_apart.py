"""Where the replicas of a service go, as single pods and as gangs."""

import json
from collections import Counter, defaultdict
from itertools import product
from pathlib import Path

from builders import make, muster
from timeline import Case, job, main, node, pod

HOST, ZONE, RACK = "kubernetes.io/hostname", "topology.kubernetes.io/zone", "nvidia.com/gpu.clique"
CHAT = {"matchLabels": {"app": "chat"}}


def zones(key=ZONE, **sizes):
    return [node(f"{z}{i}", labels={key: z}) for z, n in (sizes or {"a": 4, "b": 4}).items() for i in range(n)]


def spread(key=ZONE, when="ScheduleAnyway", skew=1):
    term = {"maxSkew": skew, "topologyKey": key, "whenUnsatisfiable": when, "labelSelector": CHAT}
    return {"topologySpreadConstraints": [term]}


def prefer(kind, **term):
    return {"affinity": {kind: {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1, **term}]}}}


def away(key=ZONE):
    return prefer("podAntiAffinity", podAffinityTerm={"topologyKey": key, "labelSelector": CHAT})


def towards(key, value):
    return prefer("nodeAffinity", preference={"matchExpressions": [{"key": key, "operator": "In", "values": [value]}]})


def template(gpus, app="chat", **spec):
    return {"metadata": {"labels": {"app": app}}, "spec": pod("p", gpus, **spec)["spec"] | {"restartPolicy": "Always"}}


def service(replicas, kind="Deployment", **spec):
    return make(kind, "chat", "apps/v1", spec={"replicas": replicas, "selector": CHAT, "template": template(1, **spec)})


def lws(replicas, terms, size=2, gpus=8, key=None, alike=False):
    """The workers have the leader's terms and labels only if they are `alike`."""
    leader = template(gpus, **terms)
    group = {"size": size, "leaderTemplate": leader, "workerTemplate": leader if alike else template(gpus, "worker")}
    o = make("LeaderWorkerSet", "chat", "leaderworkerset.x-k8s.io/v1")
    o["metadata"]["annotations"] |= {"scheduling.muster/topology-key": key} if key else {}
    return o | {"spec": {"replicas": replicas, "leaderWorkerTemplate": group}}


def bindings(nodes, workload, *flags):
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, [*nodes, workload])))
    effects = map(json.loads, muster("simulate", "-f", "in.yaml", "-o", "effects", *flags).splitlines())
    return {e["object"]: e["node"] for e in effects if e.get("op") == "bind"}


class Singles(Case):
    def shares(self, want, *how):
        got = sorted(Counter(bindings(*how).values()).values())
        assert got == want, got

    def test_no_node_gets_more_than_half_and_the_rest_is_packed(self):
        for want in [1], [1, 1], [1, 2], [2, 2], [3, 4], [8, 8], [4, 8, 8]:
            for o in service(sum(want)), service(sum(want), "StatefulSet"), lws(sum(want), {}, size=1, gpus=1):
                with self.subTest(kind=o["kind"], want=want):
                    self.shares(want, zones(), o)

    def test_no_replica_waits_for_it(self):
        self.shares([1, 5], [node("a"), node("b", gpus=1)], service(6))

    def test_what_the_pod_states_wins(self):
        near = prefer("podAffinity", podAffinityTerm={"topologyKey": HOST, "labelSelector": CHAT})
        for terms in towards(HOST, "b1"), near, spread(HOST, "DoNotSchedule", 4):
            self.shares([4], zones(), service(4, **terms))
        self.shares([1, 1, 1, 1], zones(), service(4, **spread(HOST)))

    def test_terms_about_zones_leave_it_in_force(self):
        for terms in towards(ZONE, "a"), away(), spread(), spread(when="DoNotSchedule"):
            self.shares([2, 2], zones(a=4), service(4, **terms))

    def test_a_job_behind_a_service_is_packed(self):
        batch = job("chat", 4, gpus=1)
        batch["metadata"]["annotations"] = {}
        batch["spec"]["template"]["metadata"]["labels"] = {"app": "chat"}
        front = make("Service", "chat", spec={"selector": {"app": "chat"}, "ports": [{"port": 80}]})
        self.shares([4], [*zones(), front], batch)

    def test_the_way_back(self):
        config = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration"}
        config["profiles"] = [{"pluginConfig": [{"name": "PodTopologySpread", "args": {"defaultingType": "List"}}]}]
        Path("config.yaml").write_text(json.dumps(config))
        for terms in {}, spread():
            self.shares([4], zones(a=4), service(4, **terms), "--config", "config.yaml")


class Gangs(Case):
    def domains(self, want, *how):
        """Each word has the first letters of one replica's nodes."""
        got = defaultdict(str)
        for name, at in bindings(*how).items():
            got[name.split("-")[1]] += at[0]
        assert sorted(got.values()) == want.split(), got

    def test_together_and_apart(self):
        for terms, key, alike, gpus in product((spread(), away()), (ZONE, None), (False, True), (1, 8)):
            with self.subTest(terms=terms, key=key, alike=alike, gpus=gpus):
                self.domains("aa bb", zones(), lws(2, terms, gpus=gpus, key=key, alike=alike))
                self.domains("aa aa bb bb", zones(a=8, b=9), lws(4, terms, gpus=gpus, key=key, alike=alike))

    def test_hard_spreading_of_leaders(self):
        self.domains("aa bb", zones(), lws(2, spread(when="DoNotSchedule")))

    def test_together_comes_first(self):
        self.domains("aa aa", zones(a=4, b=1), lws(2, spread()))

    def test_node_affinity_comes_first(self):
        self.domains("bb bb", zones(), lws(2, spread() | towards(ZONE, "b"), alike=True))

    def test_a_required_key_that_is_no_level(self):
        for gpus in 0, 8:
            self.domains("aa bb", zones("row"), lws(2, spread("row"), gpus=gpus, key="row"))

    def test_another_zone_comes_before_one_rack(self):
        """Zone a has more racks than are scored or tried, and they are the tightest."""
        tight = [node(f"a{i}", labels={ZONE: "a", RACK: f"a{i // 2}"}) for i in range(30)]
        for size in 1, 3:
            other = [node(f"b{i}", labels={ZONE: "b", RACK: f"b{i // size}"}) for i in range(3)]
            self.domains("aa bb", tight + other, lws(2, spread()))


if __name__ == "__main__":
    main()
