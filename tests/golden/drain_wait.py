"""A large job waits about as long as the cluster's other jobs run."""

from builders import make
from timeline import HOUR, Case, Run, job, main, members, nodes, pod, team

DAY = 24 * HOUR


def stream(count, run, start=0, ns="a"):
    """These Jobs keep so many nodes busy with pods that never end together."""
    jobs = [job(f"{ns}/s{i}", at=start + run * i // count, run=run) for i in range(count)]
    for j in jobs:
        j["spec"]["completions"] = 40
    return jobs


def wait(*parts, at, size=4, rank=None, **args):
    run = Run(*parts, members("a/wide", size, at=at, rank=rank), until=at + 9 * DAY, **args)
    return run.starts["wide"][0] - at


class DeclaredEnds(Case):
    def test_a_job_that_declares_days_is_not_planned_to_end_first(self):
        for days in 2, 30:
            running = job("long", 2, deadline=days * DAY), job("first", 2, run=3 * HOUR, deadline=3 * HOUR)
            waiting = job("big", 3, at=60), job("later", at=600, deadline=12 * HOUR)
            run = Run(nodes(5), *running, *waiting, smallJobsFirst="Never")
            self.expect(run, big=[3 * HOUR], later=[])


class TimeScale(Case):
    def test_it_follows_the_run_times(self):
        for run in (2 * HOUR, 5 * HOUR, 20 * HOUR):
            assert wait(nodes(4), stream(4, run), at=2 * run + 60) <= 3 * run

    def test_one_old_pod_does_not_stretch_it(self):
        parts = nodes(5), pod("a/book"), stream(4, 5 * HOUR, 9 * DAY)
        assert wait(*parts, at=10 * DAY) <= 12 * HOUR

    def old(self, *spaces, **how):
        books = [pod(f"{ns}/book{i}") for i, ns in enumerate(spaces)]
        return wait(nodes(4 + len(books)), books, stream(4, 5 * HOUR, 9 * DAY, how.pop("ns", "a")), at=10 * DAY, **how)

    def test_one_tenant_stretches_it_little(self):
        assert self.old("b", "b", "b") <= 17 * HOUR

    def test_several_do_up_to_the_cap(self):
        assert 6 * DAY < self.old("b", "c", "e") <= 8 * DAY
        assert DAY < self.old("b", "c", "e", drainAfter="24h") <= 2 * DAY

    def test_a_small_job_waits_less(self):
        assert 2 * DAY < self.old("b", "c", "e", size=2) <= 3 * DAY

    def test_there_is_no_drain_wait_against_lower_priorities(self):
        assert self.old("b", "c", "e", rank="meek") <= 15 * HOUR

    def test_with_queues_only_within_the_team(self):
        teams = [team(name) for name in "abcde"]
        assert self.old("b", "c", "e", rank="meek", teams=teams) <= 15 * HOUR
        assert self.old("b", "c", "e", rank="meek", teams=teams, ns="d") > 6 * DAY


class Ray(Case):
    def notebook_start(self, kind, field=None):
        workers = {"groupName": "g", "replicas": 2, "template": {"spec": pod("w")["spec"]}}
        spec = {"headGroupSpec": {"template": {"spec": pod("h", 0)["spec"]}}, "workerGroupSpecs": [workers]}
        ray = make(kind, "ray", "ray.io/v1", spec={field: spec} if field else spec)
        machines = nodes(3)
        for machine in machines:
            machine["status"]["allocatable"]["memory"] = "1Ti"
        return Run(machines, ray, members("wide", 2, at=600), pod("book", 1, at=1200)).starts["book"]

    def test_nothing_is_reserved_behind_a_cluster_that_serves(self):
        assert self.notebook_start("RayCluster") == self.notebook_start("RayService", "rayClusterConfig") == [1200]

    def test_a_ray_job_is_expected_to_end(self):
        assert self.notebook_start("RayJob", "rayClusterSpec") == [HOUR]


if __name__ == "__main__":
    main()
