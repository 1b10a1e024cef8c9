"""A cause tells a job that the forecast has not reached from one that never starts, and counts claims as room."""

import json
import os
from unittest import mock

from builders import make
from deciding_causes import LACK, Answer, task
from dra_forms import claimed, published
from timeline import HOUR, Case, job, main, node, nodes, team
from timeline_dumps import exact

CORDONED = "nodes cordoned"


def cordoned(name, **how):
    return node(name, **how) | {"spec": {"unschedulable": True}}


def ticking():
    """Small jobs on a node of their own use up a forecast's steps within an hour."""
    ticks = [job(f"a/tick{i}", at=HOUR - 9, gpus=0, cpu=64, on="t0", **exact(120)) for i in range(20)]
    return [node("t0", gpus=0), *ticks]


class Cut(Answer):
    """`cause` is that of a forecast that stops before `a/fit` starts, and `whole` that of one that goes on."""

    def __init__(self, *parts, steps=48, **how):
        with mock.patch.dict(os.environ, MST_FORECAST_STEPS=str(steps)):
            super().__init__(*parts, until=HOUR, **how)
        assert "where the forecast stops" in json.dumps(self.row), self.row
        rows = json.loads(self.ask("jobs", "-A", "-o", "json"))["items"]
        self.whole = next(row["cause"] for row in rows if row["name"] == "fit")


class Unreached(Case):
    def test_a_job_in_line_blames_no_cordon(self):
        line = [task(f"a/x{i}", at=i + 1, hours=1, rank="meek") for i in range(40)]
        got = Cut(nodes(6), cordoned("c0"), line, task("a/fit", at=99), steps=128)
        self.assertEqual((got.cause, got.whole), ("behind higher priorities",) * 2)
        self.assertNotIn("cordon", got.explained["cause"] + str(got.remedies))

    def test_a_gang_that_needs_the_cordoned_node_names_it(self):
        line = [task(f"a/x{i}", at=i + 1, hours=1, rank="meek") for i in range(40)]
        got = Cut(nodes(2), cordoned("c0"), line, task("a/fit", 3, at=99))
        self.assertEqual((got.cause, got.whole), (CORDONED,) * 2)

    def test_a_job_that_would_get_the_cordoned_node_at_once_names_it(self):
        got = Cut(nodes(1), cordoned("c0"), ticking(), task("a/run"), task("a/fit", at=9))
        self.assertEqual((got.cause, got.whole), (CORDONED,) * 2)

    def test_a_selector_that_excludes_free_nodes(self):
        got = Cut(nodes(2), ticking(), task("a/run", on="n0"), task("a/fit", at=9, on="n0"))
        self.assertEqual((got.cause, got.whole), ("selected nodes are busy",) * 2)

    def test_a_policy_that_keeps_it_from_its_guarantee(self):
        got = Cut(nodes(1), ticking(), task("b/run"), task("a/fit", at=9, rank="meek"),
                  teams=[team("a", 8), team("b")])
        self.assertEqual((got.cause, got.whole), ("preemptionPolicy: Never",) * 2)

    def test_a_job_without_rivals_lacks_capacity(self):
        got = Cut(nodes(1), ticking(), task("a/run"), task("a/fit", at=9))
        self.assertEqual((got.cause, got.whole), (LACK,) * 2)

    def test_a_line_that_has_not_moved_leaves_the_cause_unknown(self):
        got = Cut(nodes(1), ticking(), task("a/run"), task("a/x", at=5), task("a/fit", at=9))
        self.assertEqual((got.cause, got.whole), (f"{LACK}, then unknown", "behind older jobs"))


def with_home(o):
    o["spec"]["template"]["spec"]["volumes"] = [{"name": "home", "persistentVolumeClaim": {"claimName": "home"}}]
    size, modes = {"storage": "1Gi"}, ["ReadWriteOnce"]
    terms = [{"matchExpressions": [{"key": "model", "operator": "In", "values": ["A"]}]}]
    volume = make("PersistentVolume", "home", status={"phase": "Bound"}, spec={
        "accessModes": modes, "capacity": size, "csi": {"driver": "block.example.com", "volumeHandle": "home"},
        "claimRef": {"namespace": "a", "name": "home"}, "nodeAffinity": {"required": {"nodeSelectorTerms": terms}}})
    claim = make("PersistentVolumeClaim", "a/home", status={"phase": "Bound"},
                 spec={"accessModes": modes, "resources": {"requests": size}, "volumeName": "home"})
    claim["metadata"]["annotations"]["pv.kubernetes.io/bind-completed"] = "yes"
    return [volume, claim, o]


class Claims(Case):
    def answers(self, *objects):
        return [Answer(form(list(objects)), until=HOUR) for form in (list, published, claimed)]

    def test_a_volume_decides_only_beside_a_free_device(self):
        for busy, cause in (["a0", "b0"], LACK), (["a0"], "volume elsewhere"):
            for order in ("a0", "b0"), ("b0", "a0"):
                runs = [task(f"a/run{name}", on=name) for name in busy]
                answers = self.answers(*map(node, order), *runs, *with_home(task("a/fit", at=9)))
                self.assertEqual([got.cause for got in answers], [cause] * 3)

    def test_full_nodes_that_the_volume_excludes_too_lack_devices(self):
        answers = self.answers(node("b0"), task("a/run"), *with_home(task("a/fit", at=9)))
        self.assertEqual([got.cause for got in answers], [LACK] * 3)

    def test_a_cordoned_node_with_too_few_devices_is_not_named(self):
        plugin, _, claims = self.answers(*nodes(2), cordoned("c0", gpus=4), task("a/fit", 3, at=9))
        for got in plugin, claims:
            self.assertNotIn("cordon", got.explained["cause"])

    def test_free_devices_on_a_node_that_offers_no_network_card(self):
        fast, fit = node("n0"), task("a/fit", at=9)
        fast["status"]["allocatable"]["rdma/ib"] = 1
        fit["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"]["rdma/ib"] = 1
        answers = self.answers(fast, node("n1"), task("a/run", on="n0"), fit)
        self.assertEqual([got.cause for got in answers], ["free nodes offer no rdma/ib"] * 3)

    def test_doctor_sees_that_a_nominated_node_is_full(self):
        def nominate(o):
            if o["kind"] == "Pod" and o["metadata"]["name"].startswith("fit"):
                o["status"]["nominatedNodeName"] = "n0"

        for form in list, claimed:
            got = Answer(form([node("n0"), task("a/run"), task("a/fit", at=9)]), until=HOUR, edit=nominate)
            self.assertIn("is full and has no terminating pod", " ".join(got.ask("doctor", "-A").split()))

    def test_jobs_on_nodes_with_too_few_devices_are_not_ahead(self):
        small = [job(f"a/{name}{on}", at=at, gpus=4, on=on, rank="meek", **exact(HOUR + 600))
                 for name, at in (("first", 0), ("second", 5), ("third", 6)) for on in ("s0", "s1")]
        line = task("a/run", hours=2, on="n0"), task("a/x", at=5, hours=1), task("a/fit", at=9)
        plugin, _, claims = self.answers(node("n0"), node("s0", gpus=4), node("s1", gpus=4), *small, *line)
        self.assertEqual((plugin.cause, claims.cause), ("behind older jobs",) * 2)


if __name__ == "__main__":
    main()
