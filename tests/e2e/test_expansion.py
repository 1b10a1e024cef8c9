"""The simulator's Job controller, compared with kube-controller-manager."""
import collections
import copy
import json
import subprocess

from harness import procs
from harness.api import GROUPS
from harness.plane import GATES, V138
from harness.tap import Skip, test

ALL = {"all": {}}
RACK = {"topology": [{"key": "example.com/rack"}]}


def gang(min_count=None, **more):
    return {"schedulingPolicy": {"gang": {"minCount": min_count} if min_count else {}}, **more}


def job(name, meta=None, labels=None, pod=None, **spec):
    template = {"metadata": {"labels": labels or {}},
                "spec": {"restartPolicy": "Never", "schedulerName": "muster", **(pod or {}),
                         "containers": [{"name": "c", "image": "pause",
                                         "resources": {"requests": {"cpu": "3"}}}]}}
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name, **(meta or {})},
            "spec": {**spec, "template": template}}


def indexed(name, parallelism, completions, **more):
    return job(name, parallelism=parallelism, completions=completions, completionMode="Indexed",
               **more)


def varied_jobs(parent, priority_class):
    owned = {"ownerReferences": [{"apiVersion": "v1", "kind": "ConfigMap", "controller": True,
                                  "name": parent["name"], "uid": parent["uid"]}]}

    def delegated(template):
        return {**owned, "annotations": {"scheduling.k8s.io/group-template-name": template,
                                         "scheduling.k8s.io/workload-name": "parent"}}

    return [
        job("defaults"),
        job("work-queue", parallelism=3),
        job("serial", completions=4),
        job("few-completions", parallelism=5, completions=2),
        job("paused", parallelism=0, scheduling=gang()),
        job("basic", parallelism=2, scheduling={"schedulingPolicy": {"basic": {}}}),
        job("labelled", labels={"app": "a", "example.com/tier": "b"}, meta={"labels": {"x": "y"}}),
        job("manual", labels={"run": "m"}, manualSelector=True,
            selector={"matchLabels": {"run": "m"}}),
        job("suspended", parallelism=2, suspend=True, scheduling=gang()),
        job("priority", pod={"priorityClassName": priority_class}, scheduling=gang()),
        job("own-group", parallelism=2, pod={"schedulingGroup": {"podGroupName": "mine"}}),
        job("owned", meta=owned, parallelism=2, scheduling=gang()),
        job("delegated", meta=delegated("second"), parallelism=2),
        job("no-template", meta=delegated("absent")),
        job("unowned", meta={"annotations": delegated("first")["annotations"]}),
        job("suspended-delegate", meta=delegated("first"), suspend=True),
        job("owned-plain", meta=owned),
        job("with.dots"),
        job("system", pod={"priorityClassName": "system-cluster-critical"}, scheduling=gang()),
        job("m" * 63),
        indexed("waves", 2, 7),
        indexed("too-big", 11, 11, scheduling=gang()),
        indexed("elastic", 4, 4, scheduling=gang(2, disruptionMode={"single": {}})),
        indexed("whole", 3, 2, scheduling=gang(disruptionMode=ALL)),
        indexed("rack", 2, 2, scheduling=gang(schedulingConstraints=RACK)),
        indexed("n" * 57, 2, 2, backoffLimitPerIndex=1, scheduling=gang()),
    ]


def digest(text):
    """Everything that is compared, as a multiset. Pod names lose their random suffix."""
    found = collections.Counter()
    # The server prints an unset schedulingConstraints as null.
    listed = json.loads(text, object_hook=lambda o: {k: v for k, v in o.items() if v is not None})
    for one in listed["items"]:
        meta, spec = one["metadata"], one.get("spec")
        name = meta["name"]
        if one["kind"] == "Pod":
            name, spec = name[:-5], [spec.get("schedulingGroup"), spec["priority"]]
        elif one["kind"] not in ("Workload", "PodGroup"):
            continue
        owners = [(o["kind"], o["name"], o.get("controller"))
                  for o in meta.get("ownerReferences", [])]
        found[json.dumps([one["kind"], name, meta.get("labels"), owners, spec], sort_keys=True)] += 1
    return found


def muster(env, *arguments, manifests=()):
    return subprocess.run([env.command[0], *arguments], capture_output=True, text=True, check=False,
                          input="\n".join(map(json.dumps, manifests)), timeout=60)


def create(env, path, manifest):
    """Returns the manifest as written, plus the UID from which names are derived."""
    written = copy.deepcopy(manifest)
    written["metadata"]["uid"] = env.api.create(path, manifest)["metadata"]["uid"]
    return written


def check_live_explain(env):
    def explain(target, *more, manifests=()):
        return muster(env, "explain", "--kubeconfig", env.plane.kubeconfig, "-n", env.ns, target,
                      *more, manifests=manifests)

    result = explain("job/too-big")
    assert result.returncode == 3 and "11 pods, 11 pending" in result.stdout, result
    result = explain("job/suspended")
    assert result.returncode == 0 and "suspended, so it has no pods" in result.stdout, result
    assert explain("job/absent").returncode == 2
    env.api.create(f"/api/v1/namespaces/{env.ns}/limitranges", {
        "metadata": {"name": "l"},
        "spec": {"limits": [{"type": "Container", "default": {"memory": "9Ti"}}]}})
    result = explain("job/new", "-f", "-", "-o", "wide", manifests=[job("new", meta={"namespace": env.ns})])
    assert result.returncode == 3 and "Insufficient memory" in result.stdout, result


@test("26 Jobs expand to the Workloads, PodGroups and pods that kube-controller-manager creates")
def expansion_matches_the_job_controller(env):
    if env.stand_in:
        raise Skip("tests muster's own commands")
    if not V138:
        raise Skip("the commands model the Job controller of v1.38")
    ns = env.namespace()
    parent = env.api.create(f"/api/v1/namespaces/{ns}/configmaps", {"metadata": {"name": "parent"}})
    manifests = [
        create(env, "/apis/scheduling.k8s.io/v1/priorityclasses", {
            "apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass",
            "metadata": {"name": ns}, "value": 7}),
        create(env, f"{GROUPS}/namespaces/{ns}/workloads", {
            "apiVersion": "scheduling.k8s.io/v1beta1", "kind": "Workload",
            "metadata": {"name": "parent"},
            "spec": {"controllerRef": {"kind": "ConfigMap", "name": "parent"},
                     "podGroupTemplates": [{"name": "first", **gang(1)},
                                           {"name": "second", **gang(5, disruptionMode=ALL)}]}})]
    jobs = f"/apis/batch/v1/namespaces/{ns}/jobs"
    manifests += [create(env, jobs, one) for one in varied_jobs(parent["metadata"], ns)]
    # The controller writes a status after it has created the objects of a sync.
    procs.until("every Job is synced", 60, lambda: all(j["status"] for j in env.api.items(jobs)))
    real = digest(env.plane.kubectl("get", "-n", ns, "workloads,podgroups,pods", "-o", "json"))
    result = muster(env, "simulate", "-f", "-", "-o", "json", "--profile", "upstream",
                    "--feature-gates", GATES, manifests=manifests)
    assert result.returncode == 3, result.stderr
    ours = digest(result.stdout)
    assert ours == real, "\n".join(["only simulated:", *(ours - real), "only real:", *(real - ours)])
    env.note(f"{len(manifests) - 2} Jobs, {real.total()} objects compared")
    check_live_explain(env)


@test("a TrainJob in a file takes its runtime from the cluster, unless a file has one")
def train_job_uses_a_listed_runtime(env):
    if env.stand_in:
        raise Skip("tests muster's own commands")
    ns = env.namespace()
    group, plural = "trainer.kubeflow.org", "clustertrainingruntimes"
    crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
    job_template = {
        "metadata": {"labels": {f"{group}/trainjob-ancestor-step": "trainer"}},
        "spec": {"template": {"spec": {"containers": [
            {"name": "node", "image": "pause", "resources": {"requests": {"cpu": "9000"}}}]}}}}

    def runtime(nodes):
        return {"apiVersion": f"{group}/v1alpha1", "kind": "ClusterTrainingRuntime",
                "metadata": {"name": "r"},
                "spec": {"mlPolicy": {"numNodes": nodes}, "template": {"spec": {
                    "replicatedJobs": [{"name": "node", "template": job_template}]}}}}

    def explain(*more):
        train = {"apiVersion": f"{group}/v1alpha1", "kind": "TrainJob",
                 "metadata": {"name": "t", "namespace": ns}, "spec": {"runtimeRef": {"name": "r"}}}
        return muster(env, "explain", "--kubeconfig", env.plane.kubeconfig, "-n", ns, "trainjob/t",
                      "-f", "-", manifests=[*more, train])

    result = explain()
    assert result.returncode == 2 and "ClusterTrainingRuntime r is not in" in result.stderr, result
    env.api.create(crds, {
        "metadata": {"name": f"{plural}.{group}"},
        "spec": {"group": group, "scope": "Cluster",
                 "names": {"kind": "ClusterTrainingRuntime", "plural": plural},
                 "versions": [{"name": "v1alpha1", "served": True, "storage": True, "schema": {
                     "openAPIV3Schema": {"type": "object",
                                         "x-kubernetes-preserve-unknown-fields": True}}}]}})
    try:
        env.plane.kubectl("wait", "--for=condition=Established", f"crd/{plural}.{group}")
        env.api.create(f"/apis/{group}/v1alpha1/{plural}", runtime(3))
        result = explain()
        assert result.returncode == 3 and "3 pods, 3 pending" in result.stdout, result
        result = explain(runtime(2))
        assert result.returncode == 3 and "2 pods, 2 pending" in result.stdout, result
    finally:
        env.api.delete(f"{crds}/{plural}.{group}")
