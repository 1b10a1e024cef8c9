"""Times and costs of both stacks in real time, one after the other, with the real Job controller.

The nodes are simulated, so pods start and stop at once. Times and writes come from the API server's audit log.
"""
import os
import random
import sys
import time
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

from harness import procs
from harness.hollow import GracefulNodes
from loads import DAY, GPU, Job, Load
from outcomes import Line
from stacks import LOCAL_QUEUE, Object, Stack, build_kueue, workspace

GUARANTEES = {"red": 32, "green": 48, "blue": 48}
OWN_PROGRAMS = {"kueue", "kube-scheduler", "muster"}
SAMPLES = 6
TIMEOUT_S = 180


def mixed_load() -> Load:
    """Sixty jobs in 30 seconds, at about 80 % load before any latency."""
    rng = random.Random(1)
    sizes = [1, 1, 1, 2, 4, 8, 8, 8, 16, 32] * 6
    rng.shuffle(sizes)
    jobs = [Job(i // 2, rng.randint(4, 9), gpus, rng.choice(list(GUARANTEES))) for i, gpus in enumerate(sizes)]
    return Load(jobs, GUARANTEES)


def manifest(name: str, job: Job, marks: Object) -> Object:
    """A Job that survives evictions on either stack."""
    container = {"name": "worker", "image": "pause", "command": ["sleep", str(job.duration)],
                 "resources": {"limits": {GPU: job.pod_gpus}}}
    evicted = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}
    return {"metadata": {"name": name, **marks}, "spec": {
        "parallelism": job.pods, "completions": job.pods, "completionMode": "Indexed",
        "backoffLimitPerIndex": 6, "maxFailedIndexes": 0, "podFailurePolicy": {"rules": [evicted]},
        "template": {"spec": {"restartPolicy": "Never", "containers": [container]}}}}


def proc_files(name: str) -> dict[str, str]:
    return {program.name: Path(f"/proc/{program.process.pid}/{name}").read_text() for program in procs._running}


def cpu_seconds() -> dict[str, float]:
    user_and_system = slice(13, 15)
    return {name: sum(map(int, text.split()[user_and_system])) / os.sysconf("SC_CLK_TCK")
            for name, text in proc_files("stat").items()}


def peak_mib() -> dict[str, float]:
    return {name: int(text.partition("VmHWM:")[2].split()[0]) / 1024 for name, text in proc_files("status").items()}


def own(by_program: dict[str, float]) -> float:
    return sum(value for name, value in by_program.items() if name in OWN_PROGRAMS)


def seconds_to_bind(audit: list[Object], name: str) -> float:
    """From the request that creates the Job to the binding of its last pod."""
    stamps = []
    for event in audit:
        if event["responseStatus"]["code"] != 201:
            continue
        target = event["objectRef"]
        if target["resource"] == "jobs" and target["name"] == name:
            stamps.append(event["requestReceivedTimestamp"])
        elif target.get("subresource") == "binding" and target["name"].startswith(f"{name}-"):
            stamps.append(event["stageTimestamp"])
    assert len(stamps) > 1, f"the audit log lacks Job {name} or its bindings"
    times = [datetime.fromisoformat(stamp.removesuffix("Z")) for stamp in stamps]
    return (max(times) - min(times)).total_seconds()


class Trial:
    """`marks` is the metadata that makes the stack treat a Job as a whole."""

    def __init__(self, stack: Stack, marks: Object) -> None:
        self.stack, self.marks = stack, marks
        self.nodes = GracefulNodes(stack.api).start()
        self.submitted = 0

    def submit(self, job: Job) -> str:
        self.submitted += 1
        name = f"job{self.submitted}"
        self.stack.api.create(f"/apis/batch/v1/namespaces/{job.team}/jobs", manifest(name, job, self.marks))
        return name

    def await_bindings(self, name: str, job: Job) -> None:
        def bound() -> bool:
            with self.nodes.lock:
                return sum(f"/{name}-" in pod for pod in self.nodes.names.values()) >= job.pods
        procs.until(f"{name} is bound", TIMEOUT_S, bound)

    def await_completions(self) -> None:
        procs.until("all Jobs are complete", TIMEOUT_S, every=1, condition=lambda: all(
            "completionTime" in job["status"] for job in self.stack.api.items("/apis/batch/v1/jobs")))

    def time_each(self, jobs: list[Job]) -> list[float]:
        names = []
        for job in jobs:
            names.append(self.submit(job))
            self.await_bindings(names[-1], job)
            time.sleep(1.5)  # Kueue and the Job controller batch their work for a second.
        audit = self.stack.plane.audit()
        return [seconds_to_bind(audit, name) for name in names]

    def bind(self, gpus: int, samples: int) -> list[float]:
        times = self.time_each([Job(0, 0, gpus, "blue")] * samples)
        self.await_completions()
        return times

    def costs(self) -> Line:
        """The totals leave out the writes of the API server, and of this script with its simulated kubelets."""
        jobs = self.stack.load.jobs
        events_before, cpu_before, begin = len(self.stack.plane.audit()), cpu_seconds(), time.monotonic()
        for job in jobs:
            time.sleep(max(0, begin + job.submit - time.monotonic()))
            self.submit(job)
        self.await_completions()
        time.sleep(2)  # for the writes that follow the last completion
        cpu = {name: seconds - cpu_before[name] for name, seconds in cpu_seconds().items()}
        authors = [event.get("userAgent", "").split("/")[0] for event in self.stack.plane.audit()[events_before:]]
        writes = {name: authors.count(name) / len(jobs) for name in cpu if name != "kube-apiserver"}
        return {"own_writes_per_job": own(writes), "all_writes_per_job": sum(writes.values()),
                "own_cpu_s": own(cpu), "all_cpu_s": sum(cpu.values()), "own_peak_mib": own(peak_mib())}

    def reclaim(self) -> list[float]:
        """One team fills the cluster, and the others take their GPUs back. Leaves the cluster full."""
        borrower = Job(0, DAY, 16, "red")
        names = [self.submit(borrower) for _ in range(self.stack.load.nodes // borrower.pods)]
        for name in names:
            self.await_bindings(name, borrower)
        time.sleep(3)  # until the Jobs report their pods as ready
        return self.time_each([borrower._replace(team=team) for team in ("green", "blue") * (SAMPLES // 2)])

    def run(self) -> Line:
        self.bind(1, samples=1)  # The first Job waits for the programs to start.
        line: Line = {"bind_pod_s": self.bind(1, SAMPLES), "bind_gang_s": self.bind(32, SAMPLES)}
        line |= self.costs()
        line["reclaim_s"] = self.reclaim()
        self.nodes.stop()
        return line | {"load_average": os.getloadavg()[0], "cores": os.cpu_count()}


def measure(muster: Path) -> Iterator[Line]:
    addons = build_kueue()
    for scheduler in "kueue", "muster":
        print(f"measuring {scheduler}", file=sys.stderr)
        with workspace() as folder:
            stack = Stack(folder, mixed_load(), audited=True)
            stack.start_job_controller()
            if scheduler == "kueue":
                stack.start_kube_scheduler()
                stack.start_kueue(addons, "info", waitForPodsReady={"timeout": "5m", "blockAdmission": False})
                marks = {"labels": {"kueue.x-k8s.io/queue-name": LOCAL_QUEUE}}
            else:
                stack.start_muster(muster)
                marks = {"annotations": {"scheduling.muster/gang": "true"}}
            yield {"scheduler": scheduler, **Trial(stack, marks).run()}
