"""doctor beside the API server's validation, on the Jobs of tests/support/job_verdicts.py."""
import sys
from pathlib import Path

from harness.tap import Skip, test

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from job_verdicts import ACCEPTED, FRAGILE, MISTAKES, advised, doctor  # noqa: E402


@test("doctor refuses exactly the Jobs that a strict dry run refuses, and its remedies give valid ones")
def doctor_judges_jobs_alike(env):
    if env.stand_in:
        raise Skip("doctor is muster's")
    env.namespace()
    accepted = ACCEPTED + [advised(env.command[0], one) for one in FRAGILE]
    verdicts = [(one.refused, False) for one in MISTAKES] + [(one, True) for one in accepted]
    differences = []
    for manifest, valid in verdicts:
        path = f"/apis/batch/v1/namespaces/{env.ns}/{manifest['kind'].lower()}s?dryRun=All&fieldValidation=Strict"
        status, answer = env.api.raw("POST", path, manifest)
        code, text = doctor(env.command[0], manifest)
        agree = (status, code) == (201, 0) if valid else status in (400, 422) and code in (2, 3)
        if not agree:
            differences.append(f"{str(manifest)[:500]}\n  server: {status} {answer[:300]}\n  doctor: {code} {text}")
    assert not differences, "\n".join(differences)
    env.note(f"{len(MISTAKES)} Jobs refused by both, {len(accepted)} accepted by both")
