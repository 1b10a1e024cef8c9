"""`muster top users`, and `top nodes` with names or with --unavailable."""

import copy
import json
import unittest
from collections import Counter

from job_list import refusal
from published import PRESENT, muster, serving
from stored_jobs import GPU, HOUR, MINUTE, Cluster, by, date, job, nodes
from timeline import main


def cells(text):
    return [" ".join(line.split()) for line in text.splitlines()]


def shared():
    return [*nodes(4), *by("ana", job("a/train", 5 * HOUR, on=[0, 1])), *by("ana", job("b/tune", HOUR, on=[2], gpus=2)),
            *by("bo", job("a/big", MINUTE, size=3)), *by("bo", job("a/small", HOUR, on=[2], gpus=1)),
            *job("c/prepare", HOUR, on=[3], gpus=0), *by("cy", job("a/done", 9 * HOUR, on=[3], ran=HOUR))]


class Users(unittest.TestCase):
    def check_sums(self, run):
        want = Counter()
        for row in json.loads(run("jobs", "-o", "json"))["items"]:
            want.update({(row["user"], key): row.get(key, 1) for key in ("jobs", "gpus", "gpusInUse")})
        users = json.loads(run("top", "users", "-o", "json"))["users"]
        assert want and {(u["name"], key): u[key] for u in users for key in ("jobs", "gpus", "gpusInUse")} == dict(want)

    def test_the_table(self):
        assert cells(Cluster(shared()).run("top", "users")) == [
            "USER JOBS GPUS IN-USE AWAITED", "ana 2 18 18 0", "bo 2 25 1 24", "c 1 0 0 0", "(all) 5 43 19 24"]
        c, empty = Cluster(shared()), Cluster(nodes(1))
        assert cells(c.run("top", "users", "-n", "b"))[1:] == ["ana 1 2 2 0", "(all) 1 2 2 0"]
        assert c.stderr.endswith("\nOnly the jobs of namespace b count.\n")
        assert "gpusAwaited: 24" in Cluster(shared()).run("top", "users", "-o", "yaml")
        assert (empty.run("top", "users"), empty.stderr) == ("", "no jobs found\n")

    def test_the_sums_are_those_of_jobs_also_while_a_pod_is_replaced(self):
        owner, leaving = by("ana", job("a/moving", HOUR, on=[3]))
        leaving["metadata"]["deletionTimestamp"] = date(20)
        successor = by("ana", job("a/moving", 10))[1]
        successor["metadata"] |= {"name": "moving-ccccc", "uid": "successor"}
        self.check_sums(Cluster(shared(), [owner, leaving, successor]).run)

    def test_a_cluster_and_the_rights_of_one_namespace(self):
        with serving(shared(), publish=False) as server:
            self.check_sums(lambda *words: muster(server, *words, "-A").stdout)
            server.refusals = {"GET (?!/apis$|.*/namespaces/a/)": 403}
            self.check_sums(lambda *words: muster(server, *words, "-n", "a").stdout)


def damaged():
    made = [copy.deepcopy(node) for node in nodes(9)]
    made[1]["spec"] = {"unschedulable": True}
    made[2]["spec"] = {"unschedulable": True}
    made[2]["status"]["conditions"][0]["status"] = "False"
    made[3]["spec"] = {"taints": [{"key": "example.com/gpu-error", "effect": "NoSchedule"}]}
    made[4]["metadata"]["labels"] = {"scheduling.muster/maintenance-time": str(int(PRESENT) - MINUTE)}
    made[5]["status"]["capacity"] = {GPU: "9"}
    made[6]["spec"] = {"taints": [{"key": GPU, "effect": "NoSchedule"}]}
    made[7]["metadata"]["labels"] = {"scheduling.muster/maintenance-time": str(int(PRESENT) + 999 * HOUR)}
    return Cluster(made, job("a/train", HOUR, on=[0, 1], gpus=6))


class Nodes(unittest.TestCase):
    def rows(self, *words):
        return {n["name"]: n for n in json.loads(damaged().run("top", *words, "-o", "json"))["nodes"]}

    def test_names_select_rows_and_the_total_is_theirs(self):
        whole = self.rows()
        assert self.rows("nodes", "n8", "n0", "n8") == {name: whole[name] for name in ("n0", "n8")}
        assert cells(damaged().run("top", "nodes", "n8", "n0"))[3:] == [
            "(all 2) 1/198 0% 0/128 0% - - 6/16 37% -", "", f"{GPU}: 10 free on 2 nodes, at most 8 on one (n8)"]

    def test_unavailable_nodes_have_their_reasons(self):
        why = {"n1": "cordoned", "n2": "cordoned; not ready", "n3": "example.com/gpu-error",
               "n4": f"maintenance at {date(-MINUTE)}", "n5": "1 device lost"}
        assert {name: row["unavailable"] for name, row in self.rows("--unavailable").items()} == why
        head, *lines = damaged().run("top", "nodes", "--unavailable").splitlines()
        assert {line.split()[0]: line[head.index("WHY"):] for line in lines} == why | {"(all": "-"}
        assert list(self.rows("nodes", "n0", "n1", "--unavailable")) == ["n1"]
        assert damaged().run("top", "nodes", "n0", "--unavailable") == "no unavailable nodes\n"

    def test_only_the_capacity_that_is_held_on_the_selected_nodes_is_listed(self):
        waiting = job("a/next", MINUTE)
        waiting[1]["status"]["nominatedNodeName"] = "n1"
        c = Cluster(nodes(2), waiting)
        assert ["HELD BY" in c.run("top", "nodes", name) for name in ("n0", "n1")] == [False, True]

    def test_bad_arguments(self):
        for words, error in {"nodes n0 n99": 'there is no node "n99"', "nodes dump.yaml": "files are given with -f",
                             "groups n0": "only top nodes takes names", "jobs train": 'invalid argument "jobs"',
                             "users --unavailable": "only for top nodes", "--unavailable --by rack": "without --by",
                             "users --sort-by cpu": "without --by or --sort-by",}.items():
            assert error in refusal(damaged(), "top", *words.split()), words


if __name__ == "__main__":
    main()
