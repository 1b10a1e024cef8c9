"""In the place of Volcano or KAI, muster evicts no job that they would keep by default."""

import json
from pathlib import Path
from typing import Any

from builders import make, muster
from guide_pages import Practice, inputs, read, sample
from timeline import HOUR, Case, main, node, pod

Json = dict[str, Any]
VOLCANO = "other-schedulers.md", "Switch from Volcano"
KAI = "{extraSchedulerNames: [kai-scheduler], queues: {source: KAI}%s}"
CLASSES = [make("PriorityClass", name, "scheduling.k8s.io/v1", value=value)
           for name, value in (("train", 50), ("build", 100), ("inference", 125))]


def job(api: str, scheduler: str, key: str, name: str, rank: str, at: int, **spec: object) -> list[Json]:
    """Returns a gang that needs all of the guide's 16 nodes."""
    members = [pod(f"{name}-{i}", at=at, rank=rank, schedulerName=scheduler) for i in range(16)]
    for member in members:
        member["metadata"]["annotations"][key] = name
    return [make("PodGroup", name, api, at, spec={"minMember": 16, "queue": "a", **spec}), *members]


class Volcano(Case):
    API = "scheduling.volcano.sh/v1beta1"

    def objects(self) -> list[Json]:
        how = self.API, "volcano", "scheduling.k8s.io/group-name"
        return [*CLASSES, make("Queue", "a", self.API, spec={"weight": 1}), *job(*how, "low", "train", 0),
                *job(*how, "high", "inference", HOUR)]

    def evicted(self, values: str) -> list[str]:
        return list(Practice(values, self.objects(), hours=2).evicted)

    def test_a_higher_priority_evicts_nothing(self) -> None:
        for values in sample(VOLCANO), "{mode: replace-volcano, queues: {source: None}}":
            self.assertEqual(self.evicted(values), [])

    def test_the_guide_turns_preemption_on(self) -> None:
        (reasons,) = read(VOLCANO, r"set `scheduling.evictions` to `(.*?)`")
        self.assertEqual(self.evicted(sample(VOLCANO) + f"scheduling: {{evictions: {reasons}}}"), ["low"])
        own = f"pluginConfig: [{{name: GangScheduling, args: {{evictions: {reasons}}}}}]"
        self.assertEqual(self.evicted(sample(VOLCANO) + own), ["low"])

    def test_other_modes_and_profile_upstream_keep_all_reasons(self) -> None:
        self.assertEqual(self.evicted("extraSchedulerNames: [volcano]"), ["low"])
        Path("values.yaml").write_text("{mode: replace-volcano, profile: upstream}")
        shown = muster("config", "show", "--config", "values.yaml", "--profile", "upstream")
        self.assertEqual(("DefaultPreemption" in shown, "evictions" in shown), (True, False))

    def test_explain_names_the_setting(self) -> None:
        state = muster("simulate", *inputs(sample(VOLCANO), self.objects()), "--nodes", "16:cpu=64,nvidia.com/gpu=8",
                       "-o", "json")
        text = muster("explain", *inputs(sample(VOLCANO), state.replace("simulate.muster/", "past/")))
        self.assertIn("jobs of lower priority are not evicted (the setting evictions lacks Priority)", text)


def kai_queue(quota: int) -> Json:
    resources = {key: {"quota": quota if key == "gpu" else -1, "limit": -1, "overQuotaWeight": 1}
                 for key in ("gpu", "cpu", "memory")}
    queue: Json = make("Queue", "a", "scheduling.run.ai/v2", spec={"resources": resources})
    return queue


class Kai(Case):
    HOW = "scheduling.run.ai/v2alpha2", "kai-scheduler", "pod-group-name"

    def practice(self, rank: str, values: str = "", quota: int = 128, **spec: object) -> Practice:
        return Practice(KAI % values, CLASSES, kai_queue(quota), job(*self.HOW, "low", rank, 0, **spec),
                        job(*self.HOW, "high", "inference", HOUR), hours=2)

    def test_what_kai_protects_stays(self) -> None:
        for rank, spec, evicted in (("build", {}, []), ("train", {"preemptibility": "non-preemptible"}, []),
                                    ("train", {}, ["low"]), ("build", {"preemptibility": "preemptible"}, ["low"])):
            self.assertEqual(list(self.practice(rank, **spec).evicted), evicted, (rank, spec))

    def test_the_way_back(self) -> None:
        self.assertEqual(list(self.practice("build", ", tenants: {trustNonPreemptible: false}").evicted), ["low"])

    def test_a_protected_job_cannot_borrow(self) -> None:
        self.assertEqual([list(self.practice(rank, quota=0).bound) for rank in ("build", "train")], [[], ["low"]])

    def test_the_commands_know_whether_muster_serves_that_name(self) -> None:
        """Only a running pod names kai-scheduler. Beside the real KAI, muster ignores its marker."""
        group, low, *_ = job(*self.HOW, "low", "build", 0, minMember=1)
        low["spec"] |= {"nodeName": "n0", "priority": 100}
        low["status"] = {"phase": "Running"}
        high = pod("high", rank="inference", schedulerName="muster", priority=125)
        objects = [node("n0"), group, low, high]
        for one in objects:
            one["metadata"] |= {"uid": one["metadata"]["name"], "resourceVersion": "7"}
        for names, evictions in ("muster kai-scheduler", 0), ("muster", 1):
            installed = make("ConfigMap", "kube-system/muster-installation", data={"schedulerNames": names})
            text = muster("simulate", *inputs("", CLASSES, objects, installed), "-o", "effects")
            self.assertEqual([e["op"] for e in map(json.loads, text.splitlines())].count("delete"), evictions, names)


main()
