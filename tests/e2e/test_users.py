"""The chart's value nameUsers. The controllers of this control plane log in as "admin", like a person."""
import contextlib
import copy
import itertools
import json
import subprocess
import re
from collections.abc import Iterator
from pathlib import Path

from harness import charts, procs
from harness.autoscaling import CRDS
from harness.charts import ADOPT, plain_pod, rendered
from harness.env import PODS
from harness.tap import test
from test_adoption import begin

USER, GROUP = "scheduling.muster/user", "researchers"
ALICE, NAMED = "alice@example.com", "alice_at_example.com"
POLICIES = "/apis/admissionregistration.k8s.io/v1"


def submit(env, login: str, one: dict, namespace: str | None = None) -> dict:
    """The pod as the API server would store it for that login."""
    with contextlib.closing(env.api.connect(60)) as connection:
        connection.request("POST", f"{PODS.format(namespace or env.ns)}?dryRun=All", json.dumps(one), {
            "Authorization": f"Bearer {env.api.token}", "Content-Type": "application/json",
            "Impersonate-User": login.encode(), "Impersonate-Group": GROUP})
        answer = json.load(connection.getresponse())
    assert answer["kind"] == "Pod", answer
    return answer


def kubectl(env, login: str, *arguments: str, one: dict | None = None) -> str:
    return env.plane.kubectl("-n", env.ns, "--as", login, "--as-group", GROUP, *arguments,
                             *(["-f", "-"] if one else []), input=json.dumps(one))


def user(one: dict, key: str = USER) -> str | None:
    return one.get("metadata", {}).get("labels", {}).get(key)


def stored(env, name: str) -> dict:
    return json.loads(env.plane.kubectl("-n", env.ns, "get", name, "-o", "json"))


@contextlib.contextmanager
def naming(env, *values: str, key: str = USER) -> Iterator[str]:
    """The test's namespace belongs to a team, whose members have the role edit everywhere."""
    with charts.release(env, "nameUsers=true", "queues.list[0].name=a", f"queues.list[0].namespaces={{{env.ns}}}",
                        *values) as notes:
        env.plane.kubectl("create", "clusterrolebinding", GROUP, "--clusterrole=edit", f"--group={GROUP}")
        try:
            procs.until("the role applies", 60, lambda: "yes" in env.plane.kubectl(
                "auth", "can-i", "create", "pods", "--as=a", f"--as-group={GROUP}", check=False))
            procs.until("the policy applies", 60, lambda: user(submit(env, ALICE, plain_pod()), key) == NAMED)
            yield notes
        finally:
            env.plane.kubectl("delete", "clusterrolebinding", GROUP)
            env.plane.kubectl("-n", env.ns, "delete", "deployments,statefulsets,cronjobs", "--all")


def template(**labels: str) -> dict:
    spec = plain_pod(schedulerName="muster", terminationGracePeriodSeconds=0)["spec"]
    return {"spec": spec} | ({"metadata": {"labels": labels}} if labels else {})


def workload(kind: str, name: str, typed: dict) -> dict:
    labels = {"app": name, **typed}
    job = {"template": template(**typed)}
    job["template"]["spec"]["restartPolicy"] = "Never"
    version, spec = {
        "Pod": ("v1", template()["spec"]), "Job": ("batch/v1", job),
        "CronJob": ("batch/v1", {"schedule": "0 0 1 1 *", "jobTemplate": {"spec": job}}),
    }.get(kind, ("apps/v1", {"selector": {"matchLabels": labels}, "template": template(**labels)}))
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "labels": labels}, "spec": spec}


def user_of_pod(env, prefix: str) -> str | None:
    [pod] = procs.until(f"{prefix} has one pod", 60, lambda: len(pods := env.pods(prefix)) == 1 and pods)
    return user(pod)


@test("with nameUsers, pods carry their submitter, whatever was typed, and a second apply changes nothing")
def users_apply(env) -> None:
    begin(env)
    with naming(env):
        for i, (kind, typed, side) in enumerate(itertools.product(
                ("Pod", "Job", "CronJob", "Deployment", "StatefulSet"), ({}, {USER: "bob"}), ("false", "true"))):
            one = workload(kind, f"w{i:02}", typed)
            name = f"{kind}/w{i:02}"
            kubectl(env, ALICE, "apply", f"--server-side={side}", one=one)
            first = stored(env, name)
            for login in ALICE, "carol":
                kubectl(env, login, "apply", f"--server-side={side}", one=one)
            last = stored(env, name)
            assert '"bob"' not in json.dumps([last["spec"], last["metadata"]["labels"]]), last
            assert first["spec"].get("template") == last["spec"].get("template"), (first, last)
            assert kind == "Pod" or first["spec"] == last["spec"], (first, last)
            if kind == "CronJob":
                env.plane.kubectl("-n", env.ns, "create", "job", f"w{i:02}", f"--from={name}")  # as its controller
            assert user_of_pod(env, f"w{i:02}") == NAMED, name
        done = subprocess.run([env.command[0], "jobs", "-n", env.ns, "-o", "json",
                               "--kubeconfig", env.plane.kubeconfig],
                              capture_output=True, text=True, check=False)  # A slow answer has a hint on stderr.
        assert done.returncode == 0, done
        jobs = json.loads(done.stdout)["items"]
        assert {job["user"] for job in jobs} == {NAMED}, jobs


@test("with nameUsers, a Job without labels of its own still gets job-name and those of its template")
def users_job_labels(env) -> None:
    begin(env)
    with naming(env):
        check_job_labels(env)


def check_job_labels(env) -> None:
    for i, (own, given, side) in enumerate(itertools.product(
            ({}, {"a": "b"}), ({}, {"c": "d"}, {USER: "bob"}), ("false", "true"))):
        one = workload("Job", f"j{i}", given)
        one["metadata"]["labels"], one["spec"]["suspend"] = own, True
        for _ in range(2):
            kubectl(env, ALICE, "apply", f"--server-side={side}", one=one)
        job = stored(env, f"job/j{i}")
        names = dict.fromkeys(("job-name", "batch.kubernetes.io/job-name"), f"j{i}")
        inherited = names | (given if "c" in given else {USER: NAMED})
        assert job["metadata"]["labels"] == (own or inherited) and user(job["spec"]["template"]) == NAMED, job


@test("with nameUsers, a workload keeps its user through rollouts and edits, and an older one is left alone")
def users_updates(env) -> None:
    begin(env)
    older = [workload("Deployment", "older", {}), workload("Job", "typed", {USER: "bob"})]
    for one in older:
        env.plane.kubectl("-n", env.ns, "apply", "-f", "-", input=json.dumps(one))
    with naming(env):
        for one in older:
            kubectl(env, ALICE, "apply", "--server-side", one=one)
            kubectl(env, ALICE, "label", one["kind"], one["metadata"]["name"], "edited=yes")
        assert user(stored(env, "deployment/older")["spec"]["template"]) is None
        assert user_of_pod(env, "older") is None and user_of_pod(env, "typed") == "bob"
        kubectl(env, ALICE, "label", "pod", env.pods("older")[0]["metadata"]["name"], f"{USER}=bob")
        assert user_of_pod(env, "older") == NAMED

        one = workload("Deployment", "web", {})
        kubectl(env, ALICE, "create", one=one)
        kubectl(env, "carol", "replace", one=one)
        typed = {"spec": {"template": {"metadata": {"labels": {USER: "bob"}}}}}
        kubectl(env, "carol", "patch", "deployment/web", "-p", json.dumps(typed))
        assert user(stored(env, "deployment/web")["spec"]["template"]) == NAMED
        for step in ("set", "image", "deployment/web", "c=other"), ("rollout", "restart", "deployment/web"), \
                ("rollout", "undo", "deployment/web"):
            kubectl(env, "carol", *step)
            kubectl(env, "carol", "rollout", "status", "deployment/web", "--timeout=90s")
            assert user_of_pod(env, "web") == NAMED, step
        assert len(env.api.items(f"/apis/apps/v1/namespaces/{env.ns}/replicasets?labelSelector=app%3Dweb")) == 3
        for edit in f"{USER}=bob", f"{USER}-":
            kubectl(env, "carol", "label", "--overwrite", "pod", env.pods("web")[0]["metadata"]["name"], edit)
            assert user_of_pod(env, "web") == NAMED, edit

        pipeline, job = f"system:serviceaccount:{env.ns}:pipeline", workload("Job", "again", {USER: "bob"})
        kubectl(env, ALICE, "apply", one=job)
        kubectl(env, pipeline, "apply", one=job)
        kubectl(env, pipeline, "replace", one=one)
        for labels, wanted in ({}, None), ({USER: "dave"}, "dave"):  # A service account names its own users.
            own = workload("Deployment", "own", {})
            own["spec"]["template"]["metadata"]["labels"] = {"app": "own", **labels}
            kubectl(env, pipeline, "apply", one=own)
            kubectl(env, pipeline, "annotate", "deployment/own", f"edited={wanted}", "--overwrite")
            assert user(stored(env, "deployment/own")["spec"]["template"]) == wanted
        assert [user(stored(env, name)["spec"]["template"]) for name in ("job/again", "deployment/web")] == [NAMED] * 2

        kubectl(env, ALICE, "create", one=workload("CronJob", "nightly", {}))
        kubectl(env, "carol", "create", "job", "now", "--from=cronjob/nightly")
        assert user_of_pod(env, "now") == "carol"


@test("with nameUsers, launchers and controllers name their own users, and other namespaces are left alone")
def users_scope(env) -> None:
    begin(env)
    launchers = Path(env.root, "src/objects/api")
    labels = re.findall(r'\.user_label = "(.+?)"', (launchers / "launchers.c").read_text())
    assert (launchers / "launchers.c").read_text().count("{ .user_") == len(labels) + 1
    marks = [*({"labels": {key: "bob"}} for key in labels), {"annotations": {"metaflow/user": "bob"}}]
    owner = {"ownerReferences": [
        {"apiVersion": "batch/v1", "kind": "Job", "name": "j", "uid": "j", "controller": True}]}
    typed = {"labels": {USER: "bob"}}
    others = {f"{env.ns}-{name}": given for name, given in {
        "plain": {}, "adopted": {ADOPT: "true"}, "labelled": {"scheduling.muster/queue": "a"},
        "both": {ADOPT: "true", "scheduling.muster/queue": "a"}}.items()}
    for name, given in others.items():
        env.api.create("/api/v1/namespaces", {"metadata": {"name": name, "labels": given}})
    try:
        with naming(env) as notes:
            assert "carry the login" in notes
            for mark in marks:
                assert user(submit(env, ALICE, plain_pod(mark))) is None, mark
                both = mark | {"labels": mark.get("labels", {}) | typed["labels"]}
                assert user(submit(env, ALICE, plain_pod(both))) == NAMED, both
            assert user(submit(env, ALICE, plain_pod({"labels": {labels[0]: ""}}))) == NAMED
            assert user(submit(env, ALICE, plain_pod({"annotations": dict.fromkeys(labels, "bob")}))) == NAMED
            assert user(submit(env, ALICE, plain_pod(owner | typed))) == NAMED
            assert user(charts.admitted(env, plain_pod(owner | typed))) == "bob"
            airflow = f"system:serviceaccount:{env.ns}:airflow"
            assert [user(submit(env, airflow, plain_pod(given))) for given in (typed, {})] == ["bob", None]
            for name, given in others.items():
                procs.until(f"{name} is treated as its labels say", 60, lambda name=name, given=given: user(
                    submit(env, ALICE, plain_pod(typed), name)) == (NAMED if given else "bob"))
        with naming(env, "queues.userLabel=example.com/owner", "queues.list[1].name=default",
                    "queues.list[1].namespaces={*}", key="example.com/owner"):
            assert submit(env, ALICE, plain_pod(marks[0]))["metadata"]["labels"] == {
                labels[0]: "bob", "example.com/owner": NAMED}
            procs.until("the queue default has the other namespaces", 60,
                        lambda: user(submit(env, ALICE, plain_pod(), f"{env.ns}-plain"), "example.com/owner"))
            assert "labels" not in submit(env, ALICE, plain_pod(), "kube-system")["metadata"]
    finally:
        env.plane.kubectl("delete", "namespace", "--wait=false", *others)


def users_of_launcher(env, logins: list[str]) -> list[str]:
    """The users of pods on which a launcher has recorded these logins."""
    pods = [plain_pod({"name": f"p{i:04}", "annotations": {"skypilot-user": login}}, schedulerName="muster")
            for i, login in enumerate(logins)]
    done = subprocess.run([env.command[0], "jobs", "-o", "json", "-f", "-", "--nodes", "1:cpu=1"], check=True,
                          input="\n---\n".join(map(json.dumps, pods)), capture_output=True, text=True)
    return [row["user"] for row in sorted(json.loads(done.stdout)["items"], key=lambda row: row["name"])]


@test("with nameUsers, ordinary logins stay readable, no two logins get one label, and launchers' users are the same")
def users_names(env) -> None:
    begin(env)
    readable = {"alice": "alice", "Alice_Smith-2": "Alice_Smith-2", f"oidc:{ALICE}": f"oidc__{NAMED}",
                "system:admin": "system__admin", "a" * 63: "a" * 63}
    stems = {"https://login.example.com/v2#alice": "alice", "alice+gpu@example.com": "alice.gpu.example.com",
             "arn:aws:sts::123456789012:assumed-role/Research/alice": "alice", "张伟": "user", "a" * 64: "a" * 49}
    close = ["".join(parts) for parts in itertools.product(("a", "@", ":", "_", "_at", "-", "é"), repeat=3)]
    long = [start + end for start in ("a" * 500, "伟" * 1000) for end in ("ab", "ba", "ac", "ab.")]
    with naming(env):
        logins = {*readable, *stems, *close, *(f"a{name}a" for name in close), *long, "张娟", "伟张", "Иван", "Инна"}
        labels = {login: user(submit(env, login, plain_pod())) for login in logins}
        for login in stems:  # A login may look like another's label.
            labels[labels[login]] = user(submit(env, labels[login], plain_pod()))
    assert all(labels.values()), [login for login, label in labels.items() if not label]
    assert len(set(labels.values())) == len(labels)
    assert {login: labels[login] for login in readable} == readable
    for login, stem in stems.items():
        assert re.fullmatch(f"{stem}--[0-9a-f]{{12}}", labels[login]), labels[login]
    assert labels["张伟"] == "user--3287696d0f6c", "a changed hash would split each user's accounts"
    short = [login for login in labels if len(login.encode()) <= 253]
    assert users_of_launcher(env, short) == [labels[login] for login in short]
    env.note(f"{len(labels)} logins")


def operator_kinds(pod: dict) -> Iterator[tuple[str, str, dict]]:
    """Yields the group, the kind and a spec with that pod template wherever the kind has one."""
    holder = {"template": pod}
    ray = {"headGroupSpec": holder, "workerGroupSpecs": [holder, holder]}
    yield "jobset.x-k8s.io", "JobSet", {"replicatedJobs": [{"template": {"spec": holder}}] * 2}
    yield "leaderworkerset.x-k8s.io", "LeaderWorkerSet", {
        "leaderWorkerTemplate": {"leaderTemplate": pod, "workerTemplate": pod}}
    for name in "PyTorch", "TF", "JAX", "XGBoost", "Paddle", "MPI":
        yield "kubeflow.org", f"{name}Job", {
            f"{name.lower().removesuffix('oost')}ReplicaSpecs": {"Master": holder, "Worker": holder}}
    yield "ray.io", "RayCluster", ray
    yield "ray.io", "RayJob", {"rayClusterSpec": ray, "submitterPodTemplate": pod}
    yield "ray.io", "RayService", {"rayClusterConfig": ray}
    yield "batch.volcano.sh", "Job", {"tasks": [holder, holder]}
    spark = {"cores": 1, **pod.get("metadata", {})}
    yield "sparkoperator.k8s.io", "SparkApplication", {"driver": spark, "executor": spark}


@test("with nameUsers, each pod template of the operators' kinds carries the submitter, also after a second apply")
def users_operators(env) -> None:
    begin(env)
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    names = [f"{kind.lower()}s.{group}" for group, kind, _ in operator_kinds({})]
    env.plane.kubectl("delete", "crd", "--ignore-not-found", *names)  # Other tests leave theirs.

    def manifests(name: str, pod: dict) -> dict:
        return {"apiVersion": "v1", "kind": "List", "items": [
            {"apiVersion": f"{group}/v1", "kind": kind, "metadata": {"name": name}, "spec": copy.deepcopy(spec)}
            for group, kind, spec in operator_kinds(pod)]}

    def apply(login: str, one: dict, *flags: str) -> list[dict]:
        output = env.plane.kubectl("-n", env.ns, "--as", login, "--as-group=system:masters", "apply", "-f", "-",
                                   "-o", "json", *flags, input=json.dumps(one), check=False)
        return json.loads(output)["items"] if output.startswith("{") and "Error" not in output else []

    with naming(env):
        try:
            for name, (group, kind, _) in zip(names, operator_kinds({}), strict=True):
                env.api.create(CRDS, {
                    "metadata": {"name": name, "annotations": {"api-approved.kubernetes.io": "unapproved"}}, "spec": {
                        "group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": name.split(".")[0]},
                        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}})
            procs.until("admission knows the kinds", 90,
                        lambda: apply(ALICE, manifests("probe", template()), "--dry-run=server"))
            for i, (labels, side) in enumerate(itertools.product(({}, {"a": "b"}, {USER: "bob"}), ("false", "true"))):
                wanted = [(1, spec) for _, _, spec in operator_kinds(template(**labels | {USER: NAMED}))]
                for login in ALICE, "carol":
                    items = apply(login, manifests(f"w{i}", template(**labels)), f"--server-side={side}")
                    assert [(one["metadata"]["generation"], one["spec"]) for one in items] == wanted, (labels, items)
        finally:
            env.plane.kubectl("delete", "crd", "--ignore-not-found", *names)


@test("the API server adds nothing to the chart's policies, and the chart names an API that lacks them")
def users_defaults(env) -> None:
    begin(env)
    values = {"nameUsers": True, "adoptNamespaces": True, "surviveEvictions": True, "queues": {"list": [
        {"name": "default", "namespaces": ["*", "a"], "limit": {"nvidia.com/gpu": 8}}]}}
    policies = [one for one in rendered(env, values).values() if "AdmissionPolicy" in one["kind"]]
    assert len(policies) == 14, [one["metadata"]["name"] for one in policies]
    for one in policies:
        plural = f"{one['kind'].lower()}s".replace("policys", "policies")
        assert env.api.create(f"{POLICIES}/{plural}?dryRun=All", one)["spec"] == one["spec"], one["metadata"]["name"]
    for flag, words in ("--kube-version=1.35.2", "Kubernetes v1.36"), ("--api-versions=v1/Pod", "MutatingAdmission"):
        output = charts.helm(env, "template", flag, *charts.chart(env, "nameUsers=true"), check=False)
        assert f"nameUsers needs {words}" in output, output[:500]
