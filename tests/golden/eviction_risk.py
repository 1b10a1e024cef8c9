"""A running job learns what can evict it, and what has."""

import json

from builders import make
from elastic_jobs import nodes
from ray_heads import ray
from timeline import HOUR, Case, Run, job, main, members, pod, team
from timeline_dumps import ask, dump, exact

TEAMS = [team("a", 16), team("b", 16)]
LONG = exact(12 * HOUR)


def risks(run, at=HOUR):
    items = json.loads(ask(dump(run, at), "jobs", "-n", "a", "-o", "json"))["items"]
    return {item["name"].rpartition(":")[2]: item.get("risk") for item in items}


def verdicts(run, at=HOUR):
    return {name: "safe" if risk["safeFromOtherTeams"] else risk["summary"] for name, risk in risks(run, at).items()}


def explain(text, target, *flags):
    return ask(text, "explain", "-n", "a", target, *flags)


def full(*more, queues=None, **fields):
    """The guarantee covers base, and train borrows."""
    jobs = job("a/base", 2, **LONG), job("a/train", 2, at=60, **LONG)
    return Run(nodes(4), *jobs, *more, teams=[team("a", 16, **fields), TEAMS[1]], queues=queues or {})


class Exposure(Case):
    def test_a_covered_job_is_safe_only_if_its_team_does_not_borrow_or_it_is_protected(self):
        assert verdicts(Run(nodes(4), job("a/base", 2), teams=TEAMS)) == {"base": "safe"}
        for mode in "Guarantee", "Share":
            assert verdicts(full(queues={"reclaim": mode})) == {"base": "team borrows", "train": "borrows"}
            run = full(queues={"reclaim": mode, "protectCovered": True})
            assert verdicts(run) == {"base": "safe", "train": "borrows"}

    def test_without_reclaim_a_borrower_is_safe_but_for_its_time_limit(self):
        for how in {"reclaimable": False, "maxRuntime": "3h"}, {"queues": {"reclaim": "Never"}}:
            risk = risks(full(**how))["train"]
            assert risk["borrows"] and risk["safeFromOtherTeams"], risk
        risk = risks(full(queues={"reclaim": "Never"}, maxRuntime="3h"))["train"]
        assert "once its time limit ends in 2h1m" in risk["text"] and not risk["safeFromOtherTeams"], risk

    def test_a_pod_without_gpus_has_no_guarantee_unless_it_is_a_head(self):
        run = Run(nodes(4), ray(), pod("a/prepare", 0), teams=TEAMS)
        assert verdicts(run) == {"ray": "safe", "prepare": "no guarantee"}
        assert explain(dump(run, HOUR), "raycluster/ray").count("risk     safe from other teams") == 1

    def test_only_spare_members_borrow(self):
        risk = risks(Run(nodes(4), members("a/wide", 2, range(3)), teams=TEAMS))["wide"]
        assert "beyond its team's guarantee (1 of its 3 pods)" in risk["text"], risk

    def test_guarantees_that_others_can_use_up_are_not_safe(self):
        run = Run(nodes(2), job("a/base", 2), teams=[team("a", 16), team("b", 16, priority=1)])
        assert verdicts(run) == {"base": "guarantee not backed"}
        run = Run(nodes(2), job("a/base", 2), teams=[team("d", 16), team("a", parent="d"), team("b", parent="d")])
        assert "guarantee of a parent queue" in risks(run)["base"]["text"]

    def test_a_share_that_fits_a_larger_teammate_ends_no_protection(self):
        jobs = pod("a/large", on="n0"), pod("a/small", 4, on="n1", at=60), pod("b/claim", on="n1", at=2 * HOUR)
        for mode in "Guarantee", "Share":
            run = Run(nodes(2), *jobs, teams=[team("a", 4), team("b", 4)],
                      queues={"reclaim": mode, "protectCovered": True})
            assert (verdicts(run)["small"], run.evictions) == ("safe", {})

    def test_a_passed_time_limit(self):
        run = full(maxRuntime="2h")
        assert [risks(run, at)["train"]["pastTimeLimit"] for at in (HOUR, 3 * HOUR)] == [False, True]
        assert "risk     it is past its time limit of 2h" in explain(dump(run, 3 * HOUR), "train")

    def test_nothing_is_promised_without_teams(self):
        assert risks(Run(nodes(2), job("a/base", 2))) == {"base": None}


class Plan(Case):
    def test_all_views_give_the_eviction_that_then_happens(self):
        run = full(job("b/fit", 2, at=600, **LONG), minRuntime="3h", queues={"protectCovered": True})
        risk, text = risks(run)["train"], dump(run, HOUR)
        planned = risk["expectedEviction"]
        assert run.evictions == {"train": [HOUR + planned["inSeconds"]]}, planned
        assert (planned["byNamespace"], planned["byJob"], planned["pods"]) == ("b", "job/fit", 2)
        assert "eviction expected in 2h1m; borrows\n" in ask(text, "jobs", "-n", "a")
        member = next(o["metadata"]["name"] for o in json.loads(text)["items"]
                      if o["kind"] == "Pod" and o["metadata"]["name"].startswith("train"))
        for target in "job/train", f"pod/{member}":
            assert "risk     job/b/fit is expected to evict it in 2h1m" in explain(text, target)
            assert json.loads(explain(text, target, "-o", "json"))["risk"] == risk

    def test_a_move_is_not_called_an_eviction(self):
        movable = job("a/small", gpus=4, at=10, notes={"scheduling.muster/movable": "true"}, **LONG)
        others = pod("b/fixed", 4, on="n0", **LONG), pod("b/brief", 4, on="n0", run=60), job("b/whole", at=600)
        run = Run(nodes(2), movable, *others, consolidateAfter="1m", moveMinRuntime="2h")
        risk = risks(run)["small"]
        assert "small" in run.evictions and risk["summary"].startswith("move expected in 1h"), risk

    def test_a_job_of_standalone_pods_that_a_higher_priority_evicts_at_once(self):
        for grace in 0, 30:
            state = json.loads(dump(Run(nodes(1), job("a/low", grace=grace)), HOUR))
            state["items"].append(job("a/urgent", rank="high"))
            answer = explain(json.dumps(state), "job/low")
            assert "risk     job/a/urgent is expected to evict it now\n" in answer, answer


def notes(run):
    return [e["note"] for e in map(json.loads, run.text.splitlines()) if e.get("reason") == "Evicted"]


def event(reason, note, time, **about):
    subject = {"kind": "Job", "namespace": "a", "name": "train"} | about
    return make("Event", f"a/{reason.lower()}", involvedObject=subject, type="Warning", reason=reason, message=note,
                lastTimestamp=f"2026-06-01T{time}:00Z")


def with_objects(text, *objects):
    state = json.loads(text)
    return json.dumps(state | {"items": [*state["items"], *objects]})


class Past(Case):
    def test_the_eviction_is_shown_while_the_job_waits_and_once_it_runs_again(self):
        for size in 1, 2:
            run = Run(nodes(2), job("a/train", size), job("b/fit", 2, at=600, run=600), teams=[team("a"), TEAMS[1]])
            [note] = notes(run)
            assert "for job b/fit" in note and note.endswith("had run for 10m"), note
            for at in 900, HOUR:
                text = with_objects(dump(run, at), event("Evicted", note, "00:10"), event("Later", "other", "00:11"))
                answer = explain(text, "job/train")
                assert f"evicted  at 2026-06-01T00:10:00Z: {note}\n" in answer and answer.count(note) == 1, answer
                assert note in json.loads(ask(text, "jobs", "-n", "a", "-o", "json"))["items"][0]["evicted"]
            namesake = with_objects(dump(run, HOUR), event("Evicted", note, "00:10", uid="earlier"))
            assert "evicted " not in explain(namesake, "job/train")

    def test_the_event_at_a_time_limit_names_the_job(self):
        jobs = job("a/train", 2), job("a/next", 2, at=3 * HOUR, run=60)
        [note] = notes(Run(nodes(2), *jobs, teams=[team("a", 16, maxRuntime="2h")]))
        assert note.endswith('limit of 2h, and yields to job a/next, of queue "a"; they had run for 3h'), note

    def test_without_events_the_pods_give_a_hint(self):
        for count, hinted in ("2", True), ("0", False), ("many", False):
            ignored = {"batch.kubernetes.io/job-index-ignored-failure-count": count}
            answer = explain(dump(Run(nodes(1), job("a/train", notes=ignored)), HOUR), "job/train")
            assert ("evicted  possibly" in answer) == hinted, answer

    def test_a_failed_job_without_pods_may_have_been_evicted(self):
        state = json.loads(dump(Run(nodes(1), job("a/train")), HOUR))
        state["items"] = [o for o in state["items"] if o["kind"] != "Pod"]
        [failed] = [o for o in state["items"] if o["kind"] == "Job"]
        failed["spec"] = job("a/train")["spec"]
        for reason, hinted in ("BackoffLimitExceeded", True), ("DeadlineExceeded", False):
            failed["status"] = {"conditions": [{"type": "Failed", "status": "True", "reason": reason}]}
            answer = explain(json.dumps(state), "job/train")
            assert ("may have been evicted" in answer) == ("podFailurePolicy" in answer) == hinted, answer
        failed["status"]["conditions"][0]["reason"] = "BackoffLimitExceeded"
        rule = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}
        failed["spec"]["podFailurePolicy"] = {"rules": [rule]}
        answer = explain(json.dumps(state), "job/train")
        assert "has failed" in answer and "evicted" not in answer, answer


if __name__ == "__main__":
    main()
