"""The answer of a replay: which jobs it covers, its verdict and warnings, its charts, and compared arguments."""
import json
import os
import random
import re
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

NODE = "cpu=96,memory=1Ti,nvidia.com/gpu=8"
H, T = 3600, 1772409600  # 2026-03-02
RECORDED = "submit,recorded_wait,duration,gpus,team\n"
EVICTING = "submit,duration,gpus,priority,team\n0,2h,8,0,low\n1h,1h,8,5,high\n"


def muster(text: str, *args: str, nodes: int = 1) -> subprocess.CompletedProcess[str]:
    command = [os.environ["MUSTER"], "simulate", "--trace", "-", "--nodes", f"{nodes}:{NODE}", *args]
    return subprocess.run(command, input=text, capture_output=True, text=True, check=False)


def report(text: str, *args: str, nodes: int = 1) -> Any:
    done = muster(text, "-o", "json", *args, nodes=nodes)
    assert done.returncode in (0, 3), done.stderr
    return json.loads(done.stdout)


def verdict(text: str, *args: str, nodes: int = 1) -> list[str]:
    return muster(text, *args, nodes=nodes).stdout.split("\n\n")[0].splitlines()[1:]


def mean_waits(answer: Any) -> list[float]:
    return [run["waits"]["all"]["meanSeconds"] for run in answer["runs"]]


class JobsWithoutGPUs(unittest.TestCase):
    HEAD = "submit,recorded_wait,duration,gpus,cpu,team,priority\n"

    def test_backups_do_not_shorten_the_mean_wait(self) -> None:
        text = self.HEAD + "0,0,1m,0,1,ops,\n" * 9 + "0,5h,1h,8,1,ml,\n"
        for flags, want, note in (([], (1, 9, 9, 5 * H, ["ml"]), "Left out: 9 jobs without GPUs; --all-jobs"),
                                  (["--all-jobs"], (10, 9, 0, H / 2, ["ops", "ml"]), "include 9 jobs without GPUs")):
            got = report(text, *flags)
            waits = got["recordedWaits"]
            self.assertEqual((got["jobs"], got["jobsWithoutGPUs"], got["jobsLeftOut"], waits["all"]["meanSeconds"],
                              list(waits["byTeam"])), want)
            self.assertIn(note, muster(text, *flags).stdout)

    def test_the_period_begins_with_the_first_gpu_job(self) -> None:
        text = self.HEAD + f"{T - 4800 * H},0,4801h,0,1,web,\n{T},0,10h,8,1,ml,\n"
        self.assertEqual(report(text, nodes=4)["runs"][0]["utilisation"]["gpu"]["untilEnd"], 0.25)
        self.assertIn('"ticks"><span>2026-03-02\n00:00<', muster(text, "-o", "html").stdout)

    def test_a_cpu_partition_does_not_size_the_gpu_nodes(self) -> None:
        text = self.HEAD + "0,0,20h,0,96,chem,\n" * 5 + "1h,0,4h,8,64,ml,\n" * 2
        self.assertEqual([report(text, "--size-for", "90%:2h", *flags)["fewestNodes"]
                          for flags in ([], ["--all-jobs"])], [2, 7])

    def test_only_the_priority_classes_of_gpu_jobs_are_needed(self) -> None:
        errors = muster(self.HEAD + "0,0,1m,0,1,ops,backup\n0,0,1h,8,1,ml,train\n").stderr
        self.assertEqual(re.findall(r'the priority "(\w+)"', errors), ["train"])

    def test_a_history_without_gpus_is_replayed_whole(self) -> None:
        got = report(self.HEAD + "0,0,1h,0,96,a,\n" * 2)
        self.assertEqual((got["jobs"], got["jobsLeftOut"], mean_waits(got)), (2, 0, [H / 2]))


class Warnings(unittest.TestCase):
    def test_slurm_without_eligible(self) -> None:
        text = "JobID|Submit|Eligible|Start|Elapsed|AllocTRES\n" + "".join(
            f"{i}|{T}|{T + i * H}|{T + i * H}|01:00:00|gres/gpu=8,node=1\n" for i in range(4))
        got = report(text)
        self.assertEqual((got["warnings"], got["recordedWaits"]["all"]["meanSeconds"]), ([], 0))
        self.assertRegex(verdict(text.replace("Eligible", "Other"))[0], "^Warning: .*dependencies.*export Eligible")
        self.assertIn("Submit,Eligible,Start", muster("JobID|Elapsed|AllocTRES\n1|01:00:00|cpu=1\n").stderr)

    def test_shared_gpus_and_rows_of_totals_get_a_note(self) -> None:
        for share in "shard", "mps":
            text = f"JobID|Submit|Elapsed|AllocTRES\n1|{T}|01:00:00|cpu=8,gres/{share}=2,node=1\n"
            self.assertIn("shares of a GPU", muster(text).stdout)
        self.assertIn("row of totals", muster("job,submit,duration,gpus\na,5,60,1\nTotal,5,60,1\n").stdout)

    def test_a_gain_over_objects_may_come_from_deleted_pods(self) -> None:
        def history(start: str) -> str:
            end = {"name": "c", "state": {"terminated": {"finishedAt": "2026-03-02T09:00:00Z"}}}
            return json.dumps({"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [{"name": "c"}]},
                               "metadata": {"name": "p", "creationTimestamp": "2026-03-02T00:00:00Z"},
                               "status": {"phase": "Succeeded", "startTime": start, "containerStatuses": [end]}})
        self.assertIn("evicted or deleted", report(history("2026-03-02T05:00:00Z"))["warnings"][0])
        self.assertEqual(report(history("2026-03-02T00:00:00Z"))["warnings"], [])

    def test_slurm_without_gpus(self) -> None:
        warning, = report(f"JobID|Submit|Elapsed|AllocTRES\n1|{T}|01:00:00|cpu=8,node=1\n")["warnings"]
        self.assertIn("AccountingStorageTRES", warning)
        self.assertEqual(report("submit,duration,cpu\n0,1h,8\n")["warnings"], [])

    def test_a_history_with_more_gpus_than_the_nodes(self) -> None:
        text = RECORDED + "0,0,1h,8,a\n0,{},1h,4,a\n"
        self.assertIn("Warning: the history used 12 GPUs at once, and the nodes have 8", verdict(text.format("50m"))[0])
        got = report(text.format("59m58s"))
        self.assertEqual((got["recordedPeakGPUs"], got["warnings"]), (8, []))


class Models(unittest.TestCase):
    def test_a_suggested_label_is_valid_and_finds_the_model(self) -> None:
        for model, want in ("a100|h100", ["a100"]), ("RTX 4090 (24GB)", ["RTX-4090-24GB"]), ("$", []), ("x" * 64, []):
            text = f"submit,duration,gpus,gpu_model\n0,1h,1,{model}\n"
            self.assertEqual(re.findall(r"gpu\.product=(.*)", muster(text).stdout), want)
            for value in want:
                self.assertEqual(self.nodes_with(model, value), 1)

    def test_slurms_mig_partitions_are_parts_of_a_card(self) -> None:
        for kind in "1g.10gb", "nvidia_h100_1g.10gb":
            text = "JobID|Submit|Elapsed|AllocTRES\n" + "".join(
                f"1_{i}|{T}|08:00:00|gres/gpu:{kind}=1,gres/gpu=1,node=1\n" for i in range(14))
            got = report(text, "--nodes", "1:name=m,nvidia.com/mig-1g.10gb=14")
            run, = got["runs"]
            self.assertEqual((run["waits"]["all"]["gpuHours"], mean_waits(got), run["nodesByGPUModel"]), (14, [0], {}))
            self.assertIn("MIG partitions", muster(text).stdout)

    def nodes_with(self, model: str, label: str) -> int:
        got = report(f"submit,duration,gpus,gpu_model\n0,1h,1,{model}\n",
                     "--nodes", f"1:name=m,{NODE},label:nvidia.com/gpu.product={label}")
        return int(got["runs"][0]["nodesByGPUModel"][model])

    def test_a_further_letter_makes_another_model(self) -> None:
        for model, label, want in (("h200", "NVIDIA-GH200-480GB", 0), ("h200", "NVIDIA-H200", 1),
                                   ("b200", "NVIDIA-GB200", 0), ("l40", "NVIDIA-L40S", 0), ("a10", "NVIDIA-A10G", 0),
                                   ("a100_sxm_80g", "A100-SXM4-80GB", 1), ("v100", "V100M32", 1)):
            self.assertEqual(self.nodes_with(model, label), want, (model, label))


class Verdict(unittest.TestCase):
    def test_who_gains_and_who_loses(self) -> None:
        self.assertEqual(verdict(RECORDED + "0,5h,2h,8,llm\n1h,0,1h,1,speech\n"), [
            "From recorded to simulated: the mean wait falls (2h30m to 30m)",
            "  Wait less: jobs of 5-8 GPUs (5h to 0s); team llm (5h to 0s)",
            "  Wait longer: jobs of 1 GPU (0s to 1h); team speech (0s to 1h)",
            "  Lost work: none"])

    def test_a_job_that_never_fits_is_no_gain(self) -> None:
        self.assertEqual(verdict(RECORDED + "0,0,1h,8,a\n0,9h,1h,16,b\n")[1:4], [
            "From recorded to simulated: no clear difference in the mean wait (0s to 0s)",
            "  Compared: the 1 of 2 jobs with a start in both", "  Never fit: 1 job"])

    def test_seconds_are_no_gain(self) -> None:
        self.assertIn("no clear difference", verdict(RECORDED + "0,20,1h,8,a\n")[0])

    def test_another_tie_break_is_no_gain(self) -> None:
        rng = random.Random(9)
        text = "submit,duration,gpus\n" + "".join(
            f"{i * 900},{rng.randint(1, 300)}m,{rng.choice([1, 2, 4, 4, 4, 8])}\n" for i in range(50))
        means = mean_waits(report(text, *(f"--compare=seed={seed}" for seed in range(1, 5)), nodes=4))
        got = report(text, "--compare=seed=1", "--compare=nodes=8", "--reruns=3", nodes=4)
        chance, real = (comparison["all"] for comparison in got["comparisons"])
        self.assertEqual((chance["verdict"], real["verdict"]), ("same", "less"))
        self.assertEqual([chance["fromRangeSeconds"], chance["toRangeSeconds"]],
                         [[min(m), max(m)] for m in (means[:4], means[1:])])
        self.assertGreaterEqual(chance["chanceSeconds"], abs(means[1] - means[0]))
        self.assertRegex(verdict(text, "--compare=seed=1", nodes=4)[2], r"no clear difference.* to \w+-\w+ in 4 runs")
        self.assertRegex(verdict(text, "--compare=seed=1", "--reruns=0", nodes=4)[2], "(falls|rises).*not tested")

    def test_a_team_that_loses_in_every_run_is_named(self) -> None:
        def history(wait: float) -> str:
            rng = random.Random(9)
            rows = (f"{i * 900},{wait:.0f},{rng.randint(1, 300)}m,{rng.choice([1, 2, 4, 4, 4, 8])},a\n"
                    for i in range(50))
            return RECORDED + "".join(rows) + "900h,0,1m,1,b\n"
        least, most = report(history(0), "--reruns=3", nodes=4)["comparisons"][0]["byTeam"]["a"]["toRangeSeconds"]
        self.assertGreater(most - least, 600)
        self.assertRegex("\n".join(verdict(history(least - 120), nodes=4)), r"Wait longer: .*team a \(\w+ to \w+-")
        self.assertNotIn("team a", "\n".join(verdict(history(least + 120), nodes=4)))

    def test_json_has_no_reruns_by_default(self) -> None:
        comparison, = report(RECORDED + "0,5h,2h,8,llm\n")["comparisons"]
        self.assertEqual((comparison["from"], comparison["to"], comparison["byTeam"]), ("recorded", "simulated", {
            "llm": {"jobs": 1, "fromSeconds": 5 * H, "toSeconds": 0, "chanceSeconds": None, "verdict": None}}))

    def test_reruns_are_not_logged(self) -> None:
        self.assertEqual(muster(RECORDED + "0,5h,2h,8,llm\n", "-v", "2").stderr.count('"Job started"'), 1)

    def test_lost_work_is_not_useful(self) -> None:
        self.assertEqual(verdict(EVICTING)[1],
                         "  Lost work: 8.0 GPU hours (25.0%) in 1 eviction, assuming no checkpoints")
        for last, flags, want in (("", [], (0, 0.75, 24)), ("3h,1h,8,0,c\n", [], (0.67, 0.8, 32)),
                                  ("3h,1h,8,0,c\n", ["--until=2h"], (0.5, 0.5, 8))):
            run, = report(EVICTING + last, "--deletions=instant", *flags)["runs"]
            use = {key: round(share, 2) for key, share in run["utilisation"]["gpu"].items()}
            self.assertEqual((use["untilLastSubmit"], use["untilEnd"]), (1, 1))
            self.assertEqual((use["usefulUntilLastSubmit"], use["usefulUntilEnd"], round(run["usefulGPUHours"])), want)

    def test_a_name_stays_text(self) -> None:
        text = RECORDED + "0,5h,2h,8,<b>\x1b[2J\n1h,0,1h,1,b\n"
        page = muster(text, "-o", "html").stdout
        self.assertIn("team &#60;b&#62;", page)
        self.assertNotIn("<b>", page)
        self.assertNotIn("\x1b", muster(text).stdout)


class Charts(unittest.TestCase):
    def test_teams_are_stacked_below_the_capacity(self) -> None:
        page = muster(RECORDED + "0,0,4h,8,large\n0,0,2h,8,small\n", "-o", "html").stdout
        self.assertIn('<span class="team1">large</span><span class="team2">small</span>', page)
        self.assertEqual(re.findall(r'class="capacity" d="M0 ([\d.]+)', page), ["50.0"] * 2)
        self.assertIn('"ticks"><span>0s</span><span>1h30m<', page)
        for team, want in (1, [(50, 100), (50, 50), (100, 100)]), (2, [(50, 50), (0, 50), (0, 100)]):
            # The charts are: running in the replay, running in the history, and waiting in the replay.
            areas = [re.findall(r"V([\d.]+)H", d) for d in re.findall(rf'class="team{team}" d="(.*?)"', page)[:3]]
            self.assertEqual([(float(area[1]), float(area[-2])) for area in areas], want)


class Arguments(unittest.TestCase):
    def file(self, text: str) -> str:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        path = Path(folder.name, "values.yaml")
        path.write_text(text)
        return str(path)

    def test_an_argument_changes_the_run_and_keeps_the_others(self) -> None:
        text = "submit,duration,gpus,team\n0,2h,8,a\n1m,2h,8,a\n1h,1h,1,small\n"
        values = self.file("scheduling: {smallJobsFirst: Never, reserveAfter: Never}")
        hours = {"smallJobsFirst=256h": 1, "GangScheduling.smallJobsFirst=256h,seed=1": 1,
                 f"nodes=1:name=n,{NODE},smallJobsFirst=256h": 1,
                 "feature-gates=StuckJobs=false,NodeUpgrades=false,gangKinds=[Job,JobSet],smallJobsFirst=256h": 1,
                 "keepAge=false,victimPolicy=Smallest,DefaultPreemption.searchBudget=0": 3,
                 "scoringStrategy.type=MostAllocated": 3}
        runs = report(text, "--config", values, *(f"--compare={setting}" for setting in hours))["runs"]
        self.assertEqual({run["name"]: round(run["waits"]["byTeam"]["small"]["meanSeconds"] / H) for run in runs},
                         {"baseline": 3, **hours})

    def test_an_argument_of_the_queues(self) -> None:
        values = self.file("queues: {list: [{name: a}, {name: b, guarantee: {nvidia.com/gpu: 8}}]}")
        got = report("submit,duration,gpus,team\n0,9h,8,a\n2h,1h,8,b\n", "--config", values,
                     "--compare", "queues.reclaim=Never")
        self.assertEqual([run["evictions"] for run in got["runs"]], [1, 0])

    def test_users_take_turns_without_a_column_for_both_team_and_user(self) -> None:
        for title in "user", "namespace", "account":
            text = f"submit,duration,gpus,{title}\n" + "0,2h,8,a\n" * 20 + "10m,10m,8,b\n"
            run, = report(text, "--queues", self.file("[{name: default}]"), nodes=2)["runs"]
            self.assertEqual(round(run["waits"]["byTeam"]["b"]["meanSeconds"] / 60), 110, title)

    def test_mistakes(self) -> None:
        for setting, message in (("smallJobFirst=1h", "unknown field"), ("smallJobsFirst=soon", "soon"),
                                 ("keepAge=", "needs a value"), ("gangKinds=[Job", "needs a value"),
                                 ("Gangs.keepAge=true", "no plugin Gangs"), ("a." * 200 + "b=1", "too complex"),
                                 ("queues.withinTeam=ByAge", "need --queues"),
                                 ("usageHalfLife=168h", "write queues.usageHalfLife"),
                                 ("profile=upstream,keepAge=false", "upstream has no argument keepAge")):
            done = muster(EVICTING, "--compare", setting)
            self.assertEqual((done.returncode, done.stdout), (2, ""), setting)
            self.assertIn(message, done.stderr.splitlines()[0])


if __name__ == "__main__":
    unittest.main()
