"""A hold lies where its pod could start, and lasts while a replacement can come, however GPUs are provided."""

import copy
import re

from builders import GPU, make
from timeline import HOUR, Case, Run, job, main, members, node, nodes, pod, replica, revision, service, team, times

DRA, DRIVER = "resource.k8s.io/v1", "gpu.nvidia.com"
COUNTS_EVICTIONS = {
    "podFailurePolicy": {"rules": [{"action": "Count", "onPodConditions": [{"type": "DisruptionTarget"}]}]},
}
MOVABLE = {"scheduling.muster/movable": "true"}


def faults(o, **given):
    o["metadata"]["annotations"] |= {f"simulate.muster/{k.replace('_', '-')}": str(v) for k, v in given.items()}
    return o


def in_rack(name, rack, **how):
    return node(name, labels={"rack": rack}, **how)


def racked(o):
    o["metadata"]["annotations"]["scheduling.muster/topology-key"] = "rack"
    return o


def cordoned(name, at):
    return node(name, at=at) | {"spec": {"unschedulable": True}}


def pod_specs(value):
    if isinstance(value, dict) and "containers" in value:
        yield value
    elif isinstance(value, (dict, list)):
        for child in value.values() if isinstance(value, dict) else value:
            yield from pod_specs(child)


def as_slice(o):
    name, count = o["metadata"]["name"], o["status"]["allocatable"].pop(GPU)
    spec = {"driver": DRIVER, "nodeName": name, "devices": [{"name": f"g{i}"} for i in range(count)]}
    spec["pool"] = {"name": name, "generation": 1, "resourceSliceCount": 1}
    at = o["metadata"]["annotations"].get("simulate.muster/arrive-at", "0s")
    return make("ResourceSlice", name, DRA, int(at[:-1]), spec=spec)


def with_driver(objects, claims):
    """The nodes publish their GPUs as devices. With `claims`, the pods claim them from templates."""
    selector = {"cel": {"expression": f"device.driver == '{DRIVER}'"}}
    mapping = {} if claims else {"extendedResourceName": GPU}
    added = {"": make("DeviceClass", DRIVER, DRA, spec={"selectors": [selector]} | mapping)}
    slices = [as_slice(o) for o in objects if o["kind"] == "Node"]
    for o in objects if claims else []:
        prefix = o["metadata"].get("namespace", "default") + "/"
        for spec in pod_specs(o):
            count = spec["containers"][0]["resources"]["limits"].pop(GPU)
            if not count:
                continue
            request = {"name": "g", "exactly": {"deviceClassName": DRIVER, "count": count}}
            body = {"spec": {"devices": {"requests": [request]}}}
            added[prefix, count] = make("ResourceClaimTemplate", f"{prefix}g{count}", DRA, spec=body)
            spec["resourceClaims"] = [{"name": "g", "resourceClaimTemplateName": f"g{count}"}]
    return [*added.values(), *slices, *objects]


class DevicePlugin(Case):
    def provide(self, objects):
        return objects

    def run_of(self, *parts, **how):
        objects = [copy.deepcopy(o) for part in parts for o in (part if isinstance(part, list) else [part])]
        return Run(self.provide(objects), **how)

    def test_refused_pod_outlasts_the_backoff(self):
        run = self.run_of(node("n0"), faults(node("n1"), refuse_pods=1), job("j", 2), pod("later", 1, at=1))
        self.expect(run, j=[0, 10], later=[])

    def test_refused_pod_gets_the_room_of_a_hold_that_ends(self):
        machines = node("n2"), node("n0", at=590), faults(node("n1", at=590), refuse_pods=1)
        other = [revision(1, 1, 1), replica("h", delete=500)]
        gang = members("g", 2, at=600) + members("g", 2, [2], at=650)
        run = self.run_of(*machines, other, gang, pod("later", at=601))
        self.expect(run, g=[600, 650], later=[620])
        assert (run.nodes["g"], run.nodes["later"]) == (["n2"], ["n1"]), run.nodes

    def test_loop_of_refusals_ends(self):
        run = self.run_of(node("n0"), faults(node("n1"), refuse_pods=999), job("j", 2), pod("later", 1, at=1),
                          maintenance=False)  # The node would be closed otherwise.
        assert run.starts["later"] == [900], run.starts

    def test_crash_right_after_the_start_earns_nothing(self):
        run = self.run_of(nodes(2), faults(job("j", 2), fail_at="1s"), pod("later", 1, at=1))
        self.expect(run, j=[0], later=[3])

    def test_larger_replacement_passes_no_reservation(self):
        old, new = members("g", 2, gpus=5, delete=600), members("g", 2, [2, 3], at=610)
        self.expect(self.run_of(nodes(2), old, new, members("w", 2, at=5)), w=[720], g=[0])

    def dead_node(self, gone, workload):
        dead = faults(node("n1", delete=gone), unreachable_at="1h")
        return self.run_of(node("n0"), dead, node("n2", at=60), workload, pod("later", at=HOUR + 351))

    def test_hold_leaves_a_dead_node_when_the_pod_is_evicted(self):
        run = self.dead_node(HOUR + 1000, job("j", 2))
        assert (len(run.starts["j"]), run.nodes["j"], run.starts["later"]) == (2, ["n2"], []), run.starts

    def test_replica_keeps_the_spare_of_a_dead_node(self):
        run = self.dead_node(HOUR + 1000, service("StatefulSet"))
        assert (run.nodes["s"], run.starts["later"]) == (["n2"], []), run.starts

    def test_replica_gets_a_hold_although_its_gpus_have_vanished(self):
        dead = faults(node("n0", at=HOUR, delete=HOUR + 400, gpus=0), unreachable_at=f"{HOUR + 1}s")
        jobs = service("StatefulSet", replicas=1), pod("later", at=HOUR + 360)
        self.expect(self.run_of(node("n0"), dead, node("n1", at=60), *jobs), s=[0, HOUR + 400], later=[])

    def test_replacements_keep_their_nominations_beside_each_other(self):
        revisions = [service("Deployment", "t/s", gpus=4, at=at, image=f"i{at}") for at in (0, 400)]
        for o in revisions:
            o["spec"]["strategy"] = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 2}}
        run = self.run_of(nodes(1), revisions, pod("x", 0, at=405, run=5), teams=[team("t", maxRuntime="5m")])
        assert run.starts["s"] == [0, 430] and '"nominatedNodeName":null' not in run.text, run.starts

    def test_hold_counts_for_the_limit_while_its_pod_is_stuck(self):
        dead = faults(node("n0", delete=HOUR + 1000), unreachable_at=f"{HOUR}s")
        jobs = service("StatefulSet", "t/s", replicas=1), pod("t/later", at=HOUR + 700)
        run = self.run_of(dead, node("n1", at=60), node("n2", at=60), *jobs, teams=[team("t", limit=8)])
        self.expect(run, s=[0, HOUR + 1000], later=[])

    def test_spare_is_not_held_for_ever(self):
        self.expect(self.dead_node(0, job("j", 2)), j=[0], later=[HOUR + 350 + 900])

    def test_hold_leaves_a_failed_gpu(self):
        broken = faults(node("n0", at=HOUR, gpus=7), fail_at="1h")
        run = self.run_of(nodes(3), broken, job("j", 2), pod("short", run=HOUR + 5, at=1), pod("later", at=2))
        self.expect(run, j=[0, HOUR + 10], later=[])
        assert run.nodes["j"] == ["n2"], run.nodes

    def test_one_of_two_holds_leaves_a_node_that_has_room_for_one(self):
        waiting = job("large", 3, at=20), pod("busy", at=1, run=HOUR + 5)
        urgent = pod("urgent", 1, at=HOUR + 1, on="n0", rank="high")
        run = self.run_of(nodes(3), job("j", 4, gpus=4, crash=HOUR, grace=0), *waiting, urgent, node("n3", at=HOUR))
        assert run.starts["j"] == [0, HOUR + 80], run.starts

    def lost_rack(self, **fault):
        train = racked(job("j", 2, gpus=4, grace=0))
        cluster = in_rack("n0", "a", **fault), in_rack("n1", "b", at=5), in_rack("n2", "c", at=5)
        return cluster, train, pod("long", at=5, run=9 * HOUR), pod("later", at=HOUR + 1)

    def test_gang_without_members_changes_its_domain(self):
        cluster, *jobs = self.lost_rack(delete=HOUR)
        run = self.run_of(*cluster, *jobs)
        assert len(run.starts["j"]) == 2 and run.starts["j"][1] < HOUR + 120, run.starts
        assert run.starts["later"] == [9 * HOUR + 5], run.starts

    def test_gang_with_a_member_keeps_its_domain(self):
        train = racked(job("j", 2, grace=0))
        cluster = in_rack("n0", "a"), in_rack("n1", "a", delete=HOUR), in_rack("n2", "b", at=5)
        self.expect(self.run_of(*cluster, train, pod("later", at=HOUR + 1)), j=[0], later=[HOUR + 1])

    def test_small_domains_do_not_hide_one_that_fits(self):
        small = [in_rack(f"n{i}", f"r{i}", at=5) for i in range(2, 12)]
        old = [in_rack(f"n{i}", "a", delete=HOUR) for i in range(2)]
        later = job("later", 2, at=HOUR + 1)
        large = [in_rack(f"x{i}", "x", at=5) for i in range(2)]
        run = self.run_of(old, small, large, racked(job("j", 2)), racked(later))
        assert (run.nodes["j"], run.starts["later"]) == (["x0", "x1"], []), run.starts

    def beside_reservation(self, workload, *more, lost="a"):
        """`w` has reserved the free node n1 when n0 is lost. Only x0, in another rack, is too small for `w`."""
        cluster = in_rack("n0", lost, delete=1800), in_rack("n1", "a", at=5), in_rack("x0", "b", at=5, gpus=6)
        busy = in_rack("n2", "b", at=5), pod("busy", at=6, on="n2", run=HOUR, deadline=HOUR + 1)
        return self.run_of(*cluster, *busy, *more, workload, job("w", 2, at=10), compactLevels=["rack"])

    def test_replica_spares_a_reserved_node(self):
        run = self.beside_reservation(service("StatefulSet", replicas=1, gpus=1))
        assert (run.nodes["s"], run.starts["w"]) == (["x0"], [HOUR + 6]), run.starts

    def test_gang_on_one_node_spares_a_reserved_node(self):
        run = self.beside_reservation(job("j", 2, gpus=2))
        assert (run.nodes["j"], run.starts["w"]) == (["x0", "x0"], [HOUR + 6]), run.starts

    def test_gang_takes_a_reserved_node_only_to_stay_in_one_rack(self):
        for rack, expected in ("a", "n1"), ("c", "x0"):
            run = self.beside_reservation(job("j", 2, gpus=5), in_rack("n3", rack))
            assert run.nodes["j"] == [expected], (rack, run.nodes)

    def test_replica_takes_a_reserved_node_if_no_other_has_room(self):
        run = self.beside_reservation(service("StatefulSet", replicas=1, gpus=7))
        assert (run.nodes["s"], run.starts["s"]) == (["n1"], [0, 1800]), run.starts

    def test_gang_changes_to_a_domain_without_a_reservation(self):
        run = self.beside_reservation(racked(job("j", 2, gpus=2)), lost="c")
        assert (run.nodes["j"], run.starts["w"]) == (["x0", "x0"], [HOUR + 6]), run.starts

    def test_hold_that_ends_serves_one_without_a_node(self):
        cluster = node("n0"), node("n1", delete=HOUR - 5), node("n2", at=2)
        gang = members("a", 2) + members("a", 2, [2], at=HOUR + 60)
        deleted = faults(job("b", 2, gpus=4, at=3, crash=HOUR, grace=0), delete_at=f"{HOUR + 8}s")
        self.expect(self.run_of(*cluster, gang, deleted, pod("later", at=100)), a=[0, HOUR + 60], later=[])

    def test_hold_outlives_the_volume_of_its_pod(self):
        def with_volume(index, **how):
            spec = {"accessModes": ["ReadWriteOnce"], "storageClassName": "c"}
            spec["resources"] = {"requests": {"storage": 1}}
            claim = make("PersistentVolumeClaim", f"v{index}", spec=spec)
            claim["metadata"]["annotations"] = times(**how)
            volumes = [{"name": "v", "persistentVolumeClaim": {"claimName": f"v{index}"}}]
            return [claim, *members("g", 2, [index], volumes=volumes, **how)]

        storage = make("StorageClass", "c", "storage.k8s.io/v1", provisioner="x.io")
        storage["volumeBindingMode"] = "WaitForFirstConsumer"
        cluster = node("m", gpus=1), node("n0"), node("n0", at=HOUR + 5, gpus=7), node("n1", at=HOUR + 6)
        pods = members("g", 2, [2], gpus=1, on="m"), with_volume(0, delete=HOUR), with_volume(1, at=HOUR + 60)
        run = self.run_of(storage, *cluster, *pods, pod("later", at=100))
        assert (run.nodes["g"], run.starts["later"]) == (["n1"], []), run.starts

    def test_failover_keeps_the_gpus_of_a_gang_without_members(self):
        run = self.run_of(nodes(2), members("g", 2, delete=HOUR), members("g", 2, [2], at=HOUR + 2), until=HOUR + 10)
        stored = re.findall(r'capacity for [^"]*', run.text)[-1].replace("T01:0", "T00:0")
        carrier = members("g", 2, [2])[0]
        condition = {"type": "scheduling.muster/Restarting", "status": "True", "message": stored}
        carrier["status"] = {"conditions": [condition | {"lastTransitionTime": "2026-06-01T00:00:00Z"}]}
        run = self.run_of(nodes(2), carrier, pod("later", at=1), members("g", 2, [3], at=60))
        self.expect(run, g=[60], later=[])

    def moved(self, *more, sweep=None):
        """Six pods of `sweep` leave n0 for n1 at 25 minutes, and their Job backs off for 320 s."""
        sweep = sweep or job("sweep", 6, gpus=1, at=60, notes=MOVABLE)
        del sweep["metadata"]["annotations"]["scheduling.muster/gang"]
        sweep["spec"] |= COUNTS_EVICTIONS
        others = pod("short", 2, on="n0", run=900), pod("long", 2, on="n1"), pod("block", 6, on="n1", run=900)
        return self.run_of(nodes(2), *others, sweep, pod("whole", at=1200), *more, consolidateAfter="5m")

    def test_move_outlasts_the_backoff(self):
        run = self.moved(pod("later", 2, at=1501))
        self.expect(run, {"sweep": [1500]}, whole=[1530], sweep=[60, 1850], later=[])

    def test_move_ends_with_its_job(self):
        sweep = faults(job("sweep", 6, gpus=1, at=60, notes=MOVABLE), delete_at="1700s")
        run = self.moved(pod("later", 2, at=1501), sweep=sweep)
        self.expect(run, {"sweep": [1500]}, later=[1700])

    def test_move_leaves_a_destination_that_closes(self):
        run = self.moved(cordoned("n1", 1600), node("n2", at=1601), pod("later", at=1550))
        self.expect(run, {"sweep": [1500]}, sweep=[60, 1850], later=[])
        assert run.nodes["sweep"] == ["n2"] * 6, run.nodes

    def test_move_for_a_gang_that_fits_in_part(self):
        others = pod("short", 2, on="n0", run=900), pod("long", 2, on="n1"), pod("block", 6, on="n1", run=900)
        cluster = *nodes(2), node("n2", at=100)
        small = job("small", gpus=6, at=60, notes=MOVABLE)
        run = self.run_of(*cluster, *others, small, job("whole", 2, at=1200), consolidateAfter="5m")
        self.expect(run, {"small": [1500]}, whole=[1530])

    def test_moved_gang_changes_its_domain(self):
        others = pod("short", 2, on="n0", run=900), pod("long", 2, on="n1"), pod("block", 6, on="n1", run=900)
        closed = in_rack("n1", "b", at=1540) | {"spec": {"unschedulable": True}}
        cluster = in_rack("n0", "a"), in_rack("n1", "b"), closed, in_rack("n2", "c", at=1541)
        gang = racked(job("g", 2, gpus=3, at=60, notes=MOVABLE))
        gang["spec"] |= COUNTS_EVICTIONS  # Its back-off gives the rack time to close.
        run = self.run_of(*cluster, *others, gang, pod("whole", at=1200), pod("later", at=1535), consolidateAfter="5m")
        self.expect(run, {"g": [1500]}, g=[60, 1550], later=[])


class Claims(DevicePlugin):
    def provide(self, objects):
        return with_driver(objects, claims=True)


class ExtendedResource(DevicePlugin):
    def provide(self, objects):
        return with_driver(objects, claims=False)


if __name__ == "__main__":
    main()
