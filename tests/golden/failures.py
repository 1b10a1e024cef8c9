"""A timeline can fail as a cluster does, and the simulated controllers react as the real ones."""

import json
from pathlib import Path

from builders import GPU, muster
from timeline import HOUR, Case, Run, job, job_set, main, node, nodes, pod, service

IGNORE = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}
UNREACHABLE = "node.kubernetes.io/unreachable"


def faults(**given):
    return {f"simulate.muster/{key.replace('_', '-')}": str(value) for key, value in given.items()}


def failing(o, **given):
    o["metadata"]["annotations"] |= faults(**given)
    return o


def train(size=2, spec=None, **how):
    o = job("j", size, **how)
    o["spec"] |= {"completionMode": "Indexed"} | (spec or {})
    return o


def objects(run, at, kind):
    return [o for o in json.loads(run.at(at, "-o", "json"))["items"] if o["kind"] == kind]


def conditions(o):
    return {c["type"]: c["status"] for c in o.get("status", {}).get("conditions", [])}


def exits(run, at, state="state"):
    statuses = (s for p in objects(run, at, "Pod") for s in p["status"].get("containerStatuses", []))
    return sorted((s[state]["terminated"]["exitCode"], s[state]["terminated"]["reason"]) for s in statuses)


def terminating(run, at):
    return [p["spec"]["nodeName"] for p in objects(run, at, "Pod") if "deletionTimestamp" in p["metadata"]]


class Pods(Case):
    def test_one_pod_fails_and_its_peers_follow(self):
        o = failing(train(3), fail_at="1h", exit_code=137, fail_reason="OOMKilled", follow_peers_after="5s")
        run = Run(nodes(4), o, failing(pod("other"), follow_peers_after="5s"))
        self.assertEqual(exits(run, HOUR + 1), [(137, "OOMKilled")])
        self.assertEqual(exits(run, 2 * HOUR), [(1, "Error"), (1, "Error"), (137, "OOMKilled")])
        self.expect(run, j=[0, HOUR + 5 + 40])

    def test_peers_stay_by_default(self):
        run = Run(nodes(2), failing(train(), fail_at="1h"))
        self.assertEqual(exits(run, 2 * HOUR), [(1, "Error")])
        self.expect(run, j=[0, HOUR + 10])

    def test_peers_do_not_follow_a_success(self):
        o = failing(train(spec={"completions": 3}, run=100), follow_peers_after="0s")
        self.assertEqual(exits(Run(nodes(2), o), HOUR), [])

    def test_a_template_fails_the_pods_of_that_time(self):
        run = Run(nodes(2), train(notes=faults(fail_at="1h", exit_code=3)))
        self.assertEqual(exits(run, 2 * HOUR), [(3, "Error")] * 2)
        self.expect(run, j=[0, HOUR + 20])

    def test_a_failed_pod_frees_its_node(self):
        self.expect(Run(nodes(1), failing(pod("a"), fail_at="1m"), pod("b", at=1)), b=[60])

    def test_rules_for_exit_codes(self):
        for operator, code, starts in ("In", 42, [0]), ("In", 1, [0, 70]), ("NotIn", 1, [0]), ("NotIn", 42, [0, 70]):
            rule = {"action": "FailJob", "onExitCodes": {"operator": operator, "values": [42]}}
            o = train(spec={"podFailurePolicy": {"rules": [IGNORE, rule]}})
            self.expect(Run(nodes(2), failing(o, fail_at="1m", exit_code=code)), j=starts)

    def test_a_container_restarts_in_place(self):
        run = Run(nodes(2), failing(service("Deployment"), fail_at="1m"))
        self.assertEqual(exits(run, HOUR, "lastState"), [(1, "Error")])
        self.expect(run, s=[0])

    def test_a_restart_counts_for_the_owner(self):
        replica = service("LeaderWorkerSet", replicas=1, size=2)
        self.expect(Run(nodes(2), failing(replica, fail_at="1m")), s=[0, 90])
        o = train(spec={"backoffLimit": 0})
        o["spec"]["template"]["spec"]["restartPolicy"] = "OnFailure"
        self.expect(Run(nodes(2), failing(o, fail_at="1m"), pod("w", at=1)), j=[0], w=[90])


class Nodes(Case):
    def test_a_kubelet_refuses_pods(self):
        run = Run(failing(node("n0"), refuse_pods=2), train(1))
        self.expect(run, j=[0, 10, 30])
        reasons = [p["status"].get("reason") for p in objects(run, HOUR, "Pod")]
        self.assertEqual(reasons, ["UnexpectedAdmissionError"] * 2 + [None])

    def test_a_gpu_drops_out(self):
        run = Run(node("n0"), failing(node("n0", at=60, gpus=7), fail_at="60s"), node("n1", at=1), train(1))
        self.expect(run, j=[0, 70])
        self.assertEqual(run.nodes["j"], ["n1"])

    def test_a_silent_node_is_tainted_and_keeps_its_pods(self):
        run = Run(failing(node("n0"), unreachable_at="100s"), node("n1", at=1), train(1))
        self.assertEqual(conditions(objects(run, 149, "Node")[0]), {})
        dead = objects(run, 151, "Node")[0]
        self.assertEqual(conditions(dead), {"Ready": "Unknown"})
        self.assertEqual([(t["key"], t["effect"]) for t in dead["spec"]["taints"]],
                         [(UNREACHABLE, "NoSchedule"), (UNREACHABLE, "NoExecute")])
        self.assertEqual([terminating(run, at) for at in (449, 451, 9 * HOUR)], [[], ["n0"], ["n0"]])
        self.assertEqual(conditions(objects(run, 451, "Pod")[0])["DisruptionTarget"], "True")
        self.expect(run, j=[0])

    def test_its_pods_end_when_it_is_deleted_or_answers(self):
        for ending in [node("n0", delete=HOUR)], [node("n0"), node("n0", at=HOUR)]:
            failing(ending[0], unreachable_at="100s")
            self.expect(Run(ending, node("n1", at=1), train(1)), j=[0, HOUR + 10])

    def test_tolerations_set_the_time(self):
        for seconds, starts in ({"tolerationSeconds": 5}, [0, 155]), ({}, [0]):
            tolerations = [{"key": UNREACHABLE, "operator": "Exists", "effect": "NoExecute"} | seconds]
            o = service("Deployment", replicas=1, tolerations=tolerations)
            self.expect(Run(failing(node("n0"), unreachable_at="100s"), node("n1", at=1), o), s=starts)

    def test_a_short_silence_evicts_nothing_but_delays_an_end(self):
        back = [failing(node("n0"), unreachable_at="100s"), node("n0", at=300)]
        run = Run(back, pod("a", gpus=4), pod("b", gpus=4, run=200), pod("c", gpus=4, at=1))
        self.expect(run, c=[300])
        self.assertEqual(terminating(run, HOUR), [])
        self.assertEqual(conditions(objects(run, HOUR, "Pod")[0])["Ready"], "True")

    def test_peers_follow_a_silent_node(self):
        o = failing(train(), follow_peers_after="20s")
        run = Run(failing(node("n0"), unreachable_at="100s"), node("n1"), o)
        self.assertEqual([exits(run, 119), exits(run, 121)], [[], [(1, "Error")]])

    def test_a_recording_replays(self):
        o = failing(train(spec={"backoffLimit": 3}), fail_at="1m", follow_peers_after="1s")
        run = Run(failing(node("n0", delete=HOUR), unreachable_at="10m"), failing(node("n1"), refuse_pods=1), o)
        run.at(2 * HOUR, "--record", "run.jsonl")
        self.assertIn('"FailureTarget"', Path("run.jsonl").read_text())
        self.assertIn("same effects", muster("simulate", "--replay", "run.jsonl"))


class Status(Case):
    def test_a_job_is_failed_only_when_no_pod_terminates(self):
        o = train(spec={"backoffLimit": 0, "podReplacementPolicy": "TerminatingOrFailed"})
        run = Run(failing(node("n0", delete=HOUR), unreachable_at="100s"), node("n1"), o, pod("w", at=1))
        self.assertEqual([list(conditions(objects(run, at, "Job")[0])) for at in (449, 451, HOUR - 1, HOUR + 1)],
                         [[], ["FailureTarget"], ["FailureTarget"], ["FailureTarget", "Failed"]])
        self.expect(run, w=[480])

    def test_a_failed_job_holds_nothing(self):
        cluster = [node("n0", delete=HOUR), node("n1"), node("n2", at=HOUR + 10)]
        self.expect(Run(cluster, train(spec={"backoffLimit": 0}), pod("w", at=1)), w=[HOUR + 10])

    def test_a_failed_index_holds_nothing(self):
        run = Run(nodes(3), failing(train(3, {"backoffLimitPerIndex": 0}), fail_at="1h"), pod("w", at=1))
        self.assertEqual(objects(run, HOUR + 1, "Job")[0]["status"], {"failedIndexes": "2"})
        self.expect(run, w=[HOUR])

    def test_a_job_set_restarts_when_its_pods_are_gone(self):
        spec = {"backoffLimit": 0, "podReplacementPolicy": "TerminatingOrFailed"}
        o = failing(job_set(train(spec=spec)), fail_at="1h")
        o["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
        self.expect(Run(nodes(2), o, pod("w", at=1)), j=[0], w=[HOUR + 30])
        o["spec"]["failurePolicy"] = {"maxRestarts": 1}
        self.expect(Run(nodes(4), o), j=[0, HOUR + 30])

    def test_interim_conditions_end_only_a_plain_job(self):
        parent = {"apiVersion": "jobset.x-k8s.io/v1alpha2", "kind": "JobSet", "name": "s", "uid": "u"}
        for condition in "FailureTarget", "SuccessCriteriaMet":
            o = train() | {"status": {"conditions": [{"type": condition, "status": "True"}]}}
            self.assertIn("finished", Run(nodes(2), o).at(1))
            o["metadata"]["ownerReferences"] = [parent]
            self.assertNotIn("finished", Run(nodes(2), o).at(1))


class Input(Case):
    def test_errors_name_the_annotation(self):
        for o, given, text in (
            (pod("a"), {"fail_at": "soon"}, 'fail-at]: Invalid value: "soon"'),
            (pod("a"), {"fail_at": "0s"}, "must be later than 0s"),
            (train(at=60), {"fail_at": "30s"}, "must not be before the arrival of the object at 1m"),
            (node("n", at=60), {"unreachable_at": "30s"}, "unreachable-at]: Invalid value: must not be before"),
            (pod("a"), {"fail_at": "1s", "exit_code": 0}, "must be a whole number from 1 to 255"),
            (pod("a"), {"fail_at": "1s", "exit_code": 256}, "must be a whole number from 1 to 255"),
            (pod("a"), {"fail_at": "1s", "fail_reason": "out of memory"}, "must be one word"),
            (train(), {"exit_code": 1}, "needs simulate.muster/fail-at beside it"),
            (train(notes=faults(refuse_pods=1)), {}, "only Nodes can have it"),
            (train(), {"unreachable_at": "1s"}, "only Nodes can have it"),
            (node("n"), {"follow_peers_after": "1s"}, "only pods and workloads can have it"),
            (pod("a"), {"fails_at": "1s"}, "fail-bind, fail-at, exit-code"),
        ):
            Path("in.yaml").write_text(json.dumps(failing(o, **given)))
            self.assertIn(text, muster("simulate", "-f", "in.yaml", "--nodes", f"1:{GPU}=8"))


if __name__ == "__main__":
    main()
