"""Every command names the cause that decides a wait, and lists the remedies by who must act."""

import json

from dra_forms import claimed, published
from timeline_dumps import ask, dump, exact
from timeline import HOUR, Case, Run, job, main, node, nodes, pod, team
from user_limits import by

DOWN = {"spec": {"taints": [{"key": "node.kubernetes.io/unreachable", "effect": "NoSchedule"}]}}
LACK = "not enough nvidia.com/gpu"


def task(name, size=1, at=0, hours=4, **how):
    return job(name, size, at, **exact(hours * HOUR), **how)


class Answer:
    """What the commands say about `a/fit` after an hour."""

    def __init__(self, *parts, edit=None, **how):
        self.run = Run(*parts, **how)
        objects = json.loads(dump(self.run, HOUR))
        for o in objects["items"] if edit else ():
            edit(o)
        self.dump = json.dumps(objects)
        self.rows = {r["name"].rpartition("/")[2]: r for r in json.loads(self.ask("jobs", "-A", "-o", "json"))["items"]}
        self.row = self.rows["fit"]
        self.cause = self.row["cause"]
        lines = map(json.loads, self.ask("explain", "-n", "a", "fit", "-o", "json").splitlines())
        self.explained = next(e for e in lines if e.get("shortCause") == self.cause)
        self.remedies = [(fix["actor"], fix["text"]) for fix in self.explained["fixes"]]
        effects = map(json.loads, self.run.text.splitlines())
        self.events = [e["note"] for e in effects if e.get("reason") == "WaitingToStart" and e["object"] == "a/fit"]

    def ask(self, *args):
        return ask(self.dump, *args)


class Order(Case):
    def test_the_rules_of_one_line(self):
        rivals = {
            "behind older jobs": task("a/x", at=5),
            "behind higher priorities": task("a/x", at=20, rank="meek"),
            LACK: task("a/x", at=20),
        }
        for cause, rival in rivals.items():
            got = Answer(nodes(1), task("a/run"), task("a/fit", at=9), rival)
            assert (got.cause, got.row["position"]) == (cause, 1 if cause == LACK else 2), got.row

    def test_a_colleagues_turn(self):
        own = by("ann", [task("a/main", at=30, hours=9), task("a/fit", at=40)])
        others = by("bob", [task("a/run"), task("a/x", at=50)])
        got = Answer(nodes(1), node("n1", at=60), own, others, teams=[team("a", 16)])
        assert got.cause == "behind colleagues' jobs", got.cause
        actors = [actor for actor, _ in got.remedies]
        assert actors == sorted(actors, key=["user", "team", "administrator"].index), actors
        assert any(actor == "user" and "stop job/main" in text for actor, text in got.remedies), got.remedies
        assert all("of user bob" in text for _, text in got.remedies if "job/run" in text and "stop" in text)

    def test_a_short_job_ahead_does_not_explain_a_long_wait(self):
        assert Answer(nodes(1), task("a/run", hours=11), task("a/x", at=5, hours=1), task("a/fit", at=9)).cause == LACK

    def test_the_user_label_is_offered(self):
        jobs = task("a/run"), task("a/long", hours=20), task("a/x", at=5), task("a/y", at=6), task("a/fit", at=9)
        first = Answer(nodes(2), *jobs, teams=[team("a", 16)]).explained["fixes"][0]
        labelled = Answer(nodes(2), *jobs[:-1], by("ann", jobs[-1]), teams=[team("a", 16)])
        assert (first["kind"], first["startsInSeconds"]) == ("nameUser", labelled.row["startsInSeconds"]), first

    def test_other_teams(self):
        jobs = task("a/main", hours=9), task("b/run"), task("a/fit", at=9), task("b/x", at=20)
        for guarantee, cause in (8, "behind guaranteed jobs"), (0, "behind other teams"):
            assert Answer(nodes(2), *jobs, teams=[team("a"), team("b", guarantee)]).cause == cause

    def test_a_limit_decides_only_beside_free_nodes(self):
        jobs = task("a/run"), task("a/x", at=5), task("a/fit", at=9)
        for count, cause in (1, "behind older jobs"), (3, "waits for the limit of queue a"):
            got = Answer(nodes(count), *jobs, teams=[team("a", limit=8)])
            assert got.cause == cause and "; 1 waiting job goes ahead" in got.explained["cause"], got.explained

    def test_a_class_that_never_preempts(self):
        got = Answer(nodes(1), task("b/run"), task("a/fit", at=9, rank="meek"), teams=[team("a", 8), team("b")])
        assert got.cause == "preemptionPolicy: Never", got.cause
        jobs = task("a/run", on="n0", rank="meek"), task("b/x", on="n1"), task("a/fit", at=9, rank="meek", on="n0")
        assert Answer(nodes(2), *jobs, teams=[team("a", 16), team("b")]).cause == LACK


class Nodes(Case):
    def test_a_reservation_is_blamed_only_by_a_job_that_would_fit(self):
        for size, cause in (1, "reserved for another job"), (2, "behind older jobs"):
            got = Answer(nodes(3), task("a/run", 2), task("a/x", 3, at=5), task("a/fit", size, at=900, hours=9))
            assert got.cause == cause, got.cause

    def test_a_dead_node_is_blamed_only_if_it_would_help(self):
        for state, cause in (DOWN, "nodes unhealthy"), ({"spec": {"unschedulable": True}}, "nodes cordoned"):
            for size, expected in (1, cause), (2, LACK):
                got = Answer(nodes(2), node("n9") | state, task("a/run", 2), task("a/fit", size, at=9))
                assert (got.cause, "n9" in got.explained["cause"]) == (expected, size == 1), got.explained["cause"]

    def test_a_selector(self):
        got = Answer(nodes(2), task("a/run", on="n0"), task("a/fit", at=9, on="n0"))
        assert got.cause == "selected nodes are busy", got.cause

    def test_a_job_beyond_the_cluster(self):
        got = Answer(nodes(2), task("a/fit", 3))
        assert got.cause == "larger than the cluster" and not got.explained.get("rules"), got.explained


class BehindTheLack(Case):
    def doctor(self, got):
        return " ".join(got.ask("doctor", "-A").split())

    def test_guarantees_beyond_the_cluster(self):
        teams = [team("a", 8), team("b", 16)]
        got = Answer(nodes(2), task("b/run", 2), task("a/fit", at=9), teams=teams)
        sums = "the guarantees add up to 24 nvidia.com/gpu, but the schedulable nodes have 16"
        assert got.cause == "guarantees exceed the cluster" and sums in got.explained["rules"][0], got.explained
        assert sums in self.doctor(got) and got.cause in self.doctor(got)
        assert Answer(nodes(2), task("b/run", 2), task("a/fit", 2, at=9), teams=teams).cause == LACK

    def test_protected_borrowers(self):
        for protection in {"minRuntime": "3h"}, {"reclaimable": False}:
            for guarantee, cause in (8, "borrowers are protected"), (4, LACK):
                teams = [team("a", guarantee), team("b", **protection)]
                got = Answer(nodes(1), task("b/run"), task("a/fit", at=9), teams=teams)
                assert got.cause == cause, got.explained
                assert ("protected borrowers" in self.doctor(got)) == (cause != LACK)

    def test_maintenance_is_blamed_only_if_its_nodes_would_help(self):
        closing = node("n9", labels={"scheduling.muster/maintenance-time": "1780282800"})  # at 3:00
        for size, cause in (1, "node maintenance"), (2, LACK):
            got = Answer(nodes(2), closing, task("a/run", 2), task("a/fit", size, at=9))
            assert got.cause == cause and "maintenance" in got.events[0], (got.cause, got.events)

    def test_free_nodes_without_another_device(self):
        for listed in {"rdma/ib": 0}, {}:
            machines, jobs = nodes(2), [task("a/run"), task("a/fit", at=9)]
            for o, amount in zip(machines, ({"rdma/ib": 1}, listed), strict=True):
                o["status"] = dict.fromkeys(("capacity", "allocatable"), o["status"]["allocatable"] | amount)
            for o in jobs:
                o["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"]["rdma/ib"] = 1
            got = Answer(machines, jobs)
            assert got.cause == "free nodes offer no rdma/ib", got.cause
            assert "n1 would do, but offers no rdma/ib" in self.doctor(got)
            assert any("device plugin for rdma/ib runs on n1" in text for _, text in got.remedies) == bool(listed)

    def test_the_event_names_the_rack_if_enough_is_free_in_total(self):
        machines = [node(f"n{i}", labels={"example.com/rack": f"r{i // 2}"}) for i in range(4)]
        gang = task("a/fit", 2, at=9)
        gang["metadata"]["annotations"]["scheduling.muster/topology-key"] = "example.com/rack"
        for busy, end in ((0, 2), "gpu in one rack"), ((0, 1, 2), "gpu"):
            got = Answer(machines, [task(f"a/run{i}", on=f"n{i}") for i in busy], gang)
            assert got.events[0].endswith(f"not enough free nvidia.com/{end}"), got.events

    def test_the_event_names_fragmentation(self):
        for gpus in 4, 5:
            got = Answer(nodes(2), [task(f"a/run{i}", gpus=gpus, on=f"n{i}") for i in (0, 1)], task("a/fit", at=9))
            assert ("fragmented" in got.events[0]) == ("fragmented" in got.cause) == (gpus == 4), got.events


class Stuck(Case):
    def test_a_pod_that_never_ends(self):
        def hang(o):
            if o["metadata"]["name"] == "old":
                o["metadata"]["deletionTimestamp"] = "2026-06-01T00:10:00Z"

        for others, start in ([], None), ([node("n1"), task("a/run")], "2026-06-01T04:00:00Z"):
            got = Answer(nodes(1), pod("a/old", nodeName="n0"), others, task("a/fit", at=9), edit=hang)
            assert (got.cause, got.row.get("expectedStart")) == ("behind a stuck pod", start), got.row
            assert "stuck on n0" in got.explained["cause"]
            assert not any("evicts pod/old" in text for _, text in got.remedies), got.remedies
            assert ("0 blockers" in got.ask("doctor", "-A")) == bool(start)

    def test_only_an_array_surely_starts_when_it_ends(self):
        for completions, sure in (2, False), (4, True):
            half = task("a/fit", 2, gpus=5, nodeSelector={"model": "N"})
            half["metadata"]["annotations"] = {}
            half["spec"]["completions"] = completions
            got = Answer(node("n0"), node("n1") | DOWN, node("m0"), half, gangEvidence=False)
            proviso = got.explained["start"]["text"].endswith("if its pods are independent")
            assert (not proviso, "0 blockers" in got.ask("doctor", "-A")) == (sure, sure), got.explained

    def test_a_sweep_of_small_pods_or_a_job_behind_another_is_no_blocker(self):
        for size, gpus, others in (12, 1, []), (2, 8, [node("n1"), task("a/run", hours=6)]):
            half = task("a/fit", size, 9, gpus=gpus)
            del half["metadata"]["annotations"]["scheduling.muster/gang"]
            got = Answer(nodes(1), others, half, gangEvidence=False)
            proviso = got.explained["start"]["text"].endswith("if its pods are independent")
            assert "0 blockers" in got.ask("doctor", "-A") and proviso == (gpus == 8), got.explained

    def test_drivers_without_executors_block_each_other(self):
        pods = []
        for name in "fit", "x":
            driver, executor = pod(f"a/{name}", 0, 30), pod(f"a/{name}e", 0, 8, at=9)
            driver["metadata"]["uid"] = name
            owner = {"apiVersion": "v1", "kind": "Pod", "name": name, "uid": name, "controller": True}
            executor["metadata"]["ownerReferences"] = [owner]
            pods += driver, executor
        text = " ".join(ask(dump(Run(nodes(1), pods), HOUR), "doctor", "-A").split())
        assert "block each other" in text and "0 blockers" not in text, text


class Words(Case):
    def test_the_event_has_one_cause_and_no_time(self):
        got = Answer(nodes(2), task("a/run", 2, cpu=60), task("a/fit", 2, at=9, cpu=60))
        assert got.events and all("nvidia.com/gpu" in e and "cpu" not in e and "2026" not in e for e in got.events)
        assert (got.rows["run"]["secondsLeft"], got.rows["run"]["nodes"]) == (3 * HOUR, ["n0", "n1"])

    def test_nodes_without_gpus_do_not_hide_a_lack_of_cpu(self):
        system = [node(f"s{i}", gpus=0) for i in range(3)]
        got = Answer(nodes(1), system, task("a/run", gpus=1, cpu=60), task("a/fit", at=9, gpus=1, cpu=9))
        assert "not enough free cpu" in got.events[0], got.events

    def test_the_event_names_a_dead_node(self):
        got = Answer(nodes(1), node("n1") | DOWN, task("a/run"), task("a/fit", at=9, on="n1"))
        assert "a node is down" in got.events[0], got.events

    def test_a_suspended_job(self):
        held = task("a/fit")
        held["spec"]["suspend"] = True
        held["metadata"] |= {"uid": "1", "resourceVersion": "1", "creationTimestamp": "2026-06-01T00:00:00Z"}
        Run(nodes(1), pod("a/x"))
        assert "is suspended" in ask(json.dumps(held), "forecast", "--nodes", "1:cpu=8", "-n", "a", "job/fit")


class IdleGpus(Case):
    def answer(self, resource, size, form=list):
        """Three nodes have no free GPU, and two have only 24 of their 64 units of the resource."""
        machines = nodes(5)
        hogs = [task(f"a/etl{i}", gpus=0, on=f"n{i}") for i in (3, 4)]
        waiting = [task("a/fit", size, at=9), task("a/next", size, at=10)]
        for o in machines:
            o["status"]["allocatable"][resource] = 64
        for o in hogs + waiting:
            o["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"][resource] = 40
        return Answer(form(machines + [task(f"a/run{i}", on=f"n{i}") for i in range(3)] + hogs + waiting))

    def test_what_their_nodes_lack_is_named(self):
        for resource, size in ("cpu", 1), ("cpu", 2), ("memory", 2):
            got = self.answer(resource, size)
            text = f"not enough free {resource} on the nodes with free GPUs"
            assert got.cause == f"not enough {resource}" and text in got.explained["cause"], got.explained
            assert got.events[0] == f"place 1 of 2 in line: {text}", got.events
            assert f"place 2 of 2 in line: {text}" in got.run.text

    def test_idle_dra_devices_are_not_blamed(self):
        for form in published, claimed:
            for resource, size in ("cpu", 1), ("memory", 2):
                got = self.answer(resource, size, form)
                text = f"not enough free {resource} on the nodes with free "
                assert got.cause == f"not enough {resource}" and text in got.explained["cause"], got.explained
                assert text in got.events[0], got.events

    def test_busy_dra_devices_are_blamed_although_cores_lack_too(self):
        for form in published, claimed:
            full = [*nodes(2), task("a/run", 2, cpu=40), task("a/fit", at=9, cpu=40)]
            for got in Answer(form(full)), self.answer("cpu", 3, form):
                assert got.cause == "not enough nvidia.com/gpu", got.cause
                assert got.events[0].endswith("not enough free devices for its claims"), got.events

    def test_idle_dra_devices_of_another_model_do_not_count(self):
        def choosy(objects):
            objects = claimed(objects)
            for o in objects:
                for device in o["spec"]["devices"] if o["kind"] == "ResourceSlice" else ():
                    device["attributes"] = {"fast": {"bool": o["spec"]["nodeName"] < "n3"}}
            request = objects[0]["spec"]["spec"]["devices"]["requests"][0]["exactly"]
            request["selectors"] = [{"cel": {"expression": "device.attributes['gpu.nvidia.com'].fast"}}]
            return objects

        got = self.answer("cpu", 1, choosy)
        assert got.cause == "not enough nvidia.com/gpu" and "cpu" not in got.events[0], (got.cause, got.events)

    def test_a_smaller_request_is_a_remedy(self):
        remedies = self.answer("cpu", 2).remedies
        assert any("request at most 24 cpu" in text for _, text in remedies), remedies

    def test_a_stop_that_frees_gpus_is_not_said_to_free_cores(self):
        stops = [text for _, text in self.answer("cpu", 1).remedies if "stop job/run" in text]
        assert stops and all(text.startswith("free capacity on ") for text in stops), stops

    def test_too_few_of_them_remain_the_cause(self):
        got = self.answer("cpu", 3)
        assert got.cause == LACK and got.events[0].endswith("free nvidia.com/gpu"), (got.cause, got.events)


class Autoscalers(Case):
    def test_only_a_cluster_that_has_one_hears_of_it(self):
        jobs = task("b/run", 2), task("a/first", 2, at=HOUR - 90), task("a/fit", 2, at=HOUR - 60)
        for labels in {}, {"karpenter.sh/nodepool": "p"}:
            got = Answer(nodes(1), node("n1", labels=labels), *jobs, teams=[team("a", limit=24), team("b")])
            assert "no more nodes" in got.dump
            assert got.events[0].endswith("line: not enough free nvidia.com/gpu"), got.events
            notes = [e.get("note", "") for e in map(json.loads, got.run.text.splitlines())]
            assert any("no more nodes" in note for note in notes) == bool(labels), notes
            text = json.dumps(got.explained)
            assert ("autoscalers" in text or "no more nodes" in text) == bool(labels), text

    def test_no_command_mentions_one_on_a_fixed_cluster(self):
        for size in 1, 2:
            jobs = task("b/run", 2), task("a/first", size, at=HOUR - 90), task("a/fit", size, at=HOUR - 60)
            whole = json.loads(dump(Run(nodes(2), *jobs, teams=[team("a", limit=12 * size), team("b")]), HOUR))
            without_nodes = whole | {"items": [o for o in whole["items"] if o["kind"] != "Node"]}
            assert "no more nodes" in json.dumps(without_nodes)
            for objects in whole, without_nodes:
                for command in "jobs", "explain", "forecast", "status":
                    text = ask(json.dumps(objects), command, "-A", "-o", "json")
                    assert "fit" in text and "no more nodes" not in text, (command, text)


class OwnPods(Case):
    def ask(self, kind, api, command, *flags):
        """Two pods of one owner run until the second hour, and the third waits."""
        steps = [pod(f"a/fit-{i}", gpus=4, **exact(2 * HOUR)) for i in range(3)]
        objects = json.loads(dump(Run(nodes(1), steps), HOUR))
        owner = {"apiVersion": api, "kind": kind, "name": "fit", "uid": "1", "controller": True}
        for o in objects["items"]:
            if o["kind"] == "Pod":
                o["metadata"]["ownerReferences"] = [owner]
        return ask(json.dumps(objects), command, "-A", *flags)

    def test_the_steps_of_a_workflow_follow_each_other(self):
        for owner in ("Workflow", "argoproj.io/v1alpha1"), ("Sweep", "example.com/v1"):
            (item,) = json.loads(self.ask(*owner, "forecast", "-o", "json"))["items"]
            assert item["expectedStart"].startswith("2026-06-01T02:00"), item
            findings = json.loads(self.ask(*owner, "doctor", "-o", "json"))["findings"]
            assert all(f["level"] != "blocker" for f in findings), findings

    def test_the_large_pods_of_a_job_may_need_each_other(self):
        assert "when one of its pods ends, if its pods are independent" in self.ask("Job", "batch/v1", "forecast")


if __name__ == "__main__":
    main()
