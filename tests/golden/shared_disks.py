"""Pods that share a ReadWriteOnce disk prefer its node, and doctor warns where they cannot."""

import json

from builders import make, muster
from timeline import Case, Run, job, main, node, nodes, pod, team

MOUNT = {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}


def disk(mode="ReadWriteOnce"):
    size = {"storage": "1Gi"}
    volume = make("PersistentVolume", "data", status={"phase": "Bound"}, spec={
        "capacity": size, "accessModes": [mode], "claimRef": {"namespace": "default", "name": "data"},
        "csi": {"driver": "disk.example.com", "volumeHandle": "h"}})
    claim = make("PersistentVolumeClaim", "data", status={"phase": "Bound"}, spec={
        "accessModes": [mode], "storageClassName": "", "volumeName": "data", "resources": {"requests": size}})
    claim["metadata"]["annotations"]["pv.kubernetes.io/bind-completed"] = "yes"
    return [volume, claim]


def beside_editor(*parts, gpus=1, **args):
    """Packing and the order of pools both favour n0."""
    return Run(node("n0"), node("x0"), pod("editor", gpus, nodeName="x0", **MOUNT), pod("other", 6, nodeName="n0"),
               *parts, **args)


def warnings():
    findings = json.loads(muster("doctor", "-f", "in.yaml", "-o", "json"))["findings"]
    return [f["message"].partition(", but ")[2] for f in findings if f["check"] == "shared-disk"]


class SharedDisks(Case):
    def test_pods_go_to_the_disk(self):
        for score in (pod("score", 2, **MOUNT), job("score", gpus=2, **MOUNT), job("score", 2, gpus=1, **MOUNT)):
            for args in ({"teams": [team("default")], "pools": True}, {}):
                run = beside_editor(disk(), score, **args)
                assert set(run.nodes["score"]) == {"x0"}, args
            assert not warnings()
            assert '"node":"x0"' not in run.at(9, "-o", "effects", "--feature-gates", "PreferAttachedDisks=false")

    def test_other_volumes_are_left_alone(self):
        files = make("CSIDriver", "disk.example.com", "storage.k8s.io/v1", spec={"attachRequired": False})
        for storage in (disk("ReadWriteMany"), [*disk(), files]):
            assert beside_editor(storage, pod("score", 2, **MOUNT)).nodes["score"] == ["n0"]

    def test_a_full_node_makes_no_pod_wait(self):
        assert beside_editor(disk(), pod("score", 2, **MOUNT), gpus=8).nodes["score"] == ["n0"]
        assert warnings() == ["pod editor uses it on x0, which cannot take all its 2 pods"]

    def test_doctor_names_pods_on_two_nodes(self):
        beside_editor(disk(), pod("score", 2, nodeName="n0", **MOUNT))
        assert warnings() == ["pod editor is on x0 and pod score on n0"]

    def test_doctor_names_a_gang_that_needs_several_nodes(self):
        for gpus, expected in [(8, ["no node can take all its 4 pods"]), (2, [])]:
            Run(nodes(4), disk(), job("train", 4, gpus=gpus, **MOUNT))
            assert warnings() == expected


if __name__ == "__main__":
    main()
