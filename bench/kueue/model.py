"""A model of Kueue's decisions, for histories that are too long to run against the real program.

Modelled: one ClusterQueue per team in one cohort, borrowing without limit, `reclaimWithinCohort: Any`, and Topology
Aware Scheduling down to hosts. Decisions and evictions take no time.
Not here: priorities, fair sharing, flavors, and resources other than GPUs.
Source: Kueue v0.17.0, pkg/scheduler and pkg/cache/queue. stepped.py checks BestEffortFIFO against that program.
"""
import bisect
from collections import Counter, deque

from loads import NODE_GPUS, Job, Load
from outcomes import Outcome, next_event


def shape_of(job: Job) -> Job:
    """No decision depends on a job's times."""
    return Job(0, 0, job.gpus, job.team)


class Cohort:
    def __init__(self, load: Load, strict: bool) -> None:
        self.guarantees, self.strict = load.guarantees, strict
        self.checkpoint_interval = load.checkpoint_interval
        self.now = 0
        self.free = [NODE_GPUS] * load.nodes
        self.used = dict.fromkeys(load.guarantees, 0)
        self.waiting: dict[str, list[Outcome]] = {team: [] for team in load.guarantees}
        self.running: dict[Outcome, list[int]] = {}  # the nodes of each job, in order of admission
        self.by_end: list[Outcome] = []  # the running jobs
        self.shapes: Counter[Job] = Counter()  # of the waiting jobs

    def enqueue(self, outcome: Outcome) -> None:
        """An evicted job returns to its old place in the queue."""
        bisect.insort(self.waiting[outcome.job.team], outcome, key=lambda other: other.number)
        self.shapes[shape_of(outcome.job)] += 1

    def charge(self, outcome: Outcome, sign: int) -> None:
        self.used[outcome.job.team] += sign * outcome.job.gpus
        for node in self.running[outcome]:
            self.free[node] -= sign * outcome.job.pod_gpus
            assert 0 <= self.free[node] <= NODE_GPUS

    def place(self, job: Job) -> list[int]:
        """Returns the first of the nodes that have room for the fewest such pods, or none if the job does not fit."""
        needed = job.pod_gpus
        fitting = sorted((free // needed, node) for node, free in enumerate(self.free) if free >= needed)
        if len(fitting) < job.pods:
            return []
        return [node for _, node in fitting[:job.pods]]

    def would_borrow(self, job: Job) -> bool:
        return self.used[job.team] + job.gpus > self.guarantees[job.team]

    def victims(self, job: Job) -> list[Outcome] | None:
        """Returns the jobs to evict so that `job` fits, or None if it has to wait.

        Takes the latest admissions of teams that still borrow, and then reprieves those that are not in the way."""
        if self.place(job):
            return []
        if self.would_borrow(job):
            return None
        taken, fits = [], False
        for other in reversed(self.running):
            if self.used[other.job.team] > self.guarantees[other.job.team]:
                self.charge(other, -1)
                taken.append(other)
                if fits := bool(self.place(job)):
                    break
        victims = []
        for other in reversed(taken):
            self.charge(other, 1)
            if fits and not self.place(job):
                self.charge(other, -1)
                victims.append(other)
        for victim in victims:
            self.charge(victim, 1)
        return victims if fits else None

    def release(self, outcome: Outcome) -> None:
        self.charge(outcome, -1)
        del self.running[outcome]
        self.by_end.remove(outcome)

    def admit(self, outcome: Outcome, victims: list[Outcome], nodes: list[int]) -> None:
        """Without `nodes`, the job is placed once its victims are gone."""
        for victim in victims:
            victim.evict(self.now, self.checkpoint_interval)
            self.release(victim)
            self.enqueue(victim)
        self.waiting[outcome.job.team].remove(outcome)
        self.shapes[shape_of(outcome.job)] -= 1
        self.running[outcome] = nodes or self.place(outcome.job)
        assert self.running[outcome]
        self.charge(outcome, 1)
        outcome.start = self.now
        bisect.insort(self.by_end, outcome, key=lambda other: (other.end, other.number))

    def admissible_shapes(self) -> dict[Job, list[Outcome]]:
        """Returns the victims of each waiting shape that can start, which spares a long queue a search per job."""
        found = {shape: self.victims(shape) for shape, count in self.shapes.items() if count}
        return {shape: victims for shape, victims in found.items() if victims is not None}

    def try_queues(self) -> bool:
        """Each cycle tries the next job of every queue. Returns True after an eviction, which requeues all jobs.

        A cycle chooses all nodes before it admits any job. A job whose nodes are then taken joins the next cycle."""
        untried = {team: deque(queue) for team, queue in self.waiting.items()}
        admissible = self.admissible_shapes()
        while admissible and any(untried.values()):
            heads = [queue.popleft() for queue in untried.values() if queue]
            chosen = {head: self.place(head.job) for head in heads if shape_of(head.job) in admissible}
            for head in sorted(heads, key=lambda head: (self.would_borrow(head.job), head.number)):
                victims = admissible.get(shape_of(head.job))
                nodes = chosen.get(head, [])
                if any(self.free[node] < head.job.pod_gpus for node in nodes):
                    untried[head.job.team].appendleft(head)
                elif victims is not None:
                    self.admit(head, victims, nodes)
                    if victims:
                        return True
                    admissible = self.admissible_shapes()
                elif self.strict:
                    untried[head.job.team].clear()
        return False


def replay(load: Load, strict: bool = False) -> list[Outcome]:
    """The queues are BestEffortFIFO, or StrictFIFO with `strict`."""
    outcomes = [Outcome(job, number) for number, job in enumerate(load.jobs)]
    cohort, future = Cohort(load, strict), deque(outcomes)
    while future or cohort.running:
        cohort.now, outcome = next_event(cohort.by_end[:1], future)
        if outcome in cohort.running:
            cohort.release(outcome)
        else:
            cohort.enqueue(future.popleft())
        while cohort.try_queues():
            pass
    assert not any(cohort.waiting.values()), "a job is larger than the cluster"
    return outcomes
