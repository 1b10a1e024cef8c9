"""The commands name a dead node, failed pods and jobs, crashes, failed devices and refusals."""
import json
import re
import unittest
import urllib.request

from dumps import GPU, MUSTER, at, cluster, crashes, muster, node, pod, present, running, spec, stored, waits
from guide_pages import recovering_job

EVICTIONS = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}
RUNS = [{"name": "c", "ready": True, "state": {"running": {"startedAt": at(1)}}}]
DRA = "resource.k8s.io/v1"


def job(size=2, status=None, gang=True, **fields):
    made = stored("batch/v1", "Job", "fit", status={"active": size} if status is None else status, spec={
        "parallelism": size, "completions": size, "completionMode": "Indexed",
        "podFailurePolicy": {"rules": [EVICTIONS]}, "selector": {"matchLabels": {"job-name": "fit"}},
        "template": {"metadata": {"labels": {"job-name": "fit"}}, "spec": spec(restartPolicy="Never")}, **fields})
    made["metadata"]["annotations"] = {"scheduling.muster/gang": str(gang).lower()}
    made["spec"] = {key: value for key, value in made["spec"].items() if value is not None}
    return made


def rank(index, where="n1", status=None, suffix="a", meta=None, **fields):
    status = {"phase": "Running", "containerStatuses": RUNS, **(status or {})} if where else None
    made = pod(f"fit-{index}-{suffix}", ("Job", "fit"), status, **fields, **({"nodeName": where} if where else {}))
    number = {"batch.kubernetes.io/job-completion-index": str(index)}
    made["metadata"] |= {"labels": {"job-name": "fit", **number}, "annotations": number, **(meta or {})}
    return made


def failed(index, minute, code=137, reason="OOMKilled", message="", **status):
    ended = {"exitCode": code, "reason": reason, "finishedAt": at(minute), "message": message}
    return rank(index, "n1", {"phase": "Failed", "containerStatuses": [{"name": "c", "state": {"terminated": ended}}],
                              **status}, f"m{minute}", {"creationTimestamp": at(minute - 1)})


def dead():
    made = node("n2", ready="Unknown")
    made["status"]["conditions"][0] |= {"reason": "NodeStatusUnknown", "message": "Kubelet stopped posting."}
    return made


def cordoned():
    return node("n2") | {"spec": {"unschedulable": True}}


def later(items):
    """The same cluster two hours on."""
    clock = node("clock", 0)
    clock["status"]["conditions"][0]["lastHeartbeatTime"] = "2026-07-01T10:30:00Z"
    return [*items, clock]


class Case(unittest.TestCase):
    def ask(self, items, *words, code=3):
        return muster(*words, "-n", "lab", "-o", "json", items=items, code=code).stdout

    def findings(self, items, *words, code=3):
        """Blockers and warnings by check."""
        found = [one for one in json.loads(self.ask(items, "doctor", *words, code=code))["findings"]
                 if one["level"] in ("blocker", "warning")]
        self.assertEqual(len({one["check"] for one in found}), len(found), found)
        return {one["check"]: f"{one['level']}: {one['message']}; {one['remedy']}" for one in found}

    def named(self, items, check, level, *texts, status=3):
        """All commands give these texts, and doctor has no other finding."""
        found = self.findings(items, code=3 if level == "blocker" else 0)
        self.assertEqual(list(found), [check], found)
        self.assertTrue(found[check].startswith(level), found)
        for answer in (found[check], self.ask(items, "explain", "job/fit"), self.ask(items, "status", code=status),
                       muster("explain", "job/lab/fit", items=items).stdout):
            for text in texts:
                self.assertIn(text, answer)
            self.assertNotIn("ResourceQuota", answer)

    def group(self, items, code=3):
        [group] = json.loads(self.ask(items, "status", code=code))["groups"]
        return group["state"], group.get("message")

    def survives_redaction(self, items, *texts):
        """A live command judges ages by the real clock, so all times become the present."""
        items = json.loads(re.sub(r"2026-07-01T[\d:]+Z", present(), json.dumps(items)))
        with cluster(items) as live:
            answers = [muster("explain", "job/lab/fit", live).stdout]
            snapshot = muster("snapshot", "--redact", live, code=0).stdout
        self.assertNotIn("PRIVATE", snapshot)
        for answer in [*answers, muster("explain", "job/lab/fit", text=snapshot).stdout]:
            for text in texts:
                self.assertIn(text, answer)


class StuckAccelerators(Case):
    """A list names each pod for which MusterJobsCannotRun fires, also outside gangs."""

    def test_each_error_in_each_phase(self):
        ended = [{"name": "c", "restartCount": 2, "state": {"terminated": {"exitCode": 1}}}]
        errors = "RunContainerError", "ImagePullBackOff", "InvalidImageName", "CreateContainerConfigError"
        for states in crashes(), ended, *map(waits, errors):
            for phase, check in ("Running", "crash"), ("Pending", "start"):
                items = [node(), pod(nodeName="n1", status={"phase": phase, "containerStatuses": states})]
                found = self.findings(items)
                self.assertEqual(list(found), [check])
                self.assertEqual(found, self.findings(items, "pod/p"))
                self.assertEqual(json.loads(self.ask(items, "jobs", code=0))["items"][0]["state"], "Failing")

    def test_each_way_to_hold_a_device(self):
        status = {"phase": "Running", "containerStatuses": crashes()}
        for fields in ({"resourceClaims": [{"name": "gpu", "resourceClaimName": "gpu"}]},
                       {"initContainers": [spec()["containers"][0] | {"name": "init"}]}):
            self.assertIn("crash", self.findings([node(), pod(nodeName="n1", status=status, gpus=0, **fields)]))
        self.assertEqual(self.findings([node(), pod(nodeName="n1", status=status, gpus=0)], code=0), {})


class DeadNode(Case):
    said = "Ready is Unknown, NodeStatusUnknown: Kubelet stopped posting.", "kubectl delete node n2"
    stuck = rank(1, "n2", meta={"deletionTimestamp": at(2)})

    def test_before_the_eviction(self):
        items = [node(), dead(), job(), rank(0), rank(1, "n2")]
        self.named(items, "node", "blocker", "pod fit-1-a has the node n2", *self.said)
        self.assertEqual(self.group(items), ("Failing", "failing: node n2 is not ready"))
        self.survives_redaction(items, "NodeStatusUnknown", self.said[1])

    def test_the_node_comes_before_the_peers_that_crash(self):
        items = [node(), dead(), job(), rank(0, status={"containerStatuses": crashes()}), rank(1, "n2")]
        self.named(items, "node", "blocker", "2 pods have nodes", "fit-1-a on n2", *self.said)

    def test_while_the_pod_is_terminating(self):
        for case, peers in {"runs": [rank(0)], "is recreated": [rank(0, None)], "is gone": []}.items():
            with self.subTest(f"its peer {case}"):
                items = [node(), dead(), job(status={"active": len(peers), "terminating": 1}), *peers, self.stuck]
                self.named(items, "node", "blocker", "fit-1-a is not replaced while it is Terminating", *self.said)
                self.assertIn(self.said[1], self.ask(items, "explain", "pod/fit-1-a"))
                self.survives_redaction(items, "is Terminating", self.said[1])

    def test_a_terminating_pod_that_has_been_replaced_is_harmless(self):
        items = [node(), dead(), job(podFailurePolicy=None), rank(0), self.stuck, rank(1, suffix="b")]
        self.assertEqual(self.findings(items, code=0), {})

    def test_a_pod_outside_a_gang_is_reported_on_request(self):
        items = [node(), dead(), job(gang=False), rank(0), rank(1, "n2")]
        self.assertEqual(self.findings(items, code=0), {})
        self.assertEqual(list(self.findings(items, "job/fit")), ["node"])

    def test_the_web_view(self):
        for lost, text in ((rank(1, "n2"), "is failing"), (self.stuck, "is Terminating")):
            with cluster([node(), dead(), job(), rank(0), lost]) as live, running(MUSTER, "ui", live) as output:
                url = next(found for line in output if (found := re.search(r"(http://[\d.:]+/[^?\s]*)(\S*)", line)))
                with urllib.request.urlopen(f"{url[1]}state{url[2]}") as reply:
                    self.assertRegex(reply.read().decode(), f'{text}[^}}]*NodeStatusUnknown[^}}]*"failure":"node"')

    def test_a_gang_whose_pods_all_terminate(self):
        items = [node(), job(), *(rank(i, meta={"deletionTimestamp": at(2)}) for i in (0, 1))]
        self.assertEqual(self.group(items, code=0), ("Terminating", "no member is left; 2 terminating"))


class FailedPods(Case):
    def test_one_failure_is_a_warning(self):
        items = [node(now=6), job(status={"failed": 2}), failed(0, 5, 1, "Error"), failed(1, 5, message="PRIVATE")]
        self.named(items, "failed-pods", "warning", "pod fit-1-m5 failed on n1", "exit code 137, OOMKilled",
                   "2 pods have failed")
        self.survives_redaction(items, "exit code 137, OOMKilled")

    def test_three_equal_failures_are_a_blocker(self):
        waves = [failed(i, minute, 128, "StartError", "no torchrun") for minute in (3, 5, 7) for i in (0, 1)]
        self.named([node(now=8), job(status={"failed": 6}, backoffLimit=9), *waves], "failed-pods", "blocker",
                   "fit-0-m7", "exit code 128, StartError: no torchrun", "waiting is unlikely to help")
        self.named([node(now=8), job(status={"failed": 4}), *waves[2:]], "failed-pods", "warning", "fit-0-m7")

    def test_the_last_attempt_is_quoted(self):
        items = [node(now=8), job(status={"failed": 3}), failed(0, 3), failed(0, 7, 1, "Error"),
                 failed(1, 7, 139, "Error")]
        self.named(items, "failed-pods", "warning", "fit-1-m7", "exit code 139")

    def test_between_failures(self):
        items = [node(now=6), job(), rank(0), failed(1, 3), failed(1, 5), rank(1)]
        self.assertIn("fit-1-m5 failed", self.findings(items, code=0)["failed-pods"])
        self.assertIn("2 Running, 0 Succeeded, 2 Failed", self.ask(items, "doctor", code=0))
        self.assertIn("exit code 137, OOMKilled", self.ask(items, "explain", "job/fit", code=0))
        self.assertEqual(self.group(items, code=0), ("Running", "pod fit-1-m5 has failed: OOMKilled, exit code 137"))
        self.assertEqual(self.findings(later(items), code=0), {})

    def test_a_pod_by_name(self):
        done = rank(0, status={"phase": "Succeeded"})
        evicted = failed(1, 3) | {"status": {"phase": "Failed", "reason": "Evicted", "message": "no disk"}}
        items = later([node(), done, evicted, failed(1, 5)])
        answer = json.loads(self.ask(items, "explain", "pod/fit-1-m5"))
        self.assertEqual(answer["shortCause"], "OOMKilled, exit code 137")
        self.assertIn("memory limit", answer["advice"])
        self.assertIn("Evicted: no disk", self.ask(items, "explain", "pod/fit-1-m3"))
        self.assertIn("has succeeded", self.ask(items, "explain", "pod/fit-0-a", code=0))
        self.ask(items, "explain", "pod/absent", code=2)

    def test_messages_stay_text(self):
        items = [node(now=6), job(status={"failed": 1}), failed(1, 5, 1, "Odd\x1b[1m", "a\x1b[2J\n  remedy %s")]
        for words, code in ((("explain",), 3), (("explain", "pod/lab/fit-1-m5"), 3), (("doctor",), 0),
                            (("status",), 3)):
            out = muster(*words, items=items, code=code).stdout
            self.assertIn("Odd", out)
            self.assertNotRegex(out, "\x1b|\n  remedy %s")

    def test_a_job_that_has_failed(self):
        for kind in ("Failed", "FailureTarget"):
            ended = {"type": kind, "status": "True", "reason": "BackoffLimitExceeded", "lastTransitionTime": at(5)}
            items = [node(now=6), job(status={"failed": 7, "conditions": [ended]}), failed(1, 5)]
            self.named(items, "failed-job", "warning", "has failed: BackoffLimitExceeded", "OOMKilled", status=0)
            self.survives_redaction(items, "BackoffLimitExceeded", "OOMKilled")
            self.assertEqual(self.findings(later(items), code=0), {})
            self.assertRegex(self.findings(later(items), "job/fit")["failed-job"], "^blocker.*OOMKilled")

    def test_a_rank_that_keeps_crashing(self):
        again = [crashes()[0] | {"ready": True, "state": {"running": {"startedAt": at(2)}}}]
        for states in (crashes(), again):
            items = [node(), job(), rank(0), rank(1, status={"containerStatuses": states})]
            self.named(items, "crash", "blocker", "fit-1-a", "after 9 restarts (exit code 2, Error)")
            self.assertEqual(self.group(items)[0], "Failing")
        self.assertEqual(self.findings(later(items), code=0), {})


class Devices(Case):
    @staticmethod
    def health(word):
        devices = [{"name": GPU, "resources": [{"resourceID": "gpu-3", "health": word}]}]
        return {"containerStatuses": [RUNS[0] | {"allocatedResourcesStatus": devices}]}

    def test_a_node_with_fewer_healthy_gpus_than_are_in_use(self):
        whole = [node(gpus=2, **{GPU: "1"}), node("n2"), job(), rank(0), rank(1, "n2")]
        self.named(whole, "device", "warning", "fit-0-a has the node n1", f"only 1 healthy {GPU} for the 2 in use")
        self.assertEqual(self.group(whole), ("Running", "at risk: a device has failed on n1"))
        self.named([node(**{GPU: "3"}), job(), rank(0), rank(1)], "device", "warning", "may have a failed one")
        self.assertEqual(self.findings([node(gpus=8, **{GPU: "7"}), job(), rank(0), rank(1)], code=0), {})

    def test_the_kubelet_says_which_pod_has_it(self):
        items = [node(**{GPU: "3"}), job(), rank(0, status=self.health("Healthy")),
                 rank(1, status=self.health("Unhealthy"))]
        self.named(items, "device", "warning", "pod fit-1-a has the node n1", "its device gpu-3 is unhealthy")
        self.survives_redaction(items, "its device gpu-3 is unhealthy")

    @staticmethod
    def claimed(devices, *more, slices=1, **request):
        pool = {"name": "n1", "generation": 1, "resourceSliceCount": slices}
        result = {"request": "r", "driver": "gpu.acme.io", "pool": "n1", "device": "gpu-1"}
        made = [stored(DRA, "ResourceSlice", "s", spec={"driver": "gpu.acme.io", "nodeName": "n1", "pool": pool,
                                                        "devices": [{"name": "gpu-0"}, *devices]}), *more]
        for one in made:
            del one["metadata"]["namespace"]
        return [node(), job(), rank(0), rank(1, resourceClaims=[{"name": "g", "resourceClaimName": "g"}]), *made,
                stored(DRA, "DeviceClass", "gpu", spec={}),
                stored(DRA, "ResourceClaim", "g", status={"allocation": {"devices": {"results": [result]}}}, spec={
                    "devices": {"requests": [{"name": "r", "exactly": {"deviceClassName": "gpu", **request}}]}})]

    def test_dra(self):
        taint = {"key": "acme.io/xid", "effect": "NoSchedule"}
        sound, tainted = [{"name": "gpu-1"}], [{"name": "gpu-1", "taints": [taint]}]

        def rule(device):
            return stored(DRA, "DeviceTaintRule", "r", spec={"deviceSelector": {"device": device}, "taint": taint})
        for items in (self.claimed(tainted), self.claimed(sound, rule("gpu-1"))):
            self.named(items, "device", "warning", "its device gpu-1 of gpu.acme.io has the taint acme.io/xid")
        self.named(self.claimed([]), "device", "warning", "gpu.acme.io no longer publishes its device gpu-1")
        for case, items in {
            "healthy": self.claimed(sound),
            "another device": self.claimed(sound, rule("gpu-0")),
            "a slice is missing": self.claimed([], slices=2),
            "only a note": self.claimed([{"name": "gpu-1", "taints": [taint | {"effect": "None"}]}]),
            "tolerated": self.claimed(tainted, tolerations=[{"key": "acme.io/xid", "operator": "Exists"}]),
        }.items():
            with self.subTest(case):
                self.assertEqual(self.findings(items, code=0), {})


class Refusals(Case):
    def refusal(self, reason, message, **requests):
        lost = rank(0, schedulerName="muster") | {
            "status": {"phase": "Failed", "reason": reason, "message": message, "startTime": at(2)}}
        lost["spec"]["containers"][0]["resources"]["requests"] = {GPU: "2", "cpu": "1"}
        other = pod("other", status={"phase": "Running", "startTime": at(2)}, nodeName="n1")
        other["spec"]["containers"][0]["resources"] = {"requests": requests, "limits": requests}
        return self.findings([node(), lost, other], code=0)["kubelet-refusal"]

    def test_only_a_pod_that_requests_the_resource_is_a_rival(self):
        taken = f"requested number of devices unavailable for {GPU}. Requested: 2, Available: 1"
        broken = f"no healthy devices present; cannot allocate unhealthy devices {GPU}"
        for reason, message, requests, blamed in (
            ("UnexpectedAdmissionError", taken, {GPU: "3"}, True),
            ("UnexpectedAdmissionError", taken, {}, False),
            ("UnexpectedAdmissionError", taken, {"cpu": "1", "acme.io/nic": "1"}, False),
            ("UnexpectedAdmissionError", broken, {GPU: "3"}, False),
            ("OutOfcpu", "too little", {"cpu": "1"}, True),
            ("OutOfcpu", "too little", {GPU: "1"}, False),
            ("OutOfpods", "too many", {}, True),
        ):
            with self.subTest(reason=reason, message=message, requests=requests):
                text = self.refusal(reason, message, **requests)
                self.assertIn(f"{reason}: {message}", text)
                self.assertEqual("second scheduler" in text, blamed)


class BackoffLimit(Case):
    def warns(self, text):
        done = muster("doctor", "-o", "json", text=text, code=0)
        return "lost-pod" in {one["check"] for one in json.loads(done.stdout)["findings"]}

    def test_limits(self):
        peers = {"rules": [EVICTIONS, {"action": "Ignore", "onExitCodes": {"operator": "In", "values": [1]}}]}
        for size, fields, warned in (
            (8, {}, True), (7, {}, False), (7, {"podFailurePolicy": None}, True), (8, {"backoffLimit": 7}, False),
            (8, {"backoffLimitPerIndex": 1}, False), (2, {"backoffLimitPerIndex": 0}, True),
            (8, {"podFailurePolicy": peers}, False), (8, {"gang": False}, False), (1, {"backoffLimit": 0}, False),
        ):
            with self.subTest(size=size, **fields):
                made = job(size, {}, selector=None, **fields)
                del made["status"], made["metadata"]["resourceVersion"], made["metadata"]["uid"]
                self.assertEqual(self.warns(json.dumps(made)), warned)

    def test_a_running_pod_below_a_higher_class(self):
        high = stored("scheduling.k8s.io/v1", "PriorityClass", "high", value=10)
        del high["metadata"]["namespace"]
        items = [node(), job(1, gang=False, backoffLimit=0, podFailurePolicy=None), rank(0, gpus=0)]
        self.assertEqual(self.findings(items, code=0), {})
        with cluster([*items, high]) as flag:
            self.assertIn("Job lab/fit: one eviction can end the Job", muster("doctor", "-A", flag, code=0).stdout)

    def test_the_last_retry_of_an_index(self):
        for used, warned in ("5", False), ("6", True), ("many", False):
            items = [node(), cordoned(), job(backoffLimitPerIndex=6, maxFailedIndexes=0), rank(0), rank(1, "n2")]
            items[-1]["metadata"]["annotations"]["batch.kubernetes.io/job-index-failure-count"] = used
            with cluster(items) as flag:
                live = muster("doctor", "-A", "-o", "json", flag, code=0).stdout
                snapshot = muster("snapshot", "--redact", flag, code=0).stdout
            redacted = muster("doctor", "-A", "-o", "json", text=snapshot, code=0).stdout
            for answer in live, redacted, self.ask(items, "doctor", code=0):
                self.assertEqual("index 1 has used up its backoffLimitPerIndex of 6" in answer, warned)
                self.assertEqual("recreate the job" in answer, warned)

    def test_the_last_restart_of_a_running_job_set(self):
        child, pods = job(backoffLimit=0), [rank(0), rank(1, "n2")]
        used = {"restartsCountTowardsMax": 1,
                "replicatedJobsStatus": [{"name": "w", "jobRestartsCountTowardsMax": [1]}]}
        parent = stored("jobset.x-k8s.io/v1alpha2", "JobSet", "set", status=used, spec={
            "failurePolicy": {"maxRestarts": 2},
            "replicatedJobs": [{"name": "w", "template": {"spec": child["spec"]}}]})
        parent["metadata"]["annotations"] = child["metadata"].pop("annotations")
        child["metadata"] |= {"name": "set-w-0", "ownerReferences": [{
            "apiVersion": parent["apiVersion"], "kind": "JobSet", "name": "set", "uid": parent["metadata"]["uid"],
            "controller": True}]}
        for one in pods:
            one["metadata"]["ownerReferences"][0]["name"] = "set-w-0"
            labels = {"jobset-name": "set", "jobset-uid": parent["metadata"]["uid"], "replicatedjob-name": "w"}
            one["metadata"]["labels"] |= {f"jobset.sigs.k8s.io/{key}": value for key, value in labels.items()}
        found = self.findings([node(), cordoned(), parent, child, *pods], code=0)
        self.assertIn("used up its maxRestarts of 2", found["backoff-limit"])
        with cluster([node(), cordoned(), parent, child, *pods]) as flag:
            snapshot = muster("snapshot", "--redact", flag, code=0).stdout
        self.assertIn("maxRestarts of 2", muster("doctor", "-A", "-o", "json", text=snapshot, code=0).stdout)

    def test_the_guides_job_at_any_size(self):
        manifest = recovering_job().replace(": 4\n", ": 64\n")
        self.assertFalse(self.warns(manifest))
        self.assertTrue(self.warns(re.sub(r" +(backoffLimitPerIndex|maxFailedIndexes).*\n", "", manifest)))


if __name__ == "__main__":
    unittest.main()
