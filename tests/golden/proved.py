"""explain claims only what its input proves, and says it once."""

import json
import re
from pathlib import Path

from builders import GPU, make, muster
from timeline import Case, job, main, node, nodes, pod

KUEUE, VOLCANO, DRA = "kueue.x-k8s.io/v1beta2", "scheduling.volcano.sh/v1beta1", "resource.k8s.io/v1"
POOL = "kai.scheduler/node-pool"
APIS = {"Job": "batch/v1", "CronJob": "batch/v1", "Pod": "v1", "PyTorchJob": "kubeflow.org/v1"}


def meta(o, owner=None, **more):
    if owner:
        kind, name = owner.split("/")
        api = APIS.get(kind, "apps/v1")
        more["ownerReferences"] = [{"apiVersion": api, "kind": kind, "name": name, "uid": name, "controller": True}]
    o["metadata"] |= more
    return o


def runs(name, on, owner=None, **how):
    status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
    return meta(pod(name, nodeName=on, **how), owner) | {"status": status}


def waits(name, owner=None, report="no room", **how):
    refusal = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": report}
    return meta(pod(name, **how), owner) | {"status": {"phase": "Pending", "conditions": [refusal]}}


def ask(*objects, command="explain"):
    """The objects are stored ones, as in a dump."""
    for o in objects:
        meta(o, uid=o["metadata"]["name"], resourceVersion="1")
        if "ownerReferences" in o["metadata"]:
            meta(o, namespace="default")
        for c in o.get("spec", {}).get("containers", []):
            c["resources"]["requests"] = c["resources"]["limits"]
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
    return muster(*command.split(), "-f", "in.yaml")


def says(text, *parts, never=()):
    assert all(part in text for part in parts) and not any(part in text for part in never), text


def tainted(o, key, value=""):
    return o | {"spec": {"taints": [{"key": key, "value": value, "effect": "NoSchedule"}]}}


def coscheduled(name, *pods):
    group = make("PodGroup", name, "scheduling.x-k8s.io/v1alpha1", spec={"minMember": 2})
    return [group, *(meta(p, labels={"scheduling.x-k8s.io/pod-group": name}) for p in pods)]


def in_volcano(o, group):
    o["spec"]["schedulerName"] = "volcano"
    return meta(o, annotations={"scheduling.k8s.io/group-name": group})


def volcano_group(name, owner, phase, minimum=1):
    spec = {"minMember": minimum, "queue": "q", "minResources": {GPU: 8}}
    return meta(make("PodGroup", name, VOLCANO, spec=spec, status={"phase": phase}), owner)


class Waits(Case):
    def test_not_for_itself(self):
        for size in ({}, {"gpus": 0, "cpu": 40}):
            text = ask(node("n0"), runs("j-0", "n0", "Job/j", **size), waits("j-1", "Job/j", **size))
            says(text, "its own pod j-0 only if", "add 1 node", never=["wait for"])

    def test_not_in_a_circle(self):
        drivers = [runs("x", "n0"), runs("y", "n1")]
        text = ask(*nodes(2), *drivers, waits("x-1", "Pod/x"), waits("y-1", "Pod/y"))
        first, second, _ = text.split("\n\n")
        says(first, "stop pod/y", never=["wait for", "stop pod/x"])
        says(second, "stop pod/x", never=["wait for", "stop pod/y"])

    def test_only_for_a_job_that_can_finish_starting(self):
        for gpus in (8, 9):
            others = [runs("a-0", "n0", "Job/a"), waits("a-1", "Job/a", gpus=gpus), runs("b", "n1")]
            text = ask(*nodes(2), *others, waits("p", on="n0"), command="explain pod/p")
            assert ("wait for job/a" in text) == (gpus == 8), text
            assert ("job/a holds what it needs" in text) == (gpus == 9), text

    def test_for_an_earlier_run_of_a_cronjob(self):
        jobs = [meta(job(name), "CronJob/c") | {"status": {"active": 1}} for name in ("c-1", "c-2")]
        pods = [runs("c-1-a", "n0", "Job/c-1"), waits("c-2-a", "Job/c-2"), waits("x")]
        for name in ("c-2-a", "x"):
            text = ask(node("n0"), *jobs, *pods, command=f"explain pod/{name}")
            says(text, "wait for 1 pod of cronjob/c", never=["its own", "waits too"])

    def test_for_pods_that_run_in_turns(self):
        sweep = meta(job("s", 2), annotations={"scheduling.muster/gang": "false"}) | {"status": {"active": 2}}
        pods = [runs("s-0", "n0", "Job/s"), waits("s-1", "Job/s"), waits("x")]
        own, other, _ = ask(node("n0"), sweep, *pods).split("\n\n")
        says(own, "the pods of job/s run in turns", never=["wait for", "only if"])
        says(other, "wait for job/s", never=["waits too"])

    def test_own_pods_fill_the_queue(self):
        queue = make("Queue", "q", VOLCANO, spec={"capability": {GPU: 12}})
        pods = [in_volcano(o, "g") for o in (runs("j-0", "n0", "Job/j"), waits("j-1", "Job/j"))]
        for minimum, advice in ((1, "only if they need not run together"), (2, f"shrink the job by 4 {GPU}")):
            text = ask(*nodes(2), queue, volcano_group("g", "Job/j", "Running", minimum), *pods)
            says(text, advice, never=["wait for", "at most", "too small"])

    def test_leftover_of_the_same_owner(self):
        groups = [volcano_group("old", "StatefulSet/s", "Inqueue"), volcano_group("new", "StatefulSet/s", "Pending")]
        text = ask(node("n0"), make("Queue", "q", VOLCANO), *groups, in_volcano(waits("s-0", "StatefulSet/s"), "new"))
        says(text, "held by podgroup/old", "delete", never=["too small", "at most", "add nodes"])

    def test_deadlock_without_templates(self):
        key = f"requests.{GPU}"

        def gang(name, requested):
            roles = {"Worker": {"replicas": 2, "template": {"spec": {}}}}
            api = APIS["PyTorchJob"]
            yield make("PyTorchJob", name, api, spec={"pytorchReplicaSpecs": roles}, status={})
            labels = {"job-name": name, "replica-type": "worker", "replica-index": "0"}
            labels = {f"training.kubeflow.org/{k}": v for k, v in labels.items()}
            yield meta(waits(f"{name}-worker-0", f"PyTorchJob/{name}"), labels=labels)
            about = {"apiVersion": api, "kind": "PyTorchJob", "name": name, "namespace": "default"}
            message = f'pods "w" is forbidden: exceeded quota: q, requested: cpu=1,{key}={requested}, used: {key}=16'
            said = {"reason": "FailedCreatePod", "type": "Warning", "lastTimestamp": "2027-01-01T00:00:00Z"}
            yield make("Event", f"default/{name}.1", involvedObject=about, message=message, **said)

        for hard, requested, entries in ((20, 8, 2), (24, 8, 0), (20, 16, 0), (20, "many", 0)):
            status = {"hard": {key: hard}, "used": {key: 16}}
            quota = make("ResourceQuota", "q", spec={"hard": {key: hard}}, status=status)
            text = ask(*nodes(4), quota, *gang("a", requested), *gang("b", requested))
            assert text.count("this is a deadlock") == entries, text
            assert not entries or text.count("  remedy") == entries, text


class Causes(Case):
    def test_source_of_a_selector(self):
        typo = {"nodeSelector": {"disk": "nvme1"}}
        flavor = make("ResourceFlavor", "fast", KUEUE, spec={"nodeLabels": typo["nodeSelector"]})
        rest = [node("n0", labels={"disk": "nvme"}), waits("j-0", "Job/j", **typo)]

        def workload(**written):
            sets = [{"name": "main", "count": 1, "template": {"spec": pod("p", **written)["spec"]}}]
            status = {"admission": {"podSetAssignments": [{"name": "main", "flavors": {GPU: "fast"}}]}}
            return meta(make("Workload", "w", KUEUE, spec={"podSets": sets}, status=status), "Job/j")

        says(ask(*rest, flavor, workload()), "ResourceFlavor fast", never=["nodeSelector"])
        says(ask(*rest, workload()), "comes from Kueue or a webhook", never=["nodeSelector"])
        says(ask(*rest, job("j") | {"status": {"active": 1}}), "comes from a webhook", never=["nodeSelector"])
        says(ask(*rest, flavor, workload(**typo)), "job/j: spec.template.spec.nodeSelector", never=["comes from"])

    def test_ready_plugin_that_offers_nothing(self):
        bare = make("Node", "n0", status={"allocatable": {"cpu": 8, "pods": 9}})
        plugin = runs("np", "n0", "DaemonSet/nvidia-device-plugin", gpus=0)
        says(ask(bare, plugin, waits("p")).splitlines()[1], f"if n0 has {GPU}, read the log of default/np")
        says(ask(bare, plugin, waits("p"), node("n1"), runs("b", "n1")), "wait for pod/b", never=["log"])

    def test_closest_node_has_the_devices(self):
        spec = {"driver": "x.io", "nodeName": "n2", "pool": {"name": "p", "generation": 1, "resourceSliceCount": 1}}
        spec["devices"] = [{"name": "d", "attributes": {"size": {"int": 1}}}]
        rest = [*nodes(3), make("DeviceClass", "x.io", DRA, spec={}), make("ResourceSlice", "s", DRA, spec=spec)]
        rest.append(waits("p", resourceClaims=[{"name": "c", "resourceClaimName": "c"}]))
        for field, cause in (("sise", "no such key: sise"), ("size", "selector #0 rejects")):
            selectors = [{"cel": {"expression": f'device.attributes["x.io"].{field} == 2'}}]
            requests = [{"name": "r", "exactly": {"deviceClassName": "x.io", "selectors": selectors}}]
            text = ask(*rest, make("ResourceClaim", "c", DRA, spec={"devices": {"requests": requests}}))
            says(text.splitlines()[1], cause, never=["too few"])

    def test_control_plane(self):
        taint = {"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}
        text = ask(node("a", gpus=0), node("b") | {"spec": {"taints": [taint]}}, waits("p"))
        says(text, f"b, is rejected: it has the taint {taint['key']}", "add a worker")

    def test_control_plane_with_another_block(self):
        plane = tainted(node("n0"), "node-role.kubernetes.io/control-plane")
        for how, block in (({"cpu": 65}, "too little cpu"), ({"on": "n1"}, "the selector excludes it")):
            says(ask(plane, node("n1", gpus=0), waits("p", **how)), block, never=["tolerate that"])

    def test_pool_is_no_fault(self):
        for key, labels in (("sla", {"sla": "fault-tolerant"}), (GPU, {})):
            pool = tainted(node("n0", labels=labels), key, "fault-tolerant")
            says(ask(pool, waits("p")), f"tolerate {key}", never=["unhealthy", "repair"])
        other = node("n1", gpus=0, labels={"state": "good"})
        says(ask(tainted(node("n0"), "state", "faulty"), other, waits("p")), "repair n0")

    def test_lost_device_is_a_fault(self):
        text = ask(tainted(node("n0"), f"{GPU}-lost", "true"), node("n1"), runs("r", "n1"), waits("p"))
        says(text, f"n0 is unhealthy ({GPU}-lost)", "repair n0", never=["tolerate "])

    def test_plugin_that_offers_another_resource(self):
        plugin, p = runs("np", "n0", "DaemonSet/nvidia-device-plugin", gpus=0), waits("p")
        p["spec"]["containers"][0]["resources"]["limits"]["nvidia.com/mlnxnics"] = 1
        says(ask(node("n0"), plugin, p), "no node has the resource nvidia.com/mlnxnics", never=["log"])

    def test_terminating_member(self):
        old = meta(runs("a-1", "n1", "Job/a"), deletionTimestamp="2026-01-01T00:00:00Z")
        gang = coscheduled("a", runs("a-0", "n0", "Job/a"), old)
        says(ask(*nodes(2), *gang, command="explain job/a"), "the end of its pod a-1")

    def test_input_contradicts_the_report(self):
        free = {name: {"quota": -1, "limit": -1} for name in ("cpu", "memory", "gpu")}
        group = make("PodGroup", "g", "scheduling.run.ai/v2alpha2", spec={"minMember": 1, "queue": "q"})
        queue = meta(make("Queue", "q", "scheduling.run.ai/v2", spec={"resources": free}), labels={POOL: "a"})
        p = waits("p", report="Queue 'q' does not exist", schedulerName="kai-scheduler")
        for pool, advice in (("b", f"has {POOL}=a, and the pod has {POOL}=b"), ("a", "does have that Queue")):
            text = ask(node("n0"), queue, group, meta(p, labels={POOL: pool}, annotations={"pod-group-name": "g"}))
            says(text, advice, never=["reported"])


class Short(Case):
    def sweep(self, command):
        jobs = [waits("a-0", "Job/a"), waits("b-0", "Job/b"), waits("c-0", "Job/c", cpu=2)]
        return ask(node("n0"), runs("r", "n0"), *jobs, command=command)

    def test_each_thing_once(self):
        a, b, c, hint = self.sweep("explain").split("\n\n")
        assert hint == "Add -o wide for the details.\n", hint
        says(a.splitlines()[2], "remedy   wait for pod/r")
        says(a, "reported by", never=["  state", "  message"])
        assert b.splitlines()[1:] == ["  remedy   as for job/a, above"], b
        says(c, "wait for pod/r")
        says(self.sweep("explain -o wide"), "  state", "  message", never=["as for"])
        assert self.sweep("explain -o json").count('"state":') == 3

    def test_other_commands_and_fields_are_not_folded(self):
        a, b = (coscheduled(g, *(waits(f"{g}-{i}") for i in range(3))) for g in "ab")
        says(ask(node("n0"), *a, *b), "x-k8s.io/a --type", "x-k8s.io/b --type", never=["as for"])
        owner = job("a") | {"status": {"active": 1}}
        text = ask(tainted(node("n0"), "team", "a"), owner, waits("a-0", "Job/a"), waits("b"))
        says(text, "job/a: spec.template.spec.tolerations", "pod/b: spec.tolerations", never=["as for"])

    def test_quantities(self):
        p = waits("p")
        for name, amount in (("memory", "64G"), ("memory", "1000Mi"), ("hugepages-2Mi", "2Gi"), ("x.io/mem", "16000")):
            p["spec"]["containers"][0]["resources"]["limits"] = {"cpu": 1, name: amount}
            says(ask(node("n0"), p, command="explain -o wide"), f"{name} {amount}\n")

    def test_status_names_pods_that_wait_alone(self):
        assert re.search(r"default +job/b +1 +no room", self.sweep("status"))
        rows = json.loads(self.sweep("status -o json"))["podsWithoutGroup"]["jobs"]
        assert rows[0] == {"namespace": "default", "job": "job/a", "pending": 1, "cause": "no room"}


if __name__ == "__main__":
    main()
