"""The userLimit of a queue caps each of its users."""

import json
from pathlib import Path

from builders import GPU, document, muster
from dra_forms import claimed
from timeline_dumps import ask, dump, exact, forecast
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, team

INPUT = "-f", "in.yaml", "--config", "config.yaml"


def by(user, o):
    for one in o if isinstance(o, list) else [o]:
        meta = one["spec"].get("template", one)["metadata"]
        meta["labels"] = meta.get("labels", {}) | {"scheduling.muster/user": user}
    return o


def limited(gpus, name="t", **rest):
    return team(name, userLimit={GPU: gpus}, **rest)


def sweep(size, **how):
    o = job("t/grid", size, **how)
    o["metadata"]["annotations"]["scheduling.muster/gang"] = "false"
    return o


class Limits(Case):
    def test_a_colleague_finds_room(self):
        loose = [pod(f"t/grid-{i}", gpus=2, run=5 * HOUR) for i in range(6)]
        for grid in sweep(6, gpus=2, run=5 * HOUR), loose:
            for queues in {}, {"withinTeam": "ByAge"}:
                check = by("b", pod("t/check", gpus=2, at=HOUR))
                run = Run(nodes(1), by("a", grid), check, teams=[limited(6)], queues=queues)
                self.expect(run, grid=[0, 5 * HOUR], check=[HOUR])
                assert 'caps user \\"a\\": nvidia.com/gpu requested 2, used 6, userLimit 6' in run.text

    def test_a_colleague_does_not_wait_behind_equal_pods(self):
        grid = by("a", [pod(f"t/grid-{i}", at=1) for i in range(5)])
        others = pod("u/x", run=60), pod("u/y", run=120)
        for queues in {}, {"withinTeam": "ByAge"}:
            run = Run(nodes(2), *others, grid, by("b", pod("t/check", at=2)), teams=[limited(8)], queues=queues)
            self.expect(run, grid=[60], check=[120])

    def test_leaves_inherit_it_and_count_apart(self):
        teams = [{"name": "p", "userLimit": {GPU: 8}}, team("t", parent="p"), limited(16, "u", parent="p")]
        pods = by("a", [pod(f"{ns}/{ns}{i}", at=i) for ns in "tu" for i in range(3)])
        self.expect(Run(nodes(6), pods, teams=teams), t0=[0], t1=[], u0=[0], u1=[1], u2=[])

    def test_it_can_name_a_pool(self):
        teams = [team("t", userLimit={f"{GPU}@A": 8}, pools=["A", "B"])]
        run = Run(node("a0"), node("a1"), node("b0"), [pod(f"t/p-{i}") for i in range(3)], teams=teams, pools=True)
        assert run.nodes["p"] == ["a0", "b0"]

    def test_a_gang_starts_whole_or_not_at_all(self):
        run = Run(nodes(4), pod("t/a", run=60), members("t/g", 2, range(3), at=1), teams=[limited(16)])
        self.expect(run, g=[60])
        assert len(run.nodes["g"]) == 2

    def test_the_workers_name_the_user(self):
        gangs = [[members(f"t/{name}", 2, gpus=0)[0], by("a", members(f"t/{name}", 2)[1])] for name in "xy"]
        self.expect(Run(nodes(4), *gangs, teams=[limited(8)]), x=[0], y=[])

    def test_a_stopped_job_evicts_and_reserves_nothing(self):
        own = by("a", [pod("t/low", deadline=HOUR), pod("t/high", at=9, rank="high")])
        for teams in [limited(8)], [limited(8, limit=12)]:
            run = Run(nodes(2), own, by("b", pod("t/other", gpus=4, at=1800)), teams=teams, until=3000)
            self.expect(run, high=[], other=[1800])

    def test_a_restart_keeps_its_room(self):
        run = Run(nodes(4), by("a", job("t/g", 2, crash=600)), by("a", pod("t/p", at=9)), teams=[limited(16)])
        assert len(run.starts["g"]) == 2 and not run.starts["p"], run.starts

    def test_an_edit_applies_at_once_and_evicts_nothing(self):
        edits = [document([limited(gpus)]) for gpus in (8, 16, 0)]
        for i, o in enumerate(edits):
            o["metadata"]["annotations"] = {"simulate.muster/arrive-at": f"{60 * i}s"}
        run = Run(nodes(3), edits, pod("t/a"), pod("t/b", at=1), queues={"source": "ConfigMap"})
        self.expect(run, a=[0], b=[60])


class Reservations(Case):
    """Three nodes idle until hour 10 for `train`. If its reservation ended, `later` would take them."""

    def play(self, teams, *more, debug="t/debug", user="ann", others="u", form=list, **how):
        jobs = (by("bob", job(f"{others}/first", **exact(10 * HOUR))),
                by("ann", job("t/train", 4, at=60, **exact(HOUR))),
                by("cy", job(f"{others}/later", 2, at=HOUR, **exact(20 * HOUR))),
                by(user, job(debug, gpus=1, at=9 * HOUR, **exact(600) | how)))
        return Run(form([*nodes(4), *jobs, *more]), teams=[*teams, team("u", reclaimable=False)])

    def test_a_backfill_does_not_end_the_reservation(self):
        for bound in {"userLimit": {GPU: 32}}, {"limit": 32}, {"limit": 32, "guarantee": 32}, {"maxRunningJobs": 1}:
            for form in list, claimed:
                with self.subTest(bound=bound, form=form):
                    run = self.play([team("t", **bound)], form=form)
                    self.expect(run, train=[10 * HOUR], debug=[11 * HOUR])

    def test_nor_does_one_under_the_same_parent(self):
        teams = {"name": "p", "limit": {GPU: 32}}, team("t", parent="p"), team("s", parent="p")
        self.expect(self.play(teams, debug="s/debug"), train=[10 * HOUR], debug=[11 * HOUR])

    def test_nor_does_a_job_on_another_node(self):
        self.expect(self.play([limited(32)], node("x0", gpus=1), deadline=None), train=[10 * HOUR], debug=[11 * HOUR])

    def test_reserved_room_is_kept_too(self):
        run = self.play([limited(32, limit=32)], node("x0"), others="t")
        self.expect(run, train=[10 * HOUR], debug=[11 * HOUR])
        run = self.play([team("t", limit=32, maxRunningJobs=2)], node("x0"), others="t")
        self.expect(run, train=[10 * HOUR], debug=[11 * HOUR])

    def test_a_backfill_that_fits_beside_it_starts(self):
        for queue, user in (limited(33), "ann"), (limited(32), "dan"), (team("t", limit=33), "ann"):
            self.expect(self.play([queue], user=user), train=[10 * HOUR], debug=[9 * HOUR])

    def test_a_higher_priority_or_an_idle_guarantee_still_passes(self):
        assert self.play([limited(32)], rank="meek").starts["debug"] == [9 * HOUR]
        assert self.play([team("t", 8, 32)]).starts["debug"] == [9 * HOUR]

    def test_the_job_starts_when_the_reservation_ends(self):
        for queue in limited(16), team("t", limit=16):
            jobs = pod("u/first", on="n0", **exact(10 * HOUR)), job("t/train", 2, at=60), pod("t/debug", 1, at=HOUR)
            run = Run(node("n0", delete=2 * HOUR), node("n1"), *jobs, teams=[queue, team("u")])
            self.expect(run, train=[], debug=[2 * HOUR])

    def test_the_commands_know_why_and_how_long(self):
        for queue in limited(32), team("t", limit=32):
            text = dump(self.play([queue]), 9 * HOUR + 60)
            assert "used 0, reserved 32 for job/t/train" in ask(text, "explain", "-n", "t", "job/debug")
            assert forecast(text) == {"train": 10 * HOUR, "debug": 11 * HOUR, "later": 11 * HOUR}
            assert "0 blockers" in ask(text, "doctor", "-A")


class Commands(Case):
    def test_they_name_the_limit_and_the_user(self):
        Run(nodes(4), by("ann", [pod("t/a", nodeName="n0"), pod("t/b")]), job("t/wide", 2), teams=[limited(8)])
        text = " ".join(muster("explain", "-n", "t", "pod/b", *INPUT).split())
        assert "wait for pod/a to end, or have the userLimit of queue t raised to 16" in text, text
        queue = json.loads(muster("explain", "-n", "t", "pod/b", "-o", "json", *INPUT))["teamQueue"]
        assert (queue["userLimit"], queue["stop"]["kind"], queue["stop"]["user"]) == (8, "userLimit", "ann")
        assert "larger than the userLimit of queue t" in muster("jobs", "-A", "-o", "wide", *INPUT)

    def test_a_bad_amount_is_located(self):
        Path("queues.yaml").write_text("- name: t\n  userLimit: {nvidia.com/gpu: -1}\n")
        text = muster("config", "check", "queues.yaml")
        assert ":2:" in text and "userLimit" in text and "unknown field" not in text, text


if __name__ == "__main__":
    main()
