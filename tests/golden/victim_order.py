"""Among victims of equal rights, reclaim takes the one that loses less, and starves no job by that."""

from timeline import HOUR, Case, Run, job, main, nodes, pod, team


def sweep(name, count, **how):
    return [job(f"{name}-{i}", **how) for i in range(count)]


def claims(first, count=4):
    return [pod(f"owner/test-{i}", at=first + 4 * HOUR * i, run=1800) for i in range(count)]


class Loss(Case):
    def test_the_latest_start_goes_and_not_the_latest_submission(self):
        running = pod("owner/short", run=9 * HOUR), pod("a/base", 4), pod("a/early", at=10), pod("a/late", 4, at=20)
        run = Run(nodes(2), *running, pod("owner/claim", 4, at=10 * HOUR), teams=[team("a", 4), team("owner", 12)])
        self.expect(run, {"early": [10 * HOUR]}, early=[9 * HOUR], late=[20])

    def test_of_two_teams_above_their_share_the_younger_job_goes(self):
        running = pod("a/old"), pod("a/base"), pod("b/young", 4, at=9 * HOUR), pod("b/base", 4), pod("b/more", 6)
        run = Run(nodes(4), *running, pod("owner/claim", 4, at=10 * HOUR), pod("owner/base", 2, at=9),
                  teams=[team("a"), team("b"), team("owner", 8)])
        self.expect(run, {"young": [10 * HOUR]})

    def test_a_notebook_evicts_a_small_pod_and_not_a_slightly_younger_gang(self):
        running = sweep("a/trial", 8, gpus=1), job("a/gang", 3, at=600)
        run = Run(nodes(4), *running, pod("owner/notebook", 1, at=9 * HOUR), teams=[team("a"), team("owner", 16)])
        self.expect(run, {"trial": [9 * HOUR]})

    def test_a_burst_of_claims_evicts_only_the_much_younger_gang(self):
        burst = [pod(f"owner/claim-{i}", at=10 * HOUR + 60 * i) for i in range(3)]
        running = sweep("a/old", 2), job("a/gang", 4, at=6 * HOUR)
        self.expect(Run(nodes(6), *running, burst, teams=[team("a"), team("owner", 32)]), {"gang": [10 * HOUR]})

    def test_priority_within_the_team_still_decides_first(self):
        running = job("a/gang", 3), sweep("a/trial", 8, gpus=1, at=8 * HOUR, rank="high")
        run = Run(nodes(4), *running, pod("owner/notebook", 1, at=9 * HOUR), teams=[team("a"), team("owner", 16)])
        self.expect(run, {"gang": [9 * HOUR]})


class Starvation(Case):
    def beside_a_large_team(self, *parents, **under):
        teams = [*parents, team("big", 8, **under), team("small", **under), team("owner", 88, **under)]
        jobs = sweep("big/sweep", 11), job("small/fit", at=24 * HOUR, run=6 * HOUR), claims(28 * HOUR)
        self.expect(Run(nodes(12), *jobs, teams=teams, until=48 * HOUR), {"sweep": [28 * HOUR]}, fit=[24 * HOUR])

    def test_a_small_teams_only_job_stays_although_it_is_the_youngest(self):
        self.beside_a_large_team()

    def test_that_holds_within_a_department(self):
        self.beside_a_large_team(team("d", 96), parent="d")

    def test_a_guaranteed_job_keeps_its_age_through_a_crash(self):
        fit = job("a/fit", at=360, run=8 * HOUR)
        fit["metadata"]["annotations"]["simulate.muster/fail-at"] = "3h"
        jobs = job("a/base"), fit, sweep("a/late", 2, at=HOUR), claims(4 * HOUR, 2)
        run = Run(nodes(4), *jobs, teams=[team("a", 16), team("owner", 16)])
        self.expect(run, {"late": [4 * HOUR, 8 * HOUR]})
        assert len(run.starts["fit"]) == 2

    def test_one_eviction_does_not_expose_a_large_borrower_to_every_small_claim(self):
        running = job("a/train", 4, at=1, run=12 * HOUR), sweep("a/notebook", 8, gpus=1, at=HOUR)
        tests = [pod(f"owner/test-{i}", 1, at=(10 + i) * HOUR, run=1200) for i in range(14)]
        jobs = *running, job("owner/big", 4, at=8 * HOUR, run=HOUR), tests
        run = Run(nodes(5), *jobs, teams=[team("a"), team("owner", 32)], until=24 * HOUR)
        assert run.evictions["train"] == [8 * HOUR], run.evictions

    def test_a_large_borrower_is_spared_only_if_it_would_lose_more_work(self):
        """The gang has waited for 19 hours, and restarts ten minutes before the claim."""
        borrowers = sweep("a/tune", 8, gpus=1), job("a/train", 2, at=60)
        owners = job("owner/first", 2, at=1, run=19 * HOUR), job("owner/again", 2, at=19 * HOUR + 600, run=2400)
        run = Run(nodes(3), *borrowers, *owners, pod("owner/notebook", 1, at=20 * HOUR),
                  teams=[team("a"), team("owner", 16)], until=21 * HOUR)
        self.expect(run, {"train": [19 * HOUR + 600, 20 * HOUR]})

    def test_a_guaranteed_job_that_started_last_goes_only_once(self):
        first = pod("a/first", run=5 * HOUR), [pod(f"owner/base-{i}", 5, run=6 * HOUR) for i in range(3)]
        jobs = job("a/fit", at=10, run=6 * HOUR), sweep("a/late", 3, at=20, gpus=3), claims(9 * HOUR)
        for protects, evicted in (False, [9 * HOUR]), (True, None):
            run = Run(nodes(4), *first, *jobs, teams=[team("a", 8), team("owner", 24)], until=24 * HOUR,
                      queues={"protectCovered": protects})
            assert run.evictions.get("fit") == evicted, run.evictions

    def test_a_guaranteed_notebook_does_not_go_for_a_borrowing_gang(self):
        jobs = sweep("a/notebook", 8, gpus=1), job("a/gang", 4, at=1800), pod("owner/test", 1, at=9 * HOUR)
        self.expect(Run(nodes(5), *jobs, teams=[team("a", 16), team("owner", 24)]), {"gang": [9 * HOUR]})

    def test_a_job_beyond_the_guarantee_evicts_covered_teammates_only_within_the_share(self):
        own = job("a/one"), job("a/two"), job("a/urgent", 3, at=HOUR, rank="high")
        for demand, evicted in ([], {"one": [HOUR], "two": [HOUR]}), ([job("b/large", 2, at=60)], {}):
            run = Run(nodes(5), *own, job("b/base", 2), *demand, teams=[team("a", 16), team("b", 24)])
            assert run.evictions == evicted, run.evictions


if __name__ == "__main__":
    main()
