"""Unless releaseBrokenAfter is set, a broken gang is released only if nothing else can repair a costlier one."""

import json
import re
from functools import partial
from pathlib import Path

import timeline
from builders import make, muster
from timeline import HOUR, Case, job, main, members, node, pod, service, team, times
from timeline_dumps import exact, whole_dump

LOSS, GRACE = 10 * HOUR, 30  # After an earlier loss, a gang could evict younger ones for its restart.
DUE, LATER = LOSS + 30 + 1800, 14 * HOUR
Run = partial(timeline.Run, until=48 * HOUR)
ANNOTATION = "scheduling.muster/release-broken-after"


def gang(name, turn, size=2, lost=1, at=LOSS, delay=None, retries=999, **how):
    """The Job comes in the minute `turn` with nodes of its own, and loses the first `lost` of them at that time."""
    own = [node(f"{name.rpartition('/')[2]}{i}", 60 * turn, at if i < lost else 0) for i in range(size)]
    o = job(name, size, at=60 * turn + 1, **how)
    o["spec"]["backoffLimit"] = retries
    o["metadata"]["annotations"] |= {ANNOTATION: delay} if delay else {}
    return [*own, o]


def two(*others, old=None, young=None, **args):
    """Either gang could run on the two nodes that remain."""
    return Run(gang("a", 0, **old or {}), gang("b", 1, **young or {}), *others, **args)


def budget(name, until=0):
    selector = {"matchLabels": {"batch.kubernetes.io/job-name": name}}
    o = make("PodDisruptionBudget", name, "policy/v1", spec={"minAvailable": 1, "selector": selector})
    o["metadata"]["annotations"] = times(delete=until)
    return o


def occupied(workload):
    """Adds a node for the workload, which must come at 0:05."""
    return [node("x0", at=300), workload]


class TwoGangs(Case):
    def test_the_younger_gang_repairs_the_older(self):
        run = two(young={"retries": 1})
        self.expect(run, {"b": [DUE]}, a=[1, DUE + GRACE], b=[61])
        self.assertIn("releasing a broken gang, whose nodes can repair another", run.text)
        self.assertNotIn("GangReleaseBlocked", run.text)

    def test_the_released_job_uses_no_retry_and_keeps_its_age(self):
        later = job("later", 2, at=600, run=HOUR)
        run = two(later, node("n0", at=LATER), node("n1", at=LATER), young={"retries": 1})
        self.expect(run, {"b": [DUE]}, b=[61, LATER], later=[])

    def test_with_a_delay_it_begins_anew(self):
        later = job("later", 2, at=600, run=HOUR)
        run = two(later, node("n0", at=LATER), node("n1", at=LATER), young={"delay": "30m"})
        self.expect(run, {"b": [DUE]}, later=[LATER])

    def test_the_cheaper_gang_goes(self):
        for why, old, young in (("smaller", {}, {"size": 3}), ("lower", {"size": 3}, {"rank": "meek"}),
                                ("broken longer", {}, {"at": LOSS + 60})):
            with self.subTest(why):
                self.expect(two(old=old, young=young), {"a": [DUE]})

    def test_the_costlier_gang_gets_twenty_minutes_to_recover(self):
        self.expect(two(young={"at": LATER}), {"a": [LATER + 30 + 1200]})
        self.expect(two(node("n0", at=LATER + 600), node("n1", at=LATER + 600), young={"at": LATER}))

    def test_with_team_queues_and_pools(self):
        for pools in False, True:
            parts = [*gang("s/a", 0), *gang("t/ab", 1)]
            run = Run(parts, teams=[team("s", 16), team("t", 16)], pools=pools)
            self.expect(run, {"ab": [DUE]}, a=[1, DUE + GRACE])

    def test_a_gang_with_a_reservation_is_deleted_as_the_release_is_weighed(self):
        small = [node("x0", gpus=4), node("x1", gpus=4), pod("first", 4, run=30 * HOUR, deadline=31 * HOUR)]
        waiting = job("waiting", 2, at=600, gpus=4)
        waiting["metadata"]["annotations"] |= times(delete=DUE - 300)
        run = two(small, waiting, teams=[team("default", 40)])
        self.assertIn("scheduling.muster/Reserved", run.text)
        self.expect(run, {"b": [DUE]}, a=[1, DUE + GRACE], waiting=[])

    def test_nodes_in_a_pool_that_the_other_team_may_not_use_repair_nothing(self):
        teams = [team("s") | {"pools": ["A"]}, team("t") | {"pools": ["B"]}]
        self.expect(Run(gang("s/a", 0), gang("t/b", 1), teams=teams, pools=True), a=[1], b=[61])

    def test_it_does_not_depend_on_restart_holds(self):
        self.expect(two(holdForRestart="0s"), {"b": [DUE]}, a=[1, DUE + GRACE])


class Settings(Case):
    def test_never_forbids_it(self):
        self.expect(two(releaseBrokenAfter="Never"))
        self.expect(two(young={"delay": "Never"}))
        self.expect(two(young={"delay": "never"}))

    def test_a_gang_that_says_never_is_repaired_all_the_same(self):
        self.expect(two(old={"delay": "Never"}), {"b": [DUE]}, a=[1, DUE + GRACE])

    def test_evictions_must_have_release(self):
        self.expect(two(evictions=["Priority", "Reclaim", "TimeLimit", "Restart", "Move"]))
        self.expect(two(evictions=["Release"]), {"b": [DUE]})

    def test_a_longer_delay_holds(self):
        self.expect(two(releaseBrokenAfter="3h"), {"b": [LOSS + 30 + 3 * HOUR]})
        self.expect(two(young={"delay": "3h"}), {"b": [LOSS + 30 + 3 * HOUR]})

    def test_the_completed_configuration_decides_alike(self):
        for args, evicts in ({}, True), ({"releaseBrokenAfter": "Never"}, False):
            run = two(**args)
            shown = muster("config", "show", "--config", "config.yaml")
            self.assertEqual(re.findall(r"releaseBrokenAfter: (\w+)", shown), list(args.values()))
            Path("config.yaml").write_text(shown)
            self.assertEqual("GangReleased" in run.at(12 * HOUR, "-o", "effects"), evicts)

    def test_commands_learn_never_from_the_chart(self):
        items = whole_dump(two(), LOSS + 600)
        never = [{"name": "GangScheduling", "args": {"releaseBrokenAfter": "Never"}}]
        for data, starts in ({}, {"a": DUE + GRACE - LOSS - 600}), ({"pluginConfig": json.dumps(never)}, {}):
            published = make("ConfigMap", "kube-system/muster-installation", data=data)
            Path("dump.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": [*items, published]}))
            jobs = json.loads(muster("forecast", "-A", "-f", "dump.json", "-o", "json"))["items"]
            self.assertEqual({o["name"]: o["startsInSeconds"] for o in jobs if "startsInSeconds" in o}, starts)


class Spared(Case):
    def test_a_gang_that_blocks_nobody_waits_for_its_node(self):
        parts = gang("a", 0, size=8, retries=6)
        self.expect(Run(parts, job("next", at=600), node("n0", at=LOSS + 2700)), a=[1, LOSS + 2700], next=[])

    def test_a_service_that_blocks_nobody_keeps_serving(self):
        serving = service("LeaderWorkerSet", replicas=1, size=2)
        serving["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
        self.expect(Run(node("n0"), node("n1", delete=LOSS), serving))

    def test_a_large_gang_does_not_go_for_a_small_one(self):
        new = [node(f"n{i}", at=LOSS + 2700) for i in range(3)]
        run = Run(gang("a", 0, 6, 2), gang("b", 1), new, job("later", 4, at=600, run=20 * HOUR))
        self.expect(run, a=[1, LOSS + 2700], b=[61, LOSS + 2700])

    def test_no_gang_goes_if_the_end_of_a_job_will_repair_the_other(self):
        run = two(occupied(job("long", at=300, run=18 * HOUR)))
        self.expect(run, a=[1, 300 + 18 * HOUR])

    def test_nor_if_another_job_has_reserved_that_room_first(self):
        urgent = job("urgent", at=600, rank="meek", on="x0", **exact(HOUR))
        run = two(occupied(job("long", at=300, **exact(18 * HOUR))), urgent)
        self.expect(run, urgent=[300 + 18 * HOUR], a=[1, 300 + 19 * HOUR])

    def test_nor_if_that_job_is_on_the_last_of_many_nodes(self):
        others = [node(f"m{i}", gpus=1) for i in range(70)]
        self.expect(two(others, occupied(job("long", at=300, run=18 * HOUR))), a=[1, 300 + 18 * HOUR])

    def test_nor_if_a_gang_with_its_own_delay_will_be_released(self):
        self.expect(two(gang("c", 2, delay="2h")), {"c": [LOSS + 30 + 2 * HOUR]})

    def test_a_service_never_ends(self):
        self.expect(two(occupied(service("Deployment", replicas=1, at=300))), {"b": [DUE]})

    def test_a_gang_that_would_not_return_stays(self):
        bare = [node("b0", 60, LOSS), node("b1", 60), *members("b", 2, at=61)]
        self.expect(Run(gang("a", 0, 3), bare))
        counting = gang("b", 1)
        rule = {"action": "Count", "onPodConditions": [{"type": "DisruptionTarget"}]}
        counting[-1]["spec"]["podFailurePolicy"] = {"rules": [rule]}
        self.expect(Run(gang("a", 0, 3), counting))

    def test_a_gang_stays_whose_own_repair_is_near(self):
        """Only `b` can use the node of `old`."""
        parts = gang("a", 0, 3, nodeSelector={"fast": "yes"}) + gang("b", 1)
        for o in parts:
            o["metadata"]["labels"] = o["metadata"].get("labels", {}) | {"fast": "yes"}
        self.expect(Run(parts, occupied(pod("old", at=300, delete=DUE - 60, grace=900))), b=[61, DUE + 840])
        self.expect(Run(parts, occupied(pod("old", at=300))), {"b": [DUE]})


class SeveralGangs(Case):
    def test_one_of_three_goes_although_it_is_slow_to_stop(self):
        run = Run(*(gang(name, i, grace=HOUR) for i, name in enumerate("abc")))
        self.expect(run, {"c": [DUE]}, a=[1, DUE + HOUR], b=[61])

    def test_the_cheapest_goes_although_it_broke_last(self):
        run = Run(gang("a", 0, 4), gang("b", 1, 3), gang("c", 2, at=LOSS + 300))
        self.expect(run, {"c": [DUE + 300]})

    def test_a_second_deadlock_waits_until_the_first_release_is_over(self):
        gangs = (gang(name, i, grace=600, nodeSelector={"model": name[0].upper()})
                 for i, name in enumerate(("pa", "pb", "qa", "qb")))
        self.expect(Run(*gangs), {"qb": [DUE], "pb": [DUE + 600]})


class Later(Case):
    """The release follows within a minute of what makes it useful."""

    def test_a_budget_delays_it(self):
        self.expect(two(budget("b")))
        self.expect(two(budget("b", LATER + 100)), {"b": [LATER + 100]})

    def test_a_budget_of_the_costlier_gang_does_not(self):
        self.expect(two(budget("a")), {"b": [DUE]})

    def test_the_node_of_the_awaited_job_fails(self):
        run = two(node("x0", at=300, delete=LATER + 100), pod("long", at=300, run=18 * HOUR))
        self.expect(run, {"b": [LATER + 100]})

    def test_the_awaited_job_breaks_too(self):
        self.expect(two(gang("c", 2, 3, at=LATER)), {"b": [LATER + 60]})

    def test_the_awaited_pod_sticks_in_terminating(self):
        stuck = pod("old", at=300, nodeName="x0", grace=18 * HOUR)
        stuck["metadata"]["deletionTimestamp"] = "2026-06-01T14:00:00Z"
        unready = node("x0", at=300)
        unready["status"]["conditions"] = [{"type": "Ready", "status": "False"}]
        (at,) = two(unready, stuck, node("x0", at=301)).evictions["b"]
        assert LATER < at <= LATER + 600, at


class NewLeader(Case):
    def releases(self, run, now):
        Path("dump.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": whole_dump(run, now)}))
        effects = map(json.loads, muster("simulate", "-f", "dump.json", "--until", "1h", "-o", "effects").splitlines())
        return [(e["object"].split("/")[-1].split("-")[0], round(now + float(e["at"][:-1]), -1))
                for e in effects if e.get("op") == "delete"]

    def test_it_releases_the_same_gang_at_the_same_time(self):
        self.assertEqual(self.releases(two(), LOSS + 600), [("b", DUE)])

    def test_it_releases_no_second_gang_while_the_first_terminates(self):
        gangs = (gang(name, i, grace=2 * HOUR, nodeSelector={"model": name[0].upper()})
                 for i, name in enumerate(("pa", "pb", "qa", "qb")))
        self.assertEqual(self.releases(Run(*gangs), DUE + 600), [])


class Prices(Case):
    def test_a_job_of_higher_rank_takes_the_freed_node(self):
        run = two(job("urgent", at=DUE - 60, run=HOUR, rank="meek"))
        self.expect(run, {"b": [DUE]}, urgent=[DUE + GRACE], a=[1, DUE + GRACE + HOUR])

    def test_a_deadlock_that_needs_two_releases_remains(self):
        self.expect(Run(gang("a", 0, 6, 3), gang("b", 1, 5, 3), gang("c", 2, 5, 3)), a=[1])

    def test_so_does_one_beside_an_endless_bare_pod(self):
        self.expect(two(occupied(pod("shell", at=300))), a=[1])


main()
