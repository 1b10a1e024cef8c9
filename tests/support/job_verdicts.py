"""Jobs that Kubernetes accepts or refuses. A golden test asks doctor, and an end-to-end test also an API server."""

import copy
import json
import re
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

INDEXED = {"completionMode": "Indexed", "parallelism": 2, "completions": 4}
PER_INDEX = INDEXED | {"backoffLimitPerIndex": 1}
HUGE = PER_INDEX | {"completions": 100001}
EVICTED = {"type": "DisruptionTarget", "status": "True"}
IGNORE = {"action": "Ignore", "onPodConditions": [EVICTED]}
APP = {"matchLabels": {"app": "a"}}


def job(base=None, name="train", restart="Never", labels=None, **fields):
    pod = {"restartPolicy": restart, "containers": [{"name": "main", "image": "i"}],
           "initContainers": [{"name": "setup", "image": "i"}]}
    template = {"metadata": {"labels": labels or {}}, "spec": pod}
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name},
            "spec": (base or {}) | fields | {"template": template}}


def cron(one):
    return one | {"kind": "CronJob", "spec": {"schedule": "0 3 * * *", "jobTemplate": {"spec": one["spec"]}}}


def failing(*rules, base=None, **fields):
    return job(base, podFailurePolicy={"rules": list(rules)}, **fields)


def on_exit(*values, action="FailJob", operator="In", **more):
    return {"action": action, "onExitCodes": {"operator": operator, "values": list(values), **more}}


def on_conditions(*patterns):
    return failing(IGNORE | {"onPodConditions": list(patterns)})


def succeeding(*rules, base=INDEXED):
    return job(base, successPolicy={"rules": list(rules)})


def indexes(text, **more):
    return succeeding({"succeededIndexes": text, **more})


def even_indexes(count):
    return succeeding({"succeededIndexes": ",".join(str(2 * i) for i in range(count))},
                      base=INDEXED | {"completions": 2 * count})


class Mistake(NamedTuple):
    field: str
    remedy: str
    refused: dict
    corrected: dict  # by that remedy


MISTAKES = [Mistake(*row) for row in (
    # Completion mode and limits
    ("spec.completionMode", '"Indexed"', job(INDEXED, completionMode="indexed"), job(INDEXED)),
    ("spec.completionMode", '"NonIndexed"', job(completionMode=""), job(completionMode="NonIndexed")),
    ("spec.completions", "number of indexes", job(INDEXED, completions=None), job(INDEXED, completions=2)),
    ("spec.backoffLimitPerIndex", "needs completionMode: Indexed", job(PER_INDEX, completionMode=None), job(PER_INDEX)),
    ("spec.backoffLimitPerIndex", "Indexed and completions", job(parallelism=2, backoffLimitPerIndex=1),
     job(PER_INDEX, completions=2)),
    ("spec.backoffLimitPerIndex", "from 0", job(INDEXED, backoffLimitPerIndex=-1),
     job(INDEXED, backoffLimitPerIndex=0)),
    ("spec.backoffLimit", "from 0", job(backoffLimit=-1), job(backoffLimit=0)),
    ("spec.maxFailedIndexes", "add backoffLimitPerIndex", job(INDEXED, maxFailedIndexes=0),
     job(PER_INDEX, maxFailedIndexes=0)),
    ("spec.maxFailedIndexes", "at most 4", job(PER_INDEX, maxFailedIndexes=5), job(PER_INDEX, maxFailedIndexes=4)),
    ("spec.maxFailedIndexes", "at most 10000", job(HUGE), job(HUGE, maxFailedIndexes=0)),
    ("spec.maxFailedIndexes", "at most 10000", job(HUGE, maxFailedIndexes=10001), job(HUGE, maxFailedIndexes=10000)),
    ("spec.parallelism", "at most 10000", job(HUGE, maxFailedIndexes=0, parallelism=10001, suspend=True),
     job(HUGE, maxFailedIndexes=0, parallelism=10000, suspend=True)),
    ("spec.parallelism", "at most 100000", job(INDEXED, parallelism=100001), job(INDEXED, parallelism=100000)),
    # Restarts and replacements
    ("spec.template.spec.restartPolicy", '"OnFailure"', job(restart=None), job(restart="OnFailure")),
    ("spec.template.spec.restartPolicy", '"Never"', job(restart="Always"), job()),
    ("spec.template.spec.restartPolicy", "needs restartPolicy: Never", failing(IGNORE, restart="OnFailure"),
     failing(IGNORE)),
    ("spec.template.spec.restartPolicy", "needs restartPolicy: Never", job(podFailurePolicy={}, restart="OnFailure"),
     job(podFailurePolicy={})),
    ("spec.podReplacementPolicy", '"TerminatingOrFailed"', job(podReplacementPolicy="Terminating"),
     job(podReplacementPolicy="TerminatingOrFailed")),
    ("spec.podReplacementPolicy", "needs podReplacementPolicy: Failed",
     failing(IGNORE, podReplacementPolicy="TerminatingOrFailed"), failing(IGNORE, podReplacementPolicy="Failed")),
    # podFailurePolicy
    ("rules[0].action", '"Ignore"', failing(IGNORE | {"action": "ignore"}), failing(IGNORE, base=INDEXED)),
    ("rules[0].action", '"Count"', failing(IGNORE | {"action": None}), failing(IGNORE | {"action": "Count"})),
    ("rules[1].action", "with backoffLimitPerIndex", failing(IGNORE, on_exit(42, action="FailIndex"), base=INDEXED),
     failing(IGNORE, on_exit(42, action="FailIndex"), base=PER_INDEX)),
    ("rules[0]", "add onExitCodes", on_conditions(), failing(on_exit(1) | {"onPodConditions": []})),
    ("rules[0]", "a rule each", failing(on_exit(42) | IGNORE), failing(on_exit(42, action="Ignore"), IGNORE)),
    ("podFailurePolicy.rules", "at most 20", failing(*[IGNORE] * 21), failing(*[IGNORE] * 20)),
    ("onExitCodes.operator", '"NotIn"', failing(on_exit(1, operator="Not")), failing(on_exit(1, operator="NotIn"))),
    ("onExitCodes.values", "at least one", failing(on_exit()), failing(on_exit(42))),
    ("onExitCodes.values", "at most 255", failing(on_exit(*range(1, 257))), failing(on_exit(*range(1, 256)))),
    ("onExitCodes.values[0]", "remove it", failing(on_exit(0, 1)), failing(on_exit(1))),
    ("onExitCodes.values[1]", "ascending", failing(on_exit(143, 137)), failing(on_exit(137, 143))),
    ("onExitCodes.values[1]", "each code once", failing(on_exit(2, 2)), failing(on_exit(2))),
    ("onExitCodes.values[0]", "without quotes", failing(on_exit("124")), failing(on_exit(124))),
    ("onExitCodes.containerName", "name a container", failing(on_exit(1, containerName="worker")),
     failing(on_exit(1, containerName="main"))),
    ("onPodConditions", "at most 20", on_conditions(*[EVICTED] * 21), on_conditions(*[EVICTED] * 20)),
    ("onPodConditions[0].type", "DisruptionTarget", on_conditions({"status": "True"}), on_conditions(EVICTED, EVICTED)),
    ("onPodConditions[0].type", "name a pod condition", on_conditions({"type": "Config Issue"}),
     on_conditions({"type": "example.com/ConfigIssue"})),
    ("onPodConditions[0].status", '"Unknown"', on_conditions(EVICTED | {"status": "unknown"}),
     on_conditions(EVICTED | {"status": "Unknown"})),
    ("onPodConditions[0].status", "in quotes", on_conditions(EVICTED | {"status": False}),
     on_conditions(EVICTED | {"status": "False"})),
    # successPolicy
    ("spec.successPolicy", "needs completionMode: Indexed", succeeding({"succeededCount": 1}, base={"completions": 4}),
     succeeding({"succeededCount": 1})),
    ("successPolicy.rules", "remove the successPolicy", succeeding(), job(INDEXED, successPolicy=None)),
    ("successPolicy.rules", "at most 20", succeeding(*[{"succeededCount": 1}] * 21),
     succeeding(*[{"succeededCount": 1}] * 20)),
    ("rules[0]", "add succeededIndexes", succeeding({}), indexes("0,2-3")),
    ("succeededIndexes", "in quotes", indexes(0), indexes("0")),
    ("succeededIndexes", "below 4", indexes("0-4"), indexes("0-3")),
    ("succeededIndexes", "ascending", indexes("2,1"), indexes("1,2")),
    ("succeededIndexes", "ascending", indexes("1-1"), indexes("1")),
    ("succeededIndexes", "at most 65536", even_indexes(12000), even_indexes(11000)),
    ("succeededCount", "at most 4", succeeding({"succeededCount": 5}), succeeding({"succeededCount": 4})),
    ("succeededCount", "at most 2", indexes("0,3", succeededCount=3), indexes("0,3", succeededCount=2)),
    # Unknown fields
    ("spec.backofLimit", "write backoffLimit", job(backofLimit=3), job(backoffLimit=3)),
    ("spec.restartPolicy", "move it", job(restartPolicy="Never", completions=2), job(completions=2)),
    ("podFailurePolicy.rule", "write rules", job(podFailurePolicy={"rule": [on_exit(3)]}), failing(on_exit(3))),
    ("rules[0].onPodCondition", 'mean "onPodConditions"', failing({"action": "FailJob", "onPodCondition": [EVICTED]}),
     failing(IGNORE | {"action": "FailJob"})),
    ("onExitCodes.containername", "write containerName", failing(on_exit(1, containername="setup")),
     failing(on_exit(1, containerName="setup"))),
    ("onPodConditions[0].reason", "remove it", on_conditions({"type": "DisruptionTarget", "reason": "Preempted"}),
     on_conditions({"type": "DisruptionTarget"})),
    ("rules[0].succededCount", "write succeededCount", indexes("0-1", succededCount=1),
     indexes("0-1", succeededCount=1)),
    # Other fields
    ("spec.activeDeadlineSeconds", "0 or more", job(activeDeadlineSeconds=-1), job(activeDeadlineSeconds=2**32)),
    ("spec.ttlSecondsAfterFinished", "0 or more", job(ttlSecondsAfterFinished=-1), job(ttlSecondsAfterFinished=0)),
    ("spec.managedBy", "DOMAIN/NAME", job(managedBy="kueue"), job(managedBy="kubernetes.io/job-controller")),
    ("spec.selector", "remove it", job(selector=APP, labels={"app": "a"}), job(labels={"app": "a"})),
    ("spec.selector", "remove manualSelector", job(manualSelector=True), job(manualSelector=None)),
    ("selector.matchLabels.app", "same label", job(manualSelector=True, selector=APP),
     job(manualSelector=True, selector=APP, labels={"app": "a"})),
    ("metadata.name", "dots", job(INDEXED, name="llama-3.1"), job(INDEXED, name="llama-3-1")),
    ("metadata.name", "at most 61", job(INDEXED, name="n" * 62), job(INDEXED, name="n" * 61)),
    ("metadata.name", "at most 63", job(name="n" * 64), job(name="n" * 63)),
    # CronJobs
    ("metadata.name", "at most 52", cron(job(name="n" * 53)), cron(job(name="n" * 52))),
    ("jobTemplate.spec.completions", "number of indexes", cron(job(completionMode="Indexed")),
     cron(job(completionMode="Indexed", completions=1))),
    ("jobTemplate.spec.manualSelector", "remove", cron(job(manualSelector=True, selector=APP, labels={"app": "a"})),
     cron(job(labels={"app": "a"}))),
    ("jobTemplate.spec.template.spec.restartPolicy", "Never", cron(failing(IGNORE, restart="OnFailure")),
     cron(failing(IGNORE))),
    ("jobTemplate.spec.backofLimit", "write backoffLimit", cron(job(backofLimit=3)), cron(job(backoffLimit=3))),
)]

# These look mistaken, or rely on a default.
UNUSUAL = [
    job(completionMode="Indexed"), job(completionMode="Indexed", backoffLimitPerIndex=0, maxFailedIndexes=1),
    job(parallelism=3), job(parallelism=0), job(INDEXED, completions=0), job(PER_INDEX, completions=100000),
    job(PER_INDEX, backoffLimit=3, restart="OnFailure"), job(podReplacementPolicy="Failed", restart="OnFailure"),
    job(podFailurePolicy=None, restart="OnFailure"), job(selector={"matchLabels": {"job-name": "train"}}),
    job(name="llama-3.1"), failing(), failing(on_exit(0, operator="NotIn")), failing(on_exit(-1073741510, 1)),
    on_conditions(EVICTED | {"status": ""}), indexes(""), succeeding({"succeededCount": 0}),
    succeeding({"succeededIndexes": "0"}, base={"completionMode": "Indexed"}),
]
ACCEPTED = [one.corrected for one in MISTAKES] + UNUSUAL

# One counted eviction ends each of these gangs, and each has another obstacle to doctor's advice.
GANG = {"parallelism": 8, "completions": 8, "backoffLimit": 0}
FRAGILE = [
    job(GANG, restart="OnFailure"), job(GANG, completions=None), job(GANG, podReplacementPolicy="TerminatingOrFailed"),
    job(GANG, name="llama-3.1"), job(GANG, name="n" * 62), cron(job(GANG, completions=None, restart="OnFailure")),
]


def doctor(program, manifest, *flags):
    """Returns the exit code and all output."""
    done = subprocess.run([program, "doctor", "-f", "-", "-o", "json", *flags], input=json.dumps(manifest),
                          capture_output=True, text=True, check=False, timeout=120)
    return done.returncode, done.stderr + done.stdout


def doctor_with_time_limit(program, manifest):
    """A Job counts an eviction past its time limit."""
    with tempfile.TemporaryDirectory() as folder:
        values = Path(folder, "values.yaml")
        values.write_text("queues: {list: [{name: default, maxRuntime: 1h}]}")
        return doctor(program, manifest, f"--config={values}")


def advised(program, manifest):
    """Returns the Job as a gang, with only those changes that the remedy of backoff-limit names."""
    manifest = copy.deepcopy(manifest)
    one = manifest["spec"].get("jobTemplate", manifest)
    one.setdefault("metadata", {})["annotations"] = {"scheduling.muster/gang": "true"}
    one["spec"]["template"]["spec"]["schedulerName"] = "muster"
    text = doctor_with_time_limit(program, manifest)[1]
    (remedy,) = [f["remedy"] for f in json.loads(text[text.index("{"):])["findings"] if f["check"] == "backoff-limit"]
    fields = {key: int(v) if v.isdigit() else v for key, v in re.findall(r"(\w+): (\w+)", remedy)}
    spec = one["spec"]
    spec["template"]["spec"]["restartPolicy"] = fields.pop("restartPolicy")
    spec |= fields | {"backoffLimit": None, "podFailurePolicy": {"rules": [IGNORE]}}
    if "completions" in remedy:
        spec["completions"] = spec["parallelism"]
    if limit := re.search(r"at most (\d+) characters without dots", remedy):
        manifest["metadata"]["name"] = manifest["metadata"]["name"].replace(".", "-")[:int(limit[1])]
    return manifest
