"""`make cluster` says why no source of a control plane works, and what to install."""
import os
import shutil
import subprocess
import sys
from pathlib import Path

from timeline import Case, main

PLAYGROUND = Path(__file__).resolve().parents[1] / "e2e/playground"


class Sources(Case):
    def failure(self, scripts: dict[str, str], *flags: str) -> str:
        """Runs the playground with an empty cache, and with `scripts` as its only optional programs."""
        directory = Path(self.id()).absolute()
        directory.mkdir()
        for name in ("bash", "dirname", "sed", "mkdir", "flock"):
            (directory / name).symlink_to(shutil.which(name) or name)
        for name, script in scripts.items():
            (directory / name).write_text(f"#!/bin/sh\n{script}\n")
            (directory / name).chmod(0o755)
        done = subprocess.run([sys.executable, PLAYGROUND, *flags], capture_output=True, text=True, check=False,
                              env={"PATH": str(directory), "HOME": str(directory), "MUSTER": os.environ["MUSTER"]})
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertNotIn("Traceback", done.stderr)
        return done.stderr

    def test_nothing_is_installed(self) -> None:
        self.assertRegex(self.failure({}), "install micromamba.*\n.*put etcd.* on PATH.*\n.*install Go")

    def test_programs_are_too_old(self) -> None:
        names = "etcd", "kube-apiserver", "kube-controller-manager", "kubectl"
        self.assertIn("v1.28, but muster needs v1.29", self.failure(dict.fromkeys(names, "echo Kubernetes v1.28.4")))

    def test_download_fails(self) -> None:
        self.assertRegex(self.failure({"micromamba": "echo offline; exit 1"}), "(?s)offline.*needs Go")

    def test_compile_downloads_nothing(self) -> None:
        printed = self.failure({"micromamba": "exit 1"}, "--compile")
        self.assertIn("needs Go", printed)
        self.assertNotIn("conda-forge", printed)


if __name__ == "__main__":
    main()
