"""A job within its guarantee gets whole nodes, although covered jobs of another team are safe."""

import random
import re

from dra_forms import claimed
from timeline import HOUR, Case, Run, job, main, nodes, pod, team
from timeline_dumps import dump, exact, forecast

TEAMS = [team("blue", 16), team("red", 16)]
CLAIM = 2 * HOUR
LONGEST = 13000


def safely(*parts, teams=TEAMS, **how):
    return Run(*parts, teams=teams, queues={"protectCovered": True}, **how)


def sweep(name, size, **how):
    o = job(name, size, **how)
    del o["metadata"]["annotations"]["scheduling.muster/gang"]
    return o


def victims(run):
    return run.text.count('"op":"delete"')


class Cover(Case):
    def test_a_sweep_leaves_whole_nodes_to_the_owner(self):
        for form in list, claimed:
            objects = [*nodes(4), sweep("blue/sweep", 32, gpus=1), job("red/claim", 2, at=CLAIM)]
            run = safely(form(objects), until=3 * HOUR)
            self.assertEqual((run.starts["claim"], victims(run)), ([CLAIM + 30], 16))

    def test_so_do_jobs_that_start_in_one_second(self):
        jobs = [pod(f"blue/j{i}", 2, on=f"n{i % 4}") for i in range(16)]
        run = safely(nodes(4), jobs, job("red/claim", 2, at=CLAIM), until=3 * HOUR)
        self.assertEqual((run.starts["claim"], victims(run)), ([CLAIM + 1], 8))

    def test_on_one_node_the_cover_goes_device_by_device(self):
        """A job that needs whole cards would otherwise find a covered partition on each."""
        teams = [team("blue", 4), team("red", 4)]
        objects = claimed([*nodes(1), sweep("blue/sweep", 8, gpus=1), job("red/claim", gpus=4, at=CLAIM)])
        run = safely(objects, teams=teams, until=3 * HOUR)
        (claim,) = (o for o in run.snapshot(3 * HOUR) if o["kind"] == "ResourceClaim"
                    and o["metadata"]["namespace"] == "red")
        devices = sorted(result["device"] for result in claim["status"]["allocation"]["devices"]["results"])
        self.assertEqual(devices, [f"gpu-{i}" for i in range(4, 8)])


def stream(seed, deadline=None, hours=24):
    """Blue keeps the cluster full of one-GPU jobs, and red claims two nodes at hour 6."""
    rng = random.Random(seed)
    jobs = [job(f"blue/j{at}", gpus=1, at=at, run=rng.randint(1300, LONGEST), deadline=deadline)
            for at in range(0, hours * HOUR, 220)]
    return safely(nodes(4), jobs, job("red/claim", 2, at=6 * HOUR, run=HOUR), until=6 * HOUR + 2 * LONGEST)


class Stream(Case):
    def test_the_owner_starts_while_jobs_still_arrive(self):
        for seed in range(3):
            self.assertTrue(stream(seed).starts["claim"], seed)

    def test_it_does_so_if_they_declare_run_times(self):
        for seed in range(3):
            self.assertTrue(stream(seed, 4 * HOUR).starts["claim"], seed)


def settled(*ends):
    """A covered pod of blue runs on each node, and ends at that hour. Red claims a whole node at hour 1."""
    covered = [pod(f"blue/old{i}", 4, on=f"n{i}", **end) for i, end in enumerate(ends)]
    return [*nodes(len(ends)), *covered, pod("red/claim", at=HOUR, **exact(HOUR))]


def reserved(run, now):
    return re.findall(r"\[nodes (\w+)\]", dump(run, now))


class Moves(Case):
    def test_the_owner_moves_to_a_node_that_is_free_sooner(self):
        """n1 is expected to be busy for longer, but its large pod ends early. Blue's backlog would fill it again."""
        objects = settled(exact(11 * HOUR), exact(4 * HOUR))
        early = pod("blue/early", 2, on="n1", run=2 * HOUR, deadline=20 * HOUR)
        backlog = [pod(f"blue/later{i}", 2, at=3 * HOUR + i, **exact(20 * HOUR)) for i in range(4)]
        run = safely(objects, early, backlog)
        self.assertEqual((reserved(run, 2 * HOUR - 60), reserved(run, 2 * HOUR + 120)), (["n0"], ["n1"]))
        self.expect(run, claim=[4 * HOUR])

    def test_it_moves_if_its_own_node_gives_no_plan(self):
        objects = settled(exact(3 * HOUR), exact(5 * HOUR))
        objects[0]["metadata"]["annotations"]["simulate.muster/delete-at"] = "2h"
        run = safely(objects)
        self.assertEqual((reserved(run, 2 * HOUR - 60), reserved(run, 3 * HOUR)), (["n0"], ["n1"]))
        self.expect(run, claim=[5 * HOUR])

    def test_no_gpu_idles_beside_notebooks_that_never_end(self):
        """The owner reserves nothing behind old pods, so each job of a borrower starts when it arrives."""
        arrivals = range(2 * HOUR, 30 * HOUR, 1800)
        borrowers = [pod(f"green/b{at}", 4, at=at, run=3000) for at in arrivals]
        objects = settled({}, {})
        objects[-1] = pod("red/claim", at=2 * HOUR)
        run = safely(objects, borrowers, teams=[*TEAMS, team("green")], until=31 * HOUR)
        self.expect(run, claim=[], **{f"b{at}": [at] for at in arrivals})


class NewLeader(Case):
    def setUp(self):
        """When old0 ends, the borrower on the reserved n0 gets its cover. Then n1 seems to be free sooner."""
        objects = settled(exact(3 * HOUR), exact(4 * HOUR))
        young = [pod("blue/young0", 4, on="n0", at=60, **exact(5 * HOUR - 60)),
                 pod("blue/young1", 4, on="n1", at=120, **exact(9 * HOUR))]
        objects[2:3] = [pod("blue/old0", 4, on="n0", run=2 * HOUR, deadline=3 * HOUR)]
        waiting = pod("blue/next", 4, at=2 * HOUR + 600, **exact(20 * HOUR))
        self.timeline = safely(objects, young, waiting, teams=[team("blue", 8), team("red", 8)])
        self.text = dump(self.timeline, 2 * HOUR + 1200)

    def test_it_keeps_the_nodes_and_the_first_estimate(self):
        stored = "[nodes n0] [moves only to start by 2026-06-01T03:00:00Z]"
        self.assertIn(stored, self.text)
        self.assertEqual(forecast(self.text), {name: self.timeline.starts[name][0] for name in ("claim", "next")})
        self.assertEqual(self.timeline.starts["claim"], [5 * HOUR])

    def test_it_reads_a_condition_without_that_fact(self):
        """The owner then plans afresh and moves to n1, so the waiting job starts on n0."""
        for instead in "", " [moves only to start by soon]":
            text = re.sub(r" \[moves only.*?\]", instead, self.text)
            told = forecast(text)
            self.assertLess(told["next"], 3 * HOUR)
            self.assertLess(told["claim"], 24 * HOUR)


if __name__ == "__main__":
    main()
