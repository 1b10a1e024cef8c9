"""explain and doctor against a real API server."""
import json
import shlex
import subprocess

from harness import procs
from harness.tap import test


def output(env, command):
    result = subprocess.run([env.command[0], command, "--kubeconfig", env.plane.kubeconfig,
                             "-n", env.ns, "-o", "json"], capture_output=True, check=False)
    assert result.returncode == 3, result
    return json.loads(result.stdout)


@test("doctor reads events and finished pods, and the commands of a remedy start the gang")
def remedy_commands(env):
    env.namespace()
    env.pod("done", group="big")
    env.api.patch(f"/api/v1/namespaces/{env.ns}/pods/done/status", {"status": {"phase": "Failed"}})
    with env.scheduler():
        env.gang("big", 11, cpu="3")
        procs.until("an event", 30, lambda: env.events("FailedScheduling"))
        findings = {f["check"]: f["message"] for f in output(env, "doctor")["findings"]}
        assert "10 of 11 required pods fit" in findings["unschedulable"], findings
        assert "FailedScheduling" in findings["failed-scheduling"], findings
        assert findings["members"] == "11 Pending, 0 Running, 0 Succeeded, 1 Failed", findings
        fix = next(f for f in output(env, "explain")["fixes"] if f["kind"] == "lowerMinCount")
        env.plane.kubectl(*shlex.split(fix["commands"][0])[1:])
        env.wait_bound(10, "big")
