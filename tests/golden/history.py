"""muster history: its rows, dates and totals for each source. trace_round_trip.py has seeded timelines."""

import csv
import io
import json
import subprocess
import time
import unittest
from pathlib import Path

import timeline
import trace_days
from builders import MUSTER
from stand_in import stand_in
from trace_sources import H, job, line, listed, pod, pod_series, response, series, stamp, workload

USER = "scheduling.muster/user"
SACCT = """JobID|Account|User|Eligible|Start|Elapsed|State|AllocTRES
1|vision|user1|2026-01-31T20:00:00|2026-01-31T22:00:00|05:00:00|PREEMPTED|gres/gpu:h100=8,gres/gpu=8,node=1
1.batch|vision||2026-01-31T20:00:00|2026-01-31T22:00:00|05:00:00|CANCELLED|gres/gpu=8,node=1
1|vision|user1|2026-02-01T03:00:00|2026-02-01T04:00:00|01:00:00|COMPLETED|gres/gpu=8,node=1
2_1|speech|user2|2026-02-28T23:00:00|2026-02-28T23:00:00|01:00:00|TIMEOUT|gres/gpu:1g.10gb=1,gres/gpu=1,node=1
3|speech|user3|2026-03-01T00:00:00|2026-03-01T00:00:00|00:00:00|CANCELLED by 1000|cpu=1,node=1
4|speech|user3|2026-03-01T00:00:00|None|00:00:00|CANCELLED by 1000|
"""


def muster(text, *flags):
    return subprocess.run([MUSTER, *flags], input=text, capture_output=True, text=True, check=False)


def history(text, *flags):
    return muster(text, "history", "--trace", "-", *flags)


def rows(text, keys, *flags):
    done = history(text, "-o", "json", *flags)
    assert (done.returncode, done.stderr) == (0, ""), done
    report = json.loads(done.stdout)
    return [" ".join(str(row[key]) for key in keys.split()) for row in report.get("totals", report.get("jobs"))]


def log_of(*objects):
    flags = "--nodes", "1:cpu=64,nvidia.com/gpu=8", "-v", "2", "--feature-gates", "WorkloadWithJob=false"
    return muster("\n".join(map(json.dumps, objects)), "simulate", "-f", "-", *flags).stderr


def failed(o, **status):
    o["status"] |= {"phase": "Failed"} | status
    return o


class Tables(unittest.TestCase):
    def test_rows(self):
        self.assertEqual(rows(SACCT, "job user team gpus waitSeconds runSeconds gpuHours evictions result"), [
            "1 user1 vision 8 7200 18000 40 1 Evicted", "1 user1 vision 8 3600 3600 8 0 Completed",
            "2_1 user2 speech 1 0 3600 1 0 Timeout", "3 user3 speech 0 0 0 0 0 Cancelled"])
        done = history(SACCT, "2")
        self.assertEqual(done.stdout.splitlines(), [
            "JOB  USER   TEAM    GPUS  START             WAIT  RUN  GPU-HOURS  EVICTIONS  RESULT",
            "2_1  user2  speech     1  2026-02-28T23:00    0s   1h       1.00          0  Timeout"])
        self.assertTrue(done.stderr.startswith("\n1 job, 1.00 GPU hours\n"), done.stderr)
        self.assertIn("MIG partitions, each counted as one GPU", done.stderr)

    def test_totals(self):
        self.assertEqual(rows(SACCT, "month jobs gpuHours evictions", "--by", "month"),
                         ["2026-01 1 16 0", "2026-02 3 33 1", "2026-03 1 0 0"])
        self.assertEqual(rows(SACCT, "team gpuHours meanWaitSeconds", "--by", "team"), ["vision 48 5400", "speech 1 0"])
        self.assertEqual(rows(SACCT, "month user gpuHours", "--by=user", "--by=month", "-E", "2026-02-01T01:00"),
                         ["2026-01 user1 16", "2026-02 user1 8"])

    def test_teams_and_users_share_their_month(self):
        for flags, shares in (("--by month --by team", [1, 32 / 33, 1 / 33]), ("--by month", [16 / 49, 33 / 49]),
                              ("--by month --by user", [1, 32 / 33, 1 / 33]), ("--by team", [48 / 49, 1 / 49])):
            for found, share in zip(rows(SACCT, "share", "-E", "2026-03", *flags.split()), shares, strict=True):
                self.assertAlmostEqual(float(found), share, 3, flags)

    def test_filters(self):
        for flags, want in (("-u USER2,user3", ["1", "0"]), ("-u user", []), ("--team vision", ["40", "8"]),
                            ("-S 2026-02 -E 2026-03", ["24", "8", "1"]), ("-E 2026-02-01T00:00+01:00", ["8"])):
            self.assertEqual(rows(SACCT, "gpuHours", *flags.split()), want, flags)
        text = f"submit,duration,gpus\n{time.time() - 72 * H:.0f},1h,1\n{time.time() - 24 * H:.0f},1h,2\n"
        for age in "2d", "now-2days":
            self.assertEqual(rows(text, "gpus", "--since", age, "--until", "now"), ["2"])

    def test_what_a_table_lacks_is_unknown(self):
        text = "submit,duration,gpus,user\n5,2h,0.25,u\n"
        self.assertEqual(rows(text, "user team start waitSeconds gpuHours result"), ["u None 5 None 0.5 None"])
        self.assertIn("user=TITLE", history("submit,duration,gpus\n5,2h,1\n", "--by", "user").stderr)

    def test_results_of_other_formats(self):
        times = {"submission": 9, "start": 9, "end": 19, "elapsed": 10}
        entry = {"job_id": 1, "time": times, "tres": {"allocated": [{"type": "cpu", "count": 1}]}}
        for text in (*(json.dumps({"jobs": [entry | {"state": {"current": s}}]}) for s in ("FAILED", ["FAILED"])),
                     "id_job,time_submit,time_start,time_end,tres_alloc,state\n1,9,9,19,1=1,5\n",
                     "1 0 0 10 1 -1 -1 1 -1 -1 0 1 1 1 1 1 -1 -1\n"):
            self.assertEqual(rows(text, "result"), ["Failed"], text)

    def test_names_stay_text(self):
        names = {"=1+1": "'=1+1", "@x": "'@x", "-2": "'-2", "+2": "'+2", 'a,"b': 'a,"b', "a;=b": "a;'=b", "a-b": "a-b"}
        text = io.StringIO()
        csv.writer(text).writerows([["submit", "duration", "gpus", "user"], *([0, 1, 1, name] for name in names)])
        got = csv.DictReader(io.StringIO(history(text.getvalue(), "-o", "csv").stdout))
        self.assertEqual([row["user"] for row in got], list(names.values()))
        self.assertEqual(rows(text.getvalue(), "user"), list(names))
        for output in "table", "csv", "json":
            self.assertNotIn("\x1b", history(SACCT.replace("user1", "\x1b[2J"), "-o", output).stdout)

    def test_states_select_by_result(self):
        for states, names in {"timeout": "2_1", "CANCELLED,completed": "1 3", "failed": "", "preempted": "1"}.items():
            self.assertEqual(history(SACCT, "--state", states, "-o", "name").stdout.split(), names.split(), states)
        self.assertEqual(rows(SACCT, "team gpuHours", "--by", "team", "-s", "timeout"), ["speech 1"])
        self.assertIn("did you mean failed?", history(SACCT, "--state", "faild").stderr)
        self.assertIn("No job has a result", history("job,submit,duration,gpus\nx,0,1h,1\n", "-s", "failed").stderr)

    def test_a_pipe_gets_only_rows_or_names(self):
        for flags in [], ["-o", "csv"], ["--by", "user"]:
            self.assertEqual(history(SACCT, "--no-headers", *flags).stdout.splitlines(),
                             history(SACCT, *flags).stdout.splitlines()[1:])
        self.assertIn("no totals", history(SACCT, "--by", "user", "-o", "name").stderr)

    def test_an_empty_history(self):
        for text in SACCT.splitlines()[0], listed(), response():
            self.assertEqual(rows(text, "month", "--by", "month"), [])
            self.assertEqual((history(text).stdout, history(text).stderr.count("no jobs found\n")), ("", 1))
            self.assertIn("no record of a job was recognised", history(text).stderr)
            self.assertRegex(history(text, "-o", "csv").stdout, r"^namespace,job,.*,result\n$")

    def test_mistakes(self):
        for flags, message in (("-S 2026", "expected a date"), ("-E 2026-02-30", "expected a date"),
                               ("-S 2026-03 -E 2026-03", "must be after"), ("--by month", "are no dates"),
                               ("-n a", "use --team"), ("--user-label a|b", "key of a pod label")):
            done = history("submit,duration,gpus\n0,1h,1\n", *flags.split())
            self.assertEqual((done.returncode, done.stdout), (2, ""), flags)
            self.assertIn(message, done.stderr)


class Kubernetes(unittest.TestCase):
    def test_attempts_count_when_they_ran(self):
        keys, may = {"pods": 1, "gpus": 8, "team": "q", "jobUID": "u"}, 1500 * H
        text = line("started", 0, waitedSeconds=0, **keys) + line("ended", H, ranSeconds=H, reason="Reclaim", **keys)
        text += line("started", may, waitedSeconds=may - H, **keys)
        self.assertEqual(rows(text, "gpuHours result end"), ["8 Unfinished None"])
        text += line("ended", may + 2 * H, ranSeconds=2 * H, reason="Finished", **keys)
        self.assertEqual(rows(text, "user team gpuHours evictions result", "x"), ["a q 24 1 Completed"])
        self.assertEqual(rows(text, "month gpuHours evictions", "--by", "month"), ["2026-03 8 1", "2026-05 16 0"])
        self.assertEqual(rows(text, "job", "-S", stamp(H), "-E", stamp(may)), [])
        self.assertEqual(rows(text, "job", "-n", "b"), [])

    def test_results(self):
        late = failed(pod("a", 0, 0, H), reason="DeadlineExceeded")
        text = listed(late, job("b", 1, 1, H, 2), pod("b-0", 1, 1, H, owner="Job/b"), failed(pod("c", 2, 2, H)))
        self.assertEqual(rows(text, "job result"), ["pod/a Timeout", "job/b Failed", "pod/c Failed"])

    def test_each_task_of_an_array_is_a_job(self):
        times = {"0-a": (0, H), "1-a": (0, H), "2-a": (0, 9 * H), "3-a": (H, 9 * H), "1-b": (H, 3 * H)}
        pods = [pod(f"s-{name}", at, at, end, gpus=1, owner="Job/s") for name, (at, end) in times.items()]
        failed(pods[1])
        for text in listed(*pods), listed(job("s", 0, 0, 9 * H, 3, gpus=1, completions=4), *pods):
            self.assertEqual(rows(text, "pod gpus gpuHours"), ["s-0-a 1 1", "s-1-b 1 3", "s-2-a 1 9", "s-3-a 1 8"])
            replay = muster(text, "simulate", "--trace", "-", "--nodes", "1:cpu=9,nvidia.com/gpu=3").stdout
            self.assertRegex(replay, r"^-: 4 jobs.*\nFrom .*\(0s to 0s\)")

    def test_the_log_of_an_array(self):
        sweep = timeline.job("sweep", at=60, gpus=1, run=3 * H)
        sweep["spec"] |= {"parallelism": 8, "completions": 16}
        log = log_of(timeline.job("first", gpus=6, run=2 * H), sweep)
        self.assertEqual(rows(log, "gpus gpuHours", "job", "sweep"), ["1 3"] * 16)

    def test_users(self):
        labels = {USER: "own", "hub.jupyter.org/username": "hub", "example.com/owner": "site"}
        flow, gone = pod("c", 2, 2, H), job("d", 3, 3, H, 1)
        flow["metadata"]["annotations"] = {"metaflow/user": "flow"}
        gone["spec"]["template"]["metadata"] = {"labels": labels}
        text = listed(pod("a", 0, 0, H, labels=labels), pod("b", 1, 1, H, labels=labels | {USER: ""}), flow, gone)
        self.assertEqual(rows(text, "user"), ["own", "hub", "flow", "own"])
        self.assertEqual(rows(text, "user", "--user-label", "example.com/owner"), ["site", "site", "a", "site"])
        labelled = series("kube_pod_labels", 1, pod="p", uid="p0", label_k8s_dstack_ai_user="u")
        self.assertEqual(rows(response(*pod_series("p", 0, 0, H), labelled), "user gpuHours evictions"), ["u 8 None"])

    def test_a_skypilot_cluster_is_one_job_and_the_log_has_its_user_without_queues(self):
        labels = {"skypilot-user": "u", "skypilot-cluster-name": "c"}
        pods = [timeline.pod(name, gpus=4, run=H) for name in "pq"]
        for o in pods:
            o["metadata"]["labels"] = labels
        log = log_of(*pods)
        ends = "\n".join(entry for entry in log.splitlines() if "Job ended" in entry)
        for text in log, ends, listed(*(pod(name, 0, 0, H, gpus=4, labels=labels) for name in "pq")):
            self.assertEqual(rows(text, "job user gpus gpuHours"), ["skypilot/c u 8 8"])

    def test_a_cluster_with_the_rights_of_one_namespace(self):
        def ask(prefix, *flags):
            Path("config").write_text(json.dumps({
                "current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c", "namespace": "a"}}],
                "clusters": [{"name": "c", "cluster": {"server": f"{server.address}/{prefix}"}}]}))
            return muster("", "history", "--kubeconfig", "config", *flags)

        with stand_in(items=[pod("done", 0, 0, H), pod("runs", 0, 0, None)]) as server:
            answers = ask("tenant", "-E", stamp(3 * H)), ask("tenant", "done"), ask("denied", "-A", "done")
            names = ask("tenant", "done", "-o", "name"), ask("denied", "-A", "done", "-o", "name")
            denied, empty = ask("tenant", "-A"), ask("paged", "-n", "b")
        for done, total in zip(answers, ("2 jobs, 32", "1 job, 8", "1 job, 8"), strict=True):
            self.assertIn(f"{total}.00 GPU hours", done.stderr)
            self.assertIn("Objects lack the jobs and pods that were deleted", done.stderr)
        self.assertEqual([done.stdout for done in names], ["pod/done\n", "pod/a/done\n"])
        self.assertEqual(denied.returncode, 1)
        self.assertIn("muster history -n NAMESPACE", denied.stderr)
        self.assertEqual((empty.stdout, empty.stderr.count("no jobs found in namespace b\n")), ("", 1))


def started(at, name="job/x", pods=1, **keys):
    return line("started", at, name, pods=pods, gpus=8 * pods, waitedSeconds=0, **keys)


def ended(at, ran, name="job/x", pods=1):
    gpus = 8 * pods
    return line("ended", at, name, pods=pods, gpus=gpus, reason="Finished", ranSeconds=ran, gpuSeconds=gpus * ran)


def found(at, ran, **keys):
    return line("found", at, pods=1, gpus=8, ranSeconds=ran, gpuSeconds=8 * ran, heldGPUs=8, foundAt=stamp(at), **keys)


def new_leader(at):
    return f'I0304 05:00:00.000000 1 runs.c:9] "Job log began" runningJobs=0 at="{stamp(at)}"\n'


LATER = started(9 * H, "job/z") + ended(10 * H, H, "job/z")


class Running(unittest.TestCase):
    def test_every_source_counts_until_its_end(self):
        done, active, admitted = pod("z", 9 * H, 9 * H, 10 * H), job("x", 0, 0, 0, 1), workload("x", 0, 0, 0, 1)
        active["status"] |= {"conditions": [], "ready": 1}
        admitted["status"]["conditions"].pop()
        scraped = trace_days.pod("x", 0, "Running", first_seen=0, unfinished=1) + pod_series("z", H, H, 2 * H)
        times = f"1|{stamp(0)}|{stamp(0)}|Unknown|{{0}}\n2|{stamp(H)}|{stamp(9 * H)}|{stamp(10 * H)}|{{1}}\n"
        for text in (
            started(0) + LATER,
            *(listed(o, done) for o in (pod("x", 0, 0, None), active, admitted)),
            trace_days.export({1: scraped}, days=1, until=10 * H),
            response(*trace_days.pod("x", -H, "Running"), *pod_series("z", H, H, 2 * H)),
            "JobID|Submit|Start|End|AllocTRES\n" + times.format("gres/gpu=8", "gres/gpu=8"),
            "job|submit|start|end|gpus|state\n" + times.format("8|running", "8|done"),
            "id_job,time_submit,time_start,time_end,tres_alloc,state\n1,9,9,0,1001=8,1\n2,9,32409,36009,1001=8,3\n",
        ):
            with self.subTest(text[:200]):
                total = json.loads(history(text, "-o", "json").stdout)["total"]
                self.assertEqual((total["gpuHours"], total["unfinishedGPUHours"]), (88, 80))
                self.assertEqual(rows(text, "result end")[0], "Unfinished None")
                self.assertIn("80.00 of the GPU hours belong to 1 unfinished job", history(text).stderr)

    def test_a_past_period_stays_the_same_when_the_job_ends(self):
        for text in started(0) + LATER, started(0) + ended(20 * H, 20 * H):
            self.assertEqual(rows(text, "gpuHours", "-E", stamp(5 * H)), ["40"])

    def test_a_quiet_log_covers_up_to_a_day_more(self):
        for flags, hours in ((), "0"), (("-E", stamp(5 * H)), "40"), (("-E", stamp(99 * H)), "192"):
            self.assertEqual(rows(started(0), "gpuHours", *flags), [hours])

    def test_what_waits_uses_nothing(self):
        waiting, pending = job("x", 0, 0, 0, 1), pod("x-0", 0, 0, None, owner="Job/x") | {"status": {}}
        admitted = workload("w", 0, 0, 0, 1, "Job/x")
        for o in waiting, admitted:
            o["status"]["conditions"].pop()
        for objects in [waiting], [waiting, admitted, pending]:
            self.assertEqual(rows(listed(*objects, pod("z", 0, 0, H)), "job"), ["pod/z"])

    def test_a_job_that_the_next_leader_does_not_find_has_ended(self):
        text = started(0) + new_leader(2 * H) + LATER
        self.assertEqual(rows(text, "gpuHours result", "x"), ["16 None"])
        self.assertIn("no end in the log", history(text).stderr)
        self.assertEqual(rows(text + found(2 * H, 2 * H), "gpuHours result", "x"), ["80 Unfinished"])

    def test_a_job_that_was_found_counts_once_from_its_start(self):
        for before in "", started(0, group="other"):
            text = before + new_leader(2 * H) + found(2 * H, 2 * H) + LATER
            self.assertEqual(rows(text, "gpuHours", "x", "--by", "team"), ["80"])

    def test_a_failover_of_0_7_0_after_every_pod_was_replaced(self):
        replaced = "".join(line("extended", at * H, pods=1, gpus=8, waitedSeconds=0) for at in (90, 91))
        text = started(0, pods=2) + replaced + ended(100 * H, 10 * H, pods=2)
        self.assertEqual(rows(text, "gpus gpuHours result"), ["16 1600 Completed"])

    def test_network_ports_are_no_gpus(self):
        for gpu, names in (("nvidia.com/gpu", ("nvidia.com/resibp24s0", "example.com/fabric", "rdma/hca")),
                           ("amd.com/gpu", ("amd.com/nic",)),
                           ("habana.ai/gaudi", ("nvidia.com/roce_gdr", "nvidia.com/rail0"))):
            devices = dict.fromkeys((gpu, *names), 8)
            node, train, held = timeline.node("dgx"), timeline.pod("train", run=H), timeline.job("held")
            node["status"]["allocatable"] = devices | {"pods": 9}
            held["spec"]["suspend"] = True
            for spec in train["spec"], held["spec"]["template"]["spec"]:
                spec["containers"][0]["resources"] = {"limits": devices}
            self.assertEqual(rows(log_of(node, train), "gpus gpuHours"), ["8 8"])
            objects = listed(pod("p", 0, 0, H) | {"spec": train["spec"]})
            self.assertEqual(rows(objects, "gpus gpuHours"), ["8 8"])
            listing = muster(listed(node, train, held), "jobs", "-A", "-f", "-", "-o", "json").stdout
            self.assertEqual([row["gpus"] for row in json.loads(listing)["items"]], [8, 8])
            top = muster(listed(node), "top", "-f", "-", "-o", "json").stdout
            self.assertEqual([one["resource"] for one in json.loads(top)["accelerators"]], [gpu])


class Evictions(unittest.TestCase):
    def test_objects_cannot_show_that_there_were_none(self):
        for flags in (), ("--by", "team"):
            self.assertEqual(rows(listed(pod("p", 0, 0, H)), "evictions", *flags), ["None"])

    def test_nor_can_a_total_with_a_job_whose_end_is_missing(self):
        self.assertEqual(rows(LATER, "evictions", "--by", "team"), ["0"])
        self.assertEqual(rows(started(0) + new_leader(H) + LATER, "evictions", "--by", "team"), ["None"])

    def test_each_counts_once_whether_or_not_the_job_survives(self):
        text = started(0) + line("evicted", H) * 2 + line("evicted", 2 * H) + line("evicted", H, "job/other")
        for reason in "Finished", "PreemptionByScheduler":
            end = ended(2 * H + 30, 2 * H + 30).replace("Finished", reason)
            self.assertEqual(rows(text + end + LATER, "evictions"), ["2", "0"])
            self.assertEqual(rows(text + end, "gpuHours evictions", "--until", stamp(1.5 * H)), ["12 1"])


class Files(unittest.TestCase):
    def ask(self, *texts, more=()):
        for i, text in enumerate(texts):
            Path(f"{i}.txt").write_text(text, encoding="utf-16" if i else "utf-8")
        return muster("", "history", "-f", *(f"{i}.txt" for i in range(len(texts))), *more)

    def test_they_join_in_any_order(self):
        head = "JobID|Submit|Start|Elapsed|AllocTRES|State\n"
        row = f"7|{stamp(0)}|{stamp(0)}|{{}}:00:00|gres/gpu=8|{{}}\n"
        march, april = head + row.format(1, "RUNNING"), head + row.format(3, "COMPLETED")
        for texts in (
            (started(0).strip(), ended(3 * H, 3 * H)),
            (march, april),
            (april + march,),
            ("submit,duration,gpus\n0,1h,8", "gpus;submit;duration\n8;0;2h"),
            (listed(pod("x", 0, 0, None)), listed(pod("x", 0, 0, 3 * H))),
            (listed(pod("gone", 0, 0, None), pod("y", 0, 0, H)), listed(pod("z", 0, 8 * H, 9 * H))),
            (response(*pod_series("x", 0, 0, H)), response(*pod_series("y", 0, 0, 2 * H))),
        ):
            for order in texts, texts[::-1]:
                done = self.ask(*order)
                self.assertIn(", 24.00 GPU hours", done.stderr, order)

    def test_a_jobs_name_may_follow(self):
        for more in ["z"], ["job", "z"], ["-f", "0.txt", "job/z"]:
            self.assertIn("1 job, 8.00 GPU hours", self.ask(started(0), LATER, more=more).stderr)

    def test_messages_name_their_file(self):
        standby = 'I0304 05:00:00.000000 1 a.c:1] "Standing by"\n'
        for texts, more, code, message in (
            ((standby, LATER), (), 0, "0.txt: warning: no line about a job was recognised"),
            (("", LATER), (), 0, "0.txt: warning: the file is empty"),
            ((LATER, LATER), (), 0, "line 1 of 1.txt): repeated line"),
            ((started(0)[:-9], LATER), (), 2, "0.txt:1: error: "),
            ((LATER, SACCT), (), 2, "1.txt: error: the format differs"),
            ((LATER,), ("missing.txt",), 2, "missing.txt: error: "),
        ):
            done = self.ask(*texts, more=more)
            self.assertEqual(done.returncode, code, done)
            self.assertIn(message, done.stderr)

    def test_exports_of_a_log_collector(self):
        texts = ["\t".join(LATER.splitlines())]
        for wrap in lambda entry: json.dumps({"log": entry}), lambda entry: f"log={json.dumps(entry)}":
            table = io.StringIO()
            csv.writer(table).writerows([["@timestamp", "@message"], *([1, wrap(e)] for e in LATER.splitlines())])
            texts.append(table.getvalue())
        for text in texts:
            self.assertEqual(rows(text, "gpuHours result"), ["8 Completed"], text)


class EvictedJob(unittest.TestCase):
    """The Job started at 0, and all of its four pods wait."""

    def objects(self, created):
        train = job("train", 0, 0, 0, 4)
        train["status"]["conditions"] = []
        pods = [pod(f"train-{i}", created, 0, None, owner="Job/train") | {"status": {"phase": "Pending"}}
                for i in range(4)]
        return json.dumps({"apiVersion": "v1", "kind": "List", "items": [train, *pods]})

    def test_it_is_listed_with_dashes_for_what_is_unknown(self):
        done = history(self.objects(2 * H))
        self.assertEqual(done.stdout.splitlines()[1].split(),
                         ["a", "job/train", "a", "a", "32", *"-----", "Unfinished"])
        self.assertIn("unless a quota delayed them, earlier pods were evicted or deleted", done.stderr)
        self.assertNotIn("not started", done.stderr)
        self.assertEqual(rows(self.objects(2 * H), "job", "--since", stamp(3 * H)), [])

    def test_a_job_that_has_never_run_is_not(self):
        self.assertEqual(rows(self.objects(1), "job"), [])

    def test_a_replay_has_no_use_for_it(self):
        done = muster(self.objects(2 * H), "simulate", "--trace", "-", "--nodes", "4:cpu=8,nvidia.com/gpu=8")
        self.assertEqual(done.returncode, 2, done)


timeline.main()
