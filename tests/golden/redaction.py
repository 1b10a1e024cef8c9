"""What a redacted snapshot keeps of each message. A program's output or command has the word KEY here."""
import json
import re
import unittest
from pathlib import Path

from dumps import bound, cluster, event, muster, node, pod, stored, waits

LABELS = Path(__file__).parents[2] / "docs/labels.md"
KUEUE = "kueue.x-k8s.io/v1beta2"
FORBIDDEN = 'Error creating: pods "fit-" is forbidden: '
SET_UP = 'MountVolume.SetUp failed for volume "data" : '


def reports(version, kind, condition, reason, message):
    return stored(version, kind, "x", status={"conditions": [
        {"type": condition, "status": "True", "reason": reason, "message": message}]})


def refusal(message):
    return event("Job/fit", "FailedCreate", message, source="job-controller")


def messages_in(value):
    if isinstance(value, dict):
        return [m for key, member in value.items() for m in ([member] if key == "message" else messages_in(member))]
    return [m for member in value for m in messages_in(member)] if isinstance(value, list) else []


class Redaction(unittest.TestCase):
    maxDiff = None

    def kept(self, items, *flags):
        """Returns the message that is left in each object, or None."""
        for i, item in enumerate(items):
            item["metadata"]["name"] = f"item-{i}"
        with cluster(items) as live:
            text = muster("snapshot", "--redact", "-o", "json", live, *flags, code=0).stdout
        self.assertNotIn("KEY", text)
        found = {item["metadata"]["name"]: messages_in(item) for item in json.loads(text)["items"]}
        return [(found[item["metadata"]["name"]] or [None])[0] for item in items]

    def test_other_writers_and_reasons_lose_their_message(self):
        items = [
            reports(KUEUE, "Workload", "Finished", "Failed", "last logs:\npython tune.py --token=KEY"),
            reports("batch/v1", "Job", "Failed", "Unheard", "KEY"),
            reports("apps/v1", "Deployment", "Unheard", "Unheard", "KEY"),
            stored(KUEUE, "Workload", "x", status={"admissionChecks": [{"name": "c", "message": "KEY"}]}),
            event("PyTorchJob/fit", "Error", "terminated message: KEY", source="pytorchjob-controller"),
            event("PyTorchJob/fit", "FailedMount", "KEY", source="pytorchjob-controller"),
            event("Job/fit", "BackoffLimitExceeded", "KEY", source="an-operator"),
            event("Job/fit", "exit 1: KEY", "KEY"),
            event("Pod/p", "Failed", "KEY"),
            event("Pod/p", "Unhealthy", "KEY"),
            event("Pod/p", "FailedScheduling", {"log": "KEY"}),
            event("Node/n1", "KernelOops", "KEY", source="kernel-monitor"),
            bound(waits("Unheard", "KEY")),
            bound([{"name": "c", "state": {"terminated": {"reason": "StartError", "message": "KEY"}}}]),
            pod(status={"reason": "Unheard", "message": "KEY"}),
            pod(status={"message": "KEY"}),
            *(pod(status={"conditions": [{"type": name, "reason": "Unheard", "message": "KEY"}]})
              for name in ("Ready", "DisruptionTarget", "acme.io/BackupScheduled")),
            node() | {"status": {"conditions": [{"type": "GpuFault", "status": "True", "message": "KEY"}]}}]
        self.assertEqual(self.kept(items), [None] * len(items))

    def test_known_messages_stay_whole(self):
        items = [
            reports(KUEUE, "Workload", "QuotaReserved", "Pending", "couldn't assign flavors to pod set a: no quota"),
            reports(KUEUE, "ClusterQueue", "Active", "FlavorNotFound", "Can't admit new workloads: no flavor a"),
            reports("batch/v1", "Job", "Failed", "PodFailurePolicy", "Container c failed with exit code 3"),
            refusal(FORBIDDEN + "exceeded quota: gpus, requested: a=8, used: a=0, limited: a=4"),
            refusal(FORBIDDEN + 'error looking up service account lab/a: serviceaccount "a" not found'),
            refusal('Error creating: Pod "a" is invalid: spec.containers[0].resources.requests: Invalid value: "2"'),
            event("Pod/p", "FailedMount", SET_UP + 'secret "data" not found'),
            event("Pod/p", "FailedScheduling", "0/2 nodes are available: 2 are full", source="any-scheduler"),
            event("NodeClaim/c", "Unheard", "launching: no capacity", source="") | {"reportingComponent": "karpenter"},
            bound(waits("CrashLoopBackOff", "back-off 5m0s restarting failed container=c")),
            pod(status={"reason": "OutOfnvidia.com/gpu", "message": "Pod was rejected: requested: 8"})]
        whole = [messages_in(item)[0] for item in items]
        self.assertEqual(self.kept(items), whole)
        self.assertEqual(self.kept(items, "--no-messages"), [None] * len(items))

    def test_a_message_ends_where_it_may_quote(self):
        device = "device binding failed: claim=c, reason=Broken"
        items, wanted = zip(
            (bound(waits("RunContainerError", 'exec: "fit --token=KEY": executable file not found in $PATH')),
             "[...] executable file not found"),
            (bound(waits("CreateContainerError", "KEY")), "[...]"),
            (bound(waits("ImagePullBackOff", 'Back-off pulling image "r.example/KEY/a:7"')), "[...]"),
            (bound(waits("ErrImagePull", 'Head "https://r.example/v2/KEY/a/manifests/7": 401 Unauthorized')),
             "[...] Unauthorized"),
            (bound(waits("ErrImagePull", "dial tcp: lookup KEY.example: no such host")), "[...] no such host"),
            (refusal('Error creating: admission webhook "a" denied the request: maximum KEY'),
             'Error creating: admission webhook "a" denied the request: [...]'),
            (refusal('Error creating: Pod "a" is invalid: spec.containers[0].env[0].name: Invalid value: "KEY"'),
             'Error creating: Pod "a" is invalid: spec.containers[0].env[0].name: [...]'),
            (refusal('Error creating pods: [KEY: pods "a" is forbidden: exceeded quota: gpus]'),
             "Error creating pods: [...] is forbidden: exceeded quota: "),
            (event("Pod/p", "FailedMount", SET_UP + "rpc error: code = Internal desc = s3fs -o KEY: permission denied"),
             SET_UP + "rpc error: code = Internal: [...] permission denied"),
            (event("Pod/p", "FailedMount", "mount failed\nKEY"), "mount failed: [...]"),
            (event("Pod/p", "FailedScheduling", device + ', message="KEY"'), device),
            (pod(status={"conditions": [{"type": "PodScheduled", "message": device + ', message="KEY"'}]}), device),
            strict=True)
        self.assertEqual(self.kept(list(items)), list(wanted))

    def test_a_url_loses_its_query_and_user_info(self):
        call = 'calling an extender: Get "https://{}layers.example/79?{}": i/o timeout'
        given = call.format("ann:KEY@", "X-Amz-Security-Token=KEY&X-Amz-Signature=KEY")
        wanted = call.format("[...]@", "[...]")
        items = [event("Pod/p", "FailedScheduling", given), event("Pod/p", "Nominated", given, source="karpenter"),
                 pod(status={"conditions": [{"type": "PodScheduled", "message": given}]})]
        self.assertEqual(self.kept(items), [wanted] * len(items))
        self.assertEqual(self.kept(items[-1:], "--no-messages"), [wanted])
        mount = event("Pod/p", "FailedMount", "cannot reach https://a.example/b?sig=KEY: KEY")
        self.assertEqual(self.kept([mount]), ["cannot reach https://a.example/b?[...]: [...]"])

    def test_the_warnings_of_muster_stay(self):
        """A new Event needs a place in redact_messages.c, unless its message may quote others."""
        reasons = re.findall(r"^\| `(\w+)` \| Warning", LABELS.read_text(), re.M)
        self.assertIn("GangBroken", reasons)
        kept = self.kept([event("Pod/p", reason, "why: because", source="muster") for reason in reasons])
        self.assertEqual([reason for reason, message in zip(reasons, kept, strict=True) if message != "why: because"],
                         ["EvictionRefused", "ProvisioningUnavailable"])


if __name__ == "__main__":
    unittest.main()
