"""Dumps of a timeline, and what the commands say about them."""

import json
from datetime import datetime, timedelta
from pathlib import Path

from builders import muster

BEGIN = datetime.fromisoformat("2026-06-01T00:00:00+00:00")


def dump(run, now):
    """A heartbeat tells the commands what time it is."""
    items = [o for o in run.snapshot(now) if o["metadata"]["name"] != "muster-queue-usage"]
    stamp = f"{BEGIN + timedelta(seconds=now):%FT%TZ}"
    for o in items:
        if o["kind"] == "Node":
            o["status"]["conditions"] = [{"type": "Ready", "status": "True", "lastHeartbeatTime": stamp}]
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def whole_dump(run, now):
    """As dump, but each workload has its whole spec, as in a cluster. `simulate` leaves only what gangs need."""

    def key(o):
        return o["kind"], o["metadata"].get("namespace", "default"), o["metadata"]["name"]

    written = map(json.loads, Path("in.yaml").read_text().replace("simulate.muster/", "past/").split("\n---\n"))
    specs = {key(o): o["spec"] for o in written if o["kind"] != "Pod" and "containers" in str(o.get("spec"))}
    items = json.loads(dump(run, now))["items"]
    for o in items:
        o |= {"spec": specs[key(o)]} if key(o) in specs else {}
    return items


def ask(text, *args):
    Path("dump.json").write_text(text)
    return muster(*args, "-f", "dump.json", "--config", "config.yaml")


def forecast(text):
    def seconds(item):
        start = item.get("expectedStart")
        return (datetime.fromisoformat(start[:19] + "+00:00") - BEGIN).total_seconds() if start else float("inf")

    items = json.loads(ask(text, "forecast", "-A", "-o", "json"))["items"]
    return {item["name"].rpartition("/")[2].partition("-")[0]: seconds(item) for item in items}


def exact(seconds):
    return {"run": seconds, "deadline": seconds, "grace": 0}
