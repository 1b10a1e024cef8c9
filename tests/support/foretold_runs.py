"""Simulates a site up to a moment, lets the commands read it there, and simulates what happens afterwards."""

import contextlib
import json
import os
import re
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any, NamedTuple

from foretold_sites import POOL, Form, Json, Site, manifests
from stand_in import stand_in

BEGIN = datetime(2026, 6, 1, tzinfo=timezone.utc)
ASKED_S = 2700
NOW = BEGIN + timedelta(seconds=ASKED_S)
CPU_S, MEMORY_KB = 60, 1 << 20
STEP = re.compile(r'"at":"(\d+)\.\d+s","op":"(bind|delete|evict)","kind":"Pod","object":"\w+/([^"]+)"')


def attempt(*words: str, bounded: bool = False) -> str | None:
    """Returns the output, or None if muster has crashed or exceeded a bound.

    Sanitizers and emulators reserve more memory than the bound, so only a campaign sets it.
    """
    limits = f"ulimit -t {CPU_S}; ulimit -v {MEMORY_KB};" if bounded else ""
    done = subprocess.run(["sh", "-c", f'{limits} exec "$@"', "sh", os.environ["MUSTER"], *words],
                          capture_output=True, text=True, check=False, env=os.environ | {"KUBECONFIG": os.devnull})
    assert done.returncode != 2, (words, done.stderr)
    return done.stdout if done.returncode in (0, 3) else None


def muster(*words: str) -> str:
    output = attempt(*words)
    assert output is not None, words
    return output


def job_of(text: str) -> str:
    found = re.search(r"j\d\d", text)
    assert found, text
    return found[0]


def seconds(stamp: str | None) -> int | None:
    return round((datetime.fromisoformat(stamp[:19] + "+00:00") - BEGIN).total_seconds()) if stamp else None


class Truth(NamedTuple):
    """Each field is by job."""

    has: Counter[str]  # GPUs
    awaits: Counter[str]
    starts: dict[str, int]  # the next binding
    evictions: dict[str, int]  # the first one of a pod that runs at the question


class Scene(NamedTuple):
    truth: Truth
    flags: list[str]  # those of the simulation
    file: str
    live: str  # the flag for the API server
    bounded: bool

    def ask(self, *words: str, live: bool = False) -> Any:
        """Returns a command's JSON, or None if it gives no answer."""
        flags = {"history": [], "top": self.flags[1:]}.get(words[0], self.flags)
        text = attempt(*words, "-o", "json", self.live if live else f"-f={self.file}", *flags, bounded=self.bounded)
        if text is None:
            return None
        return list(map(json.loads, text.splitlines())) if words[0] == "explain" else json.loads(text)


def stored(dump: str, written: list[Json], with_templates: bool) -> list[Json]:
    """Returns the objects of a dump as a cluster has them, which does not know how long they will run."""
    objects: list[Json] = json.loads(dump.replace("simulate.muster/run-for", "example.com/run-for"))["items"]
    specs = {(one["kind"], one["metadata"]["name"]): one["spec"] for one in written if "containers" in str(one)}
    pods = [one["metadata"]["name"] for one in objects if one["kind"] == "Pod"]
    for one in objects:
        kind, name = one["kind"], one["metadata"]["name"]
        if kind == "Node":
            one["status"]["conditions"] = [{"type": "Ready", "status": "True", "lastHeartbeatTime": f"{NOW:%FT%TZ}"}]
        if kind == "Pod" and one["spec"].get("nodeName") and one["status"]["phase"] == "Pending":
            one["status"]["phase"] = "Running"
        if with_templates and (kind, name) in specs:
            since = one["metadata"]["creationTimestamp"]
            created = [] if kind == "Job" else [{"type": "Created", "status": "True", "lastTransitionTime": since}]
            status = {"startTime": since, "active": sum(pod.startswith(name) for pod in pods), "conditions": created}
            one.update(spec=specs[kind, name], status=one.get("status") or status)
    return objects


def truth_of(objects: list[Json], effects: str) -> Truth:
    truth = Truth(Counter(), Counter(), {}, {})
    pods = [one for one in objects if one["kind"] == "Pod" and one["status"]["phase"] in ("Pending", "Running")]
    running = {pod["metadata"]["name"] for pod in pods if pod["spec"].get("nodeName")}
    for pod in pods:  # A pod with GPUs has as many cores.
        name, cores = pod["metadata"]["name"], str(pod["spec"]["containers"][0]["resources"]["limits"]["cpu"])
        if cores.isdigit():
            (truth.has if name in running else truth.awaits)[job_of(name)] += int(cores)
    for at, operation, name in STEP.findall(effects):
        if int(at) >= ASKED_S and (operation == "bind" or name in running):
            (truth.starts if operation == "bind" else truth.evictions).setdefault(job_of(name), int(at))
    return truth


def write(path: Path, objects: list[Json]) -> str:
    path.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
    return str(path)


@contextlib.contextmanager
def scene(site: Site, form: Form, bounded: bool = False) -> Iterator[Scene]:
    flags = ["--feature-gates=WorkloadWithJob=false", *([f"--pool-label={POOL}"] if "pools" in site.options else [])]
    written = manifests(site, form)
    with tempfile.TemporaryDirectory() as folder, stand_in(NOW.timestamp()) as server:
        simulate = ["simulate", "-f", write(Path(folder, "site.json"), written), *flags]
        objects = stored(muster(*simulate, "--until", f"{ASKED_S}s", "-o", "json"), written, form.view != "dump")
        truth = truth_of(objects, muster(*simulate, "--until", "200h", "-o", "effects"))
        for one in objects:
            server.put(one)
        seen = Path(folder, "seen.json")
        if form.view == "dump":
            write(seen, objects)
        else:
            redact = ["--redact"] if form.view == "redacted" else []
            seen.write_text(muster("snapshot", *redact, "-o", "json", server.flag))
        yield Scene(truth, flags, str(seen), server.flag, bounded)
