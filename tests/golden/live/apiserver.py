#!/usr/bin/env python3
"""apiserver.py - lists of a cluster's objects over plain HTTP, as kube-apiserver answers them.

    apiserver.py LIST.json [DATE]     prints its port, serves until killed; DATE replaces the header Date

The items of a built-in kind have no apiVersion and kind. Those of a custom resource have both, and their list
names its kind last. A group of custom resources is installed only if it has an object.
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

BUILT_IN = ("", "apps", "batch", "policy", "scheduling.k8s.io", "storage.k8s.io", "resource.k8s.io", "node.k8s.io",
            "coordination.k8s.io", "events.k8s.io", "rbac.authorization.k8s.io", "admissionregistration.k8s.io",
            "apiextensions.k8s.io")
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


def path_of(item):
    version, word = item["apiVersion"], item["kind"].lower()
    plural = word + "es" if word.endswith("s") else word[:-1] + "ies" if word.endswith("y") else word + "s"
    return f"/{'apis' if '/' in version else 'api'}/{version}/{plural}"


def version_of(path):
    steps = path.split("/")
    return "/".join(steps[2:4] if steps[1] == "apis" else steps[2:3])


def is_built_in(version):
    return version.rpartition("/")[0] in BUILT_IN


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
    version = version_of(path)
    if not is_built_in(version) and version not in map(version_of, objects):
        return status(404, "NotFound", "the server could not find the requested resource")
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
    kind = objects[path][0]["kind"] if path in objects else ""
    page = {"kind": kind + "List", "apiVersion": version, "metadata": {"resourceVersion": "1000"},
            "items": items[start:start + size]}
    if prefix == "old" and groups:
        page["apiVersion"] = "scheduling.k8s.io/v1alpha3"
    if prefix == "generic":
        page.update(apiVersion="v1", kind="List")
    elif is_built_in(version):
        page["items"] = [{key: value for key, value in item.items() if key not in ("apiVersion", "kind")}
                         for item in page["items"]]
    else:
        page = dict(sorted(page.items()))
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
        Handler.objects.setdefault(path_of(item), []).append(item)
    server = Server(("127.0.0.1", 0), Handler)
    print(server.server_address[1], flush=True)
    server.serve_forever()


main()
