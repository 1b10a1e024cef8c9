"""What the tests of the shared view need: its release, a browser, and a mock of an OpenID Connect provider."""
import base64
import contextlib
import http.server
import json
import re
import secrets
import shutil
import subprocess
import tempfile
import threading
import time
import urllib.parse
from collections.abc import Iterator
from pathlib import Path

from harness import conda, plane_programs, procs, tap
from harness.env import PODS, condition

from . import images
from .node import GATEWAY

POD, SITE, CLIENT = "muster-view-0", "muster.example.com", "ID"
IMAGE = f"{images.DOMAIN}/oauth2-proxy:1"
PLANTED = "planted-in-the-environment"


def programs() -> plane_programs.Programs:
    folder = conda.install(plane_programs.cached("").with_name("oauth2-proxy"), ["oauth2-proxy"], ["oauth2-proxy"])
    return {"oauth2-proxy": folder / "oauth2-proxy"}


def sample(env, language: str, word: str) -> str:
    """The manual's first code block with that word."""
    blocks = re.findall(rf"```{language}\n(.*?)```", Path(env.root, "docs/shared-view.md").read_text(), re.S)
    return next(block for block in blocks if word in block)


def follow(env, word: str) -> None:
    procs.run(["sh", "-ec", f"export KUBECONFIG={env.plane.kubeconfig}\n{sample(env, 'sh', word)}"])


def ready_pod(env, other_than: str = "") -> dict:
    def found() -> dict | None:
        return next((pod for pod in env.api.items(PODS.format("kube-system"))
                     if pod["metadata"]["name"] == POD and pod["metadata"]["uid"] != other_than
                     and condition(pod, "Ready")[0] == "True" and "http://127.0.0.1:8080/" in env.log(pod)), None)
    return env.until("the view listens", found)


@contextlib.contextmanager
def installed(env, values: str) -> Iterator[dict]:
    """Upgrades the release and yields the view's pod. The Job `line` waits, and has a secret in its environment."""
    if missing := [name for name in ("chromium", "curl") if not shutil.which(name)]:
        raise tap.Skip(f"needs {' and '.join(missing)}")
    env.begin()
    # oauth2-proxy needs the dynamic loader, which ldd names only for curl.
    image = images.pack("oauth2-proxy:1", {name: Path(shutil.which(name)) for name in ("oauth2-proxy", "curl")},
                        Entrypoint=["oauth2-proxy"])
    for node in env.nodes.values():
        node.load([image])
    env.job("line", ranks=1, containers=[{"name": "c", "image": PLANTED, "env": [{"name": "KEY", "value": PLANTED}],
                                          "resources": {"limits": {"nvidia.com/gpu": 16}}}])
    helm = ["helm", "--kubeconfig", env.plane.kubeconfig, "-n", "kube-system"]
    procs.run([*helm, "upgrade", "muster", f"{env.root}/deploy", "--reuse-values", "-f", "-"], input=values,
              timeout=env.patience)
    try:
        yield ready_pod(env)
    finally:
        for pod in env.api.items(f"{PODS.format('kube-system')}?fieldSelector=metadata.name%3D{POD}"):
            Path(env.plane.path(f"{env.ns}-view.log")).write_text(env.log(pod))
        procs.run([*helm, "rollback", "muster"], timeout=env.patience)


def browse(url: str, *flags: str) -> str:
    """The page as a browser without cookies has it, once its scripts have run."""
    with tempfile.TemporaryDirectory() as profile:
        return subprocess.run(
            ["chromium", "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run",
             "--disable-background-networking", "--disable-component-update", f"--user-data-dir={profile}",
             "--virtual-time-budget=8000", "--dump-dom", *flags, url],
            capture_output=True, text=True, check=True, timeout=300).stdout


def check_page(env, page: str) -> None:
    """The page has the nodes, the Job, and that Job's explanation."""
    text = re.sub(r"<(script|style)\b.*?</\1>", "", page, flags=re.S)
    for word in "node-3", "job/line", f"Pod {env.ns}/line-0-":
        assert word in text, (word, re.sub(r"<.*?>", " ", text)[:2000])
    assert PLANTED not in page


def from_pod(env, url: str) -> str:
    """The status that a tenant's pod gets; 000 if it cannot connect."""
    name = f"curl-{secrets.token_hex(3)}"
    env.api.create(PODS.format(env.ns), {"metadata": {"name": name}, "spec": {"restartPolicy": "Never", "containers": [
        {"name": "c", "image": IMAGE, "command": ["curl"],
         "args": ["-s", "-o", "/dev/null", "-w", "status %{http_code}", "-H", "Host: 127.0.0.1", url]}]}})
    return env.until("curl ends", lambda: re.search(r"status (\d+)", env.log(env.pods(name)[0])))[1]


def encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Provider(http.server.ThreadingHTTPServer):
    """Listens on the cluster's bridge, where the pods reach it. `person` is the address of whoever is logged in."""

    def __init__(self, key: str) -> None:
        super().__init__((GATEWAY, 0), Login)
        self.key, self.issuer = key, f"http://{GATEWAY}:{self.server_port}"
        self.person: str | None = None
        self.claims: dict[str, dict] = {}
        procs.run(["openssl", "genrsa", "-out", key, "2048"])
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def keys(self) -> dict:
        modulus = procs.run(["openssl", "rsa", "-in", self.key, "-noout", "-modulus"]).strip().partition("=")[2]
        return {"keys": [{"kty": "RSA", "alg": "RS256", "e": "AQAB", "n": encoded(bytes.fromhex(modulus))}]}

    def token(self, code: str) -> str:
        claims = self.claims.pop(code) | {"iss": self.issuer, "aud": CLIENT, "exp": int(time.time()) + 3600}
        signed = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", self.key], input=signed.encode())
        return f"{signed}.{encoded(signature)}"


class Login(http.server.BaseHTTPRequestHandler):
    server: Provider

    def answer(self, status: int, body: dict, **headers: str) -> None:
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_GET(self) -> None:
        url, provider = urllib.parse.urlsplit(self.path), self.server
        query = dict(urllib.parse.parse_qsl(url.query))
        if url.path == "/.well-known/openid-configuration":
            self.answer(200, {"issuer": provider.issuer, "id_token_signing_alg_values_supported": ["RS256"]} | {
                key: f"{provider.issuer}/{key}" for key in ("authorization_endpoint", "token_endpoint", "jwks_uri")})
        elif url.path == "/jwks_uri":
            self.answer(200, provider.keys())
        elif url.path == "/authorization_endpoint" and provider.person:
            code = secrets.token_hex(8)
            provider.claims[code] = {"sub": provider.person, "email": provider.person, "email_verified": True}
            self.answer(302, {}, Location=f"{query['redirect_uri']}?" + urllib.parse.urlencode(
                {"code": code, "state": query["state"]}))
        else:
            self.answer(200, {"message": "Please log in"})

    def do_POST(self) -> None:
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        self.answer(200, {"access_token": "unused", "token_type": "Bearer", "expires_in": 3600,
                          "id_token": self.server.token(form["code"])})

    def log_message(self, *_arguments: object) -> None:
        pass
