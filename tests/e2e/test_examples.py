"""Every read-only command, on a cluster that has all the examples at once.

Each folder of examples/ gets its own namespaces. Of cluster-wide objects with one name, the first is kept.
"""
import contextlib
import json
import re
import subprocess
import time
import urllib.request
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from harness import procs
from harness.env import PODS, Env
from harness.hollow import Hollow
from harness.tap import Skip, test
from test_queues import LONG_LEASE

Object = dict[str, Any]
COMMANDS = ("jobs -A -o json", "explain -A", "explain -n pytorch job/torch-elastic", "forecast -A", "history -A",
            "doctor -A", "status -A -o wide", "top", "top groups -A", "top users -A", "top namespaces",
            "snapshot", "snapshot --redact", "preflight")
WITHOUT_CLUSTER = {"simulate", "config", "version", "completion", "help"}
# Eight of these hold all the examples, with room for more.
LARGE = {"cpu": "4000", "memory": "64Ti", "labels": {"size": "large"}, "extended": {"nvidia.com/gpu": "512"}}


class Kubelets(Hollow):
    """A pod seems to have run for an hour, so forecasts can guess its end. An evicted one keeps terminating."""

    def _run(self, pod):
        super()._run(pod)
        since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600))
        meta = pod["metadata"]
        self.api.patch(f"{PODS.format(meta['namespace'])}/{meta['name']}/status", {"status": {"startTime": since}})

    def _terminate(self, pod):
        pass


@contextlib.contextmanager
def own_cluster(outer: Env) -> Iterator[Env]:
    """The examples bring nodes and classes, which the other tests must not see."""
    env = Env(outer.binaries, outer.plane.path("examples"), outer.command, outer.root)
    env.plane.controllers.argv += ["--controllers=job,persistentvolume-binder,resourceclaim-controller",
                                   "--kube-api-qps=500", "--kube-api-burst=500", "--pvclaimbinder-sync-period=1s"]
    env.hollow = Kubelets(env.api)
    try:
        env.plane.start()
        env.hollow.start()
        env.deploy("second-scheduler")
        env.configuration += "- schedulerName: default-scheduler\n"
        yield env
        env.check_sound()
    finally:
        for one in env.schedulers:
            one.stop()
        env.hollow.stop()
        env.plane.stop()


def objects_in(env: Env, file: Path) -> list[Object]:
    """Returns none for a file that has no manifests, such as one of queues."""
    text = env.plane.kubectl("annotate", "--local", "-f", str(file), "-o", "jsonpath={@}{'\\n'}", "none-", check=False)
    return [json.loads(line) for line in text.splitlines() if line.startswith("{")]


def collections(env: Env) -> dict[tuple[str, str], str]:
    """Maps each apiVersion and kind to its path, which has {} in place of a namespace."""
    versions = [v["groupVersion"] for group in env.api.get("/apis")["groups"] for v in group["versions"]]
    found = {}
    for version in "v1", *versions:
        base = "/api/v1" if version == "v1" else f"/apis/{version}"
        for r in env.api.get(base)["resources"]:
            if "/" not in r["name"]:
                found[version, r["kind"]] = f"{base}{'/namespaces/{}' if r['namespaced'] else ''}/{r['name']}"
    return found


def apply_examples(env: Env) -> int:
    """Leaves out the files that need a custom resource, and cordons the nodes. Returns the number of files."""
    files = sorted(Path(env.root, "examples").rglob("*.yaml"))
    with ThreadPoolExecutor(2) as pool:
        contents = list(pool.map(lambda file: objects_in(env, file), files))
    paths, accepted, made = collections(env), 0, []
    for file, objects in zip(files, contents, strict=True):
        if not objects or any((o["apiVersion"], o["kind"]) not in paths for o in objects):
            continue
        accepted += 1
        for o in objects:
            path, meta = paths[o["apiVersion"], o["kind"]], o["metadata"]
            if "{}" in path:
                folder = file.relative_to(Path(env.root, "examples")).parts[0]
                meta["namespace"] = f"{folder}-{meta['namespace']}" if "namespace" in meta else folder
            if o["kind"] == "Node":
                o["spec"] = {**o.get("spec", {}), "unschedulable": True}
            made.append((path.format(meta.get("namespace")), o))
    for name in sorted({o["metadata"]["namespace"] for _, o in made if "namespace" in o["metadata"]}):
        env.api.create("/api/v1/namespaces", {"metadata": {"name": name}})
    for path, o in sorted(made, key=lambda pair: pair[1]["kind"] in ("Pod", "Job", "PodGroup")):
        env.api.create(path, o)
    return accepted


def add_volume(env: Env) -> None:
    """The claim of examples/pytorch gets it, which keeps those jobs on the large nodes."""
    term = {"matchExpressions": [{"key": "size", "operator": "In", "values": ["large"]}]}
    env.api.create("/api/v1/persistentvolumes", {"metadata": {"name": "shared"}, "spec": {
        "storageClassName": "shared", "accessModes": ["ReadWriteMany"], "capacity": {"storage": "10Gi"},
        "csi": {"driver": "example.com", "volumeHandle": "shared"},
        "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}})


def elastic_pods(env: Env) -> list[Object]:
    return env.api.items("/api/v1/namespaces/pytorch/pods?labelSelector=job-name%3Dtorch-elastic")


def every_job_shows(env: Env) -> bool:
    """`muster jobs` lists a new Job once it has a pod, or a reason to have none."""
    owners = {owner["uid"] for pod in env.api.items("/api/v1/pods")
              for owner in pod["metadata"].get("ownerReferences", [])}
    refused = {event["involvedObject"]["uid"]
               for event in env.api.items("/api/v1/events?fieldSelector=reason%3DFailedCreate")}
    return all(job["spec"]["suspend"] or job["metadata"]["uid"] in owners | refused
               for job in env.api.items("/apis/batch/v1/jobs"))


def ask_web_view(env: Env, flags: list[str]) -> None:
    log = Path(env.plane.path("ui.log"))
    log.unlink(missing_ok=True)
    view = procs.Program("ui", [env.command[0], "ui", *flags], str(log)).start()
    try:
        procs.until("muster ui prints its address", 120, lambda: "token=" in view.tail() or not view.alive)
        found = re.search(r"(http://127.0.0.1:\d+)/\S*(token=\w+)", view.tail())
        assert found, view.tail()
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        subject = f"kind=Pod&namespace=pytorch&name={elastic_pods(env)[0]['metadata']['name']}"
        for page in "state?", f"explain?{subject}&":
            with opener.open(f"{found[1]}/{page}{found[2]}", timeout=120) as answer:
                assert "torch-elastic" in answer.read().decode(), page
    finally:
        view.stop()


def ask_all(env: Env) -> Object:
    """Returns the elastic Job's row of `muster jobs`."""
    flags = ["--kubeconfig", env.plane.kubeconfig]

    def ask(command: str) -> str:
        done = subprocess.run([env.command[0], *command.split(), *flags], capture_output=True, text=True,
                              timeout=300, check=False)
        assert done.returncode in (0, 3) and done.stdout, f"muster {command}: exit {done.returncode}\n{done.stderr}"
        return done.stdout

    with ThreadPoolExecutor(2) as pool:
        jobs, *_ = pool.map(ask, COMMANDS)
    ask_web_view(env, flags)
    rows = {(row["namespace"], row["name"]): row for row in json.loads(jobs)["items"]}
    for job in env.api.items("/apis/batch/v1/jobs"):
        assert (job["metadata"]["namespace"], job["metadata"]["name"]) in rows, job["metadata"]
    return rows["pytorch", "torch-elastic"]


@test("every read-only command answers while the examples' jobs wait, run and are about to be evicted")
def commands_on_examples(outer):
    if outer.stand_in:
        raise Skip("the commands are muster's")
    known = set(re.findall(r"^  (\w+)  ", procs.run([outer.command[0], "help"]), re.M))
    assert known - WITHOUT_CLUSTER - {"scheduler", "ui"} == {command.split()[0] for command in COMMANDS}, known
    with own_cluster(outer) as env:
        add_volume(env)
        outer.note(f"files applied: {apply_examples(env)}")
        scheduler = env.add_scheduler(flags=LONG_LEASE, supervised=False)
        procs.until("the elastic Job has its pods", 60, lambda: len(elastic_pods(env)) == 4)
        procs.until("the controller has handled every Job", 60, lambda: every_job_shows(env))
        row = ask_all(env)
        assert row["state"] == "Waiting", row

        env.hollow.add_nodes(8, "large", **LARGE)
        for node in env.api.items("/api/v1/nodes"):
            env.api.patch(f"/api/v1/nodes/{node['metadata']['name']}", {"spec": {"unschedulable": False}})
        procs.until("the elastic Job runs", 120,
                    lambda: all(pod["status"]["phase"] == "Running" for pod in elastic_pods(env)))
        # A pod that needs the whole node of rank 0 makes each forecast play the jobs there to their ends.
        there = {"kubernetes.io/hostname": elastic_pods(env)[0]["spec"]["nodeName"]}
        env.ns = "default"
        env.pod("next", LARGE["cpu"], nodeSelector=there)
        row = ask_all(env)
        assert (row["state"], row["gpus"]) == ("Running", 32), row

        scheduler.stop()
        env.pod("urgent", LARGE["cpu"], nodeSelector=there, priorityClassName="system-cluster-critical")
        row = ask_all(env)
        assert row["risk"]["expectedEviction"]["byJob"] == "pod/urgent", row

        env.add_scheduler(flags=LONG_LEASE, supervised=False)
        procs.until("the elastic Job is evicted", 120,
                    lambda: any("deletionTimestamp" in pod["metadata"] for pod in elastic_pods(env)))
        ask_all(env)
