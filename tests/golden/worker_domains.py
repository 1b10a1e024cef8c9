"""Which members of a gang share a domain: the workers under a topology-key, and the hosts of a TPU slice."""

import json
import os
import random
from collections import defaultdict
from pathlib import Path

from builders import GPU, make, muster
from timeline import CLASSES, Case, main, times

KEY, POOL = "scheduling.muster/topology-key", "cloud.google.com/gke-nodepool"
REPLICA = "ray.io/worker-group-replica-name"
TPU, SHAPE = "google.com/tpu", {"cloud.google.com/gke-tpu-topology": "2x2x2"}


def node(name, device=None, **when):
    """Its node pool is its first letter. Only pods with accelerators tolerate a node that has some."""
    o = make(
        "Node", name, status={"allocatable": {"cpu": 8, "memory": "9Gi", "pods": 9} | ({device: 4} if device else {})}
    )
    o["metadata"] |= {"labels": {POOL: name[0]} | (SHAPE if device == TPU else {}), "annotations": times(**when)}
    return o | {"spec": {"taints": [{"key": "devices", "effect": "NoSchedule"}] if device else []}}


def nodes(device, names):
    return [node("cpu"), *(node(name, device) for name in names.split())]


def template(device=None, notes=None, **spec):
    limits = {"cpu": 1} | ({device: 4} if device else {})
    spec |= {"containers": [{"name": "c", "image": "i", "resources": {"limits": limits}}]}
    spec |= {"tolerations": [{"operator": "Exists"}]} if device else {}
    spec |= {"nodeSelector": SHAPE} if device == TPU else {}
    return {"metadata": {"annotations": notes or {}}, "spec": spec}


def job_spec(pods, device=None, **how):
    pod = template(device, restartPolicy="Never", **how)
    return {"parallelism": pods, "completions": pods, "completionMode": "Indexed", "template": pod}


def job(pods, device, name="j", at=0, **how):
    return make("Job", name, "batch/v1", at, spec=job_spec(pods, device, **how))


def job_set(device, jobs=1, launcher=None, **how):
    roles = [{"name": "worker", "replicas": jobs, "template": {"spec": job_spec(2, device, **how)}}]
    roles += [] if launcher is None else [{"name": "launcher", "template": {"spec": job_spec(1)}} | launcher]
    spec = {"replicatedJobs": roles, "failurePolicy": {"maxRestarts": 9}}
    return make("JobSet", "j", "jobset.x-k8s.io/v1alpha2", spec=spec)


def mpi(launcher=None, worker=None, **spec):
    roles = {
        "Launcher": {"template": launcher or template()},
        "Worker": {"replicas": 2, "template": worker or template(GPU)},
    }
    return make("MPIJob", "j", "kubeflow.org/v2beta1", spec={"mpiReplicaSpecs": roles, **spec})


def ray(worker, replicas=2, least=2, hosts=1, **spec):
    group = {"groupName": "g", "replicas": replicas, "minReplicas": least, "numOfHosts": hosts, "template": worker}
    spec |= {"headGroupSpec": {"template": template()}, "workerGroupSpecs": [group]}
    return make("RayCluster", "j", "ray.io/v1", spec=spec)


def lws(**spec):
    replica = {"size": 3, "leaderTemplate": template(), "workerTemplate": template(GPU)}
    return make("LeaderWorkerSet", "j", "leaderworkerset.x-k8s.io/v1", spec={"leaderWorkerTemplate": replica, **spec})


def keyed(o):
    o["metadata"]["annotations"] |= {KEY: POOL, "scheduling.muster/gang": "true"}
    return o


def simulate(objects, *flags):
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, CLASSES + objects)))
    return muster("simulate", "-f", "in.yaml", *flags)


def running(objects, *flags, by=None):
    """Returns the sorted node pools of the pods of `j` that run in the end, in one text for each value of a label."""
    simulate(objects, "--until", "1h", "--record", "run.jsonl", *flags)
    pods, pools = {}, defaultdict(list)
    for line in map(json.loads, Path("run.jsonl").read_text().splitlines()):
        if line.get("set", {}).get("kind") == "Pod":
            pods[line["set"]["metadata"]["name"]] = line["set"]
        pods.pop(line.get("remove", {}).get("name"), None)
    for name, pod in pods.items():
        if name.startswith("j-") and "nodeName" in pod["spec"] and "deletionTimestamp" not in pod["metadata"]:
            pools[pod["metadata"]["labels"].get(by)].append(pod["spec"]["nodeName"][0])
    return " ".join(sorted("".join(sorted(group)) for group in pools.values()))


def launched():
    return {
        "MPIJob": mpi(),
        "late MPI launcher": mpi(launcherCreationPolicy="WaitForWorkersReady"),
        "JobSet": job_set(GPU, launcher={}),
        "late JobSet launcher": job_set(GPU, launcher={"dependsOn": [{"name": "worker", "status": "Ready"}]}),
        "Ray": ray(template(GPU)),
        "autoscaling Ray": ray(template(GPU), enableInTreeAutoscaling=True),
        "Ray that scales from zero": ray(template(GPU), least=0, enableInTreeAutoscaling=True),
        "LeaderWorkerSet": lws(),
        "LeaderReady": lws(startupPolicy="LeaderReady"),
    }


class Launchers(Case):
    def test_it_runs_outside(self):
        for name, o in launched().items():
            with self.subTest(name):
                cluster = nodes(GPU, "a0 b0 b1")
                assert running([*cluster, keyed(o)]) == "bbc"
                del cluster[0]["metadata"]["labels"][POOL]
                assert running([*cluster, o]) == "bbc"

    def test_the_workers_still_need_one_domain(self):
        for name, o in launched().items():
            with self.subTest(name):
                assert running([*nodes(GPU, "a0 b0"), keyed(o)]) == ("ac" if "zero" in name else "")

    def test_ray_workers_without_accelerators_run_outside_too(self):
        for autoscales in (False, True):
            o = keyed(ray(template(GPU), enableInTreeAutoscaling=autoscales))
            o["spec"]["workerGroupSpecs"].append(
                {"groupName": "cpu", "replicas": 1, "minReplicas": 1, "template": template()}
            )
            assert running([*nodes(GPU, "a0 b0 b1"), o]) == "bbcc"
            assert running([*nodes(GPU, "a0 b0"), o]) == ""

    def test_it_stays_inside_if_it_can(self):
        tolerant = template(tolerations=[{"operator": "Exists"}])
        assert running([*nodes(GPU, "a0 b0 b1"), keyed(mpi(tolerant))]) == "bbb"

    def test_no_worker_starts_without_it(self):
        assert running([*nodes(GPU, "b0 b1")[1:], keyed(mpi())]) == ""

    def test_a_job_without_accelerators_is_confined_whole(self):
        assert running([node("a0"), node("b0"), keyed(mpi(worker=template()))]) in {"aaa", "bbb"}

    def test_it_preempts_and_is_preempted_whole(self):
        high = {"priorityClassName": "high"}
        urgent = keyed(mpi(template(**high), template(GPU, **high)))
        urgent["metadata"]["annotations"] |= times(at=60)
        assert running([*nodes(GPU, "a0 b0 b1"), job(3, GPU, "low"), urgent]) == "bbc"
        assert running([*nodes(GPU, "b0 b1"), keyed(mpi()), job(1, GPU, "urgent", 60, **high)]) == ""

    def test_it_keeps_its_nodes_through_a_restart(self):
        for make_job in (lambda: job_set(GPU, launcher={}), mpi, lws):
            for lost in (node("cpu", delete=1200), node("b0", GPU, delete=1200)):
                name = lost["metadata"]["name"]
                cluster = [o for o in nodes(GPU, "b0 b1") if o["metadata"]["name"] != name]
                cluster += [lost, node(name + "new", GPU if name == "b0" else None, at=1400)]
                assert running([*cluster, keyed(make_job()), job(1, GPU, "later", 60)]) == "bbc", (make_job, name)

    def test_a_snapshot_shows_it_whole(self):
        for name, o in launched().items():
            with self.subTest(name):
                Path("dump.yaml").write_text(simulate([*nodes(GPU, "a0 b0 b1"), keyed(o)], "-o", "yaml"))
                assert "attempts: 0" in muster("simulate", "-f", "dump.yaml")
                text = muster("status", "-f", "dump.yaml")
                assert "Broken" not in text and "Degraded" not in text, text

    def test_a_native_group_binds_all_members(self):
        spec = {"schedulingPolicy": {"gang": {"minCount": 2}}}
        group = make("PodGroup", "g", "scheduling.k8s.io/v1beta1", spec=spec)
        group["metadata"]["annotations"][KEY] = POOL
        pods = [
            make("Pod", f"j-{i}", spec=template(d, schedulingGroup={"podGroupName": "g"})["spec"])
            for i, d in enumerate((None, GPU))
        ]
        assert "pods: 0 bound, 2 pending" in simulate([*nodes(GPU, "b0"), group, *pods])

    def test_a_key_in_one_template_gets_a_warning(self):
        cluster = nodes(GPU, "b0 b1")
        simulate([*cluster, ray(template(GPU, {KEY: POOL}))])
        assert "is in only" in muster("doctor", "-f", "in.yaml")
        simulate([*cluster, job_set(GPU, notes={KEY: POOL})])
        assert "is in only" not in muster("doctor", "-f", "in.yaml")


class Slices(Case):
    def test_one_slice(self):
        for seed in "123":
            assert running([*nodes(TPU, "a0 b0 b1 d0"), job(2, TPU)], "--seed", seed) == "bb"
        assert running([*nodes(TPU, "a0 b0"), job(2, TPU)]) == ""
        assert f"remedy add a new {POOL}" in " ".join(muster("explain", "-f", "in.yaml").split())

    def test_each_replica_of_a_leader_worker_set_has_a_slice(self):
        for policy in ("LeaderCreated", "LeaderReady"):
            o = lws(replicas=2, startupPolicy=policy, leaderWorkerTemplate={"size": 2, "workerTemplate": template(TPU)})
            assert running([*nodes(TPU, "a0 b0 b1 d0 d1"), o], by="leaderworkerset.sigs.k8s.io/group-index") == "bb dd"

    def test_a_replacement_stays_in_its_slice(self):
        cluster = [node("a0", TPU, at=60), node("b0", TPU, delete=600), node("b1", TPU)]
        assert running([*cluster, job(2, TPU)]) == "b"
        assert running([*cluster, node("b2", TPU, at=900), job(2, TPU)]) == "bb"

    def test_each_job_or_replica_has_a_slice(self):
        late = {"dependsOn": [{"name": "worker", "status": "Ready"}]}
        for o, by in (
            (job_set(TPU, 2, launcher={}), "job-name"),
            (job_set(TPU, 2, launcher=late), "job-name"),
            (ray(template(TPU), hosts=2), REPLICA),
            (ray(template(TPU), hosts=2, enableInTreeAutoscaling=True), REPLICA),
        ):
            with self.subTest(json.dumps(o)):
                assert running([*nodes(TPU, "a0 b0 b1 d0 d1"), o], by=by) == "bb c dd"
                assert running([*nodes(TPU, "a0 b0 b1 d0"), o]) == ""

    def test_slices_that_wait_for_a_head(self):
        o = job_set(TPU, 2, launcher={})
        o["spec"] |= {
            "startupPolicy": {"startupPolicyOrder": "InOrder"},
            "replicatedJobs": o["spec"]["replicatedJobs"][::-1],
        }
        assert running([*nodes(TPU, "a0 b0 b1 d0 d1"), o], by="job-name") == "bb c dd"

    def test_jobs_that_finish_leave_no_gap(self):
        o = job_set(TPU, 2, launcher={}, notes=times(run=60))
        text = simulate([*nodes(TPU, "b0 b1 d0 d1"), o], "--until", "1h", "-o", "effects")
        assert text.count('"op":"bind"') == 5
        assert "Broken" not in text

    def test_what_is_not_confined(self):
        dynamic = {"cloud.google.com/gke-tpu-slice-topology": "2x2x2"}
        assert running([*nodes(TPU, "a0 b0"), job(2, TPU, notes=dynamic)]) == "ab"
        assert running([*nodes(TPU, "a0 a1 b0 b1"), job(4, TPU)]) == "aabb"
        unnamed = nodes(TPU, "a0 b0")
        for o in unnamed:
            del o["metadata"]["labels"][POOL]
        assert running([*unnamed, job(2, TPU)]) == "ab"

    def test_groups_with_affinity_pass_over_a_slice_that_lacks_a_host(self):
        def group(name):
            term = {"topologyKey": POOL, "labelSelector": {"matchLabels": {"part": name}}}
            pod = template(TPU, affinity={"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}})
            pod["metadata"]["labels"] = {"part": name}
            del pod["spec"]["nodeSelector"]
            return {"groupName": name, "replicas": 1, "numOfHosts": 64, "template": pod}

        o = ray(None)
        o["spec"]["workerGroupSpecs"] = [group("actor"), group("learner")]
        for hosts, result in ((128, "pods: 129 bound"), (127, "proven infeasible")):
            flags = [
                f"--nodes={n}:name={name},cpu=8,memory=9Gi,{TPU}=4,label:{POOL}={name}/64"
                for name, n in (("a", 63), ("b", hosts))
            ]
            assert result in simulate([o], "--explain", *flags)


class Random(Case):
    def test_jobs_compete_and_lose_nodes(self):
        """Each pool gets its nodes back and the rivals end, so the job must run in the end. SEEDS runs more."""
        for seed in range(int(os.environ.get("SEEDS", "12"))):
            r = random.Random(seed)
            device = r.choice((GPU, TPU))
            cluster = [node("cpu", delete=r.choice((0, 900))), node("cpu2", at=1000)]
            for name in ("a0", "a1", "b0", "b1", "d0", "d1"):
                lost = r.choice((0, 0, r.randrange(1, 1500)))
                cluster += [node(name, device, delete=lost)] + (
                    [node(name + "x", device, at=lost + r.randrange(400))] if lost else []
                )
            for i in range(3):
                rank = {"priorityClassName": "high"} if r.random() < 0.5 else {}
                cluster.append(job(r.choice((1, 2)), device, f"r{i}", r.randrange(1500), notes=times(run=200), **rank))
            if device == GPU:
                o, by = keyed(r.choice([o for name, o in launched().items() if "zero" not in name])), None
            else:
                o, by = r.choice(((job_set(TPU, 2, launcher={}), "job-name"), (ray(template(TPU), hosts=2), REPLICA)))
            pools = running([*cluster, o], by=by).replace("c", " ", 1).split()
            groups = ["".join(pools)] if device == GPU else pools
            assert len(groups) == (1 if device == GPU else 2), (seed, pools)
            assert all(group == group[0] * 2 for group in groups), (seed, pools)


class Choice(Case):
    def test_a_node_that_the_job_may_not_use_breaks_no_tie(self):
        gang = keyed(job(2, GPU))
        gang["spec"]["template"]["spec"] |= {"tolerations": [{"key": "devices", "operator": "Exists"}]}
        term = {"matchFields": [{"key": "metadata.name", "operator": "NotIn", "values": ["a3"]}]}
        required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}
        gang["spec"]["template"]["spec"]["affinity"] = {"nodeAffinity": required}
        tainted = node("a2", GPU) | {"spec": {"taints": [{"key": "other", "effect": "NoSchedule"}]}}
        cordoned = node("a2", GPU) | {"spec": {"unschedulable": True}}
        for extra in [], [tainted], [cordoned], [node("a3", GPU)]:
            assert running([*nodes(GPU, "a0 a1 b0 b1"), *extra, gang]) == "aa", extra


class Causes(Case):
    def test_a_pool_that_the_job_may_not_use_is_not_the_cause(self):
        for other in "a", "z":  # The pool of CPUs comes first or last.
            waiting = keyed(job(2, GPU, "late", 5))
            objects = [node(other), node("g0", GPU), node("g1", GPU), job(2, GPU, "first", 0), waiting]
            waiting["spec"]["template"]["spec"]["nodeSelector"] = {POOL: "g"}
            Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
            text = muster("simulate", "-f", "in.yaml", "--until", "1m", "--explain")
            assert "unknown" not in text and "selector" not in text.partition("remedy")[0], text
            assert f"not enough free {GPU}" in text and "nearest  g is" in text, text


if __name__ == "__main__":
    main()
