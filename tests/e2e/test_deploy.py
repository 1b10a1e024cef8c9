"""What is in deploy/ is valid, and gives exactly the rights that are needed."""
import glob
import json
import os
import re

from harness import audit, procs
from harness.proxy import FaultProxy
from harness.scheduler import USER
from harness.tap import Skip, test

KNOWN = re.compile(r"\b(scheduler_[a-z_]+)")
SUFFIX = re.compile(r"_(bucket|sum|count)$")

# The Prometheus operator's kinds, so that the API server takes the optional objects.
CRD = {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition"}


def add_crd(env, kind):
    plural = kind.lower() + "s"
    env.api.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
        **CRD, "metadata": {"name": f"{plural}.monitoring.coreos.com"},
        "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced",
                 "names": {"kind": kind, "plural": plural, "singular": kind.lower()},
                 "versions": [{"name": "v1", "served": True, "storage": True, "schema": {
                     "openAPIV3Schema": {"type": "object",
                                         "x-kubernetes-preserve-unknown-fields": True}}}]}})


@test("the API server takes every manifest of deploy/")
def manifests_are_valid(env):
    env.namespace()
    deploy = os.path.join(env.root, "deploy")
    for overlay in ("overlays/second-scheduler", "overlays/replace-kube-scheduler",
                    "overlays/dedicated-nodes", "overlays/team-queues", "static-pod"):
        said = env.plane.kubectl("apply", "--dry-run=server", "--validate=strict", "-k",
                                 os.path.join(deploy, overlay))
        env.note(f"{overlay}: {len(said.splitlines())} objects")
    env.plane.kubectl("apply", "--dry-run=server", "--validate=strict", "-f",
                      os.path.join(deploy, "static-pod", "kube-scheduler.yaml"))
    for kind in ("ServiceMonitor", "PrometheusRule"):
        add_crd(env, kind)
    with_monitoring = os.path.join(env.plane.directory, "with-monitoring")
    os.makedirs(with_monitoring)
    relative = os.path.relpath(deploy, with_monitoring)
    with open(os.path.join(with_monitoring, "kustomization.yaml"), "w") as f:
        f.write(f"resources: [{relative}/overlays/second-scheduler]\n"
                f"components: [{relative}/components/monitoring]\n")

    def taken():
        said = env.plane.kubectl("apply", "--dry-run=server", "-k", with_monitoring, check=False)
        return said if "error" not in said.lower() else None
    said = procs.until("the monitoring objects are taken", 20, taken, every=1)
    assert "servicemonitor" in said and "prometheusrule" in said and "muster-dashboard" in said


@test("alerts and dashboard ask for metrics that there are")
def metrics_exist(env):
    with open(os.path.join(env.root, "src/service/metrics/metrics_families.c")) as f:
        table = set(re.findall(r'(?:COUNTER|GAUGE|HISTOGRAM)\(\s*"([a-z_]+)"', f.read()))
    asked = set()
    for path in glob.glob(os.path.join(env.root, "deploy", "components", "monitoring", "*")):
        with open(path) as f:
            text = f.read()
        if path.endswith(".json"):
            assert len(json.loads(text)["panels"]) >= 6
        asked |= {SUFFIX.sub("", name) for name in KNOWN.findall(text)}
    assert asked, "no metric found in deploy/components/monitoring"
    unknown = {name for name in asked if name.removeprefix("scheduler_") not in table}
    assert not unknown, f"no such metric: {sorted(unknown)}"


@test("with the rights of deploy/ nothing is forbidden; /metrics is for those who may")
def rights_suffice(env):
    env.namespace()
    with env.scheduler() as scheduler:
        env.gang("g", 4)
        env.gang("too-many", 41)
        env.wait_bound(4, "g-")
        procs.until("the refusal is told", 30,
                    lambda: env.group_condition("too-many")[0] == "False")
        procs.until("a pod's status is patched and the Lease is renewed", 30, lambda: {
            ("patch", "", "pods/status"), ("update", "coordination.k8s.io", "leases"),
        } <= audit.used(env.plane.audit()), every=0.5)
        assert scheduler.get("/livez")[0] == 200 and scheduler.get("/readyz")[0] == 200
        assert scheduler.get("/metrics")[0] in (401, 403), "anybody may read /metrics"
        status, text = scheduler.get("/metrics", token=env.plane.token)
        assert status == 200, f"/metrics for an administrator: {status}"
        assert "scheduler_schedule_attempts_total{" in text, text[:500]
    env.check_permissions()
    used = audit.used(env.plane.audit())
    for need in (("create", "", "pods/binding"), ("patch", "", "pods/status"),
                 ("patch", "scheduling.k8s.io", "podgroups/status"),
                 ("update", "coordination.k8s.io", "leases")):
        assert need in used, f"expected in the audit log: {need}; found {sorted(used)}"
    env.note(f"{len(used)} kinds of requests")


@test("in kube-scheduler's place: muster waits for its Lease, takes over, and gives it back")
def replaces_kube_scheduler(env):
    env.namespace()
    real, default = env.plane.scheduler, {"schedulerName": "default-scheduler"}
    lease = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler"

    def holder():
        try:
            return env.api.get(lease)["spec"].get("holderIdentity")
        except env.errors:
            return None
    env.deploy("replace-kube-scheduler")
    try:
        real.start()
        first = procs.until("kube-scheduler leads", 60, holder)
        muster = env.add_scheduler(supervised=False)
        env.pod("before", **default)
        env.wait_bound(1, "before")
        real.stop()
        procs.until("muster leads", 60, lambda: holder() not in (None, "", first))
        env.gang("g", 4, **default)
        env.wait_bound(4, "g-")
        second = holder()
        assert muster.stop() == 0, "a requested stop is no failure"
        real.start()
        procs.until("kube-scheduler leads again", 60, lambda: holder() not in (None, "", second))
        env.pod("after", **default)
        env.wait_bound(1, "after")
        by = env.check_binds().by
        assert (by["before"], by["g-0"], by["after"]) == ("admin", USER, "admin"), by
    finally:
        real.stop()
        env.deploy("second-scheduler")


@test("with overlay dedicated-nodes, muster and kube-scheduler never share a node")
def dedicated_nodes(env):
    env.namespace()
    env.deploy("dedicated-nodes")
    try:
        env.plane.kubectl("label", "node", "node-0", "scheduler=muster")
        env.plane.kubectl("taint", "node", "node-0", "scheduler=muster:NoSchedule")
        env.gang("g", 4, tolerations=[{"key": "scheduler", "value": "muster"}])
        for i in range(10):
            env.pod(f"other-{i}", schedulerName="default-scheduler")
        env.api.delete("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler")
        env.plane.scheduler.start()
        with env.scheduler():
            env.wait_bound(14)
        assert {p["spec"]["nodeName"] for p in env.bound("g-")} == {"node-0"}
        assert "node-0" not in {p["spec"]["nodeName"] for p in env.bound("other-")}
    finally:
        env.plane.scheduler.stop()
        env.api.patch("/api/v1/nodes/node-0", {"metadata": {"labels": {"scheduler": None}},
                                               "spec": {"taints": None}})
        env.api.delete("/api/v1/namespaces/kube-system/configmaps/muster-installation")
        env.deploy("second-scheduler")


@test("grace periods cover the drain and the release of the Lease")
def grace_periods(env):
    def number(path, pattern):
        with open(os.path.join(env.root, path)) as f:
            return int(re.search(pattern + r"(\d+)", f.read()).group(1))
    renew_deadline = 10
    needed = number("src/service/daemon/process.c", "DRAIN_S = ") + renew_deadline
    for path in ("base/deployment.yaml", "static-pod/kube-scheduler.yaml",
                 "systemd/muster-scheduler.service"):
        grace = number("deploy/" + path, "(?:terminationGracePeriodSeconds: |TimeoutStopSec=)")
        assert grace > needed, f"{path}: {grace} s, but shutdown can take {needed} s"


@test("the series that tests/alerts feeds to promtool are exported by a real leader")
def alert_series(env):
    if env.stand_in:
        raise Skip("includes muster's own metrics")
    env.namespace()
    with open(os.path.join(env.root, "tests", "alerts", "series.json")) as f:
        # The others need queues, GPUs or a broken node; see test_night, test_refusals and test_metrics_queues.c.
        others = "queues_valid", "cards", "reserved", "closed", "allocation", "allocation_used", "counted"
        wanted = {line for key, line in json.load(f).items() if key not in others}
    proxy = FaultProxy(env.plane, lambda method, path:
                       {"status": 403} if path.endswith("/denied/binding") or path.startswith("/api/v1/services")
                       else None)
    env.proxies.append(proxy)
    with env.scheduler(server=f"https://127.0.0.1:{proxy.port}") as scheduler:
        env.gang("fits", 2)
        env.gang("too-large", 2, cpu="5")
        env.pod("denied")

        def exported():
            page = scheduler.get("/metrics", token=env.plane.token)[1]
            wanted.difference_update(line.rpartition(" ")[0] for line in page.splitlines())
            return not wanted
        procs.until(wanted, 15, exported, every=0.5)
