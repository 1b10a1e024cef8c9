"""The fixture of tests/e2e/training: the cluster with JobSet, PyTorch and two teams, and runs of examples/pytorch."""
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
from harness.env import PODS, condition

from . import images, machine
from .cluster import GPU, GPUS, JOBS, Cluster

EXAMPLE = suite.E2E.parents[1] / "examples/pytorch"
VERSION = "2.13"
PACKAGES = (f"pytorch={VERSION}=cpu_generic*", "numpy", "python=3.12")
# conda-forge's programs expect these of the system.
GLIBC = ("libm.so.6", "libpthread.so.0", "libdl.so.2", "librt.so.1", "libutil.so.1", "libresolv.so.2")
JOBSETS = "/apis/jobset.x-k8s.io/v1alpha2/namespaces/{}/jobsets"
JOB, JOBSET = "job", "jobset"
OWNER = "owner"  # the namespace and queue of the team with a guarantee
RANKS, STEPS = 2, 80
# What a user changes in the manifests: the image and the sizes.
EDITS = {
    f"example.com/pytorch:{VERSION}": f"{images.DOMAIN}/pytorch:1",
    "4  # pods": str(RANKS),
    "--nproc-per-node=8": "--nproc-per-node=1",
    "--steps=1200": f"--steps={STEPS}",
    "cpu: 16, memory: 64Gi": "cpu: 1, memory: 1Gi",
}


class LocalController(controllers.Controller):
    def endpoint(self, path: str) -> dict:
        """This cluster's certificate has the name of loopback, but not its address."""
        return super().endpoint(path) | {"url": f"https://localhost:{self.port}{path}"}


class TrainingCluster(Cluster):
    patience = 600
    drivers = ("device-plugin",)
    chart_values = {"queues": {"list": [{"name": OWNER, "namespaces": [OWNER], "guarantee": {GPU: GPUS}}]}}

    @classmethod
    def programs(cls) -> plane_programs.Programs:
        torch = conda.install(machine.CACHE.absolute() / f"pytorch-{VERSION}", PACKAGES, ["torchrun"])
        addons = Path(subprocess.check_output([suite.E2E / "build-addons", "jobset"], text=True).strip())
        return super().programs() | {"torchrun": torch / "torchrun", "jobset": addons / "jobset"}

    def start_nodes(self, runtime: Path, capture: bool, archive: Path | None) -> None:
        self.torch = Path(self.binaries, "torchrun").readlink().parents[1]
        self.trainings: list[Training] = []
        self.reference: str | None = None  # the weights of an undisturbed run
        super().start_nodes(runtime, capture, archive)
        controllers.start_jobset(LocalController(self, Path(self.binaries, "jobset").readlink().parent, "jobset"))
        self.api.create("/api/v1/namespaces", {"metadata": {"name": OWNER}})

    def _images(self, runtime: Path) -> list[bytes]:
        """The pods mount PyTorch from the machine, which saves a copy of 1 GB for each node."""
        shell = Path("/bin/sh")
        libc = next(Path(path) for path in images.libraries(shell) if "libc.so" in path)
        variables = [f"PATH={self.torch}/bin:/bin", "USER=root", "OMP_NUM_THREADS=1"]
        image = images.pack("pytorch:1", {}, [shell, *map(libc.with_name, GLIBC)], Env=variables)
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

    def submit(self, kind: str, command: list[str] | None = None) -> "Training":
        text = (EXAMPLE / f"{kind}.yaml").read_text()
        for old, new in EDITS.items():
            assert old in text, f"{kind}.yaml no longer has {old!r}"
            text = text.replace(old, new)
        manifest = Path(self.plane.path(f"{kind}.yaml"))
        manifest.write_text(text)
        objects = list(controllers.manifests(self, "-n", self.ns, "-f", manifest))
        job = objects[-1] if kind == JOB else objects[-1]["spec"]["replicatedJobs"][0]["template"]
        pod = job["spec"]["template"]["spec"]
        [container] = pod["containers"]
        pod["volumes"].append({"name": "torch", "hostPath": {"path": str(self.torch)}})
        container["volumeMounts"].append({"name": "torch", "mountPath": str(self.torch), "readOnly": True})
        if command:
            container["command"] = command
        self.plane.kubectl("apply", "-f", "-", input="\n".join(map(json.dumps, objects)))
        self.trainings.append(Training(self, kind))
        return self.trainings[-1]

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
    """What one pod of rank 0 has logged."""

    steps: list[Step]
    saved: list[int]


class Training:
    """A submitted Job or JobSet of the example."""

    def __init__(self, env: TrainingCluster, kind: str) -> None:
        self.env, self.name = env, f"torch-{kind}"
        self.job = self.name if kind == JOB else f"{self.name}-workers-0"
        self.url = f"{(JOBS if kind == JOB else JOBSETS).format(env.ns)}/{self.name}"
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
        for log in self.logs():
            lines = re.findall(r"^(\S{19})\S* stdout F step (\d+): loss (\S+)\n", log, re.M)
            steps = [Step(datetime.fromisoformat(time), int(number), float(loss)) for time, number, loss in lines]
            if steps:
                found.append(Attempt(steps, [int(number) for number in re.findall(r"saved step (\d+)\n", log)]))
        return sorted(found)

    def wait_step(self, number: int) -> list[dict]:
        """Returns the running pods by rank."""
        def reached() -> bool:
            assert not self.is_complete(), f"{self.name} has ended before the fault"
            return any(attempt.steps[-1].number >= number for attempt in self.attempts())
        self.env.until(f"{self.name} reaches step {number}", reached)
        return self.wait_running()

    def wait_running(self) -> list[dict]:
        self.env.until(f"the pods of {self.name} run", lambda: len(self.env.members(self.job, "Running")) == RANKS)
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
        assert saved[-1] == STEPS, f"{self.name} is complete after saving the steps {saved}"
        with zipfile.ZipFile(self.env.volume / f"{self.name}.pt") as checkpoint:
            tensors = [checkpoint.read(name) for name in sorted(checkpoint.namelist()) if "/data/" in name]
        assert tensors, "the checkpoint has no tensors"
        return hashlib.sha256(b"".join(tensors)).hexdigest()
