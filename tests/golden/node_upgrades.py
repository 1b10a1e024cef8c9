"""Jobs come through upgrades of their nodes, and new nodes are not kept in vain."""

import json

from builders import GPU, muster
from timeline import HOUR, Case, Run, job, main, node, pod, team

OLD, NEW, DAY = "v1.35.6", "v1.36.3", 24 * HOUR


def machine(name, version=OLD, **how):
    o = node(name, **how)
    o["status"]["nodeInfo"] = {"kubeletVersion": version}
    return o


def train(size=4, name="train"):
    return job(name, size, notes={"simulate.muster/follow-peers-after": "5s"})


def replaced(every=420, missing=None):
    """Each of four nodes is away for six minutes."""
    old = [node(f"n{i}", delete=DAY + every * i) for i in range(4)]
    return old + [node(f"m{i}", at=DAY + every * i + 360) for i in range(4) if i != missing]


def surge(count, **how):
    """Each new node joins a minute before an old one goes."""
    old = [machine(f"n{i}", delete=2 * HOUR + 900 * i, **how) for i in range(count)]
    return old + [machine(f"m{i}", NEW, at=2 * HOUR + 900 * i - 60, **how) for i in range(count)]


class Replacing(Case):
    def test_losses_do_not_add_up(self):
        run = Run(replaced(), train(), pod("later", at=600), until=2 * DAY)
        self.expect(run, later=[])
        assert run.nodes["train"] == ["m0", "m1", "m2", "m3"]
        assert run.starts["train"][-1] <= DAY + 3 * 420 + 605  # The Job backs off for ten minutes by now.

    def test_the_gang_need_not_run_in_between(self):
        run = Run(replaced(every=360), train(), pod("later", at=600), until=2 * DAY)
        self.expect(run, train=[0, DAY + 4 * 360], later=[])

    def test_a_node_that_never_returns_ends_the_hold(self):
        run = Run(replaced(missing=1), train(), pod("later", at=600, deadline=HOUR), until=2 * DAY)
        assert "is held for a restarting gang" in run.at(DAY + 3 * 420 + 360 + 890, "--explain")
        assert "held for" not in run.at(DAY + 3 * 420 + 360 + 910, "--explain")
        assert run.starts["later"][0] == DAY + 3 * 420 + 360 + 900


class Surge(Case):
    def test_the_gang_gets_each_new_node(self):
        for teams in ((), [team("a", limit=24, maxRunningJobs=1), team("b")]):
            run = Run(surge(3), train(3, "a/train"), pod("b/later", at=HOUR), teams=teams)
            self.expect(run, later=[])
            assert run.nodes["train"] == ["m0", "m1", "m2"]
            self.assertRegex(run.at(2 * HOUR - 30), r"\njob/a/train +24 +3/3 +Running ")

    def test_a_snapshot_shows_the_same_hold(self):
        items = Run(surge(3), train(3), pod("later", at=2 * HOUR - 50)).snapshot(2 * HOUR - 30)
        with open("now.json", "w") as out:
            json.dump({"apiVersion": "v1", "kind": "List", "items": items}, out)
        assert "held for a restarting gang" in muster("explain", "-f", "now.json", "pod/later")

    def test_the_gate_turns_it_off(self):
        run = Run(surge(3), train(3), pod("later", at=HOUR))
        assert "pods: 4 bound" in run.at(2 * HOUR - 30, "--feature-gates", "NodeUpgrades=false")

    def start_on(self, new, later=None, old=OLD, **args):
        run = Run(machine("n0", old), machine("n1", old), new, train(2), later or pod("later", at=60), **args)
        assert not run.evictions
        return [at - HOUR for at in run.starts["later"]]

    def test_only_a_newer_kubelet_is_kept_and_only_for_ten_minutes(self):
        for old, new, wait in [(OLD, NEW, 600), (OLD, "v1.35.10", 600), (OLD, OLD, 0), (NEW, OLD, 0), (OLD, "x", 0),
                               (f"{OLD}-gke.900", f"{OLD}-gke.1000", 600), (f"{OLD}-eks-1a", f"{OLD}-eks-2b", 0)]:
            assert self.start_on(machine("m", new, at=HOUR), old=old) == [wait], (old, new)

    def test_no_more_is_kept_than_the_gangs_could_use(self):
        other = machine("m", NEW, at=HOUR, labels={"node.kubernetes.io/instance-type": "other"})
        other["status"]["allocatable"]["cpu"] = 96
        assert self.start_on(other) == [0]
        assert self.start_on([machine(f"m{i}", NEW, at=HOUR) for i in range(3)]) == [0]
        assert self.start_on(machine("m", NEW, at=HOUR, gpus=16)) == [0]

    def test_a_higher_priority_takes_the_node_and_evicts_nothing(self):
        assert self.start_on(machine("m", NEW, at=HOUR), pod("later", at=HOUR + 9, rank="high")) == [9]

    def test_a_bought_node_goes_to_its_job(self):
        recent, bought = pod("later", at=HOUR - 180), machine("m", NEW, at=HOUR, labels={"karpenter.sh/nodepool": "p"})
        assert self.start_on(bought, recent) == [0]
        assert self.start_on(machine("m", NEW, at=HOUR), recent, clusterGrows="Always") == [0]
        assert self.start_on(bought, recent, clusterGrows="Never") == [600]

    def test_a_broken_gang_gets_the_node_at_once(self):
        run = Run(machine("n0"), machine("n1", delete=HOUR), machine("m", NEW, at=2 * HOUR), job("train", 2))
        self.expect(run, train=[0, 2 * HOUR])


class NewerKubelet(Case):
    def test_each_displaced_pod_moves_once(self):
        for size in (1, 2):
            run = Run(surge(4), job("train", size))
            for seed in range(1, 9):
                binds = run.at(DAY, "-o", "effects", "--seed", str(seed)).count('"op":"bind"')
                assert binds == 2 * size, (size, seed, binds)

    def test_an_old_node_is_better_than_none(self):
        full = [machine("m", NEW), pod("other", on="m")]
        run = Run(full, machine("n0", delete=HOUR), machine("n1", at=60), job("train", at=1))
        assert run.nodes["train"] == ["n1"]


class OversizedGang(Case):
    def start_behind(self, size, *more, **args):
        new = [node(f"n{i}", at=HOUR) for i in (1, 2)]
        return Run(node("n0"), new, *more, job("typo", size), job("train", 2, at=HOUR), **args).starts["train"]

    def test_it_keeps_nothing(self):
        assert self.start_behind(20) == [HOUR]

    def test_it_keeps_nodes_if_an_autoscaler_shows_or_few_are_missing(self):
        assert self.start_behind(20, clusterGrows="Always") == [HOUR + 600]
        assert self.start_behind(6) == [HOUR + 600]

    def test_nodes_of_other_pools_do_not_count(self):
        busy = [o for i in range(12) for o in (node(f"x{i}"), pod(f"busy{i}", on=f"x{i}"))]
        teams = [team("default", limit={GPU: 999})]
        assert self.start_behind(20, busy, teams=teams) == [HOUR + 600]
        assert self.start_behind(20, busy, teams=teams, pools=True) == [HOUR]


if __name__ == "__main__":
    main()
