"""A gang that has lost nothing is never released, whatever has raised its minimum."""

import json
from pathlib import Path

import timeline
from builders import make, muster
from timeline import HOUR, Case, Run, job, main, members, pod, service

RELEASE = {"releaseBrokenAfter": "10m"}


def node(name, **how):
    """Ray's workers get an init container that requests memory."""
    o = timeline.node(name, **how)
    o["status"]["allocatable"]["memory"] = "8Gi"
    return o


def nodes(count):
    return [node(f"n{i}") for i in range(count)]


def ray(workers, at=0):
    head, worker = ({"template": {"spec": pod("p", gpus=gpus)["spec"]}} for gpus in (0, 8))
    group = worker | {"groupName": "g", "replicas": workers, "minReplicas": 1, "maxReplicas": 6}
    return make("RayCluster", "j", "ray.io/v1", at, spec={"headGroupSpec": head, "workerGroupSpecs": [group]})


def native(minimum, indexes, at=0):
    group = make("PodGroup", "j", "scheduling.k8s.io/v1beta1", at,
                 spec={"schedulingPolicy": {"gang": {"minCount": minimum}}})
    return [group, *(pod(f"j-{i}", at=at, schedulingGroup={"podGroupName": "j"}) for i in indexes)]


def indexed(size, at=0):
    o = job("j", size, at=at)
    o["spec"]["completionMode"] = "Indexed"
    return o


def is_released_after_takeover(items):
    Path("dump.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
    effects = muster("simulate", "-f", "dump.json", "--config", "config.yaml", "--until", "2h", "-o", "effects")
    assert effects.startswith("{"), effects
    return "GangReleased" in effects


def late_job_set(followers):
    leader, late = (indexed(size)["spec"] for size in (1, followers))
    roles = [{"name": "a", "template": {"spec": leader}},
             {"name": "b", "dependsOn": [{"name": "a", "status": "Ready"}], "template": {"spec": late}}]
    o = make("JobSet", "j", "jobset.x-k8s.io/v1alpha2", spec={"replicatedJobs": roles})
    o["metadata"]["annotations"]["scheduling.muster/gang"] = "true"
    return o


GROWTHS = {
    "a Ray cluster": [ray(2), ray(4, HOUR)],
    "a Ray cluster that only then becomes a gang": [ray(1), ray(4, HOUR)],
    "a native group": native(2, (0, 1)) + native(4, (2, 3), HOUR),
    "a native group without new pods": native(2, (0, 1)) + native(4, (), HOUR),
    "a native group whose spare member waits": native(2, range(4)) + native(4, (), HOUR),
    "a Job": [indexed(2), indexed(4, HOUR)],
    "labels": members("j", 2) + members("j", 4, at=HOUR),
}


class Growth(Case):
    def test_nothing_is_evicted(self):
        for name, objects in GROWTHS.items():
            with self.subTest(name):
                run = Run(nodes(3), objects, **RELEASE)
                assert (run.starts["j"][0], run.evictions) == (0, {})

    def test_a_new_leader_evicts_nothing(self):
        run = Run(nodes(3), ray(2), ray(4, HOUR), **RELEASE)
        for after in 5, 300:
            assert not is_released_after_takeover(run.snapshot(HOUR + after))

    def test_a_new_leader_takes_no_grown_job_for_a_leader_that_started_alone(self):
        items = Run(nodes(2), pod("later", gpus=0, at=HOUR), late_job_set(1), **RELEASE).snapshot(HOUR + 5)
        owner = next(o for o in items if o["kind"] == "JobSet")
        owner["spec"] = late_job_set(3)["spec"]
        leader = next(o for o in items if o["metadata"]["name"].startswith("j-a-"))
        scheduled, ended = leader["status"]["conditions"]
        at_binding = ended | {"status": "True", "reason": "Holding", "message": "3 placeholders"}
        later = at_binding | {"lastTransitionTime": "2026-06-01T01:00:00Z"}
        for generation, stored, released in (1, [], True), (2, [], False), (2, [at_binding], True), (2, [later], False):
            owner["metadata"]["generation"] = generation
            leader["status"]["conditions"] = [scheduled, *stored]
            assert is_released_after_takeover(items) == released, (generation, stored)

    def test_a_new_leader_sees_a_loss_in_the_count(self):
        items = Run(nodes(3), GROWTHS["a native group"], **RELEASE).snapshot(HOUR + 300)
        assert not is_released_after_takeover(items)
        assert is_released_after_takeover([o for o in items if o["metadata"]["name"] != "j-0"])

    def test_a_new_leader_compares_the_stored_minimum(self):
        """A real API server gives PodGroups no generation, so that must not decide."""
        run = Run(nodes(3), GROWTHS["a native group without new pods"], **RELEASE)
        before, after = run.snapshot(60), run.snapshot(HOUR + 5)
        for o in before + after:
            o["metadata"]["generation"] = 7
        assert is_released_after_takeover([o for o in before if o["metadata"]["name"] != "j-0"])
        assert not is_released_after_takeover(after)

    def test_a_new_leader_sees_a_loss_in_the_hold(self):
        run = Run(node("n0"), node("n1", delete=HOUR), indexed(2), **RELEASE)
        assert is_released_after_takeover(run.snapshot(HOUR + 20))

    def test_the_condition_says_why(self):
        run = Run(nodes(3), ray(2), ray(4, HOUR), **RELEASE)
        assert "2 of 4 required members are live; no member is known to be lost" in run.text

    def test_the_gang_grows_once_it_fits(self):
        self.expect(Run(nodes(3), node("n3", at=5 * HOUR), ray(2), ray(4, HOUR), **RELEASE), j=[0, 5 * HOUR])

    def test_a_later_loss_has_the_whole_delay(self):
        run = Run(node("n0", delete=3 * HOUR), node("n1"), ray(2), ray(4, HOUR), **RELEASE)
        self.expect(run, {"j": [3 * HOUR + 600]}, j=[0, 3 * HOUR + 5])  # The lost head returns alone.

    def test_a_mended_loss_is_forgotten(self):
        run = Run(node("n0", delete=600), node("n1"), node("n2", at=900), ray(2), ray(4, HOUR), **RELEASE)
        self.expect(run, j=[0, 605, 900])


class HalfBoundReplicas(Case):
    def test_explain_answers(self):
        """The remedy places both replicas, of which one is also a job ahead of the other."""
        objects = [service("LeaderWorkerSet", "llm", size=2)]
        for replica in 0, 1:
            leader = f"llm-{replica}"
            members = (pod(leader, nodeName=f"n{replica}"), "llm"), (pod(f"{leader}-1"), leader)
            for index, (o, owner) in enumerate(members):
                labels = {"name": "llm", "group-index": replica, "worker-index": index}
                o["metadata"]["labels"] = {f"leaderworkerset.sigs.k8s.io/{k}": str(v) for k, v in labels.items()}
                o["metadata"]["ownerReferences"] = [
                    {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": owner, "uid": owner, "controller": True}]
                objects.append(o)
        Run(nodes(2), objects, until=1, releaseBrokenAfter="1m")
        for subject in "leaderworkerset/llm", "-A":
            answer = muster("explain", subject, "-f", "in.yaml", "--config", "config.yaml")
            assert "add 2 nodes" in answer, answer


if __name__ == "__main__":
    main()
