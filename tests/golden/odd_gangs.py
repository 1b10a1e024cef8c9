"""Gangs whose pods are not as muster expects must not wait for ever."""

import json
from pathlib import Path

from builders import make, muster
from timeline import GANG, Case, Run, main, nodes, pod, service, times

LWS = "leaderworkerset.sigs.k8s.io/"
QUOTA = make("ResourceQuota", "q", spec={"hard": {"pods": 99}})


def owned(o, api, kind, labels=None):
    o["metadata"]["ownerReferences"] = [{"apiVersion": api, "kind": kind, "name": "j", "uid": "j", "controller": True}]
    o["metadata"]["labels"] |= labels or {}
    return o


def hashed(key, leader_kind="ReplicaSet", **when):
    """Returns the two pods of a replica with groupIdentity: Hash."""
    labels = {LWS + "name": "j", LWS + "group-index": key * 40}
    kinds = enumerate((leader_kind, "StatefulSet"))
    return [
        owned(pod(f"j-{key}{i}", **when), "apps/v1", kind, labels | {LWS + "worker-index": str(i)}) for i, kind in kinds
    ]


def stored_set():
    o = service("LeaderWorkerSet", "j", replicas=1, size=2)
    o["spec"]["groupIdentity"] = "Hash"
    return o | {"status": {"replicas": 1}}


def write(*objects):
    Path("in.yaml").write_text("\n---\n".join(map(json.dumps, objects)))


class Hashes(Case):
    def test_a_replica_is_a_gang(self):
        self.expect(Run(nodes(1), stored_set(), hashed("a")), j=[])
        run = Run(nodes(4), stored_set(), hashed("a"))
        self.expect(run, j=[0])
        assert len(run.nodes["j"]) == 2

    def test_no_hold_keeps_the_next_replica_out(self):
        self.expect(Run(nodes(2), stored_set(), hashed("a", delete=2000), hashed("b", at=2010)), j=[0, 2010])

    def test_an_unknown_leader(self):
        run = Run(nodes(2), QUOTA, stored_set(), hashed("a", "CloneSet"))
        self.expect(run, j=[0, 30])
        assert "not scheduled as a gang: muster has not found the leader of LeaderWorkerSet j" in run.text


class MissingPods(Case):
    def starts(self, *others, notes=None):
        roles = {"Worker": {"replicas": 3, "template": {"spec": pod("p")["spec"]}}}
        o = make("PyTorchJob", "j", "kubeflow.org/v1", spec={"pytorchReplicaSpecs": roles})
        o["metadata"] |= {"uid": "j", "annotations": notes or {}}
        write(
            *nodes(3), o, *others, *(owned(pod(f"j-{i}", at=i * 600), "kubeflow.org/v1", "PyTorchJob") for i in (0, 1))
        )
        text = muster("simulate", "-f", "in.yaml", "--no-expand", "--until", "1h", "-o", "effects")
        assert ("has not found all pods of PyTorchJob j" in text) == ("1500.000s" in text)
        return [e["at"] for e in map(json.loads, text.splitlines()) if e["op"] == "bind"]

    def test_an_inferred_gang_stops_waiting(self):
        assert self.starts() == ["1500.000s"] * 2

    def test_a_quota_or_the_annotation_keeps_it_waiting(self):
        assert not self.starts(QUOTA)
        assert not self.starts(notes={"scheduling.muster/gang": "true"})

    def test_a_succeeded_worker_counts_beside_a_new_launcher(self):
        def role(count, **how):
            model = pod("p", **how)
            return {
                "replicas": count,
                "template": {"metadata": {"annotations": times(run=how.get("run", 0))}, "spec": model["spec"]},
            }

        spec = {"mpiReplicaSpecs": {"Launcher": role(1, gpus=0), "Worker": role(2, run=1000)}}
        o = make("MPIJob", "j", "kubeflow.org/v2beta1", spec=spec)
        cluster = nodes(3)
        cluster[1]["metadata"]["annotations"] = times(delete=500)
        run = Run(cluster, o, QUOTA, pod("urgent", at=1100, run=100, rank="high", on="n2"))
        assert run.evictions == {"j": [1100]}
        assert len([at for at in run.starts["j"] if 1100 <= at < 1300]) > 0, run.starts


class NameWithoutMinimum(Case):
    def run_with(self, count, *objects):
        pods = [pod(f"j-{i}") for i in range(2)]
        for p in pods:
            p["metadata"]["labels"] = {GANG + "name": "j"}
            p["metadata"]["annotations"] = {"scheduling.muster/disruption-mode": "all"}
        return Run(nodes(count), pods, *objects)

    def test_the_pod_group_gives_it(self):
        for minimum, count, starts in ((2, 2, [60]), (2, 1, []), (1, 1, [60])):
            group = make("PodGroup", "j", "scheduling.x-k8s.io/v1alpha1", 60, spec={"minMember": minimum})
            run = self.run_with(count, group)
            self.expect(run, j=starts)
            assert "SeveralGroups" not in run.text

    def test_without_one_the_label_is_named(self):
        run = self.run_with(2)
        self.expect(run, j=[])
        assert "min-available: expected a positive integer" in run.text


class LatePodGroup(Case):
    def test_a_pod_waits_for_it(self):
        kinds = {"scheduling.x-k8s.io": "scheduling.x-k8s.io/pod-group", "scheduling.sigs.k8s.io": GANG[:-1]}
        for api, label in kinds.items():
            member = pod("j-0")
            member["metadata"]["labels"] = {label: "g"}
            group = make("PodGroup", "g", f"{api}/v1alpha1", 3, spec={"minMember": 1})
            self.expect(Run(nodes(1), member, group), j=[3])


if __name__ == "__main__":
    main()
