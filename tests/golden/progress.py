"""On a terminal, long work names each of its steps, and leaves nothing behind."""

import os
import pty
import subprocess
import tempfile
import time
import unittest

from campus import Campus
from stored_jobs import HOUR, Cluster, job, nodes
from timeline import main

ERASE = "\r\033[K"


def on_terminal(text, *words, stdout=subprocess.DEVNULL):
    """Returns what standard error shows. The input comes so late that every later step counts as long work."""
    ours, theirs = pty.openpty()
    with subprocess.Popen([os.environ["MUSTER"], *words, "-f", "-"], stdin=subprocess.PIPE,
                          stdout=stdout, stderr=theirs) as child, open(ours, "rb", 0) as screen:
        os.close(theirs)
        child.stdin.write(b" " * (1 << 20))  # This write ends only once the command reads.
        time.sleep(0.6)
        child.stdin.write(text.encode())
        child.stdin.close()
        shown = b""
        try:
            while more := screen.read(4096):
                shown += more
        except OSError:  # The command has closed the terminal.
            pass
    return shown.decode()


class Progress(unittest.TestCase):
    def test_explain_names_its_steps(self):
        name = "a-name-that-is-so-long-that-the-line-would-wrap-on-a-screen"
        cluster = Cluster(nodes(2), job("a/old", HOUR, on=[0], deadline=9 * HOUR), job(f"a/{name}", 60, size=2))
        first, *steps, last = on_terminal(cluster.text, "explain", f"job/a/{name}").split(ERASE)
        self.assertEqual((first, last), ("", ""))
        for step in "loading the cluster", "forecast: ", "searching remedies for a/", 'trying "':
            self.assertTrue(any(shown.startswith(step) for shown in steps), (step, steps))
        self.assertEqual((min(map(len, steps)) > 0, max(map(len, steps))), (True, 79), steps)

    def test_simulate_follows_a_dump_to_its_end(self):
        dump = []
        Campus(["12", "--without=bulk"], dump.append)
        with tempfile.TemporaryFile("w+") as report:
            shown = on_terminal("\n".join(dump), "simulate", stdout=report)
            report.seek(0)
            self.assertRegex(report.read(), r"\nvirtual time: \d+[dh]\w*, nothing more can change\n")
        steps = r"\|loading the cluster(\|simulated \w+, \d+ attempts, \d+ pods bound)+\|+writing the report\|"
        self.assertRegex(shown.replace(ERASE, "|"), steps)
        self.assertTrue(shown.endswith(ERASE), shown)


if __name__ == "__main__":
    main()
