"""Another scheduler takes the node that a preemptor has cleared."""

from builders import make
from stored_jobs import Cluster
from timeline import Case, Run, main, members, node, nodes, pod, team

CAUSE = "another scheduler took the node"


def foreign(name, on="n0", gpus=1, **how):
    return pod(name, gpus, grace=20, schedulerName="other", nodeName=on, **how)


def priority(name, value):
    return make("PriorityClass", name, "scheduling.k8s.io/v1", value=value)


class Races(Case):
    def runs(self, *parts):
        """A pod, a gang and a team's gang each need a whole node after a minute."""
        how = {"at": 60, "rank": "high"}
        yield Run(*parts, pod("job", **how))
        yield Run(*parts, members("job", 2, gpus=4, **how))
        yield Run(*parts, members("a/job", 2, gpus=4, **how), teams=[team("a", 8)], until=3600)

    def test_the_replacement_is_not_evicted(self):
        for run in self.runs(nodes(1), foreign("web"), foreign("again", at=61)):
            self.expect(run, {"web": [60]}, job=[])
            assert run.text.count("PreemptionSuspended") == 1
            assert CAUSE in " ".join(run.at(200, "-o", "yaml").split())

    def test_the_forecast_promises_no_second_eviction(self):
        for run in self.runs(nodes(1), foreign("web"), foreign("again", at=61)):
            assert [wait for _, wait in Cluster(run.snapshot(200)).waits()] == [None]

    def test_the_forecast_still_evicts_pods_of_muster(self):
        first = foreign("first", "n1", 4, rank="high", run=600, deadline=600)
        others = pod("own", 4, deadline=36000, nodeName="n1"), foreign("web"), foreign("again", at=61, deadline=36000)
        run = Run(nodes(2), first, *others, pod("job", at=60, rank="high"))
        text = Cluster(run.snapshot(200)).run("forecast", "--config", "config.yaml")
        assert "pod/own is evicted" in text, text

    def test_nor_is_another_pod_of_that_scheduler(self):
        more = priority("middle", 5), node("n1"), foreign("next", "n1", 8, rank="middle")
        for run in self.runs(nodes(1), foreign("web"), foreign("again", at=61), *more):
            self.expect(run, {"web": [60]}, job=[])

    def test_free_capacity_is_used(self):
        for run in self.runs(nodes(1), foreign("web"), foreign("again", at=61), node("n1", at=200)):
            self.expect(run, {"web": [60]}, job=[200])

    def test_pods_of_muster_are_still_evicted(self):
        own = foreign("first", "n1", 8, rank="high", run=70), pod("own", at=65, nodeName="n1", grace=20)
        for run in self.runs(nodes(2), *own, foreign("web"), foreign("again", at=61)):
            self.expect(run, {"web": [60], "own": [80]}, job=[100])

    def test_a_pod_that_fits_beside_the_job_does_not_count(self):
        for run in self.runs(nodes(1), foreign("web"), foreign("small", gpus=0, at=61)):
            self.expect(run, {"web": [60]}, job=[80])
            assert CAUSE not in run.text

    def test_nor_does_a_higher_priority(self):
        more = priority("top", 99), foreign("urgent", at=61, rank="top")
        for run in self.runs(nodes(1), foreign("web"), *more):
            assert CAUSE not in run.text

    def test_one_race_does_not_protect_a_tenant_for_good(self):
        later = node("n1", at=400, gpus=0)  # A simulation retries a job only after an event.
        for run in self.runs(nodes(1), pod("own", 4, grace=20), foreign("shield", at=61), later):
            assert 361 <= run.evictions["shield"][0] < run.starts["job"][0] < 800, (run.evictions, run.starts)

    def test_an_equal_job_keeps_its_rights(self):
        jobs = pod("job", at=60, rank="high"), pod("twin", at=200, rank="high")
        run = Run(nodes(1), foreign("web"), foreign("again", at=61), *jobs)
        self.expect(run, {"web": [60], "again": [200]})


if __name__ == "__main__":
    main()
