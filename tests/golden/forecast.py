#!/usr/bin/env python3
"""When will a job start, and which rule decides? Stored clusters, as `forecast`, `explain` and `status` see them."""

import json
import random
import unittest
from datetime import datetime

import timeline
from stored_jobs import GPU, MINUTE, NOW, Cluster, date, eviction, job, nodes, queues, written
from timeline import HOUR, main, team


def line():
    return [
        nodes(2),
        job("lab/a", 5 * HOUR, on=[0], deadline=6 * HOUR),
        job("lab/b", 4 * HOUR, on=[1], deadline=6 * HOUR),
        *(job(f"lab/w{i}", (30 - i) * MINUTE, deadline=6 * HOUR) for i in range(4)),
        job("lab/last", 10 * MINUTE, deadline=6 * HOUR),
    ]


class Order(unittest.TestCase):
    def test_jobs_start_in_turn(self):
        c = Cluster(*line())
        assert c.waits() == [("w0", 60), ("w1", 120), ("w2", 420), ("w3", 480), ("last", 780)]
        last = c.forecast()["items"][-1]
        assert (last["namespace"], last["expectedStart"], last["gpus"]) == ("lab", date(13 * HOUR), 8), last
        assert (last["waitedSeconds"], last["after"], c.code) == (600, ["job/lab/w2"], 0), last
        assert "hold if no other job arrives.\nThey follow from declared run times." in c.run("forecast")

    def test_explain_and_status_give_the_same_time(self):
        c = Cluster(*line())
        text = c.explain("lab/last")
        assert f"start    in about 13h, at {date(13 * HOUR)}, when job/w2 ends" in text, text
        assert "4 waiting jobs start before it" in text, text
        answer = json.loads(c.explain("lab/last", "-o", "json"))
        wait = next(fix for fix in answer["fixes"] if fix["kind"] == "waitForJobs")
        assert (answer["expectedStart"], wait["changes"][0]["seconds"]) == (date(13 * HOUR), 13 * HOUR), answer
        assert date(13 * HOUR) in c.run("status", "-o", "wide")
        assert "2027-" not in c.run("status")

    def test_added_nodes_suffice_for_the_jobs_ahead_too(self):
        c = Cluster(*line()[:-1], job("lab/last", 10 * MINUTE, deadline=6 * HOUR))
        text = c.explain("lab/last")
        assert "add 5 nodes like n0, for it and the jobs ahead of it" in text and "stop job/" not in text, text
        assert dict(c.waits("--nodes", "5:like=n0"))["last"] == 0
        assert dict(c.waits("--nodes", "4:like=n0"))["last"] == 60
        assert "stop job/" not in c.explain("lab/last", "-o", "wide")

    def test_new_job_is_last_in_line(self):
        assert Cluster(*line(), written("lab/new", 6 * HOUR)).waits()[-1] == ("new", 840)
        pod = timeline.pod("lab/bare", deadline=6 * HOUR, schedulerName="muster")
        assert Cluster(*line(), [pod]).waits()[-1] == ("bare", 840)

    def test_later_arrivals_do_not_come(self):
        late = timeline.job("lab/late", at=60, rank="high", deadline=9 * HOUR)
        assert Cluster(*line(), timeline.CLASSES, [late]).waits() == Cluster(*line()).waits()

    def test_limit_on_time(self):
        c = Cluster(*line())
        answer = c.forecast("--until", "3h")
        assert (answer["stoppedAt"], c.code) == (date(3 * HOUR), 3), answer
        assert [i.get("reason") for i in answer["items"]] == [None] * 2 + [
            f"not before {date(3 * HOUR)}, where the forecast stops"
        ] * 3

    def test_endless_turns_end_the_forecast(self):
        services = [timeline.service("Deployment", f"lab/{name}", 1, schedulerName="muster") for name in "ab"]
        c = Cluster(nodes(1), queues(team("lab", 8, maxRuntime="1h")), services, job("lab/huge", MINUTE, size=2))
        assert date(HOUR) < c.forecast()["stoppedAt"] < date(100 * HOUR)
        assert c.forecast("--until", "200h")["stoppedAt"] == date(200 * HOUR)

    def test_namespace_is_a_filter_only(self):
        c = Cluster(*line(), job("other/x", 0, deadline=6 * HOUR))
        assert c.waits("-n", "other") == [("x", 840)]

    def test_running_job_goes_on_with_its_other_completions(self):
        array = job("lab/array", 30 * MINUTE, on=[0], deadline=HOUR, total=4)
        array[0]["status"]["succeeded"] = 1
        teams = queues(team("lab", 8), team("guest"))
        assert Cluster(nodes(1), teams, array, job("guest/x", MINUTE)).waits() == [("x", 150)]

    def test_victim_returns(self):
        c = Cluster(
            nodes(1),
            job("lab/low", HOUR, on=[0], deadline=3 * HOUR),
            job("lab/high", 0, priority=9, deadline=HOUR),
            job("lab/lowest", 0, priority=-1),
        )
        assert c.waits() == [("high", 0), ("lowest", 240)]

    def test_exact_run_times_give_the_simulated_starts(self):
        for seed in range(20):
            draw = random.Random(seed)
            jobs = [
                timeline.job(
                    f"j{i}", draw.choice([1, 1, 2, 3]), gpus=draw.choice([2, 8]), deadline=draw.randrange(600, 9000)
                )
                for i in range(12)
            ]
            with self.subTest(seed):
                run = timeline.Run(timeline.nodes(4), jobs, until=48 * HOUR)
                expected = {
                    i["name"]: i["startsInSeconds"] for i in Cluster(timeline.nodes(4), jobs).forecast()["items"]
                }
                assert expected == {name: starts[0] for name, starts in run.starts.items()}


def finished(hours, deadline=0, gpus=8):
    return [o for i, h in enumerate(hours)
            for o in job(f"lab/done{gpus}-{i}", (50 + i) * HOUR, on=[0], ran=h * HOUR, deadline=deadline, gpus=gpus)]


class RunTimes(unittest.TestCase):
    def wait(self, *parts, age, deadline=0):
        answer = Cluster(nodes(1), *parts, job("lab/a", age, on=[0], deadline=deadline), job("lab/w", 0)).forecast()
        return answer["items"][0].get("startsInSeconds", 0) // MINUTE, answer["basis"]

    def test_median_of_the_jobs_that_ran_longer(self):
        assert self.wait(finished([1, 1, 1, 4, 6, 9]), age=2 * HOUR) == (240, "finishedJobs")

    def test_short_jobs_without_gpus_do_not_count(self):
        assert self.wait(finished([1, 1, 1, 4, 6, 9]), finished([3] * 9, gpus=0), age=2 * HOUR) == (240, "finishedJobs")

    def test_deadline_shrinks_as_those_of_finished_jobs_did(self):
        assert self.wait(finished([5] * 5, deadline=10 * HOUR), age=HOUR, deadline=4 * HOUR) == (60, "finishedJobs")
        assert self.wait(finished([5] * 5, deadline=10 * HOUR), age=3 * HOUR, deadline=4 * HOUR) == (60, "declared")

    def test_oldest_job_is_half_done(self):
        assert self.wait(age=3 * HOUR) == (180, "ages")

    def test_jobs_that_started_together_promise_no_start_in_seconds(self):
        c = Cluster(nodes(2), job("lab/a", 10 * HOUR, on=[0]), job("lab/b", 10 * HOUR - 2, on=[1]), job("lab/w", 0))
        assert c.waits() == [("w", 60)]

    def test_nothing_tells(self):
        c = Cluster(nodes(1), job("lab/a", 0, on=[0]), job("lab/w", 0))
        assert "declare no run time" in c.forecast()["items"][0]["reason"]

    def test_services_do_not_end(self):
        _, pod = job("lab/s", HOUR, on=[0])
        pod["metadata"]["ownerReferences"][0] |= {"apiVersion": "apps/v1", "kind": "StatefulSet"}
        c = Cluster(nodes(1), [pod], finished([1] * 9), job("lab/w", 0))
        assert "would not fit even after the running jobs end" in c.forecast()["items"][0]["reason"]
        assert c.code == 3


def borrowed(age, **red):
    return [nodes(2), queues(team("red", 8, **red), team("blue", 8)), job("red/a", age, on=[0], deadline=21 * HOUR),
            job("red/b", age - 1, on=[1], deadline=20 * HOUR)]


class Rules(unittest.TestCase):
    def test_protection_counts_from_the_real_start(self):
        text = Cluster(*borrowed(8 * HOUR, minRuntime="30m"), written("blue/new")).explain("blue/new")
        assert "start    in about 30s" in text and "when job/red/b is evicted" in text, text

    def test_min_runtime_is_named_with_its_price(self):
        text = Cluster(*borrowed(10 * MINUTE, minRuntime="30m"), job("blue/new", MINUTE)).explain("blue/new")
        assert "queue red (minRuntime); otherwise it would start in about 30s" in text, text
        assert "start    in about 21m" in text, text

    def test_youngest_job_is_the_victim(self):
        c = Cluster(
            nodes(2),
            queues(team("lab", 16)),
            timeline.CLASSES,
            job("lab/old", 10 * HOUR, on=[0]),
            job("lab/fresh", 6 * MINUTE, on=[1]),
            [timeline.job("lab/new", rank="high", schedulerName="muster")],
        )
        assert "(of job/lab/fresh)" in c.explain("lab/new")

    def test_unreclaimable_borrower_is_named_and_no_command_stops_it(self):
        c = Cluster(*borrowed(8 * HOUR, reclaimable=False), job("blue/new", MINUTE))
        text = c.explain("blue/new")
        assert "no job of queue red (reclaimable)" in text and "kubectl patch" not in text, text
        assert "kubectl patch -n red" in c.explain("blue/new", "-o", "json")

    def test_other_queues_can_be_tried(self):
        with open("queues.json", "w") as file:
            json.dump([team("red", 8), team("blue", 8)], file)
        c = Cluster(*borrowed(8 * HOUR, reclaimable=False), job("blue/new", MINUTE))
        assert (c.waits(), c.waits("--queues", "queues.json")) == ([("new", 720)], [("new", 0)])

    def test_priority_does_not_count_across_teams(self):
        c = Cluster(nodes(1), queues(team("red"), team("blue")), job("red/a", HOUR, on=[0], deadline=2 * HOUR),
                    job("blue/new", MINUTE, priority=100))
        assert "its priority does not count against other teams' jobs" in c.explain("blue/new")

    def test_past_usage_is_named(self):
        history = json.dumps(
            {"time": int((NOW - datetime(1970, 1, 1)).total_seconds()), "queues": {"red": [1 << 39, 0]}}
        )
        c = Cluster(
            nodes(1),
            queues(team("red"), team("blue"), team("green"), half_life="24h", **{"usage.json": history}),
            job("green/a", HOUR, on=[0], deadline=2 * HOUR),
            job("red/early", HOUR, deadline=HOUR),
            job("blue/late", MINUTE, deadline=HOUR),
        )
        assert c.waits() == [("late", 60), ("early", 120)]
        assert "usageHalfLife" in c.explain("red/early")

    def test_unlent_amount_has_an_owner(self):
        c = Cluster(nodes(2), queues(team("red", 8), team("green", 8, unlent={GPU: 8})),
                    job("red/a", HOUR, on=[0], deadline=2 * HOUR), job("red/b", MINUTE))
        assert f"queue green keeps 8 {GPU}" in c.explain("red/b")

    def test_limit_waits_for_the_first_end(self):
        c = Cluster(nodes(4), queues(team("red", 16, 16)), job("red/a-long", HOUR, on=[0], deadline=20 * HOUR),
                    job("red/z-short", 29 * MINUTE, on=[1], deadline=HOUR), job("red/next", MINUTE))
        text = c.explain("red/next")
        assert "start    in about 31m" in text and "wait for job/z-short to end" in text, text

    def test_time_limit_is_an_eviction(self):
        c = Cluster(nodes(2), queues(team("lab", 16, maxRuntime="4h")), job("lab/a", HOUR, on=[0]),
                    job("lab/b", 90 * MINUTE, on=[1]), job("lab/next", 30 * MINUTE, size=2))
        text = c.explain("lab/next")
        assert "start    in about 3h1m" in text and "evicted at their time limit" in text, text

    def test_missing_reservation_is_named(self):
        big = job("lab/big", 2 * HOUR, size=2)
        for pod in big[1:]:
            pod["status"]["conditions"].append(
                {
                    "type": "scheduling.muster/Reserved",
                    "status": "False",
                    "reason": "Lapsed",
                    "message": f"reservation given up; next not before {date(HOUR)}",
                }
            )
        text = Cluster(nodes(2), job("lab/old", 9 * HOUR, on=[0]), big).explain("lab/big")
        assert "it has no reservation" in text and "later jobs can pass it" in text, text

    def test_job_exceeds_the_cluster_even_beside_a_reservation(self):
        c = Cluster(nodes(4), job("lab/a", HOUR, on=[0], deadline=9 * HOUR), job("lab/first", HOUR, size=4),
                    job("lab/huge", MINUTE, size=20))
        text = c.explain("lab/huge")
        assert f"the job exceeds the cluster: it needs 160 {GPU}, and all nodes have 32" in text, text
        assert "is reserved for" not in text.splitlines()[0] and c.waits() == [("first", 480), ("huge", None)], text

    def test_suggested_deadline_holds_some_minutes_later(self):
        closing = {
            "cloud.google.com/scheduled-maintenance-time": str(
                int((NOW - datetime(1970, 1, 1)).total_seconds()) + 4 * HOUR
            )
        }
        text = Cluster(nodes(1, closing), job("lab/train", MINUTE, deadline=9 * HOUR)).explain("lab/train")
        seconds = int(text.partition("activeDeadlineSeconds: ")[2].split()[0])
        assert 3 * HOUR < seconds <= 4 * HOUR - 5 * MINUTE, text

    def test_eviction_is_reported(self):
        train = job("lab/train", 10 * MINUTE)
        train[0]["metadata"]["creationTimestamp"] = date(-2 * HOUR)
        c = Cluster(
            nodes(1),
            job("ops/urgent", 10 * MINUTE, on=[0], deadline=HOUR),
            train,
            eviction("lab/train-xxxxx", 11 * MINUTE),
        )
        assert f"evicted  at {date(-11 * MINUTE)}: Preempted by pod ops/urgent-0" in c.explain("lab/train")

    def test_a_job_that_ignores_evictions_stays_in_the_forecast(self):
        train = job("lab/train", 2 * HOUR, size=2, deadline=HOUR)[0] | {"status": {}}
        rule = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}
        train["spec"] |= {"completionMode": "Indexed", "backoffLimitPerIndex": 8, "podFailurePolicy": {"rules": [rule]}}
        others = job("ops/urgent", 0, on=[0, 1], deadline=HOUR), job("lab/next", MINUTE, priority=-1)
        for age, minutes in (5, 120), (5 * MINUTE, 120), (HOUR, 60):
            c = Cluster(nodes(2), *others, [train], eviction("lab/train-0-xxxxx", age))
            self.assertEqual(dict(c.waits())["next"], minutes)

    def test_failure_by_eviction_is_reported(self):
        for size, advice in (2, ["podFailurePolicy", "backoffLimitPerIndex", "restartPolicy: Never"]), (1, ["twice"]):
            self.check_failure_by_eviction(size, advice)

    def check_failure_by_eviction(self, size, advice):
        train = job("lab/train", 2 * HOUR, size=size, backoff=0)[0]
        train["status"] = {"failed": 1, "conditions": [
            {"type": "Failed", "status": "True", "reason": "BackoffLimitExceeded", "lastTransitionTime": date(-600)}]}
        c = Cluster(nodes(1), job("ops/urgent", 600, on=[0]), [train], eviction("lab/train-xxxxx", 630))
        text = c.explain("lab/train")
        assert "it was evicted at" in text and c.code == 3, text
        assert all(words in " ".join(text.split()) for words in advice), text

    def test_own_hold_is_recognised(self):
        small = job("lab/small", MINUTE)
        small[1]["status"]["conditions"][0]["message"] = (
            "0/1 nodes are available: 1 node(s) were held for a restarting gang or service.")
        text = Cluster(nodes(1), small).explain("lab/small")
        assert "muster holds those nodes" in text and "administrator" not in text, text


if __name__ == "__main__":
    main()
