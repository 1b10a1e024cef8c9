"""The manifests of examples/operators, and edits of them."""
import copy
from dataclasses import dataclass, replace

GPU, RACK = "nvidia.com/gpu", "example.com/rack"
GANG = "scheduling.muster/gang"
URGENT = {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "urgent"}, "value": 100}


def merge(holder, key, value):
    """As in a JSON merge patch. The index after the end of a list appends."""
    if isinstance(holder, list) and key == len(holder):
        holder.append({})
    if value is None:
        del holder[key]
    elif isinstance(value, dict):
        inner = holder[key] if isinstance(holder, list) else holder.setdefault(key, {})
        for name, part in value.items():
            merge(inner, name, part)
    else:
        holder[key] = copy.deepcopy(value)


@dataclass(frozen=True)
class Workload:
    """Paths are dotted, and start at the list of the file's documents; the last one is the workload."""
    name: str
    file: str
    operators: tuple
    pod_specs: tuple
    pods: int = 4
    first: str = "-0-0-"  # in the name of the pod that the others depend on
    follows: bool = False  # the other pods are created after that one is bound
    edits: tuple = ()

    def edited(self, edits, **changes):
        return replace(self, edits=(*self.edits, *edits.items()), **changes)

    def urgent(self):
        """A TrainJob gets a runtime of its own for it."""
        edits = {f"{spec}.priorityClassName": "urgent" for spec in self.pod_specs}
        if "trainer" in self.operators:
            edits |= {"0.metadata.name": "urgent", "1.spec.runtimeRef.name": "urgent"}
        return self.edited(edits)

    def render(self, env, name):
        items = copy.deepcopy(env.example(self.file))
        items[-1]["metadata"]["name"] = name
        for path, value in self.edits:
            *parents, last = [int(key) if key.isdigit() else key for key in path.split(".")]
            holder = items
            for key in parents:
                holder = holder[key] if isinstance(holder, list) else holder.setdefault(key, {})
            merge(holder, last, value)
        return items


JOB = "0.spec.replicatedJobs.0.template.spec"
REPLICA = "0.spec.leaderWorkerTemplate"
RUNTIME = "0.spec.template.spec"
LAUNCHER, WORKER = "0.spec.mpiReplicaSpecs.Launcher", "0.spec.mpiReplicaSpecs.Worker"
HEAD, GROUP = "0.spec.headGroupSpec", "0.spec.workerGroupSpecs.0"

JOBSET = Workload("jobset", "jobset.yaml", ("jobset",), (f"{JOB}.template.spec",))
LWS = Workload("lws", "leaderworkerset.yaml", ("lws",), (f"{REPLICA}.workerTemplate.spec",), first="-0")
TRAINER = Workload("trainer", "trainjob.yaml", ("jobset", "trainer"),
                   (f"{RUNTIME}.replicatedJobs.0.template.spec.template.spec",))
MPI = Workload("mpi", "mpijob.yaml", ("mpi",), (f"{LAUNCHER}.template.spec", f"{WORKER}.template.spec"), 5, "-launcher")
RAY = Workload("ray", "raycluster.yaml", ("ray",), (f"{HEAD}.template.spec", f"{GROUP}.template.spec"), 5, "-head")

BATCH_JOB = Workload("job", "jobset.yaml", (), ("0.spec.template.spec",)).edited({"0": {
    "apiVersion": "batch/v1", "kind": "Job", "spec": {
        "failurePolicy": None, "replicatedJobs": None, "parallelism": 4, "completions": 4, "template": {"spec": {
            "schedulerName": "muster", "restartPolicy": "Never",
            "containers": [{"name": "c", "image": "pause", "resources": {"limits": {GPU: "8"}}}]}}}}})
JOBSET_EXCLUSIVE = JOBSET.edited(
    {"0.metadata.annotations": {GANG: None, "alpha.jobset.sigs.k8s.io/exclusive-topology": RACK}},
    name="jobset_exclusive", follows=True)
JOBSET_PEERS = JOBSET.edited({"0.metadata.annotations": None, f"{JOB}.template.spec.containers.0.env": [
    {"name": "SET", "valueFrom": {"fieldRef": {"fieldPath": "metadata.labels['jobset.sigs.k8s.io/jobset-name']"}}},
    {"name": "MASTER_ADDR", "value": "$(SET)-workers-0-0.$(SET)"}]}, name="jobset_peers")
LWS_EXCLUSIVE = LWS.edited({"0.metadata.annotations": {"leaderworkerset.sigs.k8s.io/exclusive-topology": RACK}},
                           name="lws_exclusive", follows=True)
LWS_LEADER_READY = LWS.edited({"0.spec.startupPolicy": "LeaderReady"}, name="lws_leader_ready", follows=True)
