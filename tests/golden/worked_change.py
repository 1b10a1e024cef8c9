"""The first change of CONTRIBUTING.md still fails, and then passes, as that page says."""

import re
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGE = (ROOT / "CONTRIBUTING.md").read_text()
TEST = re.search(r"```python\n(.*?)```", PAGE, re.DOTALL)[1]
SOURCE, OLD, NEW = re.search(r"`(src/\S+)`.*:\n\n```diff\n- *(.*)\n\+ *(.*)\n```", PAGE).groups()


def run(text):
    return subprocess.run([sys.executable, "-B", "-c", text], capture_output=True, text=True, check=False)


class WorkedChange(unittest.TestCase):
    def test_it_fails_with_the_quoted_words(self):
        self.assertIn(re.search(r"The test fails with `(.*?)`", PAGE)[1], run(TEST).stderr)

    def test_the_line_to_edit_exists(self):
        self.assertEqual((ROOT / SOURCE).read_text().count(OLD), 1)

    def test_it_passes_with_the_edits_value_as_an_argument(self):
        seconds = re.search(r"\d+", NEW)[0]
        done = run(re.sub(r"(Run\(.*)\)", rf'\1, holdForRestart="{seconds}s")', TEST))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("Ran 1 test", done.stderr)


unittest.main()
