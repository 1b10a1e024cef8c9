"""releases - an earlier muster and its manifests, built once from this repository's history."""
import subprocess
import sys
from pathlib import Path


def build(root: str, revision: str, cache: Path) -> Path:
    """Returns a checkout of `revision` that has build/release/muster."""
    found = subprocess.run(["git", "-C", root, "rev-parse", "--verify", "--quiet", "--end-of-options",
                            f"{revision}^{{commit}}"], stdout=subprocess.PIPE, text=True, check=False)
    if found.returncode:
        sys.exit(f"{revision!r} is not a commit of this repository. In a shallow clone, run git fetch --unshallow.")
    commit = found.stdout.strip()
    checkout = cache / f"release-{commit[:12]}"
    if not (checkout / "build/release/muster").exists():
        print(f"# building {revision} in {checkout}", flush=True)
        for command in (["git", "init", "--quiet", checkout],
                        ["git", "-C", checkout, "fetch", "--quiet", "--depth=1", root, commit],
                        ["git", "-C", checkout, "checkout", "--quiet", "--force", commit],
                        ["make", "-C", checkout, "BUILD=build", "release"]):
            subprocess.run(command, stdout=sys.stderr, check=True)
    return checkout
