#!/usr/bin/env python3
"""The plan in `forecast -o json`: which job has which nodes, from when to when."""

import random
import unittest

from stored_jobs import GPU, MINUTE, Cluster, date, job, nodes
from timeline import HOUR, main


def plan(*parts, flags=()):
    """Returns job, nodes, start and end in minutes, and the kind of end."""
    def minutes(item, key):
        return item[key] // MINUTE if key in item else None
    return [(i["job"], sorted(i["nodes"]), minutes(i, "startsInSeconds"), minutes(i, "endsInSeconds"), i["end"])
            for i in Cluster(*parts).forecast(*flags)["plan"]["items"]]


class Plan(unittest.TestCase):
    def test_a_gang_follows_a_running_job(self):
        parts = nodes(2), job("lab/a", HOUR, on=[0], deadline=3 * HOUR), job("ops/w", HOUR, size=2, deadline=HOUR)
        both = [("job/a", ["n0"], None, 120, "declared"), ("job/w", ["n0", "n1"], 120, 180, "declared")]
        self.assertEqual(plan(*parts), both)
        self.assertEqual(plan(*parts, flags=["-n", "ops"]), both[1:])
        self.assertEqual(plan(*parts, flags=["--until", "1h"]), both[:1])
        self.assertEqual(Cluster(*parts).forecast("--until", "1h")["plan"]["stopsInSeconds"], HOUR)

    def test_ends_that_pods_do_not_declare(self):
        self.assertEqual(plan(nodes(1), job("lab/a", HOUR, on=[0])), [("job/a", ["n0"], None, 60, "assumed")])
        self.assertEqual(plan(nodes(1), job("lab/a", 1, on=[0])), [("job/a", ["n0"], None, None, "unknown")])

    def test_a_jobs_own_deadline_ends_it(self):
        owner, pod = job("lab/a", HOUR, on=[0], deadline=9 * HOUR)
        owner["spec"]["activeDeadlineSeconds"] = 2 * HOUR
        owner["status"]["startTime"] = date(-HOUR)
        self.assertEqual(plan(nodes(1), [owner, pod]), [("job/a", ["n0"], None, 60, "declared")])

    def test_a_stuck_pod_stays(self):
        owner, pod = job("lab/a", 2 * HOUR, on=[0], deadline=3 * HOUR)
        pod["metadata"]["deletionTimestamp"] = date(-HOUR)
        self.assertEqual(plan(nodes(1), [owner, pod]), [("job/a", ["n0"], None, None, "unknown")])

    def test_a_victim_ends_early(self):
        urgent = job("lab/w", 1, deadline=HOUR, priority=9)
        self.assertEqual(plan(nodes(1), job("lab/a", HOUR, on=[0], deadline=9 * HOUR), urgent),
                         [("job/a", ["n0"], None, 0, "evicted"), ("job/w", ["n0"], 0, 60, "declared")])

    def test_a_job_without_a_start_is_not_planned(self):
        owner, first, second = job("lab/a", HOUR, on=[0, 0], total=2)
        past = [o for i in range(5) for o in job(f"lab/old{i}", 9 * HOUR, on=[0], ran=2 * HOUR)]
        del second["spec"]["nodeName"]
        second["status"] = {"phase": "Pending"}
        self.assertEqual(Cluster(nodes(1), past, [owner, first, second]).waits(), [("a", None)])
        self.assertEqual(plan(nodes(1), past, [owner, first, second]), [("job/a", ["n0"], None, 60, "assumed")])

    def test_the_plan_has_each_start_and_overbooks_no_node(self):
        for seed in range(10):
            draw = random.Random(seed).choice
            running = [job(f"lab/r{i}", HOUR, on=[i], gpus=draw([2, 8]), deadline=draw([2, 5]) * HOUR)
                       for i in range(4)]
            waiting = [job(f"lab/w{i}", i * MINUTE, size=draw([1, 2, 4]), gpus=draw([1, 4, 8]),
                           deadline=draw([1, 3]) * HOUR) for i in range(8)]
            answer = Cluster(nodes(4), *running, *waiting).forecast()
            items = answer["plan"]["items"]
            self.assertCountEqual([(i["job"], i["startsInSeconds"], len(i["nodes"])) for i in items[4:]],
                                  [(i["job"], i["startsInSeconds"], i["pods"]) for i in answer["items"]], seed)
            for new in items[4:]:
                present = [i for i in items
                           if i.get("startsInSeconds", 0) <= new["startsInSeconds"] < i["endsInSeconds"]]
                for node in new["nodes"]:
                    self.assertLessEqual(sum(i["podRequests"][GPU] * i["nodes"].count(node) for i in present), 8, seed)


if __name__ == "__main__":
    main()
