"""A job that names a Queue of KAI or Volcano is simulated in it, as after their controllers have made its PodGroup."""
import json
import unittest

from dumps import muster

GPU = "nvidia.com/gpu"
LABEL, ANNOTATION = "kai.scheduler/queue", "scheduling.volcano.sh/queue-name"
SCHEDULERS = {"KAI": "kai-scheduler", "Volcano": "volcano"}
KINDS = ("Pod", "Job", "CronJob", "Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "JobSet", "LeaderWorkerSet",
         "PyTorchJob", "MPIJob", "RayCluster")


def make(version, kind, name, metadata=None, **fields):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, **(metadata or {})}, **fields}


def site(system):
    """Two nodes of eight GPUs. The Queue small has room for one pod of four."""
    def queue(name, gpus):
        if system == "Volcano":
            return make("scheduling.volcano.sh/v1beta1", "Queue", name, spec={"weight": 1, "capability": {GPU: gpus}})
        free = {"quota": -1, "limit": -1}
        return make("scheduling.run.ai/v2", "Queue", name,
                    spec={"resources": {"cpu": free, "memory": free, "gpu": {"quota": gpus, "limit": gpus}}})

    room = {"allocatable": {"cpu": 96, "memory": "1Ti", "pods": 99, GPU: 8}}
    return [*(make("v1", "Node", f"n{i}", status=room) for i in range(2)), queue("small", 4), queue("large", 12),
            *([queue("default", 16)] if system == "Volcano" else [])]


def marker(system, queue="small"):
    return {"labels": {LABEL: queue}} if system == "KAI" else {"annotations": {ANNOTATION: queue}}


def two_pods(system, kind, on_pods=None, on_workload=None, **more):
    """Returns the manifests of a workload with two pods of four GPUs."""
    on_pods = on_pods or {}
    spec = {"schedulerName": SCHEDULERS[system],
            "containers": [{"name": "pytorch", "image": "i", "resources": {"limits": {GPU: 4}}}]}
    if kind == "Pod":
        return [make("v1", "Pod", f"w-{i}", on_pods or on_workload, spec=spec) for i in range(2)]
    service = {"metadata": on_pods | {"labels": {"app": "w", **on_pods.get("labels", {})}}, "spec": spec}
    task = service | {"spec": spec | {"restartPolicy": "Never"}}
    selected = {"selector": {"matchLabels": {"app": "w"}}, "template": service}
    batch = {"parallelism": 2, "completions": 2, "template": task}
    role = {"replicas": 1, "template": task}
    version, body = {
        "Job": ("batch/v1", batch),
        "CronJob": ("batch/v1", {"schedule": "@daily", "jobTemplate": {"metadata": on_workload or {}, "spec": batch}}),
        "Deployment": ("apps/v1", selected | {"replicas": 2}),
        "ReplicaSet": ("apps/v1", selected | {"replicas": 2}),
        "StatefulSet": ("apps/v1", selected | {"replicas": 2}),
        "DaemonSet": ("apps/v1", selected),
        "JobSet": ("jobset.x-k8s.io/v1alpha2", {"replicatedJobs": [
            {"name": "a", "replicas": 2, "template": {"spec": {"template": task}}}]}),
        "LeaderWorkerSet": ("leaderworkerset.x-k8s.io/v1", {
            "leaderWorkerTemplate": {"size": 2, "workerTemplate": service}}),
        "PyTorchJob": ("kubeflow.org/v1", {"pytorchReplicaSpecs": {"Master": role, "Worker": role}}),
        "MPIJob": ("kubeflow.org/v2beta1", {"mpiReplicaSpecs": {"Launcher": role, "Worker": role}}),
        "RayCluster": ("ray.io/v1", {"headGroupSpec": {"template": service}, "workerGroupSpecs": [
            {"groupName": "g", "replicas": 1, "minReplicas": 1, "maxReplicas": 1, "template": service}]}),
    }[kind]
    return [make(version, kind, "w", None if kind == "CronJob" else on_workload, spec=body | more)]


def simulate(system, items, *flags, code=3):
    return muster("simulate", "--queues", system, *flags, items=site(system) + items, code=code)


class Queues(unittest.TestCase):
    def check(self, system, items, queue="small", pods=1):
        done = simulate(system, items, code=0 if pods == 2 else 3)
        self.assertIn(f"pods: {pods} bound, {2 - pods} pending", done.stdout)
        self.assertRegex(done.stdout, rf"\n{queue} +(\S+ .*\n +)*{GPU} +{4 * pods} ")
        return done

    def test_one_pod_starts_within_the_limit_that_the_pods_name(self):
        for system in SCHEDULERS:
            for kind in KINDS:
                with self.subTest(system=system, kind=kind):
                    is_gang = (system, kind) == ("KAI", "PyTorchJob")
                    said = self.check(system, two_pods(system, kind, marker(system)), pods=0 if is_gang else 1).stderr
                    if system == "KAI" and kind in ("JobSet", "LeaderWorkerSet", "MPIJob"):
                        self.assertRegex(said, r"^.* is not simulated, so the job can start in part here\n$")
                    else:
                        self.assertEqual(said, "")

    def test_the_label_of_the_workload_comes_first_for_kai(self):
        for kind in KINDS[1:-1]:
            with self.subTest(kind=kind):
                self.check("KAI", two_pods("KAI", kind, on_workload=marker("KAI")), pods=int(kind != "PyTorchJob"))
                self.check("KAI", two_pods("KAI", kind, marker("KAI"), marker("KAI", "large")), "large", 2)

    def test_a_place_that_their_controllers_do_not_read_gets_a_warning(self):
        for kind in "Job", "CronJob", "Deployment", "JobSet":
            done = self.check("Volcano", two_pods("Volcano", kind, on_workload=marker("Volcano")), "default", 2)
            self.assertIn("the Queue small is ignored", done.stderr)
        (cron,) = two_pods("KAI", "CronJob")
        cron["metadata"] |= marker("KAI")
        self.assertIn("spec.jobTemplate.metadata.labels", self.check("KAI", [cron], "default", 2).stderr)

    def test_a_minimum_still_makes_a_gang(self):
        keys = {"KAI": "kai.scheduler/batch-min-member", "Volcano": "scheduling.volcano.sh/group-min-member"}
        for system, key in keys.items():
            self.check(system, two_pods(system, "Job", marker(system), {"annotations": {key: "2"}}), pods=0)

    def test_kai_reads_the_minimum_of_a_service(self):
        minimum = {"annotations": {"kai.scheduler/batch-min-member": "2"}}
        for kind, spec in ("Deployment", {}), ("StatefulSet", {"podManagementPolicy": "Parallel"}):
            self.check("KAI", two_pods("KAI", kind, marker("KAI"), minimum, **spec), pods=0)

    def test_kubeflow_puts_its_queue_into_a_gang(self):
        policy = {"schedulingPolicy": {"queue": "large"}}
        self.check("Volcano", two_pods("Volcano", "PyTorchJob", runPolicy=policy), "large", 2)
        self.check("Volcano", two_pods("Volcano", "MPIJob", on_workload=marker("Volcano")), pods=0)
        self.check("Volcano", two_pods("Volcano", "MPIJob", None, marker("Volcano"), runPolicy=policy), "large", 2)

    def test_kubeflow_takes_volcano_for_granted_only_beside_its_queues(self):
        items = two_pods("Volcano", "PyTorchJob", runPolicy={"schedulingPolicy": {"queue": "small"}})
        unnamed = json.loads(json.dumps(items).replace('"schedulerName": "volcano", ', ""))
        self.check("Volcano", unnamed, pods=0)
        self.assertNotIn("scheduling.volcano.sh", muster("simulate", "-o", "json", items=site("Volcano")[:2] + unnamed,
                                                         code=0).stdout)

    def test_kai_protects_by_priority_unless_a_label_says_otherwise(self):
        classes = [make("scheduling.k8s.io/v1", "PriorityClass", f"p{n}", value=n) for n in (10, 500, 1000)]
        later = {"annotations": {"simulate.muster/arrive-at": "1m"}}
        urgent = make("v1", "Pod", "urgent", marker("KAI", "large") | later,
                      spec={"schedulerName": "kai-scheduler", "priorityClassName": "p1000",
                            "containers": [{"name": "c", "image": "i", "resources": {"limits": {GPU: 8}}}]})
        for kind in "Job", "Deployment":
            for priority, label, goes in (10, None, True), (500, None, False), (500, "preemptible", True), (
                    10, "non-preemptible", False):
                with self.subTest(kind=kind, priority=priority, label=label):
                    labels = {LABEL: "large"} | ({"kai.scheduler/preemptibility": label} if label else {})
                    (low,) = two_pods("KAI", kind, {"labels": labels})
                    low["spec"]["template"]["spec"]["priorityClassName"] = f"p{priority}"
                    done = muster("simulate", "--until", "10m", "-o", "effects",
                                  items=[site("KAI")[0], *classes, low, urgent])
                    self.assertEqual('"op":"delete"' in done.stdout, goes)

    def test_each_job_of_a_job_set_has_its_own_queue_in_volcano(self):
        (job_set,), (other,) = (two_pods("Volcano", "JobSet", marker("Volcano", q)) for q in ("small", "large"))
        job_set["spec"]["replicatedJobs"].append(other["spec"]["replicatedJobs"][0] | {"name": "b"})
        text = simulate("Volcano", [job_set]).stdout
        self.assertRegex(text, rf"\nlarge +{GPU} +8 (.*\n)+small +{GPU} +4 ")

    def test_a_group_that_the_pods_name_decides(self):
        group = make("scheduling.volcano.sh/v1beta1", "PodGroup", "g", spec={"minMember": 1, "queue": "large"})
        notes = {"annotations": {ANNOTATION: "small", "scheduling.k8s.io/group-name": "g"}}
        for kind in "Pod", "Job":
            self.check("Volcano", [group, *two_pods("Volcano", kind, notes)], "large", 2)

    def test_another_scheduler_gets_no_group(self):
        for kind in "Pod", "Job":
            text = json.dumps(two_pods("KAI", kind, marker("KAI"))).replace("kai-scheduler", "muster")
            self.check("KAI", json.loads(text), "default", 2)

    def test_a_pod_and_its_group_come_and_go_together(self):
        for system in SCHEDULERS:
            first, second = two_pods(system, "Pod", marker(system))
            for pod, key, time in (first, "delete-at", "2m"), (second, "arrive-at", "1m"):
                pod["metadata"]["annotations"] = pod["metadata"].get("annotations", {}) | {
                    f"simulate.muster/{key}": time}
            self.assertIn("pods: 1 bound, 1 pending", simulate(system, [first, second], "--until", "90s").stdout)
            self.assertIn("pods: 1 bound, 0 pending", simulate(system, [first, second], code=0).stdout)

    def test_the_output_can_be_simulated_again(self):
        for system in SCHEDULERS:
            for kind in "Pod", "Job":
                text = simulate(system, two_pods(system, kind, marker(system)), "-o", "json").stdout
                again = muster("simulate", "--queues", system, text=text)
                self.assertIn("pods: 1 bound, 1 pending", again.stdout)

    def test_explain_names_the_queue_and_doctor_still_misses_the_gang(self):
        for system in SCHEDULERS:
            items = site(system) + two_pods(system, "Job", marker(system))
            self.assertIn('queue "small"', muster("explain", "job/w", "--queues", system, items=items).stdout)
            found = muster("doctor", "--queues", system, items=items, code=0).stdout
            self.assertIn(f"is not a gang for {SCHEDULERS[system]}", " ".join(found.split()))


if __name__ == "__main__":
    unittest.main()
