"""Annotations of a StorageClass make the simulated provisioner slow, zonal or refusing."""
import json

from builders import muster
from timeline import HOUR, Case, Run, job, main, node, nodes, pod
from volume_builders import claim, mounts, orders, storage_class, zoned


class Slow(Case):
    def test_a_gang_starts_when_its_volume_exists(self):
        run = Run(storage_class(provision_after="4m"), claim(), nodes(2), job("g", 2, at=60, volumes=mounts()))
        self.expect(run, g=[300])

    def test_a_pod_does_too(self):
        disk = claim(mode="ReadWriteOnce")
        run = Run(storage_class(provision_after="4m"), disk, nodes(1), pod("p", volumes=mounts()))
        self.expect(run, p=[240])

    def test_a_claim_that_is_deleted_meanwhile_gets_no_volume(self):
        data = claim()
        data["metadata"]["annotations"]["simulate.muster/delete-at"] = "1m"
        run = Run(storage_class(provision_after="4m"), data, nodes(2), job("g", 2, volumes=mounts()))
        self.assertNotIn("PersistentVolume", [o["kind"] for o in run.snapshot(HOUR)])
        self.expect(run, g=[])


class Refusing(Case):
    def test_the_volume_comes_at_the_request_after_the_last_refusal(self):
        run = Run(storage_class(refuse_volumes="2"), claim(), nodes(2), job("g", 2, volumes=mounts()))
        self.assertEqual([at for at, _ in orders(run)], [0, 10, 20])
        self.expect(run, g=[20])

    def test_a_run_without_an_end_time_awaits_that_request(self):
        Run(storage_class(refuse_volumes="12"), claim(), nodes(2), job("g", 2, volumes=mounts()))
        self.assertIn("pods: 2 bound", muster("simulate", "-f", "in.yaml"))

    def test_a_later_document_of_the_class_ends_the_shortage(self):
        classes = storage_class(refuse_volumes="999"), storage_class(at=15)
        self.expect(Run(*classes, claim(), nodes(2), job("g", 2, volumes=mounts())), g=[20])


class Zonal(Case):
    def later_pod(self, **how):
        late = pod("late", at=60, on="b0", volumes=mounts())
        return Run(storage_class(**how), claim(), zoned("a0", "a1", "b0"), pod("first", on="a0", volumes=mounts()),
                   late, pod("near", at=60, on="a1", volumes=mounts()))

    def test_a_shared_volume_stays_in_the_zone_of_the_selected_node(self):
        self.expect(self.later_pod(zonal="true"), first=[1], near=[60], late=[])

    def test_it_reaches_all_zones_otherwise(self):
        self.expect(self.later_pod(zonal="false"), first=[1], near=[60], late=[60])


class Mistakes(Case):
    def refusal(self, *objects):
        with open("in.yaml", "w", encoding="utf-8") as file:
            file.write("\n".join(map(json.dumps, objects)))
        return muster("simulate", "-f", "in.yaml")

    def test_a_value_is_checked(self):
        self.assertIn('must be "true" or "false"', self.refusal(storage_class(zonal="a")))

    def test_only_a_storage_class_has_them(self):
        o = node("n0")
        o["metadata"]["annotations"]["simulate.muster/refuse-volumes"] = "1"
        self.assertIn("only StorageClasses can have it", self.refusal(o))


if __name__ == "__main__":
    main()
