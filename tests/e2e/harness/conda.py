"""Programs from conda-forge, installed once beside the control plane's binaries."""
import fcntl
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path

from . import procs
from .tap import Skip


def install(prefix: Path, packages: Sequence[str], programs: Sequence[str]) -> Path:
    """Returns the directory of the programs. Raises Skip without micromamba, and RuntimeError if that fails."""
    prefix.parent.mkdir(parents=True, exist_ok=True)
    with (prefix.parent / ".conda.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # Another shard may be installing the programs.
        if not all((prefix / "bin" / name).exists() for name in programs):
            if not shutil.which("micromamba"):
                raise Skip(f"micromamba is needed to install {', '.join(packages)}")
            print(f"# installing {', '.join(packages)} from conda-forge into {prefix}", file=sys.stderr)
            shutil.rmtree(prefix, ignore_errors=True)  # micromamba refuses what an interrupted run has left.
            procs.run(["micromamba", "create", "-y", "-p", str(prefix), "--override-channels",
                       "-c", "conda-forge", *packages], timeout=1800)
    return prefix / "bin"


def program(env, name, package, folder):
    return str(install(Path(env.binaries).parent / folder, [package], [name]) / name)
