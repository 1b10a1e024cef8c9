"""simulate prints one row and one cause for each job, as jobs does, and says who evicted it."""

import json
import re
import shlex
from pathlib import Path

from builders import GPU, MUSTER, make, muster
from terminal import Terminal
from timeline import CLASSES, HOUR, Case, job, main, members, nodes, pod, service

API = "scheduling.k8s.io/v1beta1"
LACK = f"not enough free {GPU}"


def gang(name, minimum, size=None, spec=None, **how):
    policy = {"schedulingPolicy": {"gang": {"minCount": minimum}}}
    pods = [pod(f"{name}-{i}", schedulingGroup={"podGroupName": name}, **how) for i in range(size or minimum)]
    return [make("PodGroup", name, API, spec=policy | (spec or {})), *pods]


def tree():
    def ref(template):
        return {"workloadRef": {"workloadName": "w", "templateName": template}}

    policy = {"schedulingPolicy": {"gang": {"minGroupCount": 2}}}
    children = [o for name in "ab" for o in gang(name, 2, spec={"parentCompositePodGroupName": "t"} | ref(name))]
    return [make("CompositePodGroup", "t", "scheduling.k8s.io/v1alpha3", spec=policy | ref("t")), *children]


def simulate(objects, *flags):
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, CLASSES + objects)))
    return muster("simulate", "-f", "in.yaml", *flags)


def table(text, first="JOB"):
    block = next(block for block in text.split("\n\n") if block.startswith(first + " "))
    titles, *rows = (re.split(r" {2,}", line.strip()) for line in block.splitlines())
    return {row[0]: dict(zip(titles, row, strict=True)) for row in rows}


def cells(text, *columns):
    return {name: tuple(row[column] for column in columns) for name, row in table(text).items()}


class Rows(Case):
    def test_a_gang_has_one_row_and_one_cause(self):
        text = simulate([*nodes(3), job("train", 4)])
        self.assertEqual(cells(text, "GPUS", "PODS", "STATE", "WAIT"), {"job/train": ("32", "0/4", "Waiting", "0s")})
        cause = table(text)["job/train"]["CAUSE"]
        self.assertIn(f"larger than the cluster: 3 of 4 required pods fit: {LACK}", cause)
        pods = table(muster("simulate", "-f", "in.yaml", "-o", "wide"), "POD")
        self.assertEqual([row["CAUSE"] for row in pods.values()], [cause] * 4)

    def test_names_and_states_are_those_of_jobs(self):
        objects = [*nodes(5), *gang("g", 2), *members("m", 2), pod("other/p"), job("big", 9)]
        text = simulate(objects)
        Path("dump.json").write_text(muster("simulate", "-f", "in.yaml", "-o", "json"))
        listed = json.loads(muster("jobs", "-A", "-f", "dump.json", "-o", "json"))["items"]
        self.assertEqual({name.replace("other/", ""): state for name, (state,) in cells(text, "STATE").items()},
                         {row["job"]: row["state"] for row in listed})

    def test_a_service_without_gpus_has_a_row(self):
        text = simulate([*nodes(1), service("Deployment", gpus=0)])
        self.assertEqual(cells(text, "PODS", "STATE"), {"deployment/s": ("2/2", "Running")})

    def test_a_gang_with_its_minimum_is_scheduled(self):
        text = simulate([*nodes(3), *gang("g", 2, 4)])
        self.assertEqual(cells(text, "PODS", "STATE"), {"podgroup/g": ("3/4", "Partial")})
        self.assertIn("\ngroups: 1 of 1 scheduled\n", text)

    def test_a_tree_has_its_groups_below_it(self):
        text = simulate([*nodes(3), *tree()], "-o", "wide")
        self.assertEqual(cells(text, "MIN", "PODS"),
                         {"compositepodgroup/t": ("2 groups", "0/4"), "├─a": ("2", "0/2"), "└─b": ("2", "0/2")})
        self.assertIn(LACK, table(text)["compositepodgroup/t"]["CAUSE"])

    def test_results(self):
        failing = pod("f")
        failing["metadata"]["annotations"] = {"simulate.muster/fail-at": "1m", "simulate.muster/exit-code": "7"}
        text = simulate([*nodes(6), job("j", 2, run=60), *members("m", 2, run=60), failing, pod("d", delete=60)])
        self.assertEqual(cells(text, "STATE", "CAUSE"), {
            "job/j": ("Completed", "-"), "podgroup/labels:m": ("Completed", "-"),
            "pod/f": ("Failed", "Error, exit code 7"), "pod/d": ("Cancelled", "its pods were deleted")})

    def test_a_missing_group_is_explained_once(self):
        text = simulate([*nodes(4), *gang("g", 2)[1:]], "--explain")
        self.assertEqual(text.count("  remedy "), 1)
        self.assertIn("the PodGroup g does not exist", table(text)["podgroup/g"]["CAUSE"])

    def test_a_job_without_a_trial_has_the_message_of_its_pod(self):
        rows = table(simulate([*nodes(1), *(pod(f"p{i}") for i in range(1003))]))
        causes = [row["CAUSE"] for row in rows.values() if row["STATE"] == "Waiting"]
        self.assertEqual((len(causes), sum(GPU in cause for cause in causes)), (1002, 1002))

    def test_only_a_terminal_cuts(self):
        name = "a-long-name-" * 10 + "end"
        self.assertIn(f"{name} does not exist", simulate([*nodes(1), pod("p", schedulingGroup={"podGroupName": name})]))
        terminal = Terminal(f"{shlex.quote(str(MUSTER))} simulate -f in.yaml")
        terminal.finish()
        self.assertRegex(terminal.screen, r"missing PodGroup: [^\n]*\.\.\.")


class Evictions(Case):
    def test_a_waiting_victim_names_its_preemptor(self):
        text = simulate([*nodes(1), job("low"), job("other/urgent", at=HOUR, rank="high")], "--until", "70m")
        self.assertEqual(cells(text, "STATE", "CAUSE"), {
            "job/low": ("Waiting", f"evicted at 1h for job/other/urgent; {LACK}"),
            "job/other/urgent": ("Running", "-")})

    def test_so_does_one_that_has_completed(self):
        text = simulate([*nodes(1), job("low", run=2 * HOUR), job("urgent", at=HOUR, run=60, rank="high")])
        self.assertEqual(cells(text, "STATE", "CAUSE")["job/low"], ("Completed", "evicted at 1h for job/urgent"))

    def test_bare_pods_are_gone(self):
        urgent = gang("urgent", 2, spec={"priorityClassName": "high"}, at=60, rank="high")
        victim = gang("g", 2, spec={"disruptionMode": {"all": {}}})
        text = simulate([*nodes(2), *victim, *urgent], "-o", "wide", "--explain")
        self.assertEqual(cells(text, "STATE", "CAUSE")["podgroup/g"], ("Evicted", "evicted at 1m for podgroup/urgent"))
        self.assertRegex(table(text, "POD")["g-0"]["CAUSE"], "^Preempted by podgroup .*urgent")
        self.assertNotIn("remedy", text)


main()
