"""Random timelines of fixed and elastic jobs, which leave the jobs' form open (job_forms.py)."""

import random
from dataclasses import dataclass, replace

HOUR = 3600


@dataclass(frozen=True)
class Job:
    """`least` and `most` count pods with GPUs. An `end` of 0 means never."""

    number: int
    team: str
    at: int
    least: int
    most: int
    end: int = 0
    gpus: int = 8
    priority: int = 0
    user: str = ""
    rack: str = ""
    labelled: bool = False


@dataclass(frozen=True)
class Timeline:
    """A rule has a team, a field of its queue and a value. A fault has a kind, a node and a time."""

    nodes: int
    jobs: tuple[Job, ...]
    rules: tuple[tuple[str, str, int | str], ...] = ()
    faults: tuple[tuple[str, int, int], ...] = ()
    reclaim: str = ""
    racks: bool = False
    reserves_soon: bool = False

    @property
    def until(self) -> int:
        return max([max(j.at, j.end) for j in self.jobs] + [at + HOUR for _, _, at in self.faults]) + 3 * HOUR


# The first seeds are past failures: a loop, a large victim for a small one, and growth among teams and users.
LEAVERS = (Job(0, "a", 10, 2, 2, end=1000), Job(1, "a", 20, 3, 3, end=200))
PAST_FAILURES = {
    1: Timeline(7, (Job(0, "a", 1, 2, 3), Job(1, "b", 60, 2, 3), Job(2, "a", 120, 1, 1), Job(3, "b", 180, 1, 1)),
                (("a", "guarantee", 24), ("b", "guarantee", 24)), reclaim="Guarantee"),
    2: Timeline(10, (Job(0, "a", 1, 8, 8, labelled=True), Job(1, "a", 60, 2, 3), Job(2, "a", 120, 1, 1, priority=1))),
    3: Timeline(8, (*LEAVERS, Job(2, "a", 100, 3, 5), Job(3, "b", 150, 3, 5)), reclaim="Guarantee"),
    4: Timeline(8, (*LEAVERS, Job(2, "a", 100, 3, 5, user="u"), Job(3, "a", 150, 3, 5, user="v")), reclaim="Guarantee"),
}


def draw(seed: int) -> Timeline:
    if seed in PAST_FAILURES:
        return PAST_FAILURES[seed]
    rng = random.Random(seed)
    nodes, teams = rng.choice((7, 8, 12)), rng.choice(("ab", "abc"))
    queues, elastic, ranks, racks, small, users = (rng.random() < p for p in (0.75, 0.7, 0.5, 0.35, 0.4, 0.3))
    jobs = []
    for i in range(rng.randint(6, 14)):
        at, least = 900 * i + rng.randint(1, 600), rng.choice((1, 1, 2, 2, 2, 3, 4))
        spare = min(rng.randint(0, 3), least - 1) * elastic  # With more, a flat gang could start without its master.
        jobs.append(Job(
            i, rng.choice(teams), at, least, least + spare, end=rng.choice((0, at + rng.randint(HOUR // 2, 4 * HOUR))),
            gpus=rng.choice((1, 2, 4, 8) if least == 1 else (4, 8)) if small else 8,
            priority=rng.choice((0, 0, 1, 2)) * ranks, user=rng.choice("uv") * users,
            rack=rng.choice(("", "", "key", "preferred")) * (racks and least > 1), labelled=rng.random() < 1 / 3))
    rules: list[tuple[str, str, int | str]] = []
    for team in teams * queues:
        options: list[tuple[str, int | str, float]] = [
            ("guarantee", nodes // len(teams) * 8, 0.9), ("limit", (nodes - 2) * 8, 0.2), ("userLimit", 32, 0.15),
            ("maxRuntime", "2h", 0.12), ("minRuntime", "20m", 0.1)]
        rules += [(team, field, value) for field, value, chance in options if rng.random() < chance]
    faults = [(kind, node, rng.randint(HOUR, 4 * HOUR))
              for kind, node in zip(("loss", "drain"), rng.sample(range(nodes), 2), strict=True) if rng.random() < 0.3]
    reclaim = rng.choice(("Guarantee", "Guarantee", "Share")) * queues
    return Timeline(nodes, tuple(jobs), tuple(rules), tuple(faults), reclaim, racks, rng.random() < 0.5)


def crowded(seed: int, form: str) -> Timeline:
    """Teams compete and nothing ends, which gives a loop its best chance."""
    rng = random.Random(f"{seed} {form}")
    t = draw(rng.getrandbits(32))
    teams = sorted({j.team for j in t.jobs})
    rules = [rule for rule in t.rules if rule[1] not in ("guarantee", "maxRuntime")]
    rules += [(team, "guarantee", t.nodes // len(teams) * 8 - rng.choice((0, 0, 4, 8))) for team in teams]
    jobs = [replace(j, at=j.at // 10 + 1, end=0, labelled=False,
                    most=j.least + (j.least > 1) * rng.choice((0, 1, 1, 2, 4))) for j in t.jobs]
    return replace(t, jobs=tuple(jobs), rules=tuple(rules), faults=(), reclaim=t.reclaim or "Share")
