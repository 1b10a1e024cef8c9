"""Each rule of rules.def logs that it acts in the test that its row names, and that test fails without it."""
import os
import re
import subprocess
import sys
from pathlib import Path

from builders import MUSTER, muster
from timeline import Case, Run, job, main, nodes, team

HERE = Path(__file__).resolve().parent
ROWS = re.sub(r'"\s+"', "", (HERE.parents[1] / "src/objects/rules/rules.def").read_text())
ALL_RULES = re.findall(r'^MST_RULE\((\w+),\s+"(\S+) (\S+)",', ROWS, re.MULTILINE)
RULES = [row for row in ALL_RULES if not row[1].endswith(".c")]
# Runs each simulation of a test a second time for its log, since the test may read standard error.
WRAPPER = """#!/bin/sh
if [ "$1" = simulate ]; then
    "$REAL_MUSTER" "$@" -v 4 </dev/null 2>>"$RULE_LOG" >/dev/null
    [ $? -le 3 ] || echo crashed >>"$RULE_LOG"
fi
exec "$REAL_MUSTER" "$@"
"""


def run_test(script, test, off=""):
    """Returns the result of the test, and the log of its simulations."""
    wrapper, log = Path("wrapper").resolve(), Path("log").resolve()
    wrapper.write_text(WRAPPER)
    wrapper.chmod(0o755)
    log.write_text("")
    env = os.environ | {"MUSTER": str(wrapper), "REAL_MUSTER": MUSTER, "RULE_LOG": str(log), "MST_RULES_OFF": off}
    done = subprocess.run([sys.executable, "-B", HERE / script, test], env=env, capture_output=True, text=True,
                          check=False)
    return done, log.read_text()


def simulate(*flags, off=""):
    return subprocess.run([MUSTER, "simulate", "-f", "in.yaml", "--config", "config.yaml", *flags],
                          env=os.environ | {"MST_RULES_OFF": off}, capture_output=True, text=True, check=False)


class Rows(Case):
    def test_every_row_is_read(self):
        self.assertEqual(len(ALL_RULES), ROWS.count("\nMST_RULE("))

    def test_a_unit_test_leaves_its_rule_out(self):
        """`simulate` refuses no write, so it cannot reach these rules."""
        for name, file, test in sorted(set(ALL_RULES) - set(RULES)):
            with self.subTest(name):
                text = (HERE.parent / "unit" / file).read_text()
                self.assertIn(f"MST_RULE_{name}", text.partition(f"void {test}(")[2].partition("\n}\n")[0])
                self.assertIn(f"T({test})", text)

    def test_a_rule_acts_in_its_test(self):
        for name, script, test in RULES:
            with self.subTest(name):
                done, log = run_test(script, test)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertTrue(f'rule="{name}"' in log and "crashed" not in log)

    def test_that_test_fails_without_it(self):
        for name, script, test in RULES:
            with self.subTest(name):
                done, log = run_test(script, test, off=name)
                self.assertIn("FAILED (failures=", done.stderr)
                self.assertFalse(f'rule="{name}"' in log or "crashed" in log)


class Log(Case):
    def setUp(self):
        """A claim waits from 1:10 to 3:50 for a borrower's minRuntime, while short jobs cause new plans."""
        short = [job(f"b/s{i}", at=600 * i + 300, run=100, gpus=0) for i in range(30)]
        jobs = job("a/train", 2), job("a/try", 2, at=3000), job("b/claim", 2, at=4200)
        Run(nodes(4), *jobs, short, teams=[team("a", 16, minRuntime="3h"), team("b", 16)],
            queues={"protectCovered": False})

    def hours(self, *flags):
        return re.findall(r'"Rule acts" rule="lender_waits" namespace="a" job="job/train" why="A covered job .*" '
                          r'at="2026-06-01T(\d\d):', simulate(*flags).stderr)

    def test_a_rule_has_one_line_for_a_job_in_each_hour(self):
        self.assertEqual(self.hours("-v", "4"), ["01", "02", "03"])

    def test_level_three_has_none(self):
        self.assertEqual(self.hours("-v", "3"), [])

    def test_the_log_changes_no_effect(self):
        self.assertEqual(simulate("-o", "effects", "-v", "4").stdout, simulate("-o", "effects").stdout)

    def test_an_explanation_has_none(self):
        self.assertIn("this job may reclaim", simulate("--until", "2h1s", "--explain").stdout)
        self.assertEqual(self.hours("-v", "4", "--until", "2h1s", "--explain"), ["01"])


class Switch(Case):
    def setUp(self):
        Run(nodes(1), job("j"))

    def test_it_takes_several_names(self):
        self.assertEqual(simulate(off="lender_waits,lone_ray_head").returncode, 0)

    def test_an_unknown_name_is_refused(self):
        done = simulate(off="lender_waits,lender")
        self.assertEqual(done.returncode, 2)
        self.assertIn('no rule has the name "lender"', done.stderr)


class Recording(Case):
    setUp = Log.setUp

    def replay(self, old="", new=""):
        simulate("--record", "run.jsonl", off="lender_waits")
        Path("run.jsonl").write_text(Path("run.jsonl").read_text().replace(old, new, 1))
        return muster("simulate", "--replay", "run.jsonl")

    def test_a_replay_leaves_the_same_rules_out(self):
        self.assertIn("same effects", self.replay())
        self.assertNotIn("same effects", self.replay('"lender_waits"', '""'))

    def test_an_unknown_name_is_refused(self):
        self.assertIn("names an unknown rule", self.replay("lender_waits", "lender"))


if __name__ == "__main__":
    main()
