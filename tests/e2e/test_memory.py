"""The scheduler frees what deleted objects leave behind."""
import subprocess

from harness.env import PODS
from harness.tap import test
from test_safety import begin


@test("labels of deleted pods are freed, and a recording across collections replays")
def memory_symbols_are_collected(env):
    begin(env)
    recording = env.plane.path(f"{env.ns}.jsonl")
    with env.scheduler(flags=("-v=3", "--record", recording)) as scheduler:
        env.pod("waiting", nodeSelector={"arrives": "late"})
        for i in range(30):
            env.pod(f"p-{i}", labels={f"k-{i}-{k}": f"v-{i}-{k}" for k in range(500)})
            env.wait_bound(1, f"p-{i}")
            env.api.delete(f"{PODS.format(env.ns)}/p-{i}", grace=0)
        scheduler.wait_logged("Collected unused symbols")
        assert not scheduler.logged("freed=0 ")
        node = "/api/v1/nodes/" + env.api.items("/api/v1/nodes")[0]["metadata"]["name"]
        env.api.patch(node, {"metadata": {"labels": {"arrives": "late"}}})
        try:
            env.wait_bound(1, "waiting")
        finally:
            env.api.patch(node, {"metadata": {"labels": {"arrives": None}}})
    replay = subprocess.run([env.command[0], "simulate", "--replay", recording],
                            capture_output=True, text=True, check=False)
    assert replay.returncode == 0, replay
