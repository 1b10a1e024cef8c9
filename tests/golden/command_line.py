"""What all commands share: a help of one screen, the formats of -o, and the errors that a new user meets first."""

import json
import os
import re
import subprocess
from pathlib import Path

from builders import GPU, MUSTER
from timeline import Case, job, main, nodes, team

COMPATIBILITY = Path(__file__).resolve().parents[2] / "docs/compatibility.md"
INPUT = ["-f", "job.yaml", "--nodes", f"3:cpu=8,{GPU}=8"]
ANSWERS = [[command, *INPUT] for command in ("jobs", "forecast", "status", "doctor", "top", "simulate")] + [
    ["top", "users", *INPUT], ["top", "groups", *INPUT], ["preflight", "-f", "job.yaml"],
    ["history", "-f", "jobs.csv"], ["simulate", "--trace", "jobs.csv", *INPUT[2:]],
    ["config", "show"], ["config", "check", "values.yaml"]]


def run(*words: str) -> subprocess.CompletedProcess[str]:
    """The program has no kubeconfig, and is in no pod."""
    environment = {key: text for key, text in os.environ.items() if not key.startswith("KUBE")} | {"HOME": os.getcwd()}
    return subprocess.run([MUSTER, *words], capture_output=True, text=True, check=False, env=environment)


def write(name: str, *objects: object) -> None:
    Path(name).write_text("\n---\n".join(map(json.dumps, objects)))


def numbers_of_json(text: str) -> list[tuple[str, str]]:
    return re.findall(r'(?<!\\)"(\w+)": ?(-?[\d.]+|true|false)\b', text)


def numbers_of_yaml(text: str) -> list[tuple[str, str]]:
    return re.findall(r"(?m)^[ -]*(\w+): (-?[\d.]+|true|false)$", text)


def commands() -> list[str]:
    text = run("--help").stdout
    return re.findall(r"^  (\w+)  ", text, re.M) + re.findall(r"(?:also:|,) (\w+)", re.findall("also:.*", text)[0])


class Help(Case):
    def test_all_commands_are_listed(self):
        self.assertEqual(len(set(commands())), 16)

    def test_help_is_one_screen(self):
        for words in [[], *([command] for command in commands())]:
            with self.subTest(words):
                text = run(*words, "--help").stdout
                self.assertLessEqual(len(text.splitlines()), 30, text)
                self.assertLessEqual(max(map(len, text.splitlines())), 100, text)
                self.assertIn(len(re.findall(r"^  muster ", text, re.M)), range(1, 5))
                self.assertEqual(run(*words, "-h").stdout, text)

    def test_a_flag_has_one_whole_line(self):
        for command in commands():
            flags = "".join(run(command, "--help").stdout.split("\n\n")[3:4])
            for line in flags.splitlines():
                self.assertRegex(line, r"^  (-\w,|   ) --\S+( \S+)?  +\S.*[^,:]$", command)
                self.assertNotRegex(line, r" (the|a|and|or|of|to|with)$", command)

    def test_the_long_help_has_the_rest(self):
        short, long = run("jobs", "--help").stdout, run("help", "jobs").stdout
        self.assertIn("`muster help jobs`", short)
        for text in "--feature-gates", "Exit code 0", "PLACE  its place":
            self.assertEqual((text in short, text in long), (False, True), text)

    def test_the_overview_has_the_rule_of_files(self):
        self.assertIn("as if just submitted. Only simulate lets time pass.", run("--help").stdout)


class Formats(Case):
    def setUp(self):
        super().setUp()
        write("job.yaml", job("train", 4), job("other", 5))
        write("values.yaml", {"scheduling": {"reserveAfter": "soon"}})
        Path("jobs.csv").write_text("name,submit,duration,gpus\na,0,60,1\n")

    def test_yaml_says_what_json_says(self):
        for words in ANSWERS:
            with self.subTest(words):
                as_json, as_yaml = run(*words, "-o", "json"), run(*words, "-o", "yaml")
                self.assertRegex(as_yaml.stdout, r"^(- )?\w+:")
                self.assertTrue(numbers_of_json(as_json.stdout), as_json.stdout)
                self.assertEqual((numbers_of_yaml(as_yaml.stdout), as_yaml.returncode),
                                 (numbers_of_json(as_json.stdout), as_json.returncode))

    def test_explain_has_a_document_for_each_line(self):
        for flags in [], ["--scores"], ["--preemption"]:
            lines = run("explain", *INPUT, *flags, "-o", "json").stdout.splitlines()
            before, *documents = run("explain", *INPUT, *flags, "-o", "yaml").stdout.split("---\n")
            self.assertGreater(len(lines), 1)
            self.assertEqual((before, list(map(numbers_of_yaml, documents))), ("", list(map(numbers_of_json, lines))))

    def test_all_take_table_and_wide(self):
        for words in [*ANSWERS, ["explain", *INPUT]]:
            table, wide = run(*words, "-o", "table"), run(*words, "-o", "wide")
            self.assertNotIn("--output", table.stderr + wide.stderr, words)
            self.assertEqual(table.returncode, wide.returncode, words)
            if words[0] in ("top", "preflight", "config"):
                self.assertEqual(table.stdout, wide.stdout, words)


class FirstErrors(Case):
    def refused(self, text, *words):
        done = run(*words)
        self.assertEqual((done.returncode, done.stdout), (2, ""), done.stderr)
        self.assertRegex(done.stderr, text)

    def test_no_cluster(self):
        for command in "jobs", "explain", "doctor", "status", "top", "history", "preflight":
            self.refused(r"\$KUBECONFIG .* ~/.kube/config .* --kubeconfig FILE, or read files with -f FILE\n", command)
        self.refused("give --kubeconfig FILE\n", "snapshot")

    def test_a_misspelt_job(self):
        write("job.yaml", job("train", 4))
        for command in "explain", "jobs", "status", "forecast":
            for name in "trian", "job/trian":
                self.refused(r"; did you mean job/train\?\n", command, name, *INPUT)
            self.assertNotIn("did you mean", run(command, "evaluate", *INPUT).stderr)

    def test_an_empty_file(self):
        Path("empty.yaml").write_text("# nothing\n")
        write("list.yaml", {"apiVersion": "v1", "kind": "List", "items": []})
        for command in "preflight", "doctor":
            self.refused("the input of -f is empty", command, "-f", "empty.yaml")
            for on_purpose in "list.yaml", "/dev/null":
                self.assertEqual(run(command, "-f", on_purpose).returncode, 0)

    def test_config_check_with_a_flag_for_its_file(self):
        for flag in ["-f", "values.yaml"], ["--filename=values.yaml"]:
            self.refused("as in: muster config check values.yaml\n", "config", "check", *flag)

    def test_there_are_no_second_names(self):
        self.refused('invalid argument "jobs"', "top", "jobs")
        self.refused("unknown flag --no-extenders", "jobs", "--no-extenders")


class Settings(Case):
    def test_the_recommended_check_finds_guarantees_above_the_cluster(self):
        write("site.yaml", *nodes(2))
        write("values.yaml", {"queues": {"list": [team("a", 16), team("b", 8)]}})
        advice = run("config", "check", "values.yaml").stderr.partition("run: muster ")[2].split()
        self.assertEqual(advice, ["doctor", "-A", "--config", "values.yaml"])
        self.assertIn("muster " + " ".join(advice), run("doctor", "--help").stdout)
        findings = json.loads(run(*advice, "-f", "site.yaml", "-o", "json").stdout)["findings"]
        self.assertTrue(any(f["level"] == "warning" and re.search(r"\b24\b.*\b16\b", f["message"]) for f in findings),
                        findings)

    def test_preflight_and_the_manual_upgrade_in_one_order(self):
        write("site.yaml", *nodes(1))
        self.assertRegex(run("preflight", "-f", "site.yaml").stdout,
                         r"upgrade: muster and its RBAC rules,\s+kube-apiserver")
        self.assertIn("Upgrade muster and its RBAC rules before the API server", COMPATIBILITY.read_text())


main()
