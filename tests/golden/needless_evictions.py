"""A job evicts only if it could not start without that, and then starts."""

from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, team


def exclusive(objects, key):
    """The pods share no rack with those of another key."""
    other = [{"key": "key", "operator": "Exists"}, {"key": "key", "operator": "NotIn", "values": [key]}]
    term = {"topologyKey": "rack", "namespaceSelector": {}, "labelSelector": {"matchExpressions": other}}
    for o in keyed(objects, key):
        o["spec"]["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    return objects


def keyed(objects, key):
    for o in objects:
        o["metadata"]["labels"]["key"] = key
    return objects


class Reservations(Case):
    def test_a_job_passes_a_teammate_rather_than_evict_another_team(self):
        for small in (job("a/small", 2, at=600), pod("a/small", at=600)):
            jobs = job("b/loan", 4), job("a/large", 4, at=60), small
            self.expect(Run(nodes(6), *jobs, teams=[team("a", 16), team("b", 16)]), small=[600], large=[])

    def test_also_one_whose_reservation_it_would_end_under_the_limit(self):
        running = pod("a/low", grace=30), pod("b/own", run=1800, deadline=2000)
        later = members("a/wide", 2, at=60, rank="meek"), pod("a/high", at=600, rank="high")
        self.expect(Run(nodes(3), *running, *later, teams=[team("a", 24, 24), team("b", 8)]), high=[600])

    def wide_start(self, *parts, teams, **how):
        stream = [pod(f"a/s{i}", at=400 + 300 * i, run=590, deadline=60000, **how) for i in range(20)]
        return Run(*parts, pod("a/x", run=900, deadline=1000, **how), stream, teams=teams).starts["wide"][0]

    def test_a_stream_of_teammates_passes_only_until_the_planned_start(self):
        jobs = job("b/loan", 2), job("a/wide", 4, at=60, run=100)
        assert self.wide_start(nodes(6), *jobs, teams=[team("a", 24), team("b", 8)]) <= 1030 + 590

    def test_nor_does_it_starve_a_holder_of_room_that_may_not_preempt(self):
        jobs = [job(f"a/low{i}", 1) for i in range(3)], job("a/wide", 3, at=60, rank="meek", run=100)
        assert self.wide_start(nodes(9), *jobs, teams=[team("a", limit=48)], rank="high") <= 900

    def test_a_restart_in_its_way_does_not_end_a_reservation(self):
        first = job("first", 2, crash=3 * HOUR, run=4 * HOUR, deadline=4 * HOUR)
        run = Run(nodes(3), first, job("wide", 3, at=60), pod("late", at=6 * HOUR))
        self.expect(run, wide=[run.starts["first"][1] + 4 * HOUR], late=[])

    def test_without_a_victim_it_waits_its_turn(self):
        jobs = job("b/own", 4, run=1800), job("a/large", 6, at=60), job("a/small", 2, at=600)
        self.expect(Run(nodes(6), *jobs, teams=[team("a", 16), team("b", 32)]), small=[], large=[1800])

    def test_a_nomination_is_no_pass_for_other_nodes(self):
        running = pod("a/low", on="n0", grace=30), pod("b/short", on="n1", run=1800, deadline=2000)
        later = job("b/wide", 2, at=60), members("a/high", 1, at=600, rank="high"), pod("tick", 0, run=610)
        run = Run(nodes(3), *running, *later, teams=[team("a", 8), team("b", 24)])
        self.expect(run, {"low": [600]}, high=[630], wide=[1800])

    def test_nothing_is_evicted_for_room_under_a_limit(self):
        nowhere = job("a/nowhere", 2, at=60, rank="high", on="none")
        jobs = job("a/old", 2), nowhere, pod("a/book", 1, at=600, rank="high")
        self.expect(Run(nodes(4), *jobs, teams=[team("a", limit=24, minRuntime="30m")]), book=[1800])


class Finishing(Case):
    def run_with(self, ends, **how):
        first = [p for i, end in enumerate(ends) for p in members("a/first", len(ends), [i], run=end, **how)]
        jobs = job("b/loan", len(ends), at=5), job("a/next", 3, at=60)
        return Run(nodes(2 * len(ends)), first, *jobs, teams=[team("a", 8 * len(ends) + 16), team("b")])

    def test_a_claim_waits_for_the_last_members(self):
        self.expect(self.run_with([HOUR, HOUR + 2, HOUR + 4]), next=[3606])

    def test_but_not_for_a_gang_that_goes_on(self):
        self.expect(self.run_with([HOUR, 0, 0]), {"loan": [3605]}, next=[3635])

    def test_nor_for_one_that_holds_nothing_it_needs(self):
        slow = [p for i in range(20) for p in members("slow", 20, [i], gpus=0, run=HOUR + 3 * i)]
        run = Run(nodes(1), slow, pod("low", grace=30), pod("urgent", at=HOUR + 1, rank="high"))
        self.expect(run, {"low": [3601]}, urgent=[3631])

    def test_nor_for_long(self):
        slow = [p for i in range(20)
                for p in members("slow", 20, [i], gpus=8 * (i == 19), run=HOUR + 3 * i, rank="high")]
        run = Run(nodes(2), slow, pod("low", grace=30), pod("urgent", at=HOUR + 1, rank="high"))
        self.expect(run, {"low": [3636]}, urgent=[3657])

    def beside_a_deletion(self, urgent, grace=30):
        return Run(nodes(3), pod("old", rank="high", delete=HOUR, grace=grace), members("low", 2, grace=30), urgent)

    def test_a_terminating_pod_that_it_may_not_evict_is_awaited(self):
        for urgent in (pod("urgent", at=HOUR + 1, rank="high"), members("urgent", 2, gpus=4, at=HOUR + 1, rank="high")):
            self.expect(self.beside_a_deletion(urgent), urgent=[3630])

    def test_also_if_it_shares_its_node_with_a_terminating_victim(self):
        for ranks in ("high", None), (None, "high"):
            old = [pod(f"old{i}", 4, on="n0", rank=rank, delete=HOUR + i, grace=30 - i) for i, rank in enumerate(ranks)]
            run = Run(nodes(2), old, pod("low", on="n1", grace=30), pod("urgent", at=HOUR + 2, rank="high"))
            self.expect(run, urgent=[3630])

    def test_a_terminating_victim_is_found_beyond_the_sample_of_nodes(self):
        cluster = [node(f"n{i}") for i in range(250)]
        low = [pod(f"b/low{i}", on=f"n{i}", grace=30, delete=HOUR * (i == 249)) for i in range(250)]
        for urgent in (pod, job, lambda name, **how: members(name, 2, gpus=4, **how)):
            self.expect(Run(cluster, low, urgent("a/urgent", at=HOUR + 1, rank="high")), urgent=[3630])
            teams = [team("a", 8), team("b", 8)]
            self.expect(Run(cluster, low, urgent("a/urgent", at=HOUR + 1), teams=teams), urgent=[3630])

    def test_unless_it_is_too_small_or_too_slow(self):
        self.expect(self.beside_a_deletion(members("urgent", 2, at=HOUR + 1, rank="high")), {"low": [3601]})
        self.expect(self.beside_a_deletion(pod("urgent", at=HOUR + 1, rank="high"), 600), {"low": [3601]})


class Racks(Case):
    RACK = tuple(node(f"n{i}", gpus=1 if i == 2 else 8, labels={"rack": "r"}) for i in range(3))

    def test_a_nominated_rack_keeps_out_what_would_repel_the_nominees(self):
        alone = exclusive(members("alone", 2, at=HOUR, rank="high"), "x")
        others = keyed([pod("late", 1, at=3610)], "y"), pod("plain", 1, at=3620)
        run = Run(*self.RACK, pod("low", grace=30), alone, *others)
        self.expect(run, {"low": [3600]}, alone=[3630], late=[], plain=[3620])

    def test_so_does_the_rack_of_a_restarting_gang(self):
        g = exclusive(members("g", 2, delete=HOUR) + members("g", 2, [2, 3], at=3605), "x")
        self.expect(Run(*self.RACK, g, keyed([pod("late", 1, at=9)], "y")), g=[0, 3605], late=[])


if __name__ == "__main__":
    main()
