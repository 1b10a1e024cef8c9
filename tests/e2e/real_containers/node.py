"""A node: namespaces of its own with containerd and a kubelet, on the bridge of the control plane."""
import json
import re
import subprocess
from pathlib import Path

from harness import procs
from harness.plane import Plane

from . import machine, registry
from .images import DOMAIN

BRIDGE, GATEWAY = "lan", "10.77.0.1"
API, DNS = "10.96.0.1", "10.96.0.10"

CONTAINERD = """\
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{domain}/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
disable_hugetlb_controller = true
containerd.snapshotter = "overlayfs"
cni = {{bin_dir = "{plugins}", conf_dir = "{directory}/cni"}}
registry = {{config_path = "{directory}/hosts"}}
"""

# No host may resolve an image, so a pull fails without a connection. containerd 1.6 needs the empty table.
NO_PULLS = 'server = "http://127.0.0.1:1"\ncapabilities = ["push"]\n[host]\n'
# The cluster's registry also answers for images without a domain.
OWN_REGISTRY = f'server = "http://{GATEWAY}:{registry.PORT}"\n[host]\n'

KUBELET = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
    # In a user namespace the kubelet can neither set sysctls nor lower its OOM score.
    "featureGates": {"KubeletInUserNamespace": True}, "oomScoreAdj": 0,
    "failCgroupV1": False, "cgroupDriver": "cgroupfs", "failSwapOn": False, "makeIPTablesUtilChains": False,
    "containerRuntimeEndpoint": "unix:///run/containerd/containerd.sock",
    "volumePluginDir": "/var/lib/kubelet/volume-plugins",
    "clusterDNS": [DNS], "clusterDomain": "cluster.local", "resolvConf": "",
    # A full disk of the machine must not remove images or evict pods.
    "imageGCHighThresholdPercent": 100, "evictionHard": {"memory.available": "100Mi"},
    # Only the cluster's own network reaches the kubelet.
    "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
    "authorization": {"mode": "AlwaysAllow"},
}


def ip(*commands: str, prefix: tuple[str, ...] = ()) -> None:
    procs.run([*prefix, "ip", "-batch", "-"], input="\n".join(commands) + "\n")


def make_bridge() -> None:
    """There is no kube-proxy, so the API server and DNS listen on their Service addresses themselves."""
    ip(f"link add {BRIDGE} type bridge", f"link set {BRIDGE} up",
       *(f"address add {address} dev {BRIDGE}" for address in (f"{GATEWAY}/24", f"{API}/32", f"{DNS}/32")))


def container_id(pod: dict) -> str:
    return pod["status"]["containerStatuses"][0]["containerID"].removeprefix("containerd://")


class Node:
    """`kubelet.kill()` stops the kubelet while its containers keep running, and `kubelet.start()` brings it back."""

    def __init__(self, number: int, plane: Plane, runtime: Path) -> None:
        self.name, self.address, self.subnet = f"node-{number}", f"10.77.0.{10 + number}", f"10.244.{number}.0/24"
        self.plane, self.directory = plane, Path(plane.path("data", self.name))
        self._configure(runtime)
        pid = self._unshare()
        self.root = Path("/proc", pid, "root")
        self.enter = (machine.NAMESPACES, "join", self.name, "nsenter", "-t", pid, "-n", "-m", "-u", "-i", "-C", "-p")
        ip(f"link add {self.name} type veth peer name eth0 netns {pid}", f"link set {self.name} master {BRIDGE} up",
           f"route add {self.subnet} via {self.address}")
        ip(f"address add {self.address}/24 dev eth0", "link set eth0 up", f"route add 10.96.0.0/16 via {GATEWAY}",
           f"route add 10.244.0.0/16 via {GATEWAY}", prefix=self.enter)
        self.containerd = self._program("containerd", "containerd", "--config", f"{self.directory}/containerd.toml")
        self.kubelet = self._program(
            "kubelet", "real-kubelet", "--config", f"{self.directory}/kubelet.json", "--node-ip", self.address, "-v=2",
            "--kubeconfig", plane.path(f"{self.name}.kubeconfig"))
        self.containerd.start()

    def _configure(self, runtime: Path) -> None:
        for name in ("lib", "log", "cni", f"hosts/{DOMAIN}", f"hosts/{registry.NAME}", "hosts/docker.io"):
            (self.directory / name).mkdir(parents=True)
        network = {"cniVersion": "1.0.0", "name": "pods", "plugins": [{
            "type": "bridge", "bridge": "pods", "isGateway": True,
            "ipam": {"type": "host-local", "subnet": self.subnet, "routes": [{"dst": "10.0.0.0/8"}]}}]}
        for name, text in {
            "cni/10-pods.conflist": json.dumps(network), "kubelet.json": json.dumps(KUBELET),
            f"hosts/{DOMAIN}/hosts.toml": NO_PULLS,
            f"hosts/{registry.NAME}/hosts.toml": OWN_REGISTRY, "hosts/docker.io/hosts.toml": OWN_REGISTRY,
            "containerd.toml": CONTAINERD.format(domain=DOMAIN, plugins=runtime / "conda/lib/cni",
                                                 directory=self.directory),
        }.items():
            (self.directory / name).write_text(text)

    def _unshare(self) -> str:
        """Returns the number of the node's process 1."""
        for hierarchy in machine.CGROUPS.iterdir():
            machine.make_cgroup(hierarchy / self.name)
        init = procs.Program(self.name, [machine.NAMESPACES, "join", self.name, machine.NAMESPACES, "node",
                                         str(self.directory), "catatonit", "-P"],
                             self.plane.path(f"{self.name}.log")).start()

        def sealed() -> str | None:
            assert init.alive, init.tail()
            children = Path(f"/proc/{init.process.pid}/task/{init.process.pid}/children").read_text().split()
            return next((pid for pid in children if Path("/proc", pid, "comm").read_text() == "catatonit\n"), None)
        return procs.until(f"{self.name} has its namespaces", 120, sealed)

    def _program(self, name: str, *command: str) -> procs.Program:
        return procs.Program(name, [*self.enter, *command], self.plane.path(f"{self.name}-{name}.log"))

    def run(self, *command: str) -> str:
        return procs.run([*self.enter, *command])

    def load(self, images: list[bytes]) -> None:
        procs.until(f"containerd listens on {self.name}", 120, (self.root / "run/containerd/containerd.sock").exists)
        for image in images:
            subprocess.run([*self.enter, "ctr", "--connect-timeout=120s", "-n", "k8s.io", "images", "import", "-"],
                           input=image, stdout=subprocess.DEVNULL, check=True, timeout=600)

    def push(self, image: str, name: str) -> None:
        """Copies a loaded image to the cluster's registry."""
        self.run("ctr", "-n", "k8s.io", "images", "push", "--plain-http", f"{GATEWAY}:{registry.PORT}/{name}",
                 f"{DOMAIN}/{image}")

    def signal(self, pod: dict, name: str) -> None:
        """Sends a signal to the pod's container, behind the back of Kubernetes."""
        self.run("ctr", "-n", "k8s.io", "task", "kill", "-s", name, container_id(pod))

    def _pid(self, pod: dict) -> str:
        """The first process of the pod's container, as the node numbers it."""
        tasks = self.root / "run/containerd/io.containerd.runtime.v2.task/k8s.io"
        return (tasks / container_id(pod) / "init.pid").read_text()

    def signal_children(self, pod: dict, name: str) -> None:
        """Signals the workers of a launcher. `name` lacks the prefix SIG."""
        pid = self._pid(pod)
        children = (self.root / f"proc/{pid}/task/{pid}/children").read_text().split()
        self.run("sh", "-c", 'kill -s "$@"', "sh", name, *children)

    def disconnect(self, pod: dict) -> None:
        """The pod's peers get no answer and no reset, as from a machine that has died."""
        ip("link set eth0 down", prefix=(*self.enter, "nsenter", "-t", self._pid(pod), "-n"))

    def unroutable(self, pod: dict) -> int:
        """How often the pod has tried an IPv4 address outside the cluster."""
        names, values = (self.root / f"proc/{self._pid(pod)}/net/snmp").read_text().splitlines()[:2]
        return int(values.split()[names.split().index("OutNoRoutes")])

    def fail_gpu(self, number: int) -> None:
        """The device plugin reports the GPU as unhealthy, which the Node shows up to 10 s later."""
        (self.root / f"run/failed-gpus/gpu-{number}").touch()

    def fail_allocations(self) -> None:
        """The device plugin still offers all GPUs, but gives none to a pod."""
        (self.root / "run/failed-gpus/allocations").touch()

    def repair(self) -> None:
        for marker in self.root.glob("run/failed-gpus/*"):
            marker.unlink()
        if not self.kubelet.alive:
            self.kubelet.start()

    def refusals(self, namespace: str) -> list[str]:
        """The pods that the kubelet did not admit, as lines of its log."""
        log = Path(self.kubelet.log).read_text(errors="replace")
        return re.findall(f'.*"Pod admission denied".* pod="{namespace}/.*', log)
