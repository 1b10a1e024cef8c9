"""Jobs that start in part because they are no gangs, and gangs that a ResourceQuota admits in part."""

import json
from pathlib import Path

from builders import GPU, make, muster
from timeline import Case, Run, job, job_set, main, node, pod, team

MARK = "scheduling.muster/gang"
WARNING = "is not a gang, so it starts in part"
DEADLOCK = "this is a deadlock"


def nodes(count):
    """They have memory for the containers that operators add."""
    out = [node(f"n{i}") for i in range(count)]
    for o in out:
        o["status"]["allocatable"]["memory"] = "1Ti"
    return out


def plain(name="j", size=3, **how):
    o = job(name, size, **how)
    del o["metadata"]["annotations"][MARK]
    return o


def evident(name="j", **how):
    o = plain(name, **how)
    o["spec"]["template"]["spec"]["containers"][0]["args"] = ["--nnodes=3"]
    return o


def template(**how):
    return {"spec": pod("p", **how)["spec"]}


def ray(gpus=8, cpu=1, **rest):
    workers = {"groupName": "w", "replicas": 3, "minReplicas": 1, "maxReplicas": 3}
    workers["template"] = template(gpus=gpus, cpu=cpu)
    return {"headGroupSpec": {"template": template(gpus=0)}, "workerGroupSpecs": [workers], **rest}


def torch(name, roles, **rest):
    specs = {role: {"replicas": n, "template": template()} for role, n in roles.items()}
    return make("PyTorchJob", name, "kubeflow.org/v1", spec={"pytorchReplicaSpecs": specs, **rest})


def quota(gpus):
    return make("ResourceQuota", "q", spec={"hard": {f"requests.{GPU}": gpus}})


def write(*objects):
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))


def ask(command, *flags):
    return " ".join(muster(command, "-f", "in.yaml", *flags).split())


class NoGang(Case):
    def test_the_line_makes_a_gang(self):
        inner = {"spec": plain()["spec"]}
        for o in (
            plain(),
            job_set(plain(size=9, gpus=2)),
            make("CronJob", "j", "batch/v1", spec={"schedule": "0 * * * *", "jobTemplate": inner}),
            make("RayCluster", "j", "ray.io/v1", spec=ray(gpus=2, cpu=60)),
            make("RayJob", "j", "ray.io/v1", spec={"rayClusterSpec": ray(gpus=2, cpu=60)}),
            torch("j", {"Worker": 3}, elasticPolicy={"minReplicas": 1, "maxReplicas": 3}),
        ):
            with self.subTest(o["kind"]):
                run = Run(nodes(2), o, until=900)
                assert run.text.count("PartialStart") == 1
                (line,) = (line for line in run.at(900).splitlines() if WARNING in line)
                assert f"note {line}" in ask("explain")
                path, key, value = (word.rstrip(":") for word in line.split()[-3:])
                at = o
                for step in path.split("."):
                    at = at.setdefault(step, {})
                at[key] = json.loads(value)
                run = Run(nodes(2), o, until=60)
                self.expect(run, j=[])
                assert WARNING not in run.text

    def test_evidence(self):
        for on in (True, False):
            assert Run(nodes(2), evident(), until=60, gangEvidence=on).text.count(WARNING) == (not on)

    def test_other_systems(self):
        keys = {"volcano": "scheduling.volcano.sh/group-min-member", "kai-scheduler": "kai.scheduler/batch-min-member"}
        for name, key in keys.items():
            for shape in (plain, evident, job):
                o = shape("j", size=3, schedulerName=name)
                write(*nodes(2), o)
                # For explain, no pod has started yet: they wait for KAI's podgrouper.
                for command in ("simulate", "explain") if name == "volcano" else ("simulate",):
                    assert f'each other, add to its metadata.annotations: {key}: "3"' in ask(command), (name, command)
                o["metadata"]["annotations"][key] = "3"
                write(*nodes(2), o)
                assert "pods: 0 bound, 3 pending" in ask("simulate")

    def test_waves_get_one_warning(self):
        run = Run(nodes(1), pod("first", run=60), plain(at=1, run=60))
        self.expect(run, j=[60, 120, 180])
        assert run.text.count(WARNING) == run.at(900).count(WARNING) == 1

    def test_only_profile_muster_warns(self):
        Run(nodes(2), plain(), until=60)
        for command in ("simulate", "explain"):
            assert WARNING in ask(command, "--feature-gates", "WorkloadWithJob=false"), command
            assert WARNING not in ask(command, "--profile", "upstream")

    def test_no_job_waits_for_itself(self):
        o = plain(gpus=2, cpu=60)
        for completions, words in (3, "only if they need not run together"), (9, "run in turns"):
            o["spec"]["completions"] = completions
            Run(nodes(2), job_set(o), until=60)
            assert "jobset/j to end" not in ask("explain")
            assert words in ask("explain")

    def test_silence(self):
        declined = plain()
        declined["metadata"]["annotations"][MARK] = "false"
        labelled = template(gpus=8) | {"metadata": {"labels": {"a": "b"}}}
        del labelled["spec"]["restartPolicy"]
        service = {"replicas": 3, "selector": {"matchLabels": {"a": "b"}}, "template": labelled}
        for name, objects in {
            "declined": declined,
            "fits": plain(size=2),
            "no pod fits": plain(gpus=9),
            "no GPUs": plain(gpus=0, cpu=64),
            "starts whole later": [job("first", 2, run=60), plain(size=2, at=1)],
            "preempts": [pod("first", grace=30), job_set(plain(size=2, rank="high"), at=1)],
            "Deployment": make("Deployment", "j", "apps/v1", spec=service),
            "RayService": make("RayService", "j", "ray.io/v1", spec={"rayClusterConfig": ray(gpus=2, cpu=60)}),
            "has its minimum": make("RayCluster", "j", "ray.io/v1", spec=ray(enableInTreeAutoscaling=True)),
        }.items():
            with self.subTest(name):
                assert WARNING not in Run(nodes(2), objects, until=120).text + ask("explain")


def dump(limit, *jobs, extra=()):
    """It writes a cluster in which each job has only its first two pods."""
    objects = [*nodes(8), quota(limit), *extra]
    for o in jobs:
        name = o["metadata"]["name"]
        o["status"] = {"startTime": "2026-06-01T00:00:00Z"}
        owner = {"apiVersion": o["apiVersion"], "kind": o["kind"], "name": name, "uid": name}
        pods = [pod(f"{name}-{role}-0") for role in ("master", "worker")]
        for p in pods:
            p["metadata"]["ownerReferences"] = [owner | {"controller": True}]
        objects += [o, *pods]
        if o["kind"] == "PyTorchJob":
            for p, role in zip(pods, ("master", "worker"), strict=True):
                labels = {"job-name": name, "replica-type": role, "replica-index": "0"}
                p["metadata"]["labels"] = {f"training.kubeflow.org/{key}": value for key, value in labels.items()}
            refusal = {"type": "Warning", "reason": "FailedCreatePod", "message": "x is forbidden: exceeded quota: q"}
            refusal["lastTimestamp"] = "2026-06-01T00:05:00Z"
            objects.append(make("Event", name, involvedObject=owner | {"namespace": "default"}, **refusal))
    for o in objects:
        o["metadata"] |= {"resourceVersion": "1", "uid": o["metadata"]["name"]}
    write(*objects)


class Quota(Case):
    def deadlocked(self, count):
        for command in ("explain", "doctor"):
            text = ask(command)
            assert "the quota allows" in text, text
            assert text.count(DEADLOCK) == text.count("a team queue's limit") == count, text

    def test_a_limit_prevents_the_deadlock(self):
        jobs = [job("a", 3, gpus=4, run=60), job("b", 2, at=1, run=60), job("c", 4, at=2, gpus=4, run=60)]
        run = Run(nodes(4), quota(16), jobs)
        self.expect(run, b=[], c=[])
        text = run.at(900, "--explain").partition("\n\n")[2]  # after the table of jobs
        assert text.count(DEADLOCK) == text.count("a team queue's limit") == 2, text
        run = Run(nodes(4), jobs, teams=[team("default", limit=16)])
        assert sorted(run.starts["b"] + run.starts["c"]) == [60, 120]

    def test_simulate_names_the_quota(self):
        text = Run(nodes(4), quota(24), job("a", 2), torch("b", {"Master": 1, "Worker": 2})).at(60, "--explain")
        assert "wait for job/a to end, or have the limit of the ResourceQuota q raised to 40" in text
        assert "lower the minimum" not in text
        assert DEADLOCK not in text

    def test_jobs(self):
        dump(32, job("a", 3), job("b", 4))
        self.deadlocked(2)

    def test_evidence(self):
        for on in (True, False):
            Run(nodes(1), pod("p"), gangEvidence=on)
            dump(32, evident("a"), evident("b"))
            for command in ("explain", "doctor"):
                assert ask(command, "--config", "config.yaml").count(DEADLOCK) == 2 * on

    def test_kubeflow(self):
        dump(32, *(torch(name, {"Master": 1, "Worker": 2}) for name in "ab"))
        self.deadlocked(2)

    def test_a_running_pod_may_free_enough(self):
        for size, count in ((3, 0), (4, 2)):
            dump(40, job("a", 4), job("b", size), extra=[pod("p", nodeName="n0")])
            self.deadlocked(count)

    def test_no_deadlock(self):
        timed = job("b", 3)
        timed["spec"]["activeDeadlineSeconds"] = 600
        enough = torch("b", {"Master": 1, "Worker": 3}, runPolicy={"schedulingPolicy": {"minAvailable": 2}})
        for other in (plain("b"), job("b", 2), job("b", 5), timed, enough):
            dump(32, job("a", 3), other)
            self.deadlocked(0)


if __name__ == "__main__":
    main()
