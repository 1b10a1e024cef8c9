"""What is left of a night: the log of decisions, the Event of an eviction, and a recording."""

import json
import subprocess
from pathlib import Path

from builders import MUSTER, muster
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, replica, revision, team


def log(*flags, level=2, until=12 * HOUR):
    """Runs the input of the last Run again."""
    words = ["simulate", "-f", "in.yaml", "--until", f"{until}s", "-v", str(level), *flags]
    config = [] if "--profile" in flags else ["--config", "config.yaml"]
    return subprocess.run([MUSTER, *words, *config], capture_output=True, text=True, check=False).stderr.splitlines()


def lines(*flags, **how):
    return [json.loads(line) for line in log("--log-format", "json", *flags, **how)]


def story(name, *keys):
    return [(e["msg"], e["reason"], *(e.get(key) for key in keys)) for e in lines() if e["job"] == name]


def only(message):
    (found,) = (e for e in lines() if e["msg"] == message)
    return found


def evicted_events(run):
    found = [e for e in map(json.loads, run.text.splitlines()) if e.get("reason") == "Evicted"]
    return [(e["kind"], e["object"], e["type"], e["note"]) for e in found]


def crashing(o):
    o["metadata"]["annotations"] |= {"simulate.muster/fail-at": "600s", "simulate.muster/exit-code": "137"}
    return o


def reclaim():
    teams = [team("a"), team("b", 16)]
    return Run(
        nodes(2), job("a/big", 2, run=2 * HOUR), job("b/own", 2, at=600, run=HOUR, deadline=HOUR + 60), teams=teams
    )


class Log(Case):
    def test_a_gang_has_one_start_and_one_end(self):
        Run(nodes(2), job("first", 2, run=100), job("next", 2, at=40, run=HOUR))
        start, end = (e for e in lines() if e["job"] == "job/next")
        expected = {"msg": "Job started", "pods": 2, "gpus": 16, "waitedSeconds": 60, "nodes": "n0,n1", "v": 2}
        assert start.items() >= (expected | {"milliCPU": 2000, "at": "2026-06-01T00:01:40Z"}).items(), start
        assert (end["msg"], end["reason"], end["ranSeconds"], end["gpus"]) == ("Job ended", "Finished", HOUR, 16)
        assert start["group"] == end["group"] and "team" not in start

    def test_terminating_pods_do_not_count_beside_their_replacements(self):
        train = job("train", 2, run=2 * HOUR, crash=HOUR)
        del train["spec"]["podReplacementPolicy"]
        Run(nodes(4), train)
        end = only("Job ended")
        assert (end["pods"], end["gpus"]) == (2, 16), end
        assert (end["reason"], end["gpuSeconds"]) == ("Finished", 16 * (3 * HOUR + 30)), end

    def test_gpu_seconds_end_with_the_workers(self):
        Run(nodes(2), members("g", 3, [0], gpus=0, run=9 * HOUR), members("g", 3, [1, 2], run=HOUR))
        assert (only("Job ended")["ranSeconds"], only("Job ended")["gpuSeconds"]) == (9 * HOUR, 16 * HOUR)
        assert only("Job started")["waitedSeconds"] == 0
        expected = {"pods": 2, "gpus": 16, "heldGPUs": 0, "gpuSeconds": 16 * HOUR, "at": "2026-06-01T01:00:00Z"}
        assert only("Job shrank").items() >= expected.items()

    def test_a_failure_has_its_exit_code_and_node(self):
        early, late = members("g", 3, [0], on="n0", run=60), members("g", 3, [2], on="n2", run=HOUR)
        Run(nodes(4), early, crashing(*members("g", 3, [1], on="n1")), late, pod("good", at=9, run=60))
        ends = [(e["reason"], e.get("exitCode"), e.get("node")) for e in lines() if e["msg"] == "Job ended"]
        assert ends == [("Finished", None, None), ("Failed", 137, "n1")], ends

    def test_a_failure_is_reported_before_or_after_the_removal(self):
        Run(nodes(1), crashing(pod("p"))).at(HOUR, "--record", "crash")
        text = Path("crash").read_text()
        (line,) = (line for line in text.splitlines() if '"phase":"Failed"' in line)
        at, failed = json.loads(line)["at"], json.loads(line)["set"]
        removal = {"at": at, "remove": {"kind": "Pod", "namespace": "default", "name": "p"}}
        result, late = {"at": at, "refused": failed}, {"at": at + 10**9, "refused": failed}
        for events, code in ([result, removal], 137), ([removal, late], 137), ([removal], None):
            Path("watches").write_text(text[: text.index(line)] + "".join(json.dumps(e) + "\n" for e in events))
            words = [MUSTER, "simulate", "--replay", "watches", "-v", "2", "--log-format", "json"]
            told = subprocess.run(words, capture_output=True, text=True, check=False).stderr.splitlines()
            (end,) = (json.loads(line) for line in told if "Job ended" in line)
            assert (end.get("exitCode"), end["at"]) == (code, "2026-06-01T00:10:00Z"), end

    def test_a_launcher_leaves_the_gpus_a_whole_number(self):
        Run(nodes(2), members("g", 3, [0], gpus=0, run=HOUR), members("g", 3, [1, 2], run=HOUR))
        end = only("Job ended")
        assert (end["pods"], end["gpus"]) == (3, 16), end

    def test_a_reclaim_names_both_sides(self):
        reclaim()
        line = only("Job evicted")
        victim = {"namespace": "a", "job": "job/big", "team": "a", "gpus": 16, "reason": "Reclaim", "ranSeconds": 600}
        assert line.items() >= (victim | {"byNamespace": "b", "byJob": "job/own", "byTeam": "b"}).items(), line
        assert story("job/own", "waitedSeconds")[0] == ("Job started", "AfterEvictions", 30)
        assert [told[:2] for told in story("job/big")] == [
            ("Job started", "Fits"),
            ("Job evicted", "Reclaim"),
            ("Job ended", "PreemptionByScheduler"),
            ("Reservation began", "Waiting"),
            ("Reservation ended", "Started"),
            ("Job started", "Fits"),
            ("Job ended", "Finished"),
        ]

    def test_priority_and_time_limit_are_told_apart(self):
        Run(nodes(1), job("low", run=HOUR), job("high", at=60, run=60, rank="high"))
        assert (only("Job evicted")["reason"], only("Job evicted")["byJob"]) == ("Priority", "job/high")
        Run(nodes(1), job("a/long", run=2 * HOUR), job("a/next", at=60, run=60), teams=[team("a", maxRuntime="90m")])
        assert (only("Job evicted")["reason"], only("Job evicted")["ranSeconds"]) == ("TimeLimit", 5400)

    def test_a_hold_begins_and_ends(self):
        Run(nodes(2), job("train", 2, run=2 * HOUR, crash=HOUR))
        told = story("job/train", "gpus")
        assert told.index(("Hold began", "PodsLost", 16)) < told.index(("Hold ended", "Whole", 16)), told
        assert ("Job started", "HeldNodes", 16) in told and ("Job ended", "Deleted", 16) in told, told

    def test_the_holds_of_a_service_bear_its_name(self):
        Run(nodes(2), revision(1, 2, 2), replica("a", delete=HOUR), replica("b", delete=HOUR), pod("p", at=2 * HOUR))
        for line in only("Hold began"), only("Hold ended"):
            assert (line["group"], line["pods"]) == ("deployment:s", 2) and "pod" not in line, line

    def test_a_broken_gang_is_released(self):
        Run(node("n0"), node("n1", delete=600), members("g", 2), releaseBrokenAfter="5m")
        line = only("Job released")
        assert (line["reason"], line["gpus"]) == ("Release", 8) and "byJob" not in line and line["message"], line

    def test_a_later_member_extends_the_job(self):
        Run(nodes(3), members("g", 2), members("g", 2, [2], at=60))
        assert [(e["msg"], e["pods"]) for e in lines()] == [("Job started", 2), ("Job extended", 1)]

    def test_text_has_the_same_lines_and_less_verbosity_has_none(self):
        reclaim()
        assert [line.split('"')[1] for line in log()] == [e["msg"] for e in lines()]
        assert ' gpus=16 reason="Reclaim" ' in "".join(log()) and log(level=1) == []

    def test_a_name_stays_text(self):
        o, name = pod("p"), 'x" team="root\nI0101'
        owner = {"apiVersion": "batch/v1", "kind": "Job", "name": name, "uid": "1", "controller": True}
        o["metadata"]["ownerReferences"] = [owner]
        Run(nodes(1), o)
        assert only("Job started")["job"] == "job/" + name
        (line,) = log()
        assert r'job="job/x\" team=\"root\nI0101"' in line, line

    def test_profile_upstream_logs_pods(self):
        Run(nodes(1), pod("low"), pod("high", at=60, rank="high"))
        found = [(e["msg"], e.get("pod") or e["victim"], e["node"]) for e in lines("--profile", "upstream")]
        bound, preempted = "Successfully bound pod to node", "Preemptor Pod preempted victim Pod"
        assert found == [(bound, "default/low", "n0"), (preempted, "default/low", "n0"), (bound, "default/high", "n0")]


class FoundJobs(Case):
    def test_many_are_logged_in_several_steps_with_the_time_of_the_takeover(self):
        """The last pod is evicted before its turn, and the urgent one starts before the list is complete."""
        hosts = [node(f"n{i}", gpus=99) for i in range(100)]
        found = [pod(f"p{i:04}", gpus=1, cpu=0, nodeName=f"n{i // 99}") for i in range(9899)]
        found.append(pod("victim", gpus=1, nodeName="last"))
        Run(hosts, node("last", gpus=1), found, pod("urgent", gpus=1, on="last", rank="high"), until=60)
        began, *rest = lines(until=60)
        listed = [e for e in rest if e["msg"] == "Job found"]
        assert sorted(e["pod"] for e in listed) == [p["metadata"]["name"] for p in found]
        assert {(e["at"], e["foundAt"], e["heldGPUs"]) for e in listed} == {(began["at"], began["at"], 1)}
        of_victim = [e["msg"] for e in rest if e["pod"] == "victim" and "evict" not in e["msg"]]
        assert of_victim == ["Job found", "Job ended"]
        assert 1000 <= [e["pod"] for e in rest].index("urgent") < len(found)


class Events(Case):
    def test_the_workload_gets_one(self):
        [(*subject, note)] = evicted_events(reclaim())
        assert subject == ["Job", "a/big", "Warning"]
        self.assertRegex(note, r'^2 pods evicted: Reclaimed by queue "b" for a job of another namespace \(UID \S+\); '
                               "they had run for 10m$")

    def test_a_bare_pod_needs_no_second(self):
        assert evicted_events(Run(nodes(1), pod("low"), pod("high", at=60, rank="high"))) == []


class Recordings(Case):
    def record(self):
        reclaim().at(12 * HOUR, "--record", "whole")
        return Path("whole").read_text()

    def replay(self, text):
        Path("part").write_text(text)
        return muster("simulate", "--replay", "part")

    def test_the_replay_works_wherever_it_breaks_off(self):
        text = self.record()
        for size in range(text.index("\n"), len(text) - 2, 1999):
            answer = self.replay(text[:size])
            steps = sum('"hash"' in line and line.endswith("}") for line in text[:size].split("\n"))
            assert "same effects" in answer and f" {steps} steps" in answer and "breaks off" in answer, answer

    def test_damage_before_the_last_line_is_an_error(self):
        first, second, rest = self.record().split("\n", 2)
        assert "line 2, column" in self.replay("\n".join([first, second[:30], rest]))

    def test_other_decisions_do_not_end_the_replay(self):
        text = self.record()
        steps = text.count('"step":') + text.count('"flush":')
        assert f" of {steps} steps differ" in self.replay(
            text.replace('"nvidia.com/gpu":"8"', '"nvidia.com/gpu":"32"', 1)
        )


main()
