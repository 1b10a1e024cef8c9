"""A secret in a tenant's objects reaches no file that users share, no log and no Event."""
import json
import re
from pathlib import Path

from harness import procs
from harness.env import GROUPS
from harness.tap import test

SECRET = "hunter2"


def manifests(namespace):
    meta = {"namespace": namespace, "annotations": {"acme.example/token": SECRET}}
    yield {"apiVersion": GROUPS.removeprefix("/apis/"), "kind": "PodGroup", "metadata": meta | {"name": "g"},
           "spec": {"schedulingPolicy": {"gang": {"minCount": 1}}}}
    for name, cpu, more in ("fits", "1", {}), ("waits", "999", {"schedulingGroup": {"podGroupName": "g"}}):
        container = {"name": "c", "image": f"ann:{SECRET}@registry.example/fit?token={SECRET}",
                     "command": ["fit", SECRET], "env": [{"name": "TOKEN", "value": SECRET}],
                     "resources": {"requests": {"cpu": cpu}}}
        yield {"apiVersion": "v1", "kind": "Pod", "metadata": meta | {"name": name},
               "spec": {"schedulerName": "muster", "terminationGracePeriodSeconds": 0,
                        "containers": [container], **more}}


@test("no snapshot, report, recording, log or Event has a planted secret, and recordings are private")
def planted_secret(env):
    env.namespace()
    recording, applied = Path(env.plane.path("planted.jsonl")), Path(env.plane.path("planted.json"))
    with env.scheduler(flags=("--record", str(recording))):
        pass
    applied.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": list(manifests(env.ns))}))
    with env.scheduler(flags=("--record", str(recording), "-v=6")) as scheduler:
        env.plane.kubectl("apply", "-f", str(applied))
        env.wait_bound(1, "fits")
        procs.until("the other pod is refused", 60, lambda: env.events("FailedScheduling", "waits"))
    assert scheduler.logged("pod/fits") and not scheduler.logged(SECRET)

    def muster(*words):
        return procs.run([env.command[0], *words, "--kubeconfig", env.plane.kubeconfig], check=False)

    assert SECRET in muster("snapshot", "--redact=false")
    for what, text in {"snapshot": muster("snapshot"), "report": muster("simulate", "-o", "html"),
                       "recording": recording.read_text(),
                       "Events": json.dumps(env.api.items(f"/api/v1/namespaces/{env.ns}/events"))}.items():
        assert "waits" in text and env.ns in text, what
        assert not (found := re.findall(rf".{{0,80}}(?:{SECRET}|last-applied)", text)), (what, found)
    assert [file.stat().st_mode & 0o777 for file in recording.parent.glob("planted.jsonl*")] == [0o600, 0o600]
