"""Runs the helm of $HELM, PATH or conda-forge on the chart in deploy/."""
import contextlib
import json
import os
import shutil
from pathlib import Path

from . import conda, procs
from .process_pods import PodProcess

NAMESPACE = "scheduling"
ADOPT = "scheduling.muster/adopt"


def helm_program(binaries):
    """Installs Helm beside the control plane's folder if need be."""
    given = os.environ.get("HELM") or shutil.which("helm")
    return given or str(conda.install(Path(binaries).parent / "helm", ["kubernetes-helm"], ["helm"]) / "helm")


def helm(env, *arguments, **options):
    command = [helm_program(env.binaries), "--kubeconfig", env.plane.kubeconfig, "-n", NAMESPACE]
    return procs.run([*command, *arguments], **options)


def chart(env, *values):
    return [os.path.join(env.root, "deploy"), "--set=image.repository=example.com/muster",
            *(f"--set={value}" for value in values)]


def rendered(env, values: dict) -> dict[str, dict]:
    """The objects by KIND/NAME."""
    file = Path(env.plane.path("values.json"))
    file.write_text(json.dumps(values))
    manifests = Path(env.plane.path("rendered.yaml"))
    manifests.write_text(helm(env, "template", *chart(env), "-f", str(file)))
    text = env.plane.kubectl("patch", "--local", "-f", str(manifests), "--type=merge", "-p={}", "-o=json")
    objects = json.loads("[" + text.replace("\n}\n{", "\n},\n{") + "]")
    return {f"{one['kind']}/{one['metadata']['name']}": one for one in objects}


@contextlib.contextmanager
def release(env, *values, file=None):
    """Installs the chart in place of the overlay, runs its pod as a process, and yields the chart's notes."""
    helm(env, "version")  # Without Helm, the test is skipped before anything has changed.
    env.plane.kubectl("delete", "-k", os.path.join(env.root, "deploy", "overlays", "second-scheduler"))
    with contextlib.ExitStack() as undo:
        undo.callback(env.deploy, "second-scheduler")
        undo.callback(helm, env, "uninstall", "--ignore-not-found", "muster")
        notes = helm(env, "install", "--create-namespace", "muster", *chart(env, "replicas=0", *values),
                     *(["-f", file] if file else []))
        pod = {"metadata": {"name": env.ns, "namespace": NAMESPACE}, "spec": own_pod(env)["spec"]}
        program = PodProcess(env.plane, env.command, env.plane.path("helm"), pod).program.start()
        undo.callback(program.stop)
        yield notes
        assert program.alive, program.tail()


def own_pod(env):
    return env.api.get(f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/muster")["spec"]["template"]


@contextlib.contextmanager
def dedicated(env, nodes, *labels):
    """Labels and taints the nodes."""
    try:
        env.plane.kubectl("label", "node", *nodes, *labels)
        env.plane.kubectl("taint", "node", *nodes, *(f"{label}:NoSchedule" for label in labels))
        yield
    finally:
        for verb in ("label", "taint"):
            env.plane.kubectl(verb, "node", *nodes, *(label.split("=")[0] + "-" for label in labels))


def plain_pod(metadata=None, **spec):
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "probe", **(metadata or {})},
            "spec": {"containers": [{"name": "c", "image": "pause"}], **spec}}


def admitted(env, pod, namespace=None):
    return env.api.create(f"/api/v1/namespaces/{namespace or env.ns}/pods?dryRun=All", pod)


def await_scheduler(env, name):
    """The API server takes a moment to see a new or deleted policy."""
    procs.until(f"new pods go to {name}", 60, lambda: admitted(env, plain_pod())["spec"]["schedulerName"] == name)


def adopt(env):
    env.plane.kubectl("label", "namespace", env.ns, f"{ADOPT}=true")
    await_scheduler(env, "muster")
