"""Adds KubeRay and Ray to the fixture of tests/e2e/training, and runs examples/ray."""
import subprocess
from collections.abc import Iterator
from pathlib import Path

from harness import controllers, plane_programs, suite

from . import images, ray_package
from .pytorch import LocalController, TrainingCluster, mount, system_files

EXAMPLE = suite.E2E.parents[1] / "examples/ray"
RAYJOBS = "/apis/ray.io/v1/namespaces/{}/rayjobs"
NAME, WORKERS, TASKS = "ray-tasks", 2, 6
# What a user changes in the manifest: the image and the sizes. With one CPU, a worker runs one task at a time.
EDITS = {
    "example.com/ray:2.61.0": f"{images.DOMAIN}/ray:1",
    "--tasks=480": f"--tasks={TASKS}",
    "cpu: 2, memory: 8Gi": "cpu: 500m, memory: 2Gi",
    "cpu: 16, memory: 64Gi": "cpu: 1, memory: 2Gi",
}
# A raylet aborts if its agents are slow to report ports of their own choice, as on a busy machine.
AGENT_PORTS = {"dashboard-agent-grpc-port": "7001", "runtime-env-agent-port": "7002"}
VARIABLES = (
    "USER=root", "HOME=/tmp", "RAY_USAGE_STATS_ENABLED=0",
    "RAY_DEDUP_LOGS=0",  # The test reads the line of every task.
    "RAY_DEFAULT_OBJECT_STORE_MAX_MEMORY_BYTES=100000000",  # Each pod sees the memory of the whole machine.
    # The dashboard starts many processes at once, which may share less than a core.
    f"RAY_DASHBOARD_STARTUP_TIMEOUT_S={TrainingCluster.patience}",
    f"RAY_DASHBOARD_SUBPROCESS_MODULE_WAIT_READY_TIMEOUT={TrainingCluster.patience}",
)


class ClusterWithRay(TrainingCluster):
    @classmethod
    def programs(cls) -> plane_programs.Programs:
        programs = super().programs()
        site = ray_package.install(programs["torchrun"].with_name("python"))
        addons = Path(subprocess.check_output([suite.E2E / "build-addons", "ray"], text=True).strip())
        return programs | {"ray": site / "bin/ray", "kuberay": addons / "ray"}

    def start_nodes(self, runtime: Path, capture: bool, archive: Path | None) -> None:
        self.site = Path(self.binaries, "ray").readlink().parents[1]
        super().start_nodes(runtime, capture, archive)
        controllers.start_ray(LocalController(self, Path(self.binaries, "kuberay").readlink().parent, "ray"))

    def _images(self, runtime: Path) -> list[bytes]:
        files = [*system_files("libstdc++.so.6"), *(Path("/bin", name) for name in ("bash", "sleep", "uname"))]
        paths = [f"PATH={self.site}/bin:{self.torch}/bin:/bin", f"PYTHONPATH={self.site}"]
        return [*super()._images(runtime), images.pack("ray:1", {}, files, Env=[*paths, *VARIABLES])]

    def submit_rayjob(self) -> "RayJob":
        self.plane.kubectl("-n", self.ns, "create", "configmap", "ray-code", f"--from-file={EXAMPLE}/tasks.py")
        [job] = self.edited(EXAMPLE / "rayjob.yaml", EDITS)
        cluster = job["spec"]["rayClusterSpec"]
        groups = [cluster["headGroupSpec"], *cluster["workerGroupSpecs"]]
        for group in groups:
            group.setdefault("rayStartParams", {}).update(AGENT_PORTS)
        for template in [job["spec"]["submitterPodTemplate"], *(group["template"] for group in groups)]:
            mount(template["spec"], "python", self.torch)
            mount(template["spec"], "ray", self.site)
        self.apply([job])
        return RayJob(self)

    def evidence(self) -> Iterator[str]:
        yield from super().evidence()
        if self.ns:
            yield from (str(job.get("status")) for job in self.api.items(RAYJOBS.format(self.ns)))

    def clean(self) -> None:
        if self.ns:
            self.api.call("DELETE", RAYJOBS.format(self.ns), {"propagationPolicy": "Background"})
            self.until("the RayJobs are gone", lambda: not self.api.items(RAYJOBS.format(self.ns)))
        super().clean()


def role(pod: dict) -> str:
    return pod["metadata"]["labels"].get("ray.io/node-type", "submitter")


class RayJob:
    """The submitted RayJob of the example."""

    def __init__(self, env: ClusterWithRay) -> None:
        self.env = env

    def pods(self, wanted: str) -> list[dict]:
        return [pod for pod in self.env.pods() if role(pod) == wanted]

    def state(self) -> str | None:
        """Fails if KubeRay has had to start the job again."""
        status = self.env.api.get(f"{RAYJOBS.format(self.env.ns)}/{NAME}").get("status", {})
        assert not status.get("failed"), status
        return status.get("jobDeploymentStatus")

    def log(self) -> str:
        return "".join(map(self.env.log, self.pods("submitter")))
