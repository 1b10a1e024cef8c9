"""Small groups find the best victims among many nodes, and are not attempted in vain."""

import itertools
import random

from builders import make
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, team


def attempts(run, name):
    return sum('"op":"attempt"' in line and name in line for line in run.text.splitlines())


def running(age, host, gpus):
    """An older pod is more important."""
    o = pod(f"v{age}", gpus=gpus, nodeName=host)
    o["status"] = {"startTime": f"2026-05-31T10:{59 - age // 60:02}:{59 - age % 60:02}Z"}
    return o


def best_victims(hosts, size, gpus):
    """Spare the pods one by one, the oldest first, as long as the job still fits."""
    free, victims = dict.fromkeys(hosts, 8), set()
    for age, used, host in sorted(((*p, host) for host, pods in hosts.items() for p in pods), reverse=True):
        free[host] -= used
        if sum(n // gpus for n in free.values()) < size:
            free[host] += used
            victims.add(f"v{age}")
    return victims


class Victims(Case):
    def test_a_shortlist_has_the_best_victims(self):
        for seed, (size, gpus) in enumerate(itertools.product((1, 2, 5), (1, 3, 8))):
            rng = random.Random(seed)
            ages = rng.sample(range(3600), 500)
            splits = [(2, 2, 2, 2), (1, 1, 2, 4), (1, 1, 1, 2, 3), (4, 4)]
            hosts = {f"n{i}": [(ages.pop(), used) for used in rng.choice(splits)] for i in range(70)}
            pods = [running(age, host, used) for host, own in hosts.items() for age, used in own]
            run = Run(nodes(70), pods, job("new", size, gpus=gpus, rank="high"), until=20)
            assert set(run.evictions) == best_victims(hosts, size, gpus), seed

    def test_a_budget_leads_beyond_the_sample_and_the_shortlist(self):
        pods = [running(i, f"n{i // 2:03}", 4) for i in range(240)]
        for p in pods[:-2]:
            p["metadata"]["labels"] = {"kept": "yes"}
        spec = {"maxUnavailable": 0, "selector": {"matchLabels": {"kept": "yes"}}}
        budget = make("PodDisruptionBudget", "b", "policy/v1", spec=spec, status={"disruptionsAllowed": 0})
        run = Run([node(f"n{i:03}") for i in range(120)], pods, budget, job("new", rank="high"), until=20)
        assert set(run.evictions) == {"v238", "v239"}, run.evictions

    def test_a_job_of_one_pod_compares_the_same_nodes_as_a_pod(self):
        cluster = [o for i in range(120) for o in (node(f"n{i:03}"), running(200 - i, f"n{i:03}", 8))]
        for kind in pod, job:
            assert set(Run(cluster, kind("new", rank="high"), until=20).evictions) == {"v101"}


class Parking(Case):
    def test_a_group_rests_while_its_victims_terminate(self):
        for size in 1, 2:
            old = [pod(f"old-{i}", grace=200 + 100 * i) for i in range(size)]
            run = Run(nodes(size), old, job("new", size, at=10, rank="high"), until=HOUR)
            self.expect(run, {"old": [10]}, new=[110 + 100 * size])
            assert attempts(run, "new") <= 2 + size, attempts(run, "new")

    def test_it_takes_capacity_that_is_free_sooner(self):
        old = [pod("old", grace=300), pod("peer", rank="high", run=100)]
        self.expect(Run(nodes(2), old, job("new", at=10, rank="high"), until=HOUR), {"old": [10]}, new=[100])

    def test_unequal_members_are_parked_until_they_fit(self):
        for how in {}, {"teams": [team("default", 8)]}, {"teams": [team("default")], "pools": True}:
            gang = members("new", 3, at=10)
            launcher, master, worker = (p["spec"]["containers"][0]["resources"] for p in gang)
            launcher["limits"] = {"cpu": 1}
            master["limits"]["cpu"] = 2
            worker["limits"]["ephemeral-storage"] = "1Mi"
            hosts = nodes(2)
            for host in hosts:
                host["status"]["allocatable"]["ephemeral-storage"] = "1Gi"
            run = Run(hosts, pod("old", run=HOUR), gang, until=2 * HOUR, **how)
            self.expect(run, new=[HOUR])
            assert attempts(run, "new") <= 4, (how, attempts(run, "new"))


main()
