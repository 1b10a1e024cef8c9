"""What must hold for every operator. A workload needs four of the six nodes."""
import re
import time

from harness import audit, procs
from harness.env import PODS, condition

from .cluster import Cluster
from .workloads import (
    BATCH_JOB,
    GANG,
    GPU,
    JOB,
    JOBSET,
    JOBSET_EXCLUSIVE,
    JOBSET_PEERS,
    LWS,
    LWS_EXCLUSIVE,
    LWS_LEADER_READY,
    MPI,
    RACK,
    RAY,
    REPLICA,
    RUNTIME,
    TRAINER,
    Workload,
)


RUN_SECONDS = 25  # A hold lasts no longer than the run before it, and a Job waits 20 s after its second failure.


def runs(env, name, count):
    return [p["status"]["phase"] for p in env.live(name)] == ["Running"] * count


def waits(env, name, workload, staying=frozenset()):
    """All pods that its operator creates at first exist, only `staying` are bound, and one has the reason."""
    pods = env.live(name)
    return (len(pods) == (1 if workload.follows else workload.pods) and env.placed(name).keys() == staying
            and any(condition(pod, "PodScheduled")[0] == "False" for pod in pods))


def ever_bound(env, name):
    return [pod for pod in audit.binds(env.plane.audit()[env.audit_start:], env.ns).done if pod.startswith(name + "-")]


def start(env, workload, name, count=None):
    path = env.submit(workload.render(env, name))
    env.rest(f"{name} runs", lambda: runs(env, name, count or workload.pods))
    return path


def too_large(env, workload):
    """binds nothing on three nodes, and starts on six"""
    closed = ["b-1", "b-2", "b-3"]
    env.cordon(closed)
    env.submit(workload.render(env, "one"))
    env.rest("it waits", lambda: waits(env, "one", workload) or env.placed("one"))
    assert not ever_bound(env, "one"), f"bound: {ever_bound(env, 'one')}"
    env.cordon(closed, False)
    env.rest("it runs", lambda: runs(env, "one", workload.pods))


def compete(env, workload):
    """of two that are submitted together one runs, also after it lost a pod, and then the other"""
    paths = {name: env.submit(workload.render(env, name)) for name in ("one", "two")}

    def order():
        return next(((a, b) for a, b in (("one", "two"), ("two", "one"))
                     if runs(env, a, workload.pods) and waits(env, b, workload)), None)
    env.rest("one runs and the other waits", order)
    winner, loser = order()
    assert not ever_bound(env, loser), f"bound: {ever_bound(env, loser)}"
    # An operator that restarts all pods frees the nodes, so either may win now.
    env.api.delete(f"{PODS.format(env.ns)}/{env.live(winner)[-1]['metadata']['name']}")
    env.rest("one runs and the other waits again", order)
    winner, loser = order()
    for path in paths.values():  # An edit would cost the job its age. A TrainJob's pods count from its JobSet.
        owner = re.sub(r"trainer.kubeflow.org/\w+(.*)/trainjobs", r"jobset.x-k8s.io/v1alpha2\1/jobsets", path)
        assert env.api.get(owner)["metadata"]["generation"] == 1, f"its operator has edited {owner}"
    env.api.delete(paths[winner])
    env.rest("the other runs", lambda: runs(env, loser, workload.pods))


def lost_pod(env, workload):
    """recovers from the loss of a worker, and of its first pod"""
    start(env, workload, "one")
    for first in (False, True):
        pods = sorted((p["metadata"] for p in env.live("one")), key=lambda meta: workload.first not in meta["name"])
        lost = pods[0 if first else -1]
        before = env.placed("one")
        env.api.delete(f"{PODS.format(env.ns)}/{lost['name']}")
        env.rest(f"it runs without {lost['name']}", lambda: runs(env, "one", workload.pods))
        after = env.placed("one")
        assert lost["uid"] not in after
        env.note(f"lost {lost['name']}: {len(after.keys() - before.keys())} of {workload.pods} pods are new")


def submit_small(env: Cluster) -> None:
    env.api.create(PODS.format(env.ns), {"metadata": {"name": "small-0"}, "spec": {
        "schedulerName": "muster",
        "containers": [{"name": "c", "image": "pause", "resources": {"limits": {GPU: "1"}}}]}})
    env.submitted.append(f"{PODS.format(env.ns)}/small-0")


def restart(env, workload):
    """on a full cluster, loses a pod and then a node, and a waiting pod of one GPU is never bound"""
    env.cordon(["a-0", "a-1"])
    start(env, workload, "one")
    submit_small(env)
    for with_node in (False, True):
        time.sleep(RUN_SECONDS)
        lost = env.live("one")[-1]
        path = f"{PODS.format(env.ns)}/{lost['metadata']['name']}"
        if with_node:
            env.replace_node(lost["spec"]["nodeName"], lambda path=path: env.api.delete(path))
        else:
            env.api.delete(path)
        env.rest("it runs again", lambda: runs(env, "one", workload.pods) or env.placed("small"))
        assert not ever_bound(env, "small") and lost["metadata"]["uid"] not in env.placed("one")


def preemption(env, workload):
    """is preempted whole except for a Ray head, binds nothing meanwhile, and runs again"""
    start(env, workload, "one")
    heads = {p["metadata"]["uid"] for p in env.live("one") if p["metadata"]["labels"].get("ray.io/node-type") == "head"}
    urgent = env.submit(workload.urgent().render(env, "urgent"))
    env.rest("the preemptor runs and the victim waits",
             lambda: runs(env, "urgent", workload.pods) and waits(env, "one", workload, heads))
    assert len(audit.binds(env.plane.audit()[env.audit_start:], env.ns).done) == 2 * workload.pods
    env.api.delete(urgent)
    env.rest("the victim runs again", lambda: runs(env, "one", workload.pods))


def resubmit(env, workload):
    """runs when it is deleted and at once created again under its name"""
    path = start(env, workload, "one")
    before = env.placed("one")
    env.api.delete(path)
    procs.until("it is gone", 30, lambda: env.api.raw("GET", path)[0] == 404)
    env.submit(workload.render(env, "one"))
    env.rest("its new pods run", lambda: runs(env, "one", workload.pods) and not env.placed("one").keys() & before)


def small_rack(env, workload):
    """passes over the first rack, which is too small; a replica of two pods then takes it"""
    start(env, workload, "one")
    assert sorted(env.placed("one").values()) == ["b-0", "b-1", "b-2", "b-3"], env.placed("one")
    start(env, resized(workload, 2), "two")
    assert sorted(env.placed("two").values()) == ["a-0", "a-1"], env.placed("two")


def in_turn(env: Cluster, workload: Workload) -> None:
    """of two that each need both racks, none starts on one rack, and then they run in turn"""
    both = resized(workload, 2).edited({"0.metadata.annotations": {GANG: "true"},
                                        "0.spec.replicatedJobs.0.replicas": 2})
    env.cordon(["a-1"])
    paths = {name: env.submit(both.render(env, name)) for name in ("one", "two")}
    env.rest("all leaders exist", lambda: all(len(env.live(name)) >= 2 for name in paths))
    assert not any(ever_bound(env, name) for name in paths)
    env.cordon(["a-1"], False)

    def order() -> list[str]:
        env.rest("one runs and the other waits", lambda: any(runs(env, name, 4) for name in paths))
        first, second = sorted(paths, key=lambda name: not env.placed(name))
        assert sorted(node[0] for node in env.placed(first).values()) == list("aabb"), env.placed(first)
        assert not env.placed(second), env.placed(second)
        return [first, second]
    winner, loser = order()
    assert not ever_bound(env, loser), f"bound: {ever_bound(env, loser)}"
    env.api.delete(f"{PODS.format(env.ns)}/{env.live(winner)[-1]['metadata']['name']}")
    winner, loser = order()
    env.api.delete(paths[winner])
    env.rest("the other runs", lambda: runs(env, loser, 4))


def resized(workload, size):
    job = workload.pod_specs[0].removesuffix(".template.spec")
    return workload.edited({f"{REPLICA}.size": size} if "lws" in workload.operators else
                           {f"{job}.parallelism": size, f"{job}.completions": size}, pods=size)


def late_launcher(env: Cluster, workload: Workload) -> None:
    """with WaitForWorkersReady, binds no worker while the launcher would not fit"""
    late = workload.edited({"0.spec.launcherCreationPolicy": "WaitForWorkersReady",
                            f"{workload.pod_specs[0]}.containers.0.resources.requests.cpu": "20"})
    env.cordon(["a-0", "a-1"])
    env.submit(late.render(env, "one"))
    env.rest("its workers exist", lambda: len(env.live("one")) >= 4)
    assert not ever_bound(env, "one"), f"bound: {ever_bound(env, 'one')}"
    env.cordon(["a-0"], False)
    env.rest("it runs", lambda: runs(env, "one", workload.pods))


def launcher_outside(env: Cluster, workload: Workload) -> None:
    """a gang by its size alone needs one rack for its workers, and its launcher runs on a CPU node in no rack"""
    pod = {"schedulerName": "muster", "nodeSelector": {"role": "cpu"}, "containers": [{"name": "c", "image": "pause"}]}
    launched = workload.edited({
        "0.metadata.annotations": {GANG: None, "scheduling.muster/topology-key": RACK},
        "0.spec.replicatedJobs.1": {"name": "launcher", "template": {"spec": {"template": {"spec": pod}}}}})
    env.submit(launched.render(env, "one"))
    env.rest("its pods exist", lambda: len(env.live("one")) == 5)
    env.cordon(["b-3"])
    (cpu,) = env.hollow.add_nodes(1, "cpu", labels={"role": "cpu"})
    try:
        env.rest("it still waits", lambda: len(env.live("one")) == 5)
        assert not ever_bound(env, "one"), f"bound: {ever_bound(env, 'one')}"
        env.cordon(["b-3"], False)
        for restarts in (False, True):
            if restarts:
                env.api.delete(f"{PODS.format(env.ns)}/{env.live('one')[-1]['metadata']['name']}")
            env.rest("it runs", lambda: runs(env, "one", 5))
            assert sorted(env.placed("one").values()) == ["b-0", "b-1", "b-2", "b-3", cpu], env.placed("one")
    finally:
        env.hollow.nodes.remove(cpu)
        env.api.delete(f"/api/v1/nodes/{cpu}")


def waiting_launcher(env: Cluster, workload: Workload) -> None:
    """two jobs whose launcher trains too and waits for three nodes run in turn on six"""
    pod = {"spec": {"schedulerName": "muster",
                    "containers": [{"name": "node", "image": "pause", "resources": {"limits": {GPU: "8"}}}]}}
    late = workload.edited({
        "0.spec.mlPolicy": {"torch": None, "mpi": {"numProcPerNode": 8, "runLauncherAsNode": True}},
        f"{RUNTIME}.replicatedJobs": [
            {"name": "node", "template": {"spec": {"template": pod}}},
            {"name": "launcher", "dependsOn": [{"name": "node", "status": "Ready"}], "template": {
                "metadata": {"labels": {"trainer.kubeflow.org/trainjob-ancestor-step": "trainer"}},
                "spec": {"template": pod}}}]})
    # No launcher may exist before the nodes of both jobs compete.
    nodes = [node["metadata"]["name"] for node in env.api.get("/api/v1/nodes")["items"]]
    env.cordon(nodes)
    paths = {name: env.submit(late.render(env, name)) for name in ("one", "two")}
    env.rest("their nodes exist", lambda: all(len(env.live(name)) == 3 for name in paths))
    env.cordon(nodes, False)
    env.rest("one runs", lambda: any(runs(env, name, 4) for name in paths))
    loser, winner = sorted(paths, key=lambda name: runs(env, name, 4))
    assert not ever_bound(env, loser), f"bound: {ever_bound(env, loser)}"
    env.api.delete(paths[winner])
    env.rest("the other runs", lambda: runs(env, loser, 4))


def update(env, path, workload, image):
    edited = workload.edited({f"{workload.pod_specs[0]}.containers.0.image": image})
    env.api.patch(path, {"spec": edited.render(env, "one")[-1]["spec"]})


def images(env):
    return [pod["spec"]["containers"][0]["image"] for pod in env.live("one") if pod["status"]["phase"] == "Running"]


def rolling_update(env, workload):
    """replaces both replicas; of a revision that is too large nothing is bound, and the other replica stays"""
    two = resized(workload, 2).edited({"0.spec.replicas": 2})
    path = start(env, two, "one", 4)
    update(env, path, two, "second")
    env.rest("both replicas are updated", lambda: images(env) == ["second"] * 4)
    before = env.placed("one")
    update(env, path, resized(two, 5), "third")
    env.rest("the new revision waits", lambda: images(env) == ["second"] * 2 and len(env.placed("one")) == 2
             and len(env.live("one")) == 2 + (1 if workload.follows else 5))
    assert env.placed("one").items() < before.items()
    update(env, path, two, "fourth")
    env.rest("both replicas are updated again", lambda: images(env) == ["fourth"] * 4)


def rolling_surge(env, workload):
    """with maxSurge, the extra replica takes the last two nodes"""
    two = resized(workload, 2).edited({"0.spec.replicas": 2, "0.spec.rolloutStrategy": {
        "type": "RollingUpdate", "rollingUpdateConfiguration": {"maxSurge": 1, "maxUnavailable": 0}}})
    update(env, start(env, two, "one", 4), two, "second")
    env.rest("both replicas are updated", lambda: images(env) == ["second"] * 4 and len(env.live("one")) == 4)
    assert ever_bound(env, "one-2")


def full_update(env: Cluster, workload: Workload) -> None:
    """on a full cluster, a rolling update binds no waiting pod, and a scale-down does"""
    full = workload.edited({"0.spec.replicas": 6 // workload.pods})
    path = start(env, full, "one", 6)
    submit_small(env)
    time.sleep(RUN_SECONDS)
    update(env, path, full, "second")
    env.rest("all replicas are updated", lambda: images(env) == ["second"] * 6 or env.placed("small"))
    assert not ever_bound(env, "small")
    time.sleep(RUN_SECONDS)
    env.api.patch(path, {"spec": {"replicas": 6 // workload.pods - 1}})
    env.rest("the waiting pod is bound", lambda: env.placed("small"), RUN_SECONDS - 5)


SCENARIOS = [
    *((workload, scenario)
      for workload in (JOBSET, JOBSET_EXCLUSIVE, LWS, LWS_EXCLUSIVE, LWS_LEADER_READY, TRAINER, MPI, RAY)
      for scenario in (too_large, compete, lost_pod, preemption, resubmit)
      # The MPI Operator backs off for over 90 s if it still finds the pods of the earlier job.
      if (workload, scenario) != (MPI, resubmit)),
    *((workload.edited({f"{JOB}.backoffLimit": None}, name=f"{workload.name}_backoff"), lost_pod)
      for workload in (JOBSET, JOBSET_EXCLUSIVE)),
    (JOBSET_PEERS, compete), (JOBSET, launcher_outside),
    *((workload, restart) for workload in (BATCH_JOB, JOBSET, JOBSET_EXCLUSIVE, LWS, LWS_LEADER_READY, MPI)),
    (JOBSET_EXCLUSIVE, small_rack), (LWS_EXCLUSIVE, small_rack), (JOBSET_EXCLUSIVE, in_turn), (MPI, late_launcher),
    (LWS, rolling_update), (LWS_EXCLUSIVE, rolling_update), (LWS, rolling_surge), (TRAINER, waiting_launcher),
    *((resized(LWS, size).edited({}, name=f"lws_size_{size}"), full_update) for size in (1, 2)),
]
