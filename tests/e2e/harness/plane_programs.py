"""Finds the programs of the practice cluster and of the real containers: on PATH, from conda-forge, or compiled."""
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from . import conda, procs
from .tap import Skip

NAMES = ("etcd", "kube-apiserver", "kube-controller-manager", "kubectl")
OLDEST_MINOR = 29
CONDA_VERSION = "1.34"
PACKAGES = (f"kubernetes-server={CONDA_VERSION}", f"kubernetes-client={CONDA_VERSION}", "etcd>=3.4.16",
            "kubernetes-helm")
REMEDIES = f"""\
no control plane is available. Do one of these, then try again:
  - install micromamba, which downloads one from conda-forge
  - put {', '.join(NAMES)} on PATH (Kubernetes v1.{OLDEST_MINOR} or later)
  - install Go 1.27, which compiles one"""

Programs = dict[str, Path]


def minor_version(programs: Programs) -> int:
    printed = procs.run([str(programs["kube-apiserver"]), "--version"])
    found = re.search(r"Kubernetes v1\.(\d+)", printed)
    if not found:
        raise RuntimeError(f"{programs['kube-apiserver']} --version names no release: {printed.strip()}")
    return int(found[1])


def from_path() -> Programs:
    programs = {name: Path(path).absolute() for name in NAMES if (path := shutil.which(name))}
    if missing := [name for name in NAMES if name not in programs]:
        raise Skip(f"PATH lacks {', '.join(missing)}")
    if (minor := minor_version(programs)) < OLDEST_MINOR:
        raise Skip(f"PATH has Kubernetes v1.{minor}, but muster needs v1.{OLDEST_MINOR} or later")
    return programs


def cached(name: str) -> Path:
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache").absolute()
    return cache / "muster" / f"{name}-{CONDA_VERSION}"


def from_conda() -> Programs:
    """Includes Helm, which the tutorial needs."""
    names = (*NAMES, "helm")
    directory = conda.install(cached("playground"), PACKAGES, names)
    return {name: directory / name for name in names}


def compiled_is_implied() -> bool:
    return bool(os.environ.get("K8S_BIN") or os.environ.get("E2E_KUBERNETES"))


def compiled(names: tuple[str, ...] = NAMES) -> Programs:
    built = subprocess.run([Path(__file__).parents[1] / "build", *names], stdout=subprocess.PIPE, text=True,
                           check=False)
    if built.returncode:
        raise RuntimeError(f"{', '.join(names)} could not be compiled")
    return {name: Path(built.stdout.strip(), name).absolute() for name in names}


def with_kubelet(compile_them: bool) -> Programs:
    """Adds kube-scheduler and Kubernetes' unchanged kubelet, which tests/e2e/build calls real-kubelet."""
    names = (*NAMES, "kube-scheduler")
    if compile_them:
        return compiled((*names, "real-kubelet"))
    try:
        directory = conda.install(cached("nodes"), (*PACKAGES, f"kubernetes-node={CONDA_VERSION}"), (*names, "kubelet"))
    except (Skip, RuntimeError) as error:
        raise RuntimeError(f"{error}\nWith --compile, Go builds Kubernetes instead.") from error
    return {name: directory / name for name in names} | {"real-kubelet": directory / "kubelet"}


def quickest() -> Programs:
    """Returns the programs of the first source that works, and prints why the earlier ones do not."""
    for source in (from_path, from_conda, compiled):
        try:
            return source()
        except (Skip, RuntimeError, OSError, subprocess.TimeoutExpired) as error:
            print(f"# {error}", file=sys.stderr)
    raise RuntimeError(REMEDIES)
