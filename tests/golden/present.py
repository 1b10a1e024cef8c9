"""Every command takes the present from one place: the server's clock, or else the newest time in its input."""

import json
import re
import subprocess
import unittest
import urllib.request
from datetime import datetime, timedelta
from pathlib import Path

from dumps import MUSTER, at, cluster, muster, node, pod, running

HERE = Path(__file__).parent
STORED = [*sorted(HERE.glob("situations/*.yaml")), *sorted(HERE.glob("real_cluster/*.json")),
          *sorted(HERE.glob("stored/*snapshot.yaml")), HERE / "stored/v4-reservation.yaml", HERE / "live/cluster.json"]
COMMANDS = "explain -o wide", "explain -o json", "forecast -o wide", "status -o wide", "doctor -o json"
TIME = re.compile(r"\d{4}-\d\d-\d\d(?=T\d\d:\d\d)")


def moved(text, days):
    return TIME.sub(lambda day: (datetime.fromisoformat(day[0]) + timedelta(days)).date().isoformat(), text)


def answer(command, text):
    done = subprocess.run([MUSTER, *command.split(), "-A", "-f", "-"], input=text, text=True, capture_output=True,
                          check=False)
    assert done.returncode in (0, 3), done
    return f"{done.stdout}{done.stderr}exit code {done.returncode}"


class Files(unittest.TestCase):
    maxDiff = None

    def test_a_year_changes_only_dates(self):
        """The earlier year lies before the date at which an input without dates begins."""
        dated = 0
        for path in STORED:
            text = path.read_text()
            self.assertRegex(text, TIME, path.name)
            for command in COMMANDS:
                with self.subTest(path.name, command=command):
                    earlier, later = answer(command, moved(text, -365)), answer(command, text)
                    self.assertEqual(moved(earlier, 365), later)
                    dated += earlier != later
        self.assertGreater(dated, len(STORED))


def waiting_for_an_hour():
    """The pod `a` runs from 08:01 to 09:01, and the node last reported at 08:02."""
    first = pod("a", gpus=4, nodeName="n1", activeDeadlineSeconds=3600, status={"phase": "Running", "startTime": at(1)})
    refusal = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "lastTransitionTime": at(1)}
    return [node(), first, pod("b", gpus=4, status={"conditions": [refusal]})]


class Sources(unittest.TestCase):
    DATE = "Wed, 01 Jul 2026 08:41:00 GMT"

    def seconds_left(self, *source, items=None):
        entry = json.loads(muster("explain", "pod/lab/b", "-o", "json", *source, items=items).stdout)
        self.assertEqual(entry["expectedStart"], "2026-07-01T09:01:00Z")
        return entry["start"]["seconds"]

    def test_a_dump_is_as_old_as_its_heartbeats(self):
        self.assertEqual(self.seconds_left(items=waiting_for_an_hour()), 59 * 60)

    def test_a_cluster_has_the_time_of_its_server(self):
        with cluster(waiting_for_an_hour(), date=self.DATE) as live:
            self.assertAlmostEqual(self.seconds_left(live), 20 * 60, delta=60)  # The clock runs on while muster reads.
            self.assertRegex(muster("forecast", "-A", live, code=0).stdout, r"pod/b .* 40m .* (20|19)m")

    def test_so_has_the_web_view(self):
        with cluster(waiting_for_an_hour(), date=self.DATE) as live, running(MUSTER, "ui", live) as output:
            url = next(found for line in output if (found := re.search(r"(http://[\d.:]+/[^?\s]*)(\S*)", line)))
            with urllib.request.urlopen(f"{url[1]}state{url[2]}") as reply:
                now_ms = int(re.search(r'"now":(\d+)', reply.read().decode())[1])
        newest = datetime.fromisoformat(at(41).replace("Z", "+00:00"))
        self.assertAlmostEqual(now_ms / 1000, newest.timestamp(), delta=60)

    def test_an_absurd_date_is_ignored(self):
        with cluster(waiting_for_an_hour(), date="Fri, 31 Dec 9999 00:00:00 GMT") as live:
            self.assertEqual(self.seconds_left(live), 59 * 60)


if __name__ == "__main__":
    unittest.main()
