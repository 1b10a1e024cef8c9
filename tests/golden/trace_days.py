"""Exports from Prometheus with one request for each metric and day. tests/e2e/history uses real servers."""

import functools
import json
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from trace_sources import NODE, ROOT, Case, H, T, muster, pod_series, response, series, stamp

DAY = 24 * H
FIRST_SEEN = "no time of creation, so the pod waits from when it was first seen"
LAST_RUNNING = "no completion time, so the pod ends when it was last seen running"


def run_guide(curl, days=3, until=3 * DAY):
    """Runs the guide's commands with the shell code `curl` in place of that program."""
    (commands,) = re.findall(r"```sh\n(\(\n.*?)```", (ROOT / "docs/replay.md").read_text(), re.S)
    script = f"curl() {{ {curl}; }}; date() {{ echo {T + until}; }}\n" + commands.replace("days=30", f"days={days}")
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run(["sh", "-c", script], cwd=folder, check=False)
        return done.returncode, Path(folder, "history").read_text()


@functools.cache
def requests(days=3, until=3 * DAY):
    """Each heading, with the arguments of its curl."""
    lines = run_guide('printf %s "$*"', days, until)[1].strip().splitlines()
    return [(json.loads(head)["request"], call) for head, call in zip(lines[::2], lines[1::2], strict=True)]


def replies(by_day, **period):
    """The text of each request by its day and name. The series lose their names, as in most functions of PromQL."""
    texts = {}
    for request, _ in requests(**period):
        day, name = request["day"], request["name"]
        result = [
            one | {"metric": {key: value for key, value in one["metric"].items() if key != "__name__"}}
            for one in by_day.get(day, [])
            if one["metric"]["__name__"] == name
        ]
        if name == "pod_count" and day in by_day:
            result = [{"metric": {}, "value": [T, "1"]}]
        texts[day, name] = f"{json.dumps({'request': request})}\n{response(*result)}\n"
    return texts


def export(by_day, **period):
    return "".join(replies(by_day, **period).values())


def pod(name, bound, phase, gpus=8, **sightings):
    """A pod as OpenShift has it, without times of creation and completion."""
    me = {"pod": name, "uid": f"{name}0"}
    return [
        *pod_series(name, 0, bound, None, gpus)[1:],
        series("kube_pod_status_phase", 1, phase=phase, **me),
        *(series(kind, T + at, **me) for kind, at in sightings.items()),
    ]


DONE = pod_series("done", 0, 60, 60 + H) + pod("done", 60, "Succeeded", first_seen=30, last_Running=H - 200)
DAYS = {1: DONE, 2: [], 3: []}
DONE_JOB = {"pod/done": (1, "1x8", 60, 8)}


class Queries(unittest.TestCase):
    def test_each_names_one_metric_exactly_as_googles_service_demands(self):
        for _, call in requests():
            self.assertEqual(len(set(re.findall(r"kube_\w+", call))), 1, call)
            self.assertNotIn("__name__", call)

    def test_each_covers_its_day(self):
        self.assertEqual({request["day"] for request, _ in requests()}, {1, 2, 3})
        for request, call in requests():
            self.assertIn(f"time={T + request['day'] * DAY} ", call)
            self.assertLessEqual(set(re.findall(r"\[(\w+)", call)), {"1d", "25h"})


class Jobs(Case):
    def test_exact_times_come_before_phases(self):
        self.assertEqual(self.jobs(export(DAYS)), DONE_JOB)
        self.assertEqual(self.remarks(export(DAYS)), {})
        self.assertEqual(muster(export(DAYS), "--nodes", f"1:{NODE}").stderr, "")

    def test_days_join_in_any_order(self):
        days = {
            1: pod("p", H, "Running", first_seen=0, last_Running=DAY),
            3: pod("p", H, "Running", first_seen=2 * DAY, last_Running=51 * H),
        }
        texts = list(replies(days).values())
        indented = [json.dumps(json.loads(line), indent=1, sort_keys=True) for line in export(days).splitlines()]
        for parts in texts, texts[::-1], texts * 2, indented:
            self.assertEqual(self.jobs("".join(parts)), {"pod/p": (1, "1x8", H, 400)})

    def test_a_reply_to_the_single_query_joins_them(self):
        old = response(*pod_series("old", 0, 0, H, end="last_seen"))
        for text in old + export(DAYS), export(DAYS) + old:
            self.assertEqual(self.jobs(text), DONE_JOB | {"pod/old": (1, "1x8", 0, 8)})

    def test_an_hours_job_that_is_kept_for_a_day(self):
        text = export({1: pod("p", H, "Running", first_seen=0, last_Running=2 * H), 2: pod("p", H, "Succeeded")})
        self.assertEqual(self.jobs(text), {"pod/p": (1, "1x8", H, 8)})
        self.assertEqual(self.remarks(text), {FIRST_SEEN: 1, LAST_RUNNING: 1})

    def test_pods_that_were_not_seen_running(self):
        pods = [
            *pod("short", H, "Failed", first_seen=H + 200),
            *pod("gone", H, "Running"),
            *pod("pulling", H, "Pending", first_seen=H, last_Pending=2 * H),
            *pod("before", -DAY, "Succeeded"),
            *pod("outage", H, "Succeeded", first_seen=9 * H),
            *pod("unbound", 0, "Pending", first_seen=H, last_Pending=2 * H)[1:],
        ]
        text = export({1: pods})
        hours = {name: job[3] for name, job in self.jobs(text).items()}
        self.assertEqual(hours, {"pod/short": 0, "pod/gone": 0, "pod/pulling": 8})
        self.assertEqual(self.remarks(text)["no completion time, and ended before it was first seen"], 2)
        self.assertEqual(self.remarks(text)["never started"], 1)

    def test_a_start_before_the_export_gives_no_wait(self):
        text = export({1: pod("p", -DAY, "Succeeded", last_Running=H)})
        self.assertEqual(self.jobs(text), {"pod/p": (1, "1x8", None, 200)})

    def test_running_pods_and_deleted_ones_without_gpus_are_no_jobs(self):
        runs = pod("runs", 0, "Running", first_seen=0, last_Running=3 * DAY, unfinished=1)
        text = export(DAYS | {3: runs + pod("web", 0, "Running", 0, last_Running=H)})
        self.assertEqual(self.remarks(text), {"not finished": 2})
        later = export({1: pod("runs", 0, "Running", last_Running=80 * H)}, days=1, until=4 * DAY)
        self.assertEqual(self.jobs(later + text), DONE_JOB | {"pod/runs": (1, "1x8", 0, 640)})


class Gaps(Case):
    def warnings(self, text):
        done = muster(text, "--nodes", f"1:{NODE}")
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stderr

    def test_each_request_is_needed(self):
        texts = replies(DAYS)
        for day, name in texts:
            rest = "".join(text for key, text in texts.items() if key != (day, name))
            self.assertIn(f"lacks {name} on day {day} of 3; export again", self.refusal(rest))

    def test_each_day_is_needed(self):
        for day in DAYS:
            rest = "".join(text for key, text in replies(DAYS).items() if key[0] != day)
            self.assertIn(f"on day {day} of 3; export again", self.refusal(rest))

    def test_failed_requests(self):
        bodies = {
            "": "",
            "{}": "",
            '{"status":"error","errorType":"timeout","error":"query timed out"}': "says: query timed out",
            '{"error":{"code":401,"message":"bad token"}}': "says: bad token",
            '{"kind":"Status","status":"Failure"}': "",
            "<html>502 Bad Gateway</html>": "damaged",
            "404 page not found": "",
            response(*DONE)[:-40]: "cut off",
        }
        for day, name in (1, "pod_count"), (2, "kube_pod_info"), (3, "unfinished"):
            for body, detail in bodies.items():
                texts = replies(DAYS)
                texts[day, name] = f"{texts[day, name].splitlines()[0]}\n{body}\n"
                errors = self.refusal("".join(texts.values()))
                self.assertEqual(re.findall(r"request for (.*) failed", errors), [f"{name} on day {day} of 3"])
                self.assertIn(detail, errors)

    def test_the_export_stops_at_a_failure(self):
        code, text = run_guide(f"[ $day = 1 ] || return 7; echo '{response()}'")
        self.assertEqual((code, text.count('"day":2')), (7, 1))
        self.assertIn("pod_count on day 2 of 3 failed", self.refusal(text))

    def test_damaged_headings(self):
        good = requests()[0][0]
        changes = {"day": 0}, {"day": 4}, {"days": 10**9}, {"until": 5}, {"until": "now"}, {"name": ""}
        for heading in None, [], *(good | change for change in changes):
            self.assertIn("a request needs a name", self.refusal(json.dumps({"request": heading}) + response(*DONE)))

    def test_days_without_data(self):
        self.assertIn(f"no pods on 2 of 3 days, the first from {stamp(DAY)}", self.warnings(export({1: DONE})))

    def test_days_between_exports(self):
        self.assertEqual(self.warnings(export(DAYS, until=6 * DAY) + export(DAYS)), "")
        text = export(DAYS, until=7 * DAY) + export(DAYS)
        self.assertIn(f"no export covers {stamp(3 * DAY)} to {stamp(4 * DAY)}", self.warnings(text))

    def test_a_metric_that_is_not_collected(self):
        self.assertIn("has no kube_pod_status_phase", self.warnings(export(DAYS | {1: pod_series("p", 0, 0, H)})))

    def test_a_partial_reply(self):
        text = export(DAYS).replace('"data"', '"isPartial": false, "data"')
        self.assertEqual(self.warnings(text), "")
        self.assertIn("the reply is partial", self.warnings(text.replace("false", "true", 1)))


if __name__ == "__main__":
    unittest.main()
