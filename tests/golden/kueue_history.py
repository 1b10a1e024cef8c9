"""In `muster history`, Kueue's queue is no team, and a Workload that Kueue has evicted counts."""

import json
import unittest
from pathlib import Path

from builders import muster
from history_report import output, totals
from report_sites import Report
from timeline import main, team
from trace_sources import H, conditions, listed, pod, stamp, workload

KUEUE = {"kueue.x-k8s.io/queue-name": "q"}


def moved(o, namespace):
    o["metadata"]["namespace"] = namespace
    return o


def evicted(at, past, count=1):
    o = workload("w", 0, 0, 0, 1)
    o["status"] = {"accumulatedPastExecutionTimeSeconds": past,
                   "schedulingStats": {"evictions": [{"reason": "Preempted", "underlyingCause": "", "count": count}]},
                   "conditions": [*conditions(Evicted=at),
                                  {"type": "Admitted", "status": "False", "lastTransitionTime": stamp(at)}]}
    return o


def jobs(*files):
    for i, o in enumerate(files):
        Path(f"{i}.json").write_text(listed(o))
    report = json.loads(muster("history", "-f", *(f"{i}.json" for i in range(len(files))), "-o", "json"))
    return [(row["gpuHours"], row["waitSeconds"], row["evictions"], row["result"]) for row in report["jobs"]]


class Teams(unittest.TestCase):
    def test_two_namespaces_with_a_queue_of_one_name(self):
        Path("queues.json").write_text(json.dumps([team("a", allocation=100), team("b", allocation=100)]))
        for first, second in ((pod("p", 0, 0, 10 * H, labels=KUEUE), pod("p", 0, 0, 5 * H, labels=KUEUE)),
                              (workload("w", 0, 0, 10 * H, 1), workload("w", 0, 0, 5 * H, 1))):
            text = listed(first, moved(second, "b"))
            self.assertEqual(totals("team gpuHours", "-f-", "--by", "team", text=text), ["a 80", "b 40"])
            page = Report(output("-f-", "--queues", "queues.json", "-o", "html", text=text))
            self.assertEqual(page.rows("QUEUE USED"), ["a 80.00", "b 40.00"])
            self.assertEqual(totals("team gpuHours", "-f-", "--by", "team", "--trace-column", "team=queue", text=text),
                             ["q 120"])

    def test_musters_label_names_the_team_also_under_kueue(self):
        own = {"scheduling.muster/queue": "vision"}
        for labels in own | KUEUE, KUEUE | own:
            text = listed(pod("p", 0, 0, H, owner="RayJob/r", labels=labels), workload("w", 0, 0, H, 1, "RayJob/r"))
            self.assertEqual(totals("team gpuHours", "-f-", "--by", "team", text=text), ["vision 8"])


class Evictions(unittest.TestCase):
    def test_a_workload_that_waits_again(self):
        self.assertEqual(jobs(evicted(3 * H, 2 * H)), [(16, H, 1, "Evicted")])
        self.assertEqual(jobs(evicted(3 * H, 2 * H, count=3)), [(16, H, 3, "Evicted")])

    def test_a_later_export_has_its_return(self):
        done = workload("w", 0, 4 * H, 5 * H, 1)
        done["status"] = evicted(0, 2 * H)["status"] | done["status"]
        running = workload("w", 0, H, 0, 1)
        running["status"]["conditions"] = conditions(Admitted=H)
        for order in 1, -1:
            self.assertEqual(jobs(*[evicted(3 * H, 2 * H), done][::order]), [(24, 2 * H, 1, None)])
            self.assertEqual(jobs(*[running, evicted(3 * H, 2 * H)][::order]), [(16, H, 1, "Evicted")])


if __name__ == "__main__":
    main()
