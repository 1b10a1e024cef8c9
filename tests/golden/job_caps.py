"""The maxRunningJobs of a queue caps how many of its jobs run."""

import json
import re
from pathlib import Path

from builders import document, make, muster
from timeline import HOUR, Case, Run, job, job_set, main, members, node, nodes, pod, replica, revision, service, team

INPUT = "-f", "in.yaml", "--config", "config.yaml"


def capped(name, cap, *amounts, **rest):
    return team(name, *amounts, maxRunningJobs=cap, **rest)


def run(count, cap, *parts, until=HOUR, **args):
    teams = document([capped("t", cap), team("u")])
    return Run(nodes(count), teams, *parts, until=until, queues={"source": "ConfigMap"}, **args)


def edit(at, *teams):
    o = document(list(teams))
    o["metadata"]["annotations"] = {"simulate.muster/arrive-at": f"{at}s"}
    return o


def cell(result, seconds, column, queue="t"):
    rows = [line.split() for line in result.at(seconds).splitlines()]
    header = next(row for row in rows if row[:2] == ["QUEUE", "RESOURCE"])
    return next(row for row in rows[rows.index(header) :] if row[0] == queue)[header.index(column)]


class Counting(Case):
    def test_jobs_start_in_queue_order_as_slots_come_free(self):
        waiting = pod("t/c", at=1, run=100), pod("t/d", at=2), pod("t/e", at=3, run=300, rank="high")
        result = run(8, 2, pod("t/a", run=100), pod("t/b", run=200), *waiting, pod("u/x", at=4))
        self.expect(result, a=[0], b=[0], e=[100], c=[200], d=[300], x=[4])
        assert 'queue \\"t\\" starts no more jobs: running 2, maxRunningJobs 2' in result.text
        assert "NotReadyForScheduling" in result.text and '"Unschedulable"' not in result.text

    def test_zero_starts_nothing(self):
        self.expect(run(2, 0, pod("t/a"), job("t/g", 2)), a=[], g=[])

    def test_a_gang_counts_once_and_may_grow(self):
        parts = members("t/g", 3), pod("t/a", at=1), pod("t/b", at=2), members("t/g", 3, [3], at=60)
        self.expect(run(8, 2, *parts), g=[0, 60], a=[1], b=[])

    def test_a_parent_caps_its_leaves_together(self):
        teams = [{"name": "p", "maxRunningJobs": 2}, capped("t", 1, parent="p"), team("u", parent="p")]
        parts = pod("t/a"), pod("t/b", at=1), pod("u/c", at=2, run=98), pod("u/d", at=3)
        self.expect(Run(nodes(8), *parts, teams=teams, until=HOUR), a=[0], b=[], c=[2], d=[100])

    def test_edits_apply_and_evict_nothing(self):
        parts = pod("t/a", run=100), members("t/g", 2), pod("t/b", at=1), members("t/g", 2, [2], at=200)
        self.expect(run(8, 2, *parts, edit(50, capped("t", 0)), edit(300, team("t"))), g=[0, 200], b=[300])

    def test_a_terminating_job_counts(self):
        self.expect(run(2, 1, pod("t/a", delete=100, grace=900), pod("t/b", at=1)), b=[1000])

    def test_a_nominated_job_counts(self):
        parts = pod("u/x", grace=60), pod("t/a", at=10), pod("t/b", gpus=0, at=20, rank="high")
        self.expect(Run(nodes(1), *parts, teams=[capped("t", 1, 8), team("u")], until=HOUR), {"x": [10]}, a=[70], b=[])

    def test_a_nomination_is_no_way_past_the_cap(self):
        late = pod("t/b") | {"status": {"nominatedNodeName": "n1"}}
        self.expect(run(2, 1, pod("t/a", nodeName="n0"), late), b=[])


class Stopped(Case):
    def test_it_evicts_nothing(self):
        parts = pod("t/a"), pod("u/x"), pod("t/b", at=9, rank="high")
        self.expect(Run(nodes(2), *parts, teams=[capped("t", 1, 16), team("u")], until=HOUR), b=[])

    def test_it_reserves_no_nodes(self):
        parts = pod("t/a", gpus=0), pod("u/x", run=3000, deadline=3000), job("t/g", 2, at=1), pod("u/y", at=2000)
        self.expect(run(2, 1, *parts), y=[2000])
        self.expect(run(2, 2, *parts), g=[3000], y=[])

    def test_small_jobs_do_not_starve_a_gang_of_its_slot(self):
        small = [pod(f"t/s{i}", gpus=0, at=2 + 300 * i, run=1000) for i in range(12)]
        others = [pod(f"u/o{i}", at=500 * i, run=990, deadline=990) for i in range(8)]
        for cap in 1, 2:
            result = run(2, cap, small, others, job("t/g", 2, at=1))
            assert result.starts["g"] and result.starts["g"][0] <= 2000, result.starts

    def test_a_reserved_slot_is_free_when_the_reservation_ends(self):
        parts = pod("u/x", deadline=3000), members("t/g", 2, at=1, delete=2500), pod("t/b", gpus=0, at=2000)
        result = run(2, 1, *parts)
        self.expect(result, b=[2500])
        assert "running 0, reserved 1, maxRunningJobs 1" in result.text

    def test_it_is_no_demand(self):
        waiting = [pod(f"{ns}/w{i}", at=1) for ns in "tu" for i in range(4)]
        result = Run(nodes(4), pod("t/a"), waiting, teams=[capped("t", 1, 8), team("u", 8)], until=60)
        shares = [cell(result, 60, "SHARE", name) for name in "tu"]
        assert shares == ["8", "24"], shares

    def test_a_job_that_lacked_nodes_stops_asking_for_them(self):
        result = run(1, 1, pod("u/x"), pod("t/a", at=1), pod("t/b", gpus=0, at=60))
        patches = [line for line in result.text.splitlines() if '"t/a"' in line and "PodScheduled" in line]
        assert "Unschedulable" in patches[0] and "maxRunningJobs" in patches[-1], patches


class Restarts(Case):
    def test_a_gang_keeps_its_slot(self):
        result = run(8, 1, job("t/g", 2, crash=600), pod("t/b", at=9, rank="high"))
        self.expect(result, g=[0, 650], b=[])
        assert cell(result, 635, "MAX-RUNNING") == "1/1"

    def test_a_recreated_job_set_keeps_its_slot(self):
        jobs = job_set(job("j", 2))
        jobs["metadata"]["namespace"] = "t"
        jobs["metadata"]["annotations"] |= {"scheduling.muster/gang": "true", "simulate.muster/fail-at": "10m"}
        jobs["spec"]["failurePolicy"] = {"maxRestarts": 3}
        jobs["spec"]["replicatedJobs"][0]["template"]["spec"]["backoffLimit"] = 0
        self.expect(run(8, 1, jobs, pod("t/b", at=9, rank="high")), j=[0, 630], b=[])

    def test_a_replacement_passes_an_equal_job_that_waits(self):
        parts = members("t/g", 2, delete=600), members("t/h", 2, at=9), members("t/g", 2, [2, 3], at=605)
        self.expect(run(8, 1, *parts), g=[0, 605], h=[])
        self.expect(run(8, 1, *parts, edit(602, capped("t", 0))), g=[0, 605], h=[])

    def test_a_new_leader_counts_a_stored_hold(self):
        first = run(8, 1, members("t/g", 2, delete=HOUR), members("t/g", 2, [2], at=HOUR + 2), until=HOUR + 10)
        stored = re.findall(r'capacity for [^"]*', first.text)[-1].replace("T01:0", "T00:0")
        carrier = members("t/g", 2, [2])[0]
        condition = {"type": "scheduling.muster/Restarting", "status": "True", "message": stored}
        carrier["status"] = {"conditions": [condition | {"lastTransitionTime": "2026-06-01T00:00:00Z"}]}
        result = run(8, 1, carrier, pod("t/b", rank="high"), members("t/g", 2, [3], at=60))
        self.expect(result, g=[60], b=[])
        assert cell(result, 10, "MAX-RUNNING") == "1/1"

    def test_the_slot_is_free_when_the_hold_ends(self):
        self.expect(run(8, 1, members("t/g", 2, delete=600), pod("t/b", at=9)), b=[610])

    def test_a_slot_is_no_good_in_another_queue(self):
        old, new = members("t/g", 2, delete=600), members("t/g", 2, [2, 3], at=605)
        for queue, pods in ("t", old), ("u", new):
            for one in pods:
                one["metadata"]["labels"]["scheduling.muster/queue"] = queue
        teams = [capped("t", 1), capped("u", 0, namespaces=["t"])]
        self.expect(Run(nodes(8), old, new, teams=teams, until=HOUR), g=[0])

    def test_each_pod_of_a_service_has_a_slot_and_keeps_it(self):
        assert cell(run(8, 2, service("Deployment", "t/s", 3)), 60, "RUNNING") == "2"
        lost = [replica(f"t/s-{i}", delete=600, grace=30) for i in range(2)]
        parts = revision(1, 2, 2, ns="t/"), lost, replica("t/s-2", at=660), replica("t/s-3", at=670)
        result = run(8, 3, *parts, pod("t/a", at=9), pod("t/b", at=10))
        self.expect(result, s=[0, 660, 670], a=[9], b=[])
        assert [cell(result, at, "MAX-RUNNING") for at in (610, 650, 665)] == ["3/3"] * 3

    def test_a_moved_job_keeps_its_slot(self):
        movable = {"scheduling.muster/movable": "true"}
        small = [job("t/a", gpus=4, notes=movable), pod("t/b", gpus=4, at=2)]
        fill = pod("u/f", gpus=4, at=1, run=99)
        result = run(2, 2, small, fill, pod("t/c", gpus=0, at=9), pod("u/big", at=1000), consolidateAfter="1m")
        self.expect(result, {"a": [1060]}, a=[0, 1090], big=[1090], c=[])


class Commands(Case):
    def test_they_name_the_cap(self):
        run(4, 1, pod("t/a", nodeName="n0"), pod("t/b"))
        for command in "status -A", "explain -n t pod/b", "doctor -A":
            text = muster(*command.split(), *INPUT)
            assert "running 1, maxRunningJobs 1" in " ".join(text.split()), text
        stop = json.loads(muster("explain", "-n", "t", "pod/b", "-o", "json", *INPUT))["teamQueue"]["stop"]
        assert stop == {"kind": "maxRunningJobs", "queue": "t", "requested": 1, "used": 1, "kept": 0, "bound": 1}, stop
        table = muster("top", "queues", *INPUT)
        assert "MAX-RUNNING" in table and "1/1" in table, table
        t, u = json.loads(muster("top", "queues", "-o", "json", *INPUT))["queues"][-2:]
        assert (t["maxRunningJobs"], t["countedJobs"]) == (1, 1) and "maxRunningJobs" not in u

    def test_the_remedy_works(self):
        parts = pod("t/a", nodeName="n0"), pod("t/b", nodeName="n1"), pod("t/c")
        self.expect(run(4, 1, *parts), c=[])
        assert "raised to 3" in " ".join(muster("explain", "-n", "t", "pod/c", *INPUT).split())
        self.expect(run(4, 3, *parts), c=[0])

    def test_a_job_that_is_too_large_is_told_so_first(self):
        result = Run(nodes(1), pod("t/a"), teams=[capped("t", 0, 0, 4)], until=60)
        assert "too small for the job" in result.text

    def test_bad_values(self):
        for value in "-1", "1.5", "many", '""', "[1]", "true", "2147483648":
            Path("queues.yaml").write_text(f"- name: t\n  maxRunningJobs: {value}\n")
            text = muster("config", "check", "queues.yaml")
            assert ':2:19: ' in text and 'queue "t": maxRunningJobs: expected an integer from 0' in text, text

    def test_the_annotation_of_a_foreign_queue(self):
        for value, expected in ("1", "1/1"), ("few", "max-running-jobs: expected an integer"):
            queue = make("Queue", "default", "scheduling.volcano.sh/v1beta1", spec={})
            queue["metadata"]["annotations"] = {"scheduling.muster/max-running-jobs": value}
            result = Run(node("n0"), queue, pod("a", 1), pod("b", 1), until=60, queues={"source": "Volcano"})
            assert expected in result.at(60), result.at(60)
            self.expect(result, b=[])


if __name__ == "__main__":
    main()
