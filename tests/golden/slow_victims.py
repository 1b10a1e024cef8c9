"""Under team queues, a victim that is slow to stop costs no further victims, and delays only its own preemptor."""
import json
from itertools import product
from pathlib import Path

from builders import make, muster
from dra_forms import claimed
from timeline import HOUR, Case, Run, job, main, node, nodes, pod, service, team

TEAMS = [team("a"), team("b", 16)]
FILLER = make("PriorityClass", "filler", "scheduling.k8s.io/v1", value=-10)


def borrowers(count, grace, **how):
    """`t0` is the oldest."""
    return [job(f"a/t{i}", at=60 * i, grace=grace, **how) for i in range(count)]


class SmallJobs(Case):
    def test_five_notebooks_evict_one_training(self):
        notebooks = [pod(f"b/nb{i}", gpus=1, at=HOUR + 10 * i) for i in range(5)]
        run = Run(nodes(5), borrowers(5, 600), notebooks, teams=TEAMS)
        self.expect(run, {"t4": [HOUR]}, **{f"nb{i}": [HOUR + 600] for i in range(5)})

    def test_so_do_notebooks_of_two_priorities(self):
        notebooks = [pod("b/nb0", gpus=1, at=HOUR), pod("b/nb1", gpus=1, at=HOUR + 10, rank="high")]
        run = Run(nodes(3), borrowers(3, 600), notebooks, teams=TEAMS)
        self.expect(run, {"t2": [HOUR]}, nb0=[HOUR + 600], nb1=[HOUR + 600])

    def test_whatever_else_they_ask_for_if_the_node_has_it(self):
        def scratch(spec):
            spec["containers"][0]["resources"]["limits"]["ephemeral-storage"] = "10Gi"

        def cores(spec):
            spec["containers"][0]["resources"]["limits"]["cpu"] = 12

        def affinity(spec):
            term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "data"}}}
            preferred = [{"weight": 1, "podAffinityTerm": term}]
            spec["affinity"] = {"podAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": preferred}}

        cluster = nodes(5)
        for n in cluster:
            n["status"]["allocatable"]["ephemeral-storage"] = "1Ti"
        for wish, form, make_notebook in product((scratch, cores, affinity), (list, claimed), (pod, job)):
            with self.subTest(wish.__name__, form=form.__name__, kind=make_notebook.__name__):
                notebooks = [make_notebook(f"b/nb{i}", gpus=1, at=HOUR + 10 * i, rank="high" if i % 2 else None)
                             for i in range(5)]
                for o in notebooks:
                    wish(o["spec"].get("template", o)["spec"])
                run = Run(form([*cluster, *borrowers(5, 600, cpu=0), *notebooks]), teams=TEAMS)
                self.expect(run, {"t4": [HOUR]}, **{f"nb{i}": [HOUR + 600] for i in range(5)})

    def test_an_urgent_notebook_still_takes_a_free_gpu_at_once(self):
        run = Run(nodes(1), job("a/slow", gpus=4, grace=3000), job("b/large", at=HOUR),
                  pod("b/nb", gpus=1, at=HOUR + 60, run=60, rank="high"), teams=TEAMS)
        self.expect(run, {"slow": [HOUR]}, nb=[HOUR + 60], large=[HOUR + 3000])

    def test_a_job_that_does_not_fit_beside_the_others_evicts_at_once(self):
        run = Run(nodes(3), borrowers(3, 600), pod("b/nb", gpus=1, at=HOUR), pod("b/whole", at=HOUR + 10), teams=TEAMS)
        self.expect(run, {"t2": [HOUR], "t1": [HOUR + 10]}, nb=[HOUR + 600], whole=[HOUR + 610])

    def test_a_notebook_leaves_the_room_to_the_borrower_that_has_cleared_it(self):
        running = [job("c/old"), job("c/young", at=10), job("a/slow", at=60, grace=600)]
        run = Run(nodes(3), running, job("a/urgent", at=HOUR, rank="high"), pod("b/nb", gpus=1, at=HOUR + 60),
                  teams=[*TEAMS, team("c")])
        self.expect(run, {"slow": [HOUR], "young": [HOUR + 60]}, urgent=[HOUR + 600], nb=[HOUR + 90])

    def test_or_to_a_teammate_beside_which_it_does_not_fit(self):
        running = [job("b/base", gpus=4, on="n0", rank="high"), job("a/small", gpus=4, at=10, on="n0"),
                   job("a/slow", cpu=60, at=60, grace=600)]
        for large, small, cpu in ((8, 1, 1), (7, 2, 1), (6, 4, 1), (6, 1, 56)):
            for form, make_notebook in product((list, claimed), (pod, job)):
                with self.subTest(large=large, small=small, form=form.__name__, kind=make_notebook.__name__):
                    jobs = (job("b/large", gpus=large, cpu=cpu, at=HOUR),
                            make_notebook("b/nb", gpus=small, cpu=12, at=HOUR + 60, rank="high"))
                    run = Run(form([*nodes(2), *running, *jobs]), teams=TEAMS)
                    self.expect(run, {"slow": [HOUR], "small": [HOUR + 60]}, large=[HOUR + 600], nb=[HOUR + 90])

    def test_or_to_one_with_the_same_host_port(self):
        running = [job("b/base", gpus=4, on="n0", rank="high"), job("a/small", gpus=4, at=10, on="n0"),
                   job("a/slow", cpu=60, at=60, grace=600)]
        pods = [pod("b/large", gpus=6, at=HOUR), pod("b/nb", gpus=1, at=HOUR + 60, rank="high")]
        for p in pods:
            p["spec"]["containers"][0]["ports"] = [{"containerPort": 8888, "hostPort": 8888}]
        run = Run(nodes(2), running, pods, teams=TEAMS)
        self.expect(run, {"slow": [HOUR], "small": [HOUR + 60]}, large=[HOUR + 600], nb=[HOUR + 90])

    def test_notebooks_without_gpus_share_a_victim_too(self):
        running = [job(f"a/t{i}", gpus=0, cpu=64, at=60 * i, grace=600) for i in range(3)]
        notebooks = [pod("b/nb0", gpus=0, cpu=4, at=HOUR), pod("b/nb1", gpus=0, cpu=4, at=HOUR + 10, rank="high")]
        run = Run(nodes(3), running, notebooks, teams=[team("a"), team("b", {"cpu": 128})])
        self.expect(run, {"t2": [HOUR]}, nb0=[HOUR + 600], nb1=[HOUR + 600])

    def test_a_pod_that_its_user_has_deleted_is_not_awaited(self):
        run = Run(nodes(2), job("a/t"), pod("a/ending", grace=3000, delete=HOUR - 10), pod("b/nb", gpus=1, at=HOUR),
                  teams=TEAMS, until=HOUR + 100)
        self.expect(run, {"t": [HOUR]}, nb=[HOUR + 30])


class Hours(Case):
    def test_a_job_evicts_one_slow_borrower(self):
        run = Run(nodes(4), borrowers(4, 4 * HOUR), job("b/owner", at=2 * HOUR), teams=TEAMS)
        self.expect(run, {"t3": [2 * HOUR]}, owner=[6 * HOUR])

    def test_so_does_a_bare_pod(self):
        run = Run(nodes(4), borrowers(4, 4 * HOUR), pod("b/owner", at=2 * HOUR), teams=TEAMS)
        self.expect(run, {"t3": [2 * HOUR]}, owner=[6 * HOUR])

    def test_the_only_borrower_is_evicted_once(self):
        """Its replacement would fit beside it, and be the next slow victim."""
        for owner, limit in product((job("b/owner", at=HOUR), pod("b/owner", at=HOUR), job("b/owner", 2, at=HOUR)),
                                    (0, 16)):
            size = owner["spec"].get("parallelism", 1)
            with self.subTest(owner["kind"], size=size, limit=limit):
                run = Run(nodes(size), service("Deployment", "a/chat", 1, gpus=1, grace=4200), owner,
                          teams=[team("d", limit=limit), team("a", parent="d"), team("b", 16, parent="d")])
                self.expect(run, {"chat": [HOUR]}, owner=[HOUR + 4200])

    def test_a_job_that_keeps_its_node_notices_a_new_quick_borrower(self):
        """The urgent job takes the cover of `old`."""
        running = job("a/slow", gpus=1, grace=10 * HOUR, on="n0"), job("c/old", on="n1")
        urgent = node("m", at=2 * HOUR + 100, gpus=4), job("c/urgent", gpus=4, at=3 * HOUR + 100, rank="high", on="m")
        run = Run(nodes(2), *running, *urgent, pod("b/owner", at=HOUR), teams=[*TEAMS, team("c", 8)])
        assert run.starts["owner"][0] <= 3 * HOUR + 140, run.starts

    def test_a_gang_evicts_one_set(self):
        run = Run(nodes(6), borrowers(6, 4 * HOUR), job("b/owner", 2, at=2 * HOUR), teams=TEAMS)
        self.expect(run, {"t4": [2 * HOUR], "t5": [2 * HOUR]}, owner=[6 * HOUR])

    def test_notebooks_share_one_victim_for_hours(self):
        notebooks = [pod(f"b/nb{i}", gpus=1, at=HOUR + 10 * i) for i in range(3)]
        run = Run(nodes(4), borrowers(4, 4 * HOUR), notebooks, teams=TEAMS)
        self.expect(run, {"t3": [HOUR]}, **{f"nb{i}": [5 * HOUR] for i in range(3)})

    def test_a_teammate_without_a_guarantee_evicts_one(self):
        for make_urgent, limit in ((job, 0), (job, 24), (pod, 0), (pod, 24)):
            with self.subTest(f"{make_urgent.__name__}, limit {limit}"):
                run = Run(nodes(3), borrowers(3, 4 * HOUR), make_urgent("a/urgent", at=HOUR, rank="high"),
                          teams=[team("a", limit=limit)])
                self.expect(run, {"t2": [HOUR]}, urgent=[5 * HOUR])

    def test_a_slow_filler_goes_before_a_quick_training(self):
        """A grace period is only an upper bound, so it does not change the first choice."""
        run = Run(FILLER, nodes(2), job("a/train"), job("a/fill", at=60, rank="filler", grace=2 * HOUR),
                  job("b/owner", at=5 * HOUR), teams=TEAMS, until=6 * HOUR - 1)
        self.expect(run, {"fill": [5 * HOUR]})

    def test_after_an_hour_a_quick_borrower_goes(self):
        run = Run(nodes(3), job("a/quick"), job("a/slow", at=60, grace=24 * HOUR),
                  job("a/young", at=120, grace=24 * HOUR), job("b/owner", at=2 * HOUR), teams=TEAMS)
        self.expect(run, {"young": [2 * HOUR], "quick": [3 * HOUR]}, owner=[3 * HOUR + 30])

    def test_but_no_training_goes_for_a_second_filler(self):
        fillers = [job(f"a/fill{i}", at=60 + i, rank="filler", grace=4 * HOUR) for i in range(6)]
        run = Run(FILLER, nodes(7), job("a/train"), fillers, job("b/owner", at=2 * HOUR), teams=TEAMS)
        self.expect(run, {"fill5": [2 * HOUR]}, owner=[6 * HOUR])

    def test_nor_a_teammate_for_a_second_borrower(self):
        run = Run(nodes(3), job("b/train"), borrowers(2, 2 * HOUR), job("b/owner", at=2 * HOUR, rank="high"),
                  teams=TEAMS)
        self.expect(run, {"t1": [2 * HOUR]}, owner=[4 * HOUR])

    def test_nor_a_pod_with_a_disruption_budget(self):
        train = job("a/train")
        train["spec"]["template"]["metadata"]["labels"] = {"app": "train"}
        budget = make("PodDisruptionBudget", "a/train", "policy/v1", status={"disruptionsAllowed": 0},
                      spec={"selector": {"matchLabels": {"app": "train"}}, "maxUnavailable": 0})
        run = Run(nodes(3), train, budget, borrowers(2, 2 * HOUR), job("b/owner", at=2 * HOUR), teams=TEAMS)
        self.expect(run, {"t1": [2 * HOUR]}, owner=[4 * HOUR])

    def test_but_an_owner_does_not_wait_a_day_to_spare_a_training(self):
        fillers = [job(f"a/fill{i}", at=60 + i, rank="filler", grace=24 * HOUR) for i in range(2)]
        run = Run(FILLER, nodes(3), job("a/train"), fillers, job("b/owner", at=2 * HOUR), teams=TEAMS)
        self.expect(run, {"fill1": [2 * HOUR], "train": [3 * HOUR]}, owner=[3 * HOUR + 30])

    def test_a_slow_borrower_goes_if_it_leaves_sooner(self):
        run = Run(nodes(3), borrowers(2, 2 * HOUR), job("a/young", at=600, grace=24 * HOUR),
                  job("b/owner", at=2 * HOUR), teams=TEAMS)
        self.expect(run, {"young": [2 * HOUR], "t1": [3 * HOUR]}, owner=[5 * HOUR])

    def test_a_quick_borrower_that_starts_later_goes(self):
        for size in (1, 2):
            with self.subTest(size):
                late = [[node(f"m{i}", at=4 * HOUR), pod(f"a/quick-{i}", at=4 * HOUR, grace=30, nodeName=f"m{i}")]
                        for i in range(size)]
                run = Run(nodes(4), borrowers(4, 8 * HOUR), *late, job("b/owner", size, at=2 * HOUR), teams=TEAMS)
                slow = {f"t{3 - i}": [2 * HOUR] for i in range(size)}
                self.expect(run, slow | {"quick": [4 * HOUR]}, owner=[4 * HOUR + 30])

    def test_the_slow_victim_of_another_job_protects_nobody(self):
        """The node of the victim of `second` is deleted, while that of `first` still stops."""
        cluster = [node("n0"), node("n1"), node("n2", delete=3 * HOUR + 600)]
        placed = [job(f"a/t{i}", at=60 * i, grace=4 * HOUR, on=f"n{i}") for i in range(3)]
        run = Run(cluster, placed, job("b/first", at=2 * HOUR, on="n0"), job("b/second", at=3 * HOUR), teams=TEAMS)
        self.assertEqual(run.evictions, {"t0": [2 * HOUR], "t2": [3 * HOUR], "t1": [3 * HOUR + 600]})

    def test_a_victim_on_a_cordoned_node_is_no_reason_to_wait(self):
        cordoned = node("n1", at=4 * HOUR) | {"spec": {"unschedulable": True}}
        placed = [job(f"a/t{i}", at=60 * i, grace=4 * HOUR, on=f"n{i}") for i in range(2)]
        for owner in (job("b/owner", at=2 * HOUR), pod("b/owner", at=2 * HOUR)):
            with self.subTest(owner["kind"]):
                run = Run(nodes(2), cordoned, placed, owner, teams=TEAMS)
                self.expect(run, {"t1": [2 * HOUR], "t0": [4 * HOUR]}, owner=[8 * HOUR])

    def test_a_new_leader_evicts_no_further_pod(self):
        for size in (1, 2):
            with self.subTest(size):
                run = Run(nodes(4), borrowers(4, 4 * HOUR), job("b/owner", size, at=2 * HOUR), teams=TEAMS)
                Path("dump.json").write_text(json.dumps({"kind": "List", "apiVersion": "v1",
                                                         "items": run.snapshot(4 * HOUR)}))
                text = muster("simulate", "-f", "dump.json", "--config", "config.yaml", "--until", "12h",
                              "-o", "effects")
                effects = [json.loads(line) for line in text.splitlines()]
                self.assertEqual([e for e in effects if e.get("op") == "delete"], [])
                self.assertEqual(sum(e.get("op") == "bind" and "/owner-" in e["object"] for e in effects), size)


class Limit(Case):
    ARRIVALS = tuple(HOUR + 100 * i for i in range(6))

    def stream(self, teams, urgent="a"):
        """The team is at its limit of 8 GPUs, with an idle node beside it. Victims take longer than arrivals."""
        running = [job(f"a/t{i}", at=i, gpus=1, grace=120) for i in range(8)]
        jobs = [pod(f"{urgent}/u{i}", gpus=1, at=at, rank="high") for i, at in enumerate(self.ARRIVALS)]
        return Run(nodes(2), running, jobs, teams=teams, until=2 * HOUR)

    def expect_no_wait_for_others(self, run):
        self.expect(run, {f"t{7 - i}": [at] for i, at in enumerate(self.ARRIVALS)},
                    **{f"u{i}": [at + 120] for i, at in enumerate(self.ARRIVALS)})

    def test_each_job_starts_when_its_own_victim_has_gone(self):
        self.expect_no_wait_for_others(self.stream([team("a", limit=8)]))

    def test_so_it_does_under_the_limit_of_a_department(self):
        department = {"name": "d", "limit": {"nvidia.com/gpu": 8}}
        self.expect_no_wait_for_others(self.stream([department, team("a", parent="d"), team("b", 8, parent="d")], "b"))

    def test_no_job_starts_beside_terminating_pods_that_fill_the_limit(self):
        """The large victim leaves more room than both jobs need, but only once it has gone."""
        run = Run(nodes(2), job("a/large", gpus=8, grace=600), pod("a/u0", gpus=1, at=HOUR, rank="high"),
                  pod("a/u1", gpus=4, at=HOUR + 10, rank="high"), teams=[team("a", limit=8)], until=2 * HOUR)
        self.expect(run, {"large": [HOUR]}, u0=[HOUR + 600], u1=[HOUR + 600])

    def test_a_hold_makes_no_room_beside_the_pod_that_it_replaces(self):
        """The limit already counts a hold and its terminating pod only once. The new node causes an attempt."""
        run = Run(nodes(4), job("a/kept", 2, grace=250, crash=HOUR + 10, rank="high"), job("a/t", grace=200),
                  pod("a/urgent", at=HOUR, rank="high"), node("m", at=HOUR + 50), teams=[team("a", limit=24)],
                  until=2 * HOUR)
        self.expect(run, {"t": [HOUR]}, urgent=[HOUR + 200], kept=[0, HOUR + 280])


if __name__ == "__main__":
    main()
