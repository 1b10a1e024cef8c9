"""suite - what the test programs outside CI share: their arguments, and a control plane of their own."""
import argparse
import os
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

from . import procs, tap
from .env import Env

E2E = Path(__file__).resolve().parents[1]


def arguments(description: str) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help="a part of a test function's name; default: all")
    return parser


def main(description: str, start: Callable[[Env], object]) -> int:
    """Runs the program's own tests, not those of modules that it imports. Returns the exit code."""
    parser = arguments(description)
    return run(parser, own_tests(parser, parser.parse_args().names), start)


def own_tests(parser: argparse.ArgumentParser, names: list[str]) -> list[tuple[str, Callable[[Env], None]]]:
    tests = [(text, function) for text, function in tap.TESTS
             if function.__module__ == "__main__" and any(name in function.__name__ for name in names or [""])]
    if not tests:
        parser.error("no test of that name")
    return tests


def muster_program(parser: argparse.ArgumentParser) -> str:
    muster = os.path.abspath(os.environ.get("MUSTER") or E2E.parents[1] / "build/release/muster")
    if not os.access(muster, os.X_OK):
        parser.error(f"{muster}: no such program; `make release`, or set MUSTER")
    return muster


def programs(parser: argparse.ArgumentParser) -> tuple[str, str]:
    """The path of muster, and the directory of the control plane, which is built if need be."""
    return muster_program(parser), subprocess.check_output(
        [E2E / "build", "etcd", "kube-apiserver", "kube-controller-manager", "kubectl"], text=True).strip()


def run(parser: argparse.ArgumentParser, tests: list[tuple[str, Callable[[Env], None]]],
        start: Callable[[Env], object], fixture: type[Env] = Env, keep: bool = False) -> int:
    muster, binaries = programs(parser)
    procs.exit_on_signals()
    directory, passed = tempfile.mkdtemp(prefix=f"muster-{parser.prog}-"), False
    try:
        env = fixture(binaries, directory, [muster, "scheduler"], str(E2E.parents[1]))
        start(env)
        passed = tap.run(tests, env)
    finally:
        procs.stop_all()
        if passed and not keep:
            shutil.rmtree(directory)
        else:
            print(f"# logs and data: {directory}")
    return 0 if passed else 1
