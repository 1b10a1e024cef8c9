"""muster simulate --trace, from the command line. tests/unit/test_trace.c covers the reader."""
import json
import os
import random
import subprocess
import tempfile
import unittest
from html.parser import HTMLParser
from pathlib import Path
from statistics import mean

from stand_in import stand_in

GPU = "nvidia.com/gpu"
HEAD = "submit,duration,pods,gpus,priority,team\n"


def manifest(version, kind, name, times=None, **fields):
    annotations = {f"simulate.muster/{key}": value for key, value in (times or {}).items()}
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "annotations": annotations}, **fields}


def node(name, gpus=8, times=None, **spec):
    return manifest("v1", "Node", name, times, spec=spec, status={"allocatable": {"pods": "110", GPU: str(gpus)}})


def pod(name, gpus, times=None, **spec):
    container = {"name": "c", "image": "i", "resources": {"limits": {GPU: str(gpus)}}}
    return manifest("v1", "Pod", name, times, spec={"containers": [container], **spec})


def muster(*args, text=""):
    data = text if isinstance(text, bytes) else text.encode()
    done = subprocess.run([os.environ["MUSTER"], "simulate", *args], input=data, capture_output=True, check=False)
    return done.returncode, done.stdout.decode(), done.stderr.decode()


def waits(run):
    """Mean by team, in whole seconds."""
    return {team: w["meanSeconds"] and round(w["meanSeconds"]) for team, w in run["waits"]["byTeam"].items()}


class Traces(unittest.TestCase):
    def file(self, *items):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        path = Path(folder.name, "input.json")
        whole = items[0] if len(items) == 1 else {"apiVersion": "v1", "kind": "List", "items": items}
        path.write_text(json.dumps(whole))
        return str(path)

    def runs(self, text, *args, code=0):
        got, out, err = muster("--trace", "-", "-o", "json", *args, text=text)
        self.assertEqual(got, code, err)
        return json.loads(out)["runs"]

    def test_a_job_resumes_from_its_last_checkpoint(self):
        """The job of five hours is evicted after 75 minutes, and again after 60 more."""
        rows = HEAD + "0,5h,1,8,0,a\n4500,1h,1,8,9,b\n11700,1h,1,8,9,b\n"
        flags = "--nodes", f"1:{GPU}=8", "--deletions=instant", "--checkpoint-interval=30m"
        runs = self.runs(rows, *flags, *(f"--compare=checkpoint-interval={time}" for time in ("45m", "2h", "0s")))
        self.assertEqual([run.get("checkpointIntervalSeconds") for run in runs], [1800, 2700, 7200, None])
        for run, lost in zip(runs, (2, 6, 18, 18), strict=True):
            self.assertAlmostEqual(run["lostGPUHours"], lost, places=1)
            self.assertAlmostEqual(run["usefulGPUHours"], 56, places=1)
            self.assertAlmostEqual(run["endSeconds"] / 3600, 7 + lost / 8, places=2)
        self.assertIn("in 2 evictions, assuming a checkpoint every 30m", muster("--trace", "-", *flags, text=rows)[1])

    def test_a_checkpoint_bounds_the_loss_of_an_expired_job(self):
        queues = self.file([{"name": "a", "maxRuntime": "62m"}])
        runs = self.runs(HEAD + "0,90m,1,6,0,a\n60,10m,1,6,0,a\n", "--nodes", f"1:{GPU}=8", "--queues", queues,
                         "--checkpoint-interval=30m", "--compare=checkpoint-interval=40m")
        self.assertEqual([round(run["lostGPUHours"], 1) for run in runs], [0.2, 1])

    def test_a_bad_checkpoint_interval_is_refused(self):
        for flags, message in ((["--checkpoint-interval=30m"], "needs --trace FILE"),
                               (["--trace=-", "--checkpoint-interval=often"], "--checkpoint-interval: invalid value"),
                               (["--trace=-", "--checkpoint-interval=-1h"], "--checkpoint-interval"),
                               (["--trace=-", "--compare=checkpoint-interval=30ms"], "expected at least 1s")):
            code, _, err = muster("--nodes", f"1:{GPU}=8", *flags, text=HEAD + "0,1h,1,8,0,a\n")
            self.assertEqual(code, 2, flags)
            self.assertIn(message, err)

    def test_skipped_retries_change_no_figure_of_profile_upstream(self):
        for seed in range(24):
            rng, now, rows = random.Random(seed), 0, HEAD
            for i in range(40):
                pods, gpus = rng.choice([(1, 1), (1, 2), (1, 4), (1, 8), (1, 8), (2, 8), (3, 4), (4, 8), (5, 3)])
                priority = rng.choice([0, 0, 0, 5]) if seed % 3 == 1 else 0
                rows += f"{now},{rng.randint(1, 100) * 30},{pods},{gpus},{priority},job{i}\n"
                now += rng.choice([0, 30, 330, rng.randint(1, 600)])  # Many fall on a flush of the queue.
            flags = ["--nodes", f"4:{GPU}=8", "--profile", "upstream",
                     "--feature-gates", f"GenericWorkload={str(seed % 2 == 0).lower()}"]
            flags += {2: ["--seed", "1"], 3: ["--until", "2h"]}.get(seed // 2 % 4, [])
            if seed % 5 == 0:
                flags += ["-f", self.file(node("late", times={"arrive-at": "1h", "delete-at": "2h"}))]
            with self.subTest(seed=seed):
                # A replay with a log makes every attempt.
                skipping, full = (muster("--trace", "-", "-o", "json", *flags, *log, text=rows)[:2]
                                  for log in ([], ["-v", "0"]))
                self.assertEqual(skipping, full)
                self.assertGreater(json.loads(full[1])["runs"][0]["attempts"], 100)

    def test_waits_equal_those_of_the_same_jobs_as_manifests(self):
        rng, now, rows, items, jobs = random.Random(3), 0, HEAD, [], []
        for i in range(120):
            seconds, (pods, gpus) = rng.randint(60, 3000), rng.choice([(1, 1), (1, 2), (1, 4), (1, 8), (2, 8), (3, 4)])
            rows += f"{now:.2f},{seconds},{pods},{gpus},0,{pods}x{gpus}\n"
            times = {"arrive-at": f"{now:.2f}s"}
            spec = {"schedulingGroup": {"podGroupName": f"j{i}"}} if pods > 1 else {}
            if spec:
                items.append(manifest("scheduling.k8s.io/v1beta1", "PodGroup", f"j{i}", times,
                                      spec={"schedulingPolicy": {"gang": {"minCount": pods}}}))
            items += [pod(f"j{i}-{k}", gpus, {**times, "run-for": f"{seconds}s"}, **spec) for k in range(pods)]
            jobs.append((f"{pods}x{gpus}", f"default/j{i}-0", now))
            now += rng.randint(1, 800) + 0.37
        for profile in "muster", "upstream":
            flags = ["--nodes", f"4:{GPU}=8", "--profile", profile, "--feature-gates", "GenericWorkload=true"]
            lines = muster("-f", self.file(*items), "-o", "effects", "--max-attempts", "100000", *flags)[1].splitlines()
            bound = {e["object"]: float(e.get("at", "0s")[:-1])
                     for e in map(json.loads, lines) if e.get("op") == "bind"}
            run, = self.runs(rows, *flags)
            self.assertGreater(run["waits"]["all"]["meanSeconds"], 300)
            for team, got in run["waits"]["byTeam"].items():
                want = mean(bound[name] - at for size, name, at in jobs if size == team)
                self.assertAlmostEqual(got["meanSeconds"], want, delta=0.1, msg=f"{profile} {team}")

    def test_an_evicted_gang_loses_its_progress_and_is_submitted_again(self):
        rows = HEAD + "0,2h,2,8,0,low\n1h,30m,1,8,5,high\n"
        run, = self.runs(rows, "--nodes", f"2:{GPU}=8")
        self.assertEqual((run["finished"], run["evictions"]), (2, 1))
        self.assertAlmostEqual(run["lostGPUHours"], 16, places=2)
        self.assertAlmostEqual(run["gpuHours"], 16 + 4 + 32, places=2)
        self.assertEqual(waits(run), {"low": 1830, "high": 30})
        self.assertEqual(round(run["endSeconds"]), 3630 + 1800 + 7200)
        self.assertEqual(run["utilisation"]["gpu"]["untilLastSubmit"], 1)
        self.assertAlmostEqual(run["utilisation"]["gpu"]["untilEnd"], (3630 + 900 + 7200) / 12630, places=3)
        self.assertLess(waits(self.runs(rows, "--nodes", f"2:{GPU}=8", "--deletions", "instant")[0])["high"], 2)

    def test_without_gangs_one_victim_stops_the_whole_job(self):
        run, = self.runs(HEAD + "0,2h,2,8,0,low\n1h,30m,1,8,5,high\n", "--nodes", f"2:{GPU}=8", "--profile", "upstream")
        self.assertEqual((run["gangScheduling"], run["finished"], run["evictions"]), (False, 2, 1))
        self.assertAlmostEqual(run["lostGPUHours"], 16, places=2)

    def test_priority_classes(self):
        rows = HEAD + "0,1h,1,8,0,low\n10m,1m,1,8,polite,high\n"
        polite = manifest("scheduling.k8s.io/v1", "PriorityClass", "polite", value=9, preemptionPolicy="Never")
        run, = self.runs(rows, "-f", self.file(node("a"), polite))
        self.assertEqual((run["evictions"], waits(run)["high"]), (0, 3000))
        code, _, err = muster("--trace", "-", "--nodes", f"1:{GPU}=8", text=rows)
        self.assertEqual(code, 2)
        self.assertIn('-:3:12: error: the priority "polite" names no PriorityClass', err)

    def test_nodes_come_and_go(self):
        nodes = self.file(node("a", times={"delete-at": "30m"}), node("b", 16, {"arrive-at": "62m"}), node("c", 1))
        run, = self.runs(HEAD + "0,1h,1,8,0,small\n0,1m,1,16,-1,large\n", "-f", nodes)
        self.assertEqual((run["finished"], run["evictions"], round(run["lostGPUHours"])), (2, 1, 4))
        self.assertEqual(waits(run), {"small": 1920, "large": 7320})

    def test_jobs_that_never_fit(self):
        nodes = self.file(node("a", taints=[{"key": GPU, "effect": "NoSchedule"}]), node("b", unschedulable=True),
                          pod("resident", 1, nodeName="a"))
        rows = "job,submit,duration,pods,gpus\nwide,0,9,1,9\nmany,1,9,3,8\nblocked,2,9,1,8\nfine,3,9,1,7\n"
        run, = self.runs(rows, "-f", nodes, code=3)
        self.assertEqual((run["finished"], run["neverFit"], run["waiting"], run["gpusOfOtherPods"]), (1, 3, 0, 1))
        wide, many, blocked = run["neverFitJobs"]
        self.assertEqual(wide, {"line": 2, "job": "wide", "gpus": 9,
                                "reason": f"a pod requests {GPU}=9, and the largest node has 8"})
        self.assertEqual(many["reason"], "the empty nodes hold 2 of its 3 pods")
        self.assertIn(f"Insufficient {GPU}", blocked["reason"])

    def test_a_partly_bound_job_is_named_as_the_obstacle(self):
        rows = HEAD + "0,1m,2,8,0,a\n1h,1m,1,8,0,b\n2h,1m,1,99,0,c\n"
        args = ["--profile", "upstream", "-f", self.file(node("a"), node("b", unschedulable=True))]
        run, = self.runs(rows, *args, code=3)
        self.assertEqual((run["neverFit"], run["partlyBound"]), (3, 1))
        self.assertEqual([(job["line"], "keeps 1 of its 2 pods bound" in job["reason"]) for job in run["neverFitJobs"]],
                         [(2, True), (3, False), (4, False)])
        self.assertIn("Partly bound until the end: 1 job.", muster("--trace", "-", *args, text=rows)[1])

    def test_use_is_measured_until_the_reported_end(self):
        nodes = self.file(node("a"), node("late", times={"arrive-at": "9h"}))
        for last, code, end, share in ("0,1m,1,0", 0, 3600, 1), ("4h,1m,1,99", 3, 14400, 0.25):
            run, = self.runs(f"submit,duration,pods,gpus\n0,1h,1,8\n{last}\n", "-f", nodes, code=code)
            self.assertEqual((round(run["endSeconds"]), run["utilisation"]["gpu"]["untilEnd"]), (end, share))

    def test_a_job_is_split_by_the_nodes_and_takes_their_gpus(self):
        run, = self.runs("submit,duration,gpus,team\n0,1h,11,a\n1,1h,1,b\n2,1h,1,c\n", "--nodes", "3:amd.com/gpu=4")
        self.assertEqual((run["gpuResource"], waits(run)), ("amd.com/gpu", {"a": 0, "b": 0, "c": 3598}))

    def test_gpus_from_a_device_class(self):
        devices = {"driver": "gpu.example.com", "nodeName": "a", "pool": {"name": "a", "resourceSliceCount": 1},
                   "devices": [{"name": "g0"}, {"name": "g1"}]}
        cluster = self.file(node("a", 0), manifest("resource.k8s.io/v1", "ResourceSlice", "a", spec=devices),
                            manifest("resource.k8s.io/v1", "DeviceClass", "gpu", spec={"extendedResourceName": GPU}))
        run, = self.runs(HEAD + "0,1h,1,2,0,a\n1,1h,2,1,0,b\n3h,1h,1,1,0,c\n", "-f", cluster)
        self.assertEqual(waits(run), {"a": 0, "b": 3599, "c": 0})

    def test_time_limits_allow_backfill(self):
        rows = "submit,duration,pods,gpus,time_limit,team\n0,1h,1,8,1h,a\n1,1h,2,8,1h,gang\n10m,5m,1,8,{},short\n"
        self.assertEqual([waits(self.runs(rows.format(limit), "--nodes", f"2:{GPU}=8")[0])["short"]
                          for limit in ("10m", "2h")], [0, 6600])

    def test_until(self):
        run, = self.runs(HEAD + "0,1m,1,8,0,a\n1,1h,1,8,0,a\n2,1h,1,8,0,a\n2h,1h,1,8,0,a\n",
                         "--nodes", f"1:{GPU}=8", "--until", "31m", code=3)
        self.assertEqual([run[key] for key in ("finished", "running", "waiting", "notSubmitted", "neverFit")],
                         [1, 1, 1, 1, 0])
        self.assertEqual((run["waits"]["all"]["started"], run["endSeconds"]), (2, 1860))

    def test_compare(self):
        plugins = {point: {"disabled": [{"name": "*"}]} for point in ("postFilter", "podGroupPostFilter")}
        config = self.file({"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
                            "profiles": [{"schedulerName": "other", "plugins": plugins}]})
        variants = {"nodes=+1": (3, 24, 0), "nodes=-1": (1, 8, 1), "nodes=5,seed=1": (5, 40, 0),
                    f"nodes=+1:cpu=1,{GPU}=9": (3, 25, 0), f"nodes=1:cpu=1,{GPU}=32,profile=upstream": (1, 32, 0),
                    f"config={config}": (2, 16, 0), f"filename={self.file(node('extra'))}": (3, 24, 0)}
        runs = self.runs(HEAD + "0,1h,1,8,0,a\n0,1h,1,8,0,a\n1m,1m,1,8,1,b\n", "--nodes", f"2:{GPU}=8",
                         *(f"--compare={variant}" for variant in variants))
        self.assertEqual({run["name"]: (run["nodes"], run["gpus"], run["evictions"]) for run in runs},
                         {"baseline": (2, 16, 1), **variants})
        self.assertEqual([run["finished"] for run in runs], [3] * len(runs))

    def test_variants_share_one_snapshot_of_a_cluster(self):
        with stand_in(items=json.loads((Path(__file__).parent / "live/cluster.json").read_text())["items"]) as server:
            before, after = self.runs(HEAD + "0,1h,1,99,0,a\n", server.flag,
                                      "--compare", f"nodes=+1:name=large,{GPU}=99", code=3)
        self.assertEqual((before["neverFit"], after["nodes"] - before["nodes"], after["gpus"] - before["gpus"]),
                         (1, 1, 99))

    def test_mistakes(self):
        trace = ["--trace", "-", "--nodes", f"2:{GPU}=8"]
        for args, message in (
                (["--trace", "-"], "needs a cluster to run on"),
                (["--compare", "nodes=3"], "need --trace FILE"),
                ([*trace, "--compare", "20"], "expected KEY=VALUE"),
                ([*trace, "--compare", "nodes=-2"], "leaves none of the 2 nodes"),
                ([*trace, "--compare", "profile=kai"], "profile must be one of"),
                ([*trace, "--compare", "config=missing.yaml"], "in --compare config=missing.yaml"),
                ([*trace, "--record", "x"], "--record: has no meaning with --trace"),
                ([*trace, "-o", "effects"], "needs -o table"),
                ([*trace, "-f", "-"], "can be read only once"),
                ([*trace, "--trace-column", "size=gpus"], "expected NAME=TITLE"),
                (["--trace", "-", "-f", self.file(node("a")), "--compare", "nodes=+2"], "describe the nodes to add"),
                (["--trace", "-", "-f", self.file(pod("p", 1))], "no nodes to run the jobs on")):
            code, out, err = muster(*args, text=HEAD + "0,1,1,1,0,a\n")
            self.assertEqual((code, out), (2, ""), args)
            self.assertIn(message, err)

    def test_a_comparison_refuses_pipes(self):
        trace = Path(self.file(node("a"))).with_name("jobs.csv")
        trace.write_text(HEAD + "0,1,1,1,0,a\n")
        for flag in "--filename", "--config":
            code, _, err = muster("--trace", str(trace), "-f", self.file(node("a")), flag, "/dev/stdin",
                                  "--compare", "seed=1", text=json.dumps(node("b")))
            self.assertEqual(code, 2)
            self.assertIn(f"{flag} /dev/stdin: a pipe can be read only once", err)

    def test_a_spreadsheet_export(self):
        text = "Submit\tDuration\tGPUs\tTeam\r\n03/04/2026\t1.500\t8\tKöln\r\n04/04/2026\t1\t8\tKöln\r\n"
        run, = self.runs(text.encode("utf-16"), "--nodes", f"1:{GPU}=8",
                         "--trace-format", "day-first", "--trace-format", "decimal-comma")
        self.assertEqual((list(waits(run)), round(run["endSeconds"]), round(run["gpuHours"] * 450)),
                         (["Köln"], 86401, 1501))

    def test_names_stay_text(self):
        name = "<script>&lt;\x1b[2J"
        args = ["--trace", "-", "--nodes", f"1:{GPU}=8"]
        rows = f"job,submit,duration,gpus,team,{name}\n{name},0,1,99,{name},\nb,0,9,1,b,\n"
        self.assertNotIn("\x1b", muster(*args, text=rows)[1])
        tags, texts, page = [], [], HTMLParser()
        page.handle_starttag, page.handle_data = lambda tag, _: tags.append(tag), texts.append
        page.feed(muster(*args, "-o", "html", text=rows)[1])
        self.assertEqual(("script" in tags, tags.count("table"), tags.count("svg")), (False, 4, 1))
        self.assertEqual(sum("<script>&lt;" in text for text in texts), 4)


if __name__ == "__main__":
    unittest.main()
