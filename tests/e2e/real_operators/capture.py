"""Turns the scheduler's recording of a scenario into a script for tests/golden/test_operator_events.c.

A recording replays only on an engine that decides exactly alike. A script keeps the order and times of
the events, and has expectations in place of those that the scheduler caused.
"""
import calendar
import json
import re
import time

from harness.env import condition

EPOCH = 1700000000  # the clock of tests/support/engine_helper.c
STAMP = "%Y-%m-%dT%H:%M:%SZ"
CLUSTER = ("Node", "APIAvailability")
UNUSED = ("resourceVersion", "generation", "finalizers", "managedFields")


def trimmed(item):
    item = {**item, "metadata": {k: v for k, v in item["metadata"].items() if k not in UNUSED}}
    if item["kind"] == "Node":
        item["status"] = {"allocatable": item["status"]["allocatable"]}
    if item["kind"] == "Pod":
        del item["status"]
        item.pop("shapeHash", None)  # Only a replay reads it.
        # The replay's admission knows the class pN, of value N.
        item["spec"] = {k: v for k, v in item["spec"].items() if k not in ("priority", "priorityClassName")}
        if priority := item.pop("priority"):
            item["spec"]["priorityClassName"] = f"p{priority}"
    return "set " + json.dumps(item, separators=(",", ":"))


def lines_of(item):
    """All that has happened to an object so far."""
    meta = item["metadata"]
    if item["kind"] != "Pod":
        return [trimmed(item)]
    created = {**item, "priority": item["spec"].get("priority"),
               "metadata": {k: v for k, v in meta.items() if not k.startswith("deletion")},
               "spec": {k: v for k, v in item["spec"].items() if k != "nodeName"}}
    evicted = condition(item, "DisruptionTarget")[1] == "PreemptionByScheduler"
    states = {"bound": item["spec"].get("nodeName"), "running": item["status"].get("phase") == "Running",
              "evicted" if evicted else "deleted": meta.get("deletionTimestamp")}
    return [trimmed(created), *(f"{verb} {meta['name']}" for verb, happened in states.items() if happened)]


def events(recording, namespace):
    """(nanoseconds, line) for the nodes and the objects of the namespace."""
    known = {}
    for text in recording.read_text().splitlines():
        line = json.loads(text)
        if gone := line.get("remove"):
            if known.pop((gone["kind"], gone.get("namespace"), gone["name"]), None):
                yield line["at"], f"remove {gone['kind']} {gone['name']}"
        elif (item := line.get("set")) and (item["kind"] in CLUSTER or item["metadata"].get("namespace") == namespace):
            key, now = (item["kind"], item["metadata"].get("namespace"), item["metadata"]["name"]), lines_of(item)
            uid, before = known.get(key, (None, []))
            same = uid == item["metadata"].get("uid")
            if same and item["kind"] == "Pod":
                now = before + [one for one in now[1:] if one not in before]
            known[key] = item["metadata"].get("uid"), now
            yield from ((line["at"], one) for one in now if not same or one not in before)


def script(recording, namespace, rests):
    """`rests` are the times at which the scenario checked the cluster."""
    found = sorted([*events(recording, namespace), *((at, "rest") for at in rests)], key=lambda event: event[0])
    begin, uids = found[0][0] // 10**9, {}
    text = "".join(f"{at // 10**6 - begin * 1000} {line}\n" for at, line in found)
    text = re.sub(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", lambda m: uids.setdefault(m[0], f"u{len(uids)}"), text)
    text = re.sub(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", lambda m: time.strftime(
        STAMP, time.gmtime(calendar.timegm(time.strptime(m[0], STAMP)) - begin + EPOCH)), text)
    return text.replace(f'"{namespace}"', '"default"')
