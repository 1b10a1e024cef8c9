"""Reads from Kueue's log what it has decided, and whether it has finished deciding.

The API does not show when Kueue is idle, and a pause of any fixed length can be too short on a busy machine.
Source: the messages of Kueue v0.17.8 at level 3. If a release renames one, a step never settles, and the run fails.
"""
from dataclasses import dataclass, field
from typing import Any

LOG_LEVEL = "3"


@dataclass
class Progress:
    """The sets and lists hold names of Workloads. The caller fills the first two, and empties the last two."""
    submitted: set[str] = field(default_factory=set)  # and not yet tried by Kueue
    released: set[str] = field(default_factory=set)  # and still in Kueue's cache
    assumed: set[str] = field(default_factory=set)  # their admissions are being written
    requeue_due: bool = False
    busy: bool = False
    admitted: list[str] = field(default_factory=list)
    preempted: list[str] = field(default_factory=list)

    def read(self, record: dict[str, Any]) -> None:
        match record["msg"]:
            case "Attempting to schedule workload":
                self.submitted.discard(record["workload"]["name"])
            case "Workload assumed in the cache":
                self.assumed.add(record["workload"]["name"])
            case "Workload successfully admitted and assigned flavors":
                self.assumed.discard(record["workload"]["name"])
                self.admitted.append(record["workload"]["name"])
            case "Could not admit Workload and assign flavors in apiserver":
                self.assumed.discard(record["workload"]["name"])
                self.submitted.add(record["workload"]["name"])  # Kueue tries it again.
            case "Preempted":
                self.preempted.append(record["targetWorkload"]["name"])
            case "Workload delete event" | "Workload transitioned back to pending":
                self.note_release(record["workload"]["name"])
            case "Attempting to move workloads":
                self.requeue_due, self.busy = False, True
            case "Obtained ClusterQueue heads":
                self.busy = record["count"] > 0

    def note_release(self, name: str) -> None:
        """Kueue requeues the waiting Workloads about a second after quota is released."""
        if name in self.released:
            self.released.remove(name)
            self.requeue_due = True

    def settled(self, jobs_wait: bool) -> bool:
        """Without waiting jobs, a requeue does not activate Kueue's scheduler, which thus logs no end of its work."""
        if self.submitted or self.released or self.assumed or self.requeue_due:
            return False
        return not (self.busy and jobs_wait)
