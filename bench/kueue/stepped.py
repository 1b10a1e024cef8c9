"""Checks the model against the real Kueue, on a clock that stands still while Kueue decides.

No latency counts as a wait. The jobs are Workloads without pods, and this module acts as their controller.
"""
import json
import sys
import time
from collections import deque
from collections.abc import Iterator
from pathlib import Path

import loads
import model
from harness.env import condition
from loads import GPU
from outcomes import Line, Outcome, figures, next_event
from progress import LOG_LEVEL, Progress
from stacks import KUEUE, LOCAL_QUEUE, Stack, build_kueue, workspace

STEP_TIMEOUT_S = 300


def name_of(outcome: Outcome) -> str:
    return f"job{outcome.number}"


def workloads_of(outcome: Outcome) -> str:
    return f"/apis/{KUEUE}/namespaces/{outcome.job.team}/workloads"


class Replay:
    def __init__(self, stack: Stack, addons: Path) -> None:
        self.api = stack.api
        self.log, self.log_offset = stack.start_kueue(addons, LOG_LEVEL), 0
        self.progress = Progress()
        self.now = 0
        self.outcomes = [Outcome(job, number) for number, job in enumerate(stack.load.jobs)]
        self.waiting: dict[str, Outcome] = {}
        self.running: dict[str, Outcome] = {}

    def submit(self, outcome: Outcome) -> None:
        name, job = name_of(outcome), outcome.job
        pod = {"spec": {"containers": [{"name": "worker", "resources": {"requests": {GPU: job.pod_gpus}}}]}}
        self.api.create(workloads_of(outcome), {
            "apiVersion": KUEUE, "kind": "Workload", "metadata": {"name": name},
            "spec": {"queueName": LOCAL_QUEUE, "podSets": [{"name": "main", "count": job.pods, "template": pod}]}})
        self.waiting[name] = outcome
        self.progress.submitted.add(name)

    def finish(self, name: str) -> None:
        path = f"{workloads_of(self.running.pop(name))}/{name}"
        assert "admission" in self.api.get(path)["status"], f"the log and the API disagree about {name}"
        self.api.delete(path)
        self.progress.released.add(name)

    def evict(self, name: str) -> None:
        """Returns the quota, as Kueue does for a Job whose pods are gone.

        The API decides, because a late write of the admission can undo an eviction, which Kueue then repeats."""
        outcome = self.running.get(name) or self.waiting[name]
        path = f"{workloads_of(outcome)}/{name}/status"
        workload = self.api.get(path)
        if "admission" not in workload["status"] or condition(workload, "Evicted")[0] != "True":
            return
        if name in self.running:
            self.waiting[name] = self.running.pop(name)
            outcome.evict(self.now)
        conditions = workload["status"]["conditions"]
        for entry in conditions:
            if entry["type"] in ("QuotaReserved", "Admitted"):
                entry.update(status="False", reason="Pending")
        self.api.patch(path, {"status": {"admission": None, "conditions": conditions}})
        self.progress.released.add(name)

    def read_log(self) -> None:
        with self.log.open("rb") as file:
            file.seek(self.log_offset)
            for line in file:
                if not line.endswith(b"\n"):
                    break
                self.log_offset += len(line)
                if line.startswith(b"{"):
                    self.progress.read(json.loads(line))

    def settle(self) -> Iterator[None]:
        deadline = time.monotonic() + STEP_TIMEOUT_S
        while not self.progress.settled(jobs_wait=bool(self.waiting)):
            if time.monotonic() > deadline:
                sys.exit(f"bench/kueue: Kueue has not settled within {STEP_TIMEOUT_S} s: {self.progress}")
            yield
            self.read_log()
            while self.progress.admitted:
                name = self.progress.admitted.pop()
                self.running[name] = self.waiting.pop(name)
                self.running[name].start = self.now
            # A victim's own admission may still be in flight.
            while self.progress.preempted and not self.progress.assumed:
                self.evict(self.progress.preempted.pop())

    def steps(self) -> Iterator[None]:
        """Plays the whole load, and yields whenever it has to wait."""
        future = deque(self.outcomes)
        while future or self.running:
            self.now, outcome = next_event(self.running.values(), future)
            if name_of(outcome) in self.running:
                self.finish(name_of(outcome))
            else:
                next_second = int(time.time()) + 1  # Kueue orders submissions and admissions by whole seconds.
                while time.time() < next_second:
                    yield
                self.submit(future.popleft())
            yield from self.settle()
        assert not self.waiting, f"Kueue never admitted {list(self.waiting)}"


def play_together(replays: dict[str, Replay]) -> Iterator[str]:
    """Yields the title of each replay as it ends. The replays take turns, because each mostly waits."""
    active = {title: replay.steps() for title, replay in replays.items()}
    report_at = 0.0
    while active:
        if time.monotonic() > report_at:
            report_at = time.monotonic() + 60
            print(*(f"{title}: hour {replays[title].now // loads.HOUR}" for title in active), sep="; ", file=sys.stderr)
        time.sleep(0.05)
        for title, steps in list(active.items()):
            try:
                next(steps)
            except StopIteration:
                del active[title]
                yield title


def check(data: Path, days: list[int], cases: list[str]) -> Iterator[Line]:
    chosen = {f"day {day}": loads.checked_day(data, day) for day in days}
    chosen |= {name: loads.CHECKED_CASES[name](data) for name in cases}
    addons = build_kueue()
    with workspace() as folder:
        replays = {title: Replay(Stack(folder / title.replace(" ", "-"), load, audited=False), addons)
                   for title, load in chosen.items()}
        for title in play_together(replays):
            real, modelled = replays[title].outcomes, model.replay(chosen[title])
            same = sum(a.wait == b.wait for a, b in zip(real, modelled, strict=True))
            yield {"scheduler": "kueue", "load": title, **figures(chosen[title], real),
                   "waits_s": [outcome.wait for outcome in real]}
            yield {"scheduler": "model", "load": title, **figures(chosen[title], modelled), "same_waits": same}
