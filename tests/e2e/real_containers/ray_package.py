"""Installs Ray from PyPI, and fits that copy to an isolated and busy cluster. Nothing here imports or runs Ray.

Read Ray's source for further requests before changing its version in ray.txt.
"""
import fcntl
import shutil
import sys
from pathlib import Path

from harness import procs

from . import machine
from .node import DNS

REQUIREMENTS = Path(__file__).with_name("ray.txt")
# Even with RAY_USAGE_STATS_ENABLED=0, this module asks three clouds for metadata and sends one report.
USAGE_MODULE = "dashboard/modules/usage_stats"
# A file, a function in that file, and the replacement.
OVERRIDES = (
    ("_common/usage/usage_lib.py", "get_cloud_from_metadata_requests", "lambda: 'unknown'"),
    ("_private/accelerators/tpu.py", "_get_tpu_metadata", "lambda key: None"),
    # Ray finds its own address from the route to a public DNS server.
    ("_common/network_utils.py", "node_ip_address_from_perspective",
     f"lambda address=None, find=node_ip_address_from_perspective: find(address or '{DNS}:53')"),
)
# A raylet aborts when an agent takes 15 s to report a port. `ray start` hands over each fixed port but this one.
PORT_FLAG = 'f"--dashboard_agent_listen_port={dashboard_agent_listen_port}", '


def keep_offline(package: Path) -> None:
    shutil.rmtree(package / USAGE_MODULE)
    for name, function, replacement in OVERRIDES:
        text = (package / name).read_text()
        if function not in text:
            raise RuntimeError(f"Ray's {name} no longer has {function}")
        (package / name).write_text(f"{text}\n{function} = {replacement}\n")


def allow_slow_agents(package: Path) -> None:
    services, neighbour = package / "_private/services.py", 'f"--runtime_env_agent_port='
    text = services.read_text()
    if text.count(neighbour) != 1:
        raise RuntimeError(f"{services} no longer has the raylet's flags")
    services.write_text(text.replace(neighbour, PORT_FLAG + neighbour))


def install(python: Path) -> Path:
    """Returns a folder for that interpreter's PYTHONPATH, with the command in bin/ray."""
    site = machine.CACHE.absolute() / "ray"
    stamp = site / "installed.txt"
    wanted = f"{python} {USAGE_MODULE} {OVERRIDES} {PORT_FLAG}\n{REQUIREMENTS.read_text()}"
    with site.with_name(".ray.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != wanted:
            print(f"# installing Ray from PyPI into {site}", file=sys.stderr)
            shutil.rmtree(site, ignore_errors=True)
            procs.run([str(python), "-m", "pip", "install", "--disable-pip-version-check", "--only-binary=:all:",
                       "--no-deps", f"--target={site}", "-r", str(REQUIREMENTS)], timeout=1800)
            keep_offline(site / "ray")
            allow_slow_agents(site / "ray")
            stamp.write_text(wanted)
    return site
