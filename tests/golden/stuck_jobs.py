"""A job that cannot run is the first victim, can be released, and stops evicting others."""

from builders import make
from timeline_dumps import dump, forecast
from timeline import GANG, HOUR, Case, Run, job, main, members, node, nodes, pod, service, team

RELEASE = "scheduling.muster/release-broken-after"
PULL, LOOP, SLOW = "ImagePullBackOff", "CrashLoopBackOff", "ContainerCreating"


def state(reason, name="c"):
    return {"name": name, "state": {"waiting": {"reason": reason}} if reason else {"running": {}}}


def bound(o, on, reason, hour=10):
    o["spec"]["nodeName"] = f"n{on}"
    o["status"] = {"containerStatuses": [state(reason)], "startTime": f"2026-05-31T{hour}:00:00Z"}
    return o


def gang(name, *reasons, first=0, minimum=0, hour=10, **how):
    pods = members(name, minimum or len(reasons), range(len(reasons)), **how)
    return [bound(p, first + i, reasons[i], hour) for i, p in enumerate(pods)]


def released(*parts, count=2, after="5m"):
    return Run(nodes(count), *parts, releaseBrokenAfter=after).evictions


class Victims(Case):
    def test_the_stuck_gang_goes_although_it_is_older(self):
        for reasons, victim in [((PULL, PULL), "bad"), ((None, PULL), "bad"), ((LOOP, LOOP), "bad"),
                                ((SLOW, SLOW), "good"), ((SLOW, LOOP), "good")]:
            for size in (1, 2):
                run = Run(nodes(4), gang("bad", *reasons), gang("good", None, None, first=2, hour=12),
                          job("urgent", size, at=60, rank="high"))
                self.expect(run, {victim: [60]})

    def test_it_goes_before_a_single_pod_but_after_a_lower_priority(self):
        top = [make("PriorityClass", "top", "scheduling.k8s.io/v1", value=99), pod("urgent", at=60, rank="top")]
        for rank, victim in [(None, "bad"), ("high", "good")]:
            run = Run(nodes(3), gang("bad", PULL, PULL, rank=rank), bound(pod("good"), 2, None), top)
            self.expect(run, {victim: [60]})

    def test_a_team_loses_its_stuck_job_first(self):
        for urgent in (job("b/urgent", 2, at=60), job("a/urgent", 2, at=60, rank="high")):
            run = Run(nodes(4), gang("a/bad", None, None), gang("a/bad", PULL, PULL, at=30),
                      gang("a/good", None, None, first=2, hour=12), urgent, teams=[team("a", 16), team("b", 16)])
            self.expect(run, {"bad": [60]})

    def test_a_cycle_of_groups_above_a_stuck_pod_does_not_hang(self):
        def group(kind, name, parent, count):
            spec = {"workloadRef": {"workloadName": "w", "templateName": "t"}, "schedulingPolicy": {"gang": {count: 1}}}
            return make(kind, name, "scheduling.k8s.io/v1beta1", spec=spec | {"parentCompositePodGroupName": parent})

        cycle = [group("CompositePodGroup", *pair, "minGroupCount") for pair in ("ab", "ba")]
        bad = bound(pod("bad", schedulingGroup={"podGroupName": "g"}), 0, PULL)
        self.expect(Run(nodes(2), cycle, group("PodGroup", "g", "a", "minCount"), bad, pod("next", at=60)), next=[60])


class Avoidance(Case):
    CREATE = "CreateContainerError"

    def next_nodes(self, count, *states, grace=30):
        """A Job's pods on the first nodes go through the states. Returns its nodes after the release."""
        train, pods = job("train", len(states[0])), []
        train["metadata"]["uid"] = "u"
        owner = {"apiVersion": "batch/v1", "kind": "Job", "name": "train", "uid": "u", "controller": True}
        for at, reasons in enumerate(states):
            pods += [bound(pod(f"train-p{i}", at=at, grace=grace), i, reason) for i, reason in enumerate(reasons)]
        for p in pods:
            p["metadata"]["ownerReferences"] = [owner]
        return Run(nodes(count), train, pods, releaseBrokenAfter="10m").nodes["train"]

    def test_a_released_job_avoids_each_node_that_could_not_start_it(self):
        for grace in 0, 30:
            assert self.next_nodes(3, (self.CREATE, None), grace=grace) == ["n1", "n2"]
        assert self.next_nodes(5, (self.CREATE, self.CREATE, None)) == ["n2", "n3", "n4"]
        assert self.next_nodes(2, (self.CREATE,)) == ["n1"]

    def test_the_nodes_of_crashing_peers_are_not_avoided(self):
        assert self.next_nodes(3, (LOOP, self.CREATE)) == ["n0", "n2"]
        assert self.next_nodes(3, (LOOP, "RunContainerError"), (LOOP, LOOP)) == ["n0", "n2"]

    def test_a_node_that_has_started_the_pod_since_is_not_avoided(self):
        assert self.next_nodes(3, (self.CREATE, None), (None, None), (LOOP, LOOP)) == ["n0", "n1"]

    def test_a_missing_image_or_secret_is_not_the_fault_of_the_node(self):
        assert self.next_nodes(4, (PULL, "CreateContainerConfigError")) == ["n0", "n1"]

    def test_the_job_returns_rather_than_wait(self):
        assert self.next_nodes(2, (self.CREATE, None)) == ["n0", "n1"]

    def test_a_new_leader_learns_from_a_pod_that_is_still_leaving(self):
        old = bound(pod("p", grace=30), 0, self.CREATE)
        old["metadata"]["deletionTimestamp"] = "2026-06-01T00:00:30Z"
        assert Run(nodes(2), old, pod("p", at=300)).nodes["p"] == ["n0"]
        old["status"]["conditions"] = [{"type": "DisruptionTarget", "status": "True"}]
        assert Run(nodes(2), old, pod("p", at=300)).nodes["p"] == ["n1"]


class Release(Case):
    def test_the_next_job_starts_and_a_slow_pull_goes_on(self):
        parts = nodes(4), gang("bad", PULL, PULL), gang("slow", SLOW, SLOW, first=2), job("next", 2, at=60)
        self.expect(Run(*parts), next=[])
        run = Run(*parts, releaseBrokenAfter="10m")
        self.expect(run, {"bad": [600]}, next=[600])
        assert "releasing a job that cannot run: pod bad-0 is in ImagePullBackOff" in run.text
        assert "releasing" not in run.at(HOUR, "-o", "effects", "--feature-gates", "StuckJobs=false")

    def test_reasons(self):
        for reason, at in [("ErrImagePull", 300), ("InvalidImageName", 300), ("CreateContainerConfigError", 300),
                           (LOOP, 600), ("PodInitializing", None), ("Unheard", None)]:
            assert released(gang("bad", None, reason)) == ({"bad": [at]} if at else {}), reason

    def test_the_new_pods_wait_behind_the_others_and_evict_nothing(self):
        for rank, at in [(None, 305), ("high", 340)]:
            old, new = gang("bad", PULL, PULL, rank=rank, grace=30), members("bad", 2, [2, 3], at=at, rank=rank)
            for p in old + new:
                p["metadata"]["ownerReferences"] = [{"apiVersion": "x/v1", "kind": "X", "name": "bad", "uid": "u"}]
            run = Run(nodes(2), old, new, job("next", 2, at=60, run=400), releaseBrokenAfter="5m")
            self.expect(run, {"bad": [300]}, next=[330], bad=[730])

    def test_a_new_leader_reads_how_long_the_pull_has_failed(self):
        pods = gang("bad", PULL, None)
        since = {"type": "Ready", "status": "False", "lastTransitionTime": "2026-05-31T10:00:00Z"}
        pods[0]["status"]["conditions"] = [since]
        assert released(pods) == {"bad": [30]}

    def test_a_job_that_recovers_stays(self):
        assert not released(gang("bad", PULL, PULL), gang("bad", None, None, at=200))

    def test_short_runs_do_not_end_a_crash_loop(self):
        for again, at in [(400, 600), (1000, 1600)]:
            steps = [gang("bad", reason, reason, at=t) for reason, t in [(LOOP, 0), (None, 300), (LOOP, again)]]
            assert released(*steps) == {"bad": [at]}

    def test_ranks_may_crash_while_a_peer_pulls(self):
        assert released(gang("bad", LOOP, SLOW), gang("bad", LOOP, None, at=1800)) == {"bad": [2400]}

    def test_a_peer_that_never_starts_excuses_crashes_for_an_hour(self):
        assert released(gang("bad", LOOP, "PodInitializing")) == {"bad": [HOUR + 600]}

    def test_a_spare_member_or_a_sidecar_does_not_count(self):
        assert not released(gang("bad", None, None, PULL, minimum=2), count=3)
        pods = gang("bad", None, None)
        pods[0]["spec"]["containers"].insert(0, {"name": "logs", "image": "i"})
        pods[0]["status"]["containerStatuses"].append(state(LOOP, "logs"))
        assert not released(pods)

    def test_an_init_container_counts(self):
        pods = gang("bad", "PodInitializing", None)
        pods[0]["status"]["initContainerStatuses"] = [
            {"name": "i", "restartCount": 5, "state": {"terminated": {"exitCode": 1}}}]
        assert released(pods) == {"bad": [600]}

    def test_a_single_pod_is_released_if_it_has_accelerators(self):
        assert released(bound(pod("bad"), 0, PULL), bound(pod("web", gpus=0), 1, PULL)) == {"bad": [300]}

    def test_the_annotation_overrides_the_argument(self):
        for value, expected in [("Never", {}), ("nevr", {}), ("1h", {"bad": [HOUR]})]:
            for pods in (gang("bad", PULL, PULL), [bound(pod("bad"), 0, PULL)]):
                for p in pods:
                    p["metadata"]["annotations"][RELEASE] = value
                assert released(pods) == expected, value

    def test_a_budget_blocks_it(self):
        budget = make("PodDisruptionBudget", "b", "policy/v1", status={"disruptionsAllowed": 0},
                      spec={"minAvailable": 2, "selector": {"matchLabels": {GANG + "name": "bad"}}})
        run = Run(nodes(2), gang("bad", PULL, PULL), budget, releaseBrokenAfter="5m", until=HOUR)
        assert not run.evictions
        assert run.text.count("GangReleaseBlocked") == 1


class FalseStarts(Case):
    def attempts(self, starts, lasts, **args):
        """One owner's pods arrive at these times, and each fails `lasts` seconds later."""
        pods = [pod(f"a/loop-{at}", at=at, rank="high", delete=at + lasts + 1) for at in starts]
        for at, p in zip(starts, pods, strict=True):
            p["metadata"]["annotations"]["simulate.muster/fail-at"] = f"{at + lasts}s"
            p["metadata"]["ownerReferences"] = [{"apiVersion": "x/v1", "kind": "X", "name": "loop", "uid": f"u{at}"}]
        return Run(node("n0"), [pod(f"b/low-{i}", deadline=20 * HOUR) for i in range(12)], pods, **args)

    def test_each_suspension_is_twice_as_long(self):
        for teams in ((), [team("a", 8), team("b")]):
            run = self.attempts([100, 200, 300, 700, 900, 1000, 2000, 2200, 2300], 20, teams=teams)
            self.expect(run, {"low": [100, 200, 900, 2200]})
            assert run.text.count('"PreemptionSuspended"') == 3
            assert "keeps failing right after its start" in run.at(305, "--explain")

    def test_the_forecast_promises_no_eviction_during_a_suspension(self):
        assert forecast(dump(self.attempts([100, 200, 300], 20), 305))["loop"] == 820

    def test_a_pod_that_gives_up_and_returns_stops_evicting(self):
        launches = [pod("a/try", at=at, delete=at + 10, rank="high") for at in range(100, 450, 45)]
        self.expect(Run(node("n0"), service("Deployment", "b/low", 1), launches), {"low": [100, 145]})

    def test_the_replicas_of_a_service_all_evict(self):
        low = [pod(f"low-{i}", grace=30) for i in range(6)]
        run = Run(nodes(6), low, service("Deployment", "s", 6, 60, rank="high"))
        self.expect(run, {"low": [60]}, s=[90])

    def test_a_stuck_job_that_was_evicted_is_suspended_unless_a_part_of_it_works(self):
        old, new = bound(pod("a/bad-0", rank="high"), 0, PULL), pod("a/bad-1", rank="high", at=70)
        sibling = bound(pod("a/bad-2", rank="high"), 2, None)
        for p in old, new, sibling:
            p["metadata"]["ownerReferences"] = [{"apiVersion": "x/v1", "kind": "X", "name": "bad", "uid": "u"}]
        top = [make("PriorityClass", "top", "scheduling.k8s.io/v1", value=99), pod("top", at=60, rank="top", on="n0")]
        self.expect(Run(nodes(2), old, new, top, pod("good")), {"bad": [60], "good": [660]})
        self.expect(Run(nodes(3), old, new, sibling, top, pod("good")), {"bad": [60], "good": [70]})

    def test_no_job_evicts_for_room_that_another_eviction_frees(self):
        running = job("c/wide", 2), job("a/filler", at=1), job("a/base", 2, at=1, rank="high")
        run = Run(nodes(5), *running, job("b/owner", at=HOUR), job("a/next", at=HOUR + 10, rank="high"),
                  teams=[team("a", 24), team("b", 8), team("c")])
        self.expect(run, {"wide": [HOUR]}, next=[HOUR + 30])

    def test_late_failures_do_not_count(self):
        self.expect(self.attempts([100, 600, 1100, 1600], 400), {"low": [100, 600, 1100, 1600]})


if __name__ == "__main__":
    main()
