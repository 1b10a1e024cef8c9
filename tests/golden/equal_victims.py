"""Among a team's jobs that started together, names and nodes decide last. EQUAL_SEEDS sets the number of clusters."""

import itertools
import os
import random

from timeline import HOUR, Case, Run, job, main, node, pod, team

SEEDS = range(int(os.environ.get("EQUAL_SEEDS", "40")))
RACK = "example.com/rack"


def claim(name, size, in_one_rack, **how):
    o = job(name, size, at=HOUR, **how)
    o["metadata"]["annotations"] |= {"scheduling.muster/topology-key": RACK} if in_one_rack and size > 1 else {}
    return o


def victims(*parts, teams):
    run = Run(*parts, teams=teams, until=HOUR + 60, queues={"protectCovered": True})
    return run.text.count('"op":"delete"') if run.starts["claim"] else None


class Racks(Case):
    def counts(self, owner, teams, *others, **how):
        """One rack has a single borrower, and the other has three. Each of them gets the first name once."""
        for single in range(4):
            racks = [node(f"n{i}", labels={RACK: "a" if i in (single, 4, 5) else "b"}) for i in range(6)]
            borrowers = [pod(f"blue/j{i}", on=f"n{i}") for i in range(4)]
            yield victims(racks, borrowers, *others, claim(f"{owner}/claim", 3, True, **how), teams=teams)

    def test_one_pod_goes_where_one_will_do(self):
        self.assertEqual(list(self.counts("red", [team("red", 24), team("blue")])), [1] * 4)

    def test_so_it_does_for_an_urgent_teammate(self):
        self.assertEqual(list(self.counts("blue", [team("blue")], rank="high")), [1] * 4)

    def test_a_claim_within_the_excess_takes_one_pod_while_another_team_borrows(self):
        for sizes in itertools.permutations([8, 4, 2]):
            blue = [pod(f"blue/j{i}x{k}", size, on=f"n{i}") for i, size in enumerate(sizes) for k in range(8 // size)]
            parts = [node(f"n{i}") for i in range(4)], blue, pod("green/other", on="n3"), claim("red/claim", 1, False)
            self.assertEqual(victims(*parts, teams=[team("red", 8), team("blue"), team("green")]), 1, sizes)

    def test_a_team_loses_only_its_part_while_another_borrows(self):
        """Each borrower has a share of two nodes. Blue's equal jobs are the younger ones, but only one is above it."""
        sweeps = [pod(f"{owner}/{owner}{i}", at=at) for owner, at in (("green", 0), ("blue", 1800)) for i in range(3)]
        run = Run([node(f"n{i}") for i in range(6)], sweeps, claim("red/claim", 2, False), until=2 * HOUR,
                  teams=[team("red", 16), team("blue"), team("green")], queues={"protectCovered": True})
        self.assertEqual(sorted(name[:-1] for name in run.evictions), ["blue", "green"])


def cluster(seed, naming):
    """Returns the objects and queues of a seed. `naming` shuffles only the names of its jobs and nodes.

    One team borrows. Among several, the order of nodes can still decide which jobs lie above a share.
    """
    rng, names = random.Random(seed), random.Random(naming).sample(range(100, 999), 99)
    racks, width = rng.choice([(2, 2), (2, 3), (3, 2)])
    starts = rng.choice([[0], [0], [0, 600]])
    objects = []
    for i in range(racks * width):
        name, free = f"n{names.pop()}", rng.choice([0, 4, 6, 8, 8, 8, 8, 8])
        objects.append(node(name, labels={RACK: f"r{i // width}"}))
        while free:
            gpus = rng.choice([size for size in (2, 4, 8) if size <= free])
            objects.append(pod(f"blue/j{names.pop()}", gpus, on=name, at=rng.choice(starts)))
            free -= gpus
    size, gpus, urgent = rng.randint(1, width), rng.choice([4, 8, 8]), rng.random() < 0.3
    how = {"rank": "high" if urgent else None, "gpus": gpus}
    objects.append(claim("blue/claim" if urgent else "red/claim", size, rng.random() < 0.6, **how))
    objects.sort(key=lambda o: o["metadata"]["name"])
    return objects, [team("red", 24), team("blue")]


class Renaming(Case):
    def test_names_do_not_change_the_number_of_victims(self):
        evicting, differing = 0, {}
        for seed in SEEDS:
            counts = [victims(objects, teams=teams) for objects, teams in (cluster(seed, n) for n in range(3))]
            evicting += bool(counts[0])
            differing |= {seed: counts} if len(set(counts)) > 1 else {}
        self.assertEqual(differing, {})
        self.assertGreater(evicting, len(SEEDS) // 2)


if __name__ == "__main__":
    main()
