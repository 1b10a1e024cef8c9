"""A job within its guarantee gets whole nodes, although covered jobs of another team are safe."""

from dra_forms import claimed
from timeline import HOUR, Case, Run, job, main, nodes, pod, team

TEAMS = [team("blue", 16), team("red", 16)]
CLAIM = 2 * HOUR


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


if __name__ == "__main__":
    main()
