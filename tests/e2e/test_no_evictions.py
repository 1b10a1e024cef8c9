"""What the chart, the Kustomize component and the steps for a static pod make of the argument evictions."""
import json
import os
import re
import shlex
from pathlib import Path

from harness import procs
from harness.charts import NAMESPACE, chart, helm, release, rendered
from harness.tap import test
from test_adoption import begin

INSTALLATION = "/api/v1/namespaces/kube-system/configmaps/muster-installation"
ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles"


def expect_right(env, user: str, verb: str, answer: str) -> None:
    procs.until(f"{user} may {verb} pods: {answer}", 20, lambda: env.plane.kubectl(
        "auth", "can-i", verb, "pods", "-A", f"--as={user}", check=False).split()[-1] == answer)


def published(objects: dict[str, dict], key: str) -> object:
    return json.loads(objects.get("ConfigMap/muster-installation", {}).get("data", {}).get(key, "null"))


def gang_args(**args: object) -> dict:
    return {"pluginConfig": [{"name": "GangScheduling", "args": args}]}


@test("the chart publishes the list if it is given, and only an empty one changes the role")
def no_evictions_list(env) -> None:
    plain = rendered(env, {})
    assert published(plain, "evictions") is None
    rules = plain["ClusterRole/muster"]["rules"]
    reading = [rules[0] | {"verbs": ["get", "list", "watch"]}, *rules[1:]]
    for values, wanted in [({"scheduling": {"evictions": []}}, []), (gang_args(evictions=[]), []),
                           ({"scheduling": {"evictions": []}} | gang_args(evictions=["Move"]), []),
                           ({"scheduling": {"evictions": ["Reclaim"]}} | gang_args(evictions=[]), ["Reclaim"]),
                           ({"dedicatedNodes": {"a": "b"}}, None)]:
        objects = rendered(env, values)
        assert published(objects, "evictions") == wanted, values
        assert objects["ClusterRole/muster"]["rules"] == (reading if wanted == [] else rules), values
    for value, message in {"scheduling.evictions=null": "want array", "scheduling.evictions={Rest}": "Reclaim",
                           "scheduling.evictions={Move},profile=upstream": "needs profile=muster",
                           "pluginConfig[0].name=GangScheduling,pluginConfig[0].args.evictions={Move},profile=upstream":
                           "evictions needs profile=muster"}.items():
        output = helm(env, "template", *chart(env, value), check=False)
        assert "Error" in output and message in output, (value, output[:500])


@test("the chart publishes the scheduler's namespace and names, unless the commands assume those")
def no_evictions_namespace(env) -> None:
    assert rendered(env, {})["ConfigMap/muster-installation"]["data"]["schedulerNamespace"] == NAMESPACE
    data = rendered(env, {"mode": "replace-kube-scheduler"})["ConfigMap/muster-installation"]["data"]
    assert data["schedulerNames"] == "default-scheduler muster" and "schedulerNamespace" not in data, data
    assert "  name: muster-installation" not in helm(env, "template", "--namespace=kube-system", *chart(env))


@test("the chart publishes every argument and plugin for the commands, but no credential")
def no_evictions_settings(env) -> None:
    victims = {"name": "DefaultPreemption", "args": {"victimPolicy": "Smallest"}}
    plugins = {"postFilter": {"disabled": [{"name": "DefaultPreemption"}]}}
    extender = {"urlPrefix": "https://user:hidden@127.0.0.1:1/", "filterVerb": "filter"}
    objects = rendered(env, {
        "scheduling": {"releaseBrokenAfter": "Never", "evictions": ["Move"]}, "tenants": {"trustRuntimes": True},
        "queues": {"source": "KAI"}, "dedicatedNodes": {"a": "b"}, "pluginConfig": [victims], "plugins": plugins,
        "config": {"podMaxBackoffSeconds": 20, "extenders": [extender]}, "featureGates": {"WorkloadWithJob": False}})
    gangs = gang_args(releaseBrokenAfter="Never", trustRuntimes=True)["pluginConfig"]
    assert published(objects, "pluginConfig") == [victims, *gangs]
    assert published(objects, "plugins") == plugins
    assert published(objects, "schedulerConfig") == {"podMaxBackoffSeconds": 20, "extenders": 1}
    data = objects["ConfigMap/muster-installation"]["data"]
    assert data["featureGates"] == "WorkloadWithJob=false" and "hidden" not in json.dumps(data), data
    assert rendered(env, {"profile": "upstream"})["ConfigMap/muster-installation"]["data"]["profile"] == "upstream"


@test("an upgrade to an empty list takes the right to delete pods, the next one returns it, and readers see the list")
def no_evictions_upgrade(env) -> None:
    begin(env)
    user = f"system:serviceaccount:{NAMESPACE}:muster"
    with release(env, "forecast.enabled=true"):
        expect_right(env, user, "delete", "yes")
        for reasons, answer in ([], "no"), (["Reclaim"], "yes"), ([], "no"):
            helm(env, "upgrade", "muster", *chart(env), "--reuse-values",
                 f"--set-json=scheduling.evictions={json.dumps(reasons)}")
            expect_right(env, user, "delete", answer)
            seen = env.plane.kubectl("get", "--raw", INSTALLATION, f"--as={user}-forecast")
            assert json.loads(json.loads(seen)["data"]["evictions"]) == reasons


@test("the component no-evictions adds the argument to each overlay, publishes it, and takes the right")
def no_evictions_component(env) -> None:
    begin(env)
    deploy = os.path.relpath(Path(env.root, "deploy"), env.plane.path("own/deploy/overlays/careful"))
    folder = Path(env.plane.path("own/deploy/overlays/careful"))
    folder.mkdir(parents=True)

    def shown() -> dict[str, dict]:
        """The arguments of each plugin."""
        file = Path(env.plane.path("careful.yaml"))
        file.write_text(env.configuration)
        config = json.loads(procs.run([env.command[0], "config", "show", "--config", str(file), "-o", "json"]))
        return {entry["name"]: entry["args"] for entry in config["profiles"][0]["pluginConfig"]}

    for overlay in sorted(path.name for path in Path(env.root, "deploy/overlays").iterdir()):
        has_map = overlay == "dedicated-nodes"
        component = f"{deploy}/components/no-evictions" + ("/merged" if has_map else "")
        (folder / "kustomization.yaml").write_text(json.dumps({
            "resources": [f"{deploy}/overlays/{overlay}"], "components": [component]}))
        try:
            env.deploy(overlay)
            wanted, data = shown(), env.api.get(INSTALLATION)["data"] if has_map else {}
            env.deploy("careful", env.plane.path("own"))
            got = shown()
            assert got["GangScheduling"].pop("evictions") == [], overlay
            wanted.get("GangScheduling", {}).pop("evictions", None)
            assert {plugin: got[plugin] for plugin in wanted} == wanted, overlay
            assert env.api.get(INSTALLATION)["data"] == data | {"evictions": "[]"}
            expect_right(env, "system:serviceaccount:kube-system:muster", "delete", "no")
        finally:
            env.plane.kubectl("delete", "--ignore-not-found", "-k", str(folder))
            env.deploy("second-scheduler")


@test("after the manual's steps, a static pod may not delete pods")
def no_evictions_static_pod(env) -> None:
    user, manifests = "system:kube-scheduler", os.path.join(env.root, "deploy/static-pod")
    steps = Path(env.root, "docs/install.md").read_text().partition("To delete no pods")[2].partition("\n## ")[0]
    before = env.api.get(f"{ROLES}/{user}")
    env.api.delete(INSTALLATION)
    env.plane.kubectl("apply", "-k", manifests)
    try:
        for command in re.findall(r"^    kubectl (.*)", steps, re.M):
            env.plane.kubectl(*shlex.split(command))
        for role in "muster-static-pod", user:
            expect_right(env, user, "delete", "yes")
            rules = env.api.get(f"{ROLES}/{role}")["rules"]
            for rule in rules:
                rule["verbs"] = [verb for verb in rule["verbs"] if verb != "delete" or "pods" not in rule["resources"]]
            env.api.patch(f"{ROLES}/{role}", {"rules": rules})
        expect_right(env, user, "delete", "no")
        assert env.api.get(INSTALLATION)["data"] == {"evictions": "[]"}
    finally:
        env.api.patch(f"{ROLES}/{user}", {"rules": before["rules"],
                                          "metadata": {"annotations": before["metadata"]["annotations"]}})
        env.plane.kubectl("delete", "-k", manifests)
        env.api.delete(INSTALLATION)
        env.deploy("second-scheduler")
