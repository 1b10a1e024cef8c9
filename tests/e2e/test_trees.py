"""CompositePodGroups: watched, scheduled as one, and patched with the permissions of deploy/."""
import subprocess

from harness import procs
from harness.env import condition
from harness.tap import test

REF = {"workloadName": "llm", "templateName": "t"}


def check_snapshot(env):
    """A redacted snapshot keeps the tree and its failure."""
    muster = env.command[0]
    snapshot = subprocess.run([muster, "snapshot", "--redact", "--kubeconfig", env.plane.kubeconfig],
                              capture_output=True, check=True).stdout
    explained = subprocess.run([muster, "explain", "-f", "-", "-o", "json"], input=snapshot,
                               capture_output=True, check=False)
    assert b'"failingChild"' in explained.stdout, explained


@test("a tree created from the leaves up starts whole, and its root names the child that fails")
def tree_starts_whole(env):
    env.namespace()
    composites = f"/apis/scheduling.k8s.io/v1alpha3/namespaces/{env.ns}/compositepodgroups"

    def root_condition():
        return condition(env.api.get(f"{composites}/llm"), "CompositePodGroupInitiallyScheduled")

    with env.scheduler():
        # One such pod fits on each of the ten nodes, so the tree lacks one node.
        env.pod("other", cpu="3")
        env.wait_bound(1, "other")
        for name, size in (("decode", 6), ("prefill", 4)):
            env.group(name, size, parentCompositePodGroupName="llm", workloadRef=REF)
            for i in range(size):
                env.pod(f"{name}-{i}", cpu="3", group=name)
        env.api.create(composites, {
            "metadata": {"name": "llm"},
            "spec": {"workloadRef": REF, "schedulingPolicy": {"gang": {"minGroupCount": 2}}}})
        procs.until("the root names prefill", 30, lambda: "child prefill" in root_condition()[2])
        assert len(env.bound()) == 1, "a part of the tree is bound"
        check_snapshot(env)

        env.api.delete(f"/api/v1/namespaces/{env.ns}/pods/other", grace=0)
        env.wait_bound(6, "decode-")
        env.wait_bound(4, "prefill-")
        procs.until("the root is scheduled", 30, lambda: root_condition()[0] == "True")
    env.api.delete(f"{composites}/llm")
    env.check_binds()
    env.check_permissions()
