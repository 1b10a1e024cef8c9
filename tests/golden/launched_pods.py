"""muster reads the users and jobs of launchers from their pods."""

import json
from pathlib import Path

from builders import muster
from timeline import HOUR, Case, Run, job, main, nodes, pod, team

INPUT = "-f", "in.yaml", "--config", "config.yaml"
TEAMS = [team("a", 16), team("b", 16)]


def marked(o, labels=None, notes=None):
    o["metadata"]["labels"] |= labels or {}
    o["metadata"]["annotations"] |= notes or {}
    return o


def sky(name, bound=(), size=3, **how):
    places = [{"nodeName": n} for n in bound] + [{}] * (size - len(bound))
    label = {"skypilot-cluster-name": name.partition("/")[2]}
    return [marked(pod(f"{name}-{i}", **how, **place), label) for i, place in enumerate(places)]


def listed(key):
    return {row["job"]: row[key] for row in json.loads(muster("jobs", "-A", "-o", "json", *INPUT))["items"]}


class Users(Case):
    def test_each_launcher_names_its_user(self):
        keys = "hub.jupyter.org/username", "skypilot-user", "k8s.dstack.ai/user"
        pods = [marked(pod(f"a/p{i}"), {key: f"u{i}"}) for i, key in enumerate(keys)]
        pods.append(marked(pod("a/p3"), notes={"metaflow/user": "u3"}))
        pods.append(marked(pod("a/p4"), {"skypilot-user": "x", "scheduling.muster/user": "u4"}))
        Run(nodes(1), pods, teams=TEAMS)
        assert listed("user") == {f"pod/p{i}": f"u{i}" for i in range(5)}
        Run(nodes(1), pods, teams=TEAMS, queues={"userLabel": "scheduling.muster/user"})
        assert sorted(listed("user").values()) == ["a"] * 4 + ["u4"]

    def test_they_take_turns(self):
        grid = [marked(pod(f"a/grid-{i}", run=HOUR), notes={"metaflow/user": "x"}) for i in range(8)]
        check = marked(pod("a/check", at=60), {"skypilot-user": "y"})
        self.expect(Run(nodes(2), grid, check, teams=TEAMS), check=[HOUR])


class SkyPilot(Case):
    def test_each_cluster_that_starts_in_part_warns_once(self):
        earlier = job("a/x", 2, run=HOUR), job("b/y", 2, run=HOUR)
        run = Run(nodes(4), *earlier, sky("a/one", at=600), sky("b/two", at=900), teams=TEAMS)
        warnings = [line for line in run.text.splitlines() if "PartialStart" in line]
        assert len(warnings) == 2 and all("kubernetes.kueue.local_queue_name" in w for w in warnings), warnings

    def test_a_cluster_that_starts_whole_after_a_wait_does_not(self):
        run = Run(nodes(3), job("a/x", 3, run=HOUR), sky("a/one", at=600))
        assert run.starts["one"] == [HOUR] and "PartialStart" not in run.text

    def test_a_cluster_is_one_job(self):
        Run(nodes(4), sky("a/one", ("n0", "n1")), sky("b/two", ("n2", "n3")), teams=TEAMS)
        assert listed("state") == {"skypilot/one": "Partial", "skypilot/two": "Partial"}
        for name in "skypilot/one", "one":
            text = muster("explain", "-n", "a", name, *INPUT)
            assert "local_queue_name" in text and "delete -n a" not in text, text


class Spark(Case):
    def test_executors_use_the_slot_of_their_driver(self):
        pods = []
        for at, name in enumerate("xyz"):
            driver, executor = pod(f"a/{name}", gpus=0, at=at), pod(f"a/{name}e", gpus=1, at=20)
            driver["metadata"]["uid"] = name
            owner = {"apiVersion": "v1", "kind": "Pod", "name": name, "uid": name, "controller": True}
            executor["metadata"]["ownerReferences"] = [owner]
            pods += driver, executor
        self.expect(Run(nodes(1), pods, teams=[team("a", maxRunningJobs=2)]), xe=[20], ye=[20], z=[], ze=[])


class Bypass(Case):
    def test_doctor_reports_the_gpus_of_other_schedulers(self):
        Path("queues.yaml").write_text(json.dumps([team("a", limit=8)]))
        own = pod("a/own", nodeName="n0", schedulerName="muster")
        for name, gpus, found in ("a/step", 8, True), ("a/step", 0, False), ("elsewhere/step", 8, False):
            Run(nodes(2), own, pod(name, gpus, nodeName="n1", schedulerName="default-scheduler"))
            text = " ".join(muster("doctor", "-A", "-f", "in.yaml", "--queues", "queues.yaml").split())
            assert ("other schedulers run" in text, "one is a/step" in text) == (found, found), text


if __name__ == "__main__":
    main()
