"""On a cluster that is smaller than its guarantees, unlent amounts come off the sum of the guarantees."""

import json

from builders import GPU
from timeline import Case, Run, job, main, node, nodes, pod, team
from timeline_dumps import ask, dump

TEAMS = [team("serving", 16, unlent={GPU: 8}), team("training", 32)]


def conditions(run):
    """Returns the last condition PodScheduled of each pod that has been refused."""
    patches = [e for e in map(json.loads, run.text.splitlines()) if e.get("op") == "patch"]
    return {e["object"]: c for e in patches for c in e["conditions"] if c["type"] == "PodScheduled"}


class SmallCluster(Case):
    def test_a_job_within_its_guarantee_starts(self):
        self.expect(Run(nodes(2), job("training/fit", 2), teams=TEAMS), fit=[0])

    def test_a_job_asks_an_autoscaler_for_nodes(self):
        later = node("n0", at=300), node("n1", at=300)
        run = Run(node("cpu", gpus=0), *later, job("training/fit", 2), teams=TEAMS, clusterGrows="Always")
        self.expect(run, fit=[300])
        assert [c["reason"] for c in conditions(run).values()] == ["Unschedulable"] * 2, conditions(run)

    def test_a_generous_quota_of_cores_stops_nobody(self):
        teams = [team("a", {"cpu": 10000}, unlent={"cpu": 10000}), team("b", {"cpu": 100})]
        self.expect(Run(nodes(1), pod("b/own", 0), pod("unlisted", 0), teams=teams), own=[0], unlisted=[0])

    def test_a_borrower_still_leaves_the_unlent_amount(self):
        teams = [team("serving", 32, unlent={GPU: 24}), team("training", 8)]
        run = Run(nodes(4), [pod(f"training/j{i}", at=i) for i in range(3)], teams=teams)
        self.expect(run, j0=[0], j1=[1], j2=[])
        assert conditions(run)["training/j2"]["message"].endswith("used 16, unlent 24, the guarantees total 40")
        self.assertRegex(ask(dump(run, 60), "top", "nodes"), r"\b16 unlent")

    def test_what_others_may_take_is_not_shown_as_unlent(self):
        for count, shown in (2, False), (6, True):
            assert ("unlent" in ask(dump(Run(nodes(count), teams=TEAMS), 0), "top", "nodes")) is shown

    def test_the_owner_waits_for_a_covered_job_but_evicts_a_borrower(self):
        parts = nodes(2), pod("training/old", run=900), pod("training/young", at=9), pod("serving/own", at=60)
        self.expect(Run(*parts, teams=TEAMS), own=[900])
        self.expect(Run(*parts, teams=[TEAMS[0], team("training", 8)]), {"young": [60]}, own=[60])


class LargeCluster(Case):
    def test_the_nodes_beyond_the_guarantees_can_be_borrowed(self):
        run = Run(nodes(8), [pod(f"training/j{i}", at=i) for i in range(8)], teams=TEAMS)
        self.expect(run, j6=[6], j7=[])
        assert conditions(run)["training/j7"]["message"].endswith("used 56, unlent 8, the cluster has 64")


if __name__ == "__main__":
    main()
