"""An API server on loopback for the commands that read: lists, field selectors, discovery, and the forecast's writes.

The objects stay the bytes that they came as, so that it can serve thousands of nodes.
"""
import contextlib
import email.utils
import http.server
import json
import re
import tempfile
import threading
import time
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import parse_qs, urlsplit

Json = dict[str, Any]
ANSWERS = [f"muster-answers-{i}" for i in range(16)]
# The kinds of these versions exist in every cluster, even without an object.
BUILT_IN = {
    "apps/v1": "replicasets statefulsets deployments daemonsets",
    "batch/v1": "jobs cronjobs",
    "node.k8s.io/v1": "runtimeclasses",
    "policy/v1": "poddisruptionbudgets",
    "resource.k8s.io/v1": "deviceclasses resourceslices resourceclaims resourceclaimtemplates",
    "scheduling.k8s.io/v1": "priorityclasses",
    "storage.k8s.io/v1": "storageclasses csinodes csidrivers csistoragecapacities volumeattachments",
}
PATH = re.compile(r"/apis?/(v1|[^/]+/[^/]+)(?:/namespaces/([^/]+))?/([^/]+)(?:/([^/]+))?")


class Stored(NamedTuple):
    text: bytes
    fields: dict[str, str]  # what field selectors compare


def plural_of(kind: str) -> str:
    word = kind.lower()
    return word + "es" if word.endswith("s") else re.sub("y$", "ie", word) + "s"


def selects(selector: str, fields: dict[str, str]) -> bool:
    terms = (term.partition("=") for term in selector.split(",") if term)
    return all((fields.get(field.rstrip("!"), "") == value) != field.endswith("!") for field, _, value in terms)


def refusal(code: int, message: str) -> tuple[int, bytes]:
    return code, json.dumps({"kind": "Status", "apiVersion": "v1", "code": code, "message": message}).encode()


class StandIn(http.server.ThreadingHTTPServer):
    request_queue_size = 64  # Over HTTP/1.1, each of the lists of one namespace has a connection of its own.

    def __init__(self, now: float | None = None) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.now = now  # Without it, the clock is the real one.
        self.objects: dict[tuple[str, str], dict[tuple[str, str], Stored]] = defaultdict(dict)
        self.refusals: dict[str, int] = {}  # from a pattern for "METHOD PATH" to a status
        self.requests: list[str] = []
        self.sent = 0
        self.flag = ""  # for the commands

    def handle_error(self, request: object, client_address: object) -> None:
        """A client hangs up on its other requests when one has failed."""

    def put(self, item: Json, text: bytes | None = None) -> None:
        meta, about = item["metadata"], item.get("involvedObject", {})
        fields = {"metadata.name": meta["name"], "status.phase": item.get("status", {}).get("phase", ""),
                  "type": item.get("type", ""), "reason": item.get("reason", ""),
                  "involvedObject.kind": about.get("kind", ""), "source": item.get("source", {}).get("component", "")}
        key = meta.get("namespace", ""), meta["name"]
        stored = Stored(text or json.dumps(item).encode(), fields)
        self.objects[item["apiVersion"], plural_of(item["kind"])][key] = stored

    def remove(self, item: Json) -> None:
        meta = item["metadata"]
        del self.objects[item["apiVersion"], plural_of(item["kind"])][meta.get("namespace", ""), meta["name"]]

    def add_lines(self, lines: Iterable[bytes]) -> None:
        for line in lines:
            self.put(json.loads(line), line.strip())

    def add_answer_maps(self) -> None:
        """Create the empty ConfigMaps, as the chart does."""
        for name in ANSWERS:
            self.put({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "namespace": "kube-system"}})

    def served(self) -> dict[str, set[str]]:
        plurals = defaultdict(set, {version: set(names.split()) for version, names in BUILT_IN.items()})
        for version, plural in list(self.objects):
            plurals[version].add(plural)
        return plurals

    def discovery(self) -> bytes:
        groups = [{"metadata": {"name": version.split("/")[0]},
                   "versions": [{"version": version.split("/")[1], "resources": [{"resource": p} for p in plurals]}]}
                  for version, plurals in self.served().items() if version != "v1"]
        return json.dumps({"kind": "APIGroupDiscoveryList", "items": groups}).encode()

    def page(self, version: str, plural: str, namespace: str | None, query: dict[str, str]) -> bytes:
        found = [stored.text for (ns, _), stored in self.objects.get((version, plural), {}).items()
                 if namespace in (None, ns) and selects(query.get("fieldSelector", ""), stored.fields)]
        start = int(query.get("continue", 0))
        end = start + int(query.get("limit", len(found)))
        meta = json.dumps({"resourceVersion": "1"} | ({"continue": str(end)} if end < len(found) else {})).encode()
        return b'{"kind":"List","apiVersion":"v1","metadata":%s,"items":[%s]}' % (meta, b",".join(found[start:end]))

    def answer(self, method: str, target: str, body: bytes) -> tuple[int, bytes]:
        url = urlsplit(target)
        for pattern, code in self.refusals.items():
            if re.search(pattern, f"{method} {url.path}"):
                return refusal(code, "refused")
        if url.path == "/apis":
            return 200, self.discovery()
        match = PATH.fullmatch(url.path)
        if not match or (match[1] != "v1" and match[3] not in self.served()[match[1]]):
            return refusal(404, "the server could not find the requested resource")
        version, namespace, plural, name = match.groups()
        if not name:
            return 200, self.page(version, plural, namespace, {k: v[0] for k, v in parse_qs(url.query).items()})
        stored = self.objects.get((version, plural), {}).get((namespace or "", name))
        if method == "PATCH" and (stored or plural == "events"):
            self.put((json.loads(stored.text) if stored else {}) | json.loads(body))
            return 200, b"{}"
        return (200, stored.text) if stored else refusal(404, f'{plural} "{name}" not found')


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: StandIn

    def do_GET(self) -> None:
        given = self.rfile.read(int(self.headers["Content-Length"] or 0))
        code, body = self.server.answer(self.command, self.path, given)
        self.server.requests.append(f"{self.command} {self.path}")
        self.server.sent += len(body)
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_PATCH = do_GET

    def date_time_string(self, timestamp: float | None = None) -> str:
        return email.utils.formatdate(self.server.now or time.time(), usegmt=True)

    def log_message(self, *arguments: object) -> None:
        pass


@contextlib.contextmanager
def stand_in(now: float | None = None) -> Iterator[StandIn]:
    with tempfile.TemporaryDirectory() as folder, StandIn(now) as server:
        config = Path(folder, "kubeconfig")
        config.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "c", "users": [{"name": "c", "user": {}}],
            "clusters": [{"name": "c", "cluster": {"server": f"http://127.0.0.1:{server.server_address[1]}"}}],
            "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}]}))
        server.flag = f"--kubeconfig={config}"
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
