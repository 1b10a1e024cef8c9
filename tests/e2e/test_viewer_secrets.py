"""No secret of a tenant or of the chart's values reaches the role muster-viewer."""
import base64
import contextlib
import json
import re
import subprocess
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlencode

from harness import procs
from harness.charts import NAMESPACE, release, rendered
from harness.env import PODS
from harness.hollow import now
from harness.process_pods import PodProcess
from harness.tap import test
from test_adoption import begin
from test_researcher import publish_once

PLANTED = re.compile("KEY[a-z]+")
VIEW, GPU = "muster-view-0", "nvidia.com/gpu"
HOST = {"name": "HOST", "valueFrom": {"fieldRef": {"fieldPath": "status.hostIP"}}}
VALUES = {
    "extraEnv": [HOST, {"name": "SITE_PROXY", "value": "http://ann:KEYextra$$1@$(HOST):3128"}, {"name": "NONE"}],
    "forecast": {"enabled": True},
    "view": {"enabled": True, "proxy": {
        "image": "example.com/proxy", "command": ["sh", "-c", "proxy $(echo KEYshell) $@"],
        "args": ["--client-secret=KEYargument", "", "--cookie=$(COOKIE)", "$$(COOKIE)"],
        "env": [{"name": "COOKIE", "value": "KEYvariable\n"}]}}}
STATES = {
    "crashes": ("CrashLoopBackOff", "", {"exitCode": 3, "reason": "Error", "message": "token=KEYoutput"}),
    "starts": ("CrashLoopBackOff", "", {"exitCode": 128, "reason": "StartError",
                                        "message": 'exec: "fit --token KEYcommand": executable file not found'}),
    "pulls": ("ImagePullBackOff", 'Back-off pulling image "r.example/KEYimage"', None),
    "mounts": ("ContainerCreating", "", None),
}


def as_started(container: dict, secret: dict) -> dict:
    """The container's words and variables, as a kubelet expands them. A field of the pod stands for itself."""
    variables: dict[str, str] = {}

    def expand(text: str) -> str:
        return re.sub(r"\$\$|\$\(([^)]*)\)", lambda m: "$" if m[0] == "$$" else variables.get(m[1], m[0]), text)

    for entry in container["env"]:
        match entry.get("valueFrom"):
            case {"secretKeyRef": {"name": name, "key": key}}:
                assert name == secret["metadata"]["name"], entry
                variables[entry["name"]] = base64.b64decode(secret["data"][key]).decode()
            case {"fieldRef": {"fieldPath": path}}:
                variables[entry["name"]] = path
            case _:
                variables[entry["name"]] = expand(entry.get("value", ""))
    return {"words": [expand(word) for word in container.get("command", []) + container["args"]],
            **{name: value for name, value in variables.items() if name not in secret["data"]}}


@test("the view's containers get their values through a Secret, and a changed value replaces the pod")
def viewer_values(env) -> None:
    def pod_of(objects: dict[str, dict]) -> dict:
        return objects["StatefulSet/muster-view"]["spec"]["template"]

    objects = rendered(env, VALUES)
    pod, secret = pod_of(objects), objects["Secret/muster-view-values"]
    assert not PLANTED.search(json.dumps(objects["StatefulSet/muster-view"]))
    muster, proxy = (as_started(container, secret) for container in pod["spec"]["containers"])
    del muster["words"]
    assert muster == {"HOST": "status.hostIP", "SITE_PROXY": "http://ann:KEYextra$1@status.hostIP:3128", "NONE": ""}
    assert proxy == {"COOKIE": "KEYvariable\n", "words": [
        "sh", "-c", "proxy $(echo KEYshell) $@", "--client-secret=KEYargument", "", "--cookie=KEYvariable\n",
        "$(COOKIE)"]}, proxy
    assert not any("terminationMessagePolicy" in container for container in pod["spec"]["containers"])
    scheduler = objects["Deployment/muster"]["spec"]["template"]
    assert scheduler["spec"]["containers"][0]["env"][1:] == VALUES["extraEnv"]
    assert scheduler["metadata"]["annotations"]["checksum/config"] not in json.dumps(pod)

    assert pod_of(rendered(env, VALUES)) == pod
    for changed in (json.loads(json.dumps(VALUES).replace("KEYextra", "KEYother")),
                    json.loads(json.dumps(VALUES).replace("KEYargument", "KEYother")),
                    VALUES | {"config": {"podMaxBackoffSeconds": 20}}):
        assert pod_of(rendered(env, changed)) != pod, changed
    assert "Secret/muster-view-values" not in rendered(env, {"view": {"enabled": True}, "extraEnv": [HOST]})


def plant(env) -> None:
    """muster binds four pods, which then fail. A fifth waits."""
    path = PODS.format(env.ns)
    for name in *STATES, "waits":
        pod = env.api.create(path, {"metadata": {"name": name, "annotations": {"a.example/key": "KEYnote"}}, "spec": {
            "schedulerName": "muster", "restartPolicy": "OnFailure", "schedulingGates": [{"name": "test"}],
            "containers": [{"name": "c", "image": "r.example/KEYimage", "command": ["fit --token KEYcommand"],
                            "env": [{"name": "TOKEN", "value": "KEYenv"}],
                            "resources": {"limits": {GPU: 99 if name == "waits" else 1}}}]}})
        env.hollow.seen.add(pod["metadata"]["uid"])  # The test reports its status.
        env.api.patch(f"{path}/{name}", {"spec": {"schedulingGates": None}})
    env.wait_bound(len(STATES))
    for name, (reason, message, ended) in STATES.items():
        status = {"name": "c", "image": "r.example/KEYimage", "imageID": "", "ready": False, "restartCount": 0,
                  "state": {"waiting": {"reason": reason, "message": message}}}
        if ended:
            status |= {"restartCount": 7, "lastState": {"terminated": ended | {"finishedAt": now()}}}
        env.api.patch(f"{path}/{name}/status", {"status": {
            "phase": "Running" if ended else "Pending", "startTime": now(), "containerStatuses": [status],
            "conditions": [{"type": "Ready", "status": "False", "lastTransitionTime": now()}]}})
    env.api.create(f"/api/v1/namespaces/{env.ns}/events", {
        "metadata": {"name": "mounts"}, "involvedObject": {"kind": "Pod", "namespace": env.ns, "name": "mounts"},
        "type": "Warning", "reason": "FailedMount", "message": "mount failed: s3fs -o password=KEYmount",
        "source": {"component": "kubelet"}, "lastTimestamp": now()})


@contextlib.contextmanager
def viewer(env) -> Iterator[str]:
    """Yields the kubeconfig of a user who has only that role."""
    env.plane.kubectl("-n", env.ns, "create", "serviceaccount", "viewer")
    config = env.plane.write_kubeconfig("viewer", f"token: {env.plane.service_account_token(env.ns, 'viewer')}")
    with contextlib.ExitStack() as undo:
        for namespace in "kube-system", NAMESPACE:
            env.plane.kubectl("-n", namespace, "create", "rolebinding", env.ns, "--clusterrole=muster-viewer",
                              f"--serviceaccount={env.ns}:viewer")
            undo.callback(env.plane.kubectl, "-n", namespace, "delete", "rolebinding", env.ns)
        procs.until("the role applies", 60, lambda: "yes" in env.plane.kubectl(
            "--kubeconfig", config, "-n", NAMESPACE, "auth", "can-i", "get", f"pod/{VIEW}", check=False))
        yield config


def objects_of_role(env, config: str) -> dict[str, str]:
    """The ports of the pod are left to pages_of_view."""
    rules = env.api.get("/apis/rbac.authorization.k8s.io/v1/clusterroles/muster-viewer")["rules"]
    names = [f"{resource}/{name}" for rule in rules for resource in rule["resources"] for name in rule["resourceNames"]
             if resource != "pods/portforward"]
    found = {}
    for namespace in "kube-system", NAMESPACE:
        text = env.plane.kubectl("--kubeconfig", config, "-n", namespace, "get", *names, "--ignore-not-found",
                                 "--show-managed-fields", "-o", "json")
        found |= {one["metadata"]["name"]: json.dumps(one) for one in json.loads(text)["items"]}
    assert len(found) == len(names), sorted(found)
    return found


def output(*words: str) -> str:
    return subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False).stdout


def answers_of_commands(env, config: str) -> dict[str, str]:
    ns = f"-n {env.ns}"
    lines = [*(f"jobs {scope} -o {form}" for scope in ("-A", ns, "-A --team lab", "-A --fresh")
               for form in ("table", "wide", "json", "name")),
             *(f"{command} {ns} pod/{name}" for command in ("jobs", "explain", "status") for name in STATES),
             *(f"top {what}" for what in ("nodes", "users -A", "groups -A", "namespaces -A", "queues -A")),
             *(f"history {what}" for what in ("-A", ns, "--by month,team,user -o json", "--by model", "-o html")),
             "forecast -A -o json", f"forecast {ns}", "forecast -A --publish", "status -A", "doctor", "preflight", "ui",
             "ui --shared", "simulate -o html", "snapshot", "snapshot --redact=false"]
    found = {line: output(env.command[0], *line.split(), "--kubeconfig", config) for line in lines}
    found["scheduler"] = output("timeout", "5", env.command[0], "scheduler", "--secure-port=0", "--kubeconfig", config)
    found |= {line: output(env.command[0], *line.split()) for line in ("config", "version", "completion bash", "help")}
    commands = re.findall(r"MST_COMMAND\((\w+)", Path(env.root, "src/commands/cli/commands.def").read_text())
    assert {line.split()[0] for line in found} == set(commands)
    return found


def pages_of_view(env) -> dict[str, str]:
    """What a port-forward reaches. The pod's program runs as a process, with the pod's account."""
    pod = PodProcess(env.plane, env.command, env.plane.path("helm"), env.api.get(f"{PODS.format(NAMESPACE)}/{VIEW}"))
    words = [env.command[0], "ui", *(word for word in pod.arguments if not word.startswith("--port"))]
    with subprocess.Popen([*words, "--kubeconfig", pod.kubeconfig], stdout=subprocess.PIPE, text=True) as program:
        try:
            address = program.stdout.readline().strip()

            def get(path: str) -> str | None:
                with urllib.request.urlopen(address + path, timeout=60) as answer:
                    return answer.read().decode() if answer.status == 200 else None

            subjects = [job["subject"] for job in json.loads(get("state"))["model"]["jobs"] if "subject" in job]
            assert {*STATES, "waits"} <= {subject["name"] for subject in subjects}, subjects
            paths = ["", "state", "accounts", *(f"explain?{urlencode(subject)}" for subject in subjects)]
            return {f"/{path}": procs.until(f"the view answers /{path}", 60, lambda path=path: get(path))
                    for path in paths}
        finally:
            program.terminate()


@test("a user with only muster-viewer finds no planted secret in any object, command or page")
def viewer_secrets(env) -> None:
    begin(env)
    env.plane.kubectl("label", "namespaces", "--all", "scheduling.muster/adopt-")  # Other tests leave that label.
    values = Path(env.plane.path("viewer.json"))
    values.write_text(json.dumps(VALUES | {"queues": {"list": [{"name": "lab", "namespaces": [env.ns]}]}}))
    with contextlib.ExitStack() as undo:
        undo.callback(env.plane.kubectl, "-n", NAMESPACE, "delete", "configmap", "muster-accounts",
                      "muster-queue-usage", "--ignore-not-found")
        [node] = env.hollow.add_nodes(1, "viewer", extended={GPU: "8"})
        undo.callback(env.api.delete, f"/api/v1/nodes/{node}")
        undo.callback(env.hollow.nodes.remove, node)
        undo.enter_context(release(env, file=str(values)))
        config = undo.enter_context(viewer(env))
        env.plane.kubectl("-n", NAMESPACE, "scale", "statefulset/muster-view", "--replicas=1")
        plant(env)
        for name in f"pod/{VIEW}", "configmap/muster-accounts":
            procs.until(f"{name} exists", 90,
                        lambda name=name: env.plane.kubectl("-n", NAMESPACE, "get", name, "--ignore-not-found"))
        publish_once(env)
        whole = output(env.command[0], "jobs", "-A", "--fresh", "-o", "wide", "--kubeconfig", env.plane.kubeconfig)
        assert set(PLANTED.findall(whole)) == {"KEYoutput", "KEYcommand", "KEYimage", "KEYmount"}, whole
        read = objects_of_role(env, config) | answers_of_commands(env, config) | pages_of_view(env)
    leaks = {what: sorted(set(found)) for what, text in read.items() if (found := PLANTED.findall(text))}
    assert not leaks, leaks
    for kept in "exit code 3", "ImagePullBackOff", "mount failed":
        assert kept in read["jobs -A -o wide"] and kept in read["/state"], (kept, read["jobs -A -o wide"])
    env.note(f"{len(read)} objects, answers and pages")
