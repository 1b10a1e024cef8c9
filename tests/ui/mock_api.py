"""An API server on loopback that lists and watches a few resources, and records the requests.

As a program, it prints a kubeconfig, stores the objects of each line of its input, and confirms that with a line.
"""
import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

PAGE = 2
CORE = {"nodes": "Node", "namespaces": "Namespace", "pods": "Pod"}


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def answer(self, status, body=None):
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        if body:
            self.wfile.write(json.dumps(body).encode())

    def do_GET(self):
        api = self.server
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query))
        if url.path == "/version":
            api.thawed.wait()
            return self.answer(200, {})
        if url.path == "/apis":  # Without discovery, every API is asked for.
            return self.answer(404, {"kind": "Status", "code": 404})
        version, plural = url.path.split("/", 2)[2].rsplit("/", 1)
        if query.get("fieldSelector") == "status.phase=Succeeded":
            plural = "succeeded"
        verb = "watch" if "watch" in query else "list"
        with api.changed:
            if api.failures.get(plural):
                return self.answer(api.failures[plural].pop(), {"kind": "Status", "message": "unavailable"})
            if "." in version and version not in api.groups:
                for item in api.installing.pop(f"{version}/{plural}", []):
                    api.put(item)
                return self.answer(404, {"kind": "Status", "code": 404})
            if api.refusals.get(verb):
                return self.answer(api.refusals[verb], {"kind": "Status", "message": "refused"})
            if "continue" not in query:
                api.requests.append((verb, plural))
            api.changed.notify_all()
            if verb == "watch":
                return self.watch(plural, int(query["resourceVersion"]))
            return self.list(version, plural, query)

    def list(self, version, plural, query):
        api = self.server
        items = [{key: value for key, value in item.items() if key not in ("apiVersion", "kind")}
                 for _, item in sorted(api.objects.get(plural, {}).items())]
        first = int(query.get("continue", 0))
        last = first + PAGE if "limit" in query else len(items)
        metadata = {"resourceVersion": str(api.version), "continue": str(last) if last < len(items) else ""}
        kind = api.kinds.get(plural)
        self.answer(200, {"apiVersion": version if kind else "v1", "kind": f"{kind or ''}List",
                          "metadata": metadata, "items": items[first:last]})

    def watch(self, plural, version):
        api = self.server
        epoch = api.epoch
        self.answer(200)
        while epoch == api.epoch:
            if version < api.compacted.get(plural, 0):
                status = {"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": 410, "reason": "Expired"}
                self.wfile.write(json.dumps({"type": "ERROR", "object": status}).encode())
                return
            for at, resource, event in api.events:
                if at > version and resource == plural:
                    self.wfile.write(json.dumps(event).encode() + b"\n")
            version = api.version
            api.changed.wait()


class MockApi(ThreadingHTTPServer):
    """Hold `changed` to make several changes appear as one."""
    request_queue_size = 128

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.changed = threading.Condition()
        self.thawed = threading.Event()  # Without it, probes get no answer.
        self.thawed.set()
        self.kinds = dict(CORE)
        self.groups = {"storage.k8s.io/v1", "scheduling.k8s.io/v1"}
        self.objects, self.compacted, self.refusals = {}, {}, {}
        self.installing = {}  # objects whose API appears after its first 404
        self.failures = {}  # The next requests for a resource get these statuses.
        self.events, self.requests = [], []
        self.version = self.epoch = 1
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def handle_error(self, *_):
        """A client that goes away in the middle of a watch is no error."""

    def kubeconfig(self):
        return json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "mock",
            "clusters": [{"name": "mock", "cluster": {"server": f"http://127.0.0.1:{self.server_port}"}}],
            "contexts": [{"name": "mock", "context": {"cluster": "mock"}}]})

    def put(self, item, event="MODIFIED"):
        plural, name = item["kind"].lower() + "s", item["metadata"]["name"]
        with self.changed:
            self.version += 1
            item = {**item, "metadata": {"uid": f"{plural}-{name}", **item["metadata"],
                                         "resourceVersion": str(self.version)}}
            self.kinds[plural] = item["kind"]
            self.groups.add(item["apiVersion"])
            objects = self.objects.setdefault(plural, {})
            self.events.append((self.version, plural, {"type": event if name in objects else "ADDED", "object": item}))
            objects[name] = item
            if event == "DELETED":
                del objects[name]
            self.changed.notify_all()

    def compact(self, plural):
        """Forgets the events of a resource: a watch that has not seen them all expires."""
        with self.changed:
            self.compacted[plural] = self.version
            self.changed.notify_all()

    def close_watches(self):
        with self.changed:
            self.epoch += 1
            self.changed.notify_all()

    def stop(self):
        self.close_watches()
        self.shutdown()
        self.server_close()


if __name__ == "__main__":
    mock = MockApi()
    print(mock.kubeconfig(), flush=True)
    for line in sys.stdin:
        with mock.changed:
            for each in json.loads(line):
                mock.put(each)
        print("stored", flush=True)
