"""A gang waits while nodes come back, and evicts younger jobs for a drained node that does not."""

from dra_forms import claimed
from timeline_dumps import dump, forecast
from timeline import HOUR, Case, Run, job, main, members, node, pod, service, team

LOSS = 10 * HOUR
DUE = LOSS + 720
JOINED = 8 * HOUR


def lose_node(young, *more, failed=False, joined=JOINED, **args):
    """The young job has taken the new node, as in an upgrade on AKS."""
    lost = node("n1", delete=LOSS)
    if failed:
        lost["metadata"]["annotations"]["simulate.muster/unreachable-at"] = f"{LOSS - 120}s"
    return Run(node("n0"), lost, node("m0", at=joined), job("a/train", 2), young, *more, **args)


def young(name="a/young", at=9 * HOUR, spec=None, **how):
    o = job(name, at=at, **how)
    o["spec"] |= spec or {}
    return o


class Evicting(Case):
    def test_the_gang_takes_the_node_and_the_victim_is_told_why(self):
        for name, teams in ("a/young", ()), ("a/young", [team("a")]), ("b/young", [team("a"), team("b")]):
            run = lose_node(young(name), teams=teams)
            self.expect(run, {"young": [DUE]}, train=[0, DUE + 30])
            gang = "job a/train" if name == "a/young" else r"a job of another namespace \(UID \S+\)"
            self.assertRegex(run.text, f"making room for {gang}, an older gang that has lost a node")

    def test_the_hold_outlasts_a_long_grace_period(self):
        run = lose_node(young(grace=1200), job("a/next", at=LOSS - 60))
        self.expect(run, {"young": [DUE]}, train=[0, DUE + 1200], next=[])

    def test_a_higher_priority_goes_first_and_the_gang_evicts_again(self):
        more = node("m1", at=JOINED), young("a/second"), job("a/urgent", rank="meek", at=LOSS - 600)
        run = lose_node(young(), *more)
        assert run.starts["urgent"] == [DUE + 30] and run.starts["train"] == [0, DUE + 60], run.starts

    def test_a_node_that_returns_spares_the_victim(self):
        self.expect(lose_node(young(), node("m1", at=LOSS + 600)), train=[0, LOSS + 600])

    def test_the_argument_decides_for_which_losses(self):
        for when, evicts in ("AfterDrain", [True, False]), ("Always", [True, True]), ("Never", [False, False]):
            runs = (lose_node(young(), failed=failed, evictForRestart=when) for failed in (False, True))
            assert [bool(run.evictions) for run in runs] == evicts, when

    def test_other_jobs_stay(self):
        at = 9 * HOUR
        once = young(spec={"backoffLimit": 0}, notes={"metaflow/user": "ada"})
        for other in (pod("a/young", at=at), once, young(rank="high"),
                      young(size=4, gpus=2), service("StatefulSet", "a/young", 1, at=at)):
            self.expect(lose_node(other), train=[0])
            self.expect(lose_node(other, joined=HOUR, evictForRestart="Always"), train=[0])

    def test_only_always_evicts_on_a_node_that_is_not_new(self):
        for teams in (), [team("a")]:
            self.expect(lose_node(young(), joined=HOUR, teams=teams), train=[0])
            for other, when in (young(), {"young": [DUE]}), (young(at=2 * HOUR), None):
                self.expect(lose_node(other, joined=HOUR, teams=teams, evictForRestart="Always"), when)

    def test_a_reboot_evicts_no_bystander(self):
        run = lose_node(young(), node("n1", at=LOSS + 840), joined=1)
        self.expect(run, train=[0, LOSS + 840])

    def test_a_gang_with_one_member_on_the_new_node_is_evicted_whole(self):
        for teams in (), [team("a")]:
            run = lose_node(young(size=2), node("m1", at=HOUR), teams=teams)
            self.expect(run, {"young": [DUE]}, train=[0, DUE + 30])
            assert run.text.count('"op":"delete"') == 2

    def test_a_gang_returns_although_one_index_has_used_its_retry(self):
        earlier_loss = node("m1", at=HOUR, delete=9 * HOUR + 600), node("m2", at=9 * HOUR + 700)
        spec = {"completionMode": "Indexed", "backoffLimitPerIndex": 1, "maxFailedIndexes": 0}
        for teams in (), [team("a")]:
            run = lose_node(young(size=2, spec=spec), *earlier_loss, node("m3", at=11 * HOUR), teams=teams)
            self.assertEqual((run.evictions, run.starts["young"][-1]), ({"young": [DUE]}, 11 * HOUR))

    def test_no_victim_has_more_accelerators(self):
        cluster = node("x0", delete=LOSS), *(node(f"m{i}", at=JOINED) for i in range(4))
        for form, when in (list, "AfterDrain"), (list, "Always"), (claimed, "AfterDrain"):
            for own, other, evicts in (0, 8, False), (1, 8, False), (1, 2, False), (2, 2, True):
                jobs = job("a/train", 4, gpus=own, cpu=8), young(size=4, gpus=other, cpu=60)
                run = Run(form([*cluster, *jobs]), evictForRestart=when)
                assert run.evictions == ({"young": [DUE]} if evicts else {}), (form, when, own, other)

    def test_a_single_pod_may_be_too_large(self):
        cluster = node("x0", delete=LOSS), node("m0", at=JOINED)
        for gpus, evicted in (3, None), (4, {"young": [DUE]}):
            self.expect(Run(*cluster, job("a/train", 2, gpus=gpus), young()), evicted)

    def test_a_task_of_a_large_sweep_counts_alone(self):
        more = [node(f"m{i}", at=JOINED) for i in (1, 2)]
        run = lose_node(young(spec={"parallelism": 3, "completions": 3}), more)
        self.expect(run, {"young": [DUE]}, train=[0, DUE + 30])

    def test_a_failure_policy_decides_whether_a_job_returns(self):
        for action, retries in ("FailJob", 6), ("Ignore", 0):
            rules = [{"action": action, "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}]
            run = lose_node(young(spec={"backoffLimit": retries, "podFailurePolicy": {"rules": rules}}))
            assert bool(run.evictions) == (action == "Ignore")

    def test_an_elastic_gang_evicts_only_for_what_it_has_lost(self):
        others = [o for i in range(4) for o in (node(f"m{i}", at=JOINED), young(f"a/y{i}"))]
        gang = members("a/train", 2), members("a/train", 2, range(2, 6), at=LOSS + 5)
        assert len(Run(node("n0"), node("n1", delete=LOSS), others, *gang).evictions) == 1

    def test_queues_protect_their_jobs(self):
        for other in team("b", 8), team("b", reclaimable=False), team("b", minRuntime="5h"):
            self.expect(lose_node(young("b/young"), teams=[team("a"), other]), train=[0])

    def test_a_new_leader_knows_how_the_node_was_lost(self):
        assert forecast(dump(lose_node(young()), LOSS + 300))["train"] == DUE + 30
        assert forecast(dump(lose_node(young(), failed=True), LOSS + 300))["train"] > LOSS + 900
        assert forecast(dump(lose_node(young(), joined=HOUR), LOSS + 300))["train"] > LOSS + 900


class Waiting(Case):
    def test_nodes_that_go_together_may_return_one_by_one(self):
        old = [node(f"n{i}", delete=HOUR) for i in range(6)]
        new = [node(f"m{i}", at=HOUR + 800 * (i + 1)) for i in range(6)]
        run = Run(old, new, job("one", 3), job("two", 3), pod("later", at=600))
        self.expect(run, one=[0, HOUR + 2400], two=[0, HOUR + 4800], later=[])

    def test_the_nodes_of_others_prolong_a_hold_by_two_hours_at_most(self):
        old = [node(f"n{i}", delete=HOUR) for i in range(20)]
        new = [node(f"nn{i}", at=HOUR + 600 * (i + 1)) for i in range(20)]
        gangs = job("wide", 20, nodeSelector={"model": "N"}), job("pair", 2, nodeSelector={"model": "X"})
        run = Run(old, new, node("x0"), node("x1", delete=HOUR), *gangs)
        assert "RestartHoldExpired" not in run.at(3 * HOUR, "-o", "effects")
        assert "RestartHoldExpired" in run.at(3 * HOUR + 900, "-o", "effects")
        self.expect(run, wide=[0, HOUR + 12000])


if __name__ == "__main__":
    main()
