"""Team queues, installed from deploy/overlays/team-queues. Each pod takes one of the ten nodes."""
import contextlib
import json
import os
import subprocess
import time
from collections.abc import Iterator
from typing import Any

from harness import procs
from harness.env import CPU, GROUPS, LEASE, PODS, SCHEDULER, Env, condition
from harness.proxy import FaultProxy
from harness.tap import Skip, test
from test_adapters import VOLCANO, install, pod_group
from test_leader import holder, pair

CONFIG_MAPS = "/api/v1/namespaces/kube-system/configmaps"
# A busy machine must not end the leader's term before the test does.
LONG_LEASE = ("--leader-elect-lease-duration=120s", "--leader-elect-renew-deadline=100s",
              "--leader-elect-retry-period=1s")
LABEL = "scheduling.muster/queue"
KAI_QUEUES = ("scheduling.run.ai", "v2")


def set_document(env: Env, text: str) -> None:
    env.api.patch(f"{CONFIG_MAPS}/muster-queues", {"data": {"queues.yaml": text}})


def set_queues(env: Env, **queues: dict[str, Any]) -> None:
    """The test's namespace may use all of them, unless they say otherwise."""
    set_document(env, json.dumps([{"name": name, "namespaces": [env.ns], **fields}
                                  for name, fields in queues.items()]))


def nodes(count: int) -> dict[str, int]:
    return {"cpu": count * CPU}


@contextlib.contextmanager
def team_queues(env: Env) -> Iterator[None]:
    if env.stand_in:
        raise Skip("kube-scheduler has no team queues")
    env.namespace()
    env.deploy("team-queues")
    try:
        yield
    finally:
        for one in env.schedulers:
            one.stop()
        env.plane.kubectl("delete", "-f", os.path.join(env.root, "deploy", "components", "queues", "rbac.yaml"))
        for name in ("muster-queues", "muster-queue-usage", "muster-accounts"):
            env.api.delete(f"{CONFIG_MAPS}/{name}")
        env.deploy("second-scheduler")


def add_pod(env: Env, name: str, queue: str, **spec: Any) -> None:
    env.pod(name, str(CPU), labels={LABEL: queue}, **spec)


def add_gang(env: Env, name: str, size: int, queue: str) -> None:
    env.group(name, size)
    for i in range(size):
        add_pod(env, f"{name}-{i}", queue, group=name)


def wait_held(env: Env, pod: str, text: str) -> None:
    procs.until(f"{pod} waits with {text!r}", 30, lambda: text in env.pod_condition(pod)[2])
    assert env.pod_condition(pod)[:2] == ("False", "NotReadyForScheduling")


def borrow_everything(env: Env) -> set[str]:
    """Queue a runs two gangs of five. Returns the UIDs of the one that its guarantee covers."""
    for name in ("first", "second"):
        add_gang(env, name, 5, "a")
        env.wait_bound(5, name)
    return uids(env, "first")


def uids(env: Env, prefix: str) -> set[str]:
    return {pod["metadata"]["uid"] for pod in env.bound(prefix)}


@test("a team reclaims its guarantee: one borrowing gang is evicted whole, and then waits")
def queues_reclaim(env: Env) -> None:
    with team_queues(env):
        set_queues(env, a={"guarantee": nodes(5)}, b={"guarantee": nodes(5)})
        recording = env.plane.path("queues-recording")
        with env.scheduler(flags=("--record", recording)):
            covered = borrow_everything(env)
            add_gang(env, "owner", 3, "b")
            env.wait_bound(3, "owner")
            procs.until("the borrower is gone", 30, lambda: not env.pods("second"))
            add_gang(env, "second", 5, "a")
            procs.until("it is attempted again", 30, lambda: env.pod_condition("second-4")[0] == "False")
            assert not env.bound("second") and len(env.bound("owner")) == 3 and uids(env, "first") == covered
            usage = env.api.get(f"{CONFIG_MAPS}/muster-queue-usage")
            assert json.loads(usage["data"]["args"])["reclaim"] == "Guarantee", usage
        procs.run([env.command[0], "simulate", "--replay", recording])
        env.check_room()
        env.check_permissions()


@test("a covered pod shares a node with a borrower: it stays, and the team that needs the whole node hears why")
def queues_covered_job_stays(env: Env) -> None:
    def muster(*words: str) -> str:
        command = [env.command[0], *words, "--kubeconfig", env.plane.kubeconfig, "-n", env.ns]
        return " ".join(subprocess.run(command, capture_output=True, text=True, check=False).stdout.split())

    with team_queues(env):
        set_queues(env, a={"guarantee": {"cpu": CPU // 2}}, b={"guarantee": nodes(1)},
                   c={"guarantee": {"cpu": 9 * (CPU - 1)}})
        with env.scheduler():
            for i in range(9):  # These leave too little of nine nodes for any other pod.
                env.pod(f"rest-{i}", str(CPU - 1), labels={LABEL: "c"})
            env.wait_bound(9, "rest")
            for name in "half-covered", "half-late":
                env.pod(name, str(CPU // 2), labels={LABEL: "a"})
                env.wait_bound(1, name)
            halves = uids(env, "half")
            add_pod(env, "owner", "b")
            procs.until("the owner's Event", 60, lambda: env.events("WaitingToStart", "owner"))
            note = env.events("WaitingToStart", "owner")[0]["note"]
            assert "another team's guarantee protects" in note and "half-" not in note, note
            said = muster("explain", "pod/owner")
            assert "guaranteed jobs are protected" in said, said
            assert f"pod/{env.ns}/half-covered, which a guarantee protects (protectCovered)" in said, said
            assert "protectCovered: false" in said, said
            assert "safe from other teams" in muster("explain", "pod/half-covered")
            assert uids(env, "half") == halves and not env.bound("owner") and not env.events("Preempted")
            env.api.delete(f"{PODS.format(env.ns)}/half-covered?gracePeriodSeconds=0")
            env.api.delete(f"{PODS.format(env.ns)}/half-late?gracePeriodSeconds=0")
            env.wait_bound(1, "owner")
        env.check_room()
        env.check_permissions()


@test("reading every page of both instances changes no decision: their recordings replay without the reads")
def queues_read_on_both_instances(env: Env) -> None:
    pages = ("/metrics", "/metrics/slis", "/metrics/resources", "/configz", "/healthz", "/livez", "/readyz")

    def read_all(instances: list[Any]) -> None:
        for one in instances:
            for page in (*pages, f"/debug/explain/{env.ns}/next-ana", f"/debug/explain/{env.ns}/next-bo"):
                procs.until(page, 15, lambda one=one, page=page: one.get(page, token=env.plane.token)[0] == 200)

    with team_queues(env):
        set_queues(env, a={})
        first = env.add_scheduler(flags=LONG_LEASE, supervised=False)
        procs.until("the first instance leads", 30, lambda: holder(env))
        second = env.add_scheduler(flags=LONG_LEASE, supervised=False)
        add_gang(env, "running", 10, "a")
        env.wait_bound(10, "running")
        for user in "ana", "bo":
            env.pod(f"next-{user}", str(CPU), labels={LABEL: "a", "scheduling.muster/user": user})
        for i in range(4):
            add_gang(env, f"waiting{i}", 2, "a")
            read_all([first, second])
            set_queues(env, a={"limit": nodes(20 + i)})
        first.kill()
        env.api.delete(f"{PODS.format(env.ns)}/running-0?gracePeriodSeconds=0")
        read_all([second])
        env.api.delete(LEASE)
        env.wait_bound(1, "next")
        read_all([second])


@test("SIGKILL of the leader in the middle of a reclaim: the second instance finishes it, and takes no more")
def queues_leader_killed(env: Env) -> None:
    with team_queues(env):
        set_queues(env, a={"guarantee": nodes(5)}, b={"guarantee": nodes(5)})

        def rule(method: str, path: str) -> dict[str, int] | None:
            """The rehearsal passes, but only two of the five victims can then be deleted."""
            deletes = method == "DELETE" and "dryRun=All" not in path
            stuck = deletes and path.split("?")[0].endswith(("second-2", "second-3", "second-4"))
            return {"status": 503} if stuck else None
        proxy = FaultProxy(env.plane, rule)
        env.proxies.append(proxy)
        first = env.add_scheduler(flags=LONG_LEASE, supervised=False, server=f"https://127.0.0.1:{proxy.port}")
        leader = procs.until("the first instance leads", 30, lambda: holder(env))
        env.add_scheduler(flags=LONG_LEASE, supervised=False)
        covered = borrow_everything(env)
        add_gang(env, "owner", 3, "b")
        procs.until("two victims are gone", 30, lambda: len(env.pods("second")) == 3, every=0.05)
        assert first.program.alive and holder(env) == leader
        first.kill()
        assert not env.bound("owner") and len(env.pods("second")) == 3
        env.api.delete(LEASE)
        env.wait_bound(3, "owner")
        procs.until("the rest of the borrower is gone", 30, lambda: not env.pods("second"))
        assert uids(env, "first") == covered
        env.check_binds()
        env.check_room()


@test("queues are edited live; an invalid edit and a changed label leave the limit in force, also after a restart")
def queues_edited(env: Env) -> None:
    def invalid_events() -> list[str]:
        events = env.api.items("/apis/events.k8s.io/v1/namespaces/kube-system/events")
        return [e["note"] for e in events if e.get("reason") == "InvalidQueue"]

    with team_queues(env):
        set_queues(env, a={"limit": nodes(1)}, b={}, other={"namespaces": ["other"]})
        with env.scheduler():
            add_pod(env, "one", "a")
            env.wait_bound(1)
            add_pod(env, "two", "a")
            add_pod(env, "intruder", "other")
            wait_held(env, "two", "limit 4")
            wait_held(env, "intruder", "may not use queue")
            set_queues(env, a={"limit": nodes(2)}, b={})
            env.wait_bound(1, "two")

            set_document(env, "- name: a\n  limits: {cpu: 40}\n")
            notes = procs.until("an Event names the mistake", 30, invalid_events)
            assert 'line 2 of queues.yaml: queue "a": unknown field "limits"' in notes[0], notes
            one = f"{PODS.format(env.ns)}/one"
            env.api.patch(one, {"metadata": {"labels": {LABEL: "b"}}})
            procs.until("the queue is recorded", 30,
                        lambda: condition(env.api.get(one), "scheduling.muster/Queue")[2] == "a")
            add_pod(env, "three", "a")
            wait_held(env, "three", "limit 8")
        with env.scheduler():
            add_pod(env, "four", "a")
            wait_held(env, "four", "used 8")
        env.api.delete(f"{CONFIG_MAPS}/muster-queue-usage")
        with env.scheduler():
            add_pod(env, "five", "a")
            wait_held(env, "five", "line 2 of queues.yaml")
            set_queues(env, a={"limit": nodes(2)}, b={})
            wait_held(env, "five", "used 8")
            assert len(env.bound()) == 2
        env.check_permissions()


@test("Volcano's Queues: a PodGroup stays Pending while its queue is full or closed, and status.allocated is kept")
def queues_of_volcano(env: Env) -> None:
    def phase(name: str) -> str:
        return str(env.api.get(f"{groups}/{name}").get("status", {}).get("phase", "Pending"))

    def wait_refused(text: str) -> None:
        procs.until(f"an Event says {text!r}", 30, lambda: any(text in e["note"] for e in env.events("NotEnqueued")))
        assert phase("waiting") == "Pending"

    with team_queues(env):
        try:
            groups = install(env, *VOLCANO)
            queues = install(env, *VOLCANO, "Queue", "Cluster", subresources={"status": {}})
            env.api.create(queues, {"apiVersion": "/".join(VOLCANO), "kind": "Queue", "metadata": {"name": "q"},
                                    "spec": {"capability": nodes(1)}})
            env.api.patch(f"{queues}/q/status", {"status": {"state": "Open", "allocated": {"stale.io/gpu": "16"}}})
            for name in ("running", "waiting"):
                env.api.create(groups, pod_group(VOLCANO, name, minMember=1, queue="q", minResources=nodes(1)))
            env.pod("running-0", str(CPU), schedulerName="volcano", nodeName="node-0")
            env.api.patch(f"{PODS.format(env.ns)}/running-0",
                          {"metadata": {"annotations": {"scheduling.k8s.io/group-name": "running"}}})
            env.configuration = env.configuration.replace("source: ConfigMap", "source: Volcano").replace(
                f"schedulerName: {SCHEDULER}", "schedulerName: volcano")
            with env.scheduler():
                wait_refused("limit of 4 cpu")
                procs.until("the Queue shows its usage", 30, lambda: env.api.get(f"{queues}/q")["status"]["allocated"]
                            == {"cpu": "4", "memory": "64Mi", "pods": "1"})
                env.api.patch(f"{queues}/q/status", {"status": {"state": "Closed"}})
                env.api.patch(f"{queues}/q", {"spec": {"capability": nodes(2)}})
                wait_refused("is closed")
                env.api.patch(f"{queues}/q/status", {"status": {"state": "Open"}})
                procs.until("the group is admitted", 30, lambda: phase("waiting") == "Inqueue")
            env.check_permissions()
        finally:
            for plural in ("queues", "podgroups"):
                env.plane.kubectl("delete", "crd", f"{plural}.{VOLCANO[0]}", "--ignore-not-found")


@test("KAI's Queues: a limit holds a pod until the Queue is edited")
def queues_of_kai(env: Env) -> None:
    def resources(count: int) -> dict[str, Any]:
        unlimited = {"quota": -1, "limit": -1}
        return {"resources": {"cpu": {"quota": 0, "limit": 1000 * count * CPU}, "memory": unlimited, "gpu": unlimited}}

    with team_queues(env):
        try:
            queues = install(env, *KAI_QUEUES, "Queue", "Cluster")
            env.api.create(queues, {"apiVersion": "/".join(KAI_QUEUES), "kind": "Queue", "metadata": {"name": "q"},
                                    "spec": resources(1)})
            env.configuration = env.configuration.replace("source: ConfigMap", "source: KAI")
            with env.scheduler():
                add_pod(env, "one", "q")
                env.wait_bound(1)
                add_pod(env, "two", "q")
                wait_held(env, "two", "limit 4")
                env.api.patch(f"{queues}/q", {"spec": resources(2)})
                env.wait_bound(1, "two")
            env.check_permissions()
        finally:
            env.plane.kubectl("delete", "crd", f"queues.{KAI_QUEUES[0]}", "--ignore-not-found")


@test("reserved nodes and reserved room outlast a killed leader: nothing starts or is evicted until a job ends")
def queues_reservations_survive(env: Env) -> None:
    def facts(name: str) -> str:
        group = env.api.get(f"{GROUPS}/namespaces/{env.ns}/podgroups/{name}")
        return (condition(group, "scheduling.muster/Reserved") or ("", "", ""))[2].partition("[")[2]

    with team_queues(env):
        env.configuration = env.configuration.replace("      queues:", "      reserveAfter: 1s\n      queues:")
        set_queues(env, a={"limit": nodes(3)}, b={}, c={})
        first, _ = pair(env)
        for i, queue in enumerate("aabbbbbb"):
            add_pod(env, f"running-{i}", queue, activeDeadlineSeconds=1800 + 60 * i)
        env.wait_bound(8, "running")
        for name, size, queue in ("room", 3, "a"), ("nodes", 3, "c"):
            add_gang(env, name, size, queue)
            procs.until(f"{name} is reserved", 30, lambda name=name: facts(name).startswith(name))
        add_pod(env, "late-a", "a")
        add_pod(env, "late-b", "b")
        wait_held(env, "late-a", "keeps room")
        procs.until("the nodes keep a pod out", 30, lambda: "were reserved" in env.pod_condition("late-b")[2])
        before, leader = (uids(env, ""), facts("room"), facts("nodes")), holder(env)
        first.kill()
        procs.until("the second instance leads", 30, lambda: holder(env) not in ("", leader))
        add_pod(env, "last", "a")
        wait_held(env, "last", "keeps room")
        time.sleep(5)
        assert (uids(env, ""), facts("room"), facts("nodes")) == before
        assert not any("deletionTimestamp" in pod["metadata"] for pod in env.pods())
        env.api.delete(f"{PODS.format(env.ns)}/running-0?gracePeriodSeconds=0")
        env.wait_bound(3, "nodes")
        procs.until("the facts are gone", 40, lambda: not facts("nodes"))
        assert not env.bound("la")
        env.check_permissions()
