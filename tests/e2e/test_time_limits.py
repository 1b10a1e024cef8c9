"""Two Jobs take turns under the maxRuntime of their queue."""
import time

from harness import hollow, procs
from harness.env import CPU, LEASE, PODS, condition
from harness.tap import test
from test_job import job
from test_leader import holder
from test_queues import LONG_LEASE, nodes, set_queues, team_queues

KEY, SIZE, LIMIT_S = "scheduling.muster/max-runtime", 2, 60


def submit(env, name, notes):
    body = job(name, SIZE, str(CPU), 3600)
    body["spec"]["template"]["metadata"] = {"annotations": notes}
    rule = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}
    body["spec"]["podFailurePolicy"] = {"rules": [rule]}
    env.api.create(f"/apis/batch/v1/namespaces/{env.ns}/jobs", body)


def turn_of(env, name, other):
    def begun():
        # With a podFailurePolicy, the Job keeps an evicted pod until a kubelet reports its end.
        for pod in env.bound(other):
            if "deletionTimestamp" in pod["metadata"] and pod["status"]["phase"] == "Running":
                hollow.report(env.api, pod, "Failed", False)
        return len(env.bound(name)) == SIZE and not env.bound(other)

    procs.until(f"{name} has its turn", 2 * LIMIT_S, begun)
    return time.monotonic()


@test("two Jobs take turns under a time limit, and a new leader keeps the start and the declared time")
def time_limit_turns(env):
    with team_queues(env):
        set_queues(env, a={"maxRuntime": "1h", "limit": nodes(SIZE)})
        first = env.add_scheduler(flags=LONG_LEASE, supervised=False)
        procs.until("the first instance leads", 30, lambda: holder(env))
        submit(env, "one", {KEY: "1m"})
        starts = [turn_of(env, "one", "two")]
        submit(env, "two", {})
        for pod in env.pods("one"):
            env.api.patch(f"{PODS.format(env.ns)}/{pod['metadata']['name']}",
                          {"metadata": {"annotations": {KEY: None}}})
        procs.until("the declared time is stored", 30,
                    lambda: all(condition(p, "scheduling.muster/Runtime")[2] == "1m0s" for p in env.pods("one")))
        time.sleep(LIMIT_S / 2)
        first.kill()
        env.api.delete(LEASE)
        env.add_scheduler(flags=LONG_LEASE, supervised=False)
        starts.append(turn_of(env, "two", "one"))
        set_queues(env, a={"maxRuntime": "1m", "limit": nodes(SIZE)})
        starts.append(turn_of(env, "one", "two"))
        turns = starts[1] - starts[0], starts[2] - starts[1]
        env.note(f"the turns took {turns[0]:.0f} s and {turns[1]:.0f} s")
        # A clock that began anew with the leader would have added half a limit.
        assert min(turns) > LIMIT_S - 5 and turns[0] < 1.5 * LIMIT_S, turns
        env.check_room()
        env.check_permissions()
