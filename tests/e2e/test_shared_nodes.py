"""muster and the real kube-scheduler compete for the GPUs of one node."""
import contextlib
import time
from pathlib import Path

from harness import hollow, procs, sweeps
from harness.env import PODS
from harness.sweeps import kube_scheduler
from harness.tap import Skip, test
from harness.trials import PLAIN, own_plane

GPU, NODE, NODE_GPUS = "nvidia.com/gpu", "node-0", 8
JOBS = "/apis/batch/v1/namespaces/{}/jobs"
CAMPAIGN_ROUNDS = 20


def spec(gpus, **more):
    return {"restartPolicy": "Never", "terminationGracePeriodSeconds": 0, **more,
            "containers": [{"name": "c", "image": "pause", "resources": {"limits": {GPU: str(gpus)}}}]}


def add_pod(env, name, gpus, **more):
    env.api.create(PODS.format(env.ns), {"metadata": {"name": name}, "spec": spec(gpus, **more)})


def remove_pod(env, name):
    env.api.delete(f"{PODS.format(env.ns)}/{name}", 0)


def add_gang(env, name, **more):
    env.api.create(JOBS.format(env.ns), {
        "metadata": {"name": name, "annotations": {"scheduling.muster/gang": "true"}},
        "spec": {"parallelism": 2, "completions": 2, "completionMode": "Indexed",
                 "template": {"spec": spec(4, schedulerName="muster", **more)}}})


def wait_running(env, prefix, count):
    def running():
        pods = [p for p in env.pods(prefix) if p["status"]["phase"] == "Running"]
        return len(pods) == count and pods
    return procs.until(f"{count} pods {prefix}* run", 90, running)


def wait_unschedulable(env, count):
    procs.until(f"{count} pods are unschedulable", 90, lambda: count == sum(
        c.get("reason") == "Unschedulable" for p in env.pods() for c in p["status"].get("conditions", [])))


@contextlib.contextmanager
def gpu_node(env):
    def offer(count):
        env.api.patch(f"/api/v1/nodes/{NODE}/status",
                      {"status": {"capacity": {GPU: count}, "allocatable": {GPU: count}}})
    if env.stand_in:
        raise Skip("kube-scheduler does not wait for other schedulers")
    env.namespace()
    configuration = env.configuration
    offer(str(NODE_GPUS))
    try:
        yield
    finally:
        env.configuration = configuration
        offer(None)


def last_bound(env, version):
    """Of the three pods that were bound after this version, a kubelet would refuse the last."""
    names = set()
    for _, pod in env.api.watch(PODS.format(env.ns), version):
        if pod["spec"].get("nodeName") and pod["metadata"]["name"] != "blocker":
            names.add(pod["metadata"]["name"])
        if len(names) == 3:
            return pod["metadata"]["name"]
    raise AssertionError(f"the watch has ended after {names}")


def race(env, gang):
    """Returns the name of the pod that was too much for the node, or None. The gang must run in the end."""
    add_pod(env, "blocker", NODE_GPUS, nodeName=NODE)
    wait_running(env, "blocker", 1)
    add_gang(env, gang)
    add_pod(env, "rival", 1)
    wait_unschedulable(env, 3)
    version = env.api.get(PODS.format(env.ns))["metadata"]["resourceVersion"]
    remove_pod(env, "blocker")
    procs.until("a scheduler has used the node", 60, lambda: env.bound("rival") or len(env.bound(gang)) == 2)
    time.sleep(0.5)  # Bindings that are in flight arrive.
    excess = last_bound(env, version) if env.bound("rival") and env.bound(gang) else None
    if excess:
        wait_running(env, excess, 1)
        hollow.refuse(env.api, env.ns, excess, hollow.now())
    remove_pod(env, "rival")
    wait_running(env, gang, 2)
    env.api.call("DELETE", f"{JOBS.format(env.ns)}/{gang}", {"propagationPolicy": "Background"})
    procs.until("the gang is gone", 60, lambda: not env.pods())
    return excess


def allow_for_load(env):
    """Only the campaign depends on how fast kube-scheduler is."""
    if env.rounds < CAMPAIGN_ROUNDS:
        env.configuration += "  pluginConfig: [{name: GangScheduling, args: {waitForOtherSchedulers: 30s}}]\n"


@test("a gang and a pod of kube-scheduler wait for one node, and do not both get it")
def shared_node_race(env):
    with gpu_node(env):
        allow_for_load(env)
        recording = env.plane.path("shared.jsonl")
        with kube_scheduler(env), env.scheduler(flags=("--record", recording)):
            refused = [name for i in range(env.rounds) if (name := race(env, f"gang{i}"))]
        result = (f"{len(refused)} of {env.rounds} rounds overcommitted the node; "
                  f"{sum(name != 'rival' for name in refused)} gangs lost a member and recovered")
        env.note(result)
        assert len(refused) <= env.rounds // CAMPAIGN_ROUNDS, result
        procs.run([env.command[0], "simulate", "--replay", recording])


def free_one_gpu(env):
    """Ends the oldest task, and returns the pods that were given its GPU."""
    procs.until("tasks wait under both schedulers", 90, lambda: {"muster", "default-scheduler"} == {
        p["spec"]["schedulerName"] for p in sweeps.waiting(env, env.ns)})
    before = sorted(sweeps.holding(env, env.ns), key=lambda p: p["metadata"]["creationTimestamp"])
    known = {p["metadata"]["uid"] for p in before}

    def newcomers():
        return [p for p in sweeps.holding(env, env.ns) if p["metadata"]["uid"] not in known]
    sweeps.finish(env, before[:1])
    procs.until("a scheduler has used the GPU", 60, newcomers)
    time.sleep(0.5)  # Bindings that are in flight arrive.
    winner, *excess = newcomers()
    for pod in excess:
        env.api.delete(f"{PODS.format(env.ns)}/{pod['metadata']['name']}", 0)
    return [winner, *excess]


@test("one-GPU tasks wait under both schedulers, and no freed GPU is given away twice")
def shared_node_sweeps(outer):
    """Under WorkloadWithJob, kube-scheduler would treat each Job as a group, and back off too long to compete."""
    with own_plane(outer, PLAIN) as env, gpu_node(env):
        env.rounds = outer.rounds
        allow_for_load(env)
        with kube_scheduler(env), env.scheduler():
            sweeps.submit(env, env.ns, "ours", NODE_GPUS + 4, schedulerName="muster")
            wait_running(env, "ours", NODE_GPUS)
            sweeps.submit(env, env.ns, "theirs", NODE_GPUS + 4)
            rounds = [free_one_gpu(env) for _ in range(env.rounds)]
            twice = sum(len(pods) > 1 for pods in rounds)
            ours = sum(pods[0]["spec"]["schedulerName"] == "muster" for pods in rounds if len(pods) == 1)
            result = f"{twice} of {env.rounds} freed GPUs were bound twice; muster alone got {ours}"
            env.note(result)
            assert not twice, result
            assert 2 * ours < env.rounds, f"kube-scheduler has hardly competed: {result}"
            env.api.call("DELETE", f"{JOBS.format(env.ns)}/theirs", {"propagationPolicy": "Background"})
            wait_running(env, "ours", NODE_GPUS)


@test("a pod without a scheduler stops no gang; a refused member is replaced, and the commands name the cause")
def shared_node_refusal(env):
    with gpu_node(env), env.scheduler():
        add_pod(env, "orphan", 1, schedulerName="made-up")
        add_gang(env, "gang")
        member = wait_running(env, "gang", 2)[0]["metadata"]["name"]
        add_pod(env, "rival", 1, nodeName=NODE)
        hollow.refuse(env.api, env.ns, member, wait_running(env, "rival", 1)[0]["status"]["startTime"])
        wait_unschedulable(env, 1)
        for command in ("doctor", "explain"):
            said = procs.run([env.command[0], command, "job/gang", "-n", env.ns,
                              "--kubeconfig", env.plane.kubeconfig], check=False)
            assert (f"was refused by the kubelet of node {NODE}: UnexpectedAdmissionError, just as a second "
                    f"scheduler, default-scheduler, put pod {env.ns}/rival there") in " ".join(said.split()), said
        remove_pod(env, "rival")
        wait_running(env, "gang", 2)


@test("a gang evicts only once if kube-scheduler puts the replacement on its node, and the commands say why it waits")
def shared_node_lost_race(env):
    def has_given_up():
        return all("dedicatedNodes" in str(p["status"]) and not p["status"].get("nominatedNodeName")
                   for p in env.pods("gang"))

    with gpu_node(env), kube_scheduler(env), env.scheduler():
        env.api.create("/apis/scheduling.k8s.io/v1/priorityclasses", {"metadata": {"name": env.ns}, "value": 10})
        # The finalizer keeps the victim on its node until the replacement is there.
        env.api.create(PODS.format(env.ns), {"metadata": {"name": "victim", "finalizers": ["example.com/slow"]},
                                             "spec": spec(1)})
        wait_running(env, "victim", 1)
        add_gang(env, "gang", priorityClassName=env.ns)
        procs.until("the victim is evicted", 60, lambda: env.pods("victim")[0]["metadata"].get("deletionTimestamp"))
        add_pod(env, "replacement", 1)
        wait_running(env, "replacement", 1)
        env.api.patch(f"{PODS.format(env.ns)}/victim", {"metadata": {"finalizers": None}})
        procs.until("the gang has given up the node", 60, has_given_up)
        live, snapshot = ["--kubeconfig", env.plane.kubeconfig], Path(env.plane.path("lost-race.yaml"))
        snapshot.write_text(procs.run([env.command[0], "snapshot", "--redact", *live]))
        for source in (live, ["-f", str(snapshot)]):
            for command, verdict in (("doctor", "1 blocker"), ("explain", "does not repeat")):
                said = procs.run([env.command[0], command, "job/gang", "-n", env.ns, *source], check=False)
                assert all(text in " ".join(said.split()) for text in (verdict, "Helm value dedicatedNodes")), said
        assert not env.pods("replacement")[0]["metadata"].get("deletionTimestamp")
        remove_pod(env, "replacement")
        wait_running(env, "gang", 2)
