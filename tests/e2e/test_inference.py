"""Gangs inferred from the owner, with minimal CRDs and pods created in their operators' order."""
from harness import procs
from harness.tap import test
from test_adapters import add_node, add_pod, all_fit, install
from test_preflight import preflight
from test_safety import forbidden

JOBSET = "jobset.sigs.k8s.io/"
TEMPLATE = {"spec": {"schedulerName": "muster", "containers": [{"name": "c", "image": "pause"}]}}


def owned_by(owner):
    return {"ownerReferences": [{"apiVersion": owner["apiVersion"], "kind": owner["kind"], "controller": True,
                                 "name": owner["metadata"]["name"], "uid": owner["metadata"]["uid"]}]}


def kubeflow_job(env, path, name, kind="PyTorchJob", roles="pytorchReplicaSpecs"):
    """A job of three pods, and a node for two of them."""
    job = env.api.create(path, {
        "apiVersion": "kubeflow.org/v1", "kind": kind, "metadata": {"name": name},
        "spec": {roles: {"Master": {"template": TEMPLATE}, "Worker": {"replicas": 2, "template": TEMPLATE}}},
        "status": {"conditions": [{"type": "Created", "status": "True"}]}})  # as its operator would write
    add_node(env, name, 0)
    for i in range(3):
        add_pod(env, name, i, owned_by(job))


def none_then_all(env, name):
    procs.until(f"{name} was tried as a gang", 30, lambda: any(
        " of 3 required pods fit" in (env.pod_condition(f"{name}-{i}")[2] or "") for i in range(3)))
    assert not env.bound(name)
    all_fit(env, name)


def staged_job_set(env, path, after_event=False):
    """Its pods come first. They start after another job, so they move to a gang of their own."""
    job = env.api.create(f"/apis/batch/v1/namespaces/{env.ns}/jobs", {
        "metadata": {"name": "set-node-0"},
        "spec": {"suspend": True, "template": {"spec": {**TEMPLATE["spec"], "restartPolicy": "Never"}},
                 "managedBy": "example.com/test"}})
    add_node(env, "set", 0)
    for i in range(3):
        add_pod(env, "set", i, {**owned_by(job), "labels": {JOBSET + "jobset-name": "set",
                                                            JOBSET + "replicatedjob-name": "node"}})
    procs.until("the pods wait", 20, lambda: "for its owner" in (env.pod_condition("set-2")[2] or ""))
    if after_event:
        procs.until("an Event names the missing JobSet", 20, lambda: env.events("WaitingToStart", "set"))
    env.api.create(path, {
        "apiVersion": "jobset.x-k8s.io/v1alpha2", "kind": "JobSet",
        "metadata": {"name": "set", "annotations": {"scheduling.muster/gang": "true"}},
        "spec": {"replicatedJobs": [
            {"name": "load", "template": {"spec": {"template": TEMPLATE}}},
            {"name": "node", "dependsOn": [{"name": "load", "status": "Complete"}],
             "template": {"spec": {"parallelism": 3, "template": TEMPLATE}}}]},
        "status": {"restarts": 0}})  # Without a status, commands that read a snapshot would create its pods.


def batch_job(env, name, annotations):
    job = env.api.create(f"/apis/batch/v1/namespaces/{env.ns}/jobs", {
        "metadata": {"name": name, "annotations": annotations},
        "spec": {"parallelism": 3, "template": {"spec": {**TEMPLATE["spec"], "restartPolicy": "Never"}},
                 "managedBy": "example.com/test"}})
    add_node(env, name, 0)
    for i in range(3):
        add_pod(env, name, i, owned_by(job))


@test("kubectl describe shows why a Job and a JobSet wait, also after a change of leader")
def waiting_event(env):
    env.namespace()
    sets = install(env, "jobset.x-k8s.io", "v1alpha2", "JobSet")
    try:
        with env.scheduler():
            batch_job(env, "batch", {"scheduling.muster/gang": "true"})
            staged_job_set(env, sets, after_event=True)  # Neither its pods nor that Event know its UID.
            for kind, name in (("job", "batch"), ("jobset", "set")):
                procs.until(f"describe explains {name}", 60, lambda kind=kind, name=name:
                            "exceeds the cluster" in env.plane.kubectl("-n", env.ns, "describe", kind, name))
            assert all("Insufficient" in env.pod_condition(f"batch-{i}")[2] for i in range(3))
            assert "in line: " in env.events("WaitingToStart", "batch")[0]["note"]
        with env.scheduler():
            procs.until("the next leader renews it", 60, lambda: len(env.events("WaitingToStart", "batch")) == 2)
        env.check_permissions()
    finally:
        env.api.call("DELETE", "/api/v1/nodes?labelSelector=pool%20in%20(batch,set)")
        env.api.delete("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/jobsets.jobset.x-k8s.io")


@test("an XGBoostJob and a PaddleJob are gangs; with a ClusterRole that lacks them, their pods are bound one by one")
def inference_siblings(env):
    env.namespace()
    kinds = {"xgb": "XGBoostJob", "paddle": "PaddleJob"}
    paths = {name: install(env, "kubeflow.org", "v1", kind) for name, kind in kinds.items()}
    try:
        with env.scheduler():
            for name, kind in kinds.items():
                kubeflow_job(env, paths[name], name, kind, f"{name}ReplicaSpecs")
                none_then_all(env, name)
        env.check_permissions()
        with forbidden(env, "xgboostjobs", "paddlejobs"), env.scheduler():
            for name, kind in kinds.items():
                kubeflow_job(env, paths[name], f"old-{name}", kind, f"{name}ReplicaSpecs")
                env.wait_bound(2, f"old-{name}")
    finally:
        env.api.call("DELETE", "/api/v1/nodes?labelSelector=pool%20in%20(xgb,paddle,old-xgb,old-paddle)")
        for kind in kinds.values():
            env.api.delete(f"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{kind.lower()}s.kubeflow.org")


@test("gangs are inferred from a PyTorchJob, a JobSet and a Job; without permission, pods are bound one by one")
def inference(env):
    env.namespace()
    jobs = install(env, "kubeflow.org", "v1", "PyTorchJob")
    sets = install(env, "jobset.x-k8s.io", "v1alpha2", "JobSet")
    live = ["--kubeconfig", env.plane.kubeconfig]
    try:
        with env.scheduler():
            kubeflow_job(env, jobs, "torch")
            none_then_all(env, "torch")
            staged_job_set(env, sets)
            none_then_all(env, "set")
            batch_job(env, "batch", {"scheduling.muster/gang": "true"})
            none_then_all(env, "batch")
            batch_job(env, "waves", {})
            env.wait_bound(2, "waves")
            all_fit(env, "waves")
        env.check_permissions()
        snapshot = procs.run([env.command[0], "snapshot", "--redact", *live])
        for source in (live, ["-f", "-"]):
            table = " ".join(procs.run([env.command[0], "status", "-A", *source], input=snapshot).split())
            assert "pytorchjob/torch gang 3 3 3" in table and "jobset/set+node gang 3 3 3" in table, table
            assert "job/batch gang 3 3 3" in table and "waves" not in table, table
        assert "becomes a gang: 3 pods" in preflight(env, env.plane.kubeconfig)["gangs", "ok"]
        with forbidden(env, "pytorchjobs", "jobs"), env.scheduler():
            kubeflow_job(env, jobs, "old")
            env.wait_bound(2, "old")
            batch_job(env, "denied", {"scheduling.muster/gang": "true"})
            env.wait_bound(2, "denied")
            procs.until("the Event names the permission", 30, lambda: any(
                "may not list pytorchjobs.kubeflow.org" in e["note"] for e in env.events("GroupPartlySupported")))
    finally:
        env.api.call("DELETE", "/api/v1/nodes?labelSelector=pool%20in%20(torch,set,batch,waves,old,denied)")
        for name in ("pytorchjobs.kubeflow.org", "jobsets.jobset.x-k8s.io"):
            env.api.delete(f"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{name}")
