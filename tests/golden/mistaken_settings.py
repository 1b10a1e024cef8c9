"""Settings that would silently do something else than their author meant are reported, and edits are logged."""

import json
import re
import subprocess
import unittest
from pathlib import Path
from typing import Any

import dumps
from builders import MUSTER, document, make, muster
from guide_pages import findings, inputs
from near_misses import MISTYPED_RESOURCES, OTHER_RESOURCES
from stand_in import stand_in
from timeline import Run, job, main, node, pod, team

Json = dict[str, Any]


def run(*args: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([MUSTER, *args], capture_output=True, text=True, check=False)


def disabling(point: str, name: str) -> Json:
    return {point: {"disabled": [{"name": name}]}}


def errors(values: object) -> list[str]:
    Path("values.yaml").write_text(json.dumps(values))
    done = run("config", "check", "values.yaml", "-o", "json")
    found = [one["message"] for one in json.loads(done.stdout) if one["level"] == "error"]
    assert bool(done.returncode) == bool(found), done
    return found


class Plugins(unittest.TestCase):
    def warnings(self, plugins: Json, *flags: str, **values: object) -> list[str]:
        Path("values.yaml").write_text(json.dumps({"plugins": plugins} | values))
        done = run("config", "check", "values.yaml", "-o", "json", *flags)
        self.assertEqual(done.returncode, 0, done.stdout)
        return [one["message"] for one in json.loads(done.stdout)]

    def test_a_mistyped_name_is_an_error(self) -> None:
        self.assertEqual(errors({"plugins": disabling("multiPoint", "DefaultPremption")}), [
            'profiles[0].plugins.multiPoint.disabled[0]: no plugin "DefaultPremption" exists, so this disables '
            'nothing; did you mean "DefaultPreemption"?'])
        self.assertEqual(errors({"pluginConfig": [{"name": "GangSchedulling", "args": {"evictions": []}}]}), [
            'profiles[0].pluginConfig[0]: no plugin "GangSchedulling" exists, its args have no effect; '
            'did you mean "GangScheduling"?'])
        self.assertIn('"AcceleratorPacking"?', errors({"plugins": disabling("score", "ACCELERATOR-PACKING")})[0])

    def test_the_plugins_of_other_schedulers_and_profile_upstream_get_a_warning(self) -> None:
        for name in "Coscheduling", "NodeLabel", "NodeResourcesFitPlus":
            (warning,) = self.warnings(disabling("score", name))
            self.assertTrue(warning.endswith("lists the plugins"), warning)
        (warning,) = self.warnings(disabling("multiPoint", "DefaultPremption"), "--profile=upstream")
        self.assertIn("did you mean", warning)

    def test_a_recording_with_a_mistyped_name_still_opens(self) -> None:
        Run(node("a"), job("j"), plugins=disabling("score", "Placeholder")).at(60, "--record", "r.jsonl")
        Path("r.jsonl").write_text(Path("r.jsonl").read_text().replace("Placeholder", "DefaultPremption"))
        done = run("simulate", "--replay", "r.jsonl")
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_names_that_exist_or_existed_are_accepted(self) -> None:
        for point, name in ("multiPoint", "DefaultPreemption"), ("score", "*"), ("filter", "EBSLimits"):
            self.assertEqual(self.warnings(disabling(point, name)), [])

    def test_the_remedy_stops_the_gangs_that_post_filter_lets_evict(self) -> None:
        objects = node("a"), node("b"), job("low", 2), job("urgent", 2, at=60, rank="high")
        for name in "DefaultPreemption", "*":
            plugins = disabling("postFilter", name)
            (warning,) = self.warnings(plugins)
            self.assertRegex(warning, r"^profiles\[0\].plugins.postFilter: .* gangs still evict.* evictions: \[\]")
            self.assertEqual(Run(*objects, plugins=plugins).evictions, {"low": [60]})
            self.assertEqual(Run(*objects, plugins=plugins, evictions=[]).evictions, {})
            self.assertEqual(self.warnings(plugins, scheduling={"evictions": []}), [])
            self.assertEqual(self.warnings(plugins, scheduling={"evictions": ["Reclaim"]}), [warning])
            self.assertEqual(self.warnings(plugins | disabling("podGroupPostFilter", name)), [])

    def test_profile_upstream_has_gangs_only_by_a_gate_and_no_such_argument(self) -> None:
        plugins = disabling("postFilter", "*")
        self.assertEqual(self.warnings(plugins, "--profile=upstream"), [])
        (warning,) = self.warnings(plugins, "--profile=upstream", "--feature-gates=GenericWorkload=true")
        self.assertIn("disable DefaultPreemption under multiPoint", warning)

    def test_the_scheduler_goes_on_after_a_warning_and_stops_for_a_typo(self) -> None:
        for plugins, code, text in ((disabling("postFilter", "*"), 0, "warning: .*gangs still evict"),
                                    (disabling("multiPoint", "DefaultPremption"), 2, "error: .*did you mean")):
            Path("c.yaml").write_text(json.dumps({"apiVersion": "kubescheduler.config.k8s.io/v1",
                                                  "kind": "KubeSchedulerConfiguration",
                                                  "profiles": [{"plugins": plugins}]}))
            done = run("scheduler", "--config", "c.yaml", "--write-config-to", "out.yaml")
            self.assertEqual(done.returncode, code)
            self.assertRegex(done.stderr, text)


class Resources(unittest.TestCase):
    def test_a_mistyped_device_is_an_error(self) -> None:
        for given, meant in MISTYPED_RESOURCES.items():
            teams = [team("a", 0, {given: 8})]
            wanted = f'queue "a": limit["{given}"]: unknown resource; did you mean "{meant}"?'
            self.assertEqual(errors({"queues": {"poolLabel": "p", "list": teams}}), [wanted])
        for field in "guarantee", "userLimit":
            self.assertIn("did you mean", errors([{"name": "a", field: {"nvidia.com/gpus": 8}}])[0])

    def test_other_devices_are_accepted(self) -> None:
        self.assertEqual(errors([team("a", 0, dict.fromkeys(OTHER_RESOURCES, 8))]), [])

    def test_a_mistyped_edit_leaves_the_limit_in_force(self) -> None:
        edit = document([team("a", 0, {"nvidia.com/gpus": 8})])
        edit["metadata"]["annotations"]["simulate.muster/arrive-at"] = "1m"
        result = Run(node("n0"), node("n1"), document([team("a", 0, 8)]), edit, job("a/first"), job("a/second", at=90),
                     queues={"source": "ConfigMap"})
        self.assertEqual((result.starts["first"], result.starts["second"]), ([0], []))
        self.assertIn("the last valid queues stay in force", result.text)


class Volcano(unittest.TestCase):
    def source(self, *flags: str, **values: object) -> str | None:
        Path("values.yaml").write_text(json.dumps({"mode": "replace-volcano"} | values))
        profile = json.loads(muster("config", "show", "--config", "values.yaml", "-o", "json", *flags))["profiles"][0]
        args = next((p["args"] for p in profile["pluginConfig"] if p["name"] == "GangScheduling"), {})
        return args.get("queues", {}).get("source")

    def test_its_queues_are_the_default_of_its_mode(self) -> None:
        own = [{"name": "GangScheduling", "args": {"queues": {"source": "KAI"}}}]
        self.assertEqual([self.source(), self.source(queues={"source": "", "reclaim": "Share"})], ["Volcano"] * 2)
        self.assertEqual([self.source(queues={"list": [team("a")]}), self.source(pluginConfig=own)],
                         ["ConfigMap", "KAI"])
        self.assertEqual([self.source(queues={"source": "None"}), self.source("--profile=upstream")], [None] * 2)

    def test_a_capability_holds(self) -> None:
        api = "scheduling.volcano.sh/v1beta1"
        pods = [pod(f"train-{i}", schedulerName="volcano") for i in range(2)]
        for one in pods:
            one["metadata"]["annotations"]["scheduling.k8s.io/group-name"] = "train"
        objects = (node("n0"), node("n1"), make("Queue", "a", api, spec={"capability": {"nvidia.com/gpu": 8}}),
                   make("PodGroup", "train", api, spec={"minMember": 2, "queue": "a"}), pods)
        for queues, binds in ("", 0), (", queues: {source: None}", 2):
            done = run("simulate", *inputs(f"{{mode: replace-volcano{queues}}}", *objects), "-o", "effects")
            self.assertEqual(done.stdout.count('"op":"bind"'), binds, done.stdout + done.stderr)


def stored(name: str) -> Json:
    namespace: Json = make("Namespace", name)
    namespace["metadata"] |= {"uid": name, "resourceVersion": "1", "creationTimestamp": dumps.at(1)}
    return namespace


class Namespaces(unittest.TestCase):
    VALUES = json.dumps({"queues": {"list": [
        {"name": "lab", "namespaces": ["visoin", "speech"]}, {"name": "a", "parent": "lab"},
        {"name": "b", "parent": "lab"}, {"name": "open", "namespaces": ["*", "robots"]}]}})
    EXPECTED = [("queue lab", "it lists the namespace visoin, which does not exist", "did you mean vision? Correct"),
                ("queue open", "it lists the namespace robots, which does not exist", "correct the queue's namespac")]

    def found(self, *parts: object, flags: tuple[str, ...] = ()) -> list[tuple[str, str, str]]:
        found = findings("queue-namespace", self.VALUES, node("a"), *parts, flags=flags)
        self.assertLessEqual({one["level"] for one in found}, {"warning"})
        return [(one["object"], one["message"], one["remedy"][:28]) for one in found]

    def test_a_dump_of_all_namespaces(self) -> None:
        self.assertEqual(self.found([stored(name) for name in ("kube-system", "vision", "speech")]), self.EXPECTED)

    def test_files_with_some_namespaces_or_none(self) -> None:
        for parts in [], [job("kube-system/j")], [stored("vision")], [make("Namespace", "kube-system")]:
            self.assertEqual(self.found(parts), [])

    def test_a_cluster_whose_namespaces_may_be_listed_or_not(self) -> None:
        with stand_in() as server:
            for name in "vision", "speech":
                server.put(stored(name))
            self.assertEqual(self.found(flags=(server.flag,)), self.EXPECTED)
            server.refusals["GET /api/v1/namespaces$"] = 403
            done = run("doctor", "--config", "values.yaml", server.flag)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn("list namespaces: 403 Forbidden", done.stderr)

    def test_a_dump_that_says_that_its_namespaces_are_incomplete(self) -> None:
        report = make("APIAvailability", "namespaces", "internal.muster/v1", status={"phase": "NotListed"})
        self.assertEqual(self.found(stored("kube-system"), report), [])


class Edits(unittest.TestCase):
    def logged(self, *versions: list[Json]) -> list[tuple[str, ...]]:
        maps = [document(teams) for teams in versions]
        for minute, one in enumerate(maps):
            one["metadata"]["annotations"]["simulate.muster/arrive-at"] = f"{minute}m"
        said = run("simulate", *inputs("", node("a"), job("x/j"), maps), "--until", "1h", "-v", "0").stderr
        return re.findall(r'"Team queues changed" added="(.*)" removed="(.*)" changed="(.*)"', said)

    def test_each_edit_names_its_queues(self) -> None:
        self.assertEqual(self.logged([team("x", 4), team("y", 4), team("z")],
                                     [team("x", 4) | {"namespaces": ["typo"]}, team("y", 4), team("u"), team("v")],
                                     [team("y", 4), team("default")]),
                         [("u,v", "z", "x"), ("default", "u,v,x", "")])

    def test_every_field_counts(self) -> None:
        fields = {"parent": "p", "guarantee": {"cpu": 2}, "unlent": {"cpu": 1}, "limit": {"memory": 5},
                  "userLimit": {"pods": 3}, "weight": 2, "priority": 1, "minRuntime": "1m", "maxRuntime": "1h",
                  "maxRunningJobs": 0, "reclaimable": False, "closed": True, "namespaces": ["*"]}
        plain = {"name": "x", "guarantee": {"cpu": 1}}
        others: list[Json] = [{"name": "p", "guarantee": {"cpu": 9}}, {"name": "q", "parent": "p"}]
        for key, value in fields.items():
            with self.subTest(key):
                lists = [[plain | edit, *others] for edit in ({}, {key: value}, {})]
                self.assertEqual(self.logged(*lists), [("", "", "x")] * 2)

    def test_an_edit_without_effect_is_not_logged(self) -> None:
        self.assertEqual(self.logged([team("x"), team("y")], [team("y"), team("x", weight=1)], [team("x", typo=1)]), [])

    def test_a_long_list_is_cut(self) -> None:
        ((added, _, _),) = self.logged([team("x")], [team("x"), *({"name": f"q{i:03}"} for i in range(130))])
        self.assertTrue(added.endswith(",q099 and 30 more"), added)


class DryRun(unittest.TestCase):
    def start(self, values: Json, *flags: str) -> subprocess.CompletedProcess[str]:
        Path("values.yaml").write_text(json.dumps(values))
        return run("scheduler", "--config", "values.yaml", "--write-config-to", "out.yaml", *flags)

    def test_values_that_name_no_other_scheduler_also_get_the_default_one(self) -> None:
        cases: list[tuple[Json, list[str]]] = [
            ({"replicas": 2}, ["muster", "default-scheduler"]), ({"extraSchedulerNames": ["muster"]}, ["muster"]),
            ({"extraSchedulerNames": ["kai-scheduler"]}, ["muster", "kai-scheduler"]),
            ({"mode": "replace-volcano"}, ["volcano", "muster"]),
            ({"mode": "replace-kube-scheduler"}, ["default-scheduler", "muster"])]
        for values, names in cases:
            done = self.start(values, "--dry-run")
            self.assertEqual(done.returncode, 0, done.stderr)
            profiles = json.loads(muster("config", "show", "--config", "out.yaml", "-o", "json"))["profiles"]
            self.assertEqual([profile["schedulerName"] for profile in profiles], names)
            self.assertEqual("also deciding about the pods of default-scheduler" in done.stderr, "replicas" in values)

    def test_values_that_cannot_run(self) -> None:
        for values, flag, text in (({"replicas": 2}, "--dry-run=false", "to helm, or add --dry-run"),
                                   ({"queues": {"list": [team("x", pools=["A"])]}}, "--dry-run", "queues.poolLabel"),
                                   ({"queues": {"list": [team("x", typo=1)]}}, "--dry-run", 'unknown field "typo"')):
            done = self.start(dict(values), flag)
            self.assertEqual(done.returncode, 2)
            self.assertIn(text, done.stderr)


main()
