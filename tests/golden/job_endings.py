"""Jobs, JobSets and RayJobs fail, restart and succeed as their policies say."""

from builders import make
from timeline import GANG, HOUR, Case, Run, job, job_set, main, node, nodes, pod

ON_EVICTION = {"action": "FailJob", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}
ON_42 = {"action": "FailJob", "onExitCodes": {"operator": "In", "values": [42]}}
STRICT = {"backoffLimit": 0, "podFailurePolicy": {"rules": [ON_EVICTION, ON_42]}}
FREE = {"action": "RestartJobSetAndIgnoreMaxRestarts"}
CRASH = {"simulate.muster/fail-at": "1h"}
IS_GANG = {"scheduling.muster/gang": "true"}


def annotated(o, notes):
    o["metadata"]["annotations"] |= notes
    return o


def indexed(size=2, run=0, **fields):
    o = job("j", size, run=run)
    o["spec"] |= {"completionMode": "Indexed"} | fields
    return o


def restarting(*rules, restarts=0, spec=STRICT, jobs=1):
    o = annotated(job_set(indexed(**spec)), IS_GANG)
    o["spec"]["replicatedJobs"][0]["replicas"] = jobs
    o["spec"]["failurePolicy"] = {"maxRestarts": restarts, "rules": rules}
    return o


def urgent(*hours, run=600):
    return [pod(f"u{hour}", at=hour * HOUR, run=run, rank="high", on="n0") for hour in hours]


def ray_job(mode="HTTPMode", **fields):
    """The head has the GPUs of n0, and the worker those of n1."""
    head, worker = ({"template": {"spec": pod("r", on=where)["spec"]}} for where in ("n0", "n1"))
    cluster = {"headGroupSpec": head, "workerGroupSpecs": [worker | {"groupName": "g", "replicas": 1}]}
    spec = {"submissionMode": mode, "rayClusterSpec": cluster} | fields
    return annotated(make("RayJob", "r", "ray.io/v1", spec=spec), IS_GANG)


def status(run, at, kind="Job"):
    return next(o.get("status", {}) for o in run.snapshot(at) if o["kind"] == kind)


def conditions(run, at, kind="Job"):
    return [c["type"] for c in status(run, at, kind).get("conditions", [])]


class Jobs(Case):
    def test_too_many_failed_indexes_end_it(self):
        for allowed, starts in (1, []), (0, [2 * HOUR]):
            o = annotated(indexed(backoffLimitPerIndex=0, maxFailedIndexes=allowed), CRASH)
            run = Run(nodes(2), o, job("next", 2, at=2 * HOUR))
            self.expect(run, next=starts)
            self.assertEqual(status(run, 2 * HOUR)["failedIndexes"], "1")
        self.assertIn("than maxFailedIndexes allows", run.at(2 * HOUR))
        self.assertEqual(conditions(run, 2 * HOUR), ["FailureTarget", "Failed"])

    def test_failures_in_the_status_count(self):
        for used, starts in (2, [0, HOUR + 40]), (3, [0]):
            o = annotated(indexed(backoffLimit=3), CRASH) | {"status": {"failed": used}}
            self.expect(Run(nodes(2), o), j=starts)

    def test_success_rules(self):
        for rules, started in (
            ([{"succeededIndexes": "0"}], 1), ([{"succeededIndexes": "0,2-3"}], 4), ([{"succeededCount": 2}], 2),
            ([{"succeededIndexes": "1-4", "succeededCount": 2}], 3),
            ([{"succeededIndexes": "4"}, {"succeededIndexes": "1"}], 2),
        ):
            run = Run(nodes(1), indexed(1, run=100, completions=6, successPolicy={"rules": rules}))
            self.expect(run, j=[100 * i for i in range(started)])

    def test_success_removes_running_and_waiting_ranks(self):
        o = indexed(4, run=HOUR, successPolicy={"rules": [{"succeededIndexes": "0"}]})
        o["metadata"]["annotations"] = {}
        o["spec"]["template"]["metadata"]["labels"] = {GANG + "name": "j", GANG + "min-available": "2"}
        run = Run(nodes(2), node("n2", at=600), o, job("next", 3, at=700))
        self.expect(run, j=[0, 600], next=[HOUR + 30])
        self.assertEqual(conditions(run, HOUR + 1), ["SuccessCriteriaMet"])
        self.assertEqual(conditions(run, HOUR + 31), ["SuccessCriteriaMet", "Complete"])


class JobSets(Case):
    def test_evictions_are_free_or_cost_one_restart_each(self):
        for o, returns in (
            (restarting(FREE | {"onJobFailureReasons": ["PodFailurePolicy"]}), 3),
            (restarting(FREE | {"onJobFailureReasons": ["BackoffLimitExceeded"]}), 0),
            (restarting(FREE | {"onJobFailureMessagePatterns": ["(", "DisruptionTarget.* index 0$"]}), 3),
            (restarting({"action": "FailJobSet"}, FREE, restarts=9), 0),
            (restarting(restarts=2), 2), (restarting(restarts=2, jobs=2), 2),
            (restarting(restarts=2) | {"status": {"restarts": 7, "restartsCountTowardsMax": 1}}, 1),
        ):
            with self.subTest(policy=o["spec"]["failurePolicy"]):
                run = Run(nodes(2 * o["spec"]["replicatedJobs"][0]["replicas"]), o, urgent(1, 2, 3))
                self.assertEqual(run.starts["j"][1:], [(i + 1) * HOUR + 630 for i in range(returns)])

    def test_each_failure_has_its_reason_and_message(self):
        for spec, reason, message in (
            (STRICT, "PodFailurePolicy", "^Container c for pod default/j-w-0-1-.* code 42 .* index 1$"),
            ({"backoffLimit": 0}, "BackoffLimitExceeded", "backoff limit"),
            ({"backoffLimitPerIndex": 0, "maxFailedIndexes": 0}, "MaxFailedIndexesExceeded", "maximal"),
            ({"backoffLimitPerIndex": 0, "run": HOUR + 30}, "FailedIndexes", "has failed indexes"),
        ):
            for pattern, starts in (message, [0, HOUR + 30]), ("code 43", [0]):
                rule = FREE | {"onJobFailureReasons": [reason], "onJobFailureMessagePatterns": [pattern]}
                run = Run(nodes(2), annotated(restarting(rule, spec=spec), CRASH | {"simulate.muster/exit-code": "42"}))
                self.expect(run, j=starts)
                self.assertEqual("j: failed" in run.at(3 * HOUR), starts == [0])

    def test_targets_and_restarts_of_one_job(self):
        for action, target, restarts, replaced in (
            ("RestartJobSet", "x", 1, 4), ("RestartJob", "x", 1, 2), ("RestartJob", "w", 1, 4),
            ("RestartJob", "x", 0, 0), ("RestartJobAndIgnoreMaxRestarts", "x", 0, 2),
        ):
            o = restarting({"action": action, "targetReplicatedJobs": [target]}, restarts=restarts)
            o["spec"]["replicatedJobs"].append(o["spec"]["replicatedJobs"][0] | {"name": "x"})
            run = Run(nodes(6), annotated(o, CRASH))
            self.expect(run, j=[0, HOUR + 30] if replaced else [0])
            self.assertEqual(len(run.nodes["j"]), replaced or 4)

    def test_success_policy(self):
        for operator, targets, free_at in ("All", [], 300), ("Any", [], 130), ("All", "ab", 230), ("Any", "bc", 230):
            o = annotated(job_set(indexed()), IS_GANG)
            o["spec"]["successPolicy"] = {"operator": operator, "targetReplicatedJobs": list(targets)}
            o["spec"]["replicatedJobs"] = [{"name": name, "template": {"spec": indexed(1, run=100 * i)["spec"]}}
                                           for i, name in enumerate("abc", 1)]
            self.expect(Run(nodes(3), o, job("next", 3, at=1)), next=[free_at])


def ray_run(cluster, *parts):
    """The containers that KubeRay adds request memory."""
    for o in cluster:
        o["status"]["allocatable"]["memory"] = "8Gi"
    return Run(cluster, *parts)


class RayJobs(Case):
    def test_an_evicted_head(self):
        for mode, retries, away_s, returns, end in (
            ("HTTPMode", 0, 60, 0, "no retry"), ("HTTPMode", 1, 60, 1, "no retry"), ("HTTPMode", 9, 600, 0, "5m"),
            ("SidecarMode", 0, 60, 0, "no retry"), ("SidecarMode", 2, 600, 2, "no retry"),
            ("K8sJobMode", 0, 60, 2, "no retry"), ("K8sJobMode", 9, 600, 0, "5m"), ("InteractiveMode", 0, 60, 0, "5m"),
        ):
            with self.subTest(mode=mode, retries=retries, away_s=away_s):
                o = ray_job(mode, backoffLimit=retries, shutdownAfterJobFinishes=True)
                run = ray_run(nodes(2), o, urgent(1, 2, 3, 4, run=away_s))
                self.assertEqual(run.evictions["r"], [(i + 1) * HOUR for i in range(returns + 1)])
                self.assertRegex(run.at(5 * HOUR), f"RayJob default/r: failed: it lost its head.* {end}")

    def test_a_lost_node_ends_it_only_under_the_head_of_a_started_job(self):
        for cluster, fails in (
            ([node("n0", delete=HOUR), node("n1")], True), ([node("n0"), node("n1", delete=HOUR)], False),
            ([node("n0", delete=HOUR)], False),
        ):
            run = ray_run(cluster, annotated(ray_job(), {"scheduling.muster/gang": "false"}))
            self.assertEqual(["lost its head" in run.at(HOUR + s) for s in (299, 301)], [False, fails])

    def test_suspension_is_no_loss(self):
        versions = [annotated(ray_job(suspend=i == 1), {"simulate.muster/arrive-at": f"{i}h"}) for i in range(3)]
        run = ray_run(nodes(2), versions)
        self.expect(run, r=[0, 2 * HOUR])
        self.assertNotIn("lost its head", run.at(3 * HOUR))

    def test_the_cluster_stays_until_a_policy_deletes_it(self):
        def rule(policy, **condition):
            return {"deletionStrategy": {"deletionRules": [{"policy": policy, "condition": condition}]}}

        for fields, left in (
            ({}, [2, 2]), ({"shutdownAfterJobFinishes": True}, [0, 0]),
            ({"shutdownAfterJobFinishes": True, "ttlSecondsAfterFinished": HOUR}, [2, 0]),
            (rule("DeleteWorkers", jobDeploymentStatus="Failed", ttlSeconds=HOUR), [2, 1]),
            (rule("DeleteCluster", jobStatus="FAILED"), [2, 2]),
        ):
            run = ray_run(nodes(2), ray_job(**fields), urgent(1))
            for hours, count in zip((2, 3), left, strict=True):
                self.assertIn(f"pods: {count} bound, 0 pending", run.at(hours * HOUR), fields)
            self.assertEqual("its cluster stays" in run.at(3 * HOUR), left == [2, 2])


class Input(Case):
    def test_errors_name_the_field(self):
        def succeeding(**rule):
            return indexed(successPolicy={"rules": [rule]})

        for o, text in (
            (indexed(maxFailedIndexes=0), "spec.maxFailedIndexes: Invalid value: add backoffLimitPerIndex"),
            (indexed(completionMode="NonIndexed", successPolicy={"rules": []}), "needs completionMode: Indexed"),
            (succeeding(), "rules[0]: Required value"), (succeeding(succeededCount=3), "must be at most 2"),
            (succeeding(succeededIndexes=0), "succeededIndexes: expected"),
            *((succeeding(succeededIndexes=bad), "indexes below 2") for bad in ("2", "1,0", "1-0", "0,", "-1", "a")),
            (restarting({}), "rules[0].action: Required value"),
            (restarting({"action": "Restart"}), '"Restart": supported values: "FailJobSet", "RestartJobSet"'),
            (restarting(FREE | {"onJobFailureReasons": ["Evicted"]}), "onJobFailureReasons[0]: Unsupported value"),
            (restarting(FREE | {"targetReplicatedJobs": ["x"]}), "must name a replicated job"),
            (ray_job(backoffLimit=-1), "spec.backoffLimit: Invalid value"),
        ):
            with self.assertRaises(AssertionError) as refused:
                Run(nodes(2), o)
            self.assertIn(text, str(refused.exception))


main()
