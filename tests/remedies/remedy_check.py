#!/usr/bin/env python3
"""Applies each remedy of `muster explain` to the manifests and checks it with `muster simulate`.

A change of the job is made only in the objects and fields that the remedy names. Afterwards every
pod of a fixed-size job must run, and of an elastic job its minimum with a pod of each role.
Preemption must evict the pods that were named. The check fails if any remedy does not work, or if
too few situations get one. remedy_situations.py makes the situations, and wait_check.py checks waits.
"""

import argparse
import collections
import copy
import itertools
import json
import re
import sys
from typing import Any

from remedy_situations import (HOST, LEAVING, XID, Doc, Situation, bound_claim, gang,
                               priority_class, situation)
from wait_check import Wrong, amount, as_list, check_all, check_claims, has_answer, run, seeded

# Of the situations. The rest have faults that no remedy covers, such as a volume in no node's zone.
ADVISED_MIN, ADVISED_MIN_OF_SAMPLE, SAMPLE_MAX = 0.95, 0.8, 200


def name_of(d: Doc) -> str:
    return str(d["metadata"]["name"])


def is_member(d: Doc) -> bool:
    return d["kind"] == "Pod" and name_of(d).startswith("train")


def named(docs: list[Doc], kind: str, name: str) -> Doc:
    return next(d for d in docs if d["kind"] == kind and name_of(d) == name)


# ---- edits of the job's own objects ----

def objects_of(docs: list[Doc], edit: Doc, change: Doc) -> list[Doc]:
    resource, name = edit["object"].split("/")
    kind, _, group = resource.partition(".")
    kind = "job" if kind == "vcjob" else kind[:-1] if group else kind
    found = [d for d in docs if d["kind"].lower() == kind and name_of(d) == name
             and d["apiVersion"].startswith(group)]
    if not found:
        raise Wrong(f"there is no {edit['object']}")
    if kind != "pod":
        return found
    shape = [found[0]["spec"].get(key) for key in ("containers", "schedulingGroup")]
    like = [d for d in docs if is_member(d) and "nodeName" not in d["spec"]
            and [d["spec"].get(key) for key in ("containers", "schedulingGroup")] == shape]
    if change["kind"] == "alignMembers":  # The pods that agree already are not like it.
        like = [d for d in docs if is_member(d) and f"default/{name_of(d)}" in change["pods"]]
    if len(like) != 1 + edit.get("others", 0):
        raise Wrong(f"{len(like)} pods are like {edit['object']}")
    return like


def locate(obj: Any, path: str) -> tuple[Any, Any]:
    """The container of a field, which must exist, and its key or index."""
    head, *key = re.split(r"(?<=\.annotations)\.|(?<=\.labels)\.", path, maxsplit=1)
    steps = [int(step) if step.isdigit() else step for step in re.findall(r"[^.\[\]]+", head)] + key
    try:
        for step in steps[:-1]:
            obj = obj[step]
    except (KeyError, IndexError) as error:
        raise Wrong(f"there is no field {path}") from error
    return obj, steps[-1]


def edit_field(holder: Any, key: Any, edit: Doc, c: Doc) -> None:
    match c["kind"]:
        case "tolerate":
            holder.setdefault(key, []).append({f: c.get(f, "") for f in ("key", "value", "effect")})
        case "correctSelector":
            if holder[key].get(c["key"]) == c["value"]:
                del holder[key][c["key"]]
                holder[key][c["newKey"]] = c["newValue"]
        case "dropSelector":
            holder[key].pop(c["key"], None)
        case "correctResourceName":
            del holder[key]["limits"][c["key"]]
            holder[key]["limits"][c["newKey"]] = edit["value"]
        case "lowerRequest" | "splitPods" if key == "resources":
            if amount(str(holder[key]["limits"][c["key"]])) <= amount(edit["value"]):
                raise Wrong(f"it requests at most {edit['value']} already")
            holder[key]["limits"][c["key"]] = edit["value"]
        case "correctClaimName" | "moveVolume":
            claim = holder[key][0]["persistentVolumeClaim"]
            claim["claimName"] = "copy" if c["kind"] == "moveVolume" else c["newValue"]
        case "correctTemplateName":
            holder[key]["resourceClaimTemplateName"] = c["newValue"]
        case "correctGroupName":
            holder[key]["podGroupName"] = c["group"]
        case "softenSpread":
            holder[key][0]["whenUnsatisfiable"] = "ScheduleAnyway"
        case "alignMembers":
            holder[key] = edit["value"]
        case "raisePriority":
            holder[key] = c.get("value") or c["newValue"]
        case "changeTopology" | "dropPodAffinity" | "dropField" | "editClaim" if "value" not in edit:
            del holder[key]
        case "changeTopology" | "editClaim" | "lowerMinCount" | "shrinkJob" | "splitPods":
            holder[key] = type(holder[key])(edit["value"])
        case _:
            raise ValueError(f"unknown edit: {c}")


def edit_objects(docs: list[Doc], fix: Doc) -> None:
    targets = [(edit, objects_of(docs, edit, fix["changes"][edit["change"]])) for edit in fix.get("edits", [])]
    for edit, objects in targets:
        change, path = fix["changes"][edit["change"]], edit["field"]
        if "value" not in edit:
            path = path.removesuffix(".topology[0].key")
        for obj in objects:
            edit_field(*locate(obj, path), edit, change)


# ---- changes of the cluster ----

def copy_node(docs: list[Doc], model: str, labels: Doc) -> None:
    name = f"added-{len(docs)}"
    for d in list(docs):
        local = d.get("spec", {}).get("nodeName") == model and name_of(d).startswith(("agent", "nic"))
        if name_of(d) != model and not local:
            continue
        docs.append(json.loads(json.dumps(d).replace(f'"{model}"', f'"{name}"')))
        docs[-1]["metadata"]["name"] = name
        for device in docs[-1]["spec"].get("devices", []):
            device.pop("taints", None)
        if not local:
            docs[-1]["spec"]["unschedulable"] = False
            docs[-1]["metadata"]["labels"] |= labels


def change_nodes(docs: list[Doc], c: Doc) -> None:
    for node in [named(docs, "Node", name) for name in c["nodes"]]:
        match c["kind"]:
            case "uncordon":
                node["spec"]["unschedulable"] = False
            case "repairNodes":
                node["spec"]["taints"] = [t for t in node["spec"]["taints"]
                                          if t["key"] in ("dedicated", LEAVING)]
            case "restoreResource":
                node["status"]["allocatable"][c["key"]] = node["status"]["capacity"][c["key"]]
            case "advertiseResource":
                for amounts in "capacity", "allocatable":
                    node["status"][amounts][c["key"]] = c["count"]
            case "labelNodes":
                node["metadata"]["labels"][c["key"]] = c["value"]
            case "repairDevices":
                for device in named(docs, "ResourceSlice", f"nics-{name_of(node)}")["spec"]["devices"]:
                    device.pop("taints", None)
            case "addNodes":
                for _ in range(c["count"]):
                    copy_node(docs, name_of(node), {c["newKey"]: c["newValue"]} if "newKey" in c else {})
            case "addLargerNodes":
                for _ in range(c["count"]):
                    copy_node(docs, name_of(node), {})
                    added = next(d for d in reversed(docs) if d["kind"] == "Node")
                    for amounts in "capacity", "allocatable":
                        added["status"].setdefault(amounts, {})[c["key"]] = c["amount"]
            case "addDomain":
                for domain, _ in itertools.product(range(c["amount"]), range(c["count"])):
                    copy_node(docs, name_of(node), {c["key"]: f"new-{domain}"})


def change_others(s: Situation, c: Doc, pods: list[Doc]) -> None:
    if any(is_member(p) for p in pods):
        raise Wrong("it names pods of the job itself")
    if c["kind"] == "waitForJobs":
        limits = [p["spec"].get("activeDeadlineSeconds", 0) for p in pods
                  if "deletionTimestamp" not in p["metadata"]]
        if "seconds" in c and limits and (not all(limits) or abs(max(limits) - c["seconds"]) > 1):
            raise Wrong(f"the pods end after {limits} seconds")
    if c["kind"] != "movePods":
        s.docs = [d for d in s.docs if d not in pods]
        return
    for moved, node in zip(pods, c["nodes"], strict=True):  # the scheduler has to accept it, too
        home = named(s.docs, "Node", moved["spec"].pop("nodeName"))
        moved["spec"].update(nodeSelector={HOST: node}, tolerations=home["spec"]["taints"],
                             priorityClassName="first")
    s.docs.append(priority_class("first", 1000) | {"preemptionPolicy": "Never"})


def change_cluster(s: Situation, c: Doc) -> None:
    names = [key.split("/")[1] for key in c.get("pods", [])]
    pods = [d for name in names for d in s.docs if d["kind"] == "Pod" and name_of(d) == name]
    match c["kind"]:
        case "freeResource" | "wait" | "waitForJobs" | "movePods":
            change_others(s, c, pods)
        case "restartGang":
            for member in pods:
                del member["spec"]["nodeName"]
        case "shrinkJob":
            s.docs = [d for d in s.docs if d not in pods]
            s.size -= len(names)
        case "splitPods":
            s.size += c["count"] - len(names)
        case "lowerMinCount" if not s.elastic:
            raise Wrong("the job has a fixed size")
        case "tolerate" if c["key"] in (XID, LEAVING):
            raise Wrong("it tolerates a fault")
        case "openGates":  # as their owner would
            for member in pods:
                del member["spec"]["schedulingGates"]
        case "raisePriority" if "newValue" in c:
            s.docs.append(priority_class(c["newValue"], c["amount"]))
        case "createGroup":
            s.docs.append(gang(c["group"], c["count"]))
            if "with the priorityClassName of its pods" in c["text"]:
                s.docs[-1]["spec"]["priorityClassName"] = next(filter(is_member, s.docs))["spec"]["priorityClassName"]
        case "createMembers":
            for i in range(c["count"]):
                s.docs.append(copy.deepcopy(pods[0]))
                s.docs[-1]["metadata"]["name"] += f"-{i}"
            s.size += c["count"]
        case "provideClaim":
            s.docs += bound_claim(c["value"])
        case "moveVolume":
            s.docs += bound_claim("copy", c["newValue"])
        case _ if "nodes" in c:
            change_nodes(s.docs, c)


# ---- checking ----

def remedied(seed: int, fix: Doc) -> Situation:
    s = situation(seed)
    edit_objects(s.docs, fix)
    for change in fix["changes"]:
        change_cluster(s, change)
    return s


def check(muster: str, seed: int, fix: Doc) -> None:
    s = remedied(seed, fix)
    if any("schedulingGates" in command for command in fix.get("commands", [])):
        raise Wrong("it bypasses admission")
    pods = [d for d in json.loads(run(muster, "simulate", s.docs))["items"] if d["kind"] == "Pod"]
    ours = [d for d in pods if is_member(d)]
    bound = [d for d in ours if "nodeName" in d["spec"]]
    roles = [{d["metadata"].get("labels", {}).get("role") for d in some} for some in (ours, bound)]
    if not bound or roles[0] != roles[1] or (not s.elastic and len(bound) != s.size):
        raise Wrong(f"{len(bound)} of {s.size} pods run")
    running = {name_of(d) for d in pods if "nodeName" in d["spec"]}
    gone = {f"default/{name_of(d)}" for d in s.docs if d["kind"] == "Pod" and not is_member(d)
            and name_of(d) not in running and "deletionTimestamp" not in d["metadata"]}
    leaving = {f"default/{name_of(d)}" for d in s.docs if "deletionTimestamp" in d["metadata"]}
    victims = {pod for c in fix["changes"] if c["kind"] == "raisePriority" for pod in c["pods"]}
    if gone != victims - leaving:
        raise Wrong(f"it evicts {sorted(gone)}, not {sorted(victims)}")


def explain(muster: str, seed: int) -> Doc | None:
    """None if the job starts as it is."""
    lines = run(muster, "explain", situation(seed).docs).splitlines()
    found = [json.loads(line) for line in lines]
    return next((e for e in found if not e["scheduled"] or "pinned" in situation(seed).faults), None)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("muster")
    parser.add_argument("--count", type=int, default=1000, help="pending situations")
    parser.add_argument("--show", type=int, metavar="SEED", help="print one situation and exit")
    parser.add_argument("--waits", action="store_true", help="with --show: that of a wait seed")
    args = parser.parse_args()
    if args.show is not None:
        print(as_list(seeded(args.show).docs if args.waits else situation(args.show).docs))
        return 0
    explained = ((seed, explain(args.muster, seed)) for seed in itertools.count())
    pending = ((seed, explanation) for seed, explanation in explained if explanation)
    kinds: collections.Counter[str] = collections.Counter()
    jobs: collections.Counter[str] = collections.Counter()
    advised = remedies = wrong = untried = silent = 0
    for seed, explanation in itertools.islice(pending, args.count):
        jobs[situation(seed).kind] += 1
        advised += bool(explanation["fixes"])
        if not has_answer(explanation):
            silent += 1
            print(f"seed {seed}: no remedy, and nothing is said to be unknown: {explanation['cause']}")
        try:
            check_claims(explanation)
        except Wrong as error:
            wrong += 1
            print(f"seed {seed}: {error}")
        for fix in explanation["fixes"]:
            untried += not fix["tried"]
            if not fix["tried"]:
                continue
            remedies += 1
            kinds.update(change["kind"] for change in fix["changes"])
            try:
                check(args.muster, seed, fix)
            except Wrong as error:
                wrong += 1
                print(f"seed {seed}: {error}: {fix['text']}")
    for counts in jobs, kinds:
        print(", ".join(f"{kind} {n}" for kind, n in counts.most_common()))
    print(f"{advised} of {args.count} situations have a remedy; {wrong} of {remedies} do not work; "
          f"{untried} more are marked as not verified")
    share = ADVISED_MIN if args.count > SAMPLE_MAX else ADVISED_MIN_OF_SAMPLE
    wrong += silent + check_all(args.muster, args.count)
    return int(wrong > 0 or advised < share * args.count)


if __name__ == "__main__":
    sys.exit(main())
