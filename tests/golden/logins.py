"""Exec plug-ins print and ask on a terminal. With KUBECTL=PROGRAM, the class AsKubectl tests that program instead."""
import http.server
import json
import os
import signal
import ssl
import subprocess
import threading
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path

from terminal import PATIENCE_S, Terminal
from timeline import Case, main

MUSTER = '"$MUSTER"'
LIST = '"$KUBECTL" get --raw /api/v1/pods' if "KUBECTL" in os.environ else f"{MUSTER} jobs"
WATCH = f"{MUSTER} jobs -w --interval 1s -o json"
ROUND = '"items"'
ASK = "stty -echo; printf Password: >&2; read token; stty echo"
DEVICE_CODE = "echo enter code WXYZ >&2; read token <browser"
CTRL_C, CTRL_D = "\x03", "\x04"


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "Server"

    def do_GET(self) -> None:
        self.server.answering.wait()
        body = b'{"kind": "List", "apiVersion": "v1", "metadata": {"resourceVersion": "1"}, "items": []}'
        if self.headers["Authorization"] != f"Bearer {self.server.token}":
            self.send_response(401)
        else:
            self.send_response(403 if "watch=" in self.path else 200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


class Server(http.server.ThreadingHTTPServer):
    """An empty cluster that accepts one token. Credentials are sent only over TLS."""
    request_queue_size = 128

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.token, self.answering = "secret", threading.Event()
        self.answering.set()
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", "key", "-out", "cert",
                        "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain("cert", "key")
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def handle_error(self, *_: object) -> None:
        """An interrupted client hangs up."""


class Login(Case):
    def setUp(self) -> None:
        super().setUp()
        self.server = Server()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)
        os.environ["KUBECONFIG"] = str(Path("kubeconfig").absolute())
        os.mkfifo("browser")
        self.addCleanup(os.unlink, "browser")

    def plugin(self, script: str, mode: str | None = "IfAvailable", version: str = "v1", **user: str) -> None:
        """Writes the kubeconfig. The script may set $token and $year, in which the token expires."""
        version = f"client.authentication.k8s.io/{version}"
        answer = json.dumps({"apiVersion": version, "kind": "ExecCredential",
                             "status": {"token": "%s", "expirationTimestamp": "%s-01-01T00:00:00Z"}})
        script = f"echo $KUBERNETES_EXEC_INFO >>runs; token=secret year=2200; {script}; printf '{answer}' $token $year"
        plugin = {"apiVersion": version, "command": "sh", "args": ["-c", script], "interactiveMode": mode}
        cluster = {"server": f"https://127.0.0.1:{self.server.server_port}", "certificate-authority": "cert"}
        Path("runs").write_text("")
        Path("next").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "c",
            "clusters": [{"name": "c", "cluster": cluster}], "users": [{"name": "c", "user": {"exec": plugin, **user}}],
            "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}]}))
        Path("next").replace("kubeconfig")

    def runs(self) -> list[bool]:
        """Returns spec.interactive of each run."""
        return [json.loads(line)["spec"]["interactive"] for line in Path("runs").read_text().splitlines()]

    def start(self, command: str) -> Terminal:
        terminal = Terminal(command)
        self.addCleanup(terminal.close)
        return terminal

    def log_in(self, command: str) -> Terminal:
        terminal = self.start(command)
        terminal.expect("Password:")
        terminal.type("secret\n")
        return terminal

    def ends(self, terminal: Terminal, code: int = 0) -> None:
        self.assertEqual(terminal.finish(), code, terminal.screen)


class AsKubectl(Login):
    def test_password(self) -> None:
        for mode, version in (("Always", "v1"), ("IfAvailable", "v1"), (None, "v1beta1")):
            self.plugin(ASK, mode, version)
            self.ends(self.log_in(LIST))
            self.assertEqual(self.runs(), [True])

    def test_no_input(self) -> None:
        for mode, redirection in (("Never", ""), ("IfAvailable", "<cert")):
            self.plugin("[ ! -t 0 ] && ! read line || exit 1", mode)
            self.ends(self.start(f"{LIST} {redirection}"))
            self.assertEqual(self.runs(), [False])

    def test_refused_modes(self) -> None:
        for mode, message in (("Always", "standard input is not"), (None, "interactiveMode"), ("always", '"always"')):
            self.plugin(":", mode)
            terminal = self.start(f"{LIST} </dev/null")
            terminal.expect(message)
            self.assertNotEqual(terminal.finish(), 0)
            self.assertEqual(self.runs(), [])

    def test_device_code(self) -> None:
        self.plugin(DEVICE_CODE, "Never")
        terminal = self.start(f"{LIST} </dev/null >/dev/null")
        terminal.expect("WXYZ")
        Path("browser").write_text("secret\n")
        self.ends(terminal)

    def test_messages_without_a_terminal(self) -> None:
        self.plugin("echo enter code WXYZ >&2")
        done = subprocess.run(LIST, shell=True, input="", capture_output=True, text=True, start_new_session=True,
                              check=True)
        self.assertIn("WXYZ", done.stderr)

    def test_dev_tty(self) -> None:
        self.plugin(f"{{ {ASK}; }} </dev/tty 2>/dev/tty", "Never")
        self.ends(self.log_in(f"{LIST} </dev/null >/dev/null 2>&1"))

    def test_ctrl_c_reaches_both(self) -> None:
        self.plugin("trap '' HUP; trap 'echo interrupted >browser; exit 1' INT; printf Password: >&2; "
                    "for i in $(seq 1000); do sleep 0.1; done; echo forgotten >browser")
        terminal = self.start(LIST)
        terminal.expect("Password:")
        terminal.type(CTRL_C)
        self.assertEqual(Path("browser").read_text(), "interrupted\n")
        self.ends(terminal, -signal.SIGINT)

    def test_a_token_takes_precedence(self) -> None:
        self.plugin("exit 1", "Always", token="secret")
        self.ends(self.start(f"{LIST} </dev/null"))
        self.assertEqual(self.runs(), [])


class Commands(Login):
    def test_input_is_a_manifest(self) -> None:
        self.plugin("! read line || exit 1")
        terminal = self.start(f"{MUSTER} top --context c -f -")
        terminal.type("apiVersion: v1\nkind: Node\nmetadata: {name: typed}\n" + CTRL_D * 3)
        terminal.expect("typed  ")
        self.assertEqual(self.runs(), [False])
        self.plugin(ASK, "Always")
        terminal = self.start(f"{MUSTER} top --context c -f -")
        terminal.expect('name a file in place of "-"')
        self.ends(terminal, 2)

    def test_each_command_asks_once(self) -> None:
        for command in (*"jobs status top doctor forecast history snapshot preflight".split(), "explain job/a"):
            for script in (ASK, f"{ASK}; exit 1", f"{ASK}; token=wrong"):
                with self.subTest(command=command, script=script):
                    self.plugin(script)
                    self.log_in(f"{MUSTER} {command}").finish()
                    self.assertEqual(self.runs(), [True])

    def test_progress_gives_way_to_a_prompt(self) -> None:
        self.plugin(f"if [ $(wc -l <runs) = 1 ]; then year=2000; else {ASK}; fi")
        self.server.answering.clear()
        terminal = self.start(f"{MUSTER} jobs")
        terminal.expect("reading the cluster")
        self.server.answering.set()
        terminal.expect(r"\r\x1b\[KPassword:")
        self.assertFalse(terminal.read(1), terminal.screen)
        terminal.type("secret\n")
        self.ends(terminal)

    def test_watch_asks_again_only_after_a_refusal(self) -> None:
        self.plugin(ASK)
        terminal = self.log_in(WATCH)
        terminal.expect(ROUND)
        terminal.expect(ROUND)
        self.server.token = "renewed"
        terminal.expect("Password:")
        terminal.type("renewed\n")
        terminal.expect(ROUND)
        self.assertEqual(self.runs(), [True, True])

    def test_watch_follows_a_new_user(self) -> None:
        self.plugin(":")
        terminal = self.start(WATCH)
        terminal.expect(ROUND)
        self.plugin(ASK)
        terminal.expect("Password:")
        self.assertEqual(self.runs(), [True])

    def interrupt(self, terminal: Terminal) -> None:
        terminal.expect("Password:")
        self.assertFalse(terminal.echoes())
        terminal.type(CTRL_C)
        self.ends(terminal)
        self.assertTrue(terminal.echoes())

    def test_ctrl_c_in_watch_restores_echo(self) -> None:
        self.plugin(ASK)
        self.interrupt(self.start(WATCH))

    def test_ui_serves_during_a_login(self) -> None:
        self.plugin(ASK)
        terminal = self.log_in(f"{MUSTER} ui --refresh 1s")
        url = terminal.expect(r"http://\S+\s").strip().replace("/?", "/state?")
        browser = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        self.server.token = "renewed"
        end = time.monotonic() + PATIENCE_S
        while terminal.screen.count("Password:") < 2 and time.monotonic() < end:
            terminal.read(0.1)
            with browser.open(url, timeout=PATIENCE_S) as answer:
                self.assertIn("model", json.load(answer))
        self.interrupt(terminal)

    def test_ui_takes_a_new_token_from_the_kubeconfig(self) -> None:
        def write(token: str, host: str = "127.0.0.1") -> None:
            Path("next").write_text(json.dumps(config | {"users": [{"name": "c", "user": {"token": token}}]})
                                    .replace("127.0.0.1", host))
            Path("next").replace("kubeconfig")

        def poll(until: Callable[[dict], object]) -> dict:
            end = time.monotonic() + PATIENCE_S
            while not until(state := json.load(browser.open(url, timeout=PATIENCE_S))):
                self.assertLess(time.monotonic(), end, state["problem"])
                time.sleep(0.1)
            return state

        self.plugin("")
        config = json.loads(Path("kubeconfig").read_text())
        write("secret")
        url = self.start(f"{MUSTER} ui --refresh 1s").expect(r"http://\S+\s").strip().replace("/?", "/state?")
        browser = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        self.server.token = "renewed"
        age = poll(lambda state: "401 Unauthorized" in state["problem"])["age"]
        write("renewed", host="localhost")  # To muster, that is another cluster.
        self.assertIn("401 Unauthorized", poll(lambda state: state["age"] > age + 3000)["problem"])
        write("renewed")
        poll(lambda state: not state["problem"])

    def test_completion_never_logs_in(self) -> None:
        self.plugin(ASK, "Always")
        Path("kubectl_complete-muster").symlink_to(os.environ["MUSTER"])
        for command in ("./kubectl_complete-muster jobs -n ''", f"{MUSTER} completion bash"):
            self.ends(self.start(command))
        self.assertEqual(self.runs(), [])

    def test_scheduler_captures_and_never_asks(self) -> None:
        command = f"{MUSTER} scheduler --kubeconfig kubeconfig --secure-port 0"
        self.plugin(ASK, "Always")
        terminal = self.start(command)
        terminal.expect("the scheduler never prompts")
        self.ends(terminal, 1)
        self.plugin("echo session expired >&2; exit 1")
        self.start(command).expect("failed with exit code 1; stderr: session expired")
        self.assertEqual(set(self.runs()), {False})


if __name__ == "__main__":
    main()
