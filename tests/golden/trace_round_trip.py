"""A history that muster made gives the same jobs, GPU hours and waits when muster replays or lists it.

The truth comes from a recording of the pods. SEEDS=FIRST:END selects other timelines.
"""

import json
import os
import random
import re
import subprocess
import time
import unittest
from collections import Counter
from datetime import datetime, timedelta
from pathlib import Path

from builders import GPU, MUSTER, make
from timeline import CLASSES, HOUR, job, main, node, nodes, service, team

MIG = "nvidia.com/mig-1g.10gb"
USER = "scheduling.muster/user"
NEW_MONTH = datetime.fromisoformat("2026-06-01T08:00:00+00:00").timestamp()  # with the clock set back by eight hours
SEEDS = range(*map(int, os.environ.get("SEEDS", "0:100").split(":")))


def with_launcher(worker, name, at, run):
    launcher = job(name, gpus=0, run=run + HOUR)
    roles = [{"name": role, "template": {"spec": o["spec"]}} for role, o in (("l", launcher), ("w", worker))]
    o = make("JobSet", name, "jobset.x-k8s.io/v1alpha2", at, spec={"replicatedJobs": roles})
    o["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
    return o


def draw_workload(draw, name):
    at, run = draw.randrange(1, 12 * HOUR), draw.randrange(HOUR // 2, 5 * HOUR)
    size, gpus = draw.choice([(1, 1), (1, 2), (1, 4), (1, 8), (1, 8), (2, 8), (2, 4), (3, 8)])
    kind = draw.choice(["plain"] * 5 + ["high", "meek", "fails", "retries", "restarts", "launcher", "mig", "service"])
    trouble = at + draw.randrange(600, run)
    if kind == "service":
        return service("Deployment", name, 1, at, delete=at + 30 * HOUR, gpus=1, rank="high")
    rank = kind if kind in ("high", "meek") else None
    o = job(name, size, at, crash=trouble if kind == "restarts" else 0, gpus=gpus, run=run, rank=rank)
    o["spec"]["template"]["metadata"]["labels"] = {USER: f"user{at % 3}"}
    if kind in ("fails", "retries"):
        o["metadata"]["annotations"]["simulate.muster/fail-at"] = f"{trouble}s"
    if kind == "fails":
        o["spec"]["backoffLimit"] = 0
    if kind == "retries":
        o["metadata"]["annotations"]["simulate.muster/follow-peers-after"] = "5s"
    if kind == "restarts":
        del o["spec"]["podReplacementPolicy"]
    if kind == "mig":
        o["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"] = {MIG: 2}
    return with_launcher(o, name, at, run) if kind == "launcher" else o


def draw_array(draw, name):
    o = job(name, at=draw.randrange(1, 12 * HOUR), gpus=draw.choice([1, 2]), run=draw.randrange(HOUR // 2, 2 * HOUR))
    width = draw.randrange(2, 6)
    o["spec"] |= {"parallelism": width, "completions": width + draw.randrange(1, 5), "completionMode": "Indexed"}
    return o


def write_timeline(seed):
    """Returns the flags that describe the cluster. Every second one has team queues."""
    draw = random.Random(seed)
    parted = node("m", gpus=0)
    parted["status"]["allocatable"][MIG] = 7
    workloads = [draw_workload(draw, f"{draw.choice('ab')}/j{i}") for i in range(20)]
    workloads.append(draw_array(draw, "a/sweep"))
    cron = [job(f"a/cron{i}", at=i * 3 * HOUR, gpus=0, run=60) for i in range(4)]
    Path("nodes.json").write_text("\n".join(map(json.dumps, [*CLASSES, *nodes(4), parted])))
    Path("jobs.json").write_text("\n".join(map(json.dumps, workloads + cron)))
    Path("queues.json").write_text(json.dumps([team("a", 16), team("b", 16)]))
    queues = ["--queues", "queues.json"] if seed % 2 else []
    return ["-f", "nodes.json", "--feature-gates", "WorkloadWithJob=false", *queues]


def simulate(*flags, text=None):
    done = subprocess.run([MUSTER, "simulate", *flags], input=text, capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done.stderr
    return done


class Pod:
    def __init__(self, o, at):
        self.object, self.bound, self.ended, self.deleted = o, at, None, False
        limits = o["spec"]["containers"][0]["resources"]["limits"]
        self.whole = int(limits.get(GPU, 0))
        self.cards = self.whole + int(limits.get(MIG, 0)) / 8
        self.job = o["metadata"]["name"].partition("-")[0]
        if self.job == "sweep":
            self.job = o["metadata"]["name"].rpartition("-")[0]
        self.user = o["metadata"].get("labels", {}).get(USER, o["metadata"]["namespace"])

    def as_exported(self):
        """Adds the time of the end, as a kubelet would."""
        end = {"finishedAt": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.ended))}
        status = self.object["status"] | {"containerStatuses": [{"name": "c", "state": {"terminated": end}}]}
        if status["phase"] != "Succeeded":
            status["phase"] = "Failed"
        return json.dumps(self.object | {"status": status})


def bound_pods(recording):
    pods = {}
    for event in map(json.loads, recording.splitlines()):
        o = event.get("set") or event.get("remove") or {}
        if o.get("kind") != "Pod":
            continue
        at, name = event["at"] / 1e9, o.get("metadata", o)["name"]
        if "set" in event and o["spec"].get("nodeName"):
            pods.setdefault(name, Pod(o, at)).object = o
        if name in pods and ("remove" in event or o["status"]["phase"] in ("Succeeded", "Failed")):
            pods[name].ended = pods[name].ended or at
            pods[name].deleted = "remove" in event
    return list(pods.values())


def gpu_groups(waits):
    return [group for size, group in waits["byGPUs"].items() if size != "0"]


def set_back(match):
    return (datetime.fromisoformat(match[0]) - timedelta(hours=8)).isoformat()


class RoundTrip(unittest.TestCase):
    def account(self, source, text, pods):
        """Compares each user's GPU hours with `pods`, in all and before the new month."""
        command = [MUSTER, "history", "--trace", "-", "--by", "user", "--by", "month", "-o", "json"]
        text = re.sub(r"\d{4}-\d\d-\d\dT[\d:]{8}", set_back, text)
        report = json.loads(subprocess.check_output(command, input=text, text=True))
        self.assertAlmostEqual(sum(row["gpuHours"] for row in report["totals"]), report["total"]["gpuHours"], places=4)
        for user in {pod.user for pod in pods if pod.cards}:
            own = [pod for pod in pods if pod.user == user]
            hours = sum(pod.cards * (pod.ended - pod.bound) for pod in own) / HOUR
            may = sum(pod.cards * max(min(pod.ended, NEW_MONTH) - pod.bound, 0) for pod in own) / HOUR
            got = {row["month"]: row["gpuHours"] for row in report["totals"] if row["user"] == user}
            for key, gap in ("user", sum(got.values()) - hours), ("month", got.get("2026-05", 0) - may):
                self.sums[source][key] = max(self.sums[source][key], abs(gap) / hours)
                self.assertLess(abs(gap) / hours, 0.01, (source, key, user))

    def replay(self, source, text, cluster, pods):
        """Compares the jobs and GPU hours with `pods`, and adds up the waits."""
        report = json.loads(simulate("--trace", "-", "-o", "json", *cluster, text=text).stdout)
        recorded, (run,) = gpu_groups(report["recordedWaits"]), report["runs"]
        hours = sum(pod.cards * (pod.ended - pod.bound) for pod in pods) / HOUR
        error = abs(sum(group["gpuHours"] for group in recorded) / hours - 1)
        self.assertLess(error, 0.01, source)
        # Each replica of a service is a job.
        names = {p.object["metadata"]["name"] if p.object["spec"]["restartPolicy"] == "Always" else p.job for p in pods}
        self.assertEqual(sum(group["jobs"] for group in recorded), len(names), source)
        self.assertEqual(run["neverFitJobs"], [], source)
        sums = self.sums.setdefault(source, Counter())
        sums["worst"] = max(sums["worst"], error)
        sums.update(jobs=len(names), hours=hours)
        for key, groups in ("recorded", recorded), ("replayed", gpu_groups(run["waits"])):
            sums[key] += sum(group["jobs"] * (group["meanSeconds"] or 0) for group in groups)

    def test_seeded_timelines(self):
        self.sums, reasons = {}, Counter()
        for seed in SEEDS:
            with self.subTest(seed=seed):
                cluster = write_timeline(seed)
                log = simulate(*cluster, "-f", "jobs.json", "-v", "2", "--record", "recording").stderr
                pods = bound_pods(Path("recording").read_text())
                Path("recording").unlink()
                reasons.update(word for word in log.split() if word.startswith("reason="))
                self.replay("log", log, cluster, [pod for pod in pods if pod.cards])
                self.account("log", log, pods)
                for source, kept in ("all pods", pods), ("remaining pods", [pod for pod in pods if not pod.deleted]):
                    text = "\n".join(pod.as_exported() for pod in kept)
                    self.replay(source, text, cluster, [pod for pod in kept if pod.whole])
                    self.account(source, text, kept)
        for source, sums in self.sums.items():
            print(
                f"{source}: {sums['jobs']} jobs, {sums['hours']:.0f} GPU hours, error up to {sums['worst']:.3%}; "
                f"for a user {sums['user']:.3%}, and in a month {sums['month']:.3%}; "
                f"mean wait {sums['recorded'] / sums['jobs']:.0f} s, replayed {sums['replayed'] / sums['jobs']:.0f} s"
            )
        for reason in "Failed", "Deleted", "Priority", "Reclaim", "HeldNodes":
            self.assertGreater(reasons[f'reason="{reason}"'], len(SEEDS) / 5, reason)
        # The remaining pods lack the attempts that were evicted, and with those a part of the load.
        for source in "log", "all pods":
            self.assertAlmostEqual(self.sums[source]["replayed"] / self.sums[source]["recorded"], 1, delta=0.1)


main()
