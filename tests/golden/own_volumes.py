"""A gang whose members have a volume each is searched, parked and planned like one without volumes."""

import json

from builders import make
from dra_forms import claimed, pod_specs
from timeline import HOUR, Case, Run, job, main, members, nodes, team
from volume_builders import mounts, storage_class


def disk(name):
    return {"accessModes": ["ReadWriteOnce"], "storageClassName": name, "resources": {"requests": {"storage": "1Gi"}}}


def with_claims(pods, name="shared"):
    """Each pod names a claim of its own, as in a StatefulSet."""
    claims = [make("PersistentVolumeClaim", p["metadata"]["name"], spec=disk(name)) for p in pods]
    return claims + [p | {"spec": p["spec"] | {"volumes": mounts(p["metadata"]["name"])}} for p in pods]


def with_scratch(objects):
    objects = json.loads(json.dumps(objects))
    for pod_spec in pod_specs(objects):
        pod_spec["volumes"] = [{"name": "scratch", "ephemeral": {"volumeClaimTemplate": {"spec": disk("shared")}}}]
    return objects


def attempts(run):
    return run.text.count('"op":"attempt"')


def gang_of(name, sizes):
    return [p for i, gpus in enumerate(sizes) for p in members(name, len(sizes), [i], gpus=gpus)]


def local_disk(name, host):
    term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [host]}]}
    spec = {"accessModes": ["ReadWriteOnce"], "storageClassName": "local", "capacity": {"storage": "1Gi"},
            "local": {"path": f"/mnt/{name}"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}
    return make("PersistentVolume", name, spec=spec, status={"phase": "Available"})


class Search(Case):
    def test_a_lack_of_devices_is_proven(self):
        load = claimed([*nodes(16), job("old", 4, run=HOUR), job("big", 14, at=60, run=HOUR)])
        run = Run(storage_class(), with_scratch(load))
        assert "proven infeasible: at most 12 of 14 required pod(s)" in run.at(100, "--explain")
        self.expect(run, big=[HOUR + 2])

    def test_a_tight_gang_finds_its_nodes(self):
        """It fills four nodes as 3 + 3 + 2 devices, and four as 2 + 2 + 2 + 2."""
        load = claimed([*nodes(8), *gang_of("tight", [2] * 20 + [3] * 8)])
        pods, rest = [o for o in load if o["kind"] == "Pod"], [o for o in load if o["kind"] != "Pod"]
        self.expect(Run(rest, storage_class(), with_claims(pods)), tight=[1])

    def test_volumes_overrule_the_first_search(self):
        """Without volumes, the pods fit as 2 + 4, 4 + 2 or 3 + 3. The local disks allow one of these."""
        local = make("StorageClass", "local", "storage.k8s.io/v1", provisioner="kubernetes.io/no-provisioner",
                     volumeBindingMode="WaitForFirstConsumer")
        gang = gang_of("mixed", (4, 4, 2, 2, 2, 2))
        for counts in (2, 4), (4, 2), (3, 3):
            disks = [local_disk(f"d{n}-{i}", f"n{n}") for n, count in enumerate(counts) for i in range(count)]
            run = Run(nodes(2), local, disks, with_claims(gang, "local"))
            assert run.nodes["mixed"] == ["n0"] * counts[0] + ["n1"] * counts[1], (counts, run.nodes)
        run = Run(nodes(2), local, [local_disk(f"d{i}", "n0") for i in range(6)], with_claims(gang, "local"))
        self.expect(run, mixed=[])


class Waiting(Case):
    def test_they_are_tried_and_started_as_without_volumes(self):
        sizes = {"a/one": 2, "a/two": 4, "a/three": 6, "a/four": 4, "b/five": 14, "a/six": 16}
        gangs = [job(name, size, at=100 * i, run=(7 - i) * HOUR, deadline=8 * HOUR)
                 for i, (name, size) in enumerate(sizes.items())]
        how = {"teams": [team("a", 64, minRuntime="1h"), team("b", 64, minRuntime="1h")], "until": 48 * HOUR}
        for load in [*nodes(16), *gangs], claimed([*nodes(16), *gangs]):
            plain, run = Run(load, **how), Run(storage_class(), with_scratch(load), **how)
            assert len(plain.starts) == len(sizes) and run.nodes == plain.nodes
            for name, times in plain.starts.items():
                assert len(run.starts[name]) == len(times) and 0 <= run.starts[name][-1] - times[-1] <= len(sizes)
            assert attempts(run) <= attempts(plain) + 2, (attempts(run), attempts(plain))


if __name__ == "__main__":
    main()
