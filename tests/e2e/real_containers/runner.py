"""What tests/e2e/containers and tests/e2e/training share: their options, their programs and their isolation.

The test program runs twice: on the machine, where it obtains the programs, and with --inside in the namespaces.
"""
import argparse
import json
import os
import shutil
import subprocess
import sys
import time
import traceback
from collections.abc import Callable
from pathlib import Path

from harness import plane_programs, suite, tap

from . import dumps, machine
from .cluster import Cluster


def arguments(description: str) -> argparse.ArgumentParser:
    parser = suite.arguments(description)
    parser.add_argument("--list", action="store_true", help="print the tests and stop")
    parser.add_argument("--keep", action="store_true", help="leave the logs in place")
    parser.add_argument("--compile", action="store_true", default=plane_programs.compiled_is_implied(),
                        help="use the Kubernetes of tests/e2e/build instead of conda-forge's; implied by K8S_BIN")
    parser.add_argument("--archive", type=Path, metavar="FILE",
                        help="push this archive of `make dist` as an image, and run the chart from the registry")
    parser.add_argument("--inside", type=Path, help=argparse.SUPPRESS)
    parser.set_defaults(capture=None)
    return parser


def inside(options: argparse.Namespace, tests: list[tuple[str, Callable]], fixture: type[Cluster]) -> None:
    """Runs in the namespaces. The end of this process ends all others there, so it stops none."""
    passed = False
    try:
        begin = time.monotonic()
        print("# starting the cluster", flush=True)
        binaries = options.inside / "bin"
        binaries.mkdir()
        for name, target in json.loads(os.environ["PROGRAMS"]).items():
            (binaries / name).symlink_to(target)
        env = fixture(str(binaries), str(options.inside), [os.environ["MUSTER"]], str(suite.E2E.parents[1]))
        env.start_nodes(Path(os.environ["RUNTIME"]), bool(options.capture), options.archive)
        node = env.api.items("/api/v1/nodes")[0]["status"]["nodeInfo"]
        print(f"# ready after {time.monotonic() - begin:.0f} s, with the kubelet {node['kubeletVersion']} "
              f"and {node['containerRuntimeVersion']}")
        passed = tap.run(tests, env)
    except Exception:
        print(f"Bail out! The cluster failed.\n{traceback.format_exc()}")
    sys.stdout.flush()
    os._exit(0 if passed else 1)


def main(parser: argparse.ArgumentParser, fixture: type[Cluster]) -> int:
    options = parser.parse_args()
    tests = suite.own_tests(parser, options.names)
    if options.list:
        print("\n".join(f"{function.__name__}: {text}" for text, function in tests))
        return 0
    if options.inside:
        inside(options, tests, fixture)
    if options.capture and not options.capture.is_dir():
        parser.error(f"--capture {options.capture}: no such directory")
    if options.archive and not options.archive.is_file():
        parser.error(f"--archive {options.archive}: no such file; run `make dist`")
    if missing := list(machine.missing()):
        sys.exit("\n    ".join([f"tests/e2e/{parser.prog} cannot run on this machine. It needs:", *missing]))
    muster = suite.muster_program(parser)
    try:
        runtime = subprocess.check_output([suite.E2E / "build-runtime"], text=True).strip()
        programs = plane_programs.with_kubelet(options.compile) | fixture.programs()
    except subprocess.CalledProcessError as error:
        return error.returncode  # The script has said why.
    except (tap.Skip, RuntimeError) as error:
        sys.exit(f"tests/e2e/{parser.prog}: {error}")
    archive = [f"--archive={options.archive.resolve()}"] if options.archive else []  # The run starts in /.
    with machine.Run(options.keep) as run:
        variables = {
            "MUSTER": muster, "PROGRAMS": json.dumps(programs, default=str), "RUNTIME": runtime,
            "PATH": f"{run.directory}/bin:{runtime}/conda/bin:{runtime}/debian/usr/bin:{machine.SYSTEM_PATH}"}
        passed = run.execute(["catatonit", "--", sys.executable, os.path.abspath(sys.argv[0]), "--inside",
                              str(run.directory), *sys.argv[1:], *archive], variables)
        if passed and options.capture:
            for dump in run.directory.glob(f"{dumps.FOLDER}/*"):
                shutil.copy(dump, options.capture)
    return 0 if passed else 1
