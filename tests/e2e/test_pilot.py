"""docs/pilot.md, executed as it is written, beside jobs that run and wait."""
import contextlib
import json
import os
import re
import subprocess
import tempfile
import time
from pathlib import Path

from harness import audit, procs, sweeps, walk
from harness.charts import helm_program
from harness.process_pods import PodProcess
from harness.tap import Skip, test

PAGE = Path(__file__).resolve().parents[2] / "docs/pilot.md"
GPU = "nvidia.com/gpu"
TEAMS = "vision", "speech"
HANDED = [f"pilot-{i}" for i in range(4)]  # kube-scheduler keeps a fifth node.
ALL_GPUS, BACKLOG = 40, 4


class Reader:
    """Types the page's commands. The test is the kubelet, so it runs the chart's pod after each rollout."""

    def __init__(self, env):
        self.env, self.pod, self.starts = env, None, 0
        self.folder = Path(tempfile.mkdtemp(prefix="pilot-", dir=env.plane.directory))
        (self.folder / "bin").mkdir(parents=True)
        (self.folder / "deploy").symlink_to(Path(env.root) / "deploy")
        (self.folder / "bin/muster").symlink_to(env.command[0])
        path = [str(self.folder / "bin"), env.binaries, os.path.dirname(helm_program(env.binaries)), os.environ["PATH"]]
        self.variables = os.environ | {"PATH": os.pathsep.join(path), "KUBECONFIG": env.plane.kubeconfig}
        self.blocks = [(language, text) for _, language, text in walk.blocks(PAGE) if language != "console"]
        self.last_step = next(block for block in self.blocks if "/^dedicatedNodes:/d" in block[1])
        self.blocks.remove(self.last_step)  # A test goes either there or back.

    def take(self, language):
        found, text = self.blocks.pop(0)
        assert found == language, f"the page has changed: {text}"
        return text

    def type(self, codes=(0,)):
        """Runs the next block, and compares the output that the page shows for it."""
        text = self.take("sh").replace("NODE...", " ".join(HANDED))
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
    """The gang needs two of muster's four nodes."""
    container = {"name": "c", "image": "pause", "resources": {"limits": {GPU: "8"}}}
    spec = {"restartPolicy": "Never", "containers": [container]}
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
        for name in env.hollow.add_nodes(5, "pilot", extended={GPU: "8"}):
            undo.callback(env.api.delete, f"/api/v1/nodes/{name}")
            undo.callback(env.hollow.nodes.remove, name)
        for team in TEAMS:
            env.api.create("/api/v1/namespaces", {"metadata": {"name": team}})
            undo.callback(env.plane.kubectl, "-n", team, "delete", "jobs,pods", "--all", "--force", "--grace-period=0")
        undo.callback(reader.stop)
        undo.enter_context(sweeps.kube_scheduler(env))
        yield reader


def await_sweep(env, namespace, running, waiting):
    procs.until(f"{running} tasks of {namespace} run, and {waiting} wait", 90, lambda: (
        [p["status"]["phase"] for p in sweeps.holding(env, namespace)] == ["Running"] * running
        and len(sweeps.waiting(env, namespace)) == waiting))


def dry_run(env, reader):
    """Meanwhile, a team outside the pilot fills the cluster, so that most of vision's sweep waits."""
    log = env.plane.path("pilot-dry-run.log")
    command = ["bash", "-c", "exec " + reader.take("sh")]
    # The selector puts the task that runs on a node that muster will get.
    sweeps.submit(env, "vision", "sweep", 1, nodeSelector={"kubernetes.io/hostname": HANDED[0]})
    await_sweep(env, "vision", 1, 0)
    program = procs.Program("dry run", command, log, reader.variables, cwd=reader.folder).start()
    try:
        procs.until("the dry run has read the cluster", 60, lambda: "Caches synced" in program.tail(200))
        sweeps.submit(env, env.ns, "outsider", ALL_GPUS + BACKLOG)
        await_sweep(env, env.ns, ALL_GPUS - 1, BACKLOG + 1)
        sweeps.resize(env, "vision", "sweep", 1 + BACKLOG)
        await_sweep(env, "vision", 1, BACKLOG)
    finally:
        program.stop()
    said = Path(log).read_text()
    assert "jobs are held" not in said
    summary = dict(re.findall(r'"Summary of the dry run" verdict="(.*)" count=(\d+)', said))
    env.note(f"the dry run's summary: {summary}")
    explained = re.findall(r"^\| `(.*?)` \|", PAGE.read_text(), re.M)
    assert len(explained) == 4 and all(int(summary[v]) == said.count(f'"Dry run: {v}"') for v in explained), summary
    assert sum(map(int, summary.values())) >= ALL_GPUS + BACKLOG, summary


def on_handed_nodes(env, namespace):
    return [p for p in sweeps.holding(env, namespace) if p["spec"]["nodeName"] in HANDED]


def is_adopted(env):
    pod = {"metadata": {"name": "probe"}, "spec": {"containers": [{"name": "c", "image": "pause"}]}}
    return env.api.create("/api/v1/namespaces/vision/pods?dryRun=All", pod)["spec"]["schedulerName"] == "muster"


def admits_gpu_pod(reader, scheduler):
    """Returns whether speech, which has a limit, may create a GPU pod for this scheduler."""
    container = {"name": "c", "image": "pause", "resources": {"limits": {GPU: "1"}}}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "probe"},
           "spec": {"schedulerName": scheduler, "containers": [container]}}
    done = subprocess.run(["kubectl", "-n", "speech", "create", "--dry-run=server", "-f", "-"], input=json.dumps(pod),
                          env=reader.variables, text=True, capture_output=True, check=False)
    assert not done.returncode or "has a limit" in done.stderr, done.stderr
    return not done.returncode


def move_sweep(env):
    """One task of vision runs under kube-scheduler. Its waiting ones move as the page says."""
    procs.until("the policy is in force", 60, lambda: is_adopted(env))
    first, = sweeps.holding(env, "vision")
    sweeps.resize(env, "vision", "sweep", 1)
    await_sweep(env, "vision", 1, 0)
    sweeps.resize(env, "vision", "sweep", 1 + BACKLOG)
    await_sweep(env, "vision", 1, BACKLOG)
    sweeps.finish(env, on_handed_nodes(env, env.ns))
    await_sweep(env, "vision", 1 + BACKLOG, 0)
    await_sweep(env, env.ns, 8, ALL_GPUS + BACKLOG - 8)
    assert first["metadata"]["uid"] in {p["metadata"]["uid"] for p in on_handed_nodes(env, "vision")}
    assert len(on_handed_nodes(env, "vision")) == 1 + BACKLOG and not on_handed_nodes(env, env.ns)
    assert not sweeps.failures(env, "vision", "sweep")
    env.plane.kubectl("-n", "vision", "delete", "job", "sweep")


@test("the pilot's guide works as written: a sweep moves, no Job fails, Reclaim takes the previewed victim, and back")
def pilot(env):
    if env.stand_in:
        raise Skip("kube-scheduler has no list of evictions")
    with site(env) as reader:
        values = reader.take("yaml").replace("REGISTRY", "example.com")
        values = values.replace("[speech],", f"[speech], limit: {{{GPU}: 32}},")
        (reader.folder / "values.yaml").write_text(values + "replicas: 0\n")
        reader.type()
        dry_run(env, reader)

        reader.type()
        reader.type()
        reader.type(codes=(1,))  # `kubectl auth can-i` ends with 1 if it says no.
        reader.roll_out()
        reader.type()
        for flags in (), ("--config", str(reader.folder / "values.yaml")):
            said = reader.ask("preflight", *flags)
            assert "has the required permissions" in said, said
        move_sweep(env)
        submit(env, "vision", "base")
        await_start(env, "vision", "base")
        time.sleep(1)  # Ages are whole seconds, and the page expects the younger job to go.
        submit(env, "vision", "extra")
        await_start(env, "vision", "extra")
        submit(env, "speech", "asr")
        await_refusal(env, "speech", "asr")
        assert "evict" not in reader.ask("jobs", "-A")
        said = reader.ask("explain", "-n", "speech", "job/asr")
        assert "the setting evictions lacks Reclaim" in said, said

        said = reader.type() + reader.type()
        assert "not applied" not in said, said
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
        assert len(deletions(env)) == sent

        assert not admits_gpu_pod(reader, "other")
        assert "again" in reader.type()
        procs.until("the limit's policy is off", 30, lambda: admits_gpu_pod(reader, "default-scheduler"))
        env.plane.kubectl("-n", "vision", "delete", "jobs", "--all")
        await_start(env, "speech", "again")
        reader.stop()
        reader.type()
        await_sweep(env, env.ns, ALL_GPUS - 16, 16 + BACKLOG)
        assert not sweeps.failures(env, env.ns, "outsider") and not reader.blocks
        assert not audit.forbidden(env.plane.audit()[env.audit_start:])


@test("the pilot's last step gives all nodes to the pods that were adopted before it, and to new ones")
def pilot_last_step(env):
    if env.stand_in:
        raise Skip("kube-scheduler has no list of evictions")
    with site(env) as reader:
        (reader.folder / "values.yaml").write_text(reader.take("yaml").replace("REGISTRY", "example.com")
                                                   + "replicas: 0\n")
        del reader.blocks[:2]  # the checks and the dry run
        reader.type()
        reader.type()
        reader.type(codes=(1,))
        reader.roll_out()
        reader.type()
        procs.until("the policy is in force", 60, lambda: is_adopted(env))
        sweeps.submit(env, "vision", "sweep", 8 * len(HANDED) + BACKLOG)
        await_sweep(env, "vision", 8 * len(HANDED), BACKLOG)

        reader.blocks = [("sh", reader.last_step[1].replace("NODE...", "pilot-4"))]
        reader.type()
        reader.roll_out()
        await_sweep(env, "vision", 8 * len(HANDED) + BACKLOG, 0)
        sweeps.resize(env, "vision", "sweep", ALL_GPUS)
        await_sweep(env, "vision", ALL_GPUS, 0)
