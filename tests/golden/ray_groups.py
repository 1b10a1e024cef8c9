"""The workers that each of Ray's groups requires start first and go last, but no group can end the others."""

import copy
import json
from collections import Counter

from builders import GPU
from elastic_jobs import elastic, node, nodes
from timeline import HOUR, Case, Run, job, main, pod, team
from timeline_dumps import ask, dump


def group(name, least, most, gpus=8, notes=None, **spec):
    o = copy.deepcopy(elastic("ray", "r", least + 1, most + 1)["spec"]["workerGroupSpecs"][0]) | {"groupName": name}
    o["template"]["spec"] |= spec
    o["template"]["spec"]["containers"][0]["resources"]["limits"][GPU] = gpus
    o["template"]["metadata"]["annotations"] = notes or {}
    return o


def ray(*groups, **head):
    o = elastic("ray", "a/ray", 2, 2)
    o["spec"]["workerGroupSpecs"] = list(groups)
    spec = o["spec"]["headGroupSpec"]["template"]["spec"]
    spec |= head
    del spec["containers"][0]["resources"]["limits"][GPU]
    return o


def count(run, op):
    effects = [e for e in map(json.loads, run.text.splitlines()) if e.get("op") == op and "-worker-" in e["object"]]
    return Counter(e["object"].split("-")[1] for e in effects)


def optional(name):
    return group(name, 0, 3)


class Order(Case):
    """Names must not decide, so the optional group sorts both before and after the learners."""

    def test_required_workers_start_first(self):
        for name in "a", "z":
            assert count(Run(nodes(3), ray(optional(name), group("learn", 3, 3))), "bind") == {"learn": 3}

    def test_optional_workers_go_first(self):
        for name in "a", "z":
            for rank, teams in ("high", []), (None, [team("a", 24), team("b", 24)]):
                claim = job("b/claim", 2, at=HOUR, rank=rank)
                run = Run(nodes(6), ray(optional(name), group("learn", 3, 3)), claim, teams=teams)
                assert count(run, "delete") == {name: 2}, (teams, count(run, "delete"))


class OneMinimum(Case):
    def test_a_small_groups_only_worker_takes_no_other_along(self):
        cluster = ray(group("gpu", 2, 4), group("small", 1, 1, gpus=1, nodeSelector={"model": "M"}))
        run = Run(nodes(4), node("m0", gpus=1), cluster, pod("urgent", 1, at=HOUR, on="m0", rank="high"))
        assert count(run, "delete") == {"small": 1}

    def test_a_required_rack_need_not_have_the_head(self):
        cluster = ray(group("one", 1, 1), group("two", 1, 1), nodeSelector={"model": "C"})
        cluster["metadata"]["annotations"]["scheduling.muster/topology-key"] = "model"
        assert count(Run(nodes(2), node("c0", gpus=0), cluster), "bind") == {"one": 1, "two": 1}

    def test_the_others_grow_and_stay_while_one_group_lacks_a_node(self):
        cluster = ray(group("gpu", 1, 3, nodeSelector={"model": "N"}), group("lost", 1, 1, nodeSelector={"model": "M"}))
        run = Run(nodes(2), node("m0", delete=HOUR), node("n2", at=2 * HOUR), cluster, releaseBrokenAfter="10m")
        assert (count(run, "bind"), count(run, "delete")) == ({"gpu": 3, "lost": 1}, {})

    def test_two_groups_of_one_name_start(self):
        assert count(Run(nodes(2), ray(group("w", 1, 1), group("w", 1, 1))), "bind") == {"w": 2}


class Priorities(Case):
    def run_with(self, notes):
        groups = group("learn", 2, 2, priorityClassName="high"), group("generate", 0, 1, notes=notes)
        return Run(nodes(3), ray(*groups, priorityClassName="high"), job("b/urgent", 2, at=HOUR, rank="high"))

    def warnings(self, run):
        found = json.loads(ask(dump(run, 60), "doctor", "-A", "-o", "json"))["findings"]
        return [f["message"] for f in found if f["check"] == "lowered-priority"]

    def test_doctor_warns_of_the_lowest_priority(self):
        run = self.run_with({})
        assert count(run, "delete")["learn"]
        (message,) = self.warnings(run)
        self.assertRegex(message, r"priority 0, that of its pod ray-generate-worker-\w+, although .* has 10")

    def test_its_remedy_protects_the_other_workers(self):
        run = self.run_with({"scheduling.muster/ignore-group": "true"})
        assert (count(run, "delete"), self.warnings(run)) == ({}, [])


if __name__ == "__main__":
    main()
