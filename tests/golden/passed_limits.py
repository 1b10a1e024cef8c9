"""A system class takes no team past its limit, and preflight lists the workloads that another scheduler would."""

import json
import subprocess
import unittest
from pathlib import Path
from typing import Any

from builders import GPU, MUSTER, document, make
from timeline import Case, Run, job, main, nodes, pod, replica, service, team

Json = dict[str, Any]
SYSTEM = "system-cluster-critical"
QUEUE = "scheduling.muster/queue"
ADOPT = "scheduling.muster/adopt"
TEAMS = [team("a", 8, 8), team("b", 24)]


def labelled(one: Json, key: str, value: str) -> Json:
    one["metadata"]["labels"] = one["metadata"].get("labels", {}) | {key: value}
    return one


class SystemClass(Case):
    def test_a_gang_above_the_limit_waits_and_evicts_nothing(self) -> None:
        run = Run(nodes(4), job("b/covered", 3), job("a/greedy", 4, at=60, rank=SYSTEM), teams=TEAMS)
        self.expect(run, covered=[0], greedy=[])
        self.assertIn('nvidia.com/gpu requested 32, used 0, limit 8', run.text)

    def test_at_the_limit_it_evicts_a_teammate_beside_free_nodes(self) -> None:
        run = Run(nodes(4), pod("a/old"), pod("a/urgent", at=60, rank=SYSTEM), teams=TEAMS)
        self.expect(run, {"old": [60]}, urgent=[60])

    def test_what_it_borrows_is_reclaimed(self) -> None:
        run = Run(nodes(1), pod("a/urgent", rank=SYSTEM), pod("b/owner", at=60), teams=[team("a"), team("b", 8)])
        self.expect(run, {"urgent": [60]}, owner=[60])

    def test_every_way_into_a_queue_counts(self) -> None:
        teams = [{"name": "a", "namespaces": ["*"], "limit": {GPU: 0}},
                 {"name": "default", "namespaces": ["listed", "gpu-operator"], "limit": {GPU: 0}}]
        run = Run(nodes(3), labelled(make("Namespace", "x"), QUEUE, "a"), pod("x/bylabel", rank=SYSTEM),
                  labelled(pod("y/byname", rank=SYSTEM), QUEUE, "a"), pod("listed/bylist", rank=SYSTEM), teams=teams)
        self.expect(run, bylabel=[], byname=[], bylist=[])

    def test_a_claim_counts(self) -> None:
        api = "resource.k8s.io/v1"
        cards = make("ResourceSlice", "s", api, spec={
            "driver": "gpu.nvidia.com", "nodeName": "n0", "devices": [{"name": "d0"}, {"name": "d1"}],
            "pool": {"name": "n0", "generation": 1, "resourceSliceCount": 1}})
        template = make("ResourceClaimTemplate", "a/t", api, spec={"spec": {"devices": {"requests": [
            {"name": "r", "exactly": {"deviceClassName": "card"}}]}}})
        claims = [{"name": "c", "resourceClaimTemplateName": "t"}]
        pods = [pod(f"a/{name}", 0, at=at, rank=SYSTEM, resourceClaims=claims)
                for at, name in enumerate(("first", "second"))]
        run = Run(nodes(1), cards, make("DeviceClass", "card", api, spec={}), template, pods, teams=[team("a", 0, 1)])
        self.expect(run, first=[0], second=[])

    def test_a_restarting_gang_keeps_its_room_under_the_limit(self) -> None:
        run = Run(nodes(4), job("a/gang", 2, crash=600, rank=SYSTEM), pod("a/next", at=60, rank=SYSTEM),
                  teams=[team("a", 0, 16)])
        self.assertEqual((len(run.starts["gang"]), run.starts["next"]), (2, []))

    def test_pods_without_devices_or_without_a_team_stay_exempt(self) -> None:
        teams = [team("a", 8, {GPU: 8, "cpu": 1}), {"name": "default", "limit": {GPU: 0}}]
        run = Run(nodes(1), pod("a/covered"), pod("a/agent", 0, at=30, rank=SYSTEM),
                  pod("gpu-operator/validator", 1, at=60, rank="system-node-critical"), teams=teams)
        self.expect(run, {"covered": [60]}, agent=[30], validator=[60])

    def test_an_exempt_namespace_stays_exempt(self) -> None:
        run = Run(nodes(2), job("a/driver", 2, rank=SYSTEM), teams=TEAMS, queues={"exemptNamespaces": ["a"]})
        self.expect(run, driver=[0])


def owned(one: Json, kind: str, name: str) -> Json:
    reference = {"apiVersion": "v1", "kind": kind, "name": name, "uid": "u", "controller": True}
    one["metadata"]["ownerReferences"] = [reference]
    return one


def asking(name: str, resource: str) -> Json:
    one: Json = pod(name)
    one["spec"]["containers"][0]["resources"] = {"limits": {resource: 1}}
    return one


class Preflight(unittest.TestCase):
    def preflight(self, objects: list[Json], *flags: str) -> subprocess.CompletedProcess[str]:
        Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
        return subprocess.run([MUSTER, "preflight", "-f", "in.yaml", "-o", "json", *flags],
                              capture_output=True, text=True, check=False)

    def found(self, *objects: Json, queues: Json | None = None, level: str = "warning",
              **values: object) -> dict[str, str]:
        Path("values.yaml").write_text(json.dumps({"queues": {"list": TEAMS} | (queues or {})} | values))
        findings = json.loads(self.preflight(list(objects), "--config", "values.yaml").stdout)["findings"]
        listed = [(f.get("object"), f["message"]) for f in findings if (f["check"], f["level"]) == ("limits", level)]
        self.assertEqual(len(listed), len(dict(listed)))
        return dict(listed)

    def test_the_ways_around_a_limit(self) -> None:
        end = "it can pass its queue's limit on nvidia.com/gpu, so the chart's admission policy refuses its new pods"
        found = self.found(job("a/forgot"), pod("a/pinned", schedulerName="muster", nodeName="n0"),
                           pod("a/claims", 0, resourceClaims=[{"name": "c"}]), asking("a/mig", "nvidia.com/mig-1g.5gb"))
        self.assertEqual(found, {"Pod a/pinned": f"with a nodeName, {end}"} | dict.fromkeys(
            ("Job a/forgot", "Pod a/claims", "Pod a/mig"), f"with the scheduler default-scheduler, {end}"))

    def test_what_the_policy_passes(self) -> None:
        ended, bound, mirror = pod("a/ended"), pod("a/bound", schedulerName="muster", nodeName="n0"), pod("a/mirror")
        ended["status"] = {"phase": "Succeeded"}
        bound["metadata"]["uid"] = "u"
        mirror["metadata"]["annotations"] = {"kubernetes.io/config.mirror": "x"}
        self.assertEqual(self.found(
            job("a/right", schedulerName="muster"), job("a/kai", schedulerName="kai"), job("b/unlimited"), job("c/no"),
            job("a/exempt", schedulerName="other"), job("a/cpu", gpus=0), asking("a/nic", "rdma/hca"), ended, bound,
            mirror, service("DaemonSet", "a/agent"), owned(pod("a/agent-x"), "DaemonSet", "agent"),
            owned(pod("a/validator", nodeName="n0"), "ClusterPolicy", "p"),
            queues={"exemptSchedulers": ["other"]}, extraSchedulerNames=["kai"]), {})
        self.assertEqual(self.found(job("a/j"), queues={"exemptNamespaces": ["a"]}), {})
        self.assertEqual(self.found(job("a/j"), mode="replace-kube-scheduler"), {})
        self.assertEqual(self.found(asking("a/j", "nvidia.com/mig-1g.5gb"), queues={"countGPUs": "ByName"}), {})

    def test_the_namespaces_of_a_limited_queue(self) -> None:
        teams = [{"name": "p", "namespaces": ["inherits"], "limit": {f"{GPU}@H100": 8}}, {"name": "x", "parent": "p"},
                 {"name": "open", "namespaces": ["*"], "limit": {GPU: 1}}, team("cpu", 0, {"cpu": 1})]
        objects = (labelled(make("Namespace", "marked"), QUEUE, "x"), labelled(pod("other/names"), QUEUE, "open"),
                   *(pod(f"{namespace}/j") for namespace in ("inherits", "marked", "cpu", "other")))
        listed = {"Pod inherits/j", "Pod marked/j", "Pod other/names"}
        self.assertEqual(set(self.found(*objects, queues={"list": teams, "poolLabel": "model"})), listed)
        teams.append({"name": "default", "namespaces": ["*"], "limit": {GPU: 1}})
        self.assertEqual(set(self.found(*objects, queues={"list": teams, "poolLabel": "model"})),
                         listed | {"Pod other/j"})

    def test_adoption_gives_pods_to_muster_unless_they_opt_out(self) -> None:
        objects = (labelled(make("Namespace", "a"), "scheduling.muster/adopt", "true"), pod("a/plain"),
                   labelled(pod("a/out"), "scheduling.muster/adopt", "false"), pod("a/far", nodeSelector={"own": "no"}))
        self.assertEqual(len(self.found(*objects)), 3)
        self.assertEqual(set(self.found(*objects, adoptNamespaces=True, dedicatedNodes={"own": True})),
                         {"Pod a/out", "Pod a/far"})

    def test_a_workload_is_listed_once_and_its_pods_speak_for_it(self) -> None:
        nightly = make("CronJob", "a/nightly", "batch/v1", spec={"jobTemplate": {"spec": job("j")["spec"]}})
        found = self.found(service("Deployment", "a/s"), replica("a/s-1"), replica("a/s-2"), nightly,
                           owned(job("a/run"), "CronJob", "nightly"), owned(pod("a/run-x"), "Job", "run"),
                           job("a/mutated"), owned(pod("a/mutated-x", schedulerName="muster"), "Job", "mutated"))
        self.assertEqual(set(found), {"Deployment a/s", "CronJob a/nightly"})

    def test_without_the_policy_nothing_is_said_to_be_refused(self) -> None:
        for values, refused in (({"limitPolicy": False}, False), ({"limitPolicy": None}, True),
                                ({"extraArgs": ["-v=2", "--dry-run"]}, False),
                                ({"extraArgs": ["--dry-run=true"]}, False), ({"extraArgs": ["--dry-run=false"]}, True)):
            self.assertEqual("refuses" in self.found(job("a/j"), **values)["Job a/j"], refused, values)

    def test_adopted_pods_do_not_speak_for_a_namespace_that_has_lost_its_label(self) -> None:
        sweep = job("a/sweep"), labelled(owned(pod("a/sweep-x", schedulerName="muster"), "Job", "sweep"), ADOPT, "true")
        self.assertEqual(set(self.found(*sweep, adoptNamespaces=True)), {"Job a/sweep"})
        self.assertEqual(self.found(*sweep, labelled(make("Namespace", "a"), ADOPT, "true"), adoptNamespaces=True), {})

    def test_a_workload_that_does_not_show_its_pods_is_unchecked(self) -> None:
        def spark(name: str) -> Json:
            return make("SparkApplication", name, "sparkoperator.k8s.io/v1beta2",
                        spec={"executor": {"gpu": {"name": GPU, "quantity": 1}}})

        def train(name: str) -> Json:
            return make("TrainJob", name, "trainer.kubeflow.org/v1alpha1",
                        spec={"trainer": {"resourcesPerNode": {"limits": {GPU: 8}}}})

        objects = (spark("a/new"), train("a/new"), spark("b/unlimited"), spark("a/runs"), train("a/runs"),
                   owned(pod("a/runs-x", schedulerName="muster"), "SparkApplication", "runs"),
                   owned(job("a/child", schedulerName="muster"), "TrainJob", "runs"))
        self.assertEqual(set(self.found(*objects, level="unchecked")), {"SparkApplication a/new", "TrainJob a/new"})
        self.assertEqual(self.found(*objects, level="ok") | self.found(*objects), {})

    def test_the_installed_queues_and_invalid_values(self) -> None:
        config = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration", "profiles": [
            {"schedulerName": "muster", "pluginConfig": [{"name": "GangScheduling", "args": {"queues": {}}}]}]}
        self.assertIn('"object": "Job a/j"', self.preflight([job("a/j"), document(TEAMS), config]).stdout)
        for text, error in ("queues: {list: [{name: a, limit: 8}]}", "limit: expected"), ("kind: Pod", "no values"):
            Path("values.yaml").write_text(text)
            done = self.preflight([], "--config", "values.yaml")
            self.assertEqual((done.returncode, error in done.stderr), (2, True), done.stderr)


main()
