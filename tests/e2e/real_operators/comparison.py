"""`muster simulate` against the live cluster: the same pods, labels and requests, and as many bound."""
import collections
import json
import re
import subprocess
from decimal import Decimal

from .workloads import (GANG, GPU, GROUP, HEAD, JOB, JOBSET, JOBSET_EXCLUSIVE, LAUNCHER, LWS, LWS_EXCLUSIVE,
                        LWS_LEADER_READY, MPI, RACK, RAY, REPLICA, RUNTIME, TRAINER, URGENT, WORKER)

# Their values are hashes, UIDs or random.
OPAQUE = re.compile(r"uid$|hash$|-key$|replica-name$")
NOT_SIMULATED = "leaderworkerset.sigs.k8s.io/subgroup-"
UNITS = {"m": Decimal("0.001"), "": 1, "Ki": 2**10, "Mi": 2**20, "Gi": 2**30, "Ti": 2**40}


def amount(text):
    number, unit = re.fullmatch(r"([\d.]+)(\D*)", str(text)).groups()
    return f"{(Decimal(number) * UNITS[unit]).normalize():f}"


def describe(pod):
    meta, spec = pod["metadata"], pod["spec"]
    owner = meta["ownerReferences"][0]
    name = meta["name"][:-5] if owner["kind"] in ("Job", "RayCluster") else meta["name"]
    labels = {key: "*" if OPAQUE.search(key) else value for key, value in meta["labels"].items()
              if not key.startswith(NOT_SIMULATED)}
    yield f"pod {name} of {owner['kind']} {owner['name']}, priority {spec.get('priority', 0)}"
    for key, value in labels.items():
        yield f"pod {name} has the label {key}={value}"
    for kind in ("initContainers", "containers"):
        for container in spec.get(kind, []):
            requests = {k: amount(v) for k, v in sorted(container.get("resources", {}).get("requests", {}).items())}
            yield f"pod {name} has {kind} {container['name']} with {requests}"
    if spec.get("nodeName"):
        yield "a pod is bound"


def digest(pods):
    return collections.Counter(line for pod in pods for line in describe(pod))


def simulate(env, items):
    nodes = env.api.items("/api/v1/nodes")
    given = [*({"apiVersion": "v1", "kind": "Node", **node} for node in nodes), URGENT, *items]
    done = subprocess.run([env.command[0], "simulate", "-f", "-", "-o", "json"], capture_output=True, text=True,
                          input=json.dumps({"apiVersion": "v1", "kind": "List", "items": given}), check=False)
    assert done.returncode in (0, 3), done.stderr
    return [item for item in json.loads(done.stdout)["items"] if item["kind"] == "Pod"]


def compare(env, workload, bound):
    """`bound` keeps the two from agreeing on a wrong result."""
    items = workload.render(env, "one")
    pods = simulate(env, items)
    simulated = digest(pods)
    env.submit(items)

    def shape(found):
        return len(found), sum(bool(pod["spec"].get("nodeName")) for pod in found)
    try:
        env.rest("as many pods exist and are bound as simulated", lambda: shape(env.pods()) == shape(pods), 45)
    finally:
        live = digest(env.pods())
        for side, lines in (("simulated", simulated - live), ("live", live - simulated)):
            for line, count in lines.items():
                env.note(f"only {side}: {count} x {line}")
    assert live == simulated
    assert shape(pods)[1] == bound, f"{shape(pods)[1]} pods are bound, expected {bound}"
    env.note(f"{len(pods)} pods, {bound} bound")


def pod(name, cpu="1", gpus=0, **more):
    resources = {"requests": {"cpu": cpu}, **({"limits": {GPU: str(gpus)}} if gpus else {})}
    return {"spec": {"schedulerName": "muster", "containers": [
        {"name": name, "image": "example.com/i:1", "resources": resources, **more}]}}


def job(name, count, template, **more):
    spec = {"parallelism": count, "completions": count, "template": template}
    return {"name": name, "template": {"spec": spec}, **more}


def brief(name):
    """A pod that succeeds after a second, on a node and in the simulation."""
    return {**pod(name, command=["sleep", "1"]), "metadata": {"annotations": {"simulate.muster/run-for": "1s"}}}


def size(path, count):
    return {f"{path}.parallelism": count, f"{path}.completions": count}


def after(name, status):
    return [{"name": name, "status": status}]


JOBS, NODE = "0.spec.replicatedJobs", f"{RUNTIME}.replicatedJobs.0"
ANNOTATIONS = "0.metadata.annotations"
NO_GANG = {ANNOTATIONS: {GANG: "false"}}
SIDECAR = [{"name": "proxy", "image": "example.com/i:1", "restartPolicy": "Always",
            "resources": {"requests": {"cpu": "17"}}}]
STEP = "trainer.kubeflow.org/trainjob-ancestor-step"
MPI_RUNTIME = {"0.spec.mlPolicy": {"torch": None, "mpi": {"numProcPerNode": 8}},
               f"{NODE}.template.metadata": None,
               f"{RUNTIME}.replicatedJobs.1": {"name": "launcher", "template": {
                   "metadata": {"labels": {STEP: "trainer"}}, "spec": {"template": pod("node")}}}}

# Name, workload, edits, bound pods. Leaders must not race for a rack: only the winner gets followers.
CASES = [
    ("recipe", JOBSET, {}, 4),
    ("oversized", JOBSET, size(JOB, 7), 0),
    ("waves", JOBSET, {**size(JOB, 7), **NO_GANG}, 6),
    ("by_size", JOBSET, {**size(JOB, 7), ANNOTATIONS: {GANG: None}}, 0),
    ("replicas", JOBSET, {**size(JOB, 2), f"{JOBS}.0.replicas": 3}, 6),
    ("few_completions", JOBSET, {f"{JOB}.parallelism": 9, f"{JOB}.completions": 5}, 5),
    ("two_roles", JOBSET, {f"{JOBS}.1": job("eval", 3, pod("eval", gpus=8), groupName="side")}, 0),
    ("depends_on", JOBSET, {f"{JOBS}.1": job("eval", 3, pod("eval", gpus=8), dependsOn=after("workers", "Ready"))}, 0),
    ("in_order", JOBSET, {"0.spec.startupPolicy.startupPolicyOrder": "InOrder",
                          f"{JOBS}.1": job("eval", 2, pod("eval", gpus=8))}, 6),
    ("sidecar", JOBSET, {f"{JOB}.template.spec.initContainers": SIDECAR}, 0),
    ("one_rack", JOBSET, {**size(JOB, 5), ANNOTATIONS: {"scheduling.muster/topology-key": RACK}}, 0),
    ("suspended", JOBSET, {"0.spec.suspend": True}, 0),
    ("priority", JOBSET.urgent(), {}, 4),
    ("recipe", JOBSET_EXCLUSIVE, {}, 4),
    ("two_jobs", JOBSET_EXCLUSIVE, {**size(JOB, 2), f"{JOBS}.0.replicas": 2}, 4),
    ("one_of_two", JOBSET_EXCLUSIVE, {f"{JOBS}.1": job("eval", 5, pod("eval", gpus=8))}, 0),
    ("oversized", JOBSET_EXCLUSIVE, size(JOB, 5), 0),

    ("recipe", LWS, {}, 4),
    ("oversized", LWS, {f"{REPLICA}.size": 7}, 0),
    ("two_replicas", LWS, {"0.spec.replicas": 2}, 4),
    ("single_pods", LWS, {"0.spec.replicas": 7, f"{REPLICA}.size": 1}, 6),
    ("leader_template", LWS, {f"{REPLICA}.size": 7, f"{REPLICA}.leaderTemplate": pod("router")}, 7),
    ("subgroups", LWS, {f"{REPLICA}.subGroupPolicy.subGroupSize": 2}, 4),
    ("no_gang", LWS, {f"{REPLICA}.size": 7, **NO_GANG}, 6),
    ("recipe", LWS_LEADER_READY, {}, 4),
    ("oversized", LWS_LEADER_READY, {f"{REPLICA}.size": 7}, 0),
    ("recipe", LWS_EXCLUSIVE, {}, 4),
    ("two_replicas", LWS_EXCLUSIVE, {"0.spec.replicas": 2, f"{REPLICA}.size": 2}, 4),

    ("recipe", TRAINER, {}, 4),
    ("oversized", TRAINER, {"1.spec.trainer.numNodes": 7}, 0),
    ("runtime_defaults", TRAINER, {"1.spec.trainer": None, "0.spec.mlPolicy.numNodes": 3,
                                   f"{NODE}.template.spec.template": pod("node", "2", 4)}, 3),
    ("merged_resources", TRAINER, {"1.spec.trainer.resourcesPerNode.limits": None,
                                   f"{NODE}.template.spec.template": pod("node", "2", 4)}, 4),
    ("initializer", TRAINER, {f"{RUNTIME}.replicatedJobs": [
        {"name": "dataset-initializer", "template": {"metadata": {"labels": {STEP: "dataset-initializer"}},
                                                     "spec": {"template": brief("dataset-initializer")}}},
        {"name": "node", "dependsOn": after("dataset-initializer", "Complete"),
         "template": {"metadata": {"labels": {STEP: "trainer"}}, "spec": {"template": pod("node")}}}]}, 5),
    ("mpi_resources_per_node", TRAINER, MPI_RUNTIME, 5),
    ("mpi", TRAINER, {**MPI_RUNTIME, "1.spec.trainer.resourcesPerNode": None,
                      f"{NODE}.template.spec.template": pod("node", gpus=8)}, 5),
    ("mpi_launcher_as_node", TRAINER, {**MPI_RUNTIME, "0.spec.mlPolicy.mpi.runLauncherAsNode": True}, 4),
    ("runtime_patch", TRAINER, {"1.spec.runtimePatches": [{"manager": "example.com/test", "trainingRuntimeSpec": {
        "template": {"spec": {"replicatedJobs": [{"name": "node", "template": {"spec": {"template": {
            "metadata": {"labels": {"team": "t"}}, "spec": {"nodeSelector": {RACK: "a"}}}}}}]}}}}]}, 0),

    ("recipe", MPI, {}, 5),
    ("oversized", MPI, {f"{WORKER}.replicas": 7}, 0),
    ("workers_first", MPI, {"0.spec.launcherCreationPolicy": "WaitForWorkersReady"}, 5),
    ("workers_first_oversized", MPI, {"0.spec.launcherCreationPolicy": "WaitForWorkersReady",
                                      f"{WORKER}.replicas": 7}, 0),
    ("launcher_as_worker", MPI, {"0.spec.runLauncherAsWorker": True, f"{LAUNCHER}.template": pod("l", gpus=8)}, 5),
    ("min_available", MPI, {f"{WORKER}.replicas": 8, "0.spec.runPolicy.schedulingPolicy.minAvailable": 5}, 7),
    ("priority_class", MPI, {"0.spec.runPolicy.schedulingPolicy.priorityClass": "urgent"}, 5),
    ("priority_class_oversized", MPI, {"0.spec.runPolicy.schedulingPolicy.priorityClass": "urgent",
                                       f"{WORKER}.replicas": 7}, 0),
    ("suspended", MPI, {"0.spec.runPolicy.suspend": True}, 0),

    ("recipe", RAY, {}, 5),
    ("oversized", RAY, {f"{GROUP}.replicas": 7}, 0),
    ("no_gang", RAY, {f"{GROUP}.replicas": 7, **NO_GANG}, 7),
    ("by_size", RAY, {f"{GROUP}.replicas": 7, ANNOTATIONS: {GANG: None}}, 0),
    ("kuberay_label", RAY, {f"{GROUP}.replicas": 7, ANNOTATIONS: {GANG: None},
                            f"{GROUP}.template": pod("small", cpu="20"),
                            "0.metadata.labels": {"ray.io/gang-scheduling-enabled": "true"}}, 0),
    ("multi_host", RAY, {f"{GROUP}.replicas": 3, f"{GROUP}.numOfHosts": 2}, 7),
    ("clamped", RAY, {f"{GROUP}.replicas": 9, f"{GROUP}.maxReplicas": 3}, 4),
    ("autoscaling", RAY, {"0.spec.enableInTreeAutoscaling": True, f"{GROUP}.replicas": 8, f"{GROUP}.minReplicas": 2,
                          f"{GROUP}.maxReplicas": 8}, 7),
    ("two_groups", RAY, {"0.spec.workerGroupSpecs.1": {"groupName": "cpu", "minReplicas": 2,
                                                       "template": pod("w", "100m")},
                         f"{HEAD}.labels": {"tier": "head"}}, 7),
]
