"""tools/kueue-to-values gives teams the GPUs that Kueue's rules give them, and warns of all that it drops."""

import importlib.util
import json
import subprocess
import sys
import unittest
from collections import Counter
from pathlib import Path
from typing import Any

from builders import GPU, muster
from guide_pages import inputs
from kueue_objects import SCRIPT, Json, cohort, flavor, kueue, queue, quota, two_models
from timeline import CLASSES, HOUR, job, main, node

RECLAIM = {"preemption": {"reclaimWithinCohort": "Any"}}
PRIORITY = {"preemption": {"withinClusterQueue": "LowerPriority"}}
ALWAYS = "warning: other namespaces:", "warning: Kueue's Configuration:"
PLAIN = [flavor("any")]


def run(data: bytes, *python_flags: str) -> tuple[int, str, str]:
    Path("kueue.json").write_bytes(data)
    done = subprocess.run([sys.executable, *python_flags, SCRIPT, "kueue.json"], capture_output=True, text=True)
    return done.returncode, done.stdout, done.stderr


def exported(objects: list[Json]) -> bytes:
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}).encode()


def convert(objects: list[Json]) -> tuple[str, list[str]]:
    """Returns the values, which must be valid, and the warnings that are particular to the input."""
    code, values, said = run(exported(objects))
    assert code == 0, said
    Path("values.yaml").write_text(values)
    assert muster("config", "check", "values.yaml", "-o", "json") == "[]\n", muster("config", "check", "values.yaml")
    return values, [line.removeprefix("warning: ") for line in said.splitlines() if not line.startswith(ALWAYS)]


def holdings(objects: list[Json], *teams: str, nodes: list[Json] | None = None) -> dict[str, int]:
    """Each hour, the next team submits 24 jobs of one GPU. Returns the GPUs held at the end, by team and model."""
    jobs = [job(f"{team.rstrip('!')}/j{turn}x{i}", at=turn * HOUR, gpus=1, schedulerName="muster",
                rank="high" if team.endswith("!") else None) for turn, team in enumerate(teams) for i in range(24)]
    nodes = nodes or [node(f"a{i}") for i in range(4)]
    flags = inputs(convert(objects)[0], CLASSES, nodes, jobs)
    items = json.loads(muster("simulate", *flags, "--until", f"{len(teams)}h", "-o", "json"))["items"]
    models = {o["metadata"]["name"]: o["metadata"]["labels"].get("model") for o in nodes}
    return Counter(o["metadata"]["namespace"] + "!" * bool(o["spec"].get("priority")) +
                   (f"@{models[o['spec']['nodeName']]}" if len(set(models.values())) > 1 else "")
                   for o in items if o["kind"] == "Pod" and o["spec"].get("nodeName"))


def member(name: str, nominal: int, within: str = "lab", spec: Json | None = None, **limits: int) -> list[Json]:
    return queue(name, {"any": [quota(nominal, **limits)]}, cohortName=within, **spec or {})


class Quotas(unittest.TestCase):
    """The expected amounts follow from the comments on Kueue's API types. The nodes have 32 GPUs."""

    def test_a_queue_outside_cohorts_neither_borrows_nor_lends(self) -> None:
        site = PLAIN + member("x", 6) + member("y", 4) + queue("prod", {"any": [quota(5)]})
        self.assertEqual(holdings(site, "prod"), {"prod": 5})
        self.assertEqual(holdings(site, "x", "prod"), {"x": 10, "prod": 5})

    def test_borrowing_and_lending_limits(self) -> None:
        site = PLAIN + member("x", 8, borrowingLimit=3, lendingLimit=5) + member("y", 8)
        self.assertEqual(holdings(site, "x"), {"x": 11})
        self.assertEqual(holdings(site, "y", "x"), {"y": 13, "x": 3})

    def test_an_owner_reclaims_only_if_kueue_lets_it(self) -> None:
        for spec, expected in ({}, {"x": 16}), (RECLAIM, {"x": 10, "y": 6}):
            self.assertEqual(holdings(PLAIN + member("x", 10, spec=spec) + member("y", 6, spec=spec), "x", "y"),
                             expected)

    def test_guests_without_quota_do_not_turn_reclaim_off(self) -> None:
        site = PLAIN + member("x", 16, spec=RECLAIM) + member("y", 0)
        self.assertEqual(holdings(site, "y"), {"y": 16})
        self.assertEqual(holdings(site, "y", "x"), {"x": 16})
        self.assertEqual(convert(site)[1], [])

    def test_a_higher_priority_evicts_only_if_kueue_lets_it(self) -> None:
        for spec, expected in ({}, {"x": 4}), (PRIORITY, {"x!": 4}):
            self.assertEqual(holdings(PLAIN + member("x", 4, spec=spec), "x", "x!"), expected)

    def test_nested_cohorts_have_quotas_and_limits_of_their_own(self) -> None:
        site = [*PLAIN, cohort("left", {"any": [quota(2, borrowingLimit=3, lendingLimit=1)]}, parentName="top"),
                cohort("top", {"any": [quota(1)]}), *member("x", 4, "left"), *member("y", 8, "top")]
        self.assertEqual(holdings(site, "x"), {"x": 4 + 2 + 3})
        self.assertEqual(holdings(site, "y", "x"), {"y": 8 + 1 + 1, "x": 5})

    def test_a_cohort_lends_no_more_than_its_members_do(self) -> None:
        site = [*PLAIN, cohort("left", {"any": [quota(0, lendingLimit=5)]}, parentName="top"),
                *member("x", 8, "left", lendingLimit=2), *member("y", 4, "top")]
        self.assertEqual(holdings(site, "y"), {"y": 4 + 2})

    def test_version_v1beta1_calls_the_field_cohort(self) -> None:
        site = PLAIN + member("x", 6) + member("y", 4)
        old = json.loads(json.dumps(site).replace("v1beta2", "v1beta1").replace("cohortName", "cohort"))
        self.assertEqual(convert(old), convert(site))

    def test_a_team_without_a_quota_of_gpus_gets_none(self) -> None:
        site = PLAIN + member("x", 8) + queue("data", {"any": [quota(99, "cpu")]}, cohortName="lab")
        self.assertEqual(holdings(site, "data", "x"), {"x": 8})

    def test_cpus_bound_a_team_too(self) -> None:
        self.assertEqual(holdings(PLAIN + queue("x", {"any": [quota("3500m", "cpu"), quota(8)]}), "x"), {"x": 3})

    def test_a_huge_quota_is_no_limit(self) -> None:
        site = PLAIN + queue("x", {"any": [quota("1e6", "cpu"), quota("1000000Gi", "memory"), quota(1000000)]})
        values, warnings = convert(site)
        self.assertNotIn("guarantee", values)
        self.assertEqual(["is taken for no limit" in line for line in warnings], [True] * 3)
        self.assertEqual(holdings(site, "x"), {"x": 24})

    def test_a_queue_that_admits_nothing_is_closed(self) -> None:
        closing: list[Json] = [{"stopPolicy": "Hold"}, {"stopPolicy": "HoldAndDrain"}, {"namespaceSelector": None}]
        for spec in closing:
            site = PLAIN + member("x", 8, spec=spec) + queue("y", {"any": [quota(2)]})
            self.assertEqual(holdings(site, "x", "y"), {"y": 2})
            (warning,) = convert(site)[1]
            self.assertIn("closed: true", warning)

    def test_names_that_muster_has_only_once(self) -> None:
        site = PLAIN + member("default", 3) + member("lab", 2)
        self.assertEqual([line.split(",")[0] for line in convert(site)[1]],
                         ["ClusterQueue default: becomes the queue default-clusterqueue",
                          "Cohort lab: becomes the queue lab-cohort"])
        self.assertEqual(holdings(site, "default", "other"), {"default": 5, "other": 24})

    def test_quantities(self) -> None:
        for resource, given, expected in (("cpu", 0.5, '"500m"'), ("cpu", "2k", "2000"), ("pods", "+12", "12"),
                                          ("memory", "1.5Ti", '"1536Gi"'), ("memory", "36e9", '"36G"')):
            values, _ = convert(PLAIN + queue("x", {"any": [quota(given, resource)]}))
            self.assertIn(f'limit: {{"{resource}": {expected}}}', values)

    def test_partitions_use_no_quota_of_whole_gpus(self) -> None:
        mig = "nvidia.com/mig-3g.40gb"
        values, _ = convert(PLAIN + queue("x", {"any": [quota(2, mig)]}) + queue("y", {"any": [quota(8)]}))
        host, jobs = node("a"), [job(f"x/j{i}", gpus=0, schedulerName="muster") for i in range(3)]
        host["status"]["allocatable"][mig] = 8
        for one in jobs:
            one["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"] = {mig: 1}
        self.assertEqual(muster("simulate", *inputs(values, host, jobs), "-o", "effects").count('"op":"bind"'), 2)


class Flavors(unittest.TestCase):
    NODES = [node(name) for name in ("f0", "f1", "s0", "s1", "t0")]

    def test_each_model_has_its_quota(self) -> None:
        self.assertEqual(holdings(two_models(), "vision", nodes=self.NODES), {"vision@F": 12, "vision@S": 12})
        self.assertEqual(holdings(two_models(), "speech", nodes=self.NODES), {"speech@F": 16})
        self.assertEqual(holdings(two_models(), "speech", "vision", nodes=self.NODES),
                         {"speech@F": 8, "vision@F": 8, "vision@S": 16})

    def test_a_flavor_for_cpus_needs_no_label_and_opens_no_gpus(self) -> None:
        site = [flavor("any"), flavor("f", model="F"), flavor("s", model="S"),
                *queue("x", {"any": [quota(99, "cpu")]}, {"f": [quota(3)], "s": [quota(2)]})]
        bare = node("u0")
        del bare["metadata"]["labels"]["model"]
        self.assertEqual(holdings(site, "x", nodes=[*self.NODES, bare]), {"x@F": 3, "x@S": 2})
        (warning,) = convert(site)[1]
        self.assertIn('run only in the pools ["", "F", "S"]', warning)

    def test_a_job_without_gpus_spares_the_best_gpu_nodes(self) -> None:
        site = [flavor("any"), flavor("f", model="F"), flavor("s", model="S"),
                *queue("x", {"any": [quota(999, "cpu")]}, {"f": [quota(8)], "s": [quota(8)]})]
        bare = node("u0", gpus=0)
        del bare["metadata"]["labels"]["model"]
        jobs = [job("x/prepare", gpus=0, cpu=48, schedulerName="muster"),
                job("x/train", at=60, cpu=32, schedulerName="muster"),
                job("x/overflow", at=120, gpus=0, cpu=48, schedulerName="muster")]
        flags = inputs(convert(site)[0], node("f0"), node("s0"), bare, jobs)
        items = json.loads(muster("simulate", *flags, "--until", "1h", "-o", "json"))["items"]
        self.assertEqual({o["metadata"]["name"].partition("-")[0]: o["spec"].get("nodeName")
                          for o in items if o["kind"] == "Pod"}, {"prepare": "u0", "train": "f0", "overflow": "s0"})

    def test_reclaim_warns_of_namespaces_without_a_queue(self) -> None:
        warning = "Reclaim can evict their jobs, which Kueue never did"
        self.assertIn(warning, run(exported(two_models()))[2])
        self.assertNotIn(warning, run(exported([*PLAIN, *queue("x", {"any": [quota(8)]})]))[2])

    def test_all_resources_of_a_group_are_counted_by_pool(self) -> None:
        def group(cpus: int, gpus: int) -> list[Json]:
            return [quota(cpus, "cpu"), quota(50, "pods"), quota(gpus)]

        site = [flavor("any"), flavor("f", model="F"), flavor("s", model="S", disk="ssd"),
                *queue("x", {"any": group(9, 0), "f": group(2, 8), "s": group(9, 3)})]
        self.assertEqual(holdings(site, "x", nodes=self.NODES), {"x@F": 2, "x@S": 3})
        self.assertEqual(convert(site)[1], [
            "ResourceFlavor any: now stands only for the nodes without the label model",
            'ResourceFlavor s: spec.nodeLabels: {"disk": "ssd"} is dropped; write it into the pods\' nodeSelector'])


class Warnings(unittest.TestCase):
    def test_what_the_api_server_fills_in_is_not_reported(self) -> None:
        site = PLAIN + member("x", 8, spec={
            "queueingStrategy": "BestEffortFIFO", "stopPolicy": "None", "fairSharing": {"weight": "1"},
            "flavorFungibility": {"whenCanBorrow": "MayStopSearch", "whenCanPreempt": "TryNextFlavor"},
            "preemption": {"borrowWithinCohort": {"policy": "Never"}, "reclaimWithinCohort": "Never",
                           "withinClusterQueue": "Never"}})
        site[1]["status"] = {"pendingWorkloads": 1}
        self.assertEqual(convert(site)[1], [])

    def test_each_field_without_a_counterpart_is_named(self) -> None:
        dropped: dict[str, dict[str, Any]] = {
            "ClusterQueue": {
                "queueingStrategy": "StrictFIFO", "admissionChecks": ["a"], "fairSharing.weight": 2,
                "admissionChecksStrategy": {"admissionChecks": [{"name": "a"}]},
                "admissionScope": {"admissionMode": "UsageBasedAdmissionFairSharing"},
                "concurrentAdmissionPolicy": {"migration": {}}, "namespaceSelector": {"matchLabels": {"a": "b"}},
                "flavorFungibility.whenCanBorrow": "TryNextFlavor", "flavorFungibility.whenCanPreempt": "Preempt",
                "flavorFungibility.preference": "PreemptionOverBorrowing",
                "preemption.borrowWithinCohort": {"policy": "LowerPriority"},
                "preemption.reclaimWithinCohort": "LowerPriority",
                "preemption.withinClusterQueue": "LowerOrNewerEqualPriority", "preemption.novel": 1, "novel": False},
            "Cohort": {"fairSharing.weight": "0.5", "novel": 1},
            "LocalQueue": {"stopPolicy": "Hold", "fairSharing.weight": 3, "novel": 1},
            "ResourceFlavor": {"tolerations": [{"key": "a"}], "nodeTaints": [{"key": "a"}], "topologyName": "t",
                               "nodeLabels": {"a": "b"}, "novel": 1}}
        for kind, fields in dropped.items():
            for path, value in fields.items():
                with self.subTest(kind=kind, path=path):
                    site = [flavor("any"), cohort("lab"), *member("x", 8)]
                    outer, _, inner = path.partition(".")
                    next(o for o in site if o["kind"] == kind)["spec"][outer] = {inner: value} if inner else value
                    (warning,) = convert(site)[1]
                    self.assertRegex(warning, rf"^{kind} [\w/]+: spec\.{path}\b")

    def test_an_unknown_field_of_a_quota_is_named(self) -> None:
        (warning,) = convert(PLAIN + member("x", 8, burstLimit=1))[1]
        self.assertIn("spec.resourceGroups[0].flavors[0].resources[0].burstLimit is dropped", warning)

    def test_queues_that_differ_in_their_evictions_get_none(self) -> None:
        values, warnings = convert(PLAIN + member("x", 8, spec=RECLAIM) + member("y", 8, spec=PRIORITY))
        self.assertIn("evictions: []", values)
        self.assertRegex("\n".join(warnings), "y: .* because x has Never.* add Priority .*\n.*x: .* add Reclaim ")

    def test_objects_that_have_no_effect(self) -> None:
        for extra, text in (
                (kueue("WorkloadPriorityClass", "urgent"), "urgent: is dropped; give the pods a PriorityClass"),
                (kueue("Topology", "racks"), "Topology racks: is dropped"), (node("a"), "Node a: is skipped"),
                (kueue("LocalQueue", "x/q", clusterQueue="gone"), "the input has no ClusterQueue gone"),
                (member("y", 1)[0], "ClusterQueue y: has no LocalQueue")):
            (warning,) = convert([*PLAIN, *member("x", 8), extra])[1]
            self.assertIn(text, warning)

    def test_a_namespace_with_two_queues(self) -> None:
        site = [*PLAIN, *member("x", 8), *member("y", 8), kueue("LocalQueue", "x/second", clusterQueue="y")]
        (warning,) = convert(site)[1]
        self.assertRegex(warning, "^namespace x: has the queues ., ., so its pods wait .* scheduling.muster/queue")
        self.assertEqual(holdings(site, "x", "y"), {"y": 16})


class Input(unittest.TestCase):
    def refused(self, data: bytes, pattern: str, *python_flags: str) -> None:
        code, values, said = run(data, *python_flags)
        self.assertEqual((code, values), (2, ""), said)
        self.assertRegex(said.splitlines()[-1], f"^error: kueue.json: {pattern}.*; ")

    def test_an_error_names_the_file_the_object_the_field_and_a_remedy(self) -> None:
        def alone(*quotas: Json) -> list[Json]:
            return PLAIN + queue("x", {"any": list(quotas)})

        rivals = queue("x", {"f": [quota(1)], "s": [quota(1)]})
        for site, pattern in (
                (PLAIN, "there is no ClusterQueue"),
                (member("x", 8), r"ClusterQueue x: .*flavors\[0\].name: the input has no ResourceFlavor any"),
                (alone(quota("8 GPUs")), 'ClusterQueue x: .*nominalQuota: got "8 GPUs"'),
                (alone(quota(-1)), "ClusterQueue x: .*nominalQuota: got -1"),
                (alone(quota("500m")), 'ClusterQueue x: .*nominalQuota: got "500m"'),
                (alone({"name": GPU}), "ClusterQueue x: .*nominalQuota: is missing"),
                (alone(quota(1), quota(2)), r"ClusterQueue x: .*resources\[1\]: is a second quota"),
                (alone(quota(1, "linux-arm64")), "ClusterQueue x: .*name: no pod can request linux-arm64"),
                (PLAIN + member("x", 8, spec={"stopPolicy": "hold"}), 'ClusterQueue x: spec.stopPolicy: got "hold"'),
                (PLAIN + member("x", 8, spec={"preemption": []}), r"ClusterQueue x: spec.preemption: got \[\]"),
                (PLAIN + member("x" * 64, 8)[:1], "ClusterQueue x+: metadata.name: "),
                (PLAIN + member("X", 8), "LocalQueue X/main: metadata.namespace: is no valid name"),
                ([flavor("any", model="a b"), *member("x", 8)], 'ResourceFlavor any: spec.nodeLabels.model: got "a b"'),
                (PLAIN + member("x", 8) + member("x", 9), "ClusterQueue x: spec: differs"),
                ([*PLAIN, *member("x", 8), cohort("lab", parentName="lab")], "Cohort lab: spec: .* cycle"),
                ([cohort("lab") | {"apiVersion": "kueue.x-k8s.io/v1alpha1"}], "Cohort lab: apiVersion: got v1alpha1"),
                ([flavor("f", model="F"), flavor("s"), *rivals], "ResourceFlavor f: spec.nodeLabels: no single label"),
                ([flavor("f", a="1"), flavor("s", a="1"), *rivals], "ResourceFlavor f: spec.nodeLabels: no single"),
                (alone(*(quota(1, f"example.com/r{i}") for i in range(65))), "the queues need 65 resources")):
            with self.subTest(pattern):
                self.refused(exported(site), pattern)
        self.refused(b'{"items": [3]}', "3 has no apiVersion")
        self.refused(b'{"items": [', "(not JSON|neither JSON nor YAML)")

    def test_order_repeats_and_encoding_make_no_difference(self) -> None:
        expected, text = run(exported(two_models()))[:2], exported(two_models()).decode()
        for data in exported(two_models()[::-1] * 2), text.encode("utf-16"), text.encode("utf-8-sig"):
            self.assertEqual(run(data)[:2], expected)

    def test_yaml_needs_pyyaml(self) -> None:
        documents = "".join(f"---\n# a comment\n{json.dumps(o)}\n" for o in two_models()).encode()
        self.refused(documents, "not JSON", "-I", "-S")
        if importlib.util.find_spec("yaml"):
            self.assertEqual(run(documents), run(exported(two_models())))


main()
