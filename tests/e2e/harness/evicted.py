"""evicted - one eviction of a Job or JobSet, and what must become of it."""
from dataclasses import dataclass, field

from .env import condition
from .trials import Trial, gang_labels, is_bound, is_deleted, is_tracked, uid_of

NO_RETRY = {"backoffLimit": 0}


def rule(action: str, **match: object) -> dict:
    """A Job's pod failure policy, by default for disruptions."""
    disrupted = {"onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}
    return {"podFailurePolicy": {"rules": [{"action": action} | (match or disrupted)]}}


@dataclass
class Case:
    spec: dict = field(default_factory=dict)  # of the Job
    size: int = 1
    take: int = 0  # the nodes that the urgent pods need, if not all; the Job is then no gang
    minimum: int = 0  # of an elastic gang
    kind: str = "Job"
    name: str = "work"
    labels: dict = field(default_factory=dict)  # of its pods
    restart_policy: str = "Never"
    max_restarts: int = 0  # of a JobSet
    accelerator: bool = True
    exit_code: int = 143  # at SIGTERM
    slow: bool = False  # A victim runs until its controller has reacted to the deletion.
    lingers: bool = False  # A victim that has ended stays until then.
    peers_crash: bool = False  # at the first SIGTERM
    # The right result. By default the workload returns, and nothing is counted.
    fails: str = ""  # with this reason
    counted: bool = False  # The victims keep their finalizer.

    def submit(self, trial: Trial) -> None:
        if not self.accelerator:
            trial.resources = {"cpu": "4"}
        trial.add_nodes(self.size)
        labels = self.labels | (gang_labels("work", self.minimum) if self.minimum else {})
        spec = trial.job_spec(self.size, labels, restartPolicy=self.restart_policy) | self.spec
        if self.kind == "JobSet":
            policy = {"failurePolicy": {"maxRestarts": self.max_restarts}} if self.max_restarts else {}
            spec = {"replicatedJobs": [{"name": "w", "template": {"spec": spec}}]} | policy
        trial.submit(self.kind, spec, self.size > 1 and not self.take and "scheduling" not in spec, self.name)

    def evict(self, trial: Trial, old: list[dict]) -> list[dict]:
        """Returns the victims once the urgent pods have come and gone."""
        def has_reacted() -> bool:
            failing = condition(trial.workload(), "FailureTarget")[0] == "True"
            return len(trial.pods()) > len(old) or failing or bool(trial.outcome())
        trial.exit_code, trial.may_end = self.exit_code, lambda: False
        trial.preempt(self.take or self.size)
        trial.until("a pod is evicted", lambda: any(map(is_deleted, trial.pods())))
        for peer in trial.running() if self.peers_crash else ():
            trial.end(peer, 1)
        trial.may_end = has_reacted if self.slow else lambda: True
        trial.may_go = has_reacted if self.lingers else lambda: True
        trial.wait_bound(trial.urgent)
        trial.withdraw()
        return [pod for pod in old if condition(trial.current(pod), "DisruptionTarget")[0] == "True"]

    def check_order(self, trial: Trial, victims: list[dict]) -> None:
        """When the first victim is deleted, all have lost their finalizer, unless they shall count."""
        history = trial.history()
        before = {uid_of(pod): pod for pod in history[:next(i for i, pod in enumerate(history) if is_deleted(pod))]}
        tracked = [is_tracked(before[uid_of(pod)]) for pod in victims]
        assert tracked == [self.counted] * (self.take or self.size), f"which victims were tracked: {tracked}"

    def __call__(self, trial: Trial) -> None:
        self.submit(trial)
        old = trial.wait_running(self.size)
        began = self.kind != "JobSet" and trial.until("the Job has begun", lambda: trial.status().get("startTime"))
        victims = self.evict(trial, old)
        self.check_order(trial, victims)
        if self.fails:
            assert trial.until("the workload ends", trial.outcome) == self.fails, trial.status()
            assert not self.counted or len(trial.pods()) == self.size, "it has got another pod"
            return
        restarts = int(self.counted and self.kind == "JobSet")
        lost = old if restarts else victims
        trial.until("the old pods are deleted", lambda: all(is_deleted(trial.current(pod)) for pod in lost))
        trial.wait_running(self.size)
        started = [pod for pod in trial.pods() if is_bound(pod)]
        assert restarts or len(started) == self.size + len(lost), f"{len(started)} pods have started"
        trial.complete(failures=len(victims) if self.counted and not restarts else 0)
        status = trial.status()
        assert status.get("restarts", 0) == restarts, status
        assert not began or status["startTime"] == began, "activeDeadlineSeconds has begun anew"
