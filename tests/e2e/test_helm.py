"""The Helm chart, with the helm of $HELM, PATH or conda-forge."""
import json
import os
import re
from pathlib import Path

from harness import procs
from harness.charts import NAMESPACE, chart, helm, own_pod, release
from harness.process_pods import PodProcess
from harness.tap import Skip, test
from test_deploy import add_crd

DIGEST = "sha256:" + "0" * 64


@test("the chart passes helm lint and rejects wrong values by name")
def helm_values(env):
    helm(env, "lint", "--strict", *chart(env, "monitoring.enabled=true"))
    for value, message in {
        "mode=first": "mode", "replica=1": "replica", "featureGates.A=on": "featureGates",
        "architectures={aarch64}": "architectures",
        r"architectures={amd64},nodeSelector.kubernetes\.io/arch=arm64": "not in architectures",
        "image.repository=": "set image.repository",
        "image.digest=latest": "digest", f"image.repository=example.com/muster@{DIGEST}": "image.digest",
        "config.leaderElection.leaderElect=false": "the chart sets",
        "extraSchedulerNames={default-scheduler}": "mode=replace-kube-scheduler",
        "dedicatedNodes.a=b,pluginConfig[0].name=NodeAffinity": "exclude each other",
        "adoptNamespaces=true,mode=replace-kube-scheduler": "schedules these pods already",
        "queues.source=Kueue": "source", "queues.list[0].name=a,queues.list[0].limits.cpu=1": "limits",
        "queues.source=KAI,queues.list[0].name=a": "needs queues.source=ConfigMap",
        "queues.list[0].name=a,queues.list[0].pools[0]=T4": "set queues.poolLabel",
        **{",".join(f"queues.list{field}" for field in f"[0].name=a {fields}".split()): text for fields, text in {
            "[1].name=a": "used twice", "[1].name=b/c": "name", "[0].parent=b": '"b" is not a queue',
            "[0].parent=b [1].name=b [1].parent=a": "cycle", "[0].limit.cpu=many": "cpu", "[0].limit.cpu=-1": "cpu",
            "[0].guarantee.cpu=1 [0].limit.cpu=0": "above the limit of 0", "[0].maxRuntime=1w": "maxRuntime",
            "[0].unlent.cpu=10 [0].guarantee.cpu=9": "above the guarantee of 9",
        }.items()},
        "scheduling.reserveAftr=1m": "reserveAftr", "scheduling.drainAfter=1w": "drainAfter",
        "scheduling.horizon=1h,profile=upstream": "scheduling needs profile=muster",
        "queues.reclaim=Share": "set queues.list", "queues.source=KAI,profile=upstream": "profile=muster",
    }.items():
        output = helm(env, "template", *chart(env, value), check=False)
        assert "Error" in output and message in output, f"{value}: {output[:500]}"
    old = helm(env, "template", "--kube-version=1.35.2", *chart(env, "adoptNamespaces=true"), check=False)
    assert "needs Kubernetes v1.36" in old, old[:500]
    assert "Mutating" not in helm(env, "template", *chart(env, "dedicatedNodes.a=b"))


@test("the chart takes a digest, a subchart's switch, and labels that --set does not make strings")
def helm_renders(env):
    for value, text in {
        "queues.source=KAI,queues.exemptSchedulers={other}": "exemptSchedulers",
        "queues.list[0].name=a,queues.list[0].parent=b,queues.list[1].name=b,"
        "queues.list[0].guarantee.memory=9,queues.list[0].limit.memory=1Gi": "parent: b",
        f"image.tag=1.2.3,image.digest={DIGEST}": f"image: example.com/muster:1.2.3@{DIGEST}\n",
        f"image.repository=example.com/muster@sha256,image.tag=f{DIGEST[8:]}": "image: example.com/muster@sha256:f0",
        "enabled=true": "kind: Deployment", "enabled=null": "kind: Deployment",
        "dedicatedNodes.gpu=true": 'values: ["true"]', "dedicatedNodes.id=12345678": 'values: ["12345678"]',
        "nodeSelector.gpu=true": 'gpu: "true"', "podAnnotations.port=10259": 'port: "10259"',
        "monitoring.enabled=true,monitoring.labels.scrape=true": 'scrape: "true"',
    }.items():
        assert text in helm(env, "template", *chart(env, value)), value
    assert "kind:" not in helm(env, "template", *chart(env, "enabled=false,image.repository=,provisioningRBAC=true"))


def gang_entries(manifests):
    """Those of the scheduler's configuration. muster-installation repeats them within a string."""
    lines = (line.lstrip(" -") for line in manifests.splitlines() if "GangScheduling" in line)
    return [json.loads(line) for line in lines if line.startswith("{")]


@test("the chart adds the values under tenants to the arguments of GangScheduling")
def helm_tenants(env):
    values = ["tenants.placeholders=WithinQuota", "tenants.maxPlaceholders=2000000"]
    args = '"maxPlaceholders":2000000,"placeholders":"WithinQuota"'
    assert f'{{"args":{{{args}}},"name":"GangScheduling"}}' in helm(env, "template", *chart(env, *values))
    output = helm(env, "template", *chart(env, *values, "pluginConfig[0].name=GangScheduling",
                                          "pluginConfig[0].args.reserveAfter=1m"))
    [entry] = gang_entries(output)
    assert entry["args"] == json.loads(f'{{{args},"reserveAfter":"1m"}}'), entry


@test("every value under scheduling reaches the scheduler, and overrides pluginConfig")
def helm_scheduling(env):
    with open(os.path.join(os.path.dirname(__file__), "..", "..", "deploy", "values.schema.json")) as f:
        schema = json.load(f)["properties"]["scheduling"]["properties"]
    by_type = {"string": "20s", "boolean": False, "integer": 5000, "array": [], "object": {}}

    def example(rule):
        kinds = rule.get("type", "string")
        return rule["enum"][-2] if "enum" in rule else by_type[kinds if isinstance(kinds, str) else kinds[0]]
    wanted = {key: example(rule) for key, rule in schema.items()}
    wanted["attemptBudget"] = 30000000
    older = [{"name": "GangScheduling", "args": {"protectFromScaleDown": True, "compactLevels": ["a"]}}]
    output = helm(env, "template", *chart(env), f"--set-json=scheduling={json.dumps(wanted)}",
                  f"--set-json=pluginConfig={json.dumps(older)}")
    [entry] = gang_entries(output)
    assert entry["args"] == wanted, entry
    with open(env.plane.path("scheduling.json"), "w") as f:
        json.dump({"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
                   "profiles": [{"pluginConfig": [entry]}]}, f)
    procs.run([env.command[0], "config", "check", f.name])
    assert "podtemplates" in output
    assert "podtemplates" not in helm(env, "template", *chart(env, "scheduling=null"))


@test("the chart writes the queues and turns them on; editing them restarts nothing")
def helm_queues(env):
    def render(*values):
        return helm(env, "template", *chart(env, *values))

    def checksum(output):
        return next(line for line in output.splitlines() if "checksum/config" in line)

    assert "name: muster-queues" not in render() + render("queues=null")
    one = render("queues.list[0].name=a", "queues.list[0].limit.cpu=8", "queues.reclaim=Share")
    assert '{"args":{"queues":{"reclaim":"Share","source":"ConfigMap"}},"name":"GangScheduling"}' in one
    assert "name: muster-queues" in one and "queues/status" not in one
    assert checksum(one) == checksum(render("queues.list[0].name=b", "queues.reclaim=Share"))
    with open(env.plane.path("chart.yaml"), "w") as f:
        f.write(one)
    if not env.stand_in:
        assert "valid" in procs.run([env.command[0], "config", "check", f.name])
    prompt = render("queues.source=ConfigMap", "queues.protectCovered=false")
    assert '"queues":{"protectCovered":false,"source":"ConfigMap"}' in prompt
    assert render("queues.protectCovered=false") == render("queues.protectCovered=true") == render()
    volcano = render("mode=replace-volcano")
    assert '"queues":{"source":"Volcano"}' in volcano and "queues/status" in volcano
    assert "queues.yaml: " not in volcano
    assert volcano.count('"evictions":["Reclaim","TimeLimit","Move","Release"]') == 2  # for each profile
    for stated in "scheduling.evictions", "pluginConfig[0].name=GangScheduling,pluginConfig[0].args.evictions":
        assert '"evictions":["Priority"]' in render("mode=replace-volcano", stated + "={Priority}"), stated
    assert '"evictions"' not in render("mode=replace-volcano", "profile=upstream")
    for off in "--set=queues.source=None", "--set=profile=upstream", "--api-versions=v1/Pod":  # The last has no CRD.
        assert '"queues":' not in helm(env, "template", *chart(env, "mode=replace-volcano"), off), off
    kai = render("queues.source=KAI")
    assert "scheduling.run.ai" in kai and "queues/status" not in kai


def schedules_as(env, name):
    """Runs a pod of the installed Deployment as a process, and has it bind a gang."""
    deployment = env.api.get(f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/muster")
    pod = {"metadata": {"name": name, "namespace": NAMESPACE}, "spec": deployment["spec"]["template"]["spec"]}
    program = PodProcess(env.plane, env.command, env.plane.path("helm"), pod).program.start()
    try:
        env.gang(name, 2, cpu="100m", schedulerName=name)
        procs.until("the gang is bound", 40, lambda: len(env.bound(name)) == 2 or not program.alive)
        assert program.alive, program.tail()
    finally:
        program.stop()
    assert {p["spec"]["nodeName"] for p in env.bound(name)} == {"node-3"}
    report = json.loads(procs.run([env.command[0], "preflight", "--kubeconfig", env.plane.kubeconfig, "-o", "json",
                                   "--identity", f"{NAMESPACE}/muster", "--scheduler-name", name]))
    assert [f["level"] for f in report["findings"] if f["check"] == "rbac"] == ["ok"], report


@test("helm installs, upgrades through every mode and uninstalls; each mode schedules")
def helm_modes(env):
    if env.stand_in:
        raise Skip("the chart passes muster's own flags")
    env.note("helm " + helm(env, "version", "--short").strip())
    env.namespace()
    role = "/apis/rbac.authorization.k8s.io/v1/clusterroles/muster"
    rules = env.api.get(role)["rules"]
    for kind in ("ServiceMonitor", "PrometheusRule"):
        add_crd(env, kind)
    env.plane.kubectl("wait", "--for=condition=Established", "crd", "--all")
    env.plane.kubectl("delete", "-k", os.path.join(env.root, "deploy", "overlays", "second-scheduler"))
    env.plane.kubectl("delete", "clusterrole,clusterrolebinding", "muster-provisioning", "--ignore-not-found")
    env.api.delete("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler")
    try:
        for mode, name in (("second-scheduler", "muster"), ("replace-volcano", "volcano"),
                           ("replace-kube-scheduler", "default-scheduler")):
            helm(env, "upgrade", "--install", "--create-namespace", "muster",
                 *chart(env, f"mode={mode}", "replicas=0", "monitoring.enabled=true", "provisioningRBAC=true",
                        "queues.source=None",
                        "featureGates.WatchListClient=true", r"dedicatedNodes.kubernetes\.io/hostname=node-3"))
            assert env.api.get(role)["rules"] == rules
            schedules_as(env, name)
        assert env.api.items(f"/apis/monitoring.coreos.com/v1/namespaces/{NAMESPACE}/prometheusrules")
    finally:
        helm(env, "uninstall", "--ignore-not-found", "muster")
        status = env.api.raw("GET", role)[0]
        env.deploy("second-scheduler")
    assert status == 404


@test("the Helm steps of the runbook for crashes turn a policy off, and then return to the previous release")
def helm_runbook(env):
    if env.stand_in:
        raise Skip("the chart passes muster's own flags")
    steps = re.findall(r"`helm ((?:upgrade|history|rollback) [^`]+)`", Path(env.root, "docs/operations.md").read_text())
    switch, history, rollback = (step.replace("kube-system", NAMESPACE).replace("./deploy", chart(env)[0]).split()
                                 for step in steps)
    env.namespace()
    with release(env, "image.tag=old"):
        helm(env, "package", chart(env)[0], "--version=99.0.0", "--app-version=99.0.0", "-d", env.plane.path("charts"))
        newer = env.plane.path("charts") + "/muster-99.0.0.tgz"
        helm(env, "upgrade", "muster", newer, "--reuse-values", "--set=image.tag=new")
        helm(env, *(newer if word == chart(env)[0] else word for word in switch))
        assert "WaitingEvents=false" in str(own_pod(env))
        revisions = json.loads(helm(env, *history, "-o", "json"))
        last_old = max(one["revision"] for one in revisions if one["app_version"] != "99.0.0")
        helm(env, *(word.replace("REVISION", str(last_old)) for word in rollback))
        assert own_pod(env)["spec"]["containers"][0]["image"].endswith(":old")
        assert "WaitingEvents" not in str(own_pod(env))
