"""Allocations of GPU hours, with the chart's role and real failovers."""
import contextlib
import json
import time

from harness import procs
from harness.charts import NAMESPACE
from harness.tap import Skip, test
from test_accounts import ACCOUNTS, GPU, Site

USAGE = f"/api/v1/namespaces/{NAMESPACE}/configmaps/muster-queue-usage"
SPENT = 'queue "vision" has spent its allocation of 0.01 GPU hours, which renews on '


def allocate(site: Site, hours: float) -> None:
    queues = [{"name": "vision", "namespaces": [site.env.ns], "allocation": hours, "whenSpent": "Close"}]
    site.env.api.patch(f"/api/v1/namespaces/{NAMESPACE}/configmaps/muster-queues",
                       {"data": {"queues.yaml": json.dumps(queues)}})


def submit(env, name: str) -> None:
    spec = {"schedulerName": "muster", "restartPolicy": "Never", "terminationGracePeriodSeconds": 0,
            "containers": [{"name": "c", "image": "pause", "resources": {"limits": {GPU: 1}}}]}
    env.api.create(f"/apis/batch/v1/namespaces/{env.ns}/jobs",
                   {"metadata": {"name": name}, "spec": {"template": {"spec": spec}}})


def is_held(env, name: str) -> bool:
    pods = env.pods(name)
    assert not any(pod["spec"].get("nodeName") for pod in pods), pods
    return any(SPENT in one.get("message", "") for pod in pods for one in pod["status"].get("conditions", []))


def spent_seconds(env) -> int:
    text = env.api.get(USAGE)["data"].get("spending.json") or '{"teams": {}}'
    return sum(used for pools in json.loads(text)["teams"].values() for used, _ in pools.values())


@test("a team that has spent its allocation stays closed under a new leader or damaged accounts, until it gets more")
def allocation_is_spent(env):
    if env.stand_in:
        raise Skip("kube-scheduler has no allocations")
    with contextlib.ExitStack() as undo:
        site = Site(env, undo)
        site.install()
        allocate(site, 0.01)
        site.lead()
        site.start("first", 6)
        time.sleep(7)
        site.leader.stop()  # Its last write stands for the one that is due after five minutes.
        site.lead()
        procs.until("the spending is published", 30, lambda: spent_seconds(env) >= 36)
        procs.until("the leader knows", 30, lambda: "Allocation spent" in site.leader.tail(500))
        submit(env, "second")
        procs.until("the new job is held", 30, lambda: is_held(env, "second"))

        site.leader.kill()
        submit(env, "third")
        site.lead()
        procs.until("the next leader holds both", 30, lambda: is_held(env, "third") and is_held(env, "second"))
        assert env.pods("first")[0]["spec"]["nodeName"]
        for command in ["top", "queues"], ["jobs", "-n", env.ns], ["explain", "-n", env.ns, "job/third"]:
            text = procs.run([env.command[0], *command, "--kubeconfig", site.reader], check=False)
            assert "spent" in text, text

        raised = time.time()
        allocate(site, 1000)
        env.wait_bound(1, "second")
        env.wait_bound(1, "third")
        env.note(f"both jobs started {time.time() - raised:.1f} s after the larger allocation")

        site.delete("first")
        allocate(site, 0.01)
        procs.until("it is spent again", 30, lambda: "Allocation spent" in site.leader.tail(500))
        submit(env, "fourth")
        procs.until("that job is held", 30, lambda: is_held(env, "fourth"))
        assert "Failed to write object" not in site.leader.tail(500), site.leader.tail(500)
        site.leader.kill()
        env.api.patch(ACCOUNTS, {"data": {"accounts.json": "{"}})
        site.lead()
        procs.until("the log tells", 30, lambda: "is damaged in the key accounts.json" in site.leader.tail(500))
        submit(env, "fifth")
        procs.until("the last count holds both", 30, lambda: is_held(env, "fifth") and is_held(env, "fourth"))
        assert spent_seconds(env) >= 36
        allocate(site, 1000)
        env.wait_bound(1, "fourth")
