"""docs/guide/pilot.md, executed as it is written, beside jobs that run and wait."""
import contextlib
import os
import subprocess
from pathlib import Path

from harness import audit, procs, walk
from harness.charts import helm_program
from harness.process_pods import PodProcess
from harness.tap import Skip, test

PAGE = Path(__file__).resolve().parents[2] / "docs/guide/pilot.md"
GPU = "nvidia.com/gpu"
TEAMS = "vision", "speech"


class Reader:
    """Types the page's commands. The test is the kubelet, so it runs the chart's pod after each rollout."""

    def __init__(self, env):
        self.env, self.pod, self.starts = env, None, 0
        self.folder = Path(env.plane.path("pilot"))
        (self.folder / "bin").mkdir(parents=True)
        (self.folder / "deploy").symlink_to(Path(env.root) / "deploy")
        (self.folder / "bin/muster").symlink_to(env.command[0])
        path = [str(self.folder / "bin"), env.binaries, os.path.dirname(helm_program(env.binaries)), os.environ["PATH"]]
        self.variables = os.environ | {"PATH": os.pathsep.join(path), "KUBECONFIG": env.plane.kubeconfig}
        self.blocks = [(language, text) for _, language, text in walk.blocks(PAGE) if language != "console"]

    def take(self, language):
        found, text = self.blocks.pop(0)
        assert found == language, f"the page has changed: {text}"
        return text

    def type(self, codes=(0,)):
        """Runs the next block, and compares the output that the page shows for it."""
        text = self.take("sh")
        script = f'set -eo pipefail\nmuster() {{ command muster "$@" || [ $1 = doctor -a $? = 3 ]; }}\n{text}'
        done = subprocess.run(["bash", "-c", script], cwd=self.folder, env=self.variables, text=True, timeout=120,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        assert done.returncode in codes, f"exit {done.returncode}\n{text}{done.stdout}"
        if self.blocks and self.blocks[0][0] == "text":
            line = walk.missing(self.take("text"), done.stdout)
            assert line is None, f"not in the output: {line}\n{done.stdout}"
        return done.stdout

    def ask(self, *words):
        done = subprocess.run(["muster", *words], env=self.variables, text=True, capture_output=True, check=False)
        return " ".join(done.stdout.split())

    def roll_out(self):
        self.stop()
        self.starts += 1
        template = self.env.api.get("/apis/apps/v1/namespaces/kube-system/deployments/muster")["spec"]["template"]
        pod = {"metadata": {"name": f"pilot-{self.starts}", "namespace": "kube-system"}, "spec": template["spec"]}
        self.pod = PodProcess(self.env.plane, self.env.command, str(self.folder), pod).program.start()

    def stop(self):
        if self.pod:
            self.pod.stop()


def submit(env, namespace, name):
    """The gang needs two of the four nodes."""
    container = {"name": "c", "image": "pause", "resources": {"limits": {GPU: "8"}}}
    spec = {"schedulerName": "muster", "restartPolicy": "Never", "containers": [container]}
    env.api.create(f"/apis/batch/v1/namespaces/{namespace}/jobs", {
        "metadata": {"name": name, "annotations": {"scheduling.muster/gang": "true"}},
        "spec": {"parallelism": 2, "completions": 2, "backoffLimit": 99, "template": {"spec": spec}}})


def pods_of(env, namespace, name):
    return env.api.items(f"/api/v1/namespaces/{namespace}/pods?labelSelector=job-name%3D{name}")


def await_start(env, namespace, name):
    procs.until(f"{name} runs", 60,
                lambda: [p["status"]["phase"] for p in pods_of(env, namespace, name)] == ["Running"] * 2)


def await_refusal(env, namespace, name):
    procs.until(f"{name} was tried", 60, lambda: any(
        c.get("reason") == "Unschedulable"
        for p in pods_of(env, namespace, name) for c in p["status"].get("conditions", [])))


def deletions(env):
    events = env.plane.audit()[env.audit_start:]
    return [e for e in events if e["user"]["username"] == audit.USER and audit.verb_of(e) == ("delete", "", "pods")]


@contextlib.contextmanager
def site(env):
    env.namespace()
    env.plane.kubectl("delete", "-k", os.path.join(env.root, "deploy", "overlays", "second-scheduler"))
    reader = Reader(env)
    with contextlib.ExitStack() as undo:
        undo.callback(env.deploy, "second-scheduler")
        undo.callback(procs.run, ["helm", "uninstall", "--ignore-not-found", "muster", "-n", "kube-system"],
                      env=reader.variables)
        undo.callback(env.plane.kubectl, "-n", "kube-system", "delete", "configmap", "muster-queue-usage",
                      "--ignore-not-found")
        for name in env.hollow.add_nodes(4, "pilot", extended={GPU: "8"}):
            undo.callback(env.api.delete, f"/api/v1/nodes/{name}")
            undo.callback(env.hollow.nodes.remove, name)
        for team in TEAMS:
            env.api.create("/api/v1/namespaces", {"metadata": {"name": team}})
            undo.callback(env.plane.kubectl, "-n", team, "delete", "jobs,pods", "--all", "--force", "--grace-period=0")
        undo.callback(reader.stop)
        yield reader


def dry_run(env, reader):
    submit(env, "vision", "base")
    log = env.plane.path("pilot-dry-run.log")
    command = ["bash", "-c", "exec " + reader.take("sh")]
    program = procs.Program("dry run", command, log, reader.variables, cwd=reader.folder).start()
    try:
        procs.until("the dry run has decided", 60, lambda: 'would bind the pod" pod="vision/base' in program.tail(200))
    finally:
        program.stop()
    assert "jobs are held" not in program.tail(200)
    assert not any(p["spec"].get("nodeName") for p in pods_of(env, "vision", "base"))


@test("the pilot's guide works as written: no deletion under [], the previewed victim under Reclaim, and back")
def pilot(env):
    if env.stand_in:
        raise Skip("kube-scheduler has no list of evictions")
    with site(env) as reader:
        values = reader.take("yaml").replace("REGISTRY", "example.com")
        (reader.folder / "values.yaml").write_text(values + "replicas: 0\n")
        reader.type()
        dry_run(env, reader)

        reader.type(codes=(1,))  # `kubectl auth can-i` ends with 1 if it says no.
        reader.roll_out()
        await_start(env, "vision", "base")
        submit(env, "vision", "extra")
        await_start(env, "vision", "extra")
        submit(env, "speech", "asr")
        await_refusal(env, "speech", "asr")
        assert "evict" not in reader.ask("jobs", "-A")
        said = reader.ask("explain", "-n", "speech", "job/asr")
        assert "the setting evictions lacks Reclaim" in said, said

        reader.type()
        reader.type()
        assert not deletions(env)
        reader.type()
        reader.roll_out()
        await_start(env, "speech", "asr")
        assert {e["objectRef"]["name"].partition("-")[0] for e in deletions(env)} == {"extra"}

        sent = len(deletions(env))
        reader.type(codes=(1,))
        reader.roll_out()
        env.plane.kubectl("-n", "speech", "delete", "job", "asr")
        await_start(env, "vision", "extra")
        submit(env, "speech", "again")
        await_refusal(env, "speech", "again")
        assert len(deletions(env)) == sent and not reader.blocks
        assert not audit.forbidden(env.plane.audit()[env.audit_start:])
