"""A Job's restart hold outlasts a change of leader, and the commands show it."""
import re
import time

from harness import hollow, procs
from harness.api import GROUPS
from harness.env import CPU, PODS, condition
from harness.tap import Skip, test
from test_job import job
from test_leader import QUICK, holder, pair

RESTARTING, HELD = "scheduling.muster/Restarting", "held for a restarting gang"


def running(env, name):
    return [p for p in env.pods(f"{name}-") if p["status"]["phase"] == "Running"]


def nodes_of(env, name):
    return {p["spec"]["nodeName"] for p in running(env, name)}


def start_job(env, name, size, native=False):
    """Each pod takes a node. It seems to have run for an hour, since a hold lasts no longer than that."""
    body = job(name, size, str(CPU), 3600)
    if not native:
        del body["spec"]["scheduling"]
        body["metadata"]["annotations"] = {"scheduling.muster/gang": "true"}
    env.api.create(f"/apis/batch/v1/namespaces/{env.ns}/jobs", body)
    procs.until(f"{name} runs", 60, lambda: len(running(env, name)) == size)
    start = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600))
    for pod in running(env, name):
        env.api.patch(f"{PODS.format(env.ns)}/{pod['metadata']['name']}/status", {"status": {"startTime": start}})
    return nodes_of(env, name)


def lose_two(env, name):
    """The Job controller replaces them after 20 s."""
    for pod in running(env, name)[:2]:
        hollow.report(env.api, pod, "Failed", False)


def carriers(env):
    groups = env.api.items(f"{GROUPS}/namespaces/{env.ns}/podgroups")
    return [item for item in groups + env.pods() if condition(item, RESTARTING)[0] == "True"]


def muster(env, *words):
    return " ".join(procs.run([env.command[0], *words, "--kubeconfig", env.plane.kubeconfig], check=False).split())


@test("Jobs that have lost two pods keep their nodes when the leader is killed, and when it is replaced")
def restart_outlasts_leaders(env):
    if env.stand_in:
        raise Skip("kube-scheduler holds nothing")
    env.namespace()
    with env.scheduler():
        # The condition is on a running pod, on a PodGroup and on a failed pod.
        before = {"train": start_job(env, "train", 4), "native": start_job(env, "native", 4, native=True),
                  "pair": start_job(env, "pair", 2)}
    first, second = pair(env)
    env.pod("small")
    procs.until("the small pod waits", 30, lambda: env.pod_condition("small")[0] == "False")
    for name in before:
        lose_two(env, name)
    procs.until("the holds are stored", 30, lambda: len(carriers(env)) == 3)
    procs.until("the small pod names them", 30, lambda: HELD in env.pod_condition("small")[2])
    assert first.gauges("muster_restart_held_pods") == {"": 6}
    snapshot = env.plane.path("restart.yaml")
    with open(snapshot, "w", encoding="utf-8") as out:
        out.write(procs.run([env.command[0], "snapshot", "--redact", "--kubeconfig", env.plane.kubeconfig]))
    texts = [muster(env, "explain", "pod/small", "-n", env.ns)]
    top = muster(env, "top", "nodes")

    def change_leader(end, probe):
        last = holder(env)
        end()
        procs.until("another instance leads", 30, lambda: holder(env) not in ("", last))
        env.pod(probe)
        procs.until("it has tried a new pod", 30, lambda: env.pod_condition(probe)[0])
        env.note(f"{probe}: {env.pod_condition(probe)[2]}")
        assert not env.bound("small")

    change_leader(first.kill, "small-after-kill")
    env.add_scheduler(flags=QUICK, supervised=False)
    change_leader(second.stop, "small-after-rollout")

    def offline(*words):
        return " ".join(procs.run([env.command[0], *words, "-n", env.ns, "-f", snapshot], check=False).split())

    texts.append(offline("explain", "pod/small"))
    for name in before:
        for text in texts:
            assert re.search(rf"restart of job/{env.ns}/{name}: 2 pods, [^:]*, until 2", text), text
        assert f"job/{env.ns}/{name} restart " in top, top
        text = offline("explain", f"job/{name}")
        assert "restarting: capacity for 2 lost pods is held" in text, text
    status, doctor = offline("status"), offline("doctor")
    assert status.count(" Restarting: ") == 3, status
    assert "0 blockers" in doctor, doctor

    procs.until("the gangs run on their nodes", 90, lambda: {name: nodes_of(env, name) for name in before} == before)
    procs.until("the conditions end", 30, lambda: not carriers(env))
    procs.until("the small pod names no hold", 30, lambda: HELD not in env.pod_condition("small")[2])
    env.check_permissions()
