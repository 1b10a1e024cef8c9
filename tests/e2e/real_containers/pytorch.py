"""The fixture of tests/e2e/training: the cluster with JobSet, PyTorch and two teams, and runs of examples/pytorch."""
import contextlib
import hashlib
import json
import re
import subprocess
import zipfile
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import NamedTuple, TextIO

from harness import conda, controllers, plane_programs, suite
from harness.env import PODS, SCHEDULER, condition

from . import images, machine, registry
from .cluster import GPU, GPUS, JOBS, NODES, Cluster
from .node import Node

EXAMPLE = suite.E2E.parents[1] / "examples/pytorch"
VERSION = "2.13"
PACKAGES = (f"pytorch={VERSION}=cpu_generic*", "numpy", "python=3.12")
# conda-forge's programs expect these of the system.
GLIBC = ("libm.so.6", "libpthread.so.0", "libdl.so.2", "librt.so.1", "libutil.so.1", "libresolv.so.2")
JOBSETS = "/apis/jobset.x-k8s.io/v1alpha2/namespaces/{}/jobsets"
JOB, JOBSET, ELASTIC = "job", "jobset", "elastic"
OWNER = "owner"  # the namespace and queue of the team with a guarantee
RANKS, STEPS = 2, 80
# The real busybox would end at once. Its stand-in works until SIGUSR1.
IDLE = 'trap "exit 143" TERM; trap "exit 0" USR1; echo works; while :; do sleep 1; done'


def edits(pods: int, steps: int) -> dict[str, str]:
    """What a user changes in the manifests: the image and the sizes."""
    return {
        f"example.com/pytorch:{VERSION}": f"{images.DOMAIN}/pytorch:1",
        "4  # pods": f"{pods}  # pods",
        "10  # retries": str(6 + pods),
        "--nproc-per-node=8": "--nproc-per-node=1",
        "--steps=1200": f"--steps={steps}",
        "cpu: 16, memory: 64Gi": "cpu: 1, memory: 1Gi",
    }


def system_files(*libraries: str) -> list[Path]:
    """A shell, glibc and the further `libraries`, for an image."""
    shell = Path("/bin/sh")
    libc = next(Path(path) for path in images.libraries(shell) if "libc.so" in path)
    return [shell, *map(libc.with_name, (*GLIBC, *libraries))]


def mount(pod: dict, name: str, folder: Path) -> None:
    """Gives the only container of a pod's spec a folder of the machine, at the same path."""
    [container] = pod["containers"]
    pod.setdefault("volumes", []).append({"name": name, "hostPath": {"path": str(folder)}})
    container.setdefault("volumeMounts", []).append({"name": name, "mountPath": str(folder), "readOnly": True})


class LocalController(controllers.Controller):
    def endpoint(self, path: str) -> dict:
        """This cluster's certificate has the name of loopback, but not its address."""
        return super().endpoint(path) | {"url": f"https://localhost:{self.port}{path}"}


class TrainingCluster(Cluster):
    patience = 600
    drivers = ("device-plugin",)
    chart_values = {"queues": {"list": [{"name": OWNER, "namespaces": [OWNER], "guarantee": {GPU: 2 * GPUS}}]}}

    @classmethod
    def programs(cls) -> plane_programs.Programs:
        torch = conda.install(machine.CACHE.absolute() / f"pytorch-{VERSION}", PACKAGES, ["torchrun"])
        addons = Path(subprocess.check_output([suite.E2E / "build-addons", "jobset"], text=True).strip())
        return super().programs() | {"torchrun": torch / "torchrun", "jobset": addons / "jobset"}

    def start_nodes(self, runtime: Path, capture: bool, archive: Path | None) -> None:
        self.torch = Path(self.binaries, "torchrun").readlink().parents[1]
        self.trainings: list[Training] = []
        self.reference: str | None = None  # the weights of an undisturbed run
        self.runtime = runtime
        self.plane.admit_node(f"node-{NODES + 1}")
        super().start_nodes(runtime, capture, archive)
        controllers.start_jobset(LocalController(self, Path(self.binaries, "jobset").readlink().parent, "jobset"))
        self.api.create("/api/v1/namespaces", {"metadata": {"name": OWNER}})

    def _images(self, runtime: Path) -> list[bytes]:
        """The pods mount PyTorch from the machine, which saves a copy of 1 GB for each node."""
        variables = [f"PATH={self.torch}/bin:/bin", "USER=root", "OMP_NUM_THREADS=1"]
        image = images.pack("pytorch:1", {}, system_files(), Env=variables)
        return [*super()._images(runtime), image]

    def begin(self) -> None:
        """Prepares the namespace as the example's README says. The volume is a folder that all nodes see."""
        super().begin()
        self.volume = Path(self.plane.path("data", self.ns))
        self.volume.mkdir()
        self.api.create("/api/v1/persistentvolumes", {"metadata": {"name": self.ns}, "spec": {
            "storageClassName": "shared", "accessModes": ["ReadWriteMany"], "capacity": {"storage": "10Gi"},
            "hostPath": {"path": str(self.volume)}}})
        self.plane.kubectl("-n", self.ns, "create", "configmap", "train-code", f"--from-file={EXAMPLE}/train.py")
        self.plane.kubectl("-n", self.ns, "apply", "-f", f"{EXAMPLE}/volume.yaml")

    @contextlib.contextmanager
    def room_for_readme(self) -> Iterator[None]:
        """Provides what the README's Job needs: a fourth node, and an image busybox to pull. Once for each cluster."""
        node = Node(NODES + 1, self.plane, self.runtime)
        busybox = images.pack("busybox:1", {name: Path("/bin", name) for name in ("sh", "sleep")},
                              Entrypoint=["sh", "-c", IDLE])
        node.load([*self._images(self.runtime), busybox])
        registry.start(self.plane)
        node.push("busybox:1", "library/busybox:latest")
        self.nodes[node.name] = node
        node.kubelet.start()
        try:
            self.until(f"{node.name} offers its GPUs", lambda: self._offered() == [GPUS] * (NODES + 1))
            yield
        finally:
            self.nodes.pop(node.name).kubelet.kill()
            self.api.delete(f"/api/v1/nodes/{node.name}")
            for namespace in self.ns, OWNER, "kube-system":
                self.api.delete(f"{PODS.format(namespace)}?fieldSelector=spec.nodeName%3D{node.name}", grace=0)

    def edited(self, example: Path, changes: dict[str, str]) -> list[dict]:
        text = example.read_text()
        for old, new in changes.items():
            assert old in text, f"{example.name} no longer has {old!r}"
            text = text.replace(old, new)
        manifest = Path(self.plane.path(example.name))
        manifest.write_text(text)
        return list(controllers.manifests(self, "-n", self.ns, "-f", manifest))

    def apply(self, objects: list[dict]) -> None:
        self.plane.kubectl("apply", "-f", "-", input="\n".join(map(json.dumps, objects)))

    def submit(self, kind: str, command: list[str] | None = None, pods: int = RANKS, steps: int = STEPS,
               rank_zero_delay: int = 0, retries: bool = True) -> "Training":
        """Without `retries`, the manifest loses all that it says about failures, and the first one ends it."""
        objects = self.edited(EXAMPLE / f"{kind}.yaml", edits(pods, steps))
        job = objects[-1]["spec"]["replicatedJobs"][0]["template"] if kind == JOBSET else objects[-1]
        if not retries:
            for spec in objects[-1]["spec"], job["spec"]:
                for name in ("failurePolicy", "podFailurePolicy", "backoffLimitPerIndex", "maxFailedIndexes"):
                    spec.pop(name, None)
            job["spec"]["backoffLimit"] = 0
        pod = job["spec"]["template"]["spec"]
        mount(pod, "torch", self.torch)
        if command:
            pod["containers"][0]["command"] = command
        if rank_zero_delay:  # As during a pull, the pod has its address and no process.
            pause = f"import os, time; time.sleep({rank_zero_delay} * (os.environ['JOB_COMPLETION_INDEX'] == '0'))"
            pod["initContainers"] = [pod["containers"][0] | {"name": "pull", "command": ["python", "-c", pause]}]
        self.apply(objects)
        self.trainings.append(Training(self, kind, steps))
        return self.trainings[-1]

    def take_node(self, name: str) -> None:
        """The team with the guarantee runs a pod of that name on all GPUs of a node."""
        pods = PODS.format(OWNER)
        self.api.create(pods, {"metadata": {"name": name}, "spec": {"schedulerName": SCHEDULER, "containers": [
            {"name": "c", "image": f"{images.DOMAIN}/pause:1", "resources": {"limits": {GPU: GPUS}}}]}})
        self.until(f"{OWNER}/{name} runs", lambda: self.api.get(f"{pods}/{name}")["status"]["phase"] == "Running")

    def return_node(self, name: str) -> None:
        self.api.delete(f"{PODS.format(OWNER)}/{name}", grace=1)

    def evidence(self) -> Iterator[str]:
        yield from super().evidence()
        for training in self.trainings:
            for log in training.logs():
                yield from log.splitlines()[-20:]

    def clean(self) -> None:
        for training in self.trainings:
            training.close()
        self.trainings = []
        self.api.delete(PODS.format(OWNER))
        if self.ns:
            self.api.call("DELETE", JOBSETS.format(self.ns), {"propagationPolicy": "Background"})
        super().clean()


class Step(NamedTuple):
    time: datetime
    number: int
    loss: float


class Attempt(NamedTuple):
    """What one process of rank 0 has logged."""

    steps: list[Step]
    saved: list[int]
    ranks: int


class Training:
    """A submitted Job or JobSet of the example."""

    def __init__(self, env: TrainingCluster, kind: str, steps: int) -> None:
        self.env, self.name, self.steps = env, f"torch-{kind}", steps
        self.job = f"{self.name}-workers-0" if kind == JOBSET else self.name
        self.url = f"{(JOBSETS if kind == JOBSET else JOBS).format(env.ns)}/{self.name}"
        self.files: dict[Path, TextIO] = {}

    def logs(self) -> Iterator[str]:
        """The files stay open, because the kubelet removes those of a deleted pod."""
        for node in self.env.nodes.values():
            for path in node.directory.glob(f"log/pods/{self.env.ns}_{self.name}-*/*/*.log"):
                if path not in self.files:
                    self.files[path] = path.open(errors="replace")
        for file in self.files.values():
            file.seek(0)
            yield file.read()

    def close(self) -> None:
        for file in self.files.values():
            file.close()

    def attempts(self) -> list[Attempt]:
        """The attempts that have trained, in order."""
        found = []
        for log in "\n".join(self.logs()).split("stdout F starting after ")[1:]:
            lines = re.findall(r"^(\S{19})\S* stdout F step (\d+): loss (\S+)\n", log, re.M)
            steps = [Step(datetime.fromisoformat(time), int(number), float(loss)) for time, number, loss in lines]
            if steps:
                saved = [int(number) for number in re.findall(r"saved step (\d+)\n", log)]
                [ranks] = re.findall(r"with (\d+) ranks on cpu\n", log)
                found.append(Attempt(steps, saved, int(ranks)))
        return sorted(found)

    def wait_step(self, number: int) -> list[dict]:
        """Returns the running pods by rank."""
        def reached() -> bool:
            assert not self.is_complete(), f"{self.name} has ended before the fault"
            return any(attempt.steps[-1].number >= number for attempt in self.attempts())
        self.env.until(f"{self.name} reaches step {number}", reached)
        return self.wait_running()

    def wait_ranks(self, count: int, after: int = 0) -> int:
        """Waits until `count` ranks train, in a later attempt than number `after`. Returns that attempt's number."""
        def reached() -> int:
            assert not self.is_complete(), f"{self.name} has ended too early"
            attempts = self.attempts()
            return len(attempts) if len(attempts) > after and attempts[-1].ranks == count else 0
        return self.env.until(f"{self.name} trains with {count} ranks", reached)

    def wait_running(self, count: int = RANKS) -> list[dict]:
        self.env.until(f"the pods of {self.name} run", lambda: len(self.env.members(self.job, "Running")) == count)
        return self.env.members(self.job, "Running")

    def status(self) -> dict:
        return self.env.api.get(self.url).get("status", {})

    def is_complete(self) -> bool:
        workload = {"status": self.status()}
        assert condition(workload, "Failed")[0] != "True", workload
        return any(condition(workload, name)[0] == "True" for name in ("Complete", "Completed"))

    def final_weights(self) -> str:
        """Waits for the end. Returns a digest of the checkpoint's tensors: the weights and the optimizer's state."""
        self.env.until(f"{self.name} is complete", self.is_complete)
        saved = self.attempts()[-1].saved
        assert saved[-1] == self.steps, f"{self.name} is complete after saving the steps {saved}"
        with zipfile.ZipFile(self.env.volume / f"{self.name}.pt") as checkpoint:
            tensors = [checkpoint.read(name) for name in sorted(checkpoint.namelist()) if "/data/" in name]
        assert tensors, "the checkpoint has no tensors"
        return hashlib.sha256(b"".join(tensors)).hexdigest()
