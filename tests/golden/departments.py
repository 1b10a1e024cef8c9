"""Guarantees and past usage count at every level of the queues, and a job evicts only what it needs."""

from builders import GPU, document, make
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, team

RACK = "topology.k8s.aws/network-node-layer-3"


def department(name, guarantee=0, **rest):
    return {"name": name} | ({"guarantee": {GPU: guarantee}} if guarantee else {}) | rest


def singles(name, count, **how):
    return [pod(f"{name}-{i}", **how) for i in range(count)]


def evicted_pods(run):
    return run.text.count('"op":"delete","kind":"Pod"')


class Departments(Case):
    LAB = team("a", 8, parent="lab"), team("b", 8, parent="lab"), department("lab"), team("x", 8)

    def test_a_team_without_a_guarantee_claims_its_departments(self):
        teams = team("a", parent="lab"), team("b", parent="lab"), department("lab", 16), team("x")
        parts = singles("x/old", 4), pod("a/one", at=60), pod("b/two", at=120), pod("a/three", at=180)
        self.expect(Run(nodes(4), *parts, teams=teams), {"old": [60, 120]}, one=[60], two=[120], three=[])

    def test_non_preemptible_jobs_stay_within_their_departments_guarantee(self):
        teams = team("a", 8, parent="lab"), team("b", 8, parent="lab"), department("lab", 8), team("x", 8)
        marked = [pod("a/one", run=HOUR), pod("b/two", at=60)]
        groups = [make("PodGroup", f"{ns}/g", "scheduling.volcano.sh/v1beta1", spec={"minMember": 1}) for ns in "ab"]
        for p in marked:
            p["metadata"]["annotations"] |= {"scheduling.k8s.io/group-name": "g", "volcano.sh/preemptable": "false"}
        run = Run(nodes(2), groups, marked, pod("x/own", at=120), teams=teams, trustNonPreemptible=True)
        self.expect(run, one=[0], own=[120], two=[HOUR])
        assert 'queue "lab" starts non-preemptible jobs only within its guarantee' in run.at(90, "--explain")

    def test_a_gang_claims_the_guarantees_of_two_teams(self):
        run = Run(nodes(3), singles("x/old", 3, grace=30), members("a/big", 2, at=60), teams=self.LAB)
        self.expect(run, {"old": [60]}, big=[90])

    def test_a_sibling_takes_its_own_guarantee_back(self):
        parts = pod("x/old"), members("a/big", 2), pod("b/own", at=60)
        self.expect(Run(nodes(3), *parts, teams=self.LAB), {"big": [60]}, own=[60])

    def test_a_department_within_its_guarantee_keeps_its_jobs(self):
        parts = pod("a/one", on="n0"), pod("a/two", on="n1"), pod("x/new", on="n1", at=60)
        self.expect(Run(nodes(3), *parts, teams=self.LAB), new=[])

    def test_the_departments_guarantee_gives_no_claim_on_a_sibling(self):
        teams = team("a", parent="lab"), team("b", parent="lab"), department("lab", 32)
        self.expect(Run(nodes(2), singles("b/old", 2), pod("a/new", at=60), teams=teams), new=[])

    def test_a_claim_arises_when_a_sibling_ends(self):
        teams = team("a", parent="lab"), team("b", parent="lab"), department("lab", 8), team("x")
        parts = pod("b/first", on="n0", run=600), pod("x/old", on="n1"), pod("a/new", on="n1", at=60)
        self.expect(Run(nodes(2), *parts, teams=teams), {"old": [600]}, new=[600])

    def test_each_of_three_levels_counts_against_those_outside(self):
        teams = (team("a", parent="group"), team("b", parent="group"), department("group", 8, parent="lab"),
                 team("c", parent="lab"), department("lab", 24), team("x"))
        parts = pod("c/near", on="n0"), pod("c/nearer", on="n1"), pod("x/far", on="n2")
        claims = pod("a/one", on="n0", at=60), pod("a/two", on="n1", at=120), pod("a/three", on="n2", at=180)
        run = Run(nodes(3), *parts, *claims, teams=teams)
        self.expect(run, {"near": [60], "far": [180]}, one=[60], two=[], three=[180])

    def test_a_team_keeps_its_claim_when_its_department_borrows(self):
        parts = singles("a/many", 3), pod("x/old", on="n3"), pod("b/own", on="n3", at=60)
        teams = *self.LAB[:3], team("x")
        self.expect(Run(nodes(4), *parts, teams=teams), {"old": [60]}, own=[60])

    def test_the_commands_show_whose_guarantee_counts(self):
        teams = team("a", parent="lab"), team("b", parent="lab"), department("lab", 16), team("x", reclaimable=False)
        text = Run(nodes(2), pod("b/one"), pod("x/old"), pod("a/new", at=60), teams=teams).at(120, "--explain")
        assert "this job may reclaim what queues outside lab borrow" in text, text
        rows = {row[0].lstrip("├└─"): row for row in map(str.split, text.splitlines()) if row}
        borrowed = rows["QUEUE"].index("BORROWED")
        assert [rows[name][borrowed] for name in ("lab", "b", "(cluster)")] == ["0", "8", "8"], text


class IdleGuarantees(Case):
    TEAMS = team("a", 8), team("x")

    def test_a_covered_job_passes_its_teams_reservation_until_the_planned_start(self):
        parts = members("x/old", 2, run=2 * HOUR, deadline=2 * HOUR), members("a/large", 3, at=60)
        long = {"run": 4 * HOUR, "deadline": 4 * HOUR}
        small = pod("a/note", 1, at=HOUR, **long), pod("a/late", 1, at=3 * HOUR, **long)
        run = Run(nodes(3), *parts, *small, teams=self.TEAMS)
        self.expect(run, note=[HOUR], large=[5 * HOUR], late=[])

    def test_it_passes_reserved_room_under_a_limit_too(self):
        teams = team("a", 8, parent="lab"), team("x", parent="lab"), department("lab", limit={GPU: 24})
        parts = members("x/old", 2, run=2 * HOUR, deadline=2 * HOUR), members("a/large", 3, at=60)
        run = Run(nodes(6), *parts, pod("a/note", 1, at=HOUR, run=2 * HOUR), teams=teams)
        self.expect(run, note=[HOUR], large=[3 * HOUR])


class PastUsage(Case):
    def light_part(self, count, submit):
        """Returns how much of the spare GPU time goes to the team that was idle on the first day."""
        teams = document([team("heavy", 8), team("light", 8)])
        day = job("heavy/day", count, run=24 * HOUR)
        parts = submit("heavy/h", 24 * HOUR - 600), submit("light/l", 24 * HOUR - 300)
        run = Run(nodes(count), teams, day, *parts, until=28 * HOUR - 60,
                  queues={"source": "ConfigMap", "usageHalfLife": "168h", "reclaim": "Never"})
        binds = [line for line in run.text.splitlines() if '"op":"bind"' in line and "/day" not in line]
        light = sum('"light/' in line for line in binds)
        return min(light - 4, len(binds) - 8) / (len(binds) - 8)

    def test_the_team_that_has_used_less_gets_the_spare_capacity(self):
        for count in 6, 16, 32:
            def large(name, at, n=count):
                o = job(name, 2 * n, at=at, run=HOUR)
                o["spec"]["completions"] = 8 * n
                del o["metadata"]["annotations"]["scheduling.muster/gang"]
                return o

            def small(name, at, n=count):
                return [job(f"{name}{i}", at=at, run=HOUR) for i in range(5 * n)]

            def gangs(name, at, n=count):
                return [job(f"{name}{i}", 2, at=at, run=HOUR) for i in range(3 * n)]

            for submit in large, small, gangs:
                with self.subTest(count=count, kind=submit.__name__):
                    part = self.light_part(count, submit)
                    assert part >= 0.85, part


class Victims(Case):
    def test_terminating_pods_count_although_they_do_not_suffice(self):
        parts = members("first", 3, rank="high", grace=30, delete=600), singles("low", 4, at=1, grace=30)
        run = Run(nodes(7), *parts, members("second", 4, rank="high", at=603))
        self.expect(run, {"low": [641]}, second=[671])
        assert evicted_pods(run) == 1

    def test_an_uncovered_job_leaves_an_expired_teammate_its_guarantee(self):
        teams = team("a", 16, maxRuntime="1h"), team("x", 8)
        parts = members("a/train", 2, grace=30), members("a/large", 3, at=60), pod("x/one", on="n0", at=120)
        self.expect(Run(nodes(3), *parts, teams=teams), large=[], one=[])

    def test_a_waiting_teammate_does_not_take_what_a_covered_job_has_evicted_for(self):
        classes = [{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "top"},
                    "value": 20, "preemptionPolicy": "Never"}]
        parts = members("a/low", 2, grace=30), members("a/top", 3, rank="top", at=60)
        run = Run(nodes(3), classes, *parts, members("a/mid", 2, rank="high", at=120), teams=[team("a", 16)])
        self.expect(run, {"low": [120]}, mid=[150], top=[])

    def test_a_borrower_lets_other_teams_react_to_its_nomination_first(self):
        parts = pod("a/low", on="n0"), pod("x/old", on="n1"), members("x/large", 2, at=1)
        run = Run(nodes(2), *parts, pod("a/urgent", on="n0", rank="high", at=600), teams=[team("a"), team("x")])
        assert run.evictions == {"low": [605]}, run.evictions

    def test_a_job_waits_for_terminating_pods_in_another_pool(self):
        teams = team("a", {f"{GPU}@X": 8, f"{GPU}@Y": 8}), team("b")
        parts = pod("b/stays", on="x0"), pod("b/leaves", on="y0", delete=600, grace=30), pod("a/new", at=601)
        run = Run(node("x0"), node("y0"), *parts, teams=teams, pools=True)
        self.expect(run, new=[630])

    def test_a_waiting_job_claims_from_a_sibling_in_the_one_pool_of_its_own_guarantee(self):
        lab = {"name": "lab", "guarantee": {f"{GPU}@X": 8, f"{GPU}@Y": 16}}
        teams = [team("a", {f"{GPU}@X": 8}, parent="lab"), team("b", parent="lab", minRuntime="11m"),
                 team("c", {f"{GPU}@Y": 8}, parent="lab"), lab, team("z")]
        running = pod("b/young", on="x0"), pod("c/stays", on="y0")
        for new, start in (pod("a/new", at=60), 660), (members("a/new", 2, gpus=4, at=60), 661):
            run = Run(node("x0"), node("y0"), *running, new, teams=teams, pools=True, until=HOUR)
            self.expect(run, {"young": [660]}, new=[start])

    def test_a_job_starts_in_the_pool_in_which_it_has_evicted(self):
        teams = team("a", {f"{GPU}@X": 8}), team("b", {f"{GPU}@Y": 8}), team("c")
        cluster = [node(name) for name in ("x0", "y0", "y1")]
        running = pod("b/victim", on="x0", grace=30), pod("b/stays", 4, on="y0"), pod("b/ends", 1, on="y0", run=605)
        waiting = members("c/large", 2, at=60, nodeSelector={"model": "Y"}), members("a/new", 2, at=600, gpus=4)
        run = Run(cluster, *running, *waiting, teams=teams, pools=True, until=HOUR)
        assert run.evictions == {"victim": [600]} and run.nodes["new"] == ["x0", "x0"], (run.evictions, run.nodes)

    def test_a_job_passes_room_under_a_limit_in_every_pool_before_it_evicts(self):
        teams = team("a", {f"{GPU}@X": 8}, 24), team("b")
        cluster = [node(name) for name in ("x0", "y0", "y1", "y2")]
        running = pod("b/victim", on="x0"), pod("a/old", on="y0", run=2 * HOUR, deadline=2 * HOUR)
        waiting = members("a/large", 3, at=60), pod("a/new", at=HOUR, run=4 * HOUR, deadline=4 * HOUR)
        self.expect(Run(cluster, *running, *waiting, teams=teams, pools=True), new=[HOUR])

    def test_a_replacement_reclaims_in_its_own_rack(self):
        near = [node(f"near{i}", labels={RACK: "near"}, delete=600 * (i == 0), at=i // 2) for i in range(3)]
        far = [node(f"far{i}", labels={RACK: "far"}, at=1) for i in range(3)]
        borrowers = pod("x/close", on="near2", at=10), singles("x/away", 3, at=20)
        run = Run(near, far, job("a/train", 2), *borrowers, teams=[team("a", 16), team("x")], until=HOUR)
        assert list(run.evictions) == ["close"] and run.nodes["train"] == ["near2"], (run.evictions, run.nodes)


if __name__ == "__main__":
    main()
