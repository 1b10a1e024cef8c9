#!/usr/bin/env python3
"""apiserver.py - lists of a cluster's objects over plain HTTP, as kube-apiserver answers them.

    apiserver.py LIST.json [DATE]     prints its port, serves until killed; DATE replaces the header Date

Field selectors apply to all but pods, so a command that also lists finished pods gets every pod twice.
What is odd is chosen by the prefix of the server's address, so that one server does for all checks:
    /paged      two objects a page, whatever the limit
    /expiring   the same; the first continuation of pods has expired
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
import http.server
import json
import sys
import urllib.parse

RESOURCES = {
    "Node": "/api/v1/nodes", "Namespace": "/api/v1/namespaces", "Pod": "/api/v1/pods",
    "Service": "/api/v1/services", "ReplicaSet": "/apis/apps/v1/replicasets",
    "PriorityClass": "/apis/scheduling.k8s.io/v1/priorityclasses",
    "PodGroup": "/apis/scheduling.k8s.io/v1beta1/podgroups", "ConfigMap": "/api/v1/configmaps",
    "Event": "/api/v1/events", "LimitRange": "/api/v1/limitranges", "Deployment": "/apis/apps/v1/deployments",
    "PersistentVolumeClaim": "/api/v1/persistentvolumeclaims", "NodeClaim": "/apis/karpenter.sh/v1/nodeclaims",
    "ClusterQueue": "/apis/kueue.x-k8s.io/v1beta2/clusterqueues",
    "LocalQueue": "/apis/kueue.x-k8s.io/v1beta2/localqueues",
}
EVIDENCE = ("events", "limitranges", "deployments", "daemonsets", "nodeclaims", "clusterqueues", "localqueues")
GROUPS = "/apis/scheduling.k8s.io/"
expired = False
asked = set()


def status(code, reason, message):
    return code, {"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": code,
                  "reason": reason, "message": message}


def matches(item, term):
    field, _, value = term.partition("=")
    for step in ("source.component" if field == "source" else field.rstrip("!")).split("."):
        item = item.get(step, {})
    return (item == value) != field.endswith("!")


def answer(objects, prefix, path, query):
    global expired
    name = path.rsplit("/", 1)[1]
    groups = path.startswith(GROUPS) and name != "priorityclasses"
    if prefix == "tenant":
        if "/namespaces/a/" not in path:
            return status(403, "Forbidden", name + ' is forbidden: User "bob" cannot list it')
        path = path.replace("/namespaces/a/", "/")
    if prefix == "old":
        if groups and "/v1alpha3/podgroups" not in path:
            return status(404, "NotFound", "the server could not find the requested resource")
        path = path.replace("/v1alpha3/", "/v1beta1/")
    if (prefix == "plain" and groups) or name == "compositepodgroups":
        return status(404, "NotFound", "the server could not find the requested resource")
    private = path.startswith(GROUPS) or name in ("queues", "configmaps")
    if {"denied": name == "nodes", "guest": private, "narrow": name in EVIDENCE}.get(prefix):
        return status(403, "Forbidden", name + ' is forbidden: User "bob" cannot list it')
    if prefix == "busy" and path not in asked:
        asked.add(path)
        return status(503, "ServiceUnavailable", "not now")
    start = int(query.get("continue", ["0"])[0])
    if prefix == "expiring" and name == "pods" and start and not expired:
        expired = True
        return status(410, "Expired", "The provided continue parameter is too old")
    terms = [term for selector in query.get("fieldSelector", []) for term in selector.split(",") if name != "pods"]
    items = [item for item in objects.get(path, []) if all(matches(item, term) for term in terms)]
    size = 2 if prefix in ("paged", "expiring") else int(query["limit"][0])
    page = {"kind": "List", "apiVersion": "v1", "metadata": {"resourceVersion": "1000"},
            "items": items[start:start + size]}
    for kind, where in RESOURCES.items():
        if where == path:
            page["kind"] = kind + "List"
            page["apiVersion"] = "/".join(path.split("/")[2:-1])
    if prefix == "old" and groups:
        page["apiVersion"] = "scheduling.k8s.io/v1alpha3"
    if prefix == "generic":
        own = {"apiVersion": page["apiVersion"], "kind": page["kind"].removesuffix("List")}
        page.update(apiVersion="v1", kind="List", items=[own | item for item in page["items"]])
    if start + size < len(items):
        page["metadata"]["continue"] = str(start + size)
    return 200, page


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    wbufsize = -1
    objects = {}

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        prefix, path = "", url.path
        if not path.startswith("/api"):
            prefix, _, rest = path[1:].partition("/")
            path = "/" + rest
        if prefix == "html":
            code, body = 200, b"<html>hello</html>"
        else:
            code, value = answer(self.objects, prefix, path, urllib.parse.parse_qs(url.query))
            body = json.dumps(value).encode()
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
        self.wfile.flush()

    def date_time_string(self, timestamp=None):
        return sys.argv[2] if len(sys.argv) > 2 else super().date_time_string(timestamp)

    def log_message(self, *args):
        pass


class Server(http.server.ThreadingHTTPServer):
    def handle_error(self, request, client_address):
        pass  # clients that have heard enough hang up


def main():
    for item in json.load(open(sys.argv[1]))["items"]:
        version, kind = item["apiVersion"], item["kind"]
        if kind in RESOURCES and not version.startswith(("scheduling.volcano.sh", "scheduling.run.ai")):
            path = RESOURCES[kind]
            del item["apiVersion"], item["kind"]
        else:
            plural = (kind.lower() + "s").replace("ys", "ies")
            path = f"/{'apis' if '/' in version else 'api'}/{version}/{plural}"
        Handler.objects.setdefault(path, []).append(item)
    server = Server(("127.0.0.1", 0), Handler)
    print(server.server_address[1], flush=True)
    server.serve_forever()


main()
