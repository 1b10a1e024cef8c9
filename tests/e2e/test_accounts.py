"""The accounts of GPU hours, with the chart in a namespace of its own and a reader who has only muster-reader."""
import contextlib
import json
import resource
import time

from harness import procs
from harness.charts import NAMESPACE, chart, helm, own_pod
from harness.process_pods import PodProcess
from harness.tap import Skip, test

GPU = "nvidia.com/gpu"
ACCOUNTS = f"/api/v1/namespaces/{NAMESPACE}/configmaps/muster-accounts"
SLACK_S = 3  # between the test's clock and the scheduler's, for each job and leader


class Site:
    def __init__(self, env, undo):
        self.env, self.undo, self.leader = env, undo, None
        self.stays = {}  # for each user, the seconds on a node: at least, and at most
        env.namespace()
        helm(env, "version")  # Without Helm, the test is skipped before anything has changed.
        env.plane.kubectl("delete", "-k", f"{env.root}/deploy/overlays/second-scheduler")
        undo.callback(env.deploy, "second-scheduler")
        undo.callback(env.plane.kubectl, "-n", NAMESPACE, "delete", "configmap", "muster-accounts",
                      "muster-queue-usage", "--ignore-not-found")
        undo.callback(helm, env, "uninstall", "--ignore-not-found", "muster")
        [node] = env.hollow.add_nodes(1, "accounts", extended={GPU: "8"})
        undo.callback(env.api.delete, f"/api/v1/nodes/{node}")
        undo.callback(env.hollow.nodes.remove, node)
        env.plane.kubectl("-n", env.ns, "create", "serviceaccount", "reader")
        env.plane.kubectl("create", "clusterrolebinding", env.ns, "--clusterrole=muster-reader",
                          f"--serviceaccount={env.ns}:reader")
        undo.callback(env.plane.kubectl, "delete", "clusterrolebinding", env.ns)
        token = env.plane.service_account_token(env.ns, "reader")
        self.reader = env.plane.write_kubeconfig("reader", f"token: {token}")

    def install(self, *values):
        queues = "queues.list[0].name=vision", f"queues.list[0].namespaces={{{self.env.ns}}}"
        helm(self.env, "upgrade", "--install", "--create-namespace", "muster",
             *chart(self.env, "replicas=0", *queues, *values))

    def lead(self, *flags):
        self.env.plane.kubectl("-n", NAMESPACE, "delete", "lease", "muster", "--ignore-not-found")  # instead of waiting
        pod = {"metadata": {"name": self.env.ns, "namespace": NAMESPACE}, "spec": own_pod(self.env)["spec"]}
        pod["spec"]["containers"][0]["args"] += flags
        self.leader = PodProcess(self.env.plane, self.env.command, self.env.plane.path("helm"), pod).program.start()
        self.undo.callback(self.leader.stop)

    def start(self, user, gpus):
        labels = {"scheduling.muster/user": user}
        spec = {"schedulerName": "muster", "restartPolicy": "Never", "terminationGracePeriodSeconds": 0,
                "containers": [{"name": "c", "image": "pause", "resources": {"limits": {GPU: gpus}}}]}
        submitted = time.time()
        self.env.api.create(f"/apis/batch/v1/namespaces/{self.env.ns}/jobs", {
            "metadata": {"name": user}, "spec": {"template": {"metadata": {"labels": labels}, "spec": spec}}})
        self.env.wait_bound(1, user)
        self.stays[user] = gpus, time.time(), submitted

    def delete(self, user):
        gpus, bound, submitted = self.stays[user]
        deleted = time.time()
        self.env.plane.kubectl("-n", self.env.ns, "delete", "job", user)
        procs.until(f"the pod of {user} is gone", 30, lambda: not self.env.pods(user))
        self.stays[user] = gpus, deleted - bound - SLACK_S, time.time() - submitted + SLACK_S

    def history(self, key):
        return [self.env.command[0], "history", "--kubeconfig", self.reader, "--by", key]

    def check(self):
        report = json.loads(procs.run([*self.history("user"), "-o", "json"]))
        assert {row["user"]: row["jobs"] for row in report["totals"]} == dict.fromkeys(self.stays, 1), report
        for row in report["totals"]:
            gpus, least, most = self.stays[row["user"]]
            assert least <= row["gpuHours"] * 3600 / gpus <= most, (row, self.stays)


def cpu_of(command):
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    for _ in range(3):
        procs.run(command)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return (after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime) / 3


def note_cost(env, site):
    """Fills 13 months with 1,000 users each, which is all that 5,000 users would leave there."""
    month = json.dumps({f"team{t}": {f"user{t}-{i}": [1234567, 12, 1, 1] for i in range(20)} for t in range(50)})
    env.api.patch(ACCOUNTS, {"data": {f"{2020 + m // 12}-{m % 12 + 1:02}": month for m in range(13)}})
    kubectl = [f"{env.binaries}/kubectl", "--kubeconfig", site.reader, "-n", env.ns, "get", "pods"]
    env.note(f"CPU seconds: history {cpu_of(site.history('team')):.3f}, kubectl get pods {cpu_of(kubectl):.3f}")


def check_damage(env, site):
    env.api.patch(ACCOUNTS, {"data": {"accounts.json": "{"}})
    damaged = env.api.get(ACCOUNTS)
    site.lead()
    site.start("dee", 1)
    procs.until("the log tells", 30, lambda: "is damaged in the key accounts.json" in site.leader.tail(500))
    site.leader.stop()
    assert env.api.get(ACCOUNTS) == damaged


@test("history --by user has deleted jobs after an upgrade, a killed leader, an uninstall and a new installation")
def accounts_outlive_jobs(env):
    if env.stand_in:
        raise Skip("kube-scheduler has no accounts")
    with contextlib.ExitStack() as undo:
        site = Site(env, undo)
        site.install()
        site.lead("--dry-run")
        procs.until("the dry run works", 30, lambda: "Caches synced" in site.leader.tail(500))
        time.sleep(1)
        site.leader.stop()
        assert env.api.raw("GET", ACCOUNTS)[0] == 404
        site.lead()
        site.start("long", 4)
        site.start("ann", 2)
        time.sleep(2 * SLACK_S)
        site.delete("ann")
        site.install("scheduling.reserveAfter=2m")
        site.leader.stop()
        site.lead()
        site.start("bob", 1)
        time.sleep(2 * SLACK_S)
        site.leader.kill()
        site.lead()
        site.start("cem", 1)
        for user in "long", "bob", "cem":
            site.delete(user)
        site.leader.stop()
        assert "Failed to write object" not in site.leader.tail(500), site.leader.tail(500)
        site.check()
        helm(env, "uninstall", "muster")
        site.install()
        procs.until("the role applies again", 30, lambda: "long" in procs.run(site.history("user"), check=False))
        site.check()
        note_cost(env, site)
        check_damage(env, site)
