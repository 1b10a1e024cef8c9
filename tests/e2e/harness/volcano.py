"""volcano - Volcano's own programs, from a folder that the user supplies, on the tests' control plane."""
import base64
import os
import socket
import sys
from pathlib import Path

from . import procs
from .autoscaling import CRDS
from .controllers import manifests
from .env import Env

PROGRAMS = ("vc-controller-manager", "vc-webhook-manager", "vc-scheduler")
MANIFEST = "volcano-development.yaml"
SCHEDULING = "scheduling.volcano.sh/v1beta1"
QUEUES = f"/apis/{SCHEDULING}/queues"


def checked_folder(name: str, programs: tuple[str, ...] = PROGRAMS, option: str = "VOLCANO") -> Path:
    """Exits with a list of what is missing."""
    contents = f"{', '.join(programs)} and {MANIFEST} (from Volcano's folder installer)"
    if not name:
        sys.exit(f"{option} is not set. Give {option}=FOLDER, with a folder that has {contents}.")
    folder = Path(name).expanduser().resolve()
    problems = [f"{file} is missing" for file in (*programs, MANIFEST) if not (folder / file).is_file()]
    problems += [f"{file} is not executable" for file in programs
                 if (folder / file).is_file() and not os.access(folder / file, os.X_OK)]
    if not folder.is_dir():
        problems = ["not a folder"]
    if problems:
        sys.exit(f"{option}={name}: {'; '.join(problems)}.\nThe folder needs {contents}.")
    return folder


class Volcano:
    """Installs the CRDs. The caller starts the programs."""

    def __init__(self, env: Env, folder: Path) -> None:
        self.env, self.folder = env, folder
        self.objects = list(manifests(env, "-f", folder / MANIFEST))
        for crd in self._find("CustomResourceDefinition"):
            env.api.create(CRDS, crd)
        for namespace in self._find("Namespace"):
            env.api.create("/api/v1/namespaces", namespace)
        env.plane.kubectl("wait", "--for=condition=Established", "crd", "--all")
        self.controllers = self._program("vc-controller-manager", "--leader-elect=false")
        configuration = Path(env.plane.path("volcano", "volcano-scheduler.conf"))
        configuration.parent.mkdir()  # the scheduler reloads on any change in this folder
        configuration.write_text(self._find("ConfigMap", "volcano-scheduler-configmap")[0]["data"][configuration.name])
        self.scheduler = self._program("vc-scheduler", "--leader-elect=false", f"--scheduler-conf={configuration}",
                                       "--cache-dumper=false")

    def start_controllers(self) -> None:
        self._start_webhooks()
        self.controllers.start()

    def add_queue(self, name: str, **spec: object) -> None:
        self.env.api.create(QUEUES, {"apiVersion": SCHEDULING, "kind": "Queue", "metadata": {"name": name},
                                     "spec": spec})

    def open_queues(self) -> None:
        """In place of the controllers, without which the scheduler finds no open queue."""
        for name, spec in (("root", {}), ("default", {"parent": "root"})):
            self.add_queue(name, weight=1, **spec)
            self.env.api.patch(f"{QUEUES}/{name}/status", {"status": {"state": "Open"}})

    def _find(self, kind: str, name: str = "") -> list[dict]:
        found = [o for o in self.objects if o["kind"] == kind and name in ("", o["metadata"]["name"])]
        if not found:
            sys.exit(f"{self.folder / MANIFEST} has no {f'{kind} {name}'.strip()}. Use the one of Volcano's release.")
        return found

    def _program(self, name: str, *flags: str) -> procs.Program:
        plane = self.env.plane
        return procs.Program(name, [self.folder / name, f"--kubeconfig={plane.kubeconfig}", "-v=2", *flags],
                             plane.path(f"{name}.log"),
                             {"DEBUG_SOCKET_DIR": plane.path("sockets"), "KUBE_POD_NAMESPACE": "volcano-system"})

    def _start_webhooks(self) -> None:
        plane, port, paths = self.env.plane, procs.free_port(), []
        authority = base64.b64encode(Path(plane.path("ca.crt")).read_bytes()).decode()
        for hooks in self._find("MutatingWebhookConfiguration") + self._find("ValidatingWebhookConfiguration"):
            for hook in hooks["webhooks"]:
                paths.append(hook["clientConfig"]["service"]["path"])
                hook["clientConfig"] = {"url": f"https://127.0.0.1:{port}{paths[-1]}", "caBundle": authority}
            self.env.api.create(f"/apis/{hooks['apiVersion']}/{hooks['kind'].lower()}s", hooks)
        program = self._program(
            "vc-webhook-manager", "--listen-address=127.0.0.1", f"--port={port}",
            f"--webhook-url=https://127.0.0.1:{port}", f"--enabled-admission={','.join(paths)}",
            f"--ca-cert-file={plane.path('ca.crt')}", f"--tls-cert-file={plane.path('server.crt')}",
            f"--tls-private-key-file={plane.path('server.key')}").start()

        def listens() -> bool:
            assert program.alive, program.tail()
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", port)) == 0
        procs.until("Volcano serves its webhooks", 120, listens, every=0.5)
