"""The runs of a comparison share the cores, print what they print on one, and leave no process behind."""

import contextlib
import json
import os
import pty
import resource
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from builders import MUSTER

CORES = sorted(os.sched_getaffinity(0))[:2]
NODES = "4:cpu=32,nvidia.com/gpu=8,label:nvidia.com/gpu.clique=rack/2,label:nvidia.com/gpu.product=H100"
HISTORY = "submit,start,duration,pods,gpus,team,gpu_model\n" + "".join(
    f"{7 * i}m,{7 * i + i % 9}m,{20 + i * 37 % 100}m,{50 if i == 9 else [1, 2, 1, 3][i % 4]},{[1, 8, 4][i % 3]},"
    f"{'abcab'[i % 5]},{'h100' * (i % 2)}\n" for i in range(40))
LONG_HISTORY = "submit_h,duration,pods,cpu\n" + "".join(f"{i},1,200,1m\n" for i in range(20000))
QUEUES = [{"name": team, "namespaces": [team], "guarantee": {"nvidia.com/gpu": 12}} for team in "ab"]
HANGS_S = 120


def confine(cores):
    os.sched_setaffinity(0, cores)
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # A shell ignores it for its background jobs.


def busy_children(parent):
    """Returns those that have used some CPU time, and so are past their start."""
    found = []
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            fields = stat.read_text().rpartition(")")[2].split()
            if int(fields[1]) == parent and int(fields[11]) > 2:
                found.append(int(stat.parent.name))
    return found


@unittest.skipIf(len(CORES) < 2, "needs two cores")
class Runs(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        (self.folder / "queues.json").write_text(json.dumps(QUEUES))

    def start(self, history, *flags, cores=CORES, stderr=subprocess.PIPE):
        (self.folder / "jobs.csv").write_text(history)
        child = subprocess.Popen([MUSTER, "simulate", "--trace", "jobs.csv", "--nodes", NODES, *flags], cwd=self.folder,
                                 stdout=subprocess.PIPE, stderr=stderr, text=True, start_new_session=True,
                                 preexec_fn=lambda: confine(cores))
        self.addCleanup(self.end, child)
        return child

    def end(self, child):
        with child, contextlib.suppress(ProcessLookupError):
            os.killpg(child.pid, signal.SIGKILL)

    def same_on_one_core(self, *flags):
        """Returns standard output."""
        results = []
        for cores in CORES[:1], CORES:
            child = self.start(HISTORY, *flags, cores=cores)
            results.append((*child.communicate(), child.returncode))
        self.assertEqual(*results)
        self.assertEqual(results[0][2], 3, results[0][1])  # One job never fits.
        return results[0][0]

    def long_comparison(self):
        """Returns the command and its two workers."""
        child = self.start(LONG_HISTORY, "--compare", "nodes=+1")
        while len(workers := busy_children(child.pid)) < 2:
            self.assertIsNone(child.poll())
            time.sleep(0.02)
        self.assertEqual(len(workers), 2)
        return child, workers

    def result_of(self, child):
        """The workers hold the command's pipes too, so this returns only when they all have ended."""
        return *child.communicate(timeout=HANGS_S), child.returncode

    def test_each_format_is_that_of_one_core(self):
        flags = "--compare", "queues=queues.json", "--compare", "profile=upstream", "--reruns", "2", "-o"
        shown = {form: self.same_on_one_core(*flags, form) for form in ("table", "wide", "json", "yaml", "html")}
        for part in "above its guarantee", "compactLevel", "fromRangeSeconds", "neverFitJobs":
            self.assertIn(part, shown["json"])

    def test_sizes_and_logs_are_those_of_one_core(self):
        self.assertIn("nodes=", self.same_on_one_core("--size-for", "80%:1h"))
        self.same_on_one_core("--compare", "nodes=+1", "--reruns", "1", "-v", "4")

    def test_an_interrupt_from_the_terminal_ends_all(self):
        child, _ = self.long_comparison()
        os.killpg(child.pid, signal.SIGINT)
        self.assertEqual(self.result_of(child), ("", "", -signal.SIGINT))

    def test_no_worker_outlives_the_command(self):
        for number in signal.SIGINT, signal.SIGTERM, signal.SIGKILL:
            child, workers = self.long_comparison()
            for worker in workers:
                os.kill(worker, signal.SIGSTOP)  # Now it cannot end by finishing its run.
            child.send_signal(number)
            self.assertEqual(self.result_of(child), ("", "", -number))

    def test_a_worker_that_dies_ends_the_others_with_an_error(self):
        for number, words in (signal.SIGKILL, "killed, perhaps for lack of memory"), (signal.SIGABRT, "signal 6"):
            child, (first, second) = self.long_comparison()
            os.kill(second, signal.SIGSTOP)
            os.kill(first, number)
            out, error, code = self.result_of(child)
            self.assertEqual((out, code), ("", 1))
            error = error.removeprefix("qemu: uncaught target signal 6 (Aborted) - core dumped\n")  # arm64-test
            self.assertRegex(error, rf"\Amuster simulate: run [12] of 8 \(baseline\): .*{words}.*\n\Z")

    def test_one_line_shows_the_first_unfinished_run(self):
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        self.start(LONG_HISTORY, "--compare", "nodes=+1", stderr=terminal)
        os.close(terminal)
        shown = b""
        while shown.count(b"waiting") < 4:
            shown += os.read(screen, 200)
        self.assertNotIn(b"\n", shown)
        for line in shown.split(b"\r\033[K")[-4:-1]:
            self.assertRegex(line, rb"^run 1 of 8, day \d+: \d+% of 20000 jobs ended, \d+ running, \d+ waiting$")


if __name__ == "__main__":
    unittest.main()
