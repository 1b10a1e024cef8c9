"""Jobs take turns under the maxRuntime of their queue."""

import json
from pathlib import Path

from builders import make, muster
from pool_builders import gang
from timeline import GPU, HOUR, Case, Run, job, main, members, node, nodes, pod, team

KEY, LIMIT = "scheduling.muster/max-runtime", 2 * HOUR


def timed(name, *amounts, **rest):
    return team(name, *amounts, **{"maxRuntime": "2h"} | rest)


def run(count, *parts, teams=None, until=3 * HOUR, **args):
    return Run(nodes(count), *parts, teams=teams or [timed("t")], until=until, **args)


def declaring(text, one):
    one["metadata"]["annotations"][KEY] = text
    return one


def events(result, reason):
    effects = map(json.loads, result.text.splitlines())
    return sorted(int(float(e["at"][:-1])) for e in effects if e.get("reason") == reason)


class SpareMembers(Case):
    def elastic(self, owner="t"):
        return members(f"{owner}/tune", 2, range(3), at=9000)

    def test_a_spare_member_ends_no_turn(self):
        for owner in "tu":
            result = run(6, job("t/train", 4), self.elastic(owner), teams=[timed("t"), team("u")])
            self.expect(result, train=[0], tune=[9000])

    def test_nor_while_its_minimum_ends_one(self):
        result = run(6, pod("t/small"), job("t/train", 4, at=60), self.elastic())
        self.expect(result, {"small": [9000]}, train=[60])

    def test_it_evicts_expired_fillers_and_spare_members(self):
        low = make("PriorityClass", "low", "scheduling.k8s.io/v1", value=-1)
        for old in [pod("t/old", rank="low"), pod("t/train")], members("t/old", 1, range(2)):
            result = run(4, low, old, self.elastic("u"), teams=[timed("t"), team("u")])
            self.expect(result, {"old": [9000]})

    def test_it_keeps_the_rights_of_its_guarantee(self):
        result = run(3, pod("t/old"), self.elastic("u"), teams=[timed("t"), team("u", 24)])
        self.expect(result, {"old": [9000]})


class OneTeam(Case):
    def test_expiry_alone_evicts_nothing(self):
        result = run(2, job("t/a", 2), pod("t/tiny", gpus=0, at=9 * HOUR), until=10 * HOUR)
        self.expect(result, a=[0])
        assert events(result, "RuntimeExceeded") == [LIMIT]

    def test_equal_jobs_alternate(self):
        for size in (1, 2):
            for count, queue in ((size, timed("t")), (size, timed("t", 8 * size)), (4, timed("t", 0, 8 * size))):
                result = run(count, job("t/a", size), job("t/b", size, at=1800), teams=[queue], until=5 * HOUR)
                self.expect(result, {"a": [7200], "b": [14430]}, a=[0, 14460], b=[7230])
                assert "past its time limit of 2h" in result.text

    def test_a_late_job_starts_at_once(self):
        self.expect(run(1, job("t/a"), job("t/b", at=18000), until=6 * HOUR), {"a": [18000]}, b=[18030])

    def test_who_may_not_evict(self):
        self.expect(run(1, job("t/a", rank="high"), job("t/b", at=9)), b=[])
        self.expect(run(1, job("t/a"), job("t/b", at=9, rank="meek")), b=[])
        self.expect(run(1, job("t/a"), job("t/b", 2, at=9)), b=[])

    def test_free_nodes_go_first_and_then_the_longest_overdue(self):
        parts = pod("t/a"), pod("t/b", at=60), pod("t/c", at=8000)
        self.expect(run(3, *parts), c=[8000])
        assert run(2, *parts).evictions == {"a": [8000]}

    def test_one_small_job_restarts_each_expired_job_once(self):
        trainings = [job(f"t/{name}", 2, at=i) for i, name in enumerate("abc")]
        result = run(6, trainings, pod("t/small", gpus=1, at=9000, run=1200), until=9000 + LIMIT - 600)
        assert sorted(result.evictions) == list("abc"), result.evictions
        assert all(len(times) == 1 and times[0] < 9300 for times in result.evictions.values()), result.evictions

    def test_inheritance(self):
        for own, evicted in (({}, {"a": [LIMIT]}), ({"maxRuntime": "Never"}, {})):
            teams = [timed("p"), team("t", parent="p", **own)]
            self.expect(run(1, pod("t/a"), pod("t/b", at=9), teams=teams), evicted)

    def test_a_declared_time_ends_the_minimum_runtime(self):
        parts = declaring("1s", pod("t/a")), pod("t/b", at=9)
        self.expect(run(1, *parts, teams=[timed("t", minRuntime="1h")]), {"a": [60]})

    def test_a_group_does_not_evict_its_own_pods(self):
        self.expect(run(1, gang("t/a", minimum=0)))
        self.expect(run(1, gang("t/a", minimum=1)))

    def test_a_waiting_job_ends_a_covered_turn_in_the_one_pool_whose_guarantee_could_hold_it(self):
        teams = team("t", {f"{GPU}@X": 12}, maxRuntime="1h"), team("u", {f"{GPU}@X": 4, f"{GPU}@Y": 8})
        cluster = [node(name) for name in ("x0", "x1", "y0")]
        own = pod("t/old", 4, on="x0"), pod("t/young", on="x1", at=3000)
        others = pod("u/stays", on="y0"), pod("u/ends", 4, on="x0", run=4000), pod("u/waits", 4, on="x1", at=3100)
        for new in pod("t/new", at=3700), members("t/new", 2, gpus=4, at=3700):
            result = Run(cluster, *own, *others, new, teams=teams, pools=True, until=5000)
            self.expect(result, {"old": [4005]}, new=[4005])


class TwoTeams(Case):
    def contest(self, *teams):
        return run(1, job("t/a"), job("u/b", at=9), teams=[*teams, team("u")])

    def test_a_borrower_yields_to_anyone(self):
        self.expect(self.contest(timed("t")), {"a": [LIMIT]}, a=[0], b=[7230])

    def test_what_protects_an_expired_job(self):
        self.expect(self.contest(timed("t", 8)), b=[])
        self.expect(self.contest(timed("t", reclaimable=False)), b=[])
        self.expect(self.contest(team("p", 8), timed("t", parent="p")), b=[])

    def test_an_expired_job_is_the_first_to_count_as_borrowed(self):
        parts = pod("t/old"), pod("t/new", at=HOUR), pod("u/b", at=4000)
        self.expect(run(2, *parts, teams=[timed("t", 8), team("u")]), {"old": [LIMIT]})

    def test_reclaim_prefers_an_expired_job(self):
        parts = pod("t/old"), pod("v/new", at=HOUR), pod("u/b", at=8000)
        self.expect(run(2, *parts, teams=[timed("t", priority=5), team("v"), team("u", 8)]), {"old": [8000]})


class Backfill(Case):
    def behind_a_gang(self, *more, rank=None, guarantee=0):
        parts = pod("t/a", grace=30), job("t/g", 2, at=60, rank=rank), pod("t/d", at=600)
        return run(2, *parts, *more, teams=[timed("t", guarantee), timed("u")])

    def test_a_declared_time_backfills(self):
        result = self.behind_a_gang(declaring("30m", pod("t/c", at=600, run=1799)))
        self.expect(result, {"a": [LIMIT]}, c=[600], d=[], g=[7230])
        assert not events(result, "MaxRuntimeIgnored")

    def test_raising_or_removing_it_gains_nothing(self):
        for edited in (declaring("2h", pod("t/c", at=900)), pod("t/c", at=900)):
            result = self.behind_a_gang(declaring("30m", pod("t/c", at=600)), edited)
            self.expect(result, {"a": [LIMIT], "c": [LIMIT]}, c=[600], d=[], g=[7230])
            assert events(result, "RuntimeExceeded") == [2400, LIMIT]
            assert sum("scheduling.muster/Runtime" in line for line in result.text.splitlines()) == 1

    def test_it_counts_only_if_the_holder_can_enforce_it(self):
        for late, own in ((pod("t/c", at=600, grace=LIMIT), 0), (pod("u/c", at=600), 24)):
            self.expect(self.behind_a_gang(declaring("30m", late), guarantee=own), {"a": [LIMIT]}, c=[], g=[7230])
        assert 600 not in self.behind_a_gang(declaring("30m", pod("t/c", at=600)), rank="meek").starts["c"]


class Abuse(Case):
    def test_a_larger_or_invalid_time_is_reported(self):
        for text, reason in (("9h", "MaxRuntimeIgnored"), ("long", "InvalidMaxRuntime")):
            result = run(1, declaring(text, pod("t/a")), pod("t/b", at=9))
            self.expect(result, {"a": [LIMIT]})
            assert events(result, reason) == [0]

    def test_replacing_members_one_by_one_gains_nothing(self):
        lives = (0, 1000), (0, 2000), (1010, 0), (2010, 0)
        pods = [members("t/g", 2, [i], at=at, delete=end) for i, (at, end) in enumerate(lives)]
        for hold in ("0s", "2m"):
            self.expect(run(2, *pods, pod("t/b", at=3000), holdForRestart=hold), {"g": [LIMIT]})

    def test_a_restart_gains_nothing(self):
        self.expect(run(2, job("t/g", 2, crash=HOUR), pod("t/b", at=9)), {"g": [LIMIT]}, b=[7230])

    def test_an_expired_gang_holds_nothing_against_an_equal(self):
        pods = members("t/g", 2, delete=8000), members("t/g", 2, [2, 3], at=8008)
        self.expect(run(2, *pods, pod("t/b", at=8004)), g=[0], b=[8004])

    def test_an_expired_gang_does_not_grow_by_evicting(self):
        self.expect(run(3, members("t/g", 2), pod("t/a"), members("t/g", 2, [2], at=8000)), g=[0])

    def test_a_marker_ends_with_the_limit(self):
        def marked(name, at):
            one = pod(name, at=at)
            notes = {"volcano.sh/preemptable": "false", "scheduling.k8s.io/group-name": name[2:]}
            one["metadata"]["annotations"] |= notes
            return [make("PodGroup", name, "scheduling.volcano.sh/v1beta1", spec={"minMember": 1}), one]

        for waiting in (pod("t/b", at=9, rank="high"), marked("t/b", 9)):
            result = run(1, marked("t/a", 0), waiting, teams=[timed("t", 8)], trustNonPreemptible=True)
            self.expect(result, {"a": [LIMIT]})


class Queues(Case):
    def test_an_edit_applies_to_running_jobs(self):
        for value, evicted in (("1h", {"a": [8000]}), ("150m", {"a": [9000]}), ("Never", {})):
            text = json.dumps([timed("t", maxRuntime=value)])
            first = run(1, pod("t/a"), pod("t/b", at=8000))
            edit = make("ConfigMap", "kube-system/muster-queues", at=7500, data={"queues.yaml": text})
            Path("edit.yaml").write_text(json.dumps(edit))
            first.text = first.at(3 * HOUR, "-f", "edit.yaml", "-o", "effects")
            assert events(first, "Preempted") == evicted.get("a", []), value

    def test_bad_values(self):
        cases = [(f"maxRuntime: {bad}", "maxRuntime: expected Never or") for bad in ("59s", "0", "5", "[1h]", "-1h")]
        cases += [("maxRuntime: 1h, minRuntime: 2h", "at least minRuntime"), ("maxruntime: 1h", 'mean "maxRuntime"')]
        for fields, message in cases:
            Path("queues.yaml").write_text(f"- {{name: t, {fields}}}")
            assert message in muster("config", "check", "queues.yaml"), fields

    def test_the_annotation_of_a_foreign_queue(self):
        queue = declaring("2h", make("Queue", "default", "scheduling.volcano.sh/v1beta1", spec={}))
        self.expect(Run(node("n"), queue, pod("a"), pod("b", at=9), queues={"source": "Volcano"}), {"a": [LIMIT]})


class Commands(Case):
    INPUT = "-f", "in.yaml", "--config", "config.yaml"

    def test_explain_goes_by_the_time_of_a_snapshot(self):
        for year in (2021, 2031):
            for now, answer in (("00:50", "1h10m"), ("02:01", "would evict")):
                a, b = pod("t/a", nodeName="n0"), pod("t/b")
                a["status"] = {"phase": "Running", "startTime": f"{year}-03-01T00:00:00Z"}
                for one, time in ((a, "00:00"), (b, now)):
                    one["metadata"] |= {"creationTimestamp": f"{year}-03-01T{time}:00Z", "uid": time}
                    one["metadata"]["resourceVersion"] = "1"
                run(1, a, b)
                text = muster("explain", *self.INPUT, "-n", "t", "pod/b")
                assert answer in text, text

    def test_a_pod_on_a_deleted_node_is_not_awaited(self):
        pods = [pod("running", nodeName="n0"), pod("lost", nodeName="deleted"), pod("waiting")]
        run(1, pods, teams=[timed("default")], until=60)
        for command in "explain pod/waiting", "doctor", "simulate --until 1m --explain", "simulate --until 1m -o html":
            text = muster(*command.split(), *self.INPUT)
            if command.endswith("html"):  # The report also has a row for the lost pod.
                jobs = json.loads(text.partition('id="model">')[2].partition("</script>")[0])["jobs"]
                text = json.dumps([entry for entry in jobs if entry["job"] == "pod/waiting"])
            elif command.startswith("simulate"):  # So has the table of jobs.
                text = text.partition("\n\n")[2]
            timed_answer = "in about 2h, at 2026-06-01T02:00:00Z, when pod/running is evicted at its time limit"
            answer = "wait for pod/running to end" if command.startswith("simulate") else timed_answer
            assert answer in " ".join(text.split()), (command, text[-2000:])
            assert "pod/lost" not in text, command

    def test_a_snapshot_says_that_a_limit_is_still_to_come(self):
        for queue, later in (timed("default"), True), ({"name": "default"}, False):
            run(1, pod("running", nodeName="n0"), pod("waiting"), teams=[queue], until=60)
            assert ("for now; muster forecast looks further" in muster("simulate", *self.INPUT)) == later

    def test_a_simulation_of_endless_turns_ends(self):
        run(1, job("t/a", run=3 * HOUR), job("t/b", at=9, run=3 * HOUR))
        text = muster("simulate", *self.INPUT)
        assert "199 deleted" in text, text[-500:]

    def test_a_job_of_a_trace_resumes(self):
        Path("queues.yaml").write_text(json.dumps([timed("t")]))
        Path("jobs.csv").write_text("submit,duration,gpus,team\n0,10000,8,t\n9,10000,8,t\n")
        flags = "--trace", "jobs.csv", "--queues", "queues.yaml", "--nodes", f"1:{GPU}=8", "--move-cost", "15m"
        outcome = json.loads(muster("simulate", *flags, "-o", "json"))["runs"][0]
        assert (outcome["evictions"], round(outcome["lostGPUHours"])) == (2, 4), outcome


if __name__ == "__main__":
    main()
