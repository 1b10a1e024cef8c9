"""Under team queues, a victim that is slow to stop costs no further victims, and delays only its own preemptor."""

from timeline import HOUR, Case, Run, job, main, node, nodes, pod, team

TEAMS = [team("a"), team("b", 16)]


def borrowers(count, grace):
    """`t0` is the oldest."""
    return [job(f"a/t{i}", at=60 * i, grace=grace) for i in range(count)]


class SmallJobs(Case):
    def test_five_notebooks_evict_one_training(self):
        notebooks = [pod(f"b/nb{i}", gpus=1, at=HOUR + 10 * i) for i in range(5)]
        run = Run(nodes(5), borrowers(5, 600), notebooks, teams=TEAMS)
        self.expect(run, {"t4": [HOUR]}, **{f"nb{i}": [HOUR + 600] for i in range(5)})

    def test_a_job_that_does_not_fit_beside_the_others_evicts_at_once(self):
        run = Run(nodes(3), borrowers(3, 600), pod("b/nb", gpus=1, at=HOUR), pod("b/whole", at=HOUR + 10), teams=TEAMS)
        self.expect(run, {"t2": [HOUR], "t1": [HOUR + 10]}, nb=[HOUR + 600], whole=[HOUR + 610])

    def test_a_pod_that_its_user_has_deleted_is_not_awaited(self):
        run = Run(nodes(2), job("a/t"), pod("a/ending", grace=3000, delete=HOUR - 10), pod("b/nb", gpus=1, at=HOUR),
                  teams=TEAMS, until=HOUR + 100)
        self.expect(run, {"t": [HOUR]}, nb=[HOUR + 30])


class Limit(Case):
    ARRIVALS = tuple(HOUR + 100 * i for i in range(6))

    def stream(self, teams, urgent="a"):
        """The team is at its limit of 8 GPUs, with an idle node beside it. Victims take longer than arrivals."""
        running = [job(f"a/t{i}", at=i, gpus=1, grace=120) for i in range(8)]
        jobs = [pod(f"{urgent}/u{i}", gpus=1, at=at, rank="high") for i, at in enumerate(self.ARRIVALS)]
        return Run(nodes(2), running, jobs, teams=teams, until=2 * HOUR)

    def expect_no_wait_for_others(self, run):
        self.expect(run, {f"t{7 - i}": [at] for i, at in enumerate(self.ARRIVALS)},
                    **{f"u{i}": [at + 120] for i, at in enumerate(self.ARRIVALS)})

    def test_each_job_starts_when_its_own_victim_has_gone(self):
        self.expect_no_wait_for_others(self.stream([team("a", limit=8)]))

    def test_so_it_does_under_the_limit_of_a_department(self):
        department = {"name": "d", "limit": {"nvidia.com/gpu": 8}}
        self.expect_no_wait_for_others(self.stream([department, team("a", parent="d"), team("b", 8, parent="d")], "b"))

    def test_no_job_starts_beside_terminating_pods_that_fill_the_limit(self):
        """The large victim leaves more room than both jobs need, but only once it has gone."""
        run = Run(nodes(2), job("a/large", gpus=8, grace=600), pod("a/u0", gpus=1, at=HOUR, rank="high"),
                  pod("a/u1", gpus=4, at=HOUR + 10, rank="high"), teams=[team("a", limit=8)], until=2 * HOUR)
        self.expect(run, {"large": [HOUR]}, u0=[HOUR + 600], u1=[HOUR + 600])

    def test_a_hold_makes_no_room_beside_the_pod_that_it_replaces(self):
        """The limit already counts a hold and its terminating pod only once. The new node causes an attempt."""
        run = Run(nodes(4), job("a/kept", 2, grace=250, crash=HOUR + 10, rank="high"), job("a/t", grace=200),
                  pod("a/urgent", at=HOUR, rank="high"), node("m", at=HOUR + 50), teams=[team("a", limit=24)],
                  until=2 * HOUR)
        self.expect(run, {"t": [HOUR]}, urgent=[HOUR + 200], kept=[0, HOUR + 280])


if __name__ == "__main__":
    main()
