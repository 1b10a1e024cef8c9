"""faulty - finds the scheduler with the faults of tests/e2e/planted_faults.c."""
import os
from pathlib import Path

MISSING = "needs the program of the build target muster-faulty beside $MUSTER, or in $MUSTER_FAULTY"


def program(muster: str) -> Path | None:
    path = Path(os.environ.get("MUSTER_FAULTY") or Path(muster).with_name("muster-faulty"))
    return path.absolute() if path.is_file() else None
