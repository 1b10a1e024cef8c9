"""A live explain and its snapshots quote the same evidence, and the scheduler keeps none of it."""
import json
from pathlib import Path

from harness import hollow, procs
from harness.env import PODS
from harness.tap import test


def workload(env, plural, name, limits, **spec):
    labels = {"app": name}
    env.api.create(f"/apis/apps/v1/namespaces/{env.ns}/{plural}", {"metadata": {"name": name}, "spec": {
        "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": {
            "schedulerName": "muster", **spec,
            "containers": [{"name": "c", "image": "pause", "resources": {"limits": limits}}]}}}})


def report(env, prefix, phase, reason, **status):
    """Writes a status as a kubelet would, once the hollow one has written its own."""
    pod, = procs.until(f"{prefix} runs", 60, lambda: [p for p in env.pods(prefix) if p["status"]["phase"] == "Running"])
    env.api.patch(f"{PODS.format(env.ns)}/{pod['metadata']['name']}/status", {"status": {
        "phase": phase, "conditions": [{"type": "Ready", "status": "False"}],
        "containerStatuses": [{"name": "c", "image": "pause", "state": {"waiting": {"reason": reason}}, **status}]}})
    return pod["metadata"]["name"]


def answers(env, *source):
    lines = procs.run([env.command[0], "explain", "-n", env.ns, "-o", "json", *source], check=False).splitlines()
    entries = [json.loads(line) for line in lines if line.startswith("{")]
    return {e["job"]: (e["cause"], e.get("advice"), [fix.get("editNotes") for fix in e["fixes"]]) for e in entries}


@test("explain and its snapshots agree on a pod that cannot start, a crashing device plugin and a Deployment")
def evidence_in_snapshots(env):
    env.namespace()
    live, recording = ("--kubeconfig", env.plane.kubeconfig), env.plane.path("evidence.jsonl")
    try:
        with env.scheduler(flags=("--record", recording)):
            env.pod("stuck")
            workload(env, "daemonsets", "acme-plugin", {},
                     nodeSelector={"kubernetes.io/hostname": env.hollow.nodes[0]})
            report(env, "stuck", "Pending", "ContainerCreating")
            plugin = report(env, "acme-plugin", "Running", "CrashLoopBackOff", restartCount=5,
                            lastState={"terminated": {"exitCode": 1}})
            env.api.create(f"/api/v1/namespaces/{env.ns}/events", {
                "metadata": {"name": "mount"}, "type": "Warning", "reason": "FailedMount", "message": "no such share",
                "lastTimestamp": hollow.now(), "involvedObject": {"kind": "Pod", "namespace": env.ns, "name": "stuck"}})
            workload(env, "deployments", "serve", {"acme.io/npu": "1"})
            workload(env, "deployments", "wide", {"cpu": "5"})
            procs.until("two refusals", 60,
                        lambda: all(env.events("FailedScheduling", name) for name in ("serve", "wide")))

        seen = answers(env, *live)
        assert "ContainerCreating: FailedMount: no such share" in seen["pod/stuck"][0], seen
        assert "CrashLoopBackOff after 5 restarts" in seen["deployment/serve"][0], seen
        assert f"kubectl logs -n {env.ns} pod/{plugin} -c c --previous" in seen["deployment/serve"][1], seen
        assert "deployment/wide" in str(seen["deployment/wide"][2]), seen
        for flags in (["--redact=false"], []):
            snapshot = Path(env.plane.path("evidence.yaml"))
            snapshot.write_text(procs.run([env.command[0], "snapshot", *flags, *live]))
            assert answers(env, "-f", str(snapshot)) == seen, (flags, answers(env, "-f", str(snapshot)), seen)

        # A recording has every object as the scheduler has decoded it: with waiting reasons, and without Events.
        recorded = Path(recording).read_text()
        assert plugin in recorded and "CrashLoopBackOff" in recorded
        assert "no such share" not in recorded
        env.check_permissions()  # Its role does not allow it to read Events.
    finally:
        for plural in ("deployments", "daemonsets"):
            env.api.delete(f"/apis/apps/v1/namespaces/{env.ns}/{plural}")
