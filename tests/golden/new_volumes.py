"""A simulated volume takes an attachment slot of its driver, and stays in its domain."""

import dumps
import stored_jobs
from builders import make, muster
from timeline import HOUR, Case, Run, job, main, node, service

DRIVER, ZONE, RACK = "block.example.com", "topology.kubernetes.io/zone", "example.com/rack"
LATE = "WaitForFirstConsumer"


def storage(mode=LATE, provisioner=DRIVER, zones=()):
    o = make("StorageClass", "block", "storage.k8s.io/v1", provisioner=provisioner, volumeBindingMode=mode)
    return o | ({"allowedTopologies": [{"matchLabelExpressions": [{"key": ZONE, "values": zones}]}]} if zones else {})


def csi_node(name, driver=DRIVER, **fields):
    return make("CSINode", name, "storage.k8s.io/v1", spec={"drivers": [{"name": driver, "nodeID": name} | fields]})


def claim(mode="ReadWriteOnce", **fields):
    return {"accessModes": [mode], "storageClassName": "block", "resources": {"requests": {"storage": "1Gi"}}} | fields


def stateful(replicas=1, mode="ReadWriteOnce", claims=("data",), **fields):
    o = service("StatefulSet", "web", replicas, gpus=1)
    o["spec"]["volumeClaimTemplates"] = [{"metadata": {"name": n}, "spec": claim(mode, **fields)} for n in claims]
    return o


def moves(given, mode="ReadWriteOnce", zone="west", rack="r1"):
    """Returns whether a pod that loses node a gets node b."""
    a = node("a", delete=2 * HOUR, labels={ZONE: "east", RACK: "r1"})
    run = Run(a, node("b", at=HOUR, labels={ZONE: zone, RACK: rack}), given, stateful(mode=mode))
    assert run.starts["web"][0] < HOUR, run.text
    return run.nodes["web"] == ["b"]


def zones_of_pods(run):
    pods = sorted((o["metadata"]["name"], o["spec"].get("nodeName")) for o in run.snapshot(HOUR) if o["kind"] == "Pod")
    return [name for _, name in pods]


class Attachments(Case):
    def test_new_disks_fill_the_slots(self):
        spill = [{"name": "v", "ephemeral": {"volumeClaimTemplate": {"spec": claim()}}}]
        jobs = [job(name, at=600 * i, gpus=1, volumes=spill) for i, name in enumerate("xyz")]
        for mode in LATE, "Immediate":
            for provisioner, driver, third in (
                (DRIVER, DRIVER, False), ("kubernetes.io/aws-ebs", "ebs.csi.aws.com", False), (DRIVER, "other", True),
            ):
                limit = csi_node("n", driver, allocatable={"count": 2})
                run = Run(node("n"), limit, storage(mode, provisioner), jobs)
                self.assertEqual([bool(run.starts[name]) for name in "xyz"], [True, True, third], (mode, driver))


class Domains(Case):
    def test_a_disk_keeps_the_zone_that_it_began_in(self):
        self.assertFalse(moves(storage(zones=["east"])))
        self.assertFalse(moves(storage(zones=["east", "west"])))
        self.assertTrue(moves(storage(zones=["east", "west"]), zone="east", rack="r2"))
        self.assertTrue(moves(storage()))

    def test_the_driver_names_the_keys(self):
        for mode in LATE, "Immediate":
            given = [storage(mode), csi_node("a", topologyKeys=[ZONE, RACK])]
            self.assertFalse(moves(given))
            self.assertFalse(moves(given, zone="east", rack="r2"))
            self.assertTrue(moves(given, zone="east"))
            self.assertTrue(moves([storage(mode), csi_node("a", "other", topologyKeys=[ZONE])]))

    def test_a_shared_volume_spans_what_its_class_allows(self):
        keys = csi_node("a", topologyKeys=[ZONE])
        for mode in LATE, "Immediate":
            self.assertTrue(moves([storage(mode), keys], "ReadWriteMany"))
            self.assertTrue(moves([storage(mode, zones=["east", "west"]), keys], "ReadWriteMany"))
            self.assertFalse(moves([storage(mode, zones=["east"]), keys], "ReadWriteMany"))

    def test_immediate_disks_take_the_zones_in_turn(self):
        cluster = [node(zone, labels={ZONE: zone}) for zone in "cab"]
        drivers = [csi_node(zone, topologyKeys=[ZONE]) for zone in "cab"]
        start = 0x811C9DC5
        for byte in b"web":
            start = (start * 0x01000193 % 2**32) ^ byte
        for given, zones in (
            ([storage("Immediate"), *drivers], "abc"), ([storage("Immediate", zones=["c", "a"])], "ac"),
        ):
            run = Run(cluster, given, stateful(4, claims=("data", "logs")))
            self.assertEqual(zones_of_pods(run), [zones[(start + i) % len(zones)] for i in range(4)])

    def test_an_immediate_disk_can_strand_its_pod(self):
        run = Run(node("a", labels={ZONE: "east"}), storage("Immediate", zones=["west"]), stateful())
        self.assertIn("didn't match PersistentVolume's node affinity", run.text)
        self.expect(run, web=[])

    def test_a_recording_has_the_affinity(self):
        self.assertFalse(moves(storage(zones=["east", "west"])))
        muster("simulate", "-f", "in.yaml", "--record", "r")
        self.assertIn("same effects", muster("simulate", "--replay", "r"))

    def test_a_redacted_snapshot_keeps_the_keys(self):
        spec = csi_node("a", topologyKeys=[RACK])["spec"]
        with dumps.cluster([stored_jobs.stored("storage.k8s.io/v1", "CSINode", "a", spec=spec)]) as live:
            self.assertIn(RACK, muster("snapshot", "--redact", live))

    def test_a_saved_state_has_the_volume(self):
        run = Run(node("a", labels={ZONE: "east"}), storage(zones=["east", "west"]), stateful(volumeMode="Block"))
        spec = next(o["spec"] for o in run.snapshot(HOUR) if o["kind"] == "PersistentVolume")
        self.assertEqual((spec["csi"]["driver"], spec["volumeMode"]), (DRIVER, "Block"))
        self.assertEqual(spec["nodeAffinity"]["required"]["nodeSelectorTerms"],
                         [{"matchExpressions": [{"key": ZONE, "operator": "In", "values": ["east"]}]}])


main()
