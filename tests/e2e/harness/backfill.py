"""Prometheus and VictoriaMetrics on loopback, filled with what kube-state-metrics would say of invented pods."""

import contextlib
import os
import re
import shutil
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from . import procs

ROOT = Path(__file__).resolve().parents[3]
SCRAPE_S, BLOCK_S = 120, 18 * 3600


@dataclass
class Pod:
    """A pod that is deleted while it runs has `ended == deleted`."""

    name: str
    created: int
    started: int
    ended: int
    deleted: int
    gpus: int = 8
    last_phase: str = "Succeeded"

    def spans(self) -> Iterator[tuple[str, str, int, int, int]]:
        """Yields a metric, its own labels, a value, and from when until when that value holds."""
        yield "kube_pod_created", "", self.created, self.created, self.deleted
        yield "kube_pod_status_scheduled_time", "", self.started, self.started, self.deleted
        yield "kube_pod_completion_time", "", self.ended, self.ended, self.deleted
        requests = {"cpu": 4, "memory": 2**30}
        if self.gpus:
            requests["nvidia_com_gpu"] = self.gpus
        for node, begin, end in ("", self.created, self.started), (',node="n1"', self.started, self.deleted):
            yield "kube_pod_info", node, 1, begin, end
            for resource, amount in requests.items():
                labels = f',container="main",resource="{resource}"{node}'
                yield "kube_pod_container_resource_requests", labels, amount, begin, end
        phases = (
            ("Pending", self.created, self.started),
            ("Running", self.started, self.ended),
            (self.last_phase, self.ended, self.deleted),
        )
        for phase in "Pending", "Running", "Succeeded", "Failed", "Unknown":
            for actual, begin, end in phases:
                yield "kube_pod_status_phase", f',phase="{phase}"', int(phase == actual), begin, end


@dataclass
class Site:
    pods: list[Pod]
    until: int
    dropped: tuple[str, ...] = ()

    def samples(self, since: int, before: int, per_second: int = 1) -> Iterator[str]:
        """Yields the lines of the scrapes in a period, whose times count `per_second`."""
        for pod in self.pods:
            if pod.deleted <= since or pod.created >= before:
                continue
            for metric, labels, value, begin, end in pod.spans():
                if metric in self.dropped:
                    continue
                sample = f'{metric}{{namespace="ml",pod="{pod.name}",uid="uid-{pod.name}"{labels}}} {value}'
                first = max(begin, since)
                for at in range(first + -first % SCRAPE_S, min(end, before, self.until), SCRAPE_S):
                    yield f"{sample} {at * per_second}\n"


@dataclass
class Server:
    base: str
    program: procs.Program

    def call(self, path: str, body: bytes | None = None) -> str:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(self.base + path, body, timeout=120) as reply:
            return reply.read().decode()

    def is_ready(self) -> bool:
        assert self.program.alive, self.program.tail()
        try:
            return bool(self.call("/api/v1/query?query=1"))
        except OSError:
            return False


def yesterday() -> int:
    """A time that is no multiple of the scrape interval or of a query's step."""
    return int(time.time()) // 3600 * 3600 - 86400 + 77


def program(name: str) -> str:
    """Finds a server on PATH, or unpacks its Debian package. Installing that would start the server."""
    if found := shutil.which(name):
        return found
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "muster/debian")
    if not (cache / name).exists():
        cache.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=cache) as work:
            procs.run(["apt-get", "-q", "download", name], cwd=work, timeout=600)
            (package,) = Path(work).glob("*.deb")
            procs.run(["dpkg-deb", "--extract", str(package), work])
            Path(work, "usr/bin", name).rename(cache / name)
    return str(cache / name)


@contextlib.contextmanager
def serving(name: str, folder: Path, address_flag: str, *flags: str) -> Iterator[Server]:
    address = f"127.0.0.1:{procs.free_port()}"
    command = [program(name), f"{address_flag}={address}", *flags]
    server = Server(f"http://{address}", procs.Program(name, command, folder / "log").start())
    try:
        procs.until(f"{name} answers", 120, server.is_ready)
        yield server
    finally:
        server.program.stop()


def write_blocks(folder: Path, site: Site) -> None:
    """Gives promtool one block at a time, because it reads its whole input again for each."""
    first = min(pod.created for pod in site.pods)
    command = [str(ROOT / "tools/promtool"), "tsdb", "create-blocks-from", "openmetrics"]
    for since in range(first - first % BLOCK_S, site.until, BLOCK_S):
        with open(folder / "samples", "w") as file:
            file.writelines(site.samples(since, since + BLOCK_S))
            file.write("# EOF\n")
        procs.run([*command, f"--max-block-duration={BLOCK_S}s", "samples", "data"], cwd=folder, timeout=1200)


def prometheus(folder: Path, site: Site) -> contextlib.AbstractContextManager[Server]:
    """A later start in the same folder serves the same blocks, which are never compacted."""
    if not (folder / "data").exists():
        write_blocks(folder, site)
    return serving(
        "prometheus",
        folder,
        "--web.listen-address",
        f"--config.file={os.devnull}",
        f"--storage.tsdb.path={folder}/data",
        "--storage.tsdb.retention.time=10y",
        "--storage.tsdb.max-block-duration=2h",
    )


@contextlib.contextmanager
def victoria_metrics(folder: Path, site: Site) -> Iterator[Server]:
    arguments = "victoria-metrics", folder, "-httpListenAddr", f"-storageDataPath={folder}/data"
    with serving(*arguments) as server:
        server.call("/api/v1/import/prometheus", "".join(site.samples(0, site.until, 1000)).encode())
    with serving(*arguments) as server:  # After a restart, all samples can be searched.
        yield server


def guide_commands(days: int, until: int | None = None) -> str:
    (commands,) = re.findall(r"```sh\n(\(\n  days=30 .*?)```", (ROOT / "docs/replay.md").read_text(), re.S)
    if until:
        commands = commands.replace("$(date +%s)", str(until))
    return commands.replace("days=30", f"days={days}")


def export(server: Server, commands: str, folder: Path) -> Path:
    variables = {**os.environ, "PROMETHEUS": server.base, "no_proxy": "127.0.0.1"}
    procs.run(["sh", "-c", commands], cwd=folder, env=variables, timeout=1200)
    return folder / "history"


def replay(muster: str, history: Path) -> subprocess.CompletedProcess[str]:
    """Reads `history` with each job as a team of its own."""
    flags = "--nodes", "1:cpu=1", "--trace-column", "team=job", "-o", "json"
    return subprocess.run([muster, "simulate", "--trace", history, *flags], capture_output=True, text=True, check=False)
