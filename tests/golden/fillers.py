"""Jobs that evict fillers are packed, so whole nodes can still be cleared."""

import itertools

from builders import make
from dra_forms import claimed
from timeline import Case, Run, job, main, nodes, pod, team

CLASSES = [make("PriorityClass", name, "scheduling.k8s.io/v1", value=value, preemptionPolicy="Never")
           for name, value in (("filler", -10), ("least", -20))]
FILLER_QUEUE = [team("a", 16), team("f", priority=-1, maxRuntime="1m")]
SETUPS = [], FILLER_QUEUE, [team("a", 16), team("f")], [{"name": "a", "namespaces": ["a", "f"]}]


def fillers(ranks=("filler",) * 4):
    """By age, they alternate between the two nodes."""
    return [pod(f"f/f{i}", 4, at=60 * i, on=f"n{i % 2}", rank=rank, grace=30) for i, rank in enumerate(ranks)]


def small_gang(name, gpus, **how):
    return job(name, 2, gpus=gpus // 2, **how)


class Packing(Case):
    def test_two_small_jobs_leave_a_whole_node(self):
        for teams, form, kind, gap in itertools.product(SETUPS, (list, claimed), (pod, job, small_gang), (5, 600)):
            with self.subTest(teams=teams, form=form.__name__, kind=kind.__name__, gap=gap):
                jobs = kind("a/one", gpus=4, at=1200), kind("a/two", gpus=4, at=1200 + gap), job("a/whole", at=2400)
                run = Run(CLASSES, form([*nodes(2), *fillers(), *jobs]), teams=teams, until=3000)
                assert run.starts["whole"] == [2430], run.starts

    def test_a_lower_priority_still_goes_first(self):
        for teams in SETUPS:
            running = fillers(("least", "filler", "filler")), pod("a/firm", 4, on="n1")
            self.expect(Run(CLASSES, nodes(2), *running, pod("a/one", 4, at=1200), teams=teams), {"f0": [1200]})

    def test_age_decides_among_other_victims(self):
        jobs = pod("a/one", 4, at=1200, rank="high"), pod("a/two", 4, at=1800, rank="high")
        self.expect(Run(nodes(2), fillers([None] * 4), *jobs), {"f3": [1200], "f2": [1800]})


if __name__ == "__main__":
    main()
