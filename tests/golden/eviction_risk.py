"""A running job learns what can evict it, and what has."""

import json
import re

from builders import make
from elastic_jobs import nodes
from ray_heads import ray
from timeline import HOUR, Case, Run, job, main, members, node, pod, team
from timeline_dumps import BEGIN, ask, dump, exact, whole_dump

TEAMS = [team("a", 16), team("b", 16)]
LONG = exact(12 * HOUR)
BEYOND = "at risk: over team's guarantee"
UNPROTECTED = {"protectCovered": False}


def risks(run, at=HOUR):
    items = json.loads(ask(dump(run, at), "jobs", "-n", "a", "-o", "json"))["items"]
    return {item["name"].rpartition(":")[2]: item.get("risk") for item in items}


def verdicts(run, at=HOUR):
    """Returns the table's warning. A risk that it does not warn of is "low"."""
    return {name: "safe" if risk["safeFromOtherTeams"] else risk.get("summary", "low")
            for name, risk in risks(run, at).items()}


def explain(text, target, *flags):
    return ask(text, "explain", "-n", "a", target, *flags)


def whole(pods, mode="all"):
    for p in pods:
        p["metadata"]["annotations"]["scheduling.muster/disruption-mode"] = mode
    return pods


def whole_group(kind, name, parent=None, **minimum):
    spec = {"workloadRef": {"workloadName": "w", "templateName": name}, "disruptionMode": {"all": {}},
            "schedulingPolicy": {"gang": minimum}} | ({"parentCompositePodGroupName": parent} if parent else {})
    return make(kind, f"a/{name}", "scheduling.k8s.io/" + ("v1beta1" if kind == "PodGroup" else "v1alpha3"), spec=spec)


def full(*more, queues=None, **fields):
    """The guarantee covers base, and train borrows."""
    jobs = job("a/base", 2, **LONG), job("a/train", 2, at=60, **LONG)
    return Run(nodes(4), *jobs, *more, teams=[team("a", 16, **fields), TEAMS[1]], queues=queues or {})


class Exposure(Case):
    def test_a_covered_job_is_safe_only_if_its_team_does_not_borrow_or_it_is_protected(self):
        assert verdicts(Run(nodes(4), job("a/base", 2), teams=TEAMS)) == {"base": "safe"}
        for mode in "Guarantee", "Share":
            assert verdicts(full(queues={"reclaim": mode} | UNPROTECTED)) == {"base": "low", "train": BEYOND}
            assert text_of(full(queues={"reclaim": mode} | UNPROTECTED), "base").startswith(
                "its team uses more than its guarantee, so another team may evict it")
            run = full(queues={"reclaim": mode})
            assert verdicts(run) == {"base": "safe", "train": BEYOND}

    def test_without_reclaim_a_borrower_is_safe_but_for_its_time_limit(self):
        for how in {"reclaimable": False, "maxRuntime": "3h"}, {"queues": {"reclaim": "Never"}}:
            risk = risks(full(**how))["train"]
            assert risk["borrows"] and risk["safeFromOtherTeams"], risk
        risk = risks(full(queues={"reclaim": "Never"}, maxRuntime="3h"))["train"]
        assert "once its time limit ends in 2h1m" in risk["text"] and not risk["safeFromOtherTeams"], risk

    def test_a_pod_without_gpus_has_no_guarantee_unless_it_is_a_head(self):
        run = Run(nodes(4), ray(), pod("a/prepare", 0), teams=TEAMS)
        assert verdicts(run) == {"ray": "safe", "prepare": "at risk: no guarantee"}
        assert explain(dump(run, HOUR), "raycluster/ray").count("risk     safe from other teams") == 1

    def test_only_spare_members_borrow(self):
        risk = risks(Run(nodes(4), members("a/wide", 2, range(3)), teams=TEAMS))["wide"]
        assert "beyond its team's guarantee (1 of its 3 pods)" in risk["text"], risk

    def test_guarantees_that_others_can_use_up_are_not_safe(self):
        run = Run(nodes(2), job("a/base", 2), teams=[team("a", 16), team("b", 16, priority=1)])
        assert verdicts(run) == {"base": "low"} and "add up to more than there is" in text_of(run, "base")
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

    def test_the_cpus_that_come_with_guaranteed_gpus_are_not_borrowed(self):
        teams = [team("a", 8), team("b", 8), team("c", {"cpu": 32})]
        claim = pod("b/claim", on="n0", at=2 * HOUR)
        run = Run(nodes(2), pod("a/mine", on="n0"), pod("a/prepare", 0, on="n1"), claim, teams=teams)
        assert (verdicts(run), run.evictions) == ({"mine": "safe", "prepare": BEYOND}, {})

    def test_a_submitter_counts_for_its_ray_job(self):
        template = {"spec": pod("a/p", 0)["spec"]}
        spec = {"entrypoint": "x", "rayClusterSpec": ray()["spec"], "submitterPodTemplate": template}
        tasks = make("RayJob", "a/tasks", "ray.io/v1", spec=spec)
        tasks["metadata"]["annotations"] = {"scheduling.muster/gang": "true"}
        for protects in False, True:
            run = Run(nodes(4), tasks, teams=TEAMS, queues={"protectCovered": protects})
            assert verdicts(run) == {"tasks": "at risk: no guarantee"}
            text = dump(run, HOUR)
            worker = next(o["metadata"]["name"] for o in json.loads(text)["items"] if "worker" in o["metadata"]["name"])
            for target in "rayjob/tasks", f"pod/{worker}":
                assert re.search(r"risk +pod tasks-\w{5} requests no resource that", explain(text, target)), target


class Teammates(Case):
    """The other team keeps three nodes for two hours, so `next` waits and `mine` takes the fourth."""

    def run_with(self, at, protects=False, **fields):
        jobs = job("b/short", 3, **exact(2 * HOUR)), job("a/mine", at=30), job("a/next", 2, at=at)
        teams = [team("a", 16, **fields), team("b", 16, minRuntime="2h")]
        return Run(nodes(4), *jobs, job("b/claim", 2, at=9 * HOUR), teams=teams, queues={"protectCovered": protects})

    def test_an_older_teammate_takes_the_cover(self):
        for protects in False, True:
            run = self.run_with(10, protects)
            risk = risks(run)["mine"]
            assert "once job/a/next starts, this job no longer fits in its team's guarantee" in risk["text"], risk
            assert not risk["safeFromOtherTeams"] and run.evictions == {"mine": [9 * HOUR]}, run.evictions

    def test_a_younger_teammate_only_makes_the_team_borrow(self):
        assert "summary" not in risks(self.run_with(60))["mine"]
        assert text_of(self.run_with(60), "mine").startswith(
            "once job/a/next starts, its team exceeds its guarantee, so another team may then evict this job")
        assert risks(self.run_with(60, protects=True))["mine"]["safeFromOtherTeams"]

    def test_a_teammate_that_the_queue_stops_is_no_threat(self):
        for cap in {"limit": 16}, {"limit": 20}, {"maxRunningJobs": 1}:
            assert risks(self.run_with(60, **cap))["mine"]["safeFromOtherTeams"], cap

    def test_a_teammate_that_no_node_can_hold_is_no_threat(self):
        run = Run(nodes(4), pod("a/typo", cpu=6400), job("a/mine", 2, at=60), teams=TEAMS, queues=UNPROTECTED)
        risk = risks(run)["mine"]
        assert risk["safeFromOtherTeams"] and "typo" not in risk["text"], risk

    def test_an_older_borrower_takes_the_cover_when_a_teammate_ends(self):
        jobs = pod("a/first", run=2 * HOUR), job("a/wide", 2, at=60), pod("a/mine", at=120)
        run = Run(nodes(4), *jobs, teams=[team("a", 16), team("b", 16)])
        before, after = risks(run), risks(run, 3 * HOUR)
        assert "job/a/wide borrows, but is ahead of it in its team" in before["mine"]["text"], before
        assert "ahead of it" not in before["first"]["text"], before
        assert (before["mine"]["borrows"], after["mine"]["borrows"]) == (False, True)

    def test_a_gated_teammate_counts(self):
        run = Run(nodes(4), pod("a/next", schedulingGates=[{"name": "later"}]), job("a/mine", 2, at=60), teams=TEAMS,
                  queues=UNPROTECTED)
        assert "once pod/a/next starts, its team exceeds its guarantee" in text_of(run, "mine")

    def test_a_job_is_not_its_own_teammate(self):
        run = Run(nodes(2), members("a/wide", 2, range(3)), teams=[team("a", 16), team("b")], queues=UNPROTECTED)
        assert "once its other pods start, its team exceeds its guarantee" in risks(run)["wide"]["text"]

    def test_a_gang_that_goes_whole_can_outgrow_its_cover(self):
        for mode in "single", "all":
            pods = whole(members("a/wide", 2, range(3)), mode)
            run = Run(nodes(3), job("b/short", **exact(2 * HOUR)), pods, job("b/claim", at=3 * HOUR),
                      teams=[team("a", 16), team("b", 8)])
            risk = risks(run)["wide"]
            assert risk["safeFromOtherTeams"] == (mode == "single"), risk
        assert run.evictions == {"wide": [3 * HOUR]}, run.evictions
        assert "once its other pods start, this job no longer fits in its team's guarantee" in risk["text"]

    def test_a_gang_that_goes_whole_can_take_cover_with_its_minimum(self):
        tree = [whole_group("CompositePodGroup", "root", minGroupCount=1)]
        for part in range(3):
            tree.append(whole_group("PodGroup", f"part{part}", "root", minCount=2))
            tree += [pod(f"a/wide-{part}{i}", at=30, schedulingGroup={"podGroupName": f"part{part}"}) for i in (0, 1)]
        flat = whole(members("a/wide", 2, range(6), at=30))
        of_one = whole(members("a/wide", 1, range(6), at=30, on="n0", gpus=4))
        for form, gang, guarantee in ("flat", flat, 16), ("tree", tree, 16), ("of one", of_one, 8):
            for limit in 0, guarantee + 8:
                with self.subTest(form, limit=limit):
                    run = Run(nodes(3), job("b/short", 2, **exact(2 * HOUR)), gang, pod("a/nb", at=60),
                              job("b/claim", at=3 * HOUR), job("b/more", at=3 * HOUR),
                              teams=[team("a", guarantee, limit), team("b", 24 - guarantee)])
                    assert run.evictions == {"nb": [3 * HOUR]}, run.evictions
                    assert not risks(run)["nb"]["safeFromOtherTeams"]

    def test_a_terminating_member_does_not_make_a_gang_elastic(self):
        pods = [pod("a/wide-0", delete=1800), pod("a/wide-1", delete=1800, grace=2 * HOUR),
                pod("a/wide-2", at=1800, on="elsewhere"), pod("a/wide-3", at=1800, on="elsewhere")]
        for p in pods:
            p["spec"]["schedulingGroup"] = {"podGroupName": "wide"}
        run = Run(nodes(3), whole_group("PodGroup", "wide", minCount=2), pods, pod("a/nb", gpus=4, at=1900),
                  teams=[team("a", 12), team("b", 12)])
        assert risks(run)["nb"]["safeFromOtherTeams"]

    def test_a_gang_without_cover_takes_none_as_it_grows(self):
        for size in 3, 4:
            run = Run(nodes(4), job("b/short", **exact(2 * HOUR)), job("b/half", gpus=4),
                      whole(members("a/wide", 2, range(size))), pod("a/nb", gpus=4, at=60),
                      teams=[team("a", 8), team("b", 24)])
            assert risks(run)["nb"]["safeFromOtherTeams"], size

    def test_a_teammate_that_fits_the_guarantee_is_no_threat(self):
        run = Run(nodes(2), job("a/mine"), pod("a/next", on="elsewhere"), teams=[team("a", 16), team("b")])
        assert risks(run)["mine"]["safeFromOtherTeams"]


def text_of(run, name="train"):
    return risks(run)[name]["text"]


def changed(run, kind, change):
    """Returns the risk of `train` in a dump with whole specs, after a change to each object of the kind."""
    items = whole_dump(run, HOUR)
    for o in items:
        if o["kind"] == kind:
            change(o)
    answer = explain(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}), "job/train", "-o", "json")
    return json.loads(answer)["risk"]


class OtherHazards(Case):
    def test_a_higher_priority(self):
        risk = risks(Run(nodes(2), job("a/train", 2)))["train"]
        assert risk["text"] == "any job of higher priority (such as class high) can evict it", risk
        assert "summary" not in risk and "safeFromOtherTeams" not in risk, risk
        assert text_of(Run(nodes(2), job("a/train", 2), teams=TEAMS)).endswith(
            "guarantee; a teammate's job of higher priority (such as class high) can evict it")

    def test_priorities_that_evict_nothing(self):
        assert text_of(Run(nodes(1), job("a/train", rank="high"))).endswith("since no class outranks its 10")
        off = {"postFilter": {"disabled": [{"name": "*"}]}, "podGroupPostFilter": {"disabled": [{"name": "*"}]}}
        assert risks(Run(nodes(1), job("a/train"), plugins=off)) == {"train": None}

    def test_an_input_without_classes_gives_no_reassurance(self):
        state = json.loads(dump(Run(nodes(1), job("a/train")), HOUR))
        state["items"] = [o for o in state["items"] if o["kind"] != "PriorityClass"]
        assert "risk" not in explain(json.dumps(state), "job/train")

    def test_only_the_independent_pods_of_one_node_go_together(self):
        for gpus, ends in (8, False), (1, True):
            sweep = job("a/train", 8, gpus=gpus)
            sweep["spec"]["backoffLimit"] = 6
            del sweep["metadata"]["annotations"]["scheduling.muster/gang"]
            run = Run(nodes(8), sweep, teams=[team("a", 64, maxRuntime="3h")])
            assert changed(run, "Job", lambda o: None)["mayNotReturn"] == ends

    def test_a_filler_yields_to_jobs_without_a_class(self):
        low = make("PriorityClass", "low", "scheduling.k8s.io/v1", value=-5)
        run = Run(nodes(1), low, job("a/train", rank="low"))
        assert text_of(run).endswith("(such as one without a class) can evict it")

    def test_maintenance_before_the_end(self):
        def closes(hours):
            at = str(int(BEGIN.timestamp()) + hours * HOUR)
            return lambda node: node["metadata"]["labels"].update({"scheduling.muster/maintenance-time": at})

        run = Run(nodes(2), job("a/train", 2, **exact(10 * HOUR)), teams=TEAMS)
        risk = changed(run, "Node", closes(3))
        assert risk["text"].startswith("its node n0 and 1 more close for maintenance in 2h, and it has 9h left"), risk
        assert (risk["summary"], risk["maintenanceAt"]) == ("maintenance in 2h", "2026-06-01T03:00:00Z"), risk
        assert "maintenance" not in changed(run, "Node", closes(11))["text"]
        assert changed(run, "Node", closes(0))["summary"].startswith("node closed for maintenance")
        cordoned = changed(run, "Node", lambda node: node.update(spec={"unschedulable": True}))
        assert cordoned["text"].startswith("its node n0 and 1 more are cordoned, so a drain may evict it"), cordoned

    def test_a_time_limit_ahead_counts_only_before_the_end(self):
        for limit, summary in ("3h", "time limit in 2h"), ("11h", None):
            run = Run(nodes(2), job("a/train", 2, **exact(10 * HOUR)), teams=[team("a", 16, maxRuntime=limit)])
            assert risks(run)["train"].get("summary") == summary

    def test_deadlines(self):
        run = Run(nodes(2), job("a/train", 2, **exact(10 * HOUR)))
        assert text_of(run).endswith("can evict it; its pods are stopped in 9h, at their activeDeadlineSeconds")

        def shorten(o):
            o["spec"]["activeDeadlineSeconds"] = HOUR + 1200
            o["status"] = {"startTime": f"{BEGIN:%FT%TZ}"}

        risk = changed(run, "Job", shorten)
        assert risk["text"].startswith("the job fails in 20m, at its activeDeadlineSeconds"), risk
        assert risk["summary"] == "stops in 20m (deadline)", risk

    def test_a_job_that_would_not_return(self):
        run = full(job("b/fit", 2, at=600, **LONG), minRuntime="3h")
        assert not changed(run, "Job", lambda o: o["spec"].update(backoffLimit=0))["mayNotReturn"]
        rules = [{"action": "Count", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}]
        assert not changed(run, "Job", lambda o: o["spec"].update(podFailurePolicy={"rules": rules}))["mayNotReturn"]
        risk = changed(run, "Job", lambda o: o["spec"].update(backoffLimit=0, podFailurePolicy={"rules": rules}))
        assert risk["text"].endswith("end it for good: 2 pods may count as failed, and its backoffLimit allows 0"), risk
        assert risk["mayNotReturn"] and risk["summary"].endswith("may not return"), risk
        assert text_of(Run(nodes(1), pod("a/train"))).endswith("end it for good: no controller recreates the pod")


class Plan(Case):
    def test_all_views_give_the_eviction_that_then_happens(self):
        run = full(job("b/fit", 2, at=600, **LONG), minRuntime="3h", queues={"protectCovered": True})
        risk, text = risks(run)["train"], dump(run, HOUR)
        planned = risk["expectedEviction"]
        assert run.evictions == {"train": [HOUR + planned["inSeconds"]]}, planned
        assert (planned["byNamespace"], planned["byJob"], planned["pods"]) == ("b", "job/fit", 2)
        assert "eviction expected in 2h1m, for job/b/fit\n" in ask(text, "jobs", "-n", "a")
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
            named = re.sub(r"a job of another namespace \(UID \S+\)", "job b/fit", note)
            assert named != note and note.endswith("had run for 10m"), note
            for at in 900, HOUR:
                text = with_objects(dump(run, at), event("Evicted", note, "00:10"), event("Later", "other", "00:11"))
                answer = explain(text, "job/train")
                assert f"evicted  at 2026-06-01T00:10:00Z: {named}\n" in answer and answer.count(named) == 1, answer
                assert named in json.loads(ask(text, "jobs", "-n", "a", "-o", "json"))["items"][0]["evicted"]
            namesake = with_objects(dump(run, HOUR), event("Evicted", note, "00:10", uid="earlier"))
            assert "evicted " not in explain(namesake, "job/train")

    def test_the_event_says_why_a_covered_job_went(self):
        def run_with(borrower_on):
            own = job("a/train", gpus=4, on="n0"), pod("a/base", 4, on="n1"), pod("a/spare", 4, on="n1", at=10)
            late = pod("a/extra", 4, on=borrower_on, at=60), pod("a/more", 4, on="n2", at=70)
            return Run(nodes(3), *own, *late, pod("b/fit", on="n0", at=600), teams=[team("a", 12), team("b", 8)],
                       queues=UNPROTECTED)

        note = notes(run_with("n0"))[0]
        assert "; it was within the guarantee, but shared its node with pod a/extra, which borrowed;" in note
        assert "; it was within the guarantee, but its team borrowed;" in notes(run_with("n2"))[0]

    def test_a_lost_node_is_the_cause_and_not_the_rank_that_failed_next(self):
        train = job("a/train", 2, **LONG)
        run = Run(node("n0"), node("n1", delete=HOUR), train)
        state = json.loads(dump(run, HOUR + 120))
        [survivor] = [o for o in state["items"] if o["kind"] == "Pod" and o["spec"].get("nodeName") == "n0"]
        ended = {"terminated": {"exitCode": 1, "reason": "Error", "finishedAt": "2026-06-01T01:00:30Z"}}
        survivor["status"] |= {"phase": "Failed", "containerStatuses": [{"name": "c", "state": ended}]}
        answer = explain(json.dumps(state), "job/train")
        assert "it lost a node, and restarts since 2026-06-01T01:00:00Z" in answer and "exit code" not in answer, answer
        assert "lost a node; " in ask(json.dumps(state), "jobs", "-n", "a")
        assert "lost a node" not in explain(dump(Run(nodes(1), train), HOUR), "job/train")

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
