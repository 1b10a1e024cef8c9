"""A victim that has failed or is gone learns why it went: from a dump, live, and with the rights of one namespace."""

import json
import re
import unittest

from dumps import at, cluster, event, muster, node, pod, present, spec, stored

RECLAIMED = 'Reclaimed by queue "llm" for job llm/pretrain'
TEMPLATE = {"spec": spec(restartPolicy="Never")}
JOB = {"backoffLimit": 0, "template": TEMPLATE}
JOB_SET = {"replicatedJobs": [{"name": "w", "template": {"spec": JOB | {"parallelism": 2, "completions": 2}}}]}


def victim(name, reason="Preempted", message=RECLAIMED, minute=20, **subject):
    return event(f"Pod/{name}", reason, message, minute, "muster", "Normal", **subject)


def evicted(about, minute=20):
    return event(about, "Evicted", f"2 pods evicted: {RECLAIMED}", minute, "muster")


def failed(reason, minute=21):
    return {"conditions": [{"type": "Failed", "status": "True", "reason": reason, "lastTransitionTime": at(minute)}]}


def job(reason="BackoffLimitExceeded", minute=21, **fields):
    return stored("batch/v1", "Job", "fit", spec=JOB | fields, status=failed(reason, minute))


def crashed(created, ended):
    state = {"terminated": {"exitCode": 1, "reason": "Error", "finishedAt": at(ended)}}
    made = pod("fit-abcde", ("Job", "fit"), {"phase": "Failed", "containerStatuses": [{"name": "c", "state": state}]},
               nodeName="n1")
    made["metadata"]["creationTimestamp"] = at(created)
    return made


def explain(target, *items, code=3):
    done = muster("explain", "-n", "lab", target, items=[node(now=59), *items], code=code)
    return done.stdout + done.stderr


def everywhere(target, *items, code=3):
    """Yields the answers from a dump, a cluster, its redacted snapshot, and to a user who reads one namespace."""
    yield explain(target, *items, code=code)
    text = re.sub(r"2026-07-01T[\d:]+Z", present(), json.dumps([node(), *items]))
    items = json.loads(text.replace('"lab"', '"a"'))
    with cluster(items) as live:
        yield muster("explain", "-n", "a", target, live, code=code).stdout
        snapshot = muster("snapshot", "--redact", live, code=0).stdout
    yield muster("explain", "-n", "a", target, text=snapshot, code=code).stdout
    with cluster(items, "/tenant") as live:
        done = muster("explain", "-n", "a", target, live, code=code)
    assert "comes from the objects and Events of namespace a" in done.stderr, done
    yield done.stdout


def complete(succeeded, minute=21, **fields):
    done = {"type": "Complete", "status": "True", "lastTransitionTime": at(minute)}
    return stored("batch/v1", "Job", "fit", spec={"parallelism": 4, "template": TEMPLATE} | fields,
                  status={"succeeded": succeeded, "conditions": [done]})


class CutShort(unittest.TestCase):
    """Kubernetes says Complete, although an evicted pod has never returned."""

    def test_its_owner_learns_of_the_eviction(self):
        for answer in everywhere("job/fit", complete(1), evicted("Job/fit"), code=0):
            self.assertRegex(answer, rf"(?s)only 1 of 4 pods succeeded.*it was evicted at 20\S+Z: 2 pods evicted: "
                                     rf"{RECLAIMED}.*set its completions")

    def test_without_the_event_the_missing_pods_still_show(self):
        self.assertRegex(explain("job/fit", complete(1), code=0), "only 1 of 4 .*log would show an eviction")

    def test_a_success_policy_is_news_only_with_an_eviction(self):
        early = complete(1, completions=4, completionMode="Indexed", successPolicy={"rules": [{"succeededCount": 1}]})
        self.assertRegex(explain("job/fit", early, evicted("Job/fit"), code=0), "successPolicy.*it was evicted")
        self.assertNotIn("only 1", explain("job/fit", early, code=0))

    def test_a_job_that_has_returned_is_simply_complete(self):
        for whole in complete(4), complete(4, completions=4):
            self.assertNotIn("pods succeeded", explain("job/fit", whole, evicted("Job/fit"), code=0))

    def test_doctor_warns_after_a_known_eviction(self):
        for events in [evicted("Job/fit")], []:
            done = muster("doctor", "-n", "lab", "-o", "json", items=[node(now=59), complete(1), *events], code=0)
            levels = [one["level"] for one in json.loads(done.stdout)["findings"] if one["check"] == "cut-short-job"]
            self.assertEqual(levels, ["warning"] * len(events))


class Vanished(unittest.TestCase):
    def test_a_bare_pod(self):
        for target, reason in ("pod/nb", "Preempted"), ("nb", "Moved"), ("po/nb", "GangReleased"):
            for answer in everywhere(target, victim("nb", reason)):
                self.assertRegex(answer, rf"Pod \w+/nb: gone, after an eviction\n.* at 20\S+Z: {RECLAIMED}\n.*anew")

    def test_a_workload_or_group(self):
        for target, kind in (("job/fit", "Job"), ("fit", "JobSet"), ("trainjob/fit", "JobSet"),
                             ("podgroup/fit", "PodGroup")):
            for answer in everywhere(target, evicted(f"{kind}/fit")):
                self.assertRegex(answer, rf"{kind} \w+/fit: gone, after an eviction\n.*2 pods evicted: {RECLAIMED}")

    def test_the_last_eviction_is_quoted(self):
        answer = explain("nb", victim("nb", minute=9), victim("nb", message="last", minute=30), victim("nb"))
        self.assertIn(f"evicted at {at(30)}: last\n", answer)

    def test_a_pod_of_a_job_points_to_the_job(self):
        self.assertIn("muster explain -n lab job/fit", explain("fit-abcde", job(), victim("fit-abcde")))

    def test_a_name_that_only_its_pods_show_gets_a_hint(self):
        told = f"Pod lab/flow-step-1 was evicted at {at(20)}: {RECLAIMED}"
        for target in "flow", "vcjob/flow", "rayjob/flow":
            self.assertIn(told, explain(target, victim("flow-step-1"), code=2))
        for target in "flo", "pod/flow", "job/flow-step-1":
            self.assertNotIn("evicted", explain(target, victim("flow-step-1"), code=2))
        self.assertIn(told, muster("jobs", "flow-step-1", items=[victim("flow-step-1")], code=2).stderr)

    def test_a_hint_cannot_control_the_terminal(self):
        self.assertNotIn("\x1b", explain("flow", victim("flow-1", message="a\x1b[2Jb"), code=2))

    def test_another_namespace_is_not_quoted(self):
        self.assertNotIn("evicted", explain("nb", victim("nb", namespace="other"), code=2))

    def test_a_successor_of_the_same_name(self):
        answer = explain("nb", victim("nb", uid="old"), pod("nb", gpus=8))
        self.assertIn(f"evicted  at {at(20)}: {RECLAIMED}", answer)
        self.assertNotIn("gone", answer)

    def test_a_pod_that_terminates_or_has_saved_and_ended(self):
        leaving = pod("nb", status={"phase": "Running"}, nodeName="n1")
        leaving["metadata"]["deletionTimestamp"] = at(59)
        for made in leaving, pod("nb", status={"phase": "Succeeded"}, nodeName="n1"):
            self.assertIn(f"evicted  at {at(20)}: {RECLAIMED}", explain("pod/nb", made, victim("nb"), code=0))

    def test_a_job_that_terminates(self):
        leaving = pod("fit-abcde", ("Job", "fit"), {"phase": "Running"}, nodeName="n1")
        leaving["metadata"]["deletionTimestamp"] = at(59)
        items = leaving, job(backoffLimit=6) | {"status": {"terminating": 1}}, victim("fit-abcde", minute=58)
        self.assertIn(f"evicted at {at(58)}: {RECLAIMED}", explain("job/fit", *items))

    def test_a_job_that_has_completed_since_is_not_gone(self):
        done = job() | {"status": {"conditions": [{"type": "Complete", "status": "True"}]}}
        self.assertNotIn("gone", explain("job/fit", done, evicted("Job/fit"), code=0))


class Failed(unittest.TestCase):
    def test_a_job_set(self):
        made = stored("jobset.x-k8s.io/v1alpha2", "JobSet", "fit", spec=JOB_SET, status=failed("FailedJobs"))
        for answer in everywhere("jobset/fit", made, evicted("JobSet/fit")):
            self.assertRegex(answer, rf", after an eviction\n.*{RECLAIMED}\n.*maxRestarts: 8")

    def test_each_other_kind(self):
        runtime = stored("trainer.kubeflow.org/v1alpha1", "TrainingRuntime", "r", spec={"template": {"spec": JOB_SET}})
        ray = {"rayClusterSpec": {"headGroupSpec": {"rayStartParams": {}, "template": TEMPLATE}}}
        spark = {"type": "Python", "sparkVersion": "4", "image": "i", "driver": {}, "executor": {}}
        for version, kind, fields, status, told, advice in (
            ("trainer.kubeflow.org/v1alpha1", "TrainJob", {"runtimeRef": {"kind": "TrainingRuntime", "name": "r"}},
             failed("FailedJobs"), evicted("JobSet/fit"), "maxRestarts"),
            ("kubeflow.org/v1", "PyTorchJob", {"pytorchReplicaSpecs": {"Master": {"template": TEMPLATE}}},
             failed("PyTorchJobFailed"), evicted("PyTorchJob/fit"), "restartPolicy: OnFailure"),
            ("ray.io/v1", "RayJob", ray, {"jobDeploymentStatus": "Failed", "reason": "AppFailed", "endTime": at(21),
                                          "rayClusterName": "fit-x7k2p"},
             evicted("RayCluster/fit-x7k2p"), "backoffLimit"),
            ("sparkoperator.k8s.io/v1beta2", "SparkApplication", spark,
             {"applicationState": {"state": "FAILED"}, "terminationTime": at(21)},
             evicted("SparkApplication/fit"), "onFailureRetries"),
            ("batch.volcano.sh/v1alpha1", "Job", {"tasks": [{"name": "t", "replicas": 1, "template": TEMPLATE}]},
             {"state": {"phase": "Aborted", "lastTransitionTime": at(21)}}, victim("fit-t-0"), "create it anew"),
        ):
            with self.subTest(kind=kind):
                items = runtime, stored(version, kind, "fit", spec=fields, status=status), told
                for target in "fit", f"{'vcjob' if kind == 'Job' else kind.lower()}/fit":
                    self.assertRegex(explain(target, *items), rf"after an eviction\n.*{RECLAIMED}\n.*{advice}")

    def test_each_reason_of_a_job(self):
        for reason in "BackoffLimitExceeded", "PodFailurePolicy", "MaxFailedIndexesExceeded":
            self.assertIn(f"{reason}, after an eviction", explain("job/fit", job(reason), evicted("Job/fit")))

    def test_a_peer_that_crashes_is_quoted_too(self):
        answer = explain("job/fit", job(), evicted("Job/fit"), crashed(1, 21))
        self.assertRegex(answer, rf"after an eviction\n.*{RECLAIMED}; pod fit-abcde failed")

    def test_an_eviction_from_which_it_returned_is_told_but_not_blamed(self):
        for items in [job(minute=23), crashed(21, 23)], [job(minute=50)], [job("DeadlineExceeded")]:
            answer = explain("job/fit", *items, evicted("Job/fit"))
            self.assertIn(f"evicted  at {at(20)}: 2 pods evicted", answer)
            self.assertNotIn("after an eviction", answer)

    def test_a_long_grace_period_delays_the_failure(self):
        slow = job(minute=50, template={"spec": spec(restartPolicy="Never", terminationGracePeriodSeconds=1800)})
        self.assertIn("after an eviction", explain("job/fit", slow, evicted("Job/fit")))


if __name__ == "__main__":
    unittest.main()
