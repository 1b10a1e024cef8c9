"""muster history: totals by model, lost hours, and the monthly report of -o html."""

import json
import re
import subprocess
import unittest
from datetime import UTC, datetime
from pathlib import Path

import report_sites
import timeline
from builders import MUSTER, document, make
from kept_accounts import config_map
from report_sites import Report, head, usage
from stand_in import stand_in
from trace_sources import PRODUCT, H, line, listed, pod

MARKUP = '<script>alert("&amp;")</script>'


def unix(*date):
    return int(datetime(*date, tzinfo=UTC).timestamp())


# February is from 0.12.0, March has details for its second half, and April has begun ten days ago.
ACCOUNTS = config_map(head("2026-02-01T00:00:00Z", "2026-04-11T00:00:00Z") | {
    "2026-02": json.dumps({"a": {"ann": [672 * H, 2, 0, 1]}}),
    "2026-03": json.dumps({"a": {"ann": [1488 * H, 4, 0, 1]}, "b": {MARKUP: [744 * H, 1, 0, 0]}}),
    "2026-03.details": json.dumps({
        "seconds": 372 * H, "models": ["h100", "a100"], "capacity": [1, 4 * 372 * H, 2, 2 * 372 * H],
        "teams": {"a": [2, 120, 5 * H, 1, 744 * H], "b": [1, 600, 0, 2, 372 * H]}}),
    "2026-04": json.dumps({"a": {"ann": [240 * H, 1, 0, 0]}, "b": {"bob": [480 * H, 2, 0, 1]}}),
    "2026-04.details": json.dumps({
        "seconds": 240 * H, "models": ["h100", "a100", "l4"], "capacity": [1, 960 * H, 2, 480 * H, 3, 480 * H],
        "teams": {"a": [1, 60, 0, 1, 240 * H], "b": [2, 0, 7 * H, 2, 480 * H]}})})
QUEUES = [{"name": "dept", "allocation": 10000}, {"name": "a", "parent": "dept", "allocation": 3000},
          {"name": "b", "parent": "dept"}, {"name": "free"}]
CSV = f"""job,team,user,submit,start,duration_h,gpus,gpu_model,result
1,A,ann,2025-12-31T22:00:00Z,2025-12-31T23:00:00Z,3,8,H100,Evicted
2,a,ann,2026-03-01T00:00:00Z,2026-03-01T00:00:00Z,10,4,h100,Completed
3,b,bob,2026-03-02T00:00:00Z,2026-03-02T00:30:00Z,5,2,a100|h100,Completed
4,<b>&,"{MARKUP.replace('"', '""')}",2026-03-03T00:00:00Z,2026-03-03T00:00:00Z,1,1,<i>,Completed
"""


def run(*flags, text=""):
    return subprocess.run([MUSTER, "history", *flags], input=text, capture_output=True, text=True, check=False)


def output(*flags, text=""):
    done = run(*flags, text=text)
    assert done.returncode == 0, done.stderr
    return done.stdout


def totals(keys, *flags, text=""):
    answer = json.loads(output(*flags, "-o", "json", text=text))
    return [" ".join(str(row[key]) for key in keys.split()) for row in answer["totals"]]


def report(*flags, text=""):
    return Report(output(*flags, "-o", "html", text=text))


def site(*more):
    return stand_in(unix(2026, 4, 11), [ACCOUNTS, *more])


class Models(unittest.TestCase):
    def test_the_accounts_have_only_hours(self):
        with site() as server:
            self.assertEqual([row.split() for row in output(server.flag, "--by", "model").splitlines()[1:]], [
                ["(unknown)", "-", "1788.00", "49.3%", "-", "-"], ["h100", "-", "984.00", "27.2%", "-", "-"],
                ["a100", "-", "852.00", "23.5%", "-", "-"]])
            self.assertEqual(output(server.flag, "--by", "month,team,model", "-S", "2026-04", "-o", "csv").split(), [
                "month,team,model,jobs,gpuHours,share,meanWaitSeconds,evictions,unfinishedGPUHours,lostGPUHours,"
                "weightedGPUHours", "2026-04,b,a100,,480,0.666667,,,,,", "2026-04,a,h100,,240,0.333333,,,,,"])
            self.assertRegex(run(server.flag, "--by", "model").stderr,
                             "only 50% of their time in 2026-03.\n.*no models, waits or lost hours in 2026-02.\n")
            self.assertEqual(totals("model gpuHours", server.flag, "--by", "model", "-u", "ann"),
                             ["(unknown) 2160", "h100 240"])

    def test_the_accounts_have_waits_and_losses_by_team_and_month(self):
        keys = "meanWaitSeconds lostGPUHours"
        with site() as server:
            self.assertEqual(totals(f"team {keys}", server.flag, "--by", "team"), ["a 60 5", "b 200 7"])
            self.assertEqual(totals(keys, server.flag, "--by", "month"), ["None None", "240 5", "20 7"])
            for flags in ["--by", "user"], ["--by", "team", "-u", "ann"]:
                self.assertEqual(set(totals(keys, server.flag, *flags)), {"None None"})

    def test_tables(self):
        self.assertEqual(totals("model jobs gpuHours lostGPUHours", "-f-", "--by", "model", text=CSV),
                         ["H100 2 64 24", "(unknown) 1 10 0", "<i> 1 1 0"])
        sacct = "JobID|Submit|Start|Elapsed|AllocTRES\n" + "".join(
            f"{i}|2026-03-01T00:00:00|2026-03-01T00:00:00|01:00:00|{tres},node=1\n" for i, tres in enumerate([
                "gres/gpu:h100=8,gres/gpu=8", "gres/gpu:h100=2,gres/gpu:a100=2,gres/gpu=4", "gres/gpu:1g.10gb=1"], 1))
        self.assertEqual(totals("model gpuHours lostGPUHours", "-f-", "--by", "model", text=sacct),
                         ["h100 8 None", "(unknown) 4 None", "1g.10gb 1 None"])
        self.assertIn("No column names the GPU models",
                      run("-f-", "--by", "model", text="submit,duration_s,gpus\n0,5,1\n").stderr)

    def test_objects_have_those_of_selectors_and_nodes(self):
        nodes = [{"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": {PRODUCT: name.upper()}}}
                 for name in ("h100", "l4")]
        gang = {"scheduling.k8s.io/group-name": "mixed", "scheduling.x-k8s.io/pod-group": "mixed"}
        text = listed(pod("bound", 0, 0, 5 * H, nodeName="h100"), pod("chose", 0, 0, H, nodeSelector={PRODUCT: "T4"}),
                      *(pod(name, 0, 0, H, labels=gang, nodeName=name) for name in ("h100", "l4")), *nodes)
        self.assertEqual(totals("model jobs gpuHours", "-f-", "--by", "model", text=text),
                         ["H100 1 40", "(unknown) 1 16", "T4 1 8"])

    def test_the_log_has_losses_but_no_models(self):
        keys = {"pods": 1, "gpus": 8, "jobUID": "u"}
        text = line("started", 0, waitedSeconds=0, **keys) + line("ended", H, ranSeconds=H, reason="Reclaim", **keys)
        text += line("started", 2 * H, waitedSeconds=H, **keys)
        text += line("ended", 4 * H, ranSeconds=2 * H, reason="Finished", **keys)
        self.assertEqual(totals("model gpuHours lostGPUHours", "-f-", "--by", "model", text=text), ["(unknown) 24 8"])
        self.assertIn("The log names no GPU models", report("-f-", text=text).text)


class SameAsTheText(unittest.TestCase):
    def compare(self, *flags, text=""):
        page = report(*flags, text=text)
        for key in "MONTH", "TEAM", "MODEL", "USER":
            done = run(*flags, "--by", key.lower(), "-o", "wide", text=text)
            titles, *rows = (re.split(" {2,}", row) for row in done.stdout.splitlines())
            shown = [row | {key: row[key].removesuffix(" *")} for row in page.tables[key] if row.get("JOBS") != "0"]
            self.assertEqual(len(shown), min(len(rows), 20) if key == "USER" else len(rows))
            for row, cells in zip(shown, rows, strict=False):
                common = row.keys() & set(titles)
                self.assertGreaterEqual(len(common), 3)
                self.assertEqual({title: row[title] for title in common},
                                 {title: cells[titles.index(title)] for title in common})
            self.assertIn(f"{page.tiles['Jobs']} jobs, {page.tiles['GPU hours']} GPU hours", done.stderr)

    def test_accounts(self):
        with stand_in(report_sites.UNTIL.timestamp(), [report_sites.accounts(25, 150)]) as server:
            self.compare(server.flag)
            self.compare(server.flag, "-S", "2026-01", "-E", "2026-04", "--team", "llm-1,vision-4")

    def test_a_history(self):
        text = report_sites.history(500, 25, 150)
        self.compare("-f-", text=text)
        self.compare("-f-", "-S", "2026-01-15", "-E", "2026-04", "-u", "user1,user2,user3,user4,user5", text=text)


class Page(unittest.TestCase):
    def test_use_against_capacity(self):
        with site() as server:
            page = report(server.flag)
        self.assertEqual(page.rows("MONTH MEAN-GPUS CAPACITY USE"),
                         ["2026-02 1.00 - -", "2026-03 * 3.00 6.00 50.0%", "2026-04 3.00 8.00 37.5%"])
        self.assertEqual(page.rows("MODEL CAPACITY-HOURS USE"),
                         ["(unknown) - -", "h100 2448.00 40.2%", "a100 1224.00 69.6%", "l4 480.00 0.0%"])
        self.assertIn("LOST is a lower bound", page.text)
        self.assertIn("GPU use from 2026-02-01 to 2026-04-10 (UTC)", page.text)

    def test_the_accounts_of_0_12_0(self):
        stored = json.loads((Path(__file__).parent / "stored/0.12.0-accounts.json").read_text())
        with stand_in(items=[stored]) as server:
            page = report(server.flag)
        self.assertEqual(page.rows("MODEL GPU-HOURS"), ["(unknown) 1601.14"])
        self.assertEqual((page.tiles["Mean wait"], page.tiles["Lost GPU hours"]), ("-", "-"))
        self.assertIn("does not say how many GPUs", page.text)

    def test_a_month_without_jobs_has_a_row(self):
        self.assertEqual(report("-f-", text=CSV).rows("MONTH GPU-HOURS LOST"),
                         ["2025-12 8.00 0.00", "2026-01 16.00 24.00", "2026-02 0.00 0.00", "2026-03 51.00 0.00"])

    def test_names_stay_text(self):
        with site() as server:
            pages = report(server.flag), report("-f-", text=CSV), report("-f-", "-u", MARKUP, text=CSV)
        for page in pages:
            self.assertIn(MARKUP, page.rows("USER"))
            self.assertFalse(page.tags & {"script", "b", "i"})
        self.assertIn("<b>& 1.00", pages[1].rows("TEAM GPU-HOURS"))

    def test_it_says_what_the_source_lacks(self):
        undated = report("-f-", text="submit,duration_s,gpus\n0,3600,2\n")
        self.assertEqual((undated.tiles["GPU hours"], set(undated.tables)), ("2.00", {"TEAM", "MODEL"}))
        for lack in "no months", "No column names the users", "--queues FILE adds them":
            self.assertIn(lack, undated.text)
        for flags in ["-S", "2030-01"], ["--team", "nobody"]:
            self.assertIn("No jobs were found", report("-f-", *flags, text=CSV).text)
        with site() as server:
            page = report(server.flag, "-u", "ann")
        self.assertEqual(page.rows("TEAM GPU-HOURS MEAN-WAIT LOST"), ["a 2400.00 - -"])
        self.assertEqual(page.rows("MODEL GPU-HOURS")[:2], ["(unknown) 2160.00", "h100 240.00"])
        self.assertIn("are of an unknown one for their user", page.text)

    def test_mistakes(self):
        Path("bad.yaml").write_text("- {name: a, allocation: -1}\n")
        Path("terms.yaml").write_text("queues:\n  allocationPeriod: Week\n  list: [{name: a}]\n")
        for flags, why in {"-o html --by team": "has all totals", "--queues q.yaml": "needs -o html",
                           "-o html --no-headers": "has no headers", "-o html --queues missing.yaml": "missing.yaml",
                           "-o html --queues bad.yaml": "bad.yaml:1", "--by team,rack": "rack",
                           "-o html --queues terms.yaml": "terms.yaml:2"}.items():
            done = run("-f-", *flags.split(), text=CSV)
            self.assertEqual((done.returncode, done.stdout), (2, ""), flags)
            self.assertIn(why, done.stderr)


class Allocations(unittest.TestCase):
    COLUMNS = "QUEUE ALLOCATION USED LEFT RUNS-OUT"

    def test_weights_departments_and_filters(self):
        with site(document(QUEUES), usage(poolWeights={"h100": 2})) as server:
            whole = report(server.flag).rows(self.COLUMNS)
            # dept has used 3936 hours in the 41 days since March began, so the rest lasts for 56 days.
            self.assertEqual(whole, ["dept 10000.00 4608.00 5392.00 2026-06-06", "a 3000.00 3384.00 0.00 spent",
                                     "b - 1224.00 5392.00 2026-06-06"])
            self.assertEqual(report(server.flag, "-S", "2026-04", "-u", "bob").rows(self.COLUMNS), whole)
            self.assertEqual(report(server.flag, "--team", "b").rows(self.COLUMNS), whole[::2])
            self.assertEqual(report(server.flag, "-E", "2026-03").rows("QUEUE USED"),
                             ["dept 672.00", "a 672.00", "b 0.00"])
            self.assertNotIn("Allocations", report(server.flag, "--queues", "none").text)

    def test_the_period_is_that_of_the_end(self):
        with site(document(QUEUES), usage(allocationPeriod="Quarter")) as server:
            now, before = report(server.flag), report(server.flag, "-E", "2026-04")
        self.assertEqual(now.rows("QUEUE USED"), ["dept 720.00", "a 240.00", "b 480.00"])
        self.assertEqual(before.rows("QUEUE USED"), ["dept 2904.00", "a 2160.00", "b 744.00"])
        self.assertIn("from 2026-01-01 to 2026-03-31", before.text)
        self.assertIn("The source begins on 2026-02-01", before.text)

    def test_foreign_queues(self):
        for source, api in ("Volcano", "scheduling.volcano.sh/v1beta1"), ("KAI", "scheduling.run.ai/v2"):
            queue = make("Queue", "b", api, spec={})
            queue["metadata"]["annotations"] = {"scheduling.muster/allocation": "2448"}
            with site(queue, usage(source=source)) as server:
                self.assertEqual(report(server.flag).rows("QUEUE USED USE"), ["b 1224.00 50.0%"])

    def test_objects_take_the_hours_that_the_scheduler_has_published(self):
        spending = {"from": unix(2026, 1, 1), "recentFrom": unix(2026, 3, 1), "until": unix(2026, 4, 11),
                    "teams": {"a": {"": [100 * H, 0]}}}
        with site(document(QUEUES), usage(spending), pod("p", 0, 0, H)) as server:
            self.assertEqual(report(server.flag, "-A", "-S", "2026-03-02").rows("QUEUE USED"),
                             ["dept 100.00", "a 100.00", "b 0.00"])
            self.assertIn("lacks some of the hours", report(server.flag, "-A", "-E", "2026-03-20").text)
            Path("queues.yaml").write_text(json.dumps(QUEUES))
            self.assertNotIn("QUEUE", report(server.flag, "-n", "a", "--queues", "queues.yaml").tables)

    def test_weights_ignore_the_case_of_a_history_and_name_what_has_no_model(self):
        Path("values.yaml").write_text(json.dumps({"queues": {"list": QUEUES, "poolWeights": {"h100": 2}}}))
        rows = [f"2026-03-0{day}T00:00:00Z,3600,10,b,{model}" for day, model in enumerate(("H100", "h100", ""), 1)]
        page = report("-f-", "--queues", "values.yaml",
                      text="\n".join(["submit,duration_s,gpus,team,gpu_model", *rows]))
        self.assertEqual(page.rows("QUEUE USED")[-1], "b 50.00")
        self.assertIn("no model for 10 hours", page.text)

    def test_a_file(self):
        Path("queues.yaml").write_text(json.dumps(QUEUES))
        Path("values.yaml").write_text(json.dumps({"queues": {
            "list": QUEUES, "allocationFirstMonth": 7, "poolWeights": {"H100": 2}}}))
        page = report("-f-", "--queues", "queues.yaml", text=CSV)
        self.assertEqual(page.rows("QUEUE USED"), ["dept 66.00", "a 56.00", "b 10.00"])
        self.assertIn("The queue default has the hours of 1 team without a queue", page.text)
        self.assertEqual(report("-f-", "--queues", "values.yaml", text=CSV).rows("QUEUE USED"),
                         ["dept 138.00", "a 128.00", "b 10.00"])
        with site(document(QUEUES)) as server:
            self.assertEqual(report(server.flag, "-f-", "--queues", "ConfigMap", text=CSV).tables["QUEUE"],
                             page.tables["QUEUE"])

    def test_queues_that_cannot_be_read(self):
        for objects, status, why in (([], 0, "has no team queues"), ([document([{"name": "a"}])], 0, "No queue has"),
                                     ([document([{"nam": "a"}])], 0, "is invalid"), ([], 403, "You may not read"),
                                     ([usage(future=1)], 0, "newer release"), ([], 500, "could not be read")):
            with self.subTest(why), site(*objects) as server:
                server.refusals |= {"muster-queue": status} if status else {}
                page = report(server.flag)
                self.assertIn(why, page.text)
                self.assertEqual((page.tiles["GPU hours"], "QUEUE" in page.tables), ("3624.00", False))


if __name__ == "__main__":
    timeline.main()
