"""A waiting job is attempted when something has changed, and not every few seconds."""

import json

from timeline import HOUR, Case, Run, job, main, node, nodes, pod, team


def attempts(run, name):
    return sum(e.get("op") == "attempt" and name in e["object"] for e in map(json.loads, run.text.splitlines()))


class Retries(Case):
    def test_victims_that_may_not_go_together(self):
        """Team b can spare either of its pods on n0 and n1, but not both."""
        running = pod("b/one", on="n0", run=HOUR), pod("b/two", on="n1"), pod("b/far", on="x0", at=9)
        gang = job("a/gang", 2, at=60, nodeSelector={"model": "N"})
        later = pod("b/more", on="x1", at=HOUR // 2 + 7)
        run = Run(nodes(2), node("x0"), node("x1"), *running, gang, later, teams=[team("a", 16), team("b", 16)],
                  queues={"protectCovered": False})
        self.expect(run, {"one": [1807], "two": [1807]})
        assert 2 <= attempts(run, "gang") <= 16, attempts(run, "gang")

    def test_a_covered_start_lets_a_department_spare_more(self):
        """Teams b and c each borrow a node, but their department can spare both only once team a uses its own."""
        teams = [team("p", 24), *(team(name, 8, parent="p") for name in "abc"), team("x", 16), team("y", {"cpu": 64})]
        running = [pod(f"{name}/{name}{i}", on=f"n{i}") for i, name in enumerate("bbcc")]
        late = pod("y/cores", 0, cpu=64, on="x0", run=1807), pod("a/own", on="x0", at=9)
        gang = job("x/gang", 2, at=60, nodeSelector={"model": "N"})
        run = Run(nodes(4), node("x0"), running, *late, gang, teams=teams)
        self.expect(run, {"b1": [1808], "c3": [1808]}, own=[1807], gang=[1809])

    def test_an_evicted_gang_whose_old_pods_terminate(self):
        """Each short pod that ends would requeue a gang that is not parked."""
        slow = job("slow", 2, grace=300, nodeSelector={"model": "N"})
        slow["spec"]["podReplacementPolicy"] = "TerminatingOrFailed"
        urgent = job("urgent", 2, at=60, run=600, rank="high", nodeSelector={"model": "N"})
        short = [pod(f"short-{i}", 0, on="x0", run=100 + 5 * i) for i in range(50)]
        run = Run(nodes(2), node("x0"), slow, urgent, short)
        self.expect(run, {"slow": [60]}, slow=[0, 960], urgent=[360])
        assert attempts(run, "slow") <= 6, attempts(run, "slow")

    def test_any_other_cause_that_no_count_foresees(self):
        gang, other = job("gang", 2, at=60, gpus=1), pod("other", 1, run=HOUR + 7)
        for spec in gang["spec"]["template"]["spec"], other["spec"]:
            spec["containers"][0]["ports"] = [{"containerPort": 80, "hostPort": 80}]
        run = Run(nodes(2), other, gang)
        self.expect(run, gang=[HOUR + 7])
        assert 2 <= attempts(run, "gang") <= 20, attempts(run, "gang")

    def test_a_cluster_without_nodes(self):
        run = Run(pod("single", 1), job("gang", 2, gpus=1), node("n0", at=HOUR))
        self.expect(run, single=[HOUR], gang=[HOUR])
        assert max(attempts(run, "single"), attempts(run, "gang")) <= 20

    def test_the_self_check_allows_a_retry_for_each_timer(self):
        gang = job("b/gang", 2, at=900, gpus=0)
        gang["spec"]["template"]["spec"]["containers"][0]["ports"] = [{"containerPort": 80, "hostPort": 80}]
        young = [pod(f"a/p-{i}", 1, at=20 * i) for i in range(40)]
        run = Run(node("n0", gpus=40), young, gang, node("n1", at=HOUR), teams=[team("a", minRuntime="20m"), team("b")])
        self.expect(run, gang=[HOUR])
        assert attempts(run, "gang") > 30, attempts(run, "gang")

    def test_the_end_of_a_protection_wakes_a_job_under_the_parents_limit(self):
        """Once the gang may evict `low`, its reservation keeps nothing of the limit from team b."""
        teams = [team("p", limit=24), team("a", 24, parent="p", minRuntime="850s"), team("b", parent="p"),
                 team("c", 16)]
        running = job("c/full", 2, run=HOUR, deadline=HOUR, nodeSelector={"model": "N"}), pod("a/low", on="x0")
        gang = job("a/gang", 2, at=10, rank="high", nodeSelector={"model": "N"})
        run = Run(nodes(2), node("x0"), node("x1"), *running, gang, pod("b/next", at=700), teams=teams, until=2000)
        self.expect(run, next=[850])


if __name__ == "__main__":
    main()
