"""The API server and extenders behind proxies. With KUBECTL=PROGRAM, the class AsKubectl tests that program instead.

All servers listen on loopback. Only the proxy knows the names that end in .test, so none is looked up.
"""
import contextlib
import http.server
import json
import os
import select
import socket
import ssl
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path

MUSTER = os.environ["MUSTER"]
LIST = [os.environ["KUBECTL"], "get", "--raw", "/api/v1/pods"] if "KUBECTL" in os.environ else [MUSTER, "jobs"]
PASSWORD = "Basic bWU6c2VjcmV0"  # me:secret
UNRESOLVABLE = "x" * 64 + ".svc"  # A resolver refuses so long a label without asking anybody.
PATIENCE_S = 120
WORLD = """{apiVersion: v1, kind: List, items: [
  {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {pods: 9}}},
  {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, image: i}]}}]}"""


def certificate(name, issuer=None, names="DNS:none.test"):
    signed = ["-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key", "-addext", "basicConstraints=CA:FALSE",
              "-addext", f"subjectAltName={names}"] if issuer else []
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", f"{name}.key",
                    "-out", f"{name}.crt", "-subj", f"/CN={name}", *signed], check=True, capture_output=True)


def setUpModule():
    work = tempfile.TemporaryDirectory()
    unittest.addModuleCleanup(work.cleanup)
    os.chdir(work.name)
    for authority in "cluster", "system":
        certificate(authority)
        certificate(f"proxy-of-{authority}", authority, "IP:127.0.0.1")
    certificate("server", "cluster", "DNS:server.test,DNS:alias.test")
    certificate("proxy-with-alias", "cluster", "IP:127.0.0.1,DNS:alias.test")
    certificate("alice", "cluster")
    certificate("bob", "cluster")


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def note(self):
        peer = self.connection.getpeercert() if isinstance(self.connection, ssl.SSLSocket) else None
        self.server.seen.append({"request": f"{self.command} {self.path}", "host": self.headers["Host"],
                                 "password": self.headers["Proxy-Authorization"],
                                 "client": peer and peer["subject"][0][0][1],
                                 "body": self.rfile.read(int(self.headers["Content-Length"] or 0))})

    def do_CONNECT(self):
        self.note()
        self.close_connection = True
        with socket.create_connection(("127.0.0.1", int(self.path.rpartition(":")[2]))) as server:
            self.send_response(200)
            self.end_headers()
            other = {server: self.connection, self.connection: server}
            while data := (ready := select.select(other, [], [])[0][0]).recv(1 << 16):
                other[ready].sendall(data)

    def do_GET(self):
        """Answers as an empty cluster and as an extender. A proxy does so in place of an http:// server."""
        self.note()
        status, location = self.server.redirects.get(self.path, (403 if "watch=" in self.path else 200, None))
        time.sleep(self.server.delay_s)
        body = json.dumps({"kind": "List", "apiVersion": "v1", "metadata": {"resourceVersion": "1"}, "items": [],
                           "NodeNames": ["n1"]}).encode()
        self.send_response(status)
        if location:
            self.send_header("Location", location)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def log_message(self, *_):
        pass


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, name):
        super().__init__(("127.0.0.1", 0), Handler)
        self.seen, self.redirects, self.delay_s, self.closed = [], {}, 0, 0
        self.url = f"{'https' if name else 'http'}://me:secret@127.0.0.1:{self.server_port}"
        if name:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(f"{name}.crt", f"{name}.key")
            context.load_verify_locations("cluster.crt")
            context.verify_mode = ssl.CERT_OPTIONAL
            self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def handle_error(self, *_):
        """A client hangs up on a certificate that it refuses."""

    def close_request(self, request):
        super().close_request(request)
        self.closed += 1

    def saw(self, key):
        return {request[key] for request in self.seen}


class Case(unittest.TestCase):
    def serve(self, name=None):
        server = Server(name)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def setUp(self):
        self.server = self.serve("server")
        self.address = f"server.test:{self.server.server_port}"

    def environment(self, **variables):
        inherited = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        return inherited | {"HOME": os.getcwd(), "KUBECONFIG": "kubeconfig", "SSL_CERT_FILE": "system.crt",
                            "SSL_CERT_DIR": "none", **variables}

    def run_program(self, command, text="", **variables):
        return subprocess.run(command, env=self.environment(**variables), input=text, text=True, capture_output=True,
                              timeout=PATIENCE_S, check=False)

    def kubeconfig(self, proxy, user=None, **cluster):
        cluster = {"server": f"https://{self.address}", "certificate-authority": "cluster.crt", "proxy-url": proxy.url,
                   **{name.replace("_", "-"): value for name, value in cluster.items()}}
        Path("kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "c",
            "clusters": [{"name": "c", "cluster": cluster}], "users": [{"name": "c", "user": user or {"token": "t"}}],
            "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}]}))


class AsKubectl(Case):
    def connects(self, name, user=None, variables=None, **cluster):
        """Lists through a proxy with that certificate. One that is refused must not get the password."""
        self.proxy = self.serve(name)
        self.kubeconfig(self.proxy, user, **cluster)
        done = self.run_program(LIST, **variables or {})
        self.assertEqual(self.proxy.saw("password"), set() if done.returncode else {PASSWORD}, done.stderr)
        return done.returncode == 0

    def test_only_the_authority_of_the_kubeconfig_signs_a_proxy(self):
        self.assertTrue(self.connects("proxy-of-cluster"))
        self.assertFalse(self.connects("proxy-of-system"))

    def test_the_name_of_a_proxy_is_checked(self):
        self.assertFalse(self.connects("server"))

    def test_a_bundle_can_hold_both_authorities(self):
        Path("both.crt").write_text(Path("cluster.crt").read_text() + Path("system.crt").read_text())
        self.assertTrue(self.connects("proxy-of-system", certificate_authority="both.crt"))

    def test_without_an_authority_those_of_the_system_count(self):
        trusting = {"SSL_CERT_FILE": "cluster.crt"}
        self.assertTrue(self.connects("proxy-of-cluster", variables=trusting, certificate_authority=""))
        self.assertFalse(self.connects("proxy-of-system", variables=trusting, certificate_authority=""))

    def test_insecure_skips_the_check_of_a_proxy(self):
        self.assertTrue(self.connects("server", certificate_authority="", insecure_skip_tls_verify=True))

    def test_a_proxy_from_the_environment(self):
        proxy = self.serve("proxy-of-cluster")
        self.kubeconfig(proxy, proxy_url="")
        self.assertEqual(self.run_program(LIST, HTTPS_PROXY=proxy.url).returncode, 0)
        self.assertEqual(proxy.saw("request"), {f"CONNECT {self.address}"})

    def test_a_proxy_gets_the_client_certificate(self):
        answer = json.dumps({"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": {
            "clientCertificateData": Path("bob.crt").read_text(), "clientKeyData": Path("bob.key").read_text()}})
        plugin = {"apiVersion": "client.authentication.k8s.io/v1", "interactiveMode": "Never", "command": "printf",
                  "args": ["%s", answer]}
        for name, user in (("alice", {"client-certificate": "alice.crt", "client-key": "alice.key"}),
                           ("bob", {"exec": plugin})):
            self.server.seen.clear()
            self.assertTrue(self.connects("proxy-of-cluster", user))
            self.assertEqual((self.proxy.saw("client"), self.server.saw("client")), ({name}, {name}))

    def test_an_http_server_leaves_a_proxy_to_the_systems_authorities(self):
        user = {"client-certificate": "alice.crt", "client-key": "alice.key"}
        server = "http://server.test"
        self.assertTrue(self.connects("proxy-of-system", user, server=server))
        self.assertEqual(self.proxy.saw("client"), {None})
        self.assertFalse(self.connects("proxy-of-cluster", server=server))
        self.assertFalse(self.connects("proxy-of-cluster", server=server, certificate_authority="",
                                       insecure_skip_tls_verify=True))

    def test_tls_server_name_does_not_change_the_tunnel(self):
        address = f"other.test:{self.server.server_port}"
        self.assertTrue(self.connects("proxy-with-alias", server=f"https://{address}", tls_server_name="alias.test"))
        self.assertEqual(self.proxy.saw("request"), {f"CONNECT {address}"})


class ApiServer(Case):
    def test_the_error_names_the_proxy(self):
        self.kubeconfig(self.serve("proxy-of-system"))
        said = self.run_program([MUSTER, "jobs"]).stderr
        self.assertIn("must also have the https:// proxy's CA", said)
        self.assertNotIn("secret", said)

    def test_a_proxy_is_checked_under_its_own_name(self):
        """Go wants tls-server-name in the proxy's certificate too, which libcurl cannot ask for."""
        self.kubeconfig(self.serve("proxy-of-cluster"), tls_server_name="alias.test")
        self.assertEqual(self.run_program([MUSTER, "jobs"]).returncode, 0)

    def until(self, holds):
        end = time.monotonic() + PATIENCE_S
        while not holds():
            self.assertLess(time.monotonic(), end)
            time.sleep(0.02)

    def test_renewed_files_reach_the_proxy(self):
        def install(**files):
            for suffix, source in files.items():
                Path("next").write_text(Path(source).read_text())
                Path("next").replace(f"renewed.{suffix}")

        proxy = self.serve("proxy-of-cluster")
        install(crt="alice.crt", key="alice.key", ca="system.crt")
        self.kubeconfig(proxy, {"client-certificate": "renewed.crt", "client-key": "renewed.key"},
                        certificate_authority="renewed.ca")
        with subprocess.Popen([MUSTER, "scheduler", "--kubeconfig", "kubeconfig", "--secure-port", "0"],
                              env=self.environment(), stderr=subprocess.DEVNULL) as scheduler:
            try:
                self.until(lambda: proxy.closed)
                install(crt="bob.crt", key="bob.key", ca="cluster.crt")
                self.until(lambda: self.server.seen)
            finally:
                scheduler.kill()
        self.assertEqual(proxy.saw("client"), {"bob"})


class Extenders(Case):
    def call(self, url, variables=None, **extender):
        """Returns the error of a pod's filter call, or None."""
        Path("config").write_text(json.dumps({
            "apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
            "extenders": [{"urlPrefix": url, "filterVerb": "filter", "nodeCacheCapable": True,
                           "httpTimeout": f"{PATIENCE_S}s", **extender}]}))
        done = self.run_program([MUSTER, "simulate", "-f", "-", "--config", "config", "--extenders",
                                 "-o", "effects", "--max-attempts", "1"], WORLD, **variables or {})
        self.assertIn(done.returncode, (0, 3), done.stderr)
        effects = map(json.loads, done.stdout.splitlines())
        return next(e["note"] for e in effects if e.get("reason") == "FailedScheduling") if done.returncode else None

    def test_the_variables_are_those_of_go(self):
        url = f"http://{UNRESOLVABLE}"
        for name, excluded, used in (("HTTP_PROXY", "", True), ("http_proxy", "*.other", True),
                                     ("HTTP_PROXY", "*.svc", False), ("http_proxy", "*.svc", False),
                                     ("HTTPS_PROXY", "", False), ("ALL_PROXY", "", False), ("all_proxy", "", False)):
            with self.subTest(name=name, excluded=excluded):
                proxy = self.serve()
                error = self.call(url, {name: proxy.url, "NO_PROXY": excluded})
                self.assertEqual(proxy.saw("request"), {f"POST {url}/filter"} if used else set())
                self.assertEqual(error, None if used else
                                 f'Post "{url}/filter": dial tcp: lookup {UNRESOLVABLE}: no such host')

    def test_the_error_names_the_proxy(self):
        with contextlib.closing(socket.socket()) as deaf:
            deaf.bind(("127.0.0.1", 0))
            address = f"127.0.0.1:{deaf.getsockname()[1]}"
            self.assertEqual(self.call("http://server.test", {"HTTP_PROXY": f"me:secret@{address}"}),
                             f'Post "http://server.test/filter": proxyconnect tcp: dial tcp {address}: connect: '
                             "connection refused")

    def test_tls_config_applies_to_a_proxy(self):
        own = {"caFile": "cluster.crt", "certFile": "alice.crt", "keyFile": "alice.key"}
        secure, plain = f"https://{self.address}", "http://server.test"
        for url, name, extender, clients in (
                (secure, "proxy-of-cluster", {"tlsConfig": own}, {"alice"}),
                (secure, "proxy-of-system", {"tlsConfig": own}, set()),
                (secure, "server", {"tlsConfig": {"insecure": True}}, {None}),
                (secure, "server", {"enableHTTPS": True}, {None}),
                (plain, "proxy-of-cluster", {"tlsConfig": own}, {"alice"}),
                (plain, "proxy-of-cluster", {}, set()),
                (plain, "proxy-of-system", {}, {None})):
            with self.subTest(url=url, name=name, extender=extender):
                proxy = self.serve(name)
                error = self.call(url, {"HTTPS_PROXY": proxy.url, "HTTP_PROXY": proxy.url}, **extender)
                self.assertEqual((proxy.saw("client"), error is None), (clients, bool(clients)), error)

    def test_each_redirect_chooses_its_proxy(self):
        near, plain, secure = self.serve(), self.serve(), self.serve("proxy-of-cluster")
        url = f"http://127.0.0.1:{near.server_port}"
        near.redirects["/filter"] = 307, "http://server.test/far"
        plain.redirects["http://server.test/far"] = 308, f"https://{self.address}/secure"
        self.server.redirects["/secure"] = 307, f"{url}/back"
        self.assertIsNone(self.call(url, {"HTTP_PROXY": plain.url, "HTTPS_PROXY": secure.url},
                                    tlsConfig={"caFile": "cluster.crt"}))
        self.assertEqual([server.saw("request") for server in (near, plain, secure)], [
            {"POST /filter", "POST /back"}, {"POST http://server.test/far"}, {f"CONNECT {self.address}"}])
        self.assertEqual(near.saw("body"), self.server.saw("body"))
        self.assertEqual(near.saw("password") | self.server.saw("password"), {None})

    def test_server_name_holds_after_a_redirect(self):
        other = self.serve("server")
        addresses = [f"127.0.0.1:{server.server_port}" for server in (self.server, other)]
        self.server.redirects = {"/filter": (307, "next?a=b"), "/next?a=b": (302, f"https://{addresses[1]}/last")}
        self.assertIsNone(self.call(f"https://{addresses[0]}",
                                    tlsConfig={"caFile": "cluster.crt", "serverName": "alias.test"}))
        self.assertEqual([(r["request"], r["host"], bool(r["body"])) for r in self.server.seen + other.seen], [
            ("POST /filter", addresses[0], True), ("POST /next?a=b", addresses[0], True),
            ("GET /last", addresses[1], False)])

    def test_redirects_end(self):
        server = self.serve()
        url = f"http://127.0.0.1:{server.server_port}"
        for answer, error, requests in (((307, "/filter"), "stopped after 10 redirects", 10),
                                        ((307, "file:///none"), 'unsupported protocol scheme "file"', 1),
                                        ((307, "http://[/"), "failed to parse Location header", 1),
                                        ((307, None), "code 307", 1), ((304, "/filter"), "code 304", 1)):
            with self.subTest(answer):
                server.redirects["/filter"], server.seen = answer, []
                self.assertIn(error, self.call(url))
                self.assertEqual(len(server.seen), requests)

    def test_the_timeout_covers_all_redirects(self):
        server = self.serve()
        server.redirects["/filter"], server.delay_s = (307, "/filter"), 0.1
        self.assertIn("deadline exceeded", self.call(f"http://127.0.0.1:{server.server_port}", httpTimeout="250ms"))


if __name__ == "__main__":
    unittest.main()
