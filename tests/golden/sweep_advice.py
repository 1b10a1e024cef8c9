"""A sweep is not advised to become a gang, gets one finding for its Events, and outlives the end of a pilot."""

import json
import re
from typing import Any

import dumps
from builders import make
from guide_pages import findings
from timeline import HOUR, Case, Run, job, job_set, main, node, nodes
from timeline_dumps import ask, dump

Json = dict[str, Any]
ADVICE = "is not a gang"


def tasks(completions: int, **how: object) -> Json:
    sweep: Json = job("sweep", run=HOUR, **how)
    sweep["spec"] |= {"parallelism": 4, "completions": completions}
    return sweep


class Gangs(Case):
    def test_only_a_job_whose_pods_all_run_together_is_advised(self) -> None:
        for completions, advised in (4, True), (5, False), (64, False):
            for workload in tasks(completions), job_set(tasks(completions, gpus=2)):
                with self.subTest(completions=completions, kind=workload["kind"]):
                    workload["metadata"]["name"] = "sweep"
                    cluster = nodes(1) if workload["kind"] == "Job" else [node("n0", gpus=4)]
                    run = Run(cluster, workload, until=600)
                    self.assertEqual("PartialStart" in run.text, advised)
                    self.assertEqual(ADVICE in ask(dump(run, 600), "explain", "-A"), advised)
                    self.assertEqual(ADVICE in str(findings("workload", "", cluster, workload)), advised)

    def test_a_sweep_for_volcano_is_not_advised_either(self) -> None:
        for completions, advised in (4, True), (64, False):
            found = findings("workload", "mode: replace-volcano", nodes(1), tasks(completions, schedulerName="volcano"))
            self.assertEqual(ADVICE in str(found), advised)

    def test_explain_gives_the_advice_once(self) -> None:
        run = Run(nodes(1), tasks(4), until=600)
        (event,) = [e for e in map(json.loads, run.text.splitlines()) if e.get("reason") == "PartialStart"]
        state = json.loads(dump(run, 600))
        for pod in [o["metadata"] for o in state["items"] if o["kind"] == "Pod" and "nodeName" not in o["spec"]]:
            about = {"kind": "Pod", "namespace": "default", "name": pod["name"], "uid": pod["uid"]}
            state["items"].append(make("Event", f"default/{pod['name']}", involvedObject=about, type="Warning",
                                       reason="PartialStart", message=event["note"]))
        self.assertEqual(ask(json.dumps(state), "explain", "-A").count(ADVICE), 1)


class Events(Case):
    def test_doctor_has_one_finding_for_each_job(self) -> None:
        owners = {f"{name}-{i}": ("Job", name) for name, count in (("sweep", 16), ("one", 1)) for i in range(count)}
        pods = [dumps.pod(name, owner, gpus=8) for name, owner in owners.items()]
        events = [dumps.event(f"Pod/{name}", "FailedScheduling", "no room") for name in owners]
        items = [dumps.node(), *pods, *events]
        text = " ".join(dumps.muster("doctor", "-A", items=items).stdout.split())
        self.assertEqual(re.findall(r"failed-scheduling (.*?) FailedScheduling.*?muster explain (\S+)", text),
                         [("job/lab/sweep: 16", "job/lab/sweep"), ("Pod lab/one-0: 1", "pod/lab/one-0")])
        self.assertEqual(dumps.muster("doctor", "-A", "-o", "wide", items=items).stdout.count("failed-scheduling"), 17)


class EndedPilot(Case):
    """The pod was adopted while muster had dedicated nodes."""

    def explain(self, *cluster: Json, **installed: str) -> str:
        template = {"spec": dumps.spec(restartPolicy="Never")}
        sweep = dumps.stored("batch/v1", "Job", "sweep", spec={"completions": 9, "template": template})
        pod = dumps.pod("sweep-0", ("Job", "sweep"), schedulerName="muster", nodeSelector={"scheduler": "muster"},
                        tolerations=[{"key": "scheduler", "value": "muster"}])
        pod["status"] = {"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]}
        pod["metadata"]["labels"] = {"scheduling.muster/adopt": "true"}
        data = {"schedulerNames": "muster", "adoptNamespaces": "true"} | installed
        items = [*cluster, sweep, pod, make("ConfigMap", "kube-system/muster-installation", data=data)]
        return " ".join(dumps.muster("explain", "-A", items=items).stdout.split())

    def test_explain_offers_to_label_nodes(self) -> None:
        text = self.explain(dumps.node())
        self.assertIn("that selector comes from the pod's adoption", text)
        self.assertIn("remedy label n1 with scheduler=muster kubectl label node/n1 'scheduler=muster'", text)
        self.assertNotIn("webhook", text)

    def test_also_if_the_labelled_nodes_are_too_small(self) -> None:
        text = self.explain(dumps.node(), dumps.node("n2", gpus=1, labels={"scheduler": "muster"}))
        self.assertIn("label n1 with scheduler=muster", text)

    def test_only_a_node_that_helps_is_named(self) -> None:
        small = [dumps.node(f"a{i}", gpus=0) for i in range(20)]
        self.assertIn("remedy label n1 with", self.explain(*small, dumps.node()))

    def test_also_if_that_node_is_busy(self) -> None:
        busy = dumps.pod("busy", gpus=4, nodeName="n1", status={"phase": "Running"})
        self.assertIn("label n1 with scheduler=muster", self.explain(dumps.node(), busy))

    def test_not_while_the_pilot_lasts(self) -> None:
        self.assertNotIn("still had", self.explain(dumps.node(), dedicatedNodes="scheduler=muster"))


main()
