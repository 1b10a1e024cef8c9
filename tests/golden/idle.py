"""Why accelerators are free, according to `top` on a snapshot and to the report of the same moment."""

import json
import re
from pathlib import Path

from builders import GPU, muster
from dra_forms import claimed, published
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, team

START = 1780272000
FORMS = list, published, claimed


def closing(name, after):
    return node(name, labels={"scheduling.muster/maintenance-time": str(START + after)})


def top(*flags):
    return muster("top", "-f", "state.json", "--config", "config.yaml", *flags)


class Idle(Case):
    def check(self, objects, reasons, notes, whole, forms=FORMS, at=HOUR + 5, **how):
        """`reasons` are in cards, and `notes` by node."""
        for form in forms:
            with self.subTest(form=form.__name__):
                run = Run(form(json.loads(json.dumps(objects))), until=1, **how)
                Path("state.json").write_text(run.at(at, "-o", "json").replace("simulate.muster/", "past/"))
                shown = json.loads(top("-o", "json"))
                (cards,) = shown["accelerators"]
                assert cards["freeMilliByReason"] == {key: 1000 * n for key, n in reasons.items()}, cards
                assert cards["wholeFreeNodes"] - cards.get("heldOrReservedNodes", 0) == whole, cards
                model = json.loads(re.search(r'id="model"[^>]*>(.*?)</script>', run.at(at, "-o", "html"), re.S)[1])
                for view in shown, model:
                    assert {n["name"]: n["notes"] for n in view["nodes"] if "notes" in n} == notes, view["nodes"]

    def test_reserved(self):
        objects = [*nodes(3), pod("old", 6, on="n0", deadline=2 * HOUR), job("big", 3, at=1)]
        notes = {name: f"{n} reserved for job/big" for name, n in (("n0", 2), ("n1", 8), ("n2", 8))}
        self.check(objects, {"reserved": 18}, notes, whole=0)
        assert "0 of 3 nodes wholly free, 2 more held or reserved" in top()

    def test_a_job_of_one_pod_is_named(self):
        objects = [node("n0"), pod("old", 6, deadline=2 * HOUR), job("one", at=1)]
        self.check(objects, {"reserved": 2}, {"n0": "2 reserved for job/one"}, whole=0)
        assert re.search(r"^job/one +reservation", top(), re.M), top()

    def test_a_taint_that_no_waiting_job_tolerates(self):
        taint = {"key": "dedicated", "value": "inference", "effect": "NoSchedule"}
        site = [node("n0"), node("n1") | {"spec": {"taints": [taint]}}, pod("old", on="n0")]
        notes = {"n1": "no waiting job tolerates its taint dedicated=inference:NoSchedule"}
        self.check([*site, pod("large", 9, at=1)], {"unwanted": 8}, notes, whole=1)
        assert "0 of 2 nodes wholly free, 1 more with a taint that no waiting job tolerates" in top()
        for waiting in [], [pod("cpu", 0, cpu=99)], [pod("large", 9), pod("tolerant", 9, tolerations=[taint])]:
            self.check([*site, *waiting], {"unwanted": 8}, {}, whole=1, forms=[list])
            assert "1 of 2 nodes wholly free, 0 of" in top()

    def test_held_for_a_restart(self):
        objects = [*nodes(3), *members("g", 2, [0], on="n0"), *members("g", 2, [1], on="n1", delete=HOUR)]
        notes = {"n1": "8 held for PodGroup default/labels:g (restart)"}
        self.check([*objects, pod("later", 0, at=2 * HOUR)], {"held": 8, "unwanted": 8}, notes, whole=1)

    def test_held_for_a_preemptor(self):
        objects = [node("n0"), pod("low", 2, grace=30), pod("high", at=HOUR, rank="high")]
        self.check(objects, {"held": 6}, {"n0": "6 held for Pod default/high (nomination)"}, whole=0)

    def test_closing(self):
        cordoned, silent, far = node("a") | {"spec": {"unschedulable": True}}, node("b"), closing("d", 72 * HOUR)
        silent["status"]["conditions"] = [{"type": "Ready", "status": "Unknown"}]
        notes = {"a": "8 closing (cordoned)", "b": "8 closing (not ready)",
                 "c": "8 closing for maintenance at 2026-06-01T02:00:00Z"}
        objects = [cordoned, silent, closing("c", 2 * HOUR), far, pod("clock", 0, at=HOUR)]
        self.check(objects, {"closing": 24, "unwanted": 8}, notes, whole=1)

    def test_distant_maintenance_that_keeps_a_job_out(self):
        objects = [closing("a", 72 * HOUR), pod("long", deadline=100 * HOUR)]
        self.check(objects, {"closing": 8}, {"a": "8 closing for maintenance at 2026-06-04T00:00:00Z"}, whole=0)

    def test_stranded(self):
        self.check([node("a"), pod("p", 2, cpu=64)], {"stranded": 6}, {"a": "6 stranded"}, whole=0)

    def test_unlent(self):
        teams = [team("a", 24, unlent={GPU: 16}), team("b")]
        self.check([*nodes(4), pod("a/p", 4), pod("b/p", 4)], {"unlent": 12, "unwanted": 12}, {}, whole=3, teams=teams)
        assert "12 unlent; 12 idle" in top()

    def test_a_parent_and_its_child_keep_the_same_cards(self):
        teams = [{"name": "p", "guarantee": {GPU: 16}, "unlent": {GPU: 16}}, team("a", 8, parent="p", unlent={GPU: 8})]
        self.check(nodes(3), {"unlent": 16, "unwanted": 8}, {}, whole=3, teams=teams)

    def test_unlent_in_a_pool_that_is_too_small(self):
        teams = [team("a", {f"{GPU}@A": 16}, unlent={f"{GPU}@A": 16})]
        self.check([node("a0"), node("b0")], {"unlent": 8, "unwanted": 8}, {}, whole=2, teams=teams, pools=True)

    def test_a_failed_gpu(self):
        failed = node("a", gpus=7)
        failed["status"]["allocatable"]["rdma/hca"] = 1
        failed["status"]["capacity"] = failed["status"]["allocatable"] | {GPU: 8, "rdma/hca": 2, "cpu": 66}
        self.check([failed, node("b")], {"unwanted": 15}, {"a": "1 device lost"}, whole=1, forms=[list])

    def test_a_tainted_gpu(self):
        objects = claimed([node("a"), node("b")])
        devices = next(o for o in objects if o["kind"] == "ResourceSlice")["spec"]["devices"]
        devices[0]["taints"] = [{"key": "example.com/xid", "effect": "NoSchedule"}]
        self.check(objects, {"unwanted": 15}, {"a": "1 device lost"}, whole=1, forms=[list])

    def test_placeholders(self):
        driver = pod("driver", 0)
        groups = [{"name": "driver", "minMember": 1, "minResource": {"cpu": 1}},
                  {"name": "executor", "minMember": 1, "minResource": {GPU: 6}}]
        driver["metadata"]["labels"] = {"applicationId": "app"}
        driver["metadata"]["annotations"] = {"yunikorn.apache.org/task-group-name": "driver",
                                             "yunikorn.apache.org/task-groups": json.dumps(groups)}
        notes = {"n0": "6 held for PodGroup default/yunikorn:app (placeholders)"}
        self.check([node("n0"), driver], {"held": 6, "unwanted": 2}, notes, whole=0, forms=FORMS[:2], at=60,
                   placeholders="WithinQuota")

    def test_domains_have_sums(self):
        Run(node("a0"), closing("a1", 60), closing("a2", 60), until=1)
        assert re.search(r"^A .* 16 closing$", muster("top", "-f", "in.yaml", "--by", "model"), re.M)


if __name__ == "__main__":
    main()
