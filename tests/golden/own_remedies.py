#!/usr/bin/env python3
"""Remedies that work through a team queue or after a wait. Each is then applied, and must give the promised start."""

import json
import unittest

import timeline
from stored_jobs import GPU, MINUTE, Cluster, by, job, nodes, queues, written
from timeline import HOUR, main, team


def lent(*more):
    """The team `red` has two nodes' guarantee, and uses three of four."""
    running = [job(f"red/r{i}", 2 * HOUR - i, on=[i], deadline=9 * HOUR) for i in (1, 2, 3)]
    return Cluster(nodes(4), queues(team("red", 16), team("blue", 16)), *running, *more)


def gang(size, age=HOUR):
    return job("blue/big", age, size=size, deadline=5 * HOUR)


def kinds(answer):
    return [fix["kind"] for fix in answer["fixes"]]


class Guarantee(unittest.TestCase):
    def test_stop_a_small_job_of_the_user(self):
        """The gang reclaims its second node once that job has gone, so two grace periods pass."""
        shell = job("blue/shell", 3 * HOUR, on=[0], gpus=2, deadline=30 * HOUR)
        answer = lent(by("ann", shell + gang(2))).answer("blue/big")
        first = answer["fixes"][0]
        assert f"is guaranteed 16 {GPU} and uses 2, so a job of 16 more must wait" in answer["rules"][0], answer
        assert (first["changes"][0]["jobs"], first["startsInSeconds"]) == (["job/shell"], 60), first
        assert "-n blue job/shell" in first["commands"][0] and answer["start"]["seconds"] > 6 * HOUR, answer
        assert lent(gang(2)).waits() == [("big", 0)]

    def test_stop_a_notebook_that_is_a_service(self):
        _, pod = job("blue/lab", 3 * HOUR, on=[0], gpus=2)
        pod["metadata"]["ownerReferences"][0] |= {"apiVersion": "apps/v1", "kind": "StatefulSet"}
        first = lent(by("ann", [pod, *gang(2)])).answer("blue/big")["fixes"][0]
        assert "--replicas=0" in first["commands"][0] and first["startsInSeconds"] == 60, first

    def test_shrink(self):
        new = written("blue/big", size=4)
        new[0]["metadata"]["annotations"] = {"scheduling.muster/gang": "true"}
        redacted = gang(4)
        redacted[0]["spec"]["template"] = {"spec": {"schedulerName": "muster"}}
        for big in gang(4), new, redacted:
            first = lent(big).answer("blue/big")["fixes"][0]
            assert (first["kind"], first["count"], first["startsInSeconds"]) == ("shrinkJob", 2, 30), first
        assert (lent(gang(2, 0)).waits(), lent(gang(3, 0)).waits()) == ([("big", 0)], [("big", 420)])

    def test_no_shrinking_where_the_borrower_keeps_its_nodes(self):
        c = Cluster(nodes(4), queues(team("red", 16, reclaimable=False), team("blue", 16)), gang(3),
                    job("red/all", 2 * HOUR, on=range(4), deadline=9 * HOUR))
        assert "shrinkJob" not in kinds(c.answer("blue/big"))

    def test_namespace_without_a_queue(self):
        answer = lent(job("green/big", HOUR, size=2)).answer("green/big")
        assert "no queue lists the namespace green" in answer["rules"][0] and kinds(answer)[0] == "joinQueue", answer
        assert "joinQueue" not in kinds(lent(job("green/big", HOUR, size=3)).answer("green/big"))


class Limit(unittest.TestCase):
    teams = (team("blue", 16, 24), team("red", 8))

    def run_with(self, **small):
        return timeline.Run(timeline.nodes(4), timeline.job("blue/a", 2, deadline=4 * HOUR),
                            timeline.job("blue/big", 3, at=60, deadline=2 * HOUR),
                            timeline.job("blue/small", gpus=1, **small), teams=self.teams)

    def test_declare_a_run_time(self):
        c = Cluster(self.run_with(at=HOUR).snapshot(HOUR + MINUTE))
        (named, declared, *_), text = c.answer("blue/small")["fixes"], c.explain("blue/small")
        assert named["kind"] == "nameUser", named  # A colleague would go before the user who runs 16 GPUs.
        assert (declared["kind"], declared["startsInSeconds"]) == ("declareRuntime", 0), declared
        assert "start    in about 5h" in text and "or       wait about 5h for job/big to end" in text, text
        assert "unknown" not in text + c.run("doctor", "-A") and c.code == 0
        again = self.run_with(at=HOUR + 5 * MINUTE, deadline=declared["changes"][0]["amount"])
        assert again.starts["small"] == [HOUR + 5 * MINUTE]

    def test_advice_awaits_the_same_jobs_as_the_start(self):
        answer = Cluster(nodes(3), queues(*self.teams), job("blue/a", HOUR, on=[0], deadline=2 * HOUR), gang(3),
                         job("red/b", HOUR, on=[1], deadline=4 * HOUR)).answer("blue/big")
        assert answer["advice"].startswith("wait for job/a, job/red/b to end"), answer
        assert answer["start"]["after"] == ["job/a", "job/red/b"] and "needs nodes" not in answer["advice"], answer


class Nodes(unittest.TestCase):
    def test_uncordon_and_wait(self):
        machines = nodes(4)
        machines[3]["status"] = {"allocatable": {"cpu": "4", "pods": "9"}}
        for node in machines[2:]:
            node["spec"] = {"unschedulable": True,
                            "taints": [{"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"}]}
        jobs = job("blue/a", HOUR, on=[0], deadline=3 * HOUR), gang(3)
        answer = Cluster(machines, *jobs).answer("blue/big")
        assert answer["start"]["text"] == "no estimate: it cannot start while n2 is cordoned", answer
        assert answer["fixes"][0]["text"] == "uncordon n2; it then starts in about 2h", answer
        assert Cluster(nodes(3), *jobs).waits() == [("big", 120)]
        answer = Cluster(machines, gang(4)).answer("blue/big")
        assert "would not fit even" in answer["start"]["text"] and "uncordon" not in kinds(answer), answer


class InferredGang(unittest.TestCase):
    def answer(self, *parts, **notes):
        sweep = timeline.job_set(timeline.job("x", schedulerName="muster"))
        sweep["spec"]["replicatedJobs"][0]["replicas"] = 3
        sweep["metadata"]["annotations"] = {f"scheduling.muster/{key}": value for key, value in notes.items()}
        self.cluster = Cluster(*parts, [sweep])
        return json.loads(self.cluster.run("explain", "jobset/j", "-o", "json").splitlines()[0])

    def test_annotation_is_offered_if_it_never_fits(self):
        for others, wait in ([], 0), (job("lab/a", HOUR, on=[0, 1], deadline=2 * HOUR), 60):
            first = self.answer(nodes(2), others)["fixes"][0]
            assert first["manifest"] == 'annotations: {scheduling.muster/gang: "false"}\n', first
            self.answer(nodes(2), others, gang="false")
            assert self.cluster.waits()[0][1] == wait

    def test_not_if_it_fits_later_or_was_declared(self):
        assert "declineGang" not in str(self.answer(nodes(3), job("lab/a", HOUR, on=[0])))
        assert "declineGang" not in str(self.answer(nodes(2), gang="true"))


if __name__ == "__main__":
    main()
