"""Planned maintenance. Unless a test says otherwise, the node a closes after two hours and b stays."""

from builders import muster
from timeline import HOUR, Case, Run, job, main, members, node, pod, team

START = 1780272000
OWN, GKE = "scheduling.muster/maintenance-time", "cloud.google.com/scheduled-maintenance-time"
MOVABLE = {"scheduling.muster/movable": "true"}
LONG, DAY = 10 * HOUR, 24 * HOUR
BLOCK = "cloud.google.com/gce-topology-block"
REFUSAL = "close for maintenance before the job would end"


def closing(name="a", after=2 * HOUR, key=OWN, **how):
    return node(name, labels={key: str(START + after)}, **how)


def announced(name="a", kind="DrainInProgress", status="True"):
    o = node(name)
    o["status"]["conditions"] = [{"type": kind, "status": status}]
    return o


def owned(o, kind):
    owner = {"apiVersion": "apps/v1", "kind": kind, "name": "o", "uid": "o", "controller": True}
    o["metadata"]["ownerReferences"] = [owner]
    return o


def lasting(name, seconds, **how):
    return pod(name, run=seconds, deadline=seconds, **how)


BOTH = [closing(), node("b")]
BUSY = [*BOTH, pod("busy", on="b")]


class Rules(Case):
    def test_only_a_short_pod_takes_the_closing_node(self):
        for key in OWN, GKE:
            pods = [lasting("x", LONG), lasting("y", LONG, at=1), lasting("z", HOUR, at=2)]
            run = Run(closing(key=key), node("b"), pods)
            self.expect(run, x=[0], y=[LONG], z=[2])
            assert run.nodes == {"x": ["b"], "y": ["b"], "z": ["a"]}
            assert REFUSAL in run.text

    def test_the_end_must_precede_the_time(self):
        self.expect(Run(closing(), lasting("x", 2 * HOUR), lasting("y", 2 * HOUR - 1)), x=[], y=[0])

    def test_undeclared_pod(self):
        assert Run(BOTH, pod("x")).nodes["x"] == ["b"]
        self.expect(Run(BUSY, pod("x", at=1800)), x=[1800])
        self.expect(Run(BUSY, pod("x", at=5400)), x=[])

    def test_gang_reserves_nothing_and_starts_when_the_label_stops_counting(self):
        run = Run(BOTH, members("g", 2, deadline=LONG), pod("x", at=HOUR, run=HOUR), horizon="1h")
        self.expect(run, g=[3 * HOUR], x=[HOUR])
        assert any("CannotFit" in line and REFUSAL in line for line in run.text.splitlines())

    def test_gang_has_the_end_of_its_longest_member(self):
        self.expect(Run(BOTH, members("g", 2, [0], deadline=60), members("g", 2, [1], deadline=LONG)), g=[])

    def test_movable_gang(self):
        self.expect(Run(BOTH, job("g", 2, deadline=LONG, notes=MOVABLE), until=HOUR), g=[0])

    def test_condition_only_makes_a_node_the_last_choice(self):
        assert Run(announced(), node("b"), pod("x"), pod("y", at=1)).nodes == {"x": ["b"], "y": ["a"]}
        assert Run(announced(status="False"), node("b"), pod("x")).nodes == {"x": ["a"]}
        assert Run(announced(), node("b"), node("c"), members("g", 2)).nodes == {"g": ["b", "c"]}
        self.expect(Run(announced(), node("b"), pod("x"), pod("y", at=1, rank="high")), y=[1])

    def test_condition_of_aks(self):
        assert Run(announced(kind="VMEventScheduled"), node("b"), pod("x")).nodes == {"x": ["b"]}

    def test_only_a_plan_is_dated_by_the_label(self):
        for kind, want in ("MaintenancePlanned", "a"), ("VMEventScheduled", "b"), ("DrainInProgress", "b"):
            both = announced(kind=kind)
            both["metadata"]["labels"][OWN] = str(START + 60 * DAY)
            assert Run(both, node("b"), pod("x")).nodes == {"x": [want]}, kind

    def test_job_takes_only_the_closing_nodes_that_it_needs(self):
        for gang in "true", "false":
            for size in range(1, 7):
                x = job("x", size)
                x["metadata"]["annotations"]["scheduling.muster/gang"] = gang
                got = Run([closing(name) for name in "abcd"], node("e"), node("f"), x, until=60).nodes["x"]
                assert (len(got), sum(name < "e" for name in got)) == (size, max(size - 2, 0)), got

    def test_open_node_is_filled_first(self):
        assert Run(BOTH, members("g", 9, gpus=1)).nodes["g"] == ["a"] + ["b"] * 8

    def test_pods_that_would_spread_share_one_closing_node(self):
        got = Run([closing(name) for name in "abc"], node("d"), members("g", 7, gpus=0, cpu=16)).nodes["g"]
        assert (len(set(got)), got.count("d")) == (2, 4), got

    def test_gang_takes_the_required_domain_with_the_fewest_closing_nodes(self):
        for doubts in (3, 1), (1, 3), (2, 1):
            racks = [node(f"{rack}{i}", labels={OWN: str(START + LONG)} if i < count else {})
                     for rack, count in zip("ab", doubts, strict=True) for i in range(3)]
            g = job("g", 3)
            g["metadata"]["annotations"]["scheduling.muster/topology-key"] = "model"
            got = Run(racks, g, until=60).nodes["g"]
            assert got == [f"{'ab'[doubts.index(1)]}{i}" for i in range(3)], got

    def test_far_date_does_not_split_a_gang(self):
        def blocks(days, **how):
            due = {GKE: str(START + days * DAY)}
            all_nodes = [node(name, labels={BLOCK: name[0]} | (due if name < "b" else {}))
                         for name in ("a0", "a1", "b0", "c0")]
            return Run(all_nodes, job("g", 2, **how), until=60).nodes["g"]
        assert blocks(60) == blocks(8) == ["a0", "a1"]
        assert blocks(6) == blocks(60, deadline=90 * DAY, notes=MOVABLE) == ["b0", "c0"]

    def test_preempts_although_the_closing_node_is_free(self):
        run = Run(BUSY, lasting("x", LONG, at=60, rank="high"))
        assert (run.evictions, run.nodes["x"]) == ({"busy": [60]}, ["b"])

    def test_forgotten_label_expires(self):
        run = Run(BUSY, lasting("x", LONG, at=1), until=27 * HOUR)
        self.expect(run, x=[26 * HOUR])
        assert run.text.count("MaintenanceTimeIgnored") == 1

    def test_earlier_label_counts(self):
        for near, far in (OWN, GKE), (GKE, OWN):
            both = node("a", labels={near: str(START + HOUR), far: str(START + 2 * LONG)})
            self.expect(Run(both, lasting("x", LONG)), x=[])

    def test_invalid_label_is_reported_once(self):
        for value in "", "0", "soon", "2026-06-01", "1.78e9", f"{START}000", "9" * 30:
            run = Run(node("a", labels={OWN: value}), lasting("x", LONG))
            self.expect(run, x=[0])
            assert run.text.count("in Unix seconds") == 1, value

    def test_services_and_system_pods(self):
        self.expect(Run(closing(), owned(pod("x", at=5400), "ReplicaSet")), x=[5400])
        late = {"at": 3 * HOUR, "gpus": 1}
        pods = [owned(pod("x", **late), "ReplicaSet"), owned(pod("y", **late), "DaemonSet")]
        run = Run(closing(), pods, pod("z", rank="system-node-critical", **late))
        self.expect(run, x=[], y=[3 * HOUR], z=[3 * HOUR])

    def test_movable_pod_does_not_wait_behind_a_refused_one(self):
        movable = owned(lasting("y", LONG, at=2), "Other")
        movable["metadata"]["annotations"] |= MOVABLE
        self.expect(Run(closing(), lasting("first", 600), lasting("x", LONG, at=1), movable), x=[], y=[600])

    def test_turned_off(self):
        assert Run(BOTH, lasting("x", LONG), maintenance=False).nodes["x"] == ["a"]
        Run(closing(), lasting("x", LONG))
        assert '"bind"' in muster("simulate", "-f", "in.yaml", "--profile", "upstream", "-o", "effects")


class OtherFeatures(Case):
    def test_reservation_counts_from_its_start(self):
        def run(seconds):
            return Run(BOTH, lasting("first", 5400, on="a"), members("g", 2, at=1, run=seconds, deadline=seconds),
                       pod("x", at=1200))
        self.expect(run(600), g=[5400], x=[6000])
        self.expect(run(HOUR), g=[], x=[1200])

    def test_reservation_takes_a_later_node(self):
        running = [lasting("first", 5400, on="a"), lasting("second", 3 * HOUR, on="c")]
        run = Run(BOTH, node("c"), running, members("g", 2, at=1, deadline=HOUR), lasting("x", 5400, at=1200))
        self.expect(run, g=[3 * HOUR], x=[1200])

    def test_nothing_is_evicted_for_a_start_that_would_be_too_late(self):
        low = lasting("low", HOUR, grace=600, on="a")
        for x in lasting("x", 6900, at=60, rank="high"), members("x", 2, gpus=4, deadline=6900, at=60, rank="high"):
            self.expect(Run(closing(), low, x), x=[])
            self.expect(Run(closing(), lasting("low", 120, grace=600), x), x=[120])
            others = members("g", 2, gpus=4, grace=30, on="b")
            self.expect(Run(BOTH, low, others, x), {"g": [60]}, x=[90])

    def test_nor_if_a_victim_that_already_terminates_is_too_slow(self):
        def run(grace):
            old = pod("old", 4, deadline=HOUR, delete=50, grace=grace)
            return Run(closing(), old, pod("low", 4, deadline=HOUR), lasting("x", 6900, at=60, rank="high"))
        self.expect(run(600), x=[])
        self.expect(run(60), {"low": [60]}, x=[110])

    def test_restart_keeps_a_closing_node_but_not_a_closed_one(self):
        run = Run(BOTH, job("g", 2, crash=5400), lasting("x", 60, at=5000))
        assert (len(run.starts["g"]), run.nodes["g"], run.starts["x"]) == (2, ["a", "b"], [])
        assert Run(BOTH, job("g", 2, crash=3 * HOUR)).starts["g"] == [0]

    def test_restart_prefers_another_node(self):
        for crash in 5400, 3 * HOUR:
            assert Run(BOTH, node("c", at=60), job("g", 2, crash=crash)).nodes["g"] == ["b", "c"]

    def test_running_gang_regains_its_minimum(self):
        gang = members("g", 2, [0], on="b") + members("g", 2, [1], delete=4000) + members("g", 2, [2], at=6000)
        self.expect(Run(BOTH, gang), g=[0, 6000])

    def test_guarantee_is_reclaimed_on_a_node_that_stays(self):
        run = Run(BOTH, pod("u/busy", on="b"), lasting("t/x", LONG, at=HOUR), teams=[team("t", 8), team("u")])
        assert (list(run.evictions), run.nodes["x"]) == (["busy"], ["b"])

    def test_closed_node_leaves_the_capacity_of_queues(self):
        run = Run(BOTH, pod("t/x", run=40 * HOUR), teams=[team("t")])
        for hours, gpus in (1, 16), (3, 8), (27, 16):
            total = " ".join(run.at(hours * HOUR).partition("(cluster)")[2].split())
            assert f"nvidia.com/gpu 8 - - {gpus} " in total, total

    def test_another_pool_is_better_than_a_doubtful_node(self):
        assert Run(BOTH, pod("t/x"), teams=[team("t")], pools=True).nodes["x"] == ["b"]


class Explain(Case):
    def explain(self, *parts):
        Run(*parts, until=1)
        return " ".join(muster("explain", "pod/x", "-f", "in.yaml").split())

    def test_names_the_time_and_a_run_time_that_works(self):
        text = self.explain(closing(), lasting("x", LONG))
        assert "a closes for maintenance at 2026-06-01T02:00:00Z, before the job would end" in text, text
        assert "if it ends within 109m" in text, text  # That leaves ten minutes to submit it.
        self.expect(Run(closing(), lasting("x", 109 * 60, at=600)), x=[600])

    def test_snapshot_is_judged_at_its_own_time(self):
        x = lasting("x", 60)
        x["metadata"] |= {"uid": "x", "resourceVersion": "1", "creationTimestamp": "2026-06-01T03:00:00Z"}
        text = self.explain(closing(), x)
        assert "a closed for maintenance" in text, text
        assert "declare a run time" not in text, text

    def test_waiting_helps_only_if_enough_time_is_left(self):
        for seconds, helps in (600, True), (HOUR, False):
            text = self.explain(closing(), lasting("first", 5400, nodeName="a"), lasting("x", seconds))
            assert ("at 2026-06-01T01:30:00Z, when pod/first ends" in text) == helps, text


main()
