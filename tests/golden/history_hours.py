"""The log gives each team's GPU hours within 1 % of the bindings, which come from a recording of the pods.
The scheduler's stored accounts give them within 0.5 %, also for each GPU model.

With the argument --long, it runs two months of each site of bench/sites that has GPUs, and 100 timelines.
"""

import json
import random
import re
import subprocess
import sys
import time
import unittest
from collections import Counter, defaultdict
from datetime import datetime
from pathlib import Path

import dra_forms
import kept_accounts
from builders import GPU, MUSTER
from elastic_jobs import nodes as ray_nodes
from random_timeline import START_S
from ray_heads import FORMS, ray
from site_months import DAY, MONTH, SITES, Month
from timeline import CLASSES, HOUR, job, main, members, node, nodes, pod, service, team, times

LONG = "--long" in sys.argv
TERM, LEADERS = 8 * HOUR, 4
HALF_CARD, PRODUCT, PRODUCTS = "nvidia.com/mig-3g.40gb", "nvidia.com/gpu.product", ("NVIDIA H100", "NVIDIA A100 80GB")


def stamp(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(START_S + seconds))


def seconds_of(text):
    return datetime.fromisoformat(text).timestamp() - START_S


def gpus_of(spec):
    limits = spec["containers"][0]["resources"].get("limits", {})
    templates = [claim.get("resourceClaimTemplateName", "") for claim in spec.get("resourceClaims", ())]
    claimed = sum(int(name.removeprefix("gpus-")) for name in templates if name.startswith("gpus-"))
    return int(limits.get(GPU, 0)) + int(limits.get(HALF_CARD, 0)) / 2 + claimed


def read_bindings(end, payer):
    """A binding on a node that is dead or gone ends with its grace period."""
    running, bindings, dead, doomed = {}, [], set(), {}

    def write_off(since, until):
        for name, (place, due) in list(doomed.items()):
            if place in dead and due <= until and name in running:
                bindings.append((*running.pop(name), max(due, since)))

    last = 0
    for text in Path("recording").read_text().splitlines():
        event = json.loads(text) if re.search('"kind":"(Pod|Node)"', text[:99]) else {}
        if not (o := event.get("set") or event.get("remove")):
            continue
        at, meta = event["at"] / 1e9 - START_S, o.get("metadata", o)
        write_off(last, at)
        last, name = at, meta["name"]
        if o["kind"] == "Node":
            conditions = o.get("status", {}).get("conditions", ())
            is_dead = "remove" in event or any(c["type"] == "Ready" and c["status"] != "True" for c in conditions)
            dead = dead | {name} if is_dead else dead - {name}
        elif "remove" in event or o["status"]["phase"] in ("Succeeded", "Failed"):
            doomed.pop(name, None)
            if name in running:
                bindings.append((*running.pop(name), at))
        elif place := o["spec"].get("nodeName"):
            if name not in doomed:
                running.setdefault(name, (payer(o), gpus_of(o["spec"]), at))
            if "deletionTimestamp" in meta:
                doomed[name] = place, seconds_of(meta["deletionTimestamp"])
    write_off(last, end)
    return bindings, running


def lead(objects, teams, seconds, *flags, program=(MUSTER,), payer=lambda pod: pod["metadata"]["namespace"]):
    """Runs one leader. Returns its process, the past bindings as (team, GPUs, from, until), and the others by pod."""
    Path("in.json").write_text("\n".join(map(json.dumps, objects)))
    Path("queues.json").write_text(json.dumps(teams))
    Path("recording").unlink(missing_ok=True)
    command = [*program, "simulate", "-f", "in.json", "--until", f"{seconds}s", "-v", "2", "--record", "recording"]
    command += ["--queues", "queues.json"] if teams else []
    done = subprocess.run([*command, *flags], capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done.stderr
    return done, *read_bindings(seconds, payer)


def draw_workload(draw, name):
    how = {"at": draw.randrange(1, TERM), "gpus": draw.choice((1, 2, 4, 8))}
    kind, run = draw.choice(("job", "gang", "gang", "head", "service")), draw.randrange(HOUR, 2 * TERM)
    if kind == "service":
        return [service("Deployment", name, 1, how["at"], gpus=1)]
    if kind == "head":  # The workers end at different times, and the head never does.
        workers = [members(name, 3, [i], run=run // i, **how)[0] for i in (1, 2)]
        return members(name, 3, [0], at=how["at"], gpus=0) + workers
    o = job(name, draw.randint(2, 3) if kind == "gang" else 1, run=run, **how)
    o["metadata"]["annotations"]["simulate.muster/fail-at"] = f"{how['at'] + draw.randrange(60, TERM)}s"
    return [o]


def replacement(old, at):
    """The simulator does not replace the pods of a stored workload."""
    meta = {key: value for key, value in old["metadata"].items() if key not in ("uid", "creationTimestamp")}
    meta |= {"name": meta["name"] + "r", "annotations": meta.get("annotations", {}) | times(at)}
    return old | {"metadata": meta, "spec": old["spec"] | {"nodeName": ""}, "status": {}}


def plan_faults(draw, objects, now):
    """Drains one node until the next failover, and fails the pods of another. Heartbeats set the clock."""
    machines = [o for o in objects if o["kind"] == "Node"]
    for o in machines:
        o["spec"] = {}
        o["status"]["conditions"] = [{"type": "Ready", "status": "True", "lastHeartbeatTime": stamp(now)}]
    drained, failing = draw.sample(machines, 2)
    drained["spec"]["unschedulable"] = True
    failing["metadata"]["annotations"] = {"simulate.muster/fail-at": f"{draw.randrange(1, TERM)}s"}
    at = draw.randrange(1, TERM)
    for o in [o for o in objects if o["kind"] == "Pod" and o["spec"].get("nodeName") == drained["metadata"]["name"]]:
        if o["status"]["phase"] == "Running":
            objects.append(replacement(o, at + draw.choice((0, 40, 600))))
            o["metadata"].setdefault("annotations", {}).update(times(delete=at))


def job_of(name):
    return name.partition("-")[0]


def failovers(seed, programs=LEADERS * [(MUSTER,)], length=TERM):
    """Returns each leader's log, and the bindings. One job is deleted in each time without a leader."""
    draw, objects, now, logs, bindings = random.Random(seed), CLASSES + nodes(8), 0, [], []
    for term, program in enumerate(programs):
        plan_faults(draw, objects, now)
        objects += [o for i in range(6) for o in draw_workload(draw, f"{'ab'[i % 2]}/t{term}j{i}")]
        objects.append(job(f"a/last{term}", at=length - 9, gpus=0, run=1))  # The leader works until its end.
        done, ended, running = lead(objects, [team("a", 32), team("b", 32)], length, "-o", "json", program=program)
        gap, deleted = draw.randint(2, 60), job_of(draw.choice(sorted(running)))
        now += length + gap
        logs.append(done.stderr)
        bindings += ended + [(*rest, now - gap * (job_of(name) == deleted)) for name, rest in running.items()]
        stored = json.loads(re.sub(r"simulate\.muster/(?!run-for)", "past/", done.stdout))["items"]
        objects = [o for o in stored if job_of(o["metadata"]["name"]) != deleted and o["kind"] != "ConfigMap"]
    return logs, bindings


def stretch(log, since, until):
    """Returns the lines that a log store has for that time, by their headers."""
    first, end = (time.strftime("I%m%d %H:%M:%S", time.gmtime(START_S + at)) for at in (since, until))
    return "".join(text for text in log.splitlines(keepends=True) if first <= text < end)


def until_the_end(ended, running, end):
    return ended + [(*rest, end) for rest in running.values()]


def listed_jobs(*logs):
    report = subprocess.check_output([MUSTER, "history", "-f", "-", "-o", "json"], input="".join(logs), text=True)
    return [(row["job"], round(row["gpuHours"]), row["evictions"], row["result"]) for row in json.loads(report)["jobs"]]


def months_of_sites(few=(("elastic", 1),)):
    """A pod that arrives terminating has never started, so neither the log nor the accounts have it."""
    months = [(name, seed) for name, site in SITES.items() if site.resource == GPU for seed in (1, 2)]
    for site, seed in months if LONG else few:
        month = Month(site, seed)
        stuck = {name for name, drawn in month.jobs.items() if drawn.kind.form == "stuck"}
        yield site, seed, [o for o in month.objects if o["metadata"]["name"] not in stuck], month.queues


def worst_error(totals, bindings, since, until):
    """The totals must have the same teams as the bindings."""
    got, bound = {row["team"]: row["gpuHours"] for row in totals if row["gpuHours"]}, Counter()
    for name, gpus, begin, end in bindings:
        bound[name] += gpus * max(min(end, until) - max(begin, since), 0) / HOUR
    bound = +bound
    assert got.keys() == bound.keys(), (got, bound)
    return max(abs(got[name] / hours - 1) for name, hours in bound.items())


class Accounts(unittest.TestCase):
    def compare(self, bindings):
        """Returns the error of the worst team in the first month."""
        report = kept_accounts.report("--by", "team", "--until", stamp(MONTH))
        kept_accounts.FILE.unlink()
        until = datetime.fromisoformat(report["accounts"]["until"].replace("Z", "+00:00")).timestamp() - START_S
        error = worst_error(report["totals"], bindings, 0, min(until, MONTH))
        self.assertLess(error, 0.005, report["totals"])
        return error

    def test_months(self):
        for site, seed, objects, queues in months_of_sites():
            with self.subTest(site=site, seed=seed):
                length = (MONTH if LONG else 4 * DAY) + 9 * HOUR
                namespaces = sorted({o["metadata"]["namespace"] for o in objects if "namespace" in o["metadata"]})
                queues = queues or [team(name) for name in namespaces]
                done, ended, running = lead(objects, queues, length, program=kept_accounts.leader())
                logged = subprocess.check_output([MUSTER, "history", "-f-", "-ojson"], input=done.stderr, text=True)
                totals = kept_accounts.report("--by", "team")["total"], json.loads(logged)["total"]
                print(f"{site}, seed {seed}: error up to {self.compare(until_the_end(ended, running, length)):.3%}")
                self.assertEqual(*((total["jobs"], total["evictions"]) for total in totals))

    def test_failovers_and_drains(self):
        """Every other leader is killed, at any time between two writes, and loses what has ended since the first."""
        seeds, errors = range(100 if LONG else 5), []
        for seed in seeds:
            with self.subTest(seed=seed):
                programs = [kept_accounts.leader(killed=(seed + term) % 2) for term in range(LEADERS)]
                errors.append(self.compare(failovers(seed, programs, TERM + seed * 67 % 300)[1]))
        print(f"{len(seeds)} timelines: error up to {max(errors):.3%}")


def product_of(name):
    """Nodes alternate between two models, by the number in their names."""
    return PRODUCTS[int(re.search(r"\d+", name)[0]) % 2]


def with_two_models(objects, teams, seed):
    """With an even seed, pods claim their GPUs. Otherwise DRA provides the second model. One more node has MIG."""
    machines = [o for o in objects if o["kind"] == "Node"]
    lacking = {o["metadata"]["name"] for o in machines if not o["status"]["allocatable"].get(GPU)}
    if seed % 2 or lacking:
        objects = dra_forms.published(objects, lambda name: name not in lacking and product_of(name) == PRODUCTS[1])
    else:
        objects = dra_forms.claimed(objects)
    for o in objects:
        if o["kind"] == "ResourceSlice":
            for device in o["spec"]["devices"]:
                device["attributes"] = {"productName": {"string": product_of(o["spec"]["nodeName"])}}
        elif o["kind"] == "Node" and GPU in o["status"]["allocatable"]:
            o["metadata"]["labels"][PRODUCT] = product_of(o["metadata"]["name"]).replace(" ", "-")
    split = node("a1-mig", labels={PRODUCT: PRODUCTS[1].replace(" ", "-")})
    split["status"]["allocatable"] = {"cpu": 4, "pods": 4, HALF_CARD: 4}
    small = [job(f"{teams[i % len(teams)]}/half{i}", at=1 + i * 9 * HOUR, run=12 * HOUR) for i in range(80)]
    for o in small:
        o["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"] = {HALF_CARD: 1}
    return [*objects, split, *small]


def stored_hours():
    """Returns the GPU hours of all months by team and model, and the capacity by model."""
    used, capacity = defaultdict(float), defaultdict(float)
    for key, text in kept_accounts.stored().items():
        if not key.endswith(".details"):
            continue
        details = json.loads(text)
        models, offers = ["", *details["models"]], details["capacity"]
        for place, seconds in zip(offers[::2], offers[1::2], strict=True):
            capacity[models[place]] += seconds / HOUR
        for name, numbers in details["teams"].items():
            for place, seconds in zip(numbers[3::2], numbers[4::2], strict=True):
                used[name, models[place]] += seconds / HOUR
    return used, capacity


class Models(unittest.TestCase):
    def setUp(self):
        self.addCleanup(kept_accounts.FILE.unlink, missing_ok=True)

    def test_months(self):
        for site, seed, objects, queues in months_of_sites((("elastic", 1), ("borrowing", 2))):
            with self.subTest(site=site, seed=seed):
                kept_accounts.FILE.unlink(missing_ok=True)
                length = (MONTH if LONG else 4 * DAY) + 9 * HOUR
                namespaces = sorted({o["metadata"]["namespace"] for o in objects if "namespace" in o["metadata"]})

                def payer(pod, pooled=SITES[site].pooled):
                    place = pod["spec"]["nodeName"]
                    model = place[0].upper() if pooled else product_of(place).replace(" ", "-")
                    return pod["metadata"]["namespace"], model

                _, ended, running = lead(with_two_models(objects, namespaces, seed),
                                         queues or [team(name) for name in namespaces], length,
                                         program=kept_accounts.leader(), payer=payer)
                until = seconds_of(json.loads(kept_accounts.stored()["accounts.json"])["until"])
                totals = [{"team": key, "gpuHours": hours} for key, hours in stored_hours()[0].items()]
                error = worst_error(totals, until_the_end(ended, running, length), 0, until)
                print(f"{site}, seed {seed}: error by model up to {error:.3%}")
                self.assertLess(error, 0.005, totals)

    def test_a_gang_on_two_models_and_partitions_by_dra(self):
        objects = dra_forms.claimed([node("n0"), node("n1"), node("n3", gpus=4), job("a/wide", 2, run=HOUR),
                                     job("b/halves", at=1, gpus=3, run=HOUR), pod("b/last", 0, at=2 * HOUR)])
        for o in [o for o in objects if o["kind"] == "ResourceSlice"]:
            for device in o["spec"]["devices"]:
                device["attributes"] = {"productName": {"string": product_of(o["spec"]["nodeName"])}}
                device["attributes"] |= {"profile": {"string": "3g.40gb"}} if o["spec"]["nodeName"] == "n3" else {}
        lead(objects, [team("a"), team("b")], 2 * HOUR + 1, program=kept_accounts.leader())
        used, capacity = ({key: round(hours, 1) for key, hours in sums.items()} for sums in stored_hours())
        self.assertEqual(used, {("a", "NVIDIA-H100"): 8, ("a", "NVIDIA-A100-80GB"): 8, ("b", "NVIDIA-A100-80GB"): 1.5})
        self.assertEqual(capacity, {"NVIDIA-H100": 16, "NVIDIA-A100-80GB": 20})


class DeadNodes(unittest.TestCase):
    def hours(self, *logs):
        """Returns those of the accounts, and those of the logs."""
        logged = subprocess.check_output([MUSTER, "history", "-f-", "-ojson"], input="".join(logs), text=True)
        return kept_accounts.report("--by", "team")["total"]["gpuHours"], json.loads(logged)["total"]["gpuHours"]

    def test_a_team_does_not_pay_for_a_weekend(self):
        """The first node dies after an hour. Its pod stays, and the next leader finds it."""
        for size in 1, 3:
            with self.subTest(size=size):
                self.addCleanup(kept_accounts.FILE.unlink, missing_ok=True)
                kept_accounts.FILE.unlink(missing_ok=True)
                machines = [*nodes(size), node("spare", at=60)]
                machines[0]["metadata"]["annotations"]["simulate.muster/unreachable-at"] = "1h"
                train = job("a/train", size)
                train["spec"]["podReplacementPolicy"] = "TerminatingOrFailed"
                first, ended, running = lead([*machines, train, pod("a/last", 0, at=DAY)], [team("a")], DAY + 1,
                                             "-o", "json", program=kept_accounts.leader())
                self.assertEqual(len(running), size + 1)
                bound = sum(gpus * (end - at) for _, gpus, at, end in until_the_end(ended, running, DAY)) / HOUR
                self.assertAlmostEqual(bound, size * 8 * 24, delta=0.2)
                for hours in self.hours(first.stderr):
                    self.assertAlmostEqual(hours, bound, delta=0.01)
                stored = json.loads(first.stdout.replace("simulate.muster/", "past/"))["items"]
                self.assertEqual(sum("deletionTimestamp" in o["metadata"] for o in stored), 1)
                stored = [o for o in stored if o["kind"] != "ConfigMap"]
                second, _, _ = lead([*stored, pod("a/end", 0, at=DAY)], [team("a")], DAY + 1,
                                    program=kept_accounts.leader())
                for hours in self.hours(first.stderr, second.stderr):
                    self.assertAlmostEqual(hours, bound + size * 8 * 24, delta=0.05)


class Hours(unittest.TestCase):
    def compare(self, logs, bindings, since, until):
        """Returns the error of the worst team."""
        files = [Path(f"{i}.log") for i in range(len(logs))]
        for file, log in zip(files, reversed(logs), strict=True):
            file.write_text(log)
        flags = "--by", "team", "--since", stamp(since), "--until", stamp(until), "-o", "json"
        report = json.loads(subprocess.check_output([MUSTER, "history", "-f", *files, *flags]))
        error = worst_error(report["totals"], bindings, since, until)
        self.assertLess(error, 0.01, report["totals"])
        return error

    def test_a_report_on_the_next_morning(self):
        length = MONTH if LONG else 4 * DAY
        for site, seed, objects, queues in months_of_sites():
            with self.subTest(site=site, seed=seed):
                done, ended, running = lead(objects, queues, length + 9 * HOUR)
                bindings = until_the_end(ended, running, length)
                error = self.compare([done.stderr], bindings, 0, length)
                part = (14 * DAY, 21 * DAY) if LONG else (2 * DAY, 3 * DAY)
                alone = self.compare([stretch(done.stderr, *part)], bindings, *part)
                print(f"{site}, seed {seed}: error up to {error:.3%}, and {alone:.3%} from a stretch of the log")

    def test_a_stretch_without_a_jobs_start_or_end(self):
        """The workers of Ray are away on days 1 to 3, so that its mean size says nothing about any day."""
        ticks = [pod(f"c/tick{i}", 1, at=i * 6 * HOUR + 60, run=HOUR) for i in range(28)]
        claim = pod("b/claim", at=DAY, run=3 * DAY, rank="high")
        objects = [*CLASSES, *ray_nodes(3), pod("d/chat", 4, rank="high"), ray(at=1), claim, *ticks]
        done, ended, running = lead(objects, [], 7 * DAY)
        self.assertRegex(done.stderr, "(?s)Job evicted.*Job shrank.*Job extended")
        self.assertEqual(done.stderr.count('"Job found" namespace="d"'), 6)
        for since in range(0, 5 * DAY, 9 * HOUR):
            part = since, since + 30 * HOUR
            with self.subTest(part=part):
                self.compare([stretch(done.stderr, *part)], until_the_end(ended, running, 7 * DAY), *part)

    def test_a_ray_head_that_outlives_its_workers_and_the_leader(self):
        for form in FORMS:
            with self.subTest(form=form):
                objects = [*CLASSES, *ray_nodes(2), ray(form), pod("b/claim", at=HOUR, rank="high")]
                first, _, _ = lead(objects, [], 2 * HOUR, "-o", "json")
                stored = json.loads(first.stdout.replace("simulate.muster/", "past/"))["items"]
                for o in stored:
                    if o["kind"] == "Node":
                        beat = {"type": "Ready", "status": "True", "lastHeartbeatTime": stamp(2 * HOUR)}
                        o["status"]["conditions"] = [beat]
                    if o["metadata"]["name"] == "claim":
                        o["metadata"]["annotations"] = times(delete=HOUR)
                for hours, expected in (0.5, 16), (4, 48):
                    second, _, _ = lead([*stored, pod("b/last", 0, at=3 * HOUR)], [], int(hours * HOUR))
                    rows = [row for row in listed_jobs(first.stderr, second.stderr) if "ray" in row[0]]
                    self.assertEqual(rows, [("raycluster/ray", expected, 1, "Unfinished")])

    def test_failovers_and_drains(self):
        seeds, errors, lines = range(100 if LONG else 5), [], Counter()
        for seed in seeds:
            with self.subTest(seed=seed):
                logs, bindings = failovers(seed)
                errors += [self.compare(logs, bindings, since, LEADERS * TERM - HOUR) for since in (0, 1.5 * TERM)]
                lines.update(re.findall(r'"Job (\w+)"', "".join(logs)))
        print(f"{len(seeds)} timelines: error up to {max(errors):.3%}; lines: {dict(lines)}")
        for message in "found", "extended", "shrank", "ended":
            self.assertGreater(lines[message], len(seeds), message)


if LONG:
    sys.argv.remove("--long")
main()
