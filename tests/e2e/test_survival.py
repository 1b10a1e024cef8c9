"""The chart's value surviveEvictions."""
import json
import sys
from pathlib import Path

from harness import charts, procs
from harness.env import PODS, condition
from harness.hollow import report
from harness.tap import test
from test_adoption import begin, muster

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from job_shapes import CHANGED, UNCHANGED, job  # noqa: E402

VALUES = "adoptNamespaces=true", "surviveEvictions=true"
STATED = job(podReplacementPolicy="TerminatingOrFailed")


def jobs(env) -> str:
    return f"/apis/batch/v1/namespaces/{env.ns}/jobs"


def policy(one: dict) -> dict | None:
    return one["spec"].get("podFailurePolicy")


def admitted(env, one: dict) -> dict | None:
    return policy(env.api.create(f"{jobs(env)}?dryRun=All", one))


def adopt(env) -> None:
    charts.adopt(env)
    procs.until("the server applies the policy", 60, lambda: admitted(env, job()))


def simulated(env, one: dict, snapshot: Path) -> dict | None:
    file = Path(env.plane.path("job.json"))
    file.write_text(json.dumps(one | {"metadata": one["metadata"] | {"namespace": env.ns}}))
    output = procs.run([env.command[0], "simulate", "-f", str(snapshot), "-f", str(file), "-o", "json"], check=False)
    items = json.JSONDecoder().raw_decode(output, output.index("{\n"))[0]["items"]
    return next(policy(item) for item in items if item["kind"] == "Job")


@test("with surviveEvictions, the server and a simulation of its snapshot change the same Jobs in the same way")
def survival_rule(env) -> None:
    begin(env)
    with charts.release(env, *VALUES):
        assert admitted(env, job()) is None
        adopt(env)
        snapshot = Path(env.plane.path("survival.yaml"))
        snapshot.write_text(muster(env, "snapshot"))
        for name, one in (CHANGED | UNCHANGED).items():
            real = admitted(env, one)
            assert real == simulated(env, one, snapshot), (name, real)
            assert (real != policy(one)) == (name in CHANGED), (name, real)
        for one, completions in (job(), 8), (CHANGED["an array"], 20), (UNCHANGED["a work queue"], None):
            assert env.api.create(f"{jobs(env)}?dryRun=All", one)["spec"].get("completions") == completions
        for name, one, twice in ("plain", job(), "unchanged"), ("stated", STATED, "podReplacementPolicy"):
            file = Path(env.plane.path("applied.json"))
            file.write_text(json.dumps(one | {"metadata": one["metadata"] | {"name": name},
                                              "spec": one["spec"] | {"suspend": True}}))
            env.plane.kubectl("apply", "-n", env.ns, "-f", str(file))
            assert env.api.get(f"{jobs(env)}/{name}")["spec"]["podReplacementPolicy"] == "Failed"
            assert twice in env.plane.kubectl("apply", "-n", env.ns, "-f", str(file), check=False)
        assert "surviveEvictions" in muster(env, "snapshot", "--redact")
    env.plane.kubectl("label", "namespace", env.ns, f"{charts.ADOPT}-")


@test("with surviveEvictions, an unedited Job returns after a drain that fails one which has opted out")
def survival_returns(env) -> None:
    begin(env)
    with charts.release(env, *VALUES, "dedicatedNodes.survival=yes"), charts.dedicated(env, ["node-0"], "survival=yes"):
        adopt(env)
        for name, labels in ("kept", {}), ("lost", {charts.ADOPT: "false"}):
            one = job({"name": name, "labels": labels}, parallelism=2, backoffLimit=0)
            one["spec"]["template"]["spec"]["terminationGracePeriodSeconds"] = 0
            env.api.create(jobs(env), one)
        env.wait_bound(4)
        first = {pod["metadata"]["name"] for pod in env.pods()}
        for pod in *env.pods("kept"), env.pods("lost")[0]:  # muster's own evictions would fail neither Job.
            name = pod["metadata"]["name"]
            env.api.create(f"{PODS.format(env.ns)}/{name}/eviction",
                           {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})
        for pod in env.pods("kept"):  # With the rule, the Job keeps a pod until a kubelet reports its end.
            report(env.api, pod, "Failed", False)
        procs.until("the Job without the rule fails", 60,
                    lambda: condition(env.api.get(f"{jobs(env)}/lost"), "Failed")[0] == "True")
        procs.until("the other Job runs again", 90,
                    lambda: len({pod["metadata"]["name"] for pod in env.bound("kept")} - first) == 2)
        assert not env.api.get(f"{jobs(env)}/kept")["status"].get("failed")
    env.plane.kubectl("label", "namespace", env.ns, f"{charts.ADOPT}-")
