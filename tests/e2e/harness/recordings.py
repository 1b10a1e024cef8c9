"""recordings - the schedulers of a test record their input, and a replay must give the same effects."""
import itertools
import re
from pathlib import Path

from . import procs

enabled = False  # tests/e2e/run sets this for muster
_numbers = itertools.count(1)
_pending: dict[Path, str] = {}  # for each recording of the current test, the program that writes it


def recorded(argv: list[str], directory: str) -> list[str]:
    """A scheduler's command line, with a recording in `directory` unless the test has chosen a file."""
    if not enabled:
        return argv
    if "--record" not in argv:
        argv = [*argv, "--record", f"{directory}/recording-{next(_numbers)}.jsonl"]
    _pending[Path(argv[argv.index("--record") + 1])] = argv[0]
    return argv


def replay_with(program: str) -> None:
    """Has another program replay what the schedulers so far record."""
    _pending.update(dict.fromkeys(_pending, program))


def written(path: Path) -> list[Path]:
    """A restart renames PATH to PATH.N. A pipe, or a scheduler stopped before its first line, leaves nothing."""
    candidates = [*sorted(path.parent.glob(f"{path.name}.[0-9]*")), path]
    return [file for file in candidates if file.is_file() and file.stat().st_size]


def replay() -> list[int]:
    """Fails if a recording of the current test is refused or differs. Returns the number of steps in each."""
    steps = []
    for path, muster in _pending.items():
        for file in written(path):
            output = procs.run([muster, "simulate", "--replay", str(file)], timeout=300)
            same = re.search(r"same effects \(\d+ events, (\d+) steps", output)
            assert same, output
            steps.append(int(same[1]))
    assert steps or not _pending, f"no scheduler has written its recording: {list(_pending)}"
    return steps


def forget() -> None:
    _pending.clear()
