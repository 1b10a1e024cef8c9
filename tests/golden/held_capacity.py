"""Held capacity has the rights of the pod that it stands for."""

from timeline import GPU, HOUR, Case, Run, job, main, members, node, nodes, pod, team

MOVABLE = {"scheduling.muster/movable": "true"}
NO_PREEMPTION = {"multiPoint": {"disabled": [{"name": "DefaultPreemption"}]}}


def restarting(name, **how):
    """The gang of two loses one pod after an hour, whose replacement comes 100 s later."""
    lost, new = members(name, 2, [1], delete=HOUR, **how), members(name, 2, [2], at=3700, **how)
    return members(name, 2, [0], **how) + lost + new


class Pools(Case):
    TEAMS = (team("a", {f"{GPU}@A": 24}, pools=["A"]), team("b", {f"{GPU}@B": 8}, pools=["B"]))

    def test_an_idle_node_in_a_forbidden_pool_changes_nothing(self):
        common = [node("a0"), node("a1", delete=HOUR), node("a2", at=3605), job("a/g", 2), pod("a/next", at=9)]
        for more in ([], [node("b0")]):
            self.expect(Run(common, more, teams=self.TEAMS, pools=True), g=[0, 3610], next=[])

    def test_a_hold_stays_out_of_a_forbidden_pool(self):
        parts = node("a0"), node("a1", delete=HOUR), node("b0"), job("a/g", 2), pod("b/serve", at=3605)
        self.expect(Run(*parts, teams=self.TEAMS, pools=True), serve=[3605])

    def test_a_replacement_without_a_node_reclaims_in_its_pool(self):
        parts = node("a0"), node("a1", delete=HOUR), node("a2", at=5), job("a/g", 2), pod("b/loan", at=9)
        run = Run(*parts, teams=[self.TEAMS[0], team("b")], pools=True)
        self.expect(run, {"loan": [3610]}, g=[0, 3611])


class WhoTakesAHold(Case):
    def test_not_a_profile_without_preemption(self):
        run = Run(nodes(2), restarting("g"), pod("urgent", at=9, rank="high"), plugins=NO_PREEMPTION)
        self.expect(run, g=[0, 3700], urgent=[])

    def claim(self, *more, lender=None, **how):
        teams = [lender or team("a"), team("b", 8)]
        return Run(nodes(2), restarting("a/g"), pod("b/claim", at=3610, **how), *more, teams=teams)

    def test_a_guarantee_takes_that_of_a_borrower(self):
        self.expect(self.claim(), g=[0], claim=[3610])

    def test_a_gang_is_covered_only_with_its_holds(self):
        self.expect(self.claim(lender=team("a", 8)), g=[0], claim=[3610])

    def test_a_free_node_comes_first(self):
        self.expect(self.claim(node("n2", at=3605)), g=[0, 3700], claim=[3610])

    def test_what_protects_the_pod_protects_the_hold(self):
        for lender in (team("a", 16), team("a", minRuntime="20h"), team("a", reclaimable=False)):
            self.expect(self.claim(lender=lender), g=[0, 3700], claim=[])
        self.expect(self.claim(rank="meek"), g=[0, 3700], claim=[])

    def test_a_hold_keeps_the_rank_of_its_gang(self):
        run = self.claim(node("n2", at=5), pod("a/young", at=9), lender=team("a", 16))
        self.expect(run, {"young": [3610]}, g=[0, 3700], claim=[3610])

    def test_a_parent_keeps_its_guarantee(self):
        teams = [team("a", parent="p"), team("b", parent="p"), {"name": "p", "guarantee": {GPU: 16}}, team("c", 32)]
        jobs = job("a/g", 2, crash=HOUR), job("b/h", 2, crash=HOUR), job("c/claim", 4, at=3640)
        self.expect(Run(nodes(4), *jobs, teams=teams), g=[0, 3650], h=[0, 3650], claim=[])

    def test_a_pod_without_gpus_takes_no_room_under_their_limit(self):
        extra = node("n2", at=5), pod("a/bypass", at=6, nodeName="n2"), pod("a/cpu", 0, at=3610, rank="high")
        run = Run(nodes(2), restarting("a/g"), *extra, pod("next", at=9), teams=[team("a", limit=16)])
        self.expect(run, cpu=[3610], next=[3720])

    def test_a_hold_without_a_node_gives_up_the_limit_after_min_runtime(self):
        jobs = job("a/g", 2, gpus=4, on="n0"), pod("a/urgent", at=310, rank="high")
        run = Run(node("n0", delete=300), node("n1"), *jobs, teams=[team("a", limit=8, minRuntime="10m")])
        self.expect(run, g=[0], urgent=[600])

    def test_room_under_a_common_limit(self):
        teams = [team("a", parent="both"), team("b", 8, parent="both"), {"name": "both", "limit": {GPU: 16}}]
        teams[2]["guarantee"] = {GPU: 8}
        run = Run(nodes(3), restarting("a/g"), pod("b/claim", at=3610), pod("other", at=3620), teams=teams)
        self.expect(run, g=[0], claim=[3610], other=[3620])

    def test_a_guarantee_takes_the_nomination_of_a_borrower(self):
        low, high = pod("a/low", grace=30), pod("a/high", at=HOUR, rank="high")
        run = Run(nodes(1), low, high, pod("b/claim", at=3610), teams=[team("a"), team("b", 8)])
        self.expect(run, {"low": [3600]}, high=[], claim=[3630])

    def test_a_borrower_does_not_get_what_its_teammate_has_reclaimed(self):
        jobs = job("b/old", 4), job("a/large", 4, at=600, rank="high"), job("a/small", 3, at=HOUR, run=HOUR)
        run = Run(nodes(6), *jobs, teams=[team("a", 24), team("b", 8)])
        self.expect(run, {"old": [3600]}, small=[3630], large=[], old=[0, 7230])


class Termination(Case):
    def test_no_job_evicts_for_the_nodes_of_a_terminating_gang(self):
        jobs = job("a/g", 2, crash=HOUR), job("b/loan", 2, at=60), job("a/next", 4, at=600)
        self.expect(Run(nodes(4), *jobs, teams=[team("a", 32), team("b")]), g=[0, 3650], next=[])

    def test_a_member_on_a_deleted_node_counts_once(self):
        parts = node("n0"), node("n1", delete=HOUR), members("a/g", 2), pod("b/claim", at=9)
        self.expect(Run(*parts, teams=[team("a", 16), team("b", 8)]), claim=[])

    def test_a_terminating_member_counts_once(self):
        parts = nodes(1), job("a/g", 2, gpus=2, crash=HOUR), pod("a/beside", 4, at=3610)
        self.expect(Run(*parts, teams=[team("a", limit=8)]), g=[0, 3650], beside=[3610])


class Moves(Case):
    def move(self, *more, **how):
        """At 1,260 s, `sweep` has to leave n0 for `train`."""
        filler = pod("first", on="n1", run=100), pod("serve", 4, on="n1", at=120)
        jobs = job("a/sweep", gpus=2, at=60, notes=MOVABLE), pod("train", at=1200)
        return Run(nodes(2), *filler, *jobs, *more, consolidateAfter="1m", **how)

    def test_the_limit_is_kept_for_the_replacement(self):
        run = self.move(pod("a/late", 2, at=1270), teams=[team("a", limit=2)])
        self.expect(run, {"sweep": [1260]}, sweep=[60, 1290], train=[1290], late=[])

    def test_a_job_that_never_preempts_takes_no_hold(self):
        run = self.move(pod("late", 4, at=1270, rank="meek"))
        self.expect(run, {"sweep": [1260]}, sweep=[60, 1290], train=[1290], late=[])

    def test_a_queue_that_is_not_reclaimable_keeps_what_was_cleared(self):
        teams = [team("default", reclaimable=False), team("a"), team("b", 8)]
        run = self.move(pod("b/claim", at=1270), teams=teams)
        self.expect(run, {"sweep": [1260]}, train=[1290], claim=[])

    def test_explanations_name_the_move(self):
        run = self.move(pod("late", 4, at=1270))
        text = run.at(1280, "--explain")
        assert "move for Pod a/sweep" in text and "held for a job for which pods are moving" in text
        assert "placeholders" not in text and "nominated pods" not in text

    def test_a_move_takes_no_hold(self):
        serve = job("serve", gpus=2, at=60, rank="high", notes=MOVABLE)
        parts = nodes(2), node("n2", at=5), restarting("g"), serve, pod("wide", at=600, rank="meek")
        self.expect(Run(*parts, consolidateAfter="1m"), g=[0, 3700], wide=[])


class Reservations(Case):
    def hoard(self, own, other):
        """Three gangs of team a wait for the CPUs of one node, and each wants another's GPUs too."""
        plug = pod("a/plug", 0, 64, on="cpu", deadline=20 * HOUR)
        gangs = [members(f"a/g{i}", 2, [0], at=9) + members(f"a/g{i}", 2, [1], gpus=0, on="cpu", at=9) for i in "123"]
        later = members("b/two", 2, at=1200), pod("b/third", at=1300)
        return Run(nodes(3), node("cpu", gpus=0), plug, *gangs, *later, teams=[own, other])

    def test_they_share_the_guarantee(self):
        self.expect(self.hoard(team("a", 8), team("b", 24)), two=[1200], third=[])

    def test_they_share_the_limit(self):
        self.expect(self.hoard(team("a", 8, 8), team("b")), two=[1200], third=[])


class Inheritance(Case):
    def test_no_longer_run_time(self):
        old = members("g", 2, delete=HOUR, deadline=2 * HOUR)
        for deadline, g, other in ((2 * HOUR, [0, 3605], []), (3 * HOUR, [0], [3605]), (None, [0], [3605])):
            new = members("g", 2, [2, 3], at=3605, deadline=deadline)
            self.expect(Run(nodes(2), old, new, pod("other", at=9), until=2 * HOUR), g=g, other=other)

    def test_a_larger_replacement_counts_once(self):
        g = members("a/g", 2, [0]) + members("a/g", 2, [1], delete=HOUR) + members("a/g", 2, [2], at=3610, cpu=2)
        machines = node("n0"), node("n1", delete=HOUR), node("n2", at=5), node("n3", at=7)
        others = pod("a/young", at=6), pod("b/loan", at=8, grace=30), pod("c/claim", at=3620)
        run = Run(*machines, g, *others, teams=[team("a", 24), team("b"), team("c", 8)])
        self.expect(run, {"loan": [3610]}, g=[0, 3640])

    def test_the_old_place_in_the_queue_only_for_what_was_lost(self):
        seed = members("g", 2, [0], gpus=0) + members("g", 2, [1], gpus=0, delete=HOUR)
        for minimum, added in ((3, [2, 3]), (2, [2])):
            others = members("first", 2, at=5, run=3 * HOUR), members("waiter", 2, at=9)
            run = Run(nodes(2), seed, *others, members("g", minimum, added, at=4000))
            self.expect(run, waiter=[10805], g=[0])

    def test_only_a_backfilled_gang_loses_its_hold(self):
        waiting = pod("plug", on="n2", deadline=9 * HOUR), members("wide", 3, at=9)
        short = pod("short", at=700, deadline=HOUR)
        for rank, starts in (("high", {"g": [600, 3650], "short": []}), (None, {"g": [600], "short": [3630]})):
            g = job("g", 2, at=600, crash=HOUR, rank=rank, deadline=2 * HOUR)
            self.expect(Run(nodes(3), *waiting, g, short, until=4000), **starts)


class Backoff(Case):
    def test_a_job_that_loses_many_pods(self):
        parts = nodes(6), job("g", 6, crash=HOUR), pod("small", 1, at=9)
        self.expect(Run(*parts), g=[0, 3950], small=[])
        self.expect(Run(*parts, holdForJobBackoff="0s"), g=[0], small=[3750])

    def test_a_job_that_loses_a_node_every_hour(self):
        failing = [node(f"m{i}", at=i and i * HOUR + 5, delete=(i + 1) * HOUR) for i in range(9)]
        run = Run(nodes(1), failing, job("g", 2), pod("small", 1, at=9), until=8 * HOUR + 1000)
        self.expect(run, g=[0] + [i * HOUR + min(5 * 2**i, 600) for i in range(1, 9)], small=[])


if __name__ == "__main__":
    main()
