"""A covered job stays safe while a teammate terminates, unless that is stuck or may need over four hours."""

from dra_forms import claimed
from eviction_risk import risks
from timeline import HOUR, Case, Run, job, main, nodes, pod, team
from waiting_events import effects

TEAMS = [team("a", 8), team("b", 8)]
CLAIM = 2 * HOUR + 10


def claim_after(extra, form=list, **args):
    """The guarantee covers `train`, and the teammate borrows the other node."""
    return Run(form([*nodes(2), job("a/train"), extra, job("b/owner", at=CLAIM)]), teams=TEAMS, **args)


def deleted(grace):
    return pod("a/extra", at=600, grace=grace, delete=2 * HOUR)


def notes(run, name):
    return [e["note"] for e in effects(run, "event") if e["reason"] == "Preempted" and f"/{name}" in e["object"]]


class Saving(Case):
    def test_a_covered_job_stays_while_a_deleted_borrower_saves(self):
        for grace in 600, 3 * HOUR, 4 * HOUR:
            for form in list, claimed:
                with self.subTest(grace=grace, form=form.__name__):
                    self.expect(claim_after(deleted(grace), form), owner=[2 * HOUR + grace])

    def test_it_stays_beyond_the_first_hour_of_a_reclaimed_borrower(self):
        self.expect(claim_after(job("a/extra", at=600, grace=2 * HOUR)), {"extra": [CLAIM]}, owner=[CLAIM + 2 * HOUR])

    def test_it_stays_under_a_department(self):
        teams = [team("d", 8), team("a", parent="d"), team("b", 8)]
        run = Run(nodes(2), job("a/train"), deleted(600), job("b/owner", at=CLAIM), teams=teams)
        self.expect(run, owner=[2 * HOUR + 600])

    def test_without_the_protection_the_owner_starts_at_once(self):
        run = claim_after(deleted(600), queues={"protectCovered": False})
        self.expect(run, {"train": [CLAIM]}, owner=[CLAIM + 30])
        assert "four hours" not in notes(run, "train")[0]


class Bound(Case):
    WHY = "it was within the guarantee, but a terminating pod of its team has taken that"

    def test_a_day_of_grace_keeps_no_owner_out(self):
        run = claim_after(deleted(24 * HOUR))
        self.expect(run, {"train": [CLAIM]}, owner=[CLAIM + 30])
        assert self.WHY in notes(run, "train")[0] and "over four hours" in notes(run, "train")[0], notes(run, "train")

    def test_a_reclaimed_borrower_with_six_hours_takes_the_cover_after_the_first(self):
        run = claim_after(job("a/extra", at=600, grace=6 * HOUR))
        self.expect(run, {"extra": [CLAIM], "train": [CLAIM + HOUR]}, owner=[CLAIM + HOUR + 30])
        assert self.WHY in notes(run, "train")[0] and self.WHY not in notes(run, "extra")[0]

    def test_a_small_job_is_not_called_safe_while_it_has_the_cover_of_a_large_one(self):
        own = job("a/old", on="n0"), pod("a/extra", 4, at=60, grace=10 * HOUR, delete=HOUR, on="n1")
        run = Run(nodes(2), *own, job("a/small", gpus=4, at=120), job("b/owner", gpus=4, at=3 * HOUR, on="n1"),
                  teams=TEAMS)
        self.expect(run, {"small": [7 * HOUR]})
        assert not risks(run, 2 * HOUR)["small"]["safeFromOtherTeams"]

    def test_a_borrower_is_not_told_that_it_was_covered(self):
        run = Run(nodes(3), job("a/train"), job("a/more", at=60), deleted(24 * HOUR), job("b/owner", at=CLAIM),
                  teams=TEAMS)
        self.expect(run, {"more": [CLAIM]})
        assert "guarantee" not in notes(run, "more")[0]


class Waiting(Case):
    """A pod that saves still counts against its team's waiting jobs."""

    def test_a_team_that_resubmits_evicts_no_guest(self):
        guests = [job(f"c/guest{i}", at=60, on=f"n{i}") for i in (1, 2, 3)]
        tries = [pod(f"a/try{i}", at=HOUR + 600 * i, delete=HOUR + 600 * i + 300, grace=14100, on=f"n{i}")
                 for i in range(4)]
        run = Run(nodes(4), guests, tries, job("b/owner", 3, at=2 * HOUR),
                  teams=[team("a", 8), team("b", 24), team("c")])
        self.expect(run, {f"guest{i}": [2 * HOUR] for i in (1, 2, 3)}, try1=[], owner=[2 * HOUR + 30])

    def test_nor_does_a_small_job_behind_a_covered_one(self):
        running = job("a/train", on="n0"), pod("a/extra", 4, at=600, grace=HOUR, delete=2 * HOUR, on="n1")
        run = Run(nodes(2), *running, job("c/guest", gpus=4, on="n1"), job("a/small", gpus=4, at=CLAIM),
                  teams=[team("a", 8), team("c")])
        self.expect(run, small=[3 * HOUR])

    def test_an_urgent_job_still_evicts_its_teammate_at_once(self):
        """That teammate may have started by a reclaim."""
        for guest in [], [pod("c/guest", on="n0")]:
            with self.subTest(len(guest)):
                own = job("a/low", at=60, on="n0"), pod("a/extra", 4, at=600, grace=4 * HOUR, delete=2 * HOUR, on="n1")
                others = job("b/base", gpus=4, at=700), job("b/more", at=CLAIM)
                run = Run(nodes(2), guest, *own, *others, job("a/urgent", at=CLAIM + 60, rank="high"),
                          teams=[*TEAMS, team("c")])
                assert run.starts["urgent"] == [CLAIM + 90], run.starts

    def test_the_user_stays_at_the_limit(self):
        run = Run(nodes(2), deleted(HOUR), pod("a/next", at=CLAIM),
                  teams=[team("a", 8, userLimit={"nvidia.com/gpu": 8})])
        assert 3 * HOUR - 300 <= run.starts["next"][0] <= 3 * HOUR, run.starts


if __name__ == "__main__":
    main()
