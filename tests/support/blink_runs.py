"""Simulates a site of blink_sites.py, and reads the lives of its pods, its evictions and its reservations."""

import dataclasses
import json
import re
import subprocess
import tempfile

from blink_sites import CORES, MINUTE, NODE_BLINKS, manifests, minimum
from builders import MUSTER
from timeline import HOUR

NEVER, EPOCH, END = float("inf"), 1780272000, 240 * HOUR


@dataclasses.dataclass(eq=False)
class Pod:
    job: str
    gpus: int
    cores: float
    created: float
    node: str = ""
    nominated: float = NEVER
    bound: float = NEVER
    leaving: float = NEVER
    gone: float = NEVER
    evicted: bool = False
    succeeded: bool = False


def job_of(name):
    return re.search(r"[a-z]+\d+", name).group()


class Run:
    """`pods` come from the recording. `evictions` has the time, the victim and the preemptor, from the log."""

    def __init__(self, site):
        self.site, self.jobs, self.pods, self.live = site, {j["name"]: j for j in site["jobs"]}, [], {}
        with tempfile.NamedTemporaryFile("r") as record:
            flags = "--until", f"{END}s", "-v", "2", "--log-format", "json", "--record", record.name
            done = subprocess.run([MUSTER, "simulate", "-f", "-", *flags], input=manifests(site), capture_output=True,
                                  text=True, check=False)
            assert done.returncode in (0, 3), f"exit code {done.returncode}: {done.stderr[-400:]}"
            for line in record:
                if '"kind":"Pod",' in line[:80]:
                    self.note(json.loads(line))
        log = [json.loads(line) for line in done.stderr.splitlines() if line.startswith("{") and '"job":' in line]
        self.log = [e | {"t": round(e["ts"] / 1e3 - EPOCH, 3), "job": job_of(e["job"])} for e in log]
        self.evictions = [(e["t"], e["job"], job_of(e["byJob"]))
                          for e in self.log if e["msg"] == "Job evicted" and "byJob" in e]

    def note(self, entry):
        t = round(entry["at"] / 1e9 - EPOCH, 3)
        if "remove" in entry:
            p = self.live.pop(entry["remove"]["name"])
            p.leaving, p.gone = min(p.leaving, t), min(p.gone, t)
            return
        meta, spec, status = (entry["set"].get(key, {}) for key in ("metadata", "spec", "status"))
        name = meta["name"]
        if name not in self.live:
            j = self.jobs[job_of(name)]
            gpus, cores = (0, 8) if "-head" in name else (j["gpus"], j["cores"])
            self.live[name] = Pod(j["name"], gpus, cores, t)
            self.pods.append(self.live[name])
        p, ended = self.live[name], status.get("phase") in ("Succeeded", "Failed")
        stages = {"nominated": status.get("nominatedNodeName"), "bound": spec.get("nodeName"),
                  "leaving": ended or meta.get("deletionTimestamp"), "gone": ended}
        for stage, reached in stages.items():
            if reached:
                setattr(p, stage, min(getattr(p, stage), t))
        p.node, p.succeeded = spec.get("nodeName", ""), status.get("phase") == "Succeeded"
        p.evicted |= any(c.get("reason") == "PreemptionByScheduler" for c in status.get("conditions", ()))

    def open_nodes(self, t):
        blink, nodes = self.site["blink"], {n["name"]: n for n in self.site["nodes"]}
        if not blink or t < blink["at"] or blink["kind"] not in ("replace", *NODE_BLINKS):
            return nodes
        prefix = "new-" if blink["kind"] == "replace" else ""
        for n in [nodes.pop(name) for name in blink["who"] if name in nodes]:
            if t > blink["at"] + blink["lasts"] + (0 if n["gpus"] else MINUTE):
                nodes[prefix + n["name"]] = n
        return nodes

    def admits(self, node, p, zone):
        if not p.gpus and self.site["tainted"] and node["gpus"]:
            return False
        return not self.jobs[p.job]["near"] or node["zone"] == zone

    def fits_with_head_in(self, zone, nodes, staying, wanted):
        free = {name: [n["gpus"] - sum(p.gpus for p in staying if p.node == name),
                       CORES - sum(p.cores for p in staying if p.node == name)] for name, n in nodes.items()}
        if any(min(room) < 0 for room in free.values()):
            return False
        heads = {p.job: nodes[p.node]["zone"] for p in staying if not p.gpus and p.node in nodes}
        for p in sorted(wanted, key=lambda p: (-p.gpus, not self.jobs[p.job]["near"], -p.cores)):
            rooms = [room for name, room in free.items() if room[0] >= p.gpus and room[1] >= p.cores
                     and self.admits(nodes[name], p, heads.get(p.job, zone))]
            if not rooms:
                return False
            room = min(rooms)
            room[:] = room[0] - p.gpus, room[1] - p.cores
        return True

    def fits(self, t, staying, wanted):
        """Places the largest pod first, by best fit. That can miss a placement, but it invents none."""
        return any(self.fits_with_head_in(zone, self.open_nodes(t), staying, wanted) for zone in "ab")

    def reserving(self, t):
        last = {e["job"]: e["msg"] for e in self.log if e["t"] < t and e["msg"].startswith("Reservation")}
        return {job for job, message in last.items() if message == "Reservation began"}

    def start_from(self, job, since):
        """Returns when the job next reaches its minimum, at first or after a loss."""
        pods, least = [p for p in self.pods if p.job == job and p.gpus and p.node], minimum(self.jobs[job])
        for t in sorted({p.bound for p in pods if p.bound >= since}):
            if sum(p.bound < t < p.leaving for p in pods) < least <= sum(p.bound <= t < p.leaving for p in pods):
                return t
        return NEVER
