"""A real control plane on loopback, with Kueue or with muster, and the same nodes and quotas for both."""
import contextlib
import json
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from harness import plane_programs, procs
from harness.controllers import Controller
from harness.env import condition
from harness.hollow import node_object
from harness.plane import Plane
from harness.tap import Skip
from loads import GPU, NODE_GPUS, Load

Object = dict[str, Any]

KUEUE = "kueue.x-k8s.io/v1beta2"
LOCAL_QUEUE = "main"
RATE = {"qps": 1000, "burst": 2000}  # as in muster's chart
AUDIT_WRITES = {"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["RequestReceived"],
                "rules": [{"level": "Metadata", "verbs": ["create", "update", "patch", "delete"]}]}


def build_kueue() -> Path:
    script = Path(__file__).resolve().parents[2] / "tests/e2e/build-addons"
    built = subprocess.run([script, "kueue"], stdout=subprocess.PIPE, text=True, check=False)
    if built.returncode:
        sys.exit("bench/kueue: Kueue could not be built")
    return Path(built.stdout.strip())


@contextlib.contextmanager
def workspace() -> Iterator[Path]:
    """Yields a folder for stacks, and stops all programs afterwards. A failure keeps the folder."""
    procs.exit_on_signals()
    folder = Path(tempfile.mkdtemp(prefix="muster-bench-kueue-"))
    try:
        yield folder
    except BaseException:
        print(f"bench/kueue: the logs are in {folder}", file=sys.stderr)
        raise
    finally:
        procs.stop_all()
    shutil.rmtree(folder)


class PlainPlane(Plane):
    """Kubernetes with its default feature gates."""
    gates = scheduler_gates = ""
    apiserver_flags = ("--authorization-mode=RBAC", "--endpoint-reconciler-type=none",
                       "--advertise-address", "127.0.0.1",
                       "--disable-admission-plugins", "ServiceAccount,TaintNodesByCondition")


class Stack:
    """An API server with the nodes and namespaces of a load. The methods start the other programs."""

    def __init__(self, folder: Path, load: Load, audited: bool) -> None:
        try:
            binaries = plane_programs.from_conda()["kube-apiserver"].parent
        except Skip as error:
            sys.exit(f"bench/kueue: {error}")
        self.folder, self.load = folder, load
        self.plane = PlainPlane(binaries, folder, audited)
        (folder / "audit.yaml").write_text(json.dumps(AUDIT_WRITES))
        self.api = self.plane.start(controllers=False).api
        for i in range(load.nodes):
            self.api.create("/api/v1/nodes", node_object(f"gpu-{i:03}", "96", "1Ti", extended={GPU: NODE_GPUS}))
        for team in load.guarantees:
            self.api.create("/api/v1/namespaces", {"metadata": {"name": team}})

    def start_job_controller(self) -> None:
        self.plane.controllers.argv += ["--controllers=job", f"--kube-api-qps={RATE['qps']}",
                                        f"--kube-api-burst={RATE['burst']}"]
        self.plane.controllers.start()

    def start_scheduler(self, name: str, command: list[str], profile: Object) -> None:
        """Either scheduler is the cluster's default one."""
        config = self.folder / f"{name}.json"
        config.write_text(json.dumps({
            "apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
            "leaderElection": {"leaderElect": False, "resourceNamespace": "kube-system", "resourceName": name},
            "clientConnection": {"kubeconfig": self.plane.kubeconfig, **RATE},
            "profiles": [{"schedulerName": "default-scheduler", **profile}]}))
        procs.Program(name, [*command, "--config", config, "--secure-port=0"], self.folder / f"{name}.log").start()

    def start_kube_scheduler(self) -> None:
        self.start_scheduler("kube-scheduler", [str(self.plane.binaries / "kube-scheduler")], {})

    def start_muster(self, muster: Path) -> None:
        self.api.create("/api/v1/namespaces/kube-system/configmaps", {
            "metadata": {"name": "muster-queues"}, "data": {"queues.yaml": json.dumps(self.load.muster_queues())}})
        self.start_scheduler("muster", [str(muster), "scheduler"], {
            "pluginConfig": [{"name": "GangScheduling", "args": {"queues": {"source": "ConfigMap"}}}]})

    def start_kueue(self, addons: Path, log_level: str, **settings: object) -> Path:
        """Returns Kueue's log, once all queues are active."""
        self.api.create("/api/v1/namespaces", {"metadata": {"name": "kueue-system"}})
        self.api.create("/api/v1/namespaces/kueue-system/secrets", {"metadata": {"name": "kueue-webhook-server-cert"}})
        kueue = Controller(self, addons, "kueue")
        webhook = {"conversionReviewVersions": ["v1"], "clientConfig": kueue.endpoint("/convert")}
        kueue.install_crds("-f", "config/components/crd/bases", conversion={"strategy": "Webhook", "webhook": webhook})
        kueue.install_webhooks("-f", "config/components/webhook/manifests.yaml",
                               {"jobs", "workloads", "clusterqueues", "resourceflavors"})
        workers = dict.fromkeys(("Job.batch", "Pod", "Workload.kueue.x-k8s.io"), 5)  # as in Kueue's manifests
        kueue.start_configured({
            "apiVersion": f"config.{KUEUE}", "namespace": "kueue-system", "integrations": {"frameworks": ["batch/job"]},
            "clientConnection": RATE, "controller": {"groupKindConcurrency": workers}, **settings,
        }, "--feature-gates=VisibilityOnDemand=false", f"--zap-log-level={log_level}")
        self.create_cohort()
        return Path(kueue.directory, "log")

    def create_cohort(self) -> None:
        """Sets up what model.py models."""
        def create(path: str, kind: str, name: str, **spec: object) -> None:
            body = {"apiVersion": KUEUE, "kind": kind, "metadata": {"name": name}, "spec": spec}
            self.api.patiently(120, self.api.create, f"/apis/{KUEUE}/{path}", body)  # The webhooks start late.

        create("topologies", "Topology", "hosts", levels=[{"nodeLabel": "kubernetes.io/hostname"}])
        create("resourceflavors", "ResourceFlavor", "gpu", topologyName="hosts",
               nodeLabels={"kubernetes.io/os": "linux"})
        for team, gpus in self.load.guarantees.items():
            flavor = {"name": "gpu", "resources": [{"name": GPU, "nominalQuota": gpus}]}
            create("clusterqueues", "ClusterQueue", team, cohortName="all", namespaceSelector={},
                   queueingStrategy="BestEffortFIFO", preemption={"reclaimWithinCohort": "Any"},
                   resourceGroups=[{"coveredResources": [GPU], "flavors": [flavor]}])
            create(f"namespaces/{team}/localqueues", "LocalQueue", LOCAL_QUEUE, clusterQueue=team)
        procs.until("Kueue's queues are active", 120, every=0.5, condition=lambda: all(
            condition(queue, "Active")[0] == "True" for queue in self.api.items(f"/apis/{KUEUE}/localqueues")))
