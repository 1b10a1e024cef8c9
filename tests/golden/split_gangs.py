"""The tree that keeps rank 0, a master or a head in a gang's minimum looks like one PodGroup."""

import json
import re
from pathlib import Path

from builders import make, muster
from timeline import GANG, HOUR, Case, Run, job, job_set, main, members, node, pod
from timeline_dumps import ask, dump

TREE = re.compile(r"omposite(?!Groups)|cpg/|minGroupCount|child |failingChild|[:+](master|worker)\b")
COMMANDS = ("explain -A", "explain -A -o wide", "explain -A -o json", "explain -A --preemption", "status -A -o wide",
            "status -A -o json", "jobs -A -o json", "forecast -A -o json", "doctor -A -o wide", "top groups -A")


def nodes(count, first=0, **how):
    """The operators add containers that request memory."""
    made = [node(f"n{i}", **how) for i in range(first, first + count)]
    for o in made:
        o["status"]["allocatable"]["memory"] = "1Ti"
    return made


def indexed(least=2, **how):
    o = job("j", 4, **how)
    o["metadata"]["annotations"].pop("scheduling.muster/gang")
    o["spec"] |= {"completionMode": "Indexed", "backoffLimitPerIndex": 9}
    o["spec"]["template"]["metadata"]["labels"] = {GANG + "name": "j", GANG + "min-available": str(least)}
    o["spec"]["template"]["spec"]["subdomain"] = "j"
    return o


def role(count, **how):
    spec = pod("p", grace=30, **how)["spec"]
    spec["containers"][0]["name"] = "pytorch"
    return {"replicas": count, "template": {"spec": spec}}


def forms(at=0, **how):
    """Each has four pods that take a node, and needs two of them."""
    roles = {"Master": role(1, **how), "Worker": role(3, **how)}
    torch = {"elasticPolicy": {"minReplicas": 1, "maxReplicas": 3}, "pytorchReplicaSpecs": roles}
    workers = role(3, **how) | {"groupName": "w", "minReplicas": 1, "maxReplicas": 3}
    head = {"template": role(1, **how)["template"]}
    ray = make("RayCluster", "j", "ray.io/v1", at,
               spec={"enableInTreeAutoscaling": True, "headGroupSpec": head, "workerGroupSpecs": [workers]})
    ray["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
    return {"job": indexed(at=at, **how), "jobset": job_set(indexed(**how), at), "ray": ray,
            "pytorch": make("PyTorchJob", "j", "kubeflow.org/v1", at, spec=torch)}


class Hidden(Case):
    def check(self, run, now, *phrases):
        """The effect `attempt` is the engine's own record, and no user's object gets it."""
        writes = [line for line in run.text.splitlines() if json.loads(line).get("op") != "attempt"]
        objects = dump(run, now)
        texts = ["\n".join(writes), run.at(now), run.at(now, "-o", "wide", "--explain")]
        texts += [ask(objects, *command.split()) for command in COMMANDS]
        for text in texts:
            found = [line for line in text.splitlines() if TREE.search(line)]
            assert not found, found
        for phrase in phrases:
            assert any(phrase in text for text in texts), (phrase, texts)

    def test_a_job_that_does_not_fit(self):
        for name, o in forms().items():
            with self.subTest(name):
                self.check(Run(nodes(1), o, until=60), 60, "(2 pods at once): 1 of 2 required pods fit",
                           "1 of 2 required pods fit")

    def test_rank_zero_below_workers_that_have_a_topology(self):
        o = forms()["pytorch"]
        o["metadata"]["annotations"]["scheduling.muster/topology-key"] = "model"
        o["spec"]["elasticPolicy"]["minReplicas"] = 2
        o["spec"]["pytorchReplicaSpecs"]["Master"] = role(1, gpus=0)
        self.check(Run(nodes(1), o, until=60), 60, "(3 pods at once)", "3 required pods fit")

    def test_a_job_that_evicts_another_and_has_spare_pods_waiting(self):
        for name, o in forms(at=60, rank="high").items():
            with self.subTest(name):
                run = Run(nodes(2), job("old", 2), o, until=70)
                self.check(run, 70, "preempting to accommodate a higher priority podgroup")
        self.check(Run(nodes(3), indexed(), until=60), 60, "4 known, 3 scheduled, 1 queued")

    def test_explain_calls_a_labelled_job_by_its_own_name(self):
        text = ask(dump(Run(nodes(3), indexed(), until=60), 60), "explain", "job/j")
        assert text.startswith("job/j (2 pods at once)"), text

    def test_a_reservation_that_another_job_waits_behind(self):
        busy = job("old", run=HOUR, deadline=HOUR)
        self.check(Run(nodes(2), busy, indexed(at=1), job("late", at=900), until=960), 960, "PodGroup default/labels:j")

    def test_a_gang_of_any_one_worker_beside_a_pod_without_gpus(self):
        pods = members("j", 1, [0], gpus=0) + members("j", 1, [1, 2], gpus=16)
        self.check(Run(nodes(1), pods, until=60), 60, "(at least 1 pod)")

    def test_a_missing_rank_zero_is_named(self):
        items = Run(node("c", gpus=0), indexed(), until=1).snapshot(1)
        kept = [o for o in items if o["kind"] != "PriorityClass" and not o["metadata"]["name"].startswith("j-0-")]
        self.check(Run(nodes(2), kept, until=120), 120, "waiting for the master or rank 0 of a gang")

    def test_spare_workers_do_not_hide_the_loss_of_rank_zero(self):
        run = Run(nodes(1, delete=100), nodes(3, 1), indexed(), until=105)
        text = ask(dump(run, 105), "status", "-A")
        assert re.search(r"labels:j .* Partial .* Degraded: .* such as rank 0", text) and not TREE.search(text), text


class Shown(Case):
    def test_the_answers_are_those_for_a_gang_without_a_tree(self):
        for count in 1, 3:
            Path("in.yaml").write_text("\n---\n".join(map(json.dumps, [*nodes(count), indexed()])))
            for command in "simulate", "explain":
                split, flat = (muster(command, "-f", "in.yaml", *flags).partition("\n\n")[0]
                               for flags in ([], ["--feature-gates", "CompositePodGroup=false"]))
                assert split == flat and re.search(r"labels:j|^job/j ", split, re.M), (split, flat)

    def test_a_declared_role_with_rank_zero_is_one_child(self):
        o = indexed()
        o["spec"]["template"]["metadata"] |= {"labels": {}, "annotations": {
            "scheduling.k8s.io/group-name": "g", "volcano.sh/task-spec": "train"}}
        other = pod("other", gpus=0)
        other["metadata"]["annotations"] = {"scheduling.k8s.io/group-name": "g", "volcano.sh/task-spec": "watch"}
        spec = {"minMember": 3, "minTaskMember": {"train": 2, "watch": 1}}
        run = Run(nodes(1), make("PodGroup", "g", "scheduling.volcano.sh/v1beta1", spec=spec), o, other, until=60)
        reason = "volcano:g:train fails: 1 of 2 required pods fit"
        texts = run.at(60), run.at(60, "-o", "wide"), ask(dump(run, 60), "explain", "-A", "-o", "wide")
        assert reason in texts[-1] and not re.search(r"\+(master|worker)", "".join(texts)), texts

    def test_the_tasks_of_a_volcano_job_stay_a_tree_whatever_their_names(self):
        tasks = [role(1) | {"name": "master", "minAvailable": 1}, role(3) | {"name": "worker", "minAvailable": 1}]
        spec = {"schedulerName": "default-scheduler", "minAvailable": 2, "tasks": tasks}
        text = Run(nodes(1), make("Job", "j", "batch.volcano.sh/v1alpha1", spec=spec), until=60).at(60)
        assert "├─" in text and "+master" in text and "+worker" in text, text


if __name__ == "__main__":
    main()
