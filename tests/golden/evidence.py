"""Pods that do not start, and what suppliers and owners report: in a dump, a cluster and its snapshots."""
import json
import re
import unittest
import urllib.request

from dumps import (
    GPU, MUSTER, at, bound, cluster, crashes, daemon, event, muster, node, pod, present, running, spec,
    stored, waits,
)


class Evidence(unittest.TestCase):
    maxDiff = None

    def says(self, items, *texts, words=("explain",), code=3):
        out = muster(*words, items=items, code=code).stdout
        for text in texts:
            self.assertIn(text, " ".join(out.split()))
        return out

    def everywhere(self, items, *texts, unknown=None, left="no message"):
        """The dump, the cluster and both of its snapshots give one answer. Redaction drops the `unknown` message."""
        out = self.says(items, *texts)
        with cluster(items) as live:
            self.assertEqual(muster("explain", "-A", live).stdout, out)
            for flags in (["--redact=false"], [], ["--redact"]):
                snapshot = muster("snapshot", live, *flags, code=0).stdout
                whole = flags == ["--redact=false"]
                wanted = out.replace(unknown, left) if unknown and not whole else out
                self.assertEqual(muster("explain", text=snapshot).stdout, wanted)
                self.assertEqual("PRIVATE" in snapshot, whole)
        return out

    def test_a_kubelets_routine_warning_gets_no_note(self):
        items = [node(), pod(), event("Node/n1", "InvalidDiskCapacity", "invalid capacity 0 on image filesystem")]
        self.assertEqual(muster("status", "-A", "-o", "json", items=items).stderr, "")
        with cluster(items) as live:
            self.assertEqual(muster("status", "-A", "-o", "json", live).stderr, "")

    def test_image_pull(self):
        items = [node(), bound(waits("ImagePullBackOff", "no tag v9"), owner=("Job", "fit"))]
        cause = f"pod p has the node n1 and holds 2 {GPU}, but has not started: container c is in ImagePullBackOff"
        self.everywhere(items, f"Job lab/fit: not started: ImagePullBackOff cause {cause}: no tag v9",
                        "kubectl describe -n lab pod/p", unknown="no tag v9", left="[...]")
        for words in (("explain", "job/lab/fit"), ("explain", "pod/lab/p"), ("doctor",), ("status", "-o", "wide")):
            self.says(items, cause, words=words)
        entry = json.loads(self.says(items, words=("explain", "-o", "json")))
        self.assertEqual((entry["layer"], entry["facts"]["bound"], entry["facts"]["pending"]), ("start", 1, 0))
        self.says(items, "nothing is pending", words=("explain", "-n", "other"), code=0)

    def test_grace(self):
        creating = bound(waits("ContainerCreating"))
        stale = [event("Pod/p", "FailedScheduling", "full", 1), event("Pod/p", "FailedMount", "old", uid="earlier")]
        self.says([node(now=10), creating, *stale], "nothing is pending", code=0)
        self.everywhere([node(now=11), creating, *stale], "is in ContainerCreating remedy muster does not know why")
        self.says([node(), creating, event("Pod/other", "Misdated", "", 59)], "nothing is pending", code=0)
        early = event("Pod/p", "FailedMount", "cache not synced", 1)
        self.says([node(now=2), creating, early], "cache not synced")
        self.says([node(now=5), creating, early], "nothing is pending", code=0)
        self.says([node(now=11), bound([])], "nothing is pending", code=0)
        self.says([node(now=11, ready="Unknown"), bound([])], "evidence Node n1 reports Beat",
                  "has not started: that node is not ready", "repair that node, or remove it")

    def test_newest_warning_of_any_reason(self):
        self.everywhere([node(), bound(waits("ContainerCreating")),
                         event("Pod/p", "NoFabric", "link down") | {"lastTimestamp": present()},
                         event("Pod/p", "FailedMount", "slow", 3)], "ContainerCreating: NoFabric: link down",
                        unknown="link down")

    def test_gang_quotes_the_member_that_fails(self):
        member = {"states": waits("PodInitializing"), "schedulingGroup": {"podGroupName": "g"}}
        group = stored("scheduling.k8s.io/v1beta1", "PodGroup", "g",
                       spec={"schedulingPolicy": {"gang": {"minCount": 2}}})
        items = [node(now=30), group, bound(name="a", init=[{"name": "peers", "state": {"running": {}}}], **member),
                 bound(name="b", init=crashes("no bucket"), **member)]
        for target in ([], ["pg/lab/g"]):
            self.says(items, f"2 pods have nodes and hold 4 {GPU}", "b on n1: init container c is in CrashLoopBackOff",
                      "(exit code 2, Error: no bucket)", "pod/b -c c --previous", words=("explain", *target))
        self.says(items, "init container peers still runs", words=("explain", "pod/lab/a"))

    def test_job_with_pending_and_unstarted_pods(self):
        job = ("Job", "fit")
        self.says([node(gpus=2), bound(waits("InvalidImageName"), owner=job), pod("q", job)],
                  "InvalidImageName", "Pod lab/q: behind a stuck job cause not enough free",
                  words=("explain", "job/lab/fit"))

    def test_plugin_crashes(self):
        items = [node(gpus=0, labels={"amd.com/family": "AI"}), pod(), daemon("logs"), daemon("amdgpu-plugin")]
        cause = "; the DaemonSet pod lab/amdgpu-plugin-x on n1 is not ready: container c is in CrashLoopBackOff after 9"
        self.everywhere(items, cause, "kubectl logs -n lab pod/amdgpu-plugin-x -c c --previous",
                        "evidence the DaemonSet pod lab/logs-x")
        self.says(items, cause, words=("doctor",))
        self.assertNotIn("repair logs", self.says(items[:3]))

    def test_plugin_waits_for_its_driver(self):
        self.says([node(**{GPU: "0"}), pod(), daemon("amd-plugin", states=waits("PodInitializing")),
                   daemon("amd-driver"), event("Node/n1", "BusError", "card 3")],
                  "repair amd-driver-x", "Node n1 reports BusError: card 3")

    def test_plugin_on_a_node_without_devices_is_not_blamed(self):
        self.assertNotIn("amd-plugin", self.says([node(gpus=1), node("n2", 0), pod(), daemon("amd-plugin", "n2")]))

    def test_repair_that_would_not_help(self):
        broken, plugin = node(**{GPU: "0"}), daemon("amd-plugin")
        elsewhere = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [
            {"matchExpressions": [{"key": "fast", "operator": "Exists"}]}]}}}
        for case, items in {
            "other vendor": [broken, pod(), daemon("nvidia-gpu-plugin")],
            "within a word": [broken, pod(), daemon("clamd-plugin")],
            "too few devices": [broken, pod(gpus=8), plugin],
            "not selected": [broken, node("n2", 1, {"fast": "y"}), pod(affinity=elsewhere), plugin],
            "node is down": [node(ready="Unknown", **{GPU: "0"}), pod(), plugin],
            "empty pool": [node(gpus=0), pod(), plugin, event("Pod/p", "NotTriggerScaleUp", "at its maximum")],
        }.items():
            with self.subTest(case):
                self.assertNotIn("; the DaemonSet pod", self.says(items))
        self.says([node(gpus=0), pod(), plugin], "(if it has that hardware)")

    def test_plugin_among_many_failing_daemons(self):
        self.says([node(**{GPU: "0"}), pod(), *(daemon(f"agent{i}") for i in range(70)), daemon("amd-exporter"),
                   daemon("amd-plugin", states=waits("PodInitializing"))],
                  "repair amd-plugin-x", "evidence the DaemonSet pod lab/amd-exporter-x")

    def test_driver_of_a_device_class(self):
        request = {"name": "r", "exactly": {"deviceClassName": "npu.acme.io"}}
        self.says([node(), daemon("acme-kubelet-plugin"), stored("resource.k8s.io/v1", "DeviceClass", "npu.acme.io"),
                   stored("resource.k8s.io/v1", "ResourceClaim", "npu", spec={"devices": {"requests": [request]}}),
                   pod(gpus=0, resourceClaims=[{"name": "r", "resourceClaimName": "npu"}])],
                  "repair acme-kubelet-plugin-x, so that its node offers npu.acme.io")

    def test_cloud_quota(self):
        items = [node(gpus=0), pod(), event("Pod/p", "FailedScheduling", "an old limit", 2, "karpenter"),
                 event("Pod/p", "Nominated", "Pod should schedule on: nodeclaim/big", 3, "karpenter", "Normal")]
        claim = stored("karpenter.sh/v1", "NodeClaim", "big", status={"conditions": [
            {"type": "Ready", "status": "False"},
            {"type": "Launched", "status": "False", "reason": "CoreQuota", "message": "0 cores left"}]})
        for report in (claim, event("NodeClaim/big", "CoreQuota", "0 cores left", 3, "karpenter")):
            self.everywhere([*items, report], "change the cloud quota",
                            "Karpenter is adding a node, but NodeClaim big reports CoreQuota: 0 cores left")
        self.assertNotIn("old limit", self.says(items, "muster does not know whether that node will arrive"))

    def test_cluster_autoscaler(self):
        source = "cluster-autoscaler"
        items = [node(gpus=0), pod(), event("Pod/p", "TriggeredScaleUp", "[{big 0->1}]", 3, source, "Normal")]
        self.everywhere([*items, event("Pod/p", "FailedScaleUp", "sold out", 4, source)], "adds no node: sold out")
        for minute, group, text in ((4, "big", "reports ScaleUpTimedOut: big"), (2, "big", "Autoscaler reports: [{big"),
                                    (4, "small", "Autoscaler reports: [{big")):
            self.everywhere([*items, event("ConfigMap/cluster-autoscaler-status", "ScaleUpTimedOut", group, minute,
                                           source, namespace="kube-system")], text)

    def test_provisioner(self):
        items = [node(), pod(volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "d"}}]),
                 stored("v1", "PersistentVolumeClaim", "d", spec={
                     "accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}),
                 event("PersistentVolumeClaim/d", "ExternalProvisioning", "no driver yet", 5, level="Normal")]
        self.everywhere(items, "evidence PersistentVolumeClaim d reports ExternalProvisioning: no driver yet")
        self.everywhere([*items, event("PersistentVolumeClaim/d", "ProvisioningFailed", "bad mode")],
                        "; PersistentVolumeClaim d reports ProvisioningFailed: bad mode", "the claim d gets no volume")
        items[2]["spec"]["storageClassName"] = "late"
        late = stored("storage.k8s.io/v1", "StorageClass", "late", provisioner="x",
                      volumeBindingMode="WaitForFirstConsumer")
        self.says([*items, late], "0 blockers", words=("doctor",), code=0)
        self.says([*items, late, event("PersistentVolumeClaim/d", "ProvisioningFailed", "bad mode")],
                  "1 blocker", "bad mode", words=("doctor",))

    def test_owner(self):
        items = [node(gpus=1), pod(owner=("Job", "fit")), event("Job/fit", "OddSpec", "two leaders"),
                 event("Job/other", "OddSpec", "elsewhere")]
        out = self.everywhere(items, "evidence Job fit reports OddSpec: two leaders", unknown="two leaders")
        self.assertNotIn("elsewhere", out)

    def test_deployment_without_pods(self):
        labels = {"app": "web"}
        self.everywhere([node(), daemon("logs"), stored("apps/v1", "Deployment", "web", spec={
            "replicas": 1, "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": spec()},
        }, status={"conditions": [{"type": "ReplicaFailure", "status": "True", "message": "policy says no"}]})],
            "Deployment lab/web: its controller cannot create its pods", "policy says no")

    def test_snapshot(self):
        items = [node(), daemon("logs", states=crashes("PRIVATE")), event("Job/deleted", "FailedCreate", "denied"),
                 daemon("hook", states=waits("PostStartHookError", "PRIVATE")), event("Vault/v", "Sealed", "PRIVATE"),
                 event("Pod/logs-x", "Unhealthy", "PRIVATE", fieldPath="spec.containers{c}"),
                 stored("kueue.x-k8s.io/v1beta2", "ClusterQueue", "all", spec={"stopPolicy": "Hold"}),
                 stored("kueue.x-k8s.io/v1beta2", "LocalQueue", "own", spec={"clusterQueue": "all"}),
                 stored("v1", "LimitRange", "caps", spec={"limits": [{"type": "Container", "max": {"cpu": "77m"}}]})]
        with cluster(items) as live:
            snapshot = muster("snapshot", "--redact", live, code=0).stdout
        self.assertNotIn("PRIVATE", snapshot)
        for text in ("stopPolicy: Hold", "clusterQueue: all", "77m"):
            self.assertIn(text, snapshot)
        muster("explain", text=snapshot, code=0)

    def test_snapshot_keeps_the_evidence_for_a_gang(self):
        template = spec(4, subdomain="net", restartPolicy="Never")
        template["containers"][0]["env"][0]["value"] = "PRIVATE@fit-0.net"
        job = stored("batch/v1", "Job", "fit", spec={"parallelism": 2, "template": {"spec": template}})
        items = [node(), job, *(pod(name, ("Job", "fit"), gpus=4) for name in "pq")]
        with cluster(items) as live:
            snapshot = muster("snapshot", "--redact", live, code=0).stdout
            for out in (muster("explain", "-A", live).stdout, muster("explain", text=snapshot).stdout):
                self.assertIn("names one of its own pods", out)
                self.assertNotIn("PRIVATE", out + snapshot)
        self.says(items, "names one of its own pods", words=("status", "-A", "-o", "wide"))

    def test_snapshot_without_messages(self):
        status = {"conditions": [{"type": "Failed", "status": "True", "message": "account-7"}]}
        refusal = {"conditions": [{"type": "PodScheduled", "status": "False", "message": "all full"}]}
        with cluster([node(), bound(waits("CreateContainerConfigError", "account-7")),
                      event("Pod/p", "FailedMount", "account-7"),
                      stored("karpenter.sh/v1", "NodeClaim", "c", status=status), pod("q", status=refusal)]) as live:
            full = muster("snapshot", "--redact", live, code=0)
            bare = muster("snapshot", "--redact", "--no-messages", live, code=0)
            self.assertIn("cannot be combined",
                          muster("snapshot", "--redact=false", "--no-messages", live, code=2).stderr)
            self.assertIn("can hold secrets", muster("snapshot", "--redact=false", live, code=0).stderr)
        self.assertEqual([(done.stdout.count("account-7"), "are included" in done.stderr) for done in (full, bare)],
                         [(3, True), (0, False)])
        self.assertRegex(muster("explain", text=bare.stdout).stdout,
                         "(?s)all full.*CreateContainerConfigError.*FailedMount")

    def test_events_from_another_namespace(self):
        items = [node(**{GPU: "0"}), pod()]
        for report in (event("Pod/p", "NotTriggerScaleUp", "forged"), event("Node/n1", "Bad", "forged"),
                       event("Node/n1", "Bad", "forged", namespace="default")):
            self.says([*items, report], "forged")
            report["metadata"]["namespace"] = "tenant"
            self.assertNotIn("forged", self.says([*items, report]))

    def test_warning_that_has_passed(self):
        creating, warning = bound(waits("ContainerCreating")), event("Pod/p", "FailedMount", "slow", 3)
        self.says([node(now=15), creating, warning], "ContainerCreating: FailedMount")
        self.says([node(now=40), creating, warning], "ContainerCreating: FailedMount")
        self.says([node(now=40), creating, event("Pod/p", "InUse", "once", 1)], "ContainerCreating: InUse")
        creating["status"]["conditions"] = [
            {"type": "PodReadyToStartContainers", "status": "True", "lastTransitionTime": at(4)}]
        self.says([node(now=5), creating, warning], "nothing is pending", code=0)

    def test_init_container_that_runs_again(self):
        again = crashes()[0] | {"state": {"running": {"startedAt": at(2)}}}
        fresh = again | {"state": {"running": {"startedAt": present()}}}
        self.everywhere([node(), bound([], init=[fresh])], "runs again after 9 restarts", "--previous")
        self.says([node(now=30), bound([], init=[again])], "does not know when that container will end")
        self.says([node(), bound([], init=[again | {"restartCount": 1}])], "nothing is pending", code=0)

    def test_running_pod_that_crashes(self):
        again = [crashes()[0] | {"ready": True, "state": {"running": {"startedAt": at(2)}}}]
        group = stored("scheduling.k8s.io/v1beta1", "PodGroup", "g",
                       spec={"schedulingPolicy": {"gang": {"minCount": 1}}})
        for states, now, code in ((crashes(), 30, 3), (again, 3, 3), (again, 30, 0)):
            items = [node(now=now), group, event("Pod/p", "Unhealthy", "slow", now),
                     pod("p", ("Job", "fit"), {"phase": "Running", "containerStatuses": states}, nodeName="n1",
                         schedulingGroup={"podGroupName": "g"})]
            self.says(items, "but is failing" if code else "nothing is pending", code=code)
            for target in ("pod/lab/p", "job/lab/fit", "pg/lab/g"):
                out = self.says(items, words=("explain", target), code=code)
                self.assertEqual(len(re.findall("but is failing: container c .* after 9 restarts", out)), bool(code))

    def test_no_wait_for_a_holder_that_crashes(self):
        for states, job in ((crashes(), "f"), (crashes(), "g"), ([], "g")):
            holder = pod("p", ("Job", "f"), {"phase": "Running", "containerStatuses": states}, nodeName="n1")
            out = self.says([node(gpus=2), holder, pod("q", ("Job", job))])
            self.assertEqual("wait for" in out, not states, out)

    def test_volcano_leftovers_and_parents(self):
        def volcano(kind, name, phase="", **fields):
            made = stored("scheduling.volcano.sh/v1beta1", kind, name, spec=fields, status={"phase": phase})
            if kind == "Queue":
                del made["metadata"]["namespace"], made["status"]
            return made
        size = {"queue": "org", "minMember": 1, "minResources": {GPU: "4"}}
        items = [node(), volcano("Queue", "org"), volcano("PodGroup", "new", "Pending", **size)]
        self.assertNotIn("add nodes", self.says([*items, volcano("PodGroup", "old", "Inqueue", **size)],
                                                "delete the holders without pods"))
        self.says([*items, volcano("Queue", "team", parent="org")], "takes no jobs", "a Queue below it: team")

    def test_followers_are_refused_until_their_leader_has_a_node(self):
        template = {"spec": {"parallelism": 2, "completions": 2, "completionMode": "Indexed",
                             "template": {"spec": spec(restartPolicy="Never")}}}
        job_set = stored("jobset.x-k8s.io/v1alpha2", "JobSet", "s",
                         spec={"replicatedJobs": [{"name": "w", "template": template}]})
        leader = pod("s-w-0-0-abcde", ("Job", "s-w-0"))
        leader["metadata"]["labels"] = {f"jobset.sigs.k8s.io/{key}": value for key, value in (
            ("jobset-name", "s"), ("replicatedjob-name", "w"), ("job-index", "0"))}
        items = [node(gpus=1, labels={"rack": "a"}), job_set, leader, event("Job/s-w-0", "FailedCreate", "denied", 3)]
        self.says(items, "its controller cannot create its pods")
        job_set["metadata"]["annotations"] = {"alpha.jobset.sigs.k8s.io/exclusive-topology": "rack"}
        self.assertNotIn("cannot create", self.says(items, GPU, "reports FailedCreate: denied"))
        other = json.loads(json.dumps(leader).replace("s-w-0", "s-w-1").replace('index": "0"', 'index": "1"'))
        job_set["spec"]["replicatedJobs"][0]["replicas"] = 2
        leader["spec"]["nodeName"], leader["status"]["phase"] = "n1", "Running"
        self.says([*items, other, event("Job/s-w-1", "FailedCreate", "by design", 4)], "its controller: denied")

    def test_gang_whose_lost_member_is_still_terminating(self):
        members = [pod(name, ("Job", "j"), {"phase": "Running"}, nodeName="n1") for name in ("stays", "goes")]
        for member in members:
            member["metadata"]["labels"] = {"pod-group.scheduling.sigs.k8s.io/name": "j",
                                            "pod-group.scheduling.sigs.k8s.io/min-available": "2"}
        members[1]["metadata"]["deletionTimestamp"] = at(2)
        self.says([node(), *members], "1 of at least 2 members are left; 1 terminating",
                  words=("explain", "-n", "lab", "job/j"), code=0)

    def test_selector_that_is_as_near_to_several_values(self):
        racks = [node(f"n{i}", labels={"rack": f"rack{i}"}) for i in (0, 1)]
        lost = pod(nodeSelector={"rack": "rack9"})
        self.says([racks[0], lost], "there is rack=rack0")
        out = self.says([*racks, lost], "nodes have rack0, rack1", "stop selecting nodes by rack")
        self.assertNotIn("rack=rack0", out)
        models = [node(name, labels={"gpu": name}) for name in ("a100", "h100")]
        self.says([*models, pod(nodeSelector={"gpu": "H100"})], "there is gpu=h100")

    def test_scheduler_that_crashes(self):
        broken = pod("kube-scheduler-a", status=daemon("x")["status"], gpus=0, nodeName="n1")
        healthy = pod("kube-scheduler-b", status={"phase": "Running"}, gpus=0, nodeName="n1")
        self.assertNotIn("repair", self.says([node(), pod(), broken]))
        broken["metadata"]["namespace"] = healthy["metadata"]["namespace"] = "kube-system"
        self.everywhere([node(), pod(), broken], "repair that scheduler: kubectl logs -n kube-system")
        self.assertNotIn("repair", self.says([node(), pod(), broken, healthy]))

    def test_daemon_beside_a_pod_that_does_not_start(self):
        items = [node(now=30), node("n2"), bound(waits("ContainerCreating")), daemon("net"), daemon("far", "n2")]
        self.assertNotIn("far-x", self.says(items, "evidence the DaemonSet pod lab/net-x"))

    def test_label_of_another_vendor(self):
        for vendor in ("amd", "nvidia"):
            out = self.says([node(gpus=0, labels={f"{vendor}.com/gpu.present": "true"}), pod()])
            self.assertEqual("seems to have" in out, vendor == "amd")

    def test_only_ports_that_conflict(self):
        old, new = bound([]), pod("q")
        for made, ports in ((old, (70, 71)), (new, (7, 70, 71))):
            made["spec"]["containers"][0]["ports"] = [{"containerPort": n, "hostPort": n} for n in ports]
        self.says([node(), old, new], "instead of 70, 71 edit", "without the host port 70, 71 edit")

    def test_without_permissions(self):
        with cluster([node(), bound(waits("ErrImagePull"))], "/narrow") as live:
            for words in (["explain", "-A"], ["doctor", "-A"], ["status", "-A"], ["snapshot"]):
                done = muster(*words, live, code=3 if "-A" in words else 0)
                self.assertIn("ErrImagePull", done.stdout)
                self.assertEqual(re.findall(r"(\w+) cannot be listed", done.stderr), ["events"])

    def test_web_view(self):
        items = [node(), bound(waits("ContainerCreating"), owner=("Job", "fit")),
                 event("Pod/p", "NoFabric", "<b>down") | {"lastTimestamp": present()}]
        with cluster(items) as live, running(MUSTER, "ui", live) as output:
            url = next(found for line in output if (found := re.search(r"(http://[\d.:]+/[^?\s]*)(\S*)", line)))
            with urllib.request.urlopen(f"{url[1]}state{url[2]}") as reply:
                self.assertRegex(reply.read().decode(), r'"layer":"start","text":"[^"]*NoFabric')

    def test_messages_stay_text(self):
        odd = "a\x1b[2J\x9b\n  remedy %s" + "é" * 5000
        items = [node(), bound(waits("Odd\x1b[1m", odd), owner=("Job", "fit")), event("Job/fit", "Odd", "b" + odd)]
        for words in (("explain",), ("doctor",), ("status",), ("status", "-o", "wide")):
            out = self.says(items, "Odd", words=words)
            self.assertNotRegex(out, "[\x1b\x9b]|\n  remedy %s")
            self.assertLess(out.count("é"), 1100)

    def test_malformed_states(self):
        for state in (None, 7, [], {"waiting": "x"}, {"waiting": {"reason": 1}}, {"terminated": {"exitCode": {}}}):
            self.says([node(now=30), bound([{"state": None, "lastState": state}])], "muster does not know why")
            if state is not None:
                refused = muster("explain", items=[node(now=30), bound([{"state": state}])], code=2)
                self.assertRegex(refused.stderr, r"containerStatuses\[0\]\.state.*: expected")


if __name__ == "__main__":
    unittest.main()
