"""What a site does with the chart's values before it installs muster, and the log of its later edits."""
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

from harness import procs
from harness.charts import chart, helm
from harness.env import CPU, Env
from harness.tap import Skip, test
from test_queues import CONFIG_MAPS, add_gang, add_pod, nodes, set_queues, team_queues
from test_refused_writes import USER

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from kueue_objects import SCRIPT, two_models  # noqa: E402


def dry_run(env: Env, queues: list[dict[str, Any]], *flags: str) -> Any:
    """Starts it with the rights of the scheduler's account, whose requests are in the audit log."""
    if env.stand_in:
        raise Skip("kube-scheduler has no dry run")
    name, values = f"{env.ns}-dry-run", Path(env.plane.path("dry-run-values.yaml"))
    values.write_text(json.dumps({"image": {"repository": "example.com/muster"}, "queues": {"list": queues}}))
    kubeconfig = env.plane.path(f"schedulers/{name}/kubeconfig")
    return env.add_scheduler(name, flags=("--dry-run", "--config", str(values), "--kubeconfig", kubeconfig, *flags))


def check_only_reads(env: Env, since: int) -> None:
    sent = [(e["verb"], e.get("objectRef", {})) for e in env.plane.audit()[since:] if e["user"]["username"] == USER]
    assert any(about.get("resource") == "pods" for _, about in sent), sent
    assert not [about for verb, about in sent if verb not in ("get", "list", "watch")], sent
    assert not [about for _, about in sent if about.get("name", "").startswith("muster-queue")], sent


@test("before muster is installed, a dry run applies the queues of the values to the default scheduler's pods")
def dry_run_with_values(env: Env) -> None:
    env.namespace()
    since, recording = len(env.plane.audit()), env.plane.path("dry-run-recording")
    shadow = dry_run(env, [{"name": "lab", "namespaces": [env.ns], "limit": nodes(1)}], "--record", recording)
    env.pod("first", str(CPU), schedulerName="default-scheduler")
    shadow.wait_logged(f'"Dry run: would bind the pod" pod="{env.ns}/first"')
    env.pod("second", str(CPU), schedulerName="default-scheduler")
    shadow.wait_logged(f'"Dry run: would set the condition" namespace="{env.ns}" name="second" '
                       r'type="PodScheduled" status="False" message="queue \"lab\" would exceed its limit: cpu')
    assert not shadow.logged(f'pod="{env.ns}/second"')
    shadow.stop()
    assert not env.bound() and "muster-queues" not in json.dumps(env.api.get(CONFIG_MAPS))
    check_only_reads(env, since)
    procs.run([env.command[0], "simulate", "--replay", recording])


@test("the scheduler logs an edit of its queues, and a dry run takes those of the values in their place")
def dry_run_values_replace_the_config_map(env: Env) -> None:
    with team_queues(env):
        set_queues(env, a={}, old={})
        with env.scheduler() as leader:
            add_pod(env, "kept", "a")
            env.wait_bound(1)
            assert not leader.logged("Team queues changed")
            set_queues(env, a={"guarantee": nodes(10)}, b={})
            leader.wait_logged('"Team queues changed" added="b" removed="old" changed="a"')
            add_gang(env, "train", 9, "a")
            env.wait_bound(10)
        since = len(env.plane.audit())
        shadow = dry_run(env, [{"name": "a", "namespaces": [env.ns], "guarantee": nodes(1)},
                               {"name": "b", "namespaces": [env.ns], "guarantee": nodes(9)}])
        add_gang(env, "claim", 9, "b")
        shadow.wait_logged(f'"Dry run: would evict the pods of a job" namespace="{env.ns}" job="podgroup/train" '
                           'pods=9 reason="Reclaim"')
        assert len(env.bound()) == 10
        check_only_reads(env, since)


@test("the chart accepts the values that kueue-to-values writes")
def helm_takes_kueues_queues(env: Env) -> None:
    objects, values = Path(env.plane.path("kueue.json")), Path(env.plane.path("kueue-values.yaml"))
    objects.write_text(json.dumps(two_models()))
    values.write_text(subprocess.run([SCRIPT, objects], capture_output=True, text=True, check=True).stdout)
    rendered = helm(env, "template", *chart(env), "-f", str(values))
    for text in '"evictions":["Reclaim"]', '"poolLabel":"model"', "nvidia.com/gpu@F: 12":
        assert text in rendered, text
