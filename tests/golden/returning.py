"""A Job that muster evicts uses no retry, and comes back once its old pods have ended and there is room."""

import json
import subprocess
from pathlib import Path

from builders import GPU, MUSTER, make, muster
from timeline import GANG, HOUR, Case, Run, job, job_set, main, node, nodes, pod, team
from timeline_dumps import ask, whole_dump

FINALIZER = "batch.kubernetes.io/job-tracking"
DISRUPTED = {"onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}


def plain(name="j", size=1, gang=True, notes=None, **how):
    """The Job has no retries, and replaces a pod as soon as that terminates."""
    o = job(name, size, notes=notes, **how)
    o["spec"]["backoffLimit"] = 0
    del o["spec"]["podReplacementPolicy"]
    if not gang:
        o["metadata"]["annotations"].pop("scheduling.muster/gang", None)
    return o


def with_spec(o, **spec):
    o["spec"] = {key: value for key, value in (o["spec"] | spec).items() if value is not None}
    return o


def with_rules(o, *rules):
    return with_spec(o, podFailurePolicy={"rules": list(rules)})


def urgent(at=HOUR, **how):
    return pod(f"urgent-{at}", at=at, rank="high", **{"run": HOUR} | how)


def as_set(o, restarts=0, gang=True):
    s = job_set(o)
    s["metadata"]["annotations"]["scheduling.muster/gang"] = str(gang).lower()
    return with_spec(s, failurePolicy={"maxRestarts": restarts} if restarts else None)


def untracked(run):
    """Returns for each eviction of a pod whether the pod lost its finalizer."""
    marks = [e for e in map(json.loads, run.text.splitlines()) if "DisruptionTarget" in json.dumps(e.get("patch"))]
    return ["metadata" in e["patch"] for e in marks if e["kind"] == "Pod"]


BACK = 2 * HOUR + 30  # The urgent pod starts after the grace period, and runs for an hour.


class Reasons(Case):
    def test_priority(self):
        for o in plain(size=8), with_spec(plain(size=8), backoffLimit=None), as_set(plain(size=8)):
            self.expect(Run(nodes(8), o, urgent()), {"j": [HOUR]}, j=[0, BACK])

    def test_no_eviction_adds_to_a_back_off(self):
        run = Run(nodes(2), plain(size=2), [urgent(i * HOUR, run=60) for i in range(1, 11)])
        self.expect(run, {"j": [i * HOUR for i in range(1, 11)]}, j=[0] + [i * HOUR + 90 for i in range(1, 11)])

    def test_each_index_keeps_its_retries(self):
        o = with_spec(plain(size=2), backoffLimit=None, completionMode="Indexed", backoffLimitPerIndex=0)
        self.expect(Run(nodes(2), o, urgent()), {"j": [HOUR]}, j=[0, BACK])

    def test_reclaim(self):
        run = Run(nodes(2), plain("a/j", 2), pod("b/owner", at=HOUR, run=HOUR), teams=[team("a", 8), team("b", 8)])
        self.expect(run, {"j": [HOUR]}, j=[0, BACK])

    def test_move(self):
        movable = {"scheduling.muster/movable": "true"}
        small = [plain(f"j{i}", gpus=4, notes=movable) for i in range(2)]
        for o, at in zip(small, (0, 20), strict=True):
            o["metadata"]["annotations"]["simulate.muster/arrive-at"] = f"{at}s"
        run = Run(nodes(2), small, pod("brief", gpus=4, at=10, run=600), pod("big", at=HOUR), consolidateAfter="1m")
        (moved, (at,)), = run.evictions.items()
        self.assertEqual((run.starts[moved][1:], run.starts["big"]), ([at + 30], [at + 30]))

    def test_the_job_keeps_its_age(self):
        run = Run(nodes(2), plain(size=2, run=HOUR + 60), plain("later", 2, at=60, run=HOUR), urgent())
        self.expect(run, {"j": [HOUR]}, j=[0, BACK], later=[BACK + HOUR + 60])

    def test_the_other_tasks_of_an_array_go_on(self):
        run = Run(nodes(4), plain(size=4, gang=False), urgent())
        self.expect(run, {"j": [HOUR]}, j=[0, BACK])
        self.assertEqual(untracked(run), [True])

    def test_it_needs_no_restart_holds(self):
        self.expect(Run(nodes(2), plain(size=2), urgent(), holdForRestart="0s"), {"j": [HOUR]}, j=[0, BACK])

    def test_a_time_limit_counts(self):
        run = Run(nodes(1), plain("a/j"), pod("a/next", at=60, run=HOUR), teams=[team("a", maxRuntime="1h")])
        self.assertEqual((run.starts["j"], untracked(run)), ([0], [False]))

    def test_an_expired_job_counts_whoever_evicts_it(self):
        run = Run(nodes(1), plain("a/j"), urgent(2 * HOUR), teams=[team("a", maxRuntime="1h"), team("default")])
        self.assertEqual((run.starts["j"], untracked(run)), ([0], [False]))

    def test_an_explicit_release_counts(self):
        o = with_spec(plain(size=2), backoffLimit=1)
        run = Run(node("a", delete=HOUR), node("b"), node("c", at=3 * HOUR), o, releaseBrokenAfter="5m")
        self.assertEqual((run.starts["j"], untracked(run)), ([0], [False]))

    def test_a_lost_node_counts(self):
        self.expect(Run(node("a", delete=HOUR), node("b", at=60), plain()), j=[0])

    def test_profile_upstream_leaves_the_finalizer(self):
        run = Run(nodes(1), plain(), urgent())
        run.text = run.at(3 * HOUR, "--profile", "upstream", "-o", "effects")
        self.assertEqual((untracked(run), run.text.count('"op":"bind"')), ([False], 2))


class Exceptions(Case):
    def returns(self, o, expected, *cluster, **args):
        run = Run(*cluster or nodes(1), o, urgent(cpu=64), **args)
        self.assertEqual((untracked(run), run.starts["j"]), ([expected], [0, BACK] if expected else [0]))

    def test_one_pod_without_retries_returns_with_an_accelerator(self):
        self.returns(plain(), True)

    def test_without_one_it_does_not_run_twice(self):
        per_index = {"backoffLimit": None, "completionMode": "Indexed", "backoffLimitPerIndex": 0}
        for o in plain(gpus=0), as_set(plain(gpus=0)), with_spec(plain(gpus=0), **per_index):
            self.returns(o, False)
        self.returns(plain(gpus=0), False, holdForRestart="0s")

    def test_a_gang_of_one_is_no_gang(self):
        o = plain(gpus=0)
        o["spec"]["template"]["metadata"]["labels"] = {GANG + "name": "j", GANG + "min-available": "1"}
        self.returns(o, False)

    def test_nor_does_it_if_its_launcher_retries(self):
        self.returns(plain(notes={"metaflow/user": "ada"}), False)
        launched = plain()
        launched["spec"]["template"]["metadata"]["labels"] = {"wandb.ai/monitor": "true"}
        self.returns(launched, False)

    def test_retries_or_a_rule_or_more_completions_allow_a_second_run(self):
        self.returns(with_spec(plain(gpus=0), backoffLimit=1), True)
        self.returns(with_rules(plain(gpus=0), {"action": "Ignore"} | DISRUPTED), True)
        self.returns(with_spec(plain(gpus=0), completions=2), True)

    def test_the_first_rule_for_disruptions_decides(self):
        for action in "FailJob", "Count":
            self.returns(with_rules(plain(), {"action": action} | DISRUPTED, {"action": "Ignore"} | DISRUPTED), False)
        self.returns(with_rules(plain(), {"action": "Ignore"} | DISRUPTED, {"action": "FailJob"} | DISRUPTED), True)

    def test_a_job_set_that_loses_some_pods_restarts_all(self):
        run = Run(nodes(2), as_set(plain(size=2), restarts=1, gang=False), urgent())
        self.assertEqual((untracked(run), len(run.evictions["j"]), run.starts["j"][-1]), ([False], 1, BACK))
        self.assertEqual(run.text.count('"op":"bind"'), 5)

    def test_one_that_loses_all_uses_no_restart(self):
        run = Run(nodes(2), as_set(plain(size=2), restarts=1), urgent(), urgent(3 * HOUR), urgent(5 * HOUR))
        self.expect(run, {"j": [HOUR, 3 * HOUR, 5 * HOUR]}, j=[0, BACK, BACK + 2 * HOUR, BACK + 4 * HOUR])


def workers(name="j", **spec):
    """With a node at 0 and one at 30 minutes, the first worker succeeds after 50 minutes, and the second runs on."""
    return with_spec(plain(name, 2, gang=False, run=3000), **{"completions": None} | spec)


def staggered():
    return [node("n0", delete=3300), node("n1", at=1800)]


class OpenEnded(Case):
    """A Job without `completions` makes no more pods after its first success."""

    def test_a_victim_counts_after_the_first_success(self):
        run = Run(staggered(), workers(), urgent())
        self.assertEqual((untracked(run), run.starts["j"]), ([False], [0, 1800]))
        self.assertIn("it lost more pods than backoffLimit allows", run.at(3 * HOUR))

    def test_the_history_of_the_log_knows_whether_it_has_returned(self):
        for completions, result in (None, "Evicted"), (2, "Completed"):
            Run(staggered(), workers(backoffLimit=6, completions=completions), urgent())
            flags = "-f", "in.yaml", "--config", "config.yaml", "--until", "4h", "-v", "2"
            done = subprocess.run([MUSTER, "simulate", *flags], capture_output=True, check=False)
            Path("log").write_bytes(done.stderr)
            self.assertRegex(muster("history", "job/j", "-f", "log"), rf" 1 +{result}\n")

    def test_so_it_does_in_a_dump(self):
        objects = whole_dump(Run(staggered(), workers()), 3400)
        objects = [o for o in objects if o.get("status", {}).get("phase") != "Succeeded"]
        for succeeded in 0, 1:
            next(o for o in objects if o["kind"] == "Job")["status"] = {"succeeded": succeeded}
            self.assertEqual(untracked(Run(objects, urgent(60))), [not succeeded])

    def test_a_job_that_replaces_late_completes_before_it_could_count(self):
        run = Run(staggered(), workers(podReplacementPolicy="Failed"), urgent())
        self.assertEqual((untracked(run), run.starts["j"]), ([False], [0, 1800]))
        self.assertNotIn("failed", run.at(3 * HOUR))

    def test_before_that_it_returns(self):
        run = Run(nodes(2), workers(), urgent(600, run=60))
        self.assertEqual((untracked(run), run.starts["j"]), ([True], [0, 690]))

    def test_with_completions_it_returns(self):
        run = Run(staggered(), workers(completions=2), urgent())
        self.assertEqual((untracked(run), run.starts["j"]), ([True], [0, 1800, BACK]))

    def test_the_success_of_an_earlier_namesake_does_not_count(self):
        first = workers()
        first["metadata"]["annotations"]["simulate.muster/delete-at"] = "3100s"
        second = workers()
        second["metadata"]["annotations"]["simulate.muster/arrive-at"] = "3400s"
        self.assertEqual(untracked(Run(staggered(), first, second, urgent())), [True])

    def test_a_rule_that_ignores_disruptions_brings_no_pod_back(self):
        run = Run(staggered(), with_rules(workers(), {"action": "Ignore"} | DISRUPTED), urgent())
        self.assertEqual((untracked(run), run.starts["j"]), ([False], [0, 1800]))


FILLER_TEAMS = [team("a", 16), {"name": "filler", "namespaces": ["*"], "priority": -1, "maxRuntime": "1m"}]


def filling(**rank):
    """Returns a sweep that follows the recipe for fillers, and its class."""
    o = with_spec(plain("a/j", 16, gang=False, gpus=1, rank="filler", run=2 * HOUR), completions=32, backoffLimit=None)
    o["spec"]["template"]["metadata"]["labels"] = {"scheduling.muster/queue": "filler"}
    fields = {"value": -10, "preemptionPolicy": "Never"} | rank
    return [o, make("PriorityClass", "filler", "scheduling.k8s.io/v1", **fields)]


class Fillers(Case):
    def yielding(self, **rank):
        return Run(nodes(2), filling(**rank), pod("a/work", at=HOUR, run=HOUR), teams=FILLER_TEAMS)

    def test_a_sweep_outlives_its_time_limit(self):
        run = self.yielding()
        self.assertEqual((untracked(run), run.text.count('"op":"bind"')), ([True] * 8, 32 + 8 + 1))

    def test_a_class_that_preempts_or_is_not_negative_counts(self):
        for rank in {"preemptionPolicy": "PreemptLowerPriority"}, {"value": 0}:
            self.assertEqual(untracked(self.yielding(**rank)), [False] * 8)


def tasks(size, **how):
    return with_spec(plain(size=size, gang=False, **{"grace": 1200} | how), completionMode="Indexed")


def index_starts(run, *flags):
    """Returns the times at which the pods of each index of the Job `j` are bound."""
    starts = {}
    for e in map(json.loads, run.at(6 * HOUR, "-o", "effects", *flags).splitlines()):
        if e.get("op") == "bind" and "/j-" in e["object"]:
            starts.setdefault(int(e["object"].split("-")[1]), []).append(int(float(e["at"][:-1])))
    return sorted(starts.values())


class Tasks(Case):
    """A task of an Indexed Job waits for the pod that it replaces, and for no other."""

    def check(self, run, expected):
        self.assertNotIn("MissedRetry", run.text)
        for gate in "true", "false":
            self.assertEqual(index_starts(run, "--feature-gates", f"WorkloadWithJob={gate}"), expected, gate)

    def test_a_task_waits_for_its_own_index(self):
        run = Run(nodes(2), node("m", at=60), tasks(2), urgent(on="n0"))
        self.check(run, [[0], [0, HOUR + 1200]])

    def test_each_task_starts_when_its_own_predecessor_has_ended(self):
        spare = [node(f"m{i}", at=60) for i in range(2)]
        run = Run(nodes(2), spare, tasks(2), urgent(on="n0"), urgent(HOUR + 600, on="n1"))
        self.check(run, [[0, HOUR + 1200], [0, HOUR + 1800]])

    def test_a_new_task_passes_one_that_waits(self):
        o = with_spec(tasks(2, run=HOUR + 300), completions=3)
        run = Run(nodes(2), node("m", at=60), o, urgent(on="n0"))
        self.check(run, [[0], [0, HOUR + 1200], [HOUR + 300]])

    def test_a_task_awaits_no_other_index(self):
        o = with_spec(tasks(2, grace=3000), podReplacementPolicy="Failed")
        run = Run(node("n0"), node("m", at=HOUR + 60), o, urgent(on="n0"))
        self.check(run, [[0, 2 * HOUR + 3000], [HOUR + 60]])

    def test_a_moved_task_waits(self):
        o = tasks(2, gpus=4, grace=240, notes={"scheduling.muster/movable": "true"})
        cluster = node("n0"), node("n1"), pod("brief", gpus=4, on="n0", run=600), pod("fixed", gpus=4, on="n1", run=900)
        o["metadata"]["annotations"]["simulate.muster/arrive-at"] = "10s"
        run = Run(*cluster, o, pod("big", at=HOUR), consolidateAfter="1m")
        (at,) = run.evictions["j"]
        self.assertEqual((index_starts(run), run.starts["big"]), ([[10], [10, at + 240]], [at + 240]))

    def test_a_spare_rank_waits_and_its_gang_runs_on(self):
        o = tasks(3)
        o["spec"]["template"]["metadata"]["labels"] = {GANG + "name": "j", GANG + "min-available": "2"}
        run = Run(nodes(3), node("m", at=60), o, urgent(on="n2"))
        self.check(run, [[0], [0], [0, HOUR + 1200]])

    def test_each_command_says_why_it_waits(self):
        run = Run(nodes(2), node("m", at=60), tasks(2), urgent(on="n0"))
        objects = whole_dump(run, HOUR + 300)
        (new,) = (o for o in objects if o["kind"] == "Pod" and "ownerReferences" in o["metadata"]
                  and "nodeName" not in o["spec"])
        cause = "waiting for the evicted pods of its Job to end"
        self.assertEqual(new["status"]["conditions"][0]["message"], cause)
        text = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
        for command in ["jobs"], ["explain", "job/j"], ["explain", "pod/" + new["metadata"]["name"]]:
            self.assertIn(cause, ask(text, *command))
        self.assertIn("0 blockers", ask(text, "doctor"))

    def test_a_predecessor_on_a_dead_node_is_awaited_until_it_is_overdue(self):
        dead = node("n0")
        dead["metadata"]["annotations"]["simulate.muster/unreachable-at"] = f"{HOUR + 10}s"
        run = Run(dead, node("n1"), node("m", at=60), tasks(2, grace=30), urgent(on="n0"))
        self.check(run, [[0], [0, HOUR + 330]])

    def test_its_long_grace_period_does_not_count_there(self):
        dead = node("n0")
        dead["metadata"]["annotations"]["simulate.muster/unreachable-at"] = f"{HOUR + 100}s"
        for o in tasks(2, grace=7200), plain(size=2, gang=False, grace=7200):
            run = Run(dead, node("m", at=60), with_spec(o, parallelism=1), urgent(on="n0"))
            self.assertEqual(run.starts["j"][:2], [0, HOUR + 450])

    def test_nor_if_another_node_is_deleted_meanwhile(self):
        dead, other = node("n0", at=1), node("cpu", gpus=0, delete=HOUR + 200)
        dead["metadata"]["annotations"]["simulate.muster/unreachable-at"] = f"{HOUR + 100}s"
        closed = node("m") | {"spec": {"unschedulable": True}}
        run = Run(other, closed, dead, node("m", at=60), with_spec(tasks(2, grace=7200), parallelism=1),
                  urgent(on="n0"))
        self.assertEqual(run.starts["j"][:2], [1, HOUR + 450])

    def test_no_later_job_takes_its_room_meanwhile(self):
        for joins, arrives in (60, HOUR + 10), (HOUR + 5, 1800):
            young = pod("young", at=arrives, run=8 * HOUR)
            run = Run(nodes(2), node("m", at=joins), tasks(2), young, urgent(on="n0", run=8 * HOUR))
            self.expect(run, {"j": [HOUR]}, j=[0, HOUR + 1200], young=[9 * HOUR + 1200])

    def test_whoever_could_evict_it_takes_that_room_at_once(self):
        run = Run(nodes(2), node("m", at=60), tasks(2), urgent(on="n0"), pod("next", at=HOUR + 60, rank="high", on="m"))
        self.expect(run, {"j": [HOUR]}, next=[HOUR + 60], j=[0, BACK + 1170])

    def test_it_leaves_a_node_that_goes_or_closes(self):
        closed = node("m", at=HOUR + 60) | {"spec": {"unschedulable": True}}
        for change in [node("m", at=60, delete=HOUR + 60)], [node("m", at=60), closed]:
            run = Run(nodes(2), change, node("k", at=HOUR + 30), tasks(2), urgent(on="n0"))
            self.assertEqual((run.starts["j"], run.nodes["j"]), ([0, HOUR + 1200], ["k"]))

    def test_it_leaves_a_node_that_is_tainted_or_loses_a_gpu(self):
        tainted = node("m", at=HOUR + 60) | {"spec": {"taints": [{"key": "broken", "effect": "NoSchedule"}]}}
        for change in tainted, node("m", at=HOUR + 60, gpus=7):
            run = Run(nodes(2), node("m", at=60), change, node("k", at=HOUR + 30), tasks(2), urgent(on="n0"))
            self.assertEqual((run.starts["j"], run.nodes["j"]), ([0, HOUR + 1200], ["k"]))

    def test_a_resource_that_the_scheduler_ignores_is_no_lost_capacity(self):
        o = tasks(2)
        o["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"]["example.com/licence"] = 1
        run = Run(nodes(2), node("m", at=60), o, urgent(on="n0"))
        config = json.loads(Path("config.yaml").read_text())
        ignored = {"name": "NodeResourcesFit", "args": {"ignoredResources": ["example.com/licence"]}}
        config["profiles"][0]["pluginConfig"].append(ignored)
        Path("config.yaml").write_text(json.dumps(config))
        self.assertNotIn("lost capacity", run.at(6 * HOUR, "-o", "effects"))
        self.assertEqual(index_starts(run), [[0], [0, HOUR + 1200]])

    def test_it_is_not_bound_alone_if_its_gang_is_lost_meanwhile(self):
        o = with_spec(tasks(3), backoffLimit=9)
        o["spec"]["template"]["metadata"]["labels"] = {GANG + "name": "j", GANG + "min-available": "2"}
        lost = [node(f"n{i}", delete=HOUR + 600) for i in range(2)]
        self.assertEqual(Run(lost, node("n2"), node("m", at=60), o, urgent(on="n2", run=20 * HOUR)).starts["j"], [0])

    def test_a_job_without_a_running_task_evicts_nothing_that_ends_meanwhile(self):
        top = make("PriorityClass", "top", "scheduling.k8s.io/v1", value=100)
        others = pod("low", at=5, run=HOUR + 300), pod("urgent", at=HOUR, rank="top", on="n0", run=8 * HOUR)
        for o in tasks(1, rank="high"), tasks(8, gpus=1, rank="high"), as_set(tasks(1, rank="high"), gang=False):
            self.expect(Run(top, nodes(2), o, *others), {"j": [HOUR]}, low=[5], j=[0, HOUR + 1200])

    def test_nor_does_it_keep_room_from_a_short_job(self):
        others = urgent(on="n0", run=8 * HOUR), pod("short", at=HOUR + 60, run=600)
        run = Run(nodes(1), node("m", at=60), tasks(1), *others)
        self.expect(run, {"j": [HOUR]}, short=[HOUR + 60], j=[0, HOUR + 1200])

    def test_it_keeps_its_room_when_its_last_sibling_goes_also_under_a_new_leader(self):
        others = urgent(on="n0", run=8 * HOUR), urgent(HOUR + 100, on="n1", run=8 * HOUR)
        run = Run(nodes(2), node("m", at=60), tasks(2), *others, pod("young", at=HOUR + 10, run=8 * HOUR))
        self.assertEqual(run.starts["j"][:2], [0, HOUR + 1200])
        objects = whole_dump(run, HOUR + 300)
        for listed in objects, objects[::-1]:
            self.assertEqual(resumed(listed), [1200])

    def test_it_keeps_its_room_through_an_hour_of_grace(self):
        others = urgent(on="n0", run=8 * HOUR), pod("young", at=HOUR + 10, run=8 * HOUR)
        run = Run(nodes(2), node("m", at=60), tasks(2, grace=HOUR), *others)
        self.expect(run, {"j": [HOUR]}, j=[0, 2 * HOUR], young=[10 * HOUR])

    def test_with_hours_of_grace_it_neither_holds_room_nor_evicts_meanwhile(self):
        top = make("PriorityClass", "top", "scheduling.k8s.io/v1", value=100)
        others = pod("urgent", at=HOUR, rank="top", on="n0", run=9 * HOUR), pod("low", at=100, run=3 * HOUR)
        run = Run(top, nodes(2), node("m", at=60), tasks(2, grace=8 * HOUR, rank="high"), *others,
                  pod("short", at=4 * HOUR, run=600))
        self.expect(run, {"j": [HOUR]}, low=[100], short=[4 * HOUR], j=[0, 9 * HOUR])

    def test_nor_does_it_hold_up_a_new_task_then(self):
        o = with_spec(tasks(2, grace=4 * HOUR, run=HOUR + 300), completions=3)
        run = Run(nodes(2), node("m", at=60), o, urgent(on="n0"))
        self.check(run, [[0], [0, 5 * HOUR], [HOUR + 300]])

    def test_a_new_leader_waits_in_whatever_order_it_lists_the_pods(self):
        objects = whole_dump(Run(nodes(2), node("m", at=60), tasks(2), urgent(on="n0")), HOUR + 300)
        for listed in objects, objects[::-1]:
            self.assertEqual(resumed(listed), [1200])


def resumed(objects):
    """Returns when a new leader binds, in seconds from the eviction, where the dump's clock starts."""
    Path("dump.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
    lines = muster("simulate", "-f", "dump.json", "--until", "3h", "-o", "effects").splitlines()
    binds = [e for e in map(json.loads, lines) if e.get("op") == "bind" and "/j-" in e["object"]]
    return sorted({int(float(e["at"][:-1])) for e in binds})


class Predecessors(Case):
    """The victims take 20 minutes to save their work, and other nodes are free."""

    def saving(self, o, count=1):
        return Run(nodes(count), [node(f"m{i}", at=60) for i in range(count)], o, urgent(on="n0", run=9 * HOUR))

    def test_a_gang_waits_until_all_have_saved(self):
        self.expect(self.saving(plain(size=2, grace=1200), 2), {"j": [HOUR]}, j=[0, HOUR + 1200])

    def test_a_single_pod_waits(self):
        self.expect(self.saving(plain(grace=1200)), {"j": [HOUR]}, j=[0, HOUR + 1200])

    def test_a_new_leader_waits_in_whatever_order_it_lists_the_pods(self):
        for size in 1, 2:
            objects = whole_dump(self.saving(plain(size=size, grace=1200), size), HOUR + 300)
            for listed in objects, objects[::-1]:
                self.assertEqual(resumed(listed), [1200])

    def test_a_dump_counts_only_victims_with_the_finalizer(self):
        objects = whole_dump(self.saving(with_spec(plain(grace=1200), podReplacementPolicy="Failed")), HOUR + 300)
        self.assertEqual(resumed(objects), [1200])
        victim, = (o for o in objects if "deletionTimestamp" in o["metadata"])
        victim["metadata"]["finalizers"] = [FINALIZER]
        self.assertEqual(resumed(objects), [])

    def test_the_members_say_why_they_wait(self):
        pods = [o for o in self.saving(plain(size=2, grace=1200), 2).snapshot(HOUR + 300) if o["kind"] == "Pod"]
        waiting = [o for o in pods if o["metadata"]["name"].startswith("j-") and "nodeName" not in o["spec"]]
        self.assertEqual([o["status"]["conditions"][0]["message"] for o in waiting],
                         ["waiting for the evicted pods of its Job to end"] * 2)

    def test_an_array_does_not_wait_for_one_task(self):
        o = with_spec(plain(size=20, gang=False, grace=1800, run=2 * HOUR), completionMode="Indexed")
        run = Run(node("n0"), [node(f"m{i}", at=HOUR + 60) for i in range(2)], o, urgent(on="n0", run=5 * HOUR))
        self.assertEqual(run.starts["j"][:2], [0, HOUR + 60])
        lines = run.at(2 * HOUR, "--feature-gates", "WorkloadWithJob=false", "-o", "effects").splitlines()
        starts = [e["at"] for e in map(json.loads, lines) if e.get("node", "")[:1] == "m"]
        self.assertEqual(starts, ["3660.000s", "5400.000s"])  # The victim's own replacement has the other node.

    def test_a_task_does_not_wait_while_others_run(self):
        run = Run(nodes(2), node("m", at=60), plain(size=2, gang=False, grace=1200), urgent(on="n0"))
        self.expect(run, {"j": [HOUR]}, j=[0, HOUR])

    def test_the_wait_ends_when_a_victim_is_overdue(self):
        dead = node("n0")
        dead["metadata"]["annotations"]["simulate.muster/unreachable-at"] = f"{HOUR + 10}s"
        run = Run(dead, node("m", at=60), plain(), urgent(on="n0"))
        self.expect(run, {"j": [HOUR]}, j=[0, HOUR + 330])

    def test_a_pod_that_its_user_has_deleted_is_not_awaited(self):
        o = with_spec(plain(grace=1200, crash=HOUR), backoffLimit=1)
        self.assertEqual(Run(nodes(2), o, holdForRestart="0s").starts["j"][:2], [0, HOUR + 10])


def budget(allowed):
    spec = {"selector": {"matchLabels": {"app": "young"}}, "maxUnavailable": allowed}
    return make("PodDisruptionBudget", "b", "policy/v1", spec=spec, status={"disruptionsAllowed": allowed})


class Restarts(Case):
    """The gang `old` loses nodes after two hours, and younger jobs run on the two that have joined."""

    def lost(self, *young, count=1, **args):
        for o in young:
            if o["kind"] == "Job":
                o["metadata"]["annotations"]["simulate.muster/arrive-at"] = "90m"
                o["spec"]["template"]["metadata"]["labels"] = {"app": "young"}
        cluster = [node(f"n{i}", delete=2 * HOUR * (i < count)) for i in range(3)]
        return Run(cluster, node("m0", at=HOUR), node("m1", at=HOUR), job("old", 3, run=9 * HOUR), *young, **args)

    def spared(self, run):
        self.assertEqual(run.evictions, {})

    def test_a_whole_gang_goes_whatever_its_retries(self):
        run = self.lost(plain("young", 2, run=5 * HOUR))
        self.assertEqual((len(run.evictions["young"]), untracked(run)), (1, [True, True]))
        self.assertEqual((len(run.starts["old"]), len(run.starts["young"])), (2, 2))

    def peers(self, retries):
        o = plain("young", 2, gang=False, run=5 * HOUR)
        o["metadata"]["annotations"]["simulate.muster/follow-peers-after"] = "1m"
        return with_spec(o, backoffLimit=retries, completionMode="Indexed")

    def test_no_rank_goes_whose_peer_would_fail_the_job(self):
        self.spared(self.lost(self.peers(0)))

    def test_one_goes_if_the_retries_cover_the_others_or_a_rule_ignores_disruptions(self):
        for o in self.peers(1), with_rules(self.peers(0), {"action": "Ignore"} | DISRUPTED):
            self.assertEqual(untracked(self.lost(o)), [True])

    def test_a_job_that_would_fail_is_spared(self):
        by_code = {"action": "FailJob", "onExitCodes": {"operator": "NotIn", "values": [0]}}
        for rule in by_code, {"action": "FailJob"} | DISRUPTED:
            self.spared(self.lost(with_rules(plain("young", 2, run=5 * HOUR), rule)))
        once = [plain(f"young{i}", run=5 * HOUR, notes={"metaflow/user": "ada"}) for i in range(2)]
        self.spared(self.lost(*once))

    def singles(self):
        return [plain(f"young{i}", run=5 * HOUR) for i in range(2)]

    def test_a_budget_protects_a_younger_job(self):
        self.spared(self.lost(*self.singles(), budget(0)))
        self.assertEqual(len(self.lost(*self.singles(), budget(1)).evictions), 1)

    def test_a_budget_must_allow_the_whole_gang(self):
        self.spared(self.lost(plain("young", 2, run=5 * HOUR), budget(1)))
        self.assertEqual(len(self.lost(plain("young", 2, run=5 * HOUR), budget(2)).evictions), 1)

    def test_jobs_that_share_a_budget_count_together(self):
        run = self.lost(*self.singles(), budget(1), count=2)
        self.spared(run)
        self.assertNotIn("MissedRetry", run.text)
        self.assertEqual(len(self.lost(*self.singles(), budget(2), count=2).evictions), 2)

    def test_budgets_hold_with_team_queues(self):
        teams = [team("default", {GPU: 40})]
        self.spared(self.lost(plain("young", 2, run=5 * HOUR), budget(1), teams=teams))
        self.assertEqual(len(self.lost(plain("young", 2, run=5 * HOUR), budget(2), teams=teams).evictions), 1)


if __name__ == "__main__":
    main()
