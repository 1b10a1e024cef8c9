"""The other commands read a timeline's start or its dump, and simulate refuses what a server would."""

import json
import subprocess
from pathlib import Path

from builders import GPU, MUSTER, make
from timeline import CLASSES, Case, job, job_set, main, node, nodes, pod

API = "scheduling.k8s.io/v1beta1"
GANG, BASIC = ({"schedulingPolicy": policy} for policy in ({"gang": {"minCount": 2}}, {"basic": {}}))
MEMBERS = [pod(f"g-{i}", schedulingGroup={"podGroupName": "g"}) for i in range(2)]


def call(objects, *args):
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
    return subprocess.run([MUSTER, *args, "-f", "in.yaml"], capture_output=True, text=True, check=False)


def dump(objects, *flags):
    return json.loads(call(objects, "simulate", "-o", "json", *flags).stdout)


class Dumps(Case):
    def test_a_late_group_exists(self):
        after = dump([*nodes(2), make("PodGroup", "g", API, 60, spec=GANG), *MEMBERS])
        self.assertNotIn("arrive-at", json.dumps(after))
        done = call([after], "doctor")
        self.assertNotRegex(done.stdout + done.stderr, "does not exist|later")
        self.assertEqual(done.returncode, 0)

    def test_only_times_to_come_stay(self):
        failing = node("n1")
        failing["metadata"]["annotations"] = {"simulate.muster/fail-at": "10s", "simulate.muster/exit-code": "2"}
        objects = [node("n0", at=5, delete=900), failing, job("j", at=20, crash=30, run=800)]
        after = dump(objects, "--until", "2m")
        kept = {word.partition('"')[0] for word in json.dumps(after).split("simulate.muster/")[1:]}
        self.assertEqual(kept, {"delete-at", "run-for"})
        self.assertEqual(json.dumps(after).count("delete-at"), 1)
        self.assertEqual(call([after], "jobs").returncode, 0)


class Notes(Case):
    def test_every_command_mentions_later_arrivals(self):
        later = [*nodes(1), *CLASSES, job("a"), job("urgent", at=60, rank="high")]
        for command in "jobs", "explain", "explain --preemption", "doctor", "status", "forecast", "top":
            self.assertEqual(call(later, *command.split()).stderr.count("1 more job arrives later"), 1, command)
        self.assertIn("arrives later", call(later, "explain", "job/urgent").stderr)
        self.assertNotIn("later", call(later, "simulate").stderr)

    def test_a_later_group_is_mentioned(self):
        done = call([*nodes(2), make("PodGroup", "g", API, 60, spec=GANG), *MEMBERS], "explain")
        self.assertIn("some objects arrive or change later", done.stderr)


class Mistakes(Case):
    def test_the_missing_gate_is_named(self):
        objects = [*nodes(1), make("PodGroup", "g", API, spec=GANG), *MEMBERS]
        upstream = ["simulate", "--profile", "upstream"]
        self.assertIn("GenericWorkload is off", call(objects, *upstream).stderr)
        self.assertEqual(call(objects, *upstream, "--feature-gates", "GenericWorkload=true").stderr, "")

    def test_basic_with_all_in_both_profiles(self):
        objects = [*nodes(2), make("PodGroup", "g", API, spec=BASIC | {"disruptionMode": {"all": {}}}), *MEMBERS]
        for profile in "muster", "upstream":
            self.assertIn("`all` requires the gang policy", call(objects, "simulate", "--profile", profile).stderr)

    def test_a_gang_cannot_become_basic(self):
        first, second = make("PodGroup", "g", API, spec=GANG), make("PodGroup", "g", API, 60, spec=BASIC)
        done = call([*nodes(1), first, second, *MEMBERS], "simulate")
        self.assertEqual(done.returncode, 2)
        self.assertIn("cannot change between gang and basic", done.stderr)
        first["metadata"]["annotations"] = {"simulate.muster/delete-at": "30s"}
        self.assertEqual(call([*nodes(1), first, second, pod("p")], "simulate").returncode, 0)


class Kai(Case):
    def torch(self, **spec):
        def role(replicas):
            template = pod("p", schedulerName="kai-scheduler")["spec"]
            template["containers"][0]["name"] = "pytorch"
            return {"replicas": replicas, "template": {"spec": template}}

        roles = {"Master": role(1), "Worker": role(3)}
        return make("PyTorchJob", "t", "kubeflow.org/v1", spec={"pytorchReplicaSpecs": roles} | spec)

    def test_a_pytorch_job_is_a_gang(self):
        def on(count, job):
            return call([job], "simulate", "--nodes", f"{count}:{GPU}=8").stdout

        self.assertIn("pods: 0 bound, 4 pending", on(3, self.torch()))
        self.assertIn("pods: 4 bound, 0 pending", on(4, self.torch()))
        lower = self.torch(runPolicy={"schedulingPolicy": {"minAvailable": 2}})
        self.assertIn("pods: 3 bound, 1 pending", on(3, lower))

    def test_other_kinds_cause_a_warning(self):
        done = call([*nodes(1), job_set(job("j", 2, schedulerName="kai-scheduler"))], "simulate")
        self.assertIn("the job can start in part here", done.stderr)


main()
