"""`muster forecast` on a live cluster, compared with the starts that follow."""
import json
import subprocess
import time
from datetime import datetime

from harness import procs
from harness.env import CPU
from harness.tap import test
from test_job import job
from test_queues import LABEL, LONG_LEASE, nodes, set_queues, team_queues

SIZE = 5


def submit(env, name, queue, seconds):
    body = job(name, SIZE, str(CPU), seconds)
    body["spec"]["template"]["metadata"] = {"labels": {LABEL: queue}}
    body["spec"]["template"]["spec"].update(activeDeadlineSeconds=seconds + 5, terminationGracePeriodSeconds=5)
    body["spec"]["podFailurePolicy"] = {
        "rules": [{"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}]
    }
    env.api.create(f"/apis/batch/v1/namespaces/{env.ns}/jobs", body)
    procs.until(f"{name} has its pods", 30, lambda: len(env.pods(name)) == SIZE)


def expected_starts(env):
    words = [env.command[0], "forecast", "--kubeconfig", env.plane.kubeconfig, "-n", env.ns, "-o", "json"]
    items = json.loads(subprocess.run(words, capture_output=True, check=True).stdout)["items"]
    return {i["name"]: datetime.fromisoformat(i["expectedStart"].replace("Z", "+00:00")).timestamp() for i in items}


@test("jobs start within 30 s of their forecast: by a reclaim after minRuntime, and after another job")
def forecast_comes_true(env):
    with team_queues(env):
        set_queues(env, a={"guarantee": nodes(SIZE), "minRuntime": "1m"}, b={"guarantee": nodes(SIZE)})
        env.add_scheduler(flags=LONG_LEASE, supervised=False)
        for name in "own", "borrowed":
            submit(env, name, "a", 600)
            env.wait_bound(SIZE, name)
        for name in "first", "second":
            submit(env, name, "b", 60)
            time.sleep(1)
        expected, started = expected_starts(env), {}
        assert list(expected) == ["first", "second"], expected

        def all_started():
            started.update({name: time.time() for name in expected if name not in started and env.bound(name)})
            return len(started) == len(expected)

        procs.until("both jobs have started", 240, all_started)
        late = {name: round(started[name] - expected[name]) for name in expected}
        env.note(f"seconds after the forecast: {late}")
        assert max(map(abs, late.values())) <= 30, late
