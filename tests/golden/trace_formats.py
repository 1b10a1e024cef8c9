"""The formats of job histories, and the commands that the messages give for those that are not read."""
import bz2
import gzip
import json
import lzma
import os
import pty
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

COMMAND = [os.environ["MUSTER"], "simulate", "--nodes", "2:cpu=16,memory=64Gi,nvidia.com/gpu=8", "-o", "json"]
T = 1772600000
CSV = b"submit,duration,gpus,team\n0,1h,4,a\n"


def muster(text, *args):
    data = text if isinstance(text, bytes) else text.encode()
    return subprocess.run([*COMMAND, "--trace", "-", *args], input=data, capture_output=True, check=False)


def slurm_job(number=1, nodes=2, **times):
    tres = [("cpu", None, 8), ("mem", "", 4096), ("energy", "", -2), ("node", "", nodes),
            ("gres", "gpu:h100", 8 * nodes), ("gres", "gpu", 8 * nodes), ("gres", "gpumem", 999)]
    return {"job_id": number, "account": "lab", "user": "u1", "priority": number, "steps": [{"time": {"elapsed": 1}}],
            "time": {"submission": T, "eligible": T, "start": T + 30, "end": T + 3630, "elapsed": 3600, **times},
            "tres": {"allocated": [{"type": kind, "name": name, "count": n} for kind, name, n in tres if nodes]}}


def export(*jobs, errors=()):
    return json.dumps({"meta": {"jobs": 1}, "jobs": jobs, "errors": errors}, indent=2) + "\n"


class Formats(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.file = Path(folder.name, "FILE")

    def report(self, text, *args):
        done = muster(text, *args)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def figures(self, text):
        """Returns the jobs, the GPU hours, the recorded mean wait and the end."""
        report = self.report(text)
        run, = report["runs"]
        wait = report.get("recordedWaits") and report["recordedWaits"]["all"]["meanSeconds"]
        return run["finished"], round(run["gpuHours"]), wait, round(run["endSeconds"])

    def remarks(self, text, *args):
        return [remark["text"] for remark in self.report(text, *args)["remarks"]]

    def refusal(self, text):
        done = muster(text)
        self.assertEqual((done.returncode, done.stdout), (2, b""))
        return done.stderr.decode()

    def test_sacct_json(self):
        text = export(slurm_job(), slurm_job(2, 1), slurm_job(3, 0, start=0, end=0, elapsed=0))
        self.assertEqual(self.figures(text), (2, 24, 30, 7200))
        self.assertEqual(self.remarks(text), ["never started"])
        report = self.report(text, "--trace-column", "team=user")
        self.assertEqual((report["format"], list(report["runs"][0]["waits"]["byTeam"])), ("sacct-json", ["u1"]))
        self.assertIn("heterogeneous", self.remarks(export({**slurm_job(), "het": {"job_id": 1, "job_offset": 0}}))[0])
        self.assertIn(b"jobs may be missing", muster(export(slurm_job(), errors=[{"error": "x"}])).stderr)

    def test_limits_of_each_version_are_minutes(self):
        for limit in 60, None, "Infinity", {"set": False, "infinite": True, "number": 0}, {"set": True, "number": 60}:
            self.assertEqual(self.remarks(export(slurm_job(limit=limit))), [], limit)
        for limit in 59, {"set": True, "infinite": False, "number": 59}:
            self.assertEqual(self.remarks(export(slurm_job(limit=limit))), ["time limit raised to the run time"])

    def test_the_start_of_old_versions_is_corrected(self):
        self.assertEqual(self.figures(export(slurm_job(start=T, suspended=10))), (1, 16, 20, 3600))

    def test_a_job_in_two_exports_counts_once(self):
        self.assertEqual(self.figures(export(slurm_job(end=0, elapsed=60)) + export(slurm_job())), (1, 16, 30, 3600))

    def test_requeued_runs_are_exported_and_counted(self):
        self.assertIn("sacct -a -D ", self.refusal("JobId=1 UserId=u\n"))
        rows = "".join(f"41|{T + s}|{T + s}|01:00:00|cpu=1,gres/gpu=8,node=1\n" for s in (0, 7200))
        self.assertEqual(self.figures("JobID|Submit|Start|Elapsed|AllocTRES\n" + rows), (2, 16, 0, 10800))

    def test_mysql_does_not_quote(self):
        text = "id_job\tjob_name\ttime_submit\ttime_start\ttime_end\ttres_alloc\n"
        for i, name in enumerate(('"bert"_large', '"open', 'close"', '"whole"'), 1):
            text += f"{i}\t{name}\t{T}\t{T + 5}\t{T + 65}\t1=8,4=1\n"
        self.assertEqual(self.figures(text), (4, 0, 5, 60))

    def test_columns_that_count_workers(self):
        for title in "worker_num", "worker_count", "n_workers", "replica_count", "inst_num", "num_instances":
            self.assertEqual(self.figures(f"submit,duration,gpu_request,{title}\n0,1h,4,3\n")[1], 12, title)
        self.assertEqual(self.figures("submit,duration,gpus_per_node,num_hosts\n0,1h,4,2\n")[1], 8)
        self.assertEqual(self.figures("submit,duration,num_cores\n0,60,32\n0,60,32\n")[3], 120)

    def test_an_swf_job_is_split_by_cpus(self):
        text = "".join(f"{i} {i} 4 100 {cpus} -1 -1 -1 -1 -1 1 1 1 1 1 1 -1 -1\n" for i, cpus in ((1, 32), (2, 1)))
        self.assertEqual(self.figures(text), (2, 0, 4, 200))

    def test_many_numbers_are_doubted_unless_the_column_is_named(self):
        for title, name in ("priority", "priority"), ("queue", "team"):
            text = f"submit,duration,gpus,{title}\n" + "".join(f"{i},1,1,{i}\n" for i in range(20))
            self.assertEqual(self.remarks(text), [])
            self.assertIn("many different", self.remarks(text + "20,1,1,20")[0])
            self.assertEqual(self.remarks(text + "20,1,1,20", "--trace-column", f"{name}={title}"), [])

    def test_the_advised_commands_give_a_readable_trace(self):
        member = tarfile.TarInfo("jobs.csv")
        member.size = len(CSV)
        pbs = "".join(f"03/04/2026 06:00:00;{record};user=u etime={T} start={T + 7} Resource_List.ncpus=8 "
                      f"Resource_List.ngpus=12 Resource_List.nodect=2 end={T + 3607} resources_used.ncpus=99\n"
                      for record in ("S;5[1].s", "E;5[1].s", "E;5[].s"))
        lsf = f'"JOB_FINISH" "10.1" {T + 67} 5 1000 0 32 {T} 0 0 {T + 7} "u" "gpu" "a b"\n'
        grid = f"# Version: 8\nq:n:g:u:run:5:sge:0:{T}:{T + 7}:{T + 67}" + ":99" * 23 + ":32" + ":99" * 10 + "\n"
        for name, data, want in (("gzip", gzip.compress(CSV), (1, 4, None, 3600)),
                                 ("tar", (member.tobuf() + CSV).ljust(10240, b"\0"), (1, 4, None, 3600)),
                                 ("PBS", pbs.encode(), (1, 12, 7, 3600)), ("LSF", lsf.encode(), (1, 0, 7, 60)),
                                 ("Grid Engine", grid.encode(), (1, 0, 7, 60))):
            self.file.write_bytes(data)
            cause, command = self.refusal(data).split("into --trace -: ")
            self.assertIn(name, cause)
            self.assertEqual(self.figures(subprocess.check_output(["sh", "-c", command], cwd=self.file.parent)), want)

    def test_other_files_are_named(self):
        for text, message in (
                (bz2.compress(CSV), "bzip2 -dc"), (lzma.compress(CSV), "xz -dc"), (b"PAR1\x15\x04", "Parquet"),
                ("7|gpu|2026-03-04T09:00:00|01:00:00|cpu=1\n", "as after sacct -n; export with sacct -a"),
                ("7      run    gpu    4  COMPLETED   0:0\n", "as after sacct -n"),
                ("  JOBID PARTITION  NAME\n", "squeue"), ("JobId=7 UserId=u(1)\n", "scontrol"),
                ("-- MariaDB dump 10.19\n", "mysql -B"), ("---\njobs:\n- account: a\n", "sacct --yaml"),
                ('[{"submit":0,"duration":1,"gpus":1}]', "not from sacct --json"),
                (export({"job_id": 1, "submit_time": T}), "not from sacct --json"),
                (export(slurm_job())[:-3], "cut off"), (export(), "no jobs in the file"),
                ('{\r"jobs":\r\n[x', "line 3, column 2"),
                (export(slurm_job(elapsed=[])), 'column time.elapsed: "array" is not a duration')):
            self.assertIn(message, self.refusal(text))

    def test_queues_with_lines_that_end_in_cr(self):
        self.file.write_bytes(b"# Teams\r- name: a\r  limit: {nvidia.com/gpu: 2}\r")
        done = muster(CSV, "--queues", str(self.file))
        self.assertEqual(done.returncode, 3, done.stderr)
        self.assertEqual(json.loads(done.stdout)["runs"][0]["neverFit"], 1)

    def test_a_long_replay_shows_progress_on_a_terminal(self):
        self.file.write_text("submit_h,duration,pods,cpu\n" + "".join(f"{i},1,200,1m\n" for i in range(20000)))
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        with subprocess.Popen([*COMMAND, "--trace", self.file], stdout=subprocess.DEVNULL, stderr=terminal) as replay:
            os.close(terminal)
            shown = b""
            while b"waiting" not in shown:
                shown += os.read(screen, 200)
            replay.kill()
        self.assertRegex(shown, rb"run 1 of 1, day [1-9]\d{0,2}: \d+% of 20000 jobs ended")


if __name__ == "__main__":
    unittest.main()
