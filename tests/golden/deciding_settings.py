"""`explain` names the settings without which a job would start a fifth sooner, and no others."""

import json
import re

from builders import make
from deciding_causes import LACK, Answer, task
from timeline import HOUR, Case, Run, job, main, node, nodes, team
from timeline_dumps import ask, dump, exact

OTHERWISE = "; otherwise it would start "


def found(explained):
    """Returns the start that each deciding setting prevents, by the name in its parentheses."""
    pairs = (rule.split(OTHERWISE) for rule in explained.get("rules", []) if OTHERWISE in rule)
    return {text.rpartition("(")[2].rstrip(")"): start for text, start in pairs}


def young_teammate(hours, count=1, **how):
    jobs = task("a/run", count, hours=6), task("a/fit", count, at=9, rank="high")
    return Answer(nodes(count), *jobs, teams=[team("a", 8 * count, minRuntime=f"{hours}h", **how), team("b")])


def beside_a_reservation(grace):
    """The idle node is reserved from 3:30, and `fit` declares two hours."""
    own = job("a/fit", at=HOUR - 60, run=2 * HOUR, deadline=2 * HOUR, grace=grace)
    return nodes(2), job("a/run", **exact(7 * HOUR // 2)), task("a/big", 2, at=9), own


class Queues(Case):
    def test_min_runtime_protects_a_teammate(self):
        got = young_teammate(3, weight=2, maxRunningJobs=9)
        self.assertEqual((got.cause, found(got.explained)), (LACK, {"minRuntime": "at once"}))
        self.assertIn("protected in queue a (minRuntime)", got.explained["rules"][0])

    def test_a_setting_that_gains_less_than_a_fifth_is_not_named(self):
        for hours, expected in (10, {}), (3, {"minRuntime": "in about 2h"}):
            jobs = task("a/old", hours=hours, rank="high"), task("a/run", hours=11), task("a/fit", 2, at=9, rank="high")
            got = Answer(nodes(2), *jobs, teams=[team("a", 16, minRuntime="20h")])
            self.assertEqual(found(got.explained), expected)

    def test_borrowers_that_cannot_be_reclaimed(self):
        for queue, args, name in (({"reclaimable": False}, {}, "reclaimable"), ({"minRuntime": "3h"}, {}, "minRuntime"),
                                  ({}, {"queues": {"reclaim": "Never"}}, "reclaim: Never"),
                                  ({}, {"evictions": ["Priority"]}, "the setting evictions lacks Reclaim")):
            with self.subTest(name):
                teams = [team("a", 8), team("b", **queue)]
                got = Answer(nodes(1), task("b/run"), task("a/fit", at=9), teams=teams, **args)
                self.assertEqual(found(got.explained), {name: "at once"})

    def test_a_queue_of_volcano(self):
        def queue(name, **spec):
            return make("Queue", name, "scheduling.volcano.sh/v1beta1", spec={"weight": 1} | spec)

        jobs = task("b/run"), task("a/fit", at=9)
        for o in jobs:
            o["spec"]["template"]["metadata"]["labels"] = {"scheduling.muster/queue": o["metadata"]["namespace"]}
        queues = [queue("a", deserved={"nvidia.com/gpu": 8}), queue("b", reclaimable=False)]
        got = Answer(nodes(1), queues, *jobs, queues={"source": "Volcano", "reclaim": "Guarantee"})
        self.assertEqual(found(got.explained), {"reclaimable": "at once"})


class Arguments(Case):
    def test_evictions_without_priority(self):
        for rank, expected in ("high", {"the setting evictions lacks Priority": "at once"}), (None, {}):
            got = Answer(nodes(1), task("a/run"), task("a/fit", at=9, rank=rank), evictions=[])
            self.assertEqual(found(got.explained), expected)

    def test_a_long_list_leaves_the_trials_to_a_named_job(self):
        jobs = task("a/run"), task("a/fit", at=9, rank="high")
        for others, in_list in (31, True), (32, False):
            text = dump(Run(nodes(1), *jobs, task("a/many", others, at=9), evictions=[]), HOUR)
            self.assertEqual(OTHERWISE in ask(text, "explain", "-A"), in_list)
            self.assertIn(OTHERWISE, ask(text, "explain", "-n", "a", "job/fit"))

    def test_an_argument_that_has_no_words_of_its_own(self):
        jobs = task("b/run"), task("a/fit", at=9)
        got = Answer(nodes(1), *jobs, teams=[team("a", 8), team("b")], queues={"exemptNamespaces": ["b"]})
        says = "the scheduler's argument queues.exemptNamespaces delays it"
        self.assertEqual(found(got.explained), {says: "at once"})
        self.assertEqual(got.cause, "behind pods that are in no queue")


class Pods(Case):
    def test_a_long_grace_period(self):
        got = Answer(*beside_a_reservation(HOUR))
        self.assertEqual(found(got.explained), {"terminationGracePeriodSeconds": "at once"})
        self.assertIn("if it ends within 80m, declare that", got.remedies[0][1])

    def test_that_run_time_starts_the_job(self):
        *others, own = beside_a_reservation(HOUR)
        self.assertEqual(Run(*others, own).starts["fit"], [7.5 * HOUR])
        own["spec"]["template"]["spec"]["activeDeadlineSeconds"] = 80 * 60
        self.assertEqual(Run(*others, own).starts["fit"][0], HOUR - 60)

    def test_a_manifest_that_has_not_been_submitted(self):
        *others, _ = beside_a_reservation(HOUR)
        items = json.loads(dump(Run(*others), HOUR))
        items["items"].append(job("a/fit", deadline=2 * HOUR, grace=HOUR))
        explained = json.loads(ask(json.dumps(items), "explain", "-n", "a", "job/fit", "-o", "json"))
        self.assertEqual(found(explained), {"terminationGracePeriodSeconds": "at once"})

    def test_a_selector_that_matters_only_later(self):
        jobs = task("a/long", on="n0", hours=9), task("a/short", on="n1", hours=2), task("a/fit", at=9, on="n0")
        self.assertEqual(found(Answer(nodes(2), *jobs).explained), {"nodeSelector": "in about 1h"})


class Budget(Case):
    def test_a_large_cluster_gets_two_trials_and_says_so(self):
        jobs = task("a/run", 100), task("a/fit", at=9)
        got = Answer(nodes(100), *jobs, teams=[team("a", 800, 900, minRuntime="1h", maxRunningJobs=9, weight=2)])
        self.assertIn("to save time, it was not checked whether maxRunningJobs, weight delay it",
                      got.explained["rules"])


class WithoutForecasts(Case):
    """`jobs` names these."""

    def test_split_pools(self):
        cluster = [node(name) for name in ("a0", "a1", "h0", "h1")]
        busy = task("a/x", on="a0"), task("a/y", on="h0")
        queue = team("a", {"nvidia.com/gpu@A": 16, "nvidia.com/gpu@H": 16})
        got = Answer(cluster, *busy, task("a/fit", 2, at=9), teams=[queue], pools=True)
        self.assertEqual(got.cause, "free nodes are in different pools")
        self.assertIn("its 2 pods must run in one pool, and there is room for 1 in A, 1 in H", got.explained["cause"])
        got = Answer(cluster, *busy, task("a/z", on="h1"), task("a/fit", 2, at=9), teams=[queue], pools=True)
        self.assertEqual(got.cause, LACK)

    def test_another_schedulers_pods(self):
        def hand_over(o):
            if o["kind"] == "Pod" and o["metadata"]["name"].startswith("run"):
                o["spec"]["schedulerName"] = "other"

        jobs = task("b/run"), task("a/fit", at=9)
        got = Answer(nodes(1), *jobs, edit=hand_over, teams=[team("a", 8), team("b", reclaimable=False)],
                     queues={"exemptSchedulers": ["other"]})
        self.assertEqual(got.cause, "behind another scheduler's pods")


class Facts(Case):
    def test_a_job_outside_the_pool_of_its_guarantee(self):
        queues = [team("a", {"nvidia.com/gpu@H": 8}), team("b", {"nvidia.com/gpu@A": 8})]
        for on, says in ("a0", True), ("h0", False):
            run = Run(node("a0"), node("h0"), task("a/fit", on=on), teams=queues, pools=True)
            text = ask(dump(run, HOUR), "explain", "-n", "a", "job/fit")
            self.assertEqual("it runs in pool A, and its team's guarantee is only for H" in text, says, text)

    def test_a_job_that_was_evicted_above_its_share(self):
        run = Run(nodes(4), task("a/old", 2), task("a/fit", at=9), task("b/run", at=20), task("b/more", at=HOUR - 600),
                  teams=[team("a", 8), team("b", 8)], queues={"reclaim": "Share", "protectCovered": False})
        self.assertEqual(run.evictions, {"fit": [HOUR - 600]})
        items = json.loads(dump(run, HOUR))
        owner = next(o for o in items["items"] if (o["kind"], o["metadata"]["name"]) == ("Job", "fit"))
        note = next(e for e in map(json.loads, run.text.splitlines())
                    if e.get("object") == "a/fit" and "Reclaimed" in e.get("note", ""))
        about = {"apiVersion": "batch/v1", "kind": "Job", "namespace": "a", "name": "fit",
                 "uid": owner["metadata"]["uid"]}
        items["items"].append(make("Event", "a/e", involvedObject=about, reason=note["reason"], type=note["type"],
                                   message=note["note"], lastTimestamp="2026-06-01T00:50:00Z"))
        self.assertIn("with it, team a uses 24 nvidia.com/gpu, above its fair share of 16",
                      ask(json.dumps(items), "explain", "-n", "a", "job/fit"))

    def test_the_next_stage_of_a_job_set(self):
        first, second = task("download", gpus=0, hours=2)["spec"], task("train", 2)["spec"]
        roles = [{"name": "download", "template": {"spec": first}},
                 {"name": "train", "template": {"spec": second},
                  "dependsOn": [{"name": "download", "status": "Complete"}]}]
        stages = make("JobSet", "a/fit", "jobset.x-k8s.io/v1alpha2", spec={"replicatedJobs": roles})
        stages["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
        run = Run(nodes(2), task("a/run", hours=5), stages)
        says = ("train has yet to start: it follows download, and needs 2 pods and 16 GPUs; "
                "if it were ready now, it would start in about 4h")
        for now, expected in (HOUR, True), (6 * HOUR, False):
            items = json.loads(dump(run, now))
            for o in items["items"]:
                if o["kind"] == "JobSet":
                    o |= {"spec": json.loads(json.dumps(stages["spec"]).replace("simulate.muster/", "past/")),
                          "status": {"restarts": 0}}
            text = ask(json.dumps(items), "explain", "-n", "a", "jobset/fit")
            self.assertEqual(says in text, expected, text)


class Spared(Case):
    """`explain --preemption -o wide`"""

    def spared(self, size, *jobs, flags=("-o", "wide"), rank=None, **how):
        items = json.loads(dump(Run(*jobs, **how), HOUR))
        items["items"].append(job("a/fit", size, rank=rank))
        lines = ask(json.dumps(items), "explain", "-n", "a", "job/fit", "--preemption", *flags).partition("  spared")[2]
        pairs = (line.strip().split(": ", 1) for line in lines.splitlines() if ": " in line)
        return {name: why for names, why in pairs for name in re.findall(r"/(\w\w+)", names) if name != "fit"}

    def test_a_pod_without_queues(self):
        low = make("PriorityClass", "low", "scheduling.k8s.io/v1", value=-1)
        jobs = low, nodes(2), task("a/low", rank="low"), task("a/usual")
        self.assertEqual(self.spared(1, *jobs, rank="high"), {"usual": "its priority is higher than the victims'"})
        self.assertEqual(self.spared(1, *jobs, rank="high", flags=()), {})

    def test_a_gang_with_queues(self):
        jobs = task("b/old", 2), task("b/young", 2, at=600), task("c/dear", 2, at=900)
        jobs += task("d/fresh", 2), task("e/own", 2)
        teams = [team("a", 16), team("b"), team("c", priority=1), team("d", minRuntime="2h"), team("e", 16)]
        self.assertEqual(self.spared(2, nodes(10), *jobs, teams=teams), {
            "old": "it is within its team's fair share, and the victim is not",
            "dear": "it is within its team's fair share, and the victim is not",
            "fresh": "minRuntime still protects it",
            "own": "this job may not evict it from its team"})

    def test_teammates(self):
        jobs = nodes(2), task("a/old"), task("a/young", at=600)
        self.assertEqual(self.spared(1, *jobs, rank="high", teams=[team("a", 16)]),
                         {"old": "the victim yields its place in the team's share, or is past its time limit"})

    def test_borrowers_of_two_teams(self):
        jobs = nodes(4), task("b/bb"), task("c/cc"), task("b/young", at=900), task("c/older", at=600)
        self.assertEqual(self.spared(1, *jobs, teams=[team("a", 8), team("b"), team("c")])["older"],
                         "it would lose more work, or comes later in its team's order")


if __name__ == "__main__":
    main()
