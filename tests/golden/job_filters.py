"""`muster jobs --state`, `--node` and `--selector`, on files and with each kind of answer from a cluster."""

import json
import signal
import subprocess
import unittest

from job_list import refusal, rows
from published import MUSTER, jobs, muster, padding, serving
from stored_jobs import HOUR, MINUTE, Cluster, job, nodes, stored
from timeline import main

ALL = "train tune next paused"
SELECTIONS = {
    ("--state", "running"): "train tune",
    ("--state", "Waiting,SUSPENDED"): "next paused",
    ("--state", "failing"): "",
    ("--node", "n1"): "train",
    ("--node", "n0,n2"): "train tune",
    ("-l", "project=llm"): "train next paused",
    ("-l", "project!=llm"): "tune",
    ("-l", "role=worker"): "train paused",
    ("-l", "project=llm,role=worker", "--state", "running", "--node", "n0"): "train",
}


def labelled(objects, own, *of_pods):
    for item, labels in zip(objects, [own, *of_pods], strict=False):
        item["metadata"]["labels"] = labels
    return objects


def suspended(name, own, of_template):
    made = labelled(job(name, HOUR), own)[0] | {"status": {}}
    made["spec"]["suspend"] = True
    made["spec"]["template"]["metadata"] = {"labels": of_template}
    return [made]


def busy():
    return [*nodes(3),
            *labelled(job("a/train", 5 * HOUR, on=[0, 1], deadline=6 * HOUR), {"project": "llm"},
                      {"role": "leader"}, {"role": "worker"}),
            *labelled(job("a/tune", HOUR, on=[2], deadline=9 * HOUR), {"rank": "3"}, {"note": ""}),
            *labelled(job("a/next", 30 * MINUTE, deadline=HOUR), {"rank": "12"}, {"project": "llm"}),
            *suspended("a/paused", {"project": "llm"}, {"role": "worker"})]


def names(items):
    return " ".join(item["name"] for item in items)


class Files(unittest.TestCase):
    def test_a_filter_drops_rows_and_changes_none(self):
        whole = rows(Cluster(busy()))
        for flags, want in SELECTIONS.items():
            assert list(rows(Cluster(busy()), *flags).values()) == [whole[name] for name in want.split()], flags

    def test_the_syntax_of_selectors(self):
        for selector, want in {"": ALL, " role == leader ": "train", "role": "train paused", "! role": "tune next",
                               "role in (leader, x)": "train", "role notin(leader)": "tune next paused",
                               "note=": "tune", "note in ()": "tune", "note in (x,)": "tune", "rank>3": "next",
                               "rank<12": "tune", "project>1": "", "example.com/in": "", "in notin (in)": ALL,
                               "rank,project in (llm,x),!role": "next"}.items():
            assert " ".join(rows(Cluster(busy()), "--selector", selector)) == want, selector

    def test_a_job_below_a_cronjob_lends_it_its_labels(self):
        owner = {"apiVersion": "batch/v1", "kind": "CronJob", "name": "nightly", "uid": "u", "controller": True}
        for run in labelled(job("a/nightly-1", HOUR, on=[0]), {"x": "y"}), suspended("a/nightly-1", {"x": "y"}, {}):
            run[0]["metadata"]["ownerReferences"] = [owner]
            assert list(rows(Cluster(nodes(1), run), "-l", "x=y")) == ["nightly"]
            assert not rows(Cluster(nodes(1), run), "-l", "x!=y")

    def test_a_group_and_a_standalone_pod_have_their_labels(self):
        member, alone = job("a/member", HOUR, on=[0])[1], job("a/alone", HOUR, on=[1])[1]
        for pod in member, alone:
            del pod["metadata"]["ownerReferences"]
        member["spec"]["schedulingGroup"] = {"podGroupName": "g"}
        group = stored("scheduling.k8s.io/v1beta1", "PodGroup", "a/g",
                       spec={"schedulingPolicy": {"gang": {"minCount": 1}}})
        c = Cluster(nodes(2), labelled([group, alone, member], {"x": "group"}, {"x": "pod"}))
        assert [list(rows(c, "-l", f"x={value}")) for value in ("group", "pod")] == [["g"], ["alone-bbbbb"]]

    def test_labels_stay_in_their_namespace(self):
        c = Cluster(nodes(2), labelled(job("a/same", HOUR, on=[0]), {"x": "y"}), job("b/same", HOUR, on=[1]))
        assert [i["namespace"] for i in json.loads(c.run("jobs", "-l", "x", "-o", "json"))["items"]] == ["a"]

    def test_an_empty_node_and_a_deleted_one_are_known(self):
        c = Cluster(nodes(1), job("a/lost", HOUR, on=[7]))
        assert (list(rows(c, "--node", "n0")), list(rows(c, "--node", "n7"))) == ([], ["lost"])

    def test_bad_values(self):
        for flags, error in {
            ("--state", "running,wating"): 'invalid value "wating"; allowed: running, ending, starting, failing, '
                                           "partial, waiting, pending, suspended, evicted; did you mean waiting?",
            ("--state", ""): 'invalid value ""',
            ("--node", "n0,n9"): 'there is no node "n9"',
            ("--node", ""): '"" is not the name of a node',
            ("--node", "4:cpu=8"): "did you mean --nodes?",
            ("-l", "a=b,"): "expected a label key at the end",
            ("-l", "=b"): 'expected a label key before "=b"',
            ("-l", "a b"): 'expected =, !=, in, notin, < or > before "b"',
            ("-l", "a in b"): 'expected "(" before "b"',
            ("-l", "a in (b"): 'expected "," or ")" at the end',
            ("-l", "!a=b"): 'expected "," before "=b"',
            ("-l", "a=b c=d"): 'expected "," before "c=d"',
            ("-l", "a:b"): '"a:b" is not a label key',
            ("-l", "a=b*"): '"b*" is not a label value',
            ("-l", "a>b"): "need a whole number",
        }.items():
            assert error in refusal(Cluster(busy()), "jobs", *flags), flags


class Live(unittest.TestCase):
    def check(self, server, source):
        for flags, want in SELECTIONS.items():
            answer = jobs(server, *flags)
            assert (answer["source"], names(answer["items"])) == (source, want), flags
        assert '"n9" may not exist' in muster(server, "jobs", "-n", "a", "--node", "n9").stderr

    def test_published_answers(self):
        with serving(busy() + padding(97)) as server:
            self.check(server, "published")

    def test_the_rights_of_one_namespace(self):
        with serving(busy(), publish=False) as server:
            server.refusals = {"GET (?!/apis$|.*/namespaces/a/)": 403}
            self.check(server, "events")

    def test_a_state_that_only_the_published_answers_know(self):
        objects = [*nodes(1), *job("a/lost", HOUR, on=[7]), *padding(99)]
        with serving(objects) as server:
            state = jobs(server, "--fresh")["items"][0]["state"]
            assert state != "Running"
            assert names(jobs(server, "--state", state)["items"]) == "lost"
            assert not jobs(server, "--state", "running")["items"]

    def test_each_round_of_a_watch_is_filtered(self):
        words = "jobs", "-n", "a", "-l", "project=llm", "--state", "running", "--node", "n1,n2", "-w", "--interval=1s"
        with serving(busy(), publish=False) as server, subprocess.Popen(
                [MUSTER, *words, server.flag], stdout=subprocess.PIPE, text=True) as watch:
            try:
                shown = (line.split()[0] for line in watch.stdout if line.startswith("job/"))
                assert [next(shown), next(shown)] == ["job/train"] * 2
                server.put(labelled(job("a/tune", HOUR, on=[2]), {"project": "llm"})[0])
                assert {next(shown) for _ in range(5)} == {"job/train", "job/tune"}
            finally:
                watch.send_signal(signal.SIGINT)


if __name__ == "__main__":
    main()
