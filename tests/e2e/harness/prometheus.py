"""A real Prometheus on loopback, from conda-forge."""
import contextlib
import json
import urllib.parse
import urllib.request
from pathlib import Path

from . import conda, procs


class Prometheus:
    def __init__(self, port):
        self.base = f"http://127.0.0.1:{port}"

    def get(self, path, **parameters):
        """Returns the `data` of an API call. A query that does not evaluate raises HTTPError."""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"{self.base}/api/v1/{path}?{urllib.parse.urlencode(parameters)}", timeout=30) as answer:
            return json.load(answer)["data"]

    def query(self, text, by=None):
        """Returns the value of each series under its label `by`, or the sum of all."""
        found = self.get("query", query=text)["result"]
        if by:
            return {series["metric"].get(by, ""): float(series["value"][1]) for series in found}
        return sum(float(series["value"][1]) for series in found)

    def is_ready(self):
        try:
            return bool(self.get("query", query="up")["result"])
        except OSError:
            return False


@contextlib.contextmanager
def running(env, scrape_configs, rules="groups: []", interval="1s"):
    binary = conda.program(env, "prometheus", "prometheus", "prometheus")
    folder, port = Path(env.plane.path(f"prometheus-{env.ns}")), procs.free_port()
    folder.mkdir()
    (folder / "rules.yaml").write_text(rules)
    intervals = {"scrape_interval": interval, "evaluation_interval": interval}
    config = {"global": intervals, "rule_files": ["rules.yaml"], "scrape_configs": scrape_configs}
    (folder / "config.yaml").write_text(json.dumps(config))
    flags = [f"--config.file={folder}/config.yaml", f"--storage.tsdb.path={folder}/data"]
    program = procs.Program("prometheus", [binary, *flags, f"--web.listen-address=127.0.0.1:{port}"], folder / "log")
    program.start()
    try:
        server = Prometheus(port)
        procs.until("Prometheus has scraped", 60, server.is_ready)
        yield server
    finally:
        program.stop()
