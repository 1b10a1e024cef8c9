"""The fixture: four nodes of 8 GPUs under team queues, the guide's code blocks, and the launchers as processes."""
import json
import os
import re
from pathlib import Path

from harness import procs
from harness.env import PODS, SCHEDULER, Env, condition
from harness.hollow import Hollow
from real_operators.cluster import MACHINE
from real_operators.workloads import GPU

HERE = Path(__file__).resolve().parent
NODES, USER = 4, "user-1"
TEAMS = {"vision": 8, "speech": 8, "batch": 0}  # their guarantees
NAMESPACES = (*TEAMS, "hub")
CLIENT_SECONDS = 180  # A launcher's first import compiles thousands of files.


def block(word, page="frameworks.md"):
    """The one code block of that page of the guide that has the word."""
    text = (HERE.parents[2] / "docs" / page).read_text()
    found = [code for code in re.findall(r"^```\w+\n(.*?)^```", text, re.M | re.S) if word in code]
    assert len(found) == 1, f"{page} has {len(found)} blocks with {word}"
    return found[0]


class Nodes(Hollow):
    def _run(self, pod):
        """KubeSpawner needs the pod's address."""
        meta = pod["metadata"]
        self.api.patch(f"{PODS.format(meta['namespace'])}/{meta['name']}/status", {"status": {"podIP": "127.0.0.1"}})
        super()._run(pod)


class Client(procs.Program):
    def __init__(self, env, launcher, namespace, name, settings):
        home = Path(env.plane.path(f"home-{name}"))
        home.mkdir()
        (home / "settings").write_text(settings)
        super().__init__(name, [
            "env", "-i", f"HOME={home}", f"TMPDIR={home}", f"USER={USER}", f"KUBECONFIG={env.plane.kubeconfig}",
            f"PATH={env.binaries}:{os.defpath}", env.installed / launcher / "bin/python", "-I", "-u",
            HERE / "client.py", launcher, namespace, name], home / "log", cwd=home)
        self.cluster, self.namespace = env, namespace

    def pods(self):
        return [p for p in self.cluster.pods(self.name) if p["metadata"]["namespace"] == self.namespace]

    def wait_until(self, what, holds):
        procs.until(f"{self.name} {what}", CLIENT_SECONDS, lambda: not self.alive or holds(), every=0.5)
        assert holds(), f"{self.name} has ended before it {what}"

    def wait_refused(self, count=1):
        self.wait_until("waits", lambda: [condition(p, "PodScheduled")[0] for p in self.pods()] == ["False"] * count)

    def wait_shown(self, text):
        self.wait_until(f"shows {text!r}", lambda: text in self.log.read_text())

    def wait_success(self):
        assert self.wait(CLIENT_SECONDS) == 0, f"{self.name} has not succeeded"


class Cluster(Env):
    """No other scheduler runs, so muster has placed every pod that has a node."""

    def start_launchers(self, installed):
        self.installed, self.clients = installed, []
        self.plane.apiserver.argv += ["--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"]
        self.plane.start()
        self.hollow = Nodes(self.api).start()
        self.hollow.add_nodes(NODES, labels={"skypilot.co/accelerator": "h100"}, **MACHINE)
        for name in NAMESPACES:
            self.api.create("/api/v1/namespaces", {"metadata": {"name": name}})
        self.deploy("team-queues")
        teams = [{"name": name, "namespaces": [name], "guarantee": {GPU: gpus}} for name, gpus in TEAMS.items()]
        self.api.patch("/api/v1/namespaces/kube-system/configmaps/muster-queues", {"data": {
            "queues.yaml": block("guarantee") + "".join(f"- {json.dumps(team)}\n" for team in teams)}})

    def pods(self, prefix=""):
        """The pods of all namespaces."""
        return [pod for pod in self.api.items("/api/v1/pods") if pod["metadata"]["name"].startswith(prefix)]

    def whole_node(self, namespace, name):
        self.api.create(PODS.format(namespace), {"metadata": {"name": name}, "spec": {
            "schedulerName": SCHEDULER, "restartPolicy": "Never",
            "containers": [{"name": "c", "image": "pause", "resources": {"limits": MACHINE["extended"]}}]}})

    def fill(self):
        """Starts muster, and lets the queue `batch` borrow every node."""
        self.add_scheduler(f"muster-{len(self.hollow.history)}")
        for i in range(NODES):
            self.whole_node("batch", f"filler-{i}")
        self.wait_bound(NODES, "filler")

    def free(self, count):
        for pod in self.pods("filler")[:count]:
            self.api.delete(f"{PODS.format('batch')}/{pod['metadata']['name']}")

    def launch(self, launcher, namespace, name, settings):
        self.clients.append(Client(self, launcher, namespace, name, settings))
        return self.clients[-1].start()

    def check_sound(self):
        self.check_permissions()
        super().check_sound()

    def evidence(self):
        yield from super().evidence()
        for client in self.clients:
            yield f"{client.name}: {client.log}"
            yield from client.tail().splitlines()

    def clean(self):
        while self.clients:
            self.clients.pop().stop()
        super().clean()
        for name in NAMESPACES:
            self.api.delete(PODS.format(name))
        procs.until("the pods of the test are gone", 60, lambda: not self.pods())
