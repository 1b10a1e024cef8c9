"""Snapshots, recordings and reports hold no planted secret, and redaction changes no answer or decision.

SEEDS in the environment sets the number of random timelines.
"""
import copy
import json
import os
import re
import shlex
import subprocess
import unittest
from pathlib import Path

import dumps
from builders import GPU, MUSTER, make, muster
from random_timeline import Timeline
from timeline import main, node, pod

ROOT = Path(__file__).resolve().parents[2]
SECRET = "hunter2"
IMAGES = (f"ann:{SECRET}@registry.example/lab/fit:7", f"https://ann:{SECRET}@registry.example/lab/fit",
          f"registry.example/lab/fit:7?token={SECRET}", f"registry.example/{SECRET}/fit:{SECRET}")
NOTES = {"acme.example/token": SECRET, "kubectl.kubernetes.io/last-applied-configuration": f'{{"env": "{SECRET}"}}'}
QUESTIONS = ("jobs -A", "jobs -A -o json", "explain -A", "explain -A -o json")


def plant(value, image=IMAGES[0]):
    """Puts the secret into each object, template and container, in place."""
    for member in value if isinstance(value, list) else value.values() if isinstance(value, dict) else ():
        plant(member, image)
    if not isinstance(value, dict):
        return value
    if "metadata" in value:
        value["metadata"]["annotations"] = value["metadata"].get("annotations", {}) | NOTES
    for container in value.get("containers", []):
        container |= {"image": image, "env": [*container.get("env", []), {"name": "TOKEN", "value": SECRET}],
                      "command": [*container.get("command", ["fit"]), f"--token={SECRET}"],
                      "livenessProbe": {"exec": {"command": ["check", SECRET]}}}
    return value


def nodes(count):
    made = [node(f"n{i}") for i in range(count)]
    for one in made:
        one["status"]["allocatable"]["memory"] = "64Gi"
    return made


def write(objects):
    Path("in.json").write_text("\n".join(map(json.dumps, objects)))
    return "-f", "in.json"


def state(*flags):
    """Returns the objects at the end of a simulation, without its timeline."""
    return json.loads(muster("simulate", *flags, "-o", "json").replace("simulate.muster/", "past/"))["items"]


def template(gpus=8, notes=None, pod_spec=None, **container):
    container |= {"name": "pytorch", "image": "i", "resources": {"limits": {GPU: gpus}}}
    return {"metadata": {"annotations": notes or {}},
            "spec": {"schedulerName": "muster", "restartPolicy": "Never", "containers": [container]} | (pod_spec or {})}


def indexed(**how):
    return {"parallelism": 3, "completions": 3, "completionMode": "Indexed", "template": template(**how)}


def workloads():
    """None fits on two nodes. The first ones are gangs only by what redaction drops."""
    def variable(name, value):
        return {"env": [{"name": name, "value": value}]}

    def annotated(o, notes):
        return o | {"metadata": o["metadata"] | {"annotations": notes}}

    role, launch = {"replicas": 3, "template": template()}, {"command": ["torchrun", "--nnodes=3"]}
    five = indexed(gpus=3, command=["torchrun", "--nnodes=5"]) | {"parallelism": 5, "completions": 5}
    always = template(pod_spec={"restartPolicy": "Always"})
    return {
        "command": make("Job", "w", "batch/v1", spec=indexed(**launch)),
        "variable": make("Job", "w", "batch/v1", spec=indexed(**variable("PET_NNODES", "3"))),
        "peer": make("Job", "w", "batch/v1", spec=indexed(pod_spec={"subdomain": "s"}, **variable("AT", "w-0.s"))),
        "job set": make("JobSet", "w", "jobset.x-k8s.io/v1alpha2", spec={"replicatedJobs": [
            {"name": "a", "template": {"spec": five}}]}),
        "elastic": make("PyTorchJob", "w", "kubeflow.org/v1", spec={
            "elasticPolicy": {"minReplicas": 1},
            "pytorchReplicaSpecs": {"Worker": role | {"template": template(**launch)}}}),
        "annotation": annotated(make("Job", "w", "batch/v1", spec=indexed()), {"scheduling.muster/gang": "true"}),
        "koordinator": make("Job", "w", "batch/v1", spec=indexed(notes={
            "gang.scheduling.koordinator.sh/name": "w", "gang.scheduling.koordinator.sh/min-available": "3"})),
        "ray": make("RayCluster", "w", "ray.io/v1", spec={
            "headGroupSpec": {"template": template(0)},
            "workerGroupSpecs": [role | {"groupName": "g", "minReplicas": 3, "maxReplicas": 3}]}),
        "pytorch": make("PyTorchJob", "w", "kubeflow.org/v1", spec={"pytorchReplicaSpecs": {"Worker": role}}),
        "mpi": make("MPIJob", "w", "kubeflow.org/v2beta1", spec={"mpiReplicaSpecs": {
            "Launcher": {"replicas": 1, "template": template(0)}, "Worker": role}}),
        "replica": make("LeaderWorkerSet", "w", "leaderworkerset.x-k8s.io/v1", spec={
            "replicas": 1, "leaderWorkerTemplate": {"size": 3, "workerTemplate": always}}),
        "spark": make("SparkApplication", "w", "sparkoperator.k8s.io/v1beta2", spec={
            "type": "Python", "mode": "cluster", "sparkVersion": "4.0.0", "image": IMAGES[0], "arguments": [SECRET],
            "sparkConf": {"spark.hadoop.key": SECRET, "spark.kubernetes.executor.container.image": IMAGES[1]},
            "driver": {}, "executor": {"instances": 3, "gpu": {"name": GPU, "quantity": 8}}})}


def with_whole_spec(items, workload):
    """A simulation prints a workload with only the verdict on its commands, unlike a cluster."""
    (stored,) = (o for o in items if (o["kind"], o["metadata"]["name"]) == (workload["kind"], "w"))
    notes = stored["metadata"].get("annotations", {})
    stored["metadata"]["annotations"] = {key: text for key, text in notes.items() if not key.startswith("snapshot.")}
    stored["spec"] = copy.deepcopy(workload["spec"])
    return items


def answer(question, file, *flags):
    """Leaves out the warnings, which name the file."""
    done = subprocess.run([MUSTER, *question.split(), "-f", file, *flags], capture_output=True, text=True, check=False)
    assert done.returncode in (0, 3), done
    return done.stdout


class Case(unittest.TestCase):
    maxDiff = None

    def hides(self, text):
        self.assertEqual(re.findall(rf".{{0,80}}(?:{SECRET}|last-applied).{{0,40}}", text), [])

    def alike(self, items, *flags, shortened=("", "")):
        """Compares the answers from both snapshots of these objects. Returns the first answer.

        `shortened` is a pattern for a quote, and what redaction leaves of that quote.
        """
        with dumps.cluster(items) as live:
            Path("whole").write_text(muster("snapshot", "--redact=false", live))
            Path("redacted").write_text(muster("snapshot", live))
        self.assertIn(SECRET, Path("whole").read_text())
        self.hides(Path("redacted").read_text())
        whole, redacted = ([answer(words, file, *flags) for words in QUESTIONS] for file in ("whole", "redacted"))
        self.assertTrue(whole[1].startswith("{"), whole[1])
        for full, short in zip(whole, redacted, strict=True):
            self.assertEqual(re.sub(*shortened, full), short)
        return whole[0]

    def replays(self, *flags):
        """Returns the recording of that simulation."""
        muster("simulate", *flags, "--record", "run")
        self.assertIn("same effects", muster("simulate", "--replay", "run"))
        self.hides(Path("run").read_text())
        return Path("run").read_text()


class Secrets(Case):
    def test_a_simulation_keeps_none(self):
        for name, workload in workloads().items():
            with self.subTest(name):
                flags = write([*nodes(2), plant(workload)])
                self.replays(*flags)
                for words in ("-o", "html"), ("-o", "effects"):
                    self.hides(muster("simulate", *flags, *words))
                self.hides(dumps.muster("simulate", *flags, "-v", "6").stderr)

    def test_the_kubelet_quotes_an_image(self):
        for image in IMAGES:
            invalid = f'Failed to apply default image tag "{image}": repository name ({SECRET}) must be lowercase'
            pull = f'Back-off pulling image "{image}": {image}: not found'
            items = [dumps.node(), dumps.bound(dumps.waits("InvalidImageName", invalid), "invalid"),
                     dumps.event("Pod/invalid", "InspectFailed", invalid),
                     dumps.bound(dumps.waits("ImagePullBackOff", pull)), dumps.event("Pod/gone", "Failed", pull)]
            with self.subTest(image):
                listed = self.alike(plant(items, image), shortened=("(?s)Back-off.*?not found", "[...] not found"))
                self.assertRegex(listed, "(?s)InvalidImageName.*ImagePullBackOff")
                self.assertIn("registry.example/", answer("explain -A", "whole"))
                self.replays("-f", "whole")
                self.hides(muster("simulate", "-f", "whole", "-o", "html"))

    def test_a_report_quotes_no_pull_and_no_command(self):
        """It says why a job holds what another waits for."""
        pull = f'Failed to pull image "{IMAGES[-1]}": {IMAGES[-1]}: 401 Unauthorized'
        group = dumps.stored("scheduling.k8s.io/v1beta1", "PodGroup", "g",
                             spec={"priority": 0, "schedulingPolicy": {"gang": {"minCount": 1}}})
        for states, said in (
                (dumps.waits("ErrImagePull", pull), "ErrImagePull: [...] Unauthorized"),
                (dumps.waits("ContainerCreating"), "Failed: [...] Unauthorized"),
                (dumps.waits("RunContainerError", f'exec: "{SECRET}": permission denied'), "[...] permission denied"),
                (dumps.crashes(f"fit --token={SECRET}"), "(exit code 2, Error)")):
            flags = write([dumps.node(), group, dumps.bound(states, schedulingGroup={"podGroupName": "g"}),
                           dumps.event("Pod/p", "Failed", pull), dumps.pod("next", gpus=4)])
            with self.subTest(said):
                report = dumps.muster("simulate", *flags, "-o", "html").stdout
                self.hides(report)
                self.assertTrue(said in report)

    def test_the_workload_of_kueue_and_a_volume_keep_none(self):
        queued = make("Workload", "w", "kueue.x-k8s.io/v1beta2", spec={"podSets": [{"template": template()}]})
        volumes = [{"name": "a", "image": {"reference": IMAGES[0]}},
                   {"name": "b", "csi": {"driver": "s3", "volumeAttributes": {"key": SECRET}}}]
        objects = plant([*nodes(1), queued, pod("p", volumes=volumes)])
        self.assertIn('"Workload"', self.replays(*write(objects)))
        self.alike(state(*write(objects)))

    def test_a_start_error_keeps_only_its_verdict(self):
        runc = "OCI runtime create failed: runc create failed: unable to start container process: "
        for message, kept in (
                (f'{runc}exec: "fit {SECRET}": not found'.replace(": exec", ": error during container init: exec"),
                 'exec: "[...]"'),
                (f"{runc}nvidia-container-cli: initialization error: {SECRET}",
                 "OCI runtime create failed: initialization error[...]")):
            end = {"terminated": {"reason": "StartError", "exitCode": 128, "message": message}}
            with dumps.cluster([dumps.node(), dumps.bound([{"name": "c", "state": end}])]) as live:
                texts = muster("snapshot", "-o", "json", live), self.replays(live)
            for text in texts:
                self.assertIn(f'"message":{json.dumps(kept)}', text)

    def test_only_its_owner_reads_a_recording(self):
        flags, file = write([*nodes(1), pod("p")]), Path("private")
        for _ in "new", "existing":
            muster("simulate", *flags, "--record", file)
            self.assertEqual(file.stat().st_mode & 0o777, 0o600)
            self.assertIn("same effects", muster("simulate", "--replay", file))
            file.write_text("x" * 100_000)
            file.chmod(0o666)


class Decisions(Case):
    def test_images_attract_the_same_pods(self):
        cases = [("fit", "fit:latest", True), ("fit:latest", "fit:latest", True), ("fit:7", "fit:7", True),
                 ("r:5000/fit", "r:5000/fit:latest", True), ("fit@sha256:79", "fit@sha256:79", True),
                 ("fit", "fit", False), ("fit:7", "fit:8", False), ("fit", "fit:7", False)]
        for wanted, present, attracts in cases:
            holder, job = node("n1"), pod("p")
            holder["status"]["images"] = [{"names": [f"{SECRET}.example/{present}".replace("/r:", ":")],
                                           "sizeBytes": 10**9}]
            plant(job, f"{SECRET}.example/{wanted}".replace("/r:", ":"))
            with self.subTest(wanted=wanted, present=present):
                self.assertIn(f'"nodeName":"n{int(attracts)}"', self.replays(*write([node("n0"), holder, job])))
                with dumps.cluster([*state(*write([node("n0"), holder])), *state(*write([job]))]) as live:
                    Path("redacted").write_text(muster("snapshot", live))
                self.hides(Path("redacted").read_text())
                (placed,) = (o for o in state("-f", "redacted") if o["kind"] == "Pod")
                self.assertEqual(placed["spec"]["nodeName"], f"n{int(attracts)}")

    def test_annotations_of_other_systems_stay(self):
        for notes, said in (
                ({"nvidia.com/container.c.gpu-memory.request": "1Gi"}, "part of a GPU"),
                ({"scheduling.k8s.io/group-name": "g", "volcano.sh/sla-waiting-time": "1h"}, "sla-waiting-time")):
            job = pod("p", gpus=0, schedulerName="kai-scheduler" if "GPU" in said else "volcano")
            job["metadata"]["annotations"] = notes
            group = make("PodGroup", "g", "scheduling.volcano.sh/v1beta1", spec={"minMember": 1})
            flags = write(plant([*nodes(1), group, job]))
            self.assertIn(said, muster("simulate", *flags, "-o", "effects"))
            self.replays(*flags)

    def test_profile_upstream_tells_volumes_apart(self):
        """It batches only pods with equal volumes."""
        pods = [pod(f"p{i}", gpus=1, volumes=[{"name": "v", "hostPath": {"path": f"/{SECRET}/{i % 2}"}}])
                for i in range(4)]
        text = self.replays(*write([*nodes(2), *pods]), "--profile", "upstream")
        self.assertEqual(len(set(re.findall(r'"hostPath":({.*?})', text))), 2)


class Answers(Case):
    def test_inferred_gangs(self):
        for name, workload in workloads().items():
            with self.subTest(name):
                items = with_whole_spec(state(*write([*nodes(2), workload])), workload)
                wanted = r" 16\+8 +Partial " if name == "spark" else r" (24|15) +Waiting "
                self.assertRegex(self.alike(plant(items)), wanted)

    def test_workloads_without_pods(self):
        for name, workload in workloads().items():
            with self.subTest(name):
                items = with_whole_spec(state(*write([*nodes(4), workload])), workload)
                self.alike(plant([o for o in items if o["kind"] != "Pod"]))

    def test_a_job_without_pods_stays_in_its_volcano_queue(self):
        spec = indexed(notes={"scheduling.volcano.sh/queue-name": "vision"}, pod_spec={"schedulerName": "volcano"})
        job = make("Job", "w", "batch/v1", spec=spec)
        job["metadata"]["annotations"] = {"scheduling.volcano.sh/group-min-member": "2"}
        queues = [make("Queue", name, "scheduling.volcano.sh/v1beta1", spec={}) for name in ("default", "vision")]
        items = [o for o in with_whole_spec(state(*write([*nodes(4), *queues, job])), job)
                 if o["kind"] not in ("Pod", "PodGroup")]
        self.assertRegex(self.alike(plant(items), "--queues", "Volcano"), "job/w .*vision")

    def test_an_idle_ray_cluster_is_suspended(self):
        cluster = workloads()["ray"]
        items = [o for o in with_whole_spec(state(*write([*nodes(4), cluster])), cluster) if o["kind"] != "Pod"]
        (stored,) = (o for o in items if o["kind"] == "RayCluster")
        for fields in ["idleSuspend"], ["suspend"], ["suspend", "idleSuspend"]:
            stored["spec"] |= {field: field in fields for field in ("suspend", "idleSuspend")}
            self.assertRegex(self.alike(plant(items)), "raycluster/w .* Suspended ")
            self.assertIn(f"unset {' and '.join(fields)} to start it", answer("explain raycluster/w", "redacted"))

    def test_examples(self):
        found = re.findall(r"^\$ muster simulate (-f [^|\n>]*)",
                           "".join(page.read_text() for page in sorted(ROOT.glob("examples/*/README.md"))), re.M)
        kept = (re.findall(r"(?:-f|--nodes|--until|--queues|--pool-label|--config) \S+", line) for line in found)
        folder = shlex.quote(f"{ROOT}/examples/")
        commands = list(dict.fromkeys(" ".join(flags).replace("examples/", folder) for flags in kept))
        self.assertGreater(len(commands), 30)
        for flags in commands:
            with self.subTest(flags):
                self.replays(*shlex.split(flags))
                self.alike(plant(state(*shlex.split(flags))))

    def test_random_timelines(self):
        for seed in range(int(os.environ.get("SEEDS", 4))):
            with self.subTest(seed):
                timeline = Timeline(seed)
                plant(timeline.objects)
                timeline.write(Path())
                flags = "-f", "timeline.json", "--config", "config.json", "--until", f"{timeline.losses[0][1] + 15}s"
                self.replays(*flags)
                self.alike(state(*flags), "--config", "config.json")


if __name__ == "__main__":
    main()
