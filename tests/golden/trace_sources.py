"""Histories from Kubernetes, GPU models, the recorded baseline and sizing."""

import json
import os
import pty
import re
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from stand_in import stand_in

MUSTER = os.environ["MUSTER"]
ROOT = Path(__file__).resolve().parents[2]
GPU, PRODUCT, T, H = "nvidia.com/gpu", "nvidia.com/gpu.product", 1772600000, 3600
NODE = f"cpu=96,memory=1Ti,{GPU}=8"


def muster(text, *args):
    source = () if "--trace" in args else ("--trace", "-")
    return subprocess.run([MUSTER, "simulate", *source, *args], input=text, capture_output=True, text=True, check=False)


def stamp(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(T + seconds))


def conditions(**times):
    return [{"type": kind, "status": "True", "lastTransitionTime": stamp(at)} for kind, at in times.items()]


def template(gpus, **spec):
    return {"spec": {"containers": [{"name": "c", "resources": {"limits": {"cpu": 2, GPU: gpus}}}], **spec}}


def thing(version, kind, name, created, owner=None, labels=None, **fields):
    meta = {"name": name, "namespace": "a", "creationTimestamp": stamp(created), "labels": labels or {}}
    if owner:
        meta["ownerReferences"] = [{"kind": owner.split("/")[0], "name": owner.split("/")[1], "controller": True}]
    return {"apiVersion": version, "kind": kind, "metadata": meta, **fields}


def pod(name, created, bound, ended, gpus=8, owner=None, labels=None, **spec):
    status = {"phase": "Running", "conditions": conditions(PodScheduled=bound)}
    if ended is not None:
        status |= {"phase": "Succeeded", "containerStatuses": [{"state": {"terminated": {"finishedAt": stamp(ended)}}}]}
    return thing("v1", "Pod", name, created, owner, labels, status=status, **template(gpus, **spec))


def job(name, created, started, ended, pods, gpus=8, owner=None, **spec):
    return thing(
        "batch/v1",
        "Job",
        name,
        created,
        owner,
        spec={"parallelism": pods, "template": template(gpus), **spec},
        status={"startTime": stamp(started), "conditions": conditions(Failed=ended)},
    )


def workload(name, created, started, ended, pods, owner=None):
    return thing(
        "kueue.x-k8s.io/v1beta2",
        "Workload",
        name,
        created,
        owner,
        spec={"queueName": "q", "podSets": [{"count": pods, "template": template(8)}]},
        status={"conditions": conditions(Admitted=started, Finished=ended)},
    )


def listed(*items):
    return json.dumps({"apiVersion": "v1", "items": items, "kind": "List"}, indent=1)


def series(metric, value, **labels):
    return {"metric": {"__name__": metric, "namespace": "a", **labels}, "value": [T + 9 * H, str(value)]}


def pod_series(name, created, bound, ended, gpus=8, owner="<none>/<none>", end="kube_pod_completion_time"):
    me = {"pod": name, "uid": f"{name}{created}"}
    requests = [
        series("kube_pod_container_resource_requests", gpus, resource="nvidia_com_gpu", container="c", node=node, **me)
        for node in ("", "n1")
        if gpus
    ]
    kind, parent = owner.split("/")
    return [
        series("kube_pod_created", T + created, **me),
        series("kube_pod_status_scheduled_time", T + bound, **me),
        series("kube_pod_info", 1, created_by_kind=kind, created_by_name=parent, **me),
        *requests,
        *([series(end, T + ended, **me)] if ended else []),
    ]


def response(*result, **more):
    return json.dumps({"status": "success", "data": {"resultType": "vector", "result": result}, **more})


def line(message, at, name="job/x", **keys):
    keys = {"namespace": "a", "job": name, "group": name.split("/")[1], **keys, "at": stamp(at)}
    return (
        f'I0304 05:00:00.000000 1 job_log.c:99] "Job {message}" '
        + " ".join(f"{key}={json.dumps(value)}" for key, value in keys.items())
        + "\n"
    )


def logged(created, started, ended, reason="Finished", **keys):
    keys = {"pods": 1, "gpus": 8} | keys
    start = line("started", started, waitedSeconds=started - created, **keys)
    return start + line("ended", ended, reason=reason, ranSeconds=ended - started, **keys)


def with_status(o, **status):
    return o | {"status": o["status"] | status}


class Case(unittest.TestCase):
    def report(self, text, *args, codes=(0, 3)):
        done = muster(text, "-o", "json", *(args or ("--nodes", f"4:{NODE}")))
        self.assertIn(done.returncode, codes, done.stderr)
        return json.loads(done.stdout)

    def jobs(self, text):
        """Returns, by workload, the number of jobs, their pods of GPUs, their mean wait and their GPU hours."""
        report = self.report(text, "--nodes", "1:cpu=1", "--trace-column", "team=job")
        waits = (report.get("recordedWaits") or report["runs"][0]["waits"])["byTeam"]
        sizes = {}
        for unfit in self.report(text, "--nodes", "1:cpu=1")["runs"][0]["neverFitJobs"]:
            each = int(re.search(rf"{GPU}=(\d+)", unfit["reason"])[1])
            sizes[unfit["job"]] = f"{unfit['gpus'] // each}x{each}"
        return {
            name[2:]: (one["jobs"], sizes[name], one["meanSeconds"], one["gpuHours"]) for name, one in waits.items()
        }

    def remarks(self, text):
        return {remark["text"]: remark["rows"] for remark in self.report(text)["remarks"]}

    def refusal(self, text, *args):
        done = muster(text, "--nodes", f"1:{NODE}", *args)
        self.assertEqual((done.returncode, done.stdout), (2, ""))
        return done.stderr


class Objects(Case):
    def test_owners_without_pods(self):
        roles = [
            {"template": {"spec": {"template": template(0)}}},
            {"replicas": 2, "template": {"spec": {"parallelism": 3, "template": template(4)}}},
        ]
        job_set = thing(
            "jobset.x-k8s.io/v1alpha2",
            "JobSet",
            "s",
            0,
            spec={"replicatedJobs": roles},
            status={"conditions": conditions(Completed=H)},
        )
        text = listed(
            job("j", 0, 60, 60 + H, 4, completions=2),
            job_set,
            workload("w", 0, 90, 90 + H, 3, "RayJob/r"),
            job("r", 0, 90, 90 + H, 1, 0, "RayJob/r"),
            job("c", 0, 0, H, 1, 1, "CronJob/nightly"),
        )
        self.assertEqual(
            self.jobs(text),
            {
                "job/j": (1, "2x8", 60, 16),
                "jobset/s": (1, "6x4", 0, 24),
                "rayjob/r": (1, "3x8", 90, 24),
                "job/c": (1, "1x1", 0, 1),
            },
        )
        self.assertEqual(self.remarks(text)["no pods found, so a wait for nodes counts as run time"], 4)

    def test_version_v1_of_jobset_calls_its_condition_complete(self):
        spec = {"replicatedJobs": [{"template": {"spec": {"parallelism": 2, "template": template(8)}}}]}
        status = {"conditions": conditions(Complete=H)}
        job_set = thing("jobset.x-k8s.io/v1", "JobSet", "s", 0, spec=spec, status=status)
        self.assertEqual(self.jobs(listed(job_set)), {"jobset/s": (1, "2x8", 0, 16)})

    def test_a_job_counts_once_and_waits_for_admission_and_for_nodes(self):
        items = [
            workload("w", 0, 600, 9000, 2, "Job/j"),
            job("j", 0, 600, 9000, 2),
            *(pod(f"j-{i}", 601, 900, 900 + H, owner="Job/j") for i in range(2)),
        ]
        for text in listed(*items), listed(*reversed(items)), listed(*items) * 2, "\n".join(map(json.dumps, items)):
            self.assertEqual(self.jobs(text), {"job/j": (1, "2x8", 900, 16)})
        report = self.report(listed(*items), "--nodes", f"2:{NODE}", "--trace-column", "team=queue")
        self.assertEqual((report["format"], list(report["recordedWaits"]["byTeam"])), ("objects", ["q"]))

    def test_the_pods_of_a_deleted_attempt_are_no_wait(self):
        text = listed(job("j", 0, 0, 9 * H, 1), pod("j-2", 5 * H, 5 * H + 7, 6 * H + 7, owner="Job/j"))
        self.assertEqual(self.jobs(text), {"job/j": (1, "1x8", 7, 8)})
        self.assertEqual(self.remarks(text), {Attempts.MISSING: 1})
        soon = listed(with_status(job("j", 0, 0, 9 * H, 1), failed=2), pod("j-2", 40, 47, H + 47, owner="Job/j"))
        self.assertEqual(self.jobs(soon), {"job/j": (1, "1x8", 7, 8)})

    def test_waves_services_and_groups(self):
        gang = {"pod-group.scheduling.sigs.k8s.io/name": "g"}
        text = listed(
            *(pod(f"j-{i}", i // 2 * H, i // 2 * H, i // 2 * H + H, owner="Job/j") for i in range(6)),
            *(pod(f"web-{i}", 0, 0, H, 1, "ReplicaSet/web") for i in range(2)),
            pod("g-0", 0, 10, H + 10, 4, labels=gang),
            pod("g-1", 0, 30, 2 * H + 30, 4, labels=gang),
            *(pod(f"n-{i}", 0, 0, H, 2, schedulingGroup={"podGroupName": "n"}) for i in range(3)),
            pod("agent", 0, 0, H, 1, "DaemonSet/d"),
            pod("runs", 0, 0, None),
            pod("odd", 0, 9, 5),
        )
        self.assertEqual(
            self.jobs(text),
            {
                "job/j": (3, "2x8", 0, 48),
                "pod/web-0": (1, "1x1", 0, 1),
                "pod/web-1": (1, "1x1", 0, 1),
                "podgroup/g": (1, "2x4", 30, 12),
                "podgroup/n": (1, "3x2", 0, 6),
            },
        )
        self.assertEqual(
            self.remarks(text), {"pod of a DaemonSet or a node": 1, "not finished": 1, "the end is before the start": 1}
        )

    def test_priorities_preempt(self):
        text = listed(pod("low", 0, 0, 2 * H, priority=0), pod("high", H, 2 * H, 3 * H, priority=9))
        self.assertEqual(self.report(text, "--nodes", f"1:{NODE}")["runs"][0]["evictions"], 1)
        self.report(listed(pod("p", 0, 0, H, priority=2000000000, priorityClassName="system-cluster-critical")))
        self.assertIn("ignore=priority", self.refusal(listed(pod("p", 0, 0, H, priorityClassName="gone"))))

    def test_a_pod_that_never_preempts_waits(self):
        meek = {"priority": 9, "preemptionPolicy": "Never"}
        objects = listed(pod("low", 0, 0, 2 * H, priority=0), pod("high", H, 2 * H, 3 * H, **meek))
        for text in objects, logged(0, 0, 2 * H) + logged(H, 2 * H, 3 * H, name="job/high", **meek):
            (run,) = self.report(text, "--nodes", f"1:{NODE}")["runs"]
            self.assertEqual((run["evictions"], run["waits"]["all"]["longestSeconds"]), (0, H))

    def test_errors(self):
        broken = pod("broken", 0, 0, H, "many")
        done = muster(listed(pod("p", 0, 0, H), pod("q", 0, 0, H), broken), "--nodes", f"2:{NODE}")
        self.assertRegex(done.stderr, r"warning: skipped: a/broken: .*limits")
        self.assertIn("Skipped 1 record", done.stdout)
        self.assertIn("error: a/broken", self.refusal(listed(broken)))
        self.assertIn("a/j: spec.parallelism: expected a whole", self.refusal(listed(job("j", 0, 0, H, "2"))))
        self.assertIn("precedes the JSON", self.refusal("Warning: v1beta1 is old\n" + listed(pod("p", 0, 0, H))))
        self.assertIn("for manifests -f", self.refusal((ROOT / "examples/training-job/train.yaml").read_text()))
        self.assertIn("error", self.refusal(listed(pod("p", 0, 0, H))[:-9]))
        self.assertIn("add -o json", self.refusal("NAME    STATUS     AGE\ntrain   Complete   4d\n"))

    def test_from_a_cluster_whose_running_pods_are_left_out(self):
        node = {"metadata": {"name": "n"}, "status": {"allocatable": {"cpu": 96, "pods": 110, GPU: 8}}}
        pods = [pod("done", 0, 60, H), pod("also", 0, 60, H), pod("runs", 0, 0, None, nodeName="n")]
        with stand_in(items=[{"apiVersion": "v1", "kind": "Node", **node}, *pods], odd="/paged") as server:
            runs = [
                self.report("", "--trace", "cluster", server.flag, *more)["runs"][0]
                for more in ((), ("--nodes", f"3:{NODE}"))
            ]
        self.assertEqual(
            [(run["nodes"], run["finished"], run["gpusOfOtherPods"]) for run in runs], [(1, 2, 0), (3, 2, 0)]
        )


class Attempts(Case):
    JOINED = "several attempts, replayed as one run with the time of them all"
    MISSING = "earlier pods seem to be deleted, so their waits and GPU hours are missing"

    def test_a_retry_joins_its_job_in_every_source(self):
        first, second = ("x-1", 0, 60, 60 + H), ("x-2", 70 + H, 100 + H, 100 + 3 * H)
        objects = listed(with_status(pod(*first, owner="Job/x"), phase="Failed"), pod(*second, owner="Job/x"))
        phase = series("kube_pod_status_phase", 1, pod="x-1", uid="x-10", phase="Failed")
        reply = response(*pod_series(*first, owner="Job/x"), phase, *pod_series(*second, owner="Job/x"))
        for text in objects, reply, logged(*first[1:], "Failed") + logged(*second[1:]):
            self.assertEqual(self.jobs(text), {"job/x": (1, "1x8", 90, 24)})
            self.assertEqual(self.remarks(text), {self.JOINED: 1})

    def test_a_replacement_overlaps_a_terminating_pod(self):
        old = pod_series("x-1", 0, 0, H, owner="Job/x", end="last_seen")
        text = response(*old, *pod_series("x-2", H - 20, H - 20, 2 * H - 20, owner="Job/x"))
        self.assertEqual(self.jobs(text), {"job/x": (1, "1x8", 0, 16)})

    def test_a_job_that_is_submitted_again_is_new(self):
        for uid, pause, jobs in ("1", 5 * H, 1), ("2", 0, 2), ("", 0, 1), ("", 5 * H, 2):
            text = logged(0, 0, H, "Deleted", jobUID="1") + logged(H + pause, H + pause, 9 * H, jobUID=uid)
            for lines in text.splitlines(), text.splitlines()[::-1]:
                self.assertEqual(self.jobs("\n".join(lines))["job/x"][:3], (jobs, "1x8", 0))

    def test_an_evicted_attempt_does_not_run_twice(self):
        evicted = logged(0, 0, 9 * H + 30, "PreemptionByScheduler")
        high = logged(9 * H, 9 * H + 30, 10 * H + 30, name="job/high", priority=9)
        for retry, hours, wait in (logged(9 * H, 10 * H + 30, 20 * H + 30), 160, H / 2), ("", 80, 0):
            (run,) = self.report(evicted + high + retry, "--nodes", f"1:{NODE}")["runs"]
            self.assertEqual((run["finished"], run["evictions"], run["lostGPUHours"]), (2, 1, 72))
            self.assertAlmostEqual(run["gpuHours"], hours, delta=0.1)
            self.assertAlmostEqual(run["waits"]["all"]["meanSeconds"], wait, delta=30)

    def test_a_failed_job_keeps_its_size(self):
        left = with_status(pod("j-2", 0, 0, 10 * H, owner="Job/j"), phase="Failed")
        for failed, size, hours in (4, "4x8", 320), (1, "1x8", 80), (8, "4x8", 320):
            text = listed(with_status(job("j", 0, 0, 10 * H, 4), failed=failed), left)
            self.assertEqual(self.jobs(text), {"job/j": (1, size, 0, hours)})
            self.assertEqual(self.MISSING in self.remarks(text), failed == 8)

    def test_a_pod_without_a_time_of_its_end_is_skipped(self):
        text = listed(with_status(pod("p", 0, 0, None), phase="Succeeded"), pod("q", 0, 0, H))
        self.assertEqual(self.remarks(text), {"no completion time, and ended before it was first seen": 1})


class Kueue(Case):
    def test_the_time_before_an_eviction_is_no_wait(self):
        others = job("j", 0, 10 * H, 12 * H, 1), pod("j-0", 10 * H, 10 * H, 12 * H, owner="Job/j")
        for key in "accumulatedPastExecutionTimeSeconds", "accumulatedPastExexcutionTimeSeconds":
            evicted = with_status(workload("w", 0, 10 * H, 12 * H, 1, "Job/j"), **{key: 9 * H})
            for text in listed(evicted), listed(evicted, *others):
                self.assertEqual(self.jobs(text), {"job/j": (1, "1x8", H, 88)})
        self.assertIn("any earlier run counts as waiting", "".join(self.remarks(listed(*others))))

    def test_a_workload_joins_its_pods_through_any_owners(self):
        cluster = thing("ray.io/v1", "RayCluster", "c", 0, "RayJob/r")
        for name, admitted, owner, *between in (
            ("workflow/f", "Pod/p", "Workflow/f"),
            ("pod/p", "Pod/p", None),
            ("rayjob/r", "RayJob/r", "RayCluster/c", cluster),
            ("appwrapper/w", "AppWrapper/w", "Job/j", job("j", 0, H, 11 * H, 1, owner="AppWrapper/w")),
        ):
            text = listed(pod("p", 0, H, 11 * H, owner=owner), workload("w", 0, H, 11 * H, 1, admitted), *between)
            self.assertEqual(self.jobs(text), {name: (1, "1x8", H, 80)})

    def test_partial_admission(self):
        half = workload("w", 0, 0, 10 * H, 4, "Job/j")
        half["spec"]["podSets"][0]["name"] = "main"
        half["status"]["admission"] = {
            "podSetAssignments": [{"name": "other", "count": 1}, {"name": "main", "count": 2}]
        }
        self.assertEqual(self.jobs(listed(half)), {"job/j": (1, "2x8", 0, 160)})


class Series(Case):
    def test_other_devices_and_clusters_get_a_note(self):
        note = "claims or devices other than whole GPUs, replayed without them"
        for resource, count in ("nvidia_com_mig_3g_40gb", 1), ("google_com_tpu", 1), ("hugepages_2Mi", None):
            request = series("kube_pod_container_resource_requests", 1, pod="p", uid="p0", resource=resource)
            self.assertEqual(self.remarks(response(*pod_series("p", 0, 0, H, 0), request)).get(note), count)
        text = "".join(
            response(*pod_series(name, 0, 0, H, owner="Job/j")).replace('"pod"', f'"cluster": "{name}", "pod"')
            for name in ("east", "west")
        )
        self.assertEqual(self.jobs(text), {"job/j": (2, "1x8", 0, 16)})
        self.assertIn("2 clusters (east, west)", "".join(self.remarks(text)))

    def test_the_uid_identifies_a_pod(self):
        result = [series("last_seen", T + H, namespace="monitoring", pod="ksm", uid="p0"), *pod_series("p", 0, 0, None)]
        for text in response(*result), response(*result[::-1]):
            self.assertEqual(self.jobs(text), {"pod/p": (1, "1x8", 0, 8)})

    def test_a_restarted_container_does_not_end_its_pod(self):
        for phase, hours in ("Running", 160), ("Succeeded", 8):
            seen = series("last_seen", T + 20 * H, pod="p", uid="p0")
            last = series("kube_pod_status_phase", 1, pod="p", uid="p0", phase=phase)
            self.assertEqual(self.jobs(response(*pod_series("p", 0, 0, H), seen, last))["pod/p"][3], hours)

    def test_a_suspended_job_set_and_deleted_pods(self):
        result = [
            *pod_series("w-0", 600, 660, 660 + H, owner="Job/s-w0"),
            *pod_series("l", 600, 660, H, 0, "Job/s-l"),
            *pod_series("w-1", 600, 660, 660 + H, owner="Job/s-w1"),
            *pod_series("runs", 0, 0, None),
            *pod_series("p", 0, 5, H + 5, 2, end="last_seen"),
            *pod_series("p", 2 * H, 2 * H + 5, 3 * H + 5, 2),
            series("last_seen", T + 8 * H, pod="w-0", uid="w-0600"),
        ]
        for name in "s-w0", "s-w1", "s-l":
            result += [
                series("kube_job_created", T, job_name=name),
                series("kube_job_status_start_time", T + 600, job_name=name),
                series("kube_job_owner", 1, job_name=name, owner_kind="JobSet", owner_name="s"),
            ]
        exported = response(*result).replace('"namespace"', '"namespace": "monitoring", "exported_namespace"')
        for text in response(*result), response(*result[::-1]), response(*result) * 2, json.dumps(result), exported:
            self.assertEqual(self.jobs(text), {"jobset/s": (1, "2x8", 660, 16), "pod/p": (2, "1x2", 5, 4)})

    def test_labels_give_groups_and_models(self):
        result = []
        for name in "pq":
            result += [
                *pod_series(name, 0, 0, H),
                series("kube_pod_labels", 1, pod=name, uid=name + "0", label_scheduling_x_k8s_io_pod_group="g"),
                series("kube_pod_nodeselectors", 1, pod=name, uid=name + "0", nodeselector_nvidia_com_gpu_product="T4"),
            ]
        self.assertEqual(self.jobs(response(*result)), {"podgroup/g": (1, "2x8", 0, 16)})
        self.assertEqual(self.report(response(*result))["runs"][0]["nodesByGPUModel"], {"T4": 0})

    def test_a_range_of_requests(self):
        one = series("kube_pod_container_resource_requests", 8, pod="p", resource="nvidia_com_gpu")
        text = response({"metric": one["metric"], "values": [[T + i * H, "8"] for i in range(3)]})
        self.assertEqual(self.jobs(text), {"pod/p": (1, "1x8", None, 16)})

    def test_errors(self):
        self.assertIn("says: too many samples", self.refusal('{"status":"error","error":"too many samples"}'))
        self.assertIn("docs/replay.md", self.refusal(response()))
        self.assertIn("needs a name", self.refusal(response({"metric": {}, "value": [T, "1"]})))
        text = response(*pod_series("p", 0, 0, H), warnings=["partial response"])
        self.assertIn("cut off", self.refusal(text[:-30]))
        self.assertIn("warning: Prometheus says: partial", muster(text, "--nodes", f"1:{NODE}").stderr)


class Log(Case):
    def test_the_log_of_a_replay_gives_that_replay(self):
        rows = "".join(f"{i * 600},{H + i * 60},{1 + i % 3},{(8, 4, 1)[i % 5 % 3]}\n" for i in range(30))
        for form in "text", "json":
            done = muster(
                "submit,duration,pods,gpus\n" + rows,
                "--nodes",
                f"3:{NODE}",
                "-v",
                "2",
                "--log-format",
                form,
                "-o",
                "json",
            )
            want = json.loads(done.stdout)["runs"][0]["waits"]["byGPUs"]
            lines = done.stderr.splitlines(keepends=True)
            leaders = [
                f"[pod/muster-{i}/muster] 2026-06-01T00:00:00.5Z {text}"
                for i, part in enumerate((lines[25:], ['I0601 "Leading" x=1\n'], lines[:35]))
                for text in part
            ]
            self.assertGreater(max(size["longestSeconds"] for size in want.values()), H)
            for text in done.stderr, "".join(leaders):
                report = self.report(text)
                self.assertEqual((report["format"], report["recordedWaits"]["byGPUs"]), ("log", want))

    def test_launchers_late_members_and_replacements(self):
        text = (
            line("started", 50, pods=4, gpus=24, gpuPods=3, waitedSeconds=50)
            + line("extended", 99, pods=1, gpus=8, waitedSeconds=0)
            + line("ended", H + 50, pods=4, gpus=24, ranSeconds=H)
            + line("started", 0, "raycluster/r", pods=1, gpus=0, waitedSeconds=0)
            + line("extended", 9, "raycluster/r", pods=2, gpus=8, waitedSeconds=4)
            + line("ended", H + 9, "raycluster/r", pods=3, gpus=8, ranSeconds=H + 9)
        )
        self.assertEqual(self.jobs(text), {"job/x": (1, "3x8", 50, 24), "raycluster/r": (1, "2x4", 4, 8)})

    def test_the_wrappings_of_collectors(self):
        plain = logged(0, 60, 60 + H).splitlines()
        common = {"namespace": "a", "job": "job/x", "group": "x", "pods": 1, "gpus": 8}
        entries = [
            {"ts": 1, "msg": "Job started", **common, "waitedSeconds": 60, "at": stamp(60)},
            {"ts": 2, "msg": "Job ended", **common, "ranSeconds": H, "at": stamp(60 + H)},
        ]
        own = {"namespace": "kube-system", "pod": "muster-0", "job": "kube-system/muster"}
        texts = ["\n".join(json.dumps({"kubernetes": own, **own, "payload": entry}) for entry in entries)]
        for lines in plain, [json.dumps(entry) for entry in entries]:
            for wrap in (
                lambda text: f'2026-06-01T10:00:00Z {{pod="muster-0", namespace="kube-system"}} {text}',
                lambda text: f"2026-06-01T10:00:00Z {{}} {text}",
                lambda text: json.dumps({"labels": own, "line": text}),
                lambda text: json.dumps({"message": json.dumps({"log": text + "\n"}), **own}),
                lambda text: f"namespace=kube-system line={json.dumps(text)}",
                lambda text: '1,"muster-0","' + text.replace('"', '""') + '"',
            ):
                texts.append("\n".join(map(wrap, lines)))
            reply = response({"stream": own, "values": [["1", text] for text in lines]})
            texts += [reply, json.dumps(json.loads(reply), indent=1)]
        for text in texts:
            self.assertEqual(self.jobs(text), {"job/x": (1, "1x8", 60, 8)}, text)
        self.assertIn("on one line", self.refusal(json.dumps(entries, indent=1)))

    def test_a_value_is_no_key_and_no_entry(self):
        quoted = line("evicted", 5, note=line("ended", H, "job/y", pods=1, gpus=9, ranSeconds=H))
        for name in "job/a gpus=500 b", 'job/a" gpus=500 {':
            self.assertEqual(self.jobs(quoted + logged(0, 0, H, name=name)), {name: (1, "1x8", 0, 8)})

    def test_a_head_outlives_its_workers(self):
        size = {"pods": 3, "gpus": 16, "gpuPods": 2}
        self.assertEqual(self.jobs(logged(0, 0, 24 * H, gpuSeconds=16 * H, **size)), {"job/x": (1, "2x8", 0, 16)})
        self.assertIn("no gpuSeconds", "".join(self.remarks(logged(0, 0, 24 * H, **size))))

    def test_partitions_run_on_nodes_that_offer_them(self):
        mig = "nvidia.com/mig-1g.10gb"
        text = "".join(logged(0, 0, H, name=f"job/{i}", gpus=0.25, partitions=f"{mig}=2") for i in range(4))
        for offer, wait in (f"{mig}=7", H), (f"{GPU}=1", 3 * H):
            waits = self.report(text, "--nodes", f"1:{offer}", codes=(0,))["runs"][0]["waits"]["all"]
            self.assertEqual((waits["gpuHours"], waits["longestSeconds"]), (1, wait))

    def test_a_log_of_0_5_0(self):
        text = (ROOT / "tests/golden/stored/0.5.0-decisions.log").read_text()
        jobs = {name: (*one[:3], round(one[3])) for name, one in self.jobs(text).items()}
        self.assertEqual(jobs, {"job/borrower": (1, "2x8", H, 304), "job/owner": (1, "1x8", 30, 8)})

    def test_a_table_with_the_same_words_is_no_log(self):
        text = 'submit,"Job started",duration,gpus\n0,5,1h,1\n'
        self.assertEqual(self.report(text)["format"], "csv")

    def test_gaps(self):
        text = (
            line("started", 0, pods=1, gpus=1, waitedSeconds=0)
            + line("ended", 9 * H, pods=2, gpus=16, ranSeconds=H)
            + line("extended", 5, "job/y", pods=1, gpus=1, waitedSeconds=0)
            + line("ended", H, "job/y", pods=1, gpus=1, ranSeconds=H)
            + line("started", 0, "job/z", pods=1, gpus=1, waitedSeconds=0)[:-9]
        )
        self.assertEqual(self.jobs(text), {"job/x": (1, "2x8", None, 16), "job/y": (1, "1x1", None, 1)})
        self.assertEqual(
            self.remarks(text), {"not finished": 1, "no time of creation, so no recorded wait": 2, "cannot be read": 1}
        )
        for text in 'I0304 05:00:00.000000       1 a.c:1] "Leading"\n', '{"ts":1,"msg":"Leading"}\n':
            self.assertIn("-v=2", self.refusal(text))


class Models(Case):
    SACCT = "JobID|Submit|Start|Elapsed|AllocTRES\n" + "".join(
        f"{i}|{T}|{T + i * H}|01:00:00|gres/gpu:h100=8,gres/gpu=8,node=1\n" for i in range(3)
    )
    NODES = (
        "--nodes",
        f"1:name=h,{NODE},label:{PRODUCT}=NVIDIA-H100-80GB-HBM3",
        "--nodes",
        f"2:name=a,{NODE},label:cloud.google.com/gke-accelerator=nvidia-tesla-a100",
        "--nodes",
        f"4:name=t,cpu=96,{GPU}=2,label:{PRODUCT}=Tesla-T4",
    )

    def test_each_source_keeps_its_model(self):
        term = {"matchExpressions": [{"key": PRODUCT, "operator": "In", "values": ["H100", "B200"]}]}
        affinity = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}}
        for text in (
            self.SACCT,
            "submit,duration,gpus,GPU type\n" + "0,1h,8,H100\n" * 3,
            *(
                listed(*(pod(name, 0, 0, H, **spec) for name in "pqr"))
                for spec in ({"nodeSelector": {PRODUCT: "NVIDIA-H100-80GB-HBM3"}}, {"affinity": affinity})
            ),
        ):
            for more, wait in ((), H), (("--trace-column", "ignore=gpu_model"), 0):
                self.assertEqual(self.report(text, *self.NODES, *more)["runs"][0]["waits"]["all"]["meanSeconds"], wait)

    def test_names(self):
        want = {
            "h100": 1,
            "nvidia_h100_80gb": 1,
            "h100_40gb": 0,
            "a10": 0,
            "a100|h100": 3,
            "nvidia-tesla-t4": 4,
            "nvidia": 0,
        }
        text = "submit,duration,gpus,gpu_model\n" + "".join(f"0,1h,8,{name}\n" for name in want)
        (run,) = self.report(text, *self.NODES, codes=(0,))["runs"]  # The job of T4s needs four pods.
        self.assertEqual(run["nodesByGPUModel"], want)

    def test_the_summary_names_a_model_without_nodes(self):
        self.assertIn(
            "GPU model h100, 3 jobs: no node has it, so run on any GPU",
            muster(self.SACCT, "--nodes", f"3:{NODE}").stdout,
        )


class Report(Case):
    def test_a_replay_without_kueues_quotas_warns(self):
        def warns(o, *flags):
            report = self.report(listed(o), "--nodes", f"1:{NODE}", *flags, codes=(0,))
            return any("Kueue" in warning for warning in report["warnings"])

        for o in workload("w", 0, 60, H, 1), pod("p", 0, 60, H, labels={"kueue.x-k8s.io/queue-name": "q"}):
            self.assertTrue(warns(o))
            self.assertFalse(warns(o, "--queues", str(ROOT / "examples/trace/teams/queues.yaml")))
        self.assertFalse(warns(pod("p", 0, 60, H)))

    def test_recorded_waits_and_gpu_hours(self):
        text = "submit,start,duration,gpus,team\n0,0,1h,8,a\n0,7200,2h,4,b\n"
        table = muster(text, "--nodes", f"2:{NODE}").stdout
        for row in r"RUN +simulated +recorded", r"Mean wait +0s +1h", r"End +2h +4h", r"b +1 +8\.0 +simulated":
            self.assertRegex(table, rf"(?m)^{row}")
        lanes = re.findall(
            r'<span>recorded</span><svg.*?d="(.*?)"', muster(text, "--nodes", f"2:{NODE}", "-o", "html").stdout
        )
        levels = [[float(y) for y in re.findall(r"V([\d.]+)H", lane)] for lane in lanes]
        self.assertEqual(
            [[lane[len(lane) * eighth // 8] for eighth in (1, 3, 7)] for lane in levels], [[50, 100, 75], [0, 0, 100]]
        )

    def test_odd_rows(self):
        head, row = "JobID|Submit|Elapsed|NNodes|NCPUS\n", f"{{}}|{T}|{{}}|{{}}|4\n".format
        good = "".join(row(i, "01:00:00", 1) for i in range(5))
        self.assertEqual(
            self.remarks(head + good + row(7, "01:00:00", 0) * 3 + row(8, "soon", 1)),
            {"no pods or nodes": 3, "cannot be read": 1},
        )
        self.assertIn('error: column Elapsed: "soon"', self.refusal(head + good + row(8, "soon", 1) * 2))


class Sizing(Case):
    HEAD = "submit,duration,gpus,cpu\n"

    def size(self, rows, goal, code=0, nodes=1):
        return self.report(self.HEAD + rows, "--nodes", f"{nodes}:{NODE}", "--size-for", goal, codes=(code,))

    def test_the_answer_and_the_sizes_around_it(self):
        for nodes in 1, 7, 40:  # With n nodes, 2n of the 20 jobs start within the hour.
            report = self.size("0,1h,8,1\n" * 20 + "0,1,0,1\n" * 50, "90%:61m", nodes=nodes)
            self.assertEqual(report["fewestNodes"], 9)
            self.assertEqual(
                [(run["nodes"], run["shareInTime"], run["goalMet"]) for run in report["runs"][1:]],
                [(7, 0.7, False), (8, 0.8, False), (9, 0.9, True), (10, 1, True), (11, 1, True)],
            )

    def test_runs_that_stop_early_give_the_same_answer(self):
        rows = "".join(f"{i * 97},{H + i * 37 % 5000},{(1, 8, 2, 4)[i % 4]},1\n" for i in range(600))
        report = self.size(rows, "95%:20m", nodes=4)
        others = self.report(
            self.HEAD + rows, "--nodes", f"1:{NODE}", *(f"--compare={run['name']}" for run in report["runs"][1:])
        )
        self.assertEqual([run["waits"] for run in report["runs"][1:]], [run["waits"] for run in others["runs"][1:]])
        self.assertEqual([run["goalMet"] for run in report["runs"][1:4]], [False, False, True])

    def test_no_size_wins_by_dropping_a_large_job(self):
        rows = "".join(f"{i}h,1m,1,1\n" for i in range(40)) + "0,1m,48,1\n0,1m,1,500\n"
        self.assertEqual(self.size(rows, "90%:1h", 3)["fewestNodes"], 6)
        self.assertIsNone(self.size(rows, "100%:1h", 3)["fewestNodes"])

    def test_mistakes(self):
        for more in ["2h"], ["0%:2h"], ["101%:2h"], ["90%:"], ["90%:soon"], ["90%:2h", "--until", "1h"]:
            self.assertIn("as in 90%:2h", self.refusal(self.HEAD + "0,1,1,1\n", "--size-for", *more))

    def test_progress_on_a_terminal(self):
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        with tempfile.NamedTemporaryFile("w") as file:
            file.write("submit_h,duration,pods,cpu\n" + "".join(f"{i},1,100,1m\n" for i in range(150)))
            file.flush()
            with subprocess.Popen(
                [MUSTER, "simulate", "--trace", file.name, "--nodes", "1:cpu=1", "--size-for", "90%:1h"],
                stdout=subprocess.DEVNULL,
                stderr=terminal,
            ) as search:
                os.close(terminal)
                shown = b""
                while not re.search(rb"nodes=\d+, day \d+: \d+% of 150 jobs", shown):
                    shown += os.read(screen, 200)
                search.kill()


if __name__ == "__main__":
    unittest.main()
