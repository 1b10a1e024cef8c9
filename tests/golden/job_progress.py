"""A simulated Job backs off and gives up as a real one does, also from where a stored one stands."""

import json
import os
from pathlib import Path
from unittest import mock

import dumps
import stored_jobs
from builders import muster
from timeline import HOUR, Case, Run, job, main, nodes, pod

INDEX = "batch.kubernetes.io/job-completion-index"
FAILURES = "batch.kubernetes.io/job-index-failure-count"
IGNORED = "batch.kubernetes.io/job-index-ignored-failure-count"
EVICTED = {"type": "DisruptionTarget", "status": "True"}
POLICY = {"podFailurePolicy": {"rules": [{"action": "Ignore", "onPodConditions": [EVICTED]}]}}
PER_INDEX = {"completionMode": "Indexed", "backoffLimitPerIndex": 7}
CRASH = {"simulate.muster/fail-at": "1h"}


def written(status=None, **fields):
    o = job("j", grace=0)
    o["spec"] |= fields
    return o | ({"status": status} if status else {})


def urgent(count):
    return [pod(f"u{hour}", at=hour * HOUR, run=5, rank="high", on="n0") for hour in range(1, count + 1)]


def stored(indexes, status, total=6, **fields):
    """Returns a Job of a cluster and its running pods, which have these indexes."""
    owner, *pods = stored_jobs.job("default/j", HOUR, on=range(len(indexes)), total=total)
    owner["spec"] |= PER_INDEX | fields
    owner["status"] |= status
    for index, p in zip(indexes, pods, strict=True):
        p["metadata"]["annotations"] = {INDEX: str(index)}
    return owner, *pods


def note(p, notes):
    p["metadata"]["annotations"] |= notes


def write(objects):
    Path("in.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))


def simulate(objects, *flags):
    write(stored_jobs.nodes(2) + list(objects))
    return muster("simulate", "-f", "in.json", "--until", "3h", *flags)


def bindings(*objects):
    """Returns the second and the index of each."""
    effects = map(json.loads, simulate(objects, "-o", "effects").splitlines())
    return [(int(float(e["at"][:-1])), int(e["object"].split("-")[1])) for e in effects if e.get("op") == "bind"]


def final_status(*objects):
    items = json.loads(simulate(objects, "-o", "json"))["items"]
    status = next(o["status"] for o in items if o["kind"] == "Job")
    return status.get("failedIndexes"), [c["type"] for c in status.get("conditions", [])]


@mock.patch.dict(os.environ, MST_RULES_OFF="eviction_uses_no_retry")
class BackOff(Case):
    """The evictions stand for drains, which leave the finalizer on the pod."""

    def test_ignored_failures_lengthen_it(self):
        for fields in POLICY | PER_INDEX, POLICY:
            run = Run(nodes(1), written(**fields), urgent(8))
            self.assertEqual([at % HOUR for at in run.starts["j"]], [0, 10, 20, 40, 80, 160, 320, 600, 600])

    def test_pods_carry_both_counts(self):
        o = written(**POLICY | PER_INDEX)
        note(o, {"simulate.muster/fail-at": "90m"})
        run = Run(nodes(1), o, urgent(2))
        self.assertEqual(run.starts["j"], [0, HOUR + 10, 5400 + 20, 2 * HOUR + 40])
        last = [o for o in run.snapshot(3 * HOUR) if o["metadata"]["name"].startswith("j-")][-1]
        self.assertEqual([last["metadata"]["annotations"][key] for key in (FAILURES, IGNORED)], ["1", "2"])

    def test_each_index_has_its_own(self):
        o = written(parallelism=2, completions=2, **POLICY | PER_INDEX)
        run = Run(nodes(2), o, urgent(2), pod("v", at=3 * HOUR, run=5, rank="high", on="n1"))
        self.assertEqual(run.starts["j"], [0, HOUR + 10, 2 * HOUR + 20, 3 * HOUR + 10])

    def test_a_stored_pod_continues_its_counts(self):
        for counts, wait in ({}, 10), ({IGNORED: "2"}, 40), ({IGNORED: "2", FAILURES: "1"}, 80), ({IGNORED: "x"}, 10):
            owner, p = stored([0], {}, total=1)
            note(p, counts | CRASH)
            self.assertEqual(bindings(owner, p), [(HOUR + wait, 0)])

    def test_a_failed_pod_passes_its_counts_on(self):
        for conditions, counts in ([EVICTED], ["1", "3"]), ([], ["2", "2"]):
            owner, p = stored([0], {}, total=1, **POLICY)
            note(p, {FAILURES: "1", IGNORED: "2"})
            p["status"] |= {"phase": "Failed", "conditions": conditions}
            del owner["status"], owner["metadata"]["resourceVersion"]
            new = json.loads(simulate([owner, p], "-o", "json"))["items"][-1]
            self.assertEqual([new["metadata"]["annotations"][key] for key in (FAILURES, IGNORED)], counts)

    def test_the_failures_of_a_status_count_until_the_first_success(self):
        for status, wait in ({"failed": 3}, 80), ({"failed": 3, "succeeded": 1}, 10):
            run = Run(nodes(1), written(status, completions=2), urgent(1))
            self.assertEqual(run.starts["j"], [0, HOUR + wait])


class StoredIndexes(Case):
    def test_they_count_towards_max_failed_indexes(self):
        for allowed, conditions in (2, ["FailureTarget", "Failed"]), (3, []):
            owner, a, b = stored([2, 3], {"failedIndexes": "0,1"}, backoffLimitPerIndex=0, maxFailedIndexes=allowed)
            note(a, CRASH)
            self.assertEqual(final_status(owner, a, b), ("0-2", conditions))
            self.assertEqual(bindings(owner, a, b), [] if conditions else [(HOUR, 4)])

    def test_ended_indexes_do_not_run_again(self):
        owner, p = stored([1], {"failedIndexes": "0,4", "completedIndexes": "2-3", "succeeded": 2})
        note(p, {"simulate.muster/run-for": "2h"})
        self.assertEqual(bindings(owner, p), [(HOUR, 5)])

    def test_a_redacted_snapshot_keeps_them(self):
        with dumps.cluster(list(stored([1], {"failedIndexes": "0", "completedIndexes": "2-3"}))) as live:
            items = json.loads(muster("snapshot", "--redact", "-o", "json", live))["items"]
        status = next(o["status"] for o in items if o["kind"] == "Job")
        self.assertEqual((status["failedIndexes"], status["completedIndexes"]), ("0", "2-3"))

    def test_the_job_fails_with_its_last_index(self):
        owner, p = stored([1], {"failedIndexes": "0"}, total=2)
        self.assertEqual(final_status(owner, p), ("0", []))
        self.assertNotIn("exceeded", simulate([owner, p]))
        note(p, {"simulate.muster/run-for": "2h"})
        self.assertEqual(final_status(owner, p), ("0", ["FailureTarget", "Failed"]))

    def test_a_job_without_its_pods_skips_them_too(self):
        for listed, first in ("0-2", 3), ("x,0,,2-1,1", 2), ("0,2-2000000000", 1):
            owner, _ = stored([0], {"failedIndexes": listed})
            self.assertEqual(bindings(owner), [(0, first)])


main()
