"""With queues.protectCovered, no other team evicts the minimum of a job that its guarantee covers."""

import itertools
import json
from pathlib import Path

from builders import GPU, make, muster
from dra_forms import claimed
from timeline import HOUR, Case, Run, job, main, members, nodes, pod, team
from timeline_dumps import ask, dump, exact

TEAMS = [team("red", 16), team("blue", 8)]
ON = {"protectCovered": True}
CLAIM = 2 * HOUR
SETUPS = (
    {"teams": TEAMS},
    {"teams": [team("d", 24), team("red", 16, parent="d"), team("blue", 8, parent="d")]},
    {"teams": [team("red", 16), team("d", 8), team("blue", parent="d"), team("green", parent="d")]},
    {"teams": [team("red", {f"{GPU}@N": 16}), team("blue", {f"{GPU}@N": 8})], "pools": True},
)


def settled(declare=exact):
    """Each borrower of blue shares a node with a covered job, and red claims a whole node."""
    old = [pod(f"blue/old{i}", 4, on=f"n{i}", **declare((4 + i) * HOUR)) for i in range(2)]
    young = [pod(f"blue/young{i}", 4, on=f"n{i}", at=HOUR, **declare((2 + 9 * i) * HOUR)) for i in range(2)]
    return [*nodes(3), pod("red/base", on="n2", **declare(20 * HOUR)), *old, *young, pod("red/claim", at=CLAIM)]


def spark(name, role, app, *gpus, **how):
    o = pod(f"blue/{name}", *gpus, **how)
    o["metadata"]["labels"] = {"spark-app-selector": app, "spark-role": role}
    return o


class Promise(Case):
    def test_the_owner_waits_where_by_default_a_covered_job_goes(self):
        for setup, mode, form in itertools.product(SETUPS, ("Guarantee", "Share"), (list, claimed)):
            with self.subTest(setup=setup, mode=mode, form=form.__name__):
                prompt = Run(form(settled()), queues={"reclaim": mode}, **setup)
                assert (prompt.starts["claim"], len(prompt.evictions)) == ([CLAIM], 2)
                self.expect(Run(form(settled()), queues={"reclaim": mode} | ON, **setup), claim=[4 * HOUR])

    def test_borrowers_still_go_at_once(self):
        run = Run(settled()[:-1], pod("red/claim", 4, at=CLAIM), teams=TEAMS, queues=ON)
        self.expect(run, {"young1": [CLAIM]}, claim=[CLAIM])

    def test_a_job_that_loses_its_cover_goes_at_once(self):
        jobs = pod("blue/old", on="n0"), pod("blue/far", on="n1", at=9), pod("blue/first", on="n2", at=777, rank="high")
        run = Run(nodes(3), *jobs, pod("red/claim", on="n0", at=60), teams=TEAMS, queues=ON)
        self.expect(run, {"old": [777]}, claim=[777])

    def test_a_protected_job_that_started_last_hides_no_borrower(self):
        blue = pod("blue/late", on="n0", at=10), pod("blue/borrow", on="n1", at=20)
        others = pod("red/first", on="n0", run=HOUR), pod("green/only", on="n2"), pod("red/claim", at=CLAIM)
        self.expect(Run(nodes(3), *blue, *others, teams=[*TEAMS, team("green", weight=100)], queues=ON),
                    {"borrow": [CLAIM]}, late=[HOUR])

    def test_a_teammate_of_higher_priority_still_evicts(self):
        run = Run(nodes(1), pod("blue/old"), pod("blue/urgent", at=60, rank="high"), teams=TEAMS, queues=ON)
        self.expect(run, {"old": [60]})


class Minimum(Case):
    def claim_n1(self, *running):
        """Blue's guarantee covers n0 and n1, and its job on n2 borrows."""
        low = [make("PriorityClass", f"low{i}", "scheduling.k8s.io/v1", value=-i) for i in (1, 2)]
        others = pod("blue/far", on="n2", at=60, rank="low2"), pod("red/claim", on="n1", at=CLAIM)
        return Run(low, nodes(3), *running, *others, teams=[team("red", 8), team("blue", 16)], queues=ON)

    def test_executors_spare_workers_and_fillers_can_go(self):
        for running in ([spark("head", "driver", "x", on="n0"), spark("w", "executor", "x", at=9)],
                        members("blue/w", 1, [0], on="n0") + members("blue/w", 1, [1], at=9),
                        [pod("blue/base", on="n0"), pod("blue/w", at=9, rank="low1")]):
            self.expect(self.claim_n1(running), {"w": [CLAIM]}, claim=[CLAIM])

    def test_a_gang_and_the_tasks_of_an_indexed_job_stay(self):
        tasks = job("blue/w")
        tasks["spec"] |= {"parallelism": 2, "completions": 2, "completionMode": "Indexed"}
        for running in job("blue/w", 2), tasks:
            self.expect(self.claim_n1(running), claim=[])

    def test_a_launchers_only_pod_stays(self):
        child = pod("blue/w", on="n1")
        child["metadata"]["ownerReferences"] = [{"apiVersion": "v1", "kind": "Pod", "name": "base", "uid": "u"}]
        self.expect(self.claim_n1(pod("blue/base", on="n0"), child), claim=[])

    def test_a_head_stays_that_is_larger_than_its_workers(self):
        gang = members("blue/w", 2, [0], on="n1") + members("blue/w", 2, [1, 2], gpus=4, on="n0")
        for o, role in zip(gang, ("head", "worker", "worker"), strict=True):
            o["metadata"]["labels"] |= {"ray.io/cluster": "w", "ray.io/node-type": role}
        self.expect(self.claim_n1(gang), claim=[])

    def test_no_driver_goes_in_place_of_another_applications_executors(self):
        old = spark("first", "driver", "x"), [spark(f"w-{i}", "executor", "x", at=9) for i in range(2)]
        run = Run(nodes(4), *old, spark("second", "driver", "y", at=60), pod("red/claim", at=CLAIM),
                  teams=[team("red", 8), team("blue", 24)], queues=ON)
        self.expect(run, {"w": [CLAIM]})

    def test_a_driver_without_gpus_stays_while_an_executor_is_covered(self):
        running = spark("head", "driver", "x", 0, cpu=64, on="n1"), spark("w", "executor", "x", on="n0")
        jobs = *running, pod("blue/far", on="n2", at=9), pod("red/claim", on="n1", at=CLAIM)
        self.expect(Run(nodes(3), *jobs, teams=TEAMS), {"head": [CLAIM]})
        self.expect(Run(nodes(3), *jobs, teams=TEAMS, queues=ON), claim=[])


class Owner(Case):
    def test_no_stream_of_small_jobs_starves_it(self):
        for owner, declare in itertools.product(("blue", "red", "green"), (exact, lambda s: {"run": s})):
            with self.subTest(owner=owner, declared=declare is exact):
                stream = [pod(f"{owner}/small-{i}", 1, at=CLAIM + 10 + 400 * i, **declare(5000)) for i in range(150)]
                run = Run(settled(declare), stream, teams=[*TEAMS, team("green")], queues=ON, until=19 * HOUR)
                assert 4 * HOUR <= min(run.starts["claim"], default=0) <= 6 * HOUR, run.starts["claim"]
                assert not {"old0", "old1"} & run.evictions.keys()

    def test_explain_names_the_protected_job(self):
        text = dump(Run(settled(), teams=TEAMS, queues=ON), CLAIM + 900)
        said = " ".join(ask(text, "explain", "-nred", "pod/claim").split())
        assert "it waits for pod/blue/old0, which a guarantee protects (protectCovered)" in said, said
        assert "reclaim Guarantee, protectCovered" in ask(text, "top", "queues")


class Argument(Case):
    def test_a_replay_compares_both(self):
        rows = ["0,37800,8,red", "1,43200,4,blue", "2,32400,4,red", "3,43200,4,blue", "4,32400,4,red",
                "34200,10800,4,blue", "34200,10800,4,blue", "36000,3600,8,red"]
        Path("jobs.csv").write_text("\n".join(["submit,duration,gpus,team", *rows]))
        Path("queues.yaml").write_text(json.dumps(TEAMS))
        text = muster("simulate", "--trace", "jobs.csv", "--nodes", f"3:{GPU}=8", "--queues", "queues.yaml",
                      "--compare", "queues.protectCovered=true")
        self.assertRegex(text, r"\nEvictions +2 +0\b")

    def test_a_word_is_refused(self):
        Path("values.yaml").write_text("queues: {source: ConfigMap, protectCovered: always}")
        text = muster("simulate", "--nodes", f"1:{GPU}=8", "--config", "values.yaml")
        self.assertRegex(text, r"values\.yaml.*protectCovered.*(bool|true)")


if __name__ == "__main__":
    main()
