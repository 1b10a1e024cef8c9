"""By default (queues.protectCovered), no other team evicts the minimum of a job that its guarantee covers."""

import itertools
import json
import random
import re
from pathlib import Path

from builders import GPU, make, muster
from dra_forms import claimed
from timeline import HOUR, Case, Run, job, main, members, nodes, pod, team
from timeline_dumps import ask, dump, exact
from waiting_events import effects, notices

TEAMS = [team("red", 16), team("blue", 8)]
HALVES = [team("red", 16), team("blue", 16)]
OFF = {"protectCovered": False}
STORED = Path(__file__).resolve().parent / "stored"
CAUSE = "guaranteed jobs are protected"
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
    def test_the_owner_waits_where_otherwise_a_covered_job_goes(self):
        for setup, mode, form in itertools.product(SETUPS, ("Guarantee", "Share"), (list, claimed)):
            with self.subTest(setup=setup, mode=mode, form=form.__name__):
                prompt = Run(form(settled()), queues={"reclaim": mode} | OFF, **setup)
                assert (prompt.starts["claim"], len(prompt.evictions)) == ([CLAIM], 2)
                self.expect(Run(form(settled()), queues={"reclaim": mode}, **setup), claim=[4 * HOUR])

    def test_borrowers_still_go_at_once(self):
        run = Run(settled()[:-1], pod("red/claim", 4, at=CLAIM), teams=TEAMS)
        self.expect(run, {"young1": [CLAIM]}, claim=[CLAIM])

    def test_a_job_that_loses_its_cover_goes_at_once(self):
        jobs = pod("blue/old", on="n0"), pod("blue/far", on="n1", at=9), pod("blue/first", on="n2", at=777, rank="high")
        run = Run(nodes(3), *jobs, pod("red/claim", on="n0", at=60), teams=TEAMS)
        self.expect(run, {"old": [777]}, claim=[777])

    def test_a_protected_job_that_started_last_hides_no_borrower(self):
        blue = pod("blue/late", on="n0", at=10), pod("blue/borrow", on="n1", at=20)
        others = pod("red/first", on="n0", run=HOUR), pod("green/only", on="n2"), pod("red/claim", at=CLAIM)
        self.expect(Run(nodes(3), *blue, *others, teams=[*TEAMS, team("green", weight=100)]),
                    {"borrow": [CLAIM]}, late=[HOUR])

    def test_a_group_does_not_reclaim_from_its_member_in_another_queue(self):
        group = make("PodGroup", "lab/g", "scheduling.k8s.io/v1beta1", spec={"schedulingPolicy": {"basic": {}}})
        pods = [pod(f"lab/g-{i}", at=30 * i, schedulingGroup={"podGroupName": "g"}) for i in range(3)]
        for o, queue, place in zip(pods, ("owners", "guests", "owners"), ("n0", "n1", ""), strict=True):
            o["metadata"]["labels"] = {"scheduling.muster/queue": queue}
            o["spec"]["nodeName"] = place
        teams = [team(name, gpus) | {"namespaces": ["lab"]} for name, gpus in (("guests", 0), ("owners", 16))]
        self.expect(Run(nodes(2), group, pods, teams=teams), g=[])

    def test_a_teammate_of_higher_priority_still_evicts(self):
        run = Run(nodes(1), pod("blue/old"), pod("blue/urgent", at=60, rank="high"), teams=TEAMS)
        self.expect(run, {"old": [60]})


class Minimum(Case):
    def claim_n1(self, *running):
        """Blue's guarantee covers n0 and n1, and its job on n2 borrows."""
        low = [make("PriorityClass", f"low{i}", "scheduling.k8s.io/v1", value=-i) for i in (1, 2)]
        others = pod("blue/far", on="n2", at=60, rank="low2"), pod("red/claim", on="n1", at=CLAIM)
        return Run(low, nodes(3), *running, *others, teams=[team("red", 8), team("blue", 16)])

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
                  teams=[team("red", 8), team("blue", 24)])
        self.expect(run, {"w": [CLAIM]})

    def test_a_driver_without_gpus_stays_while_an_executor_is_covered(self):
        running = spark("head", "driver", "x", 0, cpu=64, on="n1"), spark("w", "executor", "x", on="n0")
        jobs = *running, pod("blue/far", on="n2", at=9), pod("red/claim", on="n1", at=CLAIM)
        self.expect(Run(nodes(3), *jobs, teams=TEAMS, queues=OFF), {"head": [CLAIM]})
        self.expect(Run(nodes(3), *jobs, teams=TEAMS), claim=[])


class Owner(Case):
    def test_no_stream_of_small_jobs_starves_it(self):
        for owner, declare in itertools.product(("blue", "red", "green"), (exact, lambda s: {"run": s})):
            with self.subTest(owner=owner, declared=declare is exact):
                stream = [pod(f"{owner}/small-{i}", 1, at=CLAIM + 10 + 400 * i, **declare(5000)) for i in range(150)]
                run = Run(settled(declare), stream, teams=[*TEAMS, team("green")], until=19 * HOUR)
                assert 4 * HOUR <= min(run.starts["claim"], default=0) <= 6 * HOUR, run.starts["claim"]
                assert not {"old0", "old1"} & run.evictions.keys()

    def test_explain_names_the_protected_job(self):
        text = dump(Run(settled(), teams=TEAMS), CLAIM + 900)
        said = " ".join(ask(text, "explain", "-nred", "pod/claim").split())
        assert "it waits for pod/blue/old0, which a guarantee protects (protectCovered)" in said, said
        assert "(protectCovered); otherwise it would start at once" in said, said
        assert "a node pool for each team, a maxRuntime for the other team, or protectCovered: false" in said, said
        self.assertRegex(ask(text, "jobs", "-nred", "-owide"), f"pod/claim .* {CAUSE} .* when pod/blue/old0")

    def test_it_waits_for_ever_behind_notebooks(self):
        notebooks = [pod(f"blue/notebook{i}", 1, on=f"n{i}") for i in range(4)]
        sweep = [pod(f"blue/sweep-{i}", 1, at=60 + i, on=f"n{i // 7}") for i in range(28)]
        parts = nodes(4), notebooks, sweep, pod("red/claim", at=CLAIM)
        run = Run(*parts, teams=HALVES, until=240 * HOUR)
        self.expect(run, claim=[])
        said = " ".join(ask(dump(run, CLAIM), "explain", "-nred").split())
        self.assertRegex(said, rf"^Pod red/claim: {CAUSE} .*pod/blue/notebook\d.* protects \(protectCovered\)")
        assert Run(*parts, teams=HALVES, queues=OFF).starts["claim"] == [CLAIM]
        limited = Run(*parts, teams=[HALVES[0], HALVES[1] | {"maxRuntime": "3h"}])
        assert 3 * HOUR <= min(limited.starts["claim"], default=0) <= 3 * HOUR + 60, limited.starts["claim"]

    def test_explain_does_not_blame_the_shares_behind_a_stream(self):
        rng = random.Random(1)
        stream = [pod(f"blue/s{i}", 1, at=220 * i, run=rng.randint(1800, 13000)) for i in range(200)]
        run = Run(nodes(4), stream, job("red/claim", 2, at=6 * HOUR, run=HOUR), teams=HALVES)
        hours = [h for h in (7, 8, 9, 10) if h * HOUR < min(run.starts["claim"], default=12 * HOUR)]
        answers = [ask(dump(run, h * HOUR), "explain", "-nred") for h in hours]
        assert len(answers) >= 2 and all(CAUSE in said and "its share" not in said for said in answers), answers

    def test_the_event_gives_the_cause_and_no_name(self):
        for form in list, claimed:
            with self.subTest(form.__name__):
                run = Run(form(settled()), teams=TEAMS)
                first = notices(run, "Pod", "red/claim")[0][1]
                assert "it waits for jobs that another team's guarantee protects" in first, first
                assert "separate pools, maxRuntime or protectCovered: false" in first, first
                written = [line for line in run.text.splitlines() if '"object":"red/' in line]
                assert not any(re.search(r"blue|old\d|young\d", line) for line in written), written

    def test_other_waits_are_not_put_down_to_the_protection(self):
        young = [TEAMS[0], TEAMS[1] | {"minRuntime": "9h"}]
        for name, gpus, how in (("minRuntime", 4, {"teams": young}), ("minRuntime", 8, {"teams": young}),
                                ("Never", 8, {"teams": TEAMS, "queues": {"reclaim": "Never"}}),
                                ("borrower", 8, {"teams": [team("red", 8), TEAMS[1]]})):
            with self.subTest(name, gpus=gpus):
                run = Run(settled()[:-1], pod("red/claim", gpus, at=CLAIM), **how)
                notes = [note for at, note in notices(run, "Pod", "red/claim") if at < CLAIM + 900]
                assert notes and not any("protect" in note for note in notes), notes
                assert "protectCovered" not in ask(dump(run, CLAIM + 900), "explain", "-nred", "pod/claim")


class Argument(Case):
    def test_a_replay_compares_both(self):
        rows = ["0,37800,8,red", "1,43200,4,blue", "2,32400,4,red", "3,43200,4,blue", "4,32400,4,red",
                "34200,10800,4,blue", "34200,10800,4,blue", "36000,3600,8,red"]
        Path("jobs.csv").write_text("\n".join(["submit,duration,gpus,team", *rows]))
        Path("queues.yaml").write_text(json.dumps(TEAMS))
        text = muster("simulate", "--trace", "jobs.csv", "--nodes", f"3:{GPU}=8", "--queues", "queues.yaml",
                      "--compare", "queues.protectCovered=false")
        self.assertRegex(text, r"\nEvictions +0 +2\b")

    def test_the_charts_values_give_both(self):
        for given, shown in ("", "true"), (", protectCovered: true", "true"), (", protectCovered: false", "false"):
            Path("values.yaml").write_text(f"queues: {{source: ConfigMap{given}}}")
            self.assertIn(f"protectCovered: {shown}\n", muster("config", "show", "--config", "values.yaml"))

    def test_alone_it_turns_no_queues_on(self):
        for value in "true", "false":
            Path("values.yaml").write_text(f'queues: {{source: "", list: [], protectCovered: {value}}}')
            shown = muster("config", "show", "--config", "values.yaml")
            assert "GangScheduling" in shown and "queues" not in shown, shown

    def test_a_word_is_refused(self):
        Path("values.yaml").write_text("queues: {source: ConfigMap, protectCovered: always}")
        text = muster("simulate", "--nodes", f"1:{GPU}=8", "--config", "values.yaml")
        self.assertRegex(text, r"values\.yaml.*protectCovered.*(bool|true)")


def record_of(run):
    record = next(e["patch"] for e in effects(run, "update") if e["object"] == "muster-queue-usage")
    record["metadata"]["namespace"] = "kube-system"
    return json.dumps(record) + "\n"


class Record(Case):
    """Without --config, commands take the argument from the scheduler's ConfigMap muster-queue-usage."""

    def check(self, run, record, protects):
        Path("state.json").write_text(dump(run, HOUR + 60))
        source = "-f", "state.json", "-f", str(record)
        items = json.loads(muster("jobs", "-nblue", "-ojson", *source))["items"]
        safe = {o["name"] for o in items if o["risk"]["safeFromOtherTeams"]}
        assert safe == ({"old0", "old1"} if protects else set()), safe
        assert json.loads(muster("top", "queues", "-ojson", *source))["protectCovered"] is protects
        assert ("protectCovered false" in muster("top", "queues", *source)) is not protects

    def test_both_values_are_recorded(self):
        for queues, protects in ({}, True), (OFF, False):
            run = Run(settled()[:-1], teams=TEAMS, queues=queues)
            Path("record.json").write_text(record_of(run))
            self.check(run, "record.json", protects)

    def test_a_record_without_the_argument_means_false(self):
        """Release 0.11.0 wrote this file, for the same timeline. Never regenerate it."""
        self.check(Run(settled()[:-1], teams=TEAMS), STORED / "0.11.0-queue-usage.json", protects=False)

    def test_the_record_of_0_12_0_opens(self):
        """That release wrote this file, for the same timeline. Never regenerate it."""
        self.check(Run(settled()[:-1], teams=TEAMS), STORED / "0.12.0-queue-usage.json", protects=True)


if __name__ == "__main__":
    main()
