"""chart_schema - compares each rule of the chart's schema with what `muster config check` makes of the values.

    MUSTER=PROGRAM chart_schema.py

lists.py compares the names of the arguments, and tests/e2e/test_values.py runs Helm.
"""
import json
import os
import re
import subprocess
import unittest
from collections.abc import Callable, Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SCHEMA = json.loads((ROOT / "deploy/values.schema.json").read_text())
Place = Callable[[object], dict]
# What a field needs beside it.
BESIDE = {
    "queues": {"source": "ConfigMap"}, "list": {"name": "a", "allocation": 1},
    "scoringStrategy": {"type": "MostAllocated"},
    "scheduling": {"assumedRuntime": "1s", "searchBudget": 0},
    "GangScheduling": {"assumedRuntime": "1s", "searchBudget": 0},
    "PodTopologySpread": {"defaultingType": "List"}, "config": {"podMaxBackoffSeconds": 100},
    "leaderElection": {"leaseDuration": "100h", "renewDeadline": "1ms"},
    "defaultConstraints": {"maxSkew": 1, "topologyKey": "a", "whenUnsatisfiable": "DoNotSchedule"},
    "matchExpressions": {"key": "a", "operator": "In", "values": ["1"]},
}
# These depend on their neighbours in more ways, so test_values.py has examples.
SKIPPED = {"matchFields", "requestedToCapacityRatio", "extenders", "enabled", "apiVersion", "kind", "profiles",
           "parent"}
TEXTS = ["", "0", "1s", "+1.5s", "2000ms", "2000000µs", "0.0001d", "1.2.3s", ".s", "1w", "5", "Never", "never",
         "Auto", "cpu", "gpu", "example.com/gpu", "a b", "a/b/c/", "A_b"]
TOO_SHORT = re.compile("positive duration|at least 1|from 1s")  # The schema cannot compare durations.


def resolved(rule: dict) -> dict:
    while "$ref" in rule:
        steps, rule = rule["$ref"].split("/")[1:], SCHEMA
        for step in steps:
            rule = rule[step]
    return rule


def walk(path: str, rule: dict, place: Place) -> Iterator[tuple[str, dict, Place]]:
    """Yields each rule, with a function that makes the chart's values of a value for it."""
    rule = resolved(rule)
    yield path, rule, place
    if "items" in rule:
        yield from walk(path, rule["items"], lambda value: place([value]))
    beside = BESIDE.get(path.rpartition(".")[2], {})
    for key, inner in rule.get("properties", {}).items():
        if key not in SKIPPED:
            yield from walk(f"{path}.{key}", inner, lambda value, key=key: place(beside | {key: value}))


def rules() -> Iterator[tuple[str, dict, Place]]:
    for key in "scheduling", "tenants", "queues", "plugins", "config":
        yield from walk(key, SCHEMA["properties"][key], lambda value, key=key: {key: value})
    for name, rule in SCHEMA["definitions"].items():
        if (plugin := name.removesuffix("Args")) != name:
            yield from walk(plugin, rule,
                            lambda args, plugin=plugin: {"pluginConfig": [{"name": plugin, "args": args}]})


def errors(values: dict) -> str:
    done = subprocess.run([os.environ["MUSTER"], "config", "check", "-", "-o", "json"], capture_output=True, text=True,
                          input=json.dumps(values, ensure_ascii=False), check=False)
    return "\n".join(found["message"] for found in json.loads(done.stdout) if found["level"] == "error")


def allows(rule: dict, text: str) -> bool:
    rule = resolved(rule)
    if "anyOf" in rule:
        return any(allows(one, text) for one in rule["anyOf"])
    if not all(allows(one, text) for one in rule.get("allOf", ())):
        return False
    return text in rule.get("enum", [rule.get("const", text)]) and bool(re.search(rule.get("pattern", ""), text))


class Schema(unittest.TestCase):
    def test_an_enum_has_the_words_that_the_scheduler_takes(self) -> None:
        enums = [(path, rule["enum"], place) for path, rule, place in rules() if "enum" in rule]
        self.assertGreater(len(enums), 20)
        for path, words, place in enums:
            with self.subTest(path):
                complaint = errors(place("mistyped"))
                self.assertIn("mistyped", complaint)
                if path.endswith(".operator"):  # Its error lists no words, and each needs other values.
                    continue
                offered = re.split(r"must be (?:one of )?|supported values:|expected ", complaint)[-1]
                offered = offered.partition(", got ")[0]
                self.assertEqual(set(re.findall(r"\w+", offered)) - {"or"}, set(filter(None, words)))
                for word in set(words) - {"RequestedToCapacityRatio"}:
                    self.assertEqual(errors(place(word)), "", word)

    def test_integers_have_the_bounds_of_the_scheduler(self) -> None:
        for path, rule, place in rules():
            for bound, step in ("minimum", -1), ("maximum", 1):
                if bound in rule:
                    with self.subTest(path, bound=bound):
                        self.assertEqual(errors(place(rule[bound])), "")
                        self.assertNotEqual(errors(place(rule[bound] + step)), "")

    def test_texts_are_judged_alike(self) -> None:
        for path, rule, place in rules():
            is_text = "string" in rule.get("type", "") or "anyOf" in rule or "allOf" in rule
            for text in TEXTS if is_text else ():
                complaint = errors(place(text))
                if complaint and allows(SCHEMA["definitions"]["duration"], text) and TOO_SHORT.search(complaint):
                    continue
                with self.subTest(path, text=text):
                    self.assertEqual(allows(rule, text), not complaint, complaint)

    def test_maps_have_the_fields_of_the_scheduler(self) -> None:
        words = {word for path in ROOT.glob("src/scheduling/**/*.[ch]")
                 for word in re.findall(r'"([a-z][A-Za-z]+)"', path.read_text())} - {"profiles"}
        for path, rule, place in rules():
            if "properties" in rule and path.startswith(("plugins", "config")):
                with self.subTest(path):
                    unknown = re.findall(r'unknown field "(?:[^"]*\.)?(\w+)"', errors(place(dict.fromkeys(words))))
                    self.assertEqual(words - set(unknown), set(rule["properties"]) - {"profiles"})

    def test_the_plugins_that_may_be_enabled_are_those_that_exist(self) -> None:
        words = {word for path in ROOT.glob("src/scheduling/**/*.c")
                 for word in re.findall(r'"((?:[A-Z][a-z]+){2,})"', path.read_text())}
        known = {word for word in words if not errors({"plugins": {"multiPoint": {
            "disabled": [{"name": "*"}],
            "enabled": [{"name": name} for name in {word, "PrioritySort", "DefaultBinder"}]}}})}
        entry = SCHEMA["definitions"]["pluginSet"]["properties"]["enabled"]["items"]
        self.assertEqual(set(entry["properties"]["name"]["enum"]), known)
        listed = (ROOT / "deploy/templates/_names.tpl").read_text().partition("$known := list")[2].partition("}}")[0]
        self.assertEqual(set(re.findall(r"\w+", listed)), known)

    def test_the_commands_know_each_value(self) -> None:
        self.assertEqual(errors(dict.fromkeys(SCHEMA["properties"])), "")


if __name__ == "__main__":
    unittest.main()
