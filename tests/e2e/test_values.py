"""The chart refuses the values that would stop the scheduler, and takes those that would not."""
import json
import re
import sys
from pathlib import Path

from harness import procs
from harness.charts import chart, helm
from harness.tap import test
from test_adoption import begin

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from near_misses import MISTYPED_RESOURCES, OTHER_RESOURCES  # noqa: E402


def args(plugin: str, **given: object) -> dict:
    return {"pluginConfig": [{"name": plugin, "args": given}]}


def ratio(score: int) -> dict:
    return args("NodeResourcesFit", scoringStrategy={
        "type": "RequestedToCapacityRatio",
        "requestedToCapacityRatio": {"shape": [{"utilization": 0, "score": score}]}})


def disabling(*names: str) -> dict:
    return {"plugins": {"multiPoint": {"disabled": [{"name": name} for name in names]}}}


def limiting(*resources: str) -> dict:
    return {"queues": {"poolLabel": "p", "list": [{"name": "a", "limit": dict.fromkeys(resources, 8)}]}}


def allocating(queue: dict, **given: object) -> dict:
    return {"queues": {"list": [{"name": "a"} | queue]} | given}


UPSTREAM = {"profile": "upstream"}
# Helm's error has the word.
REFUSED = [
    ("victimPolicy", args("DefaultPreemption", victimPolicy="smallest")),
    ("victimPolice", args("DefaultPreemption", victimPolice="Smallest")),
    ("gangFirst", args("DefaultPreemption", gangFirst=True, improve=False)),
    ("gangFirst", args("DefaultPreemption", gangFirst=True, victimPolicy="Smallest")),
    ("improve needs profile=muster", UPSTREAM | args("DefaultPreemption", improve=True)),
    ("clusterGrows", args("GangScheduling", clusterGrows="never")),
    ("holdForRestart", args("GangScheduling", holdForRestart="1h")),
    ("source", args("GangScheduling", queues={"source": "Kueue"})),
    ("type", args("NodeResourcesFit", scoringStrategy={"type": "mostAllocated"})),
    ("score", ratio(100)),
    ("listed twice", {"pluginConfig": [{"name": "VolumeBinding"}] * 2}),
    ("gangKinds", {"scheduling": {"gangKinds": ["job"]}}),
    ("assumedRuntime", {"scheduling": {"assumedRuntime": "2d"}}),
    ("assumedRuntime", {"scheduling": {"horizon": "30m"}}),
    ("attemptBudget", {"scheduling": {"attemptBudget": 3999999}}),
    ("maxPlaceholderTimeout", {"tenants": {"maxPlaceholderTimeout": "1d"}}),
    ("gpu", {"queues": {"list": [{"name": "a", "guarantee": {"gpu": 8}}]}}),
    ("maxRuntime", {"queues": {"list": [{"name": "a", "maxRuntime": "59s"}]}}),
    *(("allocation", allocating({"allocation": hours})) for hours in (-1, "50k", "90m", True, [5], 10**10 + 1)),
    ("whenSpent", allocating({"allocation": 5, "whenSpent": "close"})),
    ("whenSpent", allocating({"whenSpent": "Close"})),
    ("allocationPeriod", allocating({}, allocationPeriod="Week")),
    *(("allocationFirstMonth", allocating({}, allocationFirstMonth=month)) for month in (0, 13, 1.5, "April")),
    *(("poolWeights", allocating({}, poolWeights=weights))
      for weights in ({"h100": -1}, {"h100": 1001}, {"h100": "2"}, [2])),
    ("a b", allocating({}, poolWeights={"a b": 2})),
    ("poolWeights", args("GangScheduling", queues={"poolWeights": {"h100": -1}})),
    ("postfilter", {"plugins": {"postfilter": {}}}),
    ("NodePort", {"plugins": {"filter": {"enabled": [{"name": "NodePort"}]}}}),
    ("QPS", {"config": {"clientConnection": {"QPS": 5}}}),
    ("url", {"config": {"extenders": [{"url": "http://127.0.0.1:1"}]}}),
    ('mean "GangScheduling"', args("GangSchedulling", evictions=[])),
    *(('mean "DefaultPreemption"', disabling(name))
      for name in ("DefaultPremption", "defaultpreemption", "DefualtPreemtpion", "Default-Preemptions")),
    *((f'mean "{meant}"', limiting(given)) for given, meant in MISTYPED_RESOURCES.items()),
]
TAKEN = [
    args("DefaultPreemption", victimPolicy="Smallest", kind="DefaultPreemptionArgs", improve=None),
    args("DefaultPreemption", gangFirst=True),
    args("GangScheduling", reserveAfter="0", holdForRestart="500us", horizon=None, attemptBudget=None, queues={}),
    ratio(10),
    args("NodeAffinity", addedAffinity={"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [
        {"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["n"]}]}]}}),
    args("Coscheduling", anything=1),
    disabling("NodeLabel", "NodeNumber", "NodeResourcesFitPlus"),
    UPSTREAM | disabling("DefaultPremption"),
    limiting(*OTHER_RESOURCES),
    *(allocating({"allocation": hours, "whenSpent": "Close"}) for hours in (0, 0.5, 10**6, 1234567.5, 10**10)),
    allocating({}, allocationPeriod="Quarter", allocationFirstMonth=12, poolWeights={"h100": 2.5, "t4": 0}),
    args("GangScheduling", queues={"allocationPeriod": "Month", "allocationFirstMonth": 4, "poolWeights": {"x": 1000}}),
    {"mode": "replace-volcano", "queues": {"source": "None"}},
    UPSTREAM | args("GangScheduling", ignored=1, holdForRestart="1h"),
    {"scheduling": {"assumedRuntime": "2d", "horizon": "47h60m", "searchBudget": 0, "attemptBudget": 0}},
    {"scheduling": {"attemptBudget": 4000000, "horizon": "Auto", "reserveAfter": "Never"}},
    {"queues": {"poolLabel": "p", "list": [{"name": "a", "namespaces": ["*"], "maxRuntime": "60s", "limit": {
        "nvidia.com/gpu@H100": 8, "deviceclass/gpu.nvidia.com": 1, "hugepages-2Mi": "1Gi"}}]}},
    {"plugins": {"multiPoint": {"disabled": [{"name": "EBSLimits"}]},
                 "score": {"enabled": [{"name": "ImageLocality"}]}}},
    {"config": {"extenders": [{"urlPrefix": "http://127.0.0.1:1", "filterVerb": "f", "httpTimeout": "5s"}]}},
]


def verdicts(env, values: dict) -> tuple[str, str]:
    """The errors of Helm and of the scheduler."""
    file = Path(env.plane.path("values.json"))
    file.write_text(json.dumps(values))
    chart_says = helm(env, "template", *chart(env), "-f", str(file), check=False)
    muster_says = procs.run([env.command[0], "config", "check", f"--profile={values.get('profile', 'muster')}",
                             str(file)], check=False)
    return chart_says if "Error:" in chart_says else "", muster_says if "error" in muster_says else ""


@test("the chart and the scheduler refuse the same mistakes")
def values_agree(env) -> None:
    begin(env)
    for word, values in REFUSED:
        by_chart, by_muster = verdicts(env, values)
        assert word in by_chart and by_muster, (values, by_chart, by_muster)
    for values in TAKEN:
        assert verdicts(env, values) == ("", ""), (values, verdicts(env, values))


@test("each duration has the same range in the chart as in the scheduler")
def values_durations(env) -> None:
    begin(env)
    table = Path(env.root, "deploy/templates/_checks.tpl").read_text()
    ranges = re.findall(r"^(\w+): \[(\w+), (\w+)\]$", table, re.M)
    schema = json.loads(Path(env.root, "deploy/values.schema.json").read_text())["properties"]
    durations = {key for group in ("scheduling", "tenants") for key, rule in schema[group]["properties"].items()
                 if re.search("uration|Auto", json.dumps(rule))}
    assert {key for key, _, _ in ranges} == durations - {"releaseBrokenAfter"}
    for key, low, high in ranges:
        for text, valid in {low: True, high: True, f"{high}1s": False, "0s": low == "0s"}.items():
            values = args("GangScheduling", **{"assumedRuntime": "1ns", "horizon": "8760h", key: text})
            assert [not error for error in verdicts(env, values)] == [valid, valid], (key, text)
