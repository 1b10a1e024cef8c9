"""Nodes that open or join one by one go to the job that would have got them together."""

import json
from pathlib import Path

from builders import make, muster
from timeline import HOUR, Case, Run, job, job_set, main, members, node, nodes, pod, team

T = 2 * HOUR
MINUTE = 60
START = 1780272000  # A timeline begins at this Unix time.
KARPENTER = {"karpenter.sh/nodepool": "p"}


def cordoned(name, **how):
    return node(name, **how) | {"spec": {"unschedulable": True}}


def tainted(name, key="repair", **how):
    return node(name, **how) | {"spec": {"taints": [{"key": key, "effect": "NoSchedule"}]}}


def in_turn(count, gap=2, closed=cordoned, at=T):
    return [closed(f"c{i}") for i in range(count)] + [node(f"c{i}", at=at + i * gap) for i in range(count)]


def later(count, ns="", at=30 * MINUTE, **how):
    return [pod(f"{ns}later-{i}", at=at + i, **how) for i in range(count)]


def explain(run, at, name, *flags):
    Path("state.yaml").write_text(run.at(at, "-o", "yaml").replace("simulate.muster/", "past/"))
    return muster("explain", name, "-f", "state.yaml", *flags)


class Openings(Case):
    def test_each_way_to_open(self):
        ways = {
            "uncordon": cordoned,
            "taint": tainted,
            "ready": lambda name: tainted(name, "node.kubernetes.io/not-ready"),
            "gpus": lambda name: node(name, gpus=0),
            "maintenance": lambda name: node(name, labels={"scheduling.muster/maintenance-time": str(START + 60)}),
            "join": lambda name: node("x" + name, gpus=0),
        }
        for way, closed in ways.items():
            with self.subTest(way):
                run = Run(in_turn(5, closed=closed), job("oldest", 3, at=600), later(6))
                self.expect(run, oldest=[T + 4], later=[T + 6, T + 8])

    def test_gangs_keep_their_order_within_a_second(self):
        for arrival in (-0.9, -0.4, 0.2):
            with self.subTest(arrival):
                jobs = job("oldest", 3, at=T - 2), job("second", 3, at=T + arrival)
                untainted = [node(f"c{i}", at=T + 0.5 + i / 8) for i in range(3)]
                machines = [cordoned(f"c{i}") for i in range(3)] + [tainted(f"c{i}", at=T + 0.35) for i in range(3)]
                self.expect(Run(machines, untainted, *jobs, clusterGrows="Never"), oldest=[T + 1], second=[])

    def test_devices_that_return(self):
        def devices(name, at):
            spec = {"driver": "gpu.example.com", "nodeName": name, "devices": [{"name": f"g{i}"} for i in range(8)]}
            spec["pool"] = {"name": name, "generation": 1, "resourceSliceCount": 1}
            return make("ResourceSlice", name, "resource.k8s.io/v1", at, spec=spec)

        kind = make("DeviceClass", "gpu", "resource.k8s.io/v1", spec={"extendedResourceName": "nvidia.com/gpu"})
        machines = [node(f"n{i}", gpus=0) for i in range(3)], [devices(f"n{i}", T + i) for i in range(3)]
        self.expect(Run(kind, *machines, job("oldest", 2, at=600), later(3)), oldest=[T + 1], later=[T + 2])
        failed = [devices(f"n{i}", 0) for i in range(3)]
        for o in failed:
            o["spec"]["devices"][0]["taints"] = [{"key": "xid", "effect": "NoSchedule"}]
        self.expect(Run(kind, failed, *machines, job("oldest", 2, at=600), later(3)), oldest=[T + 1], later=[T + 2])

    def test_a_node_whose_old_pod_goes_after_it_has_opened(self):
        old = [pod(f"old-{i}", delete=T - 20, grace=30, nodeName=f"c{i}") for i in range(2)]
        for i, p in enumerate(old):
            p["spec"]["terminationGracePeriodSeconds"] += 5 * i
        run = Run(in_turn(2), old, job("oldest", 2, at=600), later(2))
        self.expect(run, oldest=[T + 15], later=[])

    def test_the_line_is_served_in_order(self):
        run = Run(in_turn(6), job("a", 3, at=600), job("b", 2, at=700), later(3))
        self.expect(run, a=[T + 4], b=[T + 8], later=[T + 10])

    def test_a_long_line_does_not_use_up_the_time_of_its_last_gang(self):
        run = Run(in_turn(12, gap=300), [job(f"g{i}", 3, at=600 + i) for i in range(4)], later(3))
        self.expect(run, g3=[T + 11 * 300], later=[])

    def test_a_gang_that_waited_before_the_maintenance(self):
        busy = [pod(f"busy-{i}", on=f"c{i}", delete=HOUR + 60) for i in range(3)]
        steps = (node, 0, 0), (cordoned, HOUR, 0), (node, T, 2)
        machines = [make_node(f"c{i}", at=at + i * gap) for make_node, at, gap in steps for i in range(3)]
        run = Run(machines, busy, job("oldest", 3, at=600), later(3))
        self.expect(run, oldest=[T + 4], later=[])

    def test_nothing_is_backfilled_on_a_kept_node(self):
        busy = pod("busy", on="n0", run=9 * HOUR, deadline=9 * HOUR)
        short = pod("short", at=T + 10, deadline=HOUR), pod("other", at=T + 20, deadline=HOUR)
        blocker = pod("blocker", on="n1", run=T + 5, deadline=T + 5)
        run = Run(nodes(2), in_turn(3, gap=MINUTE), busy, blocker, job("g", 3, at=600), *short)
        self.expect(run, short=[T + 10], g=[T + 2 * MINUTE], other=[T + 10 + HOUR])
        assert run.nodes["short"] == ["n1"], run.nodes
        text = explain(run, T + 30, "pod/other", "-o", "wide")
        assert "c0 just became usable: no backfill until" in text, text

    def test_the_way_back(self):
        run = Run(in_turn(3), job("oldest", 3, at=600), later(3), clusterGrows="Never")
        self.expect(run, oldest=[], later=[T, T + 2, T + 4])

    def test_a_kept_out_job_learns_why(self):
        run = Run(nodes(1), in_turn(4, gap=20), job("oldest", 4, at=600), pod("later", at=1800, on="c1"))
        assert "1 node(s) were reserved for a waiting gang" in run.at(T + 25, "-o", "yaml")
        text = explain(run, T + 25, "pod/later")
        assert "reserved c0, c1 for job/oldest" in text, text
        text = explain(run, T + 25, "pod/later", "-o", "wide")
        assert "no backfill until 2026-06-01T02:10:20Z, or later if more follow" in text, text
        assert "provisioned" not in text, text
        kept = json.loads(explain(run, T + 25, "pod/later", "-o", "json"))["reservations"][0]
        assert (kept["keptNodes"], kept["keptUntil"]) == (["c0", "c1"], "2026-06-01T02:10:20Z"), kept


class Bounds(Case):
    def test_older_nodes_stay_open_and_the_hold_ends(self):
        machines = nodes(1), cordoned("never"), in_turn(2, gap=MINUTE)
        run = Run(*machines, job("g", 4, at=600), pod("first", at=T + 5), later(2, at=T + 10))
        self.expect(run, first=[T + 5], later=[T + 11 * MINUTE])
        assert "Lapsed" not in run.text
        assert "CannotFit" in run.at(T + 12 * MINUTE, "-o", "yaml")

    def test_a_gang_beyond_the_cluster_keeps_no_node_that_returns(self):
        self.expect(Run(in_turn(3), job("huge", 4, at=600), later(3)), later=[T, T + 2, T + 4])

    def test_a_flapping_node_is_kept_once_and_costs_no_turn(self):
        flaps = [f("f", at=HOUR + i * 240 + d) for i in range(14) for f, d in ((node, 0), (cordoned, 200))]
        short = pod("short", at=HOUR, run=30), pod("again", at=HOUR + 20 * MINUTE, run=30)
        run = Run(cordoned("f"), flaps, in_turn(3), job("g", 3, at=600), *short, later(3, at=T - 10))
        self.expect(run, short=[HOUR + 600], again=[HOUR + 1200], g=[T + 4], later=[])

    def test_a_trickle_of_nodes_for_other_jobs_mostly_reaches_them(self):
        times = [HOUR + i * 300 for i in range(96)]
        bought = [node(f"k{at}", at=at, labels=KARPENTER) for at in times]
        run = Run(bought, job("huge", 99), [pod(f"p{at}", at=at - 60) for at in times])
        delays = [run.starts[f"p{at}"][0] - at for at in times]
        assert max(delays) == 40 * MINUTE, delays
        assert delays[8:].count(0) >= 0.85 * len(delays[8:]), delays

    def test_an_opening_ends_no_pause(self):
        long = pod("long", at=HOUR + 100, on="n1", run=HOUR, deadline=HOUR)
        common = nodes(3), pod("stuck", on="n0"), job("g", 3, at=1), long
        opening = cordoned("c"), node("c", at=HOUR + 300)
        ending = pod("brief", at=HOUR + 200, on="n2", run=200, deadline=200)
        run = Run(*common, *opening, ending, pod("small", at=HOUR + 310), pod("kept", at=HOUR + 310, on="c"))
        assert "Lapsed" in run.text
        self.expect(run, brief=[HOUR + 200], small=[HOUR + 400], kept=[HOUR + 900])


class Broken(Case):
    def machines(self, *arrivals):
        lost = [node(f"lost{at}", delete=HOUR) for at in arrivals]
        return nodes(2) + lost + [node(f"fresh{at}", at=at) for at in arrivals]

    def test_it_collects_two_repairs(self):
        run = Run(self.machines(T, T + MINUTE), job("g", 4), later(2))
        self.expect(run, g=[0, T + MINUTE], later=[])

    def test_it_comes_before_other_teams(self):
        rivals = later(2, "b/"), job("b/gang", 2, at=600)
        for other in (team("b"), team("b", priority=5), team("b", guarantee=16)):
            for arrivals in ([T], [T, T + MINUTE]):
                with self.subTest(other=other, arrivals=arrivals):
                    gang = job("a/g", 2 + len(arrivals))
                    run = Run(self.machines(*arrivals), gang, *rivals, teams=[team("a", minRuntime="24h"), other])
                    self.expect(run, g=[0, arrivals[-1]], later=[], gang=[])

    def test_it_comes_before_an_older_gang(self):
        older = members("older", 3, nodeSelector={"model": "F"})
        run = Run(self.machines(T, T + MINUTE), older, job("g", 4, at=10))
        self.expect(run, g=[10, T + MINUTE])

    def test_its_limit_binds(self):
        other = pod("a/other", at=HOUR + 60, on="spare", rank="high")
        machines = self.machines(T), node("spare", at=HOUR + 60, gpus=0)
        other["spec"] |= {"nodeName": "spare"}
        run = Run(*machines, job("a/g", 3), other, later(1, "b/"), teams=[team("a", limit=24), team("b")])
        self.expect(run, g=[0], later=[T])

    def test_a_spot_node_that_comes_after_the_restart_hold_is_too_late(self):
        for minutes, starts in ((14, [0, HOUR + 14 * MINUTE]), (18, [0])):
            machines = [node(n, labels=KARPENTER, delete=HOUR * (n == "b")) for n in "abc"]
            fresh = node("d", labels=KARPENTER, at=HOUR + minutes * MINUTE)
            restarts = job_set(job("j", 3))
            restarts["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
            restarts["spec"]["failurePolicy"] = {"maxRestarts": 5}
            restarts["spec"]["replicatedJobs"][0]["template"]["spec"]["backoffLimit"] = 0
            self.expect(Run(machines, fresh, restarts, pod("small", gpus=2, at=1800)), j=starts)


class Teams(Case):
    def test_the_fair_order_decides_once_the_gang_fits(self):
        busy = [pod(f"a/busy-{i}", on=f"n{i}") for i in range(4)]
        run = Run(nodes(4), busy, in_turn(2), job("a/g", 2, at=600), later(4, "b/"), teams=[team("a"), team("b")])
        self.expect(run, g=[], later=[T + 2, T + 602])


if __name__ == "__main__":
    main()
