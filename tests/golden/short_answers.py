"""On a busy cluster, explain and doctor count what is routine, and -o wide and JSON list it."""

import json
import math
import unittest

import timeline
from stored_jobs import GPU, HOUR, Cluster, by, date, job, nodes, queues, stored


def waiting(name, age):
    made = job(name, age, size=2, deadline=HOUR)
    meta = made[1]["metadata"]
    return [*made, stored("v1", "Event", name, reason="FailedScheduling", type="Warning", lastTimestamp=date(),
                          message="no room", involvedObject={"kind": "Pod", "namespace": "a", "name": meta["name"]})]


def busy(count, *more):
    running = (job(f"a/run{i}", HOUR, on=[2 * i, 2 * i + 1], deadline=(2 + i) * HOUR) for i in range(5))
    return Cluster(nodes(10), *running, *(waiting(f"a/w{i}", HOUR - i) for i in range(count)), *more)


def checks(text):
    return [" ".join(line.split()[:2]) for line in text.splitlines() if line[:1].islower()]


class Doctor(unittest.TestCase):
    def test_routine_findings_share_a_row(self):
        for limits in [], queues(timeline.team("a", 80, 80)):
            text = busy(4, limits).run("doctor", "-A")
            self.assertEqual(checks(text), ["info waiting", "info members"], text)
            for part in "4 jobs wait their turn", "9 groups have pods", "0 blockers, 0 warnings":
                self.assertIn(part, text)

    def test_a_long_line_is_no_warning(self):
        text = busy(210).run("doctor", "-A")
        self.assertEqual(checks(text), ["info waiting", "info members"], text)
        self.assertIn("210 jobs wait their turn", text)

    def test_the_details_remain(self):
        rows = ["warning failed-scheduling"] * 4 + ["warning waiting"] * 4 + ["info members"] * 9
        found = json.loads(busy(4).run("doctor", "-o", "json"))["findings"]
        self.assertEqual([f"{one['level']} {one['check']}" for one in found], rows)
        self.assertEqual(checks(busy(4).run("doctor", "-o", "wide")), rows)
        self.assertEqual(checks(busy(4).run("doctor", "job/a/w0")), list(dict.fromkeys(rows)))
        self.assertEqual(checks(busy(3).run("doctor")).count("warning waiting"), 3)

    def test_faults_keep_their_rows(self):
        lost = nodes(11)[10]
        lost["status"]["capacity"] = {GPU: "9"}
        crash = job("a/crash", HOUR, on=[10])
        crash[1]["status"]["containerStatuses"] = [{"name": "c", "state": {"waiting": {"reason": "CrashLoopBackOff"}}}]
        text = busy(4, [lost], crash, job("a/huge", 1, size=20)).run("doctor", "-A")
        self.assertEqual(checks(text), ["blocker unschedulable", "blocker crash", "info lost-devices",
                                        "info waiting", "info members"], text)
        self.assertIn("not allocatable on n10", text)


class Explain(unittest.TestCase):
    def test_each_answer_fits_a_screen(self):
        def make(i, age, **how):
            name = f"{teams[i % 3]}/whisper-large-multilingual-finetune-{i:04}"
            return by(f"researcher-{i % 3}-{i % 4 // 3}", job(name, age, deadline=(3 + i % 5) * HOUR, **how))

        teams = "foundation-models", "robotics-research", "speech-recognition"
        machines = nodes(25)
        machines[24]["spec"] = {"unschedulable": True}
        cluster = Cluster(machines, queues(*(timeline.team(name, 64) for name in teams)),
                          *(make(i, 2 * HOUR, on=[i]) for i in range(24)),
                          *(make(24 + i, HOUR - i, size=size) for i, size in enumerate((4, 8, 3, 1, 4, 12))))
        rows = [row for row in json.loads(cluster.run("jobs", "-A", "-o", "json"))["items"] if row.get("cause")]
        self.assertEqual(len(rows), 6)
        for row in rows:
            name = f"{row['namespace']}/{row['name']}"
            text = cluster.explain(name)
            title, cause = text.splitlines()[0].split(": ", 1)
            self.assertIn(name, title)
            self.assertIn(cause, (row["cause"], f"not enough free {GPU}"))
            self.assertRegex(text, "(?s)\n  start .*\n  remedy ")
            self.assertLessEqual(sum(max(1, math.ceil(len(line) / 80)) for line in text.splitlines()), 28, text)

    def test_more_than_two_holders_are_counted(self):
        for count in 2, 3:
            urgent = (job(f"a/urgent{i}", HOUR, size=2, priority=9, deadline=HOUR) for i in range(count))
            cluster = busy(1, *urgent)
            text = cluster.explain("a/w0")
            self.assertEqual(text.count("nomination of"), 2 if count == 2 else 0, text)
            self.assertEqual(f"nodes are kept for {count} other jobs" in text, count == 3, text)
            self.assertEqual(cluster.explain("a/w0", "-o", "wide").count("nomination of"), count)
            held = [h["resources"][GPU] for h in cluster.answer("a/w0")["held"] if h["type"] == "nomination"]
            self.assertEqual(held, [16] * count)

    def test_a_job_keeps_its_own_reservation(self):
        gangs = (timeline.job(f"w{i}", 2 + i, at=1 + i, run=HOUR) for i in range(4))
        run = timeline.Run(timeline.nodes(40), timeline.job("full", 40, run=9 * HOUR), *gangs)
        cluster = Cluster(json.loads(run.at(600, "-o", "json"))["items"])
        text = cluster.explain("w3")
        self.assertIn("for this job\n  held     nodes are kept for 3 other jobs", text)
        self.assertEqual(text.count("  reserved "), 1)
        self.assertEqual(len(cluster.answer("w3")["held"]), 4)


if __name__ == "__main__":
    timeline.main()
