"""scanner - Trivy, offline and with a database that holds one invented fault."""
import json
import platform
import subprocess
import tempfile
from pathlib import Path

from . import conda

FAULT = "CVE-2099-0001"
ROOT = Path(__file__).resolve().parents[3]
PREFIX = ROOT / "build/trivy"


def install() -> None:
    """Needs the network, micromamba and Go."""
    programs = conda.install(PREFIX, ["trivy=0.70"], ["trivy"])
    subprocess.run(["go", "build", "-o", programs / "planted_fault"], cwd=ROOT / "tests/e2e/planted_fault", check=True)


def findings(sbom: Path, faulty: str) -> list[tuple[str, str]]:
    """Returns each package and fault that Trivy reports, if this system's package `faulty` has the fault."""
    system = platform.freedesktop_os_release()
    with tempfile.TemporaryDirectory() as cache:
        subprocess.run([PREFIX / "bin/planted_fault", cache, f"{system['ID']} {system['VERSION_ID']}", faulty, FAULT],
                       check=True)
        report = subprocess.check_output([
            PREFIX / "bin/trivy", "sbom", "--quiet", "--format=json", f"--cache-dir={cache}", "--skip-db-update",
            "--offline-scan", "--skip-version-check", "--disable-telemetry", sbom])
    return [(found["PkgName"], found["VulnerabilityID"])
            for result in json.loads(report).get("Results", []) for found in result.get("Vulnerabilities", [])]
