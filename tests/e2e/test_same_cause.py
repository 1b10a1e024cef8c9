"""kubectl, jobs, explain and the web view give a PodGroup the same cause."""
import json
import re
import subprocess
import urllib.request
from urllib.parse import urlencode

from harness import procs
from harness.api import GROUPS
from harness.env import CPU, NODES
from harness.tap import test
from test_safety import priority_class

NATIVE = "podgroups.scheduling.k8s.io"


def command(env, *words):
    return subprocess.run([env.command[0], *words, "--kubeconfig", env.plane.kubeconfig, "-n", env.ns],
                          capture_output=True, text=True, check=False).stdout


def view(env, name):
    """Returns the view's row of the job, and the explanation that its panel shows."""
    with subprocess.Popen([env.command[0], "ui", "--shared", "--kubeconfig", env.plane.kubeconfig],
                          stdout=subprocess.PIPE, text=True) as program:
        try:
            address = program.stdout.readline().strip()

            def get(path):
                with urllib.request.urlopen(address + path, timeout=60) as answer:
                    return json.load(answer) if answer.status == 200 else None

            model = procs.until("the view's state", 60, lambda: get("state"))["model"]
            listed, details = (job for job in model["jobList"]["items"] + model["jobs"]
                               if (job["namespace"], job["job"]) == (env.ns, f"podgroup/{name}"))
            row = listed | details
            subject = row.get("subject")
            panel = subject and procs.until("its explanation", 60, lambda: get(f"explain?{urlencode(subject)}"))
            return json.dumps([row, panel])
        finally:
            program.terminate()


def agree(env, name, stored, brief, sentence):
    """`stored` is what kubectl must show. The tables have `brief`, and explanations `sentence`."""
    def described():
        words = ["get", "pods", "-o", "yaml"] if name == "missing" else ["describe", NATIVE, name]
        return re.search(stored, " ".join(env.plane.kubectl(*words, "-n", env.ns).split()))

    env.note(f"{name}: kubectl: {procs.until(f'kubectl shows {stored}', 180, described)[0]}")
    [row] = [job for job in json.loads(command(env, "jobs", "-o", "json"))["items"] if job["name"] == name]
    assert re.search(brief, row["cause"]), row
    explained, shown = " ".join(command(env, "explain", f"podgroup/{name}").split()), view(env, name)
    assert re.search(sentence, explained), explained
    assert re.search(brief, shown) and re.search(sentence, shown), shown
    assert name == "large" or not re.search("not enough|would not fit|larger than", explained + shown), explained
    env.note(f"{name}: jobs: {row['state']}, {row['cause']}; explain: {explained}")


@test("kubectl, jobs, explain and the view give the same cause for five kinds of trouble")
def same_cause(env):
    env.namespace()
    high = priority_class(env, "same-cause")
    with env.scheduler():
        env.gang("raised", 2, cpu="100m")
        env.wait_bound(2, "raised")
        env.api.patch(f"{GROUPS}/namespaces/{env.ns}/podgroups/raised",
                      {"spec": {"schedulingPolicy": {"gang": {"minCount": 4}}}})

        env.pod("missing-0", group="missing")
        agree(env, "missing", r'pod group "missing" to appear', "missing PodGroup",
              "the PodGroup missing does not exist")

        env.gang("mixed", 2, **high)
        agree(env, "mixed", r"same priority .*? got 1000 \S+ and 0", "mixed priority",
              "the PodGroup mixed has priority 0, but its pod mixed-[01] has 1000")

        env.group("victim", 2, disruptionMode={"all": {}})
        for i in range(2):
            env.pod(f"victim-{i}", "3", group="victim", nodeSelector={"kubernetes.io/hostname": f"node-{i}"})
        env.wait_bound(2, "victim")
        env.pod("urgent", "3", nodeSelector={"kubernetes.io/hostname": "node-0"}, **high)
        env.wait_bound(1, "urgent")
        procs.until("the victims are gone", 60, lambda: not env.pods("victim"))
        agree(env, "victim", "PreemptionByScheduler", "preempted at", "preempted at")

        env.gang("large", NODES + 1, cpu=str(CPU - 1))
        short = f"{NODES - 1} of {NODES + 1} required pods fit: [^;]*? cpu"
        agree(env, "large", short, "larger than the cluster", short)

        raised = "minCount is 4, and it has 2 pods"
        agree(env, "raised", r"2 of 4 required members.*?lost", raised, raised)
