#!/usr/bin/env python3
"""Cases in which the commands once named different starts, sizes, jobs or causes, or left out the deciding fact."""

import json
import os
import subprocess
import unittest
from pathlib import Path

import timeline
from stored_jobs import GPU, MINUTE, Cluster, date, job, nodes, queues, stored
from timeline import HOUR, main, team

MIG = "nvidia.com/mig-3g.40gb"
QUEUE = "scheduling.muster/queue"
USER = "scheduling.muster/user"


def rows(cluster, *flags):
    return {row["job"]: row for row in json.loads(cluster.run("jobs", "-A", "-o", "json", *flags))["items"]}


def pod_specs(objects):
    """Returns the specs of a Job's template and of its pods."""
    return [objects[0]["spec"]["template"]["spec"], *(pod["spec"] for pod in objects[1:])]


def with_spec(objects, **fields):
    for spec in pod_specs(objects):
        spec |= fields
    return objects


def with_settings(teams, **settings):
    return queues(*teams, args=json.dumps({"source": "ConfigMap", "reclaim": "Guarantee"} | settings))


def labelled(machines, key, values):
    for machine, value in zip(machines, values, strict=True):
        machine["metadata"]["labels"] = {key: value}
    return machines


def sweep(deadline):
    """Two of six tasks have run for an hour. The input lists the youngest first."""
    owner, *pods = job("a/fit", HOUR, size=6, gpus=4, deadline=deadline, total=6)
    for i, pod in enumerate(pods[2:]):
        pod["metadata"]["creationTimestamp"] = date(i - HOUR)
    for pod in pods[:2]:
        pod["spec"]["nodeName"], pod["status"] = "n0", {"phase": "Running", "startTime": date(-HOUR)}
    return [owner, *reversed(pods)]


class Starts(unittest.TestCase):
    def test_tasks_that_declare_their_ends_give_the_next_start(self):
        c = Cluster(nodes(2), job("b/long", HOUR, on=[1], deadline=20 * HOUR), sweep(2 * HOUR))
        assert c.waits() == [("fit", 60)] and rows(c)["job/fit"]["startsInSeconds"] == HOUR
        text = c.explain("a/fit")
        assert f"in about 1h, at {date(HOUR)}, when one of its pods ends, if its pods are independent" in text, text
        assert "job/b/long to end" not in text and "job/fit to end" not in text, text

    def test_no_task_has_a_start_if_the_next_has_none(self):
        c = Cluster(nodes(1), job("a/old", 9 * HOUR, on=[0], ran=3 * HOUR), sweep(0))
        assert c.waits() == [("fit", None)] and "expectedStart" not in rows(c)["job/fit"]
        assert "they may be waiting for it" in c.explain("a/fit")

    def test_a_task_without_a_start_does_not_hide_that_of_the_next(self):
        """The first waiting task follows one of its own job, and the second follows job/long."""
        owner, *pods = job("a/fit", HOUR, size=3, total=3)
        pods[0]["spec"]["nodeName"], pods[0]["status"] = "n0", {"phase": "Running", "startTime": date(-HOUR)}
        c = Cluster(nodes(2), job("a/old", 9 * HOUR, on=[0], ran=3 * HOUR),
                    job("b/long", HOUR, on=[1], deadline=4 * HOUR), [owner, *pods])
        assert c.waits() == [("fit", 180)] and rows(c)["job/fit"]["expectedStart"] == date(3 * HOUR), c.waits()
        text = c.explain("a/fit")
        assert f"at {date(3 * HOUR)}, when job/b/long ends" in text and "no estimate" not in text, text

    def test_a_job_that_fits_starts_now_in_every_command(self):
        c = Cluster(nodes(1), job("a/fit", MINUTE))
        assert c.answer("a/fit")["expectedStart"] == rows(c)["job/fit"]["expectedStart"] == date()
        assert f"start    now, at {date()}, unless this cause lasts" in c.explain("a/fit", "-o", "wide")
        assert "it fits" in c.explain("a/fit") and "  start " not in c.explain("a/fit")

    def test_a_wait_for_an_eviction_says_so(self):
        teams = queues(team("a", 8), team("b", minRuntime="2h"))
        c = Cluster(nodes(1), teams, job("b/run", HOUR, on=[0], deadline=9 * HOUR), job("a/fit", MINUTE))
        text = c.explain("a/fit")
        assert "when job/b/run is evicted" in text and "for job/b/run to be evicted" in text, text


class Sizes(unittest.TestCase):
    def test_a_partition_counts_as_its_part_of_a_card(self):
        def partitioned(objects):
            for spec in pod_specs(objects):
                spec["containers"] = [{"name": "c", "image": "i", "resources": {"limits": {MIG: "1"}}}]
            return objects

        (machine,) = nodes(1)
        machine["status"]["allocatable"] = {"pods": "9", MIG: "1"}
        held = partitioned(job("a/held", MINUTE))[0]
        held["spec"]["suspend"], held["status"] = True, {}
        c = Cluster([machine, held], partitioned(job("a/run", HOUR, on=[0])), partitioned(job("a/fit", MINUTE)))
        assert [row["gpus"] for row in rows(c).values()] == [0.5] * 3, rows(c)
        assert [item["gpus"] for item in c.forecast()["items"]] == [0.5]


def driven(driver, executors):
    """Returns the pods as those of an application of spark-submit."""
    driver["metadata"] |= {"name": "etl-driver", "uid": "etl", "ownerReferences": []}
    for pod in executors:
        pod["metadata"]["ownerReferences"] = [
            {"apiVersion": "v1", "kind": "Pod", "name": "etl-driver", "uid": "etl", "controller": True}]
    return [driver, *executors]


class Names(unittest.TestCase):
    def test_files_are_searched_in_all_namespaces(self):
        c = Cluster(nodes(2), job("a/fit", HOUR, on=[0, 1]), job("b/done", HOUR, on=[0], ran=MINUTE))
        for name, ns in ("job/fit", "a"), ("pod/fit-bbbbb", "a"), ("podgroup/job-fit", "a"), ("job/done", "b"):
            assert c.run("explain", name) == c.run("explain", name, "-n", ns), name

    def test_a_name_in_two_namespaces_is_ambiguous_unless_one_is_default(self):
        both = job("a/fit", MINUTE), job("b/fit", MINUTE)
        done = subprocess.run([os.environ["MUSTER"], "explain", "job/fit", "-f", "-"], text=True, check=False,
                              input=Cluster(nodes(1), *both).text, capture_output=True)
        assert done.returncode == 2 and "choose job/fit -n a, or job/fit -n b" in done.stderr, done
        assert Cluster(nodes(1), *both, job("default/fit", MINUTE)).answer("fit")["namespace"] == "default"

    def test_a_gated_member_is_listed_with_its_gang(self):
        pods = job("a/fit", MINUTE, size=3)[1:]
        for pod in pods:
            del pod["metadata"]["ownerReferences"]
            pod["metadata"]["labels"] = {timeline.GANG + "name": "fit", timeline.GANG + "min-available": "3"}
        pods[0]["spec"] = pods[0]["spec"] | {"schedulingGates": [{"name": "example.com/hold"}]}
        c = Cluster(nodes(3), pods)
        listed = [(item["job"], item["pods"], item["gpus"]) for item in [*rows(c).values(), *c.forecast()["items"]]]
        assert listed == [("podgroup/labels:fit", 3, 24)] * 2, listed

    def test_a_driver_stands_for_its_application(self):
        executors = [job("a/exec0", HOUR, on=[0])[1], job("a/exec1", HOUR)[1]]
        application = driven(job("a/etl", HOUR, on=[0], gpus=0)[1], executors)
        for pods, counts in (application, "3 pods, 2 bound"), (application[1:], "2 pods, 1 bound"):
            c = Cluster(nodes(1), queues(team("a"), team("b", 8)), pods)
            assert rows(c)["pod/etl-driver"]["state"] == "Partial"
            text = c.run("explain", "pod/etl-driver")
            assert c.code == 3 and text.startswith(f"Pod a/exec1-bbbbb: not enough free {GPU}"), text
            assert f"Pod a/etl-driver: {counts}, 1 pending" in text, text
            assert json.loads(c.run("explain", "pod/etl-driver", "-o", "json"))["risk"]["borrows"]


def finished(name, at, hours, gpus, labels=None, owner=None):
    """Returns a pod that started `at` hours after date(-20 * HOUR)."""
    pod = job(f"a/{name}", (20 - at) * HOUR, on=[0], gpus=gpus, ran=hours * HOUR)[1]
    owners = [{"apiVersion": "v1", "kind": "Pod", "name": owner, "uid": owner, "controller": True}] if owner else []
    pod["metadata"] |= {"name": name, "uid": name, "labels": labels or {}, "ownerReferences": owners}
    return pod


class History(unittest.TestCase):
    SPANS = (0, 4), (0, 1), (2, 2), (2, 2)  # Two executors run at first. One goes, and two more join the other.

    def muster(self, *words):
        return subprocess.run([os.environ["MUSTER"], *words], capture_output=True, text=True, check=False)

    def listed(self, text):
        Path("source").write_text(text)
        jobs = json.loads(self.muster("history", "-A", "-f", "source", "-o", "json").stdout)["jobs"]
        return [(item["job"], item["gpus"], item["gpuHours"]) for item in jobs]

    def test_an_application_is_one_job_of_the_log(self):
        pods = [timeline.pod(f"a/exec{i}", gpus=2, at=9 + at * HOUR, run=hours * HOUR)
                for i, (at, hours) in enumerate(self.SPANS)]
        objects = [*timeline.nodes(1), *driven(timeline.pod("a/etl-driver", gpus=0, run=5 * HOUR), pods)]
        Path("in.json").write_text("\n".join(map(json.dumps, objects)))
        log = self.muster("simulate", "-f", "in.json", "-v", "2").stderr
        assert self.listed(log) == [("pod/etl-driver", 6, 18)]

    def test_an_application_is_one_job_of_its_pods(self):
        pods = [job(f"a/exec{i}", (5 - at) * HOUR, on=[0], gpus=2, ran=hours * HOUR)[1]
                for i, (at, hours) in enumerate(self.SPANS)]
        driver, *_ = driven(job("a/etl", 5 * HOUR, on=[0], gpus=0, ran=4 * HOUR)[1], pods)
        for objects in [driver, *pods], pods:
            assert self.listed(Cluster(objects).text) == [("pod/etl-driver", 6, 18)]
        driver["metadata"]["ownerReferences"] = [{"apiVersion": "sparkoperator.k8s.io/v1beta2", "name": "etl",
                                                  "kind": "SparkApplication", "uid": "s", "controller": True}]
        assert self.listed(Cluster([driver, *pods]).text) == [("sparkapplication/etl", 6, 18)]

    def columns(self, objects, keys, *words):
        Path("source").write_text(Cluster(objects).text)
        jobs = json.loads(self.muster("history", "-A", "-f", "source", "-o", "json", *words).stdout)["jobs"]
        return [tuple(item[key] for key in keys.split()) for item in jobs]

    def test_the_pods_of_a_hub_keep_their_users_and_queues(self):
        for label, key in (USER, "user"), (QUEUE, "team"):
            pods = [finished("x", 1, 2, 4, {label: "alice"}, "hub"), finished("y", 10, 2, 1, {label: "bob"}, "hub")]
            want = [("pod/x", "alice", 8), ("pod/y", "bob", 2)]
            assert self.columns(pods, f"job {key} gpuHours") == want
            assert self.columns([finished("hub", 0, 12, 0), *pods], f"job {key} gpuHours") == [
                ("pod/hub", "a", 0), *want]

    def test_a_driver_keeps_its_own_gpu_hours(self):
        for label, key in (USER, "user"), (QUEUE, "team"):
            for gpus, want in (1, [("pod/d", "alice", 10), ("pod/x", "bob", 8)]), (0, [("pod/d", "bob", 8)]):
                pods = [finished("d", 0, 10, gpus, {label: "alice"}), finished("x", 4, 1, 8, {label: "bob"}, "d")]
                assert self.columns(pods, f"job {key} gpuHours") == want

    def test_the_drivers_of_a_hub_keep_their_executors(self):
        pods = [finished("d", 0, 9, 0, owner="hub"), finished("e", 1, 9, 0, owner="hub"),
                finished("x", 2, 2, 4, {USER: "alice"}, "d"), finished("y", 3, 2, 1, {USER: "bob"}, "e")]
        assert self.columns(pods, "job user gpuHours") == [("pod/d", "alice", 8), ("pod/e", "bob", 2)]

    def test_executors_keep_their_queue_beside_that_of_a_job(self):
        owner, driver = job("a/etl", 20 * HOUR, on=[0], gpus=0, ran=10 * HOUR)
        owner["metadata"]["labels"] = {QUEUE: "cpu"}
        executor = finished("x", 4, 1, 8, {QUEUE: "gpu"}, driver["metadata"]["name"])
        assert self.columns([owner, driver, executor], "job team gpuHours") == [("job/etl", "gpu", 8)]

    def test_an_application_runs_while_any_of_its_pods_does(self):
        for gpus in 1, 0:
            pods = [finished("d", 0, 10, gpus), finished("x", 4, 1, 8, owner="d")]
            assert self.columns(pods, "submit start end") == [(date(-20 * HOUR), date(-20 * HOUR), date(-10 * HOUR))]
            for since, until, hours, executor_hours in (0, 20, 10, 1), (0, 4, 4, 0), (3, 6, 3, 1), (4.5, 20, 5.5, 0.5):
                period = "--since", date(int((since - 20) * HOUR)), "--until", date((until - 20) * HOUR)
                assert self.columns(pods, "runSeconds gpuHours", *period) == [
                    (hours * HOUR, gpus * hours + 8 * executor_hours)], (gpus, period)

    def test_a_gap_between_executors_is_no_run_time(self):
        pods = [finished(f"x{at}", at, 2, 2, owner="d") for at in (0, 1, 6)]
        assert self.columns(pods, "runSeconds gpuHours") == [(5 * HOUR, 12)]

    def test_the_name_of_a_pod_selects_its_application(self):
        pods = [finished("d", 0, 10, 0), finished("x", 4, 1, 8, owner="d"), finished("y", 5, 1, 2, owner="d"),
                finished("other", 0, 1, 1)]
        pods[0]["metadata"]["ownerReferences"] = [{"apiVersion": "sparkoperator.k8s.io/v1beta2", "name": "etl",
                                                   "kind": "SparkApplication", "uid": "s", "controller": True}]
        for name in "etl", "d", "x", "pod/y":
            assert self.columns(pods, "job gpuHours", name) == [("sparkapplication/etl", 10)], name
        assert self.columns(pods, "job", "job/x") == []


class NeverFits(unittest.TestCase):
    def check(self, machines, gang, short, *facts):
        """The scheduler's condition and the commands come to the same verdict."""
        c = Cluster(machines, gang)
        answer = c.answer("a/fit")
        assert rows(c)["job/fit"]["cause"] == answer["shortCause"] == short and not answer.get("rules"), answer
        assert all(fact in answer["cause"] for fact in facts), answer["cause"]
        bound = "every domain" if "rack" in short else "the cluster"
        assert f"the job exceeds {bound}: even when empty" in c.run("simulate", "-o", "effects")

    def test_pods_that_leave_remainders(self):
        self.check(nodes(2), job("a/fit", MINUTE, size=3, gpus=5), "larger than the cluster", "hold 2 of its 3 pods")

    def test_a_selector(self):
        gang = with_spec(job("a/fit", MINUTE, size=3), nodeSelector={"zone": "x"})
        self.check(labelled(nodes(4), "zone", "xxyy"), gang, "selected nodes are too few", "zone=x", "2 of its 3 pods")

    def test_a_taint(self):
        machines = nodes(4)
        for machine in machines[2:]:
            machine["spec"] = {"taints": [{"key": "team", "value": "b", "effect": "NoSchedule"}]}
        self.check(machines, job("a/fit", MINUTE, size=3), "untainted nodes are too few", "2 nodes are tainted")

    def test_a_rack_beside_a_node_that_lacks_the_label(self):
        machines = nodes(5)
        labelled(machines[:4], "rack", "xxyy")
        gang = job("a/fit", MINUTE, size=4)
        gang[0]["metadata"]["annotations"]["scheduling.muster/topology-key"] = "rack"
        self.check(machines, gang, "larger than any rack", "n4 lacks the label rack")

    def test_a_cordon_stays_the_cause(self):
        machines = nodes(3)
        machines[2]["spec"] = {"unschedulable": True}
        self.check(machines, job("a/fit", MINUTE, size=3), "nodes cordoned", "n2 is cordoned")

    def test_another_pool_of_the_queue_may_be_large_enough(self):
        teams = with_settings([team("a", pools=["A", "H"])], poolLabel="model")
        busy = with_spec(job("a/run", HOUR, on=[1, 2], deadline=2 * HOUR), nodeSelector={"model": "H"})
        c = Cluster(labelled(nodes(3), "model", "AHH"), teams, busy, job("a/fit", MINUTE, size=2))
        assert rows(c)["job/fit"]["cause"] == f"not enough {GPU}", rows(c)


class Causes(unittest.TestCase):
    def test_victims_of_a_trial_do_not_terminate(self):
        c = Cluster(nodes(2), job("a/run", HOUR, on=[0, 1], deadline=9 * HOUR), job("a/fit", HOUR),
                    job("a/urgent", MINUTE, priority=9))
        causes = [rows(c)[name]["cause"] for name in ("job/urgent", "job/fit")]
        assert causes == ["would evict 2 pods", f"not enough {GPU}"] and "terminating" not in c.explain("a/fit"), causes

    def test_only_the_next_jobs_wait_for_a_terminating_pod(self):
        old = job("a/old", HOUR, on=[0])[1]
        old["metadata"]["deletionTimestamp"] = date(20)
        waiting = [job(f"a/w{i}", MINUTE - i, deadline=HOUR, gpus=4) for i in range(3)]
        listed = rows(Cluster(nodes(1), [old], *waiting))
        causes = [listed[f"job/w{i}"]["cause"] for i in range(3)]
        assert causes == ["waiting for terminating pods"] * 2 + ["behind older jobs"], causes

    def test_a_pool_that_the_queue_may_not_use(self):
        def cause(pools, size):
            teams = with_settings([team("a", pools=pools)], poolLabel="model")
            run = job("a/run", HOUR, on=[0, 1], deadline=4 * HOUR)
            c = Cluster(labelled(nodes(3), "model", "AAH"), teams, run, job("a/fit", MINUTE, size=size))
            return rows(c)["job/fit"]["cause"]

        assert cause(["A"], 1) == "queue may not use pool H" and cause(["A", "H"], 1).startswith("fits")
        assert cause(["A"], 2) == f"not enough {GPU}"

    def test_covered_neighbours(self):
        running = [job(f"b/{name}{i}", age, on=[i], gpus=4, deadline=9 * HOUR)
                   for name, age in (("old", 3 * HOUR), ("new", HOUR)) for i in range(2)]
        c = Cluster(nodes(2), with_settings([team("a", 8), team("b", 8)], protectCovered=True), *running,
                    job("a/fit", MINUTE))
        answer = c.answer("a/fit")
        assert rows(c)["job/fit"]["cause"] == answer["shortCause"] == "guaranteed jobs are protected", answer
        assert c.explain("a/fit").count("job/b/old0, job/b/old1, which a guarantee protects (protectCovered)") == 1


class OwnQueue(unittest.TestCase):
    def cluster(self, fit, guarantee=16):
        filler = {"name": "filler", "namespaces": ["*"], "priority": -1}
        meek = stored("scheduling.k8s.io/v1", "PriorityClass", "filler", HOUR, value=-10, preemptionPolicy="Never")
        return Cluster(nodes(2), [meek], queues(team("a", guarantee), team("b"), filler), fit,
                       job("b/run", HOUR, on=[0, 1], deadline=8 * HOUR))

    def filler(self, with_class):
        fit = job("a/fit", MINUTE, size=2)
        for o in fit[0]["spec"]["template"], *fit[1:]:
            o.setdefault("metadata", {})["labels"] = {QUEUE: "filler"}
        if with_class:
            for pod in with_spec(fit, priorityClassName="filler")[1:]:
                pod["spec"] |= {"priority": -10, "preemptionPolicy": "Never"}
        return fit

    def submitted(self, fit):
        """Returns the Job as a manifest."""
        meta = {key: fit[0]["metadata"][key] for key in ("name", "namespace", "annotations")}
        return [{"apiVersion": "batch/v1", "kind": "Job", "metadata": meta, "spec": fit[0]["spec"]}]

    def test_the_edits_give_the_promised_start(self):
        for with_class in False, True:
            manifest = self.submitted(self.filler(with_class))
            for fit in self.filler(with_class), manifest:
                answer = self.cluster(fit).answer("a/fit")
                fix = answer["fixes"][0]
                assert (fix["kind"], fix["startsInSeconds"]) == ("useOwnQueue", 30), fix
                assert answer["start"]["seconds"] == 7 * HOUR and len(fix["changes"]) == 1 + with_class, answer
            for edit in fix["edits"]:
                *steps, last = edit["field"].split(".")
                at = manifest[0]
                for step in steps:
                    at = at[step]
                del at[last]
            assert [item["startsInSeconds"] for item in self.cluster(manifest).forecast()["items"]] == [30]

    def test_it_replaces_the_advice_to_stop_others(self):
        text = self.cluster(self.filler(True)).explain("a/fit")
        assert "do without the class filler, and remove the label" in text and "stop job" not in text, text

    def test_not_without_a_guarantee(self):
        assert "useOwnQueue" not in self.cluster(self.filler(True), guarantee=0).explain("a/fit", "-o", "json")


if __name__ == "__main__":
    main()
