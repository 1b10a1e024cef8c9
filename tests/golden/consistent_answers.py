#!/usr/bin/env python3
"""No answer about a waiting job contradicts the objects, another command or itself."""

import json
import unittest

import timeline
from stored_jobs import MINUTE, NOW, Cluster, date, job, nodes, queues
from timeline import HOUR, main, team


def findings(cluster):
    return [(f["level"], f["check"]) for f in json.loads(cluster.run("doctor", "-A", "-o", "json"))["findings"]]


def with_condition(objects, kind, reason, message=""):
    for pod in objects[1:]:
        pod["status"].setdefault("conditions", []).append(
            {"type": f"scheduling.muster/{kind}", "status": "False", "reason": reason, "message": message})
    return objects


def with_deadline(objects, seconds):
    objects[0]["spec"]["activeDeadlineSeconds"] = seconds
    objects[0]["status"]["startTime"] = objects[0]["metadata"]["creationTimestamp"]
    return objects


class Times(unittest.TestCase):
    def test_victims_go_at_their_deletion_timestamp(self):
        old, new = job("lab/old", 2 * HOUR, on=[0, 1])[1:], job("lab/new", 53 * MINUTE, size=2, priority=5)
        for i, (victim, nominee) in enumerate(zip(old, new[1:], strict=True)):
            victim["metadata"] |= {"deletionTimestamp": date(7 * MINUTE), "deletionGracePeriodSeconds": HOUR}
            nominee["status"]["nominatedNodeName"] = f"n{i}"
        c = Cluster(nodes(2), old, new)
        assert c.waits() == [("new", 7)] and "can pass" not in c.explain("lab/new")

    def test_own_deadline_fails_a_waiting_job(self):
        c = Cluster(nodes(1), job("lab/a", HOUR, on=[0], deadline=3 * HOUR),
                    with_deadline(job("lab/brief", 20 * MINUTE, deadline=HOUR), HOUR), job("lab/next", MINUTE))
        answer = c.answer("lab/brief")
        assert c.waits() == [("next", 120), ("brief", None)]
        assert "fails it first, in 40m" in answer["start"]["text"] and date(40 * MINUTE) in answer["rules"][0], answer
        assert "waitForJobs" not in str(answer["fixes"]) and ("warning", "deadline") in findings(c) and c.code == 3

    def test_own_deadline_ends_a_running_job(self):
        c = Cluster(nodes(1), with_deadline(job("lab/a", 5 * HOUR, on=[0]), 6 * HOUR), job("lab/next", MINUTE))
        assert (c.waits(), c.forecast()["basis"]) == ([("next", 60)], "declared")

    def test_back_off(self):
        owner, first, *_ = job("lab/big", HOUR, size=6)
        lost = job("lab/big", HOUR, on=range(6), ran=HOUR - 40)[2:]
        for pod in lost:
            pod["status"]["phase"] = "Failed"
        owner["status"] = {"active": 1, "failed": 5}
        c = Cluster(nodes(6), [owner, first], lost)
        assert c.forecast()["items"][0].get("startsInSeconds") == 160 - 40, c.forecast()
        text = c.explain("lab/big")
        assert "start    in about 2m" in text and "back-off" in text and "ResourceQuota" not in text, text
        assert "blocker" not in dict(findings(c)), c.run("doctor", "-A")
        assert "back-off of up to 10m" in Cluster(nodes(6), [owner, first]).forecast()["items"][0]["reason"]

    def test_only_guesses_are_rounded(self):
        for age, deadline, wait in (1234, 0, 1200), (9321, 0, 9000), (26000, 0, 7 * HOUR), (100, 9421, 9321):
            c = Cluster(nodes(1), job("lab/a", age, on=[0], deadline=deadline), job("lab/w", 0))
            item = c.forecast()["items"][0]
            assert (item["startsInSeconds"], item["expectedStart"]) == (wait, date(wait)), item
            assert c.answer("lab/w")["expectedStart"] == date(wait) and date(wait) in c.run("status", "-o", "wide")


class Holds(unittest.TestCase):
    def drained(self, *more):
        """A gang has lost n1 to a drain, and n0 is held for it."""
        closed = timeline.node("n1", at=HOUR) | {"spec": {"unschedulable": True}}
        self.parts = [timeline.nodes(2), closed, timeline.job("big", 2, crash=HOUR, deadline=9 * HOUR),
                      timeline.job("next", at=600, deadline=5 * HOUR), *more]
        return Cluster(timeline.Run(*self.parts).snapshot(HOUR + 3 * MINUTE))

    def test_held_gang_gets_the_returning_node(self):
        c = self.drained()
        text = c.explain("big")
        assert "while n1 is cordoned" in text and "remedy   uncordon n1\n" in text and "ahead" not in text, text
        assert "uncordon" not in c.explain("next"), c.explain("next")
        assert timeline.Run(*self.parts, timeline.node("n1", at=HOUR + 200)).starts["big"] == [0, HOUR + 200]

    def test_wait_agrees_with_the_start(self):
        answer = self.drained(timeline.job("last", at=700, deadline=5 * HOUR)).answer("last")
        waits = [fix["changes"][0]["seconds"] for fix in answer["fixes"] if fix["kind"].startswith("wait")]
        assert waits == [answer["start"]["seconds"]] and waits[0] > 5 * HOUR, answer


class Causes(unittest.TestCase):
    def test_stuck_job_is_named(self):
        typo = job("lab/typo", HOUR, on=[0, 1])
        typo[1]["status"] |= {"phase": "Pending", "containerStatuses": [
            {"name": "c", "state": {"waiting": {"reason": "ImagePullBackOff"}}}]}
        item = Cluster(nodes(2), typo, job("lab/w", MINUTE)).forecast()["items"][0]
        assert item["reason"] == "it cannot start while job/lab/typo is stuck", item

    def test_broken_gang(self):
        big = with_condition(job("lab/big", HOUR, on=[0, 1])[:2], "Healthy", "Broken", "1 of 2 are live")
        c = Cluster(nodes(1), big, job("lab/big", MINUTE, size=2)[2:])
        assert c.answer("lab/big")["cause"].endswith("the gang ran and is Broken: 1 of 2 are live")

    def test_queue_label_on_the_job(self):
        waiting = job("lab/w", MINUTE)
        waiting[0]["metadata"]["labels"] = {"scheduling.muster/queue": "lab"}
        answer = Cluster(nodes(1), queues(team("lab"), team("other", namespaces=["lab"])), waiting).answer("lab/w")
        assert "does not reach the pods" in answer["cause"] and "pod template" in answer["advice"], answer

    def test_closed_ancestor(self):
        teams = queues({"name": "top", "closed": True}, {"name": "mid", "parent": "top"}, team("lab", parent="mid"))
        assert 'because queue "top" above it is' in Cluster(nodes(1), teams, job("lab/w", MINUTE)).explain("lab/w")

    def test_no_running_job_is_blamed_on_an_empty_cluster(self):
        epoch = int((NOW - NOW.replace(1970, 1, 1, 0)).total_seconds())
        c = Cluster(nodes(2, {"cloud.google.com/scheduled-maintenance-time": str(epoch + HOUR)}),
                    with_condition(job("lab/w", HOUR, size=2, deadline=9 * HOUR), "Reserved", "CannotFit"))
        assert c.answer("lab/w")["rules"] == ["it has no reservation, so later jobs can pass it"]

    def test_job_that_will_start_is_no_blocker(self):
        busy = nodes(1), job("lab/a", HOUR, on=[0], deadline=2 * HOUR)
        c = Cluster(*busy, job("lab/w", MINUTE))
        assert ("warning", "waiting") in findings(c) and c.code == 0
        assert ("blocker", "unschedulable") in findings(Cluster(*busy, job("lab/w", MINUTE, size=2)))


if __name__ == "__main__":
    main()
