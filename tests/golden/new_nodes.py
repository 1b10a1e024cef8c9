"""A node that joins is no sign of an autoscaler."""

from pathlib import Path

from builders import make, muster
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod

KARPENTER = {"karpenter.sh/nodepool": "p"}


def short(name="short", at=180, **how):
    return pod(name, at=at, run=30, deadline=60, **how)


def led(size, at=0):
    """The workers exist only once the leader runs."""
    template = {"spec": {"containers": pod("w")["spec"]["containers"], "tolerations": [{"operator": "Exists"}]}}
    spec = {"startupPolicy": "LeaderReady", "leaderWorkerTemplate": {"size": size, "workerTemplate": template}}
    return make("LeaderWorkerSet", "led", "leaderworkerset.x-k8s.io/v1", at, spec=spec)


class Holds(Case):
    def test_a_gang_keeps_only_the_new_node(self):
        run = Run(nodes(2), node("new", at=120), job("a/huge", 6), short(), short("a/kept", on="new"))
        self.expect(run, short=[180], kept=[720])
        assert "keeping new nodes" in run.text
        assert "provisioned" not in run.text
        Path("state.yaml").write_text(run.at(240, "-o", "yaml").replace("simulate.muster/", "past/"))
        text = muster("explain", "pod/kept", "-n", "a", "-f", "state.yaml")
        assert "reserved new for job/a/huge" in text, text

    def test_with_a_sign_it_keeps_all_free_nodes(self):
        common = nodes(2), job("huge", 9), short()
        self.expect(Run(*common, node("new", at=120, labels=KARPENTER)), short=[720])
        self.expect(Run(*common, node("new", at=120), clusterGrows="Always"), short=[720])

    def test_a_replacement_is_not_kept(self):
        for name in ("old", "new"):
            run = Run(nodes(2), node("old", delete=60), node(name, at=120), job("huge", 6), short(on=name))
            self.expect(run, short=[180])

    def test_a_broken_gang_keeps_its_replacements(self):
        machines = node("a"), node("b", delete=100), node("c", delete=400), node("d", at=700), node("e", at=900)
        gang = members("g", 3), members("g", 3, [3], at=110), members("g", 3, [4], at=410)
        self.expect(Run(*machines, *gang, pod("other", at=650)), g=[0, 900], other=[])

    def test_so_does_a_job_that_has_lost_every_node(self):
        old = [node(f"old{i}", delete=at) for i, at in enumerate((100, 300, 300))]
        new = [node(f"new{at}", at=at) for at in (400, 500, 600)]
        self.expect(Run(old, new, job("g", 3), pod("other", at=350)), g=[0, 600], other=[])

    def test_so_does_one_that_arrives_between_two_losses(self):
        old = [node(f"old{i}", delete=at) for i, at in enumerate((100, 300, 300))]
        new = [node(f"new{at}", at=at) for at in (400, 500, 600)]
        self.expect(Run(old, new, members("g", 3, at=105), pod("other", at=350)), g=[600], other=[])

    def test_a_loss_dates_from_the_cordon(self):
        old = [node(name, delete=300) | {"spec": {"unschedulable": True}} for name in "ab"]
        run = Run(old, node("c", at=400), node("d", at=500), members("g", 2, at=110), pod("other", at=350))
        self.expect(run, g=[500], other=[])

    def test_older_nodes_are_reserved_at_the_usual_time_and_backfilled(self):
        common = nodes(2), pod("busy", on="n0", run=HOUR, deadline=HOUR), job("g", 3, at=1), node("new", at=60)
        early, late = pod("early", at=90, run=30), pod("late", at=310)
        self.expect(Run(*common, early, late, short(at=400)), early=[90], late=[], short=[400], g=[HOUR])

    def test_a_gang_that_loses_the_new_node_still_reserves_in_time(self):
        common = nodes(2), pod("busy", on="n0", run=HOUR, deadline=HOUR), job("g", 3, at=1), node("new", at=60)
        urgent = pod("urgent", at=70, on="new", rank="high", run=900, deadline=900)
        run = Run(*common, urgent, pod("early", at=200, run=30), pod("late", at=310))
        self.expect(run, early=[200], late=[], g=[HOUR])
        assert "Lapsed" not in run.text


class Leaders(Case):
    def test_a_returned_node_starts_none(self):
        for name, arrival in (("old", 30), ("new", 30), ("new", 90)):
            self.expect(Run(node("old", delete=60), node(name, at=120), led(2, at=arrival)), led=[])

    def test_nothing_was_bought_for_one_that_had_room(self):
        self.expect(Run(nodes(1), node("new", at=120), led(3)), led=[])

    def test_a_loss_explains_only_one_node(self):
        run = Run(node("old", delete=60), node("a", at=90), pod("busy", at=90), led(2, at=100), node("b", at=120))
        self.expect(run, led=[130])

    def test_another_instance_type_is_no_replacement(self):
        key = "node.kubernetes.io/instance-type"
        old, new = node("old", gpus=0, delete=60, labels={key: "c"}), node("new", at=120, labels={key: "g"})
        self.expect(Run(old, led(2, at=90), new), led=[130])

    def test_a_scale_down_is_no_loss(self):
        old = node("old", delete=60)
        old["spec"] = {"taints": [{"key": "ToBeDeletedByClusterAutoscaler", "effect": "NoSchedule"}]}
        self.expect(Run(old, led(2, at=90), node("a", at=120), node("b", at=200)), led=[130, 200])

    def test_a_loss_is_forgotten_after_a_week(self):
        at = 8 * 24 * HOUR
        run = Run(node("old", delete=60), led(2, at=at), node("new", at=at + 60), until=at + HOUR)
        self.expect(run, led=[at + 70])

    def test_that_of_a_spot_node_after_half_an_hour(self):
        old = node("old", delete=60, labels={"eks.amazonaws.com/capacityType": "SPOT"})
        self.expect(Run(old, led(2, at=90), node("new", at=300)), led=[])
        self.expect(Run(old, led(2, at=HOUR), node("new", at=HOUR + 60)), led=[HOUR + 70])

    def test_a_static_node_pool_needs_the_setting(self):
        parts = node("a", labels=KARPENTER), led(2), pod("later", at=HOUR)
        self.expect(Run(*parts), led=[10], later=[])
        self.expect(Run(*parts, clusterGrows="Never"), led=[], later=[HOUR])


if __name__ == "__main__":
    main()
