"""A job that its team queue stops learns, from its Event and from the commands, that it also lacks nodes."""

import json

from builders import make
from dra_forms import claimed
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, team
from timeline_dumps import ask, dump

LIMIT = 'queue "a" would exceed its limit'
WAITS = "waits for the limit of queue a"
TYPO = {"nodeSelector": {"model": "typo"}}


def stopped(*parts, until=200):
    """The team is at its limit of 24, and three more nodes are free."""
    old = job("a/old", 3, run=5 * HOUR, deadline=5 * HOUR)
    return Run(nodes(6), old, *parts, teams=[team("a", limit=24)], until=until)


def notes(run):
    events = [e for e in map(json.loads, run.text.splitlines()) if e.get("reason") == "WaitingToStart"]
    return [e["note"].partition(": ")[2] for e in events]


def cause(run):
    items = json.loads(ask(dump(run, 200), "jobs", "-A", "-o", "json"))["items"]
    (waiting,) = [item for item in items if item["state"] == "Waiting"]
    return waiting["cause"]


class Words(Case):
    def expect_words(self, short, why, *parts):
        run = stopped(*parts)
        self.assertEqual(notes(run)[0].partition(LIMIT)[:2], (f"{short}{why}; ", LIMIT))
        self.assertEqual(cause(run), short)
        return run

    def test_a_selector(self):
        why = " (some nodes didn't match Pod's node affinity/selector)"
        run = self.expect_words("no node suits it", why, job("a/next", 3, at=60, **TYPO))
        self.assertRegex(ask(dump(run, 200), "explain", "job/a/next"), rf"(?s)^[^\n]*no node suits it\n.*{LIMIT}")
        self.assertRegex(run.at(200), "job/a/next .* no node suits it")
        self.expect_words("no node suits it", why, pod("a/next", at=60, **TYPO))

    def test_too_much(self):
        self.expect_words("no node suits it", " (not enough cpu even when empty)", node("x", gpus=0),
                          job("a/next", 2, at=60, cpu=65))
        self.expect_words("no node suits it", " (not enough nvidia.com/gpu even when empty)",
                          job("a/next", at=60, gpus=9))
        fat = job("a/next", 2, at=60)
        fat["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"]["memory"] = "9Ti"
        self.expect_words("no node suits it", " (not enough memory even when empty)", fat)

    def test_too_much_beside_a_daemon(self):
        spec = pod("agent", gpus=0, cpu=2)["spec"] | {"restartPolicy": "Always"}
        labels = {"app": "agent"}
        agents = make("DaemonSet", "kube-system/agent", "apps/v1", spec={
            "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec}})
        self.expect_words("no node suits it", " (not enough cpu even when empty)", agents, job("a/next", at=60, cpu=63))

    def test_a_missing_claim(self):
        volumes = [{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]
        self.expect_words("no node suits it", ' (persistentvolumeclaim "data" not found)',
                          job("a/next", 2, at=60, volumes=volumes))

    def test_too_many_devices(self):
        objects = [*nodes(3), job("a/old", 3, run=5 * HOUR), job("a/next", at=60, gpus=9)]
        run = Run(claimed(objects), teams=[team("a", limit=24)], until=200)
        self.assertTrue(notes(run)[0].startswith(f"no node suits it (not enough devices even when empty); {LIMIT}"))

    def test_a_gang_that_exceeds_its_nodes(self):
        self.expect_words("too few nodes suit it", " (some nodes didn't match Pod's node affinity/selector)",
                          job("a/next", 2, at=60, on="n5"))

    def test_one_member_of_a_gang(self):
        gang = members("a/next", 3, [0, 1], at=60) + members("a/next", 3, [2], at=60, gpus=4, cpu=65)
        self.expect_words("no node suits some of its pods", " (not enough cpu even when empty)", gang)

    def test_jobs_that_will_start_hear_only_of_the_limit(self):
        spare = members("a/next", 2, at=60) + members("a/next", 2, [2], at=60, **TYPO)
        for waiting in job("a/next", 3, at=60), job("a/next", 2, at=60, gpus=4, on="n0"), spare:
            run = stopped(waiting)
            self.assertTrue(notes(run)[0].startswith(LIMIT), notes(run))
            self.assertEqual(cause(run), WAITS)

    def test_a_member_of_another_scheduler_is_not_judged(self):
        gang = members("a/next", 2, [0], at=60) + members("a/next", 2, [1], at=60, schedulerName="other")
        self.assertNotIn("suit", " ".join(notes(stopped(gang))))

    def test_the_event_changes_when_a_node_joins(self):
        run = stopped(node("x", at=600), job("a/next", at=60, nodeSelector={"model": "X"}), until=1300)
        self.assertEqual([note.startswith(LIMIT) for note in notes(run)], [False, True])


if __name__ == "__main__":
    main()
