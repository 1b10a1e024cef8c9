"""An API server on loopback: lists, watches, field selectors, discovery, and the forecast's writes.

    stand_in.py [LIST.json]     prints its port, and serves until it is killed

Each line of that program's input is an array of objects, which it stores at once and confirms with a line.

A word before the path makes the server odd, so that one server does for all checks. It then has no discovery.
    /paged      two objects a page, whatever the limit
    /expiring   the same; the first continuation of pods has expired
    /racing     no field selector applies to pods, as if each had finished between two lists
    /old        groups in v1alpha3 only
    /plain      no groups at all
    /denied     nodes are forbidden
    /guest      groups, priority classes, Queues and ConfigMaps are forbidden
    /tenant     all but the namespace a is forbidden
    /narrow     Events and other objects that only the diagnosis reads are forbidden
    /busy       every first question is answered with 503
    /generic    lists of kind List, whose items carry their type
    /html       no API server at all
"""
import contextlib
import email.utils
import http.server
import json
import re
import sys
import tempfile
import threading
import time
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, urlsplit

Json = dict[str, Any]
Answer = tuple[int, bytes | Iterator[bytes]]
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
GROUPS = "/apis/scheduling.k8s.io/"
EVIDENCE = "events|limitranges|deployments|daemonsets|nodeclaims|clusterqueues|localqueues"
FORBIDDEN = {"/denied": "/nodes$", "/guest": f"^{GROUPS}|/(queues|configmaps)$", "/tenant": "^(?!.*/namespaces/a/)",
             "/narrow": f"/({EVIDENCE})$"}
ODDITY = re.compile(r"(/(?!api|version)\w+)?(.*)")
PATH = re.compile(r"/apis?/(v1|[^/]+/[^/]+)(?:/namespaces/([^/]+))?/([^/]+)(?:/([^/]+))?")


class Stored(NamedTuple):
    text: bytes
    listed: bytes  # Within a list, an object of a built-in kind has no apiVersion and kind.
    fields: dict[str, str]  # what field selectors compare


def plural_of(kind: str) -> str:
    word = kind.lower()
    return word + "es" if word.endswith("s") else re.sub("y$", "ie", word) + "s"


def is_custom(version: str) -> bool:
    group = version.rpartition("/")[0]
    return "." in group and not group.endswith(".k8s.io")


def selects(selector: str, fields: dict[str, str]) -> bool:
    terms = (term.partition("=") for term in selector.split(",") if term)
    return all((fields.get(field.rstrip("!"), "") == value) != field.endswith("!") for field, _, value in terms)


def status(code: int, message: str) -> bytes:
    return json.dumps({"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": code,
                       "message": message}).encode()


def refusal(code: int, message: str = "the server could not find the requested resource") -> Answer:
    return code, status(code, message)


class StandIn(http.server.ThreadingHTTPServer):
    request_queue_size = 64  # Over HTTP/1.1, each of the lists of one namespace has a connection of its own.

    def __init__(self, now: float | None = None) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.now = now  # Without it, the clock is the real one.
        self.objects: dict[tuple[str, str], dict[tuple[str, str], Stored]] = defaultdict(dict)
        self.kinds: dict[tuple[str, str], str] = {}
        self.refusals: dict[str, int] = {}  # from a pattern for "METHOD PATH" to a status; a watch's method is WATCH
        self.requests: list[str] = []
        self.asked: set[str] = set()  # what /busy and /expiring have refused once
        self.sent = 0
        self.address = f"http://127.0.0.1:{self.server_port}"
        self.flag = ""  # for the commands
        self.changed = threading.Condition()  # Hold it to make several changes appear as one.
        self.events: list[tuple[str, bytes]] = []  # The first has the resource version 2.
        self.compacted: dict[str, int] = {}
        self.epoch = 0

    @property
    def revision(self) -> int:
        return len(self.events) + 1

    def handle_error(self, request: object, client_address: object) -> None:
        """A client hangs up on its other requests when one has failed."""

    def put(self, item: Json, text: bytes | None = None) -> None:
        """Store the item unseen by watches. Its text is served as it came, which is fast enough for large clusters."""
        meta, about = item["metadata"], item.get("involvedObject", {})
        fields = {"metadata.name": meta["name"], "status.phase": item.get("status", {}).get("phase", ""),
                  "type": item.get("type", ""), "reason": item.get("reason", ""),
                  "involvedObject.kind": about.get("kind", ""), "source": item.get("source", {}).get("component", "")}
        resource = item["apiVersion"], plural_of(item["kind"])
        listed = text or json.dumps(item if is_custom(item["apiVersion"]) else
                                    {key: item[key] for key in item if key not in ("apiVersion", "kind")}).encode()
        self.kinds[resource] = item["kind"]
        self.objects[resource][meta.get("namespace", ""), meta["name"]] = Stored(
            text or json.dumps(item).encode(), listed, fields)

    def remove(self, item: Json) -> None:
        meta = item["metadata"]
        del self.objects[item["apiVersion"], plural_of(item["kind"])][meta.get("namespace", ""), meta["name"]]

    def change(self, item: Json, event: str = "MODIFIED") -> None:
        """Store or delete the item as a client would: it gets a uid and a resource version, and watches see it."""
        plural, meta = plural_of(item["kind"]), item["metadata"]
        with self.changed:
            item = item | {"metadata": {"uid": f"{plural}-{meta['name']}", **meta,
                                        "resourceVersion": str(self.revision + 1)}}
            known = (meta.get("namespace", ""), meta["name"]) in self.objects[item["apiVersion"], plural]
            (self.remove if event == "DELETED" else self.put)(item)
            self.events.append((plural, json.dumps({"type": event if known else "ADDED", "object": item}).encode()))
            self.changed.notify_all()

    def compact(self, plural: str) -> None:
        """Forget the events of a resource: a watch that has not seen them all expires."""
        with self.changed:
            self.compacted[plural] = self.revision
            self.changed.notify_all()

    def close_watches(self) -> None:
        with self.changed:
            self.epoch += 1
            self.changed.notify_all()

    def add_lines(self, lines: Iterable[bytes]) -> None:
        for line in lines:
            self.put(json.loads(line), line.strip())

    def add_answer_maps(self) -> None:
        """Create the empty ConfigMaps, as the chart does."""
        for name in ANSWERS:
            self.put({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "namespace": "kube-system"}})

    def add_jobs_role(self) -> None:
        """Create the owner of the ConfigMaps muster-jobs, as the chart does."""
        self.put({"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole",
                  "metadata": {"name": "muster-jobs", "uid": "role"}})

    def jobs_maps(self) -> dict[str, Json]:
        return {ns: json.loads(stored.text) for (ns, name), stored in self.objects["v1", "configmaps"].items()
                if name == "muster-jobs"}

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

    def page(self, version: str, plural: str, namespace: str | None, query: dict[str, str], odd: str) -> bytes:
        selector = "" if (odd, plural) == ("/racing", "pods") else query.get("fieldSelector", "")
        with self.changed:
            meta = {"resourceVersion": str(self.revision)}
            found = [stored for (ns, _), stored in self.objects.get((version, plural), {}).items()
                     if namespace in (None, ns) and selects(selector, stored.fields)]
        start = int(query.get("continue", 0))
        end = start + (2 if odd in ("/paged", "/expiring") else int(query.get("limit", len(found))))
        if end < len(found):
            meta["continue"] = str(end)
        kind = self.kinds.get((version, plural), "")
        if odd == "/old" and plural == "podgroups":
            version = version.replace("v1beta1", "v1alpha3")
        if odd == "/generic" or not kind:
            version, kind = "v1", ""
        items = b",".join(stored.listed if kind else stored.text for stored in found[start:end])
        frame = json.dumps({"kind": kind + "List", "apiVersion": version, "metadata": meta, "items": ["%s"]},
                           sort_keys=is_custom(version))  # The list of a custom resource names its kind late.
        return frame.replace('"%s"', "%s").encode() % items

    def watch(self, plural: str, seen: int, epoch: int) -> Iterator[bytes]:
        with self.changed:
            while epoch == self.epoch:
                if seen < self.compacted.get(plural, 0):
                    yield b'{"type":"ERROR","object":%s}' % status(410, "too old resource version")
                    return
                yield from (event + b"\n" for resource, event in self.events[seen - 1:] if resource == plural)
                seen = self.revision
                self.changed.wait()

    def odd_answer(self, odd: str, path: str, query: dict[str, str]) -> Answer | None:
        plural = path.rpartition("/")[2]
        groups = path.startswith(GROUPS) and plural != "priorityclasses"
        if odd == "/html":
            return 200, b"<html>hello</html>"
        if odd in FORBIDDEN and re.search(FORBIDDEN[odd], path):
            return refusal(403, f'{plural} is forbidden: User "bob" cannot list it')
        if path == "/apis" or (groups and (odd == "/plain" or (odd == "/old" and "/v1alpha3/" not in path))):
            return refusal(404)
        expires = odd == "/expiring" and plural == "pods" and "continue" in query
        if (expires or odd == "/busy") and odd + path not in self.asked:
            self.asked.add(odd + path)
            return refusal(410, "The provided continue parameter is too old") if expires else refusal(503, "not now")
        return None

    def write_checked(self, method: str, given: Json, old: Json | None) -> Answer:
        """Apply or delete under the preconditions. A resourceVersion does not keep an apply from creating."""
        wanted = given.get("preconditions") or given["metadata"]
        compared = ("uid", "resourceVersion") if old else ("uid",)
        if any(key in wanted and wanted[key] != (old["metadata"].get(key) if old else None) for key in compared):
            return refusal(409, "the object has been modified")
        if old and method == "DELETE":
            self.change(old, "DELETED")
        else:
            self.change((old or {}) | given)
        return 200, b"{}"

    def answer(self, method: str, target: str, body: bytes) -> Answer:
        url = urlsplit(target)
        (odd, path), query = ODDITY.findall(url.path)[0], dict(parse_qsl(url.query))
        for pattern, code in list(self.refusals.items()):
            if re.search(pattern, f"{'WATCH' if 'watch' in query else method} {path}"):
                return refusal(code, "refused")
        if odd and (answer := self.odd_answer(odd, path, query)):
            return answer
        if path in ("/apis", "/version"):
            return 200, self.discovery() if path == "/apis" else b"{}"
        match = PATH.fullmatch(path.replace("/v1alpha3/", "/v1beta1/") if odd == "/old" else path)
        if not match or (match[1] != "v1" and match[3] not in self.served()[match[1]]):
            return refusal(404)
        version, namespace, plural, name = match.groups()
        if "watch" in query:
            return 200, self.watch(plural, int(query["resourceVersion"]), self.epoch)
        if not name:
            return 200, self.page(version, plural, namespace, query, odd)
        stored = self.objects.get((version, plural), {}).get((namespace or "", name))
        if method == "DELETE" or (plural == "configmaps" and "force" in query):
            return self.write_checked(method, json.loads(body), json.loads(stored.text) if stored else None)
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
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.send_header(*("Content-Length", str(len(body))) if isinstance(body, bytes) else ("Connection", "close"))
        self.end_headers()
        for piece in [body] if isinstance(body, bytes) else body:
            self.server.sent += len(piece)
            self.wfile.write(piece)

    do_PATCH = do_DELETE = do_GET

    def date_time_string(self, timestamp: float | None = None) -> str:
        return email.utils.formatdate(self.server.now or time.time(), usegmt=True)

    def log_message(self, *arguments: object) -> None:
        pass


@contextlib.contextmanager
def stand_in(now: float | None = None, items: Iterable[Json] = (), odd: str = "") -> Iterator[StandIn]:
    with tempfile.TemporaryDirectory() as folder, StandIn(now) as server:
        for item in items:
            server.put(item)
        config = Path(folder, "kubeconfig")
        config.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "c", "users": [{"name": "c", "user": {}}],
            "clusters": [{"name": "c", "cluster": {"server": server.address + odd}}],
            "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}]}))
        server.flag = f"--kubeconfig={config}"
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield server
        finally:
            server.close_watches()
            server.shutdown()


def main() -> None:
    server = StandIn()
    for item in json.loads(Path(sys.argv[1]).read_bytes())["items"] if sys.argv[1:] else ():
        server.put(item)
    threading.Thread(target=server.serve_forever).start()
    print(server.server_port, flush=True)
    for line in sys.stdin:
        with server.changed:
            for item in json.loads(line):
                server.change(item)
        print("stored", flush=True)


if __name__ == "__main__":
    main()
