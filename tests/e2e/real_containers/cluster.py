"""The fixture of tests/e2e/containers: three nodes of 8 mock GPUs, muster from its chart, and jobs of real ranks."""
import json
import secrets
from collections.abc import Callable, Iterator
from pathlib import Path

from harness import audit, plane_programs, procs
from harness.env import PODS, SCHEDULER, Env, condition
from harness.plane import Plane

from . import dumps, images, registry
from .node import API, DNS, Node, make_bridge

NODES, GPUS, GPU = 3, 8, "nvidia.com/gpu"
DEVICE_PLUGIN, DRA = "device-plugin", "dra"
JOBS = "/apis/batch/v1/namespaces/{}/jobs"
SLICES = "/apis/resource.k8s.io/v1/resourceslices"
MUSTER_PODS = PODS.format("kube-system") + "?labelSelector=app.kubernetes.io/name%3Dmuster"
# The controllers run outside the pods. Their resolv.conf is empty, so they ask loopback.
COREFILE = ".:53 {{\n bind {} 127.0.0.1\n kubernetes cluster.local {{\n  kubeconfig {} e2e\n  ttl 1\n }}\n}}\n"


class NodePlane(Plane):
    """A control plane with Kubernetes' default gates and admission, which refuses privileged pods."""

    address, port = API, 443
    apiserver_flags = ("--authorization-mode", "Node,RBAC", "--enable-admission-plugins", "NodeRestriction",
                       "--advertise-address", API, "--service-cluster-ip-range", "10.96.0.0/16",
                       "--kubelet-preferred-address-types", "InternalIP", "--allow-privileged=false")
    gates = scheduler_gates = ""

    def admit_node(self, name: str) -> None:
        """Only before the start, when the API server reads the tokens."""
        token = secrets.token_hex(16)
        with open(self.path("tokens.csv"), "a") as tokens:
            tokens.write(f"{token},system:node:{name},{name},system:nodes\n")
        self.write_kubeconfig(f"{name}.kubeconfig", f'token: "{token}"')


def index(pod: dict) -> int:
    return int(pod["metadata"]["labels"]["batch.kubernetes.io/job-completion-index"])


def job_of(pod: dict) -> str:
    return pod["metadata"].get("labels", {}).get("job-name", "")


def ending(pod: dict) -> tuple[int, str] | None:
    """The exit code and termination message of the pod's container."""
    for status in pod["status"].get("containerStatuses", []):
        if ended := status["state"].get("terminated"):
            return ended["exitCode"], ended.get("message", "")
    return None


class Cluster(Env):
    plane_type = NodePlane
    patience = 240  # seconds; no scenario is about how fast a busy machine starts a container
    drivers: tuple[str, ...] = ("device-plugin", "dra-driver")
    chart_values: dict = {}

    @classmethod
    def programs(cls) -> plane_programs.Programs:
        """Obtains what the fixture needs beside Kubernetes. The programs later appear in `self.binaries`."""
        return plane_programs.compiled((*cls.drivers, "rank"))

    def start_nodes(self, runtime: Path, capture: bool, archive: Path | None) -> None:
        """The nodes pull muster from a registry if there is an archive, and otherwise import the program."""
        self.archive, self.release = archive, Path(self.root, "VERSION").read_text().strip()
        self.capture, self.driver, self.version = capture, None, None
        make_bridge()
        self.nodes = {node.name: node for node in (Node(i + 1, self.plane, runtime) for i in range(NODES))}
        for name in self.nodes:
            self.plane.admit_node(name)
        self.plane.start()
        self.plane.scheduler.start()
        corefile = Path(self.plane.path("Corefile"))
        corefile.write_text(COREFILE.format(DNS, self.plane.kubeconfig))
        procs.Program("coredns", ["coredns", "-conf", corefile], self.plane.path("coredns.log")).start()
        packed = self._images(runtime)
        if archive:
            registry.publish(self.plane, archive)
        else:
            packed.append(images.pack(f"muster:{self.release}", {"muster": Path(self.command[0])}))
        domain = registry.NAME if archive else images.DOMAIN
        for node in self.nodes.values():
            node.load(packed)
            node.kubelet.start()
        self._wait_nodes()
        self.api.create("/apis/scheduling.k8s.io/v1/priorityclasses", {"metadata": {"name": "high"}, "value": 1000})
        procs.run(["helm", "--kubeconfig", self.plane.kubeconfig, "install", "muster", f"{self.root}/deploy",
                   "-n", "kube-system", "--set", f"image.repository={domain}/muster", "-f", "-"],
                  input=json.dumps(self.chart_values), timeout=self.patience)
        self.until("both pods of muster are ready", lambda: [
            condition(pod, "Ready")[0] for pod in self.api.items(MUSTER_PODS)] == ["True"] * 2)

    def _images(self, runtime: Path) -> list[bytes]:
        built = Path(self.binaries)
        return [images.pack("pause:1", {"pause": runtime / "debian/usr/bin/catatonit"},
                            Entrypoint=["pause", "-P"], User="65535:65535"),
                images.pack("drivers:1", {name: built / name for name in self.drivers}),
                images.pack("rank:1", {"rank": built / "rank"}, Entrypoint=["rank"])]

    def _wait_nodes(self) -> None:
        def ready() -> bool:
            for node in self.nodes.values():
                for program in (node.containerd, node.kubelet):
                    assert program.alive, f"{program.name} ended on {node.name}:\n{program.tail()}"
            return [(condition(node, "Ready")[0], node["spec"].get("taints"))
                    for node in self.api.items("/api/v1/nodes")] == [("True", None)] * NODES
        self.until("all nodes are ready", ready)

    def until(self, what: str, holds: Callable[[], object]):
        return procs.until(what, self.patience, holds, every=0.5)

    # --- a test's own -----------------------------------------------------------------------------

    def begin(self, driver: str = DEVICE_PLUGIN) -> None:
        """Gives the test a namespace, and idle nodes whose GPUs only that driver offers."""
        if driver != self.driver:
            if self.driver:
                self.plane.kubectl("delete", "--cascade=foreground", "-f", self._manifest(self.driver))
                self.api.delete(SLICES)
            self.plane.kubectl("apply", "-f", self._manifest(driver))
            self.driver = driver
        self.until(f"{driver} offers all GPUs", lambda: self._offered() == [GPUS] * NODES)
        self.namespace()
        self.until("the namespace is ready", lambda: all(
            self.api.items(f"/api/v1/namespaces/{self.ns}/{kind}") for kind in ("serviceaccounts", "configmaps")))
        self.version = self.api.get(PODS.format(self.ns))["metadata"]["resourceVersion"]

    def _manifest(self, driver: str) -> str:
        return str(Path(__file__).with_name(f"{driver}.yaml"))

    def _offered(self) -> list[int]:
        if self.driver == DRA:
            return [len(one["spec"]["devices"]) for one in self.api.items(SLICES)]
        return [int(node["status"]["allocatable"].get(GPU, 0)) for node in self.api.items("/api/v1/nodes")]

    def job(self, name: str, ranks: int = NODES, gpus: int = GPUS, save: int = 0, spec: dict | None = None,
            **pod: object) -> None:
        """Creates a Job of plane/cmd/rank, and waits for its pods. `spec` and `pod` add fields to the two specs.

        The Job has no annotation: muster infers the gang from MASTER_ADDR."""
        variables = {"MASTER_ADDR": f"{name}-0.{name}.{self.ns}.svc.cluster.local", "WORLD_SIZE": ranks,
                     "SAVE_SECONDS": save}
        container = {"name": "rank", "image": f"{images.DOMAIN}/rank:1", "resources": {"limits": {GPU: gpus}},
                     "env": [{"name": key, "value": str(value)} for key, value in variables.items()]}
        if self.driver == DRA:
            request = {"name": "gpus", "exactly": {"deviceClassName": "gpu.example.com", "count": gpus}}
            self.api.create(f"/apis/resource.k8s.io/v1/namespaces/{self.ns}/resourceclaimtemplates",
                            {"metadata": {"name": name}, "spec": {"spec": {"devices": {"requests": [request]}}}})
            container["resources"] = {"claims": [{"name": "gpus"}]}
            pod["resourceClaims"] = [{"name": "gpus", "resourceClaimTemplateName": name}]
        self.api.create(f"/api/v1/namespaces/{self.ns}/services", {"metadata": {"name": name}, "spec": {
            "clusterIP": "None", "publishNotReadyAddresses": True, "selector": {"job-name": name}}})
        evictions = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}
        self.api.create(JOBS.format(self.ns), {"metadata": {"name": name}, "spec": {
            "parallelism": ranks, "completions": ranks, "completionMode": "Indexed",
            "podFailurePolicy": {"rules": [evictions]}, **(spec or {}),
            "template": {"spec": {"schedulerName": SCHEDULER, "restartPolicy": "Never", "subdomain": name,
                                  "containers": [container], **pod}}}})
        self.until(f"{name} has its pods", lambda: len(self.members(name)) >= ranks)

    def members(self, job: str, *phases: str) -> list[dict]:
        """The Job's pods by index; by default those of all phases."""
        return sorted((pod for pod in self.pods() if job_of(pod) == job
                       and (not phases or pod["status"]["phase"] in phases)), key=index)

    def log(self, pod: dict) -> str:
        """Read from the node's files, so that it works while the kubelet is stopped."""
        return "".join(path.read_text(errors="replace") for node in self.nodes.values()
                       for path in sorted(node.directory.glob(f"log/pods/*_{pod['metadata']['uid']}/*/*.log")))

    def wait_connected(self, job: str) -> list[dict]:
        """Returns the Job's pods once all of its ranks have exchanged data."""
        size = self.api.get(f"{JOBS.format(self.ns)}/{job}")["spec"]["parallelism"]

        def connected() -> list[dict] | None:
            pods = self.members(job, "Running")
            whole = len(pods) == size and all(f"all {size} ranks are connected" in self.log(pod) for pod in pods)
            return pods if whole else None
        return self.until(f"the ranks of {job} are connected", connected)

    def wait_waiting(self, job: str) -> None:
        self.until(f"muster reports that {job} waits", lambda: {
            condition(pod, "PodScheduled")[0] for pod in self.members(job, "Pending")} == {"False"})

    def signal(self, pod: dict, name: str) -> None:
        self.nodes[pod["spec"]["nodeName"]].signal(pod, name)

    def evict(self, pod: dict) -> None:
        name = pod["metadata"]["name"]
        self.api.create(f"{PODS.format(self.ns)}/{name}/eviction",
                        {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})

    def finish(self, job: str) -> None:
        """Tells the last rank that the work is done, which the others can learn only from their connections."""
        pods = self.wait_connected(job)
        self.signal(pods[-1], "SIGUSR1")
        self.until(f"{job} is complete",
                   lambda: condition(self.api.get(f"{JOBS.format(self.ns)}/{job}"), "Complete")[0] == "True")
        endings = [ending(pod) for pod in self.members(job, "Succeeded")]
        assert endings == [(0, "finished")] * len(pods), endings

    def history(self) -> list[dict]:
        """Every version that the test's pods have had, in order."""
        latest = {pod["metadata"]["resourceVersion"] for pod in self.pods()}
        versions = []
        for kind, pod in self.api.watch(PODS.format(self.ns), self.version):
            assert kind != "ERROR", pod
            if kind != "BOOKMARK":
                versions.append(pod)
                latest.discard(pod["metadata"]["resourceVersion"])
            if not latest:
                return versions
        raise AssertionError("the watch ended before the present")

    def refusals(self) -> list[str]:
        return [line for node in self.nodes.values() for line in node.refusals(self.ns)]

    def muster(self, *arguments: str) -> dict:
        """The JSON of a command on the live cluster."""
        printed = procs.run([self.command[0], *arguments, "-n", self.ns, "-o", "json",
                             "--kubeconfig", self.plane.kubeconfig], check=False)
        assert printed.startswith("{"), printed
        return json.loads(printed)

    def diagnosed(self, check: str, *words: str) -> dict:
        """The finding of that check with all these words, which doctor must give within a minute."""
        def found() -> dict | None:
            return next((one for one in self.muster("doctor")["findings"]
                         if one["check"] == check and all(word in one["message"] for word in words)), None)
        return procs.until(f"doctor reports {check} with {words}", 60, found, every=1)

    def node(self, name: str) -> dict:
        return self.api.get(f"/api/v1/nodes/{name}")

    def wait_gpus(self, name: str, count: int) -> None:
        self.until(f"{name} shows {count} GPUs", lambda: self.node(name)["status"]["allocatable"][GPU] == str(count))

    def dump(self, name: str) -> None:
        """With --capture, keeps the cluster's present objects."""
        if self.capture:
            dumps.write(self.plane, self.ns, name)

    # --- after each test --------------------------------------------------------------------------

    def check_sound(self) -> None:
        self.check_permissions()
        if self.ns:
            binds = audit.binds(self.plane.audit(), self.ns)
            assert not binds.refused, f"the API server refused {binds.refused} bindings"
        for pod in self.api.items(MUSTER_PODS):
            name = pod["metadata"]["name"]
            assert pod["status"]["containerStatuses"][0]["restartCount"] == 0, f"{name} has restarted"
            log = self.log(pod)
            assert log, f"{name} has no log"
            assert "Ignoring invalid" not in log, f"{name} could not read an object"

    def evidence(self) -> Iterator[str]:
        yield from self.plane.kubectl("get", "nodes,pods,jobs", "-A", "-o", "wide", check=False).splitlines()
        yield from self.plane.kubectl("events", "-n", self.ns or "kube-system", check=False).splitlines()[-30:]
        for pod in [*self.api.items(MUSTER_PODS), *(self.pods() if self.ns else [])]:
            Path(self.plane.path("pod-{namespace}-{name}.log".format(**pod["metadata"]))).write_text(self.log(pod))

    def clean(self) -> None:
        """Undoes all faults. The kubelets delete the pods, since they would still count one deleted by force."""
        for node in self.nodes.values():
            node.repair()
        self.plane.kubectl("uncordon", "-l", "kubernetes.io/hostname")  # A deleted Node may not be back yet.
        self._wait_nodes()
        if self.ns:
            self.api.call("DELETE", JOBS.format(self.ns), {"propagationPolicy": "Background"})

            def gone() -> bool:
                self.api.delete(PODS.format(self.ns), grace=1)
                return not self.pods()
            self.until("the pods of the test are gone", gone)
            self.ns = None
