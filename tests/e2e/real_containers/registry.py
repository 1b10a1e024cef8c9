"""A registry in the control plane's network namespace, which gets muster's image as from `make image`."""
import json
from pathlib import Path

from harness import procs, suite
from harness.plane import Plane

# The nodes know the registry by this name.
NAME, PORT = "registry.test", 5000
LOOPBACK = f"127.0.0.1:{PORT}"


def start(plane: Plane) -> None:
    config = Path(plane.path("registry.json"))
    if config.exists():
        return
    config.write_text(json.dumps({"version": "0.1", "http": {"addr": f":{PORT}"},
                                  "storage": {"filesystem": {"rootdirectory": plane.path("data", "registry")}}}))
    procs.Program("registry", ["docker-registry", "serve", config], plane.path("registry.log")).start()
    procs.until("the registry listens", 120, lambda: procs.run(["ss", "-Hltn", f"sport = :{PORT}"]))


def publish(plane: Plane, archive: Path) -> None:
    start(plane)
    procs.run([str(suite.E2E.parents[1] / "tools/release/image"), "--output", plane.path("data", "image.tar"),
               "--push", f"{LOOPBACK}/muster", "--insecure", str(archive)])


def manifest(tag: str) -> str:
    return procs.run(["skopeo", "inspect", "--raw", "--tls-verify=false", f"docker://{LOOPBACK}/muster:{tag}"])
