"""Whether each command names the one fault that was planted in a job, and nothing else.

An answer is judged by its topics, not by its sentences. The patterns therefore include the words of other releases
and of kube-scheduler, so that a new wording of a wrong answer stays wrong.
"""

import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from planted_jobs import Doc, Planted, Site, name_of

TOPICS = {
    "room": r"not enough|insufficient (?!nvidia.com/gpus)|would not fit|exceeds the cluster|larger than"
            r"|after the \w+ jobs (have )?end|add \d+ nodes?|waits? for nvidia",
    "missing group": r"does not exist|missing \w*podgroup|not found|there is no \w*podgroup",
    "too few": r"too few (pods|child)|has only \d+ of|creates only \d+|create \d+ more|waiting for (min|\d+)"
               r"|of at least \d+ (members are there|child groups are complete)",
    "no pods": r"no pods? (names|belongs)|have no pods|podgroupname in the pod template",
    "lost members": r"(members|groups) are left|broken-gang|delete its pods|after a back-off",
    "priority": r"mixed.priority|same priority |has priority",
    "preemption policy": r"mixed preemptionpolicy|same preemption policy|has preemptionpolicy",
    "scheduler": r"mixed.scheduler|same .spec.schedulername|has schedulername|names the scheduler"
                 r"|no scheduler has looked",
    "selector": r"selector|no node has the label",
    "resource name": r"unknown resource|no node has the resource|insufficient nvidia.com/gpus",
    "topology": r"topology (key|label)|none of its nodes has the label",
    "minimum": r"mincount is \d+, and",
    "eviction": r"preempted|evicted (at|by|for)",
    "unbound": r"has not bound it",
    "no answer": r"does not cover|cause is unknown|workload forest",
}
COMMANDS = (["simulate", "--explain"], ["jobs", "-o", "wide"], ["explain"], ["doctor"], ["status", "-o", "wide"])
ADDS_ROOM = {"addNodes", "addDomain", "addLargerNodes", "freeResource", "movePods", "shrinkJob", "lowerRequest",
             "splitPods", "waitForJobs", "raisePriority"}


class Finding(NamedTuple):
    rule: str
    command: str
    text: str


class Answer(NamedTuple):
    command: str
    text: str  # in one line
    on_dump: bool


def run(muster: str, path: Path, *words: str) -> subprocess.CompletedProcess[str]:
    done = subprocess.run([muster, *words, "-f", path], capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), (words, done.returncode, done.stderr)
    return done


def topics_of(text: str) -> dict[str, str]:
    found = {topic: re.search(pattern, text, re.I) for topic, pattern in TOPICS.items()}
    return {topic: match[0] for topic, match in found.items() if match}


def expected_topic(answer: Answer, site: Site, p: Planted, dump: str) -> str:
    """Returns the topic that the answer must have, or "" if its input and its moment cannot show the fault."""
    simulates = answer.command == "simulate" and not answer.on_dump
    if not simulates and not answer.on_dump and p.is_late:
        return ""
    if answer.command == "status" and not answer.on_dump and "not attempted yet" in answer.text:
        return ""
    if p.topic == "eviction" and not simulates and "PreemptionByScheduler" not in dump:
        # Only an Event would remember the eviction, and a dump has none. A controller's new pods wait for room.
        return "" if site.has_bare_pods() else "room"
    return p.topic


def judge_topics(answer: Answer, site: Site, p: Planted, dump: str) -> Iterator[str]:
    said, wanted = topics_of(answer.text), expected_topic(answer, site, p, dump)
    is_early = p.is_late and not answer.on_dump and answer.command != "simulate"
    allowed = () if is_early else (p.topic, *p.implied)
    if wanted and wanted not in said:
        yield f"does not speak of {wanted}"
    for topic in said.keys() - set(allowed):
        yield f'speaks of {topic} ("{said[topic]}")'
    if is_early and not re.search(r"arrives? later|arrive-at", answer.text):
        yield "does not mention later arrivals"
    facts = [site.other] if p.topic == "eviction" and not answer.on_dump else p.facts
    is_detailed = wanted == p.topic and answer.command != "jobs"  # A row of `jobs` has only a few words.
    for fact in facts if wanted and is_detailed else []:
        if not re.search(rf"(?<![\w-]){re.escape(fact)}(?![\w])", answer.text):
            yield "lacks the planted name or value"


def judge_state(answer: Answer, p: Planted) -> Iterator[str]:
    """A gang that has started is scheduled, whatever becomes of its other pods or of its minimum."""
    if p.runs and answer.command == "simulate" and "groups: 0 of" in answer.text:
        yield "counts a started gang as not scheduled"
    if p.runs and answer.command == "doctor" and re.search(r"blocker \S+ PodGroup", answer.text):
        yield "has a blocker for a started gang"


def judge_remedy(fix: Doc, site: Site, p: Planted) -> Iterator[str]:
    changes = fix.get("changes", [])
    editable = p.editable or {name_of(o) for o, _ in site.parts()} | {site.other}
    touched = {edit["object"].rpartition("/")[2] for edit in fix.get("edits", [])}
    aligned = [change for change in changes if change["kind"] == "alignMembers"]
    if site.has_bare_pods():  # "edits" names only the first of several pods.
        touched |= {pod.rpartition("/")[2] for change in aligned for pod in change.get("pods", [])}
    if touched - editable:
        yield "a remedy changes another object"
    if p.priority is not None and not (aligned and touched):
        yield "a remedy does not name the objects that differ"
    if p.priority is not None and any(change["amount"] < p.priority for change in aligned):
        yield "a remedy lowers a priority"
    if "room" not in (p.topic, *p.implied) and ADDS_ROOM & {change["kind"] for change in changes}:
        yield "a remedy makes room"


def check(muster: str, folder: Path, site: Site, p: Planted) -> Iterator[Finding]:
    manifests, stored = folder / "manifests.yaml", folder / "dump.yaml"
    manifests.write_text("\n---\n".join(map(json.dumps, site.objects())))
    dump = run(muster, manifests, "simulate", "-o", "yaml").stdout
    stored.write_text(dump)
    for path in manifests, stored:
        for words in COMMANDS:
            done = run(muster, path, *words)
            text = (done.stdout + done.stderr).replace(str(path), path.name)
            answer = Answer(words[0], " ".join(text.split()), path == stored)
            for rule in sorted({*judge_topics(answer, site, p, dump), *judge_state(answer, p)}):
                yield Finding(rule, f"{' '.join(words)} -f {path.name}", text)
        for line in run(muster, path, "explain", "-o", "json").stdout.splitlines():
            for fix in json.loads(line).get("fixes", []):
                for rule in judge_remedy(fix, site, p):
                    yield Finding(rule, f"explain -o json -f {path.name}", json.dumps(fix))
