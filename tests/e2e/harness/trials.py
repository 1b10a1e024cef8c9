"""trials - Jobs that muster evicts, each with a namespace and nodes of its own, so that many run side by side.

A trial is the kubelet of its deleted pods. Its checks read the watches' history, so they miss no state.
"""
import collections
import contextlib
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from . import conda, procs
from .api import ApiError
from .controllers import Controller, start_jobset
from .env import PODS, SCHEDULER, Env, condition
from .hollow import TROUBLE, Hollow, now, report
from .tap import Skip

TRACKING = "batch.kubernetes.io/job-tracking"
GPU = "amd.com/gpu"  # The README's Job has no node selector, and must not find the nodes of other trials.
GANG_LABEL = "pod-group.scheduling.sigs.k8s.io/"
CLASSES = "/apis/scheduling.k8s.io/v1/priorityclasses"
VERSIONS = {"Job": "batch/v1", "CronJob": "batch/v1", "JobSet": "jobset.x-k8s.io/v1alpha2"}
OLDEST, PLAIN, WORKLOADS = "v1.29", "default feature gates", "WorkloadWithJob"
PATIENCE = 120  # seconds


def name_of(item: dict) -> str:
    return item["metadata"]["name"]


def uid_of(item: dict) -> str:
    return item["metadata"]["uid"]


def is_tracked(pod: dict) -> bool:
    return TRACKING in pod["metadata"].get("finalizers", [])


def is_deleted(pod: dict) -> bool:
    return "deletionTimestamp" in pod["metadata"]


def is_bound(pod: dict) -> bool:
    return "nodeName" in pod["spec"]


def has_ended(pod: dict) -> bool:
    return pod["status"]["phase"] in ("Succeeded", "Failed")


def gang_labels(name: str, minimum: int) -> dict[str, str]:
    return {f"{GANG_LABEL}name": name, f"{GANG_LABEL}min-available": str(minimum)}


class History:
    """Every version of one kind's objects from now on, by namespace and in order."""

    def __init__(self, api, path: str) -> None:
        self.api, self.path, self.stopping = api, path, threading.Event()
        self.versions: dict[str, list[dict]] = collections.defaultdict(list)
        self.gone: set[str] = set()
        self.position = api.get(f"{path}?limit=1")["metadata"]["resourceVersion"]
        threading.Thread(target=self._follow, daemon=True).start()

    def _follow(self) -> None:
        while not self.stopping.wait(0.1):
            with contextlib.suppress(*TROUBLE):
                for kind, item in self.api.watch(self.path, self.position):
                    if self.stopping.is_set():
                        return
                    assert kind != "ERROR", item
                    self.position = item["metadata"]["resourceVersion"]
                    if kind != "BOOKMARK":
                        self.versions[item["metadata"]["namespace"]].append(item)
                    if kind == "DELETED":
                        self.gone.add(uid_of(item))

    def latest(self, namespace: str) -> list[dict]:
        """The last version of each object, also of those that have gone, in order of creation."""
        return list({uid_of(item): item for item in list(self.versions[namespace])}.values())


class Trials:
    """What the trials of one test share."""

    def __init__(self, env: Env, kinds: tuple[str, ...]) -> None:
        self.env, self.all = env, list[Trial]()
        self.histories = {kind: History(env.api, f"/apis/{VERSIONS[kind]}/{kind.lower()}s") for kind in kinds}
        self.histories["Pod"] = History(env.api, "/api/v1/pods")

    def add(self, name: str) -> "Trial":
        trial = Trial(self, name)
        self.all.append(trial)
        return trial

    def side_by_side(self, plays: dict[str, Callable[["Trial"], None]]) -> None:
        """Runs all to their end, and then reports each that has failed."""
        def attempt(name: str) -> str:
            trial = self.add(name)
            try:
                plays[name](trial)
            except Exception:
                return f"{name}: {traceback.format_exc(limit=-4)}"
            return ""
        with ThreadPoolExecutor(len(plays)) as pool:
            failures = [text for text in pool.map(attempt, plays) if text]
        assert not failures, f"{len(failures)} of {len(plays)} cases failed\n" + "\n".join(failures)


@contextlib.contextmanager
def trials(env: Env, kinds: tuple[str, ...] = ("Job",)) -> Iterator[Trials]:
    if env.stand_in:
        raise Skip("kube-scheduler's evictions use a Job's retries")
    env.api.create(CLASSES, {"metadata": {"name": env.namespace()}, "value": 10})
    shared = Trials(env, kinds)
    try:
        yield shared
    finally:
        for history in shared.histories.values():
            history.stopping.set()
        env.api.delete(f"{CLASSES}/{env.ns}")
        if not isinstance(env.hollow, QuietNodes):  # Other tests share this control plane.
            for trial in shared.all:
                trial.remove()


class Trial:
    """One workload, and the urgent pods that evict it. Each pod takes a whole node."""

    def __init__(self, shared: Trials, name: str) -> None:
        self.env, self.api, self.histories = shared.env, shared.env.api, shared.histories
        self.ns, self.kind = f"{self.env.ns}-{name}", "Job"
        self.nodes: list[str] = []
        self.urgent: list[str] = []
        self.labels: dict[str, str] = {}  # of the workload
        self.resources = {GPU: "8"}
        self.exit_code = 143  # of a deleted pod
        self.may_end = self.may_go = lambda: True  # whether deleted pods end, and are then removed
        self.ended: set[str] = set()
        self.removed: set[str] = set()
        self.serial = 0
        self.api.create("/api/v1/namespaces", {"metadata": {"name": self.ns}})
        self.env.hollow.tended.add(self.ns)

    def remove(self) -> None:
        self.env.hollow.tended.discard(self.ns)
        options = {"gracePeriodSeconds": 0, "propagationPolicy": "Background"}
        for kind in sorted({self.kind, "Job"}, reverse=True):
            self.api.call("DELETE", self.collection(kind), options)

        def empty() -> bool:
            return not self.api.call("DELETE", PODS.format(self.ns), options)["items"]
        procs.until(f"the pods of {self.ns} are gone", PATIENCE, empty, every=0.3)
        for node in self.nodes:
            self.env.hollow.nodes.remove(node)
            self.api.delete(f"/api/v1/nodes/{node}")

    # --- what a trial creates ---

    def collection(self, kind: str) -> str:
        return f"/apis/{VERSIONS[kind]}/namespaces/{self.ns}/{kind.lower()}s"

    def path(self, pod: dict) -> str:
        return f"{PODS.format(self.ns)}/{name_of(pod)}"

    def add_nodes(self, count: int, role: str = "main") -> None:
        """Urgent pods take only the nodes of the role "main"."""
        self.nodes += self.env.hollow.add_nodes(
            count, f"{self.ns}-{role}", labels={"trial": self.ns, "role": role},
            extended={name: size for name, size in self.resources.items() if name != "cpu"})

    def pod_spec(self, **more: object) -> dict:
        """The grace period outlasts the test, so no victim is ever overdue."""
        return {"schedulerName": SCHEDULER, "restartPolicy": "Never", "terminationGracePeriodSeconds": 1800,
                "nodeSelector": {"trial": self.ns},
                "containers": [{"name": "c", "image": "pause", "resources": {"limits": self.resources}}], **more}

    def job_spec(self, size: int, labels: dict | None = None, **pod: object) -> dict:
        return {"parallelism": size, "completions": size,
                "template": {"metadata": {"labels": labels or {}}, "spec": self.pod_spec(**pod)}}

    def submit(self, kind: str, spec: dict, gang: bool, name: str = "work") -> None:
        """`spec` is that of a Job, except for a JobSet."""
        meta = {"labels": self.labels, "annotations": {"scheduling.muster/gang": str(gang).lower()}}
        if kind == "CronJob":
            spec = {"schedule": "@yearly", "jobTemplate": {"metadata": meta, "spec": spec}}
        self.api.create(f"{self.collection(kind)}?fieldValidation=Strict", {
            "apiVersion": VERSIONS[kind], "kind": kind, "metadata": meta | {"name": name}, "spec": spec})
        if kind == "CronJob":  # Its controller makes up for a missed run at once.
            long_ago = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 400 * 86400))
            self.api.patch(f"{self.collection(kind)}/{name}/status", {"status": {"lastScheduleTime": long_ago}})
        else:
            self.kind = kind

    def start(self, size: int = 1, **spec: object) -> list[dict]:
        """Runs a Job without retries, which is a gang if it has several pods. Returns them."""
        self.add_nodes(size)
        self.submit("Job", self.job_spec(size) | {"backoffLimit": 0} | spec, size > 1)
        return self.wait_running(size)

    def add_pod(self, prefix: str, spec: dict, labels: dict | None = None) -> str:
        self.serial += 1
        name = f"{prefix}-{self.serial}"
        self.api.create(PODS.format(self.ns), {"metadata": {"name": name, "labels": labels or {}}, "spec": spec})
        return name

    def preempt(self, count: int = 1) -> None:
        labels = gang_labels(f"urgent-{self.serial}", count) if count > 1 else None
        spec = self.pod_spec(priorityClassName=self.env.ns, nodeSelector={"trial": self.ns, "role": "main"})
        self.urgent = [self.add_pod("urgent", spec, labels) for _ in range(count)]

    def withdraw(self) -> None:
        for name in self.urgent:
            self.api.delete(f"{PODS.format(self.ns)}/{name}", 0)

    # --- what the watches have shown ---

    def history(self) -> list[dict]:
        """The versions of the workload's pods."""
        return [pod for pod in list(self.histories["Pod"].versions[self.ns]) if self.is_member(pod)]

    @staticmethod
    def is_member(pod: dict) -> bool:
        return "job-name" in pod["metadata"].get("labels", {})

    def pods(self) -> list[dict]:
        """All pods that the workload has ever had."""
        return list(filter(self.is_member, self.histories["Pod"].latest(self.ns)))

    def current(self, pod: dict) -> dict:
        return next(one for one in self.pods() if uid_of(one) == uid_of(pod))

    def running(self) -> list[dict]:
        return [pod for pod in self.pods()
                if pod["status"]["phase"] == "Running" and not is_deleted(pod) and uid_of(pod) not in self.ended]

    def workload(self) -> dict:
        return (self.histories[self.kind].latest(self.ns) or [{}])[-1]

    def status(self) -> dict:
        return self.workload().get("status", {})

    def outcome(self) -> str:
        """Returns "Complete", the reason of a failure, or "" while the workload goes on."""
        workload = self.workload()
        if "True" in (condition(workload, "Complete")[0], condition(workload, "Completed")[0]):
            return "Complete"
        failed, reason, _ = condition(workload, "Failed")
        return reason if failed == "True" else ""

    # --- the kubelet ---

    def end(self, pod: dict, code: int) -> None:
        self.ended.add(uid_of(pod))
        try:
            report(self.api, pod, "Failed" if code else "Succeeded", False,
                   {"exitCode": code, "reason": "Error", "finishedAt": now()})
        except ApiError as error:
            if error.status != 404:
                raise

    def tend(self) -> None:
        for pod in self.pods():
            if not is_bound(pod) or not is_deleted(pod) or uid_of(pod) in self.removed:
                continue
            if uid_of(pod) not in self.ended and self.may_end():
                self.end(pod, self.exit_code)
            if uid_of(pod) in self.ended and self.may_go():
                self.removed.add(uid_of(pod))
                self.api.delete(self.path(pod), 0, uid_of(pod))

    # --- waiting ---

    def until(self, what: str, holds: Callable[[], object], seconds: float = PATIENCE):
        def step() -> object:
            self.tend()
            return holds()
        try:
            return procs.until(f"{self.ns}: {what}", seconds, step, every=0.2)
        except AssertionError as error:
            pods = [(name_of(pod), pod["status"]["phase"], "deleted" * is_deleted(pod), "tracked" * is_tracked(pod),
                     condition(pod, "PodScheduled")[2]) for pod in self.histories["Pod"].latest(self.ns)]
            raise AssertionError(f"{error}\n{self.status()}\n{pods}") from None

    def wait_running(self, count: int, seconds: float = PATIENCE) -> list[dict]:
        def enough() -> list[dict] | None:
            assert not self.outcome(), f"{self.ns}: the {self.kind} has ended"
            return pods if len(pods := self.running()) == count else None
        return self.until(f"{count} pods run", enough, seconds)

    def wait_bound(self, names: list[str]) -> None:
        self.until(f"{names} are bound", lambda: {*names} <= {
            name_of(pod) for pod in self.histories["Pod"].latest(self.ns) if is_bound(pod)})

    def catch_up(self) -> None:
        """Returns when muster has bound a new pod, and so has seen all earlier changes of pods."""
        container = {"name": "c", "image": "pause"}
        self.wait_bound([self.add_pod("marker", {"schedulerName": SCHEDULER, "containers": [container]})])

    def complete(self, failures: int = 0, succeeded: int = 0) -> None:
        """Lets each pod succeed that runs from now on. The final counts show what the controller has counted."""
        def ended() -> str:
            nonlocal succeeded
            for pod in self.running():
                self.end(pod, 0)
                succeeded += 1
            return self.outcome()
        assert self.until(f"the {self.kind} ends", ended) == "Complete", self.status()

        def last_job() -> dict | None:
            job = self.histories["Job"].latest(self.ns)[-1]
            return job if condition(job, "Complete")[0] == "True" else None
        job = self.until("the Job is complete", last_job)
        wanted = job["spec"].get("completions", job["spec"]["parallelism"])
        counts = job["status"]["succeeded"], job["status"].get("failed", 0)
        assert succeeded == wanted and counts == (wanted, failures), f"{succeeded} pods did their work: {job['status']}"


class QuietNodes(Hollow):
    """For a control plane without the node controller."""

    def _heartbeats(self) -> None:
        pass


def oldest_programs(binaries: str) -> Path:
    minor = OLDEST.removeprefix("v")
    return conda.install(Path(binaries).parent / f"k8s-{minor}", [f"kubernetes-server={minor}"],
                         ["kube-apiserver", "kube-controller-manager"])


@contextlib.contextmanager
def own_plane(outer: Env, flavour: str, addons: Path | None = None) -> Iterator[Env]:
    """A second control plane, with only the controllers that Jobs need. With `addons`, it also has JobSet's."""
    env = Env(outer.binaries, outer.plane.path(f"plane-{outer.namespace()}"), outer.command, outer.root)
    env.notes, server, controllers = outer.notes, env.plane.apiserver.argv, env.plane.controllers.argv
    if flavour == OLDEST:
        programs = oldest_programs(outer.binaries)
        server[0], controllers[0] = str(programs / "kube-apiserver"), str(programs / "kube-controller-manager")
    if flavour != WORKLOADS:
        gated = [(argv, "--feature-gates") for argv in (server, controllers, env.plane.scheduler.argv)]
        for argv, flag in *gated, (server, "--runtime-config"):
            del argv[argv.index(flag):argv.index(flag) + 2]
    server += ["--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"]
    # By default, all Jobs would share 20 requests a second.
    controllers += ["--controllers=job,cronjob,ttl-after-finished,garbagecollector",
                    "--kube-api-qps=500", "--kube-api-burst=500", "--concurrent-job-syncs=20"]
    env.hollow = QuietNodes(env.api)
    # v1.29 cannot compile a rule of JobSet's CRD.
    jobset = addons and Controller(env, addons, "jobset", cel=flavour != OLDEST)
    try:
        env.plane.start(controllers=False)
        env.note(env.api.get("/version")["gitVersion"])
        if jobset:  # first, because the garbage collector looks for new kinds only every 30 s
            start_jobset(jobset)
        env.plane.controllers.start()
        env.hollow.start().add_nodes(1)
        env.deploy("second-scheduler")
        yield env
        env.check_permissions()
    finally:
        outer.schedulers += env.schedulers  # The outer fixture checks them, and shows their logs.
        outer.proxies += env.proxies
        for scheduler in env.schedulers:
            scheduler.stop()
        if jobset and jobset.program:
            jobset.program.stop()
        env.hollow.stop()
        env.plane.stop()
