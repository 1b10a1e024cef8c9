"""A share of a card costs its part in the accounts, the log and the objects, and a monitor costs nothing.

    card_prices.py [--count SITES]      the number of random sites (3)
"""

import argparse
import json
import random
import subprocess
import sys
import time
import unittest
from collections import Counter
from pathlib import Path

import kept_accounts
from builders import GPU, MUSTER, make, muster
from card_forms import ADMIN, FORMS, H100, PRODUCT, Form, classes, machine, template, using
from dra_forms import DRIVER
from report_sites import Report
from stand_in import stand_in
from timeline import CLASSES, HOUR, Run, job, main, pod, team

DAY = 24 * HOUR
SITES = 3


def history(text, *flags):
    done = subprocess.run([MUSTER, "history", "-f-", "-o", "json", *flags], input=text, capture_output=True, text=True,
                          check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def hours(report, *keys):
    rows = report.get("totals", report.get("jobs"))
    return {tuple(row[key] for key in keys): row["gpuHours"] for row in rows if row["gpuHours"]}


def exported(dump):
    """Adds what a cluster has and the dump lacks: the pods that have finished, with the times of their ends."""
    items = json.loads(dump.replace("simulate.muster/", "past/"))["items"]
    items = [o for o in items if o.get("status", {}).get("phase") != "Succeeded"]
    for line in Path("recording").read_text().splitlines():
        if '"phase":"Succeeded"' in line:
            event = json.loads(line)
            o, ended = event["set"], time.strftime("%FT%TZ", time.gmtime(event["at"] // 10**9))
            o["status"]["containerStatuses"] = [{"name": "c", "state": {"terminated": {"finishedAt": ended}}}]
            items.append(o)
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


class Site:
    """One leader has kept the accounts until `until`. A last pod gives each source that time."""

    def __init__(self, objects, until, teams=None):
        kept_accounts.FILE.unlink(missing_ok=True)
        objects = [*CLASSES, *objects, pod("a/last", 0, at=until - 1)]
        Path("in.json").write_text("\n".join(map(json.dumps, objects)))
        Path("queues.json").write_text(json.dumps(teams or [team("a")]))
        flags = "-f", "in.json", "--queues", "queues.json", "--until", f"{until}s", "-o", "json", "-v", "2"
        Path("recording").unlink(missing_ok=True)
        done = subprocess.run([*kept_accounts.leader(), "simulate", *flags, "--record", "recording"],
                              capture_output=True, text=True, check=False)
        assert done.returncode in (0, 3), done.stderr
        self.log, self.objects = done.stderr, exported(done.stdout)

    def totals(self, *keys):
        """Returns those of the accounts, the log and the objects."""
        by = "--by", ",".join(keys)
        reports = kept_accounts.report(*by), history(self.log, *by), history(self.objects, *by)
        return [hours(report, *keys) for report in reports]

    def months(self):
        """Returns each month's mean GPUs in use and on offer, from the accounts."""
        with stand_in(items=[kept_accounts.config_map(kept_accounts.stored())]) as server:
            page = Report(muster("history", server.flag, "-o", "html", "--queues", "none"))
        return [(float(row["MEAN-GPUS"]), float(row["CAPACITY"])) for row in page.tables["MONTH"]]


def filled(form, seconds=10 * HOUR):
    return [*machine("n", form), *classes("a"), *(using(pod(f"a/p{i}", run=seconds), form) for i in range(form.units))]


class Case(unittest.TestCase):
    def close(self, got, expected, tolerance=0.001):
        """Returns the largest error."""
        self.assertEqual(got.keys(), expected.keys())
        errors = [abs(got[key] / value - 1) for key, value in expected.items()]
        self.assertLessEqual(max(errors, default=0), tolerance, (got, expected))
        return max(errors, default=0)


class Forms(Case):
    def test_a_full_card_costs_at_most_one_card_of_its_model(self):
        for name, form in FORMS.items():
            with self.subTest(form=name):
                site, card = Site(filled(form), 20 * HOUR), form.units * form.price
                for got in site.totals("model"):
                    self.close(got, {(form.model,): 10 * card})
                ((_, capacity),) = site.months()
                self.assertAlmostEqual(capacity, card, delta=0.006)

    def test_small_slices_that_still_run(self):
        for got in Site(filled(FORMS["many"], 0), 100 * HOUR).totals("team"):
            self.close(got, {("a",): 100})

    def test_partitions_do_not_spend_an_allocation_early(self):
        for allocation, starts in (9, [11 * HOUR]), (8, []):
            run = Run(filled(FORMS["single"]), pod("a/next", 1, at=11 * HOUR),
                      teams=[team("a", allocation=allocation, whenSpent="Close")])
            self.assertEqual(run.starts["next"], starts)

    def test_limits_and_the_list_of_jobs_count_slices(self):
        run = Run(machine("n", FORMS["slices"], 4), job("a/eight", 8, gpus=1), pod("a/ninth", 1, at=60),
                  teams=[team("a", limit=8)], until=HOUR)
        self.assertEqual((run.starts["eight"], run.starts["ninth"]), ([0], []))
        Path("now.json").write_text("\n".join(map(json.dumps, run.snapshot(HOUR))))
        rows = json.loads(muster("jobs", "-A", "-f", "now.json", "-o", "json"))["items"]
        self.assertEqual({row["job"]: row["gpus"] for row in rows}["job/eight"], 8)


class Objects(Case):
    def test_a_cluster_gives_its_nodes_to_those_who_may_list_them(self):
        for name, without in ("slices", {("(unknown)",): 40}), ("drashares", {}):
            items = json.loads(Site(filled(FORMS[name]), 20 * HOUR).objects)["items"]
            with self.subTest(form=name), stand_in(items=items) as server:
                flags = "history", server.flag, "-n", "a", "--by", "model", "-o", "json"
                self.close(hours(json.loads(muster(*flags)), "model"), {(H100,): 10})
                server.refusals["/(nodes|resourceslices)$"] = 403
                self.close(hours(json.loads(muster(*flags)), "model"), without)

    def test_a_node_may_follow_its_pods_in_another_file(self):
        items = json.loads(Site(filled(FORMS["single"]), 20 * HOUR).objects)["items"]
        for kind in "Pod", "Node":
            Path(kind).write_text("\n".join(json.dumps(o) for o in items if o["kind"] == kind))
        report = json.loads(muster("history", "-f", "Pod", "Node", "--by", "model", "-o", "json"))
        self.close(hours(report, "model"), {(H100,): 8.75})

    def test_a_selected_model_has_the_name_of_its_card(self):
        objects = filled(FORMS["whole"]._replace(labels={PRODUCT: f"{H100}-SHARED"}))
        objects[-1]["spec"]["nodeSelector"] = {PRODUCT: f"{H100}-SHARED"}
        pods = [o for o in json.loads(Site(objects, 20 * HOUR).objects)["items"] if o["kind"] == "Pod"]
        self.close(hours(history("\n".join(map(json.dumps, pods)), "--by", "model"), "model"), {(H100,): 10})


class Log(Case):
    def replay(self, log, *nodes):
        Path("log").write_text(log)
        Path("nodes.json").write_text("\n".join(map(json.dumps, nodes)))
        return json.loads(muster("simulate", "--trace", "log", "-f", "nodes.json", "-o", "json"))["runs"][0]

    def test_a_replay_asks_for_the_slices(self):
        nodes = machine("n", FORMS["slices"], 2)
        site = Site([*nodes, *(job(f"a/j{i}", 2, gpus=4, run=10 * HOUR) for i in range(2))], 21 * HOUR)
        self.assertIn('partitions="nvidia.com/gpu=8"', site.log)
        replay = self.replay(site.log, *nodes)
        self.assertAlmostEqual(replay["waits"]["all"]["meanSeconds"], 5 * HOUR, delta=60)

    def test_a_gang_on_a_whole_and_a_sliced_card(self):
        for first, second in ("whole", "slices"), ("slices", "whole"):
            nodes = [*machine("m", FORMS[first], 4 // FORMS[first].units),
                     *machine("n", FORMS[second], 4 // FORMS[second].units)]
            site = Site([*nodes, job("a/j", 2, gpus=4, run=HOUR)], 2 * HOUR)
            self.assertRegex(site.log, r'gpus=5 .* partitions="nvidia.com/gpu=8"')
            for got in site.totals("model"):
                self.close(got, {(H100,): 5})

    def test_a_job_on_two_models_has_both_and_a_replay_takes_any(self):
        nodes = [*machine("m", FORMS["whole"], 8), *machine("n", FORMS["gkeslices"])]
        site = Site([*nodes, job("a/both", 2, run=8 * HOUR), job("a/one", at=9 * HOUR, run=HOUR, on="m"),
                     job("a/other", at=9 * HOUR, run=8 * HOUR, on="n")], 20 * HOUR)
        self.assertRegex(site.log, f'model="({H100},nvidia-l4|nvidia-l4,{H100})"')
        for got in site.totals("model")[1:]:
            self.close(got, {("(unknown)",): 72, (H100,): 8, ("nvidia-l4",): 8})
        others = [*machine("m", FORMS["whole"], 8), *machine("n", FORMS["whole"]._replace(labels={PRODUCT: "T4"}), 8)]
        self.assertEqual(self.replay(site.log, *others)["waits"]["all"]["meanSeconds"], 0)


class Monitors(Case):
    def monitors(self):
        namespace = make("Namespace", "a")
        namespace["metadata"]["labels"] = {"resource.kubernetes.io/admin-access": "true"}
        watchers = [using(pod(f"a/{name}"), FORMS["dra"]._replace(resource=name)) for name in ("access", "admin")]
        return [namespace, *machine("n", FORMS["dra"], 2), *classes("a"), *watchers,
                template("a/access", DRIVER, allocationMode="All", adminAccess=True)]

    def test_they_cost_nothing(self):
        site = Site([*self.monitors(), using(pod("a/work", run=HOUR), FORMS["dra"])], 10 * HOUR)
        for got in site.totals("team"):
            self.close(got, {("a",): 1})
        self.assertEqual(site.months(), [(0.1, 2)])

    def test_the_commands_show_no_gpu_and_no_class_for_them(self):
        run = Run(self.monitors(), using(pod("a/work"), FORMS["dra"], 2), teams=[team("a", 2)], until=HOUR)
        self.assertEqual([run.starts[name] for name in ("access", "admin", "work")], 3 * [[0]])
        Path("now.json").write_text("\n".join(map(json.dumps, run.snapshot(HOUR))))
        flags = "-f", "now.json", "--config", "config.yaml"
        rows = json.loads(muster("jobs", "-A", *flags, "-o", "json"))["items"]
        self.assertEqual({row["job"]: row["gpus"] for row in rows if row["gpus"]}, {"pod/work": 2})
        done = subprocess.run([MUSTER, "simulate", *flags], capture_output=True, text=True, check=False)
        for text in done.stdout + done.stderr, muster("top", "nodes", *flags), muster("doctor", "-A", *flags):
            self.assertNotIn(ADMIN, text.lower())

    def test_the_admin_device_is_not_lent_as_a_gpu(self):
        form = FORMS["dra"]
        run = Run(machine("m", form, 2), machine("n", form, 2), classes("a", "b"), using(job("b/own"), form, 2),
                  using(job("b/extra", at=60), form), using(job("a/late", at=HOUR), form, 2),
                  teams=[team("a", 2, unlent={GPU: 2}), team("b", 2)])
        self.assertEqual((run.starts["extra"], run.starts["late"], run.evictions), ([], [HOUR], {}))


def draw_site(seed):
    """The site is busy for three days around the end of a month. Returns also its cards and each job's price."""
    draw, begin = random.Random(seed), 28 * DAY + 12 * HOUR
    groups = [("whole",), ("slices", "thirds", "many", "renamed", "mps", "gkeslices"),
              ("single", "singleslices", "gkemig"), ("mixed", "mixedsmallcard", "mixedslices", "mixedrenamed"),
              ("dra", "dramig", "drashares")]
    objects, cards, prices = classes("a", "b", "c"), 0, {}
    for number, group in enumerate(groups):
        form: Form = FORMS[draw.choice(group)]
        size = draw.choice((1, 2, 4))
        for i in range(2):
            objects += machine(f"{'vwxyz'[number]}{i}", form, size)
            cards += size
        for i in range(12):
            units, pods = draw.randint(1, min(size * form.units, 4 if form.device else 99)), draw.choice((1, 1, 2))
            o = job(f"{draw.choice('abc')}/j{number}x{i}", pods, at=begin + draw.randrange(2 * DAY),
                    run=draw.randrange(HOUR, DAY), rank=draw.choice((None, None, None, "high")))
            o["spec"]["template"]["spec"]["nodeSelector"] = {"model": "VWXYZ"[number]}
            objects.append(using(o, form, units))
            prices[f"job/j{number}x{i}"] = pods * units * form.price
    return objects, cards, prices, begin + 3 * DAY


class RandomSites(Case):
    def test_the_sources_agree_and_stay_within_the_capacity(self):
        worst, seen = Counter(), Counter()

        def compare(name, got, expected):
            worst[name] = max(worst[name], self.close(got, expected, 0.005))
            seen[name] += len(expected)

        for seed in range(SITES):
            with self.subTest(seed=seed):
                objects, cards, prices, until = draw_site(seed)
                site = Site(objects, until, [team(name) for name in "abc"])
                kept, logged, _ = site.totals("month", "team", "model")
                compare("accounts and log", kept, logged)
                months = site.months()
                self.assertEqual(len(months), 2)
                self.assertTrue(all(used <= capacity <= cards for used, capacity in months), (months, cards))
                jobs = [row for row in history(site.log)["jobs"] if row["job"] in prices]
                compare("log and prices", {row["job"]: row["gpuHours"] for row in jobs},
                        {row["job"]: row["runSeconds"] * prices[row["job"]] / HOUR for row in jobs})
                evicted = {(row["job"],) for row in jobs if row["evictions"]}  # Their earlier pods are deleted.
                seen["evicted jobs"] += len(evicted)
                compare("objects and log", *({key: value for key, value in hours(history(text), "job").items()
                                              if key not in evicted} for text in (site.objects, site.log)))
        self.assertGreater(min(seen.values()), 0, seen)
        print(f"{SITES} sites: {dict(seen)}; errors up to", {name: f"{error:.3%}" for name, error in worst.items()})


if __name__ == "__main__":
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--count", type=int, default=SITES)
    options, sys.argv[1:] = parser.parse_known_args()
    SITES = options.count
    main()
