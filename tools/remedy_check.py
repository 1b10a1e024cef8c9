#!/usr/bin/env python3
"""Applies each remedy of `muster explain` to the manifests and checks it with `muster simulate`.

Situations are seeded: a small cluster, and a pod, gang or tree with up to two faults. The check
fails if any remedy does not work, or if fewer than 95 % of the situations get one.
"""

import argparse
import collections
import copy
import itertools
import json
import random
import subprocess
import sys
from typing import Any

Doc = dict[str, Any]
GPU, RACK = "nvidia.com/gpu", "example.com/rack"
ZONE, HOST = "topology.kubernetes.io/zone", "kubernetes.io/hostname"
GROUPS = "scheduling.k8s.io/v1beta1"
FAULTS = ["taint", "cordon", "unready", "selector", "pool", "resource", "oversize", "claim", "rack",
          "spread", "anti", "group", "gates", "members", "priority", "mixed", "port", "tree",
          "devices", "standalone", "terminating"]


def doc(version: str, kind: str, name: str, **fields: Any) -> Doc:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **fields}


def pod(name: str, milli: int, gpus: int, **spec: Any) -> Doc:
    limits = {"cpu": f"{milli}m"} | ({GPU: str(gpus)} if gpus else {})
    containers = [{"name": "main", "image": "app", "resources": {"limits": limits}}]
    return doc("v1", "Pod", name, spec={"containers": containers, **spec})


def gang(name: str, count: int) -> Doc:
    return doc(GROUPS, "PodGroup", name, spec={"schedulingPolicy": {"gang": {"minCount": count}}})


def priority_class(name: str, value: int) -> Doc:
    return doc("scheduling.k8s.io/v1", "PriorityClass", name, value=value)


def bound_claim(name: str) -> list[Doc]:
    common, size = {"accessModes": ["ReadWriteMany"]}, {"storage": "1Gi"}
    claim = doc("v1", "PersistentVolumeClaim", name, status={"phase": "Bound"},
                spec={**common, "volumeName": name, "resources": {"requests": size}})
    claim["metadata"]["annotations"] = {"pv.kubernetes.io/bind-completed": "yes"}
    return [claim, doc("v1", "PersistentVolume", name, spec={
        **common, "capacity": size, "csi": {"driver": "example.com", "volumeHandle": name}})]


def members(docs: list[Doc]) -> list[Doc]:
    return [d for d in docs if d["kind"] == "Pod" and d["metadata"]["name"].startswith("train-")]


def node_with_pods(rng: random.Random, index: int, faults: list[str], share: float) -> list[Doc]:
    name, milli, gpus = f"node-{index}", rng.choice([7910, 16000, 32000]), rng.choice([0, 4, 8, 8])
    node = doc("v1", "Node", name, spec={"taints": []},
               status={"allocatable": {"cpu": f"{milli}m", "pods": "110", GPU: str(gpus)}})
    node["metadata"]["labels"] = {HOST: name, RACK: f"r{index // 2}", ZONE: f"z{index // 4}",
                                  "pool": rng.choice(["training", "training", "serving"])}
    node["spec"]["unschedulable"] = "cordon" in faults and rng.random() < share
    for fault, key in ("taint", "dedicated"), ("unready", "node.kubernetes.io/not-ready"):
        if fault in faults and rng.random() < share:
            node["spec"]["taints"].append(
                {"key": key, "value": rng.choice(["", "batch"]), "effect": "NoSchedule"})
    agent = pod(f"agent-{index}", 500, 0, nodeName=name, priorityClassName="system-node-critical")
    agent["metadata"]["ownerReferences"] = [
        {"apiVersion": "apps/v1", "kind": "DaemonSet", "name": "a", "uid": "a", "controller": True}]
    docs = [node, agent]
    for i in range(rng.randint(0, 3)):
        docs.append(pod(f"other-{index}-{i}", rng.choice([500, milli // 4]),
                        rng.randint(0, gpus // 4), nodeName=name,
                        priorityClassName=rng.choice(["", "high"])))
        if "terminating" in faults and rng.random() < share:
            docs[-1]["metadata"]["deletionTimestamp"] = "2026-06-01T00:00:30Z"
            docs[-1]["metadata"]["annotations"] = {"simulate.muster/delete-at": "1s"}
    if "devices" in faults and index % 3 != 2:
        docs.append(doc("resource.k8s.io/v1", "ResourceSlice", f"nics-{index}", spec={
            "driver": "example.com", "nodeName": name, "devices": [{"name": "a"}],
            "pool": {"name": name, "generation": 1, "resourceSliceCount": 1}}))
    return docs


def template(rng: random.Random, faults: list[str]) -> Doc:
    peers = {"labelSelector": {"matchLabels": {"app": "train"}}}
    specs: dict[str, Doc] = {
        "selector": {"nodeSelector": rng.choice(
            [{"pool": "trainig"}, {"pol": "training"}, {"disk": "ssd"}])},
        "pool": {"nodeSelector": {"pool": "serving"}},
        "claim": {"volumes": [{"name": "d", "persistentVolumeClaim": {
            "claimName": rng.choice(["corpsu", "weights"])}}]},
        "spread": {"topologySpreadConstraints": [
            {"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": "DoNotSchedule", **peers}]},
        "anti": {"affinity": {"podAntiAffinity": {
            "requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": HOST, **peers}]}}},
        "gates": {"schedulingGates": [{"name": "example.com/quota"}]},
        "devices": {"resourceClaims": [{"name": "nic", "resourceClaimTemplateName": "nic"}]},
    }
    result = pod("", 40000 if "oversize" in faults else rng.choice([1000, 4000, 7000]),
                 rng.choice([0, 2, 4, 8]))
    for fault in faults:
        result["spec"].update(specs.get(fault, {}))
    container = result["spec"]["containers"][0]
    if "resource" in faults:
        container["resources"]["limits"][GPU + "s"] = container["resources"]["limits"].pop(GPU, "1")
    if "port" in faults:
        container["ports"] = [{"containerPort": 80, "hostPort": 80}]
    return result


def workload(rng: random.Random, name: str, faults: list[str]) -> list[Doc]:
    size = 1 if "standalone" in faults else rng.randint(2, 8)
    group, model = gang(name, size + ("members" in faults)), template(rng, faults)
    if "rack" in faults:
        key = rng.choice([RACK, RACK, RACK, "example.com/rakc"])
        group["spec"]["schedulingConstraints"] = {"topology": [{"key": key}]}
    pods = [copy.deepcopy(model) for _ in range(size)]
    for i, member in enumerate(pods):
        member["metadata"] = {"name": f"{name}-{i}", "labels": {"app": "train"}}
        if size > 1:
            member["spec"]["schedulingGroup"] = {"podGroupName": name + "n" * ("group" in faults)}
    if "mixed" in faults:
        pods[0]["spec"]["containers"] = pod("", 6000, 0)["spec"]["containers"]
    if "priority" in faults and size > 1:
        pods[-1]["spec"]["priorityClassName"] = "high"
    return [group, *pods]


def situation(seed: int) -> list[Doc]:
    rng = random.Random(seed)
    faults, share = rng.sample(FAULTS, rng.choice([0, 1, 1, 2, 2])), rng.choice([0.5, 1])
    docs = [priority_class("high", 100), *bound_claim("corpus")]
    for index in range(rng.randint(2, 10)):
        docs += node_with_pods(rng, index, faults, share)
    if "devices" in faults:
        request = {"name": "nic", "exactly": {"deviceClassName": "nic"}}
        docs += [doc("resource.k8s.io/v1", "DeviceClass", "nic", spec={}),
                 doc("resource.k8s.io/v1", "ResourceClaimTemplate", "nic",
                     spec={"spec": {"devices": {"requests": [request]}}})]
    if "tree" not in faults or "group" in faults or "standalone" in faults:
        return docs + workload(rng, "train", faults)
    ref = {"workloadRef": {"workloadName": "train", "templateName": "any"}}
    docs.append(doc("scheduling.k8s.io/v1alpha3", "CompositePodGroup", "train",
                    spec={"schedulingPolicy": {"gang": {"minGroupCount": 2}}, **ref}))
    for name in "train-a", "train-b":
        child = workload(rng, name, faults)
        child[0]["spec"].update(ref, parentCompositePodGroupName="train")
        docs += child
    return docs


def change_pod(spec: Doc, c: Doc) -> bool:
    """Returns whether the change is one of pod specs."""
    limits, selector = spec["containers"][0]["resources"]["limits"], spec.get("nodeSelector", {})
    match c["kind"]:
        case "tolerate":
            spec.setdefault("tolerations", []).append(
                {field: c.get(field, "") for field in ("key", "value", "effect")})
        case "correctSelector":
            if selector.get(c["key"]) == c["value"]:
                del selector[c["key"]]
                selector[c["newKey"]] = c["newValue"]
        case "dropSelector":
            selector.pop(c["key"], None)
        case "correctResourceName":
            if c["key"] in limits:
                limits[c["newKey"]] = limits.pop(c["key"])
        case "lowerRequest":
            amount = min(int(limits.get(c["key"], "0").rstrip("m")), c["amount"])
            limits[c["key"]] = f"{amount}m" if c["key"] == "cpu" else str(amount)
        case "correctClaimName":
            claim = spec["volumes"][0]["persistentVolumeClaim"]
            claim["claimName"] = claim["claimName"].replace(c["value"], c["newValue"])
        case "correctGroupName":
            spec["schedulingGroup"]["podGroupName"] = c["group"]
        case "softenSpread":
            spec["topologySpreadConstraints"][0]["whenUnsatisfiable"] = "ScheduleAnyway"
        case "dropPodAffinity":
            del spec["affinity"]
        case "openGates":
            del spec["schedulingGates"]
        case "alignMembers":
            spec.pop("priorityClassName", None)
        case _:
            return False
    return True


def copy_node(docs: list[Doc], model: str, name: str) -> None:
    for d in list(docs):
        local = d.get("spec", {}).get("nodeName") == model
        if d["metadata"]["name"] == model or (local and "other" not in d["metadata"]["name"]):
            docs.append(json.loads(json.dumps(d).replace(f'"{model}"', f'"{name}"')))
            docs[-1]["metadata"]["name"] = name
            docs[-1]["spec"].pop("unschedulable", None)


def change_cluster(docs: list[Doc], c: Doc) -> None:
    named = {d["metadata"]["name"]: d for d in docs}
    pods = [named[key.split("/")[1]] for key in c.get("pods", [])]
    match c["kind"]:
        case "uncordon":
            for node in c["nodes"]:
                named[node]["spec"]["unschedulable"] = False
        case "repairNodes":
            for spec in (named[node]["spec"] for node in c["nodes"]):
                spec["taints"] = [t for t in spec["taints"] if t["key"] != c["key"]]
        case "addNodes":
            for _ in range(c["count"]):
                copy_node(docs, c["nodes"][0], f"added-{len(docs)}")
        case "freeResource" | "wait":
            docs[:] = [d for d in docs if d not in pods]
        case "movePods":  # the scheduler has to accept the destination, too
            for moved, node in zip(pods, c["nodes"], strict=True):
                home = named[moved["spec"].pop("nodeName")]
                moved["spec"].update(nodeSelector={HOST: node}, tolerations=home["spec"]["taints"],
                                     priorityClassName="first")
            docs.append(priority_class("first", 1000) | {"preemptionPolicy": "Never"})
        case "raisePriority":
            docs.append(priority_class("raised", c["amount"]))
            for name in (name for name in named if name.startswith("train")):
                named[name]["spec"]["priorityClassName"] = "raised"
        case "lowerMinCount":
            named[c["group"]]["spec"]["schedulingPolicy"]["gang"]["minCount"] = c["count"]
        case "changeTopology":
            spec = named[c["group"]]["spec"]
            spec.pop("schedulingConstraints", None)
            if "newKey" in c:
                spec["schedulingConstraints"] = {"topology": [{"key": c["newKey"]}]}
        case "createGroup":
            docs.append(gang(c["group"], c["count"]))
        case "createMembers":
            for i in range(c["count"]):
                docs.append(copy.deepcopy(pods[0]))
                docs[-1]["metadata"]["name"] += f"-{i}"
        case "provideClaim":
            docs.extend(bound_claim(c["value"]))
        case _:
            raise ValueError(f"unknown change: {c}")


def run(muster: str, command: str, docs: list[Doc]) -> str:
    result = subprocess.run([muster, command, "-f", "-", "-o", "json"], input=as_list(docs),
                            text=True, capture_output=True, check=False)
    if result.returncode not in (0, 3):
        sys.exit(f"muster {command} exited with {result.returncode}: {result.stderr}")
    return result.stdout


def as_list(docs: list[Doc]) -> str:
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": docs})


def works(muster: str, seed: int, fix: Doc) -> bool:
    docs = situation(seed)
    for change in fix["changes"]:
        of_pods = [change_pod(member["spec"], change) for member in members(docs)]
        if not any(of_pods):
            change_cluster(docs, change)
    items = json.loads(run(muster, "simulate", docs))["items"]
    ours = members(items)
    needed = {d["metadata"]["name"]: d["spec"]["schedulingPolicy"]["gang"]["minCount"]
              for d in docs if d["kind"] == "PodGroup"}
    bound: dict[str, int] = collections.defaultdict(int)
    for spec in (member["spec"] for member in ours):
        bound[spec.get("schedulingGroup", {}).get("podGroupName", "")] += "nodeName" in spec
    others_run = all("nodeName" in d["spec"] for d in items if d["kind"] == "Pod" and d not in ours)
    return bool(bound) and others_run and all(n >= needed.get(g, 1) for g, n in bound.items())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("muster")
    parser.add_argument("--count", type=int, default=1000, help="pending situations")
    parser.add_argument("--show", type=int, metavar="SEED", help="print one situation and exit")
    args = parser.parse_args()
    if args.show is not None:
        print(as_list(situation(args.show)))
        return 0
    explained = ((seed, run(args.muster, "explain", situation(seed))) for seed in itertools.count())
    kinds: collections.Counter[str] = collections.Counter()
    advised = remedies = wrong = 0
    for seed, text in itertools.islice((pair for pair in explained if pair[1]), args.count):
        explanation = json.loads(text)
        advised += bool(explanation["fixes"])
        if not explanation["fixes"]:
            print(f"seed {seed}: no remedy for: {explanation['cause']}")
        for fix in explanation["fixes"]:
            remedies += 1
            kinds.update(change["kind"] for change in fix["changes"])
            if not works(args.muster, seed, fix):
                wrong += 1
                print(f"seed {seed}: does not work: {fix['text']}")
    print(", ".join(f"{kind} {n}" for kind, n in kinds.most_common()))
    print(f"{advised} of {args.count} situations have a remedy; {wrong} of {remedies} do not work")
    return int(wrong > 0 or advised < 0.95 * args.count)


if __name__ == "__main__":
    sys.exit(main())
