#!/usr/bin/env python3
"""A job that awaits the renewal of its allocation gets that start, and costs a forecast few steps."""

import os
import unittest
from unittest.mock import patch

from allocation_views import job_rows, monthly, rows, spending
from stored_jobs import HOUR, MINUTE, Cluster, job, nodes
from timeline import main, team

RENEWAL = "2027-04-01T00:00:00Z"


def site(*jobs, hours=10**6):
    teams = [team("a", allocation=100, whenSpent="Close"), team("b", allocation=hours, whenSpent="Close")]
    return Cluster(nodes(2), monthly(teams, spending({"a": 100})), job("a/x", MINUTE), *jobs)


class Renewal(unittest.TestCase):
    def test_guessed_run_times_do_not_move_the_start(self):
        for later in range(1, 6):  # The newest object moves the present, and so what a rounded wait would give.
            running = [job(f"b/r{i}", i * HOUR, on=[0], gpus=1) for i in range(5)]
            cluster = site(*running, job("b/y", -later * HOUR, size=2))
            starts = {item["name"]: item for item in cluster.forecast("-A")["items"]}
            self.assertEqual((starts["y"]["basis"], starts["x"]["expectedStart"]), ("ages", RENEWAL))

    def test_the_wait_adds_no_attempts_of_a_job_that_never_fits(self):
        misfit = job("b/misfit", MINUTE)
        misfit[1]["spec"]["nodeSelector"] = {"model": "none"}
        with patch.dict(os.environ, MST_FORECAST_STEPS="400"):
            self.assertEqual(job_rows(site(misfit))["job/x"].get("expectedStart"), RENEWAL)

    def test_a_team_that_runs_out_in_a_quiet_time_is_closed_at_the_next_count(self):
        """The running job spends 8 hours in each of its 50, and the other team's job then needs both nodes."""
        for hours, starts_at_once in (400, False), (401, True):
            cluster = site(job("b/long", HOUR, on=[0], deadline=51 * HOUR + MINUTE), job("b/y", MINUTE, size=2),
                           hours=hours)
            self.assertEqual(job_rows(cluster)["job/y"]["expectedStart"] != RENEWAL, starts_at_once, hours)

    def test_a_job_without_gpus_awaits_no_renewal(self):
        big = job("a/big", MINUTE, gpus=0)
        big[1]["spec"]["containers"][0]["resources"] = {"requests": {"cpu": "64"}}
        cluster = site(big, job("b/r", HOUR, on=[0, 1], gpus=0, deadline=9 * HOUR))
        reasons = {item["name"]: item["reason"] for item in cluster.forecast("-A", "--until", "2h")["items"]}
        self.assertEqual({name: "renews" in reason for name, reason in reasons.items()}, {"x": True, "big": False})

    def test_the_plan_marks_it(self):
        plan = site(job("b/r", HOUR, on=[0, 1], deadline=2 * HOUR), job("b/y", MINUTE, deadline=HOUR)).forecast("-A")
        self.assertEqual([item["job"] for item in plan["plan"]["items"] if item.get("awaitsRenewal")], ["job/x"])

    def test_the_jobs_that_start_meanwhile_are_no_cause(self):
        cluster = site(job("b/r", HOUR, on=[0, 1], deadline=2 * HOUR), job("b/y", 1, deadline=HOUR),
                       job("b/z", 1, size=2, deadline=HOUR))
        said = " ".join(rows(cluster.explain("x", "-n", "a"))) + cluster.explain("x", "-n", "a", "-o", "json")
        self.assertNotRegex(said, "later job|ahead|behind")


if __name__ == "__main__":
    main()
