"""The argument `evictions` lists the reasons for which muster may delete pods."""

import json
import re
import subprocess
from pathlib import Path

from builders import MUSTER, document, make, muster
from random_timeline import SPAN_S, Timeline
from timeline import CLASSES, GANG, HOUR, Case, Run, job, main, members, node, nodes, pod, team
from timeline_dumps import dump

REASONS = ["Priority", "Reclaim", "TimeLimit", "Restart", "Move", "Release"]
RELEASE = {"scheduling.muster/release-broken-after": "10m"}
PLUGIN_OFF = {"multiPoint": {"disabled": [{"name": "DefaultPreemption"}]}}
RECORDED = json.dumps({"source": "ConfigMap", "reclaim": "Never"})
BEGUN = "2026-06-01T00:00:00Z"


def running(o, on, **status):
    o["spec"]["nodeName"] = on
    o["metadata"]["creationTimestamp"] = BEGUN
    return o | {"status": {"phase": "Running", "startTime": BEGUN} | status}


def by_priority(**how):
    return Run(nodes(1), job("low"), job("urgent", at=HOUR, rank="high"), **how)


def by_resize(**how):
    small = node("n0")
    small["status"] = {"allocatable": {"cpu": 2, "pods": 9}, "nodeInfo": {"kubeletVersion": "v1.38.0"}}
    deferred = {"type": "PodResizePending", "status": "True", "reason": "Deferred"}
    has = {"name": "c", "allocatedResources": {"cpu": 1}, "resources": {"requests": {"cpu": 1}}}
    grows = running(pod("grows", 0, 2, rank="high"), "n0", conditions=[deferred], containerStatuses=[has])
    return Run(small, running(pod("other", 0), "n0"), grows, **how)


def by_reclaim(**how):
    return Run(nodes(1), job("b/borrower"), job("a/owner", at=HOUR), teams=[team("a", 8), team("b")], **how)


def by_time_limit(**how):
    return Run(nodes(1), job("a/long"), job("a/next", at=HOUR, run=HOUR), teams=[team("a", maxRuntime="2h")], **how)


def by_restart(**how):
    cluster = [node("n0"), node("n1", delete=10 * HOUR), node("m0", at=8 * HOUR)]
    return Run(cluster, job("train", 2), job("young", at=9 * HOUR), **how)


def by_rank_zero(**how):
    o = job("j", 4)
    del o["metadata"]["annotations"]["scheduling.muster/gang"]
    o["spec"] |= {"completionMode": "Indexed", "backoffLimitPerIndex": 9}
    o["spec"]["template"]["spec"]["subdomain"] = "j"
    o["spec"]["template"]["metadata"]["labels"] = {GANG + "name": "j", GANG + "min-available": "2"}
    return Run(node("a", delete=HOUR), nodes(2), o, **how)


def by_move(**how):
    sweep = job("sweep", at=60, gpus=2, notes={"scheduling.muster/movable": "true"})
    ignore = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}
    sweep["spec"]["podFailurePolicy"] = {"rules": [ignore]}
    others = job("prep", gpus=6, run=900), job("serve", at=120, gpus=4), job("whole", at=1200)
    return Run(nodes(2), sweep, *others, consolidateAfter="1m", **how)


def by_release(**how):
    train = job("train", 2)
    train["metadata"]["annotations"] |= RELEASE
    return Run(node("n0"), node("n1", delete=HOUR), train, **how)


def by_stuck_release(**how):
    waiting = {"name": "c", "state": {"waiting": {"reason": "ImagePullBackOff"}}}
    stuck = running(pod("stuck"), "n0", phase="Pending", containerStatuses=[waiting])
    stuck["metadata"]["annotations"] |= RELEASE
    return Run(nodes(1), stuck, **how)


def by_rest(**how):
    gone, left = members("g", 2, grace=30)
    mark = {"type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler",
            "message": "default-scheduler: preempting to accommodate a higher priority pod",
            "lastTransitionTime": "2026-06-01T01:00:00Z"}
    gone["metadata"]["deletionTimestamp"] = "2026-06-01T01:00:30Z"
    return Run(nodes(2), running(gone, "n0", conditions=[mark]), running(left, "n1"), **how)


SITUATIONS = {by_priority: "Priority", by_resize: "Priority", by_reclaim: "Reclaim", by_time_limit: "TimeLimit",
              by_restart: "Restart", by_rank_zero: "Restart", by_move: "Move", by_release: "Release",
              by_stuck_release: "Release"}


def command(*args):
    return subprocess.run([MUSTER, *args], capture_output=True, text=True, check=False)


def logged_reasons(*flags):
    done = command("simulate", *flags, "-v", "2")
    assert done.returncode in (0, 3), done.stderr[-500:]
    return set(re.findall(r'"Job (?:evicted|released)".* reason="(\w+)"', done.stderr))


def reasons_of(run):
    found = logged_reasons("-f", "in.yaml", "--config", "config.yaml", "--until", "12h")
    assert bool(found) == bool(run.evictions), (found, run.evictions)
    return found


class Reasons(Case):
    def test_each_reason_acts_only_if_it_is_listed(self):
        for situation, reason in SITUATIONS.items():
            with self.subTest(situation.__name__):
                self.assertEqual(reasons_of(situation()), {reason})
                self.assertEqual(reasons_of(situation(evictions=[reason])), {reason})
                self.assertEqual(reasons_of(situation(evictions=[r for r in REASONS if r != reason])), set())
                self.assertEqual(reasons_of(situation(evictions=[])), set())

    def test_any_entry_lets_a_new_leader_evict_the_rest_of_a_gang(self):
        for reason in REASONS:
            self.assertEqual(reasons_of(by_rest(evictions=[reason])), {"Rest"})
        self.assertEqual(reasons_of(by_rest(evictions=[])), set())

    def test_the_list_turns_nothing_on(self):
        self.expect(by_reclaim(evictions=REASONS, queues={"reclaim": "Never"}))

    def test_one_profile_forbids_for_all(self):
        by_priority()
        config = json.loads(Path("config.yaml").read_text())
        config["profiles"][0]["schedulerName"] = "default-scheduler"
        strict = {"name": "GangScheduling", "args": {"evictions": []}}
        config["profiles"].append({"schedulerName": "other", "pluginConfig": [strict]})
        Path("config.yaml").write_text(json.dumps(config))
        self.assertEqual(logged_reasons("-f", "in.yaml", "--config", "config.yaml", "--until", "12h"), set())

    def test_an_urgent_job_gets_the_first_room(self):
        run = Run(nodes(1), job("low", run=2 * HOUR), job("early", at=60), job("urgent", at=HOUR, rank="high"),
                  evictions=[])
        self.expect(run, urgent=[2 * HOUR], early=[])

    def test_an_earlier_nomination_does_not_keep_a_node_idle(self):
        urgent = pod("urgent", rank="high") | {"status": {"nominatedNodeName": "n0"}}
        run = Run(nodes(1), running(pod("low", 4), "n0"), urgent, pod("small", 4, at=60), evictions=[])
        self.expect(run, small=[60])


class WholeGangs(Case):
    """Some members go only because their gang does."""

    def test_an_exempt_member_is_reclaimed_with_its_gang(self):
        first, second, launcher = *members("b/g", 3, [1, 2]), *members("b/g", 3, [3], gpus=0, schedulerName="other")
        gang = [running(first, "n0"), running(second, "n1"), running(launcher, "n0")]
        for how in {}, {"evictions": ["Reclaim"]}:
            run = Run(nodes(2), gang, job("a/owner", at=HOUR), teams=[team("a", 8), team("b")], **how)
            self.assertEqual(reasons_of(run), {"Reclaim"})
            self.assertEqual(run.text.count('"op":"delete"'), 3)
            self.assertNotIn("higher priority", run.text)

    def test_a_member_that_asks_to_fail_protects_its_gang_from_a_restart(self):
        def situation(action, **how):
            parts = job("w", at=9 * HOUR), job("l", at=9 * HOUR, gpus=0)
            rule = {"action": action, "onPodConditions": [{"type": "DisruptionTarget"}]}
            parts[1]["spec"] |= {"backoffLimit": 0, "podFailurePolicy": {"rules": [rule]}}
            for o in parts:
                o["spec"]["template"]["metadata"]["labels"] = {GANG + "name": "young", GANG + "min-available": "2"}
            cluster = [node("n0"), node("n1", delete=10 * HOUR), node("m0", at=8 * HOUR)]
            return Run(cluster, job("train", 2), *parts, **how)

        for how in {}, {"evictions": ["Restart"]}:
            self.assertEqual(reasons_of(situation("FailJob", **how)), set())
            self.assertEqual(reasons_of(situation("Ignore", **how)), {"Restart"})


class RisingPriorities(Case):
    """Team a is guaranteed one node of four, and submits three jobs of rising priority."""

    def ladder(self, *first):
        ranks = [make("PriorityClass", f"p{n}", "scheduling.k8s.io/v1", value=n) for n in (1, 2, 3)]
        jobs = [job(f"a/u{n}", at=n * HOUR, rank=f"p{n}") for n in (1, 2, 3)]
        return Run(nodes(4), ranks, *first, jobs, teams=[team("a", 8), team("b")], evictions=["Reclaim"])

    def test_it_reclaims_nothing_beyond_its_guarantee(self):
        self.expect(self.ladder(job("a/low"), job("b/borrower", 3)), u1=[], u2=[], u3=[])

    def test_it_still_reclaims_its_guarantee(self):
        run = self.ladder([pod(f"b/s{i}") for i in range(4)])
        self.assertEqual((run.starts["u1"], len(run.evictions), run.starts["u3"]), ([HOUR + 1], 1, []))


class RandomTimelines(Case):
    FLAGS = "-f", "timeline.json", "--config", "config.json", "--until", f"{6 * SPAN_S}s", "--max-attempts", "2000"

    def write(self, seed, **args):
        timeline = Timeline(seed)
        timeline.args |= args
        timeline.write(Path())

    def test_no_other_reason_deletes_a_pod(self):
        seen = set()
        for seed in range(1, 31):
            allowed = [r for i, r in enumerate(REASONS) if (seed * 11) >> i & 1]
            self.write(seed, evictions=allowed)
            found = logged_reasons(*self.FLAGS)
            self.assertLessEqual(found, set(allowed), f"seed {seed}")
            seen |= found
        self.assertLessEqual({"Priority", "Reclaim", "TimeLimit"}, seen)

    def test_the_whole_list_is_the_default(self):
        for seed in range(1, 6):
            self.write(seed)
            default = muster("simulate", *self.FLAGS, "-o", "effects")
            self.write(seed, evictions=REASONS[::-1])
            self.assertEqual(muster("simulate", *self.FLAGS, "-o", "effects"), default)


class Configuration(Case):
    def check(self, text, *flags):
        Path("values.yaml").write_text(text)
        done = command("config", "check", "values.yaml", *flags)
        return done.returncode, done.stdout + done.stderr

    def test_mistakes_are_errors(self):
        for value, says in (("[Priority, reclaim]", 'Invalid value: "reclaim": must be Priority, Reclaim, TimeLimit'),
                            ("[Rest]", 'Invalid value: "Rest"'), ("[1]", "must be Priority"),
                            ("", "must be a list of"), ("Never", "[] allows none"), ("false", "[] allows none")):
            code, text = self.check(f"scheduling:\n  evictions: {value}\n")
            self.assertEqual(code, 2, text)
            self.assertIn(says, text)
            self.assertRegex(text, r"values.yaml:2:\d+: error: .*evictions")

    def test_no_list_is_ignored(self):
        for more, flags, says in (("profile: upstream", ["--profile", "upstream"], "upstream cannot limit evictions"),
                                  ("plugins: {multiPoint: {disabled: [{name: GangScheduling}]}}", [],
                                   "needs the plugin GangScheduling")):
            code, text = self.check(f"scheduling: {{evictions: []}}\n{more}\n", *flags)
            self.assertEqual(code, 2, text)
            self.assertIn(says, text)

    def test_the_printed_configuration_keeps_the_list(self):
        default = ["Priority", "Reclaim", "TimeLimit", "Move", "Release", "Restart"]
        for given in {"evictions": []}, {"evictions": ["Reclaim"]}, {"maxMovesPerHour": 3}:
            Path("values.yaml").write_text(json.dumps({"scheduling": given}))
            printed = json.loads(muster("config", "show", "--config", "values.yaml", "-o", "json"))
            args = [p["args"] for p in printed["profiles"][0]["pluginConfig"] if p["name"] == "GangScheduling"]
            self.assertEqual(args[0]["evictions"], given.get("evictions", default))


class Commands(Case):
    """They learn the list from the chart's ConfigMap."""

    def cluster(self, situation, **data):
        items = json.loads(dump(situation(evictions=[]), 3 * HOUR))["items"]
        texts = {key: json.dumps(value) for key, value in data.items()}
        published = make("ConfigMap", "kube-system/muster-installation", data=texts)
        Path("dump.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": [*items, published]}))

    def ask(self, *args):
        done = command(*args, "-f", "dump.json")
        return " ".join((done.stdout + done.stderr).split())

    def promises(self, *flags):
        answers = (self.ask(*args, *flags) for args in (("jobs", "-A", "-o", "wide"), ("forecast", "-A")))
        words = r"eviction expected|would evict|(?:may|can) evict it|is evicted|time limit"
        return re.findall(words, " ".join(answers))

    def test_they_promise_only_what_can_happen(self):
        for situation in by_priority, by_reclaim, by_time_limit:
            reason = SITUATIONS[situation]
            with self.subTest(reason):
                self.cluster(situation, evictions=[reason])
                self.assertIn("eviction expected", self.promises())
                for data in {"evictions": []}, {"evictions": ["Move"]}, {"plugins": PLUGIN_OFF}:
                    self.cluster(situation, **data)
                    self.assertEqual(self.promises(), [], data)

    def test_explain_names_the_setting(self):
        for data, says in (({"evictions": ["Restart"]}, "the setting evictions lacks {}"),
                           ({"plugins": PLUGIN_OFF}, "the plugin DefaultPreemption is off")):
            self.cluster(by_priority, **data)
            self.assertIn(f"jobs of lower priority are not evicted ({says.format('Priority')})",
                          self.ask("explain", "job/urgent"))
            self.assertIn(f"does not fit, and {says.format('Priority')}",
                          self.ask("explain", "job/urgent", "--preemption"))
            self.assertNotIn("priorityClassName", self.ask("explain", "job/urgent"))
            self.cluster(by_reclaim, **data)
            text = self.ask("explain", "job/owner", "-n", "a")
            self.assertIn(f"borrowers are not evicted ({says.format('Reclaim')})", text)
            self.assertNotIn("may reclaim", text)

    def test_explain_of_a_preemption_names_reclaim_for_a_team(self):
        for allowed, says in ([], "lacks Reclaim and Priority"), (["Priority"], "lacks Reclaim"):
            self.cluster(by_reclaim, evictions=allowed)
            self.assertIn(says, self.ask("explain", "job/owner", "-n", "a", "--preemption"))

    def test_explain_sees_the_list_behind_the_mode_that_the_scheduler_records(self):
        self.cluster(by_reclaim, evictions=[])
        record = make("ConfigMap", "kube-system/muster-queue-usage", data={"args": RECORDED})
        whole = json.loads(Path("dump.json").read_text())
        Path("dump.json").write_text(json.dumps(whole | {"items": [*whole["items"], record]}))
        text = self.ask("explain", "job/owner", "-n", "a")
        self.assertIn("borrowers are not evicted (the setting evictions lacks Reclaim)", text)
        self.assertNotIn("reclaim: Never", text)

    def test_top_names_the_setting(self):
        self.cluster(by_reclaim, evictions=[])
        self.assertIn("reclaim Never (the setting evictions lacks Reclaim)", self.ask("top", "queues"))

    def test_they_skip_a_reason_of_a_newer_release(self):
        self.cluster(by_reclaim, evictions=["Weather", "Reclaim"])
        self.assertIn("eviction expected", self.promises())
        self.assertNotIn("warning", self.ask("jobs", "-A"))
        self.cluster(by_reclaim, evictions=["Weather"])
        self.assertEqual(self.promises(), [])

    def test_they_warn_of_a_value_that_they_cannot_use(self):
        for key, value in ("evictions", "none"), ("plugins", {"multiPoint": {"enabled": [{"name": "Newer"}]}}):
            self.cluster(by_reclaim, **{key: value})
            text = self.ask("jobs", "-A")
            self.assertIn(f"cannot use data.{key} of the ConfigMap muster-installation", text)
            self.assertIn("job/owner", text)

    def test_the_next_values_preview_who_would_go_and_for_whom(self):
        self.cluster(by_reclaim, evictions=[])
        values = {"extraSchedulerNames": ["default-scheduler"], "queues": {"source": "ConfigMap"}}
        Path("next.yaml").write_text(json.dumps(values | {"scheduling": {"evictions": ["Reclaim"]}}))
        self.assertRegex(self.ask("jobs", "-A", "--config", "next.yaml"),
                         r"job/borrower b b 8 Running \S+ - - eviction expected now, for job/a/owner")


class Fillers(Case):
    def findings(self, priority=-1, **values):
        rank = make("PriorityClass", "filler", "scheduling.k8s.io/v1", value=priority)
        objects = [*CLASSES, rank, *nodes(2), job("fill", 2, rank="filler", schedulerName="muster"), document([])]
        Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
        Path("values.yaml").write_text(json.dumps({"mode": "second-scheduler"} | values))
        report = json.loads(muster("doctor", "-f", "in.yaml", "--config", "values.yaml", "-o", "json"))
        return [f["message"] for f in report["findings"] if f["check"] == "fillers-stay"]

    def test_doctor_warns_if_priority_evicts_nothing(self):
        [message] = self.findings(scheduling={"evictions": ["Reclaim"]})
        self.assertRegex(message, r"^2 pods, such as default/fill-\S+, have a negative .*evictions lacks Priority")
        [message] = self.findings(plugins=PLUGIN_OFF)
        self.assertIn("DefaultPreemption is off", message)

    def test_it_is_silent_otherwise(self):
        self.assertEqual(self.findings(scheduling={"evictions": ["Priority"]}), [])
        self.assertEqual(self.findings(0, scheduling={"evictions": []}), [])


if __name__ == "__main__":
    main()
