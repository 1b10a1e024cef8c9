"""Followers that do not exist yet count with what admission will give them."""

from builders import make
from timeline import GPU, Case, Run, main, members, node, nodes, pod


def priority(name, value, **more):
    return make("PriorityClass", name, "scheduling.k8s.io/v1", value=value, **more)


def template(**how):
    return {"spec": pod("p", **how)["spec"]}


def leader_worker_set(leader, followers, leader_gpus=0):
    roles = {"leaderTemplate": template(rank=leader, gpus=leader_gpus), "workerTemplate": template(rank=followers)}
    for role in roles.values():
        del role["spec"]["restartPolicy"]
    spec = {"startupPolicy": "LeaderReady", "leaderWorkerTemplate": {"size": 3} | roles}
    return make("LeaderWorkerSet", "new", "leaderworkerset.x-k8s.io/v1", 60, spec=spec)


def spark(leader, followers):
    executor = {"instances": 2, "gpu": {"name": GPU, "quantity": 8}}
    executor |= {"priorityClassName": followers} if followers else {}
    spec = {"mode": "cluster", "image": "i", "driver": {"priorityClassName": leader}, "executor": executor}
    o = make("SparkApplication", "new", "sparkoperator.k8s.io/v1beta2", 60, spec=spec)
    o["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
    return o


class Preemption(Case):
    def beside_old_gang(self, *more, **args):
        classes = [priority("low", 1), priority("middle", 5), priority("top", 20)]
        cluster = nodes(2)
        for n in cluster:
            n["status"]["allocatable"]["memory"] = "64Gi"
        return Run(classes, cluster, members("old", 2, rank="middle"), *more, until=600, **args)

    def test_the_weakest_member_decides(self):
        for kind in (leader_worker_set, spark):
            for ranks in (("top", "low"), ("top", "meek"), ("high", "meek"), ("top", None), ("low", "top")):
                with self.subTest(kind=kind.__name__, ranks=ranks):
                    self.expect(self.beside_old_gang(kind(*ranks)), new=[])

    def test_followers_that_outrank_the_victims_evict_them(self):
        for kind in (leader_worker_set, spark):
            for parts in ([kind("top", "high")], [priority("usual", 7, globalDefault=True), kind("top", None)]):
                self.expect(self.beside_old_gang(parts), {"old": [60]}, new=[61])

    def test_nothing_is_evicted_for_followers_of_a_missing_class(self):
        late = priority("late", 9)
        late["metadata"]["annotations"] = {"simulate.muster/arrive-at": "300s"}
        self.expect(self.beside_old_gang(late, spark("top", "late")), {"old": [300]})

    def test_a_leader_without_placeholders_has_no_more_rights(self):
        for followers in ("low", "meek"):
            self.expect(self.beside_old_gang(leader_worker_set("top", followers, 8), placeholders="Never"), new=[])


class Tolerations(Case):
    def launch(self, taint, launcher_limits):
        """Admission has let the only worker tolerate the taint of the only node."""
        tainted = node("n0") | {"spec": {"taints": [{"key": taint, "effect": "NoSchedule"}]}}
        launcher = template()
        launcher["spec"]["containers"][0]["resources"]["limits"] = launcher_limits
        roles = {"Launcher": {"template": launcher}, "Worker": {"replicas": 1, "template": template(gpus=4)}}
        spec = {"launcherCreationPolicy": "WaitForWorkersReady", "mpiReplicaSpecs": roles}
        job = make("MPIJob", "m", "kubeflow.org/v2beta1", spec=spec)
        job["metadata"]["uid"] = "m"
        worker = pod("m-worker-0", 4, tolerations=[{"key": taint, "operator": "Exists", "effect": "NoSchedule"}])
        owner = {"apiVersion": job["apiVersion"], "kind": "MPIJob", "name": "m", "uid": "m", "controller": True}
        worker["metadata"]["ownerReferences"] = [owner]
        return Run(tainted, job, worker, until=60)

    def test_that_for_a_resource_needs_a_request(self):
        self.expect(self.launch(GPU, {"cpu": 1}), m=[])
        self.expect(self.launch(GPU, {GPU: 1}), m=[0])

    def test_others_are_inherited(self):
        self.expect(self.launch("example.com/team", {"cpu": 1}), m=[0])


if __name__ == "__main__":
    main()
