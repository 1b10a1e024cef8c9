"""muster beside the Job controller and the API of Kubernetes v1.38."""
import json
import shlex

from harness import procs
from harness.api import GROUPS
from harness.plane import V138
from harness.tap import Skip, test
from test_expansion import gang, indexed, muster
from test_trees import REF

NAMES = {"annotations": {"scheduling.k8s.io/workload-name": "training",
                         "scheduling.k8s.io/group-template-name": "workers"}}


def begin(env):
    """Returns the path of the new namespace's Jobs. One of their pods fits on each of the ten nodes."""
    if env.stand_in:
        raise Skip("tests muster's own commands")
    if not V138:
        raise Skip("needs Kubernetes v1.38")
    return f"/apis/batch/v1/namespaces/{env.namespace()}/jobs"


def create_workload(env, minimum):
    env.api.create(f"{GROUPS}/namespaces/{env.ns}/workloads", {
        "metadata": {"name": "training"},
        "spec": {"podGroupTemplates": [{"name": "other", **gang(1)}, {"name": "workers", **gang(minimum)}]}})


def groups(env):
    return env.api.items(f"{GROUPS}/namespaces/{env.ns}/podgroups")


def has_failed(env):
    return any(env.group_condition(g["metadata"]["name"])[0] == "False" for g in groups(env))


def ask(env, *words, code, manifests=(), dump=None):
    source = ("-f", "-") if dump else ("--kubeconfig", env.plane.kubeconfig)
    result = muster(env, *words, "-n", env.ns, *source, manifests=[dump] if dump else manifests)
    assert result.returncode == code, result
    return result.stdout


def flat(text):
    return " ".join(text.split())


@test("the commands quote why a Job whose Workload is missing has no pods, also from a redacted snapshot")
def job_controller_blocks_a_job(env):
    jobs = begin(env)
    with env.scheduler():
        env.api.create(jobs, indexed("train", 4, 4, meta=NAMES))
        [message] = procs.until("the Job is blocked", 30, lambda: [
            c["message"] for c in env.api.get(f"{jobs}/train")["status"].get("conditions", [])
            if (c["type"], c["status"]) == ("SchedulingBlocked", "True")])
        snapshot = muster(env, "snapshot", "--redact", "-o", "json", "--kubeconfig", env.plane.kubeconfig)
        for dump in None, json.loads(snapshot.stdout):
            for words, code in (("explain", "job/train"), 3), (("doctor",), 3), (("jobs", "-o", "wide"), 0):
                text = ask(env, *words, code=code, dump=dump)
                assert message in flat(text), text
        create_workload(env, 4)
        env.wait_bound(4, "train-")
        assert message not in flat(ask(env, "jobs", "-o", "wide", code=0))
    env.check_binds()


@test("a gang from a Workload's template is not bound in part, and the remedies of explain start it")
def job_controller_follows_a_template(env):
    jobs = begin(env)
    create_workload(env, 11)
    shrunk = "workloads.scheduling.k8s.io/training: spec.podGroupTemplates[1].schedulingPolicy.gang.minCount = 10"
    with env.scheduler():
        planned = indexed("train", 11, 11, meta={**NAMES, "namespace": env.ns})
        text = flat(ask(env, "explain", "job/train", "-f", "-", code=3, manifests=[planned]))
        assert "11 pods, 11 pending" in text and shrunk in text, text
        env.api.create(jobs, planned)
        procs.until("the gang has been tried", 30, lambda: len(env.pods()) == 11 and has_failed(env))
        text = flat(ask(env, "explain", "job/train", code=3))
        assert "spec.parallelism = 10" in text and shrunk in text, text
        assert not env.bound(), "a part of the gang is bound"

        # With a spare pod, the minimum alone is lowered.
        env.api.patch(f"{jobs}/train", {"spec": {"parallelism": 12, "completions": 12}})
        procs.until("the Job has grown", 30, lambda: len(env.pods()) == 12)
        for line in ask(env, "explain", "job/train", code=3).splitlines():
            if "kubectl patch" in line:
                command = shlex.split(line)
                env.plane.kubectl(*command[command.index("patch"):])
        env.wait_bound(10, "train-")
    env.check_binds()


@test("a gang's Job is suspended and resumed three times, and gets a new PodGroup each time")
def job_controller_renews_the_group(env):
    jobs = begin(env)
    seen = set()
    with env.scheduler():
        env.api.create(jobs, indexed("train", 10, 10, scheduling=gang()))
        for resumed in range(4):
            env.wait_bound(10, "train-")
            [group] = groups(env)
            seen.add(group["metadata"]["uid"])
            if resumed == 3:
                break
            env.api.patch(f"{jobs}/train", {"spec": {"suspend": True}})
            procs.until("its pods and its PodGroup are gone", 60, lambda: not env.pods() and not groups(env))
            assert len(env.api.items(f"{GROUPS}/namespaces/{env.ns}/workloads")) == 1
            env.api.patch(f"{jobs}/train", {"spec": {"suspend": False}})
    assert len(seen) == 4, seen
    env.check_permissions()


@test("a waiting tree starts once its minGroupCount is lowered")
def lowered_group_count_starts_a_tree(env):
    begin(env)
    composites = f"{GROUPS}/namespaces/{env.ns}/compositepodgroups"
    with env.scheduler():
        env.api.create(composites, {
            "metadata": {"name": "llm"},
            "spec": {"workloadRef": REF, "schedulingPolicy": {"gang": {"minGroupCount": 2}}}})
        for name in "a", "b":
            env.group(name, 6, parentCompositePodGroupName="llm", workloadRef=REF)
            for i in range(6):
                env.pod(f"{name}-{i}", cpu="3", group=name)
        procs.until("every pod has been tried", 30,
                    lambda: all(env.pod_condition(p["metadata"]["name"])[0] == "False" for p in env.pods()))
        assert not env.bound(), "a part of the tree is bound"
        env.api.patch(f"{composites}/llm", {"spec": {"schedulingPolicy": {"gang": {"minGroupCount": 1}}}})
        env.wait_bound(6, seconds=30)
        assert sorted(len(env.bound(prefix)) for prefix in ("a-", "b-")) == [0, 6]
    env.api.delete(f"{composites}/llm")
    env.check_binds()
