"""`muster history` answers from the scheduler's accounts, which count as its log does, and says what they lack."""

import contextlib
import json
import os
import subprocess
import time
import unittest
from datetime import datetime
from pathlib import Path

import kept_accounts
from builders import MUSTER, make, muster
from kept_accounts import config_map
from random_timeline import START_S
from site_workloads import spark
from stand_in import stand_in
from timeline import CLASSES, HOUR, job, main, node, nodes, service, team

STORED = json.loads((Path(__file__).resolve().parent / "stored/0.12.0-accounts.json").read_text())["data"]
UNTIL = datetime.fromisoformat(json.loads(STORED["accounts.json"])["until"][:19] + "+00:00").timestamp()
DAY = 24 * HOUR


def by(user, o):
    o["spec"]["template"]["metadata"].setdefault("labels", {})["scheduling.muster/user"] = user
    return o


def rows(report, keys):
    return [" ".join(f"{row[key]:.5g}" if key == "gpuHours" else str(row[key]) for key in keys.split())
            for row in report["totals"]]


class SameAsTheLog(unittest.TestCase):
    def test_restarts_arrays_services_and_applications_around_a_new_month(self):
        """The file stored/0.12.0-accounts.json comes from this timeline."""
        at = 29 * DAY
        array, crashing = job("a/array", at=at, gpus=1, run=HOUR), job("a/crashing", 2, at=at, gpus=1, run=2 * HOUR)
        array["spec"] |= {"completions": 5, "parallelism": 2}
        crashing["metadata"]["annotations"]["simulate.muster/fail-at"] = f"{at + HOUR}s"
        machines = nodes(4)
        for o in machines:
            o["status"]["allocatable"]["memory"] = "1Ti"
        objects = [*CLASSES, *machines, by("ann", array), by("ann", crashing),
                   service("Deployment", "a/chat", 1, gpus=1),
                   by("bob", job("a/borrows", 2, at=at + 4 * HOUR, run=30 * HOUR)),
                   by("Bob", job("a/cpu", at=at, gpus=0, run=HOUR)),
                   spark(by("dee", job("a/spark", 2, at=60, gpus=1, run=HOUR))),
                   by("cem", job("b/owner", 3, at=at + 6 * HOUR, run=HOUR)),
                   by("cem", job("b/again", 3, at=at + 23 * HOUR, run=2 * HOUR))]
        Path("in.json").write_text("\n".join(map(json.dumps, objects)))
        Path("queues.json").write_text(json.dumps([team("a", 8), team("b", 24)]))
        flags = "simulate", "-f", "in.json", "--queues", "queues.json", "--until", "33d", "-o", "effects"
        done = subprocess.run([*kept_accounts.leader(), *flags, "-v", "2"], capture_output=True, text=True, check=False)
        self.assertEqual(done.stdout, muster(*flags))  # No effect depends on the accounts.
        for keys in "user", "team", "month", "month team user":
            with self.subTest(keys=keys):
                flags = [f"--by={key}" for key in keys.split()]
                logged = subprocess.check_output([MUSTER, "history", "-f", "-", "-o", "json", *flags],
                                                 input=done.stderr, text=True)
                kept, keys = kept_accounts.report(*flags), f"{keys} jobs gpuHours evictions"
                self.assertEqual([row.lower() for row in rows(kept, keys)],
                                 [row.lower() for row in rows(json.loads(logged), keys)])
                self.assertEqual(kept["total"]["jobs"], json.loads(logged)["total"]["jobs"])
                self.assertEqual(kept["total"]["evictions"], 2)


class Upgrade(unittest.TestCase):
    def test_the_hours_of_0_12_stay_whole_and_have_no_model(self):
        kept_accounts.FILE.write_text(json.dumps({"data": STORED}))
        self.addCleanup(kept_accounts.FILE.unlink)
        machine = node("n", labels={"nvidia.com/gpu.product": "H100"})
        machine["status"]["conditions"] = [{"type": "Ready", "status": "True",
                                            "lastHeartbeatTime": time.strftime("%FT%TZ", time.gmtime(UNTIL))}]
        Path("in.json").write_text("\n".join(map(json.dumps, [machine, by("cem", job("b/new", run=HOUR))])))
        Path("queues.json").write_text(json.dumps([team("a"), team("b")]))
        subprocess.run([*kept_accounts.leader(), "simulate", "-f", "in.json", "--queues", "queues.json", "-v", "2"],
                       capture_output=True, check=True)
        now, july = kept_accounts.stored(), json.loads(STORED["2026-07"])
        july["b"]["cem"][0] += 8 * HOUR
        july["b"]["cem"][1] += 1
        self.assertEqual((now["2026-06"], json.loads(now["2026-07"])), (STORED["2026-06"], july))
        self.assertEqual(now.keys() - STORED.keys(), {"2026-07.details", "2026-07.users"})
        self.assertEqual(json.loads(now["2026-07.details"])["teams"], {"b": [1, 0, 0, 1, 8 * HOUR]})
        self.assertEqual(json.loads(now["accounts.json"])["version"], 1)


class WrongClock(unittest.TestCase):
    def test_the_scheduler_only_reads_and_says_why(self):
        stored = config_map(STORED)
        stored["metadata"]["resourceVersion"] = "1"
        for behind_s, says in (8 * HOUR, r"(8h0m|7h59m)\d+s ahead of"), (-8 * HOUR, r"(8h0m|7h59m)\d+s behind"):
            with self.subTest(says=says), stand_in(time.time() - behind_s, items=[stored]) as server:
                config = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
                          "clientConnection": {"kubeconfig": server.flag.partition("=")[2]},
                          "profiles": [{"pluginConfig": [{"name": "GangScheduling",
                                                          "args": {"queues": {"source": "ConfigMap"}}}]}]}
                Path("config").write_text(json.dumps(config))
                command = [MUSTER, "scheduler", "--config", "config", "--secure-port", "0", "--leader-elect=false",
                           "--feature-gates", "WatchListClient=false"]
                with Path("log").open("w") as log, subprocess.Popen(command, stderr=log) as process:
                    end = time.monotonic() + 60
                    while "leaves the accounts alone" not in Path("log").read_text() and time.monotonic() < end:
                        time.sleep(0.05)
                    process.terminate()
                self.assertRegex(Path("log").read_text(), f"clock is {says} the API server's.*restart this pod")
                self.assertEqual({request.split()[0] for request in server.requests if "muster-accounts" in request},
                                 {"GET"})


class History(unittest.TestCase):
    def setUp(self):
        undo = contextlib.ExitStack()
        self.addCleanup(undo.close)
        self.server = undo.enter_context(stand_in(UNTIL + 60))
        self.server.put(config_map(STORED))

    def run_history(self, *flags, **variables):
        return subprocess.run([MUSTER, "history", self.server.flag, *flags], capture_output=True, text=True,
                              check=False, env=os.environ | variables)

    def report(self, *flags, **variables):
        return json.loads(self.run_history(*flags, "-o", "json", **variables).stdout)

    def notes(self, *flags):
        done = self.run_history(*flags)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stderr

    def test_the_stored_format_opens_without_a_list(self):
        done = self.run_history("--by", "team")
        self.assertEqual([line.split() for line in done.stdout.splitlines()], [
            ["TEAM", "JOBS", "GPU-HOURS", "SHARE", "EVICTIONS"], ["a", "8", "1529.14", "95.5%", "2"],
            ["b", "2", "72.00", "4.5%", "0"]])
        self.assertRegex(done.stderr, "accounts of all namespaces, which run from 2026-06-01T00:00:00Z to 2026-07-")
        self.assertNotIn("Warning", done.stderr)
        self.assertEqual([request.rpartition("/")[2] for request in self.server.requests],
                         ["muster-installation", "muster-accounts"])

    def test_months_users_and_teams_select(self):
        july = self.report("--by", "user", "--since", "2026-07", TZ="America/New_York")
        self.assertEqual(rows(july, "user jobs evictions"), ["bob 1 0", "a 1 0", "cem 1 0"])
        self.assertEqual(july["accounts"]["since"], "2026-06-01T00:00:00Z")
        self.assertEqual(rows(self.report("--by", "month", "-u", "cem", "-A"), "month jobs gpuHours"),
                         ["2026-06 2 47.8", "2026-07 1 24.2"])
        self.assertEqual(rows(self.report("--by", "user", "--team", "b", "-E", "2026-07-01"), "user jobs"), ["cem 2"])
        self.assertIn("They lack the time before that", self.notes("--by", "team", "-S", "2026-01", "-E", "2026-02"))

    def test_a_job_that_has_paused_since_before_the_period_counts(self):
        head = json.loads(STORED["accounts.json"]) | {"since": "2026-05-01T00:00:00Z"}
        self.server.put(config_map({"accounts.json": json.dumps(head), "2026-05": '{"a":{"ann":[3600,1,0,1]}}',
                                    "2026-07": '{"a":{"ann":[3600,1,1,0]}}'}))
        self.assertEqual(rows(self.report("--by", "user", "-S", "2026-06"), "user jobs gpuHours"), ["ann 1 1"])
        self.assertEqual(rows(self.report("--by", "user"), "user jobs gpuHours"), ["ann 1 2"])

    def test_other_questions_go_to_the_objects(self):
        for flags, why in {"--since 7d": "only whole months", "-S 2026-06 -E 2026-06-15": "only whole months",
                           "-n a": "no namespaces", "train": "single jobs", "-s failed": "results",
                           "--user-label a/b": "--user-label", "-f cluster": "Objects lack"}.items():
            with self.subTest(flags=flags):
                notes = self.notes("--by", "user", *flags.split())
                self.assertIn(why, notes)
                self.assertIn("Objects lack the jobs and pods that were deleted", notes)
        self.assertIn("Only the namespace default counts", self.notes("--by", "user", "--since", "7d"))
        self.assertNotIn("accounts", self.notes())

    def test_accounts_that_cannot_be_read(self):
        for data, why in (({}, "only with team queues"), (STORED | {"2026-06": "{"}, "is damaged in the key 2026-06"),
                          ({"accounts.json": '{"version":2}'}, "from a newer release")):
            self.server.put(config_map(data))
            self.assertRegex(self.notes("--by", "team"), f"(?s){why}.*Objects lack")
        self.server.refusals["configmaps"] = 403
        self.assertRegex(self.notes("--by", "team"), "(?s)the role muster-reader or\\smuster-viewer.*Objects lack")
        self.server.refusals["configmaps"] = 500
        self.assertEqual(self.run_history("--by", "team").returncode, 1)

    def test_only_the_schedulers_namespace_counts(self):
        self.server.remove(config_map(STORED))
        self.server.put(config_map(STORED, "other"))
        self.assertIn("kube-system has none", self.notes("--by", "team"))
        self.assertIn("accounts", self.report("--by", "team", "--scheduler-namespace", "other"))
        self.server.put(make("ConfigMap", "kube-system/muster-installation", data={"schedulerNamespace": "other"}))
        self.assertIn("accounts", self.report("--by", "team"))
        self.assertEqual(self.run_history("--by", "team", "--scheduler-namespace", "a/b").returncode, 2)

    def test_gaps_and_silence_are_named(self):
        head = json.loads(STORED["accounts.json"]) | {"gaps": ["2026-06-03T00:00:00Z", "2026-06-09T00:00:00Z"]}
        self.server.put(config_map(STORED | {"accounts.json": json.dumps(head)}))
        self.server.now = START_S + 99 * DAY
        june, july = self.notes("--by", "team", "-E", "2026-07"), self.notes("--by", "team", "-S", "2026-07")
        self.assertIn("not kept from 2026-06-03T00:00:00Z to 2026-06-09T00:00:00Z", june)
        self.assertIn("have not been written since", july)
        self.assertEqual((june.count("Warning"), july.count("Warning")), (1, 1))

    def test_the_smallest_users_share_a_row(self):
        month = {"a": {"": [7200, 9, 0, 1], "\x1b[2J=1": [3600, 1, 0, 0]}}
        self.server.put(config_map({"accounts.json": STORED["accounts.json"], "2026-06": json.dumps(month)}))
        self.assertEqual(rows(self.report("--by", "team"), "team jobs gpuHours"), ["a 10 3"])
        self.assertNotIn("(others)", self.notes("--by", "team"))
        done = self.run_history("--by", "user")
        self.assertRegex(done.stdout, r"\(others\) +9 +2.00")
        self.assertNotIn("\x1b", done.stdout)
        self.assertIn("room for 1,000 users", done.stderr)


main()
